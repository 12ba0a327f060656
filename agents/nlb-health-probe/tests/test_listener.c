/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "../control.h"
#include "listeners.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <poll.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>

/* listener_spawn() executes this program as the listener. */

constexpr int OPEN_MAX = 512; /* CONNECTIONS_MAX of the listener */
#define REQUEST "GET /health HTTP/1.1\r\n\r\n"

struct running {
    struct listener_process id;
    struct tcp_port port;
};

/* Start a listener, and wait until it can be found. nullptr: TCP health checks. */
static struct running
start(const char *path)
{
    struct running r = {.id = LISTENER_PROCESS_INIT, .port = loopback()};
    OCF_LISTENER_PROCESS struct listener_process found = LISTENER_PROCESS_INIT;
    OCF_CLOSE int fd = listen_somewhere(&r.port);
    struct deadline d = in(WAIT_MS);

    assert_int_equal(listener_spawn(own_instance(), path, &fd, 1, &r.id, &(struct err){}), 0);
    while (listener_find(own_instance(), -1, &found, nullptr) != 1 || found.control_fd < 0) {
        assert_int_equal(deadline_sleep(d, 1), 0);
    }
    return r;
}

static struct control_status
ask(enum control_command command)
{
    OCF_LISTENER_PROCESS struct listener_process found = LISTENER_PROCESS_INIT;
    struct control_status s;
    struct err e = {};

    if (listener_find(own_instance(), -1, &found, &e) != 1 ||
        control_ask(found.control_fd, command, in(WAIT_MS), &s, &e) < 0) {
        fail_msg("%s", e.text);
    }
    return s;
}

static void
stop_listener(struct running *r)
{
    assert_int_equal(listener_end(&r->id, in(WAIT_MS), nullptr), 0);
    (void)waitpid(r->id.pid, nullptr, 0);
    listener_process_done(&r->id);
}

static int
connect_to(const struct running *r)
{
    struct sockaddr_in a = {
        .sin_family = AF_INET, .sin_port = htons(r->port.port), .sin_addr = r->port.address.ip.v4};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

    assert_true(fd >= 0);
    assert_int_equal(connect(fd, (struct sockaddr *)&a, sizeof(a)), 0);
    return fd;
}

/* Whether the listener closes the connection in time. */
static bool
is_closed(int fd, uint64_t ms)
{
    char byte = 0;

    return deadline_poll(in(ms), fd, POLLIN) == 0 && recv(fd, &byte, 1, 0) <= 0;
}

static void
listener_counts_connections_of_this_host_apart(void **)
{
    struct running r = start(nullptr);

    for (unsigned i = 1; i <= 3; i++) {
        struct control_status s;

        assert_int_equal(tcp_port_check(&r.port, nullptr, in(WAIT_MS), nullptr), 0);
        s = ask(CONTROL_STATUS);
        assert_int_equal(s.accepted, i);
        assert_int_equal(s.own, i);
        assert_int_equal(s.checks, 0);
        assert_int_equal(s.open, 0);
    }
    stop_listener(&r);
}

/* The listener must have only one thread, because it uses no locks. */
static void
listener_has_one_thread(void **)
{
    struct running r = start("/health");
    int fd = connect_to(&r);
    unsigned n_threads = 0;
    char path[64];
    DIR *tasks = nullptr;

    assert_int_equal(tcp_port_check(&r.port, "/health", in(WAIT_MS), nullptr), 0);
    (void)snprintf(path, sizeof(path), "/proc/%d/task", (int)r.id.pid);
    tasks = opendir(path);
    assert_non_null(tasks);
    for (const struct dirent *entry = readdir(tasks); entry != nullptr; entry = readdir(tasks)) {
        n_threads += entry->d_name[0] != '.';
    }
    (void)closedir(tasks);
    assert_int_equal(n_threads, 1);
    (void)close(fd);
    stop_listener(&r);
}

