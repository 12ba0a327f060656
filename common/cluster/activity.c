/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keep and read the marks of the running resources. See activity.h. */
#include "cluster/activity.h"

#include "base/log.h"
#include "base/parse.h"
#include "base/state.h"
#include "cluster/resources.h"
#include "cluster/services.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

/*
 * No id of a resource begins with a dot. A line has these fields, with tabs between: the name of a
 * service, its resource or "", the role in which that is active, and UNMARKED or "".
 */
#define LIST     ".services"
#define UNMARKED "unmarked" /* it has run here since before the agents kept marks */

constexpr int LIST_MAX = 262144;
constexpr int MARK_MAX = 32;

static const char *const roles[] = {[ACTIVITY_STOPPED] = "stopped",
                                    [ACTIVITY_STARTED] = "started",
                                    [ACTIVITY_PROMOTED] = "promoted"};

/* An array on the stack, because a stop must work without memory. */
struct path {
    char text[PATH_MAX];
};

/* The name "" gives the directory. The result is "" for a name that no file in it can have. */
static struct path
path_of(const char *name)
{
    struct path p = {};

    if (strchr(name, '/') != nullptr ||
        snprintf(p.text, sizeof(p.text), "%s/ocf-aws-active/%s", state_parent(getenv("HA_RSCTMP")),
                 name) >= (int)sizeof(p.text)) {
        p.text[0] = '\0';
    }
    return p;
}

/* The modes must not depend on Pacemaker's umask. */
static void
make_directory(void)
{
    const mode_t mask = umask(022);

    (void)mkdir(path_of("").text, 0755); /* the next call reports a failure */
    (void)umask(mask);
}

/* --- the marks --- */

struct mark {
    int error; /* errno; ENOENT if there is no mark */
    char role[MARK_MAX];
    uint64_t executor;
};

static struct mark
read_mark(const char *resource)
{
    struct mark m = {};
    char *blank = nullptr;

    if (readlink(path_of(resource).text, m.role, sizeof(m.role) - 1) < 0) {
        return (struct mark){.error = errno};
    }
    blank = strchr(m.role, ' ');
    if (blank == nullptr || !parse_number(blank + 1, &m.executor) || m.executor == 0 ||
        m.executor > INT_MAX) {
        return (struct mark){.error = EINVAL};
    }
    *blank = '\0';
    return m;
}

void
activity_mark(const char *resource, enum activity_role role)
{
    const struct mark m = read_mark(resource);
    const struct path p = path_of(resource);
    char text[MARK_MAX];

    if (strcmp(m.role, roles[role]) == 0 && m.executor == (uint64_t)getppid()) {
        return;
    }
    (void)snprintf(text, sizeof(text), "%s %d", roles[role], (int)getppid());
    make_directory();
    (void)unlink(p.text);
    if (symlink(text, p.text) < 0) {
        log_info("ocf-aws is-active will not find the resource: %s: %s", p.text, strerror(errno));
    }
}

void
activity_unmark(const char *resource, enum activity_role except)
{
    const struct mark m = read_mark(resource);
    const struct path p = path_of(resource);

    if (m.error == 0 && strcmp(m.role, roles[except]) != 0 && unlink(p.text) < 0) {
        log_warning("cannot remove %s: %s", p.text, strerror(errno));
    }
}

/* --- the list --- */

static bool
read_list(struct buf *ret)
{
    OCF_CLOSE int fd = open(path_of(LIST).text, O_RDONLY | O_NONBLOCK | O_CLOEXEC);

    return fd >= 0 && buf_read(ret, fd) == 0;
}

/* An address stands for a server whose agent is of another provider. Returns nullptr for neither.
 */
static const struct xml_node *
witness_of(const struct cib *c, const struct service *s)
{
    const struct xml_node *server = nullptr;
    const struct xml_node *address = nullptr;

    if (resource_is_own_server(c, s->main)) {
        return s->main;
    }
    for (size_t i = 0; i < s->n_members; i++) {
        const struct xml_node *member = s->members[i];

        if (server == nullptr && resource_is_own_server(c, member)) {
            server = member;
        } else if (resource_is_address(c, member) &&
                   (address == nullptr || !resource_is_disabled(c, member))) {
            address = member;
        }
    }
    return server != nullptr ? server : address;
}

