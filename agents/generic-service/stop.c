/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Stop the service. Pacemaker fences the node after a failed stop, and starts the service elsewhere
 * after a successful one. The stop succeeds if all of this is true (life.h has the terms):
 *
 * 1. The own processes have ended, unless kill_leftovers is false. The clients of a service in a
 *    container engine must end in any case, and without SIGKILL.
 * 2. The stop command has succeeded, or the service consisted of own processes that have ended, or
 *    it has never worked here and its start has left no process.
 * 3. The holders of its ports have ended.
 * 4. The checks do not find the service.
 */
#include "stop.h"

#include "base/text.h"
#include "checks.h"
#include "command.h"
#include "life.h"
#include "params.h"
#include "processes.h"
#include "stop_times.h"
#include "unit.h"

#include <signal.h>

/* A stop command often exits while its daemon is still shutting down. */
constexpr int LINGER_MS = 5000;
constexpr int POLL_MS = 500;

/* `setup` of version 0.3.0 has written this command. It fails if the rules are already gone. */
#define OLD_NAT_STOP "nft delete table ip ocf_aws_"

struct stop {
    struct life life;
    const char *cgroup; /* for life_look() */
    struct err fault;   /* of the stop command or the unit; code 0 if it has succeeded */
    bool skips_checks;
    bool had_own_holder;
    bool has_main_exited; /* see struct unit */
};

static void
stop_done(struct stop *s)
{
    life_done(&s->life);
}

/* Podman has no daemon, so its containers descend from the start and SIGKILL reaches them. */
static bool
has_own_containers(const char *mark)
{
    OCF_PROCESSES struct process_list all = {};

    if (processes_list(mark, nullptr, &all, nullptr) < 0) {
        return false;
    }
    for (size_t i = 0; i < all.n; i++) {
        if (all.items[i].is_member && strcmp(all.items[i].name, "conmon") == 0) {
            return true;
        }
    }
    return false;
}

/* A client passes SIGTERM on, and ends with its container. SIGKILL would end only the client. */
static int
await_clients(const struct ocf_ctx *ctx, struct stop *s, struct deadline d, struct err *e)
{
    for (;;) {
        const struct process *client = nullptr;
        int rc = 0;

        TRY(life_look(ctx, s->cgroup, &s->life, e));
        client = life_client(&s->life);
        if (client == nullptr) {
            return 0;
        }
        rc = deadline_sleep(d, POLL_MS);
        if (rc == -ERR_DEADLINE) {
            (void)err_set(e, ERR_SERVICE, "client %llu (%s) still runs, and so does its container",
                          (unsigned long long)client->pid, client->name);
            return err_advise(e, "set a stop command");
        }
        if (rc < 0) {
            return err_of(e, rc);
        }
    }
}

/* The processes of an interrupted check are ended even without kill_leftovers. */
static int
end_processes(const struct ocf_ctx *ctx, struct stop *s, struct stop_times until,
              uint64_t linger_ms, struct err *e)
{
    const struct params *p = ctx->params;
    OCF_FREE char *mark = p->kill_leftovers ? processes_mark(ctx->instance, nullptr)
                                            : processes_mark_of_all(ctx->instance, "check");
    bool have_ended = processes_end(mark, 0, deadline_cap(until.orderly, linger_ms), e) == 0 ||
                      processes_end(mark, SIGTERM, until.term, e) == 0;

    if (s->life.is_in_engine && !has_own_containers(mark)) {
        TRY(await_clients(ctx, s, until.term, e));
    }
    return have_ended ? 0 : processes_end(mark, SIGKILL, ctx->deadline, e);
}

/* Whether the result of the checks comes from the service, and not from another program's port. */
static bool
is_found(const struct params *p, const struct life *l, const struct checks_result *r)
{
    bool is_only_port = r->why.code < 0 || (l->phase != LIFE_RUNNING && p->check == nullptr &&
                                            p->check_url == nullptr);

    return r->is_running && !(is_only_port && life_has_only_others(l));
}

