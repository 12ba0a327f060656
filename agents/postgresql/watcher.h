/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_WATCHER_H
#define OCF_AWS_POSTGRESQL_WATCHER_H

#include "state/world.h"

/*!
 * \brief Run an action of the resource that has the parameter copy_of, and return its exit code
 *
 * \param[in] db  the resource that this parameter names; nullptr if this node cannot have it
 */
int watcher_act(const struct ocf_ctx *ctx, struct node *db);

#endif
