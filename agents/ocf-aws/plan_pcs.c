/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A plan as a script of pcs commands. Each command is a paragraph. */
#include "base/text.h"
#include "plan.h"

#define A(n, name) cib_attribute((n), (name))
#define NEXT_LINE  " \\\n   "

static void
add_words(struct buf *b, const char *const *words)
{
    for (; *words != NULL; words++) {
        if ((*words)[0] != '\0') {
            buf_adds(b, " ");
            shell_add_word(b, *words);
        }
    }
}

/* Append the words that are not empty. */
#define WORDS(b, ...)  add_words((b), (const char *const[]){__VA_ARGS__, NULL})
#define CHANGE(b, ...) (buf_adds((b), "\n\nchange"), WORDS((b), __VA_ARGS__))

/* Return NAME=VALUE for an attribute of an element, or "". */
static const char *
option(const char *name, const struct xml_node *n, const char *attribute)
{
    return A(n, attribute)[0] == '\0' ? "" : pool_format("%s=%s", name, A(n, attribute));
}

static void
add_pairs(struct buf *b, const struct xml_node **pairs)
{
    for (; *pairs != NULL; pairs++) {
        BUF_CAT(b, NEXT_LINE, " ", A(*pairs, "name"), "=");
        shell_add_word(b, A(*pairs, "value"));
    }
}

static void
change_meta(struct buf *b, const char *id, const struct xml_node **pairs)
{
    if (*pairs != NULL) {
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

static void
add_resource(struct buf *b, const struct xml_node *n)
{
    const char *id = A(n, "id");
    const char *agent = A(n, "agent");
    bool is_device = text_begins_with(agent, "stonith:");
    bool is_promotable = xml_select(n, "clone-meta[@name='promotable']") != NULL;
    const struct xml_node **meta = SELECT(n, "meta");

    CHANGE(b, is_device ? "stonith" : "resource", "create", id,
           is_device ? agent + strlen("stonith:") : agent);
    add_pairs(b, SELECT(n, "param"));
    for (const struct xml_node **op = SELECT(n, "op"); *op != NULL; op++) {
        buf_adds(b, NEXT_LINE);
        WORDS(b, "op", A(*op, "name"), option("interval", *op, "interval"),
              option("timeout", *op, "timeout"), option("role", *op, "role"),
              option("on-fail", *op, "on-fail"), option("enabled", *op, "enabled"),
              option("OCF_CHECK_LEVEL", *op, "level"));
    }
    if (*meta != NULL) {
        buf_adds(b, NEXT_LINE " meta");
        add_pairs(b, meta);
    }
    if (!is_device) {
        buf_adds(b, NEXT_LINE);
        WORDS(b,
              is_promotable                       ? "promotable"
              : xml_attribute(n, "clone") != NULL ? "clone"
                                                  : "",
              "--no-default-ops", A(n, "group")[0] != '\0' ? "--group" : "", A(n, "group"));
    }
    change_meta(b, pool_format("%s-clone", id), SELECT(n, "clone-meta[@name!='promotable']"));
    for (const struct xml_node **variant = SELECT(n, "variant"); *variant != NULL; variant++) {
        add_variant(b, *variant);
    }
}

static void
add_location(struct buf *b, const struct xml_node *n)
{
    const struct xml_node **terms = SELECT(n, "when");

    CHANGE(b, "constraint", "location", A(n, "resource"), "rule", option("constraint-id", n, "id"),
           option("role", n, "role"), option("score", n, "score"));
    for (size_t i = 0; terms[i] != NULL; i++) {
        bool is_unary = xml_attribute(terms[i], "value") == NULL;

        buf_adds(b, NEXT_LINE);
        WORDS(b, i > 0 ? A(n, "join") : "", A(terms[i], is_unary ? "is" : "attribute"),
              A(terms[i], is_unary ? "attribute" : "is"), A(terms[i], "value"));
    }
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
add_settings(struct buf *b, const struct xml_node *plan)
{
    const struct xml_node **properties = plan_settings(plan, "property");
    const struct xml_node **defaults = plan_settings(plan, "default");

    if (*properties != NULL) {
        CHANGE(b, "property", "set");
        add_pairs(b, properties);
    }
    if (*defaults != NULL) {
        CHANGE(b, "resource", "defaults", "update");
        add_pairs(b, defaults);
    }
    for (const struct xml_node **n = SELECT(plan, "node[@number][attribute]"); *n != NULL; n++) {
        CHANGE(b, "node", "attribute", A(*n, "name"));
        add_pairs(b, SELECT(*n, "attribute"));
    }
}

void
write_pcs(struct buf *b, const struct xml_node *plan)
{
    buf_adds(b, "#!/bin/sh\n");
    for (const struct xml_node **n = SELECT(plan, "header[@of='pcs']"); *n != NULL; n++) {
        BUF_CAT(b, "# ", A(*n, "en"), A(*n, "ja")[0] != '\0' ? "\n# " : "", A(*n, "ja"), "\n");
    }
    buf_adds(b, "set -eu\n\n"
                "cib=$(mktemp)\n"
                "trap 'rm -f \"$cib\" \"$cib.before\"' EXIT\n"
                "pcs cluster cib \"$cib\"\n"
                "cp \"$cib\" \"$cib.before\"\n"
                "change() {\n    pcs -f \"$cib\" \"$@\"\n}");
    add_settings(b, plan);
    for (const struct xml_node **top = plan_top(plan); *top != NULL; top++) {
        for (const struct xml_node **member = plan_members(*top); *member != NULL; member++) {
            add_resource(b, *member);
        }
        change_meta(b, A(*top, "id"), SELECT(*top, "self::group/meta"));
    }
    for (const struct xml_node **n = plan_constraints(plan); *n != NULL; n++) {
        add_constraint(b, *n);
    }
    for (const struct xml_node **n = SELECT(plan, "level"); *n != NULL; n++) {
        CHANGE(b, "stonith", "level", "add", A(*n, "index"), "regexp%.*", A(*n, "device"));
    }
    for (const struct xml_node **n = SELECT(plan, "alert"); *n != NULL; n++) {
        CHANGE(b, "alert", "create", option("id", *n, "id"), option("path", *n, "path"));
    }
    buf_adds(b, "\n\npcs cluster cib-push \"$cib\" diff-against=\"$cib.before\"\n");
}
