/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Send tickle ACKs, and receive the resets that answer them. */
#include "vip/tickle.h"

#include <errno.h>
#include <linux/filter.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>

constexpr int FLAGS_OFFSET = 13;
constexpr int WINDOW = 1024;
constexpr int RECEIVE_BYTES = 8 << 20;

union socket_address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

static union socket_address
socket_address_of(const struct addr *a)
{
    union socket_address s = {.v6 = {.sin6_family = (sa_family_t)a->family}};

    if (a->family == AF_INET) {
        s.v4.sin_addr = a->ip.v4;
    } else {
        s.v6.sin6_addr = a->ip.v6;
    }
    return s;
}

/* A raw socket gets a copy of each segment. Only for IPv4 the IP header precedes it. */
static int
receive_only_resets(int fd, int family)
{
    struct sock_filter steps[] = {
        BPF_STMT(family == AF_INET ? BPF_LDX | BPF_B | BPF_MSH : BPF_LDX | BPF_IMM, 0),
        BPF_STMT(BPF_LD | BPF_B | BPF_IND, FLAGS_OFFSET),
        BPF_JUMP(BPF_JMP | BPF_JSET, TH_RST, 0, 1),
        BPF_STMT(BPF_RET, IP_MAXPACKET),
        BPF_STMT(BPF_RET, 0),
    };
    const struct sock_fprog program = {.len = ARRAY_LEN(steps), .filter = steps};

    return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program));
}

int
tickle_open(const struct addr *local, int *ret_fd, struct err *e)
{
    static const int size = RECEIVE_BYTES;
    const union socket_address address = socket_address_of(local);
    int fd = socket(local->family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_TCP);

    if (fd < 0 || receive_only_resets(fd, local->family) < 0 ||
        bind(fd, &address.any, sizeof(address)) < 0) {
        (void)err_set(e, ERR_SYSTEM, "cannot open a raw socket for %s: %s", ADDR_TEXT(local),
                      strerror(errno));
        base_close_p(&fd);
        return -ERR_SYSTEM;
    }
    /* With a smaller buffer, lost resets only cause further tickles. */
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size));
    *ret_fd = fd;
    return 0;
}

static uint32_t
sum_of(const uint8_t *bytes, size_t len)
{
    uint32_t sum = 0;

    for (size_t i = 0; i < len; i += 2) {
        sum += (uint32_t)bytes[i] << 8U | bytes[i + 1];
    }
    return sum;
}

/* The prefix of a mapped address adds nothing to a sum in one's complement. */
static uint16_t
checksum(const struct connection *c, const struct tcphdr *segment)
{
    uint32_t sum = sum_of(c->local.ip, sizeof(c->local.ip)) +
                   sum_of(c->peer.ip, sizeof(c->peer.ip)) + IPPROTO_TCP + sizeof(*segment) +
                   sum_of((const uint8_t *)segment, sizeof(*segment));

    while (sum > UINT16_MAX) {
        sum = (sum & UINT16_MAX) + (sum >> 16U);
    }
    return htons((uint16_t)~sum);
}

int
tickle_send(int fd, const struct connection *c, unsigned round)
{
    const struct addr peer = connection_address(&c->peer);
    const union socket_address to = socket_address_of(&peer);
    /*
     * A peer need not answer a number that happens to be in its window, and a firewall may drop
     * numbers beyond the window. In one of four rounds both numbers are old ones.
     */
    struct tcphdr segment = {.th_seq = htonl((round & 1U) << 31U),
                             .th_ack = htonl((round & 2U) << 30U),
                             .th_off = sizeof(segment) / sizeof(uint32_t),
                             .th_flags = TH_ACK,
                             .th_win = htons(WINDOW)};

    memcpy(&segment.th_sport, c->local.port, sizeof(segment.th_sport));
    memcpy(&segment.th_dport, c->peer.port, sizeof(segment.th_dport));
    segment.th_sum = checksum(c, &segment);
    return sendto(fd, &segment, sizeof(segment), 0, &to.any, sizeof(to)) < 0 ? errno : 0;
}

bool
tickle_next_reset(int fd, const struct addr *local, struct connection *ret)
{
    uint8_t packet[sizeof(struct iphdr) + MAX_IPOPTLEN + sizeof(struct tcphdr)] = {};
    struct addr peer = {.family = local->family};
    struct tcphdr segment = {};

    /* Other segments may have arrived before the socket had its filter. */
    while ((segment.th_flags & TH_RST) == 0) {
        union socket_address from = {.v6 = {}};
        socklen_t from_len = sizeof(from);

        if (recvfrom(fd, packet, sizeof(packet), 0, &from.any, &from_len) < 0) {
            return false;
        }
        if (local->family == AF_INET) {
            peer.ip.v4 = from.v4.sin_addr;
            memcpy(&segment, packet + (packet[0] & 0x0fU) * sizeof(uint32_t), sizeof(segment));
        } else {
            peer.ip.v6 = from.v6.sin6_addr;
            memcpy(&segment, packet, sizeof(segment));
        }
    }
    ret->local = connection_end(local, segment.th_dport);
    ret->peer = connection_end(&peer, segment.th_sport);
    return true;
}
