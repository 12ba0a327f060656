/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "apply/recall.h"

#include "cluster/resources.h"
#include "cluster/services.h"
#include "definition/command_line.h"
#include "definition/shell.h"
#include "design/compose.h"

/* The resources that show a kind of service. The last one that is found counts. */
static const struct {
    const char *ending;
    const char *condition;
    const char *service;
} signs[] = {
    {"tunnel", "@type='ipsec-tunnel'", "vpn"},
    {"service", "@type='generic-service'", "scripts"},
    {"service", "@type='nginx'", "nginx"},
    {"postgres", "@type='postgresql' or @type='pgsql'", "postgresql"},
    {"mariadb", "@type='mysql'", "mariadb"},
    {"server", "@type='nfsserver'", "nfs"},
    {"samba", "@type='generic-service'", "samba"},
    {"topology", "@type='SAPHanaTopology'", "sap-hana"},
    {"ascs-instance", "@type='SAPInstance'", "sap-ascs-ers"},
    {"nat", "@type='generic-service'", "nat"},
    {"volume", "*/nvpair/@value='bind' and /cib/configuration/resources/clone/@id='db-clone'",
     "postgresql"},
};

/* Where the resources have the values of keys. An ending that begins with / is a whole id. */
static const struct source {
    enum key_id key;
    const char *ending;
    const char *type;
    const char *parameter;
    const char *services; /* for which the row holds, or nullptr for all */
} sources[] = {
    {KEY_DIRECTORY, "filesystem", "Filesystem", "directory", nullptr},
    {KEY_VOLUME, "volume[*/nvpair/@value='bind']", "Filesystem", "device", "postgresql"},
    {KEY_IP, "vip", "route-table-vip", "ip", nullptr},
    {KEY_IP, "ascs-vip", "route-table-vip", "ip", nullptr},
    {KEY_TRANSIT_GATEWAY_IP, "vip", "transit-gateway-vip", "ip", nullptr},
    {KEY_TRANSIT_GATEWAY_IP, "global-vip", "transit-gateway-vip", "ip", nullptr},
    {KEY_ROUTE_TABLES, "vip", "route-table-vip", "route_tables", nullptr},
    {KEY_ROUTE_TABLES, "ascs-vip", "route-table-vip", "route_tables", nullptr},
    {KEY_ROUTE_TABLES, "routes", "route-table-vip", "route_tables", nullptr},
    {KEY_DNS_NAME, "name", "route53-record", "name", nullptr},
    {KEY_DNS_ZONE, "name", "route53-record", "zone", nullptr},
    {KEY_ELASTIC_IP, "eip", "elastic-ip", "public_ip", nullptr},
    {KEY_SECONDARY_IP, "sip", "secondary-ip", "ip", nullptr},
    {KEY_PROBE_PORT, "probe", "nlb-health-probe", "port", nullptr},
    {KEY_START, "service", "generic-service", "start", nullptr},
    {KEY_STOP, "service", "generic-service", "stop", nullptr},
    {KEY_CHECK, "service", "generic-service", "check", nullptr},
    {KEY_CHECK_PORT, "service", "generic-service", "check_port", nullptr},
    {KEY_CHECK_URL, "service", "generic-service", "check_url", nullptr},
    {KEY_READY, "service", "generic-service", "ready", nullptr},
    {KEY_USER, "service", "generic-service", "user", nullptr},
    {KEY_NGINX_CONFIG, "service", "nginx", "configfile", nullptr},
    {KEY_PORT, "postgres", "postgresql", "pgport", nullptr},
    {KEY_PORT, "samba", "generic-service", "check_port", nullptr},
    {KEY_PROGRAMS, "postgres", "postgresql", "bindir", nullptr},
    {KEY_PROGRAMS, "/db", "postgresql", "bindir", "replication"},
    {KEY_REMOTE_NODES, "/db", "postgresql", "remote_nodes", "replication"},
    {KEY_CLIENTS, "export", "exportfs", "clientspec", nullptr},
    {KEY_SID, "topology", "SAPHanaTopology", "SID", nullptr},
    {KEY_INSTANCE_NUMBER, "topology", "SAPHanaTopology", "InstanceNumber", nullptr},
    {KEY_AUTOMATED_REGISTER, "hana", nullptr, "AUTOMATED_REGISTER", nullptr},
    {KEY_ASCS, "ascs-instance", "SAPInstance", "InstanceName", nullptr},
    {KEY_ERS, "ers-instance", "SAPInstance", "InstanceName", nullptr},
    {KEY_ERS_IP, "ers-vip", "route-table-vip", "ip", nullptr},
    {KEY_VPN_CONNECTION, "tunnel", "ipsec-tunnel", "connection", nullptr},
    {KEY_PING_TARGET, "tunnel", "ipsec-tunnel", "ping_target", nullptr},
    {KEY_PING_SOURCE, "tunnel", "ipsec-tunnel", "ping_source", nullptr},
    {KEY_VPN_NETWORKS, "routes[../primitive | ../clone][not(parent::group)]", "route-table-vip",
     "cidr_routes", nullptr},
};

