/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/owner.h"

#include "base/program.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <libgen.h>
#include <pwd.h>
#include <stdio.h>
#include <sys/stat.h>

constexpr int ARGUMENTS_MAX = 32;
constexpr int OUTPUT_MAX = 65536;
constexpr size_t OUTPUT_SHOWN = 300;

const char *
path_format(char ret[PATH_MAX], const char *format, ...)
{
    va_list args;

    va_start(args, format);
    (void)vsnprintf(ret, PATH_MAX, format, args);
    va_end(args);
    return ret;
}

int
owner_find(struct server *s, struct err *e)
{
    errno = 0;
    const struct passwd *user = getpwnam(s->user);

    if (user == nullptr && errno != 0 && errno != ENOENT) {
        return err_set(e, ERR_SYSTEM, "cannot look up the user %s: %s", s->user, strerror(errno));
    }
    if (user == nullptr || user->pw_uid == 0) {
        return err_set(e, ERR_PARAM_LOCAL,
                       "pgdba=%s: allowed is a user of this node other than root", s->user);
    }
    s->uid = user->pw_uid;
    s->gid = user->pw_gid;
    if (setenv("HOME", user->pw_dir, 1) < 0 || initgroups(s->user, s->gid) < 0 || chdir("/") < 0) {
        return err_set(e, ERR_SYSTEM, "cannot act as %s: %s", s->user, strerror(errno));
    }
    return 0;
}

bool
owner_enter(const struct server *s)
{
    if (geteuid() == s->uid) {
        return false;
    }
    /* owner_find() has shown that this process is privileged. It must not go on as root. */
    if (setegid(s->gid) < 0 || seteuid(s->uid) < 0) {
        abort();
    }
    return true;
}

void
owner_leave(const bool *has_entered)
{
    int error = errno;

    if (*has_entered && (seteuid(getuid()) < 0 || setegid(getgid()) < 0)) {
        abort();
    }
    errno = error;
}

int
owner_run(const struct server *s, const char *const argv[], struct buf *output, struct err *e)
{
    const char *all[ARGUMENTS_MAX] = {"setpriv", PATH("--reuid=%u", s->uid),
                                      PATH("--regid=%u", s->gid), "--keep-groups"};
    OCF_FREE const char **environment = program_environment("LC_ALL=C");
    OCF_BUF struct buf ignored = BUF_INIT(OUTPUT_MAX);
    size_t n = 0;

    while (all[n] != nullptr) {
        n++;
    }
    for (size_t i = 0; argv[i] != nullptr && n + 1 < ARRAY_LEN(all); i++) {
        all[n++] = argv[i];
    }
    output = output == nullptr ? &ignored : output;
    int rc = program_run(all, environment, s->deadline, output, e);

    if (rc > 0) {
        /* The cause comes last. */
        return err_set(e, ERR_SYSTEM, "%s has failed: %s", argv[0],
                       buf_str(output) +
                           (output->len > OUTPUT_SHOWN ? output->len - OUTPUT_SHOWN : 0));
    }
    return rc;
}

int
file_error(const char *verb, const char *path, struct err *e)
{
    return err_set(e, ERR_SYSTEM, "cannot %s %s: %s", verb, path, strerror(errno));
}

bool
file_exists(const struct server *s, const char *path)
{
    AS_OWNER(s);

    return faccessat(AT_FDCWD, path, F_OK, AT_EACCESS) == 0;
}

int
file_read(const struct server *s, const char *path, struct buf *ret, struct err *e)
{
    AS_OWNER(s);
    OCF_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

    if (fd < 0) {
        return errno == ENOENT ? 0 : file_error("read", path, e);
    }
    errno = EFBIG;
    return buf_read(ret, fd) < 0 ? file_error("read", path, e) : 0;
}

int
file_read_line(const struct server *s, const char *path, struct buf *ret, struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(SMALL_FILE_MAX);

    TRY(file_read(s, path, &text, e));
    buf_add(ret, buf_str(&text), strcspn(buf_str(&text), "\n"));
    return 0;
}

int
file_sync(const struct server *s, const char *path, struct err *e)
{
    AS_OWNER(s);
    OCF_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

    return fd < 0 || fsync(fd) < 0 ? file_error("sync", path, e) : 0;
}

static int
sync_parent(const struct server *s, const char *path, struct err *e)
{
    OCF_FREE char *copy = must_have(strdup(path));

    return file_sync(s, dirname(copy), e);
}

static int
write_whole(const char *path, int flags, const char *text, struct err *e)
{
    OCF_CLOSE int fd = open(path, O_WRONLY | O_CLOEXEC | O_NONBLOCK | flags, 0600);
    size_t len = strlen(text);

    if (fd < 0) {
        return file_error("write", path, e);
    }
    errno = ENOSPC;
    return write(fd, text, len) != (ssize_t)len || fdatasync(fd) < 0 ? file_error("write", path, e)
                                                                     : 0;
}

int
file_replace(const struct server *s, const char *path, const char *text, struct err *e)
{
    AS_OWNER(s);
    const char *next = PATH("%s.new", path);

    (void)unlink(next);
    TRY(write_whole(next, O_CREAT | O_EXCL, text, e));
    return rename(next, path) < 0 ? file_error("replace", path, e) : sync_parent(s, path, e);
}

int
file_overwrite(const struct server *s, const char *path, const char *text, struct err *e)
{
    AS_OWNER(s);
    bool is_new = !file_exists(s, path);

    TRY(write_whole(path, O_CREAT, text, e));
    return is_new ? sync_parent(s, path, e) : 0;
}

int
file_append(const struct server *s, const char *path, const char *text, struct err *e)
{
    AS_OWNER(s);

    TRY(write_whole(path, O_CREAT | O_APPEND, text, e));
    return sync_parent(s, path, e);
}

int
root_file_replace(const char *path, const char *text, struct err *e)
{
    TRY(file_replace(&(struct server){.user = "root"}, path, text, e));
    return chmod(path, 0644) < 0 ? file_error("write", path, e) : 0;
}

int
file_remove(const struct server *s, const char *path, struct err *e)
{
    AS_OWNER(s);

    if (unlink(path) < 0) {
        return errno == ENOENT ? 0 : file_error("remove", path, e);
    }
    return sync_parent(s, path, e);
}

/* Whether the owner can change a part of a path, and so make it lead anywhere. */
static bool
can_redirect(const struct server *s, const char *path)
{
    AS_OWNER(s);

    for (const char *end = path; (end = strchr(end + 1, '/')) != nullptr;) {
        const char *part = PATH("%.*s", (int)(end - path), path);
        struct stat status;

        if (lstat(part, &status) < 0 || status.st_uid == s->uid ||
            ((status.st_mode & S_ISVTX) == 0 && faccessat(AT_FDCWD, part, W_OK, AT_EACCESS) == 0)) {
            return true;
        }
    }
    return false;
}

static int
make_as_owner(const struct server *s, const char *path, mode_t mode)
{
    AS_OWNER(s);

    return mkdir(path, 0700) < 0 || chmod(path, mode) < 0 ? errno : 0;
}

int
directory_make(const struct server *s, const char *path, mode_t mode, struct err *e)
{
    int error = make_as_owner(s, path, mode);

    if (error == EACCES && !can_redirect(s, path)) {
        error = mkdir(path, 0700) < 0 || chmod(path, mode) < 0 || lchown(path, s->uid, s->gid) < 0
                    ? errno
                    : 0;
    }
    errno = error;
    return error == 0 || error == EEXIST ? 0 : file_error("create", path, e);
}
