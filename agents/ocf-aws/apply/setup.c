/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `ocf-aws setup` writes the file of one service from options, and asks for what is missing. */
#include "apply/setup.h"

#include "apply/export.h"
#include "apply/facts.h"
#include "apply/system.h"
#include "base/sha256.h"
#include "base/text.h"
#include "definition/command_line.h"
#include "definition/shell.h"
#include "design/compose.h"

#include <errno.h>
#include <stdio.h>

constexpr int HELP_COLUMN = 30;
constexpr int DIGEST_LEN = 12;

struct setup {
    struct terminal *t;
    struct map others;       /* --name, --without and --output */
    struct definition typed; /* the command line, and the answers */
    struct definition d;     /* the result */
    bool has_asked;
};

/* --- help --- */

static void
add_entry(struct terminal *t, const char *term, struct text help)
{
    const bool fits = strlen(term) < HELP_COLUMN;

    buf_addf(&t->text, "%-*s%s%*s%s\n", HELP_COLUMN, term, fits ? "" : "\n", fits ? 0 : HELP_COLUMN,
             "", text_in(help, t->language));
}

static void
add_option(struct terminal *t, enum key_id id)
{
    add_entry(t, pool_format("  --%s %s", key_name(id), keys[id].argument), keys[id].help);
    for (const struct choice *c = kinds[keys[id].kind].choices; c != nullptr && c->name != nullptr;
         c++) {
        add_entry(t, pool_format("      %s", c->name), c->help);
    }
}

static void
add_help(struct terminal *t)
{
    SAY(t,
        "Usage: ocf-aws setup --name NAME --service SERVICE [OPTION]...\n"
        "Writes NAME.yaml for ocf-aws plan and apply, and asks for what is missing. It changes "
        "nothing else.\n"
        "Each option is a key of the file. Options that are left out keep the values of the file "
        "or the cluster.\n\nExamples:\n",
        "使い方: ocf-aws setup --name 名前 --service サービス [オプション]...\n"
        "ocf-aws plan と apply で使う 名前.yaml "
        "を作成します。足りない値は対話式で入力できます。それ以外は何も変更しません。\n"
        "各オプションはファイルのキーに対応します。省略したオプションは、ファイルまたはクラスターの"
        "値を引き継ぎます。\n\n例:\n");
    buf_adds(&t->text,
             "  ocf-aws setup --name shop --service systemd:shop --check-port 8080 --ip 10.1.0.10\n"
             "  ocf-aws setup --name db --service postgresql --disk n1=vol-0a1b,n2=vol-0c2d --ip "
             "10.1.0.11\n");
    SAY(t, "\nCommon options:\n", "\nよく使うオプション:\n");
    add_entry(t, "  --name NAME", WHY("A name for the service.", "サービスに付ける名前。"));
    EACH_KEY_ID (id) {
        if (keys[id].is_common) {
            add_option(t, id);
        }
    }
    SAY(t, "\nThe file:\n", "\nファイル:\n");
    add_entry(t, "  --without OPTION,...",
              WHY("Clear options of an earlier run, such as more-ports,dns-name.",
                  "以前に指定したオプションを解除する (例: more-ports,dns-name)。"));
    add_entry(t, "  --output DIRECTORY",
              WHY("Where to write. Default: the current directory.",
                  "出力先。既定値はカレントディレクトリ。"));
    add_entry(t, "  --set RESOURCE/KIND/NAME=VALUE",
              WHY("A setting below the key resources, such as shop-name/parameters/ttl=5.",
                  "キー resources の下の設定 (例: shop-name/parameters/ttl=5)。"));
    for (enum topic topic = 0; topic < N_TOPICS; topic++) {
        BUF_CAT(&t->text, "\n", text_in(topic_titles[topic], t->language), ":\n");
        EACH_KEY_ID (id) {
            if (keys[id].topic == topic && !keys[id].is_common) {
                add_option(t, id);
            }
        }
    }
}

/* --- questions --- */

/* Returns nullptr without a terminal, or at the end of the input. */
static const char *
ask(struct setup *s, const char *question, const char *option)
{
    OCF_FREE char *line = nullptr;
    size_t size = 0;

    if (!isatty(STDIN_FILENO)) {
        return nullptr;
    }
    s->has_asked = true;
    (void)fprintf(stderr, "%s\n--%s: ", question, option);
    if (getline(&line, &size, stdin) < 0) {
        (void)fputs("\n", stderr);
        return nullptr;
    }
    return pool_format("%s", text_trim(line));
}

