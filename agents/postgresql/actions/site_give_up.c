/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "actions/site_give_up.h"

#include "actions/site_facts.h"

static int
judge_release(struct site *s, struct survey *v, bool is_managed, struct release *r)
{
    struct release_facts f = {.is_forced = r->is_forced, .is_managed = is_managed};
    enum shown shown[PEER_REMOTE] = {};

    DO(s, describe, PEER_SIBLING, s->n, v->peers);
    TRY(DO(s, read_shown, shown));
    const bool is_sending =
        shown[PEER_OWN] == SHOWN_SENDING || shown[PEER_SIBLING] == SHOWN_SENDING;

    r->silent = NO_PEER;
    for (size_t i = PEER_SIBLING; i < s->n; i++) {
        const struct database *d = &v->peers[i];

        f.replicates |= is_sending && d->role == DATABASE_PASSIVE && !d->is_paused;
        r->silent = d->role < DATABASE_PASSIVE || is_stray(&d->record) ? i : r->silent;
    }
    r->silent = v->state.role == SERVER_DOWN ? PEER_OWN : r->silent;
    f.all_answer = r->silent == NO_PEER;
    r->verdict = may_release(&f);
    return 0;
}

int
site_release(struct site *s, struct release *r)
{
    struct cluster_state cluster = {};
    struct survey v = {};

    r->verdict = RELEASE_YES;
    TRY(DO(s, read_cluster, &cluster));
    TRY(survey_begin(s, &v));
    TRY(v.ticket.is_granted ? judge_release(s, &v, cluster.is_managed, r) : 0);
    if (r->verdict != RELEASE_YES) {
        return 0;
    }
    r->begins(s, r);
    TRY(v.ticket.exists ? DO(s, revoke, nullptr) : 0);
    /* Until the fencing the cluster stops nothing, and the database would count as active. */
    r->unclean = v.state.is_passive ? nullptr : cluster.unclean;
    return r->unclean == nullptr ? 0 : DO(s, shut_down);
}

int
site_discard(struct site *s, struct discard *d)
{
    struct survey v = {};
    struct source_view view = {};

    TRY(d->has_cluster ? survey_begin(s, &v) : DO(s, read_state, &v.state));
    d->is_member = !v.state.is_passive;
    if (d->is_member) {
        return 0;
    }
    d->source = survey_source(s, &v);
    if (d->source == NO_PEER) {
        d->verdict = DISCARD_NO_SOURCE;
        return 0;
    }
    v.copy = DO(s, read_copy);
    v.peers[PEER_OWN] = v.state.own;
    v.peers[PEER_OWN].heartbeat_epoch = v.copy.epoch;
    /* Data that is damaged may have no end. Without an answer the verdict names a loss. */
    if (v.state.own.role == DATABASE_PASSIVE && survey_own(s, &v) == 0 &&
        DO(s, ask, d->source, v.data.end, &view) < 0) {
        view.shared = (struct position){};
    }
    const struct discard_facts f = lineage_discard_facts(&(struct copy_facts){
        .own = &v.peers[PEER_OWN], .source = &v.peers[d->source], .shared = view.shared});

    d->verdict = may_discard(&f);
    return d->verdict > DISCARD_WITH_LOSS ? 0 : d->replace(s, d);
}
