/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `ocf-aws setup`: from the options and the facts to a plan, and from the plan to files. */
#include "setup.h"

#include "plan.h"

#include <stdio.h>

static void
add_step(struct terminal *t, const struct xml_node *plan, const char *directory, const char *name)
{
    BUF_CAT(&t->text, "   sh ");
    shell_add_word(&t->text, pool_format("%s/%s.sh", directory, name));
    buf_adds(&t->text, "\n");
    for (const struct xml_node **n = plan_ranked(plan, pool_format("step[@of='%s'][@en]", name));
         *n != NULL; n++) {
        BUF_CAT(&t->text, "     - ", parts_text(*n, t->language), "\n");
    }
}

static void
add_summary(struct terminal *t, struct parts *p, const struct xml_node *plan, const char *directory)
{
    SAY(t, "Nodes: %s, in %s\nWrote %s/. Nothing else was changed.\n",
        "ノード: %s (%s)\n%s/ にファイルを作成しました。それ以外は何も変更していません。\n",
        parts_value(p, "nodes"), parts_value(p, "region"), directory);
    for (const struct xml_node **n = SELECT(plan, "notice"); *n != NULL; n++) {
        SAY(t, "Note: %s\n", "注意: %s\n", parts_text(*n, t->language));
    }
    SAY(t,
        "\n1. Copy the directory to the AWS CLI of an administrator, and run (--dry-run only "
        "shows):\n",
        "\n1. ディレクトリを管理者権限の AWS CLI がある環境にコピーして実行します (--dry-run "
        "を付けると表示のみ):\n");
    add_step(t, plan, directory, "aws");
    SAY(t, "2. Copy the directory to each node, and run as root, on %s first:\n",
        "2. ディレクトリを各ノードにコピーし、%s から順に root で実行します:\n",
        parts_value(p, "first_node"));
    add_step(t, plan, directory, "node");
    SAY(t, "3. On %s:\n", "3. %s で実行します:\n", parts_value(p, "first_node"));
    add_step(t, plan, directory, "cluster");
    SAY(t,
        "4. ocf-aws check\n\nThe scripts can be run again. %s/sheet.md has each value with its "
        "reason.\n",
        "4. ocf-aws check\n\nスクリプトは再実行できます。設定値と設定理由は %s/sheet.ja.md "
        "にあります。\n",
        directory);
}

static const char *
combine(struct terminal *t, struct parts *p)
{
    OCF_XML struct xml_document *document = plan_make(p);
    const struct xml_node *plan = xml_root(document, NULL);
    const struct xml_node *refusal = xml_select(plan, "refuse");
    const char *directory = parts_value(p, "output");
    const char *problem = NULL;

    if (refusal != NULL) {
        return pool_format("%s", parts_text(refusal, t->language));
    }
    problem = p->problem != NULL ? p->problem : setup_write_files(t, p, plan, directory);
    if (problem == NULL) {
        add_summary(t, p, plan, directory);
    }
    return problem;
}

const char *
setup_run(struct terminal *t, char **arguments)
{
    static char message[2048];
    OCF_PARTS struct parts p = {0};
    const char *problem = NULL;

    parts_open(&p, t->language);
    for (char **word = arguments; *word != NULL; word++) {
        if (strcmp(*word, "--help") == 0 || strcmp(*word, "-h") == 0) {
            setup_add_help(t, &p);
            return NULL;
        }
    }
    problem = setup_read_options(t, &p, arguments);
    problem = problem != NULL ? problem : setup_read_facts(t, &p);
    problem = problem != NULL ? problem : setup_complete_options(t, &p);
    problem = problem != NULL ? problem : setup_check_options(t, &p);
    setup_give_service(&p);
    problem = problem != NULL ? problem : combine(t, &p);
    if (problem == NULL) {
        return NULL;
    }
    (void)snprintf(message, sizeof(message), "%s", problem);
    return message;
}
