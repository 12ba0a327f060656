/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A plan as a file for crmsh. Each command is a paragraph. The file is ASCII, because crmsh reads
 * it in the encoding of the locale.
 */
#include "setup/plan.h"

#define A(n, name) cib_attribute((n), (name))
#define NEXT_LINE  " \\\n   "
#define PLAIN      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"

/* crmsh warns of meta attributes that it does not know, so cluster.sh sets these afterwards. */
#define FOR_CRMSH "[not(@after-crmsh) or /plan/@example != '']"

static void
add_value(struct buf *b, const char *value)
{
    if (value[strspn(value, PLAIN)] == '\0') {
        buf_adds(b, value);
        return;
    }
    buf_adds(b, "\"");
    for (; value[0] != '\0'; value++) {
        buf_adds(b, value[0] == '"' || value[0] == '\\' ? "\\" : "");
        buf_add(b, value, 1);
    }
    buf_adds(b, "\"");
}

static void
add_option(struct buf *b, const char *name, const char *value)
{
    if (value[0] != '\0') {
        BUF_CAT(b, " ", name, "=");
        add_value(b, value);
    }
}

/* Write a keyword and the pairs, if there are any. */
static void
add_pairs(struct buf *b, const char *keyword, const struct xml_node **pairs)
{
    for (size_t i = 0; pairs[i] != nullptr; i++) {
        buf_adds(b, i == 0 ? keyword : NEXT_LINE "    ");
        add_option(b, A(pairs[i], "name"), A(pairs[i], "value"));
    }
}

static const char *
score_of(const struct xml_node *n)
{
    return cib_is(n, "score", "INFINITY")    ? "inf"
           : cib_is(n, "score", "-INFINITY") ? "-inf"
                                             : A(n, "score");
}

static void
add_terms(struct buf *b, const struct xml_node *n)
{
    const struct xml_node **terms = SELECT(n, "when");

    for (size_t i = 0; terms[i] != nullptr; i++) {
        if (i > 0) {
            BUF_CAT(b, NEXT_LINE " ", A(n, "join"));
        }
        if (xml_attribute(terms[i], "value") == nullptr) {
            BUF_CAT(b, " ", A(terms[i], "is"), " ", A(terms[i], "attribute"));
        } else {
            BUF_CAT(b, " ", A(terms[i], "attribute"), " ", A(terms[i], "is"), " ",
                    A(terms[i], "value"));
        }
    }
}

static void
add_resource(struct buf *b, const struct xml_node *n)
{
    const char *id = A(n, "id");

    BUF_CAT(b, "\n\nprimitive ", id, " ",
            A(n, xml_attribute(n, "suse-agent") != nullptr ? "suse-agent" : "agent"));
    add_pairs(b, NEXT_LINE " params", SELECT(n, "param"));
    for (const struct xml_node **variant = SELECT(n, "variant"); *variant != nullptr; variant++) {
        buf_adds(b, NEXT_LINE " params 1: rule inf:");
        add_terms(b, *variant);
        add_pairs(b, "", SELECT(*variant, "param"));
    }
    for (const struct xml_node **op = SELECT(n, "op"); *op != nullptr; op++) {
        BUF_CAT(b, NEXT_LINE " op ", A(*op, "name"));
        add_option(b, "interval", A(*op, "interval")[0] != '\0' ? A(*op, "interval") : "0s");
        add_option(b, "timeout", A(*op, "timeout"));
        add_option(b, "role", A(*op, "role"));
        add_option(b, "on-fail", A(*op, "on-fail"));
        add_option(b, "enabled", A(*op, "enabled"));
        add_option(b, "OCF_CHECK_LEVEL", A(*op, "level"));
    }
    add_pairs(b, NEXT_LINE " meta", SELECT(n, "meta" FOR_CRMSH));
    if (xml_attribute(n, "clone") != nullptr) {
        BUF_CAT(b, "\n\nclone ", id, "-clone ", id);
        add_pairs(b, NEXT_LINE " meta", SELECT(n, "clone-meta" FOR_CRMSH));
    }
}

