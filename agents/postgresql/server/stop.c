/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Stop a server. A fast shutdown writes a checkpoint, and then waits until each WAL sender has
 * delivered it. The stop goes on to harsher steps only without progress, or near its deadline.
 */
#include "server/life.h"

#include "base/log.h"

#include <signal.h>
#include <sys/param.h>

constexpr int PAUSE_MAX_MS = 100;

/* The processes are listed only when the shutdown has taken this long. */
constexpr int QUICK_MS = 250;

enum step { STEP_FAST, STEP_FOREIGN_SENDERS, STEP_OWN_SENDERS, STEP_IMMEDIATE, STEP_KILL };

/* Each step is due after this time without progress, or with this share of the time left. */
static const struct {
    uint64_t idle_ms;
    unsigned left_percent;
    const char *text;
} steps[] = {
    /* A consumer of a logical slot that confirms nothing holds up even the checkpoint. */
    [STEP_FOREIGN_SENDERS] = {1000, 50, "ending the WAL senders of other clients"},
    [STEP_OWN_SENDERS] = {6000, 30, "ending the WAL senders to the standbys"},
    [STEP_IMMEDIATE] = {20000, 20, "shutting down without a checkpoint"},
    [STEP_KILL] = {25000, 10, "killing the remaining processes"},
};

void
server_signal(const struct server *s, int number)
{
    const struct postmaster p = postmaster_find(s);

    if (p.state != POSTMASTER_ABSENT) {
        (void)kill(p.pid, number);
    }
}

/* Returns the signal that a step sends to a process, or 0. */
static int
signal_for(enum step step, enum process_kind kind)
{
    if (step >= STEP_IMMEDIATE) {
        return step == STEP_KILL ? SIGKILL : SIGQUIT;
    }
    return (kind == PROCESS_FOREIGN_SENDER && step >= STEP_FOREIGN_SENDERS) ||
                   (kind == PROCESS_OWN_SENDER && step >= STEP_OWN_SENDERS)
               ? SIGTERM
               : 0;
}

static void
take(enum step step, const struct processes *all, bool is_new)
{
    for (const struct process *p = all->items; p < all->items + all->n; p++) {
        int number = signal_for(step, p->kind);

        if (number == 0) {
            continue;
        }
        if (is_new) {
            log_notice("stop: %s", steps[step].text);
            is_new = false;
        }
        /* Each process leads a group, in which archive_command and the like run. */
        if (step == STEP_KILL) {
            (void)kill(-p->pid, SIGKILL);
        }
        (void)kill(p->pid, number);
    }
}

static enum step
step_due(enum step step, uint64_t idle_ms, uint64_t left_ms, uint64_t whole_ms)
{
    for (enum step next = step + 1; next <= STEP_KILL; next++) {
        if (idle_ms >= steps[next].idle_ms ||
            left_ms * 100 <= whole_ms * steps[next].left_percent) {
            step = next;
        }
    }
    return step;
}

int
server_shut_down(const struct server *s, struct err *e)
{
    const struct deadline d = s->deadline;
    const uint64_t began_ms = deadline_now_ms(d);
    const uint64_t whole_ms = deadline_left_ms(d);
    OCF_PROCESSES struct processes all = {};
    enum step step = STEP_FAST;
    uint64_t worked_ms = began_ms;
    uint64_t work = 0;

    server_signal(s, SIGINT);
    for (;;) {
        const uint64_t now_ms = deadline_now_ms(d);
        const bool has_postmaster = postmaster_find(s).state != POSTMASTER_ABSENT;

        if (!has_postmaster || now_ms - began_ms >= QUICK_MS) {
            TRY(processes_find(s, &all, e));
            if (all.n == 0) {
                return 0;
            }
            const uint64_t next = processes_work(&all, now_ms);
            const enum step before = step;

            worked_ms = next == work ? worked_ms : now_ms;
            work = next;
            step = step_due(step, now_ms - worked_ms, deadline_left_ms(d), whole_ms);
            /* Nobody writes a checkpoint for orphans. The logger just ends a moment late. */
            if (!has_postmaster && now_ms - began_ms >= QUICK_MS) {
                step = MAX(step, STEP_IMMEDIATE);
            }
            take(step, &all, step != before && has_postmaster);
        }
        int rc = deadline_sleep(d, MIN(1 + (now_ms - began_ms) / 50, PAUSE_MAX_MS));

        if (rc < 0) {
            return err_set(e, (enum err_code)(-rc), "process %d of PostgreSQL does not end",
                           all.n > 0 ? all.items[0].pid : postmaster_find(s).pid);
        }
    }
}
