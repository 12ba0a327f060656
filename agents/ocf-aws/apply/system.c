/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Plan services one after the other, each in a CIB that has the earlier ones. */
#include "apply/system.h"

#include "apply/masks.h"
#include "apply/recall.h"
#include "cluster/resources.h"
#include "definition/command_line.h"
#include "definition/shell.h"
#include "design/compose.h"
#include "design/variables.h"

static const enum key_id notify_keys[] = {KEY_NOTIFY_TOPIC, KEY_NOTIFY_COMMAND,
                                          KEY_NOTIFY_LANGUAGE};

const char *
system_read_files(const struct terminal *t, const char *const *paths, struct definitions *ret)
{
    for (; *paths != nullptr; paths++) {
        PASS_PROBLEM(file_read(t, *paths, ret));
    }
    return nullptr;
}

/* Append a service after those that it names. `path` has the services that wait for it. */
static const char *
sort(const struct terminal *t, struct definitions all, const struct definition *d, struct list path,
     struct definitions *sorted)
{
    const struct list names = definition_neighbours(d);

    if (list_has(path, d->name)) {
        return definition_blame(d, N_KEYS,
                                PROBLEM(t, "these services would wait for each other: %s, %s",
                                        "サービスが互いを待ち合わせてしまいます: %s, %s",
                                        list_join(path, ", "), d->name));
    }
    if (definitions_find(*sorted, d->name) != nullptr) {
        return nullptr;
    }
    list_add(&path, d->name);
    EACH (name, names) {
        const struct definition *other = definitions_find(all, *name);

        PASS_PROBLEM(other == nullptr ? nullptr : sort(t, all, other, path, sorted));
    }
    APPEND(*sorted, *d);
    return nullptr;
}

/* A service of another file may close the circle. */
static const char *
check_circle(const struct scene *scene, const struct definition *d)
{
    struct list reached = definition_neighbours(d);

    for (size_t i = 0; i < reached.n; i++) {
        struct definition *other = nullptr;

        if (is_same(reached.items[i], d->name)) {
            return PROBLEM(scene->t, "these services would wait for each other: %s",
                           "サービスが互いを待ち合わせてしまいます: %s", list_join(reached, ", "));
        }
        PASS_PROBLEM(recall_record(scene, reached.items[i], &other));
        list_add_all(&reached, other != nullptr ? definition_neighbours(other) : (struct list){});
    }
    return nullptr;
}

/* --- the lines in the file's words --- */

/* A key such as start-timeout may take over what somebody has set by hand. */
static bool
is_in_force(const struct change *c, enum key_id id)
{
    const char **words = pool_split(key_name(id), "-");

    for (const struct xml_node **op = SELECT(c->wanted.resources, ".//op[@name='%s']", words[0]);
         *op != nullptr; op++) {
        const struct xml_node *live =
            change_find_op(change_find(&c->before, xml_parent(xml_parent(*op))), *op);

        if (cib_duration_ms(cib_attribute(live, words[1])) !=
            cib_duration_ms(cib_attribute(*op, words[1]))) {
            return false;
        }
    }
    return true;
}

static void
show_keys(struct change *c, const struct design *d)
{
    struct list given = {};

    EACH_KEY_ID (id) {
        const char *name = key_name(id);
        const char *wanted = values_text(&d->v, id);

        if (keys[id].scope == SCOPE_OF_FACTS || keys[id].scope == SCOPE_OF_CLUSTER) {
            continue;
        }
        if (d->old == nullptr) {
            list_add(&given,
                     d->definition->given[id] != nullptr ? pool_format("%s %s", name, wanted) : "");
        } else if (design_changes(d, id) &&
                   (keys[id].topic != TOPIC_TIMES || !is_in_force(c, id))) {
            const struct transition value = {values_text(&d->old->v, id), wanted};

            APPEND(c->effects->lines, change_line_of_value(c->service, name, value));
            c->has_new_keys = true;
        }
    }
    if (d->old == nullptr) {
        change_add_line(c, '+', false, list_join(given, ", "));
        c->has_new_keys = true;
    }
}

