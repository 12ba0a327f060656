/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the parts of a design have in common. */
#include "design/design.h"

bool
resource_is_shared(const struct resource *r)
{
    return r->rank == RANK_FENCE || r->rank == RANK_MARKER || r->rank == RANK_HEALTH;
}

const char *
record_name(const char *service, const char *what)
{
    return pool_format("%s-setup-%s", service, what);
}

const char *
record_get(const struct cib *c, const char *service, const char *what)
{
    const struct xml_node *pair =
        xml_select(c->root, "crm_config/*/nvpair[@name='%s']", record_name(service, what));

    return pool_format("%s", cib_attribute(pair, "value"));
}

void
design_refuse(struct design *d, enum key_id key, const char *problem)
{
    if (d->refusal == nullptr) {
        d->blamed = key;
        d->refusal = problem;
    }
}

void
design_require(struct design *d, enum key_id key, struct text question)
{
    if (d->missing == N_KEYS && !is_set(values_text(&d->v, key))) {
        d->missing = key;
        d->question = text_in(question.en != nullptr ? question : keys[key].help, d->t->language);
    }
}

void
design_check_nodes(struct design *d, enum key_id key, struct list names, bool needs_all)
{
    EACH (name, names) {
        REFUSE_IF(d, d->nodes.n > 0 && map_find(d->nodes, *name) == nullptr, key,
                  "%s: %s is no node; the nodes are %s",
                  "%s: %s というノードはありません。ノード: %s", key_name(key), *name,
                  words(map_keys(d->nodes)));
    }
    EACH (node, d->nodes) {
        REFUSE_IF(d, needs_all && !list_has(names, node->key), key, "%s lacks the node %s",
                  "%s にノード %s がありません", key_name(key), node->key);
    }
}

bool
design_allows_count(const struct design *d, size_t count)
{
    return d->nodes.n == 0 || d->nodes.n == count;
}

bool
design_changes(const struct design *d, enum key_id key)
{
    if (d->old == nullptr) {
        return false;
    }
    const char *old = values_text(&d->old->v, key);
    const char *wanted = values_text(&d->v, key);

    if (key_shape(key) != SHAPE_MAP) {
        return !is_same(old, wanted);
    }
    struct list both = list_of(old);

    list_add_all(&both, list_of(wanted));
    return both.n != list_of(old).n || both.n != list_of(wanted).n;
}

const char *
id_of(const struct design *d, const char *ending)
{
    return pool_format("%s%s", d->prefix, ending);
}

struct list
design_find(const struct xml_node **all)
{
    struct list found = {};

    for (; *all != nullptr; all++) {
        list_add(
            &found,
            pool_format("%s", cib_attribute(*all, xml_attribute(*all, "value") != nullptr ? "value"
                                                                                          : "id")));
    }
    return found;
}

const char *
design_parameter(const struct design *d, const char *id, const char *name)
{
    return words(
        FIND(d, "resources//primitive[@id='%s']/instance_attributes[not(rule)]/nvpair[@name='%s']",
             id, name));
}

struct resource *
design_add_main(struct design *d, const char *ending, const char *agent, struct text why)
{
    list_add(&d->mains, id_of(d, ending));
    return RESOURCE(d, id_of(d, ending), agent, d->group, .why = why);
}

void
design_open(const struct design *d, struct list *rules, const char *ports, const char *peers)
{
    list_add(rules, pool_format("in:%s=%s", ports, peers));
    if (!d->v.no_outbound_rules) {
        list_add(rules, pool_format("out:%s=%s", ports, peers));
    }
}
