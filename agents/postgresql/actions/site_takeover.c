/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "actions/site_takeover.h"

/* --- after the grant --- */

/*
 * The cluster starts a database as a standby. That may not open if the WAL ends within a
 * transaction with many subtransactions, has a higher max_connections, or if there is the history
 * of a foreign timeline. A promotion and a clean stop mend all three.
 */
static int
make_startable(struct site *s, struct survey *v)
{
    const bool opens = DO(s, opens_as_standby, v->data.end);

    TRY(DO(s, shut_down));
    if (opens) {
        return 0;
    }
    TRY(survey_own(s, v));
    const struct record_facts f = survey_record_facts(s, v);
    const struct promotion next = record_promotion(&f, s->now_s);

    TRY(DO(s, store_record, &next));
    return DO(s, complete_recovery, v->data.end);
}

static int
clean_up(struct site *s)
{
    TRY(DO(s, end_turn, TURN_TAKEOVER));
    return DO(s, drop_intent);
}

/* A grant that cannot serve now must not do so later, when the other region may have gone on. */
static int
cancel(struct site *s, enum takeover_end why, enum takeover_end *ret)
{
    const struct err cause = *s->e;

    TRY(DO(s, revoke, nullptr));
    TRY(clean_up(s));
    *ret = why;
    *s->e = cause;
    return err_prefix(s->e, "the takeover is cancelled");
}

/*
 * Makes the data with the grant the only one with all commits. The other node follows it, and then
 * joins. This node is no member, and does not answer, until the epoch is on disk.
 */
static int
conclude(struct site *s, struct survey *v, enum takeover_end *ret)
{
    TRY(survey_begin(s, v));
    if (!is_granted_to(&v->ticket, v->state.intent_digest)) {
        return clean_up(s);
    }
    TRY(DO(s, shut_down));
    TRY(DO(s, store_replicated, false));
    TRY(survey_own(s, v));
    TRY(DO(s, store_origin, NO_PEER));
    TRY(DO(s, store_lineage, nullptr));
    if (make_startable(s, v) < 0) {
        return cancel(s, END_CANCELLED_NO_START, ret);
    }
    TRY(DO(s, choose));
    return clean_up(s);
}

int
takeover_resume(struct site *s, struct survey *v, enum takeover_end *ret)
{
    TRY(DO(s, read_ticket, &v->ticket));
    if (!v->state.has_intent) {
        return 0;
    }
    if (is_granted_to(&v->ticket, v->state.intent_digest)) {
        DO(s, describe, PEER_REMOTE, s->n, v->peers);
        if (has_remote(s, v, DATABASE_STANDBY, DATABASE_PRIMARY)) {
            (void)err_set(s->e, ERR_CONFLICT, "the other region is active");
            return cancel(s, END_CANCELLED_ACTIVE, ret);
        }
        if (has_remote(s, v, DATABASE_UNREADABLE, DATABASE_UNREADABLE)) {
            (void)err_set(s->e, ERR_CONFLICT, "the other region does not say whether it is active");
            return cancel(s, END_CANCELLED_UNREADABLE, ret);
        }
    }
    TRY(conclude(s, v, ret));
    return survey_begin(s, v);
}

/* --- before the grant --- */

/* The steps before the grant return this if they have refused, and stored the reason. */
constexpr int REFUSED = -ERR_CODE_END;

static int
refuse(struct takeover *t, enum takeover_end why)
{
    t->end = why;
    return REFUSED;
}

/* Finds the end that the others see. See make_startable() for a copy that does not open. */
static int
read_own_data(struct site *s, struct takeover *t, struct position *ret_shown)
{
    struct survey *v = &t->survey;
    enum volume_state volumes = VOLUMES_OWN;

    if (!v->state.is_passive || v->state.own.role != DATABASE_PASSIVE || v->state.is_rewinding) {
        return refuse(t, END_UNUSABLE);
    }
    /* A command that was killed may have left the copy stopped. */
    if (v->state.role == SERVER_DOWN) {
        t->verdict = TAKEOVER_NO_CLUSTER;
        TRY(t->facts.can_promote ? restart_copy(s, v, NO_PEER) : refuse(t, END_REFUSED));
    }
    TRY(DO(s, review_volumes, &volumes));
    TRY(volumes == VOLUMES_TORN ? refuse(t, END_TORN) : 0);
    v->copy = DO(s, read_copy);
    t->complete_s = lineage_complete_until(v->state.origin == ORIGIN_REMOTE, v->copy.written_s,
                                           v->copy.certain_s);
    DO(s, describe, PEER_OWN, PEER_SIBLING, v->peers);
    *ret_shown = v->peers[PEER_OWN].end;
    if (v->peers[PEER_OWN].role >= DATABASE_PASSIVE) {
        return 0;
    }
    TRY(survey_own(s, v));
    return DO(s, is_recoverable, v->data.end) ? 0 : refuse(t, END_UNUSABLE);
}

