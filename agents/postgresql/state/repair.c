/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "state/repair.h"

#include "actions/standby.h"
#include "base/log.h"
#include "base/parse.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/param.h>

/* The names of the notes about the last failure. */
#define FAILED "repair-failed"
#define ERROR  "repair-error"
#define PAUSE  "repair-pause"

/* Each attempt costs the active database a checkpoint, so the pause doubles after each failure. */
constexpr uint64_t RETRY_MS = 60 * MS_PER_S;
constexpr uint64_t RETRY_MAX_MS = 4 * HOUR_MS;
constexpr uint64_t REPAIR_MS = 7 * DAY_MS;
constexpr int END_PAUSE_MS = 20;

/* The process holds a lock on this file, which its children do not inherit. */
static int
open_lock(const struct node *n, int flags)
{
    return openat(world_of(n)->ctx->cache.dir_fd, PATH("postgresql-%s.repair", n->resource),
                  O_RDWR | O_CLOEXEC | flags, 0600);
}

/* Returns 0 if there is none. */
static pid_t
find_process(const struct node *n)
{
    OCF_CLOSE int fd = open_lock(n, 0);
    struct flock lock = {.l_type = F_WRLCK};

    return fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK ? lock.l_pid : 0;
}

/* Returns 0 if the last attempt has not failed. */
static uint64_t
pause_ms(const struct world *w)
{
    OCF_BUF struct buf text = BUF_INIT(FINDING_NUMBER_MAX);
    uint64_t ms = 0;

    return ocf_entry_get(w->ctx, PAUSE, &text) && parse_number(buf_str(&text), &ms) ? ms : 0;
}

static void
note_failure(struct world *w, const struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(ERR_TEXT_MAX);

    buf_adds(&text, NUMBER(MIN(MAX(2 * pause_ms(w), RETRY_MS), RETRY_MAX_MS)));
    ocf_entry_put(w->ctx, PAUSE, &text);
    buf_done(&text);
    buf_adds(&text, e->text);
    ocf_entry_put(w->ctx, ERROR, &text);
    ocf_time_note(w->ctx, FAILED);
}

void
repair_look(struct node *n, struct notes *ret)
{
    struct world *w = world_of(n);
    uint64_t since_ms = 0;

    buf_done(&w->repair_error);
    if (find_process(n) > 0) {
        ret->repair = REPAIR_RUNNING;
    } else if (ocf_time_since(w->ctx, FAILED, &since_ms) && since_ms < pause_ms(w) &&
               ocf_entry_get(w->ctx, ERROR, &w->repair_error)) {
        ret->repair = REPAIR_FAILED;
    }
    ret->repair_error = buf_str(&w->repair_error);
}

/* A byte on `started_fd` tells the parent that the lock is held. */
[[noreturn]] static void
work(struct node *n, size_t member, int started_fd)
{
    struct world *w = world_of(n);
    const int lock_fd = open_lock(n, O_CREAT);
    const int null_fd = open("/dev/null", O_RDWR | O_CLOEXEC);

    /* Pacemaker would wait for a process that keeps the output of the action. */
    if (lock_fd < 0 || fcntl(lock_fd, F_SETLK, &(struct flock){.l_type = F_WRLCK}) < 0 ||
        setsid() < 0 || null_fd < 0 || dup2(null_fd, STDOUT_FILENO) < 0 ||
        dup2(null_fd, STDERR_FILENO) < 0 || write(started_fd, "", 1) != 1) {
        _exit(EXIT_FAILURE);
    }
    log_release(false);
    w->ctx->deadline = w->server.deadline =
        deadline_in(&clock_system, nullptr, REPAIR_MS, w->ctx->deadline.cancel_fd);
    log_notice("rewinding the database, because it has records that %s lacks", n->names[member]);
    if (clone_repair(n, member) == 0) {
        log_notice("the database is rewound");
        ocf_entry_drop(w->ctx, PAUSE);
        _exit(EXIT_SUCCESS);
    }
    log_warning("the database is not rewound: %s", n->e->text);
    note_failure(w, n->e);
    _exit(EXIT_FAILURE);
}

int
repair_begin(struct node *n, size_t member)
{
    int fds[2] = {-1, -1};
    const pid_t pid = pipe2(fds, O_CLOEXEC) < 0 ? -1 : fork();
    OCF_CLOSE int started_fd = fds[0];
    char byte = 0;

    if (pid == 0) {
        work(n, member, fds[1]);
    }
    base_close_p(&fds[1]);
    return pid > 0 && TEMP_FAILURE_RETRY(read(started_fd, &byte, 1)) == 1
               ? 0
               : err_set(n->e, ERR_SYSTEM, "cannot start the process that rewinds the database");
}

int
repair_end(struct node *n)
{
    const struct deadline d = world_of(n)->server.deadline;
    const uint64_t last_ms = deadline_left_ms(d) / 2;

    for (pid_t pid = 0; (pid = find_process(n)) > 0;) {
        (void)(deadline_left_ms(d) > last_ms ? kill(pid, SIGTERM) : kill(-pid, SIGKILL));
        if (deadline_sleep(d, END_PAUSE_MS) < 0) {
            return err_set(n->e, ERR_TIMEOUT, "process %d, which rewinds, does not end", pid);
        }
    }
    ocf_entry_drop(world_of(n)->ctx, PAUSE);
    return 0;
}
