/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Start the listener so that it survives the agent, find it again in later actions, and end it.
 *
 * 1. A start forks, and executes the agent's program again in a new session.
 * 2. The child process itself calls listen() on the control socket. The name of this socket is
 *    derived from the resource name, and is in the abstract namespace. The kernel refuses to bind a
 *    second socket to the same name, and nobody can remove the name while the listener runs.
 * 3. A later action connects to the name, and the kernel tells it the pid of the listener.
 * 4. If the connection fails, the action searches /proc before it concludes that no listener runs.
 *    The connection can fail although a listener runs, for two reasons. Other users can fill the
 *    backlog of the socket. And a listener that an early release started has no abstract socket:
 *    its socket is a file in the state directory, which may have been removed.
 *
 * An upgrade leaves the listener running. So never change the name of the socket, the first two
 * arguments of the process, its user, or the descriptor and the mode of its control socket.
 */
#include "listener_process.h"

#include "base/parse.h"
#include "base/sha256.h"
#include "control.h"
#include "listener.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#define GRACE_MS     2000 /* time between SIGTERM and SIGKILL */
#define FDS_MAX      (LISTENER_FD_PORTS + LISTENER_PORTS_MAX)
#define CONTROL_LINK "fd/4" /* LISTENER_FD_CONTROL in /proc/PID */

struct socket_names {
    char abstract[CONTROL_NAME_MAX];
    char file[CONTROL_NAME_MAX]; /* socket file that early releases use */
};

static int
name_sockets(const char *instance, int state_dir_fd, struct socket_names *ret, struct err *e)
{
    char key[256];
    char hash[SHA256_HEX_SIZE];

    (void)snprintf(key, sizeof(key), "listener nlb-health-probe %s", instance);
    if (sha256_hex(key, strlen(key), hash) < 0) {
        return err_set(e, ERR_SYSTEM, "cannot compute SHA-256");
    }
    (void)snprintf(ret->abstract, sizeof(ret->abstract), "@ocf-aws/%s", hash);
    /* The path of the state directory may be too long for a socket address. */
    (void)snprintf(ret->file, sizeof(ret->file), "/proc/self/fd/%d/%s.sock", state_dir_fd, hash);
    return 0;
}

/*
 * Open a pidfd for a process. On failure, return false and set errno. syscall() is used because
 * glibc has pidfd_open() only since version 2.36.
 */
static bool
open_process(pid_t pid, struct listener_process *ret)
{
    ret->pid = pid;
    ret->pidfd = (int)syscall(SYS_pidfd_open, pid, 0);
    return ret->pidfd >= 0;
}

void
listener_process_done(struct listener_process *p)
{
    base_close_p(&p->pidfd);
    base_close_p(&p->control_fd);
    *p = LISTENER_PROCESS_INIT;
}

/* --- start ------------------------------------------------------------------------------------ */

/*
 * Listen on the control socket, so that later actions can find this process. If the agent is killed
 * before listen() is done, this process must end too, because no stop action could find it.
 */
static bool
listen_or_end(int control_fd, pid_t agent)
{
    return prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == agent &&
           listen(control_fd, SOMAXCONN) == 0 && prctl(PR_SET_PDEATHSIG, 0) == 0;
}

/*
 * Make fds[i] the descriptor i, and close all others. First copy all descriptors to higher numbers,
 * so that none is overwritten.
 */
static bool
place_fds(int *fds, int n)
{
    for (int i = 0; i < n; i++) {
        fds[i] = fcntl(fds[i], F_DUPFD_CLOEXEC, n);
    }
    for (int i = 0; i < n; i++) {
        if (fds[i] < 0 || dup2(fds[i], i) < 0) {
            return false;
        }
    }
    return syscall(SYS_close_range, (unsigned)n, ~0U, 0) == 0;
}

