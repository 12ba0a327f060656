/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find and set things in a CIB. pcs and crmsh choose their own ids, so settings are found by name.
 */
#include "apply/change.h"

#include "cluster/resources.h"
#include "definition/shell.h"

#define A(n, name) cib_attribute((n), (name))

static void
note_tuned(struct change *c, const struct design *d)
{
    for (size_t i = 0; d != nullptr && i < d->definition->tunings.n; i++) {
        list_add(&c->tuned, d->definition->tunings.items[i].resource);
    }
}

void
change_begin(struct change *c, const struct design *old, const struct design *wanted)
{
    static const struct blueprint nothing;

    cib_copy(c->result, &c->before);
    blueprint_cib(old != nullptr ? &old->b : &nothing, &c->old);
    blueprint_cib(wanted != nullptr ? &wanted->b : &nothing, &c->wanted);
    note_tuned(c, old);
    note_tuned(c, wanted);
}

void
change_done(struct change *c)
{
    cib_done(&c->before);
    cib_done(&c->old);
    cib_done(&c->wanted);
}

void
change_add_line(const struct change *c, char sign, bool is_detail, const char *text)
{
    APPEND(c->effects->lines, ((struct plan_line){c->service, "", sign, text, is_detail}));
}

struct plan_line
change_line_of_value(const char *service, const char *what, struct transition value)
{
    if (!is_set(value.from)) {
        return (struct plan_line){service, "", '+', .text = pool_format("%s %s", what, value.to)};
    }
    if (!is_set(value.to)) {
        return (struct plan_line){service, "", '-', .text = pool_format("%s %s", what, value.from)};
    }
    return (struct plan_line){service, "", '~',
                              .text = pool_format("%s %s -> %s", what, value.from, value.to)};
}

void
change_show(const struct change *c, char sign, const struct xml_node *n)
{
    const bool is_primitive = is_same(xml_name(n), "primitive");
    const bool is_planned = sign == '~' || (change_find(&c->old, n) == nullptr) == (sign == '+');
    const char *text =
        is_primitive ? pool_format("resource %s (%s)", A(n, "id"), A(n, "type"))
                     : pool_format("%s %s",
                                   is_same(xml_name(xml_parent(n)), "constraints") ? "constraint"
                                                                                   : xml_name(n),
                                   A(n, "id"));

    for (const struct xml_node **pair = SELECT(n, "instance_attributes/nvpair");
         *pair != nullptr && sign == '+'; pair++) {
        text = pool_format("%s %s=%s", text, A(*pair, "name"), shell_word(A(*pair, "value")));
    }
    change_add_line(c, sign, c->has_new_keys && is_planned, text);
}

const struct xml_node *
change_find(const struct cib *in, const struct xml_node *n)
{
    return xml_select(in->root,
                      "(resources//* | constraints/* | fencing-topology/* | alerts/*)[@id='%s']",
                      A(n, "id"));
}

bool
change_is_shared(const struct change *c, const struct xml_node *resource)
{
    const char *id = A(resource, "id");

    return cib_is(resource, "class", "stonith") ||
           pool_has_word("health health-clone " MARKER, id) ||
           (pool_has_word("booth booth-ip booth-site", id) &&
            xml_select(c->before.root, "constraints/rsc_ticket[@id!='%s-needs-ticket']",
                       c->service) != nullptr);
}

struct list
change_named_by(const struct xml_node *constraint)
{
    struct list ids =
        list_of(pool_format("%s %s %s %s", A(constraint, "rsc"), A(constraint, "with-rsc"),
                            A(constraint, "first"), A(constraint, "then")));

    list_add_all(&ids, design_find(SELECT(constraint, ".//resource_ref")));
    return ids;
}

/* --- settings --- */

static const struct xml_node *
add_with_free_id(const struct xml_node *parent, const char *tag, const char *id)
{
    const struct xml_node *n = xml_add_element(parent, tag);

    while (xml_select(parent, "/cib/configuration//*[@id='%s']", id) != nullptr) {
        id = pool_format("%s-1", id);
    }
    xml_set_attribute(n, "id", id);
    return n;
}

static void
add_pair(const struct xml_node *set, const char *name, const char *value)
{
    const struct xml_node *pair =
        add_with_free_id(set, "nvpair", pool_format("%s-%s", A(set, "id"), name));

    xml_set_attribute(pair, "name", name);
    xml_set_attribute(pair, "value", value);
}

