/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Combine the chosen parts. */
#include "setup/plan.h"

#include "base/memory.h"
#include "base/text.h"

constexpr int DEFAULT_RANK = 50;

bool
plan_is(const struct xml_node *n, const char *name)
{
    return strcmp(xml_name(n), name) == 0;
}

/* Return the child of `parent` that the element `n` of a part amends, or nullptr. */
static const struct xml_node *
find_same(struct parts *p, const struct xml_node *parent, const struct xml_node *n)
{
    static const char *const keys[] = {"id", "name", "role", "level"};

    if (xml_attribute(n, "id") == nullptr && xml_attribute(n, "name") == nullptr) {
        return nullptr;
    }
    for (const struct xml_node *old = xml_first(parent); old != nullptr; old = xml_next(old)) {
        bool is_same = plan_is(old, xml_name(n));

        for (size_t i = 0; is_same && i < ARRAY_LEN(keys); i++) {
            is_same =
                cib_is(old, keys[i], parts_fill(p, cib_attribute(n, keys[i]))) ||
                (xml_attribute(old, keys[i]) == nullptr && xml_attribute(n, keys[i]) == nullptr);
        }
        if (is_same) {
            return old;
        }
    }
    return nullptr;
}

static parts_visitor add_element;

static void
add_children(struct parts *p, const struct xml_node *from, const struct xml_node *to)
{
    for (const struct xml_node *n = xml_first(from); n != nullptr; n = xml_next(n)) {
        if (!pool_has_word("engine option recall require offer set add template source",
                           xml_name(n))) {
            parts_repeat(p, n, add_element, &to);
        }
    }
}

static void
add_element(struct parts *p, const struct xml_node *n, void *context)
{
    const struct xml_node *parent = *(const struct xml_node **)context;
    const struct xml_node *same = find_same(p, parent, n);
    const struct xml_node *planned = same != nullptr ? same : xml_add_element(parent, xml_name(n));
    const char *template = xml_attribute(n, "like");
    const char *name = nullptr;

    for (size_t i = 0; (name = xml_attribute_name(n, i)) != nullptr; i++) {
        if (strcmp(name, "if") != 0 && strcmp(name, "each") != 0) {
            xml_set_attribute(planned, name, parts_fill(p, cib_attribute(n, name)));
        }
    }
    if (plan_is(n, "step")) {
        const struct xml_node *source =
            xml_select(p->root, "part/source[@name='%s/%s']", cib_attribute(n, "of"),
                       cib_attribute(n, "file"));

        xml_set_attribute(planned, "text", xml_text(source, ""));
    }
    if (template != nullptr) {
        add_children(p, xml_select(p->root, "part/template[@name='%s']", template), planned);
    }
    add_children(p, n, planned);
}

/*
 * Pacemaker 3.0.2 has renamed the properties stonith-* to fencing-*. It warns about an old name,
 * and ignores it beside the new one. So take the name that the cluster has, or else that of its
 * version.
 */
static void
rename_properties(const struct parts *p, const struct xml_node *plan)
{
    static const char old_prefix[] = "stonith-";
    bool knows_new_names = strverscmp(cib_property(&p->cib, "dc-version", ""), "3.0.2") >= 0;

    for (const struct xml_node **n = SELECT(plan, "property"); *n != nullptr; n++) {
        const char *old_name = cib_attribute(*n, "name");
        const char *new_name = nullptr;

        if (!text_begins_with(old_name, old_prefix)) {
            continue;
        }
        new_name = pool_format("fencing-%s", old_name + strlen(old_prefix));
        if (knows_new_names && (cib_property(&p->cib, new_name, nullptr) != nullptr ||
                                cib_property(&p->cib, old_name, nullptr) == nullptr)) {
            xml_set_attribute(*n, "name", new_name);
        }
    }
}