static const char *
refuse_missing(const struct setup *s, const char *option, const char *question)
{
    return PROBLEM(s->t, "--%s is missing. %s", "--%s の指定が必要です。%s", option, question);
}

static const char *
ask_for_name(struct setup *s)
{
    const char *question =
        text_in(WHY("A name for the service.", "サービスに付ける名前。"), s->t->language);
    const char *name = map_get(s->others, "--name");

    for (const char *problem = is_set(name) ? nullptr : question; problem != nullptr;
         problem = definition_check_name(s->t, name)) {
        if ((name = ask(s, problem, "name NAME")) == nullptr) {
            return refuse_missing(s, "name NAME", question);
        }
    }
    s->typed.name = name;
    return definition_check_name(s->t, name);
}

/* An optional key may be declined by an empty answer. */
static const char *
ask_for_key(struct setup *s, enum key_id id, const char *question, bool is_optional)
{
    const char *option = pool_format("%s %s", key_name(id), keys[id].argument);

    if (kinds[keys[id].kind].choices != nullptr) {
        question = pool_format("%s (%s)", question, kind_allowed(keys[id].kind, s->t->language));
    }
    for (const char *problem = question; problem != nullptr;) {
        const char *answer = ask(s, problem, option);

        if (is_optional && (answer == nullptr || !is_set(answer))) {
            return nullptr;
        }
        if (answer == nullptr) {
            return refuse_missing(s, option, question);
        }
        problem = definition_set(s->t, &s->d, id, answer);
    }
    s->typed.given[id] = s->d.given[id];
    return nullptr;
}

static const char *
complete(struct setup *s, const struct scene *scene, const struct design *old)
{
    bool has_offered = false;

    for (;;) {
        const struct design *d = recall_design(scene, &s->d, old != nullptr, old);
        const enum key_id needless = design_needless_key(d);

        /* A complete command line never waits for an answer. */
        if (s->has_asked && !has_offered && is_set(d->v.service)) {
            has_offered = true;
            if (d->ways.n == 0 && d->routes.n == 0) {
                (void)ask_for_key(
                    s, KEY_IP,
                    PROBLEM(s->t,
                            "Which unused address outside the VPC shall lead clients to the active "
                            "node? Press Enter for none; --help has other ways.",
                            "クライアントを稼働系ノードに導く、VPC "
                            "の範囲外の未使用アドレスを入力してください。なければ Enter "
                            "を押します。他の接続方法は --help で確認できます。"),
                    true);
            }
            if (d->has_topic[TOPIC_OWN] && !is_set(d->v.ready)) {
                (void)ask_for_key(
                    s, KEY_READY,
                    text_in(WHY("Which command tells whether a standby could start the service, "
                                "such as a test of its configuration? Press Enter for none.",
                                "待機系でサービスを起動できるかを確認するコマンド "
                                "(設定ファイルのテストなど) を入力してください。なければ Enter "
                                "を押します。"),
                            s->t->language),
                    true);
            }
        } else if (d->missing < N_KEYS) {
            PASS_PROBLEM(ask_for_key(s, d->missing, d->question, false));
        } else if (needless < N_KEYS && s->typed.given[needless] == nullptr) {
            s->d.given[needless] = nullptr; /* such as dns-zone after --without dns-name */
        } else {
            return design_problem(d);
        }
    }
}

/* --- the file --- */

/* The first line has a digest of the rest, so an edit shows. */
static const char *
with_heading(const char *body)
{
    char digest[SHA256_HEX_SIZE] = "";

    (void)!sha256_hex(body, strlen(body), digest);
    return pool_format("# From ocf-aws setup (%.*s), which does not rewrite this file once you "
                       "have edited it.\n%s",
                       DIGEST_LEN, digest, body);
}

static bool
is_untouched(const char *text)
{
    const char *body = strchr(text, '\n');

    return body != nullptr && is_same(text, with_heading(body + 1));
}

