/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Judge what the nodes have reported of their databases. */
#include "base/text.h"
#include "check/node_checks.h"
#include "cluster/failed_operation.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "verdict/database_pair.h"
#include "verdict/rules.h"

#include <sys/param.h>

/* Standbys connect within this time after a promotion. Until then, commits wait. */
constexpr int CONNECT_S = 20;

/* An interruption of the replication that has a known reason is no fault for this long. */
constexpr int PASSING_S = 120;

/* A node has noticed a change of its database, and published it, after this time. */
constexpr int NOTICE_S = 90;

static bool
is_any(const struct finding *f, const char *const *ids)
{
    while (*ids != nullptr && !finding_is(f, *ids)) {
        ids++;
    }
    return *ids != nullptr;
}

#define IS_ANY(f, ...) is_any((f), (const char *const[]){__VA_ARGS__, nullptr})

/* Whether a result may be from before the last start or promotion had its effect. */
static bool
is_early(const struct overview *o, const struct service *s, uint64_t at_s)
{
    return o->snapshot->at_s < s->changed_s + OVERVIEW_SETTLE_S && at_s < s->changed_s + CONNECT_S;
}

static bool
has_offered_standby(const struct overview *o, const char *resource, const char *active)
{
    return xml_select(o->cib->status,
                      "node_state[@uname != '%s']/transient_attributes/*/*[@name='master-%s']"
                      "[@value > 0]",
                      active, resource) != nullptr;
}

/* What a database has said counts while it runs in the same role. */
bool
database_finding_applies(const struct overview *o, const char *node, const struct report_part *p,
                         const struct finding *f)
{
    const struct service *s = services_containing(o->cib, &o->services, p->resource);
    const struct finding *role = database_fact(&p->findings, "database-role", nullptr);
    const char *standby = finding_get(f, "node");
    bool is_replicated = resource_is_promotable(resource_find(o->cib, p->resource));
    bool is_active =
        simulation_instance(o->plan.before, p->resource, is_replicated, node) != nullptr;

    /* These are about files, so the database need not run. */
    if (IS_ANY(f, "database-stray", "rewound-records-saved", "socket-unprotected",
               "database-file-unusable", "program-missing", "programs-not-checked",
               "copy-cannot-serve")) {
        return !is_active || !finding_is(f, "database-stray");
    }
    if (s == nullptr || s->state != SERVICE_RUNNING) {
        return false;
    }
    if (finding_is(f, "database-restored")) {
        return !is_active;
    }
    if (!placement_is_on(o, p->resource, node) ||
        (standby[0] != '\0' && !placement_is_on(o, p->resource, standby)) ||
        (is_replicated && role != nullptr &&
         is_active != (strcmp(finding_get(role, "value"), "active") == 0))) {
        return false;
    }
    /* The standby gets its score only when commits wait for it again. */
    if (finding_is(f, "commits-alone")) {
        return is_active && !has_offered_standby(o, p->resource, node);
    }
    if (IS_ANY(f, "database-not-checked", "database-files-unread")) {
        return !is_early(o, s, p->at_s);
    }
    if (IS_ANY(f, "database-not-asked", "replication-role-broken", "replication-open",
               "replication-unencrypted")) {
        return is_active && !is_early(o, s, p->at_s);
    }
    return is_active || role != nullptr;
}

/* --- passing states --- */

/* Whether an operator or Pacemaker is taking a standby out of the cluster, or bringing it back. */
static bool
is_standby_on_its_way(const struct overview *o, const struct service *s, const char *resource)
{
    return xml_select(
               o->plan.before,
               "nodes/node[@name != '%s'][@unclean='false']"
               "[@standby='true' or @online='true' and (@shutdown='true' or @pending='true')]",
               s->active) != nullptr ||
           xml_select(o->plan.before,
                      "resources//resource[@id='%s'][@failed='false']"
                      "[@role='Starting' or @role='Stopping']",
                      resource) != nullptr;
}

static bool
is_passing(const struct overview *o, const struct finding *f)
{
    const char *resource = finding_get(f, "resource");
    const struct service *s = services_containing(o->cib, &o->services, resource);
    uint64_t since_s = finding_get_number(f, "since");

    if (s == nullptr) {
        return false;
    }
    return is_early(o, s, finding_get_number(f, "checked")) ||
           (o->snapshot->at_s < since_s + PASSING_S &&
            (since_s < s->changed_s + CONNECT_S ||
             (finding_is(f, "commits-wait") && is_standby_on_its_way(o, s, resource))));
}

