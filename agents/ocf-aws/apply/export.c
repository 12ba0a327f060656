/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `ocf-aws export` prints the file of the running cluster, with the changes that were made by hand.
 */
#include "apply/export.h"

#include "apply/change.h"
#include "apply/facts.h"
#include "apply/masks.h"
#include "base/text.h"
#include "cli/commands.h"
#include "cluster/lease.h"
#include "cluster/resources.h"
#include "design/compose.h"
#include "status/secrets.h"

#define A(n, name) cib_attribute((n), (name))

struct exporter {
    const struct scene *scene;
    struct definition d;
    struct list *notes;
};

static void
leave(const struct exporter *x, const char *what)
{
    list_add(x->notes, pool_format("%s: %s", x->d.name, what));
}

static const char *
tag_of(enum aspect aspect)
{
    return aspect == ASPECT_META ? "meta_attributes" : "instance_attributes";
}

/* A value that the file must not or cannot say is left out, or masked if apply would reset it. */
static void
tune(struct exporter *x, const struct xml_node *resource, enum aspect aspect, const char *name,
     const char *value)
{
    struct tuning tuning = {pool_format("%s", resource_id(resource)), aspect,
                            pool_format("%s", name), .value = pool_format("%s", value)};

    if (!masks_are_due(x->scene->cib, name, value) &&
        definition_tune(x->scene->t, &x->d, tuning) == nullptr) {
        return;
    }
    tuning.value = SECRET_MASK;
    if (!is_set(change_get_pair(resource, tag_of(aspect), name)) ||
        definition_tune(x->scene->t, &x->d, tuning) != nullptr) {
        leave(x, pool_format("%s (%s)", name, tuning.resource));
    }
}

static void
tune_pairs(struct exporter *x, const struct xml_node *made, const struct xml_node *live,
           enum aspect aspect)
{
    const char *tag = tag_of(aspect);
    const struct xml_node *const both[] = {made, live};

    for (size_t i = 0; i < ARRAY_LEN(both); i++) {
        for (const struct xml_node **n = SELECT(both[i], "%s[not(rule)]/nvpair", tag);
             *n != nullptr; n++) {
            const char *name = A(*n, "name");
            const char *value = change_get_pair(live, tag, name);

            if (!definition_is_operational(name) &&
                (!is_same(value, change_get_pair(made, tag, name)) ||
                 definition_tuning(&x->d, resource_id(made), aspect, name) != nullptr)) {
                tune(x, made, aspect, name, value);
            }
        }
    }
}

static void
tune_time(struct exporter *x, const struct design *design, const struct xml_node *op,
          const struct xml_node *live, enum aspect aspect)
{
    const struct xml_node *resource = xml_parent(xml_parent(op));
    const char *attribute = aspect == ASPECT_TIMEOUTS ? "timeout" : "interval";
    const char *name = op_key(A(op, "name"), A(op, "role"));
    const enum key_id key = key_named(pool_format("%s-%s", name, attribute));
    const uint64_t ms = cib_duration_ms(A(live, attribute));
    const char *value = kind_read(KIND_TIME, A(live, attribute));

    if (live == nullptr || ms == cib_duration_ms(A(op, attribute))) {
        return;
    }
    value = value != nullptr ? value : pool_format("%llus", ms / MS_PER_S);
    /* That key would also change check_timeout. */
    if (key == N_KEYS ||
        (key == KEY_MONITOR_TIMEOUT && cib_is(resource, "type", "generic-service")) ||
        design->mains.n != 1 || !list_has(design->mains, resource_id(resource)) ||
        definition_tuning(&x->d, resource_id(resource), aspect, name) != nullptr ||
        definition_set(x->scene->t, &x->d, key, value) != nullptr) {
        tune(x, resource, aspect, name, value);
    }
}

static void
tune_resources(struct exporter *x, const struct design *design)
{
    OCF_CIB struct cib made = {};

    blueprint_cib(&design->b, &made);
    for (const struct xml_node **n = SELECT(made.root, ALL_RESOURCES); *n != nullptr; n++) {
        const struct xml_node *live = change_find(x->scene->cib, *n);

        if (live == nullptr) {
            continue;
        }
        tune_pairs(x, *n, live, ASPECT_META);
        if (is_same(xml_name(*n), "primitive")) {
            tune_pairs(x, *n, live, ASPECT_PARAMETERS);
        }
        for (const struct xml_node **op = SELECT(*n, "operations/op"); *op != nullptr; op++) {
            tune_time(x, design, *op, change_find_op(live, *op), ASPECT_TIMEOUTS);
            tune_time(x, design, *op, change_find_op(live, *op), ASPECT_INTERVALS);
        }
    }
}

/* Leave out what the record lacks and a default gives anyway, so that the file also builds a copy.
 */
static void
drop_defaults(struct exporter *x, const struct design *present)
{
    struct definition *recorded = nullptr;

    (void)recall_record(x->scene, x->d.name, &recorded);
    EACH_KEY_ID (id) {
        struct definition without = x->d;

        if (x->d.given[id] == nullptr || id == KEY_SERVICE ||
            (id == KEY_DATA && is_set(present->data_resource)) ||
            (recorded != nullptr && recorded->given[id] != nullptr)) {
            continue;
        }
        without.given[id] = nullptr;
        if (!design_changes(recall_design(x->scene, &without, true, present), id)) {
            x->d = without;
        }
    }
}