static const char *
prefix_of(const struct definition *d)
{
    const char *prefix = or_else(definition_get(d, KEY_PREFIX), pool_format("%s-", d->name));

    return is_same(prefix, "none") ? "" : prefix;
}

static const char *
parameter_of(const struct xml_node *resource, const char *name)
{
    return pool_format(
        "%s", cib_attribute(
                  xml_select(resource, "instance_attributes[not(rule)]/nvpair[@name='%s']", name),
                  "value"));
}

/* The resource erp-global-vip may be the address of the service erp-global, and not of erp. */
static bool
is_address_of_another(const struct scene *s, const struct definition *d, const char *ending)
{
    const char *last = strrchr(ending, '-');
    struct definition *other = nullptr;

    return last != nullptr && is_same(last, "-vip") &&
           recall_record(s, pool_format("%s%.*s", prefix_of(d), (int)(last - ending), ending),
                         &other) == nullptr &&
           other != nullptr &&
           is_same(pool_format("%svip", prefix_of(other)),
                   pool_format("%s%s", prefix_of(d), ending)) &&
           (other->given[KEY_IP] != nullptr || other->given[KEY_TRANSIT_GATEWAY_IP] != nullptr);
}

/* An ending may be followed by a condition. */
static const struct xml_node *
find_resource(const struct scene *s, const struct definition *d, const char *ending)
{
    const int len = (int)strcspn(ending, "[");
    const bool is_whole = ending[0] == '/';

    if (is_address_of_another(s, d, ending)) {
        return nullptr;
    }
    return xml_select(s->cib->resources, ".//primitive[@id='%s%.*s']%s",
                      is_whole ? "" : prefix_of(d), len - is_whole, ending + is_whole,
                      ending + len);
}

/* A service may lack the record. These elements tell one of ours from others with such names. */
static bool
is_ours(const struct scene *s, const struct definition *d)
{
    return is_set(record_get(s->cib, d->name, RECORD_OPTIONS)) ||
           xml_select(
               s->cib->root,
               "constraints/*[@id=concat(@rsc, '-leaves-failing-node')][starts-with(@id, '%1$s')] "
               "| constraints/*[@id='%1$stopology-then-hana' or @id='%1$sers-apart-from-ascs' or "
               "@id='%1$sroutes-by-tunnel'] | resources//nvpair[@value='/run/%1$svolume-check']",
               prefix_of(d)) != nullptr;
}

/* Returns whether the cluster has a main resource of the service. */
static bool
recall_kinds(const struct scene *s, struct definition *d)
{
    const char *unit = parameter_of(find_resource(s, d, "service"), "unit");
    const char *service = nullptr;

    for (size_t i = 0; i < ARRAY_LEN(signs); i++) {
        if (find_resource(s, d, pool_format("%s[%s]", signs[i].ending, signs[i].condition)) !=
            nullptr) {
            service = signs[i].service;
        }
    }
    /* The tunnel of another kind of service proves nothing. */
    if (service == nullptr ||
        (is_same(service, "vpn") &&
         xml_select(s->cib->resources, "group[@id='%s']", d->name) != nullptr)) {
        return false;
    }
    (void)definition_set(
        s->t, d, KEY_SERVICE,
        is_same(service, "scripts") && is_set(unit) ? pool_format("systemd:%s", unit) : service);
    d->given[KEY_DATA] =
        find_resource(s, d, "drbd") != nullptr ? "disk"
        : is_same(service, "postgresql") && find_resource(s, d, "postgres") == nullptr
            ? "replication"
            : "none";
    d->given[KEY_TICKET] =
        xml_select(s->cib->root, "constraints/*[@id='%s-needs-ticket']", d->name) != nullptr
            ? "yes"
            : nullptr;
    return true;
}

