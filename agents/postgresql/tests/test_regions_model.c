/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Every order of events in two regions. docs/develop/replication.md says what is left out. */
#include "tests/harness.h"

#include "region_rules.h"
#include "region_world.h"
#include "tests/explore.h"

#include <assert.h>
#include <sys/param.h>

enum property {
    TWO_PRIMARIES,
    LOST_COMMIT,
    RETURNED,
    OVERRIDDEN,
    EMPTY,
    ACTS_LATER,
    WRONG_TIME,
    ERASED,
    MIXED,
    STOPPED,
    DEAD_END
};

static const char *const properties[] = {
    [TWO_PRIMARIES] = "two primaries, without a force against a silent node",
    [LOST_COMMIT] = "a promotion lacks a commit, and no loss was announced",
    [RETURNED] = "a region promotes although it can see that the other one has taken over",
    [OVERRIDDEN] = "a takeover overrides a region that answers as active",
    [EMPTY] = "an empty database gets the clients of one that can be seen",
    [ACTS_LATER] = "a command that cannot finish leaves a change that acts later",
    [WRONG_TIME] = "a node lacks a commit of the other region from before the time that it shows",
    [ERASED] = "a commit is erased that is not given up, or without saying so",
    [MIXED] = "a node follows a database that lacks its records",
    [STOPPED] = "the holder of the latest grant gives it up",
    [DEAD_END] = "without any fault, the advice does not lead to a primary that all others follow"};

#define BIT(property) (1U << (property))

static const struct region_rules *rules;
static uint32_t violated; /* by the current event */

static void
forbid(bool is_so, enum property p)
{
    violated |= is_so ? BIT(p) : 0;
}

#define EACH_REMOTE(k, w, n) for (int k = 1 - (n) % 2; k < (w)->n_nodes; k += 2)
#define REGION(w, n)         (&(w)->regions[(n) % 2])
#define SIBLING(n)           ((n) ^ 2)

/* --- facts ------------------------------------------------------------------------------------ */

static bool
is_member(const struct region_world *w, int n)
{
    return n < w->n_nodes && (w->nodes[n].role == NODE_STANDBY || w->nodes[n].role == NODE_PRIMARY);
}

static bool
has_all_records_of(const struct region_world *w, int n, int other)
{
    return (world_records(w, other) & ~world_records(w, n)) == 0;
}

/* PostgreSQL connects again by itself, also after its source has got a new grant. */
static bool
streams(const struct region_world *w, int n)
{
    int source = w->nodes[n].source - 1;

    return w->nodes[n].role == NODE_PASSIVE && source >= 0 && world_answers(w, n, source) &&
           w->nodes[source].role == NODE_PRIMARY && has_all_records_of(w, source, n) &&
           (REGION(w, n)->ticket == 0 || source == SIBLING(n));
}

static int
count_remote_copies(const struct region_world *w, int n)
{
    int count = 0;

    EACH_REMOTE(k, w, n)
    {
        count += w->nodes[k].source == n + 1 && streams(w, k) && world_answers(w, n, k);
    }
    return count;
}

/* Return the last record that was written under a grant, or 0. */
static uint8_t
tip_of(const struct region_world *w, uint8_t grant)
{
    uint8_t r = w->n_records;

    while (r != 0 && (w->records[r].grant != grant || w->records[r].is_by_hand)) {
        r--;
    }
    return r;
}

static bool
have_clients_left(const struct region_world *w, int n)
{
    uint8_t ticket = REGION(w, n)->ticket;

    return !w->now.is_api_down && tip_of(w, ticket) != 0 && w->routes > ticket;
}

static enum answer
serving_verdict(const struct region_world *w, int n)
{
    struct world_database own;
    struct world_database storage[2];
    struct database others[2];
    struct serving_facts f = {.replicates = count_remote_copies(w, n) > 0,
                              .clients_left =
                                  have_clients_left(w, n) ? ANSWER_YES : ANSWER_UNKNOWN};

    world_ask(w, n, n, &own);
    own.d.heartbeat_epoch = REGION(w, n)->ticket;
    EACH_REMOTE(k, w, n)
    {
        world_ask(w, n, k, &storage[k / 2]);
        others[k / 2] = storage[k / 2].d;
    }
    f.has_later_epoch = rules->has_later_epoch(others, w->n_nodes / 2, &own.d);
    return may_serve(&f);
}

