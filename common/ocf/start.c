/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The actions start and reload-agent: let the agent write what its probe finds missing, and wait
 * until the resource is active. link.c has the numbered rules. start_until_active() repeats this:
 *
 *   state of the probe   last write           next step
 *   ------------------   ------------------   ---------------------------------------------------
 *   ACTIVE               unanswered rewrite   write again, until reads can be trusted (rule 8)
 *   ACTIVE               any other            done: is_done()
 *   PROPAGATING          any                  wait; at the deadline: done, with a warning
 *   UNKNOWN              any                  wait, unless that cannot help: is_final() (rule 4)
 *   any other            recently accepted    wait (rule 6)
 *   any other            any other            write: acquire_if_due() (rules 5 and 7)
 *
 * A failover has no better choice than to wait for AWS. A planned move has one, because AWS still
 * leads clients to the node that the service has just left. So after SHOW_ERROR_MS of errors, the
 * start on the target fails, and the start on that node succeeds without AWS: end_move(). A
 * restart on the same node counts as such a return, if restart.h has the proof.
 */
#include "aws/http_retry.h"
#include "base/log.h"
#include "ocf/actions.h"
#include "ocf/copy_guard.h"
#include "ocf/link.h"
#include "ocf/region_guard.h"
#include "ocf/restart.h"
#include "ocf/rivals.h"

#include <crm/common/results.h>
#include <sys/param.h>

/* The pause between two probes doubles each time, from POLL_FIRST_MS to POLL_MAX_MS. */
constexpr int POLL_FIRST_MS = 200;
constexpr int POLL_MAX_MS = 2000;

/* After a longer start, the attempts to end old connections may be used up, so they begin again. */
constexpr int SLOW_START_MS = 10000;

constexpr int RELOAD_UNKNOWN_MS = 15000; /* maximum time of a reload while AWS does not answer */

/* A start shows its error to `ocf-aws status` after this time, and then at this interval. */
constexpr int SHOW_ERROR_MS = 10000;

struct waiting {
    struct ocf_ctx *ctx;
    const struct buf *last_run; /* from restart_take() */
    uint64_t shown_ms;          /* at first, when the start began */
    bool has_read;  /* a read may be stale, so only a restart can then do without its writes */
    bool must_wait; /* a move cannot return without AWS, as after a read of other targets */
    enum lease_move move;
};

/* The progress of a start or a reload. */
struct start {
    enum ocf_acquired last; /* the result of the last call of acquire() */
    unsigned n_acquires;
    struct err last_error; /* the error from the last acquire(), or code 0 if none */
    bool is_propagating;   /* the resource was PROPAGATING when AWS last answered */
    uint64_t begun_ms;
    uint64_t acquired_ms;
    uint64_t pause_ms;
    unsigned n_confirmed; /* number of extra reads after an error that may be stale */
};

static bool
may_end_move(const struct waiting *w)
{
    if (w == nullptr || w->move != LEASE_MOVE_BACK) {
        return w != nullptr && w->move == LEASE_MOVE_AWAY;
    }
    return !w->must_wait && (w->ctx->is_restart || !w->has_read);
}

static bool
has_nothing_to_change(const struct waiting *w)
{
    const struct ocf_agent *agent = w->ctx->agent;

    return restart_is_proven(w->ctx, w->last_run) ||
           (agent->is_in_effect != nullptr && agent->is_in_effect(w->ctx));
}

/* Returns whether to retry. `arg` is a struct waiting, or NULL for a reload. */
static bool
note_error(void *arg, const struct err *e)
{
    struct waiting *w = arg;

    if (w != nullptr && e->code < 0 &&
        deadline_now_ms(w->ctx->deadline) - w->shown_ms >= SHOW_ERROR_MS) {
        ocf_show_awaited(w->ctx, e);
        w->ctx->is_restart = !w->must_wait && has_nothing_to_change(w);
        w->move = w->ctx->is_restart ? LEASE_MOVE_BACK : ocf_planned_move(w->ctx);
        w->shown_ms = deadline_now_ms(w->ctx->deadline);
    }
    return !may_end_move(w);
}

/*
 * Whether an error is permanent, so that waiting would not help. The start then fails at once, and
 * the operator sees the error.
 */
static bool
is_final(int code)
{
    enum err_class class = err_class(code);

    if (code == -ERR_TLS) {
        return false; /* somebody may be renewing the certificate just now */
    }
    return class == ERR_CLASS_CONFIG || class == ERR_CLASS_ENVIRONMENT ||
           class == ERR_CLASS_DENIED || class == ERR_CLASS_BUG;
}

