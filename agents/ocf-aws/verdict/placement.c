/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find out from the scheduler's output where a service runs, and whether it is moving. */
#include "cluster/failed_operation.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "verdict/rules.h"

#include <sys/param.h>
#include <time.h>

/* A move is a passing state while none of its steps takes longer than this. */
constexpr int STEP_S = 180;

const struct xml_node *
placement_node(const struct overview *o, const char *node)
{
    return strchr(node, '\'') != nullptr
               ? nullptr
               : xml_select(o->plan.before, "nodes/node[@name='%s']", node);
}

/* Pacemaker takes the resources of a lost node as active until the node is fenced. */
static bool
works(const struct overview *o, const struct xml_node *instance)
{
    const struct xml_node *node = placement_node(o, simulation_node_of(instance));

    return xml_select(instance, "self::*[@failed='false'][not(" SIMULATION_IS_BUSY ")]") !=
               nullptr &&
           cib_is(node, "online", "true") && !cib_is(node, "unclean", "true");
}

bool
placement_is_on(const struct overview *o, const char *resource, const char *node)
{
    return works(o, simulation_instance(o->plan.before, resource, false, node));
}

static const struct xml_node *
instance_of(const struct xml_node *state, const struct xml_node *member)
{
    return simulation_instance(state, resource_id(member), resource_is_promotable(member), nullptr);
}

/*
 * After a failed start, an old monitor makes Pacemaker show a former primary as promoted beside
 * the real one. The last operations tell them apart.
 */
static const struct xml_node *
present_instance(const struct overview *o, const struct xml_node *member)
{
    const char *id = resource_id(member);
    const struct xml_node *promoted =
        resource_is_promotable(member)
            ? simulation_instance(o->plan.before, id, true,
                                  resource_active_node(o->cib->status, id, true))
            : nullptr;

    return promoted != nullptr ? promoted : instance_of(o->plan.before, member);
}

static bool
awaits_ticket(const struct overview *o, const struct xml_node *member, const char **ret_ticket)
{
    const struct xml_node *constraint = xml_select(
        o->cib->root,
        "constraints/rsc_ticket[(@rsc | .//@id) = //resources/*[@id='%s']//@id][not(@ticket = "
        "//status/tickets/*[@granted='true']/@id)]",
        resource_id(resource_top(member)));

    *ret_ticket = cib_attribute(constraint, "ticket");
    return constraint != nullptr;
}

/* Report why a member does not run, and will not. */
static enum service_state
explain_stop(struct overview *o, struct service *s, const struct xml_node *member)
{
    const struct service *first = services_awaited_by(o->cib, &o->services, s, o->plan.after);
    const char *ticket = nullptr;

    for (size_t i = 0; i < s->n_members; i++) {
        if (resource_is_disabled(o->cib, s->members[i])) {
            const struct xml_node *setter = xml_select(
                s->members[i], "ancestor-or-self::*[meta_attributes/*/@name='target-role'][1]");

            FINDING(&o->findings, "service-disabled", "resource",
                    resource_id(setter == nullptr ? s->members[i] : setter), "service", s->name);
            return SERVICE_DISABLED;
        }
        if (awaits_ticket(o, s->members[i], &ticket)) {
            /* A copy of a database knows more about the other site. */
            if (!resource_is_promotable(s->members[i]) ||
                xml_select(o->cib->resources, REMOTE_COPIES) == nullptr) {
                FINDING(&o->findings, "service-awaits-ticket", "resource", s->id, "service",
                        s->name, "ticket", ticket);
            }
            return SERVICE_ELSEWHERE;
        }
    }
    /* The finding upgrade-needed says what to do. */
    if (known_postgresql_is_former(o->cib, member)) {
        return SERVICE_UNKNOWN;
    }
    if (first != nullptr) {
        s->awaited = first->name;
        FINDING(&o->findings, "service-held-back", "resource", s->id, "service", s->name, "first",
                first->name);
    } else if (resource_is_promotable(member) &&
               simulation_instance(o->plan.before, resource_id(member), false, nullptr) !=
                   nullptr) {
        FINDING(&o->findings, "none-promoted", "resource", resource_id(member));
    } else {
        FINDING(&o->findings, "service-down", "resource", resource_id(member));
    }
    return SERVICE_DOWN;
}

/* Whether a member is interrupted by a failure, and not by an operator. */
static bool
has_failed(const struct overview *o, const struct xml_node *member)
{
    const struct xml_node *instance = present_instance(o, member);

    return cib_is(instance, "failed", "true") ||
           cib_is(placement_node(o, simulation_node_of(instance)), "unclean", "true");
}

static void
check_addresses(struct overview *o, const struct service *s)
{
    for (size_t i = 0; i < s->n_members; i++) {
        const char *node = simulation_node_of(present_instance(o, s->members[i]));

        if (resource_is_address(o->cib, s->members[i]) && strcmp(node, s->active) != 0) {
            FINDING(&o->findings, "address-apart", "resource", resource_id(s->members[i]), "holder",
                    node, "service", s->name, "active", s->active);
        }
    }
}

