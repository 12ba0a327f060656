/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Follow a move until the service answers, and bring the service back if its start fails. */
#include "operate/move.h"

#include "base/program.h"
#include "base/text.h"
#include "check/database.h"
#include "cluster/failed_operation.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "history/history.h"
#include "operate/stopwatch.h"

#include <sys/param.h>

/* The CIB and the scheduler are asked rarely, because that takes the processor from the move. */
constexpr int POLL_MS = 500;
constexpr int SCHEDULER_MS = 5000;
constexpr int QUICKEST_MS = 1000; /* hardly a move ends sooner */

/* The checks of the standbys grow old meanwhile. */
constexpr int CHECKPOINT_MS = 60000;

/* For a route at AWS, and for a server that opens its port before it is ready. */
constexpr int CONNECTION_MS = 45000;
constexpr int ANSWER_MS = 90000;

/* How long the cluster may have no plan for a service. Databases first compare their data. */
static struct deadline
patience_for(const struct operation *op, const struct service *s)
{
    /* Orders that are not symmetrical may form a loop. */
    for (size_t i = 0; s->awaited != nullptr && i < op->o.services.n; i++) {
        s = services_named(op->o.cib, &op->o.services, s->awaited);
    }
    return operation_limit(
        op, service_is_replicated(s) && s->state != SERVICE_DISABLED ? 90000 : SCHEDULER_MS);
}

/* Return a failure of a resource on a node that the earlier CIB does not have. */
static const struct xml_node *
new_failure_of(const char *id, const char *node, const struct cib *const cibs[2])
{
    const struct xml_node *failed[2] = {};

    for (size_t k = 0; k < 2; k++) {
        failed[k] =
            xml_select(cibs[k]->status,
                       "*[@uname='%s']/lrm/*/*[@id='%s']/*[" OPERATION_IS_FAILURE "]", node, id);
    }
    return failed[1] == nullptr || cib_is(failed[0], "transition-magic",
                                          cib_attribute(failed[1], "transition-magic"))
               ? nullptr
               : failed[1];
}

/* Describe such a failure of any member of a service. */
static const char *
new_failure(const struct operation *op, const struct service *s, const char *node,
            const struct cib *const cibs[2])
{
    for (size_t i = 0; i < s->n_members; i++) {
        const char *id = resource_id(s->members[i]);
        const struct xml_node *failed = new_failure_of(id, node, cibs);

        if (failed != nullptr) {
            return TEXT(op, "the %s of %s has failed on %s: %s", "%s が失敗しました (%s、%s): %s",
                        cib_attribute(failed, "operation"), id, node,
                        finding_failure_text(failed, op->t->language));
        }
    }
    return nullptr;
}

struct glance {
    bool has_arrived;
    const char *failure;
};

/* Pause, and read only the CIB. An error in that is left to the next look. */
static enum status
glance(struct operation *op, const struct move *m, const struct cib *before, struct glance *ret)
{
    const struct deadline d = operation_limit(op, CIB_LIMIT_MS);
    const struct service *s = nullptr;
    OCF_CIB struct cib now = {};
    struct err e = {};

    STEP(operation_expect(op, deadline_sleep(d, POLL_MS), &e));
    STEP(operation_service(op, m->service, &s));
    if (cib_read_all(d, &now, &e) == 0) {
        ret->has_arrived = strcmp(service_active_node(&now, s), m->to) == 0;
        ret->failure = new_failure(op, s, m->to, (const struct cib *const[]){before, &now});
    }
    return STATUS_OK;
}

/* Say once why a start goes on trying, if its agent has said so. */
static void
explain_delay(struct operation *op, const struct service *s, bool *is_told)
{
    if (!*is_told && operation_finding(op, "start-waits") != nullptr) {
        operation_explain(op, s, "start-waits");
        *is_told = true;
    }
}

