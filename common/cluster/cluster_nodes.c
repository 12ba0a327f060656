/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find out which nodes the cluster has, and which address and EC2 instance each of them has,
 * without asking AWS. The search for instances with the EC2 API is in node_search.c.
 */
#include "cluster/cluster_nodes.h"

#include "base/array.h"
#include "base/log.h"
#include "base/netif.h"
#include "base/parse.h"
#include "cluster/cib.h"

#include <arpa/inet.h>
#include <stdio.h>

/* --- Corosync ------------------------------------------------------------------------------- */

/* The keys of the members in Corosync 3 and 2. corosync-cmapctl ignores a prefix without keys. */
#define MEMBERS_3 "runtime.members"
#define MEMBERS_2 "runtime.totem.pg.mrp.srp.members"

#define CLEAR_HIGH_BIT "totem.clear_node_high_bit"

/*
 * Look up a value in the output of corosync-cmapctl, whose lines have the form "LIST.N.KEY (TYPE) =
 * VALUE". Returns a copy of the value, or an empty string if the key is missing. `cmap` must begin
 * with a newline.
 */
static const char *
cmap_value(const struct buf *cmap, const char *list, uint64_t n, const char *key,
           char ret[CLUSTER_NODE_NAME_MAX])
{
    char start[96];
    const char *line = nullptr;

    (void)snprintf(start, sizeof(start), "\n%s.%llu.%s (", list, (unsigned long long)n, key);
    line = strstr(buf_str(cmap), start);
    if (line == nullptr || sscanf(line, "%*[^=]=%*1[ ]%255[^\n]", ret) != 1) {
        ret[0] = '\0';
    }
    return ret;
}

static const char *
member_value(const struct buf *cmap, uint64_t id, const char *key, char ret[CLUSTER_NODE_NAME_MAX])
{
    return cmap_value(cmap, MEMBERS_3, id, key, ret)[0] != '\0'
               ? ret
               : cmap_value(cmap, MEMBERS_2, id, key, ret);
}

/* Find the address that Corosync has for a current or former member: "r(0) ip(10.0.0.1) ...". */
static bool
find_used_address(const struct buf *cmap, uint64_t id, unsigned link, struct addr *ret)
{
    char all[CLUSTER_NODE_NAME_MAX];
    char text[CLUSTER_NODE_NAME_MAX];
    const char *found = nullptr;

    (void)snprintf(text, sizeof(text), "r(%u)", link);
    found = strstr(member_value(cmap, id, "ip", all), text);
    return found != nullptr && sscanf(found, "%*s ip(%255[^)]", text) == 1 && addr_parse(text, ret);
}

/* Resolve the name with getent, because getaddrinfo() has no timeout. */
static bool
resolve(const char *host, struct deadline d, struct addr *ret)
{
    const char *const getent[] = {"getent", "ahosts", host, nullptr};
    OCF_BUF struct buf resolved = BUF_INIT(CIB_OUTPUT_MAX);
    char first[CLUSTER_NODE_NAME_MAX];
    struct err e = {};

    if (cib_ask(getent, d, &resolved, &e) < 0 || sscanf(buf_str(&resolved), "%255s", first) != 1 ||
        !addr_parse(first, ret)) {
        log_info("the address of %s is not known: %s", host, e.text);
        return false;
    }
    return true;
}

/* Find the addresses of the i-th node in corosync.conf. */
static void
find_addresses(const struct buf *cmap, unsigned i, struct deadline d, struct cluster_node *node)
{
    for (unsigned link = 0; link < CLUSTER_LINKS_MAX; link++) {
        struct addr *next = &node->addresses[node->n_addresses];
        char host[CLUSTER_NODE_NAME_MAX];
        char key[16];

        (void)snprintf(key, sizeof(key), "ring%u_addr", link);
        if (cmap_value(cmap, "nodelist.node", i, key, host)[0] != '\0' &&
            (addr_parse(host, next) || find_used_address(cmap, node->corosync_id, link, next) ||
             resolve(host, d, next))) {
            node->n_addresses++;
        }
    }
}

