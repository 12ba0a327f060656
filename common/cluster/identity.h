/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_IDENTITY_H
#define OCF_AWS_IDENTITY_H

#include "aws/ec2_instances.h"

/*
 * The rule that says which EC2 instance is a cluster node. There are three witnesses: the instance
 * that has the node's Corosync address (the holder), the instance that was recorded while the node
 * was a member, and the instances that the operator has named by pcmk_host_map or by a tag.
 *
 *   1. A holder in this node's VPC excludes all others. A holder elsewhere counts only in the VPC
 *      of the record or of a named instance, because unrelated VPCs use the same addresses.
 *   2. The holder is the node if it is recorded or named. It is also the node if there is no record
 *      and no named instance has been terminated.
 *   3. Without a holder the node is gone if its recorded instance, or else a named one, is
 *      terminated.
 *   4. If EC2 does not know the address, as with an overlay network, NAT or Pacemaker Remote, the
 *      node is the only living instance that is recorded or named.
 *   5. A node that is recorded in another VPC is a copy. Its addresses, records and maps name the
 *      original cluster, so it accepts no instance outside its own VPC.
 *   6. In all other cases the witnesses disagree, and no instance is the node.
 */

/* An instance that EC2 lists. The caller owns the strings. */
struct identity_instance {
    const char *id;
    const char *vpc_id; /* "" for a terminated instance */
    enum ec2_instance_state state;
    unsigned n_addresses; /* how many of the node's Corosync addresses the instance has */
    bool is_recorded;
    bool is_named;
    bool is_own;          /* the instance of the node that asks, unless that asks about itself */
    bool has_own_address; /* another instance with the Corosync address of the node that asks */
};

/* Whether `instances` has all instances of the region with the node's address or tag. */
enum identity_search {
    IDENTITY_SEARCH_PENDING,
    IDENTITY_SEARCH_DONE,
    IDENTITY_SEARCH_DENIED,
};

/* Whether EC2 lists the Corosync address of the node that asks as an address of its instance. */
enum identity_network {
    IDENTITY_NETWORK_UNKNOWN,
    IDENTITY_NETWORK_EC2,
    IDENTITY_NETWORK_OVERLAY,
};

struct identity_facts {
    /* Includes the recorded instance and that of pcmk_host_map, if EC2 lists them. */
    const struct identity_instance *instances;
    size_t n;
    enum identity_search search;

    /* The node in question. */
    unsigned n_addresses; /* 0 for Pacemaker Remote */
    bool has_record;
    const char *recorded_vpc; /* "" without a record, and for a record of version 0.2.0 */
    bool is_address_recorded; /* the recorded instance had one of today's Corosync addresses */
    bool has_map;
    bool has_tag;

    /* The node that asks. */
    const char *own_vpc;          /* "" if unknown, as on a host outside EC2 */
    const char *own_recorded_vpc; /* "" if unknown */
    enum identity_network own_network;
};

enum identity_verdict {
    IDENTITY_NEEDS_SEARCH, /* decide again after the next search */
    IDENTITY_FOUND,        /* `instance` is the node */
    IDENTITY_GONE,         /* `instance` was the node and is terminated */
    IDENTITY_UNKNOWN,      /* no witness leads to an instance */
    IDENTITY_DISPUTED,     /* the witnesses disagree */
    IDENTITY_OWN,          /* the witnesses lead to the node that asks */
    IDENTITY_COPY,         /* the node that asks is a copy, and the node is not in its VPC */
};

/* The pointers refer to the facts. */
struct identity {
    enum identity_verdict verdict;
    const struct identity_instance *instance; /* NULL unless the node is found or gone */
    /* The holder by rule 1, or NULL. While the node is a member, this instance is the node. */
    const struct identity_instance *holder;
};

/*! \brief Apply the rule. The result depends on the facts alone. */
struct identity identity_decide(const struct identity_facts *f);

/*! \brief Whether a node in \p vpc_id that is recorded in \p recorded_vpc is a copy. */
bool identity_is_copy(const char *vpc_id, const char *recorded_vpc);

#endif
