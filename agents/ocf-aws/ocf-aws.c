/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The operator's command: are clients served, and would a failover work now?
 *
 * This file reads the command line. docs/develop/architecture.md says what each folder does.
 */
#include "base/process.h"
#include "base/version.h"
#include "check/senders.h"
#include "cli/commands.h"
#include "setup/setup.h"

#include <errno.h>
#include <getopt.h>
#include <stdio.h>

constexpr int HELP_COLUMN = 24;

/* Every command accepts these. */
#define COMMON_OPTIONS (TAKES(VERBOSE) | TAKES(HELP) | TAKES(VERSION))

#define ROW_OF(name) &command_##name,
static const struct command *const commands[] = {EACH_COMMAND(ROW_OF)};

static const struct {
    const char *name;
    const char *letter;
    const char *value;
    const char *summary[2];
} options[N_OPTIONS] = {
    [OPTION_VERBOSE] = {"verbose",
                        "-v,",
                        "",
                        {"also each route and record, or what has passed",
                         "ルートやレコード、正常な項目も表示する"}},
    [OPTION_BRIEF] = {"brief",
                      "",
                      "",
                      {"only a line for each problem", "問題だけを 1 件につき 1 行で表示する"}},
    [OPTION_JSON] = {"json", "", "", {"for programs", "JSON で出力する"}},
    [OPTION_PROMETHEUS] = {"prometheus",
                           "",
                           "",
                           {"for the text files of the node exporter",
                            "node exporter のテキストファイル形式で出力する"}},
    [OPTION_FROM] = {"from",
                     "",
                     "=FILE",
                     {"show the cluster of a report",
                      "report の出力からクラスターの状態を表示する"}},
    [OPTION_REPAIRED] = {"repaired",
                         "",
                         "",
                         {"failed starts would succeed now, so forget them",
                          "修復済みとして、起動失敗の記録を消す"}},
    [OPTION_SCRIPT_OUTPUT] = {"script-output",
                              "",
                              "",
                              {"also what your scripts have printed, which may be secret",
                               "スクリプトの出力も含める (機密情報に注意)"}},
    [OPTION_TO] = {"to", "", "=NODE", {"the node that is to take over", "切り替え先のノード"}},
    [OPTION_ALL] = {"all",
                    "",
                    "",
                    {"all services, for a shutdown",
                     "すべてのサービスを対象にする (全体の停止用)"}},
    [OPTION_DRY_RUN] = {"dry-run",
                        "",
                        "",
                        {"check and show the steps; change nothing",
                         "確認して手順を表示するだけで、何も変更しない"}},
    [OPTION_TIMEOUT] = {"timeout",
                        "",
                        "=TIME",
                        {"how long to wait, such as 90s; default 30min",
                         "待ち時間の上限 (例: 90s、既定は 30min)"}},
    [OPTION_FORCE] = {"force",
                      "",
                      "",
                      {"accept the risk that a refusal has named",
                       "拒否の際に示されたリスクを受け入れる"}},
    [OPTION_YES] = {"yes",
                    "",
                    "",
                    {"do not ask before data is erased, lost or converted",
                     "データの消去、放棄、変換の前に確認しない"}},
    [OPTION_SECRET] = {"secret",
                       "",
                       "=FILE",
                       {"give the disk the shared secret in this file",
                        "このファイルの共有シークレットをディスクに設定する"}},
    [OPTION_TEST] = {"test", "", "", {"send a test message", "テストメッセージを送信する"}},
    [OPTION_HELP] = {"help", "-h,", "", {"this text", "この説明を表示する"}},
    [OPTION_VERSION] = {"version", "", "", {"the version of ocf-aws", "バージョンを表示する"}},
};

