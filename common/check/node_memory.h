/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NODE_MEMORY_H
#define OCF_AWS_NODE_MEMORY_H

#include "cluster/services.h"
#include "findings/finding.h"

/*
 * What a node has once seen of each service, such as an open path or that the service ran here. It
 * is kept in /var/lib/pacemaker/ocf-aws, so it survives a reboot. Without it the checks only know
 * less, so a failure to read or write it is no error.
 *
 * The entry "memory" has a line "SERVICE<tab>WHAT<tab>TIME" for each thing, with a Unix time.
 */
struct node_memory {
    struct memory_line *lines;
    size_t n;
    bool is_changed;
};

/*! \brief Read the memory, without the services that the cluster no longer has. */
struct node_memory node_memory_load(const struct services *services);

/*! \brief Write the memory if it has changed, and free it. */
void node_memory_save(struct node_memory *m);

/*! \brief Return when something was noted, or 0. */
uint64_t node_memory_get(const struct node_memory *m, const struct service *s, const char *what);

void node_memory_set(struct node_memory *m, const struct service *s, const char *what,
                     uint64_t at_s);

/*! \brief Note something if \p is_seen and it is new. Returns whether it has ever been seen. */
bool node_memory_has_seen(struct node_memory *m, const struct service *s, const char *what,
                          bool is_seen);

/*! \brief Forget all things of a service whose names begin with \p prefix. */
void node_memory_forget(struct node_memory *m, const struct service *s, const char *prefix);

#endif
