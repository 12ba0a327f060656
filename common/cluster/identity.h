/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_IDENTITY_H
#define OCF_AWS_IDENTITY_H

#include "aws/ec2_instances.h"

/*
 * The rule that says which EC2 instance is a cluster node. There are three witnesses: the instance
 * that has one of the node's Corosync addresses (a holder), the instance that was recorded while
 * the node was a member, and the instances that the operator has named by pcmk_host_map or a tag.
 * An instance lives until it is terminated, and is on unless it is stopped or terminated. If no
 * rule accepts an instance, none is the node.
 *
 *   1. Unrelated VPCs use the same addresses. A holder counts in this node's VPC, and the recorded
 *      instance counts in its recorded VPC. Without a holder in this node's VPC, so does a holder
 *      in the VPC of the record or of a named instance. Of holders in different VPCs the recorded
 *      one is chosen, unless only another one is named. Two holders in one VPC cancel each other.
 *   2. An address may belong to a tunnel or to NAT. There are two signs: neither the record nor the
 *      recorded instance has an address of the node, and this node's instance lacks its own. With
 *      either sign rule 3 is skipped. With both, or with the first while the recorded instance is
 *      on, all holders are strangers and are ignored. A record of version 0.2.0 is no sign.
 *   3. The chosen holder is the node if it is recorded; if it is named, and in this node's VPC or
 *      that of the record, if any; or if the search shows that it is the only witness.
 *   4. Otherwise the node is the recorded instance, or without a record the named one. If that is
 *      terminated, the node is gone. Each of these facts forbids the verdict:
 *        a. Another holder counts, or the instance is no holder and the search is missing. If no
 *           address is recorded, a holder in any VPC is enough; but with the second sign of rule 2,
 *           only one that is known and counts.
 *        b. Another named instance lives. Against a terminated record, it must be on.
 *        c. The instance lives, and lacks an address that it should have: by the record, or as a
 *           neighbour of this node with no sign of rule 2. A recorded instance that is on or named
 *           may lack the very address of its record, because its interface may be detached.
 *        d. The instance is terminated, and either the search is missing, or no address is
 *           recorded and the map names an instance that EC2 does not list.
 *   5. A node that is recorded in another VPC is a copy. Its addresses, records and maps name the
 *      original cluster, so it accepts no instance outside its own VPC. Unless its records show
 *      that it is no copy, a node accepts no holder in a VPC where another instance has its own
 *      address. No node accepts its own instance for another node.
 *   6. A search that has failed may yet show another witness. Until then only the recorded instance
 *      is accepted: if it has all addresses, or if it is on and does not lack the tag.
 *   7. A node records itself from its own metadata. Others record the chosen holder of a member if
 *      it is the node, or if there is no sign of rule 2. A node that cannot look for the second
 *      sign does not overrule a recorded or named instance that is on.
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
    IDENTITY_SEARCH_DENIED, /* by IAM, so waiting would not help */
    IDENTITY_SEARCH_FAILED,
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
    bool is_recorded_without_address; /* the record has a VPC and no address */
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
    const struct identity_instance *instance; /* nullptr unless the node is found or gone */
    const struct identity_instance *holder;   /* the holder by rules 1 and 2, or nullptr */
    bool may_record; /* rule 7: while the node is a member, `holder` is the node */
};

/*! \brief Apply the rule. The result depends on the facts alone. */
struct identity identity_decide(const struct identity_facts *f);

/*! \brief Whether a node in \p vpc_id that is recorded in \p recorded_vpc is a copy. */
bool identity_is_copy(const char *vpc_id, const char *recorded_vpc);

#endif