/* Look before the stop command closes the port. A monitor may not have seen the service yet. */
static int
look_before(const struct ocf_ctx *ctx, struct stop *s, struct err *e)
{
    const struct params *p = ctx->params;
    struct life *l = &s->life;
    bool is_recorded = l->sockets != 0;

    TRY(life_look(ctx, s->cgroup, l, e));
    if (!is_recorded && life_find(l, ROLE_OLDEST_OWN) != nullptr) {
        l->had_own = true;
    }
    if (!is_recorded || l->phase != LIFE_RUNNING) {
        l->is_in_engine = life_shows_engine(l);
    }
    if (l->phase == LIFE_STOPPED && life_holder(l) != nullptr) {
        l->phase = LIFE_RUNNING;
    }
    if (p->unit == nullptr && life_find(l, ROLE_OLDEST_OWN) == nullptr &&
        (l->phase == LIFE_STOPPED || life_is_own(l))) {
        struct checks_result r;

        checks_run(ctx, deadline_cap(ctx->deadline, deadline_left_ms(ctx->deadline) / 5), &r);
        if (is_found(p, l, &r)) {
            life_confirm(l);
        }
    }
    s->had_own_holder = life_find(l, ROLE_OWN_HOLDER) != nullptr;
    TRY(life_add_descendants(l, !p->kill_leftovers, e));
    life_save(ctx, l);
    return 0;
}

/*
 * Rule 2. A unit also fails if its main process exits with an error, as `docker run` does when its
 * container is stopped. A client that was killed leaves its container running.
 */
static bool
relies_on_command(const struct params *p, const struct stop *s)
{
    const struct life *l = &s->life;

    if (l->phase != LIFE_STOPPED && life_find(l, ROLE_OLDEST_OWN) != nullptr) {
        return true;
    }
    if (p->unit != nullptr) {
        return l->phase == LIFE_RUNNING &&
               (!l->had_own || (l->is_in_engine && !s->has_main_exited));
    }
    return l->phase == LIFE_RUNNING && (!life_is_own(l) || l->is_doubtful) &&
           !text_begins_with(p->stop, OLD_NAT_STOP);
}

/* Rules 3 and 4. Returns 1, with the sign of life in `e`; 0 if there is none; or an error. */
static int
find_life(const struct ocf_ctx *ctx, const struct stop *s, bool *was_found, struct err *e)
{
    const struct process *holder = life_holder(&s->life);
    struct checks_result r;

    if (holder != nullptr) {
        (void)err_set(e, ERR_SERVICE, "process %llu (%s) of the service still runs",
                      (unsigned long long)holder->pid, holder->name);
        return 1;
    }
    if (s->skips_checks) {
        return 0;
    }
    checks_run(ctx, ctx->deadline, &r);
    if (r.why.code == -ERR_CANCELLED) {
        return err_of(e, r.why.code);
    }
    /* The deadline may cut the last round short, which is no sign of a stop. */
    if (is_found(ctx->params, &s->life, &r) || (*was_found && r.why.code == -ERR_DEADLINE)) {
        *was_found = true;
        (void)err_set(e, ERR_SERVICE, "the checks still find the service");
        return 1;
    }
    /* A check without a result may be the only sign of a service that hangs. */
    if (s->life.phase != LIFE_STARTING && !s->had_own_holder && s->fault.code < 0 &&
        !life_has_only_others(&s->life) &&
        (r.why.code == -ERR_DEADLINE || r.why.code == -ERR_SYSTEM)) {
        *e = s->fault;
        return e->code;
    }
    return 0;
}

static int
verify_stopped(const struct ocf_ctx *ctx, struct stop *s, struct err *e)
{
    const struct life *l = &s->life;
    /* A listener that was there before the start may be the service, so it must not hang. */
    bool was_found =
        l->phase == LIFE_RUNNING && l->was_open && !l->had_own && life_has_only_others(l);
    int rc = 0;

    do {
        TRY(life_look(ctx, s->cgroup, &s->life, e));
        if (s->fault.code < 0 && relies_on_command(ctx->params, s)) {
            *e = s->fault;
            return e->code;
        }
        rc = find_life(ctx, s, &was_found, e);
    } while (rc > 0 && deadline_left_ms(ctx->deadline) > 2 * POLL_MS &&
             deadline_sleep(ctx->deadline, POLL_MS) == 0);
    if (rc > 0 && s->fault.code < 0) {
        *e = s->fault;
    }
    return rc > 0 ? e->code : rc;
}

static int
stop_by_command(const struct ocf_ctx *ctx, struct stop *s, struct err *e)
{
    const struct params *p = ctx->params;
    const struct stop_times until = stop_times_within(ctx->deadline);
    OCF_COMMAND struct command stop = {.resource = ctx->instance,
                                       .name = "stop",
                                       .line = p->stop,
                                       .user = p->user,
                                       .is_logged = true};
    int rc = 0;

    TRY(look_before(ctx, s, e));
    rc = command_run(&stop, until.orderly, &s->fault);
    if (rc == -ERR_CANCELLED) {
        return err_of(e, rc);
    }
    if (rc == -ERR_DEADLINE && !p->kill_leftovers) {
        command_kill(&stop, until.term);
    }
    TRY(end_processes(ctx, s, until, rc == 0 && !params_stop_does_nothing(p) ? LINGER_MS : 0, e));
    TRY(verify_stopped(ctx, s, e));
    if (rc < 0) {
        ocf_warn(ctx, "stopped all the same", &s->fault);
    }
    return 0;
}

