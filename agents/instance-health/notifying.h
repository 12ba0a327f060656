/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NOTIFYING_H
#define OCF_AWS_NOTIFYING_H

#include "check/senders.h"
#include "ocf/param.h"

/* The agent only validates most of these. The jobs read their current values from the CIB. */
struct notifying_params {
    const char *receivers[N_RECEIVERS];
    enum language language;
    uint64_t delay_ms;
    uint64_t planned_delay_ms;
    const char *endpoint_url;
    const char *proxy;
};

extern const struct param notifying_rows[];

/*! \brief Whether notify_command is set. It works before the parameters are read. */
bool notifying_has_command(void);

/*!
 * \brief Start the jobs that the receivers need, unless they run. A failure is only logged
 *
 * A stop of the resource leaves them running: a node in standby, or without quorum, may be the only
 * one that can tell of an outage. They end with their receiver, or with Pacemaker.
 */
void notifying_start_jobs(const struct notifying_params *p);

/*! \brief Delete the ledgers of the receivers that were removed while this node was away. */
void notifying_forget_removed(const struct notifying_params *p);

#endif
