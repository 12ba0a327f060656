/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_OWNER_H
#define OCF_AWS_POSTGRESQL_OWNER_H

#include "base/buffer.h"
#include "base/deadline.h"
#include "base/error.h"

#include <limits.h>
#include <sys/types.h>

/*
 * One PostgreSQL server, and the user who owns it. That user can put a link in the place of any of
 * its files, so root opens none of them.
 */

/* The longest directory that a parameter may name. It leaves room for the names below it. */
constexpr int DIRECTORY_MAX = 1024;
constexpr int SMALL_FILE_MAX = 1 << 20;

struct server {
    const char *data;
    const char *programs;
    const char *sockets;
    const char *log;
    const char *user;
    uint16_t port;
    uid_t uid;
    gid_t gid;
    struct deadline deadline;
};

const char *path_format(char ret[PATH_MAX], const char *format, ...) OCF_PRINTF(2, 3);

/* Format a path, which lives until the end of the enclosing block. */
#define PATH(...) path_format((char[PATH_MAX]){}, __VA_ARGS__)

/*! \brief Look the user up, and take its groups and its home directory. Call this first. */
int owner_find(struct server *s, struct err *e) OCF_MUST_CHECK;

bool owner_enter(const struct server *s);
void owner_leave(const bool *has_entered);

/* Act as the owner until the end of the enclosing block. */
#define AS_OWNER(s) [[maybe_unused]] OCF_CLEANUP(owner_leave) const bool as_owner_ = owner_enter(s)

/*! \brief Run a program as the owner, in the locale C. An exit code above 0 is an error. */
int owner_run(const struct server *s, const char *const argv[], struct buf *output,
              struct err *e) OCF_MUST_CHECK;

#define OWNER_RUN(s, output, e, ...)                                                               \
    owner_run((s), (const char *const[]){__VA_ARGS__, nullptr}, (output), (e))

/*! \brief Store errno as the error of a call on a file. */
int file_error(const char *verb, const char *path, struct err *e);

bool file_exists(const struct server *s, const char *path);

/*! \brief Append a small file. One that does not exist is empty. */
int file_read(const struct server *s, const char *path, struct buf *ret,
              struct err *e) OCF_MUST_CHECK;

/*! \brief As file_read(), for the first line without its end. */
int file_read_line(const struct server *s, const char *path, struct buf *ret,
                   struct err *e) OCF_MUST_CHECK;

/*! \brief Replace a file in one step, so that it survives a power loss. */
int file_replace(const struct server *s, const char *path, const char *text,
                 struct err *e) OCF_MUST_CHECK;

/*! \brief Write over the beginning of a file, or create it. This needs no free block. */
int file_overwrite(const struct server *s, const char *path, const char *text,
                   struct err *e) OCF_MUST_CHECK;

/*! \brief Add to the end of a file, or create it. */
int file_append(const struct server *s, const char *path, const char *text,
                struct err *e) OCF_MUST_CHECK;

/*! \brief As file_replace(), for a file of root in a directory of root. Any user can read it. */
int root_file_replace(const char *path, const char *text, struct err *e) OCF_MUST_CHECK;

/*! \brief Remove a file if it exists, so that it stays removed after a power loss. */
int file_remove(const struct server *s, const char *path, struct err *e) OCF_MUST_CHECK;

/*! \brief Write a file or a directory to its disk. */
int file_sync(const struct server *s, const char *path, struct err *e) OCF_MUST_CHECK;

/*! \brief Create a directory for the owner unless it exists. Its parent may belong to root. */
int directory_make(const struct server *s, const char *path, mode_t mode,
                   struct err *e) OCF_MUST_CHECK;

#endif
