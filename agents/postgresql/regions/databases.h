/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REGIONS_DATABASES_H
#define OCF_AWS_POSTGRESQL_REGIONS_DATABASES_H

#include "regions/region.h"

/* What the databases of two regions say of themselves. They may have an earlier version. */

void databases_describe(struct site *s, size_t first, size_t end, struct database ret[PEERS_MAX]);

/*! \brief Return YES if a database listens in the other region, and otherwise UNKNOWN. */
enum answer databases_has_remote(struct site *s);

#endif
