/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Start a server, and judge its recovery by its progress. */
#include "server/life.h"

#include "base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

constexpr int ARGUMENTS_MAX = 32;
constexpr int LOG_TAIL = 8192;
constexpr int PAUSE_MAX_MS = 200;

/* Waits are short at first, when clients are likely to be waiting too. */
static int
pause_since(struct deadline d, uint64_t began_ms)
{
    return deadline_sleep(d, MIN(2 + (deadline_now_ms(d) - began_ms) / 50, PAUSE_MAX_MS));
}

/* Finds the last grave line of a log that was written since the server's start. */
static void
find_cause(const struct server *s, const char *path, time_t since, char ret[ERR_DETAIL_MAX])
{
    AS_OWNER(s);
    OCF_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    char tail[LOG_TAIL + 1] = "";
    struct stat status;

    if (fd < 0 || fstat(fd, &status) < 0 || status.st_mtime < since ||
        pread(fd, tail, LOG_TAIL, MAX(status.st_size - LOG_TAIL, 0)) < 0) {
        return;
    }
    char *lines = tail;

    for (const char *line = nullptr; (line = strsep(&lines, "\n")) != nullptr;) {
        const char *cause = strstr(line, "PANIC:");

        cause = cause == nullptr ? strstr(line, "FATAL:") : cause;
        cause = cause == nullptr && text_begins_with(line, "postgres: ") ? line : cause;
        if (cause != nullptr && strstr(cause, "the database system is") == nullptr) {
            (void)snprintf(ret, ERR_DETAIL_MAX, "%s", cause);
        } else if (strstr(line, "redirecting log output") != nullptr) {
            ret[0] = '\0';
        }
    }
}

/* The text is only for people. The logging collector takes the log over early in a start. */
static int
explain_end(const struct server *s, time_t since, struct err *e)
{
    OCF_BUF struct buf collected = BUF_INIT(PATH_MAX);
    char cause[ERR_DETAIL_MAX] = "";

    find_cause(s, s->log, since, cause);
    (void)!file_read_line(s, PATH("%s/current_logfiles", s->data), &collected, nullptr);
    const char *other = strchr(buf_str(&collected), ' ');

    /* After an earlier end, the collector's log is that of the previous run. */
    if (other != nullptr && cause[0] == '\0') {
        find_cause(s, other[1] == '/' ? other + 1 : PATH("%s/%s", s->data, other + 1), since,
                   cause);
    }
    (void)err_set(e, ERR_SERVICE, "PostgreSQL does not start%s%s", cause[0] == '\0' ? "" : ": ",
                  cause);
    return err_advise(e, "see %s", s->log);
}

int
server_remove_stale_locks(const struct server *s, struct err *e)
{
    const char *socket = PATH("%s/.s.PGSQL.%u.lock", s->sockets, s->port);
    OCF_PROCESSES struct processes all = {};

    TRY(processes_find(s, &all, e));
    if (all.n > 0) {
        return err_set(e, ERR_CONFLICT, "somebody else has started PostgreSQL in %s", s->data);
    }
    TRY(file_remove(s, PATH("%s/postmaster.pid", s->data), e));
    return lock_is_held(s, socket) ? 0 : file_remove(s, socket, e);
}

static int
open_log(const struct server *s, struct err *e)
{
    OCF_FREE char *copy = must_have(strdup(s->log));

    TRY(directory_make(s, dirname(copy), 0755, e));
    AS_OWNER(s);
    int fd = open(s->log, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOCTTY, 0600);

    /* A full volume for logs must not keep the database down. */
    if (fd < 0 && (errno == ENOSPC || errno == EROFS)) {
        fd = open("/dev/null", O_WRONLY | O_CLOEXEC);
    }
    return fd < 0 ? file_error("write", s->log, e) : fd;
}

/*
 * runuser applies the limits that PAM has for the owner, and setsid lets it end at once. A copied
 * configuration may name another data directory, whose server no stop would find.
 */