/*
 * Check whether the last write got no answer and cannot be verified by a read. Such a write must be
 * repeated.
 */
static bool
is_unconfirmed(const struct start *s)
{
    return s->last == OCF_ACQUIRE_REWRITE_UNCONFIRMED || s->last == OCF_ACQUIRE_REPEAT;
}

/*
 * Call acquire(). Skip the call if AWS accepted the last writes less than OCF_READ_LAG_MS ago,
 * because reads may not show those writes yet.
 *
 * If AWS has accepted writes, the next probe follows at once. If acquire() finds nothing to write,
 * the last read may have been out of date. The start then probes again: at once the first time, and
 * after a pause each later time.
 */
static int
acquire_if_due(struct ocf_ctx *ctx, struct start *s, enum ocf_state local, struct err *why)
{
    uint64_t now_ms = deadline_now_ms(ctx->deadline);
    bool rewrite = ctx->operation == OCF_OP_START && (local == OCF_INACTIVE || is_unconfirmed(s));
    bool was_accepted = s->n_acquires == 0 || s->last == OCF_ACQUIRE_ACCEPTED;
    struct err e = {};

    if (s->last == OCF_ACQUIRE_ACCEPTED && now_ms - s->acquired_ms < OCF_READ_LAG_MS) {
        return 0;
    }
    TRY(s->n_acquires == 0 ? ocf_refuse_in_copy(ctx, why) : 0);
    TRY(ocf_ask_guard(ctx, why));
    TRY(s->n_acquires == 0 ? rivals_check_links(ctx, why) : 0);
    now_ms = deadline_now_ms(ctx->deadline);
    if (s->n_acquires == 0) {
        ocf_follow_connections(ctx); /* packets may arrive long before a read shows the change */
    }
    s->last = ctx->agent->acquire(ctx, rewrite, &e);
    s->last_error = e;
    s->acquired_ms = now_ms;
    s->n_acquires++;
    if (s->last == OCF_ACQUIRE_ACCEPTED || was_accepted) {
        s->pause_ms = 0;
    }
    if (s->last == OCF_ACQUIRE_FAILED) {
        *why = e;
        return e.code;
    }
    if (s->last > OCF_ACQUIRE_ACCEPTED) {
        log_info("start: %s; checking whether it was done", e.text);
    }
    return 0;
}

/* The result of a start that has no time left, or that a signal has ended. */
static int
end_waiting(const struct ocf_ctx *ctx, const struct start *s, int rc, struct err *why)
{
    if (rc == -ERR_DEADLINE && s->is_propagating) {
        ocf_warn(ctx, "started", why);
        return 0;
    }
    /* On a timeout, report the last error of acquire(), which is more useful. */
    if (rc == -ERR_DEADLINE && s->last_error.code < 0) {
        *why = s->last_error;
    }
    why->code = why->code == 0 || rc == -ERR_CANCELLED ? rc : why->code;
    return rc;
}

/*
 * Whether the start is complete. If a write got no answer, a read that shows the resource as active
 * may just be out of date. Such a read is trusted only if it began at least OCF_READ_LAG_MS after
 * the start began.
 */
static bool
is_done(const struct ocf_ctx *ctx, const struct start *s, const struct ocf_probe *p,
        uint64_t read_ms)
{
    if (p->state != OCF_ACTIVE || !is_unconfirmed(s)) {
        return p->state == OCF_ACTIVE;
    }
    if (s->last == OCF_ACQUIRE_REPEAT || read_ms - s->begun_ms < OCF_READ_LAG_MS) {
        return false;
    }
    ocf_warn(ctx, OCF_REWRITE_FAILED, &s->last_error);
    return true;
}

/*
 * Act on the result of a probe. If AWS does not list an object, the object may have been created
 * moments ago. Failing because of a missing object would ban the resource from all nodes, so the
 * start reads the object again before it fails.
 *
 * Returns 0 to continue the start, else the error that ends the start.
 */
static int
act_on(struct ocf_ctx *ctx, struct start *s, const struct ocf_probe *p, struct err *why)
{
    int rc = 0;

    if (p->state == OCF_UNKNOWN) {
        rc = is_final(why->code) ? why->code : 0;
    } else if (p->state != OCF_PROPAGATING) {
        rc = acquire_if_due(ctx, s, p->local, why);
    }
    if (rc < 0 && why->may_be_stale && s->n_confirmed < OCF_CONFIRM_TIMES) {
        log_info("%s: %s; reading again", ocf_operation_name(ctx->operation), why->text);
        s->n_confirmed++;
        s->pause_ms = OCF_CONFIRM_MS;
        return 0;
    }
    return rc;
}