static int
source_of(const struct region_world *w, int n)
{
    int home = world_primary(w, n % 2);
    int far = world_primary(w, 1 - n % 2);

    if (home >= 0 || REGION(w, n)->ticket != 0 || far < 0) {
        return home;
    }
    return world_answers(w, n, far) ? far : -1;
}

static enum copy_verdict
copy_verdict(const struct region_world *w, int n, int source)
{
    struct world_database own;
    struct world_database theirs;
    const struct copy_facts f = {
        .own = &own.d, .source = &theirs.d, .shared = world_shared_end(w, n, source)};

    world_ask(w, n, n, &own);
    world_ask(w, n, source, &theirs);
    return rules->follow(&f);
}

static enum takeover_verdict
takeover_verdict(const struct region_world *w, int n, bool is_forced)
{
    struct takeover_facts f = {.is_forced = is_forced, .can_promote = !w->now.is_in_maintenance};
    struct world_database own;
    struct world_database other;

    world_ask(w, n, n, &own);
    for (int k = 0; k < w->n_nodes; k++) {
        enum standing *worst = k == SIBLING(n) ? &f.sibling : &f.remote;

        if (k != n) {
            world_ask(w, n, k, &other);
            *worst = MAX(*worst, rules->standing(&own.d, &other.d));
        }
    }
    return rules->take_over(&f);
}

/* --- the clusters and the client. Each event changes nothing if it cannot happen. ------------- */

static void
revoke_ticket(struct region_world *w, int n)
{
    REGION(w, n)->ticket = REGION(w, n)->lineage = 0;
}

static bool
steps_down(struct region_world *w, int n)
{
    if (serving_verdict(w, n) != ANSWER_NO) {
        return false;
    }
    forbid(REGION(w, n)->ticket == w->n_grants, STOPPED);
    revoke_ticket(w, n);
    return true;
}

/* The standby of the region is synchronous. */
static struct world_record *
add_record(struct region_world *w, int n)
{
    struct world_record *r = &w->records[++w->n_records];

    assert(w->n_records < WORLD_RECORDS);
    *r = w->records[w->nodes[n].record];
    r->parent = w->nodes[n].record;
    r->lsn++;
    w->nodes[n].record = w->n_records;
    if (is_member(w, SIBLING(n))) {
        w->nodes[SIBLING(n)].record = w->n_records;
    }
    return r;
}

static void
commit(struct region_world *w, int n)
{
    if (w->nodes[n].role == NODE_PRIMARY && w->left.commits > 0) {
        bool is_certain = count_remote_copies(w, n) == w->n_nodes / 2;
        struct world_record *r = add_record(w, n);

        w->left.commits--;
        r->certain = is_certain ? w->n_records : r->certain;
        w->commits |= 1U << w->n_records;
        w->last = r->grant == w->serving ? 0 : w->n_records;
        w->owed |= r->grant == w->serving ? 1U << w->n_records : 0;
    }
}

static void
judge_promotion(struct region_world *w, int n, uint8_t grant)
{
    int rival = world_primary(w, 1 - n % 2);

    if (rival >= 0) {
        uint8_t theirs = w->records[w->nodes[rival].record].grant;

        forbid(!w->grants[MAX(grant, theirs)].is_blind, TWO_PRIMARIES);
        forbid(theirs > grant && (world_answers(w, n, rival) || have_clients_left(w, n)), RETURNED);
    }
    if (grant >= w->serving) {
        bool may_lose = grant > w->serving && w->grants[grant].is_forced;

        forbid(!may_lose && (w->owed & ~world_records(w, n)) != 0, LOST_COMMIT);
        if (grant > w->serving && w->last != 0) {
            forbid(!may_lose && (world_records(w, n) & (1U << w->last)) == 0, LOST_COMMIT);
            w->last = 0;
        }
        w->owed = w->commits & world_records(w, n);
        w->serving = w->routes = grant;
    }
}