static void
recall_key(const struct scene *s, enum key_id key, struct definition *d)
{
    static const enum key_id ways[] = {KEY_IP,        KEY_TRANSIT_GATEWAY_IP, KEY_DNS_NAME,
                                       KEY_DNS_ZONE,  KEY_ELASTIC_IP,         KEY_SECONDARY_IP,
                                       KEY_PROBE_PORT};
    const char *found = nullptr;

    for (size_t i = 0; i < ARRAY_LEN(ways); i++) {
        found = ways[i] == key ? "" : found;
    }
    for (const struct source *x = sources; x < sources + ARRAY_LEN(sources); x++) {
        const struct xml_node *resource = x->key == key ? find_resource(s, d, x->ending) : nullptr;

        if (resource == nullptr || (x->type != nullptr && !cib_is(resource, "type", x->type)) ||
            (x->services != nullptr && !is_same(x->services, definition_get(d, KEY_DATA)) &&
             !is_same(x->services, definition_get(d, KEY_SERVICE)))) {
            continue;
        }
        if (definition_tuning(d, resource_id(resource), ASPECT_PARAMETERS, x->parameter) !=
            nullptr) {
            return;
        }
        found = parameter_of(resource, x->parameter);
    }
    if (found != nullptr && is_set(found)) {
        /* An agent allows more values than its key. The record then counts. */
        (void)definition_set(s->t, d, key, found);
    } else if (found != nullptr) {
        d->given[key] = nullptr;
    }
}

/* Without a record, the keys that span regions are only in the nodes and the constraints. */
static void
recall_sites(const struct scene *s, struct definition *d)
{
    struct map regions = {};
    struct map ips = {};
    struct list gateways = {};

    for (const struct xml_node **n = SELECT(s->cib->nodes, "node"); *n != nullptr; n++) {
        if (is_set(parameter_of(*n, "region"))) {
            map_set(&regions, cib_attribute(*n, "uname"), parameter_of(*n, "region"));
        }
        list_add(&gateways, is_same(parameter_of(*n, "role"), "gateway") &&
                                    d->given[KEY_VPN_CONNECTION] != nullptr
                                ? cib_attribute(*n, "uname")
                                : "");
    }
    for (const struct xml_node **n =
             SELECT(find_resource(s, d, "vip"), "instance_attributes[rule]");
         *n != nullptr; n++) {
        map_set(&ips, cib_attribute(xml_select(*n, "rule/*[@attribute='region']"), "value"),
                cib_attribute(xml_select(*n, "nvpair[@name='ip']"), "value"));
    }
    /* An empty value is refused, and so changes nothing. */
    (void)definition_set(s->t, d, KEY_REGIONS, commas(map_items(regions)));
    (void)definition_set(s->t, d, KEY_REGION_IPS, commas(map_items(ips)));
    (void)definition_set(s->t, d, KEY_GATEWAYS, commas(gateways));
    (void)definition_set(s->t, d, KEY_BOOTH_IP,
                         d->given[KEY_TICKET] != nullptr
                             ? parameter_of(find_resource(s, d, "/booth-ip"), "ip")
                             : "");
    d->given[KEY_ASYNCHRONOUS] =
        xml_select(s->cib->root, "constraints/*[@id='%s-only-confirmed']", d->name) != nullptr
            ? "yes"
            : nullptr;
    if (xml_select(s->cib->resources, ".//primitive[@type='fence_aws']") != nullptr) {
        d->given[KEY_FENCING] = "fence_aws";
    }
    if (find_resource(s, d, "hana") != nullptr) {
        (void)definition_set(s->t, d, KEY_HANA_AGENT,
                             pool_format("%s", cib_attribute(find_resource(s, d, "hana"), "type")));
    }
}