/* Run in the child process, where only async-signal-safe functions are allowed. */
static void
exec_listener(const char *instance, const char *path, int *fds, int n_fds, pid_t agent)
{
    static char *const no_environment[] = {NULL};
    sigset_t none;

    (void)sigemptyset(&none);
    if (!listen_or_end(fds[LISTENER_FD_CONTROL], agent) || setsid() < 0 || chdir("/") < 0 ||
        sigprocmask(SIG_SETMASK, &none, NULL) < 0 || !place_fds(fds, n_fds)) {
        _exit(126);
    }
    /* Execute /proc/self/exe, because an upgrade may have replaced the program's file. */
    (void)execle("/proc/self/exe", LISTENER_NAME, instance, path, NULL, no_environment);
    _exit(127);
}

int
listener_spawn(const char *instance, const char *path, const int *port_fds, size_t n_ports,
               struct listener_process *ret, struct err *e)
{
    OCF_CLOSE int null_fd = open("/dev/null", O_RDWR | O_CLOEXEC);
    OCF_CLOSE int control_fd = -1;
    int fds[FDS_MAX] = {null_fd, null_fd, null_fd, null_fd};
    struct socket_names names;
    pid_t agent = getpid();
    pid_t pid = -1;

    assert(n_ports <= LISTENER_PORTS_MAX);
    TRY(name_sockets(instance, -1, &names, e));
    TRY(control_bind(names.abstract, &control_fd, e));
    fds[LISTENER_FD_CONTROL] = control_fd;
    memcpy(&fds[LISTENER_FD_PORTS], port_fds, n_ports * sizeof(*port_fds));
    pid = fork();
    if (pid == 0) {
        exec_listener(instance, path == NULL ? "" : path, fds, LISTENER_FD_PORTS + (int)n_ports,
                      agent);
    }
    if (pid < 0) {
        return err_set(e, ERR_SYSTEM, "cannot fork: %s", strerror(errno));
    }
    /* The pid of a child process is not reused before its parent has waited for it. */
    if (!open_process(pid, ret)) {
        (void)err_set(e, ERR_SYSTEM, "cannot open a pidfd: %s", strerror(errno));
        (void)kill(pid, SIGKILL);
        return -ERR_SYSTEM;
    }
    return 0;
}

/* --- find ------------------------------------------------------------------------------------- */

static bool
find_by_socket(const char *name, struct listener_process *ret)
{
    struct pollfd closed = {.fd = control_connect(name), .events = POLLIN};

    ret->control_fd = closed.fd;
    /*
     * Check that the connection is still open after the pidfd was opened. That proves that the
     * listener still runs, so its pid cannot have been reused by another process.
     */
    return closed.fd >= 0 && open_process(control_peer(closed.fd).pid, ret) &&
           poll(&closed, 1, 0) == 0;
}

/*
 * Check that a process has a control socket that the agent's user owns. No other user can create
 * such a socket. `dir_fd` is the directory /proc/PID of the process. Without CAP_SYS_PTRACE, as in
 * a container, the agent cannot inspect the descriptor, and assumes that it is a control socket.
 * Returns 1 for yes, 0 for no, or -1 with errno set.
 */
static int
has_control_socket(int dir_fd)
{
    char link[sizeof("socket:")] = "";
    struct stat st;

    if (readlinkat(dir_fd, CONTROL_LINK, link, sizeof(link) - 1) < 0 ||
        fstatat(dir_fd, CONTROL_LINK, &st, 0) < 0) {
        return errno == EACCES ? 1 : -1;
    }
    return strcmp(link, "socket:") == 0 && st.st_uid == geteuid() &&
           (st.st_mode & ACCESSPERMS) == CONTROL_MODE;
}

/*
 * If the entry `name` of /proc is a listener of the resource, open a pidfd for it and return 1.
 * Otherwise return 0, or -1 with errno set.
 */
