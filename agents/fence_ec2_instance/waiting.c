/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Wait for a state of the instance: pace the requests, and say why the action still waits. */
#include "fence.h"

#include <sys/param.h>

constexpr int REPORT_AGAIN_MS = 30000;

/*
 * The interval between two DescribeInstances calls is a tenth of the time that the action has taken
 * so far, within the limits below. The agent thus notices a quick stop at once, and sends few
 * requests during a slow stop. This matters because EC2 allows only 20 such requests a second per
 * account and region. All clusters of the account share that limit, and many of them poll at the
 * same time when an Availability Zone fails. Source: EC2 Developer Guide, "Request throttling for
 * the Amazon EC2 API".
 */
constexpr int POLL_MIN_MS = 200;
constexpr int POLL_MAX_MS = 3000;

/* A read that times out with less time than this says nothing about the health of the API. */
constexpr int FAIR_READ_MS = 2000;

static int
fail_at_deadline(const struct fence *f, struct err *e)
{
    return err_set(e, ERR_DEADLINE, "%s is still %s at the %s", f->target.label,
                   ec2_instance_state_name(f->target.state),
                   f->options->hands_over ? "end of next_level_after" : "end of power_timeout");
}

int
fence_poll_state(struct fence *f, struct err *e)
{
    bool is_last = f->was_answered && deadline_left_ms(f->deadline) < FAIR_READ_MS;
    int rc = fence_read_state(f, e);

    f->was_answered = rc == 0;
    return rc < 0 && is_last && deadline_has_cut_short(f->request, e->code) ? fail_at_deadline(f, e)
                                                                            : rc;
}

bool
fence_report_waiting(struct fence *f, const struct err *e)
{
    uint64_t now_ms = deadline_now_ms(f->deadline);
    bool is_new = e->code < 0 && e->code != f->reported_code;
    char text[ERR_TEXT_MAX];

    if (e->code == -ERR_DEADLINE || (!is_new && now_ms - f->reported_ms < REPORT_AGAIN_MS)) {
        return false;
    }
    f->reported_code = e->code;
    f->reported_ms = now_ms;
    if (e->code < 0) {
        message_line("still trying", e, text, sizeof(text));
        fence_print(f, LOG_WARNING, "%s: %s", f->target.label, text);
    } else {
        fence_print(f, LOG_WARNING, "%s: still waiting, EC2 reports the state %s", f->target.label,
                    ec2_instance_state_name(f->target.state));
    }
    return true;
}

int
fence_pause(const struct fence *f, uint64_t read_ms, bool has_failed, struct err *e)
{
    uint64_t now_ms = deadline_now_ms(f->deadline);
    uint64_t tenth_ms = (now_ms - f->begun_ms) / 10;
    uint64_t next_ms = read_ms + MAX(POLL_MIN_MS, MIN(tenth_ms, POLL_MAX_MS));
    uint64_t pause_ms = next_ms > now_ms ? next_ms - now_ms : 0;
    int rc = deadline_sleep(f->deadline, has_failed ? FENCE_PAUSE_AFTER_ERROR_MS : pause_ms);

    if (rc == -ERR_CANCELLED) {
        return err_of(e, rc);
    }
    if (rc < 0 && e->code == 0) {
        return fail_at_deadline(f, e);
    }
    return rc < 0 ? e->code : 0;
}
