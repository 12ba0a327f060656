/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "rules/promotion.h"

#include "replication/regions.h"

#include <sys/param.h>

static const struct position none;

/*
 * Whether a timeline is the one of a promotion. PostgreSQL may still replay archived records after
 * the base. If it has fetched the history of a timeline that it cannot follow, it names that one as
 * the parent.
 */
static bool
began_at(struct position end, struct position base)
{
    if (end.origin == nullptr) {
        return end.timeline > base.timeline;
    }
    if (end.origin->timeline == base.timeline) {
        return includes(*end.origin, base);
    }
    return end.origin->lsn == base.lsn && includes(*end.origin, base);
}

/* Like recorded_end(), whatever the state of the record is. */
static struct position
explain(struct position end, const struct promotion *p)
{
    struct position found = shared_end(p->base, end);

    if (!position_exists(found) && position_exists(end) && began_at(end, p->base)) {
        found = (struct position){.timeline = end.timeline,
                                  .epoch = p->epoch,
                                  .origin = position_exists(p->base) ? &p->base : nullptr};
    }
    found.lsn = position_exists(found) ? end.lsn : 0;
    return found;
}

struct position
recorded_end(struct position end, const struct promotion *p)
{
    if (p->state == RECORD_MISSING) {
        return end;
    }
    return is_stray(p) ? none : explain(end, p);
}

static bool
explains(const struct promotion *p, struct position end)
{
    return p->state != RECORD_MISSING && position_exists(explain(end, p));
}

/* A primary must have written under a promotion of its node, or before the recorded one. */
static bool
may_have_written(const struct record_facts *f)
{
    const struct promotion *own = f->own;

    if (own->state == RECORD_MISSING) {
        return f->role == CLUSTER_ROLE_UNKNOWN;
    }
    return own->state != RECORD_STRAY &&
           (includes(own->base, f->end) ||
            (strcmp(own->node, f->self) == 0 && explains(own, f->end)));
}

/*
 * A node takes the record of a promotion before it follows that timeline. Afterwards its own
 * timeline could be another one with the same number and origin: that of a stray, or of a node that
 * --force has given up.
 */
static bool
takes(const struct record_facts *f, const struct promotion *other)
{
    const struct promotion *held = f->own;

    if (other->state == RECORD_MISSING || is_stray(other)) {
        return false;
    }
    if (held->state == RECORD_MISSING) {
        return f->has_written ? includes(other->base, f->end) : explains(other, f->end);
    }
    return other->epoch > held->epoch && explains(held, f->end) &&
           includes(other->base, explain(f->end, held));
}

static const struct promotion *
latest_taken(const struct record_facts *f)
{
    const struct promotion *latest = f->own;

    for (const struct promotion *other = f->others; other < f->others + f->n_others; other++) {
        if (takes(f, other) && (latest == f->own || other->epoch > latest->epoch)) {
            latest = other;
        }
    }
    return latest;
}

static enum record_state
state_of(const struct record_facts *f, const struct promotion *p)
{
    if (!explains(p, f->end)) {
        return RECORD_OUTDATED;
    }
    for (size_t i = 0; i < f->n_others; i++) {
        if (f->others[i].epoch > p->epoch) {
            return RECORD_SUPERSEDED;
        }
    }
    return p->epoch == f->own->epoch && f->own->state == RECORD_SUPERSEDED ? RECORD_SUPERSEDED
                                                                           : RECORD_VALID;
}

/* A record that is made afterwards, for data that is known to be the cluster's. */
static struct promotion
adopted(const struct record_facts *f, const char *node)
{
    return (struct promotion){.state = RECORD_VALID,
                              .node = node,
                              .base = f->end.origin == nullptr ? none : *f->end.origin};
}

/*
 * Data without a record, for which no published one can be taken. A former active database on a
 * timeline of the cluster only needs a rewind. Any other data has left the recorded history.
 */
static struct promotion
review_unrecorded(const struct record_facts *f)
{
    const struct promotion *latest = nullptr;
    struct promotion p = {};

    for (const struct promotion *other = f->others; other < f->others + f->n_others; other++) {
        if (other->state != RECORD_MISSING && !is_stray(other) &&
            (latest == nullptr || other->epoch > latest->epoch)) {
            latest = other;
        }
    }
    if (latest == nullptr || !position_exists(f->end) ||
        position_exists(shared_end(latest->base, f->end))) {
        return p;
    }
    if (f->has_written) {
        bool may_be_own = latest->node[0] == '\0' || strcmp(latest->node, f->self) == 0;

        return may_be_own && explains(latest, f->end)
                   ? p
                   : (struct promotion){.state = RECORD_STRAY, .node = f->self};
    }
    if (f->role == CLUSTER_ROLE_FOLLOWER) {
        return adopted(f, "");
    }
    p = *latest;
    p.state = RECORD_OUTDATED;
    return p;
}

struct promotion
review_record(const struct record_facts *f)
{
    const struct position *origin = f->end.origin;
    struct promotion p = *f->own;

    if (f->has_written && !may_have_written(f)) {
        /* The active database of the cluster is never a stray. */
        return f->role == CLUSTER_ROLE_ACTIVE
                   ? adopted(f, f->self)
                   : (struct promotion){.state = RECORD_STRAY, .node = f->self};
    }
    if (p.state == RECORD_STRAY) {
        return p;
    }
    p = *latest_taken(f);
    if (p.state == RECORD_MISSING) {
        return review_unrecorded(f);
    }
    p.state = state_of(f, &p);
    /* Later records are compared with the real beginning of this timeline. */
    if (origin != nullptr && began_at(f->end, p.base) && !includes(p.base, *origin)) {
        p.base = *origin;
    }
    return p;
}

struct promotion
record_promotion(const struct record_facts *f, uint64_t now_s)
{
    struct promotion p = {
        .state = RECORD_VALID, .node = f->self, .base = recorded_end(f->end, f->own)};
    uint64_t highest = f->own->epoch;

    for (size_t i = 0; i < f->n_others; i++) {
        highest = MAX(highest, f->others[i].epoch);
    }
    p.epoch = next_epoch(highest, now_s);
    /* The epoch tells the timeline of a stray from a recorded one with its number and origin. */
    if (is_stray(f->own)) {
        p.base = f->end;
        p.base.epoch = p.epoch;
    }
    return p;
}
