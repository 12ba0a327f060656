/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_SITE_COPY_H
#define OCF_AWS_POSTGRESQL_SITE_COPY_H

#include "actions/site_facts.h"

/*!
 * \brief Look after the copy of a passive node
 *
 * \param[out] ret_joins  it replicates from the data that has the grant of its own region
 */
int copy_watch(struct site *s, struct survey *v, bool *ret_joins) OCF_MUST_CHECK;

#endif
