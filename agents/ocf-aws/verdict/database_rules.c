/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Compare the access rules of a standby with those of the active database. The first rule that
 * matches a client decides, so the order matters between rules with different methods.
 */
#include "verdict/database_pair.h"

static bool
has_same(const struct finding *one, const struct finding *other, const char *name)
{
    return strcmp(finding_get(one, name), finding_get(other, name)) == 0;
}

static bool
has_method(const struct finding *rule, const char *method)
{
    return strcmp(finding_get(rule, "method"), method) == 0;
}

/* Return the first rule with the same words, or nullptr. */
static const struct finding *
find(const struct findings *rules, const struct finding *rule)
{
    for (size_t i = 0; i < rules->n; i++) {
        if (has_same(&rules->items[i], rule, "value")) {
            return &rules->items[i];
        }
    }
    return nullptr;
}

/* Leave out repetitions, and the rules for the address of a node, which may differ. */
static void
select_rules(const struct database_pair *p, const struct findings *facts, struct findings *ret)
{
    for (size_t i = 0; i < facts->n; i++) {
        const struct finding *f = &facts->items[i];

        if (database_is_fact(f, "database-rule") && find(ret, f) == nullptr &&
            database_fact(p->of_all, "database-address", finding_get(f, "host")) == nullptr) {
            (void)findings_add_copy(ret, f);
        }
    }
}

/* Whether a rule of the standby may catch clients that a later one admits on the active node. */
static bool
may_shadow(const struct findings *active, const struct findings *standby, size_t at)
{
    const struct finding *rule = &standby->items[at];
    const struct finding *twin = find(active, rule);

    for (size_t i = at + 1; !has_method(rule, "trust") && i < standby->n; i++) {
        const struct finding *later = find(active, &standby->items[i]);

        if (later != nullptr && (twin == nullptr || later < twin) &&
            has_same(later, rule, "type") && !has_same(later, rule, "method") &&
            !has_method(later, "reject")) {
            return true;
        }
    }
    return false;
}

static bool
report_refusal(const struct database_pair *p, const struct findings *active,
               const struct findings *standby, struct findings *ret)
{
    for (size_t i = 0; i < active->n; i++) {
        if (find(standby, &active->items[i]) == nullptr &&
            !has_method(&active->items[i], "reject")) {
            FINDING(ret, "standby-rule-missing", "resource", p->resource, "node", p->standby,
                    "active", p->active, "place", finding_get(&active->items[i], "name"));
            return true;
        }
    }
    for (size_t i = 0; i < standby->n; i++) {
        if (may_shadow(active, standby, i)) {
            FINDING(ret, "standby-rule-refuses", "resource", p->resource, "node", p->standby,
                    "active", p->active, "place", finding_get(&standby->items[i], "name"));
            return true;
        }
    }
    return false;
}

static bool
report_surplus(const struct database_pair *p, const char *holder, const struct findings *rules,
               const struct findings *others, struct findings *ret)
{
    for (size_t i = 0; i < rules->n; i++) {
        if (find(others, &rules->items[i]) == nullptr) {
            FINDING(ret, "standby-rules-differ", "resource", p->resource, "node", p->standby,
                    "active", p->active, "holder", holder, "place",
                    finding_get(&rules->items[i], "name"));
            return true;
        }
    }
    return false;
}

/* The facts are those of the files, which a database reads only when it is told to. */
static void
check_loaded(const struct database_pair *p, struct findings *ret)
{
    const struct finding *active = database_fact(p->of_active, "database-times", nullptr);
    const struct finding *own = database_fact(p->of_standby, "database-times", nullptr);

    if (active == nullptr || own == nullptr ||
        finding_get_number(own, "loaded") >= finding_get_number(own, "edited")) {
        return;
    }
    if (finding_get_number(active, "loaded") >= finding_get_number(active, "edited") &&
        finding_get_number(own, "loaded") < finding_get_number(active, "edited")) {
        FINDING(ret, "standby-rules-not-loaded", "resource", p->resource, "node", p->standby);
    } else {
        FINDING(ret, "standby-rules-unknown", "resource", p->resource, "node", p->standby);
    }
}

void
database_rules_compare(const struct database_pair *p, struct findings *ret)
{
    OCF_FINDINGS struct findings active = {};
    OCF_FINDINGS struct findings standby = {};

    select_rules(p, p->of_active, &active);
    select_rules(p, p->of_standby, &standby);
    if (report_refusal(p, &active, &standby, ret)) {
        return;
    }
    check_loaded(p, ret);
    if (!report_surplus(p, p->active, &active, &standby, ret)) {
        (void)report_surplus(p, p->standby, &standby, &active, ret);
    }
}
