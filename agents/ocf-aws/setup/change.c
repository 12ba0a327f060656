/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A three-way merge. Only what differs between the plans of the old and the new options reaches the
 * cluster. So values stay that an operator has tuned, or that an earlier version has written.
 * pcs and crmsh choose their own ids inside a resource, so settings are found by their names.
 */
#include "setup/change.h"

#include "cluster/resources.h"
#include "setup/plan.h"

#define A(n, name) cib_attribute((n), (name))

const struct xml_node *
change_find(const struct cib *in, const struct xml_node *n)
{
    return xml_select(in->root,
                      "*[not(self::nodes or self::tags)]//*[@id='%s'][not(self::resource_ref)]",
                      A(n, "id"));
}

void
change_show(const struct change *c, char sign, const struct xml_node *n)
{
    buf_addf(c->lines, "%c %s %s", sign,
             plan_is(xml_parent(n), "constraints") ? "constraint"
             : plan_is(n, "primitive")             ? "resource"
                                                   : xml_name(n),
             A(n, "id"));
    if (plan_is(n, "primitive")) {
        BUF_CAT(c->lines, " (", A(n, "type"), ")");
    }
    for (const struct xml_node **pair = SELECT(n, "instance_attributes/nvpair");
         *pair != nullptr && sign == '+'; pair++) {
        BUF_CAT(c->lines, " ", A(*pair, "name"), "=");
        shell_add_word(c->lines, A(*pair, "value"));
    }
    buf_adds(c->lines, "\n");
}

bool
change_is_shared(const struct change *c, const struct xml_node *resource)
{
    return cib_is(resource, "class", "stonith") || pool_has_word(c->shared, A(resource, "id"));
}

const char **
change_named_by(const struct xml_node *constraint)
{
    const char *ids = pool_format("%s %s %s %s", A(constraint, "rsc"), A(constraint, "with-rsc"),
                                  A(constraint, "first"), A(constraint, "then"));

    for (const struct xml_node **n = SELECT(constraint, ".//resource_ref"); *n != nullptr; n++) {
        ids = pool_add_word(ids, A(*n, "id"));
    }
    return pool_split(ids, " ");
}

/* --- settings --------------------------------------------------------------------------------- */

static const struct xml_node *
add_with_free_id(const struct xml_node *parent, const char *tag, const char *name)
{
    const struct xml_node *n = xml_add_element(parent, tag);
    /* The id of a node is a number, with which no other id may begin. */
    const char *id =
        pool_format("%s%s-%s", plan_is(parent, "node") ? "nodes-" : "", A(parent, "id"), name);

    while (xml_select(parent, "/cib/configuration//*[@id='%s']", id) != nullptr) {
        id = pool_format("%s-1", id);
    }
    xml_set_attribute(n, "id", id);
    return n;
}

void
change_set_pair(const struct xml_node *owner, const char *tag, const char *name, const char *value)
{
    const struct xml_node **pairs = SELECT(owner, "%s[not(rule)]/nvpair[@name='%s']", tag, name);

    if (*pairs == nullptr && value != nullptr) {
        const struct xml_node *set = xml_select(owner, "%s[@id][not(rule)]", tag);
        const struct xml_node *pair = add_with_free_id(
            set != nullptr ? set : add_with_free_id(owner, tag, tag), "nvpair", name);

        xml_set_attribute(pair, "name", name);
        xml_set_attribute(pair, "value", value);
    }
    for (; *pairs != nullptr; pairs++) {
        if (value != nullptr) {
            xml_set_attribute(*pairs, "value", value);
        } else {
            xml_remove(*pairs);
        }
    }
}

/* A resource or a node in the three configurations. */
struct versions {
    const char *title;
    const struct xml_node *old;
    const struct xml_node *wanted;
    const struct xml_node *result;
};

static const char *
value_of(const struct xml_node *owner, const char *tag, const char *name)
{
    return A(xml_select(owner, "%s[not(rule)]/nvpair[@name='%s']", tag, name), "value");
}

static void
replace_pair(const struct change *c, const struct versions *v, const char *tag, const char *name,
             const char *value)
{
    BUF_CAT(c->lines, "~ ", v->title, ": ", name, " ");
    shell_add_word(c->lines, value_of(v->result, tag, name));
    buf_adds(c->lines, " -> ");
    shell_add_word(c->lines, value);
    buf_adds(c->lines, "\n");
    change_set_pair(v->result, tag, name, value[0] != '\0' ? value : nullptr);
}

static void
merge_pair(const struct change *c, const struct versions *v, const char *tag, const char *name)
{
    const char *wanted = value_of(v->wanted, tag, name);
    const char *live = value_of(v->result, tag, name);
    /* A replaced node has lost these. Its other attributes are the state of its data. */
    bool is_lost =
        live[0] == '\0' && plan_is(v->result, "node") && pool_has_word("region role", name);

    if (strcmp(wanted, live) == 0 ||
        (strcmp(wanted, value_of(v->old, tag, name)) == 0 && !is_lost)) {
        return;
    }
    replace_pair(c, v, tag, name, wanted);
}

