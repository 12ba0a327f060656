/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The options of `setup`, which the parts declare: read them, ask for them, and explain them. */
#include "base/text.h"
#include "setup/plan.h"
#include "setup/setup.h"

#include <stdio.h>
#include <unistd.h>

constexpr int HELP_COLUMN = 30;

const struct xml_node *
setup_find_option(const struct parts *p, const char *spelling)
{
    const struct xml_node **option = SELECT(p->root, "part/option");

    while (*option != nullptr && strcmp(setup_spelling(*option), spelling) != 0) {
        option++;
    }
    return *option;
}

/* After an option that takes a command, -h is more likely a word of that command. */
bool
setup_wants_help(const struct parts *p, const char *const *words)
{
    for (bool has_command = false; *words != nullptr; words++) {
        const struct xml_node *option =
            setup_find_option(p, pool_copy(*words, strcspn(*words, "=")));

        if (strcmp(*words, "--help") == 0 || (strcmp(*words, "-h") == 0 && !has_command)) {
            return true;
        }
        has_command = has_command || (option != nullptr && cib_is(option, "kind", "text"));
    }
    return false;
}

static const char *
with_commas(const char *words)
{
    char *list = pool_keep(strdup(words));

    for (char *c = list; (c = strchr(c, ' ')) != nullptr;) {
        *c = ',';
    }
    return list;
}

const char *
setup_add_option(const struct terminal *t, struct parts *p, const struct xml_node *option,
                 const char *value, const struct variable **options)
{
    const char *name = cib_attribute(option, "name");
    const struct variable *given = p->given;
    const char *problem = setup_give_value(t, p, option, value);

    if (problem == nullptr) {
        *options = variables_with(
            *options, name, setup_is_list(option) ? with_commas(parts_value(p, name)) : value);
    }
    p->given = given;
    return problem;
}

static const char *
refuse_word(const struct terminal *t, const char *word, const struct xml_node *previous)
{
    if (previous != nullptr && cib_is(previous, "kind", "text")) {
        return PROBLEM(
            t, "\"%s\" is no option of setup; put the whole command of %s in quotes",
            "\"%s\" というオプションはありません。%s のコマンドは、全体を引用符で囲んでください",
            word, setup_spelling(previous));
    }
    return PROBLEM(t, "\"%s\" is no option of setup; see: ocf-aws setup --help",
                   "\"%s\" というオプションはありません。ocf-aws setup --help を参照してください",
                   word);
}

const char *
setup_read_options(const struct terminal *t, struct parts *p, const char *const *words,
                   const struct variable **ret)
{
    const struct variable *options = nullptr;
    const struct xml_node *previous = nullptr;

    while (*words != nullptr) {
        const char *word = *words++;
        const char *value = strchr(word, '=');
        const char *spelling = pool_copy(word, strcspn(word, "="));
        const struct xml_node *option = setup_find_option(p, spelling);

        if (option == nullptr) {
            return refuse_word(t, word, previous);
        }
        if (variables_get(options, cib_attribute(option, "name")) != nullptr) {
            return PROBLEM(t, "%s is given twice; separate the items of a list by commas",
                           "%s が 2 回指定されています。複数の値はカンマで区切ってください",
                           spelling);
        }
        if (value != nullptr) {
            value++;
        } else if (cib_is(option, "kind", "flag")) {
            value = "yes";
        } else {
            value = *words == nullptr || text_begins_with(*words, "--") ? "" : *words++;
        }
        PASS_PROBLEM(setup_add_option(t, p, option, value, &options));
        previous = option;
    }
    *ret = options;
    return nullptr;
}

void
setup_give_options(struct parts *p, const struct variable *options, const char *condition)
{
    const struct terminal t = {.language = p->language};

    for (const struct xml_node **n = SELECT(p->root, "part/option[%s]", condition); *n != nullptr;
         n++) {
        const char *value = variables_get(options, cib_attribute(*n, "name"));

        if (value != nullptr) {
            (void)setup_give_value(&t, p, *n, value); /* setup_add_option() has checked it */
        }
    }
}

const char *
setup_command_line(const struct parts *p, const struct variable *options, const char *condition)
{
    OCF_BUF struct buf line = BUF_INIT(POOL_TEXT_MAX);

    for (const struct xml_node **n = SELECT(p->root, "part/option[%s]", condition); *n != nullptr;
         n++) {
        const char *value = variables_get(options, cib_attribute(*n, "name"));

        if (value == nullptr) {
            continue;
        }
        BUF_CAT(&line, line.len > 0 ? " " : "", setup_spelling(*n));
        if (!cib_is(*n, "kind", "flag")) {
            buf_adds(&line, text_begins_with(value, "--") ? "=" : " ");
            shell_add_word(&line, value);
        }
    }
    return pool_copy(buf_str(&line), line.len);
}

/* --- missing and needless options ------------------------------------------------------------- */

static void
take_first(struct parts *p, const struct xml_node *n, void *context)
{
    const struct xml_node **first = context;

    if (*first == nullptr && parts_value(p, cib_attribute(n, "name"))[0] == '\0') {
        *first = n;
    }
}

static const struct xml_node *
first_unmet(struct parts *p, const char *condition)
{
    const struct xml_node *unmet = nullptr;

    for (const struct xml_node **n = SELECT(p->root, "part/require[%s]", condition);
         *n != nullptr && unmet == nullptr; n++) {
        if (parts_is_chosen(p, xml_parent(*n))) {
            parts_repeat(p, *n, take_first, &unmet);
        }
    }
    return unmet;
}

static const struct xml_node *
option_of(const struct parts *p, const struct xml_node *request)
{
    return xml_select(p->root, "part/option[@name='%s']", cib_attribute(request, "name"));
}

