/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_WATCHDOG_H
#define OCF_AWS_WATCHDOG_H

#include "cluster/cib.h"
#include "findings/finding.h"

/* The checks for nodes that reset themselves by a watchdog: sbd without disks. */

/* --- watchdog_node.c -------------------------------------------------------------------------- */

/* The settings in the files of a node. They apply from the next start of the cluster on. */
struct watchdog_node {
    bool is_known;   /* sbd is installed and has no disks, and corosync.conf lists the nodes */
    bool is_enabled; /* sbd starts with Corosync */
    bool has_device; /* the cluster has a quorum device */
    uint64_t n_nodes;
    uint64_t token_ms;          /* totem.token */
    uint64_t detection_ms;      /* token and consensus: the time until Corosync gives a node up */
    uint64_t device_timeout_ms; /* quorum.device.timeout */
    uint64_t sync_timeout_ms;   /* quorum.device.sync_timeout */
    uint64_t watchdog_s;        /* SBD_WATCHDOG_TIMEOUT */
    uint64_t start_delay_s;     /* SBD_DELAY_START, and each sleep before the start of Corosync */
};

/*! \brief Read the files of sbd, Corosync and systemd below the directory \p etc. */
struct watchdog_node watchdog_node_read(const char *etc);

/* --- watchdog_settings.c ---------------------------------------------------------------------- */

/*! \brief Whether Pacemaker takes a lost node as reset after stonith-watchdog-timeout. */
bool watchdog_is_used(const struct cib *c);

/*! \brief Whether the fencing topology has another level after a level with this device. */
bool watchdog_has_next_level(const struct cib *c, const struct xml_node *device);

/*!
 * \brief Check the votes, the timeouts and the fencing levels
 *
 * \param[in] c  may be empty, because some wrong settings keep the cluster from starting
 */
void watchdog_check(const struct cib *c, const struct watchdog_node *node, struct findings *ret);

#endif