enum status
move_await_arrival(struct operation *op, const struct move *m, const struct cib *before,
                   const char **ret_failure)
{
    const struct service *s = nullptr;
    const struct xml_node *target = nullptr;
    struct deadline patience = {};
    struct glance g = {};
    bool is_delay_told = false;

    STEP(operation_service(op, m->service, &s));
    patience = patience_for(op, s);
    do {
        for (const struct deadline d = operation_limit(op, SCHEDULER_MS);
             deadline_left_ms(d) > 0;) {
            STEP(glance(op, m, before, &g));
            if (g.has_arrived || g.failure != nullptr) {
                *ret_failure = g.failure;
                return STATUS_OK;
            }
        }
        STEP(operation_follow(op, 0));
        STEP(operation_service(op, m->service, &s));
        *ret_failure = new_failure(op, s, m->to, (const struct cib *const[]){before, op->o.cib});
        if (*ret_failure != nullptr) {
            return STATUS_OK;
        }
        explain_delay(op, s, &is_delay_told);
        STEP(operation_node(op, m->to, &target));
        if (service_runs_in(op->o.plan.after, s, m->to)) {
            patience = patience_for(op, s);
        }
    } while (deadline_left_ms(patience) > 0 && cib_is(target, "online", "true"));
    *ret_failure =
        cib_is(target, "online", "true")
            ? TEXT(op, "the cluster does not start %s on %s",
                   "クラスターが %s を %s で起動しません", m->name, m->to)
            : TEXT(op, "%s has left the cluster", "%s がクラスターから離脱しました", m->to);
    return STATUS_OK;
}

/* --- the way back --- */

/*
 * Name the members that may give up on the target and return without AWS, from \p first on. A
 * database that pgsql or PAF replicates has none: its former node catches up through the address.
 */
static enum status
mark_returnable(struct operation *op, const struct move *m, size_t first)
{
    const struct service *s = nullptr;
    const char *ids = "";
    struct err e = {};

    STEP(operation_service(op, m->service, &s));
    for (size_t i = 0; i < s->n_members; i++) {
        const struct xml_node *member = s->members[i];
        enum postgresql_agent agent = known_postgresql_agent(op->o.cib, member);

        if (resource_is_promotable(member) &&
            (agent == POSTGRESQL_PGSQL || agent == POSTGRESQL_PAF)) {
            return STATUS_OK;
        }
        ids = i < first ? ids : pool_add_word(ids, resource_id(member));
    }
    return operation_expect(op, lease_mark_move(&op->lease, m->from, ids, &e), &e);
}

/* The members before a failed start have led clients to the target, so they need AWS to return. */
static enum status
unmark_started(struct operation *op, const struct move *m, const struct cib *before)
{
    const struct service *s = nullptr;
    size_t i = 0;

    STEP(operation_look(op));
    STEP(operation_service(op, m->service, &s));
    while (i < s->n_members &&
           !cib_is(new_failure_of(resource_id(s->members[i]), m->to,
                                  (const struct cib *const[]){before, op->o.cib}),
                   "operation", "start")) {
        i++;
    }
    return mark_returnable(op, m, i);
}

/*
 * Prefer the former node as soon as the scheduler would use it. For replicated data that is when
 * its agent offers that node again, so the return is a switchover like any other.
 */
static enum status
steer_back(struct operation *op, const struct service *s, const struct move *m, bool *ret_is_done)
{
    struct move back = {};
    struct err e = {};

    *ret_is_done = s->active[0] != '\0' && strcmp(s->active, m->to) != 0;
    if (*ret_is_done || move_plan(op, s, m->from, &back) != nullptr) {
        return STATUS_OK;
    }
    *ret_is_done = true;
    return operation_expect(
        op, lease_constrain(&op->lease, op->o.cib, back.constraints, back.n, &e), &e);
}

/* `failed` is the move to take back, or nullptr. */
static enum status
await_running(struct operation *op, const char *service, const struct move *failed,
              const struct service **ret)
{
    bool is_steered = failed == nullptr;
    struct deadline patience = {};

    STEP(operation_follow(op, 0));
    STEP(operation_service(op, service, ret));
    patience = patience_for(op, *ret);
    while ((*ret)->state != SERVICE_RUNNING || (!is_steered && deadline_left_ms(patience) > 0)) {
        STEP(is_steered ? STATUS_OK : steer_back(op, *ret, failed, &is_steered));
        if ((*ret)->destination[0] != '\0') {
            patience = patience_for(op, *ret);
        }
        if (deadline_left_ms(patience) == 0 && (*ret)->state != SERVICE_RUNNING) {
            operation_explain(op, *ret, nullptr);
            return GIVE_UP(op, "%s does not run on any node", "%s はどのノードでも稼働していません",
                           (*ret)->name);
        }
        STEP(operation_follow(op, POLL_MS));
        STEP(operation_service(op, service, ret));
    }
    return STATUS_OK;
}

enum status
move_await_running(struct operation *op, const char *service, const struct service **ret)
{
    return await_running(op, service, nullptr, ret);
}