static void
note_probe(const struct ocf_ctx *ctx, struct start *s, const struct ocf_probe *p, struct err *why)
{
    /* If the probe only ran out of time, keep the earlier error, which explains more. */
    if (why->code == 0 || !deadline_has_cut_short(ctx->deadline, p->why.code)) {
        *why = p->why;
    }
    if (p->state == OCF_UNKNOWN && !deadline_has_cut_short(ctx->deadline, p->why.code)) {
        s->last_error.code = 0;
    }
    s->is_propagating =
        p->state == OCF_PROPAGATING || (p->state == OCF_UNKNOWN && s->is_propagating);
}

static void
note_read(const struct ocf_ctx *ctx, struct waiting *w, const struct ocf_probe *p)
{
    if (w != nullptr && p->state != OCF_UNKNOWN) {
        w->has_read = true;
        w->must_wait = w->must_wait || link_state(ctx, &(struct err){}) != OCF_ACTIVE;
    }
}

/* Return the result of act_on(), or 0 if a restart can do without the write that has failed. */
static int
excuse_restart(const struct ocf_ctx *ctx, const struct waiting *w, int rc)
{
    bool is_outage = err_class(rc) == ERR_CLASS_TRANSIENT || err_class(rc) == ERR_CLASS_THROTTLED;

    return is_outage && ctx->is_restart && may_end_move(w) ? 0 : rc;
}

/* Results of end_move() and start_until_active(), besides 0 and errors. */
enum { STARTED_WITHOUT_AWS = 1, KEEP_WAITING };

/* End a start of a planned move or a restart, whose last request has failed. */
static int
end_move(struct ocf_ctx *ctx, struct waiting *w, const struct start *s, struct err *why)
{
    struct err e = {};

    if (w->move == LEASE_MOVE_AWAY && s->last != OCF_ACQUIRE_ACCEPTED) {
        return end_waiting(ctx, s, -ERR_DEADLINE, why);
    }
    /* The stop may have released an address before the API failed. */
    if (w->move == LEASE_MOVE_BACK &&
        ((ctx->agent->links->shown_by_imds != nullptr && link_ask_imds(ctx, SHOW_ERROR_MS) != 1) ||
         ocf_ask_guard(ctx, &e) < 0 || ctx->agent->acquire_local(ctx, &e) < 0)) {
        w->must_wait = true;
        return KEEP_WAITING;
    }
    ocf_follow_connections(ctx);
    ocf_warn(ctx, "started without a confirmation from AWS", why);
    return STARTED_WITHOUT_AWS;
}

/*
 * Probe and acquire until everything is active. Returns 0, STARTED_WITHOUT_AWS or an error. Stores
 * the reason in *why.
 */
static int
start_until_active(struct ocf_ctx *ctx, struct waiting *w, struct err *why)
{
    struct start s = {.begun_ms = deadline_now_ms(ctx->deadline), .pause_ms = POLL_FIRST_MS};
    int rc = 0;

    for (;;) {
        uint64_t read_ms = deadline_now_ms(ctx->deadline);
        struct ocf_probe p;

        ocf_probe(ctx, &p);
        if (is_done(ctx, &s, &p, read_ms)) {
            if (s.n_acquires == 0 || read_ms - s.begun_ms > SLOW_START_MS) {
                ocf_follow_connections(ctx);
            }
            return 0;
        }
        note_probe(ctx, &s, &p, why);
        if (p.state == OCF_UNKNOWN && err_class(why->code) == ERR_CLASS_THROTTLED &&
            !may_end_move(w)) {
            /* The AWS client has already retried the throttled call until the time ran out. */
            return end_waiting(ctx, &s, -ERR_DEADLINE, why);
        }
        note_read(ctx, w, &p);
        TRY(excuse_restart(ctx, w, act_on(ctx, &s, &p, why)));
        if (!note_error(w, p.state == OCF_UNKNOWN ? why : &s.last_error) &&
            (p.state == OCF_UNKNOWN || s.last_error.code < 0) &&
            (rc = end_move(ctx, w, &s, why)) != KEEP_WAITING) {
            return rc;
        }
        rc = s.pause_ms == 0 ? 0 : deadline_sleep(ctx->deadline, s.pause_ms);
        if (rc < 0) {
            return end_waiting(ctx, &s, rc, why);
        }
        s.pause_ms = s.pause_ms == 0 ? POLL_FIRST_MS : MIN(2 * s.pause_ms, POLL_MAX_MS);
    }
}

