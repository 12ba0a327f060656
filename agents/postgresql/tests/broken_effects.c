/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "broken_effects.h"

#include "imitation.h"

static enum breakage broken;

static int
shut_down(struct node *n)
{
    return broken == BROKEN_SHUT_DOWN ? 0 : imitated_effects.shut_down(n);
}

static int
detach(struct node *n)
{
    return broken == BROKEN_DETACH ? 0 : imitated_effects.detach(n);
}

static int
save_wal(struct node *n, size_t member, struct position from, struct position to)
{
    return broken == BROKEN_SAVING ? 0 : imitated_effects.save_wal(n, member, from, to);
}

static bool
is_unusable(struct node *n)
{
    return broken != BROKEN_UNUSABLE && imitated_effects.is_unusable(n);
}

static struct notes
read_notes(struct node *n)
{
    struct notes notes = imitated_effects.read_notes(n);

    notes.is_announced |=
        broken == BROKEN_PROBE && cluster_of(n)->nodes[n->self].belief == BELIEF_UNPROBED;
    return notes;
}

static int
read_data(struct node *n, struct data_view *ret)
{
    TRY(imitated_effects.read_data(n, ret));
    if (broken == BROKEN_REOPENING && ret->state == DATA_CLOSED) {
        ret->state = DATA_STANDBY;
    } else if (broken == BROKEN_RECORDS || broken == BROKEN_KEEPING_STRAYS) {
        ret->record = (struct promotion){};
        ret->has_written = false;
    } else if (broken == BROKEN_SUPERSESSION && ret->record.state == RECORD_SUPERSEDED) {
        ret->record.state = RECORD_VALID;
    }
    return 0;
}

static int
read_confirmed(struct node *n, struct position *ret)
{
    TRY(imitated_effects.read_confirmed(n, ret));
    if (broken == BROKEN_CONFIRMED) {
        *ret = (struct position){.timeline = 1};
    } else if (broken == BROKEN_REWINDING) {
        *ret = history_end(cluster_of(n)->nodes[n->self].disk.history);
    }
    return 0;
}

static int
review_volumes(struct node *n, enum volume_state *ret)
{
    TRY(imitated_effects.review_volumes(n, ret));
    if (broken == BROKEN_VOLUME_IDS || broken == BROKEN_OWN_VOLUMES) {
        *ret = broken == BROKEN_VOLUME_IDS ? VOLUMES_OWN : VOLUMES_RESTORED;
    }
    return 0;
}

static int
read_reports(struct node *n, struct report ret[NODES_MAX])
{
    TRY(imitated_effects.read_reports(n, ret));
    for (struct report *r = ret; r < ret + n->n; r++) {
        if (broken == BROKEN_RECORDS) {
            r->member.record = (struct promotion){};
        } else if (broken == BROKEN_ALONE_IN_REPORT) {
            r->member.was_alone &= r == &ret[n->self];
        } else if (broken == BROKEN_COVERED_CLAIM) {
            r->member.was_alone &=
                !includes(member_end(&ret[n->self].member), member_end(&r->member));
        } else if (broken == (position_exists(r->member.end) ? BROKEN_NEWEST : BROKEN_MAJORITY)) {
            r->member = ret[n->self].member;
        }
    }
    return 0;
}

static int
recall(struct node *n, struct memory *ret)
{
    TRY(imitated_effects.recall(n, ret));
    if (broken == BROKEN_UNFOLLOWED) {
        ret->unfollowed = NO_MEMBER;
    } else if (broken == BROKEN_ALL_OFF && !position_exists(ret->latest)) {
        ret->latest.timeline = 1;
    } else if (broken == BROKEN_FORCE) {
        ret->forced = NO_MEMBER;
    } else if (broken == BROKEN_ALWAYS_VOUCHED ||
               (broken == BROKEN_ANY_RUN && ret->vouched_run != RUN_UNKNOWN)) {
        ret->vouched_run = machine_of(n)->run.id;
        ret->has_own_copy = true;
    } else if (broken == BROKEN_NEVER_VOUCHED &&
               cluster_of(n)->nodes[1 - n->self].belief == BELIEF_OFF) {
        ret->vouched_run = RUN_UNKNOWN;
    } else if (broken == BROKEN_OWN_COPY) {
        ret->has_own_copy = true;
    } else if (broken == BROKEN_LAST_PROMOTED && ret->unfollowed != NO_MEMBER) {
        ret->unfollowed = n->self;
    }
    return 0;
}