/* The rules of two nodes promote only a member with all records of its grant. */
static void
promote(struct region_world *w, int n)
{
    uint8_t grant = REGION(w, n)->ticket;
    struct world_record *r = nullptr;

    if (w->nodes[n].role != NODE_STANDBY || grant == 0 || world_primary(w, n % 2) >= 0 ||
        w->nodes[n].record < tip_of(w, grant) ||
        (rules->asks_before_promotion && steps_down(w, n))) {
        return;
    }
    judge_promotion(w, n, grant);
    w->nodes[n].role = NODE_PRIMARY;
    r = add_record(w, n);
    r->timeline++;
    r->grant = grant;
    r->promotion = w->n_records;
    r->is_by_hand = false;
}

static void
replicate(struct region_world *w, int n)
{
    int source = w->nodes[n].source - 1;

    for (uint8_t r = streams(w, n) ? w->nodes[source].record : 0; r != 0;
         r = w->records[r].parent) {
        if (w->records[r].parent == w->nodes[n].record) {
            w->nodes[n].record = r;
            return;
        }
    }
}

static void
watch_passive(struct region_world *w, int n)
{
    struct world_node *node = &w->nodes[n];
    int source = source_of(w, n);

    if (streams(w, n) && node->lineage == REGION(w, n)->lineage) {
        *node = (struct world_node){NODE_STANDBY, w->nodes[source].record, node->lineage, 0};
    } else if (source >= 0 && copy_verdict(w, n, source) == COPY_FOLLOW) {
        forbid(!has_all_records_of(w, source, n), MIXED);
        node->source = (uint8_t)(source + 1);
        node->lineage = w->nodes[source].lineage;
    }
}

/* One monitor of remote-copy, and the start or stop of the database that follows from it. */
static void
watch(struct region_world *w, int n)
{
    const struct world_region *r = REGION(w, n);
    const struct world_grant *g = &w->grants[r->ticket];
    struct world_node *node = &w->nodes[n];
    int primary = world_primary(w, n % 2);

    if (node->role == NODE_NEW) {
        return;
    }
    if (r->ticket != 0 && g->node == n && g->parent == node->lineage && g->base == node->record) {
        node->lineage = r->lineage;
        node->source = 0;
    }
    if (node->source != 0 || node->lineage != r->lineage) {
        node->role = NODE_PASSIVE;
        watch_passive(w, n);
    } else if (primary == n) {
        (void)steps_down(w, n);
    } else {
        node->role = NODE_STANDBY;
        node->record = primary < 0 ? node->record : w->nodes[primary].record;
    }
}

/* --- the operator ----------------------------------------------------------------------------- */

/*
 * Run take-over up to its first write, or with `is_whole` to the grant. The node is silent from its
 * last look on, so others cannot tell that from one step. A monitor does what follows the grant.
 */
static void
run_takeover(struct region_world *w, int n, bool is_forced, bool is_whole)
{
    struct world_region *r = REGION(w, n);
    struct world_node *node = &w->nodes[n];
    struct world_grant g = {.parent = node->lineage, .base = node->record, .node = (uint8_t)n};
    enum takeover_verdict verdict = TAKEOVER_NO_CLUSTER;
    struct world_database own;

    if (w->left.grants > 0 && node->role == NODE_PASSIVE && r->ticket == 0) {
        verdict = takeover_verdict(w, n, is_forced);
    }
    if (verdict > TAKEOVER_WITH_LOSS) {
        return;
    }
    world_ask(w, n, n, &own);
    g.base_timeline = (uint8_t)lineage_base(&own.d).timeline;
    g.base_lsn = (uint8_t)lineage_base(&own.d).lsn;
    g.is_forced = verdict == TAKEOVER_WITH_LOSS;
    EACH_REMOTE(k, w, n)
    {
        forbid(world_answers(w, n, k) && is_member(w, k), OVERRIDDEN);
        g.is_blind = g.is_blind || (g.is_forced && !world_answers(w, n, k));
    }
    forbid(w->now.is_in_maintenance, ACTS_LATER);
    w->left.grants--;
    w->n_grants++;
    assert(w->n_grants < WORLD_GRANTS);
    w->grants[w->n_grants] = g;
    node->role = NODE_STOPPED;
    if (!rules->grants_first && node->source != 0) {
        node->lineage = w->n_grants;
        node->source = 0;
        if (!is_whole) {
            return;
        }
    }
    r->ticket = w->n_grants;
    r->lineage = rules->records_each_grant || node->source != 0 ? r->ticket : node->lineage;
}

static void
take_over(struct region_world *w, int n)
{
    run_takeover(w, n, false, true);
}

