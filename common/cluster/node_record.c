/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Record which instance a node is, at a time when there is no doubt about it.
 *
 * A copy of a cluster changes no record while its original runs. In another VPC it never changes
 * the attribute with the VPC, which tells each of its nodes that it is a copy until it is adopted.
 */
#include "cluster/node_record.h"

#include "base/log.h"
#include "cluster/cib.h"
#include "cluster/node_attribute.h"

#include <stdio.h>

constexpr int PING_MS = 2000;

struct record {
    const char *instance;
    const char *vpc_id;
    struct addr address; /* the family is 0 if the instance has no Corosync address */
    const char *region;  /* nullptr if it is not known */
};

static bool
has_place(const struct cluster_node *node, const struct record *r)
{
    return strcmp(node->vpc_id, r->vpc_id) == 0 &&
           (r->address.family == 0 ? node->recorded_address.family == 0
                                   : addr_equal(&node->recorded_address, &r->address));
}

static bool
has_region(const struct cluster_node *node, const struct record *r)
{
    return r->region == nullptr || strcmp(node->region, r->region) == 0;
}

static int
write_record(struct cluster_node *node, const struct record *r, struct deadline d, struct err *e)
{
    bool has_address = r->address.family != 0;
    char place[AWS_ID_MAX + ADDR_TEXT_MAX];

    if (!has_place(node, r)) {
        (void)snprintf(place, sizeof(place), "%s%s%s", r->vpc_id, has_address ? " " : "",
                       has_address ? ADDR_TEXT(&r->address) : "");
        TRY(node_attribute_set_permanent(node->name, CLUSTER_NODE_VPC, place, d, e));
        cluster_node_set_place(node, place);
    }
    if (strcmp(node->instance, r->instance) != 0) {
        TRY(node_attribute_set_permanent(node->name, CLUSTER_NODE_INSTANCE, r->instance, d, e));
        (void)snprintf(node->instance, sizeof(node->instance), "%s", r->instance);
    }
    if (!has_region(node, r)) {
        TRY(node_attribute_set_permanent(node->name, CLUSTER_NODE_REGION, r->region, d, e));
        (void)snprintf(node->region, sizeof(node->region), "%s", r->region);
    }
    return 0;
}

static bool
try_record(struct cluster_nodes *nodes, const struct cluster_node *node, const struct record *r,
           struct deadline d)
{
    struct err e = {};

    /* A record that could not be read must not be overwritten as if it were missing. */
    if (nodes->lacks_records || nodes->keeps_records) {
        return false;
    }
    if (write_record(&nodes->items[node - nodes->items], r, d, &e) < 0) {
        log_warning("the instance of %s is not recorded: %s", node->name, e.text);
    }
    return e.code == 0;
}

void
node_record_own(struct cluster_nodes *nodes, struct own_instance *own, struct deadline d)
{
    struct record r = {own->id, own->vpc_id, own->address,
                       own->session == nullptr ? nullptr : own->session->region};

    if (own->node == nullptr || own->id[0] == '\0' || own->vpc_id[0] == '\0') {
        return;
    }
    if (identity_is_copy(own->vpc_id, own->recorded_vpc)) {
        r.vpc_id = own->recorded_vpc;
        r.address = own->node->recorded_address;
    } else if (!own->is_listed || !nodes->is_complete) {
        r.address = own->node->recorded_address;
    }
    if (try_record(nodes, own->node, &r, d)) {
        (void)snprintf(own->recorded_vpc, sizeof(own->recorded_vpc), "%s", own->node->vpc_id);
    }
}

/*
 * Corosync counts a dead node as a member until the token has timed out, and by then another
 * instance may have its address. An answer after the search proves that the holder is the node.
 */
static bool
answers(const struct cluster_node *node, struct deadline d)
{
    const char *const argv[] = {"crmadmin", "--status", node->name, nullptr};
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {};

    if (cib_ask(argv, deadline_cap(d, PING_MS), &output, &e) < 0) {
        log_info("the instance of %s is not recorded: %s", node->name, e.text);
    }
    return e.code == 0;
}

bool
node_record_member(struct cluster_nodes *nodes, const struct own_instance *own,
                   const struct node_query *q, struct deadline d)
{
    const struct cluster_node *node = q->node;
    const struct ec2_listed_instance *holder = q->holder;
    struct record r = {};

    if (!q->may_record || node == own->node || !node->is_member ||
        holder->state != EC2_INSTANCE_RUNNING) {
        return false;
    }
    r = (struct record){holder->id, holder->vpc_id,
                        cluster_node_address_among(node, holder->addresses, holder->n_addresses),
                        q->region};
    if (identity_is_copy(own->vpc_id, own->recorded_vpc)) {
        r.vpc_id = node->vpc_id[0] != '\0' ? node->vpc_id : own->recorded_vpc;
        r.address = node->recorded_address;
    }
    if (has_place(node, &r) && strcmp(node->instance, r.instance) == 0 && has_region(node, &r)) {
        return false;
    }
    return answers(node, d) && try_record(nodes, node, &r, d);
}
