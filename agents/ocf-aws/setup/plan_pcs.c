/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A plan as a script of pcs commands. Each command is a paragraph. The script runs without a
 * warning by pcs 0.11 and 0.12.
 */
#include "base/text.h"
#include "setup/plan.h"

#define A(n, name) cib_attribute((n), (name))
#define NEXT_LINE  " \\\n   "

/* The script changes a copy of the CIB by these functions, and pushes all changes at once. */
static const char functions[] =
    "cib=$(mktemp)\n"
    "trap 'rm -f \"$cib\" \"$cib.before\"' EXIT\n"
    "pcs cluster cib \"$cib\"\n"
    "cp \"$cib\" \"$cib.before\"\n"
    "change() {\n"
    "    pcs -f \"$cib\" \"$@\"\n"
    "}\n"
    "# add_resource AGENT PARAMETERS XML: pcs 0.12 runs an agent before its resource exists, and\n"
    "# shows each line of its log as a warning. Only the agents of ocf-aws are made for that.\n"
    "add_resource() {\n"
    "    metadata=$(crm_resource --show-metadata \"$1\") ||\n"
    "        { echo \"the agent $1 is not installed\" >&2 && exit 1; }\n"
    "    for parameter in $2; do\n"
    "        printf %s \"$metadata\" | grep -q \"<parameter .*name=.${parameter}[\\\"']\" ||\n"
    "            { echo \"the agent $1 has no parameter $parameter; install a newer one\" >&2 && "
    "exit 1; }\n"
    "    done\n"
    "    CIB_file=$cib cibadmin --create --scope resources --xml-text \"$3\"\n"
    "}\n"
    "# add_rule EXPRESSION ARGUMENT...: pcs 0.11 takes an expression as words, and 0.12 as one "
    "text.\n"
    "add_rule() {\n"
    "    expression=$1\n"
    "    shift\n"
    "    # shellcheck disable=SC2086 # words\n"
    "    case $(pcs --version) in\n"
    "    0.1[01].*) change constraint location \"$@\" $expression ;;\n"
    "    *) change constraint location \"$@\" \"$expression\" ;;\n"
    "    esac\n"
    "}";

static void
add_words(struct buf *b, const char *const *words)
{
    for (; *words != nullptr; words++) {
        if ((*words)[0] != '\0') {
            buf_adds(b, " ");
            shell_add_word(b, *words);
        }
    }
}

/* Append the words that are not empty. */
#define WORDS(b, ...)          add_words((b), (const char *const[]){__VA_ARGS__, nullptr})
#define CALL(b, function, ...) (buf_adds((b), "\n\n" function), WORDS((b), __VA_ARGS__))
#define CHANGE(b, ...)         CALL((b), "change", __VA_ARGS__)

/* Return NAME=VALUE for an attribute of an element, or "". */
static const char *
option(const char *name, const struct xml_node *n, const char *attribute)
{
    return A(n, attribute)[0] == '\0' ? "" : pool_format("%s=%s", name, A(n, attribute));
}

static void
add_pairs(struct buf *b, const struct xml_node **pairs)
{
    for (; *pairs != nullptr; pairs++) {
        BUF_CAT(b, NEXT_LINE, " ", A(*pairs, "name"), "=");
        shell_add_word(b, A(*pairs, "value"));
    }
}

static void
change_meta(struct buf *b, const char *id, const struct xml_node **pairs)
{
    if (*pairs != nullptr) {
        CHANGE(b, "resource", "meta", id);
        add_pairs(b, pairs);
    }
}

/* pcs makes no rules for parameters. */
static void
add_variant(struct buf *b, const struct xml_node *variant)
{
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);

    write_cib_variant(&text, variant);
    buf_adds(b, "\n\nCIB_file=$cib cibadmin --modify --allow-create --scope resources --xml-text ");
    shell_add_word(b, buf_str(&text));
}

/* Write a resource whose agent is of another project. */
static void
add_foreign_resource(struct buf *b, const struct xml_node *n)
{
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);
    const char *names = "";

    for (const struct xml_node **param = SELECT(n, "param"); *param != nullptr; param++) {
        names = pool_format("%s%s%s", names, names[0] != '\0' ? " " : "", A(*param, "name"));
    }
    buf_adds(&text, "\n");
    write_cib_resource(&text, n);
    CALL(b, "add_resource", A(n, "agent"));
    buf_adds(b, " ");
    shell_add_word(b, names);
    buf_adds(b, " ");
    shell_add_word(b, buf_str(&text));
}

static void
add_resource(struct buf *b, const struct xml_node *n)
{
    const char *id = A(n, "id");
    const char *agent = A(n, "agent");
    bool is_device = text_begins_with(agent, "stonith:");
    const struct xml_node **meta = SELECT(n, "meta");

    if (!is_device && !text_begins_with(agent, "ocf:aws:")) {
        add_foreign_resource(b, n);
        return;
    }
    CHANGE(b, is_device ? "stonith" : "resource", "create", id,
           is_device ? agent + strlen("stonith:") : agent);
    add_pairs(b, SELECT(n, "param"));
    for (const struct xml_node **op = SELECT(n, "op"); *op != nullptr; op++) {
        buf_adds(b, NEXT_LINE);
        WORDS(b, "op", A(*op, "name"), option("interval", *op, "interval"),
              option("timeout", *op, "timeout"), option("role", *op, "role"),
              option("on-fail", *op, "on-fail"), option("enabled", *op, "enabled"),
              option("OCF_CHECK_LEVEL", *op, "level"));
    }
    if (*meta != nullptr) {
        buf_adds(b, NEXT_LINE " meta");
        add_pairs(b, meta);
    }
    if (!is_device) {
        buf_adds(b, NEXT_LINE);
        WORDS(b, xml_attribute(n, "clone") != nullptr ? "clone" : "", "--no-default-ops");
    }
    change_meta(b, pool_format("%s-clone", id), SELECT(n, "clone-meta"));
    for (const struct xml_node **variant = SELECT(n, "variant"); *variant != nullptr; variant++) {
        add_variant(b, *variant);
    }
}

