/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Runs the actions of the agent on three imitated nodes. An event may come at any time while its
 * allowance lasts. So may any step of the cluster, but one that is not its usual next step counts
 * as a disorder. That bound is what lets a search reach several faults.
 *
 * Source: Emmi, Qadeer and Rakamaric, "Delay-bounded scheduling", 2011.
 */
#include "tests/harness.h"

#include "broken_effects.h"
#include "cluster_events.h"
#include "nodes_model.h"

#include <stdio.h>

constexpr uint32_t ANY = UINT32_MAX; /* violation */
constexpr int ADVICE_STEPS_MAX = 200;

static struct effects effects;

/* Only the order of the serials matters, and without this they would grow for ever. */
static void
renumber_memories(struct cluster *c)
{
    uint32_t used = 0;

    for (const struct machine *m = c->nodes; m < c->nodes + N_NODES; m++) {
        used |= 1U << m->attributes.memory.serial | 1U << m->run.noted_memory.serial;
    }
    used |= 1;
    for (struct machine *m = c->nodes; (used & (used + 1)) != 0 && m < c->nodes + N_NODES; m++) {
        uint8_t *serials[] = {&m->attributes.memory.serial, &m->run.noted_memory.serial};

        for (size_t i = 0; i < ARRAY_LEN(serials); i++) {
            *serials[i] = (uint8_t)__builtin_popcount(used & ((1U << *serials[i]) - 1));
        }
    }
}

/* Returns whether the event has changed `c`, which must be equal to `before`. */
static bool
changes(const struct event *e, size_t i, struct cluster *c, const struct cluster *before)
{
    if (!e->happen(&(struct trial){.cluster = c, .effects = &effects}, i)) {
        return false;
    }
    renumber_memories(c);
    return memcmp(c, before, sizeof(*before)) != 0;
}

/* --- the advice --- */

/* The hashes of some worlds from which the advice is known to succeed. */
static uint64_t healing[1 << 21];
static bool shows_advice;

static bool
take_next_step(struct cluster *c, bool is_shown)
{
    const struct cluster before = *c;

    for (const struct event *e = cluster_events; e->kind <= EVENT_ADVISED; e++) {
        for (size_t i = 0; i < N_NODES; i++) {
            if (changes(e, i, c, &before)) {
                if (is_shown) {
                    printf("    %zu: %s\n", i, e->name);
                }
                return true;
            }
        }
    }
    return false;
}

/* The faults end. The operator does what the nodes say, but only when the cluster is at rest. */
static uint32_t
heal(struct cluster c, bool is_shown)
{
    uint64_t path[ADVICE_STEPS_MAX];
    size_t n = 0;

    c.left = (struct allowance){};
    memset(c.snapshots, 0, sizeof(c.snapshots));
    for (; c.truth.violated == 0; n++) {
        if (n == ADVICE_STEPS_MAX) {
            return NODES_NOT_SERVED;
        }
        path[n] = explore_hash(&c, sizeof(c));
        if (healing[path[n] % ARRAY_LEN(healing)] == path[n]) {
            break;
        }
        if (!take_next_step(&c, is_shown)) {
            c.truth.violated |= cluster_is_whole(&c) ? 0 : NODES_NOT_SERVED;
            break;
        }
    }
    while (c.truth.violated == 0 && n-- > 0) {
        healing[path[n] % ARRAY_LEN(healing)] = path[n];
    }
    return c.truth.violated;
}

static uint32_t
follow_advice(const void *world)
{
    const uint32_t violated = heal(*(const struct cluster *)world, false);

    if (violated != 0 && shows_advice) {
        shows_advice = false;
        printf("the next story goes on like this:\n");
        heal(*(const struct cluster *)world, true);
    }
    return violated;
}

/* --- the search --- */

/* An event of a world, on its way into the search. */
struct attempt {
    struct search *search;
    struct cluster before;
    const struct event *event;
    size_t node;
    uint32_t violated;
};

/* Returns the same static text for the same static parts. */
static const char *
sentence(const char *action, const char *effect, const char *who, const char *what)
{
    static struct {
        const char *parts[4];
        char text[120];
    } known[1 << 16];
    const char *const parts[] = {action, effect, who, what};

    for (uint64_t i = explore_hash(parts, sizeof(parts));; i++) {
        typeof(*known) *k = &known[i % ARRAY_LEN(known)];

        if (k->parts[0] == nullptr) {
            memcpy(k->parts, parts, sizeof(parts));
            (void)snprintf(k->text, sizeof(k->text), "%s; at %s, %s %s", action, effect, who, what);
        }
        if (memcmp(k->parts, parts, sizeof(parts)) == 0) {
            return k->text;
        }
    }
}

