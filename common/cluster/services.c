/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Group the resources of a configuration into services. */
#include "cluster/services.h"

#include "base/array.h"
#include "cluster/resources.h"
#include "cluster/rules.h"
#include "cluster/simulation.h"

#include <sys/param.h>

#define TOPS "*[self::primitive or self::group or self::clone or self::master]"

#define FOR_STANDBY(attribute) "(" attribute "='Unpromoted' or " attribute "='Slave')"
#define FOR_ACTIVE(attribute)  "(" attribute "='Promoted' or " attribute "='Master')"

/* XPath of the constraints that keep resources together. */
#define TIES "constraints/rsc_colocation[not(starts-with(@score, '-') or @score='0')]"

/* XPath of the orders that hold a start back. */
#define MANDATORY_ORDERS "constraints/rsc_order[not(@kind != 'Mandatory' or @score='0')]"

/* XPath of the orders that stop the later resource with the earlier one. */
#define ORDERS MANDATORY_ORDERS "[not(@symmetrical='false')]"

/* XPath of the rules that `ocf-aws apply` keeps for a resource. They name each prepared node. */
#define PREPARED_NODES "constraints/rsc_location[@id='%s-on-prepared-nodes']"

/* XPath of the ids of a primitive, and of its group and clone. */
#define IDS_OF "//resources//primitive[@id='%s']/ancestor-or-self::*/@id"

/* The outermost resources. Those of a service have the same label. */
struct ties {
    const struct cib *cib;
    const struct xml_node **tops;
    size_t *labels;
    size_t n;
};

static bool
can_be_service(const struct cib *c, const struct xml_node *top)
{
    const struct xml_node *first = xml_take_first(resource_primitives(top));

    return first != nullptr && strcmp(resource_agent(c, first, "class"), "stonith") != 0 &&
           !resource_has_type(c, first, "remote") &&
           !resource_has_type(c, first, "instance-health") &&
           cib_setting(top, "meta_attributes", SERVICE_RELAY, nullptr) == nullptr &&
           (!resource_is_cloned(top) || resource_is_promotable(top));
}

/* Return the position of a resource's outermost one, or t->n if that can be no service. */
static size_t
position_of(const struct ties *t, const char *id)
{
    const struct xml_node *top = resource_top(resource_find(t->cib, id));
    size_t i = 0;

    while (i < t->n && t->tops[i] != top) {
        i++;
    }
    return i;
}

static void
join(const struct ties *t, size_t one, size_t other)
{
    size_t from = one < t->n && other < t->n ? t->labels[other] : SIZE_MAX;

    for (size_t i = 0; i < t->n; i++) {
        t->labels[i] = t->labels[i] == from ? t->labels[one] : t->labels[i];
    }
}

/* Whether a resource and those that are tied to it have both an address and something to serve. */
static bool
is_complete(const struct ties *t, size_t position)
{
    bool has[2] = {false, false};

    for (size_t i = 0; position < t->n && i < t->n; i++) {
        OCF_FREE const struct xml_node **all = resource_primitives(t->tops[i]);

        for (size_t k = 0; t->labels[i] == t->labels[position] && all[k] != nullptr; k++) {
            has[resource_is_address(t->cib, all[k]) ||
                resource_has_type(t->cib, all[k], "IPaddr2")] = true;
        }
    }
    return has[0] && has[1];
}

/* A mere preference makes no single service of two. */
static void
tie(const struct ties *t, size_t one, size_t other, bool is_mandatory)
{
    if (is_mandatory || !is_complete(t, one) || !is_complete(t, other)) {
        join(t, one, other);
    }
}

/* An address is no companion, because the service is of no use without it. */
static bool
makes_companion(const struct cib *c, const struct xml_node *colocation)
{
    const struct xml_node *top = resource_top(resource_find(c, cib_attribute(colocation, "rsc")));
    OCF_FREE const struct xml_node **all = nullptr;

    if (top == nullptr || cib_boolean(xml_attribute(colocation, "influence"), true) ||
        cib_score(cib_attribute(colocation, "score")) < CIB_INFINITY) {
        return false;
    }
    all = resource_primitives(top);
    for (size_t i = 0; all[i] != nullptr; i++) {
        if (!resource_is_address(c, all[i]) && !resource_has_type(c, all[i], "IPaddr2")) {
            return true;
        }
    }
    return false;
}

