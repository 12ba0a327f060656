/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "state/worker.h"

#include "base/log.h"
#include "state/world.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>

constexpr uint64_t WORK_MS = 7 * DAY_MS;
constexpr int END_PAUSE_MS = 5;

/* The process holds a lock on this file, which its children do not inherit. */
static int
open_lock(const struct node *n, const char *job, int flags)
{
    return openat(world_of(n)->ctx->cache.dir_fd, PATH("postgresql-%s.%s", n->resource, job),
                  O_RDWR | O_CLOEXEC | flags, 0600);
}

/* Returns 0 if there is none. */
static pid_t
find_process(const struct node *n, const char *job)
{
    OCF_CLOSE int fd = open_lock(n, job, 0);
    struct flock lock = {.l_type = F_WRLCK};

    return fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK ? lock.l_pid : 0;
}

bool
worker_runs(const struct node *n, const char *job)
{
    return find_process(n, job) > 0;
}

/* A byte on `started_fd` tells the parent that the lock is held. */
static void
leave_action(struct node *n, const char *job, int started_fd)
{
    struct world *w = world_of(n);
    const int lock_fd = open_lock(n, job, O_CREAT);
    const int null_fd = open("/dev/null", O_RDWR | O_CLOEXEC);

    /* Pacemaker would wait for a process that keeps the output of the action. */
    if (lock_fd < 0 || fcntl(lock_fd, F_SETLK, &(struct flock){.l_type = F_WRLCK}) < 0 ||
        setsid() < 0 || null_fd < 0 || dup2(null_fd, STDOUT_FILENO) < 0 ||
        dup2(null_fd, STDERR_FILENO) < 0 || write(started_fd, "", 1) != 1) {
        _exit(EXIT_FAILURE);
    }
    log_release(false);
    w->has_fresh_reports = false;
    w->ctx->deadline = w->server.deadline =
        deadline_in(&clock_system, nullptr, WORK_MS, w->ctx->deadline.cancel_fd);
}

int
worker_begin(struct node *n, const char *job, void (*work)(struct node *n, size_t member),
             size_t member)
{
    int fds[2] = {-1, -1};
    const pid_t pid = pipe2(fds, O_CLOEXEC) < 0 ? -1 : fork();
    OCF_CLOSE int started_fd = fds[0];
    char byte = 0;

    if (pid == 0) {
        leave_action(n, job, fds[1]);
        work(n, member);
        _exit(EXIT_SUCCESS);
    }
    base_close_p(&fds[1]);
    return pid > 0 && TEMP_FAILURE_RETRY(read(started_fd, &byte, 1)) == 1
               ? 0
               : err_set(n->e, ERR_SYSTEM, "cannot start the process for the %s", job);
}

int
worker_end(struct node *n, const char *job)
{
    const struct deadline d = world_of(n)->server.deadline;
    const uint64_t last_ms = deadline_left_ms(d) / 2;

    for (pid_t pid = 0; (pid = find_process(n, job)) > 0;) {
        (void)(deadline_left_ms(d) > last_ms ? kill(pid, SIGTERM) : kill(-pid, SIGKILL));
        if (deadline_sleep(d, END_PAUSE_MS) < 0) {
            return err_set(n->e, ERR_TIMEOUT, "process %d, for the %s, does not end", pid, job);
        }
    }
    return 0;
}
