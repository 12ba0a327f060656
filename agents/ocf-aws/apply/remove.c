/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `ocf-aws remove` takes a service out of the cluster. Its data stays. */
#include "apply/work.h"
#include "cli/commands.h"
#include "cluster/resources.h"

/* Pacemaker would stop deleted resources in any order, such as a disk before its database. */
static enum status
stop_resources(struct work *w, struct list ids)
{
    OCF_CIB struct cib stopped = {};

    WORK(w, work_read_cluster(w));
    cib_copy(&w->s.live, &stopped);
    change_stop(ids, &stopped);
    /* Afterwards no node is active, so the record of the last one comes now. */
    const char *name = record_name(w->op->call->argument, RECORD_LEFT_NODE);

    change_record(&stopped, name,
                  record_get(&w->s.result, w->op->call->argument, RECORD_LEFT_NODE));
    WORK(w, trial_commit(w->op->t, &w->s.live, &stopped));
    STEP(work_settle(w));
    EACH (id, ids) {
        /* The marker for the quorum device may serve another service. */
        if (!is_same(*id, MARKER) &&
            simulation_instance(w->op->o.plan.before, *id, false, nullptr) != nullptr) {
            return GIVE_UP(
                w->op, "%s has not stopped, so nothing is deleted; see: crm_mon -1",
                "%s が停止していないため、何も削除していません。crm_mon -1 を確認してください",
                *id);
        }
    }
    return STATUS_OK;
}

/* `ocf-aws start` undoes an interrupted stop, but knows nothing of plain clones, such as the check
 * of a volume. So these stop last. */
static enum status
stop_service(struct work *w)
{
    struct list own = {};

    EACH (id, w->s.effects.removed) {
        const struct xml_node *clone =
            xml_select(resource_find(&w->s.live, *id), "ancestor-or-self::clone");

        list_add(&own, clone == nullptr || resource_is_promotable(clone) ? *id : "");
    }
    STEP(stop_resources(w, own));
    return own.n == w->s.effects.removed.n ? STATUS_OK : stop_resources(w, w->s.effects.removed);
}

/* A later service of this name must not find the ticket granted. */
static enum status
forget_ticket(struct work *w, const struct design *d)
{
    const char *const argv[] = {"crm_ticket", "--ticket", d->ticket_name,
                                "--cleanup",  "--force",  nullptr};
    struct err e = {};

    if (xml_select(w->s.live.status, "tickets/*[@id='%s']", d->ticket_name) == nullptr ||
        xml_select(w->s.result.root, "constraints/rsc_ticket[@ticket='%s']", d->ticket_name) !=
            nullptr) {
        return STATUS_OK;
    }
    return operation_expect(w->op, cib_ask(argv, w->op->deadline, nullptr, &e), &e);
}

/* The stop may have added constraints, as DRBD does, so the removal is planned anew. */
static enum status
delete_resources(struct work *w, const char *name)
{
    const struct system confirmed = w->s;

    WORK(w, work_read_cluster(w));
    w->s.services.items = nullptr;
    WORK(w, system_plan_removal(&w->s, name));
    w->s.services = confirmed.services;
    STEP(forget_ticket(w, w->s.services.items[0].design));
    WORK(w, trial_commit(w->op->t, &w->s.live, &w->s.result));
    return STATUS_OK;
}

static enum status
forget_service(struct work *w, const char *name)
{
    if (w->nodes.absent.n > 0) {
        TELL(w->op, "To undo the preparation on %s too, run this again when that is possible.",
             "%s での準備も元に戻すには、そのノードが使えるようになってから再実行してください。",
             words(map_keys(w->nodes.absent)));
        return STATUS_OK;
    }
    WORK(w, work_read_cluster(w));
    cib_done(&w->s.result);
    cib_copy(&w->s.live, &w->s.result);
    system_forget(&w->s, name);
    WORK(w, trial_commit(w->op->t, &w->s.live, &w->s.result));
    return STATUS_OK;
}

static enum status
remove_service(struct operation *op)
{
    const char *name = op->call->argument;
    const char *problem = definition_check_name(op->t, name);
    OCF_WORK struct work w = {};

    if (problem != nullptr) {
        return command_fail(op->t, STATUS_UNKNOWN, "%s", problem);
    }
    STEP(work_begin(&w, op, (struct definitions){}));
    WORK(&w, system_plan_removal(&w.s, name));
    if (w.s.services.n == 0) {
        return FAIL(op->t, STATUS_UNKNOWN,
                    "\"%s\" is no service that a file describes; see: ocf-aws export",
                    "\"%s\" は、ファイルで記述できるサービスではありません。ocf-aws export "
                    "で確認してください",
                    name);
    }
    WORK(&w, trial_schedule(&w.s));
    WORK(&w, nodes_survey(&w.nodes, &w.s));
    WORK(&w, nodes_check_absent(&w.nodes, &w.s));
    WORK(&w, nodes_look(&w.nodes, &w.s));
    view_plan(&w.s, op->call->option[OPTION_VERBOSE] != nullptr);
    if (op->is_dry_run) {
        return STATUS_OK;
    }
    STEP(operation_ask_consent(op));
    STEP(work_take_turn(&w));
    WORK(&w, work_read_cluster(&w));
    const struct system confirmed = w.s;

    /* The service may have moved while the command has asked. */
    w.s.services.items = nullptr;
    WORK(&w, system_plan_removal(&w.s, name));
    w.s.services = confirmed.services;
    STEP(operation_begin(op, TEXT(op, "stopping %s", "%s を停止しています", name)));
    STEP(stop_service(&w));
    STEP(delete_resources(&w, name));
    WORK(&w, nodes_act(&w.nodes, &w.s, "node"));
    STEP(work_write_aws(&w, "removed", "--remove"));
    STEP(forget_service(&w, name));
    TELL(op,
         "%s is removed, and its data stays. Take it out of its file, or the next apply brings it "
         "back.",
         "%s を削除しました。データは残っています。次の apply "
         "で再作成されないよう、ファイルからも削除してください。",
         name);
    return STATUS_OK;
}

static enum status
run(struct terminal *t, const struct call *call)
{
    return operation_run(t, call, "remove", remove_service);
}

const struct command command_remove = {
    .name = "remove",
    .argument = {"SERVICE", "サービス"},
    .summary = {"stop a service, and take it out of the cluster; its data stays",
                "サービスを停止してクラスターから削除する (データは残る)"},
    .options = TAKES(VERBOSE) | TAKES(YES) | TAKES(DRY_RUN) | TAKES(TIMEOUT) | TAKES(OUTPUT),
    .changes = true,
    .run = run};