/* --- notifications --- */

/* Return a service outside the files whose record has a key, or nullptr. */
static const char *
find_other_owner(const struct scene *scene, struct definitions all, enum key_id key)
{
    const struct map names = recall_candidates(scene->cib);

    EACH (name, names) {
        struct definition *d = nullptr;

        if (definitions_find(all, name->key) == nullptr &&
            recall_record(scene, name->key, &d) == nullptr && d != nullptr &&
            d->given[key] != nullptr) {
            return name->key;
        }
    }
    return nullptr;
}

/* The services of a file record its notifications. So the file that has set them can take them
 * back. */
static const char *
plan_notification(struct system *s, struct definitions all, enum key_id key)
{
    const struct scene before = {s->t, &s->facts, &s->live};
    const struct xml_node *health =
        xml_select(s->result.resources, ".//primitive[@type='instance-health']");
    const char *parameter = with_replaced(key_name(key), "-", '_');
    const char *live =
        change_get_pair(xml_select(s->live.resources, ".//primitive[@type='instance-health']"),
                        "instance_attributes", parameter);
    const char *owner = find_other_owner(&before, all, key);
    const char *wanted = "";
    bool was_own = false;

    EACH (p, s->services) {
        const struct definition *d = p->design->definition;

        if (is_set(wanted) && d->given[key] != nullptr && !is_same(wanted, d->given[key])) {
            return definition_blame(
                d, key,
                PROBLEM(s->t, "%s is for the whole cluster, and another file gives %s",
                        "%s はクラスター全体の設定ですが、別のファイルでは %s が指定されています",
                        key_name(key), wanted));
        }
        wanted = or_else(wanted, definition_get(d, key));
        was_own = was_own || (p->old != nullptr && p->old->definition->given[key] != nullptr);
    }
    if (health == nullptr || is_same(wanted, live) ||
        (!is_set(wanted) && (!was_own || owner != nullptr))) {
        return nullptr;
    }
    if (owner != nullptr) {
        return PROBLEM(
            s->t,
            "%s is for the whole cluster, and the file of %s has set it to %s; leave it out here, "
            "or apply both files together",
            "%s はクラスター全体の設定で、%s のファイルで %s "
            "に設定されています。ここでは省略するか、両方のファイルをまとめて apply してください",
            key_name(key), owner, live);
    }
    APPEND(s->effects.lines,
           change_line_of_value("cluster", key_name(key), (struct transition){live, wanted}));
    change_set_pair(health, "instance_attributes", parameter, wanted);
    return nullptr;
}

/* --- one service --- */

static void
record(const struct system *s, const struct design *d)
{
    struct definition recorded = *d->definition;

    /* This default depends on the node on which the command runs. */
    if (d->v.regions.n > 0 && d->v.clients.n > 0) {
        recorded.given[KEY_CLIENTS] = commas(d->v.clients);
    }
    const struct pair values[] = {
        {RECORD_OPTIONS, pool_format("--name %s %s", d->name, command_line_of(&recorded))},
        {RECORD_NODES, words(map_keys(d->nodes))},
        {RECORD_PORT, d->v.port},
        {RECORD_LEFT_DATA, ""},
        {RECORD_LEFT_NODE, ""},
        {RECORD_EPOCH, ""},
        {RECORD_BEGUN, ""},
    };

    for (size_t i = 0; i < ARRAY_LEN(values); i++) {
        change_record(&s->result, record_name(d->name, values[i].key), values[i].value);
    }
}

static bool
has_other_nodes(const struct system *s, const struct design *d)
{
    const char *recorded = record_get(&s->live, d->name, RECORD_NODES);

    return is_set(recorded) && !is_same(recorded, words(map_keys(d->nodes)));
}

static void
note_affected(struct system *s, const struct change *c)
{
    list_add_all(&s->effects.affected, design_find(SELECT(c->old.resources, ".//primitive")));
}

