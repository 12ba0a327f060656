/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_COPY_RULE_H
#define OCF_AWS_COPY_RULE_H

#include <stddef.h>

/*
 * The rule that tells a restored copy of a cluster from its original. A copy has the configuration
 * of its original, and with it the recorded instances.
 *
 * Each node is on its recorded instance, is not on it, or that is unknown. A member says which
 * instance it is. Of any other node, EC2 may show it: the recorded instance is off, or has or lacks
 * the node's Corosync address. The first rule that fits decides:
 *
 *   1. If a member is on its recorded instance, the cluster is the original. Here and below, a
 *      node that has left counts as the member that it was.
 *   2. A known copy remains one until EC2 shows that all recorded instances are gone. Otherwise a
 *      drill would take over during a maintenance of the original.
 *   3. It is a copy if a recorded instance runs and its node is not on it, unless it is unknown of
 *      a member that is past joining. The predecessor of the node that asks does not count if that
 *      node has taken over its address, because then it runs no cluster. Nor does a peer that
 *      hangs, because it is on its instance; so a replaced node can fence it.
 *   4. It may be a copy if it is unknown of a member, or if a recorded instance may run. Starts and
 *      fencing go on, but no record changes. A node without a record has nothing to overwrite and
 *      could not be fenced behind a tunnel, so it is in doubt only without an answer of EC2, or
 *      with an instance as in rule 3.
 *   5. Otherwise the cluster is the original, and its nodes were replaced.
 */

enum cluster_origin {
    CLUSTER_IS_ORIGINAL,
    CLUSTER_IS_COPY,
    CLUSTER_MAY_BE_COPY,
};

/* Whether a node is on its recorded instance. */
enum copy_standing { COPY_UNKNOWN, COPY_ON_RECORD, COPY_OFF_RECORD };

/* What EC2 shows of a recorded instance. */
enum copy_life {
    COPY_UNANSWERED,
    COPY_HIDDEN, /* not listed, but its VPC may belong to another account */
    COPY_GONE,
    COPY_STOPPED,
    COPY_CHANGING, /* on the way from or to `running` */
    COPY_RUNNING,
};

/* What the Corosync address of a node says about its recorded instance. */
enum copy_address {
    COPY_ADDRESS_UNCLEAR,   /* as in a tunnel, where no instance has it */
    COPY_ADDRESS_LEADS_TO,  /* the address leads to the instance */
    COPY_ADDRESS_ELSEWHERE, /* it cannot lead there */
};

enum copy_presence {
    COPY_ABSENT,  /* no member since Corosync has started on the node that asks */
    COPY_LEFT,    /* a former member; it counts as it was then, although it may be fenced by now */
    COPY_JOINING, /* a member of Corosync, whose Pacemaker has had no chance to say anything */
    COPY_ONLINE,
};

/* A node that has a record. */
struct copy_node {
    enum copy_presence presence;
    enum copy_standing told; /* by the node itself, while it is a member */
    enum copy_life life;
    enum copy_address address;
    bool is_succeeded; /* this is the node that asks, and it has its recorded address and VPC */
};

struct copy_facts {
    const struct copy_node *nodes;
    size_t n;
    bool has_own_record;
    bool is_known_copy; /* the node that asks has found that out since its boot */
};

struct copy_verdict {
    enum cluster_origin origin;
    const struct copy_node *reason; /* one of the facts; nullptr in the original */
};

enum copy_standing copy_standing_of(const struct copy_node *n);

/*! \brief Apply the rule. The result depends on the facts alone. */
struct copy_verdict copy_decide(const struct copy_facts *f);

/*!
 * \brief In a copy, find a node whose recorded instance may serve clients beside it
 *
 * \return one of the facts, or nullptr if it is safe to adopt the copy
 */
const struct copy_node *copy_find_rival(const struct copy_facts *f);

#endif
