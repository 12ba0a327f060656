/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * `ocf-aws stop` and `start`. They set target-role, and the constraints of a service give the
 * order.
 *
 * The id of that attribute records the active node, and whether all services were stopped. So the
 * record ends with the attribute, also if pcs removes it.
 */
#include "base/text.h"
#include "cli/commands.h"
#include "cluster/resources.h"
#include "operate/local_cluster.h"
#include "operate/move.h"

#define MARK        "aws-stopped."
#define MARK_OF_ALL MARK "all."
#define MARK_OF_ONE MARK "one."

#define ROLES      "//meta_attributes/*[@name='target-role']"
#define IS_STOPPED "translate(@value, 'STOPED', 'stoped') = 'stopped'"

#define IS_AVAILABLE "@online='true' and @standby='false'"

constexpr int SIMULATION_MS = 30000;
constexpr int PAUSE_MS = 500;

static bool
is_for_all(const struct operation *op)
{
    return op->call->option[OPTION_ALL] != nullptr;
}

static bool
is_forced(const struct operation *op)
{
    return op->call->option[OPTION_FORCE] != nullptr;
}

/* Return the ids of the outermost resources of a service, after those of `list`. */
static const char *
add_tops(const char *list, const struct service *s)
{
    for (size_t i = 0; i < s->n_members; i++) {
        list = pool_add_word(list, resource_id(resource_top(s->members[i])));
    }
    return list;
}

/* Return the XPath of some outermost resources. */
static const char *
path_of(const char *tops)
{
    return pool_format("resources/*[contains(' %s ', concat(' ', @id, ' '))]", tops);
}

static const struct xml_node *
mark_of(const struct operation *op, const struct service *s, const char *kind)
{
    return xml_select(op->o.cib->root, "%s" ROLES "[" IS_STOPPED "][starts-with(@id, '%s')]",
                      path_of(add_tops("", s)), kind);
}

static enum status
take_turn(struct operation *op, const struct service **ret_only)
{
    if (is_for_all(op)) {
        return operation_take_turn(op, "--all");
    }
    STEP(operation_service(op, op->call->argument, ret_only));
    STEP(operation_take_turn(op, (*ret_only)->name));
    return operation_service(op, op->call->argument, ret_only);
}

/* --- stop --- */

/* Add target-role to a copy of the CIB, and append the same change for the cluster. */
static void
disable(const struct cib *copy, const char *id, const char *mark, struct buf *ret)
{
    const struct xml_node *top = resource_find(copy, id);
    const struct xml_node *set = xml_select(top, "meta_attributes[@id][not(rule)]");
    const struct xml_node *pair = nullptr;
    const char *pair_id = pool_format("%s.%s", mark, id);

    for (const struct xml_node **old = SELECT(top, "." ROLES "[not(" IS_STOPPED ")]");
         *old != nullptr; old++) {
        xml_remove(*old);
    }
    /* A stop by name outlasts an earlier stop of all, and takes over its record of the node. */
    for (const struct xml_node **old = SELECT(top, "meta_attributes/*[@name='target-role']");
         *old != nullptr; old++) {
        if (!text_begins_with(mark, MARK_OF_ONE) ||
            !text_begins_with(resource_id(*old), MARK_OF_ALL)) {
            return;
        }
        pair_id = pool_format(MARK_OF_ONE "%s", resource_id(*old) + strlen(MARK_OF_ALL));
    }
    if (set == nullptr) {
        set = xml_add_element(top, "meta_attributes");
        xml_set_attribute(set, "id", pool_format("%s-aws-meta_attributes", id));
    }
    pair = xml_add_element(set, "nvpair");
    xml_set_attribute(pair, "id", pair_id);
    xml_set_attribute(pair, "name", "target-role");
    xml_set_attribute(pair, "value", "Stopped");
    BUF_CAT(ret, "<", xml_name(top), " id='", id, "'>");
    (void)xml_write(set, ret);
    BUF_CAT(ret, "</", xml_name(top), ">");
}

static bool
is_any_active(const struct xml_node *state, const char *tops)
{
    return xml_select(state, "%s/descendant-or-self::resource[@active='true']", path_of(tops)) !=
           nullptr;
}

static enum status
require_stop(struct operation *op, const struct simulation *plan, const char *tops)
{
    if (is_any_active(plan->after, tops)) {
        operation_explain(op, nullptr, nullptr);
        return GIVE_UP(op,
                       "the cluster would not stop all of: %s. To see what is blocked, run: "
                       "crm_simulate --live-check --run",
                       "クラスターは次のリソースの一部を停止しません: "
                       "%s。妨げられている操作の確認: crm_simulate --live-check --run",
                       tops);
    }
    return STATUS_OK;
}

