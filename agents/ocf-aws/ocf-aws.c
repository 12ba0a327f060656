/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The operator's command: are clients served, and would a failover work now?
 *
 *   request.c   asks all nodes to check themselves
 *   *_view.c    show the overview that common/check has made
 *   terminal.c  language and colour
 *   translation.c  shows the English messages of the agents in Japanese, by ja.po
 *   masking.c   removes the secrets (secrets.c) from a report
 *   setup*.c    `ocf-aws setup`, which combines the parts (parts.c) to a plan (plan*.c)
 *   change*.c   what cluster.sh changes in the CIB
 */
#include "base/process.h"
#include "base/version.h"
#include "request.h"
#include "setup.h"
#include "translation.h"
#include "views.h"

#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <stdio.h>

#define STATUS_MS 30000
#define CHECK_MS  240000

enum command { COMMAND_STATUS, COMMAND_CHECK, COMMAND_EXPLAIN, COMMAND_REPORT, N_COMMANDS };

static const char *const commands[N_COMMANDS] = {"status", "check", "explain", "report"};

struct options {
    enum command command;
    const char *argument; /* the service, or the id of a finding; NULL if there is none */
    const char *from;
    void (*view)(struct terminal *t, const struct overview *o); /* NULL for the usual one */
    bool is_verbose;
    bool is_repaired;
    bool wants_help;
    bool wants_version;
};

static void
add_help(struct terminal *t)
{
    buf_adds(
        &t->text,
        terminal_say(
            t,
            "Usage: ocf-aws COMMAND [OPTION]...\n"
            "Shows whether clients are served, and whether a failover would work now.\n\n"
            "  setup             write the scripts that protect a service; see: ocf-aws setup "
            "--help\n"
            "  status [SERVICE]  the services and their problems, as last checked; calls no AWS "
            "service\n"
            "  check [SERVICE]   run all checks now, on all nodes\n"
            "  explain [ID]      the cause and the remedy of a finding, or a list of all\n"
            "  report            what a supporter needs, without secrets\n\n"
            "  -v, --verbose     status: each route and record; check: also what has passed\n"
            "      --brief       status, check: only a line for each problem\n"
            "      --json        status, check: for programs\n"
            "      --prometheus  status, check: for the text files of the node exporter\n"
            "      --from=FILE   status: show the cluster of a report\n"
            "      --repaired    check: failed starts would succeed now, so forget them\n"
            "  -h, --help\n"
            "      --version\n\n"
            "Exit status: 0 all well, 1 warning, 2 critical, 3 unknown.\n",
            "使い方: ocf-aws コマンド [オプション]...\n"
            "クライアントがサービスを利用できるか、今フェイルオーバーが成功するかを表示します。\n\n"
            "  setup             サービスを保護するスクリプトを作成する (ocf-aws setup --help)\n"
            "  status [サービス] 最後の確認結果でサービスと問題を表示する (AWS は呼び出さない)\n"
            "  check [サービス]  すべてのノードで、すべての確認を今すぐ実行する\n"
            "  explain [ID]      検出項目の原因と対処を表示する (ID を省略すると一覧)\n"
            "  report            サポートに必要な情報を、機密情報を除いて出力する\n\n"
            "  -v, --verbose     status: ルートやレコードも表示する。check: 正常な項目も表示する\n"
            "      --brief       status, check: 問題だけを 1 件につき 1 行で表示する\n"
            "      --json        status, check: JSON で出力する\n"
            "      --prometheus  status, check: node exporter のテキストファイル形式で出力する\n"
            "      --from=FILE   status: report の出力からクラスターの状態を表示する\n"
            "      --repaired    check: 修復済みとして、起動失敗の記録を消す\n"
            "  -h, --help\n"
            "      --version\n\n"
            "終了コード: 0 正常、1 警告、2 異常、3 不明\n"));
}

/* Print an error. Returns the exit code. */
static enum status refuse(const char *format, ...) OCF_PRINTF(1, 2);

static enum status
refuse(const char *format, ...)
{
    va_list args;

    va_start(args, format);
    (void)fputs("ocf-aws: ", stderr);
    (void)vfprintf(stderr, format, args);
    (void)fputs("\n", stderr);
    va_end(args);
    return STATUS_UNKNOWN;
}

