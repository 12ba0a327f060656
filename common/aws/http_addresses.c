/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Limit the time that libcurl spends connecting to each IP address of a host. An address that has
 * not answered a connection request is called "silent", and later connections skip it.
 */
#include "aws/http_addresses.h"

#include "base/deadline.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/param.h>

/*
 * Timeout for connecting to one address. A connection between two continents takes 0.3 s. If no
 * address answers, the timeout is doubled, because a SYN packet may have been lost and the kernel
 * retransmits it only after one second.
 */
constexpr int PATIENCE_MS = 1000;
constexpr int DOUBLINGS_MAX = 4;
/*
 * Connecting to one address may use at most a third of the request's remaining time. The other two
 * thirds are needed for the TLS handshake and the answer, which each take about as long as
 * connecting.
 */
constexpr int PATIENCE_PART = 3;
/*
 * After a connection attempt fails, curl_multi_perform() is called this many times without a pause.
 * libcurl 7.88 needs one call to notice the failure and another to try the next address, so a pause
 * between the calls would delay the request by up to a second.
 */
constexpr int CALLS = 2;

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

/*
 * Start the connect timeout of a new socket. If ADDRESSES_CONNECTING_MAX sockets are already being
 * watched, only libcurl's own timeout applies to the new socket.
 */
static void
watch(const struct address_use *use, int fd)
{
    struct addresses *all = use->all;
    uint64_t now_ms = clock_system.mono_ms(nullptr);
    uint64_t part_ms = use->end_ms > now_ms ? (use->end_ms - now_ms) / PATIENCE_PART : 0;
    uint64_t until_ms = now_ms + MIN(part_ms, (uint64_t)PATIENCE_MS << use->doublings);
    size_t i = 0;

    /* Reuse an entry with the same descriptor, because its old socket must have been closed. */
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
addresses_open(void *arg, curlsocktype, struct curl_sockaddr *address)
{
    struct address_use *use = arg;
    struct sockaddr_storage asked = {};
    int fd = -1;

    if (address->addrlen <= sizeof(asked)) {
        memcpy(&asked, &address->addr, address->addrlen);
    }
    if (is_silent(use->all, &asked)) {
        /*
         * To skip this address, give libcurl a Unix socket. Connecting that socket to an IP address
         * fails at once, so libcurl tries the next address. Returning an error instead would make
         * libcurl 7.66 wait for its timeout.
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

/* Returns the state of a TCP socket, or 0 on error. */
static int
tcp_state(int fd)
{
    struct tcp_info info = {};
    socklen_t len = sizeof(info);

    return getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len) == 0 ? info.tcpi_state : 0;
}

/*
 * If an address has not answered within 0.2 s, libcurl may try another address in parallel ("happy
 * eyeballs"). When one of these attempts succeeds, mark the addresses of the other attempts as
 * silent, so that later connections skip them.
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
    uint64_t now_ms = clock_system.mono_ms(nullptr);
    uint64_t next_ms = now_ms + (uint64_t)max_ms;
    size_t kept = 0;

    add_losers(all);
    for (size_t i = 0; i < all->n_connecting; i++) {
        const struct connecting *c = &all->connecting[i];

        if (tcp_state(c->fd) != TCP_SYN_SENT) {
            all->calls = CALLS;
        } else if (c->until_ms <= now_ms) {
            /* Abort the connection attempt. libcurl sees an error and closes the socket. */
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
        /* Mark the address as silent, so that the next attempt begins with another address. */
        add_silent(all, &use->last);
    } else if (*result != CURLE_OK) {
        if (*result == CURLE_COULDNT_CONNECT && tried && is_silent(all, &use->last)) {
            *result = CURLE_OPERATION_TIMEDOUT;
            all->doublings = use->doublings < DOUBLINGS_MAX ? use->doublings + 1 : DOUBLINGS_MAX;
        }
        if (skipped) {
            all->n_silent = 0; /* all other addresses failed, so retry the skipped ones */
        }
        return skipped && !tried;
    }
    return false;
}
