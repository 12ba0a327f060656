/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find the constraints for a move, and let the scheduler try them on a copy of the CIB. */
#include "base/array.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "operate/move.h"

constexpr int SIMULATION_MS = 30000;

/* If the target fails, the service returns instead of trying a third node. */
#define RETURN_SCORE "100000"

static void
constrain(const struct cib *c, const struct xml_node *member, enum move_means means, struct move *m)
{
    const char *top = pool_format("%s", resource_id(resource_top(member)));
    const struct lease_constraint onward = {
        .resource = top,
        .node = m->to,
        .score = means == MOVE_BY_BAN ? "-INFINITY" : "INFINITY",
        .is_for_other_nodes = means == MOVE_BY_BAN,
        .promoted =
            resource_is_promotable(member) ? pool_format("%s", resource_id(member)) : nullptr};
    /* The agent pgsql stops a database to demote it, which Pacemaker would take for a failure. */
    bool must_stop =
        onward.promoted != nullptr && known_postgresql_agent(c, member) == POSTGRESQL_PGSQL;
    const struct lease_constraint behind = {
        .resource = top, .node = m->from, .score = must_stop ? "-INFINITY" : RETURN_SCORE};

    ARRAY_PUSH(&m->constraints, &m->n, &onward);
    if (m->from[0] != '\0' && strcmp(m->from, m->to) != 0 &&
        (must_stop || onward.promoted == nullptr)) {
        ARRAY_PUSH(&m->constraints, &m->n, &behind);
    }
}

struct move
move_make(const struct operation *op, const struct service *s, const char *to,
          enum move_means means)
{
    struct move m = {.service = pool_format("%s", s->id),
                     .name = pool_format("%s", s->name),
                     .from = pool_format("%s", s->active),
                     .to = pool_format("%s", to),
                     .disturbed = "",
                     .stranded = ""};

    /* The other members follow the promoted data. */
    for (size_t i = 0; i < s->n_members; i++) {
        if ((i == 0 || resource_top(s->members[i]) != resource_top(s->members[i - 1])) &&
            resource_is_promotable(s->members[i]) == service_is_replicated(s)) {
            constrain(op->o.cib, s->members[i], means, &m);
        }
    }
    (void)pool_keep(m.constraints);
    return m;
}

struct victims
move_victims(const struct operation *op, const struct simulation *result,
             const struct service *except)
{
    struct victims v = {"", ""};

    for (const struct service *s = op->o.services.items;
         s < op->o.services.items + op->o.services.n; s++) {
        if (s != except && s->state == SERVICE_RUNNING &&
            !service_runs_in(result->after, s, nullptr)) {
            const char **names = s->host != nullptr ? &v.companions : &v.others;

            *names = pool_add_word(*names, s->name);
        }
    }
    return v;
}

static const char *
disturbed(const struct operation *op, const struct simulation *result, const struct service *moved)
{
    const char *names = "";

    for (const struct xml_node **a = SELECT(result->after, "../actions/rsc_action"); *a != nullptr;
         a++) {
        const struct service *s = services_containing(
            op->o.cib, &op->o.services,
            resource_id(resource_find(op->o.cib, cib_attribute(*a, "resource"))));

        if (s != nullptr && s != moved && s->state == SERVICE_RUNNING &&
            service_runs_in(result->after, s, nullptr)) {
            names = pool_add_word(names, s->name);
        }
    }
    return names;
}

static bool
leaves_companion(const struct operation *op, const struct simulation *result,
                 const struct service *moved)
{
    const struct services *all = &op->o.services;

    for (const struct service *s = all->items; s < all->items + all->n; s++) {
        if (s->state != SERVICE_DISABLED && services_follows(op->o.cib, all, s, moved) &&
            !service_runs_in(result->after, s, nullptr)) {
            return true;
        }
    }
    return false;
}