/* The id of a node is a number, with which no other id may begin. */
static const char *
id_of_set(const struct xml_node *owner, const char *tag)
{
    const struct map of_sections = map_of(list_of(
        pool_format("crm_config=cib-bootstrap-options rsc_defaults=rsc-options node=nodes-%s",
                    A(owner, "id"))));

    return or_else(map_get(of_sections, xml_name(owner)),
                   pool_format("%s-%s", A(owner, "id"), tag));
}

const char *
change_get_pair(const struct xml_node *owner, const char *tag, const char *name)
{
    return pool_format(
        "%s", A(xml_select(owner, "%s[not(rule)]/nvpair[@name='%s']", tag, name), "value"));
}

void
change_set_pair(const struct xml_node *owner, const char *tag, const char *name, const char *value)
{
    const struct xml_node **pairs = SELECT(owner, "%s[not(rule)]/nvpair[@name='%s']", tag, name);

    if (*pairs == nullptr && is_set(value)) {
        /* The sets of ocf-aws itself come and go. */
        const struct xml_node *set = xml_select(
            owner,
            "%s[@id][not(rule)][not(self::cluster_property_set and starts-with(@id, 'ocf-aws'))]",
            tag);

        add_pair(set != nullptr ? set : add_with_free_id(owner, tag, id_of_set(owner, tag)), name,
                 value);
    }
    for (; *pairs != nullptr; pairs++) {
        if (is_set(value)) {
            xml_set_attribute(*pairs, "value", value);
        } else {
            xml_remove(*pairs);
        }
    }
}

void
change_record(const struct cib *c, const char *name, const char *value)
{
    const struct xml_node *section = xml_find(c->root, "crm_config");
    const struct xml_node *set = xml_select(section, "cluster_property_set[@id='ocf-aws']");

    if (is_set(value) && xml_select(section, "*/nvpair[@name='%s']", name) == nullptr) {
        add_pair(set != nullptr ? set
                                : add_with_free_id(section, "cluster_property_set", "ocf-aws"),
                 name, value);
        return;
    }
    change_set_pair(section, "cluster_property_set", name, value);
    if (set != nullptr && xml_first(set) == nullptr) {
        xml_remove(set);
    }
}

/* --- comparing --- */

static const char *
role_of(const struct xml_node *n, const char *attribute)
{
    const char *role = A(n, attribute);

    return or_else(map_get(map_of(list_of("Master=Promoted Slave=Unpromoted")), role),
                   is_same(role, "Started") ? "" : role);
}

const struct xml_node *
change_find_op(const struct xml_node *primitive, const struct xml_node *op)
{
    const struct xml_node *found = nullptr;

    for (const struct xml_node **n = SELECT(primitive, "operations/op[@name='%s']", A(op, "name"));
         *n != nullptr; n++) {
        /* An operator may have added a second monitor. */
        if (is_same(role_of(*n, "role"), role_of(op, "role")) &&
            (found == nullptr ||
             cib_duration_ms(A(*n, "interval")) == cib_duration_ms(A(op, "interval")))) {
            found = *n;
        }
    }
    return found;
}

/* Return the meaning of an element as a set of texts. pcs and crmsh write some defaults, and leave
 * others out. */
static struct list
meaning_of(const struct xml_node *n)
{
    static const char defaults[] =
        "first-action=start then-action=start boolean-op=and kind=Mandatory type=number "
        "type=integer type=string symmetrical=true";
    struct list all = {};
    const char *name = nullptr;

    for (size_t i = 0; (name = xml_attribute_name(n, i)) != nullptr; i++) {
        const char *value = strstr(name, "role") != nullptr ? role_of(n, name) : A(n, name);
        const char *text = pool_format("%s=%s", name, value);

        list_add(&all, is_same(name, "id") || !is_set(value) || pool_has_word(defaults, text)
                           ? ""
                           : text);
    }
    size_t position = 0;

    for (const struct xml_node *child = xml_first(n); child != nullptr;
         child = xml_next(child), position++) {
        const struct list inner = meaning_of(child);

        EACH (text, inner) {
            list_add(&all, pool_format("%zu/%s", position, *text));
        }
    }
    return all;
}

bool
change_is_alike(const struct xml_node *a, const struct xml_node *b)
{
    if (a == nullptr || b == nullptr) {
        return a == b;
    }
    const struct list of_a = meaning_of(a);
    struct list both = meaning_of(b);
    const size_t n_of_b = both.n;

    list_add_all(&both, of_a);
    return both.n == of_a.n && both.n == n_of_b;
}