/* A fault that check_traffic() finds is only a warning here, because the next monitor reports it.
 */
static void
check_traffic(struct ocf_ctx *ctx)
{
    struct ocf_probe p = {.state = OCF_ACTIVE, .local = OCF_ACTIVE};

    if (ctx->agent->check_traffic != nullptr) {
        ctx->agent->check_traffic(ctx, &p);
    }
    if (p.state != OCF_ACTIVE) {
        ocf_warn(ctx, clients_text(p.why.clients), &p.why);
    }
}

/* A longer timeout helps only if nothing has failed, and the start was still waiting. */
static void
report_failure(const struct ocf_ctx *ctx, bool is_out_of_time, struct err *why)
{
    enum err_class class = err_class(why->code);
    bool is_late = is_out_of_time && (class == ERR_CLASS_NOT_FOUND || class == ERR_CLASS_CONFLICT ||
                                      class == ERR_CLASS_DEADLINE);

    if (is_late && why->advice[0] == '\0') {
        (void)err_advise(why, "if slow, raise the start timeout");
    } else if (is_out_of_time && !is_late) {
        (void)err_add_detail(why, "until the start timeout");
    }
    ocf_report(ctx, LOG_ERR, CLIENTS_NOT_HERE, is_late ? "timed out" : nullptr, why);
}

int
ocf_start(struct ocf_ctx *ctx)
{
    struct err why = {};
    uint64_t begun_ms = deadline_now_ms(ctx->deadline);
    OCF_BUF struct buf last_run = BUF_INIT(CACHE_ENTRY_MAX);
    struct waiting w = {.ctx = ctx, .last_run = &last_run, .shown_ms = begun_ms};
    OCF_BUF struct buf left = BUF_INIT(CACHE_ENTRY_MAX);
    int rc = 0;

    restart_take(ctx, &last_run);
    http_retry_watch(note_error, &w);
    ctx->left_links = &left;
    rc = start_until_active(ctx, &w, &why);
    ctx->left_links = nullptr;
    http_retry_watch(nullptr, nullptr);
    if (rc < 0) {
        report_failure(ctx, rc == -ERR_DEADLINE && w.move != LEASE_MOVE_AWAY, &why);
        return result_exit_code_of_error(rc == -ERR_DEADLINE || why.code == 0 ? rc : why.code);
    }
    if (rc != STARTED_WITHOUT_AWS || ctx->is_restart) {
        restart_note_here(ctx);
    }
    if (rc != STARTED_WITHOUT_AWS) {
        if (left.len > 0) {
            ocf_entry_put(ctx, OCF_LEFT_KEY, &left);
        } else {
            ocf_entry_drop(ctx, OCF_LEFT_KEY);
        }
        check_traffic(ctx);
        ocf_forget_unknown(ctx); /* forget failures to reach AWS from before this start */
    }
    log_notice("start: active after %llu ms",
               (unsigned long long)(deadline_now_ms(ctx->deadline) - begun_ms));
    return PCMK_OCF_OK;
}

/*
 * Apply changed parameters to an active resource. The action succeeds even if AWS does not answer,
 * or if the new parameters name an object that does not exist. A failure would restart the service,
 * or stop it on all nodes. The next monitor reports the problem.
 *
 * Pacemaker starts no recovery while a reload runs. So the reload gives up after RELOAD_UNKNOWN_MS
 * if AWS does not answer, for example because of a typo in region or endpoint_url.
 */
int
ocf_reload(struct ocf_ctx *ctx)
{
    struct deadline whole = ctx->deadline;
    struct ocf_probe p;
    struct err why = {};

    ctx->deadline = deadline_cap(whole, RELOAD_UNKNOWN_MS);
    ocf_probe(ctx, &p);
    if (p.local == OCF_INACTIVE) {
        ocf_report(ctx, LOG_ERR, CLIENTS_NOT_HERE, nullptr, &p.why);
        return PCMK_OCF_NOT_RUNNING;
    }
    if (p.state == OCF_UNKNOWN) {
        why = p.why; /* save the cause, because later probes may only report a timeout */
    } else {
        ctx->deadline = whole;
    }
    if (start_until_active(ctx, nullptr, &why) < 0) {
        ocf_report(ctx, LOG_WARNING, CLIENTS_UNKNOWN, "not reloaded", &why);
    } else {
        check_traffic(ctx);
        log_notice("reload-agent: the new parameters are in effect");
    }
    return PCMK_OCF_OK;
}