static const char *
change_service(struct system *s, struct planned *p)
{
    const struct design *d = p->design;
    OCF_CLEANUP(change_done) struct change c = {s->t, d->name, &s->result, .effects = &s->effects};

    change_begin(&c, p->old, d);
    show_keys(&c, d);
    if (p->old != nullptr && has_other_nodes(s, d)) {
        change_add_line(&c, '~', false,
                        pool_format("nodes %s -> %s", record_get(&s->live, d->name, RECORD_NODES),
                                    words(map_keys(d->nodes))));
        c.has_new_keys = true;
    }
    const size_t n_lines = s->effects.lines.n;

    if (p->old != nullptr && resource_find(&s->result, p->old->anchor) == nullptr) {
        return PROBLEM(s->t,
                       "the cluster has parts of the service, but not %s; restore that, or first "
                       "run: ocf-aws remove %s",
                       "クラスターにはサービスの一部がありますが、%s "
                       "がありません。復元するか、先に次を実行してください: ocf-aws remove %s",
                       p->old->anchor, d->name);
    }
    PASS_PROBLEM(change_remove(&c, d->anchor));
    PASS_PROBLEM(change_merge(&c, d));
    p->is_changed = c.has_new_keys || s->effects.lines.n > n_lines;
    if (s->effects.lines.n > n_lines) {
        note_affected(s, &c);
    }
    record(s, d);
    return nullptr;
}

static const char *
aws_text(const struct design *d, const char *topic)
{
    struct map variables = variables_for_aws(d);

    map_set(&variables, "notify_topic", topic);
    return shell_assignments(variables, "");
}

static const char *
plan_service(struct system *s, const struct definition *d)
{
    const struct scene scene = {s->t, &s->facts, &s->result};
    const struct xml_node *health =
        xml_select(s->live.resources, ".//primitive[@type='instance-health']");
    const char *topic = definition_get(d, KEY_NOTIFY_TOPIC);
    struct planned p = {};
    const char *problem = check_circle(&scene, d);

    PASS_PROBLEM(problem != nullptr ? definition_blame(d, N_KEYS, problem)
                                    : recall_service(&scene, d, &p.old));
    struct definition plain = *d;

    PASS_PROBLEM(masks_lift(s->t, &s->live, p.old, &plain));
    p.design = recall_design(&scene, &plain, p.old != nullptr, p.old);
    PASS_PROBLEM(design_problem(p.design));
    const size_t n_lines = s->effects.lines.n;

    problem = change_service(s, &p);
    if (problem != nullptr) {
        return definition_blame(d, N_KEYS, problem);
    }
    /* Another service may have the permission for the topic. */
    p.changes_aws =
        p.old == nullptr || has_other_nodes(s, p.design) ||
        !is_same(aws_text(p.design, topic),
                 aws_text(p.old, is_set(topic) ? change_get_pair(health, "instance_attributes",
                                                                 "notify_topic")
                                               : p.old->v.notify_topic));
    for (size_t i = 0; (p.changes_aws || s->effects.lines.n > n_lines) && i < p.design->notices.n;
         i++) {
        list_add(&s->effects.notes, pool_format("%s: %s", d->name, p.design->notices.items[i]));
    }
    APPEND(s->services, p);
    return nullptr;
}

static void
begin(struct system *s)
{
    cib_done(&s->result);
    cib_copy(&s->live, &s->result);
    s->services.n = 0;
    s->effects = (struct effects){};
}

const char *
system_plan(struct system *s, struct definitions all)
{
    struct definitions sorted = {};

    begin(s);
    EACH (d, all) {
        PASS_PROBLEM(sort(s->t, all, d, (struct list){}, &sorted));
    }
    EACH (d, sorted) {
        PASS_PROBLEM(plan_service(s, d));
    }
    for (size_t i = 0; i < ARRAY_LEN(notify_keys); i++) {
        PASS_PROBLEM(plan_notification(s, all, notify_keys[i]));
    }
    return nullptr;
}

