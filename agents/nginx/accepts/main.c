/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * nginx-accepts: fail if the workers of nginx have stopped accepting connections.
 *
 * ocf:heartbeat:nginx runs this as its external_monitor30_cmd. It sends no request, which a backend
 * might have to answer, so the protocol and the sites of the configuration do not matter. Whatever
 * cannot be found out counts as success, because a failure restarts the service.
 */
#include "base/buffer.h"
#include "base/deadline.h"
#include "base/listeners.h"
#include "base/parse.h"
#include "base/state.h"
#include "base/text.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/stat.h>

#define DEFAULT_CONFIG "/etc/nginx/nginx.conf"
constexpr int DEFAULT_TIMEOUT_MS = 30000;
constexpr int CONNECT_MS = 1000;
constexpr int POLL_MS = 100;
constexpr int TEXT_MAX = 8192;

static const char *
variable(const char *name, const char *otherwise)
{
    const char *value = getenv(name);

    return value == nullptr || value[0] == '\0' ? otherwise : value;
}

/* The master shows its command line in its title. Any user could show the same. */
static bool
is_master(int proc_fd, const char *pid, const char *config)
{
    OCF_CLOSE int process_fd = openat(proc_fd, pid, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    OCF_CLOSE int fd = -1;
    OCF_BUF struct buf title = BUF_INIT(TEXT_MAX);
    const char *option = nullptr;
    struct stat status;

    if (process_fd < 0 || fstat(process_fd, &status) < 0 || status.st_uid != geteuid()) {
        return false;
    }
    fd = openat(process_fd, "cmdline", O_RDONLY | O_CLOEXEC);
    if (fd < 0 || buf_read(&title, fd) == -ERR_SYSTEM ||
        !text_begins_with(buf_str(&title), "nginx: master process ")) {
        return false;
    }
    option = strstr(buf_str(&title), " -c ");
    return option != nullptr && strcmp(option + strlen(" -c "), config) == 0;
}

/* Find the socket of this nginx with the lowest port. All workers serve all ports. */
static bool
find_listener(const char *config, struct listener *ret)
{
    OCF_LISTENERS struct listeners all = {};
    DIR *proc = listeners_find(LISTENERS_ANY_PORT, &all, nullptr) < 0 ? nullptr : opendir("/proc");
    struct listener lowest = {};

    if (proc == nullptr) {
        return false;
    }
    for (const struct dirent *entry = nullptr; (entry = readdir(proc)) != nullptr;) {
        uint64_t pid = 0;

        if (!parse_number(entry->d_name, &pid) || !is_master(dirfd(proc), entry->d_name, config)) {
            continue;
        }
        for (struct listener *l = all.items; l < all.items + all.n; l++) {
            if ((lowest.port == 0 || l->port < lowest.port) &&
                listeners_are_held_by(&(struct listeners){.items = l, .n = 1}, pid)) {
                lowest = *l;
            }
        }
    }
    (void)closedir(proc);
    *ret = lowest;
    return lowest.port != 0;
}

/* Return how many connections wait at the address of a listener; 0 if that is unknown. */
static uint64_t
count_waiting(const struct listener *at)
{
    OCF_LISTENERS struct listeners all = {};
    uint64_t n = 0;

    (void)!listeners_find(at->port, &all, nullptr);
    for (size_t i = 0; i < all.n; i++) {
        n += addr_equal(&all.items[i].address, &at->address) ? all.items[i].backlog : 0;
    }
    return n;
}

/*
 * Connect, and close our half. That also queues the connection at a listener with `deferred`.
 * Linux takes a wildcard address for the loopback address. Returns the socket, or -1.
 */
static int
knock(const struct listener *at, struct deadline d)
{
    const struct addr *a = &at->address;
    const struct sockaddr_in v4 = {
        .sin_family = AF_INET, .sin_port = htons(at->port), .sin_addr = a->ip.v4};
    const struct sockaddr_in6 v6 = {
        .sin6_family = AF_INET6, .sin6_port = htons(at->port), .sin6_addr = a->ip.v6};
    bool is_v4 = a->family == AF_INET;
    int fd = socket(a->family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    if (fd >= 0) {
        (void)!connect(fd, is_v4 ? (const struct sockaddr *)&v4 : (const struct sockaddr *)&v6,
                       is_v4 ? sizeof(v4) : sizeof(v6));
        if (deadline_poll(deadline_cap(d, CONNECT_MS), fd, POLLOUT) == 0) {
            (void)shutdown(fd, SHUT_WR);
        }
    }
    return fd;
}

/*
 * Only a worker takes a connection from the queue, so one is alive if the queue empties or shrinks.
 * A firewall that stops our connection leaves the queue empty. The queue of an overloaded server
 * may always look full, so its end of our connection counts too.
 */
static bool
accepts(const struct listener *at, struct deadline d)
{
    OCF_CLOSE int fd = knock(at, d);
    uint64_t before = 0;

    while (deadline_sleep(d, POLL_MS) == 0) {
        uint64_t now = count_waiting(at);
        char byte = 0;

        if (now == 0 || now < before || recv(fd, &byte, 1, MSG_DONTWAIT) >= 0) {
            return true;
        }
        before = now;
    }
    return before == 0;
}

/* Describe the configuration on which the check runs. */
static void
describe(const char *config, const struct listener *at, struct buf *ret)
{
    struct stat status = {};

    (void)stat(config, &status);
    buf_addf(ret, "%u %lld %lld", at->port, (long long)status.st_mtime, (long long)status.st_size);
}

int
main(void)
{
    const char *config = variable("OCF_RESKEY_configfile", DEFAULT_CONFIG);
    OCF_CLEANUP(cache_close) struct cache state = {.dir_fd = -1};
    OCF_BUF struct buf key = BUF_INIT(TEXT_MAX);
    OCF_BUF struct buf present = BUF_INIT(TEXT_MAX);
    OCF_BUF struct buf passed = BUF_INIT(TEXT_MAX);
    uint64_t timeout_ms = 0;
    struct listener at;
    bool has_passed = false;

    if (!find_listener(config, &at)) {
        return EXIT_SUCCESS;
    }
    if (!parse_number(variable("OCF_RESKEY_CRM_meta_timeout", ""), &timeout_ms)) {
        timeout_ms = DEFAULT_TIMEOUT_MS;
    }
    cache_open(&state, getenv("HA_RSCTMP"));
    BUF_CAT(&key, "accepts nginx ", config);
    describe(config, &at, &present);
    has_passed = cache_get(&state, buf_str(&key), &passed) &&
                 strcmp(buf_str(&passed), buf_str(&present)) == 0;

    if (accepts(&at, deadline_in(&clock_system, nullptr, timeout_ms / 2, -1))) {
        if (!has_passed) {
            cache_put(&state, buf_str(&key), buf_str(&present), present.len);
        }
        return EXIT_SUCCESS;
    }
    (void)fprintf(stderr, "nginx accepts no connection on port %u%s\n", at.port,
                  has_passed ? "" : "; ignored, because it never has with this configuration");
    return has_passed ? EXIT_FAILURE : EXIT_SUCCESS;
}
