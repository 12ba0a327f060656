/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HEALTH_H
#define OCF_AWS_HEALTH_H

#include "apply/work.h"

/* The nodes get their work through instance-health, so a cluster that lacks it gets it first. */

/*! \brief Whether the planned cluster needs that. */
bool health_is_due(const struct system *s);

/*! \brief Add the resource, and wait until it runs. */
enum status health_start(struct work *w);

#endif
