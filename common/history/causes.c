/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find in a CIB why a service leaves its node. */
#include "base/text.h"
#include "cluster/failed_operation.h"
#include "cluster/lease.h"
#include "cluster/resources.h"
#include "cluster/rules.h"
#include "findings/finding_text.h"
#include "history/observe.h"

#include <sys/param.h>

constexpr int DETAIL_SIZE = 200;

void
causes_digest(const struct service *s, char ret[RECORD_ID_SIZE])
{
    ret[0] = '\0';
    for (size_t i = 0; i < s->n_members; i++) {
        OCF_FREE const struct xml_node **all =
            xml_select_all(s->members[i], "instance_attributes/nvpair");

        for (size_t k = 0; all[k] != nullptr; k++) {
            (void)record_id((const char *const[]){ret, cib_attribute(all[k], "name"),
                                                  cib_attribute(all[k], "value"), nullptr},
                            ret);
        }
    }
}

const char *
causes_of_stop(const struct cib *c, const struct xml_node *resource)
{
    if (resource_is_disabled(c, resource) ||
        cib_boolean(cib_property(c, "stop-all-resources", nullptr), false)) {
        return "disabled";
    }
    return xml_select(c->root,
                      "constraints/rsc_ticket[(@rsc | .//resource_ref/@id)[.='%s' or .='%s']]"
                      "[not(@ticket=//ticket_state[@granted='true'][not(@standby='true')]/@id)]",
                      resource_id(resource), resource_id(resource_top(resource))) != nullptr
               ? "ticket"
               : nullptr;
}

void
causes_add_failure(const struct xml_node *parent, const char *node, const struct xml_node *op)
{
    const char *phrase = failed_operation_phrase(op);
    char reason[DETAIL_SIZE];

    text_one_line(finding_failure_text(op, LANGUAGE_EN), reason, sizeof(reason));
    RECORD_ADD(parent, "cause", "id", "action-failed", "node", node, "subject",
               resource_id(xml_parent(op)), "action", cib_attribute(op, "operation"), "detail",
               reason, "phrase", phrase == nullptr ? "" : phrase);
}

static bool
add_state_of_node(const struct cib *c, const char *node, const struct xml_node *open)
{
    const struct xml_node *health = xml_select(c->status,
                                               "node_state[@uname='%s']/transient_attributes/*/"
                                               "*[starts-with(@name, '#health')][@value='red']",
                                               node);
    const char *event = cib_attribute(cib_transient(c, node, "aws-event"), "value");

    if (cib_number(cib_transient(c, node, "shutdown"), "value") > 0) {
        RECORD_ADD(open, "cause", "id", "shutdown", "node", node);
    } else if (cib_boolean(cib_node_attribute(c, node, "standby"), false)) {
        RECORD_ADD(open, "cause", "id", "standby", "node", node);
    } else if (health != nullptr &&
               strcmp(cib_property(c, "node-health-strategy", "none"), "none") != 0) {
        RECORD_ADD(open, "cause", "id", "health", "node", node, "subject",
                   cib_attribute(health, "name"), "detail", event);
    } else if (!cib_boolean(xml_attribute(xml_parent(c->root), "have-quorum"), true) &&
               strcmp(cib_property(c, "no-quorum-policy", "stop"), "ignore") != 0) {
        RECORD_ADD(open, "cause", "id", "no-quorum", "node", node);
    } else {
        return false;
    }
    return true;
}

static bool
is_part_of(const struct service *s, const char *id)
{
    for (size_t i = 0; i < s->n_members; i++) {
        if (cib_is(s->members[i], "id", id) || cib_is(resource_top(s->members[i]), "id", id)) {
            return true;
        }
    }
    return false;
}

/* Return the preference for another node that a service withstands. */
static int64_t
stickiness_of(const struct cib *c, const struct service *s)
{
    int64_t sum = 0;

    for (size_t i = 0; i < s->n_members; i++) {
        sum += cib_score(resource_meta(c, s->members[i], "resource-stickiness"));
    }
    /* The scores of a replicated service's agent may outweigh any finite preference. */
    return service_is_replicated(s) ? MAX(sum, CIB_INFINITY - 1) : sum;
}

static const char *
cause_of_constraint(const struct xml_node *location)
{
    if (text_begins_with(resource_id(location), "cli-")) {
        return "moved";
    }
    return text_begins_with(resource_id(location), LEASE_ID) ? "some-command" : "constraint";
}

