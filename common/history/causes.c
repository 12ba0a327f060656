/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find in a CIB why a service leaves its node. */
#include "base/text.h"
#include "check/node_checks.h"
#include "cluster/lease.h"
#include "cluster/resources.h"
#include "history/observe.h"

#define DETAIL_SIZE 200

/* XPath of the parts of location constraints that name a node. Those with a lifetime have rules. */
#define PLACES                                                                                     \
    "constraints/rsc_location[@node] | "                                                           \
    "constraints/rsc_location/rule/expression[@attribute='#uname'][@operation='eq' or "            \
    "@operation='ne']"

void
causes_digest(const struct service *s, char ret[RECORD_ID_SIZE])
{
    ret[0] = '\0';
    for (size_t i = 0; i < s->n_members; i++) {
        OCF_FREE const struct xml_node **all =
            xml_select_all(s->members[i], "instance_attributes/nvpair");

        for (size_t k = 0; all[k] != NULL; k++) {
            (void)record_id((const char *const[]){ret, cib_attribute(all[k], "name"),
                                                  cib_attribute(all[k], "value"), NULL},
                            ret);
        }
    }
}

const char *
causes_of_stop(const struct cib *c, const struct xml_node *resource)
{
    if (resource_is_disabled(c, resource) ||
        cib_boolean(cib_property(c, "stop-all-resources", NULL), false)) {
        return "disabled";
    }
    return xml_select(c->root,
                      "constraints/rsc_ticket[(@rsc | .//resource_ref/@id)[.='%s' or .='%s']]"
                      "[not(@ticket=//ticket_state[@granted='true'][not(@standby='true')]/@id)]",
                      resource_id(resource), resource_id(resource_top(resource))) != NULL
               ? "ticket"
               : NULL;
}

void
causes_add_failure(const struct xml_node *parent, const char *node, const struct xml_node *op)
{
    char reason[DETAIL_SIZE];

    text_one_line(history_reason(op), reason, sizeof(reason));
    RECORD_ADD(parent, "cause", "id", "action-failed", "node", node, "subject",
               resource_id(xml_parent(op)), "action", cib_attribute(op, "operation"), "detail",
               reason);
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
    } else if (health != NULL &&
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

/* Name the constraint that pushes the service off its node, or draws it to another, most strongly.
 */
static void
add_constraint(const struct cib *c, const struct service *s, const char *node,
               const struct xml_node *open)
{
    OCF_FREE const struct xml_node **all = xml_select_all(c->root, PLACES);
    int strongest = 1;

    for (size_t i = 0; all[i] != NULL; i++) {
        bool is_rule = xml_attribute(all[i], "node") == NULL;
        const struct xml_node *scored = is_rule ? xml_parent(all[i]) : all[i];
        const struct xml_node *constraint = is_rule ? xml_parent(scored) : scored;
        const char *named = cib_attribute(all[i], is_rule ? "value" : "node");
        bool is_negated = cib_is(all[i], "operation", "ne");
        bool is_here = (strcmp(named, node) == 0) != is_negated;
        int force = cib_score(xml_attribute(scored, "score")) * (is_here ? -1 : 1);

        if (force >= strongest && is_part_of(s, cib_attribute(constraint, "rsc"))) {
            const char *other =
                text_begins_with(resource_id(constraint), LEASE_ID) ? "some-command" : "constraint";

            strongest = force;
            record_remove(open, "cause");
            RECORD_ADD(open, "cause", "id",
                       text_begins_with(resource_id(constraint), "cli-") ? "moved" : other,
                       "subject", resource_id(constraint), "towards",
                       is_here || is_negated ? "" : named);
        }
    }
}

void
causes_add_intent(const struct cib *c, const struct service *s, const struct xml_node *service)
{
    const struct xml_node *open = xml_find(service, "open");
    const char *node = cib_attribute(service, "node");
    char digest[RECORD_ID_SIZE];

    for (size_t i = 0; i < s->n_members; i++) {
        const char *id = causes_of_stop(c, s->members[i]);

        if (id != NULL) {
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
