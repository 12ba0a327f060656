/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The real rules, and those of version 0.3.0, whose known faults show that the model can fail. */
#include "region_rules.h"

const struct region_rules region_rules_now = {
    .standing = lineage_standing,
    .take_over = may_take_over,
    .release = may_release,
    .has_later_epoch = lineage_has_later_epoch,
    .follow = lineage_may_follow,
    .discard = may_discard,
    .found = may_found,
    .complete_until = lineage_complete_until,
    .asks_before_promotion = true,
    .grants_first = true,
    .records_each_grant = true,
};

static bool
descends(const struct database *a, const struct database *b)
{
    return a->n_grants >= b->n_grants &&
           a->grants[b->n_grants - 1].epoch == b->grants[b->n_grants - 1].epoch;
}

static enum standing
old_standing(const struct database *own, const struct database *other)
{
    if (other->role != DATABASE_PASSIVE) {
        return other->role < DATABASE_PASSIVE ? STANDING_SILENT : STANDING_ACTIVE;
    }
    if (!descends(own, other) || (descends(other, own) && is_later(other->end, own->end))) {
        return STANDING_NEWER;
    }
    return STANDING_COVERED;
}

static enum takeover_verdict
old_take_over(const struct takeover_facts *f)
{
    if (f->is_forced) {
        return f->sibling == STANDING_NEWER ? TAKEOVER_NO_SIBLING : TAKEOVER_WITH_LOSS;
    }
    if (f->remote != STANDING_COVERED) {
        return TAKEOVER_NO_REMOTE;
    }
    return f->sibling == STANDING_COVERED ? TAKEOVER_YES : TAKEOVER_NO_SIBLING;
}

static enum release_verdict
old_release(const struct release_facts *f)
{
    return f->is_forced || f->replicates ? RELEASE_YES : RELEASE_NO_COPY;
}

static enum answer
old_has_later_epoch(const struct database *others, size_t n, const struct database *own)
{
    for (size_t i = 0; i < n; i++) {
        if (others[i].role == DATABASE_PRIMARY &&
            others[i].heartbeat_epoch > own->heartbeat_epoch) {
            return ANSWER_YES;
        }
    }
    return ANSWER_UNKNOWN;
}

static enum copy_verdict
old_follow(const struct copy_facts *f)
{
    size_t n = f->own->n_grants;

    if (!descends(f->source, f->own) ||
        (f->source->n_grants > n && is_later(f->own->end, f->source->grants[n].base))) {
        return COPY_KEEP;
    }
    return is_later(f->own->end, f->shared) ? COPY_KEEP : COPY_FOLLOW;
}

static enum discard_verdict
old_discard(const struct discard_facts *f)
{
    return f->has_source ? DISCARD_WITH_LOSS : DISCARD_NO_SOURCE;
}

/* It looked for a login that succeeds, and each set-up has a new password. */
static bool old_found(enum answer, enum answer)
{
    return true;
}

static uint64_t
old_complete_until(bool, uint64_t written_s, uint64_t)
{
    return written_s;
}

const struct region_rules region_rules_0_3_0 = {
    .standing = old_standing,
    .take_over = old_take_over,
    .release = old_release,
    .has_later_epoch = old_has_later_epoch,
    .follow = old_follow,
    .discard = old_discard,
    .found = old_found,
    .complete_until = old_complete_until,
};