/* Ask for the option of a <require> or <offer> until the answer is valid. Returns false without an
 * answer: at the end of the input, or for an offer that is declined. */
static bool
ask(const struct terminal *t, struct parts *p, const struct xml_node *request, const char *question,
    const struct variable **options)
{
    const struct xml_node *option = option_of(p, request);
    OCF_FREE char *line = nullptr;
    size_t size = 0;
    const char *problem = question;

    while (problem != nullptr) {
        const char *answer = nullptr;

        (void)fprintf(stderr, "%s\n%s %s: ", problem, setup_spelling(option),
                      cib_attribute(option, "argument"));
        if (getline(&line, &size, stdin) < 0) {
            (void)fputs("\n", stderr);
            return false;
        }
        answer = pool_format("%s", text_trim(line));
        if (answer[0] == '\0' && strcmp(xml_name(request), "offer") == 0) {
            return false;
        }
        problem = setup_add_option(t, p, option, answer, options);
    }
    setup_give_options(p, *options, OPTIONS_ALL);
    return true;
}

const char *
setup_complete_options(const struct terminal *t, struct parts *p, const char *condition,
                       const struct variable **options)
{
    const struct xml_node *unmet = nullptr;

    while ((unmet = first_unmet(p, condition)) != nullptr) {
        const char *name = cib_attribute(unmet, "name");
        const struct xml_node *option = option_of(p, unmet);
        const char *question =
            parts_text(xml_attribute(unmet, "en") != nullptr ? unmet : option, t->language);

        if (cib_is(option, "kind", "choice")) {
            question = pool_format("%s (%s)", question, setup_choices(p, name));
        }
        if (!isatty(STDIN_FILENO) || !ask(t, p, unmet, question, options)) {
            return PROBLEM(t, "%s %s is missing. %s", "%s %s の指定が必要です。%s",
                           setup_spelling(option), cib_attribute(option, "argument"), question);
        }
    }
    return nullptr;
}

void
setup_offer_options(const struct terminal *t, struct parts *p, const struct variable **options)
{
    for (const struct xml_node **n = SELECT(p->root, "part/offer"); *n != nullptr; n++) {
        const struct xml_node *unmet = nullptr;

        if (parts_is_chosen(p, xml_parent(*n))) {
            parts_repeat(p, *n, take_first, &unmet);
        }
        if (unmet != nullptr) {
            (void)ask(t, p, unmet, parts_text(unmet, t->language), options); /* it is optional */
        }
    }
}

const char *
setup_check_options(const struct terminal *t, struct parts *p)
{
    for (const struct xml_node **n = SELECT(p->root, "part/option"); *n != nullptr; n++) {
        if (parts_given(p, cib_attribute(*n, "name")) != nullptr &&
            !parts_is_chosen(p, xml_parent(*n))) {
            return PROBLEM(t, "%s has no effect here; it is only for: %s",
                           "この構成では %s を指定できません。指定できる構成: %s",
                           setup_spelling(*n), parts_text(xml_parent(*n), t->language));
        }
    }
    return nullptr;
}

/* --- help ------------------------------------------------------------------------------------- */

static void
add_entry(struct terminal *t, const char *term, const struct xml_node *n)
{
    bool fits = strlen(term) < HELP_COLUMN;

    buf_addf(&t->text, "%-*s%s%*s%s\n", HELP_COLUMN, term, fits ? "" : "\n", fits ? 0 : HELP_COLUMN,
             "", parts_text(n, t->language));
}

static void
add_option(struct terminal *t, const struct parts *p, const struct xml_node *option)
{
    const char *name = cib_attribute(option, "name");

    add_entry(t, pool_format("  %s %s", setup_spelling(option), cib_attribute(option, "argument")),
              option);
    for (const struct xml_node **n = SELECT(p->root, "part[@option='%s']", name); *n != nullptr;
         n++) {
        const char *argument = cib_attribute(*n, "argument");

        add_entry(t,
                  pool_format("      %s%s%s", cib_attribute(*n, "value"),
                              argument[0] != '\0' ? ":" : "", argument),
                  *n);
    }
}

void
setup_add_help(struct terminal *t, const struct parts *p)
{
    SAY(t,
        "Usage: ocf-aws setup --name NAME --service SERVICE ADDRESS-OPTION... [OPTION]...\n"
        "Writes the scripts that protect a service: for AWS, for each node and for the cluster.\n"
        "It changes nothing. Run it on a node of a cluster that is formed; it asks for what is "
        "missing.\nTo change a service, give its --name and only the options that "
        "change.\n\nExamples:\n",
        "使い方: ocf-aws setup --name 名前 --service サービス アドレスのオプション... "
        "[オプション]...\n"
        "サービスを保護するためのスクリプト (AWS 用、各ノード用、クラスター用) を作成します。\n"
        "設定は変更しません。構成済みのクラスターのノードで実行します。足りない値は対話式で入力でき"
        "ます。\nサービスを変更するには、--name と、変更するオプションだけを指定します。\n\n例:\n");
    buf_adds(&t->text,
             "  ocf-aws setup --name shop --service systemd:shop --check-port 8080 --ip 10.1.0.10\n"
             "  ocf-aws setup --name db --service postgresql --disk n1=vol-0a1b,n2=vol-0c2d --ip "
             "10.1.0.11\n");
    for (const struct xml_node **part = SELECT(p->root, "part[option]"); *part != nullptr; part++) {
        BUF_CAT(&t->text, "\n", parts_text(*part, t->language), ":\n");
        for (const struct xml_node **n = SELECT(*part, "option"); *n != nullptr; n++) {
            add_option(t, p, *n);
        }
    }
}
