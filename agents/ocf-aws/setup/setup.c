/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `ocf-aws setup`: from the options and the facts to a plan, and from the plan to files. */
#include "setup/setup.h"

#include "setup/plan.h"

static void
add_command(struct terminal *t, const char *directory, const char *name, const char *options)
{
    BUF_CAT(&t->text, "   sh ");
    shell_add_word(&t->text, pool_format("%s/%s.sh", directory, name));
    BUF_CAT(&t->text, options, "\n");
}

static void
add_step(struct terminal *t, const struct xml_node *plan, const char *directory, const char *name)
{
    add_command(t, directory, name, "");
    for (const struct xml_node **n = plan_ranked(plan, pool_format("step[@of='%s'][@en]", name));
         *n != nullptr; n++) {
        BUF_CAT(&t->text, "     - ", parts_text(*n, t->language), "\n");
    }
}

static void
add_changes(struct terminal *t, const struct setup *s)
{
    const char *changes = setup_difference(s->p, s->earlier, s->options);
    const char *unapplied = setup_difference(s->p, s->earlier, s->written);

    if (s->earlier == nullptr) {
        return;
    }
    SAY(t, "Omitted options keep their values: %s\n",
        "省略したオプションは前回の値を引き継ぎます: %s\n", parts_value(s->p, "wanted_options"));
    buf_adds(&t->text, changes);
    if (s->written != nullptr && unapplied[0] != '\0' && strcmp(unapplied, changes) != 0) {
        SAY(t, "Note: The values of the cluster count. The earlier files had: %s\n",
            "注意: クラスターの値を優先しました。以前のファイルの値: %s\n",
            setup_command_line(s->p, s->written, OPTIONS_OF_SERVICE));
    }
}

static void
add_summary(struct terminal *t, const struct setup *s, const struct xml_node *plan,
            const char *directory)
{
    struct parts *p = s->p;

    SAY(t, "Nodes: %s, in %s\nWrote %s/. Nothing else was changed.\n",
        "ノード: %s (%s)\n%s/ にファイルを作成しました。それ以外は何も変更していません。\n",
        parts_value(p, "nodes"), parts_value(p, "region"), directory);
    add_changes(t, s);
    for (const struct xml_node **n = SELECT(plan, "property[@kept='unset']");
         *n != nullptr && p->installed == nullptr; n++) {
        SAY(t,
            "Note: This recommended property also affects your other resources, so it is left to "
            "you: crm_attribute --name %s --update %s\n",
            "注意: 次の推奨プロパティは既存のリソースにも影響するため、自動では設定しません: "
            "crm_attribute --name %s --update %s\n",
            cib_attribute(*n, "name"), cib_attribute(*n, "value"));
    }
    for (const struct xml_node **n = SELECT(plan, "notice"); *n != nullptr; n++) {
        SAY(t, "Note: %s\n", "注意: %s\n", parts_text(*n, t->language));
    }
    if (parts_value(p, "secrets")[0] != '\0') {
        SAY(t, "Note: These files are secret, and only for the nodes: %s\n",
            "注意: 次のファイルは機密情報です。ノード以外には渡さないでください: %s\n",
            parts_value(p, "secrets"));
    }
    SAY(t, "\n1. Copy only aws.sh to a machine with an administrator's AWS credentials, and run:\n",
        "\n1. aws.sh だけを、管理者権限の AWS CLI がある環境にコピーして実行します:\n");
    add_step(t, plan, directory, "aws");
    SAY(t, "2. Copy the directory to each node, and run as root, on %s first:\n",
        "2. ディレクトリを各ノードにコピーし、%s から順に root で実行します:\n",
        parts_value(p, "first_node"));
    add_step(t, plan, directory, "node");
    SAY(t, "3. On %s:\n", "3. %s で実行します:\n", parts_value(p, "first_node"));
    add_step(t, plan, directory, "cluster");
    buf_adds(&t->text, "4. ocf-aws check\n");
    if (s->earlier != nullptr && setup_difference(p, s->earlier, s->options)[0] != '\0') {
        SAY(t, "5. Former ports, routes and permissions stay until the administrator runs:\n",
            "5. 不要になったポート、ルート、権限を削除するため、管理者権限で実行します:\n");
        add_command(t, directory, "aws", " --revoke");
    }
    SAY(t,
        "\nThe scripts can be run again, and with --dry-run they only show their "
        "plan.\n%s/sheet.md has each value with its "
        "reason.\n",
        "\nスクリプトは再実行できます。--dry-run "
        "を付けると、変更内容の表示だけを行います。\n設定値と設定理由は %s/sheet.ja.md "
        "にあります。\n",
        directory);
}

