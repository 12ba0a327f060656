/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "rules/nodes.h"

/* --- two or three nodes --- */

static const char *
next_id(const char *list)
{
    list += strcspn(list, ",");
    return list + strspn(list, ",");
}

static bool
has_id(const char *list, const char *id, size_t len)
{
    for (; list[0] != '\0'; list = next_id(list)) {
        if (strcspn(list, ",") == len && strncmp(list, id, len) == 0) {
            return true;
        }
    }
    return false;
}

enum answer
is_restored(const char *recorded, const char *present)
{
    if (recorded[0] == '\0' || present[0] == '\0') {
        return ANSWER_UNKNOWN;
    }
    for (const char *id = recorded; id[0] != '\0'; id = next_id(id)) {
        if (!has_id(present, id, strcspn(id, ","))) {
            return ANSWER_YES;
        }
    }
    return ANSWER_NO;
}

enum rewind_verdict
may_rewind(const struct rewind_facts *f)
{
    if (!position_exists(f->shared) || f->record == RECORD_STRAY) {
        return REWIND_NO;
    }
    if (includes(f->shared, f->end)) {
        return REWIND_NEEDLESS;
    }
    if (f->was_alone || !includes(f->shared, f->confirmed)) {
        return REWIND_NO;
    }
    return f->is_restored || !position_exists(f->confirmed) ? REWIND_AFTER_SAVING : REWIND_YES;
}

/* --- three nodes --- */

struct position
member_end(const struct member *member)
{
    return recorded_end(member->end, &member->record);
}

size_t
newest_member(const struct membership *m)
{
    size_t newest = 0;

    for (size_t i = 1; i < m->n; i++) {
        if (is_later(member_end(&m->members[i]), member_end(&m->members[newest]))) {
            newest = i;
        }
    }
    return newest;
}

/* A timeline that only an absent member has would get its number a second time. */
static bool
hides_timeline(const struct membership *m, struct position end)
{
    return m->unfollowed != NO_MEMBER && !position_exists(member_end(&m->members[m->unfollowed])) &&
           end.timeline <= m->latest.timeline;
}

/* Returns whether the verdict is the same for any number of members. */
static bool
is_obvious(const struct membership *m, size_t self, struct position forced,
           enum promote_verdict *ret)
{
    const struct member *own = &m->members[self];

    if (!position_exists(own->end)) {
        *ret = PROMOTE_NO_MISSING;
    } else if (forced.timeline == own->end.timeline && forced.lsn == own->end.lsn) {
        *ret = PROMOTE_YES;
    } else if (is_stray(&own->record)) {
        *ret = PROMOTE_NO_STRAY;
    } else if (is_later(member_end(&m->members[newest_member(m)]), member_end(own))) {
        *ret = PROMOTE_NO_NEWER;
    } else {
        return false;
    }
    return true;
}

enum promote_verdict
may_promote(const struct membership *m, size_t self, struct position forced)
{
    const struct member *own = &m->members[self];
    struct position end = member_end(own);
    enum promote_verdict verdict = PROMOTE_YES;
    size_t n_running = 0;
    size_t n_intact = 0;

    if (is_obvious(m, self, forced, &verdict)) {
        return verdict;
    }
    for (const struct member *each = m->members; each < m->members + m->n; each++) {
        if (position_exists(member_end(each))) {
            n_running++;
            n_intact += !each->is_restored && includes(member_end(each), each->had);
        }
    }
    if (n_running < m->n && (!position_exists(m->latest) || n_intact < m->n - 1 ||
                             hides_timeline(m, end) || !includes(end, m->latest))) {
        return PROMOTE_NO_MISSING;
    }
    if (!includes(end, m->latest)) {
        return PROMOTE_NO_LOST;
    }
    /* Its later records may be those of a history that was given up. */
    return own->is_restored ? PROMOTE_NO_RESTORED : PROMOTE_YES;
}

void
remember_promotion(struct membership *m, size_t self)
{
    const struct position none = {};
    const struct position known = member_end(&m->members[self]);

    m->latest = position_exists(known) ? known : m->members[self].end;
    for (struct member *each = m->members; each < m->members + m->n; each++) {
        /* The records that the promotion leaves behind are going to be removed. */
        each->had = includes(known, member_end(each)) ? member_end(each) : none;
    }
    m->unfollowed = self;
}

bool
remember_standbys(struct membership *m, size_t self)
{
    struct position newest = m->members[newest_member(m)].end;

    if (!position_exists(newest)) {
        return false;
    }
    for (size_t i = 0; i < m->n; i++) {
        if (position_exists(m->members[i].end)) {
            m->members[i].had = m->members[i].end;
        }
    }
    if (is_later(newest, m->latest)) {
        m->latest = newest;
    }
    m->members[self].had = m->latest;
    m->unfollowed = NO_MEMBER;
    return true;
}

/* --- two nodes --- */

enum promote_verdict
pair_may_promote(const struct membership *m, size_t self, struct position forced)
{
    const struct member *own = &m->members[self];
    const struct member *other = &m->members[1 - self];
    enum promote_verdict verdict = PROMOTE_YES;

    /* No client was told of what a standby that is sure has missed, such as the last checkpoint. */
    const bool can_spare_rest =
        own->is_sure && !other->was_alone && own->end.timeline == other->end.timeline;

    if (is_obvious(m, self, forced, &verdict) && (verdict != PROMOTE_NO_NEWER || !can_spare_rest)) {
        return verdict;
    }
    if (own->is_restored) {
        return PROMOTE_NO_RESTORED;
    }
    if (own->is_sure) {
        return PROMOTE_YES;
    }
    if (!position_exists(member_end(other))) {
        return PROMOTE_NO_MISSING;
    }
    return other->was_alone ? PROMOTE_NO_ALONE : PROMOTE_YES;
}

bool
pair_may_resume(const struct membership *m, size_t self)
{
    const struct member *own = &m->members[self];
    const struct member *other = &m->members[1 - self];

    if (!own->was_alone || own->is_restored || !position_exists(member_end(own))) {
        return false;
    }
    if (!position_exists(member_end(other))) {
        return own->record.state != RECORD_SUPERSEDED;
    }
    /*
     * Of two databases that were alone, one was restored or forced. A restored one has an earlier
     * timeline. After a force, only the operator knows whose commits count.
     */
    return other->is_restored && own->end.timeline != other->end.timeline &&
           is_later(member_end(own), member_end(other));
}
