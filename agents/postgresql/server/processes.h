/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_PROCESSES_H
#define OCF_AWS_POSTGRESQL_PROCESSES_H

#include "server/owner.h"

/*
 * The processes of a server. Two facts identify each: it is a PostgreSQL of the owner, and it works
 * in the data directory. So neither a shell in that directory nor a pid from before a reboot
 * counts.
 */

/* The role with which the nodes replicate. */
#define REPLICATION_ROLE "replicator"

enum postmaster_state {
    POSTMASTER_ABSENT,
    POSTMASTER_STARTING, /* or it is a standby that does not accept connections */
    POSTMASTER_READY,
    POSTMASTER_STOPPING,
};

struct postmaster {
    pid_t pid;
    uint64_t started_s;
    enum postmaster_state state;
    char sockets[DIRECTORY_MAX]; /* where its first socket really is */
};

/*! \brief Find the postmaster by its pid file. This does not look at any other process. */
struct postmaster postmaster_find(const struct server *s);

enum process_kind {
    PROCESS_OTHER,
    PROCESS_POSTMASTER,
    PROCESS_STARTUP, /* it replays the WAL */
    PROCESS_WRITER,  /* the checkpointer and the archiver, for which a shutdown waits */
    PROCESS_RECEIVER,
    PROCESS_OWN_SENDER,
    PROCESS_FOREIGN_SENDER,
};

constexpr int SEGMENT_NAME_LEN = 24;

struct process {
    pid_t pid;
    enum process_kind kind;
    char segment[SEGMENT_NAME_LEN + 1]; /* that the startup process reads; "" if not known */
};

struct processes {
    struct process *items;
    size_t n;
};

#define OCF_PROCESSES OCF_CLEANUP(processes_done)

void processes_done(struct processes *p);

int processes_find(const struct server *s, struct processes *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Return the first process of a kind, or nullptr. */
const struct process *processes_first(const struct processes *p, enum process_kind kind);

/*!
 * \brief Return a number that changes while a recovery or a shutdown makes progress
 *
 * It counts the I/O and the processor time of the processes that do this work, and changes with the
 * time while any process waits for a disk. Clients that knock at the door do not change it.
 */
uint64_t processes_work(const struct processes *p, uint64_t now_ms);

/*! \brief Whether the pid in a lock file of PostgreSQL belongs to a PostgreSQL. */
bool lock_is_held(const struct server *s, const char *path);

#endif
