/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Open TCP ports on this host, and send health checks to them as a load balancer would. */
#include "tcp_port.h"

#include "base/program.h"
#include "http_probe.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>

constexpr int BACKLOG = 4096; /* the kernel reduces this value to net.core.somaxconn */
constexpr int SS_MS = 1000;
constexpr int SS_OUTPUT_MAX = 4096;
#define REQUEST   "GET %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
#define STATUS_OK "HTTP/1.1 200 "

union socket_address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

static union socket_address
socket_address(const struct addr *a, uint16_t port)
{
    if (a->family == AF_INET) {
        return (union socket_address){
            .v4 = {.sin_family = AF_INET, .sin_addr = a->ip.v4, .sin_port = htons(port)}};
    }
    return (union socket_address){
        .v6 = {.sin6_family = AF_INET6, .sin6_addr = a->ip.v6, .sin6_port = htons(port)}};
}

const char *
tcp_port_text(const struct tcp_port *t, char out[TCP_PORT_TEXT_MAX])
{
    (void)snprintf(out, TCP_PORT_TEXT_MAX, t->address.family == AF_INET6 ? "[%s]:%u" : "%s:%u",
                   t->address.family == 0 ? "*" : ADDR_TEXT(&t->address), t->port);
    return out;
}

/* --- listen ----------------------------------------------------------------------------------- */

/*
 * Set the error for a failed bind(). If the port is in use, ask ss(8) which process has the port.
 * ss prints a process in the form users:(("nginx",pid=12,fd=3)).
 */
static int
report_bind_error(const struct tcp_port *t, int error, struct err *e)
{
    OCF_BUF struct buf output = BUF_INIT(SS_OUTPUT_MAX);
    char filter[32];
    const char *const argv[] = {"ss", "-Hltnp", filter, nullptr};
    char name[16];
    char pid[16];

    if (error == EADDRNOTAVAIL) {
        (void)err_set(e, ERR_PARAM_LOCAL,
                      "cannot listen on %s: this node does not have the address", TCP_PORT_TEXT(t));
        return err_advise(e, "a virtual IP must start before this resource");
    }
    (void)snprintf(filter, sizeof(filter), "sport = :%u", t->port);
    if (error == EADDRINUSE &&
        program_run(argv, nullptr, deadline_in(&clock_system, nullptr, SS_MS, -1), &output, e) ==
            0 &&
        sscanf(buf_str(&output), "%*[^\"]\"%15[^\"]\",pid=%15[0-9]", name, pid) == 2) {
        return err_set(e, ERR_SYSTEM, "cannot listen on %s: %s, by %s (pid %s)", TCP_PORT_TEXT(t),
                       strerror(error), name, pid);
    }
    (void)err_set(e, ERR_SYSTEM, "cannot listen on %s: %s", TCP_PORT_TEXT(t), strerror(error));
    return error == EADDRINUSE ? err_advise(e, "find the process with ss -ltnp") : -ERR_SYSTEM;
}

static int
new_socket(int family)
{
    return socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

int
tcp_port_listen(const struct tcp_port *t, int *ret_fd, struct err *e)
{
    /*
     * If no address is given, one IPv6 socket accepts both IPv6 and IPv4. An explicit "::" accepts
     * only IPv6, so that "0.0.0.0" can be bound as well.
     */
    const int one_family = t->address.family != 0;
    struct addr a = one_family ? t->address : (struct addr){.family = AF_INET6};
    int fd = new_socket(a.family);
    union socket_address address;
    const int yes = 1;

    if (fd < 0 && !one_family) { /* the kernel has no IPv6 */
        a.family = AF_INET;
        fd = new_socket(a.family);
    }
    *ret_fd = fd;
    if (fd < 0) {
        return err_set(e, ERR_SYSTEM, "cannot open a socket: %s", strerror(errno));
    }
    if (a.family == AF_INET6) {
        (void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &one_family, sizeof(one_family));
    }
    /* Allow bind() even if connections of an earlier listener are still in TIME_WAIT. */
    (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
    address = socket_address(&a, t->port);
    if (bind(fd, &address.any, sizeof(address)) < 0 || listen(fd, BACKLOG) < 0) {
        return report_bind_error(t, errno, e);
    }
    return 0;
}

/* --- check ------------------------------------------------------------------------------------ */

/*
 * Connect, send an HTTP request if `path` is not nullptr, and receive the answer. Returns 0,
 * -ERR_CONNECT with errno set, or an error of deadline_poll().
 */
static int
exchange(int fd, union socket_address address, const char *path, struct deadline d,
         char answer[HTTP_PROBE_ANSWER_MAX])
{
    /* If the connection fails later, send() or recv() returns the error. */
    if (connect(fd, &address.any, sizeof(address)) < 0 && errno != EINPROGRESS) {
        return -ERR_CONNECT;
    }
    if (path != nullptr) {
        char request[512];

        (void)snprintf(request, sizeof(request), REQUEST, path);
        TRY(deadline_poll(d, fd, POLLOUT));
        if (send(fd, request, strlen(request), MSG_NOSIGNAL) < 0) {
            return -ERR_CONNECT;
        }
    }
    /*
     * The listener sends its whole answer at once, so one recv() is enough. For a TCP health check,
     * the listener sends nothing and closes the connection.
     */
    TRY(deadline_poll(d, fd, POLLIN));
    return recv(fd, answer, HTTP_PROBE_ANSWER_MAX - 1, 0) < 0 ? -ERR_CONNECT : 0;
}

int
tcp_port_check(const struct tcp_port *t, const char *path, struct deadline d, struct err *e)
{
    const struct addr loopback = {.family = AF_INET, .ip.v4.s_addr = htonl(INADDR_LOOPBACK)};
    const struct addr *a = t->address.family == 0 ? &loopback : &t->address;
    OCF_CLOSE int fd = new_socket(a->family);
    char answer[HTTP_PROBE_ANSWER_MAX] = "";
    const char *why = nullptr;
    int rc = 0;

    if (fd < 0) {
        return err_set(e, ERR_SYSTEM, "cannot open a socket: %s", strerror(errno));
    }
    rc = exchange(fd, socket_address(a, t->port), path, d, answer);
    why = rc == -ERR_CONNECT ? strerror(errno) : err_text(rc);
    if (rc == 0 && path != nullptr && strncmp(answer, STATUS_OK, strlen(STATUS_OK)) != 0) {
        answer[strcspn(answer, "\r\n")] = '\0';
        why = answer[0] == '\0' ? "connection closed without an answer" : answer;
        rc = -ERR_SERVICE;
    }
    return rc < 0 ? err_set(e, (enum err_code) - rc, "%s does not answer a health check: %s",
                            TCP_PORT_TEXT(t), why)
                  : 0;
}