/* Returns the outermost resources to stop, and the change that does it. */
static enum status
plan_stop(struct operation *op, const struct service *only, const char **ret_tops, struct buf *ret)
{
    OCF_SIMULATION struct simulation result = {};
    OCF_CIB struct cib copy = {};
    const char *victims = "";
    struct err e = {};

    cib_copy(op->o.cib, &copy);
    buf_adds(ret, "<resources>");
    for (const struct service *s = op->o.services.items;
         s < op->o.services.items + op->o.services.n; s++) {
        const char *mark = pool_format(
            "%s%s", only == nullptr ? MARK_OF_ALL : MARK_OF_ONE,
            cib_attribute(xml_select(copy.nodes, "node[@uname='%s']", s->active), "id"));

        if (only == nullptr ? s->state == SERVICE_ELSEWHERE : s != only) {
            continue;
        }
        for (const char **id = pool_split(add_tops("", s), " "); *id != nullptr; id++) {
            disable(&copy, *id, mark, ret);
        }
        *ret_tops = add_tops(*ret_tops, s);
    }
    buf_adds(ret, "</resources>");
    STEP(operation_expect(
        op, simulation_run(&copy, operation_limit(op, SIMULATION_MS), &result, &e), &e));
    if (only != nullptr) {
        const struct victims v = move_victims(op, &result, only);

        victims = v.companions[0] == '\0' ? v.others : pool_add_word(v.others, v.companions);
    }
    if (victims[0] != '\0') {
        return GIVE_UP(
            op, "that would also stop %s; stop it first, or use --all",
            "%s も停止してしまいます。先にそのサービスを停止するか、--all を指定してください",
            victims);
    }
    return require_stop(op, &result, *ret_tops);
}

/* Whether one service, or each one that another region does not serve, is in a state. */
static bool
are_all(const struct operation *op, const struct service *only, enum service_state state)
{
    for (const struct service *s = op->o.services.items;
         s < op->o.services.items + op->o.services.n; s++) {
        if ((only == nullptr ? s->state != SERVICE_ELSEWHERE : s == only) && s->state != state) {
            return false;
        }
    }
    return true;
}

static enum status
stop(struct operation *op)
{
    OCF_BUF struct buf xml = BUF_INIT(CIB_OUTPUT_MAX);
    const struct service *only = nullptr;
    const char *name = nullptr;
    const char *tops = "";
    struct err e = {};

    STEP(operation_look(op));
    STEP(take_turn(op, &only));
    if (only != nullptr && strcmp(op->call->argument, only->name) != 0 &&
        strcmp(op->call->argument, only->id) != 0 &&
        !(resource_is_promotable(only->main) && cib_is(only->main, "id", op->call->argument))) {
        return GIVE_UP(
            op,
            "%s is only a part of the service %s, which has: %s. To stop all of that, give the "
            "name of the service",
            "%s はサービス %s (%s) の一部です。全体を停止する場合は、サービス名を指定してください",
            op->call->argument, only->name, add_tops("", only));
    }
    STEP(only == nullptr || is_forced(op) ? STATUS_OK : move_require_aws(op, only));
    STEP(plan_stop(op, only, &tops, &xml));
    name = only == nullptr ? TEXT(op, "all services", "すべてのサービス")
                           : pool_format("%s", only->name);
    if (op->is_dry_run) {
        TELL(op, "would stop %s: %s", "%s を停止します: %s", name, tops);
        return STATUS_OK;
    }
    op->was_done = are_all(op, only, SERVICE_DISABLED) && !is_any_active(op->o.plan.before, tops);
    STEP(operation_begin(op, TEXT(op, "stopping %s", "%s を停止しています", name)));
    /* crmsh leaves Started on the members of a group, which outranks the group's value. */
    STEP(operation_expect(
        op,
        lease_delete(&op->lease, pool_format("%s" ROLES "[not(" IS_STOPPED ")]", path_of(tops)),
                     &e),
        &e));
    STEP(operation_expect(op, lease_merge(&op->lease, buf_str(&xml), &e), &e));
    do {
        STEP(operation_follow(op, PAUSE_MS));
        STEP(require_stop(op, &op->o.plan, tops));
    } while (is_any_active(op->o.plan.before, tops));
    if (is_for_all(op)) {
        TELL(op,
             "all services are stopped. Before you stop the instances, run: %s cluster stop "
             "--all\nWhen they are back, run: ocf-aws start --all",
             "すべてのサービスを停止しました。インスタンスの停止前に実行してください: %s cluster "
             "stop --all\n再開するには: ocf-aws start --all",
             op->t->has_only_crmsh ? "crm" : "pcs");
    } else {
        TELL(op, "%s is stopped, also after a reboot. To start it, run: ocf-aws start %s",
             "%s を停止しました。再起動後も停止したままです。起動するには: ocf-aws start %s", name,
             name);
    }
    return STATUS_OK;
}

