/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ping many hosts at the same time, by ICMP or by TCP. ICMP uses raw sockets, because even root may
 * open an ICMP datagram socket only if the sysctl net.ipv4.ping_group_range allows it.
 */
#include "base/ping.h"

#include <errno.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <poll.h>
#include <sys/epoll.h>

constexpr int TRIES = 3;

union socket_address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

/* The sockets of one ping. A socket that is not open is -1. */
struct sockets {
    struct ping *ping;
    uint16_t id; /* identifier of the echo requests, which differs from ping to ping */
    int icmp;
    int tcp;
};

static union socket_address
socket_address(const struct addr *a, uint16_t port)
{
    union socket_address ret = {.v6 = {.sin6_family = AF_INET6, .sin6_port = htons(port)}};

    if (a->family == AF_INET6) {
        ret.v6.sin6_addr = a->ip.v6;
    } else {
        ret.v4 = (struct sockaddr_in){AF_INET, htons(port), a->ip.v4, {}};
    }
    return ret;
}

/*
 * Open a socket, connect it to the host, and add it to the epoll set. A connected raw socket
 * receives packets from this host only. Returns -1 on failure. A failed connect() is not stored in
 * p->error, because it means that the host is unreachable.
 */
static int
open_socket(struct sockets *s, enum ping_method method, int epoll_fd)
{
    static const struct linger reset = {.l_onoff = 1};
    struct ping *p = s->ping;
    bool is_tcp = method == PING_TCP;
    int icmp = p->to.family == AF_INET6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP;
    int type = is_tcp ? SOCK_STREAM : SOCK_RAW;
    int fd = socket(p->to.family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, is_tcp ? 0 : icmp);
    union socket_address from = socket_address(&p->from, 0);
    union socket_address to = socket_address(&p->to, is_tcp ? p->port : 0);
    struct epoll_event event = {is_tcp ? EPOLLOUT | EPOLLONESHOT : EPOLLIN, {.ptr = s}};

    if (fd < 0 || (p->from.family != 0 && bind(fd, &from.any, sizeof(from)) < 0)) {
        p->error = errno;
    } else if (connect(fd, &to.any, sizeof(to)) == 0 || errno == EINPROGRESS) {
        /* Close a connection with a reset, which servers drop without logging an error. */
        (void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
        if (epoll_ctl(epoll_fd, EPOLL_CTL_ADD, fd, &event) == 0) {
            return fd;
        }
        p->error = errno;
    }
    base_close_p(&fd);
    return -1;
}

/*
 * Send an echo request, which has the same layout in ICMP and ICMPv6. The data bytes are zero, so
 * they do not change the checksum. For ICMPv6, the kernel overwrites the checksum.
 */
static void
send_echo_request(const struct sockets *s, uint16_t sequence)
{
    size_t len = sizeof(struct icmphdr) + s->ping->size;
    OCF_FREE struct icmphdr *h = must_have(calloc(1, len));
    uint32_t sum = (ICMP_ECHO << 8) + (uint32_t)s->id + sequence;

    h->type = s->ping->to.family == AF_INET6 ? ICMP6_ECHO_REQUEST : ICMP_ECHO;
    h->un.echo.id = htons(s->id);
    h->un.echo.sequence = htons(sequence);
    h->checksum = htons((uint16_t)~(sum + (sum >> 16)));
    (void)!send(s->icmp, h, len, 0);
}

/* Read one packet, and check whether it is the reply to an echo request of this ping. */
static bool
has_echo_reply(const struct sockets *s)
{
    bool is_v6 = s->ping->to.family == AF_INET6;
    uint8_t packet[128] = {};
    ssize_t len = recv(s->icmp, packet, sizeof(packet), 0);
    /* A raw IPv4 socket also delivers the IP header. */
    size_t start = is_v6 ? 0 : (size_t)(packet[0] & 0x0f) * 4;
    struct icmphdr h;

    memcpy(&h, packet + start, sizeof(h));
    return len >= (ssize_t)(start + sizeof(h)) &&
           h.type == (is_v6 ? ICMP6_ECHO_REPLY : ICMP_ECHOREPLY) && ntohs(h.un.echo.id) == s->id;
}

/* Check whether the host has accepted or refused the connection. */
static bool
has_tcp_answer(const struct sockets *s)
{
    int error = 0;
    socklen_t len = sizeof(error);

    return getsockopt(s->tcp, SOL_SOCKET, SO_ERROR, &error, &len) == 0 &&
           (error == 0 || error == ECONNREFUSED);
}

static void
close_sockets(struct sockets *s)
{
    base_close_p(&s->icmp);
    base_close_p(&s->tcp);
    s->icmp = s->tcp = -1;
}

/* Make attempt number `attempt`, counted from 0, unless the host has answered already. */
static void
send_attempt(struct sockets *s, uint16_t attempt, int epoll_fd)
{
    const struct ping *p = s->ping;
    bool has_icmp = (p->methods & PING_ICMP) != 0;

    if (p->answered != 0) {
        return;
    }
    if (has_icmp && attempt == 0) {
        s->icmp = open_socket(s, PING_ICMP, epoll_fd);
    }
    if (s->icmp >= 0) {
        send_echo_request(s, attempt);
    }
    if ((p->methods & PING_TCP) != 0 && attempt == (has_icmp ? 1 : 0)) {
        s->tcp = open_socket(s, PING_TCP, epoll_fd);
    }
}

/* Read answers until the deadline, or until `*missing`, the number of silent hosts, reaches 0. */
static int
read_answers(int epoll_fd, struct deadline d, size_t *missing)
{
    while (*missing > 0 && deadline_left_ms(d) > 0) {
        struct epoll_event event = {};
        struct sockets *s = nullptr;
        int rc = deadline_poll(d, epoll_fd, POLLIN);

        if (rc < 0) {
            return rc == -ERR_TIMEOUT ? 0 : rc;
        }
        if (epoll_wait(epoll_fd, &event, 1, 0) != 1) {
            continue;
        }
        s = event.data.ptr;
        /* Only the TCP socket waits for EPOLLOUT, which it also reports after a failure. */
        if ((event.events & EPOLLOUT) != 0) {
            s->ping->answered = has_tcp_answer(s) ? PING_TCP : 0;
        } else {
            s->ping->answered = has_echo_reply(s) ? PING_ICMP : 0;
        }
        if (s->ping->answered != 0) {
            close_sockets(s);
            (*missing)--;
        }
    }
    return 0;
}

int
ping_all(struct ping *pings, size_t n, struct deadline d, struct err *e)
{
    OCF_FREE struct sockets *sockets = NEW(struct sockets, n);
    OCF_CLOSE int epoll_fd = epoll_create1(EPOLL_CLOEXEC);
    size_t missing = 0;
    int rc = 0;

    if (epoll_fd < 0) {
        return err_set(e, ERR_SYSTEM, "cannot ping: %s", strerror(errno));
    }
    if (deadline_left_ms(d) < PING_MS) {
        return err_set(e, ERR_DEADLINE, "not enough time left for a ping");
    }
    for (size_t i = 0; i < n; i++) {
        pings[i].answered = 0;
        pings[i].error = 0;
        sockets[i] = (struct sockets){&pings[i], (uint16_t)((size_t)getpid() + i), -1, -1};
        missing += pings[i].methods != 0;
    }
    for (uint16_t attempt = 0; attempt < TRIES && rc == 0; attempt++) {
        for (size_t i = 0; i < n; i++) {
            send_attempt(&sockets[i], attempt, epoll_fd);
        }
        rc = read_answers(epoll_fd, deadline_cap(d, PING_MS / TRIES), &missing);
    }
    for (size_t i = 0; i < n; i++) {
        close_sockets(&sockets[i]);
    }
    return rc < 0 ? err_of(e, rc) : 0;
}

bool
ping_default_source(int family, struct addr *ret)
{
    OCF_CLOSE int fd = socket(family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    union socket_address a;
    socklen_t len = sizeof(a);

    /* These addresses are reserved for documentation, so only the default route matches them. */
    (void)!addr_parse(family == AF_INET6 ? "2001:db8::1" : "192.0.2.1", ret);
    a = socket_address(ret, 1);
    if (fd < 0 || connect(fd, &a.any, len) < 0 || getsockname(fd, &a.any, &len) < 0) {
        return false;
    }
    if (family == AF_INET6) {
        ret->ip.v6 = a.v6.sin6_addr;
    } else {
        ret->ip.v4 = a.v4.sin_addr;
    }
    return true;
}
