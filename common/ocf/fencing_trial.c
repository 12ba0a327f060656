/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find out before an emergency whether each node can be fenced: its fence device must name its
 * instance, and EC2 must be willing to stop it. No instance is stopped.
 */
#include "ocf/fencing_trial.h"

#include "aws/ec2_instances.h"
#include "base/array.h"
#include "base/log.h"
#include "base/parse.h"
#include "base/sha256.h"
#include "ocf/cluster_nodes.h"

#include <crm/common/agents.h>
#include <stdio.h>
#include <string.h>

#define DAY_MS    86400000
#define HOUR_MS   3600000
#define LIMIT_MS  10000
#define CACHE_KEY "fencing trial"
#define ATTRIBUTE "fencing-problem"
#define MAP_MAX   2048
/* EC2 accepts no more values for a filter. */
#define VALUES_MAX 200
/* Pacemaker separates the entries of pcmk_host_map and pcmk_host_list by any of these. */
#define SEPARATORS "; ,\t\n"

/* --- devices -------------------------------------------------------------------------------- */

static const char *
option(const struct xml_node *device, const char *name)
{
    const char *value = cib_setting(device, "instance_attributes", name, NULL);

    return value != NULL && value[0] != '\0' ? value : NULL;
}

/* Take the next entry from a list. The entry does not end with a NUL. Returns NULL at the end. */
static const char *
next_entry(const char **list, size_t *ret_len)
{
    const char *entry = *list == NULL ? NULL : *list + strspn(*list, SEPARATORS);

    if (entry == NULL || *entry == '\0') {
        return NULL;
    }
    *ret_len = strcspn(entry, SEPARATORS);
    *list = entry + *ret_len;
    return entry;
}

/*
 * Find a node in pcmk_host_map or pcmk_host_list. Stores the id after the name; "": there is none.
 */
static bool
find_entry(const char *list, const char *node, char ret_id[AWS_ID_MAX])
{
    size_t name_len = strlen(node);
    const char *entry = NULL;
    size_t len = 0;

    while ((entry = next_entry(&list, &len)) != NULL) {
        size_t until = strcspn(entry, ":=");

        until = until < len ? until : len;
        if (until == name_len && strncasecmp(entry, node, name_len) == 0) {
            size_t id_at = until < len ? until + 1 : len;

            (void)snprintf(ret_id, AWS_ID_MAX, "%.*s", (int)(len - id_at), entry + id_at);
            return true;
        }
    }
    return false;
}

/*
 * Whether a device fences a node. Stores the instance that its options name for the node; "": the
 * device finds the instance itself.
 */
static bool
fences_node(const struct xml_node *device, const char *node, char ret_id[AWS_ID_MAX])
{
    const char *map = option(device, "pcmk_host_map");
    const char *list = option(device, "pcmk_host_list");
    const char *plug =
        option(device, "plug") == NULL ? option(device, "port") : option(device, "plug");

    ret_id[0] = '\0';
    if (find_entry(map, node, ret_id)) {
        return true;
    }
    if (plug != NULL) {
        (void)snprintf(ret_id, AWS_ID_MAX, "%s", plug);
    }
    return (map == NULL && list == NULL) || find_entry(list, node, (char[AWS_ID_MAX]){""});
}

/* --- problems of a node --------------------------------------------------------------------- */

struct trial {
    struct ocf_ctx *ctx;
    const struct cib *cib;
    struct cluster_nodes nodes;
    struct deadline deadline;
    struct buf *lines;
    int compared; /* 0: EC2 has shown the instances of the nodes; else the error */
};

static void
add_problem(struct trial *t, const struct cluster_node *node, const char *problem,
            const char *remedy)
{
    buf_addf(t->lines, "%s %s: %s\n", node->name, problem, remedy);
}

static bool
has_device(const struct trial *t, const char *node)
{
    char ignored[AWS_ID_MAX];

    for (const struct xml_node *d = xml_first(t->cib->resources); d != NULL; d = xml_next(d)) {
        if (strcmp(cib_attribute(d, "class"), PCMK_RESOURCE_CLASS_STONITH) == 0 && fences_node(d, node, ignored)) {
            return true;
        }
    }
    return false;
}

