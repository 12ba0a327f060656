/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "cli/help.h"

constexpr int HELP_COLUMN = 24;

void
help_list_commands(const struct command *const commands[], unsigned wanted, struct buf *ret)
{
    for (const struct command *const *c = commands; *c != nullptr; c++) {
        if ((*c)->summary[0] != nullptr && (command_options(*c) & wanted) == wanted) {
            BUF_CAT(ret, ret->len == 0 ? "" : ", ", (*c)->name);
        }
    }
}

static void
add_command(struct terminal *t, const struct command *c)
{
    OCF_BUF struct buf usage = BUF_INIT(FINDING_TEXT_MAX);

    BUF_CAT(&usage, "  ", c->name, " ", c->argument[t->language]);
    terminal_add(t, SEVERITY_NOTE, buf_str(&usage), HELP_COLUMN);
    BUF_CAT(&t->text, c->summary[t->language], "\n");
}

static void
add_option(struct terminal *t, const struct option_row *o, const char *users)
{
    OCF_BUF struct buf usage = BUF_INIT(FINDING_TEXT_MAX);

    buf_addf(&usage, "  %3s --%s%s", o->letter, o->name, o->value);
    terminal_add(t, SEVERITY_NOTE, buf_str(&usage), HELP_COLUMN);
    BUF_CAT(&t->text, users, users[0] != '\0' ? ": " : "", o->summary[t->language], "\n");
}

void
help_for_all(struct terminal *t, const struct command *const commands[])
{
    static const struct command setup = {
        .name = "setup",
        .summary = {"write the file of a service; see: ocf-aws setup --help",
                    "サービスのファイルを作成する (ocf-aws setup --help)"}};
    static const struct command watchdog = {
        .name = "watchdog",
        .summary = {"set up sbd on this node, or show its timeouts",
                    "このノードの sbd を設定する、またはそのタイムアウトを表示する"}};

    SAY(t,
        "Usage: ocf-aws COMMAND [OPTION]...\n"
        "Shows whether clients are served, and whether a failover would work now.\n\n",
        "使い方: ocf-aws コマンド [オプション]...\n"
        "クライアントがサービスを利用できるか、今フェイルオーバーが成功するかを表示します。\n\n");
    add_command(t, &setup);
    add_command(t, &watchdog);
    for (const struct command *const *c = commands; *c != nullptr; c++) {
        if ((*c)->summary[0] != nullptr) {
            add_command(t, *c);
        }
    }
    buf_adds(&t->text, "\n");
    for (unsigned id = 0; id < N_OPTIONS; id++) {
        OCF_BUF struct buf users = BUF_INIT(FINDING_TEXT_MAX);

        help_list_commands(commands, 1U << id, &users);
        if (users.len > 0 || (COMMON_OPTIONS & (1U << id)) != 0) {
            add_option(t, &option_rows[id], buf_str(&users));
        }
    }
    SAY(t,
        "\nExit status: 0 all well, 1 warning, 2 critical, 3 unknown.\n"
        "Of a change: 0 done, 1 refused, 2 begun but not complete, 3 wrong call.\n"
        "For the help of one command, run: ocf-aws COMMAND --help\n",
        "\n終了コード: 0 正常、1 警告、2 異常、3 不明\n"
        "変更コマンドでは: 0 完了、1 拒否、2 着手したが未完了、3 呼び出しの誤り\n"
        "各コマンドの説明: ocf-aws コマンド --help\n");
}

void
help_for(struct terminal *t, const struct command *c)
{
    const char *argument = c->argument[t->language];

    SAY(t, "Usage: ocf-aws %s%s%s [OPTION]...\n", "使い方: ocf-aws %s%s%s [オプション]...\n",
        c->name, argument == nullptr ? "" : " ", argument == nullptr ? "" : argument);
    BUF_CAT(&t->text, "  ", c->summary[t->language], "\n\n");
    for (unsigned id = 0; id < N_OPTIONS; id++) {
        if (((command_options(c) | TAKES(HELP)) & (1U << id)) != 0) {
            add_option(t, &option_rows[id], "");
        }
    }
    if (c->statuses[0] != nullptr) {
        SAY(t, "\nExit status: %s\n", "\n終了コード: %s\n", c->statuses[t->language]);
    } else if (c->changes) {
        SAY(t, "\nExit status: 0 done, 1 refused, 2 begun but not complete, 3 wrong call.\n",
            "\n終了コード: 0 完了、1 拒否、2 着手したが未完了、3 呼び出しの誤り\n");
    } else if ((c->options & TAKES(BRIEF)) != 0) {
        SAY(t, "\nExit status: 0 all well, 1 warning, 2 critical, 3 unknown.\n",
            "\n終了コード: 0 正常、1 警告、2 異常、3 不明\n");
    }
}
