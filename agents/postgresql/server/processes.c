/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/processes.h"

#include "base/array.h"
#include "base/parse.h"
#include "base/text.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

constexpr int PROC_FILE_MAX = 1024;

/* The lines of postmaster.pid. Source: src/include/utils/pidfile.h */
enum { PID_LINE = 0, TIME_LINE = 2, SOCKET_LINE = 4, STATUS_LINE = 7, PID_FILE_LINES = 8 };

/* A process that only polls needs less than this much time of the processor, in clock ticks. */
constexpr int WORK_TICKS = 50;

/* Returns the beginning of a file in /proc; "" if the process has ended. */
static char *
read_proc(pid_t pid, const char *name, char ret[PROC_FILE_MAX])
{
    OCF_CLOSE int fd = open(PATH("/proc/%d/%s", pid, name), O_RDONLY | O_CLOEXEC);
    ssize_t len = fd < 0 ? 0 : read(fd, ret, PROC_FILE_MAX - 1);

    ret[len > 0 ? len : 0] = '\0';
    return ret;
}

#define PROC(pid, name) read_proc((pid), (name), (char[PROC_FILE_MAX]){})

static bool
is_postgresql(pid_t pid)
{
    const char *name = PROC(pid, "comm");

    /* Packages before PostgreSQL 16 start it by the second name. */
    return strcmp(name, "postgres\n") == 0 || strcmp(name, "postmaster\n") == 0;
}

/* `data` has no links. A zombie has no directory. */
static bool
is_of_server(const struct server *s, const char *data, pid_t pid)
{
    char directory[PATH_MAX] = "";
    const char *ids = nullptr;

    if (!is_postgresql(pid) ||
        readlink(PATH("/proc/%d/cwd", pid), directory, sizeof(directory) - 1) < 0 ||
        (strcmp(directory, data) != 0 && strcmp(directory, PATH("%s (deleted)", data)) != 0)) {
        return false;
    }
    ids = strstr(PROC(pid, "status"), PATH("\nUid:\t%u\t", s->uid));
    return ids != nullptr;
}

static const char *
real_data(const struct server *s, char ret[PATH_MAX])
{
    return realpath(s->data, ret) == nullptr ? s->data : ret;
}

static pid_t
pid_of(const char *text)
{
    uint64_t number = 0;

    return text != nullptr && parse_number(text, &number) && number <= INT_MAX ? (pid_t)number : 0;
}

bool
lock_is_held(const struct server *s, const char *path)
{
    OCF_BUF struct buf line = BUF_INIT(SMALL_FILE_MAX);

    return file_read_line(s, path, &line, nullptr) < 0 || is_postgresql(pid_of(buf_str(&line)));
}

struct postmaster
postmaster_find(const struct server *s)
{
    OCF_BUF struct buf text = BUF_INIT(SMALL_FILE_MAX);
    const char *line[PID_FILE_LINES];

    (void)!file_read(s, PATH("%s/postmaster.pid", s->data), &text, nullptr);
    char *lines = text.data;

    for (size_t i = 0; i < ARRAY_LEN(line); i++) {
        line[i] = lines == nullptr ? "" : strsep(&lines, "\n");
    }
    struct postmaster p = {.pid = pid_of(line[PID_LINE]), .state = POSTMASTER_STARTING};

    if (p.pid == 0 || !is_of_server(s, real_data(s, (char[PATH_MAX]){}), p.pid)) {
        return (struct postmaster){};
    }
    (void)!parse_number(line[TIME_LINE], &p.started_s);
    if (text_begins_with(line[STATUS_LINE], "ready")) {
        p.state = POSTMASTER_READY;
    } else if (text_begins_with(line[STATUS_LINE], "stopping")) {
        p.state = POSTMASTER_STOPPING;
    }
    (void)snprintf(p.sockets, sizeof(p.sockets), "%s",
                   line[SOCKET_LINE][0] == '/' ? line[SOCKET_LINE] : s->sockets);
    return p;
}

