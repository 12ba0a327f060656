/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_QUORUM_H
#define OCF_AWS_QUORUM_H

#include "base/deadline.h"
#include "base/error.h"

/* The votes of this partition, as Corosync counts them. A zeroed struct knows nothing. */
struct quorum {
    bool is_known;
    bool has_two_nodes;   /* two_node: a single node has quorum */
    bool has_device;      /* a quorum device is configured */
    bool has_tie_breaker; /* auto_tie_breaker: half of the votes may be enough */
    bool is_blocked;      /* this partition has no quorum */
    uint64_t votes;
    uint64_t needed;
    uint64_t expected; /* the votes of all nodes in corosync.conf; 0 in a report of 0.3.0 */
    char ring_id[48];  /* changes whenever a node joins or leaves; "" if unknown, or in a report */
};

/*! \brief Ask corosync-quorumtool. A failure is only logged. */
struct quorum quorum_read(struct deadline d);

#endif
