/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find listening TCP sockets and their processes in /proc, which needs no kernel module. */
#include "listeners.h"

#include "base/array.h"
#include "base/parse.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>

#define STATE_LISTEN "0A"
#define PLACE_MAX    48

/* Compare with "ADDRESS:PORT" of the kernel, which prints an address as words of 32 bits. */
static bool
is_place(const char *place, const struct addr *a, uint16_t port)
{
    bool is_v4 = a->family == AF_INET;
    uint32_t words[4] = {0, 0, htonl(0xffff), a->ip.v4.s_addr}; /* IPv4 on an IPv6 socket */
    char text[PLACE_MAX];

    if (!is_v4) {
        memcpy(words, a->ip.bytes, sizeof(words));
    }
    (void)snprintf(text, sizeof(text), "%08X%08X%08X%08X:%04X", words[0], words[1], words[2],
                   words[3], port);
    return strcmp(place, text) == 0 || (is_v4 && strcmp(place, &text[24]) == 0);
}

static int
read_table(const char *path, const struct addr *addresses, size_t n, struct listeners *ret,
           struct err *e)
{
    FILE *table = fopen(path, "re");
    int error = table == NULL && errno != ENOENT ? errno : 0; /* IPv6 may be turned off */
    char line[256];

    while (table != NULL && fgets(line, sizeof(line), table) != NULL) {
        char place[PLACE_MAX];
        char state[3];
        char number[21];
        uint64_t inode = 0;

        if (sscanf(line, "%*s %47s %*s %2s %*s %*s %*s %*s %*s %20s", place, state, number) != 3 ||
            !parse_number(number, &inode)) {
            continue;
        }
        if (strcmp(state, STATE_LISTEN) != 0) {
            break; /* the listeners come before the connections, which may be many */
        }
        for (size_t i = 0; i < n; i++) {
            if (is_place(place, &addresses[i], ret->port)) {
                ARRAY_PUSH(&ret->inodes, &ret->n, &inode);
            }
        }
    }
    if (table != NULL) {
        error = ferror(table) != 0 ? EIO : 0;
        (void)fclose(table);
    }
    return error == 0 ? 0 : err_set(e, ERR_SYSTEM, "cannot read /proc: %s", strerror(error));
}

int
listeners_find(const struct local_server *s, struct listeners *ret, struct err *e)
{
    enum { N_FIXED = 3 };
    /* A socket stays bound to an address that the node has lost. */
    struct addr addresses[N_FIXED + 2] = {{.family = AF_INET}, {.family = AF_INET6}, s->address};
    int n_tried = local_server_addresses(s, &addresses[N_FIXED], e);

    TRY(n_tried);
    ret->port = s->port;
    TRY(read_table("/proc/net/tcp", addresses, N_FIXED + (size_t)n_tried, ret, e));
    return read_table("/proc/net/tcp6", addresses, N_FIXED + (size_t)n_tried, ret, e);
}

bool
listeners_are_held_by(const struct listeners *l, uint64_t pid)
{
    char path[32];
    DIR *fds = NULL;
    bool is_held = false;

    (void)snprintf(path, sizeof(path), "/proc/%llu/fd", (unsigned long long)pid);
    fds = l->n == 0 ? NULL : opendir(path);
    if (fds == NULL) {
        return false;
    }
    for (const struct dirent *fd = NULL; !is_held && (fd = readdir(fds)) != NULL;) {
        char target[32] = "";
        char number[21];
        uint64_t inode = 0;

        /* Unlike stat(), readlinkat() does not wait for a file system that hangs. */
        if (readlinkat(dirfd(fds), fd->d_name, target, sizeof(target) - 1) < 0 ||
            sscanf(target, "socket:[%20[0-9]", number) != 1 || !parse_number(number, &inode)) {
            continue;
        }
        for (size_t i = 0; i < l->n; i++) {
            is_held = is_held || l->inodes[i] == inode;
        }
    }
    (void)closedir(fds);
    return is_held;
}
