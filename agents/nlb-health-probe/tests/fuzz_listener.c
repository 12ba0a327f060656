/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fuzz.h"

#include "../control.h"
#include "../http_probe.h"
#include "listeners.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/syscall.h>

/*
 * Several simultaneous health checks over sockets, in pieces. Each piece begins with a digit, the
 * number of the client that sends it. An empty piece closes the connection. The listener is a child
 * process that executes this program, as the agent executes itself.
 */

#define PATH "/healthz"
constexpr int CHECKS = 4; /* simultaneous clients */

struct check {
    int fd;
    bool ended; /* the client has closed the connection */
    size_t len;
    char text[HTTP_PROBE_HEAD_MAX];
};

static struct tcp_port port;
static struct listener_process listener = {.pid = -1};
static uint64_t n_accepted;

int LLVMFuzzerInitialize(int *argc, char ***argv);

int
LLVMFuzzerInitialize(int *argc, char ***argv)
{
    if (listener_is(*argc, *argv)) {
        _exit(listener_main(*argv));
    }
    return 0;
}

/* End the listener when this process ends for any reason. */
static void
watch(void)
{
    struct pollfd self = {.fd = (int)syscall(SYS_pidfd_open, getpid(), 0), .events = POLLIN};
    pid_t pid = fork();

    FUZZ_CHECK(self.fd >= 0 && pid >= 0);
    if (pid == 0) {
        while (poll(&self, 1, -1) < 0 && errno == EINTR) {
        }
        (void)syscall(SYS_pidfd_send_signal, listener.pidfd, SIGKILL, nullptr, 0);
        _exit(0);
    }
    FUZZ_CHECK(close(self.fd) == 0);
}

static void
start(void)
{
    OCF_CLOSE int fd = -1;

    port = loopback();
    fd = listen_somewhere(&port);
    FUZZ_CHECK(listener_spawn(own_instance(), PATH, &fd, 1, &listener, &(struct err){}) == 0);
    watch();
}

static void
open_check(struct check *c)
{
    struct sockaddr_in a = {
        .sin_family = AF_INET, .sin_port = htons(port.port), .sin_addr = port.address.ip.v4};
    const struct linger reset = {.l_onoff = 1};
    int on = 1;

    *c = (struct check){.fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    FUZZ_CHECK(c->fd >= 0 && connect(c->fd, (struct sockaddr *)&a, sizeof(a)) == 0);
    FUZZ_CHECK(setsockopt(c->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)) == 0);
    /* Reset the connection, because TIME_WAIT would use up the local ports. */
    FUZZ_CHECK(setsockopt(c->fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset)) == 0);
    n_accepted++;
}

static int
status_of(const struct check *c, bool *head_only)
{
    return http_probe_status(c->text, c->len, PATH, head_only);
}

/* Send a piece, unless the listener has answered already. */
static void
send_piece(struct check *c, const char *piece, size_t len)
{
    bool head_only = false;

    if (c->ended || status_of(c, &head_only) != 0) {
        return;
    }
    len = len < sizeof(c->text) - c->len ? len : sizeof(c->text) - c->len;
    if (len == 0) {
        c->ended = true;
        FUZZ_CHECK(shutdown(c->fd, SHUT_WR) == 0);
        return;
    }
    memcpy(c->text + c->len, piece, len);
    c->len += len;
    FUZZ_CHECK(send(c->fd, piece, len, MSG_NOSIGNAL) == (ssize_t)len);
}

/* Check that the listener sends the expected answer and closes the connection. */
static void
end_check(struct check *c, struct buf *trace)
{
    char wanted[HTTP_PROBE_ANSWER_MAX] = "";
    char got[2 * HTTP_PROBE_ANSWER_MAX];
    bool head_only = false;
    int status = status_of(c, &head_only);
    size_t wanted_len = status == 0 ? 0 : http_probe_answer(status, head_only, wanted);
    size_t len = 0;
    ssize_t n = 1;

    FUZZ_CHECK(c->ended || status != 0 || shutdown(c->fd, SHUT_WR) == 0);
    while (n > 0) {
        FUZZ_CHECK(deadline_poll(in(FUZZ_PATIENCE_MS), c->fd, POLLIN) == 0);
        FUZZ_CHECK(len < sizeof(got));
        n = recv(c->fd, got + len, sizeof(got) - len, 0);
        len += n > 0 ? (size_t)n : 0;
    }
    FUZZ_CHECK(close(c->fd) == 0);
    FUZZ_CHECK(len == wanted_len && memcmp(got, wanted, len) == 0);
    fuzz_say(trace, "%d\n", status);
}

/* Check that all connections were counted as local ones, and that none is open. */
static void
check_counts(void)
{
    OCF_LISTENER_PROCESS struct listener_process found = LISTENER_PROCESS_INIT;
    struct control_status s = {.version = 0};

    FUZZ_CHECK(listener_find(own_instance(), -1, &found, nullptr) == 1);
    FUZZ_CHECK(control_ask(found.control_fd, CONTROL_STATUS, in(FUZZ_PATIENCE_MS), &s, nullptr) ==
               0);
    FUZZ_CHECK(s.accepted == n_accepted && s.own == n_accepted);
    FUZZ_CHECK(s.checks == 0 && s.open == 0 && s.draining == 0);
    FUZZ_CHECK(s.refused + s.dropped <= n_accepted);
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    static struct check checks[CHECKS];
    const char *rest = text;
    size_t rest_len = len;
    const char *piece = nullptr;
    size_t piece_len = 0;

    if (listener.pid < 0) {
        start();
    }
    for (size_t i = 0; i < CHECKS; i++) {
        open_check(&checks[i]);
    }
    while (fuzz_next_piece(&rest, &rest_len, &piece, &piece_len)) {
        if (piece_len > 0 && *piece >= '0' && *piece < '0' + CHECKS) {
            send_piece(&checks[*piece - '0'], piece + 1, piece_len - 1);
        }
    }
    for (size_t i = 0; i < CHECKS; i++) {
        end_check(&checks[i], trace);
    }
    check_counts();
}
