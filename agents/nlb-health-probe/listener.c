/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The listener answers the health checks of load balancers. It is a process that keeps running
 * between the actions of the agent. listener_process.c starts, finds and ends this process.
 *
 * The process has one thread with a libqb loop. It inherits its sockets from the agent, drops all
 * privileges, has no secrets, and writes no files.
 *
 * Untrusted clients can connect, so the listener limits the number of connections, the size of a
 * request and the time allowed to send it. The listener closes a connection once CONNECTIONS_MAX
 * newer connections have arrived. A new connection therefore always finds room, and slow clients
 * cannot lock out the load balancer.
 */
#include "listener.h"

#include "control.h"
#include "http_probe.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <netinet/in.h>
#include <poll.h>
#include <qb/qbloop.h>
#include <sys/prctl.h>
#include <sys/resource.h>

constexpr int CONNECTIONS_MAX = 512; /* maximum number of open connections */
/* Maximum number of connections accepted in one turn of the loop. */
constexpr int ACCEPT_BATCH = 64;
constexpr int PAUSE_MS = 100;  /* how long to pause if accept4() lacks descriptors or memory */
constexpr int CLIENTS_MAX = 8; /* maximum number of open connections to the control socket */
constexpr uint64_t NS_PER_MS = 1000000;
constexpr int NOBODY = 65534; /* uid and gid of the user "nobody", who owns no files */

/* Time in which a client must send its whole request. */
#ifdef FUZZING_BUILD_MODE_UNSAFE_FOR_PRODUCTION
/* Long enough that a slow fuzzing run never times out. */
constexpr int REQUEST_TIMEOUT_MS = 3600000;
#else
constexpr int REQUEST_TIMEOUT_MS = 5000;
#endif

/* An HTTP connection whose client has not sent the complete request yet. */
struct connection {
    bool is_open;
    uint64_t expires_ms;
    int fd;
    bool own; /* the client is on this host */
    size_t len;
    char text[HTTP_PROBE_HEAD_MAX];
};

static struct {
    qb_loop_t *loop;
    const char *path; /* URL path for HTTP health checks, or nullptr for TCP health checks */
    uid_t agent_uid;  /* only this user may send control requests */
    unsigned n_clients;
    int n_ports;
    struct connection ring[CONNECTIONS_MAX];
    size_t next; /* next slot of `ring` to use, which is also the oldest */
    uint64_t last_check_ms;
    uint64_t draining_since_ms;
    struct control_status counts;
} listener;

static uint64_t
now_ms(void)
{
    return clock_system.mono_ms(nullptr);
}

/*
 * Count an answer. `own` is true if the client is on this host. A successful check from this host
 * is not counted, because it does not show that the load balancer reaches the node.
 */
static void
count_answer(bool is_healthy, bool own)
{
    if (!is_healthy) {
        listener.counts.refused++;
    } else if (!own) {
        listener.counts.checks++;
        listener.last_check_ms = now_ms();
    }
}

/* --- HTTP connections ------------------------------------------------------------------------- */

/* Return the oldest open connection, or nullptr if no connection is open. */
static struct connection *
oldest_connection(void)
{
    for (size_t i = 0; i < CONNECTIONS_MAX; i++) {
        struct connection *c = &listener.ring[(listener.next + i) % CONNECTIONS_MAX];

        if (c->is_open) {
            return c;
        }
    }
    return nullptr;
}

static void
close_connection(struct connection *c)
{
    (void)qb_loop_poll_del(listener.loop, c->fd);
    (void)close(c->fd);
    c->is_open = false;
    listener.counts.open--;
}

/* Close a connection without an answer. */
static void
drop_connection(struct connection *c)
{
    listener.counts.dropped++;
    close_connection(c);
}

static void
answer(struct connection *c, int status, bool head_only)
{
    char text[HTTP_PROBE_ANSWER_MAX];

    if (status == 200 && listener.counts.draining != 0) {
        status = 503;
    }
    /* One send() is enough, because the short answer always fits into the socket buffer. */
    (void)!send(c->fd, text, http_probe_answer(status, head_only, text), MSG_NOSIGNAL);
    count_answer(status == 200, c->own);
    close_connection(c);
}