/* --- the answer --- */

struct timing {
    struct stopwatch watch;
    uint64_t began_ms;
    bool has_clients;
    bool is_of_companion; /* whose failure is none of the command */
};

static void
timing_done(struct timing *x)
{
    stopwatch_done(&x->watch);
}

/* The active node gets an answer even if the way between the nodes is closed. */
static void
timing_start(struct operation *op, const struct service *s, struct timing *ret)
{
    ret->has_clients = s->has_clients;
    ret->is_of_companion = s->host != nullptr;
    if (s->evidence.level >= EVIDENCE_NODE) {
        stopwatch_start(&ret->watch, op->o.cib, s, operation_limit(op, ANSWER_MS));
    }
}

static void
tell_outage(struct operation *op, const struct move *m, struct stopwatch *w)
{
    const char *limit = "";

    stopwatch_done(w);
    outcome_add_move(&op->t->outcome, m->name, m->from, m->to, &w->longest_ms);
    if (w->follows_node) {
        limit = TEXT(op, ", plus the time that AWS or DNS takes to follow",
                     " (AWS や DNS の切り替え時間を除く)");
    } else if (strcmp(op->own, m->to) == 0) {
        limit = TEXT(op, ", plus any time that the routes still need",
                     " (ルートの反映に残る時間を除く)");
    }
    TELL(op, "%s runs on %s and answers; clients waited %.1f s%s",
         "%s は %s で稼働し、応答しています。クライアントの待ち時間は %.1f 秒でした%s", m->name,
         m->to, (double)w->longest_ms / MS_PER_S, limit);
}

static void
tell_arrival(struct operation *op, const struct move *m, const struct timing *x, uint64_t at_ms)
{
    outcome_add_move(&op->t->outcome, m->name, m->from, m->to, nullptr);
    TELL(op, "%s runs on %s after %.1f s%s", "%s は %s で稼働しています (所要 %.1f 秒)%s", m->name,
         m->to, (double)(at_ms - x->began_ms) / MS_PER_S,
         x->has_clients
             ? TEXT(op, "; this node cannot ask it, so try it from a client",
                    "。このノードからは応答を確認できないため、クライアントから確認してください")
             : "");
}

static enum status
explain_silence(struct operation *op, const struct move *m, const char **ret_failure)
{
    const struct service *s = nullptr;

    STEP(operation_look(op));
    STEP(operation_service(op, m->service, &s));
    operation_explain(op, s, nullptr);
    operation_announce(op, HISTORY_NO_ANSWER, m->name);
    *ret_failure = TEXT(op, "%s on %s accepts no connection from %s",
                        "%s (%s) は %s からの接続を受け付けません", m->name, m->to, op->own);
    return STATUS_OK;
}

/* A server that accepts connections may still be warming up, so it is not taken back. */
static enum status
await_answer(struct operation *op, const struct move *m, const struct cib *before, struct timing *x,
             const char **ret_failure)
{
    const struct deadline d = operation_limit(op, ANSWER_MS);
    uint64_t arrived_ms = deadline_now_ms(d);
    struct glance g = {};

    if (!x->watch.is_running) {
        tell_arrival(op, m, x, arrived_ms);
        return STATUS_OK;
    }
    stopwatch_follow(&x->watch, m->to, d);
    TELL(op, "%s has started on %s; waiting for an answer",
         "%s が %s で起動しました。応答を待っています", m->name, m->to);
    for (enum ask_result best = ASK_SILENT;
         (best = stopwatch_best(&x->watch, arrived_ms)) != ASK_ANSWERED;) {
        if (best == ASK_SILENT && deadline_now_ms(d) > arrived_ms + CONNECTION_MS) {
            return explain_silence(op, m, ret_failure);
        }
        if (deadline_left_ms(d) == 0 && x->is_of_companion) {
            *ret_failure = TEXT(op, "%s on %s does not answer %s", "%s (%s) は %s に応答しません",
                                m->name, m->to, op->own);
            return STATUS_OK;
        }
        if (deadline_left_ms(d) == 0) {
            return GIVE_UP(op,
                           "%s runs on %s, but does not answer %s. If clients get no answer "
                           "either, run: ocf-aws switchover %s --force",
                           "%s は %s で稼働していますが、%s "
                           "に応答しません。クライアントにも応答しない場合は、次を実行してください:"
                           " ocf-aws switchover %s --force",
                           m->name, m->to, op->own, m->name);
        }
        STEP(glance(op, m, before, &g));
        *ret_failure = g.failure;
        if (g.failure != nullptr) {
            return STATUS_OK;
        }
    }
    tell_outage(op, m, &x->watch);
    return STATUS_OK;
}