static void
force(struct region_world *w, int n)
{
    run_takeover(w, n, true, true);
}

static void
force_and_interrupt(struct region_world *w, int n)
{
    run_takeover(w, n, true, false);
}

/* Without --force it does the same in fewer worlds. */
static void
release(struct region_world *w, int n)
{
    const struct release_facts f = {.is_forced = true, .is_managed = !w->now.is_in_maintenance};

    if (REGION(w, n)->ticket != 0 && rules->release(&f) == RELEASE_YES) {
        forbid(w->now.is_in_maintenance, ACTS_LATER);
        revoke_ticket(w, n);
    }
}

static uint16_t
all_records(const struct region_world *w)
{
    uint16_t bits = 0;

    for (int n = 0; n < w->n_nodes; n++) {
        bits |= world_records(w, n);
    }
    return bits;
}

static void
discard(struct region_world *w, int n)
{
    int source = w->nodes[n].role == NODE_PASSIVE ? source_of(w, n) : -1;
    struct world_database own;
    struct world_database theirs;
    struct discard_facts f;
    enum discard_verdict verdict = DISCARD_NO_SOURCE;

    if (source < 0) {
        return;
    }
    world_ask(w, n, n, &own);
    world_ask(w, n, source, &theirs);
    f = lineage_discard_facts(&(struct copy_facts){
        .own = &own.d, .source = &theirs.d, .shared = world_shared_end(w, n, source)});
    verdict = rules->discard(&f);
    if (verdict <= DISCARD_WITH_LOSS) {
        forbid(verdict == DISCARD_YES && !has_all_records_of(w, source, n), ERASED);
        w->nodes[n] = (struct world_node){NODE_PASSIVE, w->nodes[source].record,
                                          w->nodes[source].lineage, (uint8_t)(source + 1)};
        forbid((w->owed & ~all_records(w)) != 0, ERASED);
        w->last = verdict == DISCARD_WITH_LOSS ? 0 : w->last;
    }
}

static void
set_up_as_first(struct region_world *w, int n)
{
    enum answer has_server = world_answers(w, n, 0) ? ANSWER_YES : ANSWER_UNKNOWN;
    enum answer leads_elsewhere = w->now.is_api_down ? ANSWER_UNKNOWN : ANSWER_YES;

    if (w->nodes[n].role == NODE_NEW && rules->found(has_server, leads_elsewhere)) {
        forbid(world_answers(w, n, 0) || !w->now.is_api_down, EMPTY);
    }
}

/*
 * The next monitor makes a copy a standby again. A member stays stopped, which the model shows as a
 * copy of the other member.
 */
static void
promote_by_hand(struct region_world *w, int n)
{
    struct world_node *node = &w->nodes[n];
    bool is_standby = node->role == NODE_STANDBY && world_primary(w, n % 2) >= 0;

    if (w->left.by_hand > 0 && (node->role == NODE_PASSIVE || is_standby)) {
        struct world_record *r = &w->records[++w->n_records];

        w->left.by_hand--;
        *r = w->records[node->record];
        r->parent = node->record;
        r->lsn++;
        r->timeline++;
        r->promotion = node->record = w->n_records;
        r->is_by_hand = true;
        node->source = is_standby ? (uint8_t)(SIBLING(n) + 1) : node->source;
        node->role = NODE_PASSIVE;
    }
}

/* --- faults ----------------------------------------------------------------------------------- */

/* When all nodes of a region lose their power, it forgets the ticket, as it does by a release. */
static void
lose_power(struct region_world *w, int n)
{
    if (is_member(w, n) && w->left.faults > 0) {
        w->left.faults--;
        w->nodes[n].role = NODE_STOPPED;
    }
}

/* Nothing can bring back a record that only the replaced volume had, so that case is left out. */
static void
restore(struct region_world *w, int n)
{
    struct region_world after = *w;
    bool has_no_heir = REGION(w, n)->ticket != 0 && !is_member(w, SIBLING(n));

    if (w->left.faults == 0 || w->nodes[n].record == 1 || has_no_heir) {
        return;
    }
    after.left.faults--;
    after.nodes[n] = (struct world_node){NODE_STOPPED, 1, 1, (uint8_t)(n % 2)};
    if (all_records(&after) == all_records(w)) {
        *w = after;
    }
}

