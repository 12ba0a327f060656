/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_REGIONS_H
#define OCF_AWS_POSTGRESQL_COMMANDS_REGIONS_H

#include "actions/site.h"
#include "commands/host.h"

/* The commands for a cluster in each of two regions, but for those of take_over.h. */

void command_release(struct host *h, const char *const arguments[]);

/*! \brief End with 3 if this region is not the active one; see common/ocf/region_guard.h. */
void command_may_serve(struct host *h, const char *const arguments[]);

struct site *regions_site(struct host *h);

/*! \brief Keep the monitors away from the data until the program ends, or refuse. */
void regions_hold(struct host *h);

/*! \brief Begin the lineage of a new database, which runs. */
void regions_found_lineage(struct host *h);

/*! \brief Make this node passive, with a copy from an address, or "" if that is not known. */
void regions_mark_copied(struct host *h, const char *address);

/*! \brief Fail if the other region has a database, or if AWS leads the clients there. */
void regions_require_first(struct host *h, enum answer leads_elsewhere, const char *advice);

/*! \brief Give up the data of a passive node for a new copy. */
void regions_discard(struct host *h);

/*! \brief Stop the copy of a passive node. The next monitor starts it, and compares it. */
void regions_stop_copy(struct host *h);

#endif