/*
 * Return the id that Corosync 2 gives to a node without `nodeid`: its first IPv4 address as a
 * number. Source: corosync.conf(5), "nodeid" and "clear_node_high_bit".
 */
static uint64_t
id_of_address(const struct buf *cmap, const struct cluster_node *node)
{
    bool clears_bit = strstr(buf_str(cmap), "\n" CLEAR_HIGH_BIT " (str) = yes") != nullptr;
    uint32_t id = 0;

    if (node->addresses[0].family == AF_INET) {
        memcpy(&id, node->addresses[0].ip.bytes, sizeof(id));
    }
    return ntohl(id) & (clears_bit ? INT32_MAX : UINT32_MAX);
}

/* Corosync has no status for a node that has never joined. */
static bool
has_status(const struct buf *cmap, uint64_t id, const char *wanted)
{
    char status[CLUSTER_NODE_NAME_MAX];

    return strcmp(member_value(cmap, id, "status", status), wanted) == 0;
}

bool
cluster_node_is_still_member(const struct cluster_node *node, struct deadline d)
{
    static const char *const argv[] = {"corosync-cmapctl", MEMBERS_3 ".", MEMBERS_2 ".", nullptr};
    OCF_BUF struct buf cmap = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {};

    buf_adds(&cmap, "\n");
    return cib_ask(argv, d, &cmap, &e) == 0 && has_status(&cmap, node->corosync_id, "joined");
}

/*
 * Read the node list of corosync.conf. A node's name may be missing from this list, in which case
 * Pacemaker uses the host name.
 */
static int
read_members(struct deadline d, struct cluster_nodes *ret, struct err *e)
{
    static const char *const argv[] = {"corosync-cmapctl", "nodelist.",    MEMBERS_3 ".",
                                       MEMBERS_2 ".",      CLEAR_HIGH_BIT, nullptr};
    OCF_BUF struct buf cmap = BUF_INIT(CIB_OUTPUT_MAX);

    buf_adds(&cmap, "\n");
    TRY(cib_ask(argv, d, &cmap, e));
    for (unsigned i = 0; i < CLUSTER_NODES_MAX; i++) {
        struct cluster_node new = {};
        char text[CLUSTER_NODE_NAME_MAX];
        bool has_id =
            parse_number(cmap_value(&cmap, "nodelist.node", i, "nodeid", text), &new.corosync_id);

        if (!has_id && cmap_value(&cmap, "nodelist.node", i, "ring0_addr", text)[0] == '\0') {
            break;
        }
        (void)cmap_value(&cmap, "nodelist.node", i, "name", new.name);
        find_addresses(&cmap, i, d, &new);
        new.corosync_id = has_id ? new.corosync_id : id_of_address(&cmap, &new);
        new.is_member = has_status(&cmap, new.corosync_id, "joined");
        new.has_left = has_status(&cmap, new.corosync_id, "left");
        ARRAY_PUSH(&ret->items, &ret->n, &new);
    }
    return 0;
}

/* --- the configuration of the cluster ------------------------------------------------------- */

/* Read the nodes and their names from the CIB, and add their addresses from Corosync's list. */
static int
read_configured(const struct cluster_nodes *members, struct deadline d, struct cluster_nodes *ret,
                struct err *e)
{
    static const char *const argv[] = {"cibadmin", "--query", "--scope=nodes", nullptr};
    OCF_XML struct xml_document *x = nullptr;

