/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find listening TCP sockets and their processes in /proc, which needs no kernel module. */
#include "base/listeners.h"

#include "base/array.h"
#include "base/parse.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>

#define STATE_LISTEN "0A"
constexpr int WORD_DIGITS = 8;

/* Parse `n` digits, which sscanf() has limited to those of upper-case hexadecimal numbers. */
static uint32_t
hexadecimal(const char *digits, size_t n)
{
    uint32_t value = 0;

    for (size_t i = 0; i < n; i++) {
        value = 16 * value + (uint32_t)(digits[i] <= '9' ? digits[i] - '0' : digits[i] - 'A' + 10);
    }
    return value;
}

/* The kernel prints an address as words of 32 bits. */
static struct addr
address_of(const char *digits)
{
    struct addr a = {.family = AF_INET6, .prefix_len = 128};
    uint32_t words[4] = {};
    size_t n = strlen(digits) / WORD_DIGITS;

    for (size_t i = 0; i < n; i++) {
        words[i] = hexadecimal(digits + i * WORD_DIGITS, WORD_DIGITS);
    }
    memcpy(a.ip.bytes, words, sizeof(words));
    if (n == 1 || IN6_IS_ADDR_V4MAPPED(&a.ip.v6)) {
        a = (struct addr){.family = AF_INET, .ip.bytes = {}, .prefix_len = 32};
        memcpy(a.ip.bytes, &words[n == 1 ? 0 : 3], sizeof(words[0]));
    }
    return a;
}

static int
read_table(const char *path, struct listeners *ret, struct err *e)
{
    FILE *table = fopen(path, "re");
    int error = table == nullptr && errno != ENOENT ? errno : 0; /* IPv6 may be turned off */
    char line[256];

    while (table != nullptr && fgets(line, sizeof(line), table) != nullptr) {
        struct listener l = {};
        char address[33];
        char port[5];
        char state[3];
        char backlog[9];
        char inode[21];

        if (sscanf(line,
                   "%*s %32[0-9A-F]:%4[0-9A-F] %*s %2s %*[^:]:%8[0-9A-F] %*s %*s %*s %*s %20s",
                   address, port, state, backlog, inode) != 5 ||
            !parse_number(inode, &l.inode)) {
            continue;
        }
        if (strcmp(state, STATE_LISTEN) != 0) {
            break; /* the listeners come before the connections, which may be many */
        }
        l.port = (uint16_t)hexadecimal(port, strlen(port));
        if (l.port == ret->port || ret->port == LISTENERS_ANY_PORT) {
            l.address = address_of(address);
            l.backlog = hexadecimal(backlog, strlen(backlog));
            ARRAY_PUSH(&ret->items, &ret->n, &l);
        }
    }
    if (table != nullptr) {
        error = ferror(table) != 0 ? EIO : 0;
        (void)fclose(table);
    }
    return error == 0 ? 0 : err_set(e, ERR_SYSTEM, "cannot read /proc: %s", strerror(error));
}

int
listeners_find(uint16_t port, struct listeners *ret, struct err *e)
{
    *ret = (struct listeners){.port = port};
    TRY(read_table("/proc/net/tcp", ret, e));
    return read_table("/proc/net/tcp6", ret, e);
}

void
listeners_done(struct listeners *l)
{
    free(l->items);
    *l = (struct listeners){};
}

bool
listener_is_wildcard(const struct listener *l)
{
    return IN6_IS_ADDR_UNSPECIFIED(&l->address.ip.v6);
}

bool
listeners_are_held_by(const struct listeners *l, uint64_t pid)
{
    char path[32];
    DIR *fds = nullptr;
    bool is_held = false;

    (void)snprintf(path, sizeof(path), "/proc/%llu/fd", (unsigned long long)pid);
    fds = l->n == 0 ? nullptr : opendir(path);
    if (fds == nullptr) {
        return false;
    }
    for (const struct dirent *fd = nullptr; !is_held && (fd = readdir(fds)) != nullptr;) {
        char target[32] = "";
        char number[21];
        uint64_t inode = 0;

        /* Unlike stat(), readlinkat() does not wait for a file system that hangs. */
        if (readlinkat(dirfd(fds), fd->d_name, target, sizeof(target) - 1) < 0 ||
            sscanf(target, "socket:[%20[0-9]", number) != 1 || !parse_number(number, &inode)) {
            continue;
        }
        for (size_t i = 0; i < l->n; i++) {
            is_held = is_held || l->items[i].inode == inode;
        }
    }
    (void)closedir(fds);
    return is_held;
}
