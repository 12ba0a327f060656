/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "replication/regions.h"

enum takeover_verdict
may_take_over(const struct takeover_facts *f)
{
    if (f->remote > (f->is_forced ? STANDING_NEWER : STANDING_GIVEN_UP)) {
        return TAKEOVER_NO_REMOTE;
    }
    /* A sibling with newer data can take over itself, so no force overrides it. */
    if (f->sibling > (f->is_forced ? STANDING_DIVERGED : STANDING_GIVEN_UP)) {
        return TAKEOVER_NO_SIBLING;
    }
    if (!f->can_promote) {
        return TAKEOVER_NO_CLUSTER;
    }
    return f->remote > STANDING_GIVEN_UP || f->sibling > STANDING_GIVEN_UP ? TAKEOVER_WITH_LOSS
                                                                           : TAKEOVER_YES;
}

enum release_verdict
may_release(const struct release_facts *f)
{
    if (!f->is_managed) {
        return RELEASE_NO_CLUSTER;
    }
    if (f->is_forced) {
        return RELEASE_YES;
    }
    if (!f->replicates) {
        return RELEASE_NO_COPY;
    }
    return f->all_answer ? RELEASE_YES : RELEASE_NO_ANSWER;
}

enum answer
may_serve(const struct serving_facts *f)
{
    if (f->has_later_epoch != ANSWER_UNKNOWN) {
        return f->has_later_epoch == ANSWER_YES ? ANSWER_NO : ANSWER_YES;
    }
    /* A region that takes over stops replicating, so somebody else has changed the routes. */
    return f->clients_left == ANSWER_YES && !f->replicates ? ANSWER_NO : ANSWER_UNKNOWN;
}

enum discard_verdict
may_discard(const struct discard_facts *f)
{
    if (!f->has_source) {
        return DISCARD_NO_SOURCE;
    }
    if (f->is_foreign) {
        return DISCARD_NO_FOREIGN;
    }
    if (f->is_source_superseded) {
        return DISCARD_NO_LATEST;
    }
    return f->is_covered == ANSWER_YES ? DISCARD_YES : DISCARD_WITH_LOSS;
}

bool
may_found(enum answer has_server, enum answer leads_elsewhere)
{
    return has_server != ANSWER_YES && leads_elsewhere != ANSWER_YES;
}

uint64_t
next_epoch(uint64_t highest, uint64_t now_s)
{
    return now_s > highest ? now_s : highest + 1;
}