static enum status
take_back(struct operation *op, const struct move *m, struct timing *x)
{
    const struct service *s = nullptr;
    OCF_CIB struct cib before = {};
    const char *failure = nullptr;
    struct move back = *m;

    TELL(op, "bringing %s back to %s", "%s を %s に戻しています", m->name, m->from);
    STEP(await_running(op, m->service, m, &s));
    back.to = pool_format("%s", s->active);
    cib_copy(op->o.cib, &before);
    STEP(await_answer(op, &back, &before, x, &failure));
    return failure != nullptr
               ? operation_give_up(op, failure)
               : GIVE_UP(op, "%s has failed on %s, and now runs on %s",
                         "%s は %s で失敗し、現在は %s で稼働しています", m->name, m->to, back.to);
}

/* --- the services that restart or move with it --- */

/* An array of these ends with a zeroed one. */
struct other {
    struct move move;
    struct timing timing;
};

static void
others_done(struct other **list)
{
    for (struct other *o = *list; o != nullptr && o->move.name != nullptr; o++) {
        timing_done(&o->timing);
    }
    free(*list);
}

static enum status
others_start(struct operation *op, const struct move *m, struct other **ret)
{
    struct other *o = *ret = must_have(calloc(op->o.services.n + 1, sizeof(*o)));

    for (const char **name = pool_split(m->disturbed, " "); *name != nullptr; name++, o++) {
        const struct service *s = nullptr;

        STEP(operation_service(op, *name, &s));
        o->move = (struct move){.service = pool_format("%s", s->id),
                                .name = *name,
                                .from = pool_format("%s", s->active)};
        timing_start(op, s, &o->timing);
    }
    return STATUS_OK;
}

/* Wait for one attempt to start a companion beside its host. */
static enum status
await_companion(struct operation *op, struct other *o, const struct cib *before)
{
    const struct service *s = nullptr;
    const char *failure = nullptr;

    STEP(operation_follow(op, 0));
    STEP(operation_service(op, o->move.service, &s));
    o->move.to = pool_format("%s", s->state == SERVICE_RUNNING ? s->active : s->destination);
    if (o->move.to[0] == '\0') {
        operation_explain(op, s, nullptr);
        failure =
            TEXT(op, "%s does not run on any node", "%s はどのノードでも稼働していません", s->name);
    } else if (s->state != SERVICE_RUNNING) {
        STEP(move_await_arrival(op, &o->move, before, &failure));
    }
    STEP(failure == nullptr ? await_answer(op, &o->move, before, &o->timing, &failure) : STATUS_OK);
    if (failure != nullptr) {
        operation_tell(op, failure);
        TELL(op, "the move stands without %s; see: ocf-aws status %s",
             "%s を除き、切り替えは完了しています。確認: ocf-aws status %s", o->move.name,
             o->move.name);
    }
    return STATUS_OK;
}

static enum status
others_await(struct operation *op, struct other *list, const struct cib *before, uint64_t began_ms)
{
    for (struct other *o = list; o->move.name != nullptr; o++) {
        const struct service *s = nullptr;
        const char *failure = nullptr;

        o->timing.began_ms = began_ms;
        if (o->timing.is_of_companion) {
            STEP(await_companion(op, o, before));
            continue;
        }
        STEP(move_await_running(op, o->move.service, &s));
        o->move.to = pool_format("%s", s->active);
        STEP(await_answer(op, &o->move, before, &o->timing, &failure));
        STEP(failure == nullptr ? STATUS_OK : operation_give_up(op, failure));
    }
    return STATUS_OK;
}

/* --- the move --- */