static void
add(struct attempt *a, struct cluster *c, const char *text)
{
    renumber_memories(c);
    explore_event(a->search, c, text, (int)a->node, c->truth.violated);
    a->violated |= c->truth.violated;
}

/* Returns whether the action has come as far as its mishap. */
static bool
strikes(const struct attempt *a, struct trial *t)
{
    *t->cluster = a->before;
    t->effects = &effects;
    return a->event->happen(t, a->node) && t->struck != nullptr;
}

static void
try_mishaps(struct attempt *a)
{
    struct cluster c;

    for (int k = 0;; k++) {
        struct trial failing = {.cluster = &c, .mishap = MISHAP_FAILURE, .mishap_step = k};
        struct trial killed = {.cluster = &c, .mishap = MISHAP_KILL, .mishap_step = k};

        if (!strikes(a, &failing)) {
            return;
        }
        c.left.mishaps--;
        add(a, &c, sentence(a->event->name, failing.struck, "that effect", "fails"));
        assert_true(strikes(a, &killed));
        c.left.mishaps--;
        add(a, &c, sentence(a->event->name, killed.struck, "the action", "is killed"));
        cluster_switch_off(&c, a->node);
        add(a, &c, sentence(a->event->name, killed.struck, "the node", "loses its power"));
    }
}

struct overlap {
    struct trial trial;
    const struct event *event;
    size_t node;
    bool has_happened;
};

static void
overlap_now(struct trial *t)
{
    struct overlap *o = (struct overlap *)t;
    const struct cluster before = *t->cluster;
    struct trial inner = {.cluster = t->cluster, .effects = &effects};

    o->has_happened =
        o->event->happen(&inner, o->node) && memcmp(t->cluster, &before, sizeof(before)) != 0;
}

static void
try_overlap(struct attempt *a, const struct event *e, size_t node)
{
    static const char *const meanwhile[] = {"meanwhile 0", "meanwhile 1", "meanwhile 2"};
    struct cluster c;

    for (int k = 1;; k++) {
        struct overlap o = {
            {.cluster = &c, .mishap = MISHAP_OVERLAP, .mishap_step = k, .meanwhile = overlap_now},
            .event = e,
            .node = node};

        if (!strikes(a, &o.trial)) {
            return;
        }
        if (o.has_happened) {
            c.left.overlaps--;
            add(a, &c, sentence(a->event->name, o.trial.struck, meanwhile[node], e->name));
        }
    }
}

static bool
can_happen(const struct event *e, size_t i, struct cluster c)
{
    return e->happen(&(struct trial){.cluster = &c, .effects = &effects}, i);
}

static void
try_overlaps(struct attempt *a, const struct cluster *after)
{
    for (const struct event *e = cluster_events; e->name != nullptr; e++) {
        for (size_t i = 0; i < N_NODES && e->overlap != OVERLAPS_NONE; i++) {
            if ((i != a->node || e->overlap == OVERLAPS_ALL) &&
                (can_happen(e, i, a->before) || can_happen(e, i, *after))) {
                try_overlap(a, e, i);
            }
        }
    }
}

/* Returns whether the event changes the world if nothing disturbs it. */
static bool
try_event(struct attempt *a, struct cluster *scratch)
{
    struct trial t = {.cluster = scratch, .effects = &effects};

    if (!a->event->happen(&t, a->node)) {
        return false;
    }
    renumber_memories(scratch);
    const bool is_change = memcmp(scratch, &a->before, sizeof(*scratch)) != 0;

    if (is_change) {
        add(a, scratch, a->event->name);
    }
    if (a->before.left.mishaps > 0 && t.n_steps > 0) {
        try_mishaps(a);
    }
    if (a->before.left.overlaps > 0 && t.n_steps > 0) {
        try_overlaps(a, scratch);
    }
    *scratch = a->before;
    return is_change;
}

