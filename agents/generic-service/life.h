/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LIFE_H
#define OCF_AWS_LIFE_H

#include "ocf/agent.h"
#include "processes.h"

/*
 * Checks show that a service works, but never that it has ended. So each node records which
 * processes are the service:
 *
 * - Own processes descend from the start command, or are in the cgroup of the unit. Only these ever
 *   get a signal.
 * - Holders have been seen listening on the port of a check. A stop waits for their end.
 *
 * If the service runs in a container engine, the end of the own processes says nothing about it.
 * But a service may also run jobs there. So two of these three signs must agree when it works:
 * an own process is a client of an engine; the start itself has left such a client; no own process
 * is a holder.
 *
 * A listener that is older than the start is another program, such as a proxy or systemd. So are
 * its successors on that port, until the service stops, and a listener that is found beside own
 * processes on a port that nobody has watched before. But if the port was open before the start,
 * and the start has left no own process, a listener that gives the port up is the service.
 */

/* The numbers of these enums are stored. */
enum life_phase {
    LIFE_STOPPED = 0,
    LIFE_STARTING = 1, /* the checks have not passed since the start began */
    LIFE_RUNNING = 2,
};

enum life_role {
    ROLE_OLDEST_OWN = 0, /* also each own client of a container engine */
    ROLE_OWN_HOLDER = 1,
    ROLE_OUTSIDE_HOLDER = 2,
    ROLE_OTHER_PROGRAM = 3,
};

/* What the checks of a unit said before its start. Those that passed show nothing at a stop. */
enum life_trial {
    TRIAL_UNKNOWN = 0,
    TRIAL_FAILED = 16,
    TRIAL_PASSED = 32,
};

struct known_process {
    struct process process;
    enum life_role role;
    uint64_t port;
};

struct life {
    enum life_phase phase;
    uint64_t start_ticks; /* when the start began; 0 if unknown */
    uint64_t sockets;     /* the sum of the listeners' inodes, which shows a change */
    bool had_own;         /* own processes existed when the service last worked */
    bool had_outside;     /* a holder that is no own process has been seen since then */
    bool is_in_engine;    /* the service ran in a container engine when it last worked */
    bool has_left_client; /* the start has left a client that is no child of an own process */
    bool is_delegated;    /* a start by the cluster does not give the agent the processes either */
    bool was_open;        /* a port of the checks may have been open before the start */
    bool is_doubtful;     /* a listener that counts as another program is younger than the start */
    enum life_trial trial;
    struct known_process *known;
    size_t n_known;
};

/*! \brief Read the record of this node. */
void life_load(const struct ocf_ctx *ctx, struct life *ret);

/*! \brief Write the record. Without one, a stop of a started service relies on its command. */
void life_save(const struct ocf_ctx *ctx, const struct life *l);

/*! \brief Record that a start begins, unless the service has not been stopped. */
void life_begin(const struct ocf_ctx *ctx, enum life_trial trial);

/*! \brief Record that the service has ended. The next probe still knows the other programs. */
void life_end(const struct ocf_ctx *ctx, struct life *l);

/*!
 * \brief Bring the known processes up to date. Returns 0 or -ERR_SYSTEM
 *
 * \param[in] cgroup  that of the unit, which may be ""; nullptr for a service with commands
 */
int life_look(const struct ocf_ctx *ctx, const char *cgroup, struct life *l,
              struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Count the descendants of holders as holders. Returns 0 or -ERR_SYSTEM
 *
 * \param[in] spares_daemons  leave out those in another session, which others may use too
 */
int life_add_descendants(struct life *l, bool spares_daemons, struct err *e) OCF_MUST_CHECK;

/*! \brief Note that the service works with the processes of the last look. */
void life_confirm(struct life *l);

/*! \brief Return a process of the last look with this role, or nullptr. */
const struct process *life_find(const struct life *l, enum life_role role);

/*! \brief Return a holder that was alive at the last look, or nullptr. */
const struct process *life_holder(const struct life *l);

/*! \brief Whether only other programs listen on the ports of the checks. */
bool life_has_only_others(const struct life *l);

/*! \brief Return an own client of a container engine that the last look has found, or nullptr. */
const struct process *life_client(const struct life *l);

/*! \brief Whether the last look suggests that the service runs in a container engine. */
bool life_shows_engine(const struct life *l);

/*! \brief Whether the end of the own processes is the end of the service. */
bool life_is_own(const struct life *l);

void life_done(struct life *l);

#define OCF_LIFE OCF_CLEANUP(life_done)

#endif
