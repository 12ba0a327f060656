/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find the processes of a resource in /proc, and end them. Source: proc(5). */
#include "processes.h"

#include "base/array.h"
#include "base/buffer.h"
#include "base/log.h"
#include "base/parse.h"
#include "base/text.h"
#include "keeper.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/syscall.h>

constexpr int POLL_MS = 100;
constexpr int ENVIRONMENT_MAX = 1024 * 1024;

/* Numbers of fields in /proc/PID/stat. */
enum { FIELD_STATE = 3, FIELD_PARENT = 4, FIELD_THREADS = 20, FIELD_START = 22 };

void
process_list_done(struct process_list *list)
{
    free(list->items);
}

char *
processes_mark(const char *resource, const char *command)
{
    OCF_BUF struct buf mark = BUF_INIT(ENVIRONMENT_MAX);
    struct stat pid_namespace = {};

    /* A container on this node may run a resource with the same name. */
    (void)stat("/proc/self/ns/pid", &pid_namespace);
    buf_addf(&mark, "OCF_AWS_SERVICE=%llu/%s/", (unsigned long long)pid_namespace.st_ino, resource);
    if (command != nullptr) {
        buf_addf(&mark, "%s.%d/", command, (int)getpid());
    }
    return must_have(strdup(buf_str(&mark)));
}

char *
processes_mark_of_all(const char *resource, const char *command)
{
    char *mark = processes_mark(resource, command);

    *(char *)must_have(strrchr(mark, '.')) = '\0';
    return mark;
}

/* --- find ------------------------------------------------------------------------------------- */

