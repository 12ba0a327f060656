/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Start the listener so that it survives the agent, find it again in later actions, and end it.
 *
 * 1. The start action forks, and the child executes the agent's program again in a new session.
 * 2. The child itself calls listen() on the control socket. The name of this socket is derived from
 *    the resource name, and is in the abstract namespace. The kernel refuses to bind a second
 *    socket to the same name, and nobody can remove the name while the listener runs.
 * 3. A later action connects to the control socket, and gets the listener's pid from SO_PEERCRED.
 * 4. If the connection fails, the action searches /proc before it concludes that no listener runs.
 *    This is necessary in two cases. First, other users can fill the backlog of the socket. Second,
 *    the listener of an early release has a socket file instead of an abstract socket, and that
 *    file may have been removed.
 *
 * The listener keeps running when the package is upgraded, and the new agent must still find it. So
 * never change the listener's user or first two arguments, nor the control socket's name,
 * descriptor number or mode.
 */
#include "listener.h"

#include "base/parse.h"
#include "base/sha256.h"
#include "control.h"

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

constexpr int GRACE_MS = 2000; /* time between SIGTERM and SIGKILL */
#define SOCKET_PREFIX "@ocf-aws/"
#define CONTROL_LINK  "fd/4" /* path of LISTENER_FD_CONTROL below /proc/PID */

/* Write the name of the resource's control socket. The name ends with a SHA-256 hash. */
static int
name_socket(const char *instance, char ret[CONTROL_NAME_MAX], struct err *e)
{
    char key[256];
    char hash[SHA256_HEX_SIZE];

    (void)snprintf(key, sizeof(key), "listener nlb-health-probe %s", instance);
    if (sha256_hex(key, strlen(key), hash) < 0) {
        return err_set(e, ERR_SYSTEM, "cannot compute SHA-256");
    }
    (void)snprintf(ret, CONTROL_NAME_MAX, SOCKET_PREFIX "%s", hash);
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
 * Renumber the descriptors so that fds[i] becomes descriptor i, and close all other descriptors.
 * Each fds[i] is first duplicated to a number >= n, so that dup2() cannot overwrite a descriptor
 * that is still needed.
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

/* Turn the forked child into the listener. Only async-signal-safe functions may be called here. */
static void
exec_listener(const char *instance, const char *path, int *fds, int n_fds, pid_t agent)
{
    static char *const no_environment[] = {nullptr};
    sigset_t none;

    /*
     * Later actions can find this process only after it has called listen() on the control socket.
     * Until then, make the kernel kill this process if the agent dies. Otherwise we could leave
     * behind a listener that no stop action can find.
     */
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 || getppid() != agent ||
        listen(fds[LISTENER_FD_CONTROL], SOMAXCONN) < 0 || prctl(PR_SET_PDEATHSIG, 0) < 0) {
        _exit(126);
    }
    (void)sigemptyset(&none);
    if (setsid() < 0 || chdir("/") < 0 || sigprocmask(SIG_SETMASK, &none, nullptr) < 0 ||
        !place_fds(fds, n_fds)) {
        _exit(126);
    }
    /* Execute /proc/self/exe, because an upgrade may have replaced the program's file. */
    (void)execle("/proc/self/exe", LISTENER_NAME, instance, path, nullptr, no_environment);
    _exit(127);
}

int
listener_spawn(const char *instance, const char *path, const int *port_fds, size_t n_ports,
               struct listener_process *ret, struct err *e)
{
    OCF_CLOSE int null_fd = open("/dev/null", O_RDWR | O_CLOEXEC);
    OCF_CLOSE int control_fd = -1;
    int fds[LISTENER_FD_PORTS + LISTENER_PORTS_MAX] = {null_fd, null_fd, null_fd, null_fd};
    char name[CONTROL_NAME_MAX];
    pid_t agent = getpid();
    pid_t pid = -1;

    assert(n_ports <= LISTENER_PORTS_MAX);
    TRY(name_socket(instance, name, e));
    TRY(control_bind(name, &control_fd, e));
    fds[LISTENER_FD_CONTROL] = control_fd;
    memcpy(&fds[LISTENER_FD_PORTS], port_fds, n_ports * sizeof(*port_fds));
    pid = fork();
    if (pid == 0) {
        exec_listener(instance, path == nullptr ? "" : path, fds, LISTENER_FD_PORTS + (int)n_ports,
                      agent);
    }
    if (pid < 0) {
        return err_set(e, ERR_SYSTEM, "cannot fork: %s", strerror(errno));
    }
    /* The pid still refers to the child, because the agent has not yet waited for the child. */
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
     * After opening the pidfd, check that the connection is still open. That proves that the
     * listener still runs, so its pid cannot have been reused by another process.
     */
    return closed.fd >= 0 && open_process(control_peer(closed.fd).pid, ret) &&
           poll(&closed, 1, 0) == 0;
}

/*
 * Check whether the process with the /proc directory `dir_fd` has a control socket that belongs to
 * the agent's user. Other users cannot forge such a socket. Returns 1 for yes, 0 for no, or -1 with
 * errno set.
 *
 * In a container the agent may lack CAP_SYS_PTRACE, which is needed to inspect the descriptors of
 * another process. The function then returns 1.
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
 * If /proc/`name` is one of this resource's listeners, open a pidfd for it and return 1. Otherwise
 * return 0, or -1 with errno set.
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
     * Skip entries that are not pids. In a container, such an entry may be a broken FUSE mount, and
     * the error from opening it would make a stop fail.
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
     * network namespace. Each namespace has its own inode for /proc/PID/net/unix, and reading that
     * inode does not need CAP_SYS_PTRACE.
     *
     * Open the pidfd first. If fstatat() succeeds afterwards, the process is still running, so the
     * pidfd cannot refer to another process that has reused the pid.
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
    const struct dirent *entry = nullptr;
    int found = 0;

    if (proc == nullptr) {
        return err_set(e, ERR_SYSTEM, "cannot read /proc: %s", strerror(errno));
    }
    while (found == 0 && (entry = readdir(proc)) != nullptr) {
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
    char name[CONTROL_NAME_MAX];
    char file[CONTROL_NAME_MAX];
    int found = 0;

    listener_process_done(ret);
    TRY(name_socket(instance, name, e));
    if (find_by_socket(name, ret)) {
        return 1;
    }
    found = find_in_proc(instance, ret, e);
    if (found > 0) {
        /*
         * Early releases use a socket file in the state directory, named after the same hash. Reach
         * it through /proc, because the real path may be too long for a socket address.
         */
        (void)snprintf(file, sizeof(file), "/proc/self/fd/%d/%.64s.sock", state_dir_fd,
                       name + strlen(SOCKET_PREFIX));
        ret->control_fd = control_connect(file);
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
        if (syscall(SYS_pidfd_send_signal, p->pidfd, signals[i], nullptr, 0) < 0 &&
            errno != ESRCH) {
            return err_set(e, ERR_SYSTEM, "cannot send signal %d to process %d: %s", signals[i],
                           (int)p->pid, strerror(errno));
        }
        rc = deadline_poll(signals[i] == SIGKILL ? d : deadline_cap(d, GRACE_MS), p->pidfd, POLLIN);
    }
    return rc < 0 ? err_set(e, (enum err_code) - rc, "process %d does not exit", (int)p->pid) : 0;
}
