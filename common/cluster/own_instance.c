/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find out which instance this node is, in which VPC, and in which state. */
#include "cluster/own_instance.h"

#include "base/log.h"

#include <stdio.h>

/* IMDS answers within milliseconds. Outside EC2 nothing answers. */
constexpr int GUESS_MS = 1000;

static void
begin(const struct cluster_nodes *nodes, struct own_instance *ret)
{
    *ret = (struct own_instance){.node = cluster_nodes_find_own(nodes)};
    if (ret->node != nullptr) {
        (void)snprintf(ret->recorded_vpc, sizeof(ret->recorded_vpc), "%s", ret->node->vpc_id);
        /* The record stands in for the VPC until IMDS or EC2 has named it. */
        (void)snprintf(ret->vpc_id, sizeof(ret->vpc_id), "%s", ret->node->vpc_id);
    }
}

static int
read_id(struct aws_client *client, struct deadline d, struct own_instance *own, struct err *e)
{
    OCF_BUF struct buf id = BUF_INIT(AWS_ID_MAX);
    struct ec2_instance *instance = nullptr;

    TRY(aws_client_instance(client, &instance, e));
    TRY(instance_id(instance, d, &id, e));
    (void)snprintf(own->id, sizeof(own->id), "%s", buf_str(&id));
    return 0;
}

int
own_instance_identify(struct aws_client *client, const struct cluster_nodes *nodes,
                      struct deadline d, struct own_instance *ret, struct err *e)
{
    struct aws_session *session = nullptr;

    begin(nodes, ret);
    TRY(read_id(client, d, ret, e));
    TRY(aws_client_session(client, d, &session, e));
    /* The parameter role_arn is for the account of other instances. */
    return aws_client_session_as(client, session->region, nullptr, d, &ret->session, e);
}

void
own_instance_guess(struct aws_client *client, const struct cluster_nodes *nodes, struct deadline d,
                   struct own_instance *ret)
{
    struct instance_nic nic = {};
    struct err e = {};

    begin(nodes, ret);
    if (ret->node == nullptr) {
        return;
    }
    d = deadline_cap(d, GUESS_MS);
    if (read_id(client, d, ret, &e) == 0 && aws_client_nic(client, nullptr, d, &nic, &e) == 0) {
        (void)snprintf(ret->vpc_id, sizeof(ret->vpc_id), "%s", nic.vpc_id);
    } else {
        log_info("the instance of this node is not known: %s", e.text);
    }
}

/* A record of version 0.2.0 has no VPC. If it names another instance, that instance has the VPC. */
static const char *
predecessor(const struct own_instance *own)
{
    bool has_one = own->node != nullptr && own->id[0] != '\0' && own->node->instance[0] != '\0' &&
                   own->recorded_vpc[0] == '\0' && strcmp(own->node->instance, own->id) != 0;

    return has_one ? own->node->instance : nullptr;
}

size_t
own_instance_ids(const struct own_instance *own, const char *ret[2])
{
    ret[0] = own->id;
    ret[1] = predecessor(own);
    return (size_t)(ret[0][0] != '\0') + (size_t)(ret[1] != nullptr);
}

void
own_instance_take(struct own_instance *own, const struct ec2_instance_list *answer,
                  struct deadline d)
{
    const char *earlier_id = predecessor(own);
    const struct ec2_listed_instance *earlier =
        earlier_id == nullptr ? nullptr : ec2_find_instance(answer, earlier_id);
    const struct ec2_listed_instance *found = ec2_find_instance(answer, own->id);

    if (earlier != nullptr) {
        (void)snprintf(own->recorded_vpc, sizeof(own->recorded_vpc), "%s", earlier->vpc_id);
    }
    if (found == nullptr) {
        return;
    }
    own->is_listed = true;
    own->state = found->state;
    own->read_ms = deadline_now_ms(d);
    own->read_s = answer->date_s != 0 ? answer->date_s : deadline_wall_s(d);
    (void)snprintf(own->vpc_id, sizeof(own->vpc_id), "%s", found->vpc_id);
    if (own->node != nullptr && own->node->n_addresses > 0) {
        own->address = cluster_node_address_among(own->node, found->addresses, found->n_addresses);
        own->network = own->address.family != 0 ? IDENTITY_NETWORK_EC2 : IDENTITY_NETWORK_OVERLAY;
    }
}

struct ec2_instance_read
own_instance_ask(const struct own_instance *own, const char *ids[2])
{
    return (struct ec2_instance_read){
        .session = own->session,
        .query = {.filter = EC2_FILTER_ID, .values = ids, .n_values = own_instance_ids(own, ids)}};
}

int
own_instance_settle(struct own_instance *own, struct ec2_instance_read *r, struct deadline d,
                    struct err *e)
{
    own->is_listed = false;
    own_instance_take(own, &r->found, d);
    ec2_instance_list_done(&r->found);
    if (r->error.code < 0) {
        *e = r->error;
        return e->code;
    }
    if (!own->is_listed) {
        return err_set(e, ERR_SERVICE, "EC2 does not show %s in region %s", own->id,
                       own->session->region);
    }
    return 0;
}

int
own_instance_read(struct own_instance *own, struct deadline d, struct err *e)
{
    const char *ids[2];
    struct ec2_instance_read r = own_instance_ask(own, ids);

    ec2_describe_instances_together(&r, 1, 0, d);
    return own_instance_settle(own, &r, d, e);
}