static int
open_process(uint64_t pid)
{
    char path[32];

    (void)snprintf(path, sizeof(path), "/proc/%llu", (unsigned long long)pid);
    return open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

/* Returns false, with errno set, if the file cannot be read. A file may be cut short. */
static bool
read_file(int process_fd, const char *name, struct buf *ret)
{
    OCF_CLOSE int fd = openat(process_fd, name, O_RDONLY | O_CLOEXEC);

    return fd >= 0 && buf_read(ret, fd) != -ERR_SYSTEM;
}

/* Parse "PID (NAME) STATE PARENT ...". The name may contain blanks and parentheses. */
static bool
read_stat(int process_fd, struct process *ret)
{
    OCF_BUF struct buf text = BUF_INIT(4096);
    const char *fields[FIELD_START + 1] = {nullptr};
    const char *name = nullptr;
    char *rest = nullptr;

    if (!read_file(process_fd, "stat", &text)) {
        return false;
    }
    errno = ESRCH;
    name = strchr(buf_str(&text), '(');
    rest = name == nullptr ? nullptr : strrchr(text.data, ')');
    if (rest == nullptr) {
        return false;
    }
    (void)snprintf(ret->name, sizeof(ret->name), "%.*s", (int)(rest - name - 1), name + 1);
    for (size_t i = FIELD_STATE - 1; i <= FIELD_START; i++) {
        fields[i] = strsep(&rest, " ");
    }
    if (fields[FIELD_START] == nullptr) {
        return false;
    }
    /* The state is also Z if only the first of several threads has ended. */
    ret->is_zombie = fields[FIELD_STATE][0] == 'Z' && strcmp(fields[FIELD_THREADS], "1") == 0;
    return parse_number(fields[FIELD_PARENT], &ret->parent) &&
           parse_number(fields[FIELD_START], &ret->start_ticks);
}

/* The process has just ended, is a thread of the kernel, or is hidden from the agent. */
static bool
is_out_of_reach(int error)
{
    return error == ENOENT || error == ESRCH || error == EACCES || error == EPERM;
}

bool
process_is_container_client(const struct process *p)
{
    static const char *const names[] = {"docker", "docker-compose", "nerdctl",
                                        "podman", "podman-compose", "podman-remote"};

    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        if (strcmp(p->name, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

bool
process_has_ended(struct process *p)
{
    OCF_CLOSE int fd = open_process(p->pid);
    struct process now = {};

    if (fd < 0 || !read_stat(fd, &now)) {
        return errno == ENOENT || errno == ESRCH;
    }
    memcpy(p->name, now.name, sizeof(p->name));
    return now.is_zombie || now.start_ticks != p->start_ticks;
}

uint64_t
process_own_start(void)
{
    OCF_CLOSE int fd = open_process((uint64_t)getpid());
    struct process self = {};

    return fd >= 0 && read_stat(fd, &self) ? self.start_ticks : 0;
}

/* Each line is "NUMBER:CONTROLLERS:PATH". Source: cgroups(7). */
static bool
is_in_cgroup(int process_fd, const char *cgroup)
{
    OCF_BUF struct buf lines = BUF_INIT(ENVIRONMENT_MAX);
    size_t len = strlen(cgroup);

    if (len == 0 || !read_file(process_fd, "cgroup", &lines)) {
        return false;
    }
    for (const char *c = strchr(buf_str(&lines), ':'); c != nullptr; c = strchr(c + 1, ':')) {
        if (text_begins_with(c + 1, cgroup) && (c[len + 1] == '\n' || c[len + 1] == '/')) {
            return true;
        }
    }
    return false;
}

static bool
read_process(const char *mark, const char *cgroup, struct process *p)
{
    OCF_CLOSE int fd = open_process(p->pid);
    OCF_BUF struct buf environment = BUF_INIT_SECRET(ENVIRONMENT_MAX);

    if (fd < 0 || !read_stat(fd, p)) {
        return false;
    }
    p->is_member = cgroup != nullptr && is_in_cgroup(fd, cgroup);
    if (mark == nullptr) {
        return true;
    }
    if (!read_file(fd, "environ", &environment)) {
        return is_out_of_reach(errno);
    }
    for (size_t i = 0; i < environment.len; i += strlen(environment.data + i) + 1) {
        p->is_member = p->is_member || text_begins_with(environment.data + i, mark);
    }
    return true;
}

size_t
processes_gather(struct process_list *list)
{
    size_t n_members = 0;

    for (size_t parent = 0; parent <= n_members; parent++) {
        for (size_t i = n_members; i < list->n; i++) {
            const struct process p = list->items[i];
            /* The first round takes the marked processes, each later one a member's children. */
            const struct process *up = parent == 0 ? nullptr : &list->items[parent - 1];

            if (up == nullptr ? p.is_member
                              : p.parent == up->pid && p.start_ticks >= up->start_ticks) {
                list->items[i] = list->items[n_members];
                list->items[n_members] = p;
                list->items[n_members++].is_member = true;
            }
        }
    }
    return n_members;
}

int
processes_list(const char *mark, const char *cgroup, struct process_list *ret, struct err *e)
{
    DIR *proc = opendir("/proc");
    int error = proc == nullptr ? errno : 0;
    const struct dirent *entry = nullptr;

    while (proc != nullptr && error == 0 && (entry = readdir(proc)) != nullptr) {
        struct process p = {};

        if (!parse_number(entry->d_name, &p.pid) || p.pid == (uint64_t)getpid()) {
            continue;
        }
        if (!read_process(mark, cgroup, &p)) {
            error = is_out_of_reach(errno) ? 0 : errno;
        } else if (!p.is_zombie) {
            ARRAY_PUSH(&ret->items, &ret->n, &p);
        }
    }
    if (proc != nullptr) {
        (void)closedir(proc);
    }
    (void)processes_gather(ret);
    return error == 0 ? 0 : err_set(e, ERR_SYSTEM, "cannot read /proc: %s", strerror(error));
}

/* --- end -------------------------------------------------------------------------------------- */

/* The descriptor of /proc/PID never refers to a later process. Source: pidfd_send_signal(2). */
void
process_signal(const struct process *p, int signal_number)
{
    OCF_CLOSE int fd = open_process(p->pid);
    struct process now = {};

    if (fd >= 0 && read_stat(fd, &now) && now.start_ticks == p->start_ticks) {
        (void)syscall(SYS_pidfd_send_signal, fd, signal_number, nullptr, 0);
        (void)syscall(SYS_pidfd_send_signal, fd, SIGCONT, nullptr, 0);
    }
}

/*
 * Signal all processes except keepers, which end by themselves. Killing a keeper would lose its
 * descendants. Returns one of the other processes, or nullptr if there are only keepers.
 */
static const struct process *
signal_members(const struct process_list *list, int signal_number, bool is_logged)
{
    const struct process *one = nullptr;

    for (size_t i = 0; i < list->n; i++) {
        const struct process *p = &list->items[i];

        if (strcmp(p->name, KEEPER_NAME) == 0) {
            continue;
        }
        one = p;
        if (signal_number != 0 && is_logged) {
            log_info("sending %s to process %llu (%s)",
                     signal_number == SIGKILL ? "SIGKILL" : "SIGTERM", (unsigned long long)p->pid,
                     p->name);
        }
        if (signal_number != 0) {
            process_signal(p, signal_number);
        }
    }
    return one;
}

int
processes_end(const char *mark, int signal_number, struct deadline d, struct err *e)
{
    unsigned n_idle = 0; /* rounds in a row that have found only keepers */

    for (bool is_first = true;; is_first = false) {
        OCF_PROCESSES struct process_list list = {};
        const struct process *left = nullptr;
        int rc = 0;

        TRY(processes_list(mark, nullptr, &list, e));
        list.n = processes_gather(&list);
        if (list.n == 0) {
            return 0;
        }
        left = signal_members(&list, is_first || signal_number == SIGKILL ? signal_number : 0,
                              is_first);
        n_idle = left == nullptr ? n_idle + 1 : 0;
        left = left == nullptr ? &list.items[0] : left;
        if (signal_number == SIGKILL && n_idle > 2) {
            process_signal(left, SIGKILL); /* the keeper is stopped, or waits for syslog */
        }
        rc = deadline_sleep(d, POLL_MS);
        if (rc == -ERR_DEADLINE) {
            return err_set(e, ERR_DEADLINE, "process %llu (%s) survives the signals",
                           (unsigned long long)left->pid, left->name);
        }
        if (rc < 0) {
            return err_of(e, rc);
        }
    }
}
