/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Report what the status section of the CIB says about nodes, quorum, failures and faults. */
#include "base/text.h"
#include "check/fencing_trial.h"
#include "cluster/failed_operation.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "findings/faults.h"
#include "findings/finding_text.h"
#include "verdict/rules.h"

constexpr uint64_t REPAIR_SHOWN_S = DAY_MS / MS_PER_S;

constexpr int NOT_INSTALLED = 5;
#define OPERATIONS "node_state[@uname='%s']/lrm/*/*/lrm_rsc_op"

/* --- nodes --- */

/* Returns whether the node is online. */
static bool
check_membership(struct overview *o, const struct xml_node *n)
{
    const char *node = cib_attribute(n, "name");
    bool is_online = cib_is(n, "online", "true");

    if (cib_is(n, "unclean", "true")) {
        FINDING(&o->findings, "node-unclean", "node", node);
    } else if (cib_is(n, "pending", "true")) {
        FINDING(&o->findings, "node-joining", "node", node);
    } else if (cib_is(n, "standby", "true") || cib_is(n, "standby_onfail", "true")) {
        FINDING(&o->findings, "node-in-standby", "node", node);
    } else if (!is_online) {
        FINDING(&o->findings, "node-offline", "node", node);
    } else if (cib_is(n, "shutdown", "true")) {
        FINDING(&o->findings, "node-leaving", "node", node);
    } else if (cib_is(n, "maintenance", "true") &&
               !cib_boolean(cib_property(o->cib, "maintenance-mode", nullptr), false)) {
        FINDING(&o->findings, "node-in-maintenance", "node", node);
    }
    return is_online;
}

/* Whether each missing vote is that of a node in standby mode, or of one that has not joined yet.
 */
static bool
lacks_votes_by_plan(const struct overview *o)
{
    OCF_FREE const struct xml_node **away =
        xml_select_all(o->plan.before, "nodes/node[@online='false'][@type='member']");

    for (size_t i = 0; away[i] != nullptr; i++) {
        bool is_new = xml_select(o->cib->status, "node_state[@uname='%s']",
                                 cib_attribute(away[i], "name")) == nullptr;

        if (cib_is(away[i], "unclean", "true") ||
            !(is_new || cib_is(away[i], "standby", "true") || cib_is(away[i], "pending", "true"))) {
            return false;
        }
    }
    return away[0] != nullptr || !o->snapshot->quorum.has_device;
}

static void
check_quorum(struct overview *o, size_t n_online)
{
    const struct quorum *q = &o->snapshot->quorum;
    const struct xml_node *whole = xml_parent(o->cib->root);

    if (xml_attribute(whole, "dc-uuid") == nullptr) {
        FINDING(&o->findings, "no-coordinator");
    }
    if (strcmp(cib_property(o->cib, "no-quorum-policy", "stop"), "ignore") == 0) {
        return;
    }
    if (q->is_known ? q->is_blocked : !cib_boolean(xml_attribute(whole, "have-quorum"), true)) {
        FINDING(&o->findings, "no-quorum");
    } else if (q->votes > 0 && q->votes <= q->needed && n_online > 1 && !q->has_tie_breaker &&
               (q->has_device || q->expected > 2 ||
                xml_select(o->cib->nodes, "node[3]") != nullptr)) {
        if (lacks_votes_by_plan(o)) {
            FINDING(&o->findings, "vote-away", "votes", NUMBER(q->votes));
        } else {
            FINDING(&o->findings, "last-vote", "votes", NUMBER(q->votes));
        }
    }
}

/* --- attributes --- */

/* Return what follows a prefix, or nullptr if the text does not begin with it. */
static const char *
after(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix) : nullptr;
}

/* Add the finding in the value of an attribute, or else the finding that the value is damaged. */
static struct finding *
read_finding(struct overview *o, const char *node, const struct xml_node *pair,
             struct findings *ret)
{
    struct finding *f = faults_parse(ret, cib_attribute(pair, "value"));

    if (f == nullptr) {
        FINDING(&o->findings, "attribute-damaged", "attribute", cib_attribute(pair, "name"), "node",
                node);
    }
    return f;
}