static void
add_line(const struct cib *c, const struct service *s, const char *upgraded_node, struct buf *ret)
{
    const struct xml_node *witness = witness_of(c, s);
    const char *id = witness == nullptr ? "" : resource_id(witness);
    const bool is_promotable = witness != nullptr && resource_is_promotable(witness);
    const bool is_unmarked =
        upgraded_node != nullptr && read_mark(id).error == ENOENT &&
        strcmp(resource_active_node(c->status, id, is_promotable), upgraded_node) == 0;

    if (strpbrk(s->name, "\t\n") == nullptr) {
        BUF_CAT(ret, s->name, "\t", id, "\t",
                roles[is_promotable ? ACTIVITY_PROMOTED : ACTIVITY_STARTED], "\t",
                is_unmarked ? UNMARKED : "", "\n");
    }
}

/* Two monitors of one resource never run at once, so one temporary name is enough. */
static bool
write_list(const struct buf *text)
{
    const struct path new = path_of(LIST ".new");
    OCF_CLOSE int fd = -1;

    make_directory();
    fd = open(new.text, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0644);
    return fd >= 0 && fchmod(fd, 0644) == 0 &&
           write(fd, buf_str(text), text->len) == (ssize_t)text->len &&
           rename(new.text, path_of(LIST).text) == 0;
}

void
activity_list(const struct cib *c, const char *own_node)
{
    OCF_CLEANUP(services_done) struct services all = {};
    OCF_BUF struct buf before = BUF_INIT(LIST_MAX);
    OCF_BUF struct buf text = BUF_INIT(LIST_MAX);
    const bool is_first = !read_list(&before);

    services_collect(c, &all);
    for (size_t i = 0; i < all.n; i++) {
        add_line(c, &all.items[i], is_first ? own_node : nullptr, &text);
    }
    if ((is_first || strcmp(buf_str(&before), buf_str(&text)) != 0) && !write_list(&text)) {
        log_info("the list for ocf-aws is-active is not written: %s", strerror(errno));
    }
}

/* --- the answer --- */

/* A stop succeeds even if a read-only file system keeps the mark. */
static bool
is_kept_up(const struct mark *m)
{
    struct statvfs fs = {};

    return (kill((pid_t)m->executor, 0) == 0 || errno == EPERM) &&
           statvfs(path_of("").text, &fs) == 0 && (fs.f_flag & ST_RDONLY) == 0;
}

/* `fields` is a line of the list without the name. */
static enum activity
judge(char *fields)
{
    const char *resource = strsep(&fields, "\t");
    const char *role = strsep(&fields, "\t");
    struct mark m = {};

    if (fields == nullptr) {
        return ACTIVITY_NO_LIST;
    }
    if (resource[0] == '\0') {
        return ACTIVITY_NO_AGENT;
    }
    m = read_mark(resource);
    if (m.error != 0) {
        return m.error == ENOENT && strcmp(fields, UNMARKED) != 0 ? ACTIVITY_NOT_HERE
                                                                  : ACTIVITY_NOT_WATCHED;
    }
    if (!is_kept_up(&m)) {
        return ACTIVITY_NOT_WATCHED;
    }
    return strcmp(m.role, role) == 0 ? ACTIVITY_HERE : ACTIVITY_NOT_HERE;
}

enum activity
activity_of(const char *service)
{
    OCF_BUF struct buf list = BUF_INIT(LIST_MAX);

    if (!read_list(&list)) {
        return ACTIVITY_NO_LIST;
    }
    for (char *rest = list.data, *line = nullptr; (line = strsep(&rest, "\n")) != nullptr;) {
        if (strcmp(strsep(&line, "\t"), service) == 0 && line != nullptr) {
            return judge(line);
        }
    }
    return ACTIVITY_NO_SERVICE;
}
