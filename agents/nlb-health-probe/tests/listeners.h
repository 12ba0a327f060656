/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TESTS_LISTENERS_H
#define OCF_AWS_TESTS_LISTENERS_H

/* What the tests and the fuzz target of the listener share. */

#include "../listener.h"
#include "../tcp_port.h"

#include <stdio.h>

constexpr int WAIT_MS = 20000;
constexpr int SHORT_MS = 50;

static inline struct deadline
in(uint64_t ms)
{
    return deadline_in(&clock_system, nullptr, ms, -1);
}

/* A name of a resource that no other process of this host uses. */
static inline const char *
own_instance(void)
{
    static char name[32];

    (void)snprintf(name, sizeof(name), "test-%d", (int)getpid());
    return name;
}

/* Listen on a port that the kernel chooses, and store it in *t. Returns -1 if that fails. */
static inline int
listen_somewhere(struct tcp_port *t)
{
    struct sockaddr_in6 local = {};
    socklen_t len = sizeof(local);
    struct err e = {};
    int fd = -1;

    if (tcp_port_listen(t, &fd, &e) < 0 || getsockname(fd, (struct sockaddr *)&local, &len) < 0) {
        (void)fprintf(stderr, "%s\n", e.text);
        return -1;
    }
    t->port = ntohs(local.sin6_port); /* at the same offset for IPv4 and IPv6 */
    return fd;
}

static inline struct tcp_port
loopback(void)
{
    return (struct tcp_port){
        .address = {.family = AF_INET, .ip.v4.s_addr = htonl(INADDR_LOOPBACK), .prefix_len = 32}};
}

#endif