/*
 * Write pcmk_host_map with the instances that the nodes really are. A device with a map is only for
 * the nodes in it, so the map has all nodes that the device is for, and those without a device.
 */
static void
correct_map(const struct trial *t, const struct xml_node *device, char *out, size_t size)
{
    size_t len = 0;

    out[0] = '\0';
    for (size_t i = 0; i < t->nodes.n && len < size; i++) {
        const struct cluster_node *n = &t->nodes.items[i];
        char id[AWS_ID_MAX];

        if (fences_node(device, n->name, id) || !has_device(t, n->name)) {
            const char *known = id[0] == '\0' ? "i-..." : id;

            len += (size_t)snprintf(out + len, size - len, "%s%s:%s", len == 0 ? "" : ";", n->name,
                                    n->instance[0] == '\0' ? known : n->instance);
        }
    }
}

static void
add_wrong_map(struct trial *t, const struct cluster_node *node, const struct xml_node *device,
              const char *problem)
{
    char map[MAP_MAX];
    char remedy[MAP_MAX + 256];

    correct_map(t, device, map, sizeof(map));
    (void)snprintf(remedy, sizeof(remedy), "pcs stonith update %s pcmk_host_map=\"%s\"",
                   cib_attribute(device, "id"), map);
    add_problem(t, node, problem, remedy);
}

/*
 * Report that no device fences the node. If a device has a map with a name that no node has, this
 * name is probably misspelled, so the remedy is to correct this map.
 */
static void
add_missing_device(struct trial *t, const struct cluster_node *node)
{
    char remedy[2 * CLUSTER_NODE_NAME_MAX];
    bool has_fence = false;

    for (const struct xml_node *d = xml_first(t->cib->resources); d != NULL; d = xml_next(d)) {
        const char *map = cib_is_for_ec2(d) ? option(d, "pcmk_host_map") : NULL;
        const char *entry = NULL;
        size_t len = 0;

        has_fence = has_fence || strcmp(cib_attribute(d, "id"), "fence") == 0;
        while ((entry = next_entry(&map, &len)) != NULL) {
            char name[CLUSTER_NODE_NAME_MAX];
            char problem[2 * CLUSTER_NODE_NAME_MAX];

            (void)snprintf(name, sizeof(name), "%.*s", (int)len, entry);
            name[strcspn(name, ":=")] = '\0';
            if (cluster_nodes_find(&t->nodes, name) == NULL) {
                (void)snprintf(problem, sizeof(problem),
                               "has no fence device; %.60s is for %.200s, which is no node",
                               cib_attribute(d, "id"), name);
                add_wrong_map(t, node, d, problem);
                return;
            }
        }
    }
    /* The name "fence" may be used by a device for other nodes. */
    (void)snprintf(remedy, sizeof(remedy), "pcs stonith create fence%s%s fence_ec2_instance",
                   has_fence ? "-" : "", has_fence ? node->name : "");
    add_problem(t, node, "has no fence device", remedy);
}

/*
 * Open a session like the one in which the device would stop an instance. Returns NULL if that is
 * not possible; the stop is then not tried.
 */
static struct aws_session *
session_of(const struct trial *t, const struct xml_node *device)
{
    const char *key = option(device, "access_key");
    const char *own_key = getenv("AWS_ACCESS_KEY_ID");
    const char *profile = option(device, "profile");
    const char *own_profile = t->ctx->aws_params->profile;
    const char *region = option(device, "region");
    struct aws_session *session = NULL;
    struct err e = {0};

    /* Only the device itself has these credentials. */
    if ((key != NULL && (own_key == NULL || strcmp(key, own_key) != 0)) ||
        (profile != NULL && (own_profile == NULL || strcmp(profile, own_profile) != 0))) {
        return NULL;
    }
    if (ocf_aws(t->ctx, &session, &e) < 0 ||
        ocf_aws_as(t->ctx, region == NULL ? session->region : region, option(device, "role_arn"),
                   &session, &e) < 0) {
        log_info("fencing is not tried: %s", e.text);
        return NULL;
    }
    return session;
}