static void
listener_makes_room_for_the_newest(void **)
{
    static int fds[OPEN_MAX + 10];
    struct running r = start("/health");
    struct control_status s;

    for (size_t i = 0; i < ARRAY_LEN(fds); i++) {
        fds[i] = connect_to(&r);
        /* Wait after each connection, so that their order is known. */
        do {
            s = ask(CONTROL_STATUS);
        } while (s.accepted <= i);
    }
    assert_int_equal(s.open, OPEN_MAX);
    assert_int_equal(s.dropped, ARRAY_LEN(fds) - OPEN_MAX);
    assert_true(is_closed(fds[0], WAIT_MS));
    assert_true(is_closed(fds[9], WAIT_MS));
    assert_false(is_closed(fds[10], 0));
    assert_int_equal(tcp_port_check(&r.port, "/health", in(WAIT_MS), nullptr), 0);
    for (size_t i = 0; i < ARRAY_LEN(fds); i++) {
        (void)close(fds[i]);
    }
    stop_listener(&r);
}

static void
listener_closes_who_does_not_ask_in_time(void **)
{
    struct running r = start("/health");
    int fd = connect_to(&r);
    struct control_status s;

    assert_int_equal(write(fd, REQUEST, 5), 5);
    assert_true(is_closed(fd, WAIT_MS));
    s = ask(CONTROL_STATUS);
    assert_int_equal(s.dropped, 1);
    assert_int_equal(s.open, 0);
    (void)close(fd);
    stop_listener(&r);
}

static void
listener_answers_a_request_in_pieces(void **)
{
    struct running r = start("/health");
    int fd = connect_to(&r);
    char answer[16] = "";

    for (size_t i = 0; i < strlen(REQUEST); i++) {
        assert_int_equal(write(fd, REQUEST + i, 1), 1);
        (void)ask(CONTROL_STATUS); /* its answer shows that the loop has run */
    }
    assert_int_equal(recv(fd, answer, 12, MSG_WAITALL), 12);
    assert_string_equal(answer, "HTTP/1.1 200");
    (void)close(fd);
    stop_listener(&r);
}

static void
listener_refuses_while_it_drains(void **)
{
    struct running bare = start(nullptr);
    struct control_status s = ask(CONTROL_DRAIN);

    assert_int_equal(s.draining, 1);
    assert_int_equal(tcp_port_check(&bare.port, nullptr, in(WAIT_MS), nullptr), -ERR_CONNECT);
    assert_int_equal(ask(CONTROL_STATUS).draining, 1);
    assert_true(ask(CONTROL_DRAIN).draining_ms >= s.draining_ms);
    stop_listener(&bare);
    {
        struct running web = start("/health");

        assert_int_equal(ask(CONTROL_DRAIN).draining, 1);
        assert_int_equal(tcp_port_check(&web.port, "/health", in(WAIT_MS), nullptr), -ERR_SERVICE);
        assert_int_equal(ask(CONTROL_STATUS).refused, 1);
        stop_listener(&web);
    }
}

/* Whether health checks are answered while other connections stay idle. */
static bool
serves_with(rlim_t descriptors)
{
    const struct rlimit few = {descriptors, descriptors};
    struct running r;
    int idle[3];
    bool good = setrlimit(RLIMIT_NOFILE, &few) == 0;

    r = start("/health");
    for (size_t i = 0; i < ARRAY_LEN(idle); i++) {
        idle[i] = connect_to(&r);
    }
    for (unsigned i = 0; good && i < 20; i++) {
        int more = connect_to(&r);

        good = tcp_port_check(&r.port, "/health", in(WAIT_MS), nullptr) == 0 &&
               ask(CONTROL_STATUS).own >= 2 * i;
        (void)close(more);
    }
    for (size_t i = 0; i < ARRAY_LEN(idle); i++) {
        base_close_p(&idle[i]);
    }
    stop_listener(&r);
    return good;
}