/* An address for readers stays with a standby, so it is a service of its own. */
static void
apply_colocations(const struct ties *t, bool are_mandatory)
{
    OCF_FREE const struct xml_node **all =
        xml_select_all(t->cib->root, TIES
                       "[not(" FOR_STANDBY("@rsc-role") " or " FOR_STANDBY("@with-rsc-role") ")]");

    for (size_t i = 0; all[i] != nullptr; i++) {
        OCF_FREE const struct xml_node **set =
            xml_select_all(all[i], "resource_set[not(" FOR_STANDBY("@role") ")]/resource_ref");
        size_t first = position_of(t, cib_attribute(all[i], "rsc"));

        if ((cib_score(cib_attribute(all[i], "score")) >= CIB_INFINITY) != are_mandatory ||
            makes_companion(t->cib, all[i])) {
            continue;
        }
        tie(t, first, position_of(t, cib_attribute(all[i], "with-rsc")), are_mandatory);
        for (size_t k = 0; set[k] != nullptr; k++) {
            first = first < t->n ? first : position_of(t, resource_id(set[k]));
            tie(t, first, position_of(t, resource_id(set[k])), are_mandatory);
        }
    }
}

static const char *
given_name(const struct xml_node *top)
{
    return cib_setting(top, "meta_attributes", "aws-service-name", "");
}

const char *
service_name_of(const struct xml_node *top)
{
    return given_name(top)[0] != '\0' ? given_name(top) : resource_id(top);
}

/* The higher the rank, the better a resource stands for its service. */
static int
rank_of(const struct cib *c, const struct xml_node *resource)
{
    bool is_in_group = strcmp(xml_name(xml_parent(resource)), "group") == 0;
    int of_name = given_name(resource_top(resource))[0] != '\0' ? 5 : 0;

    if (resource_is_promotable(resource)) {
        return of_name + 3;
    }
    if (resource_is_address(c, resource)) {
        return of_name + (is_in_group ? 1 : 0);
    }
    return of_name + (is_in_group ? 4 : 2);
}

static void
add_members(const struct cib *c, const struct xml_node *top, struct service *s)
{
    OCF_FREE const struct xml_node **all = resource_primitives(top);

    for (size_t i = 0; all[i] != nullptr; i++) {
        /* NOLINTNEXTLINE(bugprone-sizeof-expression): an array of pointers */
        ARRAY_PUSH(&s->members, &s->n_members, &all[i]);
        if (s->main == nullptr || rank_of(c, all[i]) > rank_of(c, s->main)) {
            s->main = all[i];
            s->id = resource_id(top);
            s->name = service_name_of(top);
        }
    }
}

static void
drop_items(struct services *list)
{
    for (size_t i = 0; i < list->n; i++) {
        free(list->items[i].members);
        free(list->items[i].standbys);
    }
    free(OCF_STEAL(list->items));
    list->n = 0;
}

/* A colocation that would close a loop is left out, so each chain of hosts ends. */
static void
note_hosts(const struct cib *c, const struct services *list)
{
    OCF_FREE const struct xml_node **all = xml_select_all(c->root, TIES "[@influence]");

    for (size_t i = 0; all[i] != nullptr; i++) {
        struct service *s = services_containing(c, list, cib_attribute(all[i], "rsc"));
        const struct service *host =
            services_containing(c, list, cib_attribute(all[i], "with-rsc"));

        if (s != nullptr && host != nullptr && makes_companion(c, all[i]) &&
            !services_follows(c, list, services_named(c, list, host->name), s)) {
            s->host = host->name;
        }
    }
}

static void
collect(const struct ties *t, struct services *ret)
{
    drop_items(ret);
    for (size_t label = 0; label < t->n; label++) {
        struct service s = {.active = "", .destination = ""};

        for (size_t i = 0; i < t->n; i++) {
            if (t->labels[i] == label) {
                add_members(t->cib, t->tops[i], &s);
            }
        }
        if (s.n_members > 0) {
            ARRAY_PUSH(&ret->items, &ret->n, &s);
        }
    }
    note_hosts(t->cib, ret);
}

static size_t
count_addresses(const struct cib *c, const struct service *s)
{
    size_t n = 0;

    for (size_t i = 0; i < s->n_members; i++) {
        n += resource_is_address(c, s->members[i]) ? 1 : 0;
    }
    return n;
}

static bool
is_alone(const struct cib *c, const struct service *s)
{
    for (size_t i = 0; i < s->n_members; i++) {
        const char *top = resource_id(resource_top(s->members[i]));

        if (!resource_is_address(c, s->members[i]) ||
            (s->n_members == 1 &&
             xml_select(c->root, TIES "[(@rsc | @with-rsc | .//@id) = '%s']", top) != nullptr)) {
            return false;
        }
    }
    return true;
}

/* A companion often has no clients, and `ocf-aws apply` ties each address that a file has. */
static bool
may_want_address(const struct cib *c, const struct service *s)
{
    return count_addresses(c, s) == 0 && s->host == nullptr &&
           xml_select(c->root, PREPARED_NODES, s->id) == nullptr;
}

