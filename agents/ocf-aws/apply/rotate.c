/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `ocf-aws rotate` replaces the generated secrets of a service while it serves. */
#include "apply/recall.h"
#include "apply/work.h"
#include "cli/commands.h"
#include "cluster/resources.h"

/* The active node comes first, because it has the original of each secret. */
static void
plan_visits(struct planned *p, const char *active)
{
    struct list names = list_of(active);

    list_add_all(&names, map_keys(p->design->nodes));
    EACH (name, names) {
        APPEND(p->visits, ((struct visit){"rotate", .node = *name}));
    }
}

/* The password of two regions is made in the active one, and the operator brings it to the other.
 */
static const char *
choose_secrets(const struct work *w, struct planned *p, bool is_passive)
{
    EACH (name, p->design->secrets) {
        const char *secret = is_passive ? "" : letter_random();

        if (is_passive) {
            PASS_PROBLEM(nodes_read_secret(&w->nodes, p->design, &secret));
        }
        map_set(&p->secrets, *name, secret);
    }
    return nullptr;
}

static enum status
rotate(struct operation *op)
{
    const char *name = op->call->argument;
    OCF_WORK struct work w = {};
    struct planned p = {};

    STEP(work_begin(&w, op, (struct definitions){}));
    cib_copy(&w.s.live, &w.s.result);
    if (kind_read(KIND_NAME, name) != nullptr) {
        WORK(&w, recall_named(&(struct scene){op->t, &w.s.facts, &w.s.live}, name, &p.old));
    }
    if (p.old == nullptr || p.old->secrets.n == 0) {
        return FAIL(op->t, STATUS_UNKNOWN,
                    "\"%s\" is no service with a generated secret; allowed is one with a disk or "
                    "with replication",
                    "\"%s\" "
                    "は、生成されたシークレットを持つサービスではありません。ミラーディスクまたはレ"
                    "プリケーションを使うサービスを指定してください",
                    name);
    }
    p.design = p.old;
    const char *active =
        pool_format("%s", resource_active_node(w.s.live.status, p.old->data_resource, true));
    const bool has_regions = p.old->v.remote_nodes.n > 0;

    if (!is_set(active) && !has_regions) {
        return GIVE_UP(op, "%s has no active node; see: ocf-aws status",
                       "%s には稼働系ノードがありません。ocf-aws status を確認してください", name);
    }
    WORK(&w, choose_secrets(&w, &p, !is_set(active)));
    WORK(&w, nodes_survey(&w.nodes, &w.s));
    if (w.nodes.absent.n > 0) {
        return GIVE_UP(op, "%s would keep the old secret, because %s",
                       "%s のシークレットを変更できません: %s", w.nodes.absent.items[0].key,
                       w.nodes.absent.items[0].value);
    }
    plan_visits(&p, active);
    APPEND(w.s.services, p);
    WORK(&w, nodes_look_with(&w.nodes, &w.s, "rotate"));
    view_plan(&w.s, false);
    if (op->is_dry_run) {
        return STATUS_OK;
    }
    STEP(operation_ask_consent(op));
    op->subject = name;
    STEP(operation_begin(
        op, TEXT(op, "replacing the secrets of %s", "%s のシークレットを変更しています", name)));
    const char *problem = nodes_act(&w.nodes, &w.s, "rotate");

    if (problem != nullptr) {
        return GIVE_UP(
            op,
            "%s\nThe nodes may have different secrets now; remove the cause, and run this again",
            "%s\nノード間でシークレットが異なっている可能性があります。原因を取り除いて再実行してく"
            "ださい",
            problem);
    }
    if (has_regions && is_set(active)) {
        TELL(op,
             "The other region cannot connect again until it has the password. Copy "
             "/etc/ocf-aws/postgresql.password to one of its nodes now, and run there: ocf-aws "
             "rotate %s --secret=FILE",
             "もう一方のリージョンは、新しいパスワードを設定するまで再接続できません。すぐに "
             "/etc/ocf-aws/postgresql.password をそのノードにコピーし、次を実行してください: "
             "ocf-aws rotate %s --secret=FILE",
             name);
    }
    return STATUS_OK;
}

static enum status
run(struct terminal *t, const struct call *call)
{
    return operation_run(t, call, "rotate", rotate);
}

const struct command command_rotate = {
    .name = "rotate",
    .argument = {"SERVICE", "サービス"},
    .summary = {"replace the generated secrets of a service while it serves",
                "サービスを止めずに、生成されたシークレットを変更する"},
    .options = TAKES(YES) | TAKES(DRY_RUN) | TAKES(SECRET),
    .changes = true,
    .run = run};
