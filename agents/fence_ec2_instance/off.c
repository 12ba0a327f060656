/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Fence a node: stop its instance, and wait until EC2 reports it as stopped or terminated. Only
 * then do `off` and `reboot` succeed.
 */
#include "aws/ec2.h"
#include "fence.h"

#include <stdio.h>

/* How long to wait before resending StopInstances if the instance is still running. */
constexpr int STOP_AGAIN_MS = 1000;
constexpr int TURN_POLL_MS = 200;

/*
 * How long to wait before asking the operator, via crm_mon, to confirm that the node is down.
 * PATIENCE_TROUBLE_MS applies after an error. PATIENCE_STOPPING_MS applies while EC2 is still
 * stopping the instance, which may take more than a minute. The agent does not ask at once, because
 * each change of a node attribute restarts Pacemaker's scheduler, which delays the recovery by a
 * second.
 */
constexpr int PATIENCE_TROUBLE_MS = 30000;
constexpr int PATIENCE_STOPPING_MS = 120000;

/* Tracks the StopInstances requests of one action. */
struct stop {
    bool skip_os_shutdown;
    struct err refusal;   /* why EC2 has refused SkipOsShutdown, until that has been printed */
    bool accepted;        /* EC2 has accepted StopInstances */
    bool waits_for_turn;  /* the last request was not sent, because of fence_has_turn() */
    bool has_just_begun;  /* the last answer says that the instance was running until then */
    bool is_confirmed;    /* the last answer says that the instance was already stopped */
    bool has_tried_start; /* see is_really_stopped() */
    uint64_t again_ms;    /* when StopInstances may be sent again */
    uint64_t
        trusted_ms;   /* from when on the state `stopped` needs no confirmation; 0: not stopped */
    struct err error; /* error from the last request */
};

bool
fence_is_going_off(const struct fence *f)
{
    return f->target.state == EC2_INSTANCE_STOPPING ||
           f->target.state == EC2_INSTANCE_SHUTTING_DOWN;
}

static bool
is_off_or_going_off(const struct fence *f)
{
    return fence_is_going_off(f) || fence_is_off(f->target.state);
}

/*
 * Whether to send StopInstances now. There is no need to if EC2 has already accepted or denied a
 * request and the instance is stopping. If the instance is running, send another request, because
 * somebody may have restarted the instance in the meantime.
 */
static bool
is_stop_due(const struct fence *f, const struct stop *s)
{
    bool has_ended = s->accepted || fence_is_final(s->error.code);

    return deadline_now_ms(f->deadline) >= s->again_ms && !(has_ended && is_off_or_going_off(f));
}

/* Send one request. Unless EC2 refuses it, it may take effect even if the call fails. */
static int
send_stop(struct fence *f, struct stop *s, struct err *e)
{
    enum ec2_instance_state before = EC2_INSTANCE_RUNNING;
    int rc = 0;

    TRY(fence_open_session(f, e));
    rc = ec2_stop_instance(f->session, f->target.id, s->skip_os_shutdown, &before,
                           fence_limit_request(f), e);
    f->may_stop = f->may_stop || !fence_is_final(rc) || rc == -ERR_CANCELLED;
    s->is_confirmed = rc == 0 && fence_is_off(before);
    s->has_just_begun = rc == 0 && before == EC2_INSTANCE_RUNNING;
    if (rc == 0 && !s->is_confirmed) {
        s->trusted_ms = 0;
    }
    return rc;
}

/* Send a request if this node may. Another node may have fenced this one since the last request. */
static int
send_stop_if_allowed(struct fence *f, struct stop *s, struct err *e)
{
    TRY(fence_check_own(f, e));
    s->waits_for_turn = !s->accepted && !is_off_or_going_off(f) && !fence_has_turn(f);
    return s->waits_for_turn ? 0 : send_stop(f, s, e);
}

/* The instance is starting or terminated, and the next DescribeInstances shows which. */
static bool
is_in_other_state(const struct err *e)
{
    return strcmp(e->aws_code, "IncorrectInstanceState") == 0;
}

/*
 * Xen instance types, EC2-compatible endpoints and IAM policies refuse SkipOsShutdown, each with
 * another error. Without the parameter the stop takes longer, but a slow stop is better than none.
 */
static bool
may_be_due_to_skipping(const struct err *e)
{
    enum err_class class = err_class(e->code);

    return strcmp(e->action, "ec2:StopInstances") == 0 && !is_in_other_state(e) &&
           (class == ERR_CLASS_DENIED || class == ERR_CLASS_CONFLICT);
}

static void
note_acceptance(struct fence *f, struct stop *s)
{
    if (s->refusal.code < 0) {
        fence_print(f, LOG_WARNING,
                    "%s: EC2 refuses to skip the shutdown of the operating system, so the stop may "
                    "take minutes: %s",
                    f->target.label, s->refusal.text);
        s->refusal.code = 0;
    }
    if (!s->accepted) {
        s->accepted = true;
        (void)!deadline_sleep(f->deadline, f->options->power_wait_ms);
    }
}

/*
 * Ask EC2 to stop the instance, and store the result in `s`. The request helps even if somebody
 * else is already stopping the instance, because SkipOsShutdown makes EC2 stop waiting for the
 * operating system. Fails only if this node must not stop the instance.
 */