/* Use a child process, because a lowered limit cannot be raised again. */
static void
listener_with_few_descriptors_answers(void **)
{
    static const rlim_t limits[] = {70, 20, 16};

    for (size_t i = 0; i < ARRAY_LEN(limits); i++) {
        pid_t pid = harness_fork();
        int status = 0;

        if (pid == 0) {
            _exit(serves_with(limits[i]) ? 0 : 1);
        }
        assert_int_equal(waitpid(pid, &status, 0), pid);
        if (status != 0) {
            fail_msg("with %u descriptors: status %d", (unsigned)limits[i], status);
        }
    }
}

static void
control_read_takes_a_whole_question_only(void **)
{
    static const struct {
        struct control_request question;
        uint32_t more;
    } sent = {{.magic = CONTROL_MAGIC, .command = CONTROL_DRAIN}, 0};
    static const struct {
        size_t len;
        uint32_t command;
    } cases[] = {{sizeof(sent.question), CONTROL_DRAIN}, {sizeof(sent), 0}, {4, 0}};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        int fds[2];

        assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds), 0);
        assert_int_equal(send(fds[0], &sent, cases[i].len, 0), cases[i].len);
        assert_int_equal(control_read_request(fds[1]), cases[i].command);
        (void)close(fds[0]);
        (void)close(fds[1]);
    }
}

/* Answers of other versions, no answer, and a connection that is closed without an answer. */
static void
control_ask_takes_counters_of_its_own_version_only(void **)
{
    static const struct {
        uint32_t version;
        ssize_t len; /* -1: no answer */
        int rc;
        uint64_t checks;
    } cases[] = {{CONTROL_VERSION, sizeof(struct control_status), 0, 7},
                 {CONTROL_VERSION + 1, sizeof(struct control_status), 0, 0},
                 {CONTROL_VERSION, 8, 0, 0},
                 {CONTROL_VERSION, sizeof(struct control_status) + 8, 0, 0},
                 {0, 0, -ERR_CONNECT, 1},
                 {0, -1, -ERR_TIMEOUT, 1}};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const struct control_status answer[2] = {{.version = cases[i].version, .checks = 7}};
        struct control_status s = {.checks = 1};
        int fds[2];

        assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds), 0);
        assert_true(cases[i].len < 0 || send(fds[0], answer, (size_t)cases[i].len, 0) >= 0);
        assert_int_equal(control_ask(fds[1], CONTROL_STATUS, in(SHORT_MS), &s, nullptr),
                         cases[i].rc);
        assert_int_equal(s.checks, cases[i].checks);
        assert_int_equal(control_read_request(fds[0]), CONTROL_STATUS);
        (void)close(fds[0]);
        (void)close(fds[1]);
    }
}

int
main(int argc, char **argv)
{
    static const struct CMUnitTest questions[] = {
        cmocka_unit_test(control_ask_takes_counters_of_its_own_version_only),
        cmocka_unit_test(control_read_takes_a_whole_question_only),
    };
    static const struct CMUnitTest processes[] = {
        cmocka_unit_test(listener_counts_connections_of_this_host_apart),
        cmocka_unit_test(listener_has_one_thread),
        cmocka_unit_test(listener_makes_room_for_the_newest),
        cmocka_unit_test(listener_closes_who_does_not_ask_in_time),
        cmocka_unit_test(listener_answers_a_request_in_pieces),
        cmocka_unit_test(listener_refuses_while_it_drains),
        cmocka_unit_test(listener_with_few_descriptors_answers),
    };
    int failed = 0;

    if (listener_is(argc, argv)) {
        return listener_main(argv);
    }
    failed = cmocka_run_group_tests_name("listener", questions, nullptr, nullptr);
    if (harness_has_pidfd()) {
        failed += cmocka_run_group_tests_name("listener", processes, nullptr, nullptr);
    }
    return failed;
}