static void
try_stop(struct trial *t, const struct cluster_node *node, const struct xml_node *device,
         const char *id)
{
    struct aws_session *session = session_of(t, device);
    char remedy[256];

    switch (session == NULL ? EC2_STOP_UNKNOWN : ec2_try_stop(session, id, t->deadline)) {
    case EC2_STOP_POSSIBLE:
        break;
    case EC2_STOP_UNKNOWN:
        log_info("whether %s can be fenced was not checked", node->name);
        break;
    case EC2_STOP_DENIED:
        (void)snprintf(remedy, sizeof(remedy), "allow ec2:StopInstances for %s in the IAM policy",
                       id);
        add_problem(t, node, "cannot be fenced, IAM denies it", remedy);
        break;
    case EC2_STOP_PROTECTED:
        (void)snprintf(remedy, sizeof(remedy),
                       "aws ec2 modify-instance-attribute --instance-id %s --no-disable-api-stop",
                       id);
        add_problem(t, node, "cannot be fenced, its instance has stop protection", remedy);
        break;
    case EC2_STOP_UNSUPPORTED:
        (void)snprintf(remedy, sizeof(remedy), "replace %s by On-Demand or persistent Spot", id);
        add_problem(t, node, "cannot be fenced, its Spot Instance cannot be stopped", remedy);
        break;
    }
}

/*
 * Report if several instances have the tag with the node's name, as after an instance was copied.
 * fence_ec2_instance then fences none of them.
 */
static bool
is_tag_ambiguous(struct trial *t, const struct cluster_node *node, const struct xml_node *device)
{
    struct aws_session *session = session_of(t, device);
    const char *value = node->name;
    const char *first = NULL;
    char filter[CLUSTER_NODE_NAME_MAX];
    char problem[3 * CLUSTER_NODE_NAME_MAX];
    const struct ec2_instance_query query = {filter, &value, 1};
    struct ec2_instance_list list = {0};
    struct err e = {0};
    bool ret = false;

    (void)snprintf(filter, sizeof(filter), "tag:%s", option(device, "tag"));
    if (session == NULL || ec2_describe_instances(session, &query, &list, t->deadline, &e) < 0) {
        return false;
    }
    for (size_t i = 0; i < list.n && !ret; i++) {
        if (list.items[i].state == EC2_INSTANCE_TERMINATED) {
            continue;
        }
        if (first != NULL) {
            (void)snprintf(problem, sizeof(problem),
                           "cannot be fenced, %s and %s both have the tag %s=%s", first,
                           list.items[i].id, filter + strlen("tag:"), node->name);
            add_problem(t, node, problem, "remove it from the instance that is not the node");
            ret = true;
        }
        first = list.items[i].id;
    }
    free(list.items);
    return ret;
}

/* Try a device that is for a node, with the instance that it has for the node. */
static void
try_device(struct trial *t, const struct cluster_node *node, const struct xml_node *device,
           const char *id, bool finds_it)
{
    bool has_tag = option(device, "tag") != NULL;
    char problem[256];

    if (finds_it && id[0] == '\0' && has_tag && is_tag_ambiguous(t, node, device)) {
        return;
    }
    if (node->instance[0] != '\0' && strcmp(id, node->instance) != 0 &&
        (id[0] != '\0' || (!finds_it && option(device, "pcmk_host_map") != NULL))) {
        /* fence_ec2_instance looks for the right one itself. */
        (void)snprintf(problem, sizeof(problem), "%sis %s, but %.60s has \"%s\" for it",
                       finds_it ? "" : "cannot be fenced, it ", node->instance,
                       cib_attribute(device, "id"), id);
        add_wrong_map(t, node, device, problem);
    } else if (node->instance[0] != '\0' || id[0] != '\0') {
        try_stop(t, node, device, node->instance[0] != '\0' ? node->instance : id);
    }
}