/* --- start --- */

/* Return the node on which a service was stopped, if it meets a condition; else "". */
static const char *
former_node(const struct operation *op, const struct service *s, const char *condition)
{
    const struct xml_node *mark = mark_of(op, s, MARK);

    return cib_attribute(
        xml_select(op->o.plan.before,
                   "nodes/node[%s][starts-with(substring('%s', %zu), concat(@id, '.'))]", condition,
                   cib_attribute(mark, "id"), sizeof(MARK_OF_ALL)),
        "name");
}

/* Whether a start is for this service. */
static bool
is_meant(const struct operation *op, const struct service *only, const struct service *s)
{
    return only != nullptr
               ? s == only
               : mark_of(op, s, MARK_OF_ALL) != nullptr && mark_of(op, s, MARK_OF_ONE) == nullptr;
}

/* The cluster has not seen what was done to the data while it was stopped. */
static enum status
require_former_nodes(struct operation *op, const struct service *only)
{
    for (const struct service *s = op->o.services.items;
         s < op->o.services.items + op->o.services.n; s++) {
        const char *away = former_node(op, s, "not(" IS_AVAILABLE ")");

        if (is_meant(op, only, s) && service_is_replicated(s) && away[0] != '\0') {
            return GIVE_UP(
                op,
                "%s was stopped on %s, which is away; run ocf-aws undrain there. To give up any "
                "change that was made to its data since the stop, add --force",
                "%s を停止したノード %s が不在です。そのノードで ocf-aws undrain "
                "を実行してください。停止後にそのデータへ加えた変更を破棄してよい場合は、--force "
                "を指定してください",
                s->name, away);
        }
    }
    return STATUS_OK;
}

/* A missing node may have the newest data. */
static enum status
await_all_nodes(struct operation *op)
{
    for (const struct xml_node *n = nullptr;
         (n = xml_select(op->o.plan.before,
                         "nodes/node[@type='member'][@online='false'][@standby='false']")) !=
         nullptr;) {
        STEP(operation_wait(
            op, TEXT(op, "%s to join; to go on without it, start each service by its name",
                     "%s の参加 (待たない場合は、サービスを名前で指定して起動) ",
                     cib_attribute(n, "name"))));
    }
    return STATUS_OK;
}

/* Remove what `stop` has set. A service that is named is also enabled after pcs or crmsh. */
static enum status
enable(struct operation *op, const struct service *only)
{
    const char *path = "resources" ROLES "[starts-with(@id, '" MARK_OF_ALL "')]";
    struct err e = {};

    if (only != nullptr) {
        path = pool_format("%s" ROLES "[" IS_STOPPED "][starts-with(@id, '%s')]",
                           path_of(add_tops("", only)),
                           mark_of(op, only, MARK) == nullptr ? "" : MARK);
    }
    return operation_expect(op, lease_delete(&op->lease, path, &e), &e);
}

/* Whether a service waits for the operator: a member is disabled, or its region is not active. */
static bool
is_withheld(const struct service *s)
{
    return s->state == SERVICE_DISABLED || s->state == SERVICE_ELSEWHERE;
}

static enum status
await_former_node(struct operation *op, const struct move *m, const struct cib *before)
{
    const struct service *s = nullptr;
    const char *failure = nullptr;

    STEP(operation_service(op, m->service, &s));
    STEP(m->to[0] == '\0' || is_withheld(s) ? STATUS_OK
                                            : move_await_arrival(op, m, before, &failure));
    if (failure != nullptr) {
        operation_tell(op, failure);
    }
    return STATUS_OK;
}

static enum status
await_start(struct operation *op, const struct move *m)
{
    const struct service *s = nullptr;

    STEP(operation_service(op, m->service, &s));
    if (is_withheld(s)) {
        operation_explain(op, s, nullptr);
        return GIVE_UP(op, "%s is not running", "%s は稼働していません", s->name);
    }
    STEP(move_await_running(op, m->service, &s));
    if (m->to[0] != '\0' && strcmp(m->to, s->active) != 0) {
        return GIVE_UP(op, "%s runs on %s instead of %s", "%s は %s で稼働しています (停止前は %s)",
                       s->name, s->active, m->to);
    }
    TELL(op, "%s runs on %s; to see whether it answers, run: ocf-aws check",
         "%s は %s で稼働しています。応答は ocf-aws check で確認してください", s->name, s->active);
    return STATUS_OK;
}

/* The operator asks for a new attempt. A refused start of replicated data needs `rejoin` instead.
 */