/* The attribute of a monitor that no longer runs is left over. `monitor` is "RESOURCE#INTERVAL". */
static void
take_fault(struct overview *o, const char *node, const char *monitor, const struct xml_node *pair)
{
    OCF_FREE char *resource = must_have(strndup(monitor, strcspn(monitor, "#")));
    OCF_FREE const struct xml_node **ops =
        resource_operations(resource_find(o->cib, resource), "monitor");
    const char *interval = monitor[strlen(resource)] == '\0' ? "" : monitor + strlen(resource) + 1;
    struct finding *f = nullptr;

    for (size_t i = 0; ops[i] != nullptr && placement_is_on(o, resource, node); i++) {
        if (strcmp(NUMBER(resource_op_interval_ms(o->cib, ops[i])), interval) == 0) {
            f = read_finding(o, node, pair, &o->findings);
            break;
        }
    }
    if (f != nullptr) {
        finding_set(f, "resource", resource);
        finding_set(f, "on", node);
    }
}

static void
take_repair(struct overview *o, const char *node, const char *resource, const struct xml_node *pair)
{
    OCF_FINDINGS struct findings list = {};
    struct finding *f = read_finding(o, node, pair, &list);

    if (f != nullptr && finding_get_number(f, "at") + REPAIR_SHOWN_S > o->snapshot->at_s) {
        finding_set(f, "resource", resource);
        finding_set(f, "on", node);
        findings_merge(&o->findings, &list);
    }
}

static void
take_awaited(struct overview *o, const char *node, const char *resource,
             const struct xml_node *pair)
{
    const struct xml_node *start = xml_select(
        o->cib->status, "node_state[@uname='%s']/" PENDING_STARTS "[../@id='%s']", node, resource);
    OCF_FINDINGS struct findings list = {};
    struct finding *f = start == nullptr ? nullptr : read_finding(o, node, pair, &list);

    if (f != nullptr && finding_get_number(f, "at") > cib_number(start, "last-rc-change")) {
        finding_set(f, "resource", resource);
        finding_set(f, "destination", node);
        findings_merge(&o->findings, &list);
    }
}

static void
take_origin(struct overview *o, const char *node, const char *resource, const char *value)
{
    if (!placement_is_on(o, resource, node)) {
        return;
    }
    if (strcmp(value, ORIGIN_ADOPTED) == 0) {
        FINDING(&o->findings, "started-outside-cluster", "resource", resource, "on", node);
    } else if (strcmp(value, ORIGIN_UNSTOPPABLE) == 0) {
        FINDING(&o->findings, "stop-cannot-end", "resource", resource, "on", node);
    } else {
        FINDING(&o->findings, "stop-command-only", "resource", resource, "on", node);
    }
}

/* These attributes have texts for crm_mon, which are passed on as they are. */
static void
take_text(struct overview *o, const char *node, const char *name, const char *value)
{
    struct findings *list = &o->findings;
    const char *fault = after(value, "0: ");
    const char *doubt = after(value, "unknown: ");
    const char *rest = nullptr;

    if ((rest = after(name, "reach-")) != nullptr && fault != nullptr) {
        FINDING(list, "address-silent", "resource", rest, "from", node, "text", fault);
    } else if (rest != nullptr && doubt != nullptr) {
        FINDING(list, "address-untested", "resource", rest, "on", node, "text", doubt);
    } else if (((rest = after(name, "fencing-")) != nullptr ||
                (rest = after(name, "restart-")) != nullptr) &&
               placement_node(o, rest) != nullptr) {
        FINDING(list, "fencing-needs-help", "node", rest, "text", value);
    } else if (strcmp(name, "aws-event") == 0) {
        FINDING(list, "aws-event", "node", node, "text", value);
    } else if (strcmp(name, "db-waiting") == 0 && resource_find(o->cib, "db") != nullptr) {
        FINDING(list, "database-waits", "node", node, "text", value);
    } else if (text_begins_with(name, "#health") && strcmp(value, "red") == 0) {
        FINDING(list, "node-unhealthy", "node", node, "attribute", name);
    }
}

static void
check_attributes(struct overview *o, const char *node)
{
    OCF_FREE const struct xml_node **pairs = xml_select_all(
        o->cib->status, "node_state[@uname='%s']/transient_attributes/*/nvpair", node);

    for (size_t i = 0; pairs[i] != nullptr; i++) {
        const char *name = cib_attribute(pairs[i], "name");
        const char *value = cib_attribute(pairs[i], "value");
        const char *monitor = after(name, FAULT_ATTRIBUTE_PREFIX);
        const char *repaired = after(name, REPAIRED_ATTRIBUTE_PREFIX);
        const char *starting = after(name, AWAITED_ATTRIBUTE_PREFIX);
        const char *service = after(name, ORIGIN_ATTRIBUTE_PREFIX);

        if (value[0] == '\0') {
            continue;
        }
        if (monitor != nullptr) {
            take_fault(o, node, monitor, pairs[i]);
        } else if (repaired != nullptr) {
            take_repair(o, node, repaired, pairs[i]);
        } else if (starting != nullptr) {
            take_awaited(o, node, starting, pairs[i]);
        } else if (service != nullptr) {
            take_origin(o, node, service, value);
        } else {
            take_text(o, node, name, value);
        }
    }
}