static void
check_node(struct trial *t, const struct cluster_node *node)
{
    const struct xml_node *unable = NULL;
    bool is_covered = false;

    for (const struct xml_node *d = xml_first(t->cib->resources); d != NULL; d = xml_next(d)) {
        bool finds_it = strcmp(cib_attribute(d, "type"), "fence_ec2_instance") == 0;
        char id[AWS_ID_MAX];

        if (strcmp(cib_attribute(d, "class"), PCMK_RESOURCE_CLASS_STONITH) != 0 || !fences_node(d, node->name, id)) {
            continue;
        }
        if (!cib_is_for_ec2(d)) {
            is_covered = true;
            continue;
        }
        if (finds_it && node->instance[0] == '\0' && id[0] == '\0' && option(d, "tag") == NULL) {
            unable = d; /* another device may have it in its map */
            continue;
        }
        try_device(t, node, d, id, finds_it);
        return; /* one device of several is enough to know what EC2 says */
    }
    if (!is_covered && unable != NULL) {
        if (t->compared == 0) {
            add_wrong_map(t, node, unable, "has no known instance in this VPC");
        }
    } else if (!is_covered) {
        add_missing_device(t, node);
    }
}

/* --- nodes and their instances -------------------------------------------------------------- */

/*
 * Find the instances of the nodes by their addresses in this VPC. A node that is not found keeps
 * the instance that was recorded for it.
 */
static void
find_instances(struct trial *t)
{
    struct cluster_node *nodes[VALUES_MAX];
    char addresses[VALUES_MAX][ADDR_TEXT_MAX];
    const char *values[VALUES_MAX];
    struct ec2_instance_query query = {.values = values};
    struct ec2_instance_list list = {0};
    struct instance_nic nic = {.vpc_id = ""};
    struct aws_session *session = NULL;
    struct err e = {0};
    int rc = ocf_nic(t->ctx, NULL, &nic, &e);

    for (size_t i = 0; i < t->nodes.n && query.n_values < VALUES_MAX; i++) {
        const struct addr *a = &t->nodes.items[i].address;
        const char *filter = a->family == AF_INET6 ? EC2_FILTER_IPV6 : EC2_FILTER_IPV4;

        if (a->family != 0 && (query.filter == NULL || strcmp(query.filter, filter) == 0)) {
            query.filter = filter;
            nodes[query.n_values] = &t->nodes.items[i];
            values[query.n_values] = addr_text(a, addresses[query.n_values]);
            query.n_values++;
        }
    }
    rc = rc < 0 ? rc : ocf_aws(t->ctx, &session, &e);
    rc = rc < 0 ? rc : ocf_aws_as(t->ctx, session->region, NULL, &session, &e);
    if (rc == 0 && query.filter != NULL) {
        rc = ec2_describe_instances(session, &query, &list, t->deadline, &e);
    }
    for (size_t i = 0; i < list.n; i++) {
        if (list.items[i].value < query.n_values && strcmp(list.items[i].vpc_id, nic.vpc_id) == 0) {
            (void)snprintf(nodes[list.items[i].value]->instance, AWS_ID_MAX, "%s",
                           list.items[i].id);
        }
    }
    free(list.items);
    t->compared = rc;
    if (rc < 0) {
        log_info("the instances of the nodes are not compared: %s", e.text);
    }
}

/* Add the remote nodes. Some are only in the list of resources, and not in the list of nodes. */
static void
add_remote_nodes(struct trial *t)
{
    for (const struct xml_node *r = xml_first(t->cib->resources); r != NULL; r = xml_next(r)) {
        struct cluster_node new = {.name = ""};

        (void)snprintf(new.name, sizeof(new.name), "%s", cib_attribute(r, "id"));
        if (strcmp(cib_attribute(r, "provider"), "pacemaker") == 0 &&
            strcmp(cib_attribute(r, "type"), "remote") == 0 &&
            cluster_nodes_find(&t->nodes, new.name) == NULL) {
            (void)!ARRAY_ADD(&t->nodes.items, &t->nodes.n, CLUSTER_NODES_MAX, &new);
        }
    }
}

/* --- the result ----------------------------------------------------------------------------- */

static void
add_settings(const struct xml_node *n, struct buf *text)
{
    for (; n != NULL; n = xml_next(n)) {
        buf_addf(text, "%s %s %s\n", cib_attribute(n, "id"), cib_attribute(n, "type"),
                 cib_attribute(n, "value"));
        add_settings(xml_first(n), text);
    }
}

/*
 * Compute a digest of the fence devices and the nodes. An earlier result is valid only for the same
 * digest.
 */