/* Whether all databases of a resource have just begun, as standbys. The agents then choose one. */
static bool
is_starting(const struct overview *o, const char *id)
{
    const struct xml_node *resource = resource_find(o->cib, id);

    return resource_is_promotable(resource) && database_is_known(o->cib, resource) &&
           simulation_instance(o->plan.after, id, false, nullptr) != nullptr &&
           xml_select(o->plan.before, "nodes/node[@online='false' or @unclean='true']") ==
               nullptr &&
           xml_select(o->cib->status,
                      "*/lrm/*/*[@id='%s']/*[@operation='promote' or @operation='demote' or "
                      "@last-rc-change + %d <= %s or " OPERATION_IS_FAILURE "]",
                      id, PASSING_S, NUMBER(o->snapshot->at_s)) == nullptr;
}

/* The agents' attribute outlasts a stop, and its advice is for a database that is to run. */
static bool
is_wait_of_disabled(const struct overview *o, const struct finding *f, const void *)
{
    return finding_is(f, "database-waits") &&
           resource_is_disabled(o->cib, resource_find(o->cib, "db"));
}

static bool
is_wait_of_active(const struct overview *o, const struct finding *f, const void *)
{
    return finding_is(f, "database-waits") &&
           simulation_instance(o->plan.before, "db", true, finding_get(f, "node")) != nullptr;
}

static bool
has_finding_of_db(const struct overview *o, const char *id)
{
    for (const struct finding *f = o->findings.items; f < o->findings.items + o->findings.n; f++) {
        if (finding_is(f, id) && strcmp(finding_get(f, "resource"), "db") == 0) {
            return true;
        }
    }
    return false;
}

/* The agent of two nodes says at once that its standby has left. The next check says since when. */
static void
take_wait_of_active(struct overview *o)
{
    const struct xml_node *db = resource_find(o->cib, "db");
    const char *now = NUMBER(o->snapshot->at_s);

    if (db == nullptr || !known_postgresql_is_pair(o->cib, db) ||
        overview_drop(o, is_wait_of_active, nullptr) == 0) {
        return;
    }
    const char *port = resource_parameter(o->cib, db, "pgport", "5432");

    if (!has_finding_of_db(o, "commits-wait")) {
        FINDING(&o->findings, "commits-wait", "resource", "db", "port", port, "since", now,
                "checked", now);
    }
    for (const struct xml_node *n = xml_first(o->cib->nodes); n != nullptr; n = xml_next(n)) {
        const char *node = cib_attribute(n, "uname");

        if (placement_is_on(o, "db", node) &&
            simulation_instance(o->plan.before, "db", true, node) == nullptr &&
            !has_finding_of_db(o, "standby-not-replicating")) {
            FINDING(&o->findings, "standby-not-replicating", "resource", "db", "node", node, "port",
                    port, "since", now, "checked", now);
        }
    }
}

static void
mark_passing(struct overview *o)
{
    for (size_t i = 0; i < o->findings.n; i++) {
        struct finding *f = &o->findings.items[i];

        if (finding_is(f, "commits-wait") && is_passing(o, f)) {
            f->kind = catalogue_find("commits-resuming");
        } else if (finding_is(f, "standby-not-replicating") && is_passing(o, f)) {
            f->kind = catalogue_find("standby-connecting");
        } else if (IS_ANY(f, "none-promoted", "service-down") &&
                   is_starting(o, finding_get(f, "resource"))) {
            f->kind = catalogue_find("database-starting");
        }
    }
}

/* --- comparisons --- */

static bool
is_from(const struct finding *f, const char *resource, const char *node)
{
    return strcmp(finding_get(f, "resource"), resource) == 0 &&
           strcmp(finding_get(f, "on"), node) == 0;
}

static void
select_facts(const struct findings *all, const char *resource, const char *node,
             struct findings *ret)
{
    for (size_t i = 0; i < all->n; i++) {
        if (is_from(&all->items[i], resource, node)) {
            (void)findings_add_copy(ret, &all->items[i]);
        }
    }
}

/* Whether both lists are complete, and neither can be from before an edit of all nodes. */
static bool
are_comparable(const struct overview *o, const struct database_pair *p)
{
    const struct finding *one = database_fact(p->of_active, "database-times", nullptr);
    const struct finding *other = database_fact(p->of_standby, "database-times", nullptr);
    uint64_t changed_s = 0;

    if (one == nullptr || other == nullptr) {
        return false;
    }
    changed_s = MAX(finding_get_number(one, "value"), finding_get_number(other, "value"));
    return o->snapshot->at_s >= changed_s + NOTICE_S ||
           MIN(finding_get_number(one, "checked"), finding_get_number(other, "checked")) >=
               changed_s;
}