/* --- removing --- */

/* Only the node that is active before the removal is known to have all data. */
static void
record_left_data(const struct system *s, const struct design *d)
{
    const char *active = resource_active_node(s->live.status, d->data_resource, true);

    change_record(&s->result, record_name(d->name, RECORD_LEFT_DATA), d->data_place);
    change_record(&s->result, pool_format("%s-secret-hash", d->name), "");
    if (is_set(active) || !change_has_stopped(&s->live, d->data_resource)) {
        change_record(&s->result, record_name(d->name, RECORD_LEFT_NODE), active);
    }
}

void
system_record_begun(const struct system *s, const struct cib *c)
{
    EACH (p, s->services) {
        const char *name = p->design->name;

        if (p->old == nullptr) {
            change_record(c, record_name(name, RECORD_BEGUN),
                          record_get(&s->result, name, RECORD_OPTIONS));
        }
    }
}

static const char *
remove_resources(struct system *s, const struct design *d)
{
    OCF_CLEANUP(change_done)
    struct change c = {s->t, d->name, &s->result, &s->effects, .has_new_keys = true};

    change_begin(&c, d, nullptr);
    note_affected(s, &c);
    return change_remove(&c, d->anchor);
}

const char *
system_plan_removal(struct system *s, const char *name)
{
    const struct scene scene = {s->t, &s->facts, &s->live};
    struct definition *recorded = nullptr;
    struct definition *begun = nullptr;
    struct planned p = {.changes_aws = true};

    begin(s);
    s->is_removal = true;
    PASS_PROBLEM(recall_named(&scene, name, &p.old));
    PASS_PROBLEM(recall_record(&scene, name, &recorded));
    PASS_PROBLEM(recall_begun(&scene, name, &begun));
    if (p.old == nullptr && recorded == nullptr && begun == nullptr) {
        return nullptr;
    }
    p.design = p.old != nullptr
                   ? p.old
                   : recall_design(&scene, recorded != nullptr ? recorded : begun, true, nullptr);
    p.is_superseded = p.old == nullptr && resource_find(&s->live, p.design->anchor) != nullptr;
    APPEND(s->effects.lines,
           change_line_of_value(name, "service", (struct transition){p.design->v.service, ""}));
    if (p.old != nullptr || (recorded != nullptr && !p.is_superseded)) {
        PASS_PROBLEM(remove_resources(s, p.design));
    }
    /* Until all nodes have undone their preparation, the command can be run again. */
    system_forget(s, name);
    change_record(&s->result, record_name(name, RECORD_BEGUN),
                  pool_format("--name %s %s", name, command_line_of(p.design->definition)));
    if (p.old != nullptr && is_set(p.design->data_place)) {
        record_left_data(s, p.design);
    }
    APPEND(s->services, p);
    return nullptr;
}

void
system_forget(const struct system *s, const char *name)
{
    for (const char **what = pool_split(RECORD_OPTIONS " " RECORD_BEGUN " " RECORD_NODES
                                                       " " RECORD_PORT " " RECORD_EPOCH,
                                        " ");
         *what != nullptr; what++) {
        change_record(&s->result, record_name(name, *what), "");
    }
}

bool
system_writes(const struct system *s)
{
    OCF_BUF struct buf before = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_BUF struct buf after = BUF_INIT(CIB_OUTPUT_MAX);

    return xml_write(s->live.root, &before) < 0 || xml_write(s->result.root, &after) < 0 ||
           !is_same(buf_str(&before), buf_str(&after));
}

bool
system_changes_aws(const struct system *s, bool is_installed)
{
    EACH (p, s->services) {
        if (p->changes_aws && (!is_installed || p->old != nullptr)) {
            return true;
        }
    }
    return false;
}

void
system_done(struct system *s)
{
    cib_done(&s->live);
    cib_done(&s->result);
}
