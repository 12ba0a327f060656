/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CLUSTER_EVENTS_H
#define OCF_AWS_CLUSTER_EVENTS_H

#include "imitation.h"

/* What can happen to the nodes: the steps of Pacemaker, of people and of clients, and faults. */

enum event_kind {
    EVENT_USUAL,   /* the first of these that changes something is the cluster's next step */
    EVENT_BESIDE,  /* likewise, but it may come early without being a disorder */
    EVENT_ADVISED, /* the operator's next step, when the cluster has no earlier one */
    EVENT_DISORDER,
    EVENT_OTHER, /* it spends its own allowance */
};

/* During which actions an event can happen. */
enum event_overlap { OVERLAPS_NONE, OVERLAPS_OTHER_NODES, OVERLAPS_ALL };

struct event {
    const char *name;
    bool (*happen)(struct trial *t, size_t i); /* false if it cannot; then it has changed nothing */
    enum event_kind kind;
    enum event_overlap overlap;
};

/* The table has the disorders and the other events last, and ends with an empty row. */
extern const struct event cluster_events[];

void cluster_switch_off(struct cluster *c, size_t i);

#endif
