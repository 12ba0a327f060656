/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A tunnel is a clone, and so part of no service. Location rules tell which services need it. */
#include "cluster/node_attribute.h"
#include "cluster/resources.h"
#include "verdict/rules.h"

#include <stdio.h>

static bool
follows(const struct overview *o, const struct service *s, const char *attribute)
{
    OCF_FREE const struct xml_node **constraints =
        xml_select_all(o->cib->root, "constraints/rsc_location[.//@attribute='%s']", attribute);

    for (size_t i = 0; constraints[i] != nullptr; i++) {
        if (services_containing(o->cib, &o->services, cib_attribute(constraints[i], "rsc")) == s) {
            return true;
        }
    }
    return false;
}

static void
check_tunnel(struct overview *o, const struct service *s, const char *connection)
{
    OCF_FREE const struct xml_node **nodes =
        xml_select_all(o->plan.before, "nodes/node[@online='true']");
    char attribute[NODE_ATTRIBUTE_MAX];

    (void)snprintf(attribute, sizeof(attribute), TUNNEL_PREFIX "%s", connection);
    for (size_t i = 0; nodes[i] != nullptr; i++) {
        const char *node = cib_attribute(nodes[i], "name");

        if (!cib_is(cib_transient(o->cib, node, attribute), "value", "0") ||
            !follows(o, s, attribute)) {
            continue;
        }
        if (strcmp(node, s->active) == 0) {
            FINDING(&o->findings, "tunnel-down", "resource", s->id, "node", node, "connection",
                    connection);
        } else {
            FINDING(&o->findings, "standby-tunnel-down", "resource", s->id, "node", node,
                    "connection", connection);
        }
    }
}

void
tunnels_check(struct overview *o, const struct service *s)
{
    OCF_FREE const struct xml_node **all = resource_primitives(o->cib->resources);

    for (size_t i = 0; all[i] != nullptr; i++) {
        const char *connection = resource_parameter(o->cib, all[i], "connection", "");

        /* A quote would break the queries. Such a tunnel has only its monitor's warning. */
        if (resource_has_type(o->cib, all[i], "ipsec-tunnel") &&
            strchr(connection, '\'') == nullptr) {
            check_tunnel(o, s, connection);
        }
    }
}
