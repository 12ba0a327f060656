/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "mirror.h"

#include "replication/regions.h"

/* DRBD does not start on such a node until an operator has decided about its data. */
static bool
is_set_aside(const struct mirror_node *n)
{
    return n->mark == MARK_KEPT || n->is_restored;
}

static enum standing
standing_of_other(const struct mirror_facts *f)
{
    /* DRBD and the cluster have a connection each, and an answer on either one counts. */
    if (f->other.is_primary) {
        return STANDING_ACTIVE;
    }
    if (f->presence != PRESENCE_ONLINE) {
        return STANDING_SILENT;
    }
    if (f->other.mark == MARK_ACTIVE && (f->other.is_usable || f->is_in_sync)) {
        return STANDING_ACTIVE;
    }
    if (is_set_aside(&f->self) || is_set_aside(&f->other) || f->other.mark == MARK_ACTIVE) {
        return STANDING_NEWER;
    }
    /* DRBD becomes secondary only when its last write has reached both disks. */
    return f->is_in_sync || f->self.mark == MARK_RELEASED ? STANDING_COVERED : STANDING_NEWER;
}

static bool
needs_grant(const struct mirror_facts *f)
{
    if (f->self.is_restored && (f->other.mark != MARK_KEPT || !f->has_acted)) {
        return true;
    }
    if (!f->is_asynchronous) {
        return !f->self.is_primary && (f->other.mark != MARK_KEPT || !f->has_acted);
    }
    if (f->self.mark != MARK_ACTIVE) {
        return true;
    }
    /* A silent node may have a later epoch, with which it would win when it returns. */
    return f->presence != PRESENCE_ONLINE && !f->has_acted && (f->is_forced || !f->self.is_primary);
}

static enum mirror_step
step_to_grant(const struct mirror_facts *f)
{
    const struct takeover_facts summary = {
        .is_forced = f->is_forced,
        .can_promote =
            f->is_managed && f->self.is_allowed && (f->self.is_running || is_set_aside(&f->self)),
        .remote = standing_of_other(f),
        .sibling = STANDING_COVERED,
    };

    switch (may_take_over(&summary)) {
    case TAKEOVER_YES:
        return STEP_GRANT;
    case TAKEOVER_WITH_LOSS:
        /* Of these two steps, the one that lets the cluster promote must be the last. */
        return f->presence == PRESENCE_UNCLEAN && f->self.mark != MARK_ACTIVE
                   ? STEP_CONFIRM
                   : STEP_GRANT_WITH_LOSS;
    case TAKEOVER_NO_CLUSTER:
        return STEP_NO_CLUSTER;
    case TAKEOVER_NO_REMOTE:
    case TAKEOVER_NO_SIBLING:
        break;
    }
    if (summary.remote == STANDING_ACTIVE) {
        return STEP_NO_ACTIVE;
    }
    return summary.remote == STANDING_SILENT ? STEP_NO_SILENT : STEP_NO_NEWER;
}

enum mirror_step
mirror_take_over(const struct mirror_facts *f)
{
    if (!f->is_asynchronous && !is_set_aside(&f->self) && !is_set_aside(&f->other)) {
        return STEP_NO_SYNCHRONOUS;
    }
    if (needs_grant(f)) {
        return f->self.is_usable ? step_to_grant(f) : STEP_NO_DISK;
    }
    if (f->presence == PRESENCE_UNCLEAN && f->has_acted) {
        return STEP_CONFIRM;
    }
    /* DRBD cannot compare a restored disk with another one, so the two must never connect. */
    if (f->self.is_restored) {
        return f->other.is_running ? STEP_AWAIT_STOP : STEP_ADOPT;
    }
    return STEP_FINISH;
}

enum mirror_step
mirror_release(const struct mirror_facts *f)
{
    const struct mirror_node *heir = f->self.mark == MARK_ACTIVE ? &f->other : &f->self;
    const struct release_facts summary = {
        .is_managed = f->is_managed && heir->is_allowed,
        .replicates = f->is_in_sync && f->self.mark != MARK_KEPT && f->other.mark != MARK_KEPT,
        .all_answer = f->presence == PRESENCE_ONLINE,
    };

    if (!f->is_asynchronous) {
        return STEP_NO_SYNCHRONOUS;
    }
    if (f->self.mark != MARK_ACTIVE && f->other.mark != MARK_ACTIVE) {
        return STEP_FINISH;
    }
    switch (may_release(&summary)) {
    case RELEASE_YES:
        return STEP_RELEASE;
    case RELEASE_NO_CLUSTER:
        return STEP_NO_CLUSTER;
    case RELEASE_NO_COPY:
    case RELEASE_NO_ANSWER:
        break;
    }
    return STEP_NO_COPY;
}

enum mirror_step
mirror_discard(const struct mirror_facts *f)
{
    const struct discard_facts summary = {
        .has_source = f->presence == PRESENCE_ONLINE && f->other.is_primary && f->other_serves,
        .is_source_superseded = f->other.mark == MARK_KEPT,
        .is_covered = ANSWER_UNKNOWN,
    };

    if (!is_set_aside(&f->self)) {
        return f->was_refused ? STEP_FINISH : STEP_NO_NEED;
    }
    if (f->has_acted) {
        return f->self.is_restored && f->self.mark == MARK_KEPT ? STEP_ADOPT : STEP_REJOIN;
    }
    /* In maintenance nobody monitors the source, and the copy would not begin. */
    if (!f->is_managed) {
        return STEP_NO_CLUSTER;
    }
    if (may_discard(&summary) != DISCARD_WITH_LOSS) {
        return f->presence == PRESENCE_ONLINE ? STEP_NO_SOURCE : STEP_NO_ANSWER;
    }
    return f->self.is_running ? STEP_NO_RUNNING : STEP_ERASE;
}

enum mirror_state
mirror_state(const struct mirror_facts *f)
{
    if (f->self.is_primary) {
        return f->is_in_sync ? MIRROR_SENDING : MIRROR_UNPROTECTED;
    }
    if (f->self.mark == MARK_KEPT) {
        return MIRROR_KEPT;
    }
    if (f->self.is_restored && f->was_refused) {
        return MIRROR_MEMBER;
    }
    if (!f->self.is_running || !f->self.is_usable) {
        return MIRROR_UNUSABLE;
    }
    if (!f->is_asynchronous) {
        return f->is_in_sync ? MIRROR_MEMBER : MIRROR_INTERRUPTED;
    }
    if (f->self.mark == MARK_ACTIVE) {
        return MIRROR_MEMBER;
    }
    if (standing_of_other(f) == STANDING_COVERED) {
        return MIRROR_RELEASED;
    }
    if (f->is_in_sync) {
        return f->is_managed && f->other_serves ? MIRROR_FOLLOWING : MIRROR_PAUSED;
    }
    return standing_of_other(f) == STANDING_SILENT ? MIRROR_CUT_OFF : MIRROR_DISCONNECTED;
}

bool
mirror_has_true_time(const struct mirror_facts *f)
{
    /* A node that has written the time itself may have done so after a forced takeover. */
    return f->self.mark == MARK_STANDBY ||
           (f->self.mark == MARK_RELEASED && f->presence == PRESENCE_ONLINE);
}