static const char *
combine(struct setup *s)
{
    const struct list cleared = list_of(map_get(s->others, "--without"));

    s->d.name = s->typed.name;
    s->d.path = nullptr;
    EACH_KEY_ID (id) {
        s->d.given[id] = s->typed.given[id] != nullptr ? s->typed.given[id] : s->d.given[id];
        s->d.is_inherited[id] = s->d.is_inherited[id] && s->typed.given[id] == nullptr;
    }
    EACH (x, s->typed.tunings) {
        PASS_PROBLEM(definition_tune(s->t, &s->d, *x));
    }
    EACH (name, cleared) {
        const enum key_id id = key_named(*name);

        if (id == N_KEYS || s->typed.given[id] != nullptr) {
            return definition_refuse_value(
                s->t, "--without", *name,
                terminal_say(s->t, "an option that is not also given, such as more-ports",
                             "同時に指定していないオプションの名前 (more-ports など)"));
        }
        s->d.given[id] = nullptr;
    }
    return nullptr;
}

/* The options begin with those of the file, or else with those of the cluster. */
static const char *
decide(struct setup *s, const char *path, bool has_file)
{
    OCF_CIB struct cib cib = {};
    struct facts facts = {};
    const struct scene scene = {s->t, &facts, &cib};
    struct definitions written = {};
    const struct design *old = nullptr;
    const char *why = nullptr;

    PASS_PROBLEM(has_file ? file_read(s->t, path, &written) : nullptr);
    const struct definition *earlier = definitions_find(written, s->typed.name);
    const bool has_cluster = s->typed.given[KEY_NODES] == nullptr && facts_read_cluster(&cib, &why);

    s->d = earlier != nullptr ? *earlier : s->d;
    PASS_PROBLEM(combine(s));
    if (!has_cluster && s->d.given[KEY_NODES] != nullptr && s->d.given[KEY_REGION] == nullptr) {
        PASS_PROBLEM(
            ask_for_key(s, KEY_REGION, text_in(keys[KEY_REGION].help, s->t->language), false));
    }
    PASS_PROBLEM(
        facts_gather(s->t, has_cluster ? &cib : nullptr, (struct definitions){&s->d, 1}, &facts));
    if (!has_cluster) {
        blueprint_empty_cib(facts.numbers, &cib);
    }
    PASS_PROBLEM(recall_service(&scene, &s->d, &old));
    if (old != nullptr && earlier == nullptr) {
        s->d = export_service(&scene, old, &(struct list){});
        PASS_PROBLEM(combine(s));
    }
    return complete(s, &scene, old);
}

static const char *
set_up(struct terminal *t, const char *const *arguments)
{
    struct setup s = {t, .others = map_of(list_of("--name --without --output"))};

    PASS_PROBLEM(command_line_read(t, arguments, &s.others, &s.typed));
    PASS_PROBLEM(ask_for_name(&s));
    const char *directory = map_get(s.others, "--output");
    const char *name = pool_format("%s.yaml", s.typed.name);
    const char *path = is_set(directory) ? pool_format("%s/%s", directory, name) : name;
    const char *old = pool_read(path);

    PASS_PROBLEM(decide(&s, path, old != nullptr || (errno != ENOENT && errno != ENOTDIR)));
    const char *text = file_text((struct definitions){&s.d, 1});

    if (old != nullptr && !is_untouched(old)) {
        SAY(t, "# %s has been edited, so it stays as it is. Put this into it:\n%s",
            "# %s は編集されているため、書き換えません。次の内容を反映してください:\n%s", path,
            text);
        return nullptr;
    }
    PASS_PROBLEM(view_write_file(t, or_else(directory, "."), name, with_heading(text)));
    SAY(t,
        "Wrote %1$s, and changed nothing else:\n\n%2$s\n1. ocf-aws plan %3$s\n2. If it says so, "
        "have an administrator of AWS run: sh aws.sh\n3. ocf-aws apply %3$s\n",
        "%1$s を作成しました。それ以外は何も変更していません:\n\n%2$s\n1. ocf-aws plan %3$s\n2. "
        "指示があれば、AWS の管理者が実行します: sh aws.sh\n3. ocf-aws apply %3$s\n",
        path, text, shell_word(path));
    return nullptr;
}

enum status
setup_run(struct terminal *t, const char *const *arguments)
{
    const bool wants_help = command_line_wants_help(arguments);
    const char *problem = wants_help ? nullptr : set_up(t, arguments);
    const enum status status =
        problem == nullptr ? STATUS_OK : command_fail(t, STATUS_UNKNOWN, "%s", problem);

    if (wants_help) {
        add_help(t);
    }
    pool_done();
    return status;
}
