/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Run a program for replicated data: show its output, and give it what it needs. */
#include "data/data_program.h"

#include "base/array.h"
#include "base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

constexpr int WORDS_FD = 5;
constexpr int CANNOT_RUN = 127;

/* --- output --- */

/* Pass on what a pipe has. Returns false at its end. A closed terminal must not end the program. */
static bool
relay(int fd, FILE *to, struct buf *copy)
{
    char part[4096];
    ssize_t n = TEMP_FAILURE_RETRY(read(fd, part, sizeof(part)));

    if (n > 0) {
        (void)fwrite(part, 1, (size_t)n, to);
        (void)fflush(to);
        if (copy != nullptr) {
            buf_add(copy, part, (size_t)n);
        }
    }
    return n > 0;
}

/* --- one run --- */

struct child {
    int output[2];
    int errors[2];
    int input;
    int words;
    pid_t pid;
};

static void
child_done(struct child *c)
{
    for (size_t i = 0; i < 2; i++) {
        base_close_p(&c->output[i]);
        base_close_p(&c->errors[i]);
    }
    base_close_p(&c->input);
    base_close_p(&c->words);
}

/* The program must not go on when nobody renews its ban, which posix_spawn() cannot arrange. */
static void
execute(const struct child *c, const char *const argv[], const char *const environment[])
{
    sigset_t none;

    (void)sigemptyset(&none);
    (void)sigprocmask(SIG_SETMASK, &none, nullptr);
    (void)signal(SIGPIPE, SIG_DFL);
    if (setsid() >= 0 && prctl(PR_SET_PDEATHSIG, SIGTERM) == 0 &&
        dup2(c->input, STDIN_FILENO) >= 0 && dup2(c->output[1], STDOUT_FILENO) >= 0 &&
        dup2(c->errors[1], STDERR_FILENO) >= 0 && dup2(c->words, WORDS_FD) >= 0 &&
        fcntl(WORDS_FD, F_SETFD, 0) == 0) {
        (void)execve(argv[0], (char *const *)argv, (char *const *)environment);
    }
    _exit(CANNOT_RUN);
}

/* Show the output until its end. After a signal the program still cleans up; that returns false. */
static bool
attend(const struct operation *op, const struct child *c)
{
    struct pollfd fds[] = {
        {c->output[0], POLLIN, 0}, {c->errors[0], POLLIN, 0}, {op->deadline.cancel_fd, POLLIN, 0}};

    while ((fds[0].fd >= 0 || fds[1].fd >= 0) &&
           TEMP_FAILURE_RETRY(poll(fds, ARRAY_LEN(fds), -1)) > 0) {
        if (fds[0].revents != 0 && !relay(fds[0].fd, stdout, nullptr)) {
            fds[0].fd = -1;
        }
        if (fds[1].revents != 0 && !relay(fds[1].fd, stderr, &op->t->outcome.errors)) {
            fds[1].fd = -1;
        }
        if (fds[2].revents != 0) {
            (void)kill(-c->pid, SIGTERM);
            fds[2].fd = -1;
        }
    }
    return fds[2].fd == op->deadline.cancel_fd;
}

static enum status
run_once(struct operation *op, const char *const argv[], const char *const environment[],
         const char **ret_need)
{
    OCF_CLEANUP(child_done) struct child c = {{-1, -1}, {-1, -1}, -1, -1, -1};
    OCF_BUF struct buf words = BUF_INIT(POOL_TEXT_MAX);
    int result = 0;

    c.input = open("/dev/null", O_RDONLY | O_CLOEXEC);
    c.words = memfd_create("words", MFD_CLOEXEC);
    if (c.input >= 0 && c.words >= 0 && access(argv[0], X_OK) == 0 &&
        pipe2(c.output, O_CLOEXEC) == 0 && pipe2(c.errors, O_CLOEXEC) == 0) {
        c.pid = fork();
    }
    if (c.pid == 0) {
        execute(&c, argv, environment);
    }
    base_close_p(&c.output[1]);
    base_close_p(&c.errors[1]);
    bool is_interrupted = c.pid > 0 && !attend(op, &c);

    if (c.pid < 0 || TEMP_FAILURE_RETRY(waitpid(c.pid, &result, 0)) < 0 ||
        lseek(c.words, 0, SEEK_SET) < 0 || buf_read(&words, c.words) < 0) {
        return GIVE_UP(op, "cannot run %s: %s", "%s を実行できません: %s", argv[0],
                       strerror(errno));
    }
    for (const char **word = pool_split(buf_str(&words), "\n"); *word != nullptr; word++) {
        if (strcmp(*word, "changed") == 0) {
            op->has_changed = true;
        } else {
            *ret_need = *word;
        }
    }
    if (is_interrupted || WIFSIGNALED(result)) {
        return GIVE_UP(op, "interrupted; run the command again",
                       "中断されました。もう一度実行してください");
    }
    if (result != 0) { /* the program has said why */
        return op->has_changed ? STATUS_CRITICAL : STATUS_WARNING;
    }
    return STATUS_OK;
}

/* --- what a program needs --- */

static enum status
provide(struct operation *op, const char *service, const char *need)
{
    const struct lease_constraint ban = {
        .resource = "db-clone", .node = op->own, .score = "-INFINITY"};
    struct err e = {};

    if (text_begins_with(need, "consent")) {
        return operation_ask_consent(op);
    }
    if (strcmp(need, "turn") == 0) {
        STEP(operation_look(op));
        return operation_take_turn(op, service);
    }
    if (strcmp(need, "ban") == 0) {
        op->has_changed = true;
        return operation_expect(op, lease_constrain(&op->lease, op->o.cib, &ban, 1, &e), &e);
    }
    if (strcmp(need, "start") == 0) {
        return operation_expect(op, lease_release(&op->lease, &e), &e);
    }
    return GIVE_UP(op, "the package was upgraded meanwhile; run the command again",
                   "実行中にパッケージが更新されました。もう一度実行してください");
}

/* The operator's PGHOST or PGPORT would lead the program to another database. */
static const char **
environment_for(enum language language, const char *service, const char *granted)
{
    const char **list = nullptr;
    size_t n = 0;

    for (char **each = environ; *each != nullptr; each++) {
        if (!text_begins_with(*each, "PG") && !text_begins_with(*each, "OCF_AWS_SERVICE=") &&
            !text_begins_with(*each, "OCF_AWS_GRANTED=") &&
            !text_begins_with(*each, "OCF_AWS_LANGUAGE=")) {
            ARRAY_PUSH(&list, &n, &(const char *){*each});
        }
    }
    ARRAY_PUSH(&list, &n, &(const char *){pool_format("OCF_AWS_SERVICE=%s", service)});
    ARRAY_PUSH(&list, &n, &(const char *){pool_format("OCF_AWS_GRANTED=%s", granted)});
    ARRAY_PUSH(
        &list, &n,
        &(const char *){language == LANGUAGE_JA ? "OCF_AWS_LANGUAGE=ja" : "OCF_AWS_LANGUAGE=en"});
    ARRAY_PUSH(&list, &n, &(const char *){nullptr});
    return pool_keep(list);
}

enum status
data_program_run(struct operation *op, const char *service, const char *const argv[])
{
    const char *granted = "";

    for (;;) {
        const char *need = nullptr;

        STEP(run_once(op, argv, environment_for(op->t->language, service, granted), &need));
        if (need == nullptr) {
            return STATUS_OK;
        }
        STEP(provide(op, service, need));
        granted = pool_add_word(granted, need);
    }
}