void
change_parameter(const struct change *c, const struct xml_node *resource, const char *name,
                 const char *value)
{
    const struct versions v = {.title = pool_format("resource %s", A(resource, "id")),
                               .result = resource};

    if (strcmp(value, value_of(resource, "instance_attributes", name)) != 0) {
        replace_pair(c, &v, "instance_attributes", name, value);
    }
}

static void
merge_pairs(const struct change *c, const struct versions *v, const char *tag)
{
    const struct xml_node *const plans[] = {v->old, v->wanted};

    for (size_t i = 0; i < ARRAY_LEN(plans); i++) {
        for (const struct xml_node **n = SELECT(plans[i], "%s/nvpair", tag); *n != nullptr; n++) {
            merge_pair(c, v, tag, A(*n, "name"));
        }
    }
}

static const char *
text_of(const struct xml_node *parent, const char *path)
{
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);

    for (const struct xml_node **n = SELECT(parent, "%s", path); *n != nullptr; n++) {
        (void)xml_write(*n, &text); /* it was parsed from a buffer of this size */
    }
    return pool_copy(buf_str(&text), text.len);
}

/* Replace some children as a whole, if the plans differ in them. */
static void
merge_children(const struct change *c, const struct versions *v, const char *path, const char *what)
{
    if (strcmp(text_of(v->old, path), text_of(v->wanted, path)) == 0) {
        return;
    }
    BUF_CAT(c->lines, "~ ", v->title, ": ", what, "\n");
    for (const struct xml_node **n = SELECT(v->result, "%s", path); *n != nullptr; n++) {
        xml_remove(*n);
    }
    for (const struct xml_node **n = SELECT(v->wanted, "%s", path); *n != nullptr; n++) {
        (void)xml_insert_copy(v->result, nullptr, *n);
    }
}

/* --- resources and constraints ---------------------------------------------------------------- */

/* Insert a resource before the next one of the plan that its group has. */
static void
insert_resource(struct change *c, const struct xml_node *n)
{
    bool is_top = plan_is(xml_parent(n), "resources");
    const struct xml_node *parent =
        is_top ? c->result.resources : change_find(&c->result, xml_parent(n));
    const struct xml_node *before = nullptr;

    for (const struct xml_node *next = xml_next(n); !is_top && next != nullptr && before == nullptr;
         next = xml_next(next)) {
        before = xml_select(parent, "primitive[@id='%s']", A(next, "id"));
    }
    (void)xml_insert_copy(parent, before, n);
}

static const char *
merge_resource(struct change *c, const struct xml_node *n)
{
    const char *id = A(n, "id");
    const struct versions v = {pool_format("resource %s", id), change_find(&c->old, n), n,
                               change_find(&c->result, n)};

    if (change_find(c->live, n) == nullptr) {
        change_show(c, '+', n);
        /* It may have come with its group or clone. */
        if (v.result == nullptr) {
            insert_resource(c, n);
        }
        return nullptr;
    }
    if (v.old == nullptr) {
        return pool_format(
            "the cluster has a resource %s that is not of this service; rename or delete it", id);
    }
    if (!cib_is(v.old, "type", A(n, "type"))) {
        return pool_format("%s would turn from %s into %s; delete it by pcs or crmsh, which "
                           "interrupts its clients, and run ocf-aws setup again with all addresses",
                           id, A(v.old, "type"), A(n, "type"));
    }
    merge_pairs(c, &v, "instance_attributes");
    merge_pairs(c, &v, "meta_attributes");
    merge_children(c, &v, "instance_attributes[rule]", "the parameters for each region");
    merge_children(c, &v, "operations", "the operations");
    return nullptr;
}

static void
merge_constraint(const struct change *c, const struct xml_node *n)
{
    const struct xml_node *present = change_find(&c->result, n);
    bool is_needed = strcmp(text_of(change_find(&c->old, n), "."), text_of(n, ".")) != 0;

    for (const char **id = change_named_by(n); *id != nullptr; id++) {
        if (resource_find(&c->result, *id) == nullptr) {
            return;
        }
        is_needed = is_needed || resource_find(c->live, *id) == nullptr;
    }
    if (is_needed) {
        change_show(c, present != nullptr ? '~' : '+', n);
        (void)xml_insert_copy(xml_find(c->result.root, "constraints"), present, n);
        if (present != nullptr) {
            xml_remove(present);
        }
    }
}

const char *
change_merge(struct change *c)
{
    for (const struct xml_node **n = SELECT(c->wanted.root, ALL_RESOURCES); *n != nullptr; n++) {
        size_t shown = c->lines->len;

        if (!change_is_shared(c, *n)) {
            PASS_PROBLEM(merge_resource(c, *n));
        }
        if (c->lines->len > shown) {
            c->touched = pool_add_word(c->touched, A(*n, "id"));
        }
    }
    for (const struct xml_node **n = SELECT(c->wanted.root, "constraints/*"); *n != nullptr; n++) {
        merge_constraint(c, *n);
    }
    for (const struct xml_node **n = SELECT(c->result.nodes, "node"); *n != nullptr; n++) {
        const char *name = A(*n, "uname");
        const struct versions v = {pool_format("node %s", name),
                                   xml_select(c->old.nodes, "node[@uname='%s']", name),
                                   xml_select(c->wanted.nodes, "node[@uname='%s']", name), *n};

        merge_pairs(c, &v, "instance_attributes");
    }
    return nullptr;
}