static bool
digest(const struct trial *t, char ret[SHA256_HEX_SIZE])
{
    OCF_BUF struct buf text = BUF_INIT_SECRET(FENCING_TRIAL_MAX);

    for (const struct xml_node *d = xml_first(t->cib->resources); d != NULL; d = xml_next(d)) {
        if (strcmp(cib_attribute(d, "class"), PCMK_RESOURCE_CLASS_STONITH) == 0) {
            buf_addf(&text, "%s %s\n", cib_attribute(d, "id"), cib_attribute(d, "type"));
            add_settings(xml_first(d), &text);
        }
    }
    for (size_t i = 0; i < t->nodes.n; i++) {
        buf_addf(&text, "%s %s\n", t->nodes.items[i].name, t->nodes.items[i].instance);
    }
    return sha256_hex(buf_str(&text), text.len, ret) == 0;
}

/* Read an earlier result: "TIME DIGEST\n" and the lines. The result is valid until TIME. */
static bool
read_result(const struct trial *t, const char *wanted, struct buf *ret)
{
    OCF_BUF struct buf text = BUF_INIT(FENCING_TRIAL_MAX + 256);
    uint64_t now_ms = deadline_now_ms(t->ctx->deadline);
    uint64_t until_ms = 0;
    char *digest_at = NULL;
    char *lines = NULL;

    if (!cache_get(&t->ctx->cache, CACHE_KEY, &text) ||
        (digest_at = strchr(text.data, ' ')) == NULL || (lines = strchr(digest_at, '\n')) == NULL) {
        return false;
    }
    *digest_at++ = '\0';
    *lines++ = '\0';
    return parse_number(text.data, &until_ms) && now_ms < until_ms && until_ms - now_ms <= DAY_MS &&
           strcmp(digest_at, wanted) == 0 && buf_adds(ret, lines) == 0;
}

static void
store_result(const struct trial *t, const char *of)
{
    OCF_BUF struct buf text = BUF_INIT(FENCING_TRIAL_MAX + 256);
    bool is_complete = t->compared == 0 || err_class(t->compared) == ERR_CLASS_DENIED;
    unsigned long long until_ms =
        deadline_now_ms(t->ctx->deadline) + (is_complete ? DAY_MS : HOUR_MS);

    if (buf_addf(&text, "%llu %s\n%s", until_ms, of, buf_str(t->lines)) == 0) {
        cache_put(&t->ctx->cache, CACHE_KEY, text.data, text.len);
    }
}

/* Show the first problem of each node, and delete the attribute of all others. */
static void
set_attributes(const struct trial *t)
{
    for (size_t i = 0; i < t->nodes.n; i++) {
        const char *name = t->nodes.items[i].name;
        size_t len = strlen(name);
        const char *line = buf_str(t->lines);
        char value[MAP_MAX];
        struct err e = {0};

        while (*line != '\0' && (strncmp(line, name, len) != 0 || line[len] != ' ')) {
            line += strcspn(line, "\n");
            line += *line == '\n' ? 1 : 0;
        }
        (void)snprintf(value, sizeof(value), "%.*s", (int)strcspn(line, "\n"), line);
        if (cluster_nodes_mark(name, ATTRIBUTE, line[0] == '\0' ? NULL : value + len + 1, &e) < 0) {
            log_info("%s", e.text);
        }
    }
}

void
fencing_trial(struct ocf_ctx *ctx, const struct cib *c, bool is_fresh, struct buf *ret)
{
    struct trial t = {
        .ctx = ctx, .cib = c, .deadline = deadline_cap(ctx->deadline, LIMIT_MS), .lines = ret};
    char of[SHA256_HEX_SIZE] = "";
    struct err e = {0};

    if (cluster_nodes_read(deadline_in(&clock_system, NULL, LIMIT_MS, -1), &t.nodes, &e) < 0) {
        log_info("fencing is not tried: %s", e.text);
        return;
    }
    add_remote_nodes(&t);
    if (t.nodes.n > 0 && digest(&t, of) && (is_fresh || !read_result(&t, of, ret))) {
        find_instances(&t);
        for (size_t i = 0; i < t.nodes.n; i++) {
            check_node(&t, &t.nodes.items[i]);
        }
        store_result(&t, of);
        set_attributes(&t);
    }
    cluster_nodes_done(&t.nodes);
}