static void
add_top(struct buf *b, const struct xml_node *top)
{
    const struct xml_node **members = plan_members(top);

    for (size_t i = 0; members[i] != nullptr; i++) {
        add_resource(b, members[i]);
    }
    if (plan_is(top, "group")) {
        BUF_CAT(b, "\n\ngroup ", A(top, "id"));
        for (size_t i = 0; members[i] != nullptr; i++) {
            BUF_CAT(b, " ", A(members[i], "id"));
        }
        add_pairs(b, NEXT_LINE " meta", SELECT(top, "meta" FOR_CRMSH));
    }
}

static void
add_constraint(struct buf *b, const struct xml_node *n)
{
    const char *id = A(n, "id");
    const char *resource = A(n, "resource");
    const char *role = A(n, "with-role");

    if (plan_is(n, "location")) {
        BUF_CAT(b, "\n\nlocation ", id, " ", resource);
        add_option(b, "resource-discovery", A(n, "discovery"));
        buf_adds(b, NEXT_LINE " rule");
        add_option(b, "$role", A(n, "role"));
        BUF_CAT(b, " ", score_of(n), ":");
        add_terms(b, n);
    } else if (plan_is(n, "colocation")) {
        BUF_CAT(b, "\n\ncolocation ", id, " ", score_of(n), ": ", resource,
                role[0] != '\0' ? ":Started " : " ", A(n, "with"), role[0] != '\0' ? ":" : "",
                role);
    } else if (plan_is(n, "order")) {
        BUF_CAT(b, "\n\norder ", id, " ", A(n, "kind"), A(n, "kind")[0] != '\0' ? ": " : "",
                A(n, "first"), ":", A(n, "first-action"), " ", A(n, "then"), ":",
                A(n, "then-action"));
        add_option(b, "symmetrical", A(n, "symmetrical"));
    } else {
        BUF_CAT(b, "\n\nrsc_ticket ", id, " ", A(n, "ticket"), ": ", resource);
        add_option(b, "loss-policy", A(n, "loss-policy"));
    }
}

void
write_crm(struct buf *b, const struct xml_node *plan)
{
    const struct xml_node **levels = SELECT(plan, "level");

    for (const struct xml_node **n = SELECT(plan, "header[@of='crm']"); *n != nullptr; n++) {
        BUF_CAT(b, b->len > 0 ? "\n# " : "# ", A(*n, "en"));
    }
    add_pairs(b, pool_format("\n\nproperty %s:", A(plan, "property")),
              plan_settings(plan, "property"));
    add_pairs(b, pool_format("\n\nrsc_defaults %s:", A(plan, "default")),
              plan_settings(plan, "default"));
    for (const struct xml_node **n = SELECT(plan, "node[@number][attribute]"); *n != nullptr; n++) {
        BUF_CAT(b, "\n\nnode ", A(*n, "number"), ": ", A(*n, "name"));
        add_pairs(b, " attributes", SELECT(*n, "attribute"));
    }
    for (const struct xml_node **top = plan_top(plan); *top != nullptr; top++) {
        add_top(b, *top);
    }
    for (const struct xml_node **n = plan_constraints(plan); *n != nullptr; n++) {
        add_constraint(b, *n);
    }
    for (size_t i = 0; levels[i] != nullptr; i++) {
        BUF_CAT(b, i == 0 ? "\n\nfencing_topology pattern:.* " : " ", A(levels[i], "device"));
    }
    for (const struct xml_node **n = SELECT(plan, "alert"); *n != nullptr; n++) {
        BUF_CAT(b, "\n\nalert ", A(*n, "id"), " \"", A(*n, "path"), "\"");
    }
    buf_adds(b, "\n");
}
