/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REACH_VERDICT_H
#define OCF_AWS_REACH_VERDICT_H

#include "base/ping.h"
#include "cluster/cluster_nodes.h"

/* Decides what the pings of one virtual IP address mean. reach.c sends the pings. */

/*
 * How long a problem must last before it is reported. A move, or a tool that deletes a route and
 * creates it again, interrupts the answers for a shorter time.
 */
constexpr int REACH_PATIENCE_MS = 60000;

constexpr int REACH_ID_MAX = 256; /* size of a resource id */

/* The result of one monitor for one address. The numbers are stored in the node's state file. */
enum reach_finding {
    REACH_NOT_ASKED,
    REACH_STOPPED, /* the address is silent, and no node runs the resource */
    REACH_HERE,    /* this node runs the resource and has the address */
    REACH_ANSWERS,
    /* The following findings are problems, which count only after REACH_PATIENCE_MS. */
    REACH_ALSO_HERE,   /* this node has the address, but does not run the resource */
    REACH_NO_SOCKET,   /* this node could not send all pings */
    REACH_BOTH_SILENT, /* neither the address nor the active node answers */
    REACH_SILENT,      /* the address is silent; the active node answers, or could not be pinged */
};

/* One address of a resource. Times are in ms of the monotonic clock. */
struct reach {
    char resource[REACH_ID_MAX];
    struct addr address;
    char active[CLUSTER_NODE_NAME_MAX]; /* the node that runs the resource, or an empty string */
    struct addr active_address;         /* the active node's own address; family 0 if unknown */
    enum reach_finding finding;
    uint64_t since_ms; /* when the current finding began */
    uint64_t lost_ms;  /* when the address last stopped answering, or 0 */
    bool is_pending;   /* the finding is a problem that does not count yet */
    unsigned method;   /* the ping_method of the address's last answer; 0 if it never answered */
};

/* The input for reach_update(). */
struct reach_sample {
    uint64_t at_ms;
    bool is_local;           /* this node has the address */
    bool is_active;          /* this node runs the resource */
    struct ping address;     /* the ping of the virtual IP address */
    struct ping active_node; /* the ping of the active node's own address, for comparison */
};

/* The first word of the attribute. For a resource with several addresses, the highest one wins. */
enum reach_verdict {
    REACH_VERDICT_NONE, /* there is no attribute */
    REACH_VERDICT_HERE,
    REACH_VERDICT_1,
    REACH_VERDICT_UNKNOWN,
    REACH_VERDICT_0,
};

/*! \brief Record which node runs the resource. A move restarts the waiting time of a problem. */
void reach_set_active(struct reach *r, const char *node, uint64_t now_ms);

/*! \brief Return the ping of the active node that should follow a silent ping of the address. */
struct ping reach_comparison(const struct reach *r, const struct ping *silent);

/*! \brief Record the pings of one monitor. Returns true if the finding has changed. */
bool reach_update(struct reach *r, const struct reach_sample *s);

/*!
 * \brief Return the verdict after the last reach_update()
 *
 * \param[out] why  cause and remedy, if the verdict is "unknown" or "0"
 */
enum reach_verdict reach_verdict(const struct reach *r, uint64_t now_ms, struct err *why);

#endif
