/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keep entries in the node's state directory. Readers never see a partly written entry, and they
 * refuse a file that is damaged or accessible to other users. Later releases read these files, so
 * never change their format:
 *
 *   file name  SHA-256 of the key, in hex
 *   content    "ocf-aws cache 1 LENGTH SHA256\n" and LENGTH bytes; empty after state_touch()
 */
#include "base/state.h"

#include "base/deadline.h"
#include "base/log.h"
#include "base/parse.h"
#include "base/sha256.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/random.h>
#include <sys/stat.h>

#define DEFAULT_RSCTMP "/run/resource-agents"

#define MAGIC      "ocf-aws cache 1"
#define HEADER_LEN (sizeof(MAGIC " 0123456789abcdef \n") - 1 + 2 * SHA256_LEN)

/* With these flags, open() does not follow a symbolic link, and does not block on a FIFO. */
#define FILE_ONLY (O_NOFOLLOW | O_NONBLOCK)

/*
 * Temporary files are called ".new-TIME-RANDOM", so their names sort by time. TIME comes from
 * CLOCK_BOOTTIME, so, unlike a file's mtime, it is not affected when the clock is set. Writing a
 * file takes milliseconds, so a file older than TEMP_MAX_AGE_MS was left behind by a writer that
 * was killed.
 */
#define TEMP_PREFIX    ".new-"
#define TEMP_FORMAT    TEMP_PREFIX "%016" PRIx64 "-%016" PRIx64
#define TEMP_NAME_SIZE sizeof(TEMP_PREFIX "0123456789abcdef-0123456789abcdef")
constexpr uint64_t TEMP_MAX_AGE_MS = 60000;

/* The directory ------------------------------------------------------------------------------ */

/*
 * Create and open the state directory. Returns 0 or an errno. EPERM means that another user owns
 * the directory or can write to it.
 */
