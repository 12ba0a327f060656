/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Collect the changes of the CIB in a document that Pacemaker merges by names and ids. */
#include "upgrade/patch.h"

#include "base/pool.h"
#include "cluster/cib.h"
#include "verdict/outdated.h"

struct xml_document *
patch_new()
{
    static const char empty[] = "<configuration/>";
    struct xml_document *patch = nullptr;

    return must_have(xml_parse(empty, strlen(empty), &patch, nullptr) < 0 ? nullptr : patch);
}

const struct xml_node *
patch_child(const struct xml_node *place, const char *name, const char *id)
{
    const struct xml_node *child = xml_select(place, "%s[string(@id)='%s']", name, id);

    if (child == nullptr) {
        child = xml_add_element(place, name);
        if (id[0] != '\0') {
            xml_set_attribute(child, "id", id);
        }
    }
    return child;
}

const struct xml_node *
patch_place(struct xml_document *patch, const struct xml_node *element)
{
    const struct xml_node *place = xml_root(patch, nullptr);

    for (const struct xml_node **n =
             SELECT(element, "ancestor-or-self::*[ancestor::configuration]");
         *n != nullptr; n++) {
        place = patch_child(place, xml_name(*n), cib_attribute(*n, "id"));
    }
    return place;
}

void
patch_pair(const struct xml_node *set, const char *id, const char *name, const char *value)
{
    const struct xml_node *pair = patch_child(set, "nvpair", id);

    xml_set_attribute(pair, "name", name);
    xml_set_attribute(pair, "value", value);
}

void
patch_setting(struct xml_document *patch, const struct xml_node *element, const char *set_name,
              const char *name, const char *value)
{
    const struct xml_node *pair =
        xml_select(element, "%s[not(rule)]/nvpair[@name='%s']", set_name, name);
    const struct xml_node *set = xml_select(element, "%s[@id][not(rule)]", set_name);
    const char *prefix = pool_format("%s-aws", cib_attribute(element, "id"));

    if (pair != nullptr) {
        xml_set_attribute(patch_place(patch, pair), "value", value);
        return;
    }
    patch_pair(patch_child(patch_place(patch, element), set_name,
                           set == nullptr ? pool_format("%s-%s", prefix, set_name)
                                          : cib_attribute(set, "id")),
               pool_format("%s-%s", prefix, name), name, value);
}

void
patch_remove(struct xml_document *patch, const struct xml_node *element)
{
    const struct xml_node *section = patch_child(xml_root(patch, nullptr), "crm_config", "");
    const char *id = cib_attribute(element, "id");
    const char *name = pool_format(UPGRADE_RECORD_REMOVAL "%s", id);

    patch_pair(patch_child(section, "cluster_property_set", UPGRADE_RECORD), name, name, id);
}

void
patch_write(const struct xml_document *patch, struct buf *ret)
{
    for (const struct xml_node *n = xml_first(xml_root(patch, nullptr)); n != nullptr;
         n = xml_next(n)) {
        (void)xml_write(n, ret);
    }
}
