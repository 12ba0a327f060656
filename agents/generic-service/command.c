/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Run a shell command line of the user below a keeper, and describe its result. */
#include "command.h"

#include "base/buffer.h"
#include "base/log.h"
#include "base/message.h"
#include "base/text.h"
#include "processes.h"

#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/wait.h>

constexpr int POLL_MS = 10;
constexpr int VARIABLES_MAX = 16;
#define SYSTEM_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

struct environment {
    char *variables[VARIABLES_MAX]; /* null-terminated */
    size_t n;
};

int
command_check_user(const char *user, struct err *e)
{
    if (getpwnam(user) == nullptr) {
        return err_set(e, ERR_PARAM_LOCAL, "user=\"%s\": allowed is a user of this node", user);
    }
    return 0;
}

static void
add_variable(struct environment *env, const char *name, const char *value)
{
    if (value != nullptr && asprintf(&env->variables[env->n++], "%s=%s", name, value) < 0) {
        no_memory();
    }
}

/* Pacemaker's environment is not passed on, because it may have credentials for AWS. */
static void
environment_init(struct environment *env, const struct command *c)
{
    env->variables[env->n++] = processes_mark(c->resource, c->name);
    add_variable(env, KEEPER_COMMAND, c->line);
    add_variable(env, KEEPER_SYSLOG, c->is_logged ? c->resource : nullptr);
    add_variable(env, "OCF_RESOURCE_INSTANCE", c->resource);
    add_variable(env, "PATH", SYSTEM_PATH);
    add_variable(env, "USER", c->user);
    add_variable(env, "LOGNAME", c->user);
    add_variable(env, "LANG", getenv("LANG"));
}

static void
environment_done(struct environment *env)
{
    for (size_t i = 0; i < env->n; i++) {
        free(env->variables[i]);
    }
}

/* Returns 0 or an errno. */
static int
spawn_keeper(struct command *c, pid_t *ret)
{
    static char name[] = KEEPER_NAME;
    char *const argv[] = {name, nullptr};
    OCF_CLEANUP(environment_done) struct environment env = {};
    OCF_CLOSE int report_fd = memfd_create("report", MFD_CLOEXEC);
    posix_spawn_file_actions_t files;
    void *report = nullptr;
    int error = 0;

    if (report_fd < 0 || ftruncate(report_fd, sizeof(*c->report)) < 0) {
        return errno;
    }
    report = mmap(nullptr, sizeof(*c->report), PROT_READ, MAP_SHARED, report_fd, 0);
    if (report == MAP_FAILED) {
        return errno;
    }
    c->report = report;
    environment_init(&env, c);
    if (posix_spawn_file_actions_init(&files) != 0 ||
        posix_spawn_file_actions_adddup2(&files, report_fd, STDIN_FILENO) != 0 ||
        posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, "/dev/null", O_WRONLY, 0) != 0 ||
        posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO) != 0) {
        no_memory();
    }
    /* An upgrade may have replaced the program's file. */
    error = posix_spawn(ret, "/proc/self/exe", &files, nullptr, argv, env.variables);
    (void)posix_spawn_file_actions_destroy(&files);
    return error;
}

/* Returns 0 when the command has ended, -ERR_SYSTEM if its keeper has died, or why time is up. */
static int
wait_for_end(const struct command *c, pid_t keeper, struct deadline d)
{
    while (!c->report->has_ended && waitpid(keeper, nullptr, WNOHANG) == 0) {
        TRY(deadline_sleep(d, POLL_MS));
    }
    return c->report->has_ended ? 0 : -ERR_SYSTEM;
}

void
command_add_last_line(const struct command *c, struct err *e)
{
    const struct err cause = *e;
    char line[KEEPER_LINE_MAX] = "";

    if (c->report != nullptr && c->report->last_line[0] != '\0') {
        memcpy(line, c->report->last_line, sizeof(line) - 1);
        (void)err_set(e, (enum err_code) - cause.code, "%s" MESSAGE_OUTPUT_MARK "%s", cause.text,
                      text_trim(line));
    }
}

int
command_run(struct command *c, struct deadline d, struct err *e)
{
    pid_t keeper = 0;
    int rc = 0;

    TRY(command_check_user(c->user, e));
    rc = spawn_keeper(c, &keeper);
    if (rc != 0 || c->report == nullptr) {
        return err_set(e, ERR_SYSTEM, "cannot run the %s command: %s", c->name, strerror(rc));
    }
    rc = wait_for_end(c, keeper, d);
    if (rc == -ERR_CANCELLED) {
        return err_of(e, rc);
    }
    if (rc == -ERR_SYSTEM) {
        return err_set(e, ERR_SYSTEM, "cannot run the %s command: its keeper has ended", c->name);
    }
    if (rc < 0) {
        (void)err_set(e, ERR_DEADLINE, "%s command does not exit in time", c->name);
    } else if (!WIFEXITED(c->report->status)) {
        (void)err_set(e, ERR_SERVICE, "%s command got signal %d", c->name,
                      WTERMSIG(c->report->status));
    } else if (WEXITSTATUS(c->report->status) != 0) {
        (void)err_set(e, ERR_SERVICE, "%s exited with %d", c->name, WEXITSTATUS(c->report->status));
    } else {
        return 0;
    }
    command_add_last_line(c, e);
    return e->code;
}

void
command_kill(const struct command *c, struct deadline d)
{
    OCF_FREE char *mark = processes_mark(c->resource, c->name);
    struct err e = {};

    if (c->report != nullptr && (!c->report->has_ended || c->report->has_left_processes) &&
        processes_end(mark, SIGKILL, d, &e) < 0) {
        log_warning("%s command: %s", c->name, e.text);
    }
}

void
command_done(struct command *c)
{
    if (c->report != nullptr) {
        (void)munmap(OCF_STEAL(c->report), sizeof(*c->report));
    }
}
