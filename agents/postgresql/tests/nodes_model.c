/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "nodes_model.h"

#include <assert.h>

static const char *const properties[] = {
    "two databases accept commits",
    "a database is promoted without an acknowledged commit",
    "a rewind erases a commit that its node knows to be acknowledged",
    "a database with other records is taken for a standby",
    "the advice does not lead to a commit on all nodes",
    "the advice needs --force although all data is intact",
    "a stray is rewound",
    "a primary that was stopped cleanly is opened by a recovery",
    "a node with intact data needs an operator to rejoin",
    "data is used although its rewind has not finished",
};

static const struct nodes_model *model;
static uint32_t sought;
static uint32_t found;

static void
expand(struct search *s, const void *world)
{
    if ((found & sought) == 0) {
        uint32_t violated = model->follow_advice(world);

        explore_event(s, world, "the operator follows the advice", -1, violated);
        found |= violated | model->try_events(s, world);
    }
}

uint32_t
nodes_search(const struct nodes_model *m, const struct nodes_run *r, const void *first)
{
    const struct model whole = {
        .name = r->name, .world_size = m->world_size, .expand = expand, .properties = properties};

    model = m;
    sought = r->violates;
    found = 0;
    return explore(&whole, first).violated;
}

/* Without a flag for the processor, __builtin_popcount() is a call that takes much of the time. */
static uint64_t
count(record_set records)
{
    uint64_t n = 0;

    for (; records != 0; records &= records - 1) {
        n++;
    }
    return n;
}

struct position
wal_position(const struct wal *w, record_set records)
{
    if (records == 0) {
        return (struct position){};
    }
    return (struct position){.timeline = w->timelines[31 - __builtin_clz(records)],
                             .lsn = count(records)};
}

static record_set
append(struct wal *w, record_set *records, uint32_t timeline)
{
    record_set record = (record_set)(w->all + 1);

    assert(record != 0);
    w->timelines[__builtin_ctz(record)] = (uint8_t)timeline;
    w->all |= record;
    *records |= record;
    return record;
}

void
wal_commit(struct wal *w, record_set *records)
{
    w->commits |= append(w, records, wal_position(w, *records).timeline);
}

void
wal_promote(struct wal *w, record_set *records)
{
    append(w, records, wal_position(w, *records).timeline + 1);
}

void
wal_write_by_hand(struct wal *w, record_set *records, struct marks *marks)
{
    w->by_hand |= append(w, records, wal_position(w, *records).timeline + !marks->has_written);
    marks->has_written = true;
}

/* Return a position with the ancestry that PostgreSQL's history files show. */
static struct position
with_ancestry(const struct wal *w, record_set records, struct position origins[WAL_RECORDS_MAX])
{
    struct position end = wal_position(w, records);

    for (struct position *p = &end; p->timeline > 1; p = origins++) {
        while (w->timelines[31 - __builtin_clz(records)] == p->timeline) {
            records ^= (record_set)(1U << (31 - __builtin_clz(records)));
        }
        *origins = wal_position(w, records);
        p->origin = origins;
    }
    return end;
}

/* Return the bases of all promotions. Most calls are for the promotions of the previous one. */
static const struct position *
bases_of(const struct wal *w)
{
    static struct position bases[WAL_EPOCHS_MAX];
    static struct position origins[WAL_EPOCHS_MAX][WAL_RECORDS_MAX];
    static struct wal known;

    if (memcmp(&known, w, offsetof(struct wal, all)) == 0) {
        return bases;
    }
    known = *w;
    for (uint8_t epoch = 0; epoch <= w->last_epoch; epoch++) {
        const struct wal_promotion *p = &w->promotions[epoch];
        const struct position *former = &bases[p->base_epoch];
        struct position base = with_ancestry(w, p->base, origins[epoch]);

        base.epoch = p->base_epoch;
        if (base.epoch != 0 && base.epoch != epoch) {
            base.origin = former->timeline == base.timeline ? former->origin : former;
        }
        bases[epoch] = base;
    }
    return bases;
}

static const char *const names[] = {"0", "1", "2"};

struct promotion
wal_record(const struct wal *w, struct marks marks)
{
    return (struct promotion){.state = marks.state,
                              .epoch = marks.epoch,
                              .node = names[marks.node],
                              .base = bases_of(w)[marks.epoch]};
}

struct gathered {
    struct position origins[WAL_RECORDS_MAX];
    struct promotion own;
    struct promotion others[3];
};

static struct record_facts
gather(const struct wal *w, const struct wal_view *v, struct marks own, struct gathered *ret)
{
    size_t n = 0;

    ret->own = wal_record(w, own);
    for (size_t i = 0; i < ARRAY_LEN(v->others); i++) {
        if (v->others[i].state != RECORD_MISSING && v->others[i].epoch != own.epoch) {
            ret->others[n++] = wal_record(w, v->others[i]);
        }
    }
    return (struct record_facts){.self = names[v->self],
                                 .end = with_ancestry(w, v->records, ret->origins),
                                 .has_written = own.has_written,
                                 .role = v->role,
                                 .own = &ret->own,
                                 .others = ret->others,
                                 .n_others = n};
}

static void
store(const struct promotion *p, struct marks *marks)
{
    marks->state = (uint8_t)p->state;
    marks->epoch = (uint8_t)p->epoch;
    marks->node = (uint8_t)(p->node[0] - '0');
}

void
wal_review(const struct wal *w, const struct wal_view *v, struct marks *marks)
{
    struct gathered memory;

    if (v->records != 0 && marks->state != RECORD_MISSING) {
        const struct record_facts f = gather(w, v, *marks, &memory);
        const struct promotion p = review_record(&f);

        store(&p, marks);
    }
}

bool
wal_hide_writing(const struct wal *w, record_set records, struct marks *marks)
{
    struct marks reviewed = {.state = marks->state, .epoch = marks->epoch, .node = marks->node};

    marks->has_written = false;
    wal_review(w, &(struct wal_view){.records = records}, &reviewed);
    return reviewed.state == RECORD_MISSING || reviewed.state >= RECORD_OUTDATED;
}

void
wal_record_promotion(struct wal *w, const struct wal_view *v, struct marks *marks)
{
    struct gathered memory;

    w->by_hand &= (record_set)~v->records;
    if (marks->state != RECORD_MISSING) {
        const struct record_facts f = gather(w, v, *marks, &memory);
        const struct promotion p = record_promotion(&f, w->last_epoch + 1U);

        assert(p.epoch < WAL_EPOCHS_MAX);
        w->last_epoch++;
        w->promotions[p.epoch] = (struct wal_promotion){v->records, (uint16_t)p.base.epoch};
        store(&p, marks);
    }
}

struct position
wal_shared_end(const struct wal *w, record_set ours, record_set theirs, bool reads_record)
{
    struct position origins[2][WAL_RECORDS_MAX];
    const struct position end =
        shared_end(with_ancestry(w, theirs, origins[0]), with_ancestry(w, ours, origins[1]));

    if (reads_record && wal_position(w, ours & theirs).timeline != end.timeline) {
        return (struct position){};
    }
    return (struct position){.timeline = end.timeline, .lsn = end.lsn};
}