/* Return the service without an address that most likely wants one, or nullptr. */
static const struct service *
without_address(const struct cib *c, const struct services *list)
{
    const struct service *found = nullptr;

    for (const struct service *s = list->items; s < list->items + list->n; s++) {
        if (may_want_address(c, s) && (found == nullptr || resource_is_promotable(s->main))) {
            found = s;
        }
    }
    return found;
}

/* Note the addresses that follow nothing. One that must be a replicated service's joins it. */
static void
note_lone_addresses(const struct ties *t, struct services *list)
{
    const struct service *other = without_address(t->cib, list);

    for (const struct service *s = list->items; other != nullptr && s < list->items + list->n;
         s++) {
        const struct lone_address lone = {s->id, other->id, resource_is_promotable(other->main)};

        if (!is_alone(t->cib, s)) {
            continue;
        }
        ARRAY_PUSH(&list->lone, &list->n_lone, &lone);
        if (lone.has_joined) {
            join(t, position_of(t, other->id), position_of(t, s->id));
        }
    }
}

void
services_collect(const struct cib *c, struct services *ret)
{
    OCF_FREE const struct xml_node **tops = xml_select_all(c->resources, TOPS);
    OCF_FREE size_t *labels = nullptr;
    struct ties t = {.cib = c, .tops = tops};

    for (size_t i = 0; tops[i] != nullptr; i++) {
        if (can_be_service(c, tops[i])) {
            ARRAY_PUSH(&labels, &t.n, &(size_t){t.n});
            tops[t.n - 1] = tops[i];
        }
    }
    t.labels = labels;
    apply_colocations(&t, true);
    apply_colocations(&t, false);
    collect(&t, ret);
    note_lone_addresses(&t, ret);
    collect(&t, ret);
}

void
services_done(struct services *list)
{
    drop_items(list);
    free(list->lone);
    *list = (struct services){};
}

bool
colocation_lacks_role(const struct cib *c, const struct xml_node *colocation)
{
    const char *id = cib_attribute(colocation, "rsc");
    const char *clone = cib_attribute(colocation, "with-rsc");

    return resource_is_promotable(resource_find(c, clone)) &&
           !resource_is_cloned(resource_find(c, id)) &&
           xml_select(c->root, TIES "[@id='%s'][not(" FOR_STANDBY("@with-rsc-role") ")]",
                      resource_id(colocation)) != nullptr &&
           xml_select(c->root, TIES "[@rsc='%s'][@with-rsc='%s'][" FOR_ACTIVE("@with-rsc-role") "]",
                      id, clone) == nullptr;
}

bool
service_has(const struct cib *c, const struct service *s, const char *resource)
{
    for (size_t i = 0; resource[0] != '\0' && i < s->n_members; i++) {
        for (const struct xml_node *n = s->members[i]; n != c->resources; n = xml_parent(n)) {
            if (cib_is(n, "id", resource)) {
                return true;
            }
        }
    }
    return false;
}

struct service *
services_containing(const struct cib *c, const struct services *list, const char *resource)
{
    for (size_t i = 0; i < list->n; i++) {
        if (service_has(c, &list->items[i], resource)) {
            return &list->items[i];
        }
    }
    return nullptr;
}

struct service *
services_named(const struct cib *c, const struct services *list, const char *name)
{
    for (size_t i = 0; i < list->n; i++) {
        if (strcmp(list->items[i].name, name) == 0) {
            return &list->items[i];
        }
    }
    return services_containing(c, list, name);
}

struct service *
services_host_of(const struct cib *c, const struct services *list, const struct service *s)
{
    return s->host == nullptr ? nullptr : services_named(c, list, s->host);
}

bool
services_follows(const struct cib *c, const struct services *list, const struct service *s,
                 const struct service *leader)
{
    while (s != nullptr && s != leader) {
        s = services_host_of(c, list, s);
    }
    return s != nullptr;
}

static bool
has_first_run(const struct cib *c, const struct xml_node *order, const struct xml_node *state)
{
    OCF_FREE const struct xml_node **all =
        resource_primitives(resource_find(c, cib_attribute(order, "first")));

    for (size_t i = 0; all[i] != nullptr; i++) {
        if (simulation_instance(state, resource_id(all[i]),
                                cib_is(order, "first-action", "promote"), nullptr) == nullptr) {
            return false;
        }
    }
    return true;
}

const struct xml_node **
services_start_orders(const struct cib *c)
{
    return xml_select_all(c->root,
                          MANDATORY_ORDERS "[not(@first-action='stop' or @first-action='demote' or "
                                           "@then-action='stop' or @then-action='demote')]");
}