static int
remember(struct node *n, const struct memory *m, bool is_awaited)
{
    struct memory next = *m;
    struct memory last = {};

    if (broken == BROKEN_WITHDRAWAL && m->vouched_run == RUN_UNKNOWN &&
        machine_of(n)->belief == BELIEF_PROMOTED) {
        return 0;
    }
    if (broken == BROKEN_END_OF_FORCE && m->forced == NO_MEMBER) {
        TRY(imitated_effects.recall(n, &last));
        next.forced = last.forced;
        next.forced_end = last.forced_end;
    }
    return imitated_effects.remember(n, &next, is_awaited);
}

static int
ask(struct node *n, size_t member, struct position own_end, struct source_view *ret)
{
    TRY(imitated_effects.ask(n, member, own_end, ret));
    if (broken == BROKEN_COVERAGE) {
        ret->shared = own_end;
    } else if (broken == BROKEN_FIRST_RECORD) {
        ret->shared = shared_end(ret->end, own_end);
    } else if (broken == BROKEN_KEEPING_STRAYS && own_end.origin != nullptr) {
        ret->shared = shared_end(ret->end, *own_end.origin);
    } else if (broken == BROKEN_SOURCE_CHECK) {
        ret->record.state = RECORD_MISSING;
    }
    return 0;
}

/* --- two nodes --- */

static int
read_claim(struct node *n, struct claim *ret)
{
    TRY(imitated_effects.read_claim(n, ret));
    ret->is_replicated |= broken == BROKEN_ALONE_IN_REWIND &&
                          cluster_of(n)->nodes[1 - n->self].belief == BELIEF_PROMOTED;
    return 0;
}

static int
store_claim(struct node *n, struct claim claim)
{
    const bool is_other_active = cluster_of(n)->nodes[1 - n->self].attributes.is_active;
    const bool is_covered = claim.is_replicated && claim.vouched_run == RUN_UNKNOWN;

    claim.is_replicated |= broken == BROKEN_REMOVED_CLAIM;
    claim.vouched_run = broken == BROKEN_CLAIMED_RUN ? RUN_UNKNOWN : claim.vouched_run;
    return is_covered && broken == (is_other_active ? BROKEN_FOLLOWER_CLAIM : BROKEN_COVERED_CLAIM)
               ? 0
               : imitated_effects.store_claim(n, claim);
}

static bool
is_present(struct node *n, size_t member)
{
    return broken == BROKEN_PRESENCE || imitated_effects.is_present(n, member);
}

static bool
is_down(struct node *n, size_t member)
{
    return broken == BROKEN_CUT_IS_DOWN ||
           (broken != BROKEN_NEVER_DOWN && imitated_effects.is_down(n, member));
}

static int
let_commit_alone(struct node *n, bool is_alone)
{
    return broken == BROKEN_WAITING && !is_alone ? 0
                                                 : imitated_effects.let_commit_alone(n, is_alone);
}

static int
enforce_waiting(struct node *n, size_t member)
{
    return broken == BROKEN_CHECKPOINTS ? 0 : imitated_effects.enforce_waiting(n, member);
}

static int
await_receipt(struct node *n, size_t member)
{
    return broken == BROKEN_RECEIPT ? 0 : imitated_effects.await_receipt(n, member);
}

static int
end_vouching(struct node *n)
{
    return broken == BROKEN_END_OF_VOUCHING ? 0 : imitated_effects.end_vouching(n);
}

static int
report(struct node *n, const struct report *r)
{
    const bool is_end = r != nullptr && r->run == RUN_NONE && !position_exists(r->member.end);

    return imitated_effects.report(n, broken == BROKEN_END_OF_RUN && is_end ? nullptr : r);
}

struct effects
effects_with(enum breakage b)
{
    struct effects e = imitated_effects;

    broken = b;
    if (b != BROKEN_NOTHING) {
        e.shut_down = shut_down;
        e.detach = detach;
        e.save_wal = save_wal;
        e.is_unusable = is_unusable;
        e.read_notes = read_notes;
        e.read_data = read_data;
        e.read_confirmed = read_confirmed;
        e.review_volumes = review_volumes;
        e.read_reports = read_reports;
        e.recall = recall;
        e.remember = remember;
        e.ask = ask;
        e.read_claim = read_claim;
        e.store_claim = store_claim;
        e.is_present = is_present;
        e.is_down = is_down;
        e.let_commit_alone = let_commit_alone;
        e.enforce_waiting = enforce_waiting;
        e.await_receipt = await_receipt;
        e.end_vouching = end_vouching;
        e.report = report;
    }
    return e;
}
