/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Tries each event of two regions on each node, and each course that it can take. */
#include "region_events.h"

#include "base/memory.h"
#include "tests/explore.h"

#include <assert.h>
#include <stdio.h>

static const char *const properties[] = {
    "two primaries, without a force against a silent node",
    "a promotion lacks a commit, and no loss was announced",
    "a region promotes although it can see that the other one has taken over",
    "a takeover overrides a region that is known to be active",
    "an empty database gets the clients of one that can be seen",
    "a command that cannot finish leaves a change that acts later",
    "a node lacks a commit of the other region from before the time that it shows",
    "a commit is erased that is not given up, or without saying so",
    "a node follows a stray, or a database that lacks its records",
    "the holder of the latest grant gives it up",
    "a cluster starts data that its grant is not for",
    "both copies of a region are rewound at once",
    "a region that has stepped down advises to take over from the silent other one",
    "without any fault, the advice does not lead to a primary that all others follow"};

static struct {
    const struct site_effects *effects;
    uint32_t sought, found;
} current;

bool
globe_spend(uint8_t *allowance)
{
    if (*allowance == 0) {
        return false;
    }
    *allowance -= *allowance != NO_LIMIT;
    return true;
}

int
course_pick(struct course *c, int n)
{
    if (c->is_calm || c->is_void) {
        return 0;
    }
    const size_t i = c->n_choices++;

    assert(i < ARRAY_LEN(c->choices));
    c->choices[i] = i < c->n_given ? c->choices[i] : 0;
    c->n_options[i] = (uint8_t)n;
    return c->choices[i];
}

/* Counts the choices up like a number, whose later digits depend on the earlier ones. */
static bool
choose_next(struct course *c)
{
    size_t n = c->n_choices;

    while (n > 0 && ++c->choices[n - 1] == c->n_options[n - 1]) {
        n--;
    }
    c->n_given = n;
    return n > 0;
}

void
course_tell(struct course *c, const char *words)
{
    if (c->n_words < ARRAY_LEN(c->story)) {
        c->story[c->n_words++] = words;
    }
}

bool
course_deviates(struct course *c, const char *words)
{
    if (c->w->left.disorders == 0 || course_pick(c, 2) == 0) {
        return false;
    }
    course_tell(c, words);
    return globe_spend(&c->w->left.disorders);
}

/* The other nodes may also do all that follows from the event. */
void
course_overlap(struct course *c)
{
    static const char *const nodes[] = {" [0: ", " [1: ", " [2: ", " [3: "};
    const struct globe before = *c->w;
    int n_events = 0;

    while (globe_events[n_events].name != nullptr) {
        n_events++;
    }
    const struct globe_event *e = &globe_events[course_pick(c, n_events)];
    const int n = course_pick(c, c->w->n_nodes);

    course_tell(c, nodes[n]);
    course_tell(c, e->name);
    e->happen(c, n);
    c->is_void = !globe_differs(&before, c->w);
    if (course_pick(c, 2) == 1) {
        course_tell(c, ", and the others settle");
        c->is_calm = true;
        globe_settle(c);
        c->is_calm = false;
    }
    course_tell(c, "]");
}

/* A search keeps the name of each event, so equal ones are stored once. */
static const char *
name_of(const struct course *c)
{
    static struct {
        uint64_t hash;
        char *text;
    } names[1 << 18];
    const uint64_t hash = explore_hash((const void *)c->story, c->n_words * sizeof(*c->story));
    size_t i = hash % ARRAY_LEN(names);

    while (names[i].text != nullptr && names[i].hash != hash) {
        i = (i + 1) % ARRAY_LEN(names);
    }
    if (names[i].text == nullptr) {
        char text[2048] = "";

        for (size_t k = 0, end = 0; k < c->n_words; k++) {
            end += (size_t)snprintf(text + end, sizeof(text) - end, "%s", c->story[k]);
        }
        names[i].hash = hash;
        names[i].text = must_have(strdup(text));
    }
    return names[i].text;
}

/* Returns whether the usual course changes anything. */
static bool
try_event(struct search *s, const struct globe *w, const struct globe_event *e, int n)
{
    struct globe next;
    struct course c = {.w = &next, .effects = current.effects};
    bool is_due = false;

    do {
        next = *w;
        c.violated = 0;
        c.n_choices = c.n_words = 0;
        c.is_void = false;
        course_tell(&c, e->name);
        e->happen(&c, n);
        globe_coarsen(&next);
        if (c.violated != 0 || (!c.is_void && globe_differs(w, &next))) {
            is_due |= c.n_given == 0;
            current.found |= c.violated;
            explore_event(s, &next, name_of(&c), n, c.violated);
        }
    } while (choose_next(&c));
    return is_due;
}

/* Of the usual events, the first that changes anything is due. Each later one is a disorder. */
static void
expand(struct search *s, const void *world)
{
    const struct globe *w = world;
    struct globe other = *w;
    const bool may_wait = globe_spend(&other.left.disorders);
    bool is_due = false;

    if (current.sought != 0 && (current.sought & ~current.found) == 0) {
        return;
    }
    for (const struct globe_event *e = globe_events; e->name != nullptr; e++) {
        for (int n = 0; n < w->n_nodes; n++) {
            if (!e->is_usual) {
                (void)try_event(s, w, e, n);
            } else if (!is_due || may_wait) {
                is_due |= try_event(s, is_due ? &other : w, e, n);
            }
        }
    }
    if (!is_due && !w->is_cut) {
        struct course c = {.w = &other, .effects = current.effects, .is_calm = true};

        globe_follow_advice(&c);
        current.found |= c.violated;
        explore_event(s, w, "the operator reads status, and follows its advice", -1, c.violated);
    }
}

uint32_t
globe_search(const char *name, const struct globe *first, const struct site_effects *effects,
             uint32_t sought)
{
    const struct model m = {name, sizeof(*first), expand, properties};
    struct globe w = *first;

    current.effects = effects;
    current.sought = sought;
    current.found = 0;
    globe_coarsen(&w);
    return explore(&m, &w).violated;
}
