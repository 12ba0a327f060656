/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The input is a datagram. The listener gets it as a request, and the agent as an answer. */
#include "tests/fuzz.h"

#include "../control.h"

/* Connect two sockets, and send the datagram to the second one. */
static void
deliver(const char *datagram, size_t len, int fds[2])
{
    FUZZ_CHECK(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds) == 0);
    FUZZ_CHECK(send(fds[0], datagram, len, 0) == (ssize_t)len);
}

static void
read_as_listener(const char *datagram, size_t len, struct buf *trace)
{
    struct control_request sent = {.magic = 0};
    uint32_t command = 0;
    int fds[2];

    deliver(datagram, len, fds);
    command = control_read_request(fds[1]);
    FUZZ_CHECK(close(fds[0]) == 0 && close(fds[1]) == 0);
    if (len == sizeof(sent)) {
        memcpy(&sent, datagram, sizeof(sent));
    }
    FUZZ_CHECK(command == (sent.magic == CONTROL_MAGIC ? sent.command : 0));
    fuzz_say(trace, "%u\n", command);
}

static void
read_as_agent(const char *datagram, size_t len, struct buf *trace)
{
    static const struct control_status unknown = {.version = 0};
    struct control_status status = {.version = 12345};
    struct control_status sent = unknown;
    struct err e = {};
    int fds[2];
    int rc = 0;

    deliver(datagram, len, fds);
    rc = control_ask(fds[1], CONTROL_STATUS,
                     deadline_in(&clock_system, nullptr, FUZZ_PATIENCE_MS, -1), &status, &e);
    FUZZ_CHECK(close(fds[0]) == 0 && close(fds[1]) == 0);
    if (rc < 0) {
        FUZZ_CHECK(status.version == 12345);
        fuzz_error(trace, rc, &e);
        return;
    }
    if (len == sizeof(sent)) {
        memcpy(&sent, datagram, sizeof(sent));
    }
    FUZZ_CHECK(memcmp(sent.version == CONTROL_VERSION ? &sent : &unknown, &status, sizeof(sent)) ==
               0);
    fuzz_say(trace, "%llu\n", (unsigned long long)status.checks);
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    read_as_listener(text, len, trace);
    read_as_agent(text, len, trace);
}
