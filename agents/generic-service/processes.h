/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PROCESSES_H
#define OCF_AWS_PROCESSES_H

#include "base/deadline.h"
#include "base/error.h"

/*
 * Find and end the processes of a resource. A process belongs to a resource if it
 * or one of its ancestors has the resource's mark in its environment. Each keeper has the mark, so
 * a daemon may clear its own.
 *
 * Processes survive an upgrade. Never change the form of the mark.
 */

struct process {
    uint64_t pid;
    uint64_t parent;
    uint64_t start_ticks; /* distinguishes the process from a later one with the same pid */
    char name[16];
    bool is_zombie;
    bool is_member;
};

struct process_list {
    struct process *items;
    size_t n;
};

void process_list_done(struct process_list *list);

#define OCF_PROCESSES OCF_CLEANUP(process_list_done)

/*!
 * \brief Return a mark, "OCF_AWS_SERVICE=PID-NAMESPACE/RESOURCE/COMMAND.PID/". The caller frees it
 *
 * \param[in] command  the name of a command that this action runs; nullptr for the beginning that
 * all marks of the resource have in common
 */
char *processes_mark(const char *resource, const char *command);

/*! \brief As processes_mark(), but the beginning that all runs of \p command have in common. */
char *processes_mark_of_all(const char *resource, const char *command);

/*!
 * \brief List the living processes of this node. Returns 0 or -ERR_SYSTEM
 *
 * Members have \p mark or are in \p cgroup, or descend from a member. Both may be nullptr.
 */
int processes_list(const char *mark, const char *cgroup, struct process_list *ret,
                   struct err *e) OCF_MUST_CHECK;

/*! \brief Make descendants of members members, move all members to the front, and count them. */
size_t processes_gather(struct process_list *list);

/*! \brief Whether a process has the name of a client of Docker, Podman or containerd. */
bool process_is_container_client(const struct process *p);

/*! \brief Whether a process is known to have ended. Otherwise its name is updated. */
bool process_has_ended(struct process *p);

/*! \brief Send a signal to a process, unless it has ended. */
void process_signal(const struct process *p, int signal_number);

/*! \brief Return start_ticks of this process; 0 if that cannot be read. */
uint64_t process_own_start(void);

/*!
 * \brief Send a signal to the processes whose mark begins with \p mark, and wait until none is left
 *
 * \param[in] signal_number  SIGTERM is sent once; SIGKILL is also sent to new processes; 0 only
 *                           waits
 *
 * \return 0; -ERR_DEADLINE, with a remaining process in \p e; -ERR_CANCELLED; -ERR_SYSTEM
 */
int processes_end(const char *mark, int signal_number, struct deadline d,
                  struct err *e) OCF_MUST_CHECK;

#endif
