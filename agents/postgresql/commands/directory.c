/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/directory.h"

#include "commands/run.h"
#include "server/life.h"

#include <dirent.h>
#include <errno.h>
#include <glob.h>
#include <libgen.h>
#include <mntent.h>
#include <stdio.h>
#include <sys/stat.h>

static const char *
parent_of(const char *path)
{
    return dirname(pool_keep(strdup(path)));
}

bool
directory_is_empty(const char *path)
{
    DIR *directory = opendir(path);
    size_t n = 0;

    if (directory == nullptr) {
        return errno == ENOENT;
    }
    while (n <= 2 && readdir(directory) != nullptr) {
        n++;
    }
    (void)closedir(directory);
    return n <= 2; /* . and .. */
}

const char *
directory_existing_part(const char *path)
{
    return access(path, F_OK) == 0 || strlen(path) <= 1 ? path
                                                        : directory_existing_part(parent_of(path));
}

const char *
directory_mount_point(const char *path)
{
    OCF_FREE char *real = realpath(directory_existing_part(path), nullptr);
    FILE *table = real == nullptr ? nullptr : setmntent("/proc/self/mounts", "re");
    const char *longest = "/";

    if (table == nullptr) {
        FAIL("The file system of %s is not known: %s", "%s のファイルシステムが不明です: %s", path,
             strerror(errno));
    }
    for (const struct mntent *m = nullptr; (m = getmntent(table)) != nullptr;) {
        const size_t len = strlen(m->mnt_dir);

        if (len > strlen(longest) && strncmp(real, m->mnt_dir, len) == 0 &&
            (real[len] == '/' || real[len] == '\0')) {
            longest = pool_copy(real, len);
        }
    }
    (void)endmntent(table);
    return longest;
}

static bool
is_link(const char *path)
{
    struct stat status;

    return lstat(path, &status) == 0 && S_ISLNK(status.st_mode);
}

bool
directory_is_renamable(const char *path)
{
    OCF_FREE char *real = realpath(path, nullptr);

    return !is_link(path) && (real == nullptr || strcmp(real, directory_mount_point(path)) != 0);
}

void
directory_require_renamable(const char *path)
{
    if (is_link(path)) {
        FAIL("%s is a symbolic link, which a rename would replace. Name the directory itself.",
             "%s "
             "はシンボリックリンクのため、名前の変更で置き換わってしまいます。ディレクトリそのもの"
             "を指定してください。",
             path);
    }
    if (!directory_is_renamable(path)) {
        FAIL("%s is a mount point, which cannot be renamed. Use a directory below it.",
             "%s "
             "はマウントポイントのため、名前を変更できません。その下のディレクトリを使ってください"
             "。",
             path);
    }
}

/* The user postgres may own the parent, and put a link in the place of the directory. */
void
directory_create(struct host *h, const char *path)
{
    const mode_t mask = umask(022);

    RUN(h, "mkdir", "-p", path);
    (void)umask(mask);
    if (lchown(path, h->server->uid, h->server->gid) < 0) {
        must(h, file_error("take over", path, &h->e));
    }
    RUN_AS_OWNER(h, "chmod", "700", path);
}

/* Other versions of PostgreSQL may share the location of a tablespace. */
const char **
directory_tablespaces(struct host *h, const char *data)
{
    const char *version = RUN_AS_OWNER(h, host_program(h, "pg_ctl"), "--version");
    const char *major = version + strcspn(version, "0123456789");
    const char *pattern =
        pool_format("%s/pg_tblspc/*/PG_%.*s_*", data, (int)strspn(major, "0123456789"), major);
    AS_OWNER(h->server);
    glob_t found = {};

    (void)glob(pattern, 0, nullptr, &found);
    const char **all = pool_keep(NEW(const char *, found.gl_pathc + 1));
    size_t n = 0;

    for (size_t i = 0; i < found.gl_pathc; i++) {
        char *real = realpath(found.gl_pathv[i], nullptr);

        if (real != nullptr) {
            all[n++] = pool_keep(real);
        }
    }
    globfree(&found);
    return all;
}

void
directory_erase_tablespaces(struct host *h, const char *data)
{
    const char *links = pool_format("%s/pg_tblspc", data);

    if (!file_exists(h->server, links)) {
        return;
    }
    for (const char **space = directory_tablespaces(h, data); *space != nullptr; space++) {
        RUN_AS_OWNER(h, "rm", "-rf", *space);
    }
    RUN_AS_OWNER(h, "rm", "-rf", links);
    must(h, file_sync(h->server, data, &h->e));
}

/* rm follows no link, and unlike postgres, root can remove all that an operator has left there. */
void
directory_erase(struct host *h, const char *data)
{
    struct server there = *h->server;

    there.data = data;
    there.deadline = deadline_cap(there.deadline, 60 * MS_PER_S);
    if (postmaster_find(&there).state != POSTMASTER_ABSENT) {
        must(h, server_shut_down(&there, &h->e));
    }
    directory_erase_tablespaces(h, data);
    RUN(h, "rm", "-rf", "--one-file-system", data);
}

const char *
directory_begin(struct host *h, const char *target)
{
    const char *incomplete = pool_format("%s." STAGING, target);

    directory_require_renamable(target);
    if (!directory_is_empty(target)) {
        FAIL("%s is not empty. Move its contents away, or choose another directory.",
             "%s は空ではありません。内容を退避するか、別のディレクトリを指定してください。",
             target);
    }
    directory_erase(h, incomplete);
    directory_create(h, incomplete);
    return incomplete;
}

void
directory_finish(struct host *h, const char *target)
{
    const char *incomplete = pool_format("%s." STAGING, target);

    RUN_AS_OWNER(h, "sync", "--file-system", incomplete);
    if (rename(incomplete, target) < 0) {
        must(h, file_error("create", target, &h->e));
    }
    RUN(h, "sync", parent_of(target));
}

void
directory_restore_labels(struct host *h)
{
    if (TRY_RUN(h, "selinuxenabled") != nullptr) {
        RUN(h, "restorecon", "-R", "-i", h->data, OWN_DIRECTORY, STATE_DIRECTORY);
    }
}

void
directory_sync_set_up(struct host *h)
{
    RUN(h, "sync", "--file-system", h->data, OWN_DIRECTORY, "/etc", "/etc/ocf-aws");
}
