/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Limit the time for which libcurl tries an address of a host, and skip addresses that have not
 * answered.
 */
#include "aws/http_addresses.h"

#include "base/deadline.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/param.h>

/*
 * Time for connecting to an address. A connection between two continents takes 0.3 s. If no address
 * answers, the time doubles: a connection request may have been lost, and the kernel repeats it
 * after a second.
 */
#define PATIENCE_MS   1000
#define DOUBLINGS_MAX 4
/*
 * Connecting may take at most this part of the time left for an exchange, because TLS and the
 * answer take as long again. libcurl would take the next address after half of the time.
 */
#define PATIENCE_PART 3
/*
 * When an address has failed, libcurl 7.88 notices it in one call and tries the next address in
 * another call, for which it would wait up to a second.
 */
#define CALLS 2

static bool
is_silent(const struct addresses *all, const struct sockaddr_storage *address)
{
    for (size_t i = 0; i < all->n_silent && i < ADDRESSES_SILENT_MAX; i++) {
        if (memcmp(&all->silent[i], address, sizeof(*address)) == 0) {
            return true;
        }
    }
    return false;
}

static void
add_silent(struct addresses *all, const struct sockaddr_storage *address)
{
    if (!is_silent(all, address)) {
        all->silent[all->n_silent++ % ADDRESSES_SILENT_MAX] = *address;
    }
}

/* Watch a new socket. If there are too many, libcurl alone decides when to give up. */
static void
watch(const struct address_use *use, int fd)
{
    struct addresses *all = use->all;
    uint64_t now_ms = clock_system.mono_ms(NULL);
    uint64_t part_ms = use->end_ms > now_ms ? (use->end_ms - now_ms) / PATIENCE_PART : 0;
    uint64_t until_ms = now_ms + MIN(part_ms, (uint64_t)PATIENCE_MS << use->doublings);
    size_t i = 0;

    /* An entry with the same descriptor belongs to a socket that libcurl has closed. */
    while (i < all->n_connecting && all->connecting[i].fd != fd) {
        i++;
    }
    if (i < ADDRESSES_CONNECTING_MAX) {
        all->connecting[i] =
            (struct connecting){.fd = fd, .until_ms = until_ms, .use = use, .address = use->last};
        all->n_connecting = MAX(all->n_connecting, i + 1);
    }
}

curl_socket_t
addresses_open(void *arg, curlsocktype purpose, struct curl_sockaddr *address)
{
    struct address_use *use = arg;
    struct sockaddr_storage asked = {0};
    int fd = -1;

    (void)purpose;
    if (address->addrlen <= sizeof(asked)) {
        memcpy(&asked, &address->addr, address->addrlen);
    }
    if (is_silent(use->all, &asked)) {
        /*
         * On a Unix socket, connect() to an IP address fails at once, and libcurl takes the next
         * address. Without any socket, libcurl 7.66 would wait for the timeout.
         */
        use->skipped = true;
        use->all->calls = CALLS;
        return socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    }
    fd = socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
    if (fd >= 0) {
        use->last = asked;
        use->doublings = use->all->doublings;
        watch(use, fd);
    }
    return fd;
}

/* Returns the state of a TCP socket, or 0. */
static int
tcp_state(int fd)
{
    struct tcp_info info = {0};
    socklen_t len = sizeof(info);

    return getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len) == 0 ? info.tcpi_state : 0;
}

/*
 * Add the addresses that have lost a race to the silent ones. libcurl also connects by IPv4 if IPv6
 * has not answered within 0.2 s, and since 8.17 to the next address of any family.
 */
static void
add_losers(struct addresses *all)
{
    for (size_t i = 0; i < all->n_connecting; i++) {
        if (tcp_state(all->connecting[i].fd) != TCP_ESTABLISHED) {
            continue;
        }
        for (size_t k = 0; k < all->n_connecting; k++) {
            if (k != i && all->connecting[k].use == all->connecting[i].use) {
                add_silent(all, &all->connecting[k].address);
            }
        }
    }
}

int
addresses_check(struct addresses *all, int max_ms)
{
    uint64_t now_ms = clock_system.mono_ms(NULL);
    uint64_t next_ms = now_ms + (uint64_t)max_ms;
    size_t kept = 0;

    add_losers(all);
    for (size_t i = 0; i < all->n_connecting; i++) {
        const struct connecting *c = &all->connecting[i];

        if (tcp_state(c->fd) != TCP_SYN_SENT) {
            all->calls = CALLS;
        } else if (c->until_ms <= now_ms) {
            /* connect() ends with an error, and libcurl closes the socket. */
            (void)shutdown(c->fd, SHUT_RDWR);
            add_silent(all, &c->address);
            all->calls = CALLS;
        } else {
            next_ms = MIN(next_ms, c->until_ms);
            all->connecting[kept++] = *c;
        }
    }
    all->n_connecting = kept;
    if (all->calls > 0) {
        all->calls--;
        return 0;
    }
    return (int)(next_ms - now_ms);
}

bool
addresses_learn(struct address_use *use, CURLcode *result)
{
    struct addresses *all = use->all;
    bool tried = use->last.ss_family != AF_UNSPEC;
    bool skipped = use->skipped;

    use->skipped = false;
    if (*result == CURLE_OPERATION_TIMEDOUT && tried) {
        /* The next attempt then begins with another address. */
        add_silent(all, &use->last);
    } else if (*result != CURLE_OK) {
        if (*result == CURLE_COULDNT_CONNECT && tried && is_silent(all, &use->last)) {
            *result = CURLE_OPERATION_TIMEDOUT;
            all->doublings = use->doublings < DOUBLINGS_MAX ? use->doublings + 1 : DOUBLINGS_MAX;
        }
        if (skipped) {
            all->n_silent = 0; /* the others are no better */
        }
        return skipped && !tried;
    }
    return false;
}