static enum status
read_options(const struct terminal *t, int argc, char **argv, struct options *o)
{
    static const struct option known[] = {{"verbose", no_argument, NULL, 'v'},
                                          {"brief", no_argument, NULL, 'b'},
                                          {"json", no_argument, NULL, 'j'},
                                          {"prometheus", no_argument, NULL, 'p'},
                                          {"from", required_argument, NULL, 'f'},
                                          {"repaired", no_argument, NULL, 'r'},
                                          {"help", no_argument, NULL, 'h'},
                                          {"version", no_argument, NULL, 'V'},
                                          {0}};

    for (int letter = 0; (letter = getopt_long(argc, argv, "vh", known, NULL)) != -1;) {
        if (letter == '?') { /* getopt_long() has named the option */
            return refuse(
                terminal_say(t, "see: ocf-aws --help", "ocf-aws --help を参照してください"));
        }
        if (strchr("bjp", letter) != NULL && o->view != NULL) {
            return refuse(terminal_say(
                t, "give only one of --brief, --json and --prometheus",
                "--brief、--json、--prometheus は、どれか 1 つだけを指定してください"));
        }
        o->view = letter == 'b' ? view_brief : o->view;
        o->view = letter == 'j' ? view_json : o->view;
        o->view = letter == 'p' ? view_prometheus : o->view;
        o->from = letter == 'f' ? optarg : o->from;
        o->is_verbose = o->is_verbose || letter == 'v';
        o->is_repaired = o->is_repaired || letter == 'r';
        o->wants_help = o->wants_help || letter == 'h';
        o->wants_version = o->wants_version || letter == 'V';
    }
    return STATUS_OK;
}

/* Read the words after the options. Without any, the command is `status`. */
static enum status
read_command(const struct terminal *t, int n, char **words, struct options *o)
{
    int allowed = 2;

    if (n > 0 && strcmp(words[0], "help") == 0) {
        o->wants_help = true;
        return STATUS_OK;
    }
    while (n > 0 && o->command < N_COMMANDS && strcmp(words[0], commands[o->command]) != 0) {
        o->command++;
    }
    if (o->command == N_COMMANDS) {
        return refuse(
            terminal_say(
                t, "\"%s\" is no command; allowed are setup, status, check, explain and report",
                "\"%s\" というコマンドはありません。setup、status、check、explain、report "
                "のいずれかを指定してください"),
            words[0]);
    }
    allowed = o->command == COMMAND_REPORT ? 1 : allowed;
    if (n > allowed) {
        return refuse(
            terminal_say(t, "\"%s\" is one argument too many; see: ocf-aws --help",
                         "余分な引数 \"%s\" があります。ocf-aws --help を参照してください"),
            words[allowed]);
    }
    o->argument = n > 1 ? words[1] : NULL;
    if ((o->from != NULL && o->command != COMMAND_STATUS) ||
        (o->is_repaired && o->command != COMMAND_CHECK) ||
        (o->view != NULL && o->command > COMMAND_CHECK)) {
        return refuse(
            terminal_say(
                t, "%s does not have such an option; see: ocf-aws --help",
                "%s には指定できないオプションがあります。ocf-aws --help を参照してください"),
            commands[o->command]);
    }
    return STATUS_OK;
}

static enum status
explain(struct terminal *t, const char *argument)
{
    /* An id is often copied with its brackets. */
    OCF_FREE char *id = argument == NULL
                            ? NULL
                            : must_have(strndup(argument + (argument[0] == '['),
                                                strcspn(argument + (argument[0] == '['), "]")));
    const struct finding_kind *kind = id == NULL ? NULL : catalogue_find(id);

    if (id != NULL && kind == NULL) {
        return refuse(
            terminal_say(
                t, "no finding has the id \"%s\"; `ocf-aws explain` lists all",
                "ID が \"%s\" の検出項目はありません。一覧は ocf-aws explain で表示できます"),
            id);
    }
    view_explanation(t, kind);
    return STATUS_OK;
}

static int
read_report(const char *path, struct snapshot *ret, struct err *e)
{
    OCF_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC);
    OCF_BUF struct buf text = BUF_INIT(2 * CIB_OUTPUT_MAX);
    int rc = fd < 0 ? -ERR_SYSTEM : buf_read(&text, fd);

    if (rc < 0) {
        return err_set(e, ERR_SYSTEM, "%s", strerror(rc == -ERR_SYSTEM ? errno : EFBIG));
    }
    return snapshot_parse(buf_str(&text), ret, e);
}

