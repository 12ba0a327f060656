/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_BACKGROUND_PROCESS_H
#define OCF_AWS_BACKGROUND_PROCESS_H

#include "base/deadline.h"
#include "base/sha256.h"
#include "base/state.h"

#include <sys/types.h>

/*
 * Manages a background process that keeps running after the agent has ended. Each process has a
 * key, and there is at most one process for each key. Later actions find the process by file locks,
 * which the kernel releases when the process ends.
 *
 * The lock file is an empty file in the node's state directory. It has two locks:
 *
 *   byte 0  This lock belongs to the open file description. The agent takes this lock before the
 *           fork, and the new process inherits the lock. So the lock is held without a gap until
 *           the process ends.
 *   byte 1  This lock belongs to the new process (POSIX lock). The kernel reports the pid of the
 *           process that holds this lock.
 *
 * A pid that was stored in a file could belong to another process by now. So the agent asks the
 * kernel for the pid before and after it opens a pidfd, and sends signals through the pidfd.
 *
 * The process keeps the lock file open. If the file or the whole state directory was removed, the
 * agent finds the process by the links in /proc/PID/fd, and identifies the process by the same two
 * locks.
 *
 * The process keeps running during a package upgrade, and the new agent must find the process. The
 * descriptor numbers, the locked bytes and the name of the lock file must never change.
 *
 * Source: fcntl(2), "Advisory record locking" and "Open file description locks"; pidfd_open(2).
 */

#define PROCESS_FD_LOCK    3 /* descriptor of the lock file in the new process */
#define PROCESS_FD_FIRST   4 /* first descriptor that the caller passes; the others follow */
#define PROCESS_FDS_MAX    40
#define PROCESS_SUFFIX_MAX 8

/*
 * The files and the first arguments by which the agent finds a background process. The descriptor
 * and the pointers belong to the caller of process_init().
 */
struct process {
    int dir_fd;                 /* state directory; -1: it cannot be used */
    const char *dir;            /* path of the state directory, for messages */
    const char *why;            /* reason why dir_fd is -1 */
    const char *const *argv;    /* first arguments of the process, then NULL */
    char base[SHA256_HEX_SIZE]; /* first part of the names of all files of the process */
};

/* The name of a file in the state directory. */
struct process_file {
    char name[SHA256_HEX_SIZE + PROCESS_SUFFIX_MAX];
};

/* A running process. Unlike the pid, the pidfd never refers to another process. */
struct process_id {
    pid_t pid;
    int pidfd;
};

/* The arguments and the descriptors of a new process. */
struct process_program {
    char *const *argv; /* arguments for the agent's own executable */
    const int *fds;
    size_t n_fds;
};

/*!
 * \brief Fill a struct process, without opening a file
 *
 * If the state directory cannot be used, this function still succeeds. Then process_find() works,
 * but process_spawn() fails.
 *
 * \param[in] cache  the state directory; must stay open as long as \p p is used
 * \param[in] argv   first arguments of the process, then NULL; must stay valid as long as \p p is
 *                   used
 *
 * \return 0 or -ERR_SYSTEM
 */
int process_init(struct process *p, const struct cache *cache, const char *key,
                 const char *const *argv, struct err *e) OCF_MUST_CHECK;

/*! \brief Return the name of a file of the process, for example process_file(p, ".lock"). */
struct process_file process_file(const struct process *p, const char *suffix);

/*!
 * \brief Find the process, even if the lock file of the process was removed
 *
 * If the process was forked a moment ago, the function waits until the process has called
 * process_lock().
 *
 * Several processes may exist if an older agent version did not find the first one. To end all
 * processes, call this function again after each process has ended.
 *
 * \param[out] ret  the process, if the result is 1
 *
 * \return 1 if a process runs; 0 if none runs; -ERR_TIMEOUT; -ERR_CANCELLED; -ERR_SYSTEM
 */
int process_find(const struct process *p, struct deadline until, struct process_id *ret,
                 struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Start the process
 *
 * The agent executes its own program again, with the arguments in \p program. The new process runs
 * in its own session, in the directory "/", with an empty environment, default signal handling, and
 * only the given descriptors. The new process must call process_lock() at once.
 *
 * \param[out] ret  the new process; if the process fails, call process_reap()
 *
 * \return 0; -ERR_CONFLICT if the process runs already; -ERR_SYSTEM
 */
int process_spawn(const struct process *p, const struct process_program *program,
                  struct process_id *ret, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief In the new process: take the lock by which the agent identifies this process
 *
 * \return 0 or -ERR_SYSTEM
 */
int process_lock(void) OCF_MUST_CHECK;

/*!
 * \brief End a process with SIGTERM, or with SIGKILL if it still runs after 2 s
 *
 * \return 0 if the process has ended; -ERR_TIMEOUT; -ERR_CANCELLED; -ERR_SYSTEM
 */
int process_end(const struct process_id *id, struct deadline d, struct err *e) OCF_MUST_CHECK;

/*! \brief Write into \p ret why a child process ended: "exit code 1" or "signal 9". */
void process_reap(const struct process_id *id, char *ret, size_t size);

static inline void
process_id_done(const struct process_id *id)
{
    base_close_p(&id->pidfd);
}

#define OCF_PROCESS_ID OCF_CLEANUP(process_id_done)

#endif