static bool
is_pause(const struct overview *, const struct finding *f, const void *pair)
{
    const struct database_pair *p = pair;

    return finding_is(f, "standby-replay-paused") && is_from(f, p->resource, p->standby);
}

static void
compare(struct overview *o, const struct database_pair *p)
{
    /* A low limit pauses the replay, and the standby would shut down if that were resumed. */
    if (database_limits_compare(p, &o->findings)) {
        (void)overview_drop(o, is_pause, p);
    }
    if (are_comparable(o, p)) {
        database_settings_compare(p, &o->findings);
        database_rules_compare(p, &o->findings);
    }
}

/* `role` is the fact of that name, and stands for the database of one node. */
static void
judge(struct overview *o, const struct findings *facts, const struct finding *role)
{
    const char *resource = finding_get(role, "resource");
    const char *node = finding_get(role, "on");
    const struct service *s = services_containing(o->cib, &o->services, resource);
    OCF_BUF struct buf addresses = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_FINDINGS struct findings own = {};
    OCF_FINDINGS struct findings active = {};
    const char *closing = nullptr;

    if (s == nullptr) {
        return;
    }
    service_addresses(o->cib, s, &addresses);
    select_facts(facts, resource, node, &own);
    closing = database_closing_setting(&own, buf_str(&addresses));
    if (closing != nullptr) {
        FINDING(&o->findings, "database-would-close", "resource", resource, "database", node,
                "name", closing);
    }
    if (strcmp(node, s->active) != 0) {
        select_facts(facts, resource, s->active, &active);
        compare(o, &(struct database_pair){.resource = resource,
                                           .active = s->active,
                                           .standby = node,
                                           .of_active = &active,
                                           .of_standby = &own,
                                           .of_all = facts,
                                           .addresses = buf_str(&addresses)});
    }
}

/* A database that moves with its disk starts from the same files on each standby. */
static void
extend_to_standbys(struct overview *o)
{
    for (size_t i = 0; i < o->findings.n; i++) {
        struct finding *f = &o->findings.items[i];

        if (!IS_ANY(f, "database-file-wrong", "database-would-close", "database-files-unread") ||
            resource_is_promotable(resource_find(o->cib, finding_get(f, "resource")))) {
            continue;
        }
        finding_set(f, "on", "");
        if (finding_is(f, "database-would-close")) {
            finding_set(f, "place", finding_get(f, "name"));
        }
        if (!finding_is(f, "database-files-unread")) {
            f->kind = catalogue_find("database-cannot-move");
        }
    }
}

/* The agents change the mode of the replication by a reload, which a file with an error prevents.
 */
static void
block_standbys(struct overview *o)
{
    for (struct finding *f = o->findings.items; f < o->findings.items + o->findings.n; f++) {
        const struct service *s =
            services_containing(o->cib, &o->services, finding_get(f, "resource"));

        if (finding_is(f, "database-file-wrong") && s != nullptr &&
            strcmp(finding_get(f, "database"), s->active) != 0) {
            f->kind = catalogue_find("standby-file-wrong");
            finding_set(f, "node", finding_get(f, "on"));
        }
    }
}

static bool
is_database_fact(const struct overview *, const struct finding *f, const void *)
{
    return finding_is(f, "fact") && text_begins_with(finding_get(f, "kind"), "database-");
}

void
databases_check(struct overview *o)
{
    OCF_FINDINGS struct findings facts = {};

    for (size_t i = 0; i < o->findings.n; i++) {
        if (is_database_fact(o, &o->findings.items[i], nullptr)) {
            (void)findings_add_copy(&facts, &o->findings.items[i]);
        }
    }
    /* differences_check() would compare them too. */
    (void)overview_drop(o, is_database_fact, nullptr);
    for (size_t i = 0; i < facts.n; i++) {
        if (database_is_fact(&facts.items[i], "database-role")) {
            judge(o, &facts, &facts.items[i]);
        }
    }
    extend_to_standbys(o);
    block_standbys(o);
    take_wait_of_active(o);
    mark_passing(o);
    (void)overview_drop(o, is_wait_of_disabled, nullptr);
}
