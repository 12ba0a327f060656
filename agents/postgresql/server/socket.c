/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/socket.h"

#include "base/log.h"
#include "base/program.h"
#include "server/config.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <sys/stat.h>

#define LINK(s)      PATH("/tmp/.s.PGSQL.%u", (s)->port)
#define TARGET(s)    PATH(RUN_DIRECTORY "/.s.PGSQL.%u", (s)->port)
#define TMPFILES(s)  PATH("/etc/tmpfiles.d/ocf-aws-postgresql-%u.conf", (s)->port)
#define NODE_FILE(r) PATH("%s/node.conf", (r)->directory)

bool
socket_has_link(const struct server *s)
{
    struct stat status;

    return lstat(LINK(s), &status) == 0 && S_ISLNK(status.st_mode);
}

static bool
is_link_of_root(const struct server *s)
{
    struct stat status;

    return lstat(LINK(s), &status) == 0 && S_ISLNK(status.st_mode) && status.st_uid == 0;
}

static bool
is_in_use(const struct server *s)
{
    return !socket_has_link(s) && access(LINK(s), F_OK) == 0 &&
           lock_is_held(s, PATH("%s.lock", LINK(s)));
}

int
socket_reserve(const struct server *s, struct err *e)
{
    OCF_BUF struct buf output = BUF_INIT(SMALL_FILE_MAX);

    if (is_in_use(s)) {
        return err_set(e, ERR_CONFLICT, "A running database has the socket %s. Stop it first.",
                       LINK(s));
    }
    TRY(root_file_replace(TMPFILES(s),
                          PATH("d " RUN_DIRECTORY " 2775 %s %s - -\nL+ %s - - - - %s\n", s->user,
                               s->user, LINK(s), TARGET(s)),
                          e));
    /* systemd would keep the link of another user if it has the right target. */
    if (!is_link_of_root(s)) {
        (void)unlink(LINK(s));
    }
    const int rc =
        program_run((const char *const[]){"systemd-tmpfiles", "--create", TMPFILES(s), nullptr},
                    nullptr, s->deadline, &output, e);

    return rc > 0 ? err_set(e, ERR_SYSTEM, "systemd-tmpfiles has failed: %s", buf_str(&output))
                  : rc;
}

void
socket_restore_link(const struct server *s)
{
    if (is_link_of_root(s) || access(TMPFILES(s), F_OK) < 0 || is_in_use(s)) {
        return;
    }
    (void)remove(LINK(s));
    if (symlink(TARGET(s), LINK(s)) == 0) {
        log_notice("the link %s to the socket is restored", LINK(s));
    } else if (errno != EEXIST || !is_link_of_root(s)) {
        log_warning("cannot restore the link %s to the socket: %s", LINK(s), strerror(errno));
    }
}

int
socket_setting(const struct replica *r, struct buf *ret, struct err *e)
{
    if (file_exists(r->server, NODE_FILE(r))) {
        return config_find(r->server, NODE_FILE(r), SOCKET_SETTING, ret, e);
    }
    buf_adds(ret, SOCKET_SETTING " = '" RUN_DIRECTORY "'\n");
    return 0;
}

bool
socket_is_moved(const struct replica *r)
{
    OCF_BUF struct buf line = BUF_INIT(SMALL_FILE_MAX);

    return socket_setting(r, &line, nullptr) == 0 && line.len > 0;
}

static int
add_setting(const struct replica *r, struct err *e)
{
    OCF_BUF struct buf present = BUF_INIT(SMALL_FILE_MAX);
    OCF_BUF struct buf line = BUF_INIT(SMALL_FILE_MAX);

    TRY(config_get(r->server, nullptr, SOCKET_SETTING, &present, e));
    char *list = present.data;

    buf_adds(&line, SOCKET_SETTING " = '" RUN_DIRECTORY);
    for (const char *item = nullptr; (item = config_next_item(&list)) != nullptr;) {
        if (fnmatch("?(/tmp|?(/var)" RUN_DIRECTORY ")?(/)", item, FNM_EXTMATCH) != 0) {
            BUF_CAT(&line, ",\"", item, "\"");
        }
    }
    buf_adds(&line, "'\n");
    return file_append(r->server, NODE_FILE(r), buf_str(&line), e);
}

int
socket_move(const struct replica *r, struct err *e)
{
    const struct server *s = r->server;
    OCF_BUF struct buf altered = BUF_INIT(SMALL_FILE_MAX);

    TRY(config_find(s, PATH("%s/postgresql.auto.conf", s->data), SOCKET_SETTING, &altered, e));
    if (altered.len > 0) {
        return err_set(e, ERR_CONFLICT,
                       "The socket cannot be moved. Move " SOCKET_SETTING
                       " from postgresql.auto.conf to postgresql.conf.");
    }
    TRY(socket_is_moved(r) ? 0 : add_setting(r, e));
    return socket_reserve(s, e);
}

int
socket_complete_move(const struct replica *r, struct err *e)
{
    const struct server *s = r->server;

    return file_exists(s, NODE_FILE(r)) && file_exists(s, PATH("%s/PG_VERSION", s->data)) &&
                   postmaster_find(s).state == POSTMASTER_ABSENT &&
                   socket_has_link(s) != socket_is_moved(r)
               ? socket_move(r, e)
               : 0;
}