static int
open_private_dir(struct cache *c, const char *parent)
{
    struct stat st;

    if (access(parent, F_OK) < 0) {
        if (mkdir(parent, 0755) == 0) {
            (void)chmod(parent, 0755); /* Pacemaker's umask would hide cluster/activity.h's marks */
        } else if (errno != EEXIST) {
            return errno;
        }
    }
    (void)mkdir(c->dir, S_ISVTX | 0700); /* if this fails, open() reports the problem */
    c->dir_fd = open(c->dir, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (c->dir_fd < 0 || fstat(c->dir_fd, &st) < 0) {
        return errno;
    }
    if (st.st_uid != geteuid() || (st.st_mode & (S_IWGRP | S_IWOTH)) != 0) {
        return EPERM;
    }
    c->records_starts = (st.st_mode & S_ISVTX) != 0;
    /*
     * If other users had only read access, simply correct the mode. The contents can still be
     * trusted, because those users could neither create files nor read the existing ones.
     */
    if ((st.st_mode & 0777) != 0700 && fchmod(c->dir_fd, (st.st_mode & S_ISVTX) | 0700) == 0) {
        log_notice("%s was readable by other users: mode changed to 0700", c->dir);
        return 0;
    }
    return (st.st_mode & 077) == 0 ? 0 : EPERM;
}

const char *
state_parent(const char *rsctmp)
{
    return rsctmp == nullptr || rsctmp[0] == '\0' ? DEFAULT_RSCTMP : rsctmp;
}

void
cache_open(struct cache *c, const char *rsctmp)
{
    const char *parent = state_parent(rsctmp);

    *c = (struct cache){.dir_fd = -1, .error = ENAMETOOLONG};
    if (snprintf(c->dir, sizeof(c->dir), "%s/ocf-aws", parent) < (int)sizeof(c->dir)) {
        c->error = open_private_dir(c, parent);
    }
    if (c->error != 0) {
        cache_close(c);
        log_debug("cache %s is not used: %s", c->dir, strerror(c->error));
    }
}

void
cache_close(struct cache *c)
{
    base_close_p(&c->dir_fd);
    c->dir_fd = -1;
}

bool
state_has_start_records(const struct cache *c)
{
    return c->dir_fd >= 0 && c->records_starts && faccessat(c->dir_fd, ".", W_OK, 0) == 0;
}

/* Report an errno for the directory, or for its file `name`. `e` may be nullptr. */
static int
fail(const struct cache *c, const char *verb, const char *name, int error, struct err *e)
{
    if (e == nullptr) {
        return -ERR_SYSTEM;
    }
    if (c->error == EPERM) {
        (void)err_set(e, ERR_SYSTEM, "other users can write to %s", c->dir);
        return err_advise(e, "chown it to root and chmod 0700");
    }
    (void)err_set(e, ERR_SYSTEM, "cannot %s %s: %s", verb, c->dir, strerror(error));
    if (error == ENOSPC || error == EROFS) {
        (void)err_advise(e, "%s", error == ENOSPC ? "free space" : "remount it rw");
    }
    return name == nullptr ? e->code : err_add_detail(e, "%s", name);
}

/* Compute the file name of a key; fail when the directory cannot be used. */
static int
find_name(const struct cache *c, const char *key, char ret[SHA256_HEX_SIZE], struct err *e)
{
    if (c->dir_fd < 0) {
        return fail(c, "use", nullptr, c->error, e);
    }
    if (sha256_hex(key, strlen(key), ret) < 0) {
        return err_set(e, ERR_SYSTEM, "cannot compute SHA-256");
    }
    return 0;
}

/* The existence of an entry ------------------------------------------------------------------ */

int
state_has(const struct cache *c, const char *key, struct err *e)
{
    char name[SHA256_HEX_SIZE];
    struct stat st;

    if (c->error == ENOENT) {
        return 0;
    }
    TRY(find_name(c, key, name, e));
    if (fstatat(c->dir_fd, name, &st, AT_SYMLINK_NOFOLLOW) == 0) {
        return 1;
    }
    return errno == ENOENT ? 0 : fail(c, "read", name, errno, e);
}

int64_t
state_written_s(const struct cache *c, const char *key)
{
    char name[SHA256_HEX_SIZE];
    struct stat st;

    if (find_name(c, key, name, nullptr) < 0 ||
        fstatat(c->dir_fd, name, &st, AT_SYMLINK_NOFOLLOW) < 0) {
        return 0;
    }
    return st.st_mtime;
}

int
state_touch(const struct cache *c, const char *key, struct err *e)
{
    char name[SHA256_HEX_SIZE];
    OCF_CLOSE int fd = -1;

    TRY(find_name(c, key, name, e));
    fd = openat(c->dir_fd, name, O_WRONLY | O_CREAT | FILE_ONLY | O_CLOEXEC, 0600);
    return fd >= 0 ? 0 : fail(c, "write to", name, errno, e);
}

int
state_remove(const struct cache *c, const char *key, struct err *e)
{
    char name[SHA256_HEX_SIZE];
    int error = 0;

    if (c->error == ENOENT) {
        return 0;
    }
    TRY(find_name(c, key, name, e));
    if (unlinkat(c->dir_fd, name, 0) == 0 || errno == ENOENT) {
        return 0;
    }
    error = errno;
    /* On a read-only file system unlinkat() fails with EROFS even if the file does not exist. */
    return state_has(c, key, nullptr) == 0 ? 0 : fail(c, "remove a file in", name, error, e);
}

int
state_check_removable(const struct cache *c, const char *key, struct err *e)
{
    char name[SHA256_HEX_SIZE];

    TRY(find_name(c, key, name, e));
    if (faccessat(c->dir_fd, ".", W_OK, 0) < 0 || faccessat(c->dir_fd, name, W_OK, 0) < 0) {
        return fail(c, "remove a file in", name, errno, e);
    }
    return 0;
}

void
cache_drop(const struct cache *c, const char *key)
{
    struct err e;

    if (c->dir_fd >= 0 && state_remove(c, key, &e) < 0) {
        log_debug("%s", e.text);
    }
}

/* The content of an entry -------------------------------------------------------------------- */

static bool
make_header(const void *data, size_t len, char ret[HEADER_LEN + 1])
{
    char digest[SHA256_HEX_SIZE];

    return sha256_hex(data, len, digest) == 0 &&
           snprintf(ret, HEADER_LEN + 1, MAGIC " %016zx %s\n", len, digest) == HEADER_LEN;
}

/*
 * Read a regular file that only this user can access. To detect damage, compute the header from the
 * content, and compare the result with the header in the file.
 */
static bool
read_intact(int fd, struct buf *file)
{
    char header[HEADER_LEN + 1];
    struct stat st;

    if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode) || st.st_uid != geteuid() ||
        (st.st_mode & 077) != 0 || buf_read(file, fd) < 0 || file->len < HEADER_LEN) {
        return false;
    }
    return make_header(file->data + HEADER_LEN, file->len - HEADER_LEN, header) &&
           memcmp(file->data, header, HEADER_LEN) == 0;
}

bool
cache_get(const struct cache *c, const char *key, struct buf *ret)
{
    char name[SHA256_HEX_SIZE];
    OCF_BUF struct buf file = BUF_INIT_SECRET(HEADER_LEN + CACHE_ENTRY_MAX);
    OCF_CLOSE int fd = -1;

    if (find_name(c, key, name, nullptr) < 0) {
        return false;
    }
    fd = openat(c->dir_fd, name, O_RDONLY | FILE_ONLY | O_CLOEXEC);
    if (fd >= 0 && read_intact(fd, &file)) {
        return buf_add(ret, file.data + HEADER_LEN, file.len - HEADER_LEN) == 0;
    }
    if (fd >= 0 || errno != ENOENT) {
        log_debug("cannot read %s/%s: %s", c->dir, name,
                  fd >= 0 ? "damaged, or accessible to other users" : strerror(errno));
    }
    return false;
}

