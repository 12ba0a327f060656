/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Run one command, and stay with its processes until all have ended. See keeper.h. */
#include "keeper.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <syslog.h>

constexpr int CANNOT_RUN = 126; /* the exit code of a shell for a command that it cannot execute */
constexpr int SYSLOG_LINE_MAX = 2048; /* a longer line is split */
/* Enough to empty a pipe; a daemon that never pauses cannot hold us. */
constexpr int READS_MAX = 16;

struct output {
    int fd;
    bool is_logged;
    char line[SYSLOG_LINE_MAX];
    size_t len;
    struct keeper_report *report;
};

/* --- the command ------------------------------------------------------------------------------ */

static bool
become_user(const char *name)
{
    const struct passwd *user = name == nullptr ? nullptr : getpwnam(name);

    if (user == nullptr || setenv("HOME", user->pw_dir, 1) < 0 ||
        setenv("SHELL", user->pw_shell, 1) < 0) {
        return false;
    }
    return user->pw_uid == geteuid() || (initgroups(name, user->pw_gid) == 0 &&
                                         setgid(user->pw_gid) == 0 && setuid(user->pw_uid) == 0);
}

/* Turn the forked child into the shell. */
[[noreturn]] static void
exec_command(int output_fd)
{
    int null_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
    sigset_t none;

    for (int number = 1; number < NSIG; number++) {
        (void)signal(number, SIG_DFL);
    }
    (void)sigemptyset(&none);
    (void)sigprocmask(SIG_SETMASK, &none, nullptr);
    (void)umask(S_IWGRP | S_IWOTH);
    (void)unsetenv(KEEPER_SYSLOG);
    if (null_fd >= 0 && dup2(null_fd, STDIN_FILENO) >= 0 && dup2(output_fd, STDOUT_FILENO) >= 0 &&
        dup2(output_fd, STDERR_FILENO) >= 0 && setsid() >= 0 && become_user(getenv("USER"))) {
        /* With the command as an argument, `pgrep -f NAME` would find its own shell. */
        (void)execl("/bin/sh", "sh", "-c", "eval \"unset " KEEPER_COMMAND "; $" KEEPER_COMMAND "\"",
                    nullptr);
    }
    (void)dprintf(output_fd, "cannot run the shell: %s\n", strerror(errno));
    _exit(CANNOT_RUN);
}

/* --- its output ------------------------------------------------------------------------------- */

/* Put the current line, which may be incomplete, into the report. Returns false if it is blank. */
static bool
report_line(struct output *o)
{
    const char *text = nullptr;

    o->line[o->len] = '\0';
    text = o->line + strspn(o->line, " \t");
    if (*text != '\0') {
        (void)snprintf(o->report->last_line, KEEPER_LINE_MAX, "%.*s", KEEPER_LINE_MAX - 1, text);
    }
    return *text != '\0';
}

static void
end_line(struct output *o)
{
    if (report_line(o) && o->is_logged) {
        syslog(LOG_INFO, "%s", o->line);
    }
    o->len = 0;
}

static void
read_output(struct output *o)
{
    char part[65536];
    ssize_t n = 0;

    for (int reads = 0; reads < READS_MAX && (n = read(o->fd, part, sizeof(part))) > 0; reads++) {
        for (ssize_t i = 0; i < n; i++) {
            bool is_end = part[i] == '\n' || part[i] == '\r' || part[i] == '\0';

            if (is_end || o->len == sizeof(o->line) - 1) {
                end_line(o);
            }
            if (!is_end) {
                o->line[o->len++] = part[i];
            }
        }
        (void)report_line(o);
    }
}

/* --- its processes ---------------------------------------------------------------------------- */

/* Scripts end their own helpers with SIGTERM, SIGHUP or SIGPIPE, so these are no failures. */
static bool
is_failure(int status)
{
    if (WIFEXITED(status)) {
        return WEXITSTATUS(status) != 0;
    }
    return WTERMSIG(status) != SIGTERM && WTERMSIG(status) != SIGHUP && WTERMSIG(status) != SIGPIPE;
}

/* Collect ended children and their output. Returns whether a child is left. */
static bool
collect(pid_t command, struct output *o, bool *has_failure)
{
    struct keeper_report *report = o->report;
    bool ends_now = false;
    int status = 0;
    pid_t pid = 0;

    while ((pid = waitpid(-1, &status, WNOHANG | __WALL)) > 0) {
        if (pid == command && !report->has_ended) {
            report->status = status;
            ends_now = true;
        } else if (is_failure(status)) {
            *has_failure = true;
        }
    }
    read_output(o);
    if (ends_now) {
        report->has_left_processes = pid == 0;
        report->has_ended = true;
    }
    return pid == 0;
}

static void
keep(pid_t command, int signal_fd, struct output *o)
{
    bool has_failure = false;

    while (collect(command, o, &has_failure)) {
        struct pollfd fds[] = {{.fd = o->fd, .events = POLLIN},
                               {.fd = signal_fd, .events = POLLIN}};
        struct signalfd_siginfo ignored;

        (void)poll(fds, ARRAY_LEN(fds), -1);
        (void)!read(signal_fd, &ignored, sizeof(ignored));
    }
    o->report->has_lost_daemon = has_failure;
    end_line(o);
}

int
keeper_main(void)
{
    const char *tag = getenv(KEEPER_SYSLOG);
    struct output o = {.is_logged = tag != nullptr};
    OCF_CLOSE int signal_fd = -1;
    int pipe_fds[2] = {-1, -1};
    sigset_t all;
    pid_t command = -1;

    /* Only SIGKILL ends a keeper early. Its own session keeps it out of the agent's timeout. */
    (void)sigfillset(&all);
    (void)sigprocmask(SIG_SETMASK, &all, nullptr);
    (void)signal(SIGCHLD, SIG_DFL);
    (void)setsid();
    (void)prctl(PR_SET_NAME, KEEPER_NAME);
    (void)syscall(SYS_close_range, STDERR_FILENO + 1U, ~0U, 0);
    signal_fd = signalfd(-1, &all, SFD_CLOEXEC | SFD_NONBLOCK);
    o.report =
        mmap(nullptr, sizeof(*o.report), PROT_READ | PROT_WRITE, MAP_SHARED, STDIN_FILENO, 0);
    /* The mode of the pipe lets a script of another user open /dev/stderr. */
    if (signal_fd < 0 || o.report == MAP_FAILED || chdir("/") < 0 ||
        prctl(PR_SET_CHILD_SUBREAPER, 1) < 0 || pipe2(pipe_fds, O_CLOEXEC) < 0 ||
        fchmod(pipe_fds[1], S_IRUSR | S_IWUSR | S_IWGRP | S_IWOTH) < 0 ||
        fcntl(pipe_fds[0], F_SETFL, O_NONBLOCK) < 0) {
        return EXIT_FAILURE;
    }
    command = fork();
    if (command == 0) {
        exec_command(pipe_fds[1]);
    }
    if (command < 0) {
        return EXIT_FAILURE;
    }
    /* The end for writing stays open, so that poll() never reports a hang-up. */
    o.fd = pipe_fds[0];
    openlog(tag, 0, LOG_DAEMON);
    keep(command, signal_fd, &o);
    return EXIT_SUCCESS;
}
