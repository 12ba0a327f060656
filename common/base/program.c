/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Run another program within the time that is left, and collect its output. */
#include "base/program.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>

#define POLL_MS 10 /* pause between two checks whether the program has ended */

/* Start a program. `output_fd` becomes its stdout and stderr; -1: /dev/null. */
static int
spawn(char *const argv[], char *const environment[], int output_fd, pid_t *ret)
{
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    sigset_t none;
    sigset_t pipe_signal;
    int rc = 0;

    /* An agent blocks signals and ignores SIGPIPE. The program must not inherit that. */
    (void)sigemptyset(&none);
    (void)sigemptyset(&pipe_signal);
    (void)sigaddset(&pipe_signal, SIGPIPE);
    (void)posix_spawn_file_actions_init(&files);
    (void)posix_spawnattr_init(&attributes);
    (void)posix_spawnattr_setsigmask(&attributes, &none);
    (void)posix_spawnattr_setsigdefault(&attributes, &pipe_signal);
    (void)posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
    rc = posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    for (int fd = STDOUT_FILENO; fd <= STDERR_FILENO && rc == 0; fd++) {
        rc = output_fd < 0 ? posix_spawn_file_actions_addopen(&files, fd, "/dev/null", O_WRONLY, 0)
                           : posix_spawn_file_actions_adddup2(&files, output_fd, fd);
    }
    rc = rc != 0 ? rc
                 : posix_spawnp(ret, argv[0], &files, &attributes, argv,
                                environment == NULL ? environ : environment);
    (void)posix_spawnattr_destroy(&attributes);
    (void)posix_spawn_file_actions_destroy(&files);
    return rc;
}

/* Read the output until the program closes it. Output for which there is no room is dropped. */
static int
read_output(int fd, struct deadline d, struct buf *output)
{
    char part[4096];
    ssize_t n = 1;

    while (n > 0 || (n < 0 && errno == EINTR)) {
        int rc = deadline_poll(d, fd, POLLIN);

        if (rc < 0) {
            return rc;
        }
        n = read(fd, part, sizeof(part));
        if (n > 0) {
            buf_add(output, part, (size_t)n);
        }
    }
    return 0;
}

/* Wait for the end of a program, unless `rc` already is an error. After an error, kill it. */
static int
wait_for(pid_t pid, int rc, struct deadline d, int *ret_status)
{
    while (rc == 0 && waitpid(pid, ret_status, WNOHANG) == 0) {
        rc = deadline_sleep(d, POLL_MS);
    }
    if (rc < 0) {
        (void)kill(pid, SIGKILL);
        (void)waitpid(pid, ret_status, 0);
    }
    return rc;
}

int
program_run(char *const argv[], char *const environment[], struct deadline d, struct buf *output,
            struct err *e)
{
    int pipe_fds[2] = {-1, -1};
    pid_t pid = 0;
    int status = 0;
    int rc = 0;

    if (output != NULL && pipe2(pipe_fds, O_CLOEXEC) < 0) {
        return err_set(e, ERR_SYSTEM, "cannot run %s: %s", argv[0], strerror(errno));
    }
    rc = spawn(argv, environment, pipe_fds[1], &pid);
    if (output != NULL) {
        (void)close(pipe_fds[1]);
    }
    if (rc != 0) {
        rc = err_set(e, ERR_SYSTEM, "cannot run %s: %s", argv[0], strerror(rc));
    } else {
        rc = output == NULL ? 0 : read_output(pipe_fds[0], d, output);
        rc = wait_for(pid, rc, d, &status);
        if (rc == -ERR_CANCELLED) {
            (void)err_set(e, ERR_CANCELLED, "%s: ended by a signal", argv[0]);
        } else if (rc < 0) {
            rc = err_set(e, ERR_TIMEOUT, "%s does not end in time", argv[0]);
        } else if (!WIFEXITED(status)) {
            rc = err_set(e, ERR_SYSTEM, "%s was ended by signal %d", argv[0], WTERMSIG(status));
        } else {
            rc = WEXITSTATUS(status);
        }
    }
    if (output != NULL) {
        (void)close(pipe_fds[0]);
    }
    return rc;
}