static enum status
show(struct terminal *t, const struct options *options, struct overview *o)
{
    if (options->argument != NULL && o->plan.after != NULL &&
        !overview_select(o, options->argument)) {
        OCF_BUF struct buf names = BUF_INIT(FINDING_TEXT_MAX);

        for (size_t i = 0; i < o->services.n; i++) {
            BUF_CAT(&names, " ", o->services.items[i].name);
        }
        return refuse(terminal_say(t, "\"%s\" is no service; the cluster has:%s",
                                   "\"%s\" というサービスはありません。指定できるサービス:%s"),
                      options->argument, buf_str(&names));
    }
    if (options->command == COMMAND_REPORT) {
        view_support(t, o);
        return STATUS_OK;
    }
    if (options->view != NULL) {
        options->view(t, o);
    } else if (options->command == COMMAND_CHECK) {
        view_check(t, o, options->is_verbose);
    } else {
        view_status(t, o, options->is_verbose);
    }
    return view_status_of(o);
}

static enum status
look(struct terminal *t, const struct options *options)
{
    bool is_check = options->command == COMMAND_CHECK;
    const struct deadline d = deadline_in(&clock_system, NULL, is_check ? CHECK_MS : STATUS_MS, -1);
    OCF_FINDINGS struct findings silent = {0};
    OCF_SNAPSHOT struct snapshot s = {0};
    OCF_OVERVIEW struct overview o = {.snapshot = &s, .cib = &s.cib, .deadline = d};
    struct err e = {0};

    if (options->from != NULL && read_report(options->from, &s, &e) < 0) {
        OCF_BUF struct buf why = BUF_INIT(FINDING_TEXT_MAX);

        translation_add(t->language, e.text, &why);
        return refuse(terminal_say(t, "--from=\"%s\": %s; allowed is the output of ocf-aws report",
                                   "--from=\"%s\": %s。ocf-aws report の出力を指定してください"),
                      options->from, buf_str(&why));
    }
    if (is_check && isatty(STDERR_FILENO)) {
        (void)fputs(terminal_say(t, "Asking all nodes...\n", "すべてのノードで確認しています...\n"),
                    stderr);
    }
    if (options->from == NULL &&
        (is_check ? request_checks(options->is_repaired, d, &s, &silent, &e)
                  : snapshot_take(d, &s, &e)) < 0) {
        s.at_s = (uint64_t)deadline_wall_s(d);
        FINDING(&o.findings, "no-cluster", "error", e.text);
    } else {
        overview_make(&s, deadline_in(&clock_system, NULL, STATUS_MS, -1), &o);
        findings_merge(&o.findings, &silent);
    }
    finding_set_today((int64_t)s.at_s);
    return show(t, options, &o);
}

/* cron and monitoring agents have a PATH without the directory of Pacemaker's tools. */
static void
extend_path(void)
{
    const char *path = getenv("PATH");
    OCF_BUF struct buf text = BUF_INIT(CIB_OUTPUT_MAX);

    BUF_CAT(&text, path == NULL || path[0] == '\0' ? "/usr/bin:/bin" : path, ":/usr/sbin:/sbin");
    (void)setenv("PATH", buf_str(&text), 1);
}

static enum status
run_with_parts(struct terminal *t,
               const char *(*command)(struct terminal *, struct parts *, const char *const *),
               char **arguments)
{
    OCF_PARTS struct parts p = {0};
    const char *problem = NULL;

    parts_open(&p, t->language);
    problem = command(t, &p, (const char *const *)arguments);
    return problem == NULL ? STATUS_OK : refuse("%s", problem);
}

static enum status
run(struct terminal *t, int argc, char **argv)
{
    struct options o = {0};

    if (argc > 1 && strcmp(argv[1], "setup") == 0) {
        return run_with_parts(t, setup_run, argv + 2);
    }
    if (argc > 1 && strcmp(argv[1], "setup-compare") == 0) {
        return run_with_parts(t, setup_compare, argv + 2);
    }
    if (read_options(t, argc, argv, &o) != STATUS_OK ||
        read_command(t, argc - optind, argv + optind, &o) != STATUS_OK) {
        return STATUS_UNKNOWN;
    }
    t->has_colour = t->has_colour && o.command != COMMAND_REPORT;
    if (o.wants_help) {
        add_help(t);
    } else if (o.wants_version) {
        BUF_CAT(&t->text, version_text, "\n");
    } else {
        return o.command == COMMAND_EXPLAIN ? explain(t, o.argument) : look(t, &o);
    }
    return STATUS_OK;
}

int
main(int argc, char **argv)
{
    struct terminal t = terminal_open();
    enum status status = STATUS_OK;

    no_memory_exits_with(STATUS_UNKNOWN);
    process_protect_secrets();
    extend_path();
    finding_set_translator(translation_add);
    status = run(&t, argc, argv);
    if (!terminal_flush(&t)) {
        status =
            refuse(terminal_say(&t, "cannot print: %s", "出力できません: %s"), strerror(errno));
    }
    return (int)status;
}
