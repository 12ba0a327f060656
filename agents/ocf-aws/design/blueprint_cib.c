/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A blueprint as Pacemaker's XML. */
#include "design/blueprint.h"

/* Add an element with those attributes that have a value. */
static const struct xml_node *
add_element(const struct xml_node *parent, const char *tag, const char *const *attributes)
{
    const struct xml_node *n = xml_add_element(parent, tag);

    for (; attributes[0] != nullptr; attributes += 2) {
        if (attributes[1] != nullptr) {
            xml_set_attribute(n, attributes[0], attributes[1]);
        }
    }
    return n;
}

#define ADD(parent, tag, ...)                                                                      \
    add_element((parent), (tag), (const char *const[]){__VA_ARGS__, nullptr})

static void
add_attributes(const struct xml_node *n, struct map attributes)
{
    EACH (a, attributes) {
        xml_set_attribute(n, a->key, a->value);
    }
}

static void
add_pair(const struct xml_node *set, const struct setting *s)
{
    (void)ADD(set, "nvpair", "id", pool_format("%s-%s", cib_attribute(set, "id"), s->name), "name",
              s->name, "value", s->value);
}

static void
add_set(const struct xml_node *owner, const char *tag, const char *suffix, struct settings all)
{
    if (all.n == 0) {
        return;
    }
    const struct xml_node *set =
        ADD(owner, tag, "id", pool_format("%s-%s", cib_attribute(owner, "id"), suffix));

    EACH (s, all) {
        add_pair(set, s);
    }
}

static void
add_rule(const struct xml_node *owner, struct map attributes, const struct term *terms, size_t n)
{
    const char *id = cib_attribute(owner, "id");
    const struct xml_node *rule = ADD(owner, "rule", "id", pool_format("%s-rule", id));

    add_attributes(rule, attributes);
    for (size_t i = 0; i < n; i++) {
        (void)ADD(rule, "expression", "id", pool_format("%s-%zu", id, i + 1), "attribute",
                  terms[i].attribute, "operation", terms[i].operation, "value", terms[i].value);
    }
}

static void
add_operation(const struct xml_node *parent, const char *resource, const struct op *op)
{
    const char *id = pool_format("%s-%s", resource, op_key(op_key(op->name, op->role), op->level));
    const struct xml_node *n =
        ADD(parent, "op", "id", id, "name", op->name, "interval",
            op->interval != nullptr ? op->interval : "0s", "timeout", op->timeout, "role", op->role,
            "on-fail", op->on_fail, "enabled", op->is_disabled ? "false" : nullptr);

    if (op->level != nullptr) {
        (void)ADD(ADD(n, "instance_attributes", "id", pool_format("%s-attributes", id)), "nvpair",
                  "id", pool_format("%s-level", id), "name", "OCF_CHECK_LEVEL", "value", op->level);
    }
}

static void
add_primitive(const struct xml_node *parent, const struct resource *r)
{
    const char **agent = pool_split(r->agent, ":");
    const bool has_provider = agent[2] != nullptr;
    const struct xml_node *n =
        ADD(parent, "primitive", "id", r->id, "class", agent[0], "provider",
            has_provider ? agent[1] : nullptr, "type", agent[1 + has_provider]);

    add_set(n, "instance_attributes", "attributes", r->parameters);
    EACH (v, r->variants) {
        const struct xml_node *set = ADD(n, "instance_attributes", "id", v->id, "score", "1");

        add_rule(set, map_of(list_of("score=INFINITY")), &v->term, 1);
        add_pair(set, &v->parameter);
    }
    add_set(n, "meta_attributes", "meta", r->meta);
    const struct xml_node *operations = xml_add_element(n, "operations");

    EACH (op, r->ops) {
        add_operation(operations, r->id, op);
    }
}

static void
add_top(const struct blueprint *b, const struct xml_node *parent, struct resource *top)
{
    const struct resources members = blueprint_members(b, top);

    if (top->agent == nullptr || top->is_cloned) {
        parent = ADD(parent, top->is_cloned ? "clone" : "group", "id", resource_outer_id(top));
        add_set(parent, "meta_attributes", "meta", top->is_cloned ? top->clone_meta : top->meta);
    }
    EACH (member, members) {
        add_primitive(parent, *member);
    }
}

void
blueprint_empty_cib(struct map nodes, struct cib *ret)
{
    static const char empty[] =
        "<cib crm_feature_set='3.1.0' validate-with='pacemaker-3.7' admin_epoch='0' epoch='1' "
        "num_updates='0'><configuration><crm_config/><nodes/><resources/><constraints/>"
        "</configuration><status/></cib>";

    if (cib_parse(empty, strlen(empty), ret, nullptr) < 0) {
        no_memory();
    }
    EACH (node, nodes) {
        (void)ADD(ret->nodes, "node", "id", node->value, "uname", node->key);
    }
}

void
blueprint_cib(const struct blueprint *b, struct cib *ret)
{
    const struct resources tops = blueprint_tops(b);

    blueprint_empty_cib((struct map){}, ret);
    EACH (top, tops) {
        add_top(b, ret->resources, *top);
    }
    EACH (c, b->constraints) {
        const struct xml_node *n =
            ADD(xml_find(ret->root, "constraints"), (*c)->tag, "id", (*c)->id);

        add_attributes(n, (*c)->attributes);
        if ((*c)->terms.n > 0) {
            add_rule(n, (*c)->rule, (*c)->terms.items, (*c)->terms.n);
        }
    }
    const struct xml_node *topology = xml_add_element(ret->root, "fencing-topology");

    for (size_t i = 0; i < b->levels.n; i++) {
        (void)ADD(topology, "fencing-level", "id", b->levels.items[i].name, "target-pattern", ".*",
                  "index", pool_format("%zu", i + 1), "devices", b->levels.items[i].value);
    }
}