static int
open_if_listener(int proc_fd, const char *name, const char *instance, struct listener_process *ret)
{
    OCF_CLOSE int dir_fd = -1;
    OCF_CLOSE int fd = -1;
    char arguments[1024] = "";
    uint64_t pid = 0;
    struct stat own_net;
    struct stat st;

    /*
     * Skip entries that are not pids. In a container, they may be broken FUSE mounts, and an error
     * from opening them would make a stop fail.
     */
    if (!parse_number(name, &pid)) {
        return 0;
    }
    dir_fd = openat(proc_fd, name, O_PATH | O_CLOEXEC);
    if (dir_fd < 0 || fstat(dir_fd, &st) < 0) {
        return -1;
    }
    if (st.st_uid != listener_user()) {
        return 0;
    }
    fd = openat(dir_fd, "cmdline", O_RDONLY | O_CLOEXEC);
    if (fd < 0 || read(fd, arguments, sizeof(arguments) - 1) < 0) {
        return -1;
    }
    if (strcmp(arguments, LISTENER_NAME) != 0 ||
        strcmp(arguments + sizeof(LISTENER_NAME), instance) != 0) {
        return 0;
    }
    /*
     * A container may run a resource with the same name, so accept only a process in the agent's
     * network namespace. Compare the inodes of net/unix: each namespace has its own, and no
     * CAP_SYS_PTRACE is needed. If net/unix still exists after the pidfd was opened, the process
     * still runs, so its pid cannot have been reused by another process.
     */
    listener_process_done(ret);
    if (!open_process((pid_t)pid, ret) || fstatat(dir_fd, "net/unix", &st, 0) < 0 ||
        fstatat(proc_fd, "self/net/unix", &own_net, 0) < 0) {
        return -1;
    }
    return st.st_ino == own_net.st_ino ? has_control_socket(dir_fd) : 0;
}

static int
find_in_proc(const char *instance, struct listener_process *ret, struct err *e)
{
    DIR *proc = opendir("/proc");
    const struct dirent *entry = NULL;
    int found = 0;

    if (proc == NULL) {
        return err_set(e, ERR_SYSTEM, "cannot read /proc: %s", strerror(errno));
    }
    while (found == 0 && (entry = readdir(proc)) != NULL) {
        found = open_if_listener(dirfd(proc), entry->d_name, instance, ret);
        if (found < 0 && (errno == ENOENT || errno == ESRCH || errno == EACCES || errno == EPERM)) {
            found = 0; /* the process has just ended, or it is hidden from the agent */
        } else if (found < 0) {
            found = err_set(e, ERR_SYSTEM, "cannot check whether process %s is the listener: %s",
                            entry->d_name, strerror(errno));
        }
    }
    (void)closedir(proc);
    return found;
}

int
listener_find(const char *instance, int state_dir_fd, struct listener_process *ret, struct err *e)
{
    struct socket_names names;
    int found = 0;

    listener_process_done(ret);
    TRY(name_sockets(instance, state_dir_fd, &names, e));
    if (find_by_socket(names.abstract, ret)) {
        return 1;
    }
    found = find_in_proc(instance, ret, e);
    if (found > 0) {
        ret->control_fd = control_connect(names.file);
    }
    return found;
}

/* --- end -------------------------------------------------------------------------------------- */

int
listener_end(const struct listener_process *p, struct deadline d, struct err *e)
{
    static const int signals[] = {SIGTERM, SIGKILL};
    int rc = -ERR_TIMEOUT;

    for (size_t i = 0; i < ARRAY_LEN(signals) && rc == -ERR_TIMEOUT; i++) {
        if (syscall(SYS_pidfd_send_signal, p->pidfd, signals[i], NULL, 0) < 0 && errno != ESRCH) {
            return err_set(e, ERR_SYSTEM, "cannot send signal %d to process %d: %s", signals[i],
                           (int)p->pid, strerror(errno));
        }
        rc = deadline_poll(signals[i] == SIGKILL ? d : deadline_cap(d, GRACE_MS), p->pidfd, POLLIN);
    }
    return rc < 0 ? err_set(e, (enum err_code) - rc, "process %d does not exit", (int)p->pid) : 0;
}
