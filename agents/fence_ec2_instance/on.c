/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Start an instance, either for the `on` action or as the second half of a reboot. */
#include "fence.h"

/*
 * Time limit for the start after a stop. The limit is short, because the cluster does not recover
 * the fenced node's resources until the agent has exited.
 */
constexpr int START_MS = 10000;

/*
 * A start is not put off beyond this time after the action began, so that the action ends within
 * Pacemaker's default timeout of 60 s. With a token of 30 s, the boot then has to take 21 s.
 */
constexpr int MEMBER_MS = 45000;
constexpr int MEMBER_POLL_MS = 200;

int
fence_send_start(struct fence *f, enum ec2_instance_state *ret_before, struct err *e)
{
    enum ec2_instance_state unused = EC2_INSTANCE_STOPPED;

    if (f->target.hibernates) {
        return err_set(e, ERR_CONFLICT, "%s is hibernated, and a start would resume its services",
                       f->target.id);
    }
    TRY(fence_open_session(f, e));
    return ec2_start_instance(f->session, f->target.id,
                              ret_before == nullptr ? &unused : ret_before, fence_limit_request(f),
                              e);
}

/* The request of a Spot Instance follows the state of the instance with a delay of minutes. */
static bool
is_spot_request_behind(const struct err *e)
{
    return strcmp(e->aws_code, "IncorrectSpotRequestState") == 0;
}

bool
fence_may_start_later(const struct err *e)
{
    return !fence_is_final(e->code) || is_spot_request_behind(e) ||
           strcmp(e->aws_code, "IncorrectInstanceState") == 0;
}

/* With a watchdog as the next level, each start of Corosync is delayed instead. */
bool
fence_puts_off_start(const struct fence *f)
{
    return fence_is_for_cluster(f) && f->target.node.is_member && !f->options->hands_over;
}

/*
 * Pacemaker announces the result of a fencing only once Corosync has a new membership, so this wait
 * does not delay the failover. A node that is back by then hears of its own fencing, and shuts its
 * cluster down for good.
 */
static void
wait_until_no_member(struct fence *f)
{
    struct deadline d =
        deadline_in(f->deadline.ops, f->deadline.arg, MEMBER_MS, f->deadline.cancel_fd);

    while (deadline_now_ms(d) < f->begun_ms + MEMBER_MS &&
           cluster_node_is_still_member(&f->target.node, fence_cluster_deadline(f))) {
        if (deadline_sleep(d, MEMBER_POLL_MS) < 0) {
            return;
        }
    }
}

int
fence_start_after_stop(struct fence *f, struct err *e)
{
    if (fence_puts_off_start(f)) {
        wait_until_no_member(f);
    }
    /* Set a new deadline, because the stop may have used up the action's time. */
    f->deadline = deadline_in(f->deadline.ops, f->deadline.arg, START_MS, f->deadline.cancel_fd);
    for (uint64_t retries = f->options->retry_on; fence_send_start(f, nullptr, e) < 0; retries--) {
        if (retries == 0 || is_spot_request_behind(e) ||
            deadline_sleep(f->deadline, FENCE_PAUSE_AFTER_ERROR_MS) < 0) {
            return e->code;
        }
    }
    return 0;
}

int
fence_start_and_wait(struct fence *f, struct err *e)
{
    uint64_t n_refused = 0;

    for (;;) {
        uint64_t read_ms = deadline_now_ms(f->deadline);
        int rc = fence_poll_state(f, e);
        enum ec2_instance_state state = f->target.state;

        if (fence_is_final(rc) || (rc == 0 && state == EC2_INSTANCE_RUNNING)) {
            return rc;
        }
        if (rc == 0 && (state == EC2_INSTANCE_TERMINATED || state == EC2_INSTANCE_SHUTTING_DOWN)) {
            return err_set(e, ERR_NOT_FOUND, "%s is %s and cannot be started again",
                           f->target.label, ec2_instance_state_name(state));
        }
        if (rc == 0 && state == EC2_INSTANCE_STOPPED) {
            rc = fence_send_start(f, nullptr, e);
            if (rc == 0) {
                (void)!deadline_sleep(f->deadline, f->options->power_wait_ms);
            } else if (!fence_may_start_later(e) && ++n_refused > f->options->retry_on) {
                return rc;
            }
        }
        e->code = rc; /* clear any error from an earlier iteration */
        (void)fence_report_waiting(f, e);
        TRY(fence_pause(f, read_ms, rc < 0, e));
    }
}