struct pull {
    const struct xml_node *location; /* the strongest constraint; nullptr if the service can stay */
    int force;
    const char *towards; /* "" if it only pushes the service away */
};

/* Weigh the location constraints of a service between its node and another one. */
static struct pull
weigh(const struct cib *c, const struct service *s, const char *here, const char *there)
{
    OCF_FREE const struct xml_node **all = xml_select_all(c->root, "constraints/rsc_location");
    struct pull strongest = {};
    bool is_decisive = false;
    int64_t sum = 0;

    for (size_t i = 0; all[i] != nullptr; i++) {
        /* A command makes its constraint for this move, so its lifetime has not ended. */
        bool is_command = strcmp(cause_of_constraint(all[i]), "constraint") != 0;
        bool is_known = false;
        int scores[2] = {0, 0};
        int force = 0;

        if (!is_part_of(s, cib_attribute(all[i], "rsc"))) {
            continue;
        }
        is_known = rules_location_score(c, all[i], here, &scores[0]);
        is_known = rules_location_score(c, all[i], there, &scores[1]) && is_known;
        if (!is_known && !is_command) {
            continue;
        }
        force = scores[0] <= -CIB_INFINITY ? CIB_INFINITY : scores[1] - scores[0];
        sum += force;
        if (force > 0 && force >= strongest.force) {
            strongest = (struct pull){all[i], force, scores[0] < 0 ? "" : there};
            is_decisive = is_command || scores[0] <= -CIB_INFINITY;
        }
    }
    return is_decisive || sum > stickiness_of(c, s) ? strongest : (struct pull){};
}

/* Name the constraint that pushes the service off its node, or draws it to another, if one does. */
static void
add_constraint(const struct cib *c, const struct service *s, const char *node,
               const struct xml_node *open)
{
    OCF_FREE const struct xml_node **nodes = xml_select_all(c->status, "node_state");
    struct pull strongest = {};

    for (size_t i = 0; nodes[i] != nullptr; i++) {
        const struct pull p = weigh(c, s, node, cib_attribute(nodes[i], "uname"));

        strongest = p.force > strongest.force ? p : strongest;
    }
    if (strongest.location != nullptr) {
        RECORD_ADD(open, "cause", "id", cause_of_constraint(strongest.location), "subject",
                   resource_id(strongest.location), "towards", strongest.towards);
    }
}

const struct xml_node *
causes_add_dependency(const struct cib *c, const struct service *s, const struct xml_node *service,
                      uint64_t began_ms, uint64_t ended_ms)
{
    OCF_FREE const struct xml_node **ops = xml_select_all(
        c->status, "*/lrm/*/*/*[@rc-code=0][@last-rc-change >= %s][@last-rc-change <= %s]",
        NUMBER(began_ms / MS_PER_S), NUMBER(ended_ms / MS_PER_S));

    for (size_t i = 0; ops[i] != nullptr; i++) {
        const char *id = resource_id(xml_parent(ops[i]));
        const char *node = cib_attribute(xml_select(ops[i], "ancestor::node_state"), "uname");
        const char *action = "";
        const struct xml_node *order = service_order_after(c, s, id, &action);

        /* An instance of a clone on another node may start without any effect on the service. */
        if (order != nullptr && cib_is(ops[i], "operation", action) &&
            (strcmp(action, "promote") == 0 || !resource_is_cloned(resource_find(c, id)) ||
             cib_is(service, "node", node))) {
            return RECORD_ADD(xml_find(service, "open"), "cause", "id", "dependency", "subject", id,
                              "action", action, "node", node, "order", resource_id(order));
        }
    }
    return nullptr;
}

void
causes_add_intent(const struct cib *c, const struct service *s, const struct xml_node *service)
{
    const struct xml_node *open = xml_find(service, "open");
    const char *node = cib_attribute(service, "node");
    char digest[RECORD_ID_SIZE];

    for (size_t i = 0; i < s->n_members; i++) {
        const char *id = causes_of_stop(c, s->members[i]);

        if (id != nullptr) {
            RECORD_ADD(open, "cause", "id", id);
            return;
        }
    }
    if (add_state_of_node(c, node, open)) {
        return;
    }
    causes_digest(s, digest);
    if (cib_is(service, "parameters", digest)) {
        add_constraint(c, s, node, open);
    } else {
        RECORD_ADD(open, "cause", "id", "parameters");
    }
}
