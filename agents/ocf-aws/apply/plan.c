/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `ocf-aws plan` shows what `apply` would change. */
#include "apply/facts.h"
#include "apply/nodes.h"
#include "base/json_text.h"
#include "cli/commands.h"
#include "cluster/node_attribute.h"

/* The exit status that says that there are differences. */
constexpr enum status DIFFERS = STATUS_CRITICAL;

static const char *
ask_nodes(struct system *s, const struct call *call)
{
    const bool has_health =
        xml_select(s->live.resources, ".//primitive[@type='instance-health']") != nullptr;
    char own[NODE_ATTRIBUTE_MAX];
    struct nodes n = {{s->t, own, .cancel_fd = -1}, .secret_file = call->option[OPTION_SECRET]};
    struct err e = {};

    if (node_own_name(deadline_in(&clock_system, nullptr, CIB_LIMIT_MS, -1), own, &e) < 0) {
        return pool_format("%s", e.text);
    }
    PASS_PROBLEM(trial_schedule(s));
    const char *doubt = system_changes_aws(s, false) ? nullptr : trial_validate(s, own);

    PASS_PROBLEM(doubt);
    PASS_PROBLEM(nodes_survey(&n, s));
    const char *problem = nodes_check_absent(&n, s);

    /* `apply` adds the resource. */
    PASS_PROBLEM(has_health ? problem : nullptr);
    problem = nodes_look(&n, s);
    courier_done(&n.courier);
    return problem;
}

static const char *
write_files(struct system *s, const char *output)
{
    const char *directory = output != nullptr ? output : ".";
    const bool needs_aws = system_changes_aws(s, false);

    if (needs_aws || output != nullptr) {
        PASS_PROBLEM(view_write_aws(s, directory, "planned"));
    }
    if (!s->facts.is_live || output != nullptr) {
        PASS_PROBLEM(view_write_sheets(s, directory));
        SAY(s->t, "%s/sheet.md has each value with its reason.\n",
            "設定値と設定理由は %s/sheet.ja.md にあります。\n", directory);
    }
    if (needs_aws) {
        SAY(s->t,
            "AWS must change first. Unless that is done, have its administrator run: sh "
            "%s/aws.sh\n",
            "先に AWS の変更が必要です。未実施なら、AWS の管理者が次を実行してください: sh "
            "%s/aws.sh\n",
            directory);
    }
    if (system_changes_aws(s, true)) {
        SAY(s->t, "Afterwards, aws.sh --revoke takes away what is no longer needed.\n",
            "apply の後に aws.sh --revoke を実行すると、不要になった設定を削除できます。\n");
    }
    return nullptr;
}

static enum status
plan(struct terminal *t, const struct call *call)
{
    OCF_SYSTEM struct system s = {.t = t};
    struct definitions all = {};
    const char *why = nullptr;
    const char *problem = system_read_files(t, call->arguments, &all);

    if (problem != nullptr) {
        return command_fail(t, STATUS_UNKNOWN, "%s", problem);
    }
    const bool has_cluster = facts_read_cluster(&s.live, &why);

    problem = facts_gather(t, has_cluster ? &s.live : nullptr, all, &s.facts);
    if (!has_cluster) {
        blueprint_empty_cib(s.facts.numbers, &s.live);
        SAY(t, "No cluster answers here, so only the file is checked (%s).\n",
            "このマシンではクラスターが応答しないため、ファイルだけを検査します (%s)。\n", why);
    }
    problem = problem != nullptr ? problem : system_plan(&s, all);
    if (problem != nullptr) {
        return command_fail(t, STATUS_WARNING, "%s", problem);
    }
    const char *refusal = has_cluster ? ask_nodes(&s, call) : nullptr;

    if (refusal == nullptr || s.effects.lines.n > 0) {
        view_plan(&s, call->option[OPTION_VERBOSE] != nullptr);
    }
    if (s.facts.nodes.n == 0) {
        SAY(t, "For aws.sh and the parameter sheet, give nodes and region below \"cluster:\".\n",
            "aws.sh とパラメーターシートを作成するには、\"cluster:\" の下に nodes と region "
            "を指定してください。\n");
    } else if ((problem = write_files(&s, call->option[OPTION_OUTPUT])) != nullptr) {
        return command_fail(t, STATUS_UNKNOWN, "%s", problem);
    }
    if (refusal != nullptr) {
        return command_fail(t, STATUS_WARNING, "%s", refusal);
    }
    return s.effects.lines.n > 0 ? DIFFERS : STATUS_OK;
}

static enum status
run(struct terminal *t, const struct call *call)
{
    const enum status status = plan(t, call);

    t->outcome.result = status == STATUS_OK ? "same" : status == DIFFERS ? "differs" : nullptr;
    pool_done();
    return status;
}

const struct command command_plan = {
    .name = "plan",
    .argument = {"FILE...", "ファイル..."},
    .summary = {"show what apply would change, and write aws.sh",
                "apply による変更内容を表示し、aws.sh を作成する"},
    .options = TAKES(VERBOSE) | TAKES(OUTPUT) | TAKES(SECRET),
    .statuses = {"0 no differences, 2 differences, 1 refused, 3 wrong call or file.",
                 "0 差分なし、2 差分あり、1 拒否、3 呼び出しまたはファイルの誤り"},
    .changes = true,
    .run = run};
