/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `ocf-aws is-active`: tell a script of any user whether a service runs on this node. */
#include "cli/commands.h"
#include "cluster/activity.h"

/* A script may run each minute on each node, and cron would mail each line. */
static enum status
run(struct terminal *t, const struct call *call)
{
    static const char *const texts[][2] = {
        [ACTIVITY_HERE] = {"runs on this node", "このノードで稼働しています"},
        [ACTIVITY_NOT_HERE] = {"does not run on this node", "このノードでは稼働していません"},
        [ACTIVITY_NO_LIST] =
            {"unknown, because instance-health has not yet listed the services on this node",
             "このノードで instance-health がまだサービスの一覧を作成していないため、不明です"},
        [ACTIVITY_NO_SERVICE] =
            {"no such service; ocf-aws status shows the names",
             "この名前のサービスはありません。名前は ocf-aws status で確認できます"},
        [ACTIVITY_NO_AGENT] =
            {"unknown, because no agent of ocf-aws runs it or an address of it",
             "サービスにもアドレスにも ocf-aws のエージェントを使っていないため、不明です"},
        [ACTIVITY_NOT_WATCHED] = {"unknown until Pacemaker monitors it on this node",
                                  "このノードで Pacemaker が監視するまで、不明です"}};
    const enum activity answer = activity_of(call->argument);

    if (call->option[OPTION_VERBOSE] != nullptr) {
        BUF_CAT(&t->text, call->argument, ": ", texts[answer][t->language], "\n");
    }
    if (answer == ACTIVITY_HERE) {
        return STATUS_OK;
    }
    return answer == ACTIVITY_NOT_HERE ? STATUS_WARNING : STATUS_UNKNOWN;
}

const struct command command_is_active = {
    .name = "is-active",
    .argument = {"SERVICE", "サービス"},
    .summary = {"for scripts of any user: exit with 0 if the service runs on this node",
                "このノードでサービスが稼働中なら 0 で終了する (一般ユーザーのスクリプト用)"},
    .run = run,
};
