/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Judge what the nodes have reported of their databases. */
#include "check/overview_steps.h"

/* Standbys connect within this time after a promotion. Until then, commits wait. */
#define CONNECT_S 20

/* What a database has said counts while it is the active one, and only of standbys that run. */
bool
database_finding_applies(const struct overview *o, const char *node, const struct report_part *p,
                         const struct finding *f)
{
    const struct service *s = services_containing(o->cib, &o->services, p->resource);
    const char *standby = finding_get(f, "node");
    bool is_active = simulation_instance(o->plan.before, p->resource, true, node) != NULL;

    /* This is the only thing that a standby says of itself. */
    if (finding_is(f, "database-restored")) {
        return !is_active && s != NULL && s->state == SERVICE_RUNNING;
    }
    if (s == NULL || s->state != SERVICE_RUNNING || !is_active) {
        return false;
    }
    return (o->snapshot->at_s >= s->changed_s + OVERVIEW_SETTLE_S ||
            p->at_s >= s->changed_s + CONNECT_S) &&
           (standby[0] == '\0' || placement_is_on(o, p->resource, standby));
}