/* --- designs --- */

static struct design *
compose(const struct scene *s, const struct definition *d, struct design begun)
{
    struct design *design = pool_append(nullptr, 0, &begun, sizeof(begun));

    design->t = s->t;
    design->facts = s->facts;
    design->cib = s->cib;
    design->definition = pool_append(nullptr, 0, d, sizeof(*d));
    design_compose(design);
    return design;
}

static const char *recall_definition(const struct scene *s, const struct definition *assumed,
                                     struct definition **ret);

/* What a group starts after its server, such as a DNS record, may fail while the server runs. */
static struct neighbour
as_neighbour(const struct design *d)
{
    const struct resource *server =
        d->mains.n > 0 ? blueprint_find(&d->b, d->mains.items[d->mains.n - 1]) : nullptr;
    struct neighbour n = {d->name, d->anchor, .is_promotable = is_set(d->promoted)};

    /* Unlike the group, the server stays the right anchor when the service gains an address. */
    if (server != nullptr && is_same(or_else(server->group, ""), d->anchor)) {
        n.anchor = server->id;
        EACH (r, d->b.resources) {
            if (is_same(or_else((*r)->group, ""), d->anchor) && (*r)->rank > server->rank) {
                list_add(&n.followers, (*r)->id);
            }
        }
    }
    EACH (id, d->followers) {
        list_add(&n.followers, is_same(*id, MARKER) ? "" : *id);
    }
    return n;
}

static void
add_neighbour(const struct scene *s, const char *name, struct neighbours *all)
{
    const struct definition assumed = {
        .name = name, .given[KEY_PREFIX] = map_find(recall_candidates(s->cib), name)};
    OCF_CLEANUP(services_done) struct services services = {};
    struct definition *found = nullptr;

    if (recall_definition(s, &assumed, &found) == nullptr && found != nullptr) {
        APPEND(*all, as_neighbour(compose(s, found, (struct design){.is_installed = true})));
        return;
    }
    services_collect(s->cib, &services);
    const struct service *by_hand = services_named(s->cib, &services, name);

    if (by_hand != nullptr) {
        APPEND(*all, ((struct neighbour){name, pool_format("%s", by_hand->id),
                                         .is_promotable = resource_is_promotable(by_hand->main)}));
    }
}

struct design *
recall_design(const struct scene *s, const struct definition *d, bool is_installed,
              const struct design *old)
{
    const struct list names = definition_neighbours(d);
    struct design begun = {.is_installed = is_installed, .old = old};

    EACH (name, names) {
        add_neighbour(s, *name, &begun.neighbours);
    }
    return compose(s, d, begun);
}

static const char *
read_options(const struct scene *s, const char *name, const char *what, struct definition **ret)
{
    const char *line = record_get(s->cib, name, what);
    struct map others = map_of(list_of("--name --example"));
    struct definition d = {.name = name};
    const char *problem = command_line_read(s->t, shell_split(line), &others, &d);

    if (problem != nullptr) {
        return PROBLEM(s->t, "correct or delete the property %s of the cluster: %s",
                       "クラスターのプロパティ %s を修正または削除してください: %s",
                       record_name(name, what), problem);
    }
    /* The option --example of 0.4.0 has left the prefix out. */
    d.given[KEY_PREFIX] = is_set(map_get(others, "--example")) ? "none" : d.given[KEY_PREFIX];
    *ret = is_set(line) ? pool_append(nullptr, 0, &d, sizeof(d)) : nullptr;
    return nullptr;
}

const char *
recall_record(const struct scene *s, const char *name, struct definition **ret)
{
    return read_options(s, name, RECORD_OPTIONS, ret);
}

const char *
recall_begun(const struct scene *s, const char *name, struct definition **ret)
{
    return read_options(s, name, RECORD_BEGUN, ret);
}

/* The main resource may have been deleted by hand. But an anchor such as db-clone has no prefix, so
 * it may be of a later service. */