/*
 * Check whether a temporary file was left behind by a killed process. The time in such a file's
 * name is long past, or lies in the future if the host has rebooted since.
 */
static int
is_stale_temp(const struct dirent *file)
{
    uint64_t now_ms = 0;
    char first[TEMP_NAME_SIZE];
    char end[TEMP_NAME_SIZE];

    if (strncmp(file->d_name, TEMP_PREFIX, strlen(TEMP_PREFIX)) != 0) {
        return false;
    }
    now_ms = clock_system.mono_ms(nullptr);
    (void)snprintf(first, sizeof(first), TEMP_FORMAT,
                   now_ms > TEMP_MAX_AGE_MS ? now_ms - TEMP_MAX_AGE_MS : 0, UINT64_C(0));
    (void)snprintf(end, sizeof(end), TEMP_FORMAT, now_ms + TEMP_MAX_AGE_MS, UINT64_C(0));
    return strcmp(file->d_name, first) < 0 || strcmp(file->d_name, end) >= 0;
}

static void
delete_stale_temps(int dir_fd)
{
    OCF_FREE struct dirent **stale = nullptr;
    int n = scandirat(dir_fd, ".", &stale, is_stale_temp, nullptr);

    for (int i = 0; i < n; i++) {
        (void)unlinkat(dir_fd, stale[i]->d_name, 0);
        free(stale[i]);
    }
}

/*
 * Write a temporary file, and rename it. There is no fsync(), because the directory is on tmpfs.
 * Returns 0 or an errno.
 */
static int
replace_file(int dir_fd, const char *name, const struct buf *file)
{
    char temp[TEMP_NAME_SIZE];
    uint64_t unique = 0;
    OCF_CLOSE int fd = -1;
    int error = 0;

    if (getrandom(&unique, sizeof(unique), 0) < 0) {
        return errno;
    }
    (void)snprintf(temp, sizeof(temp), TEMP_FORMAT, clock_system.mono_ms(nullptr), unique);
    fd = openat(dir_fd, temp, O_WRONLY | O_CREAT | O_EXCL | FILE_ONLY | O_CLOEXEC, 0600);
    if (fd < 0) {
        return errno;
    }
    errno = ENOSPC; /* report a short write(), which sets no errno, as a full disk */
    if (write(fd, file->data, file->len) != (ssize_t)file->len ||
        renameat(dir_fd, temp, dir_fd, name) < 0) {
        error = errno;
        (void)unlinkat(dir_fd, temp, 0);
    }
    return error;
}

int
state_store(const struct cache *c, const char *key, const void *data, size_t len, struct err *e)
{
    char name[SHA256_HEX_SIZE];
    char header[HEADER_LEN + 1];
    OCF_BUF struct buf file = BUF_INIT_SECRET(HEADER_LEN + CACHE_ENTRY_MAX);
    int error = 0;

    TRY(find_name(c, key, name, e));
    if (!make_header(data, len, header)) {
        return fail(c, "write to", name, EBADMSG, e);
    }
    buf_adds(&file, header);
    if (buf_add(&file, data, len) < 0) {
        return err_set(e, ERR_BUG, "state of %zu bytes is larger than %d", len, CACHE_ENTRY_MAX);
    }
    delete_stale_temps(c->dir_fd);
    error = replace_file(c->dir_fd, name, &file);
    if (error == ENOENT) {
        /*
         * Another process has deleted the temporary file as stale while this process was suspended.
         * Try again.
         */
        error = replace_file(c->dir_fd, name, &file);
    }
    return error == 0 ? 0 : fail(c, "write to", name, error, e);
}

void
cache_put(const struct cache *c, const char *key, const void *data, size_t len)
{
    struct err e;

    if (c->dir_fd >= 0 && state_store(c, key, data, len, &e) < 0) {
        log_debug("%s", e.text);
    }
}

void
cache_put_time(const struct cache *c, const char *key, uint64_t now_ms)
{
    char text[32];

    (void)snprintf(text, sizeof(text), "%llu", (unsigned long long)now_ms);
    cache_put(c, key, text, strlen(text));
}

bool
cache_get_age(const struct cache *c, const char *key, uint64_t now_ms, uint64_t *ret_ms)
{
    OCF_BUF struct buf text = BUF_INIT(32);
    uint64_t at_ms = 0;

    if (!cache_get(c, key, &text) || !parse_number(buf_str(&text), &at_ms) || at_ms > now_ms) {
        return false;
    }
    *ret_ms = now_ms - at_ms;
    return true;
}
