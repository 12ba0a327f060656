/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A service fails over only if those do that it must start after, and that are lost with its node.
 */
#include "verdict/rules.h"

/* Returns whether a verdict has changed. */
static bool
hold_back(struct overview *o, const struct service *s, const struct service *first)
{
    const enum takeover of_first = service_takeover(first);
    bool has_changed = false;

    if (first->state != SERVICE_RUNNING || strcmp(first->active, s->active) != 0 ||
        (of_first != TAKEOVER_NO && of_first != TAKEOVER_UNKNOWN)) {
        return false;
    }
    for (struct standby *b = s->standbys; b < s->standbys + s->n_standbys; b++) {
        if (b->takeover == TAKEOVER_YES) {
            b->takeover = of_first;
            b->why = FINDING(&o->findings, "failover-depends", "resource", s->id, "service",
                             s->name, "node", b->node, "first", first->name)
                         ->kind;
            has_changed = true;
        }
    }
    return has_changed;
}

void
awaited_check(struct overview *o)
{
    OCF_FREE const struct xml_node **orders = services_start_orders(o->cib);

    for (bool has_changed = true; has_changed;) {
        has_changed = false;
        for (const struct xml_node **n = orders; *n != nullptr; n++) {
            const struct service *first =
                services_containing(o->cib, &o->services, cib_attribute(*n, "first"));
            const struct service *then =
                services_containing(o->cib, &o->services, cib_attribute(*n, "then"));

            if (first != nullptr && then != nullptr && first != then) {
                has_changed = hold_back(o, then, first) || has_changed;
            }
        }
    }
}