/*
 * A title is "postgres: [CLUSTER_NAME: ]TYPE ...", and is never translated. For a client, TYPE is
 * the name of its user, and " HOST(PORT)" or " [local]" follows the name of the database.
 */
static void
classify(struct process *p)
{
    static const struct {
        const char *type;
        enum process_kind kind;
    } types[] = {{"walsender " REPLICATION_ROLE " ", PROCESS_OWN_SENDER},
                 {"walsender ", PROCESS_FOREIGN_SENDER},
                 {"startup ", PROCESS_STARTUP},
                 {"checkpointer ", PROCESS_WRITER},
                 {"archiver ", PROCESS_WRITER},
                 {"walreceiver ", PROCESS_RECEIVER}};
    char title[PROC_FILE_MAX + 1];
    const char *type = nullptr;

    (void)snprintf(title, sizeof(title), "%s ", PROC(p->pid, "cmdline"));
    for (const char *colon = title; (colon = strstr(colon, ": ")) != nullptr; colon++) {
        type = colon + strlen(": ");
    }
    for (size_t i = 0; type != nullptr && i < ARRAY_LEN(types) && p->kind == PROCESS_OTHER; i++) {
        bool is_sender = text_begins_with(types[i].type, "walsender");

        if (text_begins_with(type, types[i].type) &&
            (is_sender || strpbrk(type, "([") == nullptr)) {
            p->kind = types[i].kind;
        }
    }
    for (const char *word = type; p->kind == PROCESS_STARTUP && word != nullptr;
         word = strchr(word + 1, ' ')) {
        if (strspn(word + 1, "0123456789ABCDEF") == SEGMENT_NAME_LEN) {
            memcpy(p->segment, word + 1, SEGMENT_NAME_LEN);
        }
    }
}

int
processes_find(const struct server *s, struct processes *ret, struct err *e)
{
    const char *data = real_data(s, (char[PATH_MAX]){});
    const pid_t postmaster = postmaster_find(s).pid;
    DIR *all = opendir("/proc");

    processes_done(ret);
    if (all == nullptr) {
        return file_error("read", "/proc", e);
    }
    for (const struct dirent *entry = nullptr; (entry = readdir(all)) != nullptr;) {
        struct process p = {.pid = pid_of(entry->d_name)};

        if (p.pid == 0 || !is_of_server(s, data, p.pid)) {
            continue;
        }
        if (p.pid == postmaster) {
            p.kind = PROCESS_POSTMASTER;
        } else {
            classify(&p);
        }
        ARRAY_PUSH(&ret->items, &ret->n, &p);
    }
    (void)closedir(all);
    return 0;
}

void
processes_done(struct processes *p)
{
    free(p->items);
    *p = (struct processes){};
}

const struct process *
processes_first(const struct processes *p, enum process_kind kind)
{
    for (size_t i = 0; i < p->n; i++) {
        if (p->items[i].kind == kind) {
            return &p->items[i];
        }
    }
    return nullptr;
}

/* Returns the number in a field of a text, counted from 0. Source: proc(5). */
static uint64_t
field(const char *text, int index)
{
    for (int i = 0; i < index; i++) {
        text += strcspn(text, " \n");
        text += strspn(text, " \n");
    }
    OCF_FREE char *digits = must_have(strndup(text, strcspn(text, " \n")));
    uint64_t number = 0;

    return parse_number(digits, &number) ? number : 0;
}

uint64_t
processes_work(const struct processes *p, uint64_t now_ms)
{
    uint64_t work = 0;

    for (const struct process *each = p->items; each < p->items + p->n; each++) {
        const char *stat = strrchr(PROC(each->pid, "stat"), ')');

        if (stat == nullptr) {
            continue;
        }
        work += text_begins_with(stat, ") D") ? now_ms : 0;
        if (each->kind == PROCESS_STARTUP || each->kind == PROCESS_WRITER ||
            each->kind == PROCESS_OWN_SENDER) {
            const char *io = PROC(each->pid, "io");

            /* rchar and wchar; utime and stime. */
            work += field(io, 1) + field(io, 3) + (field(stat, 12) + field(stat, 13)) / WORK_TICKS;
        }
    }
    return work;
}