static bool
has_remains(const struct scene *s, const struct definition *d)
{
    const char *anchor = compose(s, d, (struct design){})->anchor;
    const struct map names = recall_candidates(s->cib);

    EACH (name, names) {
        struct definition *other = nullptr;

        if (recall_record(s, name->key, &other) == nullptr && other != nullptr &&
            recall_kinds(s, other) &&
            is_same(compose(s, other, (struct design){})->anchor, anchor)) {
            return false;
        }
    }
    return resource_find(s->cib, anchor) != nullptr;
}

static const char *
recall_definition(const struct scene *s, const struct definition *assumed, struct definition **ret)
{
    struct definition *d = nullptr;

    *ret = nullptr;
    PASS_PROBLEM(recall_record(s, assumed->name, &d));
    const bool is_recorded = d != nullptr;

    if (!is_recorded) {
        d = pool_append(nullptr, 0, assumed, sizeof(*d));
        d->given[KEY_AFTER] = d->given[KEY_NEEDS] = d->given[KEY_WITH] = nullptr;
    }
    if (!is_ours(s, d)) {
        return nullptr;
    }
    if (!recall_kinds(s, d) && !(is_recorded && has_remains(s, d))) {
        return nullptr;
    }
    /* The check may have been changed by hand, so the record tells the port of the clients. */
    if (d->given[KEY_PORT] == nullptr) {
        (void)definition_set(s->t, d, KEY_PORT, record_get(s->cib, d->name, RECORD_PORT));
    }
    EACH_KEY_ID (key) {
        recall_key(s, key, d);
    }
    if (!is_recorded) {
        recall_sites(s, d);
    }
    *ret = d;
    return nullptr;
}

const char *
recall_service(const struct scene *s, const struct definition *assumed, const struct design **ret)
{
    struct definition *d = nullptr;

    PASS_PROBLEM(recall_definition(s, assumed, &d));
    *ret = d == nullptr ? nullptr : recall_design(s, d, true, nullptr);
    return nullptr;
}

const char *
recall_named(const struct scene *s, const char *name, const struct design **ret)
{
    return recall_service(
        s,
        &(struct definition){.name = name,
                             .given[KEY_PREFIX] = map_find(recall_candidates(s->cib), name)},
        ret);
}

/* Return the beginning of a text that has an ending, or nullptr. */
static const char *
without_ending(const char *text, const char *ending)
{
    const size_t len = strlen(text);

    return len >= strlen(ending) && is_same(text + len - strlen(ending), ending)
               ? pool_copy(text, len - strlen(ending))
               : nullptr;
}

/* The templates of earlier releases have no prefix, and name their service in the group, if at all.
 */
static const char *
name_in_template(const struct xml_node *resource, const char *service)
{
    const struct map usual =
        map_of(list_of("postgresql=db sap-hana=hana sap-ascs-ers=sap vpn=vpn"));
    const bool has_group =
        is_same(xml_name(xml_parent(resource)), "group") && !is_same(service, "sap-ascs-ers");

    return has_group ? pool_format("%s", resource_id(xml_parent(resource)))
                     : map_get(usual, service);
}

struct map
recall_candidates(const struct cib *c)
{
    struct map found = {};

    for (const struct xml_node **n = SELECT(c->root, "crm_config/*/nvpair"); *n != nullptr; n++) {
        const char *name =
            without_ending(cib_attribute(*n, "name"), record_name("", RECORD_OPTIONS));

        if (name != nullptr && kind_read(KIND_NAME, name) != nullptr) {
            map_set(&found, name, pool_format("%s-", name));
        }
    }
    /* A tunnel is a service only if nothing else has its prefix, so it comes last. */
    for (size_t i = ARRAY_LEN(signs); i-- > 0;) {
        for (const struct xml_node **n =
                 SELECT(c->resources, ".//primitive[%s]", signs[i].condition);
             *n != nullptr; n++) {
            const char *prefix = without_ending(resource_id(*n), signs[i].ending);
            const char *name = prefix == nullptr ? nullptr
                               : is_set(prefix)  ? without_ending(prefix, "-")
                                                 : name_in_template(*n, signs[i].service);

            if (name != nullptr && kind_read(KIND_NAME, name) != nullptr &&
                map_find(found, name) == nullptr &&
                !list_has(map_values(found), or_else(prefix, "none"))) {
                map_set(&found, name, or_else(prefix, "none"));
            }
        }
    }
    return found;
}