/* Do a single read on a connection, and answer the request if it is complete. */
static int32_t
on_readable(int32_t fd, int32_t, void *data)
{
    struct connection *c = data;
    ssize_t n = recv(fd, c->text + c->len, sizeof(c->text) - c->len, 0);

    if (n > 0) {
        bool head_only = false;
        int status = 0;

        c->len += (size_t)n;
        status = http_probe_status(c->text, c->len, listener.path, &head_only);
        if (status != 0) {
            answer(c, status, head_only);
        }
    } else if (n == 0 || (errno != EAGAIN && errno != EINTR)) {
        drop_connection(c);
    }
    return 0;
}

static void
open_connection(int fd, bool own)
{
    struct connection *c = &listener.ring[listener.next];

    if (c->is_open) {
        drop_connection(c);
    }
    *c = (struct connection){
        .is_open = true, .expires_ms = now_ms() + REQUEST_TIMEOUT_MS, .fd = fd, .own = own};
    listener.next = (listener.next + 1) % CONNECTIONS_MAX;
    listener.counts.open++;
    if (qb_loop_poll_add(listener.loop, QB_LOOP_HIGH, fd, POLLIN, c, on_readable) != 0) {
        drop_connection(c);
        return;
    }
    /*
     * Most requests arrive together with the connection. Read at once, so that such a request does
     * not have to wait behind slow clients.
     */
    (void)on_readable(fd, POLLIN, c);
}

/* Close all expired connections, and set a timer that calls this function again. */
static void
expire_connections(void *data)
{
    struct connection *oldest = nullptr;
    qb_loop_timer_handle timer = 0;
    uint64_t now = now_ms();
    uint64_t wait_ms = 0;

    while ((oldest = oldest_connection()) != nullptr && oldest->expires_ms <= now) {
        drop_connection(oldest);
    }
    wait_ms = oldest == nullptr ? REQUEST_TIMEOUT_MS : oldest->expires_ms - now;
    (void)qb_loop_timer_add(listener.loop, QB_LOOP_HIGH, wait_ms * NS_PER_MS, data,
                            expire_connections, &timer);
}

/* --- ports ------------------------------------------------------------------------------------ */

/*
 * Accept a connection, and return its descriptor or -1. After a failure, the connection stays in
 * the backlog, so the event loop tries again. If the process is out of descriptors or memory, close
 * the oldest connection so that the next attempt can succeed.
 */
static int
accept_connection(int fd, struct sockaddr_in6 *ret_peer)
{
    socklen_t len = sizeof(*ret_peer);
    int new_fd = accept4(fd, (struct sockaddr *)ret_peer, &len, SOCK_CLOEXEC | SOCK_NONBLOCK);

    if (new_fd < 0 && (errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM)) {
        struct connection *oldest = oldest_connection();

        if (oldest == nullptr) {
            (void)poll(nullptr, 0, PAUSE_MS);
        } else {
            drop_connection(oldest);
        }
    }
    return new_fd;
}

/* Return true if the client is on this host. In that case both ends have the same address. */
static bool
is_own(int fd, const struct sockaddr_in6 *peer)
{
    struct sockaddr_in6 local = {};
    socklen_t len = sizeof(local);

    if (getsockname(fd, (struct sockaddr *)&local, &len) < 0) {
        return false;
    }
    /*
     * Make the ports equal, so that only the addresses can differ. This also works for IPv4,
     * because sockaddr_in has its port at the same offset.
     */
    local.sin6_port = peer->sin6_port;
    return memcmp(&local, peer, len) == 0;
}

static int32_t
on_health_check(int32_t port_fd, int32_t, void *)
{
    struct sockaddr_in6 peer = {};
    int fd = -1;

    for (unsigned i = 0; i < ACCEPT_BATCH && (fd = accept_connection(port_fd, &peer)) >= 0; i++) {
        bool own = is_own(fd, &peer);

        listener.counts.accepted++;
        listener.counts.own += own;
        if (listener.path != nullptr) {
            open_connection(fd, own);
        } else {
            count_answer(true, own);
            (void)close(fd);
        }
    }
    return 0;
}

