/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Remove resources of a service, unless something else depends on them. */
#include "apply/change.h"
#include "cluster/resources.h"

#define A(n, name) cib_attribute((n), (name))

/* The beginning of the id of a target-role that a removal has set. A start deletes or changes it.
 */
#define STOP_MARK "aws-removing."

static bool
is_foreign(const struct change *c, const char *id)
{
    const struct xml_node *resource = resource_find(&c->before, id);

    return resource_find(&c->old, id) == nullptr &&
           (resource == nullptr || !change_is_shared(c, resource));
}

static const char *
check_users(const struct change *c, const struct xml_node *resource)
{
    const char *id = A(resource, "id");
    const struct xml_node *user =
        xml_select(c->before.root, "tags/tag[obj_ref/@id='%s'] | acls//*[@reference='%s']", id, id);

    if (user != nullptr) {
        return PROBLEM(c->t, "the %s %s names %s; take it out of that first",
                       "%s %s が %s を参照しています。先にそこから外してください", xml_name(user),
                       A(user, "id"), id);
    }
    for (const struct xml_node **n = SELECT(resource, ".//primitive"); *n != nullptr; n++) {
        if (change_find(&c->old, *n) == nullptr && !cib_is(*n, "id", MARKER)) {
            return PROBLEM(c->t,
                           "%s is in %s, but the file has not made it; delete it, or take it out "
                           "of the group first",
                           "%s は %s "
                           "に含まれていますが、ファイルから作成したものではありません。先に削除す"
                           "るか、グループから外してください",
                           A(*n, "id"), id);
        }
    }
    return nullptr;
}

/* The orders of another service's relation go with an address, but not with the whole service. */
static bool
only_waits_for(const struct xml_node *constraint, const char *id)
{
    const char *ending =
        pool_format(cib_is(constraint, "first", id) ? "-after-%s" : "-stops-before-%s", id);

    return cib_is(constraint, "symmetrical", "false") &&
           strstr(A(constraint, "id"), ending) != nullptr;
}

static const char *
remove_if_needless(const struct change *c, const struct xml_node *n, const char *anchor)
{
    const struct list named = change_named_by(n);
    const bool is_own = change_find(&c->old, n) != nullptr;
    const char *removed = nullptr;
    const char *foreign = nullptr;

    EACH (id, named) {
        removed = list_has(c->removed, *id) ? *id : removed;
        foreign = is_foreign(c, *id) ? *id : foreign;
    }
    if (removed != nullptr && foreign != nullptr && !is_own &&
        (list_has(c->removed, anchor) || !only_waits_for(n, removed))) {
        return PROBLEM(c->t,
                       "the constraint %1$s ties %2$s to %3$s. If it comes from after, needs or "
                       "with, first apply a file without that key. Otherwise delete it: cibadmin "
                       "--delete --xml-text '<%4$s id=\"%1$s\"/>'",
                       "制約 %1$s が %2$s を %3$s に関連付けています。after、needs、with "
                       "によるものなら、先にそのキーを除いたファイルを apply "
                       "してください。それ以外は、次のコマンドで削除します: cibadmin --delete "
                       "--xml-text '<%4$s id=\"%1$s\"/>'",
                       A(n, "id"), foreign, removed, xml_name(n));
    }
    if (removed != nullptr || (is_own && change_find(&c->wanted, n) == nullptr)) {
        change_show(c, '-', n);
        xml_remove(n);
    }
    return nullptr;
}

/* Return the marker if it follows a resource that is removed. */
static const struct xml_node *
find_abandoned_marker(const struct change *c)
{
    const struct xml_node *marker =
        xml_select(c->before.resources, ".//primitive[@id='" MARKER "'][@type='Dummy']");
    const struct xml_node *tie =
        xml_select(c->before.root, "constraints/rsc_colocation[@rsc='" MARKER "']");

    return marker != nullptr && (list_has(c->removed, A(xml_parent(marker), "id")) ||
                                 list_has(c->removed, A(tie, "with-rsc")))
               ? marker
               : nullptr;
}

static void
pass_marker_on(const struct change *c, const struct xml_node *marker)
{
    const struct xml_node *heir = xml_select(c->result->resources, "group[@id!='booth']");

    heir = heir != nullptr ? heir
                           : xml_select(c->result->resources,
                                        "clone[*/nvpair[@name='promotable'][@value='true']] | "
                                        "primitive[*/nvpair/@name='cidr_routes']");
    if (heir == nullptr) {
        return;
    }
    const struct xml_node *tie =
        xml_add_element(xml_find(c->result->root, "constraints"), "rsc_colocation");

    change_show(c, '+', xml_insert_copy(c->result->resources, nullptr, marker));
    xml_set_attribute(tie, "id", pool_format(MARKER "-with-%s", A(heir, "id")));
    xml_set_attribute(tie, "rsc", MARKER);
    xml_set_attribute(tie, "with-rsc", A(heir, "id"));
    xml_set_attribute(tie, "with-rsc-role",
                      is_same(xml_name(heir), "clone") ? "Promoted" : "Started");
    xml_set_attribute(tie, "score", "INFINITY");
    change_show(c, '+', tie);
}

const char *
change_remove(struct change *c, const char *anchor)
{
    for (const struct xml_node **n = SELECT(c->before.root, ALL_RESOURCES); *n != nullptr; n++) {
        if (change_find(&c->old, *n) != nullptr && change_find(&c->wanted, *n) == nullptr &&
            !change_is_shared(c, *n)) {
            PASS_PROBLEM(check_users(c, *n));
            list_add(&c->removed, pool_format("%s", A(*n, "id")));
        }
    }
    const struct xml_node *marker = find_abandoned_marker(c);

    list_add(&c->removed, marker != nullptr ? MARKER : "");
    list_add_all(&c->effects->removed, c->removed);
    EACH (id, c->removed) {
        const struct xml_node *resource = resource_find(c->result, *id);

        change_show(c, '-', resource_find(&c->before, *id));
        /* It may have gone with its group or clone. */
        if (resource != nullptr) {
            xml_remove(resource);
        }
    }
    for (const struct xml_node **n = SELECT(c->result->root, "constraints/*"); *n != nullptr; n++) {
        PASS_PROBLEM(remove_if_needless(c, *n, anchor));
    }
    if (marker != nullptr) {
        pass_marker_on(c, marker);
    }
    return nullptr;
}

void
change_stop(struct list removed, const struct cib *copy)
{
    EACH (id, removed) {
        const struct xml_node *resource = resource_find(copy, *id);

        if (resource == nullptr || is_same(*id, MARKER)) {
            continue;
        }
        change_set_pair(resource, "meta_attributes", "target-role", "");
        if (!list_has(removed, A(xml_parent(resource), "id"))) {
            change_set_pair(resource, "meta_attributes", "target-role", "Stopped");
            xml_set_attribute(
                xml_select(resource, "meta_attributes[not(rule)]/*[@name='target-role']"), "id",
                pool_format(STOP_MARK "%s", *id));
        }
    }
}

bool
change_has_stopped(const struct cib *c, const char *id)
{
    return xml_select(resource_find(c, id),
                      "ancestor-or-self::*/meta_attributes/*[starts-with(@id, '" STOP_MARK
                      "')][@value='Stopped']") != nullptr;
}