/* systemd does not end children that have left the unit, such as a job that su has started. */
static void
end_own_holders(struct life *l, int signal_number, struct deadline d)
{
    for (size_t i = 0; i < l->n_known; i++) {
        if (l->known[i].role == ROLE_OWN_HOLDER) {
            process_signal(&l->known[i].process, signal_number);
        }
    }
    for (size_t i = 0; i < l->n_known; i++) {
        while (l->known[i].role == ROLE_OWN_HOLDER && !process_has_ended(&l->known[i].process)) {
            if (deadline_sleep(d, POLL_MS) < 0) {
                return;
            }
        }
    }
}

/* Whether checks that pass after the stop of a unit show its service. */
static bool
unit_needs_checks(const struct params *p, const struct stop *s)
{
    const struct life *l = &s->life;
    const struct process *other = life_find(l, ROLE_OTHER_PROGRAM);
    bool has_command = p->check != nullptr && strcmp(basename(p->check), "true") != 0;

    if (other != nullptr && (other->pid == 1 || l->phase != LIFE_RUNNING)) {
        return false; /* they would activate the unit through a socket, or reach another program */
    }
    if (l->trial != TRIAL_UNKNOWN) {
        return l->trial == TRIAL_FAILED;
    }
    return (has_command || p->check_url != nullptr ||
            (p->check_port != nullptr && other == nullptr)) &&
           (!life_is_own(l) || s->fault.code < 0 || !p->kill_leftovers);
}

static int
stop_unit(const struct ocf_ctx *ctx, struct unit *u, struct stop *s, struct err *e)
{
    const struct stop_times until = stop_times_within(ctx->deadline);
    enum unit_state state = unit_state(u, ctx->deadline, e);

    if (s->life.phase == LIFE_STOPPED && state == UNIT_STOPPED) {
        return unit_stop(u, ctx->deadline, &s->fault, e);
    }
    s->cgroup = u->cgroup;
    TRY(look_before(ctx, s, e));
    if (s->life.phase == LIFE_STOPPED && state == UNIT_ACTIVE) {
        life_confirm(&s->life);
    }
    TRY(unit_stop(u, ctx->deadline, &s->fault, e));
    s->has_main_exited = u->has_main_exited;
    if (u->kill_leftovers) {
        end_own_holders(&s->life, SIGTERM, until.term);
        end_own_holders(&s->life, SIGKILL, ctx->deadline);
    }
    s->skips_checks = !unit_needs_checks(ctx->params, s);
    return verify_stopped(ctx, s, e);
}

/*
 * systemd lets a run go on when its timer stops. A timer or a job that has failed is stopped, and
 * must not get the node fenced.
 */
static int
stop_timer(const struct ocf_ctx *ctx, struct unit *timer, struct err *e)
{
    struct unit job = {.kill_leftovers = timer->kill_leftovers};
    struct unit running = {};
    struct err ignored = {};

    (void)unit_state(timer, ctx->deadline, &ignored);
    running = *timer; /* systemd forgets the job of a stopped timer whose file is gone */
    TRY(unit_stop(timer, ctx->deadline, &ignored, e));
    job.name = running.job[0] != '\0' ? running.job : timer->job;
    return job.name[0] == '\0' ? 0 : unit_stop(&job, ctx->deadline, &ignored, e);
}

int
stop_service(struct ocf_ctx *ctx, struct err *e)
{
    const struct params *p = ctx->params;
    struct unit u = {.name = p->unit, .kill_leftovers = p->kill_leftovers};
    OCF_CLEANUP(stop_done) struct stop s = {};

    life_load(ctx, &s.life);
    if (unit_is_timer(p->unit)) {
        TRY(stop_timer(ctx, &u, e));
    } else if (p->unit != nullptr) {
        TRY(stop_unit(ctx, &u, &s, e));
        s.fault = (struct err){};
    }
    TRY(p->stop != nullptr ? stop_by_command(ctx, &s, e)
                           : end_processes(ctx, &s, stop_times_within(ctx->deadline), 0, e));
    life_end(ctx, &s.life);
    return 0;
}
