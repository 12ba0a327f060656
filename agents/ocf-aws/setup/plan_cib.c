/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A plan as Pacemaker's XML. */
#include "setup/plan.h"

#define A(n, name) cib_attribute((n), (name))

/* An XML text that is being written. */
struct writer {
    struct buf *b;
    int depth;
    bool marks_own_values;
};

/* Write a tag with the attributes that are not empty. `end` is ">" or "/>". */
static void
add_tag(struct writer *w, const char *name, const char *end, const char *const *attributes)
{
    buf_addf(w->b, "%*s<%s", 2 * w->depth, "", name);
    for (; attributes[0] != nullptr; attributes += 2) {
        if (attributes[1][0] != '\0') {
            BUF_CAT(w->b, " ", attributes[0], "=\"");
            buf_add_xml(w->b, attributes[1]);
            buf_adds(w->b, "\"");
        }
    }
    BUF_CAT(w->b, end, "\n");
    w->depth += end[0] == '>';
}

#define OPEN(w, name, ...)  add_tag((w), (name), ">", (const char *const[]){__VA_ARGS__, nullptr})
#define EMPTY(w, name, ...) add_tag((w), (name), "/>", (const char *const[]){__VA_ARGS__, nullptr})

static void
close_tag(struct writer *w, const char *name)
{
    buf_addf(w->b, "%*s</%s>\n", 2 * --w->depth, "", name);
}

static void
mark_own(struct writer *w, const struct xml_node *n)
{
    if (w->marks_own_values && xml_attribute(n, "own") != nullptr) {
        buf_addf(w->b, "%*s<!-- own / 要変更 -->\n", 2 * w->depth, "");
    }
}

static void
add_pair(struct writer *w, const char *id, const char *name, const char *value)
{
    EMPTY(w, "nvpair", "id", id, "name", name, "value", value);
}

static void
add_pairs(struct writer *w, const char *set, const struct xml_node **pairs)
{
    for (; *pairs != nullptr; pairs++) {
        const char *name = A(*pairs, "name");
        const char *id = xml_attribute(*pairs, "id");

        mark_own(w, *pairs);
        add_pair(w, id != nullptr ? id : pool_format("%s-%s", set, name), name, A(*pairs, "value"));
    }
}

static void
add_set(struct writer *w, const char *tag, const char *id, const struct xml_node **pairs)
{
    if (*pairs != nullptr) {
        OPEN(w, tag, "id", id);
        add_pairs(w, id, pairs);
        close_tag(w, tag);
    }
}

static void
add_rule(struct writer *w, const struct xml_node *n, const char *id, const char *score)
{
    const struct xml_node **terms = SELECT(n, "when");

    OPEN(w, "rule", "id", pool_format("%s-rule", id), "role", A(n, "role"), "score", score,
         "boolean-op", A(n, "join"));
    for (size_t i = 0; terms[i] != nullptr; i++) {
        EMPTY(w, "expression", "id", pool_format("%s-%zu", id, i + 1), "attribute",
              A(terms[i], "attribute"), "operation", A(terms[i], "is"), "value",
              A(terms[i], "value"));
    }
    close_tag(w, "rule");
}

static void
add_variant(struct writer *w, const struct xml_node *variant)
{
    const char *id = A(variant, "id");

    OPEN(w, "instance_attributes", "id", id, "score", "1");
    add_rule(w, variant, id, "INFINITY");
    add_pairs(w, id, SELECT(variant, "param"));
    close_tag(w, "instance_attributes");
}

void
write_cib_variant(struct buf *b, const struct xml_node *variant)
{
    struct writer w = {.b = b};

    OPEN(&w, "primitive", "id", A(xml_parent(variant), "id"));
    add_variant(&w, variant);
    close_tag(&w, "primitive");
}

static void
add_operation(struct writer *w, const char *resource, const struct xml_node *op)
{
    const char *level = A(op, "level");
    const char *interval = xml_attribute(op, "interval");
    const char *variety = pool_format("%s%s", A(op, "role"), level);
    const char *id =
        pool_format("%s-%s%s%s", resource, A(op, "name"), variety[0] != '\0' ? "-" : "", variety);

    add_tag(w, "op", level[0] != '\0' ? ">" : "/>",
            (const char *const[]){"id", id, "name", A(op, "name"), "interval",
                                  interval != nullptr ? interval : "0s", "timeout",
                                  A(op, "timeout"), "role", A(op, "role"), "on-fail",
                                  A(op, "on-fail"), "enabled", A(op, "enabled"), nullptr});
    if (level[0] != '\0') {
        OPEN(w, "instance_attributes", "id", pool_format("%s-attributes", id));
        add_pair(w, pool_format("%s-level", id), "OCF_CHECK_LEVEL", level);
        close_tag(w, "instance_attributes");
        close_tag(w, "op");
    }
}

static void
add_primitive(struct writer *w, const struct xml_node *n)
{
    const char *id = A(n, "id");
    const char **agent = pool_split(A(n, "agent"), ":");
    bool has_provider = agent[2] != nullptr;

    mark_own(w, n);
    OPEN(w, "primitive", "id", id, "class", agent[0], "provider", has_provider ? agent[1] : "",
         "type", agent[1 + has_provider]);
    add_set(w, "instance_attributes", pool_format("%s-attributes", id), SELECT(n, "param"));
    for (const struct xml_node **variant = SELECT(n, "variant"); *variant != nullptr; variant++) {
        add_variant(w, *variant);
    }
    add_set(w, "meta_attributes", pool_format("%s-meta", id), SELECT(n, "meta"));
    OPEN(w, "operations", "id", "");
    for (const struct xml_node **op = SELECT(n, "op"); *op != nullptr; op++) {
        add_operation(w, id, *op);
    }
    close_tag(w, "operations");
    close_tag(w, "primitive");
}

