/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Write requests and answers to the directory record_dir. A child process does the work, so that
 * neither a disk that hangs nor a lack of memory changes the result of the action.
 */
#include "aws/recording.h"

#include "aws/anonymize.h"
#include "base/log.h"
#include "base/sha256.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/wait.h>

/* Room for all values of a request and its answer. */
constexpr int SEEN_MAX = 4 * 1024 * 1024;

/* These errno values stand for failures that no system call reports. */
#define NOT_PRIVATE EKEYREJECTED
#define FULL        EXFULL

static void
add_body(struct buf *seen, const struct buf *body, bool is_form, struct buf *out)
{
    OCF_BUF struct buf text = BUF_INIT(RECORDING_BODY_MAX);

    if (is_form) {
        anonymize_form(seen, buf_str(body), &text);
        buf_adds(&text, "\n");
    } else {
        anonymize_xml(seen, buf_str(body), body->len, &text);
    }
    BUF_CAT(out, "\n", text.overflowed ? "(too large)\n" : buf_str(&text));
}

static void
add_header(struct buf *seen, const char *name, const char *value, struct buf *out)
{
    if (*value != '\0') {
        BUF_CAT(out, name, ": ");
        anonymize_value(seen, value, out);
        buf_adds(out, "\n");
    }
}

/* The host and the headers of the request are not used: they hold names and credentials. */
static void
compose(const struct recorded_request *c, const struct http_answer *a, struct buf *out)
{
    OCF_BUF struct buf seen = BUF_INIT_SECRET(SEEN_MAX);

    BUF_CAT(out, c->method, " ");
    anonymize_path(&seen, c->path, out);
    buf_adds(out, " HTTP/1.1\n");
    add_body(&seen, c->body, strcmp(c->path, "/") == 0, out);
    buf_addf(out, "\nHTTP/1.1 %ld\n", a->status);
    add_header(&seen, "Content-Type", a->content_type, out);
    add_header(&seen, "x-amzn-RequestId", a->request_id, out);
    BUF_CAT(out, a->chunked ? "Transfer-Encoding: chunked\n" : "",
            a->date_s != 0 ? "Date: Sat, 01 Jan 2000 00:00:00 GMT\n" : "");
    add_body(&seen, &a->body, false, out);
}

/* Return the number of files in a directory, or -1 with errno set. */
static int
count_files(int dir_fd)
{
    OCF_FREE struct dirent **all = nullptr;
    int n = scandirat(dir_fd, ".", &all, nullptr, nullptr);

    for (int i = 0; i < n; i++) {
        free(all[i]);
    }
    return n < 0 ? n : MAX(n - 2, 0); /* without "." and ".." */
}

/* Create a file in `dir`, unless it exists. Returns 0 or an errno. */
static int
store(const char *dir, const char *name, const struct buf *text)
{
    OCF_CLOSE int dir_fd = -1;
    OCF_CLOSE int fd = -1;
    char temp[32];
    struct stat st;
    int error = 0;
    int n = 0;

    if (mkdir(dir, 0700) < 0 && errno != EEXIST) {
        return errno;
    }
    dir_fd = open(dir, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (dir_fd < 0 || fstat(dir_fd, &st) < 0) {
        return errno;
    }
    /* A user who may set parameters must not make root write to a directory such as /etc. */
    if (st.st_uid != geteuid() || (st.st_mode & 077) != 0) {
        return NOT_PRIVATE;
    }
    if (fstatat(dir_fd, name, &st, AT_SYMLINK_NOFOLLOW) == 0) {
        return 0;
    }
    n = count_files(dir_fd);
    if (n < 0 || n >= RECORDING_FILES_MAX) {
        return n < 0 ? errno : FULL;
    }
    (void)snprintf(temp, sizeof(temp), ".new-%d", (int)getpid());
    fd = openat(dir_fd, temp, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (fd < 0) {
        return errno;
    }
    errno = ENOSPC; /* a short write() sets no errno */
    if (write(fd, text->data, text->len) != (ssize_t)text->len ||
        renameat(dir_fd, temp, dir_fd, name) < 0) {
        error = errno;
        (void)unlinkat(dir_fd, temp, 0);
    }
    return error;
}

/* The work of the child process. Returns 0 or an errno. */
static int
record(const char *dir, const struct recorded_request *c, const struct http_answer *a)
{
    OCF_BUF struct buf text = BUF_INIT(2 * RECORDING_BODY_MAX + 2 * HTTP_URL_MAX);
    char hash[SHA256_HEX_SIZE];
    char name[NAME_MAX];

    /* Pacemaker must not take the child's "out of memory" for the exit reason of the action. */
    (void)close(STDOUT_FILENO);
    (void)close(STDERR_FILENO);
    no_memory_exits_with(ENOMEM);
    compose(c, a, &text);
    if (text.overflowed || sha256_hex(text.data, text.len, hash) < 0) {
        return EBADMSG;
    }
    (void)snprintf(name, sizeof(name), "%s-%ld-%.12s.http", c->action, a->status, hash);
    return store(dir, name, &text);
}

/* Run record() in a child process, and wait for it until `d`. Returns 0 or an errno. */
static int
record_in_child(const char *dir, const struct recorded_request *c, const struct http_answer *a,
                struct deadline d)
{
    OCF_CLOSE int ended = -1; /* hangs up when the child ends */
    int fds[2];
    int status = 0;
    pid_t pid = 0;

    if (pipe2(fds, O_CLOEXEC) < 0) {
        return errno;
    }
    ended = fds[0];
    pid = fork();
    if (pid == 0) {
        _exit(record(dir, c, a));
    }
    status = errno;
    (void)close(fds[1]);
    if (pid < 0) {
        return status;
    }
    status = deadline_poll(d, ended, POLLIN);
    if (status < 0) {
        (void)kill(pid, SIGKILL); /* no waitpid(): the child cannot end while a disk hangs */
        return status == -ERR_TIMEOUT ? ETIME : ECANCELED;
    }
    if (waitpid(pid, &status, 0) < 0) {
        return errno;
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : ECANCELED;
}

void
recording_write(struct recorder *r, const struct recorded_request *c,
                const struct http_answer *answer, struct deadline d)
{
    uint64_t begun_ms = clock_system.mono_ms(nullptr);
    const char *why = "the path must begin with /";

    if (r == nullptr || r->dir == nullptr || r->dir[0] == '\0') {
        return;
    }
    if (r->dir[0] == '/') {
        uint64_t ms = MIN(RECORDING_WAIT_MS - r->spent_ms, deadline_left_ms(d) / 10);
        int error = record_in_child(r->dir, c, answer,
                                    deadline_in(&clock_system, nullptr, ms, d.cancel_fd));

        r->spent_ms =
            MIN(r->spent_ms + clock_system.mono_ms(nullptr) - begun_ms, RECORDING_WAIT_MS);
        if (error == 0) {
            return;
        }
        why = error == NOT_PRIVATE ? "the directory must belong to root and have mode 0700"
              : error == FULL      ? "the directory is full; move its files away"
              : error == ETIME     ? "the action has no time left for it; check the disk"
                                   : strerror(error);
    }
    log_warning("%s and later calls are not recorded: record_dir=\"%s\": %s", c->action, r->dir,
                why);
    r->dir = nullptr;
}