static uint32_t
try_events(struct search *s, const void *world)
{
    struct attempt in_order = {.search = s, .before = *(const struct cluster *)world};
    struct attempt disorder = in_order;
    const bool may_disorder = spend(&disorder.before.left.disorders);
    struct cluster scratch[] = {in_order.before, disorder.before};
    bool has_next_step = false;

    for (const struct event *e = cluster_events; e->name != nullptr; e++) {
        for (size_t i = 0; i < N_NODES && e->kind != EVENT_ADVISED; i++) {
            const bool is_disorder =
                e->kind == EVENT_DISORDER || (e->kind == EVENT_USUAL && has_next_step);
            struct attempt *a = is_disorder ? &disorder : &in_order;

            a->event = e;
            a->node = i;
            if ((may_disorder || !is_disorder) && try_event(a, &scratch[is_disorder])) {
                has_next_step |= e->kind == EVENT_USUAL;
            }
        }
    }
    return in_order.violated | disorder.violated;
}

struct run {
    const char *name;
    struct allowance allowance;
    enum breakage breakage;
    uint32_t violates; /* the search ends when it has found this */
};

/* The search begins when a new cluster has come to rest. */
static uint32_t
search(const struct run *r)
{
    const struct nodes_model m = {sizeof(struct cluster), try_events, follow_advice};
    struct cluster c = cluster_new();

    effects = effects_with(BROKEN_NOTHING);
    for (int i = 0; take_next_step(&c, false); i++) {
        assert_true(i < ADVICE_STEPS_MAX);
    }
    assert_true(cluster_is_whole(&c));
    for (size_t i = 0; i < N_NODES && r->allowance.restores > 0; i++) {
        c.snapshots[i] = c.nodes[i].disk;
    }
    c.left = r->allowance;
    effects = effects_with(r->breakage);
    shows_advice = r->breakage == BROKEN_NOTHING;
    memset(healing, 0, sizeof(healing));
    return nodes_search(&m, &(struct nodes_run){.name = r->name, .violates = r->violates}, &c);
}

static void
three_nodes_violate_no_property(void **)
{
    static const struct {
        const char *name;
        struct allowance allowance;
    } runs[] = {
        {"outages", {.commits = 1, .outages = 3}},
        {"outages in disorder", {.commits = 1, .outages = 2, .disorders = 2}},
        {"stops", {.commits = 1, .outages = 1, .stops = 1, .disorders = 1}},
        {"a stop in disorder", {.commits = 1, .stops = 1, .disorders = 3}},
        {"a mishap and outages", {.commits = 1, .outages = 2, .mishaps = 1}},
        {"a mishap and a stop", {.commits = 1, .stops = 1, .mishaps = 1, .disorders = 1}},
        {"mishaps", {.commits = 1, .mishaps = 3}},
        {"an overlap", {.commits = 1, .outages = 1, .stops = 1, .overlaps = 1}},
        {"an overlap in disorder", {.commits = 1, .outages = 1, .overlaps = 1, .disorders = 1}},
        {"pauses", {.commits = 1, .outages = 1, .pauses = 2}},
        {"a pause in disorder", {.commits = 2, .outages = 1, .pauses = 1, .disorders = 1}},
        {"one restore", {.commits = 1, .outages = 2, .snapshots = 1, .restores = 1}},
        {"all restored", {.commits = 1, .outages = 2, .restores = 3}},
        {"--force", {.commits = 1, .outages = 2, .forces = 1, .disorders = 1}},
        {"--force and a stop", {.commits = 1, .outages = 1, .stops = 1, .forces = 1}},
        {"--force and stops", {.outages = 1, .stops = 2, .forces = 1}},
        {"--force and a restore",
         {.commits = 1, .outages = 1, .snapshots = 1, .restores = 1, .forces = 1}},
        {"a DBA", {.commits = 1, .by_hand = 3}},
        {"a DBA and outages", {.commits = 1, .outages = 2, .by_hand = 1}},
        {"a DBA twice", {.commits = 1, .outages = 1, .by_hand = 2}},
        {"a DBA in disorder", {.commits = 1, .stops = 1, .by_hand = 1, .disorders = 1}},
        {"a DBA and --force", {.commits = 1, .outages = 1, .by_hand = 1, .forces = 1}},
        {"a DBA and a restore",
         {.commits = 1, .outages = 1, .snapshots = 1, .restores = 1, .by_hand = 1}},
        {"a restore and a DBA twice", {.commits = 1, .outages = 1, .restores = 1, .by_hand = 2}},
        {"a DBA and a pause", {.commits = 1, .by_hand = 1, .pauses = 1, .disorders = 1}},
        {"a DBA and a mishap", {.commits = 1, .by_hand = 1, .mishaps = 1}},
        {"a DBA in an action", {.commits = 1, .stops = 1, .by_hand = 1, .overlaps = 1}},
    };
    uint32_t violated = 0;

    for (size_t i = 0; i < ARRAY_LEN(runs); i++) {
        violated |= search(&(struct run){runs[i].name, runs[i].allowance, BROKEN_NOTHING, ANY});
    }
    assert_int_equal(violated, 0);
}