struct definition
export_service(const struct scene *s, const struct design *present, struct list *notes)
{
    const struct xml_node *health =
        xml_select(s->cib->resources, ".//primitive[@type='instance-health']");
    struct exporter x = {s, *present->definition, notes};

    for (enum key_id id = KEY_NOTIFY_TOPIC; id <= KEY_NOTIFY_LANGUAGE; id++) {
        x.d.given[id] = nullptr;
        (void)definition_set(
            s->t, &x.d, id,
            change_get_pair(health, "instance_attributes", with_replaced(key_name(id), "-", '_')));
    }
    /* A way that was deleted by hand takes its other keys with it. */
    for (enum key_id id = 0;
         (id = design_needless_key(recall_design(s, &x.d, true, present))) < N_KEYS;) {
        x.d.given[id] = nullptr;
    }
    drop_defaults(&x, present);
    tune_resources(&x, recall_design(s, &x.d, true, present));
    masks_apply(s->cib, &x.d);
    return x.d;
}

/* --- the command --- */

/* Note what a service has beyond its file, and collect the ids of what the file makes. */
static void
compare(const struct scene *s, const struct design *d, struct list *known, struct list *notes)
{
    OCF_CIB struct cib made = {};
    const char *problem = design_problem(d);

    blueprint_cib(&d->b, &made);
    list_add_all(known, design_find(SELECT(made.root, ALL_RESOURCES)));
    for (const struct xml_node **n = SELECT(made.root, "constraints/*"); *n != nullptr; n++) {
        list_add(known, change_is_alike(*n, change_find(s->cib, *n))
                            ? pool_format("%s", A(*n, "id"))
                            : "");
    }
    if (!is_set(record_get(s->cib, d->name, RECORD_OPTIONS))) {
        list_add(notes, PROBLEM(s->t,
                                "%s has no record of its options. Add any clients, port, "
                                "more-ports, transit-gateway and target-group that it has at AWS.",
                                "%s にはオプションの記録がありません。AWS 側で使っている "
                                "clients、port、more-ports、transit-gateway、target-group "
                                "があれば追記してください。",
                                d->name));
    }
    if (problem != nullptr) {
        list_add(notes, PROBLEM(s->t, "%s is not complete: %s", "%s の記述は未完成です: %s",
                                d->name, problem));
    }
}

static void
add_comments(struct terminal *t, struct list lines)
{
    EACH (line, lines) {
        char text[1024];

        text_shorten(with_replaced(*line, "\n", ' '), text, sizeof(text));
        BUF_CAT(&t->text, "#   ", text, "\n");
    }
}

static void
list_foreign(const struct cib *c, struct list known, struct list *left)
{
    for (const struct xml_node **n = SELECT(
             c->root,
             "resources//primitive[not(@class='stonith' or @type='instance-health' or @id='" MARKER
             "')] | alerts/* | "
             "constraints/*[not(starts-with(@id, '" LEASE_ID
             "') or starts-with(@rsc, 'fence') or @then='fence' or @rsc='" MARKER
             "' or @then='" MARKER "')]");
         *n != nullptr; n++) {
        list_add(left, list_has(known, A(*n, "id"))
                           ? ""
                           : pool_format("%s %s", xml_name(*n), A(*n, "id")));
    }
}

static const char *
export_all(struct terminal *t)
{
    OCF_CIB struct cib live = {};
    struct facts facts = {};
    const struct scene s = {t, &facts, &live};
    struct definitions all = {};
    struct list known = {};
    struct list left = {};
    struct list notes = {};
    const char *why = nullptr;

    if (!facts_read_cluster(&live, &why)) {
        return PROBLEM(
            t, "the cluster cannot be read: %s; run this as root on a node",
            "クラスターの情報を取得できません: %s。ノード上で root として実行してください", why);
    }
    PASS_PROBLEM(facts_gather(t, &live, all, &facts));
    const struct map names = recall_candidates(&live);

    EACH (name, names) {
        const struct design *present = nullptr;

        PASS_PROBLEM(recall_named(&s, name->key, &present));
        if (present != nullptr) {
            APPEND(all, export_service(&s, present, &left));
            compare(&s, recall_design(&s, &all.items[all.n - 1], true, present), &known, &notes);
        }
    }
    list_foreign(&live, known, &left);
    add_comments(t, notes);
    if (left.n > 0) {
        SAY(t, "# The file cannot express these, and apply leaves them alone:\n",
            "# 次の設定はファイルでは表現できず、apply でも変更されません:\n");
        add_comments(t, left);
    }
    buf_adds(&t->text, all.n > 0 ? file_text(all) : "services: {}\n");
    return nullptr;
}

static enum status
run(struct terminal *t, const struct call *)
{
    const char *problem = export_all(t);
    const enum status status =
        problem == nullptr ? STATUS_OK : command_fail(t, STATUS_UNKNOWN, "%s", problem);

    pool_done();
    return status;
}

const struct command command_export = {
    .name = "export",
    .summary = {"print the file that describes the running cluster",
                "稼働中のクラスターを記述するファイルを出力する"},
    .run = run};