/* Asks all other nodes whether this one may take over. */
static int
judge(struct site *s, struct takeover *t, struct position shown)
{
    struct survey *v = &t->survey;
    struct database *own = &v->peers[PEER_OWN];

    DO(s, describe, PEER_SIBLING, s->n, v->peers);
    TRY(survey_own(s, v));
    /* With an earlier position than the others see, two nodes could each refer to the other. */
    own->end = is_later(shown, own->end) ? shown : own->end;
    t->facts.remote = remote_standing(s, v, &t->remote);
    t->facts.sibling = lineage_standing(own, &v->peers[PEER_SIBLING]);
    t->verdict = may_take_over(&t->facts);
    return t->verdict > TAKEOVER_WITH_LOSS ? refuse(t, END_REFUSED) : 0;
}

static int
require_consent(struct site *s, struct takeover *t)
{
    return t->verdict == TAKEOVER_YES || t->consents(s, t) ? 0 : refuse(t, END_NO_CONSENT);
}

/* A node that takes over does not answer. Of two that try at once, at least one gives up. */
static int
judge_in_silence(struct site *s, struct takeover *t, struct position shown)
{
    const struct database *peers = t->survey.peers;
    bool has_answered[PEERS_MAX] = {};

    for (size_t i = PEER_REMOTE; i < PEERS_MAX; i++) {
        has_answered[i] = peers[i].role != DATABASE_SILENT;
    }
    TRY(DO(s, shut_down));
    TRY(judge(s, t, shown));
    for (size_t i = PEER_REMOTE; i < PEERS_MAX; i++) {
        TRY(has_answered[i] && peers[i].role == DATABASE_SILENT ? refuse(t, END_FALLS_SILENT) : 0);
    }
    return require_consent(s, t);
}

static int
grant(struct site *s, struct survey *v)
{
    struct database own = v->peers[PEER_OWN];

    own.end = v->data.end;
    const struct grant next = {.base = lineage_base(&own),
                               .epoch = next_epoch(highest_epoch(s, v, PEER_OWN), s->now_s),
                               .node = s->names[PEER_OWN]};

    TRY(DO(s, note_intent, &next));
    TRY(DO(s, read_state, &v->state));
    /* A node in standby mode has not noticed that its region was passive. */
    TRY(DO(s, set_member, PEER_OWN, false));
    TRY(DO(s, set_member, PEER_SIBLING, false));
    /* Only without the ticket can failures be forgotten without taking the clients back. */
    TRY(DO(s, forget_failures));
    return DO(s, grant, next.epoch, v->state.intent_digest);
}

static int
take_grant(struct site *s, struct takeover *t, bool *ret_has_stopped)
{
    struct position shown = {};
    bool is_alone = false;

    TRY(DO(s, note_intent, nullptr));
    TRY(DO(s, ask_turn, TURN_TAKEOVER, &is_alone));
    TRY(is_alone ? survey_begin(s, &t->survey) : refuse(t, END_RIVAL));
    TRY(t->survey.ticket.is_granted ? refuse(t, END_ACTIVE) : read_own_data(s, t, &shown));
    TRY(judge(s, t, shown));
    TRY(require_consent(s, t));
    *ret_has_stopped = true;
    TRY(judge_in_silence(s, t, shown));
    t->begins(s, t);
    return grant(s, &t->survey);
}

int
site_take_over(struct site *s, struct takeover *t)
{
    struct survey *v = &t->survey;
    bool has_stopped = false;

    t->end = END_GRANTED;
    t->facts = (struct takeover_facts){.is_forced = t->is_forced};
    TRY(DO(s, read_state, &v->state));
    TRY(takeover_resume(s, v, &t->end));
    TRY(DO(s, read_cluster, &t->cluster));
    if (v->ticket.is_granted) {
        t->end = may_be_member(v) ? END_GRANTED : END_OTHER_DATA;
        t->end = t->cluster.active == nullptr ? t->end : END_ACTIVE;
        return 0;
    }
    if (t->cluster.is_managed && t->cluster.unclean == nullptr) {
        TRY(DO(s, would_promote, &t->facts.can_promote));
    }
    const int rc = take_grant(s, t, &has_stopped);
    const struct err cause = *s->e;
    struct survey after = {};

    /* A grant may have succeeded although its effect has failed. */
    TRY(conclude(s, &after, &t->end));
    /* A refusal leaves the copy running, so that the node to which it refers can ask it at once. */
    TRY(has_stopped && !after.ticket.is_granted ? restart_copy(s, &after, NO_PEER) : 0);
    *s->e = cause;
    return rc == REFUSED ? 0 : rc;
}
