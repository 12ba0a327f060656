/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Report the nodes that have no copy of replicated data, an unfinished one, or a shared zone. */
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "verdict/rules.h"

/* docs/develop/replication.md says why two databases must not have a third vote. */
static void
check_votes(struct overview *o, const struct xml_node **nodes)
{
    const struct xml_node *db = resource_find(o->cib, "db");

    if (db == nullptr || !known_postgresql_is_pair(o->cib, db)) {
        return;
    }
    if (o->snapshot->quorum.has_device) {
        FINDING(&o->findings, "database-quorum-device", "resource", "db");
    }
    for (size_t i = 0; nodes[i] != nullptr; i++) {
        const char *node = cib_attribute(nodes[i], "uname");
        OCF_FREE char *address = known_postgresql_address(o->cib, db, node);

        if (address == nullptr) {
            FINDING(&o->findings, "database-third-node", "resource", "db", "added", node);
        }
    }
}

void
data_nodes_check(struct overview *o)
{
    OCF_FREE const struct xml_node **nodes =
        xml_select_all(o->cib->nodes, "node[not(@type='remote')]");
    OCF_FREE const struct xml_node **unconfined = xml_select_all(
        o->cib->resources, "clone[not(meta_attributes/*[@name='clone-max'])]/primitive"
                           "[@id='db'][@type='postgresql'][../../../nodes/node[4]]");
    OCF_FREE const struct xml_node **bars =
        xml_select_all(o->cib->root, "constraints/*[@id=concat('db-unfinished-on-', @node)]");

    check_votes(o, nodes);
    for (size_t i = 0; unconfined[i] != nullptr; i++) {
        FINDING(&o->findings, "data-not-confined", "resource", resource_id(unconfined[i]));
    }
    for (size_t i = 0; bars[i] != nullptr; i++) {
        FINDING(&o->findings, "database-unfinished", "resource", "db", "node",
                cib_attribute(bars[i], "node"));
    }
}

/* Return the Availability Zone that a node has reported, or "". */
static const char *
zone_of(const struct overview *o, const char *node)
{
    const struct finding *f = report_fact(reported_part(o, node, PART_NODE, ""), "zone", nullptr);

    return f == nullptr ? "" : finding_get(f, "value");
}

/* A node of an unknown zone counts as one of another zone. */
static bool
report_majority(struct overview *o, const struct service *s, const char *zone)
{
    size_t n_inside = strcmp(zone_of(o, s->active), zone) == 0;
    size_t n_all = 1;

    for (const struct standby *b = s->standbys; b < s->standbys + s->n_standbys; b++) {
        if (b->takeover != TAKEOVER_NEVER) {
            n_inside += strcmp(zone_of(o, b->node), zone) == 0;
            n_all++;
        }
    }
    if (zone[0] == '\0' || n_inside < 2 || 2 * n_inside <= n_all) {
        return false;
    }
    FINDING(&o->findings, "data-in-one-zone", "resource", s->id, "service", s->name, "zone", zone,
            "count", NUMBER(n_inside), "total", NUMBER(n_all));
    return true;
}

void
data_zones_check(struct overview *o, const struct service *s)
{
    /* Such a majority includes a standby. */
    for (size_t i = 0; service_is_replicated(s) && i < s->n_standbys; i++) {
        if (report_majority(o, s, zone_of(o, s->standbys[i].node))) {
            return;
        }
    }
}