static const char *
try_move(const struct operation *op, const struct service *s, struct move *m)
{
    OCF_SIMULATION struct simulation result = {};
    OCF_CIB struct cib copy = {};
    struct victims victims = {};
    struct err e = {};

    cib_copy(op->o.cib, &copy);
    lease_simulate(&copy, m->constraints, m->n);
    if (simulation_run(&copy, operation_limit(op, SIMULATION_MS), &result, &e) < 0) {
        return operation_error(op, &e);
    }
    if (!service_runs_in(result.after, s, m->to)) {
        return TEXT(op,
                    "the cluster would not run %s on %s; see its constraints: crm_resource "
                    "--constraints --resource %s",
                    "クラスターは %s を %s で起動しません。制約を確認してください: crm_resource "
                    "--constraints --resource %s",
                    s->name, m->to, s->id);
    }
    m->disturbed = disturbed(op, &result, s);
    victims = move_victims(op, &result, s);
    m->leaves_companion = leaves_companion(op, &result, s);
    m->stranded = victims.companions;
    return victims.others[0] == '\0'
               ? nullptr
               : TEXT(op,
                      "the move would stop %s; if that is intended, first run ocf-aws stop for it",
                      "切り替えると %s が停止します。意図した動作であれば、先に ocf-aws stop "
                      "で停止してください",
                      victims.others);
}

const char *
move_plan(const struct operation *op, const struct service *s, const char *to, struct move *ret)
{
    *ret = move_make(op, s, to, MOVE_BY_PREFERENCE);
    if (try_move(op, s, ret) == nullptr && !ret->leaves_companion) {
        return nullptr;
    }
    /*
     * No preference outweighs a stickiness of INFINITY. Nor does it outweigh a companion that
     * cannot follow, to which Pacemaker gives influence between the stop and the start of its host.
     */
    *ret = move_make(op, s, to, MOVE_BY_BAN);
    return try_move(op, s, ret);
}

/* --- after the move --- */

/* Exchange an element between two nodes, in their configuration or in their status. */
static void
exchange(const struct cib *copy, const char *const nodes[2], const char *element)
{
    const struct xml_node *found[2] = {};

    for (size_t i = 0; i < 2; i++) {
        found[i] =
            xml_select(copy->root, "(nodes | ../status)/*[@uname='%s']//%s", nodes[i], element);
    }
    if (found[0] != nullptr && found[1] != nullptr) {
        (void)xml_insert_copy(xml_parent(found[0]), nullptr, found[1]);
        (void)xml_insert_copy(xml_parent(found[1]), nullptr, found[0]);
        xml_remove(found[0]);
        xml_remove(found[1]);
    }
}

const char *
move_would_return(const struct operation *op, const struct service *s, const char *to)
{
    const char *const nodes[] = {s->active, to};
    OCF_SIMULATION struct simulation result = {};
    OCF_CIB struct cib copy = {};
    struct err e = {};

    cib_copy(op->o.cib, &copy);
    for (size_t i = 0; i < s->n_members; i++) {
        const char *id = resource_id(s->members[i]);

        exchange(&copy, nodes, pool_format("lrm_resource[@id='%s']", id));
        exchange(&copy, nodes, pool_format("nvpair[@name='master-%s']", id));
        exchange(&copy, nodes, pool_format("nvpair[@name='%s-status']", id));
    }
    if (simulation_run(&copy, operation_limit(op, SIMULATION_MS), &result, &e) < 0) {
        return operation_error(op, &e);
    }
    if (service_runs_in(result.after, s, to) || !service_runs_in(result.before, s, to)) {
        return nullptr;
    }
    return TEXT(
        op,
        "%s would leave %s again at once, because it prefers another node or has no "
        "resource-stickiness. Change that, "
        "or empty its node with ocf-aws drain. See: crm_resource --constraints --resource %s",
        "%s は、他のノードを優先しているか resource-stickiness がないため、%s "
        "からすぐに戻ってしまいます。設定を変更するか、"
        "ocf-aws drain でノードを空けてください。確認: crm_resource --constraints --resource %s",
        s->name, to, s->id);
}
