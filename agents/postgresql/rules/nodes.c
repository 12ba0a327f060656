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

enum promote_verdict
may_promote(const struct membership *m, size_t self, struct position forced)
{
    const struct member *own = &m->members[self];
    struct position end = member_end(own);
    size_t n_running = 0;
    size_t n_intact = 0;

    if (!position_exists(own->end)) {
        return PROMOTE_NO_MISSING;
    }
    if (forced.timeline == own->end.timeline && forced.lsn == own->end.lsn) {
        return PROMOTE_YES;
    }
    if (is_stray(&own->record)) {
        return PROMOTE_NO_STRAY;
    }
    if (is_later(member_end(&m->members[newest_member(m)]), end)) {
        return PROMOTE_NO_NEWER;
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

static enum standby_verdict
judge_trusted(const struct standby_facts *f)
{
    /* It was stopped while the cluster did not manage it, and may have been restored. */
    if (f->has_started || (position_exists(f->flushed) && is_later(f->confirmed, f->flushed))) {
        return STANDBY_SUSPECT;
    }
    if (f->is_streaming) {
        return STANDBY_SYNCHRONOUS;
    }
    return f->is_overdue ? STANDBY_SUSPECT : STANDBY_AWAY;
}

enum standby_verdict
may_commit_alone(const struct standby_facts *f)
{
    if (f->is_gone) {
        return STANDBY_GONE;
    }
    if (f->is_awaited && f->is_trusted) {
        return judge_trusted(f);
    }
    if (!f->is_awaited || !f->is_streaming) {
        return STANDBY_NONE;
    }
    if (f->has_caught_up == ANSWER_UNKNOWN) {
        return STANDBY_UNEXAMINED;
    }
    return f->has_caught_up == ANSWER_YES ? STANDBY_SYNCHRONOUS : STANDBY_CATCHING_UP;
}

static struct position
claimed_end(const struct claim *c)
{
    return recorded_end(c->end, &c->record);
}

/* The commits of a stray were not acknowledged by the cluster. */
static bool
has_commits_alone(const struct claim *c)
{
    return c->was_alone && !is_stray(&c->record);
}

enum answer
is_complete(const struct claim *ours, const struct claim *theirs, bool is_still_alone)
{
    if (ours->is_restored == ANSWER_YES || is_stray(&ours->record) || has_commits_alone(theirs)) {
        return ANSWER_NO;
    }
    if (is_still_alone) {
        return ANSWER_YES;
    }
    if (!position_exists(claimed_end(theirs))) {
        return ANSWER_UNKNOWN;
    }
    return is_later(claimed_end(theirs), claimed_end(ours)) ? ANSWER_NO : ANSWER_YES;
}

enum resume_verdict
may_resume(const struct claim *ours, const struct claim *theirs, bool was_found_complete)
{
    /* A database that has run since its cluster started may have more than it says. */
    if (ours->is_restored == ANSWER_YES) {
        return RESUME_NO_RESTORED;
    }
    if (is_stray(&ours->record)) {
        return RESUME_NO_STRAY;
    }
    if (!position_exists(claimed_end(theirs))) {
        return (ours->was_alone && ours->record.state != RECORD_SUPERSEDED) || was_found_complete
                   ? RESUME_YES
                   : RESUME_NO_SILENT;
    }
    if (!theirs->was_alone) {
        return is_later(claimed_end(theirs), claimed_end(ours)) ? RESUME_NO_NEWER : RESUME_YES;
    }
    /*
     * Of two databases that were alone, one was restored or forced. A restored one has an earlier
     * timeline. After a force, only the operator knows whose commits count.
     */
    return ours->was_alone && theirs->is_restored != ANSWER_NO &&
                   ours->end.timeline != theirs->end.timeline &&
                   is_later(claimed_end(ours), claimed_end(theirs))
               ? RESUME_YES
               : RESUME_NO_ALONE;
}
