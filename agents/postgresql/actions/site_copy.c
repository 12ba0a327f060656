/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "actions/site_copy.h"

static int
show_at(struct site *s, const struct survey *v, enum shown state, uint64_t time_s)
{
    return v->copy.is_open ? DO(s, show, state, time_s) : DO(s, show, SHOWN_UNUSABLE, 0);
}

/* Shows the time of the last commit. */
static int
show_written(struct site *s, const struct survey *v, enum shown state)
{
    return show_at(s, v, state, v->copy.written_s);
}

/* Shows the time up to which this node has all commits of the other region. */
static int
show_complete(struct site *s, const struct survey *v, enum shown state)
{
    return show_at(s, v, state,
                   lineage_complete_until(v->state.origin == ORIGIN_REMOTE, v->copy.written_s,
                                          v->copy.certain_s));
}

/* --- while a database is active --- */

struct relation {
    enum copy_verdict verdict;
    struct position shared;
};

/* A copy that may follow takes the lineage and the record of its source. */
static int
compare(struct site *s, struct survey *v, size_t source, struct relation *ret)
{
    const struct database *theirs = &v->peers[source];
    struct copy_facts f = {.own = &v->peers[PEER_OWN], .source = theirs};
    struct source_view view = {};

    /* The WAL of a copy may grow, so it is read first. */
    TRY(survey_own(s, v));
    DO(s, describe, source, source + 1, v->peers);
    if (theirs->role < DATABASE_PASSIVE) {
        return err_set(s->e, ERR_CONNECT, "the active database has stopped answering");
    }
    TRY(DO(s, ask, source, v->data.end, &view));
    f.shared = view.shared;
    f.acknowledged = v->state.origin == ORIGIN_SERVED ? (struct position){} : v->copy.acknowledged;
    *ret = (struct relation){.verdict = lineage_may_follow(&f), .shared = view.shared};
    if (ret->verdict != COPY_FOLLOW) {
        return 0;
    }
    TRY(DO(s, store_origin, source));
    TRY(DO(s, store_lineage, theirs));
    (void)DO(s, store_record, &theirs->record); /* see survey_own() */
    return 0;
}

/* Data is unusable from a rewind until it has caught up, so the nodes of a region take turns. */
static int
rewind_copy(struct site *s, struct survey *v, size_t source, struct relation *r)
{
    enum shown shown[PEER_REMOTE] = {};
    bool is_alone = false;

    TRY(DO(s, read_shown, shown));
    if (v->peers[source].is_full || shown[PEER_SIBLING] == SHOWN_UNUSABLE) {
        return 0;
    }
    TRY(DO(s, ask_turn, TURN_REWIND, &is_alone));
    /* If the WAL cannot be saved, the data is kept for the operator. The other node may go on. */
    if (!is_alone || DO(s, save_wal, source, r->shared, v->data.end) < 0) {
        r->verdict = is_alone ? COPY_KEEP : r->verdict;
        return DO(s, end_turn, TURN_REWIND);
    }
    TRY(DO(s, show, SHOWN_UNUSABLE, 0));
    TRY(DO(s, shut_down));
    TRY(DO(s, rewind, source));
    TRY(DO(s, store_origin, source));
    return restart_copy(s, v, source);
}

/*
 * A source may return with another history under the same timeline number, and the standby would
 * overwrite its WAL with that. So each comparison admits it for only one connection.
 */
static int
follow(struct site *s, struct survey *v, size_t source)
{
    static const enum shown states[] = {[COPY_FOLLOW] = SHOWN_BEHIND,
                                        [COPY_REWIND] = SHOWN_BEHIND,
                                        [COPY_KEEP] = SHOWN_KEPT,
                                        [COPY_WAIT] = SHOWN_AHEAD};
    struct relation r = {};

    TRY(compare(s, v, source, &r));
    if (r.verdict == COPY_REWIND) {
        TRY(rewind_copy(s, v, source, &r));
    } else if (r.verdict == COPY_FOLLOW) {
        TRY(v->state.source == source ? DO(s, admit, source) : restart_copy(s, v, source));
    }
    return show_written(s, v, states[r.verdict]);
}

/*
 * A copy can connect again before a watch has forbidden that, but neither the lineage nor the
 * record is in the WAL. For a grant of version 0.3.0 the two epochs stay different.
 */
