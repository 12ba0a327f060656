/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The file wins: each value that it decides is reset. What it does not decide stays, and is listed.
 * Rules and constraints change only with the keys that they follow from.
 */
#include "apply/change.h"

#include "apply/masks.h"
#include "base/text.h"
#include "cluster/resources.h"
#include "definition/shell.h"
#include "status/secrets.h"

#define A(n, name) cib_attribute((n), (name))

/* A resource in the three configurations. */
struct versions {
    const char *id;
    const struct xml_node *old;
    const struct xml_node *wanted;
    const struct xml_node *result;
};

static void
leave(const struct change *c, const char *what)
{
    list_add(&c->effects->notes,
             PROBLEM(c->t, "%s: the file does not decide %s, so it stays as it is.",
                     "%s: %s はファイルで決まる値ではないため、そのまま残します。", c->service,
                     what));
}

static void
show_value(const struct change *c, const char *what, struct transition value, bool is_planned)
{
    value.from = is_set(value.from) ? shell_word(value.from) : "";
    value.to = is_set(value.to) ? shell_word(value.to) : "";
    struct plan_line line = change_line_of_value(c->service, what, value);

    line.is_detail = c->has_new_keys && is_planned;
    APPEND(c->effects->lines, line);
}

#define VALUES(from, to) ((struct transition){(from), (to)})

static const char *
merge_pair(const struct change *c, const struct versions *v, const char *tag, const char *name)
{
    const char *wanted = change_get_pair(v->wanted, tag, name);
    const char *live = change_get_pair(v->result, tag, name);

    if (is_same(wanted, live) || definition_is_operational(name) ||
        (is_same(wanted, SECRET_MASK) && is_set(live))) {
        return nullptr;
    }
    if (pool_has_word("pgdata datadir device directory drbd_resource", name)) {
        return PROBLEM(c->t,
                       "%s of %s says where the data is, so it cannot change from \"%s\" to "
                       "\"%s\"; ocf-aws export shows how the file can keep it",
                       "%2$s の %1$s はデータの場所を表すため、\"%3$s\" から \"%4$s\" "
                       "には変更できません。現在の値を保つ書き方は ocf-aws export で確認できます",
                       name, v->id, live, wanted);
    }
    show_value(c, pool_format("resource %s: %s", v->id, name), VALUES(live, wanted),
               !is_same(wanted, change_get_pair(v->old, tag, name)) && !list_has(c->tuned, v->id));
    change_set_pair(v->result, tag, name, wanted);
    return nullptr;
}

static struct list
names_in(const struct xml_node *owner, const char *tag)
{
    struct list names = {};

    for (const struct xml_node **n = SELECT(owner, "%s[not(rule)]/nvpair", tag); *n != nullptr;
         n++) {
        list_add(&names, pool_format("%s", A(*n, "name")));
    }
    return names;
}

static const char *
merge_pairs(const struct change *c, const struct versions *v, const char *tag)
{
    const struct list present = names_in(v->result, tag);
    struct list decided = names_in(v->wanted, tag);

    list_add_all(&decided, names_in(v->old, tag));
    EACH (name, decided) {
        PASS_PROBLEM(merge_pair(c, v, tag, *name));
    }
    EACH (name, present) {
        if (!list_has(decided, *name) && !definition_is_operational(*name)) {
            leave(c, pool_format("%s (%s)", *name, v->id));
        }
    }
    return nullptr;
}

static void
merge_operation(const struct change *c, const struct versions *v, const struct xml_node *op)
{
    const char *what = pool_format("resource %s: %s", v->id, op_key(A(op, "name"), A(op, "role")));
    const struct xml_node *old = change_find_op(v->old, op);
    const struct xml_node *live = change_find_op(v->result, op);

    if (live == nullptr) {
        const struct xml_node *all = xml_find(v->result, "operations");

        show_value(c, pool_format("%s timeout", what), VALUES("", A(op, "timeout")),
                   old == nullptr);
        (void)xml_insert_copy(all != nullptr ? all : xml_add_element(v->result, "operations"),
                              nullptr, op);
        return;
    }
    for (const char **name = pool_split("timeout interval", " "); *name != nullptr; name++) {
        if (cib_duration_ms(A(live, *name)) != cib_duration_ms(A(op, *name))) {
            show_value(c, pool_format("%s %s", what, *name), VALUES(A(live, *name), A(op, *name)),
                       !cib_is(old, *name, A(op, *name)) && !list_has(c->tuned, v->id));
            xml_set_attribute(live, *name, A(op, *name));
        }
    }
    const char *present = or_else(A(live, "on-fail"), "restart");

    if (is_same(present, or_else(A(op, "on-fail"), "restart"))) {
        return;
    }
    if (old != nullptr && is_same(present, or_else(A(old, "on-fail"), "restart"))) {
        show_value(c, pool_format("%s on-fail", what), VALUES(A(live, "on-fail"), A(op, "on-fail")),
                   false);
        xml_set_attribute(live, "on-fail", xml_attribute(op, "on-fail"));
    } else {
        leave(c, pool_format("on-fail (%s, %s)", v->id, A(op, "name")));
    }
}

