/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Open TCP ports on this host, and send health checks to them as a load balancer would. */
#include "tcp_port.h"

#include "base/program.h"
#include "http_probe.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>

#define BACKLOG       4096 /* the kernel reduces this value to net.core.somaxconn */
#define SS_MS         1000
#define SS_OUTPUT_MAX 4096
#define REQUEST       "GET %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
#define STATUS_OK     "HTTP/1.1 200 "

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

/* Report which process uses a port. ss prints the process as users:(("nginx",pid=12,fd=3)). */
static int
report_in_use(const struct tcp_port *t, struct err *e)
{
    OCF_BUF struct buf output = BUF_INIT(SS_OUTPUT_MAX);
    char filter[32];
    const char *const argv[] = {"ss", "-Hltnp", filter, NULL};
    char name[16];
    char pid[16];

    (void)snprintf(filter, sizeof(filter), "sport = :%u", t->port);
    if (program_run(argv, NULL, deadline_in(&clock_system, NULL, SS_MS, -1), &output, e) == 0 &&
        sscanf(buf_str(&output), "%*[^\"]\"%15[^\"]\",pid=%15[0-9]", name, pid) == 2) {
        return err_set(e, ERR_SYSTEM, "cannot listen on %s: %s, by %s (pid %s)", TCP_PORT_TEXT(t),
                       strerror(EADDRINUSE), name, pid);
    }
    (void)err_set(e, ERR_SYSTEM, "cannot listen on %s: %s", TCP_PORT_TEXT(t), strerror(EADDRINUSE));
    return err_advise(e, "find the process with ss -ltnp");
}

static int
report_bind_error(const struct tcp_port *t, int error, struct err *e)
{
    if (error == EADDRINUSE) {
        return report_in_use(t, e);
    }
    if (error == EADDRNOTAVAIL) {
        (void)err_set(e, ERR_PARAM_LOCAL,
                      "cannot listen on %s: this node does not have the address", TCP_PORT_TEXT(t));
        return err_advise(e, "a virtual IP must start before this resource");
    }
    return err_set(e, ERR_SYSTEM, "cannot listen on %s: %s", TCP_PORT_TEXT(t), strerror(error));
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
    OCF_CLOSE int fd = new_socket(a.family);
    union socket_address address;
    const int yes = 1;

    if (fd < 0 && !one_family) { /* the kernel has no IPv6 */
        a.family = AF_INET;
        fd = new_socket(a.family);
    }
    if (fd < 0) {
        return err_set(e, ERR_SYSTEM, "cannot open a socket: %s", strerror(errno));
    }
    if (a.family == AF_INET6) {
        (void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &one_family, sizeof(one_family));
    }
    /* Closed connections of an earlier listener may still occupy the port (TIME_WAIT). */
    (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
    address = socket_address(&a, t->port);
    if (bind(fd, &address.any, sizeof(address)) < 0 || listen(fd, BACKLOG) < 0) {
        return report_bind_error(t, errno, e);
    }
    *ret_fd = fd;
    fd = -1;
    return 0;
}

/* --- check ------------------------------------------------------------------------------------ */

static int
report_no_answer(const struct tcp_port *t, enum err_code code, const char *why, struct err *e)
{
    return err_set(e, code, "%s does not answer a health check: %s", TCP_PORT_TEXT(t), why);
}

static int
wait_for(const struct tcp_port *t, struct deadline d, int fd, short events, struct err *e)
{
    int rc = deadline_poll(d, fd, events);

    return rc < 0 ? report_no_answer(t, (enum err_code) - rc, err_text(rc), e) : 0;
}

int
tcp_port_check(const struct tcp_port *t, const char *path, struct deadline d, struct err *e)
{
    const struct addr loopback = {.family = AF_INET, .ip.v4.s_addr = htonl(INADDR_LOOPBACK)};
    const struct addr *a = t->address.family == 0 ? &loopback : &t->address;
    union socket_address address = socket_address(a, t->port);
    OCF_CLOSE int fd = new_socket(a->family);
    char answer[HTTP_PROBE_ANSWER_MAX] = "";

    if (fd < 0) {
        return err_set(e, ERR_SYSTEM, "cannot open a socket: %s", strerror(errno));
    }
    /* If the connection fails later, send() or recv() returns the error. */
    if (connect(fd, &address.any, sizeof(address)) < 0 && errno != EINPROGRESS) {
        return report_no_answer(t, ERR_CONNECT, strerror(errno), e);
    }
    if (path != NULL) {
        char request[512];

        (void)snprintf(request, sizeof(request), REQUEST, path);
        TRY(wait_for(t, d, fd, POLLOUT, e));
        if (send(fd, request, strlen(request), MSG_NOSIGNAL) < 0) {
            return report_no_answer(t, ERR_CONNECT, strerror(errno), e);
        }
    }
    /*
     * The listener sends its whole answer at once, so one recv() is enough. For a TCP health check,
     * the listener sends nothing and closes the connection.
     */
    TRY(wait_for(t, d, fd, POLLIN, e));
    if (recv(fd, answer, sizeof(answer) - 1, 0) < 0) {
        return report_no_answer(t, ERR_CONNECT, strerror(errno), e);
    }
    if (path != NULL && strncmp(answer, STATUS_OK, strlen(STATUS_OK)) != 0) {
        answer[strcspn(answer, "\r\n")] = '\0';
        return report_no_answer(
            t, ERR_SERVICE, answer[0] == '\0' ? "connection closed without an answer" : answer, e);
    }
    return 0;
}