static bool
has_missed_files(struct site *s, struct survey *v)
{
    const struct database *own = &v->state.own;
    const struct database *theirs = &v->peers[v->state.source];
    const bool lacks_record = own->record.state == RECORD_MISSING;

    if (!position_exists(recorded_end(v->copy.received, &own->record))) {
        return true;
    }
    if (!lacks_record && v->copy.epoch == lineage_highest_epoch(own)) {
        return false;
    }
    DO(s, describe, v->state.source, v->state.source + 1, v->peers);
    return theirs->role == DATABASE_PRIMARY &&
           (theirs->n_grants != own->n_grants ||
            (lacks_record && theirs->record.state != RECORD_MISSING));
}

static int
watch_following(struct site *s, struct survey *v)
{
    TRY(DO(s, show, SHOWN_FOLLOWING, v->copy.current_s));
    return has_missed_files(s, v) ? compare(s, v, v->state.source, &(struct relation){}) : 0;
}

/* --- while none answers --- */

/* Stores that the other region has taken over from this one, as that region or the ticket says. */
static int
note_supersession(struct site *s, struct survey *v)
{
    const uint64_t known = superseding_epoch(v);
    struct supersession learnt = known == 0 ? v->ticket.superseded : v->state.superseded;

    if (lineage_has_later_epoch(&v->peers[PEER_REMOTE], s->n - PEER_REMOTE, &v->peers[PEER_OWN]) ==
        ANSWER_YES) {
        learnt = (struct supersession){v->state.digest, highest_epoch(s, v, PEER_REMOTE)};
    }
    if (v->state.origin == ORIGIN_REMOTE || learnt.digest != v->state.digest ||
        learnt.epoch == known) {
        return 0;
    }
    v->state.superseded = learnt;
    return DO(s, store_superseded, learnt);
}

static int
show_without_source(struct site *s, const struct survey *v)
{
    const bool has_standby = has_remote(s, v, DATABASE_STANDBY, DATABASE_STANDBY);

    if (has_remote(s, v, DATABASE_UNREADABLE, DATABASE_UNREADABLE)) {
        (void)err_set(s->e, ERR_REJECTED,
                      "a database of the other region refuses the login or the query; its log has "
                      "the reason");
        return show_written(s, v, SHOWN_BEHIND);
    }
    if (!has_remote(s, v, DATABASE_SILENT, DATABASE_SILENT) &&
        !has_remote(s, v, DATABASE_STANDBY, DATABASE_PRIMARY)) {
        return show_written(s, v, SHOWN_RELEASED);
    }
    if (superseding_epoch(v) != 0) {
        return show_complete(s, v, SHOWN_SUPERSEDED);
    }
    if (has_standby) {
        return show_written(s, v, SHOWN_BEHIND);
    }
    /* The advice must then be to take over there, even if the second node there is silent. */
    return remote_standing(s, v, &(size_t){}) == STANDING_NEWER
               ? show_written(s, v, SHOWN_RELEASED)
               : show_complete(s, v, SHOWN_CUT_OFF);
}

static int
watch_disconnected(struct site *s, struct survey *v)
{
    const size_t source = survey_source(s, v);

    TRY(DO(s, admit, NO_PEER));
    TRY(survey_own(s, v));
    TRY(v->ticket.is_granted ? 0 : note_supersession(s, v));
    if (source != NO_PEER) {
        return follow(s, v, source);
    }
    return v->ticket.is_granted ? show_written(s, v, SHOWN_WAITING) : show_without_source(s, v);
}

int
copy_watch(struct site *s, struct survey *v, bool *ret_joins)
{
    enum volume_state volumes = VOLUMES_OWN;

    /* A copy that somebody has promoted becomes a standby again. */
    if (v->state.role == SERVER_STANDBY && v->state.ran_as_copy) {
        v->copy = DO(s, read_copy);
    } else {
        TRY(restart_copy(s, v, NO_PEER));
    }
    TRY(DO(s, review_volumes, &volumes));
    if (volumes == VOLUMES_TORN) {
        (void)err_set(s->e, ERR_CONFLICT,
                      "the volume of a tablespace was restored, so this node needs a new copy");
        return DO(s, show, SHOWN_UNUSABLE, 0);
    }
    /* When the other node has taken over, this one must not connect to the old region again. */
    if (v->ticket.is_granted && v->state.source >= PEER_REMOTE && v->state.source != NO_PEER) {
        TRY(restart_copy(s, v, NO_PEER));
    }
    TRY(v->copy.is_open ? DO(s, end_turn, TURN_REWIND) : 0);
    if (!position_exists(v->copy.received) || v->state.source == NO_PEER) {
        return watch_disconnected(s, v);
    }
    TRY(DO(s, admit, NO_PEER));
    if (!v->ticket.is_granted) {
        return watch_following(s, v);
    }
    *ret_joins = is_granted_to(&v->ticket, v->state.digest);
    return *ret_joins ? 0 : follow(s, v, PEER_SIBLING);
}
