/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_program.h"
#include "tests/harness.h"

#include "listeners.h"

#include <sys/prctl.h>
#include <sys/wait.h>

#define PATH    "/health"
#define OK_TEXT "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n"

static struct tcp_port
port_of(const char *address)
{
    struct tcp_port t = {.port = 0};

    assert_true(address == nullptr || addr_parse(address, &t.address));
    return t;
}

/* Answer one connection from a child process. nullptr: close it without an answer. */
static pid_t
answer_once(int fd, const char *answer)
{
    pid_t pid = harness_fork();

    if (pid == 0) {
        char request[512];
        int flags = fcntl(fd, F_GETFL);
        int peer = fcntl(fd, F_SETFL, flags & ~O_NONBLOCK) < 0
                       ? -1
                       : accept4(fd, nullptr, nullptr, SOCK_CLOEXEC);

        if (peer >= 0 && answer != nullptr) {
            (void)!read(peer, request, sizeof(request));
            (void)!write(peer, answer, strlen(answer));
        }
        _exit(peer < 0);
    }
    assert_true(pid > 0);
    return pid;
}

static int
check_answered(const char *address, const char *path, const char *answer, struct err *e)
{
    struct tcp_port t = port_of(address);
    int fd = listen_somewhere(&t);
    pid_t pid = answer_once(fd, answer);
    int status = 0;
    int rc = tcp_port_check(&t, path, in(WAIT_MS), e);

    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_int_equal(status, 0);
    (void)close(fd);
    return rc;
}

static void
tcp_port_check_of_an_answer(void **)
{
    struct err e = {};

    assert_int_equal(check_answered("127.0.0.1", nullptr, nullptr, &e), 0);
    assert_int_equal(check_answered(nullptr, nullptr, nullptr, &e), 0);
    assert_int_equal(check_answered("127.0.0.1", PATH, OK_TEXT, &e), 0);
    assert_int_equal(check_answered("127.0.0.1", PATH, "HTTP/1.1 503 No\r\n\r\n", &e),
                     -ERR_SERVICE);
    assert_non_null(strstr(e.text, "does not answer a health check: HTTP/1.1 503 No"));
    assert_int_equal(check_answered("127.0.0.1", PATH, "SSH-2.0-x\r\n", &e), -ERR_SERVICE);
}

/* The kernel accepts the connection, but no process answers. */
static void
tcp_port_check_of_a_process_that_hangs_is_no_answer(void **)
{
    struct tcp_port t = port_of("127.0.0.1");
    int fd = listen_somewhere(&t);
    struct err e = {};

    assert_int_equal(tcp_port_check(&t, nullptr, in(SHORT_MS), &e), -ERR_TIMEOUT);
    assert_int_equal(tcp_port_check(&t, PATH, in(SHORT_MS), &e), -ERR_TIMEOUT);
    (void)close(fd);
    assert_int_equal(tcp_port_check(&t, nullptr, in(WAIT_MS), &e), -ERR_CONNECT);
    assert_non_null(strstr(e.text, "127.0.0.1:"));
}

static void
tcp_port_listen_in_use_says_by_whom(void **)
{
    static const char *const addresses[] = {nullptr, "127.0.0.1"};
    char who[96];
    char name[17] = "";

    assert_int_equal(prctl(PR_GET_NAME, name, 0, 0, 0), 0);
    (void)snprintf(who, sizeof(who), "Address already in use, by %s (pid %d)", name, (int)getpid());
    for (size_t i = 0; i < ARRAY_LEN(addresses); i++) {
        struct tcp_port t = port_of(addresses[i]);
        int fd = listen_somewhere(&t);
        struct err e = {};
        OCF_CLOSE int second = -1;

        t.address = (struct addr){.family = 0};
        assert_int_equal(tcp_port_listen(&t, &second, &e), -ERR_SYSTEM);
        if (strstr(e.text, who) == nullptr) {
            fail_msg("%s", e.text);
        }
        (void)close(fd);
    }
}

static void
tcp_port_listen_in_use_without_ss_says_how_to_find_out(void **)
{
    struct tcp_port t = loopback();
    OCF_CLOSE int fd = listen_somewhere(&t);
    struct err e = {};
    OCF_CLOSE int second = -1;

    fake_program("ss", "exit 127");
    assert_int_equal(tcp_port_listen(&t, &second, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, "Address already in use"));
    assert_string_equal(e.advice, "find the process with ss -ltnp");
}

/* 0.0.0.0 and :: can be open at the same time. */
static void
tcp_port_listen_on_both_families_by_name(void **)
{
    struct tcp_port v6 = port_of("::");
    struct tcp_port v4 = port_of("0.0.0.0");
    int fds[2] = {listen_somewhere(&v6), -1};
    struct err e = {};

    v4.port = v6.port;
    if (tcp_port_listen(&v4, &fds[1], &e) < 0) {
        fail_msg("%s", e.text);
    }
    (void)close(fds[0]);
    (void)close(fds[1]);
}

static void
tcp_port_listen_on_an_address_of_another_host(void **)
{
    struct tcp_port t = port_of("192.0.2.1");
    struct err e = {};
    OCF_CLOSE int fd = -1;

    t.port = 5432;
    assert_int_equal(tcp_port_listen(&t, &fd, &e), -ERR_PARAM_LOCAL);
    assert_non_null(strstr(e.text, "192.0.2.1:5432"));
}

static void
tcp_port_text_forms(void **)
{
    static const struct {
        const char *address;
        const char *text;
    } cases[] = {
        {nullptr, "*:80"}, {"10.0.2.10", "10.0.2.10:80"}, {"2001:db8::1", "[2001:db8::1]:80"}};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct tcp_port t = port_of(cases[i].address);

        t.port = 80;
        assert_string_equal(TCP_PORT_TEXT(&t), cases[i].text);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(tcp_port_check_of_an_answer),
        cmocka_unit_test(tcp_port_check_of_a_process_that_hangs_is_no_answer),
        cmocka_unit_test(tcp_port_listen_in_use_says_by_whom),
        cmocka_unit_test_setup_teardown(tcp_port_listen_in_use_without_ss_says_how_to_find_out,
                                        fake_program_setup, fake_program_teardown),
        cmocka_unit_test(tcp_port_listen_on_both_families_by_name),
        cmocka_unit_test(tcp_port_listen_on_an_address_of_another_host),
        cmocka_unit_test(tcp_port_text_forms),
    };

    return cmocka_run_group_tests_name("tcp_port", tests, nullptr, nullptr);
}