static void
tell_steps(struct operation *op, const struct service *s, const struct move *m)
{
    const char *members[2] = {"", ""}; /* those that stop and start, and the promoted ones */
    const char *reversed = "";

    for (size_t i = 0; i < s->n_members; i++) {
        const char **list = &members[resource_is_promotable(s->members[i])];

        *list = pool_add_word(*list, resource_id(s->members[i]));
    }
    for (const char **id = pool_split(members[0], " "); *id != nullptr; id++) {
        reversed = pool_format(" %s%s", *id, reversed);
    }
    TELL(op,
         "would move %s from %s to %s:", "%s を %s から %s へ、次の手順で切り替えます:", m->name,
         m->from, m->to);
    if (members[0][0] != '\0') {
        TELL(op, "  stop on %s:%s", "  %s で停止:%s", m->from, reversed);
    }
    if (members[1][0] != '\0') {
        TELL(op, "  demote on %s, and promote on %s: %s", "  %s で降格し、%s で昇格: %s", m->from,
             m->to, members[1]);
    }
    if (members[0][0] != '\0') {
        TELL(op, "  start on %s: %s", "  %s で起動: %s", m->to, members[0]);
    }
    TELL(op, "  wait for an answer; if a start fails, return to %s",
         "  応答を待つ。起動に失敗した場合は %s に戻す", m->from);
}

/* Clients would otherwise wait while the shutdown writes all changed pages. This may fail. */
static enum status
write_checkpoint(struct operation *op, const struct move *m, const struct xml_node *member)
{
    const char *const argv[] = {DATABASE_PROGRAM, "checkpoint", resource_id(member),
                                m->from,          op->own,      nullptr};
    OCF_BUF struct buf output = BUF_INIT(ERR_TEXT_MAX);
    struct err e = {};

    /* Another node can log in only to a database that it replicates. */
    if (known_postgresql_agent(op->o.cib, member) != POSTGRESQL_NATIVE || m->from[0] == '\0' ||
        (!resource_is_promotable(member) && strcmp(m->from, op->own) != 0)) {
        return STATUS_OK;
    }
    TELL(op, "writing a checkpoint on %s", "%s でチェックポイントを実行しています", m->from);
    int rc = program_run(argv, nullptr, operation_limit(op, CHECKPOINT_MS), &output, &e);

    if (rc != 0 && rc != -ERR_CANCELLED) {
        TELL(op, "clients may wait longer without the checkpoint: %s",
             "チェックポイントが完了しなかったため、クライアントの待ち時間が長くなることがあります:"
             " %s",
             rc < 0 || output.len == 0 ? e.text : text_trim(output.data));
        rc = 0;
    }
    return operation_expect(op, rc, &e);
}

enum status
move_run(struct operation *op, const struct move *m)
{
    OCF_CLEANUP(timing_done) struct timing x = {};
    OCF_CLEANUP(others_done) struct other *others = nullptr;
    OCF_CIB struct cib before = {};
    unsigned n_earlier = op->lease.n_constraints;
    const struct service *s = nullptr;
    const char *failure = nullptr;
    struct err e = {};

    STEP(operation_service(op, m->service, &s));
    if (m->disturbed[0] != '\0') {
        TELL(op, "constraints make these services restart or move too: %s",
             "制約により、次のサービスも再起動または移動します: %s", m->disturbed);
    }
    if (m->stranded[0] != '\0') {
        TELL(op, "these services stop, because %s cannot run them: %s",
             "次のサービスは %s で稼働できないため、停止します: %s", m->to, m->stranded);
    }
    if (op->is_dry_run) {
        tell_steps(op, s, m);
        return STATUS_OK;
    }
    for (size_t i = 0; i < s->n_members; i++) {
        STEP(write_checkpoint(op, m, s->members[i]));
    }
    timing_start(op, s, &x);
    STEP(others_start(op, m, &others));
    cib_copy(op->o.cib, &before);
    STEP(operation_begin(op, TEXT(op, "moving %s from %s to %s",
                                  "%s を %s から %s へ切り替えています", m->name, m->from, m->to)));
    STEP(mark_returnable(op, m, 0));
    x.began_ms = deadline_now_ms(op->deadline);
    STEP(
        operation_expect(op, lease_constrain(&op->lease, op->o.cib, m->constraints, m->n, &e), &e));
    STEP(operation_expect(op, deadline_sleep(operation_limit(op, SCHEDULER_MS), QUICKEST_MS), &e));
    STEP(move_await_arrival(op, m, &before, &failure));
    STEP(failure == nullptr ? await_answer(op, m, &before, &x, &failure) : STATUS_OK);
    if (failure == nullptr) {
        STEP(mark_returnable(op, m, SIZE_MAX));
        return others_await(op, others, &before, x.began_ms);
    }
    operation_tell(op, failure);
    STEP(operation_expect(op, lease_unconstrain(&op->lease, n_earlier, &e), &e));
    STEP(unmark_started(op, m, &before));
    return take_back(op, m, &x);
}