    TRY(cib_ask_xml(argv, d, &x, e));
    for (const struct xml_node *n = xml_first(xml_root(x, "nodes")); n != nullptr;
         n = xml_next(n)) {
        const char *instance = cib_parameter(n, CLUSTER_NODE_INSTANCE);
        const char *region = cib_parameter(n, CLUSTER_NODE_REGION);
        struct cluster_node new = {};
        uint64_t id = 0;

        for (size_t i = 0; i < members->n; i++) {
            if (parse_number(cib_attribute(n, "id"), &id) && members->items[i].corosync_id == id) {
                new = members->items[i];
            }
        }
        (void)snprintf(new.name, sizeof(new.name), "%s", cib_attribute(n, "uname"));
        if (instance != nullptr && resource_id_is(instance, "i")) {
            (void)snprintf(new.instance, sizeof(new.instance), "%s", instance);
        }
        (void)snprintf(new.region, sizeof(new.region), "%s", region == nullptr ? "" : region);
        cluster_node_set_place(&new, cib_parameter(n, CLUSTER_NODE_VPC));
        /* A host name that cannot be resolved must not make the address vanish as a witness. */
        if (new.corosync_id != 0 && new.n_addresses == 0 && new.recorded_address.family != 0) {
            new.addresses[new.n_addresses++] = new.recorded_address;
        }
        ARRAY_PUSH(&ret->items, &ret->n, &new);
    }
    return 0;
}

/* --- for callers ---------------------------------------------------------------------------- */

int
cluster_nodes_read(struct deadline d, struct cluster_nodes *ret, struct err *e)
{
    OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes members = {};
    struct err no_configuration = {};
    /* A remote node runs no Corosync, and a node that is starting has no configuration yet. */
    bool has_corosync = read_members(d, &members, e) == 0;

    if (read_configured(&members, d, ret, &no_configuration) < 0) {
        if (!has_corosync) {
            return e->code;
        }
        log_info("the names of the nodes are those of Corosync: %s", no_configuration.text);
    }
    ret->lacks_records = no_configuration.code < 0;
    ret->is_complete = has_corosync && no_configuration.code == 0;
    for (size_t i = 0; i < members.n; i++) {
        const struct cluster_node *member = &members.items[i];

        if (member->name[0] != '\0' && cluster_nodes_find(ret, member->name) == nullptr) {
            ARRAY_PUSH(&ret->items, &ret->n, member);
        }
    }
    return 0;
}

void
cluster_nodes_done(struct cluster_nodes *c)
{
    free(c->items);
    *c = (struct cluster_nodes){};
}

const struct cluster_node *
cluster_nodes_find(const struct cluster_nodes *c, const char *name)
{
    for (size_t i = 0; i < c->n; i++) {
        if (strcmp(c->items[i].name, name) == 0) {
            return &c->items[i];
        }
    }
    return nullptr;
}

const struct cluster_node *
cluster_nodes_find_instance(const struct cluster_nodes *c, const char *instance)
{
    for (size_t i = 0; i < c->n; i++) {
        if (strcmp(c->items[i].instance, instance) == 0) {
            return &c->items[i];
        }
    }
    return nullptr;
}

const struct cluster_node *
cluster_nodes_find_own(const struct cluster_nodes *c)
{
    char name[CLUSTER_NODE_NAME_MAX] = "";
    struct err ignored = {};

    for (size_t i = 0; i < c->n; i++) {
        if (c->items[i].n_addresses > 0 &&
            netif_has_addr(&c->items[i].addresses[0], 0, nullptr, &ignored) == 1) {
            return &c->items[i];
        }
    }
    (void)gethostname(name, sizeof(name) - 1);
    return cluster_nodes_find(c, name);
}

struct addr
cluster_node_address_among(const struct cluster_node *node, const struct addr *items, size_t n)
{
    for (size_t i = 0; i < node->n_addresses; i++) {
        if (addr_is_among(&node->addresses[i], items, n)) {
            return node->addresses[i];
        }
    }
    return (struct addr){};
}

void
cluster_node_set_place(struct cluster_node *node, const char *value)
{
    OCF_FREE char *copy = must_have(strdup(value == nullptr ? "" : value));
    char *address = copy;
    const char *vpc_id = strsep(&address, " ");
    bool is_valid = resource_id_is(vpc_id, "vpc");

    (void)snprintf(node->vpc_id, sizeof(node->vpc_id), "%s", is_valid ? vpc_id : "");
    if (!is_valid || address == nullptr || !addr_parse(address, &node->recorded_address)) {
        node->recorded_address = (struct addr){};
    }
}