const struct service *
services_awaited_by(const struct cib *c, const struct services *list, const struct service *s,
                    const struct xml_node *state)
{
    OCF_FREE const struct xml_node **all = services_start_orders(c);

    for (size_t i = 0; all[i] != nullptr; i++) {
        const struct service *first =
            service_has(c, s, cib_attribute(all[i], "then"))
                ? services_containing(c, list, cib_attribute(all[i], "first"))
                : nullptr;

        if (first != nullptr && first != s && !has_first_run(c, all[i], state)) {
            return first;
        }
    }
    return nullptr;
}

bool
service_awaits_preparation(const struct cib *c, const struct service *s, const char *node)
{
    for (size_t i = 0; i < s->n_members; i++) {
        if (xml_select(c->root, PREPARED_NODES "[not(rule/expression/@value='%s')]",
                       resource_id(resource_top(s->members[i])), node) != nullptr) {
            return true;
        }
    }
    return false;
}

struct standby *
service_standby(const struct service *s, const char *node)
{
    for (size_t i = 0; i < s->n_standbys; i++) {
        if (strcmp(s->standbys[i].node, node) == 0) {
            return &s->standbys[i];
        }
    }
    return nullptr;
}

const struct xml_node *
service_member_of_type(const struct cib *c, const struct service *s, const char *type)
{
    for (size_t i = 0; i < s->n_members; i++) {
        if (resource_has_type(c, s->members[i], type)) {
            return s->members[i];
        }
    }
    return nullptr;
}

const char *
service_active_node(const struct cib *c, const struct service *s)
{
    const char *active = "";

    for (size_t i = 0; i < s->n_members; i++) {
        const char *node = resource_active_node(c->status, resource_id(s->members[i]),
                                                resource_is_promotable(s->members[i]));

        if (node[0] == '\0' || (i > 0 && strcmp(node, active) != 0)) {
            return "";
        }
        active = node;
    }
    return active;
}

bool
service_runs_in(const struct xml_node *state, const struct service *s, const char *node)
{
    for (size_t i = 0; i < s->n_members; i++) {
        if (simulation_instance(state, resource_id(s->members[i]),
                                resource_is_promotable(s->members[i]), node) == nullptr) {
            return false;
        }
    }
    return true;
}

bool
service_is_replicated(const struct service *s)
{
    for (size_t i = 0; i < s->n_members; i++) {
        if (resource_is_promotable(s->members[i])) {
            return true;
        }
    }
    return false;
}

const struct xml_node *
service_order_after(const struct cib *c, const struct service *s, const char *primitive,
                    const char **ret_action)
{
    for (size_t i = 0; !service_has(c, s, primitive) && i < s->n_members; i++) {
        const char *then = resource_id(s->members[i]);
        const struct xml_node *first = xml_select(
            c->root,
            ORDERS "[@first = " IDS_OF "][@then = " IDS_OF "] | " ORDERS "/*[*[@id = " IDS_OF "]"
                   "[(following-sibling::*[not(../@sequential='false')] | "
                   "../following-sibling::*/*)/@id = " IDS_OF "]]",
            primitive, then, primitive, then);

        if (first != nullptr) {
            bool is_promotion =
                xml_select(first, "self::*[(@first-action | @action)='promote']") != nullptr;

            *ret_action = is_promotion ? "promote" : "start";
            return xml_select(first, "ancestor-or-self::rsc_order");
        }
    }
    return nullptr;
}

void
service_addresses(const struct cib *c, const struct service *s, struct buf *ret)
{
    /* The last one is that of a health probe, whose load balancer has the address. */
    static const char *const parameters[] = {"ip",   "cidr_routes", "public_ip", "allocation_id",
                                             "name", "port"};

    for (size_t i = 0; i < s->n_members; i++) {
        size_t n = resource_is_address(c, s->members[i]) ? ARRAY_LEN(parameters) : 1;

        for (size_t k = 0; k < n; k++) {
            const char *value = rules_parameter(c, s->members[i], s->active, parameters[k]);

            if (value != nullptr && value[0] != '\0' && strstr(buf_str(ret), value) == nullptr) {
                BUF_CAT(ret, ret->len == 0 ? "" : " ",
                        k == ARRAY_LEN(parameters) - 1 ? "probe:" : "", value);
                break;
            }
        }
    }
}

enum takeover
service_takeover(const struct service *s)
{
    enum takeover best = TAKEOVER_NEVER;

    for (size_t i = 0; i < s->n_standbys; i++) {
        best = MIN(best, s->standbys[i].takeover);
    }
    return best;
}
