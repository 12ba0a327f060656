/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "actions/site_facts.h"

#include <sys/param.h>

int
survey_begin(struct site *s, struct survey *v)
{
    v->is_recalled = false;
    TRY(DO(s, read_state, &v->state));
    return DO(s, read_ticket, &v->ticket);
}

bool
may_be_member(const struct survey *v)
{
    return v->state.origin == ORIGIN_SERVED && is_granted_to(&v->ticket, v->state.digest);
}

uint64_t
superseding_epoch(const struct survey *v)
{
    return v->state.superseded.digest == v->state.digest ? v->state.superseded.epoch : 0;
}

uint64_t
highest_epoch(const struct site *s, const struct survey *v, size_t first)
{
    uint64_t highest = superseding_epoch(v);

    for (size_t i = first; i < s->n; i++) {
        highest = MAX(highest, lineage_highest_epoch(&v->peers[i]));
    }
    return highest;
}

enum standing
remote_standing(const struct site *s, const struct survey *v, size_t *ret_peer)
{
    enum standing worst = STANDING_COVERED;

    *ret_peer = PEER_REMOTE;
    for (size_t i = PEER_REMOTE; i < s->n; i++) {
        const enum standing its = lineage_standing(&v->peers[PEER_OWN], &v->peers[i]);

        if (its > worst) {
            worst = its;
            *ret_peer = i;
        }
    }
    return worst;
}

bool
has_remote(const struct site *s, const struct survey *v, enum database_role least,
           enum database_role most)
{
    for (size_t i = PEER_REMOTE; i < s->n; i++) {
        if (v->peers[i].role >= least && v->peers[i].role <= most) {
            return true;
        }
    }
    return false;
}

/* A copy has no monitor of the database's resource, but its last start shows what it was. */
struct record_facts
survey_record_facts(const struct site *s, const struct survey *v)
{
    return (struct record_facts){.self = s->names[PEER_OWN],
                                 .end = v->data.end,
                                 .has_written = v->data.has_written,
                                 .role = v->state.ran_as_copy ? CLUSTER_ROLE_STANDBY
                                                              : CLUSTER_ROLE_UNKNOWN,
                                 .own = &v->data.record};
}

int
survey_own(struct site *s, struct survey *v)
{
    struct database *own = &v->peers[PEER_OWN];

    TRY(DO(s, read_data, &v->data));
    const struct record_facts f = survey_record_facts(s, v);

    v->data.record = v->state.own.record = review_record(&f);
    *own = v->state.own;
    /* The others see no ancestry either, and both sides must come to the same verdict. */
    own->end = (struct position){.timeline = v->data.end.timeline, .lsn = v->data.end.lsn};
    own->heartbeat_epoch = v->copy.epoch;
    own->written_s = v->copy.written_s;
    /* A failure is in s->e. Without the file, the data only counts as a stray sooner. */
    (void)DO(s, store_record, &own->record);
    return 0;
}

/* A stray also accepts writes, and in maintenance mode its own node does not notice that. */
static bool
is_stray_at(struct site *s, size_t peer)
{
    struct source_view its = {};

    if (DO(s, ask, peer, (struct position){}, &its) < 0 || its.record.state == RECORD_MISSING) {
        return false;
    }
    const struct record_facts f = {.self = peer < PEER_REMOTE ? s->names[peer] : its.record.node,
                                   .end = its.end,
                                   .has_written = true,
                                   .own = &its.record};

    return review_record(&f).state == RECORD_STRAY;
}

size_t
survey_source(struct site *s, struct survey *v)
{
    /* A region with a grant has its source at home. */
    const size_t end = v->ticket.is_granted ? PEER_REMOTE : s->n;

    DO(s, describe, PEER_SIBLING, end, v->peers);
    for (size_t i = PEER_SIBLING; i < end; i++) {
        if (v->peers[i].role == DATABASE_PRIMARY &&
            (v->peers[i].record.state == RECORD_MISSING || !is_stray_at(s, i))) {
            return i;
        }
    }
    return NO_PEER;
}

int
restart_copy(struct site *s, struct survey *v, size_t source)
{
    TRY(DO(s, shut_down));
    TRY(DO(s, read_state, &v->state));
    /* The review must precede the start, which hides that the data has been written. */
    TRY(survey_own(s, v));
    /* A standby may have fetched the history of a timeline that it cannot follow. */
    const bool stays = source == NO_PEER && !v->state.is_new_copy;

    /* A copy that does not start is still compared, and can be discarded. The error is in s->e. */
    (void)DO(s, start_copy, source, stays ? v->data.end : (struct position){});
    v->copy = DO(s, read_copy);
    return DO(s, read_state, &v->state);
}
