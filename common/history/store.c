/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "history/store.h"

#include "base/state.h"
#include "base/text.h"
#include "cluster/node_attribute.h"

#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdio.h>
#include <time.h>

#define FILE_NAME "history.xml"
#define FILE_PATH STORE_PARENT "/ocf-aws/" FILE_NAME

#define VERBS_ATTRIBUTE "aws-history-verbs"
#define OLD_VERBS       "verb[position() <= last() - 32]"

struct fetching {
    struct history *history;
    bool has_intact_copy;
    bool has_copy;
};

static void
take_copy(void *arg, const char *, const char *value)
{
    struct fetching *f = arg;

    f->has_copy = true;
    f->has_intact_copy = record_merge(f->history, value, nullptr) == 0 || f->has_intact_copy;
}

int
store_fetch(struct deadline d, struct history *h, struct err *e)
{
    struct fetching f = {.history = h};

    TRY(node_attribute_each(RECORD_ATTRIBUTE, d, take_copy, &f, e));
    if (f.has_copy && !f.has_intact_copy) {
        return err_set(e, ERR_MALFORMED, "a copy of the history is damaged");
    }
    return 0;
}

int
store_publish(const struct cib *c, const char *node, const char *name, const char *text,
              struct deadline d, struct err *e)
{
    const struct xml_node *other =
        xml_select(c->status, "node_state[@join='member'][@uname!='%s']", node);

    TRY(node_attribute_set_private(node, name, text, d, e));
    return other == nullptr
               ? 0
               : node_attribute_set_private(cib_attribute(other, "uname"), name, text, d, e);
}

int
store_load(struct buf *ret, struct err *e)
{
    OCF_CLOSE int fd = open(FILE_PATH, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    int rc = fd < 0 ? -ERR_SYSTEM : buf_read(ret, fd);

    if (rc == 0 || (fd < 0 && errno == ENOENT)) {
        return 0;
    }
    return err_set(e, ERR_SYSTEM, "cannot read %s: %s", FILE_PATH,
                   strerror(rc == -ERR_SYSTEM ? errno : EFBIG));
}

int
store_save(const char *text, struct err *e)
{
    OCF_CLEANUP(cache_close) struct cache directory = {.dir_fd = -1};
    OCF_CLOSE int fd = -1;

    cache_open(&directory, STORE_PARENT);
    errno = directory.error;
    if (directory.dir_fd >= 0) {
        fd = openat(directory.dir_fd, FILE_NAME ".new", O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC,
                    0600);
    }
    if (fd < 0 || dprintf(fd, "%s", text) < 0 || fsync(fd) < 0 ||
        renameat(directory.dir_fd, FILE_NAME ".new", directory.dir_fd, FILE_NAME) < 0 ||
        fsync(directory.dir_fd) < 0) {
        return err_set(e, ERR_SYSTEM, "cannot write %s: %s", FILE_PATH, strerror(errno));
    }
    return 0;
}

int
history_read(struct deadline d, struct history *ret, struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);
    int rc = 0;

    *ret = (struct history){};
    rc = store_fetch(d, ret, e);
    if (rc == 0 && ret->document != nullptr) {
        return 0;
    }
    TRY(store_load(&text, e));
    return text.len == 0 ? rc : record_merge(ret, buf_str(&text), e);
}

/* --- announcements --- */

static void
take_verbs(void *arg, const char *, const char *value)
{
    const struct xml_node *parent = *(const struct xml_node **)arg;
    OCF_XML struct xml_document *x = nullptr;

    if (xml_parse(value, strlen(value), &x, nullptr) < 0) {
        return;
    }
    for (const struct xml_node *n = xml_first(xml_root(x, nullptr)); n != nullptr;
         n = xml_next(n)) {
        const struct xml_node *next =
            xml_select(parent, "verb[@at >= %s]", NUMBER(cib_number(n, "at")));

        if (cib_number(next, "at") != cib_number(n, "at")) {
            (void)xml_insert_copy(parent, next, n);
        }
    }
}

int
store_fetch_verbs(struct deadline d, const struct xml_node *parent, struct err *e)
{
    return node_attribute_each(VERBS_ATTRIBUTE, d, take_verbs, (void *)&parent, e);
}

static void
find_user(char ret[NODE_ATTRIBUTE_MAX])
{
    const char *name = getenv("SUDO_USER");
    const struct passwd *user = nullptr;

    if (name == nullptr || name[0] == '\0') {
        user = getpwuid(getuid());
        name = user == nullptr ? nullptr : user->pw_name;
    }
    text_one_line(name == nullptr ? NUMBER(getuid()) : name, ret, NODE_ATTRIBUTE_MAX);
}

int
history_announce(const char *verb, const char *subject, struct deadline d, struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);
    OCF_HISTORY struct history verbs = {};
    OCF_CIB struct cib c = {};
    const struct xml_node *root = record_root(&verbs);
    char node[NODE_ATTRIBUTE_MAX];
    char user[NODE_ATTRIBUTE_MAX];
    struct timespec now = {};

    find_user(user);
    TRY(node_own_name(d, node, e));
    TRY(cib_read_all(d, &c, e));
    TRY(store_fetch_verbs(d, root, e));
    (void)clock_gettime(CLOCK_REALTIME, &now);
    RECORD_ADD(root, "verb", "name", verb, "subject", subject, "user", user, "on", node, "at",
               NUMBER(record_ms(now)));
    record_remove(root, OLD_VERBS);
    if (xml_write(root, &text) < 0) {
        return err_of(e, -ERR_TOO_BIG);
    }
    return store_publish(&c, node, VERBS_ATTRIBUTE, buf_str(&text), d, e);
}
