/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Tell a restored copy of a cluster from its original. cluster_copy.h has the rule. */
#include "cluster/cluster_copy.h"

#include "base/log.h"

#include <stdio.h>

constexpr int LIMIT_MS = 5000;

/* The entry has the instance of the original by which this node has found itself a copy. */
#define CACHE_KEY "copy-of"

struct facts {
    const struct cluster_nodes *nodes;
    const struct cluster_node *own;
    const struct cluster_node *known;  /* the last result of find_original(), or NULL */
    char vpc_id[AWS_ID_MAX];           /* in which this node runs */
    struct ec2_instance_list recorded; /* the recorded instances that EC2 lists */
};

/* --- the rule ------------------------------------------------------------------------------- */

static bool
has_left_vpc(const struct facts *f)
{
    return identity_is_copy(f->vpc_id, f->own->vpc_id);
}

/* In a tunnel the record has no address, and the node has the same address in any VPC. */
static bool
is_network_copied(const struct facts *f)
{
    const struct addr *recorded = &f->own->recorded_address;

    return has_left_vpc(f) && (recorded->family == 0 ||
                               addr_is_among(recorded, f->own->addresses, f->own->n_addresses));
}

/* The predecessor has lost its Corosync address to this node, so it runs no cluster. */
static bool
is_successor(const struct facts *f)
{
    return strcmp(f->vpc_id, f->own->vpc_id) == 0 &&
           addr_is_among(&f->own->recorded_address, f->own->addresses, f->own->n_addresses);
}

static bool
is_outside(const struct facts *f, const struct cluster_node *node,
           const struct ec2_listed_instance *i)
{
    bool has_address = cluster_node_address_among(node, i->addresses, i->n_addresses).family != 0;

    if (node == f->own) {
        return !is_successor(f);
    }
    if (has_address) {
        return is_network_copied(f) && strcmp(i->vpc_id, f->vpc_id) != 0;
    }
    return is_network_copied(f) || node->recorded_address.family != 0;
}

/* EC2 does not list the instances of another region or account. */
static bool
may_be_hidden(const struct facts *f, const struct cluster_node *node)
{
    return node != f->own && !is_network_copied(f) && strcmp(node->vpc_id, f->vpc_id) != 0 &&
           strcmp(node->vpc_id, f->own->vpc_id) != 0;
}

/*
 * Whether this node has been in one cluster with the recorded instance of another. A node that has
 * left may be fenced by now, but it cannot undo what was found out while it was a member.
 */
static bool
has_met(const struct facts *f, const struct cluster_node *n, const struct ec2_listed_instance *i)
{
    bool has_left = n->has_left && f->known == nullptr;

    if (n == f->own || n->instance[0] == '\0' || (!n->is_member && !has_left)) {
        return false;
    }
    if (i == nullptr) {
        return may_be_hidden(f, n);
    }
    return !is_outside(f, n, i) &&
           (i->state == EC2_INSTANCE_RUNNING || (has_left && i->state != EC2_INSTANCE_TERMINATED));
}

/* Return a node whose recorded instance shows that this cluster is a copy, or NULL. */
static const struct cluster_node *
find_original(const struct facts *f)
{
    const struct cluster_node *ret = nullptr;

    for (size_t k = 0; k < f->nodes->n; k++) {
        const struct cluster_node *n = &f->nodes->items[k];
        const struct ec2_listed_instance *i = ec2_find_instance(&f->recorded, n->instance);
        bool is_running = i != nullptr && i->state == EC2_INSTANCE_RUNNING;
        bool may_return = i != nullptr && f->known != nullptr && n == f->known &&
                          i->state != EC2_INSTANCE_TERMINATED;

        if ((is_running || may_return) && is_outside(f, n, i)) {
            ret = ret == nullptr ? n : ret;
        } else if (has_met(f, n, i)) {
            return nullptr;
        }
    }
    return ret;
}

/* --- the facts ------------------------------------------------------------------------------ */

static int
read_vpc(struct aws_client *client, const struct own_instance *own, struct deadline d,
         struct facts *f, struct err *e)
{
    struct instance_nic nic = {};

    TRY(own->is_listed ? 0 : aws_client_nic(client, nullptr, d, &nic, e));
    (void)snprintf(f->vpc_id, sizeof(f->vpc_id), "%s", own->is_listed ? own->vpc_id : nic.vpc_id);
    return 0;
}