/* --- what status says ------------------------------------------------------------------------- */

static void
judge_time(const struct region_world *w, int n)
{
    const struct world_node *node = &w->nodes[n];
    uint16_t lacking = w->owed & ~world_records(w, n);
    uint8_t written = node->record;
    uint64_t shown = 0;

    while ((w->commits & (1U << written)) == 0) {
        written = w->records[written].parent;
    }
    shown = rules->complete_until(node->source != 0 && node->source != SIBLING(n) + 1, written,
                                  w->records[node->record].certain);
    for (uint8_t r = 1; r <= shown; r++) {
        forbid((lacking & (1U << r)) != 0 && w->grants[w->records[r].grant].node % 2 != n % 2,
               WRONG_TIME);
    }
}

/* Let each node do what it does by itself. Returns whether anything has changed. */
static bool
advance(struct region_world *w)
{
    const struct region_world before = *w;

    for (int n = 0; n < w->n_nodes; n++) {
        watch(w, n);
        promote(w, n);
        replicate(w, n);
    }
    return memcmp(&before, w, sizeof(before)) != 0;
}

static bool
has_diverged(const struct region_world *w, int n)
{
    struct world_database own;
    struct world_database other;

    world_ask(w, n, n, &own);
    for (int k = 0; k < w->n_nodes; k++) {
        world_ask(w, n, k, &other);
        if (rules->standing(&own.d, &other.d) == STANDING_DIVERGED) {
            return true;
        }
    }
    return false;
}

/* status advises take-over and discard. Between diverged data, take-over advises --force. */
static void
follow_advice(struct region_world *w)
{
    int primary = -1;

    w->left.grants = 1;
    for (int n = 0; n < w->n_nodes; n++) {
        run_takeover(w, n, has_diverged(w, n), true);
        while (advance(w)) {
        }
    }
    primary = MAX(world_primary(w, 0), world_primary(w, 1));
    forbid(primary < 0, DEAD_END);
    for (int n = 0; primary >= 0 && n < w->n_nodes; n++) {
        if (!is_member(w, n) && !streams(w, n) && copy_verdict(w, n, primary) == COPY_KEEP) {
            discard(w, n);
        }
        forbid(w->nodes[n].record != w->nodes[primary].record, DEAD_END);
    }
}

static void
judge_status(const struct region_world *w)
{
    struct region_world later = *w;

    for (int n = 0; n < w->n_nodes; n++) {
        if (w->nodes[n].role == NODE_PASSIVE) {
            judge_time(w, n);
        }
    }
    /* The search also reaches each world that has settled. */
    if (w->nodes[1].role != NODE_NEW && !advance(&later)) {
        follow_advice(&later);
    }
}

/* --- the search ------------------------------------------------------------------------------- */

/* An event that asks others has a name for each kind of conditions. */
#define ASKING(name) {name, name " while nodes are silent", name " while nodes and AWS are silent"}

static const struct event {
    const char *names[3];
    void (*happen)(struct region_world *w, int n);
    bool is_in_maintenance;
} events[] = {
    {{"commit"}, commit, false},
    {{"one record arrives"}, replicate, false},
    {ASKING("monitor"), watch, false},
    {ASKING("promotion"), promote, false},
    {{"take-over", "take-over while nodes are silent"}, take_over, false},
    {{"take-over --force", "take-over --force while nodes are silent"}, force, false},
    {{"take-over --force is interrupted"}, force_and_interrupt, false},
    {{"take-over in maintenance mode"}, take_over, true},
    {{"release"}, release, false},
    {{"release in maintenance mode"}, release, true},
    {{"discard"}, discard, false},
    {ASKING("set-up without --replica"), set_up_as_first, false},
    {{"a DBA promotes it"}, promote_by_hand, false},
    {{"power loss"}, lose_power, false},
    {{"restore"}, restore, false},
};

static void
try_event(struct search *s, const struct region_world *w, const struct event *e, int n,
          struct world_conditions now)
{
    struct region_world next = *w;

    next.now = now;
    violated = 0;
    e->happen(&next, n);
    next.now = w->now;
    if (violated != 0 || memcmp(&next, w, sizeof(next)) != 0) {
        explore_event(s, &next, e->names[(now.silent != 0) + now.is_api_down], n, violated);
    }
}

