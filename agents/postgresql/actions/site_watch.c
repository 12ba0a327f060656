/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "actions/site_watch.h"

#include "actions/site_copy.h"
#include "actions/site_takeover.h"

#include <sys/param.h>

/* --- a ticket alone promotes nothing --- */

static int
step_down(struct site *s, const struct survey *v)
{
    /* A silent region names no epoch, but its grant is later than this one. */
    const struct supersession why = {v->state.digest,
                                     MAX(highest_epoch(s, v, PEER_REMOTE), v->ticket.epoch + 1)};
    struct cluster_state cluster = {};

    /* The ticket tells both nodes. */
    TRY(DO(s, revoke, &why));
    TRY(DO(s, read_cluster, &cluster));
    /* The cluster would stop the database only after the maintenance or the fencing. */
    TRY(!cluster.is_managed || cluster.unclean != nullptr ? DO(s, shut_down) : 0);
    return err_set(s->e, ERR_CONFLICT,
                   "the other region has taken over, so the database stops here");
}

/* Gives the grant up if the other region has taken over. The clients count only if it is silent. */
static int
require_latest_grant(struct site *s, struct survey *v, bool replicates, bool asks_aws,
                     bool *ret_is_forbidden)
{
    struct serving_facts f = {.replicates = replicates};
    struct database own = v->state.own;

    own.role = DATABASE_STANDBY;
    own.heartbeat_epoch = v->ticket.epoch;
    DO(s, describe, PEER_REMOTE, s->n, v->peers);
    f.has_later_epoch = lineage_has_later_epoch(&v->peers[PEER_REMOTE], s->n - PEER_REMOTE, &own);
    if (may_serve(&f) == ANSWER_UNKNOWN) {
        TRY(DO(s, have_clients_left, v->ticket.epoch, asks_aws, &f.clients_left));
    }
    *ret_is_forbidden = may_serve(&f) == ANSWER_NO;
    return *ret_is_forbidden ? step_down(s, v) : 0;
}

int
site_may_serve(struct site *s, bool *ret_is_forbidden)
{
    struct survey v = {};

    *ret_is_forbidden = false;
    TRY(survey_begin(s, &v));
    if (!may_be_member(&v)) {
        *ret_is_forbidden = true;
        return err_set(s->e, ERR_CONFLICT, "this region has no grant for the data of this node");
    }
    return require_latest_grant(s, &v, DO(s, has_remote_copy), true, ret_is_forbidden);
}

/* --- a member --- */

static int
watch_primary(struct site *s, struct survey *v)
{
    enum copies copies = COPIES_NONE;

    /* A database that is full cannot tell. Its copies can, and the other region is asked. */
    if (DO(s, beat, v->ticket.epoch, &copies) == 0) {
        (void)DO(s, show, copies == COPIES_NONE ? SHOWN_UNPROTECTED : SHOWN_SENDING, 0);
    }
    if (copies == COPIES_ALL) {
        return 0;
    }
    TRY(v->is_recalled ? survey_begin(s, v) : 0);
    return may_be_member(v) ? require_latest_grant(s, v, copies == COPIES_SOME, false, &(bool){})
                            : 0;
}

static int
watch_member(struct site *s, struct survey *v)
{
    const bool is_active = !v->state.is_passive && v->state.role == SERVER_PRIMARY;

    if (v->state.is_passive) {
        (void)DO(s, show, SHOWN_BEHIND, DO(s, read_copy).written_s);
        TRY(DO(s, shut_down));
        TRY(DO(s, store_passive, false));
    }
    if (!v->is_recalled) {
        TRY(DO(s, guard_ways));
        TRY(DO(s, set_member, PEER_OWN, true));
    }
    TRY(is_active ? watch_primary(s, v) : DO(s, show, SHOWN_MEMBER, 0));
    if (may_be_member(v)) {
        DO(s, note_places, v->ticket.epoch, is_active);
    }
    return 0;
}

int
site_probe(struct site *s)
{
    struct survey v = {};

    TRY(survey_begin(s, &v));
    return may_be_member(&v) && !v.state.is_passive ? DO(s, set_member, PEER_OWN, true) : 0;
}

/* --- from one part to the other --- */

/* The node is passive once the cluster has stopped its database. */
static int
retire(struct site *s, struct survey *v)
{
    struct cluster_state cluster = {};

    TRY(DO(s, read_cluster, &cluster));
    TRY(DO(s, read_state, &v->state));
    if (v->state.role != SERVER_DOWN || cluster.has_instance) {
        return 0;
    }
    TRY(DO(s, set_member, PEER_OWN, false));
    TRY(DO(s, store_passive, true));
    v->state.is_passive = true;
    /* If this fails, `ocf-aws status` shows the failed resource, and take-over tries again. */
    (void)(v->ticket.is_granted ? 0 : DO(s, forget_failures));
    return 0;
}

static int
join(struct site *s, struct survey *v)
{
    TRY(DO(s, store_replicated, true));
    TRY(DO(s, store_origin, NO_PEER));
    v->state.origin = ORIGIN_SERVED;
    return watch_member(s, v);
}

/* The loss of the ticket stops the server of a member. Nothing would tell a passive node. */
static bool
recalls_ticket(struct site *s, struct survey *v)
{
    return !v->state.is_passive && v->state.role != SERVER_DOWN && !v->state.has_intent &&
           DO(s, recall_ticket, &v->ticket) && may_be_member(v);
}

int
site_watch(struct site *s)
{
    struct survey v = {};
    bool joins = false;

    TRY(DO(s, read_state, &v.state));
    if (v.state.own.role != DATABASE_PASSIVE || v.state.is_rewinding) {
        /* Only a passive node can get a new copy from the other region. */
        if (v.state.is_rewinding && !v.state.is_passive) {
            TRY(DO(s, read_ticket, &v.ticket));
            TRY(v.ticket.is_granted ? 0 : retire(s, &v));
        }
        return DO(s, show, SHOWN_UNUSABLE, 0);
    }
    v.is_recalled = recalls_ticket(s, &v);
    TRY(v.is_recalled ? 0 : takeover_resume(s, &v, &(enum takeover_end){}));
    if (may_be_member(&v)) {
        return watch_member(s, &v);
    }
    TRY(v.state.is_passive ? 0 : retire(s, &v));
    if (!v.state.is_passive) {
        return DO(s, show, SHOWN_MEMBER, 0);
    }
    TRY(copy_watch(s, &v, &joins));
    return joins ? join(s, &v) : 0;
}