static const char *
combine(struct terminal *t, const struct setup *s)
{
    struct parts *p = s->p;
    OCF_XML struct xml_document *document = plan_make(p);
    const struct xml_node *plan = xml_root(document, nullptr);
    const struct xml_node *refusal = xml_select(plan, "refuse");
    const char *directory = parts_value(p, "output");
    const char *secrets = "";

    if (refusal != nullptr && s->earlier != nullptr) {
        return PROBLEM(
            t, "%s\nOmitted options keep their values, unless --without names them: %s",
            "%s\n省略したオプションは、--without で解除しない限り前回の値を引き継ぎます: %s",
            parts_text(refusal, t->language), parts_value(p, "wanted_options"));
    }
    if (refusal != nullptr) {
        return pool_format("%s", parts_text(refusal, t->language));
    }
    PASS_PROBLEM(p->problem);
    for (const struct xml_node **n = SELECT(plan, "password"); *n != nullptr; n++) {
        secrets = pool_add_word(secrets, cib_attribute(*n, "name"));
    }
    parts_give(p, "secrets", secrets);
    PASS_PROBLEM(setup_write_files(t, p, plan, directory));
    add_summary(t, s, plan, directory);
    return nullptr;
}

/* Without a cluster, the facts are options, and only the directory has the earlier ones. */
static const char *
recall_from_directory(struct setup *s)
{
    const char *service = variables_get(s->typed, "service");
    const char *old_service = variables_get(s->written, "service");

    if (service == nullptr || variables_get(s->typed, "nodes") == nullptr ||
        (old_service != nullptr && strcmp(service, old_service) == 0)) {
        s->earlier = s->written;
    }
    PASS_PROBLEM(setup_keep_omitted(s));
    s->p->given = nullptr;
    setup_give_options(s->p, s->options, OPTIONS_FACTS);
    PASS_PROBLEM(setup_read_facts(s->t, s->p));
    s->facts = s->p->given;
    return nullptr;
}

static const char *
recall_from_cluster(struct setup *s)
{
    s->p->given = nullptr;
    setup_give_options(s->p, s->typed, OPTIONS_FACTS);
    PASS_PROBLEM(setup_read_facts(s->t, s->p));
    s->facts = s->p->given;
    PASS_PROBLEM(setup_recall(s, nullptr));
    /* A whole command line for a service that the cluster lacks is a fresh start. */
    if (s->earlier != nullptr || variables_get(s->typed, "service") != nullptr) {
        return nullptr;
    }
    return setup_read_options(s->t, s->p,
                              shell_split(setup_command_line(s->p, s->written, OPTIONS_OF_SERVICE)),
                              &s->earlier);
}

/* Ask for the missing options that meet the condition, and note whether there was one. */
static const char *
complete(struct setup *s, const char *condition, const struct variable **options)
{
    const struct variable *before = *options;

    PASS_PROBLEM(setup_complete_options(s->t, s->p, condition, options));
    s->has_asked = s->has_asked || *options != before;
    return nullptr;
}

const char *
setup_run(struct terminal *t, struct parts *p, const char *const *arguments)
{
    struct setup s = {.t = t, .p = p};
    bool is_offline = false;

    if (setup_wants_help(p, arguments)) {
        setup_add_help(t, p);
        return nullptr;
    }
    PASS_PROBLEM(setup_read_options(t, p, arguments, &s.typed));
    setup_give_options(p, s.typed, OPTIONS_ALL);
    PASS_PROBLEM(complete(&s, "@name='name'", &s.typed));
    PASS_PROBLEM(setup_read_sheet(&s));
    is_offline = variables_get(s.typed, "nodes") != nullptr ||
                 (variables_get(s.written, "nodes") != nullptr && !setup_cluster_answers());
    PASS_PROBLEM(is_offline ? recall_from_directory(&s) : recall_from_cluster(&s));
    PASS_PROBLEM(setup_keep_omitted(&s));
    PASS_PROBLEM(complete(&s, OPTIONS_ALL, &s.options));
    /* A complete command line never waits for an answer. */
    if (s.has_asked) {
        setup_offer_options(t, p, &s.options);
    }
    PASS_PROBLEM(setup_check_options(t, p));
    PASS_PROBLEM(setup_pin_defaults(&s));
    setup_give_difference(&s);
    return combine(t, &s);
}