/* --- requests of agents ----------------------------------------------------------------------- */

/*
 * Refuse health checks from now on. HTTP health checks get status 503. For TCP health checks, the
 * ports are closed.
 */
static void
drain(void)
{
    listener.counts.draining = 1;
    listener.draining_since_ms = now_ms();
    for (int i = 0; listener.path == nullptr && i < listener.n_ports; i++) {
        (void)qb_loop_poll_del(listener.loop, LISTENER_FD_PORTS + i);
        (void)close(LISTENER_FD_PORTS + i);
    }
}

static int32_t
on_request(int32_t fd, int32_t, void *)
{
    struct control_status *counts = &listener.counts;
    uint32_t command = control_read_request(fd);

    if (command == CONTROL_DRAIN && counts->draining == 0) {
        drain();
    }
    if (command == CONTROL_DRAIN || command == CONTROL_STATUS) {
        counts->since_last_check_ms = now_ms() - listener.last_check_ms;
        counts->draining_ms = counts->draining == 0 ? 0 : now_ms() - listener.draining_since_ms;
        (void)!send(fd, counts, sizeof(*counts), MSG_NOSIGNAL);
    }
    (void)close(fd);
    listener.n_clients--;
    return -1; /* -1 tells libqb to stop polling the descriptor */
}

static int32_t
on_client(int32_t control_fd, int32_t, void *data)
{
    struct sockaddr_in6 ignored;
    int fd = accept_connection(control_fd, &ignored);

    if (fd >= 0 && listener.n_clients < CLIENTS_MAX && control_peer(fd).uid == listener.agent_uid &&
        qb_loop_poll_add(listener.loop, QB_LOOP_HIGH, fd, POLLIN, data, on_request) == 0) {
        listener.n_clients++;
    } else {
        base_close_p(&fd);
    }
    return 0;
}

/* --- the process ------------------------------------------------------------------------------ */

uid_t
listener_user(void)
{
    return geteuid() == 0 ? NOBODY : geteuid();
}

/* Drop all privileges, so that an attacker who takes over this process gains nothing. */
static bool
drop_privileges(void)
{
    const struct rlimit none = {0, 0};

    if (setrlimit(RLIMIT_CORE, &none) < 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) {
        return false;
    }
    return geteuid() != 0 ||
           (setgroups(0, nullptr) == 0 && setresgid(NOBODY, NOBODY, NOBODY) == 0 &&
            setresuid(NOBODY, NOBODY, NOBODY) == 0);
}

static bool
poll_sockets(void)
{
    for (int i = 0; i < listener.n_ports; i++) {
        if (qb_loop_poll_add(listener.loop, QB_LOOP_MED, LISTENER_FD_PORTS + i, POLLIN, nullptr,
                             on_health_check) != 0) {
            return false;
        }
    }
    return qb_loop_poll_add(listener.loop, QB_LOOP_HIGH, LISTENER_FD_CONTROL, POLLIN, nullptr,
                            on_client) == 0;
}

bool
listener_is(int argc, char *const *argv)
{
    return argc == 3 && strcmp(argv[0], LISTENER_NAME) == 0;
}

int
listener_main(char *const *argv)
{
    (void)prctl(PR_SET_NAME, LISTENER_NAME, 0, 0, 0);
    listener.path = argv[2][0] == '\0' ? nullptr : argv[2];
    listener.agent_uid = geteuid();
    listener.last_check_ms = now_ms();
    listener.counts.version = CONTROL_VERSION;
    /* Count the inherited port sockets now, before libqb opens further descriptors. */
    while (fcntl(LISTENER_FD_PORTS + listener.n_ports, F_GETFD) >= 0) {
        listener.n_ports++;
    }
    listener.loop = qb_loop_create();
    if (listener.loop == nullptr || !drop_privileges() || !poll_sockets()) {
        return EXIT_FAILURE;
    }
    expire_connections(nullptr);
    qb_loop_run(listener.loop);
    return EXIT_SUCCESS;
}