static void
merge_variants(const struct change *c, const struct versions *v)
{
    const struct xml_node **old = SELECT(v->old, "instance_attributes[rule]");
    const struct xml_node **wanted = SELECT(v->wanted, "instance_attributes[rule]");
    size_t i = 0;

    while (old[i] != nullptr && change_is_alike(old[i], wanted[i])) {
        i++;
    }
    if (old[i] == nullptr && wanted[i] == nullptr) {
        return;
    }
    change_add_line(c, '~', c->has_new_keys,
                    pool_format("resource %s: the parameters for each region", v->id));
    for (const struct xml_node **n = SELECT(v->result, "instance_attributes[rule]"); *n != nullptr;
         n++) {
        xml_remove(*n);
    }
    for (; *wanted != nullptr; wanted++) {
        (void)xml_insert_copy(v->result, nullptr, *wanted);
    }
}

/* --- resources and constraints --- */

/* Insert a resource before the next one of the plan that its group has. */
static void
insert_resource(const struct change *c, const struct xml_node *n)
{
    const bool is_top = is_same(xml_name(xml_parent(n)), "resources");
    const struct xml_node *parent =
        is_top ? c->result->resources : change_find(c->result, xml_parent(n));
    const struct xml_node *before = nullptr;

    for (const struct xml_node *next = xml_next(n); !is_top && next != nullptr && before == nullptr;
         next = xml_next(next)) {
        before = xml_select(parent, "primitive[@id='%s']", A(next, "id"));
    }
    (void)xml_insert_copy(parent, before, n);
}

static const char *
merge_resource(const struct change *c, const struct xml_node *n)
{
    const struct versions v = {A(n, "id"), change_find(&c->old, n), n, change_find(c->result, n)};

    if (change_find(&c->before, n) == nullptr) {
        change_show(c, '+', n);
        /* It may have come with its group or clone. */
        if (v.result == nullptr) {
            insert_resource(c, n);
        }
        return nullptr;
    }
    if (change_is_shared(c, n) && change_is_shared(c, v.result) &&
        pool_has_word("booth booth-ip booth-site", v.id)) {
        return nullptr;
    }
    if (v.old == nullptr) {
        return PROBLEM(c->t,
                       "the cluster has a resource %s that is not of this service; rename or "
                       "delete it, or choose another name",
                       "クラスターには、このサービスのものではないリソース %s "
                       "があります。名前を変更するか削除するか、サービスに別の名前を付けてください",
                       v.id);
    }
    if (!cib_is(v.old, "type", A(n, "type"))) {
        return PROBLEM(
            c->t,
            "%s would turn from %s into %s; first apply the file without its address, which "
            "interrupts its clients",
            "%s が %s から %s に変わってしまいます。先に、そのアドレスを除いたファイルを apply "
            "してください (クライアントは切断されます)",
            v.id, A(v.old, "type"), A(n, "type"));
    }
    PASS_PROBLEM(merge_pairs(c, &v, "instance_attributes"));
    PASS_PROBLEM(merge_pairs(c, &v, "meta_attributes"));
    merge_variants(c, &v);
    for (const struct xml_node **op = SELECT(n, "operations/op"); *op != nullptr; op++) {
        merge_operation(c, &v, *op);
    }
    return nullptr;
}

/* With two monitors of one interval, Pacemaker runs neither. */
static const char *
check_resource(const struct change *c, const struct xml_node *r)
{
    const struct xml_node *masked = xml_select(r, "*/nvpair[@value='" SECRET_MASK "']");
    struct list intervals = {};

    if (masked != nullptr) {
        return masks_refuse(c->t, pool_format("%s (%s)", A(masked, "name"), A(r, "id")));
    }
    for (const struct xml_node **op = SELECT(r, "operations/op[@name='monitor']"); *op != nullptr;
         op++) {
        const char *interval =
            pool_format("%llums", (unsigned long long)cib_duration_ms(A(*op, "interval")));

        if (list_has(intervals, interval)) {
            return PROBLEM(c->t,
                           "two monitors of %s would have the interval %s, and Pacemaker would run "
                           "neither; give them different intervals",
                           "%s の 2 つの監視の間隔がどちらも %s "
                           "になり、どちらも実行されなくなります。異なる間隔を指定してください",
                           A(r, "id"), A(*op, "interval"));
        }
        list_add(&intervals, interval);
    }
    return nullptr;
}

