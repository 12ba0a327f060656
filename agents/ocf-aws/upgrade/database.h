/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_UPGRADE_DATABASE_H
#define OCF_AWS_UPGRADE_DATABASE_H

#include "operate/operation.h"
#include "verdict/outdated.h"

/*! \brief Give a plain resource of ocf:heartbeat:pgsql the agent ocf:aws:postgresql. */
enum status database_use_own_agent(struct operation *op, const struct outdated *x,
                                   struct xml_document *patch);

/*! \brief Return why some node could not run ocf:aws:postgresql, or NULL if all can. */
const char *database_find_obstacle(struct operation *op);

#endif
