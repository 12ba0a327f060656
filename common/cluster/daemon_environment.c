/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read the environment in which Pacemaker runs the agents of this node. */
#include "cluster/daemon_environment.h"

#include "base/memory.h"
#include "base/text.h"

#include <envz.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <strings.h>
#include <sys/stat.h>

constexpr int ENVIRONMENT_MAX = 1024 * 1024;

static bool
read_file(const char *process, const char *name, struct buf *ret)
{
    char path[PATH_MAX];
    OCF_CLOSE int fd = -1;

    (void)snprintf(path, sizeof(path), "%s/%s", process, name);
    fd = open(path, O_RDONLY | O_CLOEXEC);
    return fd >= 0 && buf_read(ret, fd) == 0;
}

static bool
shares_network(const char *process)
{
    char path[PATH_MAX];
    struct stat theirs;
    struct stat own;

    (void)snprintf(path, sizeof(path), "%s/ns/net", process);
    return stat(path, &theirs) == 0 && stat("/proc/self/ns/net", &own) == 0 &&
           theirs.st_ino == own.st_ino;
}

/* Any user can give a process this name, and a container may have an executor of its own. */
static bool
is_executor(const char *process)
{
    OCF_BUF struct buf name = BUF_INIT(PATH_MAX);
    OCF_BUF struct buf status = BUF_INIT(ENVIRONMENT_MAX);

    /* The kernel keeps 15 characters of a name. */
    return read_file(process, "comm", &name) &&
           (strcmp(buf_str(&name), "pacemaker-execd\n") == 0 ||
            strcmp(buf_str(&name), "pacemaker-remot\n") == 0) &&
           read_file(process, "status", &status) &&
           strstr(buf_str(&status), "\nUid:\t0\t0\t") != nullptr && shares_network(process);
}

static bool
read_environment(struct buf *ret)
{
    glob_t processes = {};
    bool is_read = false;

    (void)glob("/proc/[0-9]*", GLOB_NOSORT, nullptr, &processes);
    for (size_t i = 0; !is_read && i < processes.gl_pathc; i++) {
        is_read = is_executor(processes.gl_pathv[i]) &&
                  read_file(processes.gl_pathv[i], "environ", ret) && ret->len > 0;
    }
    globfree(&processes);
    return is_read;
}

/* Whether the AWS client, libcurl or OpenSSL reads a variable. */
static bool
is_relevant(const char *name)
{
    const char *suffix = strrchr(name, '_');

    return text_begins_with(name, "AWS_") || text_begins_with(name, "SSL_CERT_") ||
           strcmp(name, "CURL_CA_BUNDLE") == 0 ||
           (suffix != nullptr && strcasecmp(suffix, "_proxy") == 0);
}

/* Give the variable of an entry "NAME=VALUE" the value that it has in `theirs`, or unset it. */
static void
adopt(const char *entry, const struct buf *theirs, struct buf *changed)
{
    OCF_FREE char *name = must_have(strndup(entry, strcspn(entry, "=")));
    const char *value = envz_get(theirs->data, theirs->len, name);
    const char *own = getenv(name);

    if (!is_relevant(name) ||
        strcmp(value == nullptr ? "" : value, own == nullptr ? "" : own) == 0) {
        return;
    }
    (void)(value == nullptr ? unsetenv(name) : setenv(name, value, 1));
    BUF_CAT(changed, changed->len == 0 ? "" : ", ", name);
}

bool
daemon_environment_adopt(struct buf *ret_changed)
{
    OCF_BUF struct buf theirs = BUF_INIT_SECRET(ENVIRONMENT_MAX);
    OCF_BUF struct buf names = BUF_INIT_SECRET(2 * ENVIRONMENT_MAX);

    if (!read_environment(&theirs)) {
        return false;
    }
    /* Copy the entries first, because unsetenv() changes `environ`. */
    for (char **entry = environ; *entry != nullptr; entry++) {
        buf_add(&names, *entry, strlen(*entry) + 1);
    }
    buf_add(&names, theirs.data, theirs.len);
    for (size_t at = 0; at < names.len; at += strlen(names.data + at) + 1) {
        adopt(names.data + at, &theirs, ret_changed);
    }
    return true;
}