/* List the commands for operators that take all of some options. */
static void
list_commands(unsigned wanted, struct buf *ret)
{
    for (size_t i = 0; i < ARRAY_LEN(commands); i++) {
        if (commands[i]->summary[0] != nullptr && (commands[i]->options & wanted) == wanted) {
            BUF_CAT(ret, ret->len == 0 ? "" : ", ", commands[i]->name);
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
add_option(struct terminal *t, unsigned id)
{
    OCF_BUF struct buf usage = BUF_INIT(FINDING_TEXT_MAX);
    OCF_BUF struct buf users = BUF_INIT(FINDING_TEXT_MAX);

    list_commands(1U << id, &users);
    if (users.len > 0 || (COMMON_OPTIONS & (1U << id)) != 0) {
        buf_addf(&usage, "  %3s --%s%s", options[id].letter, options[id].name, options[id].value);
        terminal_add(t, SEVERITY_NOTE, buf_str(&usage), HELP_COLUMN);
        BUF_CAT(&t->text, buf_str(&users), users.len > 0 ? ": " : "",
                options[id].summary[t->language], "\n");
    }
}

static void
add_help(struct terminal *t)
{
    static const struct command setup = {
        .name = "setup",
        .summary = {"write the scripts that protect a service; see: ocf-aws setup --help",
                    "サービスを保護するスクリプトを作成する (ocf-aws setup --help)"}};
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
    for (size_t i = 0; i < ARRAY_LEN(commands); i++) {
        if (commands[i]->summary[0] != nullptr) {
            add_command(t, commands[i]);
        }
    }
    buf_adds(&t->text, "\n");
    for (unsigned id = 0; id < N_OPTIONS; id++) {
        add_option(t, id);
    }
    SAY(t,
        "\nExit status: 0 all well, 1 warning, 2 critical, 3 unknown.\n"
        "Of a change: 0 done, 1 refused, 2 begun but not complete, 3 wrong call.\n",
        "\n終了コード: 0 正常、1 警告、2 異常、3 不明\n"
        "変更コマンドでは: 0 完了、1 拒否、2 着手したが未完了、3 呼び出しの誤り\n");
}

static enum status
read_options(struct terminal *t, int argc, char **argv, struct call *ret)
{
    /* Released versions accept --f for --from. */
    struct option known[N_OPTIONS + 2] = {
        [N_OPTIONS] = {"f", required_argument, nullptr, OPTION_FROM}};
    unsigned n_views = 0;

    for (int id = 0; id < N_OPTIONS; id++) {
        known[id] = (struct option){options[id].name, options[id].value[0] != '\0', nullptr, id};
    }
    for (int id = 0; (id = getopt_long(argc, argv, "vh", known, nullptr)) != -1;) {
        id = id == 'v' ? OPTION_VERBOSE : id;
        id = id == 'h' ? OPTION_HELP : id;
        if (id >= N_OPTIONS) { /* getopt_long() has named the option */
            return FAIL(t, STATUS_UNKNOWN, "see: ocf-aws --help",
                        "ocf-aws --help を参照してください");
        }
        ret->option[id] = optarg == nullptr ? "" : optarg;
        n_views += id == OPTION_BRIEF || id == OPTION_JSON || id == OPTION_PROMETHEUS;
    }
    if (n_views > 1) {
        return FAIL(t, STATUS_UNKNOWN, "give only one of --brief, --json and --prometheus",
                    "--brief、--json、--prometheus は、どれか 1 つだけを指定してください");
    }
    return STATUS_OK;
}

static const struct command *
find_command(struct terminal *t, const char *name)
{
    OCF_BUF struct buf names = BUF_INIT(FINDING_TEXT_MAX);

    for (size_t i = 0; i < ARRAY_LEN(commands); i++) {
        if (strcmp(name, commands[i]->name) == 0) {
            return commands[i];
        }
    }
    list_commands(0, &names);
    (void)FAIL(t, STATUS_UNKNOWN, "\"%s\" is no command; allowed are setup, %s",
               "\"%s\" というコマンドはありません。指定できるコマンド: setup, %s", name,
               buf_str(&names));
    return nullptr;
}

/* `words` are those after the name of the command, and end with nullptr. */
static enum status
run_command(struct terminal *t, const struct command *c, char **words, struct call *call)
{
    call->argument = c->argument[0] == nullptr ? nullptr : words[0];
    words += call->argument != nullptr;
    if (words[0] != nullptr) {
        return FAIL(t, STATUS_UNKNOWN, "\"%s\" is one argument too many; see: ocf-aws --help",
                    "余分な引数 \"%s\" があります。ocf-aws --help を参照してください", words[0]);
    }
    if (call->argument == nullptr && c->argument[0] != nullptr && c->argument[0][0] != '[') {
        return FAIL(t, STATUS_UNKNOWN, "%s needs the argument %s; see: ocf-aws --help",
                    "%s には%sの指定が必要です。ocf-aws --help を参照してください", c->name,
                    c->argument[t->language]);
    }
    for (unsigned id = 0; id < N_OPTIONS; id++) {
        if (call->option[id] != nullptr && ((c->options | COMMON_OPTIONS) & (1U << id)) == 0) {
            return FAIL(t, STATUS_UNKNOWN,
                        "%s does not have such an option: --%s; see: ocf-aws --help",
                        "%s には --%s を指定できません。ocf-aws --help を参照してください", c->name,
                        options[id].name);
        }
    }
    return c->run(t, call);
}

/* cron and monitoring agents have a PATH without the directory of Pacemaker's tools. */
static void
extend_path(void)
{
    const char *path = getenv("PATH");
    OCF_BUF struct buf text = BUF_INIT(CIB_OUTPUT_MAX);

    BUF_CAT(&text, path == nullptr || path[0] == '\0' ? "/usr/bin:/bin" : path, ":/usr/sbin:/sbin");
    (void)setenv("PATH", buf_str(&text), 1);
}

static enum status
run_with_parts(struct terminal *t,
               const char *(*command)(struct terminal *, struct parts *, const char *const *),
               char **arguments)
{
    OCF_PARTS struct parts p = {};
    const char *problem = nullptr;

    parts_open(&p, t->language);
    problem = command(t, &p, (const char *const *)arguments);
    return problem == nullptr ? STATUS_OK : command_fail(t, STATUS_UNKNOWN, "%s", problem);
}

static enum status
run(struct terminal *t, int argc, char **argv)
{
    const struct command *c = &command_status;
    struct call call = {};

    if (argc > 1 && strcmp(argv[1], "setup") == 0) {
        return run_with_parts(t, setup_run, argv + 2);
    }
    if (argc > 1 && strcmp(argv[1], "setup-compare") == 0) {
        return run_with_parts(t, setup_compare, argv + 2);
    }
    if (argc > 1 && strcmp(argv[1], "watchdog") == 0) {
        (void)execv(parts_find_program("watchdog"), argv + 1);
        return FAIL(t, STATUS_UNKNOWN, "cannot run %s: %s", "%s を実行できません: %s", argv[1],
                    strerror(errno));
    }
    if (read_options(t, argc, argv, &call) != STATUS_OK) {
        return STATUS_UNKNOWN;
    }
    if (call.option[OPTION_HELP] != nullptr ||
        (optind < argc && strcmp(argv[optind], "help") == 0)) {
        add_help(t);
        return STATUS_OK;
    }
    if (call.option[OPTION_VERSION] != nullptr) {
        BUF_CAT(&t->text, version_text, "\n");
        return STATUS_OK;
    }
    if (optind < argc) {
        c = find_command(t, argv[optind++]);
    }
    return c == nullptr ? STATUS_UNKNOWN : run_command(t, c, argv + optind, &call);
}

int
main(int argc, char **argv)
{
    struct terminal t = terminal_open();
    enum status status = STATUS_OK;

    no_memory_exits_with(STATUS_UNKNOWN);
    if (argc > 1 && strcmp(argv[1], NOTIFY_JOB_COMMAND) == 0) {
        process_forbid_dumps();
    } else {
        process_protect_secrets();
    }
    extend_path();
    status = run(&t, argc, argv);
    if (!terminal_flush(&t)) {
        status =
            FAIL(&t, STATUS_UNKNOWN, "cannot print: %s", "出力できません: %s", strerror(errno));
    }
    return (int)status;
}