static void
check_managed(struct overview *o, const struct service *s)
{
    for (size_t i = 0; i < s->n_members; i++) {
        const struct xml_node *member = s->members[i];
        const struct xml_node *setter =
            xml_select(member, "ancestor-or-self::*[meta_attributes/*[@name='maintenance']][1]");
        OCF_FINDINGS struct findings more = {};
        const char *id = resource_id(setter == nullptr ? member : setter);

        if (cib_boolean(resource_meta(o->cib, member, "maintenance"), false)) {
            FINDING(&more, "resource-in-maintenance", "resource", id);
        } else if (!cib_boolean(resource_meta(o->cib, member, "is-managed"), true)) {
            FINDING(&more, "resource-unmanaged", "resource", resource_id(resource_top(member)));
        }
        findings_merge(&o->findings, &more);
    }
}

static uint64_t
last_change_s(const struct overview *o, const struct xml_node *member)
{
    OCF_FREE const struct xml_node **ops =
        xml_select_all(o->cib->status,
                       "*/lrm/*/*[@id='%s']/*[@operation='start' or @operation='promote' or "
                       "@operation='demote'][@rc-code=0]",
                       resource_id(member));
    uint64_t last_s = 0;

    for (size_t i = 0; ops[i] != nullptr; i++) {
        last_s = MAX(last_s, cib_number(ops[i], "last-rc-change") +
                                 cib_number(ops[i], "exec-time") / MS_PER_S);
    }
    return last_s;
}

/* Return when anything last happened that can begin or continue a move. */
static uint64_t
last_step_s(const struct overview *o)
{
    OCF_FREE const struct xml_node **ops =
        xml_select_all(o->cib->status, "*/lrm/*/*/*[@interval=0]");
    struct tm written = {.tm_isdst = -1};
    uint64_t last_s = 0;

    if (strptime(cib_attribute(xml_parent(o->cib->root), "cib-last-written"), "%a %b %d %T %Y",
                 &written) != nullptr) {
        last_s = (uint64_t)MAX(mktime(&written), 0);
    }
    for (size_t i = 0; ops[i] != nullptr; i++) {
        last_s = MAX(last_s, cib_number(ops[i], "last-rc-change") +
                                 cib_number(ops[i], "exec-time") / MS_PER_S);
    }
    return last_s;
}

static void
report_move(struct overview *o, struct service *s)
{
    const struct service *first = services_awaited_by(o->cib, &o->services, s, o->plan.before);
    uint64_t step_s = last_step_s(o);

    FINDING(&o->findings, "service-moving", "resource", s->id, "service", s->name, "destination",
            s->destination);
    if (first != nullptr) {
        s->awaited = first->name;
        FINDING(&o->findings, "service-starts-later", "resource", s->id, "service", s->name,
                "first", first->name);
    }
    if (o->snapshot->at_s >= step_s + STEP_S) {
        FINDING(&o->findings, "move-stands-still", "resource", s->id, "service", s->name,
                "destination", s->destination, "at", NUMBER(step_s));
    }
}

void
placement_check(struct overview *o, struct service *s)
{
    const struct xml_node *lost = nullptr; /* a member that does not work, and will not */
    const struct xml_node *failed = nullptr;
    const struct xml_node *blocked = nullptr; /* an instance whose stop has failed */
    bool is_moving = false;

    s->active = simulation_node_of(present_instance(o, s->main));
    for (size_t i = 0; i < s->n_members; i++) {
        const struct xml_node *now = present_instance(o, s->members[i]);
        const struct xml_node *next = instance_of(o->plan.after, s->members[i]);

        s->changed_s = MAX(s->changed_s, last_change_s(o, s->members[i]));
        failed = failed == nullptr && has_failed(o, s->members[i]) ? s->members[i] : failed;
        if (cib_is(now, "blocked", "true") && cib_is(now, "failed", "true") &&
            xml_select(o->cib->status,
                       "*/lrm/*/*[@id='%s']/*[@operation='stop'][" OPERATION_IS_FAILURE "]",
                       resource_id(s->members[i])) != nullptr) {
            blocked = now;
        }
        if (next == nullptr) {
            lost = lost == nullptr || resource_is_promotable(s->members[i]) ? s->members[i] : lost;
        } else if (!works(o, now) ||
                   strcmp(simulation_node_of(now), simulation_node_of(next)) != 0) {
            is_moving = true;
        }
    }
    check_managed(o, s);
    if (blocked != nullptr) {
        s->state = SERVICE_DOWN;
        FINDING(&o->findings, "service-blocked", "resource", resource_id(blocked), "active",
                simulation_node_of(blocked));
    } else if (lost != nullptr) {
        s->state = explain_stop(o, s, lost);
    } else if (failed != nullptr) {
        s->state = SERVICE_DOWN;
        s->destination = simulation_node_of(instance_of(o->plan.after, failed));
        FINDING(&o->findings, "service-recovering", "resource", resource_id(failed), "destination",
                s->destination);
    } else if (is_moving) {
        s->state = SERVICE_MOVING;
        s->destination = simulation_node_of(instance_of(o->plan.after, s->main));
        report_move(o, s);
    } else {
        check_addresses(o, s);
    }
}

bool
overview_has_reporter(const struct overview *o, const char *node)
{
    return xml_select(o->plan.before,
                      "resources//resource[contains(@resource_agent, ':aws:instance-health')]"
                      "[@active='true'][node/@name='%s']",
                      node) != nullptr &&
           !cib_is(placement_node(o, node), "maintenance", "true") &&
           !cib_boolean(cib_property(o->cib, "maintenance-mode", nullptr), false);
}