/* --- failed actions --- */

static bool
has_attribute(const struct overview *o, const char *node, const char *prefix, const char *resource)
{
    return xml_select(o->cib->status,
                      "node_state[@uname='%s']/transient_attributes/*/nvpair[@value != '0']"
                      "[starts-with(@name, '%s%s#') or starts-with(@name, '%s%s:')]",
                      node, prefix, resource, prefix, resource) != nullptr;
}

static void
check_failures(struct overview *o, const char *node)
{
    OCF_FREE const struct xml_node **ops =
        xml_select_all(o->cib->status, OPERATIONS "[" OPERATION_IS_FAILURE "]", node);

    for (size_t i = 0; ops[i] != nullptr; i++) {
        const struct xml_node *resource = resource_find(o->cib, resource_id(xml_parent(ops[i])));
        const char *id = resource_id(resource);
        struct finding *f = nullptr;

        if (resource != nullptr && has_attribute(o, node, "fail-count-", id)) {
            f = FINDING(&o->findings, "action-failed", "action",
                        cib_attribute(ops[i], "operation"));
        } else if (resource != nullptr && cib_number(ops[i], "rc-code") == NOT_INSTALLED &&
                   !known_postgresql_is_former(o->cib, resource)) {
            f = FINDING(&o->findings, "not-installed");
        } else {
            continue;
        }
        finding_set(f, "resource", id);
        finding_set(f, "node", node);
        finding_set(f, "at", cib_attribute(ops[i], "last-rc-change"));
        finding_set_failure(f, "reason", ops[i]);
    }
}

/*
 * Agents of other providers, and ours on a node without a report, have only their exit reason.
 * Pacemaker keeps it after the fault, so it counts until the resource has a later result. A CIB
 * that version 0.3.0 has written marks the end of a fault with the digest 0.
 */
static void
check_degraded(struct overview *o, const char *node)
{
    OCF_FREE const struct xml_node **ops = xml_select_all(
        o->cib->status,
        OPERATIONS "[@rc-code=190 or @rc-code=191][@op-digest != '0']"
                   "[not(../*/@last-rc-change > @last-rc-change)][../@type != 'instance-health']",
        node);

    for (size_t i = 0; ops[i] != nullptr; i++) {
        const char *id = resource_id(xml_parent(ops[i]));
        bool has_own_report = cib_is(xml_parent(ops[i]), "provider", "aws") &&
                              snapshot_report(o->snapshot, node) != nullptr;

        if (!has_own_report && placement_is_on(o, id, node) &&
            !has_attribute(o, node, FAULT_ATTRIBUTE_PREFIX, id)) {
            struct finding *f =
                FINDING(&o->findings, "degraded", "resource", id, "on", node, "command", "",
                        "since", cib_attribute(ops[i], "last-rc-change"));

            finding_set_failure(f, "error", ops[i]);
            finding_set_phrase(f, "advice", "search-for-words");
        }
    }
}

void
cluster_state_check(struct overview *o)
{
    OCF_FREE const struct xml_node **nodes = xml_select_all(o->plan.before, "nodes/node");
    size_t n_online = 0;

    if (cib_boolean(cib_property(o->cib, "maintenance-mode", nullptr), false)) {
        FINDING(&o->findings, "maintenance-mode");
    }
    for (size_t i = 0; nodes[i] != nullptr; i++) {
        const char *node = cib_attribute(nodes[i], "name");
        const char *problem = cib_node_attribute(o->cib, node, FENCING_PROBLEM_ATTRIBUTE);

        if (problem != nullptr && o->snapshot->n_reports == 0) {
            FINDING(&o->findings, "fencing-problem", "node", node, "text", problem);
        }
        if (check_membership(o, nodes[i])) {
            n_online += cib_is(nodes[i], "type", "member") ? 1 : 0;
            check_attributes(o, node);
            check_failures(o, node);
            check_degraded(o, node);
        }
    }
    check_quorum(o, n_online);
}