/* The option --group of `resource create` is deprecated, and pcs 0.11.5 lacks its successor. */
static void
add_top(struct buf *b, const struct xml_node *top)
{
    const struct xml_node **members = plan_members(top);

    for (size_t i = 0; members[i] != nullptr; i++) {
        add_resource(b, members[i]);
    }
    if (plan_is(top, "group")) {
        CHANGE(b, "resource", "group", "add", A(top, "id"));
        for (size_t i = 0; members[i] != nullptr; i++) {
            WORDS(b, A(members[i], "id"));
        }
        change_meta(b, A(top, "id"), SELECT(top, "meta"));
    }
}

static void
add_location(struct buf *b, const struct xml_node *n)
{
    OCF_BUF struct buf expression = BUF_INIT(POOL_TEXT_MAX);

    for (const struct xml_node **term = SELECT(n, "when"); *term != nullptr; term++) {
        if (expression.len > 0) {
            BUF_CAT(&expression, " ", A(n, "join"), " ");
        }
        if (xml_attribute(*term, "value") == nullptr) {
            BUF_CAT(&expression, A(*term, "is"), " ", A(*term, "attribute"));
        } else {
            BUF_CAT(&expression, A(*term, "attribute"), " ", A(*term, "is"), " ",
                    A(*term, "value"));
        }
    }
    CALL(b, "add_rule", buf_str(&expression));
    buf_adds(b, NEXT_LINE);
    WORDS(b, A(n, "resource"), "rule", option("constraint-id", n, "id"),
          option("resource-discovery", n, "discovery"), option("role", n, "role"),
          option("score", n, "score"));
}

static void
add_constraint(struct buf *b, const struct xml_node *n)
{
    const char *id = option("id", n, "id");

    if (plan_is(n, "location")) {
        add_location(b, n);
    } else if (plan_is(n, "colocation")) {
        CHANGE(b, "constraint", "colocation", "add", A(n, "resource"), "with", A(n, "with-role"),
               A(n, "with"), option("score", n, "score"), id);
    } else if (plan_is(n, "order")) {
        CHANGE(b, "constraint", "order", A(n, "first-action"), A(n, "first"));
        buf_adds(b, " \"then\"");
        WORDS(b, A(n, "then-action"), A(n, "then"), option("kind", n, "kind"),
              option("symmetrical", n, "symmetrical"), id);
    } else {
        CHANGE(b, "constraint", "ticket", "add", A(n, "ticket"), A(n, "resource"),
               option("loss-policy", n, "loss-policy"), id);
    }
}

static void
add_defaults(struct buf *b, const struct xml_node *plan)
{
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);

    buf_adds(&text, "\n");
    write_cib_defaults(&text, plan);
    buf_adds(b, "\n\n# pcs warns whenever it sets a default.\n"
                "CIB_file=$cib cibadmin --modify --allow-create --scope configuration --xml-text ");
    shell_add_word(b, buf_str(&text));
}

static void
add_settings(struct buf *b, const struct xml_node *plan)
{
    const struct xml_node **properties = plan_settings(plan, "property");

    if (*properties != nullptr) {
        CHANGE(b, "property", "set");
        add_pairs(b, properties);
    }
    if (*plan_settings(plan, "default") != nullptr) {
        add_defaults(b, plan);
    }
    for (const struct xml_node **n = SELECT(plan, "node[@number][attribute]"); *n != nullptr; n++) {
        CHANGE(b, "node", "attribute", A(*n, "name"));
        add_pairs(b, SELECT(*n, "attribute"));
    }
}

void
write_pcs(struct buf *b, const struct xml_node *plan)
{
    buf_adds(b, "#!/bin/sh\n");
    for (const struct xml_node **n = SELECT(plan, "header[@of='pcs']"); *n != nullptr; n++) {
        BUF_CAT(b, "# ", A(*n, "en"), A(*n, "ja")[0] != '\0' ? "\n# " : "", A(*n, "ja"), "\n");
    }
    BUF_CAT(b, "set -eu\n\n", functions);
    add_settings(b, plan);
    for (const struct xml_node **top = plan_top(plan); *top != nullptr; top++) {
        add_top(b, *top);
    }
    for (const struct xml_node **n = plan_constraints(plan); *n != nullptr; n++) {
        add_constraint(b, *n);
    }
    for (const struct xml_node **n = SELECT(plan, "level"); *n != nullptr; n++) {
        CHANGE(b, "stonith", "level", "add", A(*n, "index"), "regexp%.*", A(*n, "device"));
    }
    for (const struct xml_node **n = SELECT(plan, "alert"); *n != nullptr; n++) {
        CHANGE(b, "alert", "create", option("id", *n, "id"), option("path", *n, "path"));
    }
    buf_adds(b, "\n\npcs cluster cib-push \"$cib\" diff-against=\"$cib.before\"\n");
}
