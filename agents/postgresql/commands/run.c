/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/run.h"

#include "base/array.h"
#include "base/program.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/wait.h>

constexpr int POLL_MS = 20;
constexpr unsigned PROGRESS_S = 10;

/* --- programs --- */

static const char *
trimmed(const struct buf *output)
{
    size_t len = output->len;

    while (len > 0 && output->data[len - 1] == '\n') {
        len--;
    }
    return pool_copy(buf_str(output), len);
}

const char *
try_run(struct host *h, const char *const argv[])
{
    OCF_BUF struct buf output = BUF_INIT(POOL_TEXT_MAX);
    int rc = program_run(argv, nullptr, h->ctx.deadline, &output, &h->e);

    if (rc > 0) {
        (void)err_set(&h->e, ERR_SYSTEM, "%s has failed with the code %d: %s", argv[0], rc,
                      trimmed(&output));
    }
    return rc == 0 ? trimmed(&output) : nullptr;
}

const char *
run(struct host *h, const char *const argv[])
{
    const char *output = try_run(h, argv);

    if (output == nullptr) {
        fail_with(&h->e);
    }
    return output;
}

const char *
run_as_owner(struct host *h, const char *const argv[])
{
    OCF_BUF struct buf output = BUF_INIT(POOL_TEXT_MAX);

    must(h, owner_run(h->server, argv, &output, &h->e));
    return trimmed(&output);
}

bool
run_shown(struct host *h, const char *const argv[])
{
    const char *const prefix[] = {"setpriv", pool_format("--reuid=%u", h->server->uid),
                                  pool_format("--regid=%u", h->server->gid), "--keep-groups",
                                  "--pdeathsig=TERM"};
    size_t n = 0;
    sigset_t none;
    int status = -1;

    while (argv[n] != nullptr) {
        n++;
    }
    const char **all = pool_keep(NEW(const char *, ARRAY_LEN(prefix) + n + 1));

    memcpy(all, prefix, sizeof(prefix));
    memcpy(all + ARRAY_LEN(prefix), argv, n * sizeof(*argv));
    const pid_t pid = fork();

    if (pid == 0) {
        (void)sigemptyset(&none);
        (void)sigprocmask(SIG_SETMASK, &none, nullptr);
        (void)signal(SIGPIPE, SIG_DFL);
        (void)execvp(all[0], (char *const *)all);
    }
    if (pid <= 0) {
        perror(argv[0]);
    }
    if (pid == 0) {
        _exit(1);
    }
    while (pid > 0 && waitpid(pid, &status, WNOHANG) == 0) {
        /* pg_basebackup has a second process, which would outlive it. */
        if (deadline_sleep(h->ctx.deadline, POLL_MS) < 0) {
            (void)kill(getpgrp() == getpid() ? 0 : pid, SIGTERM);
            (void)waitpid(pid, nullptr, 0);
            return false;
        }
    }
    return status == 0;
}

/* --- files --- */

/* Any user who can read the file could hold the lock. */
void
run_alone(struct host *h)
{
    static const char path[] = "/run/ocf-aws-postgresql.lock";
    static int fd = -1;

    fd = fd < 0 ? open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600) : fd;
    if (fd < 0 || fchmod(fd, 0600) < 0) {
        must(h, file_error("create", path, &h->e));
    }
    if (flock(fd, LOCK_EX | LOCK_NB) < 0) {
        FAIL(
            "Another command for the database is running on this node. Wait until it has ended.",
            "このノードでは、データベースに対する別のコマンドが実行中です。終了を待ってください。");
    }
}

static bool
sync_parent(const char *path)
{
    OCF_CLOSE int fd = open(dirname(pool_keep(strdup(path))), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    return fd >= 0 && fsync(fd) == 0;
}

void
root_remove(struct host *h, const char *path)
{
    if (unlink(path) < 0 ? errno != ENOENT : !sync_parent(path)) {
        must(h, file_error("remove", path, &h->e));
    }
}

/* --- progress --- */

static pid_t reporter;

static int64_t
free_mib(const char *const places[])
{
    OCF_FREE dev_t *seen = nullptr;
    size_t n_seen = 0;
    int64_t sum = 0;

    for (; *places != nullptr; places++) {
        struct statvfs volume;
        struct stat status;
        bool is_new = stat(*places, &status) == 0 && statvfs(*places, &volume) == 0;

        for (size_t i = 0; is_new && i < n_seen; i++) {
            is_new = seen[i] != status.st_dev;
        }
        if (is_new) {
            ARRAY_PUSH(&seen, &n_seen, &status.st_dev);
            sum += (int64_t)(volume.f_bfree * volume.f_frsize >> 20);
        }
    }
    return sum;
}

void
progress_begin(const char *const places[], uint64_t bytes)
{
    const int64_t before = free_mib(places);
    const pid_t parent = getpid();

    reporter = fork();
    if (reporter != 0) {
        return;
    }
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    for (unsigned s = PROGRESS_S; getppid() == parent && sleep(PROGRESS_S) == 0; s += PROGRESS_S) {
        const int64_t grown = before - free_mib(places);

        if (places[0] == nullptr) {
            SAY("  still working after %u s", "  処理中です (%u 秒経過)", s);
        } else {
            SAY("  %" PRId64 " of about %" PRIu64 " MiB after %u s",
                "  %" PRId64 " / 約 %" PRIu64 " MiB (%u 秒経過)", grown < 0 ? 0 : grown,
                bytes >> 20, s);
        }
    }
    _exit(0);
}

void
progress_end(void)
{
    if (reporter > 0) {
        (void)kill(reporter, SIGKILL);
        (void)waitpid(reporter, nullptr, 0);
    }
    reporter = 0;
}
