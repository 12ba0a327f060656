/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "actions/pair.h"

#include "actions/comparison.h"

#include <stdio.h>

static size_t
other(const struct node *n)
{
    return 1 - n->self;
}

int
pair_require_told(struct node *n, const struct report *reports, bool is_forced)
{
    const bool is_declared_off = is_forced && reports[other(n)].run == RUN_UNKNOWN;

    return is_declared_off || DO(n, is_present, other(n)) || DO(n, is_down, other(n))
               ? 0
               : err_set(n->e, ERR_CONFLICT,
                         "the database is not promoted: %s is cut off, and not fenced yet",
                         n->names[other(n)]);
}

/* The memory is written even if it has not changed, because the other node may have lost it. */
static int
remember_run(struct node *n, uint64_t run)
{
    struct memory m = {};

    TRY(DO(n, recall, &m));
    m.serial++;
    m.vouched_run = run;
    return DO(n, remember, &m, true);
}

/* Behind a cut the other node has not got the memory, and the cut may end without a fencing. */
static int
tell_run(struct node *n, uint64_t run)
{
    TRY(remember_run(n, run));
    return DO(n, is_present, other(n))
               ? 0
               : err_set(n->e, ERR_CONNECT, "%s is cut off", n->names[other(n)]);
}

/* A standby that streams gets another turn. */
static int
begin_anew(struct node *n)
{
    TRY(DO(n, end_vouching));
    DO(n, note_link, 0);
    return 0;
}

int
pair_renew_memory(struct node *n)
{
    struct memory m = {};

    TRY(DO(n, recall, &m));
    if (m.unfollowed == n->self) {
        return 0;
    }
    TRY(begin_anew(n));
    m = (struct memory){.serial = m.serial + 1, .unfollowed = n->self, .forced = NO_MEMBER};
    return DO(n, remember, &m, true);
}

/* A DBA can override synchronous_standby_names, as when commits hang. */
static int
withdraw_vouching(struct node *n)
{
    struct claim claim = {};

    TRY(DO(n, read_claim, &claim));
    if (claim.vouched_run == RUN_UNKNOWN) {
        return 0;
    }
    TRY(begin_anew(n));
    TRY(tell_run(n, RUN_UNKNOWN));
    return DO(n, store_claim, (struct claim){});
}

/* A node that is only cut off has no report here, and is not down. */
static bool
has_ended(struct node *n, const struct report *reports, uint64_t run)
{
    const uint64_t reported = reports[other(n)].run;

    return reported == RUN_UNKNOWN ? DO(n, is_down, other(n)) : reported != run;
}

int
pair_go_alone(struct node *n, const struct report *reports, bool is_forced)
{
    struct report fresh[NODES_MAX];
    struct claim claim = {};

    TRY(DO(n, end_vouching));
    TRY(DO(n, read_claim, &claim));
    if (claim.vouched_run != RUN_UNKNOWN) {
        TRY(reports == nullptr ? DO(n, read_reports, fresh) : 0);
        if (!is_forced && !has_ended(n, reports == nullptr ? fresh : reports, claim.vouched_run)) {
            char why[REASON_MAX];

            (void)snprintf(why, sizeof(why), "commits wait until %s replicates again, %s",
                           n->names[other(n)], "is stopped or is fenced");
            return DO(n, explain, why);
        }
        /* Pacemaker can leave a node in maintenance mode without ending the run. */
        TRY(remember_run(n, RUN_UNKNOWN));
    }
    TRY(DO(n, store_claim, (struct claim){}));
    TRY(DO(n, let_commit_alone, true));
    return DO(n, explain, nullptr);
}

int
pair_lead(struct node *n, const struct server_view *view)
{
    const struct notes notes = DO(n, read_notes);
    const struct position replayed = view->standbys[other(n)];
    const uint64_t link = view->links[other(n)].id;

    if (link == 0) {
        TRY(pair_go_alone(n, nullptr, false));
        return view->waits_for_none ? withdraw_vouching(n) : 0;
    }
    TRY(view->links[other(n)].is_awaited ? 0 : withdraw_vouching(n));
    if (link != notes.link && !notes.is_vouching) {
        TRY(DO(n, let_commit_alone, false));
        TRY(DO(n, begin_vouching));
    }
    TRY(DO(n, explain, nullptr));
    return position_exists(replayed) ? DO(n, store_confirmed, replayed) : 0;
}

int
pair_after_stop(struct node *n, const struct server_view *view)
{
    TRY(pair_go_alone(n, nullptr, false));
    /* The connection to a node without power lasts until wal_sender_timeout. */
    DO(n, note_link, view->links[other(n)].id);
    return 0;
}

/*
 * The run is read after the connection, and before the proof that the standby has everything. A
 * standby that reports another run connects anew, so it gets another turn.
 */
int
pair_vouch(struct node *n)
{
    struct report reports[NODES_MAX];
    struct server_view view = {};
    struct claim claim = {};

    TRY(DO(n, look, &view));
    TRY(DO(n, read_reports, reports));
    const uint64_t run = reports[other(n)].run;

    if (!run_is_alive(run)) {
        return err_set(n->e, ERR_NOT_FOUND, "%s has not reported its standby", n->names[other(n)]);
    }
    TRY(DO(n, read_claim, &claim));
    TRY(claim.vouched_run == RUN_UNKNOWN ? DO(n, enforce_waiting, other(n)) : 0);
    TRY(DO(n, await_receipt, other(n)));
    TRY(DO(n, store_claim, (struct claim){.is_replicated = true, .vouched_run = run}));
    TRY(tell_run(n, run));
    DO(n, note_link, view.links[other(n)].id);
    return 0;
}

int
pair_choose(struct node *n)
{
    struct comparison c = {};

    TRY(DO(n, read_reports, c.reports));
    TRY(DO(n, recall, &c.memory));
    TRY(DO(n, read_data, &c.data));
    record_review(n, &c.data, CLUSTER_ROLE_UNKNOWN, c.reports, n->n);
    if (is_stray(&c.data.record)) {
        const struct promotion adopted = record_next(n, &c);

        TRY(DO(n, store_record, &adopted));
    }
    TRY(DO(n, store_claim, (struct claim){}));
    TRY(DO(n, accept_volumes));
    c.memory =
        (struct memory){.serial = c.memory.serial, .unfollowed = n->self, .forced = NO_MEMBER};
    return DO(n, remember, &c.memory, true);
}