static int
request_stop(struct fence *f, struct stop *s, struct err *e)
{
    int rc = fence_find_target(f, e);

    if (rc == 0 && f->target.state == EC2_INSTANCE_TERMINATED) {
        return 0;
    }
    s->waits_for_turn = false;
    if (rc == 0) {
        rc = send_stop_if_allowed(f, s, e);
    }
    if (rc < 0 && s->skip_os_shutdown && may_be_due_to_skipping(e)) {
        s->skip_os_shutdown = false;
        s->refusal = *e;
        rc = send_stop_if_allowed(f, s, e);
    }
    if (rc == -ERR_CONFLICT || rc == -ERR_PARAM) {
        return rc;
    }
    s->again_ms = deadline_now_ms(f->deadline) + STOP_AGAIN_MS;
    if (s->waits_for_turn && rc == 0) {
        return 0;
    }
    s->error = rc < 0 && !is_in_other_state(e) ? *e : (struct err){};
    if (rc == 0) {
        note_acceptance(f, s);
    }
    return 0;
}

/*
 * DescribeInstances may show the state `stopped` of an earlier stop while the node is running. The
 * answer to a request that changes the state is never out of date, so ask for one. A reboot uses
 * its StartInstances for that if it may; EC2 refuses it while the instance stops. If EC2 accepts no
 * such request, the state counts when it has lasted longer than a read can lag.
 */
static bool
is_really_stopped(struct fence *f, struct stop *s)
{
    enum ec2_instance_state before = EC2_INSTANCE_RUNNING;
    uint64_t now_ms = deadline_now_ms(f->deadline);
    bool is_first = s->trusted_ms == 0 && !s->has_tried_start;
    struct err e = {};

    if (s->trusted_ms == 0) {
        s->trusted_ms = now_ms + OCF_READ_LAG_MS;
    }
    if (s->is_confirmed || !s->accepted || (!is_first && now_ms < s->again_ms)) {
        return s->is_confirmed || now_ms >= s->trusted_ms;
    }
    if (!s->has_tried_start && f->options->action == FENCE_REBOOT && !fence_puts_off_start(f)) {
        f->is_started = fence_send_start(f, &before, &e) == 0 && before == EC2_INSTANCE_STOPPED;
    }
    s->has_tried_start = true;
    if (f->is_started) {
        return true;
    }
    s->again_ms = now_ms + STOP_AGAIN_MS;
    return send_stop(f, s, &e) == 0 ? s->is_confirmed : now_ms >= s->trusted_ms;
}

/*
 * Read the state of the instance. Do so even if EC2 has refused the stop, because somebody may have
 * stopped the instance by hand. Returns 1 if the node is off, and a negative code on failure.
 * Returns 0 if the node is not off yet; `e` then holds the error of the last stop request, if any.
 */
static int
read_whether_stopped(struct fence *f, struct stop *s, struct err *e)
{
    struct fence_target *t = &f->target;

    if (t->id[0] == '\0') {
        *e = s->error;
        return e->code;
    }
    if (s->has_just_begun) {
        s->has_just_begun = false;
        t->state = EC2_INSTANCE_STOPPING;
    } else if (t->state != EC2_INSTANCE_TERMINATED) {
        TRY(fence_poll_state(f, e));
    }
    *e = s->error;
    if (t->state != EC2_INSTANCE_STOPPED) {
        s->trusted_ms = 0;
        return t->state == EC2_INSTANCE_TERMINATED ? 1 : 0;
    }
    return is_really_stopped(f, s) ? 1 : 0;
}

static void
ask_operator(struct fence *f, const struct err *e)
{
    char problem[ERR_TEXT_MAX];

    if (e->code < 0) {
        operator_ask_to_confirm(f, e->text, PATIENCE_TROUBLE_MS);
    } else {
        (void)snprintf(problem, sizeof(problem), "%s is still %s", f->target.label,
                       ec2_instance_state_name(f->target.state));
        operator_ask_to_confirm(f, problem, PATIENCE_STOPPING_MS);
    }
}

int
fence_stop_and_wait(struct fence *f, struct err *e)
{
    struct stop s = {.skip_os_shutdown = f->options->skip_os_shutdown};

    if (f->options->hands_over) {
        f->deadline = deadline_cap(f->deadline, f->options->next_level_ms);
    }
    for (;;) {
        uint64_t read_ms = 0;
        int rc = 0;

        if (is_stop_due(f, &s)) {
            TRY(request_stop(f, &s, e));
        }
        /*
         * Exit if an operator has confirmed that the node is down, because the cluster does not
         * recover the node's resources while the agent is still running.
         */
        if (operator_has_confirmed(f)) {
            return err_set(e, ERR_CANCELLED, "the cluster already knows that %s is down",
                           f->options->nodename);
        }
        /* If EC2 answers slowly, a read of the target would take the whole turn. */
        if (s.waits_for_turn && fence_turn_is_near(f) &&
            deadline_sleep(f->deadline, TURN_POLL_MS) == 0) {
            s.again_ms = 0;
            continue;
        }
        read_ms = deadline_now_ms(f->deadline);
        rc = read_whether_stopped(f, &s, e);
        if (rc > 0) {
            return 0;
        }
        /* Earlier answers were about an instance that is not the node. */
        if (s.accepted && f->target.id[0] == '\0') {
            s = (struct stop){.skip_os_shutdown = f->options->skip_os_shutdown};
        }
        /* Give up on a permanent error, unless the instance is already stopping anyway. */
        if (fence_is_final(e->code) && (rc < 0 || !is_off_or_going_off(f))) {
            return e->code;
        }
        if (fence_report_waiting(f, e) && !f->options->hands_over) {
            ask_operator(f, e);
        }
        TRY(fence_pause(f, read_ms, rc < 0 || s.waits_for_turn, e));
    }
}
