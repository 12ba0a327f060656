/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find out which nodes the cluster has, and which address and EC2 instance each of them has,
 * without asking AWS. Also sets and deletes attributes of any node.
 */
#include "ocf/cluster_nodes.h"

#include "base/array.h"
#include "base/log.h"
#include "base/parse.h"
#include "base/program.h"
#include "base/text.h"
#include "ocf/cib.h"
#include "ocf/node_attribute.h"

#include <stdio.h>
#include <string.h>

#define LIMIT_MS   5000
#define OUTPUT_MAX (4 * 1024 * 1024)
#define ATTRIBUTE  "ec2-instance"

/* A node in the configuration of Corosync. */
struct member {
    uint64_t id;
    char name[CLUSTER_NODE_NAME_MAX]; /* "": Pacemaker takes the host name of the node */
    char host[CLUSTER_NODE_NAME_MAX]; /* address or host name in corosync.conf */
    struct addr address;
};

struct members {
    struct member *items;
    size_t n;
};

/* --- Corosync ------------------------------------------------------------------------------- */

static int
run(char *const argv[], struct deadline d, struct buf *output, struct err *e)
{
    int rc = program_run(argv, NULL, deadline_cap(d, LIMIT_MS), output, e);

    return rc > 0 ? err_set(e, ERR_SYSTEM, "%s finds no cluster (exit code %d)", argv[0], rc) : rc;
}

/* Find the member with an id, or add it. NULL: no memory, or too many. */
static struct member *
member_at(struct members *all, uint64_t id)
{
    const struct member new = {.id = id};

    for (size_t i = 0; i < all->n; i++) {
        if (all->items[i].id == id) {
            return &all->items[i];
        }
    }
    return ARRAY_ADD(&all->items, &all->n, CLUSTER_NODES_MAX, &new) < 0 ? NULL
                                                                        : &all->items[all->n - 1];
}

/* Find a value in the output of corosync-cmapctl: "KEY (TYPE) = VALUE". "": the key is not set. */
static const char *
cmap_value(const char *output, const char *key, char *ret, size_t size)
{
    size_t len = strlen(key);

    ret[0] = '\0';
    for (const char *line = output; line != NULL && *line != '\0'; line = strchr(line, '\n')) {
        const char *value = NULL;

        line += *line == '\n' ? 1 : 0;
        if (strncmp(line, key, len) != 0 || line[len] != ' ') {
            continue;
        }
        value = strstr(line, ") = ");
        if (value != NULL && value < line + strcspn(line, "\n")) {
            value += strlen(") = ");
            (void)snprintf(ret, size, "%.*s", (int)strcspn(value, "\n"), value);
        }
        break;
    }
    return ret;
}

/* Read the first address in a text like "r(0) ip(10.0.0.1) r(1) ip(10.1.0.1) ". */
static bool
read_member_ip(const char *text, struct addr *ret)
{
    char address[ADDR_TEXT_MAX];
    const char *begin = strstr(text, "ip(");

    if (begin == NULL) {
        return false;
    }
    begin += strlen("ip(");
    (void)snprintf(address, sizeof(address), "%.*s", (int)strcspn(begin, ")"), begin);
    return addr_parse(address, ret);
}

/* Resolve a host name with getent, because getaddrinfo() has no timeout. */
static void
resolve(const char *host, struct deadline d, struct addr *ret)
{
    char program[] = "getent";
    char database[] = "ahosts";
    char name[CLUSTER_NODE_NAME_MAX];
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    struct err e = {0};
    char first[ADDR_TEXT_MAX];

    (void)snprintf(name, sizeof(name), "%s", host);
    if (run((char *const[]){program, database, name, NULL}, d, &output, &e) < 0) {
        log_info("the address of %s is not known: %s", host, e.text);
        return;
    }
    (void)snprintf(first, sizeof(first), "%.*s", (int)strcspn(buf_str(&output), " \n"),
                   buf_str(&output));
    (void)!addr_parse(first, ret);
}

static int
read_members(struct deadline d, struct members *all, struct err *e)
{
    char program[] = "corosync-cmapctl";
    char configured[] = "nodelist.";
    char seen[] = "runtime.members.";
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    int rc = run((char *const[]){program, configured, seen, NULL}, d, &output, e);

    for (unsigned i = 0; rc == 0 && i < CLUSTER_NODES_MAX; i++) {
        char key[64];
        char value[CLUSTER_NODE_NAME_MAX];
        struct member *m = NULL;
        uint64_t id = 0;

        (void)snprintf(key, sizeof(key), "nodelist.node.%u.nodeid", i);
        if (!parse_number(cmap_value(buf_str(&output), key, value, sizeof(value)), &id)) {
            break;
        }
        m = member_at(all, id);
        if (m == NULL) {
            return err_set(e, ERR_NOMEM, "%s", err_text(-ERR_NOMEM));
        }
        (void)snprintf(key, sizeof(key), "nodelist.node.%u.name", i);
        (void)cmap_value(buf_str(&output), key, m->name, sizeof(m->name));
        (void)snprintf(key, sizeof(key), "nodelist.node.%u.ring0_addr", i);
        (void)cmap_value(buf_str(&output), key, m->host, sizeof(m->host));
        (void)snprintf(key, sizeof(key), "runtime.members.%u.ip", (unsigned)id);
        if (!addr_parse(m->host, &m->address) &&
            !read_member_ip(cmap_value(buf_str(&output), key, value, sizeof(value)), &m->address)) {
            resolve(m->host, d, &m->address);
        }
    }
    return rc;
}

/* --- the configuration of the cluster ------------------------------------------------------- */

