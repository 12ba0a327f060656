/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "apply/work.h"

#include "apply/facts.h"

const char *
work_read_cluster(struct work *w)
{
    const char *why = nullptr;

    cib_done(&w->s.live);
    return facts_read_cluster(&w->s.live, &why) ? nullptr
                                                : TEXT(w->op, "the cluster cannot be read: %s",
                                                       "クラスターの情報を取得できません: %s", why);
}

enum status
work_begin(struct work *w, struct operation *op, struct definitions all)
{
    w->op = op;
    w->s.t = op->t;
    w->nodes = (struct nodes){{op->t, op->own, .cancel_fd = op->deadline.cancel_fd},
                              .secret_file = op->call->option[OPTION_SECRET]};
    STEP(operation_look(op));
    /* A node that has not joined the others may have an old or empty configuration. */
    if (operation_finding(op, "no-quorum") != nullptr) {
        return GIVE_UP(
            op,
            "%s is not in a cluster with quorum; start the other nodes, and wait until crm_mon -1 "
            "shows them",
            "%s はクォーラムのあるクラスターに参加していません。他のノードを起動し、crm_mon -1 "
            "に表示されるまで待ってください",
            op->own);
    }
    WORK(w, work_read_cluster(w));
    WORK(w, facts_gather(op->t, &w->s.live, all, &w->s.facts));
    return STATUS_OK;
}

enum status
work_take_turn(struct work *w)
{
    struct operation *op = w->op;
    struct list names = {};

    if (op->lease.is_held && lease_merge(&op->lease, "", nullptr) == 0) {
        return STATUS_OK;
    }
    EACH (p, w->s.services) {
        list_add(&names, p->design->name);
    }
    (void)!lease_release(&op->lease, nullptr);
    STEP(operation_look(op));
    return operation_take_turn(op, commas(names));
}

const char *
work_compare(const struct work *w, const struct effects *confirmed)
{
    EACH (line, w->s.effects.lines) {
        bool is_confirmed = false;

        EACH (known, confirmed->lines) {
            is_confirmed = is_confirmed || (is_same(known->service, line->service) &&
                                            is_same(known->text, line->text));
        }
        if (!is_confirmed && !line->is_detail) {
            return TEXT(
                w->op,
                "the cluster has changed since the plan, which lacks: %c %s %s. Run this again",
                "計画の作成後にクラスターが変更され、計画にない変更が必要になりました: %c %s "
                "%s。再実行してください",
                line->sign, line->service, line->text);
        }
    }
    return nullptr;
}

enum status
work_settle(struct work *w)
{
    STEP(operation_look(w->op));
    while (!simulation_is_at_rest(&w->op->o.plan)) {
        STEP(operation_follow(w->op, WORK_FOLLOW_MS));
    }
    return STATUS_OK;
}

enum status
work_write_aws(struct work *w, const char *stage, const char *option)
{
    const char *output = w->op->call->option[OPTION_OUTPUT];
    const char *directory = output != nullptr ? output : ".";

    WORK(w, view_write_aws(&w->s, directory, stage));
    if (!w->s.is_removal && !system_changes_aws(&w->s, true)) {
        return STATUS_OK;
    }
    TELL(
        w->op,
        "To take away at AWS what is no longer needed, have its administrator run: sh %s/aws.sh %s",
        "不要になった AWS の設定を削除するには、AWS の管理者が次を実行してください: sh %s/aws.sh "
        "%s",
        directory, option);
    return STATUS_OK;
}

void
work_done(struct work *w)
{
    courier_done(&w->nodes.courier);
    system_done(&w->s);
}