static void
each_broken_rule_violates_its_property(void **)
{
    const struct allowance stop = {.stops = 1};
    const struct allowance outage = {.commits = 1, .outages = 1, .disorders = 1};
    const struct allowance outages = {.commits = 1, .outages = 3};
    const struct allowance mishap = {.commits = 1, .outages = 1, .mishaps = 1};
    const struct allowance restore = {.commits = 1, .outages = 2, .snapshots = 1, .restores = 1};
    const struct allowance restores = {.outages = 1, .restores = 3};
    const struct allowance force = {.commits = 1, .outages = 2, .disorders = 1, .forces = 1};
    const struct allowance dba = {.commits = 1, .outages = 1, .disorders = 1, .by_hand = 1};
    const struct allowance dba_is_quick = {
        .commits = 1, .outages = 1, .disorders = 2, .by_hand = 1};
    const struct allowance dba_boots = {.outages = 2, .by_hand = 1};
    const struct run runs[] = {
        {"without a shutdown", stop, BROKEN_SHUT_DOWN, NODES_TWO_ACTIVE},
        {"with standbys that keep their source", dba_is_quick, BROKEN_DETACH, NODES_COMMIT_LOST},
        {"without the newest data", outage, BROKEN_NEWEST, NODES_COMMIT_LOST},
        {"with one node in a comparison", outages, BROKEN_MAJORITY, NODES_COMMIT_LOST},
        {"without the unfollowed node", outages, BROKEN_UNFOLLOWED, NODES_NEEDLESS_OPERATOR},
        {"with two nodes after all were off", outages, BROKEN_ALL_OFF, NODES_NEEDLESS_OPERATOR},
        {"without ids of volumes", restore, BROKEN_VOLUME_IDS, NODES_COMMIT_LOST},
        {"with volumes that seem restored", outage, BROKEN_OWN_VOLUMES, NODES_NEEDLESS_FORCE},
        {"with any standby following", outage, BROKEN_COVERAGE, NODES_DIVERGED_FOLLOWS},
        {"with timelines known by number", force, BROKEN_FIRST_RECORD, NODES_DIVERGED_FOLLOWS},
        {"without the file confirmed", force, BROKEN_CONFIRMED, NODES_COMMIT_ERASED},
        {"without saved WAL", outage, BROKEN_SAVING, NODES_COMMIT_ERASED},
        {"without the file rewinding", mishap, BROKEN_UNUSABLE, NODES_UNUSABLE_USED},
        {"without a rewind", outage, BROKEN_REWINDING, NODES_NEEDLESS_OPERATOR},
        {"with a recovery after each stop", stop, BROKEN_REOPENING, NODES_NEEDLESS_RECOVERY},
        {"with a force that is ignored", restores, BROKEN_FORCE, NODES_NOT_SERVED},
        {"with a force that stays", force, BROKEN_END_OF_FORCE, NODES_COMMIT_LOST},
        {"without records of promotions", dba, BROKEN_RECORDS, NODES_COMMIT_LOST},
        {"with strays like other data", dba, BROKEN_KEEPING_STRAYS, NODES_STRAY_REWOUND},
        {"with any primary as a source", dba, BROKEN_SOURCE_CHECK, NODES_NEEDLESS_FORCE},
        {"with a probe that accepts any primary", dba_boots, BROKEN_PROBE, NODES_NOT_SERVED},
    };
    size_t n_missed = 0;

    for (const struct run *r = runs; r < runs + ARRAY_LEN(runs); r++) {
        if ((search(r) & r->violates) == 0) {
            printf("%s: the expected violation is missing\n", r->name);
            n_missed++;
        }
    }
    assert_int_equal(n_missed, 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(three_nodes_violate_no_property),
        cmocka_unit_test(each_broken_rule_violates_its_property),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