static int
add_node(struct cluster_nodes *all, const char *name, const struct addr *address,
         const char *instance)
{
    struct cluster_node new = {.address = *address};

    (void)snprintf(new.name, sizeof(new.name), "%s", name);
    if (resource_id_is(instance, "i")) {
        (void)snprintf(new.instance, sizeof(new.instance), "%s", instance);
    }
    return ARRAY_ADD(&all->items, &all->n, CLUSTER_NODES_MAX, &new);
}

/* Add the nodes of the configuration, which have the names that Pacemaker uses. */
static int
add_configured(const struct members *members, struct deadline d, struct cluster_nodes *all,
               struct err *e)
{
    char program[] = "cibadmin";
    char query[] = "--query";
    char scope[] = "--scope=nodes";
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    OCF_XML struct xml_document *x = NULL;
    int rc = run((char *const[]){program, query, scope, NULL}, d, &output, e);

    rc = rc < 0 ? rc : xml_parse(output.data, output.len, &x, e);
    if (rc < 0) {
        return rc;
    }
    for (const struct xml_node *n = xml_first(xml_root(x, "nodes")); rc == 0 && n != NULL;
         n = xml_next(n)) {
        struct addr address = {0};
        uint64_t id = 0;

        for (size_t i = 0; parse_number(cib_attribute(n, "id"), &id) && i < members->n; i++) {
            address = members->items[i].id == id ? members->items[i].address : address;
        }
        rc = add_node(all, cib_attribute(n, "uname"), &address,
                      cib_setting(n, "instance_attributes", ATTRIBUTE, ""));
    }
    return rc < 0 ? err_of(e, rc) : 0;
}

/* --- for callers ---------------------------------------------------------------------------- */

int
cluster_nodes_read(struct deadline d, struct cluster_nodes *ret, struct err *e)
{
    struct cluster_nodes all = {0};
    struct members members = {0};
    struct err no_corosync = {0};
    struct err no_configuration = {0};
    /* A remote node runs no Corosync, and a node that is starting has no configuration yet. */
    int rc_members = read_members(d, &members, &no_corosync);
    int rc = add_configured(&members, d, &all, &no_configuration);

    if (rc < 0 && rc_members == 0) {
        log_info("the names of the nodes are those of Corosync: %s", no_configuration.text);
        all.n = 0;
        rc = 0;
    } else if (rc < 0) {
        *e = no_corosync;
    }
    for (size_t i = 0; rc == 0 && i < members.n; i++) {
        const struct member *m = &members.items[i];

        if (m->name[0] != '\0' && cluster_nodes_find(&all, m->name) == NULL) {
            rc = add_node(&all, m->name, &m->address, "");
            rc = rc < 0 ? err_of(e, rc) : 0;
        }
    }
    free(members.items);
    if (rc < 0) {
        cluster_nodes_done(&all);
        return rc;
    }
    *ret = all;
    return 0;
}

void
cluster_nodes_done(struct cluster_nodes *c)
{
    free(c->items);
    *c = (struct cluster_nodes){0};
}

const struct cluster_node *
cluster_nodes_find(const struct cluster_nodes *c, const char *name)
{
    for (size_t i = 0; i < c->n; i++) {
        if (strcmp(c->items[i].name, name) == 0) {
            return &c->items[i];
        }
    }
    return NULL;
}

const struct cluster_node *
cluster_nodes_find_instance(const struct cluster_nodes *c, const char *instance)
{
    for (size_t i = 0; i < c->n; i++) {
        if (strcmp(c->items[i].instance, instance) == 0) {
            return &c->items[i];
        }
    }
    return NULL;
}

int
cluster_nodes_record(const char *node, const char *instance, struct err *e)
{
    return cluster_nodes_mark(node, ATTRIBUTE, instance, e);
}

int
cluster_nodes_mark(const char *node, const char *name, const char *value, struct err *e)
{
    char program[] = "crm_attribute";
    char lifetime[] = "--lifetime=forever";
    char node_option[CLUSTER_NODE_NAME_MAX + 8];
    char name_option[NODE_ATTRIBUTE_MAX];
    char action[NODE_ATTRIBUTE_MAX + 16] = "--delete";
    char line[NODE_ATTRIBUTE_MAX];
    struct deadline d = deadline_in(&clock_system, NULL, LIMIT_MS, -1);
    int rc = 0;

    (void)snprintf(node_option, sizeof(node_option), "--node=%s", node);
    (void)snprintf(name_option, sizeof(name_option), "--name=%s", name);
    if (value != NULL) {
        text_one_line(value, line, sizeof(line));
        (void)snprintf(action, sizeof(action), "--update=%s", line);
    }
    rc = program_run((char *const[]){program, node_option, lifetime, name_option, action, NULL},
                     NULL, d, NULL, e);
    return rc > 0 ? err_set(e, ERR_SYSTEM, "crm_attribute cannot set %s of %s (exit code %d)", name,
                            node, rc)
                  : rc;
}

int
cluster_nodes_forget(const char *node, const char *name, struct err *e)
{
    char program[] = "attrd_updater";
    char action[] = "--delete";
    char node_option[CLUSTER_NODE_NAME_MAX + 8];
    char name_option[NODE_ATTRIBUTE_MAX];
    struct deadline d = deadline_in(&clock_system, NULL, LIMIT_MS, -1);
    int rc = 0;

    (void)snprintf(node_option, sizeof(node_option), "--node=%s", node);
    (void)snprintf(name_option, sizeof(name_option), "--name=%s", name);
    rc = program_run((char *const[]){program, node_option, name_option, action, NULL}, NULL, d,
                     NULL, e);
    return rc > 0 ? err_set(e, ERR_SYSTEM, "attrd_updater cannot delete %s of %s (exit code %d)",
                            name, node, rc)
                  : rc;
}
