/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Remove resources of a service, unless something else depends on them. */
#include "cluster/resources.h"
#include "setup/change.h"
#include "setup/plan.h"

#define A(n, name) cib_attribute((n), (name))

/* The resource that tells a quorum device which node to prefer. It follows one of the services. */
#define MARKER "active"

static bool
is_foreign(const struct change *c, const char *id)
{
    const struct xml_node *resource = resource_find(c->live, id);

    return resource_find(&c->old, id) == nullptr &&
           (resource == nullptr || !change_is_shared(c, resource));
}

static const char *
check_users(const struct change *c, const struct xml_node *resource)
{
    const char *id = A(resource, "id");
    const struct xml_node *user =
        xml_select(c->live->root, "tags/tag[obj_ref/@id='%s'] | acls//*[@reference='%s']", id, id);

    if (user != nullptr) {
        return pool_format("the %s %s names %s; take it out of that first", xml_name(user),
                           A(user, "id"), id);
    }
    for (const struct xml_node **n = SELECT(resource, ".//primitive"); *n != nullptr; n++) {
        if (change_find(&c->old, *n) == nullptr && !cib_is(*n, "id", MARKER)) {
            return pool_format("%s is in %s, but setup has not made it; delete it, or take it out "
                               "of the group first",
                               A(*n, "id"), id);
        }
    }
    return nullptr;
}

static const char *
remove_if_needless(const struct change *c, const struct xml_node *n)
{
    const char *removed = nullptr;
    const char *foreign = nullptr;

    for (const char **id = change_named_by(n); *id != nullptr; id++) {
        removed = pool_has_word(c->removed, *id) ? *id : removed;
        foreign = is_foreign(c, *id) ? *id : foreign;
    }
    if (removed != nullptr && foreign != nullptr) {
        return pool_format("the constraint %s ties %s to %s; delete it first: cibadmin --delete "
                           "--xml-text '<%s id=\"%s\"/>'",
                           A(n, "id"), foreign, removed, xml_name(n), A(n, "id"));
    }
    if (removed != nullptr ||
        (change_find(&c->old, n) != nullptr && change_find(&c->wanted, n) == nullptr)) {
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
        xml_select(c->live->resources, ".//primitive[@id='" MARKER "'][@type='Dummy']");
    const struct xml_node *tie =
        xml_select(c->live->root, "constraints/rsc_colocation[@rsc='" MARKER "']");

    return marker != nullptr && (pool_has_word(c->removed, A(xml_parent(marker), "id")) ||
                                 pool_has_word(c->removed, A(tie, "with-rsc")))
               ? marker
               : nullptr;
}

static void
pass_marker_on(const struct change *c, const struct xml_node *marker)
{
    const struct xml_node *heir = xml_select(c->result.resources, "group[@id!='booth']");
    const struct xml_node *tie = nullptr;

    heir = heir != nullptr ? heir
                           : xml_select(c->result.resources,
                                        "clone[*/nvpair[@name='promotable'][@value='true']] | "
                                        "primitive[*/nvpair/@name='cidr_routes']");
    if (heir == nullptr) {
        return;
    }
    change_show(c, '+', xml_insert_copy(c->result.resources, nullptr, marker));
    tie = xml_add_element(xml_find(c->result.root, "constraints"), "rsc_colocation");
    xml_set_attribute(tie, "id", pool_format(MARKER "-with-%s", A(heir, "id")));
    xml_set_attribute(tie, "rsc", MARKER);
    xml_set_attribute(tie, "with-rsc", A(heir, "id"));
    xml_set_attribute(tie, "with-rsc-role", plan_is(heir, "clone") ? "Promoted" : "Started");
    xml_set_attribute(tie, "score", "INFINITY");
    change_show(c, '+', tie);
}

const char *
change_remove(struct change *c)
{
    const struct xml_node *marker = nullptr;

    for (const struct xml_node **n = SELECT(c->live->root, ALL_RESOURCES); *n != nullptr; n++) {
        if (change_find(&c->old, *n) != nullptr && change_find(&c->wanted, *n) == nullptr &&
            !change_is_shared(c, *n)) {
            PASS_PROBLEM(check_users(c, *n));
            c->removed = pool_add_word(c->removed, A(*n, "id"));
        }
    }
    marker = find_abandoned_marker(c);
    c->removed = marker != nullptr ? pool_add_word(c->removed, MARKER) : c->removed;
    for (const char **id = pool_split(c->removed, " "); *id != nullptr; id++) {
        const struct xml_node *resource = resource_find(&c->result, *id);

        change_show(c, '-', resource_find(c->live, *id));
        /* It may have gone with its group or clone. */
        if (resource != nullptr) {
            xml_remove(resource);
        }
    }
    for (const struct xml_node **n = SELECT(c->result.root, "constraints/* | alerts/*");
         *n != nullptr; n++) {
        PASS_PROBLEM(remove_if_needless(c, *n));
    }
    if (marker != nullptr) {
        pass_marker_on(c, marker);
    }
    return nullptr;
}

void
change_stop(const struct change *c, const struct cib *copy)
{
    for (const char **id = pool_split(c->removed, " "); *id != nullptr; id++) {
        const struct xml_node *resource = resource_find(copy, *id);
        bool inherits = pool_has_word(c->removed, A(xml_parent(resource), "id"));

        if (strcmp(*id, MARKER) != 0) {
            change_set_pair(resource, "meta_attributes", "target-role",
                            inherits ? nullptr : "Stopped");
        }
    }
}