[[noreturn]] static void
execute(const struct server *s, const char *const options[], int log_fd)
{
    const char *argv[ARGUMENTS_MAX] = {"runuser",
                                       "-u",
                                       s->user,
                                       "--",
                                       "setsid",
                                       "--fork",
                                       PATH("%s/postgres", s->programs),
                                       "-D",
                                       s->data,
                                       "-p",
                                       PATH("%u", s->port),
                                       "-c",
                                       PATH("data_directory=%s", s->data)};
    OCF_CLOSE int input_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
    sigset_t none;
    size_t n = 0;

    while (argv[n] != nullptr) {
        n++;
    }
    for (size_t i = 0; options[i] != nullptr && n + 1 < ARRAY_LEN(argv); i++) {
        argv[n++] = options[i];
    }
    (void)sigemptyset(&none);
    (void)sigprocmask(SIG_SETMASK, &none, nullptr);
    (void)signal(SIGPIPE, SIG_DFL);
    if (input_fd >= 0 && dup2(input_fd, STDIN_FILENO) >= 0 && dup2(log_fd, STDOUT_FILENO) >= 0 &&
        dup2(log_fd, STDERR_FILENO) >= 0) {
        (void)execvp(argv[0], (char *const *)argv);
    }
    (void)dprintf(log_fd, "postgres: cannot run %s: %s\n", argv[0], strerror(errno));
    _exit(EXIT_FAILURE);
}

/* This process adopts the postmaster, and so learns of its end. */
static bool
has_children(void)
{
    pid_t ended = 0;

    do {
        ended = waitpid(-1, nullptr, WNOHANG);
    } while (ended > 0);
    return ended == 0;
}

int
server_launch(const struct server *s, const char *const options[], struct err *e)
{
    const uint64_t began_ms = deadline_now_ms(s->deadline);
    const time_t began = deadline_wall_s(s->deadline) - 1;
    OCF_PROCESSES struct processes all = {};

    TRY(directory_make(s, s->sockets, 02775, e));
    TRY(server_remove_stale_locks(s, e));
    OCF_CLOSE int log_fd = open_log(s, e);

    TRY(log_fd);
    pid_t child = prctl(PR_SET_CHILD_SUBREAPER, 1) < 0 ? -1 : fork();

    if (child == 0) {
        execute(s, options, log_fd);
    }
    if (child < 0) {
        return err_set(e, ERR_SYSTEM, "cannot create a process: %s", strerror(errno));
    }
    while (has_children()) {
        TRY(processes_find(s, &all, e));
        if (postmaster_find(s).state == POSTMASTER_READY ||
            processes_first(&all, PROCESS_STARTUP) != nullptr) {
            return 0;
        }
        if (pause_since(s->deadline, began_ms) < 0) {
            return err_set(e, ERR_TIMEOUT, "PostgreSQL has not begun its recovery in time");
        }
    }
    return explain_end(s, began, e);
}

int
server_await(const struct server *s, bool (*is_done)(const struct server *s), struct err *e)
{
    const uint64_t began_ms = deadline_now_ms(s->deadline);
    const time_t began = deadline_wall_s(s->deadline) - 1;
    OCF_PROCESSES struct processes all = {};
    uint64_t worked_ms = began_ms;
    uint64_t work = 0;

    for (;;) {
        const enum postmaster_state state = postmaster_find(s).state;
        const uint64_t now_ms = deadline_now_ms(s->deadline);

        if (state == POSTMASTER_ABSENT) {
            return explain_end(s, began, e);
        }
        if (is_done == nullptr ? state == POSTMASTER_READY : is_done(s)) {
            return 0;
        }
        TRY(processes_find(s, &all, e));
        const uint64_t next = processes_work(&all, now_ms);

        worked_ms = next == work ? worked_ms : now_ms;
        work = next;
        if (now_ms - worked_ms > RECOVERY_STALL_MS) {
            return err_set(e, ERR_TIMEOUT, "the recovery of PostgreSQL makes no progress");
        }
        int rc = pause_since(s->deadline, began_ms);

        if (rc < 0) {
            return err_set(e, (enum err_code)(-rc), "PostgreSQL is still recovering");
        }
    }
}
