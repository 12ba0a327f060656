/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "rules/lineage.h"

#include <sys/param.h>

/* The rules below ask separately whether a database is a stray. */
static struct position
end_of(const struct database *d)
{
    return is_stray(&d->record) ? d->end : recorded_end(d->end, &d->record);
}

static struct position
earlier(struct position a, struct position b)
{
    return is_later(a, b) ? b : a;
}

/* Order two grants. Forced ones may have been given in the same second. */
static int
compare_grants(const struct grant *a, const struct grant *b)
{
    if (a->epoch != b->epoch) {
        return a->epoch > b->epoch ? 1 : -1;
    }
    if (is_later(a->base, b->base)) {
        return 1;
    }
    return is_later(b->base, a->base) ? -1 : strcmp(a->node, b->node);
}

/* Return the position up to which the records of `a` belong to epochs that `b` has, too. */
static struct position
end_of_common_epochs(const struct database *a, const struct database *b)
{
    struct position end = end_of(a);
    size_t n = 0;

    while (n < MIN(a->n_grants, b->n_grants) && compare_grants(&a->grants[n], &b->grants[n]) == 0) {
        n++;
    }
    for (size_t i = a->n_grants; i > n; i--) {
        if (n == b->n_grants && a->grants[i - 1].epoch == b->heartbeat_epoch) {
            break; /* b has replayed this epoch, and only its file lacks the grant */
        }
        end = earlier(end, a->grants[i - 1].base);
    }
    return end;
}

/* Whether `a` has all acknowledged commits of `b`. */
static bool
covers(const struct database *a, const struct database *b)
{
    return a->system == b->system && !is_later(end_of(b), end_of_common_epochs(a, b)) &&
           !is_later(end_of(b), end_of_common_epochs(b, a));
}

/* A grant that was released before its promotion has written nothing, and does not count. */
static struct grant
last_grant(const struct database *d)
{
    for (size_t i = d->n_grants; i > 0; i--) {
        if (d->role != DATABASE_PASSIVE || is_later(d->end, d->grants[i - 1].base)) {
            return d->grants[i - 1];
        }
    }
    return (struct grant){.node = ""};
}

static struct grant
last_grant_by_heartbeat(const struct database *d)
{
    struct grant g = last_grant(d);

    g.epoch = MAX(g.epoch, d->heartbeat_epoch);
    return g;
}

bool
lineage_supersedes(const struct database *a, const struct database *b)
{
    /* The heartbeat of a passive node may have come from `b`, or from a dump restored there. */
    const struct grant of_a =
        a->role == DATABASE_PASSIVE ? last_grant(a) : last_grant_by_heartbeat(a);
    const struct grant of_b = last_grant_by_heartbeat(b);

    return a->system == b->system && compare_grants(&of_a, &of_b) > 0;
}

enum answer
lineage_has_later_epoch(const struct database *others, size_t n, const struct database *own)
{
    enum answer answer = n > 0 ? ANSWER_NO : ANSWER_UNKNOWN;

    for (size_t i = 0; i < n; i++) {
        if (others[i].role < DATABASE_PASSIVE) {
            answer = ANSWER_UNKNOWN;
        } else if (lineage_supersedes(&others[i], own)) {
            return ANSWER_YES;
        }
    }
    return answer;
}

/*
 * Only --force begins an epoch without all commits of the earlier ones. If the old region has
 * served for longer than the new one, the takeover may have been a drill or a false alarm.
 */
static bool
has_given_up(const struct database *a, const struct database *b)
{
    const struct grant of_a = last_grant_by_heartbeat(a);
    const struct grant of_b = last_grant_by_heartbeat(b);

    return a->system == b->system && b->written_s != 0 && a->written_s > b->written_s &&
           compare_grants(&of_a, &of_b) > 0;
}

enum standing
lineage_standing(const struct database *own, const struct database *other)
{
    switch (other->role) {
    case DATABASE_SILENT:
        return STANDING_SILENT;
    case DATABASE_UNREADABLE:
        return STANDING_UNREADABLE;
    case DATABASE_STANDBY:
    case DATABASE_PRIMARY:
        return STANDING_ACTIVE;
    case DATABASE_PASSIVE:
        break;
    }
    if (is_stray(&own->record) || is_stray(&other->record)) {
        return STANDING_DIVERGED;
    }
    if (covers(own, other)) {
        return STANDING_COVERED;
    }
    if (covers(other, own) || has_given_up(other, own)) {
        return STANDING_NEWER;
    }
    return has_given_up(own, other) ? STANDING_GIVEN_UP : STANDING_DIVERGED;
}

struct position
lineage_base(const struct database *own)
{
    const struct position beginning = {.timeline = 1};

    return is_stray(&own->record) ? beginning : own->end;
}

uint64_t
lineage_highest_epoch(const struct database *d)
{
    return MAX(d->heartbeat_epoch, d->n_grants == 0 ? 0 : d->grants[d->n_grants - 1].epoch);
}

struct discard_facts
lineage_discard_facts(const struct copy_facts *c)
{
    const struct database *own = c->own;
    const struct database *source = c->source;
    struct discard_facts f = {.has_source =
                                  source->role == DATABASE_PRIMARY && !is_stray(&source->record)};

    if (own->role == DATABASE_PASSIVE) {
        f.is_foreign = own->system != source->system;
        f.is_source_superseded = lineage_supersedes(own, source);
    }
    if (position_exists(own->end)) {
        f.is_covered = lineage_may_follow(c) == COPY_FOLLOW ? ANSWER_YES : ANSWER_NO;
    }
    return f;
}

enum copy_verdict
lineage_may_follow(const struct copy_facts *f)
{
    if (lineage_supersedes(f->own, f->source) || is_stray(&f->source->record)) {
        return COPY_WAIT;
    }
    if (f->own->record.state == RECORD_STRAY || !covers(f->source, f->own)) {
        return COPY_KEEP;
    }
    if (includes(f->shared, f->own->end)) {
        return COPY_FOLLOW;
    }
    /* The copy was ahead of the standby that has taken over inside the active region. */
    return position_exists(f->acknowledged) && includes(f->shared, f->acknowledged) ? COPY_REWIND
                                                                                    : COPY_KEEP;
}

uint64_t
lineage_complete_until(bool is_remote_copy, uint64_t written_s, uint64_t certain_s)
{
    return is_remote_copy ? written_s : certain_s;
}