/* A backup may be restored in another region, so a node that has moved asks where it came from. */
static int
read_recorded(struct aws_client *client, struct deadline d, struct facts *f, struct err *e)
{
    OCF_FREE const char **ids = NEW(const char *, f->nodes->n);
    struct ec2_instance_query query = {.filter = EC2_FILTER_ID, .values = ids};
    struct aws_session *session = nullptr;
    const char *region = nullptr;

    for (const struct cluster_node *n = f->nodes->items; n < f->nodes->items + f->nodes->n; n++) {
        if (n->instance[0] != '\0' && n->n_addresses > 0) {
            ids[query.n_values++] = n->instance;
        }
    }
    if (query.n_values == 0) {
        return 0;
    }
    TRY(aws_client_session(client, d, &session, e));
    region = has_left_vpc(f) && f->own->region[0] != '\0' ? f->own->region : session->region;
    /* The parameter role_arn is for the account of other objects. */
    TRY(aws_client_session_as(client, region, nullptr, d, &session, e));
    return ec2_describe_instances(session, &query, &f->recorded, d, e);
}

/* After a success, the caller must free f->recorded. */
static int
read_facts(struct aws_client *client, const struct own_instance *own, struct deadline d,
           struct facts *f, struct err *e)
{
    if (own->id[0] == '\0' || !f->nodes->is_complete) {
        return err_set(e, ERR_SYSTEM, "the instance of this node or the members are not known");
    }
    TRY(read_vpc(client, own, d, f, e));
    return read_recorded(client, d, f, e);
}

/* `original` is the last result, and is replaced if EC2 answers. */
static int
ask(struct aws_client *client, const struct cluster_nodes *nodes, const struct own_instance *own,
    struct deadline d, const struct cluster_node **original, struct err *e)
{
    struct facts f = {.nodes = nodes, .own = own->node, .known = *original};

    TRY(read_facts(client, own, d, &f, e));
    *original = find_original(&f);
    ec2_instance_list_done(&f.recorded);
    return 0;
}

static const struct cluster_node *
recall_original(const struct aws_client *client, const struct cluster_nodes *nodes)
{
    OCF_BUF struct buf id = BUF_INIT(AWS_ID_MAX);

    return cache_get(client->cache, CACHE_KEY, &id) && id.len > 0
               ? cluster_nodes_find_instance(nodes, buf_str(&id))
               : nullptr;
}

/* --- for callers ---------------------------------------------------------------------------- */

bool
cluster_copy_has_records(const struct cluster_nodes *nodes)
{
    for (size_t i = 0; i < nodes->n; i++) {
        if (nodes->items[i].instance[0] != '\0') {
            return true;
        }
    }
    return false;
}

enum cluster_origin
cluster_copy_check(struct aws_client *client, struct cluster_nodes *nodes,
                   const struct own_instance *own, struct deadline d, struct err *e)
{
    const struct cluster_node *original = nullptr;
    int rc = 0;

    /* A node outside EC2 has neither an instance nor a record, so this holds for it too. */
    nodes->keeps_records = false;
    if (own->node == nullptr || strcmp(own->node->instance, own->id) == 0) {
        return CLUSTER_IS_ORIGINAL;
    }
    original = recall_original(client, nodes);
    rc = cluster_copy_has_records(nodes)
             ? ask(client, nodes, own, deadline_cap(d, LIMIT_MS), &original, e)
             : 0;
    if (rc < 0) {
        log_info("it is not known whether this cluster is a copy: %s", e->text);
    }
    nodes->keeps_records = rc < 0 || original != nullptr;
    if (original == nullptr && rc < 0) {
        return CLUSTER_MAY_BE_COPY;
    }
    if (original == nullptr) {
        cache_drop(client->cache, CACHE_KEY);
        return CLUSTER_IS_ORIGINAL;
    }
    cache_put(client->cache, CACHE_KEY, original->instance, strlen(original->instance));
    (void)err_set(e, ERR_CONFLICT, "this cluster is a copy, and the original %s is %s",
                  original->name, original->instance);
    (void)err_advise(e, "to let the copy take over, run ocf-aws adopt");
    return CLUSTER_IS_COPY;
}

int
cluster_copy_require_original_off(struct aws_client *client, const struct cluster_nodes *nodes,
                                  const struct own_instance *own, struct deadline d, struct err *e)
{
    struct facts f = {.nodes = nodes, .own = own->node};
    int rc = 0;

    if (own->node == nullptr) {
        return 0; /* no record belongs to this host, so it is no copy */
    }
    TRY(read_facts(client, own, d, &f, e));
    for (size_t k = 0; rc == 0 && k < nodes->n; k++) {
        const struct cluster_node *n = &nodes->items[k];
        const struct ec2_listed_instance *i = ec2_find_instance(&f.recorded, n->instance);

        if (i != nullptr && i->state != EC2_INSTANCE_STOPPED &&
            i->state != EC2_INSTANCE_TERMINATED && is_outside(&f, n, i)) {
            rc = err_set(e, ERR_CONFLICT, "the original %s on %s is %s", n->name, n->instance,
                         ec2_instance_state_name(i->state));
        }
    }
    ec2_instance_list_done(&f.recorded);
    return rc;
}