static bool
is_about_nodes(const struct xml_node *constraint)
{
    return cib_is(constraint, "resource-discovery", "never");
}

static void
merge_constraint(const struct change *c, const struct xml_node *n)
{
    const struct xml_node *present = change_find(c->result, n);

    if (change_is_alike(present, n)) {
        return;
    }
    /* Both designs have the present nodes. */
    if (present != nullptr && !is_about_nodes(n) && change_is_alike(change_find(&c->old, n), n)) {
        leave(c, pool_format("constraint %s", A(n, "id")));
        return;
    }
    change_show(c, present != nullptr ? '~' : '+', n);
    (void)xml_insert_copy(xml_find(c->result->root, "constraints"), present, n);
    if (present != nullptr) {
        xml_remove(present);
    }
}

static const struct xml_node *
section_of(const struct cib *c, const char *name)
{
    const struct xml_node *section = xml_find(c->root, name);

    return section != nullptr ? section : xml_add_element(c->root, name);
}

static void
merge_setting(const struct change *c, const char *what, const struct xml_node *owner,
              const char *tag, const struct setting *s)
{
    const char *live = change_get_pair(owner, tag, s->name);
    const bool is_true = is_same(s->value, "true") && cib_boolean(live, false);

    if (!s->is_kept && !s->is_left_out && !is_same(live, s->value) && !is_true) {
        show_value(c, pool_format("%s %s", what, s->name), VALUES(live, s->value), !is_set(live));
        change_set_pair(owner, tag, s->name, s->value);
    }
}

static void
merge_settings(const struct change *c, const struct blueprint *b)
{
    EACH (s, b->properties) {
        merge_setting(c, "property", section_of(c->result, "crm_config"), "cluster_property_set",
                      s);
    }
    EACH (s, b->defaults) {
        if (!s->is_left_out) {
            merge_setting(c, "default", section_of(c->result, "rsc_defaults"), "meta_attributes",
                          s);
        }
    }
    EACH (x, b->node_settings) {
        const struct xml_node *node = xml_select(c->result->nodes, "node[@uname='%s']", x->node);

        if (node != nullptr) {
            merge_setting(c, pool_format("node %s:", x->node), node, "instance_attributes",
                          &x->setting);
        }
    }
    for (const struct xml_node **n = SELECT(c->wanted.root, "fencing-topology/*"); *n != nullptr;
         n++) {
        change_show(c, '+', *n);
        (void)xml_insert_copy(section_of(c->result, "fencing-topology"), nullptr, *n);
    }
}

/* A node that was a gateway of this service is none any more. */
static void
forget_gateways(const struct change *c, const struct design *wanted)
{
    for (size_t i = 0; wanted->old != nullptr && i < wanted->old->v.gateways.n; i++) {
        const char *name = wanted->old->v.gateways.items[i];
        const struct xml_node *node = xml_select(c->result->nodes, "node[@uname='%s']", name);

        if (node != nullptr && !list_has(wanted->v.gateways, name)) {
            merge_setting(c, pool_format("node %s:", name), node, "instance_attributes",
                          &(struct setting){"role", .value = ""});
        }
    }
}

const char *
change_merge(struct change *c, const struct design *wanted)
{
    const size_t n_lines = c->effects->lines.n;

    for (const struct xml_node **n = SELECT(c->wanted.root, ALL_RESOURCES); *n != nullptr; n++) {
        const size_t shown = c->effects->lines.n;

        PASS_PROBLEM(merge_resource(c, *n));
        if (c->effects->lines.n > shown) {
            PASS_PROBLEM(check_resource(c, change_find(c->result, *n)));
            list_add(&c->effects->touched, pool_format("%s", A(*n, "id")));
        }
    }
    merge_settings(c, &wanted->b);
    forget_gateways(c, wanted);
    for (const struct xml_node **n = SELECT(c->wanted.root, "constraints/*"); *n != nullptr; n++) {
        /* A service of an earlier release gets these with its next change. */
        if (!is_about_nodes(*n) || change_find(c->result, *n) != nullptr || c->has_new_keys ||
            c->effects->lines.n > n_lines) {
            merge_constraint(c, *n);
        }
    }
    return nullptr;
}
