/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Ask Pacemaker's scheduler whether the services would still run if they left this node. */
#include "evacuation.h"

#include "cluster/node_attribute.h"
#include "cluster/resources.h"
#include "cluster/simulation.h"
#include "standby_readiness.h"

#include <stdio.h>

constexpr int POLL_MS = 200;

/* The scheduler does not look at an attribute with this name. */
#define IGNORED "#aws-unused"

/*
 * XPath of the running resources in the output of crm_simulate. Fence devices are left out, because
 * a device is often banned from the node that it fences and may thus have nowhere else to run.
 */
#define RUNNING                                                                                    \
    "resources//resource[@active='true' and not(starts-with(@resource_agent, 'stonith:'))]"

/* Read the CIB repeatedly until ANNOUNCED_ATTRIBUTE of this node has the value `announced`. */
static int
read_cib(const char *own, const char *announced, struct deadline d, struct cib *ret, struct err *e)
{
    do {
        cib_done(ret);
        TRY(cib_read_all(d, ret, e));
        if (cib_is(cib_transient(ret, own, ANNOUNCED_ATTRIBUTE), "value", announced)) {
            return 0;
        }
    } while (deadline_sleep(d, POLL_MS) == 0);
    return err_set(e, ERR_TIMEOUT, "the CIB does not show " ANNOUNCED_ATTRIBUTE);
}

/*
 * Treat all resources as managed. Otherwise the scheduler would leave an unmanaged resource running
 * here, and would not show whether another node could run the resource.
 */
static void
manage_all(const struct cib *c)
{
    OCF_FREE const struct xml_node **pairs =
        xml_select_all(c->root, ".//nvpair[@name='is-managed']");

    for (size_t i = 0; pairs[i] != nullptr; i++) {
        xml_set_attribute(pairs[i], "name", IGNORED);
    }
}

/* Ban each resource from a node that is not ready to start it. */
static void
add_bans(const struct cib *c, const char *node)
{
    OCF_FREE const struct xml_node **all = resource_primitives(c->resources);

    for (size_t i = 0; all[i] != nullptr; i++) {
        if (readiness_is_refused(c, node, resource_id(all[i]))) {
            simulation_ban(c, resource_id(all[i]), node);
        }
    }
}

/*
 * Let the scheduler treat each node with an announced event as unhealthy. Once the services have
 * left this node, only this node's event counts, so that they stay on any node that still reports
 * good health.
 */
static void
apply_events(const struct cib *c, const char *own, bool has_left)
{
    for (const struct xml_node *n = xml_first(c->status); n != nullptr; n = xml_next(n)) {
        const char *node = cib_attribute(n, "uname");
        bool is_own = strcmp(node, own) == 0;

        if (is_own || !has_left) {
            xml_set_attribute(cib_transient(c, node, HEALTH_ATTRIBUTE), "name", IGNORED);
            xml_set_attribute(cib_transient(c, node, ANNOUNCED_ATTRIBUTE), "name",
                              HEALTH_ATTRIBUTE);
        }
        if (!is_own) {
            add_bans(c, node);
        }
    }
}

int
evacuation_simulate(const char *announced, struct deadline d, bool *ret_has_left,
                    char ret_name[EVACUATION_NAME_MAX], struct err *e)
{
    OCF_CIB struct cib c = {};
    OCF_SIMULATION struct simulation with = {};    /* the cluster if this node stays healthy */
    OCF_SIMULATION struct simulation without = {}; /* the cluster if this node is unhealthy */
    OCF_FREE const struct xml_node **running = nullptr;
    char own[NODE_ATTRIBUTE_MAX];

    TRY(node_own_name(d, own, e));
    TRY(read_cib(own, announced, d, &c, e));
    *ret_has_left = cib_is(cib_transient(&c, own, HEALTH_ATTRIBUTE), "value", announced);
    manage_all(&c);
    apply_events(&c, own, *ret_has_left);
    TRY(simulation_run(&c, d, &without, e));
    xml_set_attribute(cib_transient(&c, own, HEALTH_ATTRIBUTE), "name", IGNORED);
    TRY(simulation_run(&c, d, &with, e));
    running = xml_select_all(with.after, RUNNING);
    for (size_t i = 0; running[i] != nullptr; i++) {
        const char *id = cib_attribute(running[i], "id");
        bool is_promoted = xml_select(running[i], "self::*[" CIB_IS_PROMOTED "]") != nullptr;

        if (simulation_instance(without.after, id, is_promoted, nullptr) == nullptr) {
            (void)snprintf(ret_name, EVACUATION_NAME_MAX, "%.*s", (int)strcspn(id, ":"), id);
            return 0;
        }
    }
    return 1;
}