static void
add_top(struct writer *w, const struct xml_node *n)
{
    bool is_group = plan_is(n, "group");
    const char *id = is_group ? A(n, "id") : pool_format("%s-clone", A(n, "id"));

    if (!is_group && xml_attribute(n, "clone") == nullptr) {
        add_primitive(w, n);
        return;
    }
    OPEN(w, is_group ? "group" : "clone", "id", id);
    add_set(w, "meta_attributes", pool_format("%s-meta", id),
            SELECT(n, "%s", is_group ? "meta" : "clone-meta"));
    for (const struct xml_node **member = plan_members(n); *member != nullptr; member++) {
        add_primitive(w, *member);
    }
    close_tag(w, is_group ? "group" : "clone");
}

void
write_cib_resource(struct buf *b, const struct xml_node *resource)
{
    struct writer w = {.b = b};

    add_top(&w, resource);
}

static void
add_constraint(struct writer *w, const struct xml_node *n)
{
    const char *id = A(n, "id");
    const char *resource = A(n, "resource");

    mark_own(w, n);
    if (plan_is(n, "location")) {
        OPEN(w, "rsc_location", "id", id, "rsc", resource, "resource-discovery", A(n, "discovery"));
        add_rule(w, n, id, A(n, "score"));
        close_tag(w, "rsc_location");
    } else if (plan_is(n, "colocation")) {
        EMPTY(w, "rsc_colocation", "id", id, "rsc", resource, "rsc-role",
              A(n, "with-role")[0] != '\0' ? "Started" : "", "with-rsc", A(n, "with"),
              "with-rsc-role", A(n, "with-role"), "score", A(n, "score"));
    } else if (plan_is(n, "order")) {
        EMPTY(w, "rsc_order", "id", id, "first", A(n, "first"), "first-action",
              A(n, "first-action"), "then", A(n, "then"), "then-action", A(n, "then-action"),
              "kind", A(n, "kind"), "symmetrical", A(n, "symmetrical"));
    } else {
        EMPTY(w, "rsc_ticket", "id", id, "rsc", resource, "ticket", A(n, "ticket"), "loss-policy",
              A(n, "loss-policy"));
    }
}

static void
add_node(struct writer *w, const struct xml_node *n)
{
    const struct xml_node **attributes = SELECT(n, "attribute");

    mark_own(w, n);
    add_tag(w, "node", *attributes != nullptr ? ">" : "/>",
            (const char *const[]){"id", A(n, "number"), "uname", A(n, "name"), nullptr});
    if (*attributes != nullptr) {
        add_set(w, "instance_attributes", pool_format("nodes-%s", A(n, "number")), attributes);
        close_tag(w, "node");
    }
}

static void
add_level(struct writer *w, const struct xml_node *n)
{
    EMPTY(w, "fencing-level", "id", A(n, "id"), "target-pattern", ".*", "index", A(n, "index"),
          "devices", A(n, "device"));
}

static void
add_alert(struct writer *w, const struct xml_node *n)
{
    EMPTY(w, "alert", "id", A(n, "id"), "path", A(n, "path"));
}

static void
add_section(struct writer *w, const char *tag, const struct xml_node **all,
            void (*add)(struct writer *w, const struct xml_node *n))
{
    OPEN(w, tag, "id", "");
    for (; *all != nullptr; all++) {
        add(w, *all);
    }
    close_tag(w, tag);
}

static void
add_defaults(struct writer *w, const struct xml_node *plan)
{
    OPEN(w, "rsc_defaults", "id", "");
    add_set(w, "meta_attributes", A(plan, "default"), plan_settings(plan, "default"));
    close_tag(w, "rsc_defaults");
}

void
write_cib_defaults(struct buf *b, const struct xml_node *plan)
{
    struct writer w = {.b = b};

    OPEN(&w, "configuration", "id", "");
    add_defaults(&w, plan);
    close_tag(&w, "configuration");
}

void
write_cib(struct buf *b, const struct xml_node *plan)
{
    struct writer w = {.b = b, .marks_own_values = A(plan, "example")[0] != '\0'};
    const struct xml_node **levels = SELECT(plan, "level");
    const struct xml_node **alerts = SELECT(plan, "alert");

    buf_adds(b, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    for (const struct xml_node **n = SELECT(plan, "header[@of='xml']"); *n != nullptr; n++) {
        BUF_CAT(b, "<!-- ", A(*n, "en"), A(*n, "ja")[0] != '\0' ? "\n     " : "", A(*n, "ja"),
                " -->\n");
    }
    OPEN(&w, "cib", "crm_feature_set", "3.1.0", "validate-with", "pacemaker-3.7", "admin_epoch",
         "0", "epoch", "1", "num_updates", "0");
    OPEN(&w, "configuration", "id", "");
    OPEN(&w, "crm_config", "id", "");
    add_set(&w, "cluster_property_set", A(plan, "property"), plan_settings(plan, "property"));
    close_tag(&w, "crm_config");
    add_section(&w, "nodes", SELECT(plan, "node[@number]"), add_node);
    add_section(&w, "resources", plan_top(plan), add_top);
    add_section(&w, "constraints", plan_constraints(plan), add_constraint);
    if (*levels != nullptr) {
        add_section(&w, "fencing-topology", levels, add_level);
    }
    if (*alerts != nullptr) {
        add_section(&w, "alerts", alerts, add_alert);
    }
    add_defaults(&w, plan);
    close_tag(&w, "configuration");
    EMPTY(&w, "status", "id", "");
    close_tag(&w, "cib");
}
