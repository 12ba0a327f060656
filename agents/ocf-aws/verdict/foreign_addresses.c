/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A VPC delivers a packet by its own tables, and ignores ARP. So an address that an agent only adds
 * to an interface gets no client, unless something also tells AWS.
 */
#include "base/address.h"
#include "cluster/resources.h"
#include "cluster/rules.h"
#include "verdict/rules.h"

#define MOVED_ATTRIBUTE "aws-moved-by-script"

static bool
only_assigns(const struct cib *c, const struct xml_node *r)
{
    return resource_has_type(c, r, "IPaddr2") || resource_has_type(c, r, "IPaddr");
}

/* ClusterLabs has aws-vpc-move-ip, awsvip, awseip and aws-vpc-route53. */
static bool
is_foreign_mover(const struct cib *c, const struct xml_node *r)
{
    const char *type = resource_agent(c, r, "type");

    return (strcmp(resource_agent(c, r, "class"), "ocf") == 0 && !resource_is_own(c, r) &&
            (strncasecmp(type, "aws", strlen("aws")) == 0 || strcasestr(type, "ec2") != nullptr)) ||
           (only_assigns(c, r) && cib_boolean(resource_meta(c, r, MOVED_ATTRIBUTE), false));
}

static bool
list_covers(const char *list, const struct addr *address)
{
    OCF_FREE char *words = must_have(strdup(list == nullptr ? "" : list));
    char *rest = words;
    struct addr item;

    for (const char *word = nullptr; (word = strsep(&rest, " ,\t\n")) != nullptr;) {
        if ((addr_parse(word, &item) || addr_parse_cidr(word, &item)) &&
            addr_contains(&item, address)) {
            return true;
        }
    }
    return false;
}

static bool
is_moved_by_own_agent(const struct cib *c, const struct service *s, const struct addr *address)
{
    OCF_FREE const struct xml_node **all = resource_primitives(c->resources);

    for (size_t i = 0; all[i] != nullptr; i++) {
        const char *list = rules_parameter(c, all[i], s->active, "ip");

        /* nullptr is a rule that cannot be evaluated. */
        if (resource_is_address(c, all[i]) && !resource_has_type(c, all[i], "route53-record") &&
            (list == nullptr || list_covers(list, address) ||
             list_covers(rules_parameter(c, all[i], s->active, "cidr_routes"), address))) {
            return true;
        }
    }
    return false;
}

void
foreign_addresses_check(struct overview *o, const struct service *s)
{
    const struct cib *c = o->cib;
    bool has_mover = false;
    bool has_own = false;

    for (size_t i = 0; i < s->n_members; i++) {
        has_own = has_own || resource_is_address(c, s->members[i]);
        if (is_foreign_mover(c, s->members[i])) {
            has_mover = true;
            FINDING(&o->findings, "address-of-foreign-agent", "resource",
                    resource_id(s->members[i]), "agent", resource_agent(c, s->members[i], "type"));
        }
    }
    for (size_t i = 0; !has_mover && i < s->n_members; i++) {
        const char *text = rules_parameter(c, s->members[i], s->active, "ip");
        struct addr address;

        if (!only_assigns(c, s->members[i]) || text == nullptr || !addr_parse(text, &address) ||
            addr_unreachable(&address) != nullptr || is_moved_by_own_agent(c, s, &address)) {
            continue;
        }
        /* Beside a way in that works, such an address may be one for the node's own programs. */
        if (has_own) {
            FINDING(&o->findings, "address-only-local", "resource", resource_id(s->members[i]),
                    "address", text);
        } else {
            FINDING(&o->findings, "address-not-moved", "resource", resource_id(s->members[i]),
                    "address", text);
        }
    }
}