static enum status
forget_failed_starts(struct operation *op, const struct service *s)
{
    for (size_t i = 0; i < s->n_members; i++) {
        const char *id = resource_id(s->members[i]);
        const char *const argv[] = {"crm_resource", "--cleanup", "--operation=start",
                                    "--resource",   id,          nullptr};
        struct err e = {};

        if (!resource_is_promotable(s->members[i]) &&
            xml_select(op->o.cib->status, ".//nvpair[@name='fail-count-%s#start_0']", id) !=
                nullptr) {
            STEP(operation_expect(op, cib_ask(argv, operation_limit(op, CIB_LIMIT_MS), nullptr, &e),
                                  &e));
        }
    }
    return STATUS_OK;
}

/* Keep each service that is to start from all nodes but its former one. `ret` ends with a zeroed
 * move. */
static enum status
pin(struct operation *op, const struct service *only, struct move *ret)
{
    struct err e = {};

    for (const struct service *s = op->o.services.items;
         s < op->o.services.items + op->o.services.n; s++) {
        if (only == nullptr && is_withheld(s) && !is_meant(op, nullptr, s)) {
            TELL(op, "%s stays as it is, because stop --all has not stopped it",
                 "%s は stop --all で停止したものではないため、そのままにします", s->name);
        } else if (only == nullptr || s == only) {
            STEP(s->state == SERVICE_RUNNING ? STATUS_OK : forget_failed_starts(op, s));
            /* The host of a companion may have moved meanwhile. */
            *ret = move_make(op, s, s->host != nullptr ? "" : former_node(op, s, IS_AVAILABLE),
                             MOVE_BY_BAN);
            STEP(operation_expect(
                op,
                ret->to[0] == '\0'
                    ? 0
                    : lease_constrain(&op->lease, op->o.cib, ret->constraints, ret->n, &e),
                &e));
            ret++;
        }
    }
    return STATUS_OK;
}

static enum status
start(struct operation *op)
{
    OCF_CIB struct cib before = {};
    const struct service *only = nullptr;
    struct move *moves = nullptr;
    enum status status = STATUS_OK;

    STEP(is_for_all(op) ? local_cluster_start(op) : operation_look(op));
    STEP(is_for_all(op) ? await_all_nodes(op) : STATUS_OK);
    STEP(take_turn(op, &only));
    STEP(is_forced(op) ? STATUS_OK : require_former_nodes(op, only));
    op->was_done = !op->has_changed && are_all(op, only, SERVICE_RUNNING);
    STEP(operation_begin(op, TEXT(op, "starting %s", "%s を起動しています",
                                  only == nullptr
                                      ? terminal_say(op->t, "all services", "すべてのサービス")
                                      : only->name)));
    cib_copy(op->o.cib, &before);
    moves = pool_keep(calloc(op->o.services.n + 1, sizeof(*moves)));
    STEP(pin(op, only, moves));
    STEP(enable(op, only));
    STEP(operation_look(op));
    for (const struct move *m = moves; m->service != nullptr; m++) {
        STEP(await_former_node(op, m, &before));
    }
    operation_end_turn(op);
    for (const struct move *m = moves; m->service != nullptr; m++) {
        status = await_start(op, m) == STATUS_OK ? status : STATUS_CRITICAL;
    }
    return status;
}

static enum status
run(struct terminal *t, const struct call *call, const char *verb,
    enum status (*work)(struct operation *op))
{
    if ((call->argument == nullptr) == (call->option[OPTION_ALL] == nullptr)) {
        return FAIL(t, STATUS_UNKNOWN, "%s needs either a service or --all",
                    "%s には、サービスか --all のどちらか一方を指定してください", verb);
    }
    return operation_run(t, call, verb, work);
}

static enum status
run_stop(struct terminal *t, const struct call *call)
{
    return run(t, call, "stop", stop);
}

static enum status
run_start(struct terminal *t, const struct call *call)
{
    return run(t, call, "start", start);
}

const struct command command_stop = {
    .name = "stop",
    .argument = {"[SERVICE]", "[サービス]"},
    .summary = {"stop a service, with its address and its data",
                "サービスを、アドレスやデータとともに停止する"},
    .options = TAKES(ALL) | TAKES(DRY_RUN) | TAKES(FORCE) | TAKES(TIMEOUT),
    .changes = true,
    .run = run_stop,
};

const struct command command_start = {
    .name = "start",
    .argument = {"[SERVICE]", "[サービス]"},
    .summary = {"start it again, on the node where it was",
                "停止前と同じノードでサービスを起動する"},
    .options = TAKES(ALL) | TAKES(FORCE) | TAKES(TIMEOUT),
    .changes = true,
    .run = run_start,
};