/* Turn a <default> into a meta attribute of each resource of the plan that would inherit it. */
static void
confine_default(const struct xml_node *plan, const struct xml_node *setting)
{
    static const char *const copied[] = {"name", "value", "en", "ja"};
    const char *name = cib_attribute(setting, "name");

    for (const struct xml_node **n = SELECT(plan,
                                            "resource[not((meta | clone-meta)/@name='%s')]"
                                            "[not(@group = ../group[meta/@name='%s']/@id)]",
                                            name, name);
         *n != nullptr; n++) {
        const struct xml_node *meta = xml_add_element(*n, "meta");

        for (size_t i = 0; i < ARRAY_LEN(copied); i++) {
            if (xml_attribute(setting, copied[i]) != nullptr) {
                xml_set_attribute(meta, copied[i], cib_attribute(setting, copied[i]));
            }
        }
    }
}

/*
 * A setting that the cluster has keeps its id. It also keeps its value if the cluster has a
 * service, which may depend on that value. Such a cluster gets no new default, and no new property
 * that is `optional`.
 */
static void
adapt_settings(struct parts *p, const struct xml_node *plan, const char *name, const char *sets)
{
    bool is_in_use = parts_value(p, "other_services")[0] != '\0';

    for (const struct xml_node **n = SELECT(plan, "%s", name); *n != nullptr; n++) {
        const struct xml_node *old =
            xml_select(p->cib.root, "%s/nvpair[@name='%s']", sets, cib_attribute(*n, "name"));

        if (old != nullptr) {
            xml_set_attribute(*n, "id", cib_attribute(old, "id"));
        }
        if (!is_in_use || xml_attribute(*n, "required") != nullptr) {
            continue;
        }
        if (old != nullptr) {
            xml_set_attribute(*n, "kept", "set");
            xml_set_attribute(*n, "value", cib_attribute(old, "value"));
        } else if (plan_is(*n, "default")) {
            xml_set_attribute(*n, "kept", "unset");
            confine_default(plan, *n);
        } else if (cib_attribute(*n, "optional")[0] != '\0') {
            xml_set_attribute(*n, "kept", "unset");
        }
    }
}

struct xml_document *
plan_make(struct parts *p)
{
    static const char empty[] = "<plan/>";
    struct xml_document *document = nullptr;
    const struct xml_node *plan = nullptr;

    if (xml_parse(empty, strlen(empty), &document, nullptr) < 0) {
        no_memory();
    }
    plan = xml_root(document, nullptr);
    for (const struct xml_node *part = xml_first(p->root); part != nullptr; part = xml_next(part)) {
        if (parts_is_chosen(p, part)) {
            add_children(p, part, plan);
        }
    }
    rename_properties(p, plan);
    adapt_settings(p, plan, "property", "crm_config/cluster_property_set[not(rule)][1]");
    adapt_settings(p, plan, "default", "rsc_defaults/meta_attributes[not(rule)][1]");
    xml_set_attribute(plan, "property", parts_value(p, "property_set"));
    xml_set_attribute(plan, "default", parts_value(p, "default_set"));
    xml_set_attribute(plan, "example", parts_value(p, "example"));
    return document;
}

static uint64_t
rank_of(const struct xml_node *n)
{
    return xml_attribute(n, "rank") == nullptr ? DEFAULT_RANK : cib_number(n, "rank");
}

const struct xml_node **
plan_ranked(const struct xml_node *n, const char *path)
{
    const struct xml_node **all = SELECT(n, "%s", path);

    for (size_t i = 0; all[i] != nullptr; i++) {
        for (size_t k = i; k > 0 && rank_of(all[k - 1]) > rank_of(all[k]); k--) {
            const struct xml_node *later = all[k - 1];

            all[k - 1] = all[k];
            all[k] = later;
        }
    }
    return all;
}

/* A <resource> without an agent only amends one that another part may have. */
const struct xml_node **
plan_top(const struct xml_node *plan)
{
    return plan_ranked(plan, "group[@id = ../resource[@agent]/@group] | "
                             "resource[@agent][not(@group != '')]");
}

const struct xml_node **
plan_members(const struct xml_node *top)
{
    if (!plan_is(top, "group")) {
        return SELECT(top, ".");
    }
    return plan_ranked(top,
                       pool_format("../resource[@agent][@group='%s']", cib_attribute(top, "id")));
}

const struct xml_node **
plan_constraints(const struct xml_node *plan)
{
    return SELECT(plan, "location | colocation | order | ticket");
}

const struct xml_node **
plan_settings(const struct xml_node *plan, const char *name)
{
    return SELECT(plan, "%s[not(@kept)]", name);
}