static void
expand(struct search *s, const void *world)
{
    const struct region_world *w = world;

    for (const struct event *e = events; e < events + ARRAY_LEN(events); e++) {
        for (int n = 0; n < w->n_nodes; n++) {
            uint8_t others = e->names[1] == nullptr ? 0 : ((1U << w->n_nodes) - 1) & ~(1U << n);

            try_event(s, w, e, n, (struct world_conditions){0, false, e->is_in_maintenance});
            for (uint8_t silent = others; silent != 0; silent = (silent - 1) & others) {
                try_event(s, w, e, n, (struct world_conditions){silent, false, false});
            }
            if (e->names[2] != nullptr) {
                try_event(s, w, e, n, (struct world_conditions){others, true, false});
            }
        }
    }
    violated = 0;
    judge_status(w);
    explore_event(s, w, "the operator reads status, and follows its advice", -1, violated);
}

static uint32_t
search(const char *name, const struct region_rules *with, struct region_world first)
{
    const struct model m = {name, sizeof(first), expand, properties};

    rules = with;
    return explore(&m, &first).violated;
}

static struct region_world
before_second_region(void)
{
    struct region_world w = world_begin(2, (struct world_budget){1, 1, 2, 0});

    w.nodes[1].role = NODE_NEW;
    return w;
}

static struct region_world
begin(uint8_t n_nodes, uint8_t grants, uint8_t commits, uint8_t faults)
{
    return world_begin(n_nodes, (struct world_budget){grants, commits, faults, 0});
}

static struct region_world
begin_with_dba(uint8_t n_nodes, uint8_t grants)
{
    return world_begin(n_nodes,
                       (struct world_budget){.grants = grants, .commits = 1, .by_hand = 1});
}

static void
present_rules_keep_all_properties(void **)
{
    const struct region_rules *now = &region_rules_now;

    assert_int_equal(search("one node each, a fault", now, begin(2, 2, 2, 1)), 0);
    assert_int_equal(search("one node each, three grants", now, begin(2, 3, 1, 0)), 0);
    assert_int_equal(search("two nodes each, a commit", now, begin(4, 1, 1, 0)), 0);
    assert_int_equal(search("two nodes each, a fault", now, begin(4, 1, 0, 1)), 0);
    assert_int_equal(search("set-up", now, before_second_region()), 0);
    assert_int_equal(search("one node each, a DBA", now, begin_with_dba(2, 2)), 0);
    assert_int_equal(search("two nodes each, a DBA", now, begin_with_dba(4, 1)), 0);
}

static void
order_of_0_4_0_lets_a_copy_that_was_promoted_by_hand_win(void **)
{
    struct region_world w = begin_with_dba(2, 1);

    w.has_records = false;
    assert_true(search("a DBA, and the order of 0.4.0", &region_rules_now, w) & BIT(LOST_COMMIT));
}

static void
rules_of_0_3_0_show_their_known_faults(void **)
{
    const struct region_rules *old = &region_rules_0_3_0;
    uint32_t known = BIT(LOST_COMMIT) | BIT(RETURNED) | BIT(OVERRIDDEN) | BIT(ACTS_LATER) |
                     BIT(WRONG_TIME) | BIT(ERASED);

    assert_int_equal(search("0.3.0", old, begin(2, 2, 2, 0)) & known, known);
    assert_true(search("set-up of 0.3.0", old, before_second_region()) & BIT(EMPTY));
}

/* With all rules of that version, shorter stories hide these two. */
static void
single_rules_of_0_3_0_show_their_faults(void **)
{
    struct region_rules late = region_rules_now;
    struct region_rules prefix = region_rules_now;

    late.asks_before_promotion = false;
    assert_true(search("asked after the promotion", &late, begin(2, 1, 0, 1)) & BIT(RETURNED));
    prefix.standing = region_rules_0_3_0.standing;
    prefix.records_each_grant = false;
    assert_true(search("a prefix is covered", &prefix, begin(2, 2, 1, 0)) & BIT(LOST_COMMIT));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(present_rules_keep_all_properties),
        cmocka_unit_test(order_of_0_4_0_lets_a_copy_that_was_promoted_by_hand_win),
        cmocka_unit_test(rules_of_0_3_0_show_their_known_faults),
        cmocka_unit_test(single_rules_of_0_3_0_show_their_faults),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
