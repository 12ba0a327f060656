/* SPDX-License-Identifier: GPL-2.0-or-later */
/* cts/tests/agents/test_asking_servers.py asks real servers. */
#include "tests/harness.h"

#include "check/ask.h"

#include <sys/wait.h>

constexpr int WAIT_MS = 30000;
constexpr int BRIEF_MS = 300;

#define BYTES(literal) (literal), (sizeof(literal) - 1)

/* Return a socket that is bound to a free port of the loopback address. */
static int
bound(struct question *q)
{
    struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

    assert_int_equal(bind(fd, (struct sockaddr *)&a, sizeof(a)), 0);
    assert_int_equal(getsockname(fd, (struct sockaddr *)&a, &(socklen_t){sizeof(a)}), 0);
    assert_true(addr_parse("127.0.0.1", &q->address));
    q->port = ntohs(a.sin_port);
    return fd;
}

static struct answer
ask_within(const struct question *q, uint64_t ms)
{
    return ask_service(q, deadline_in(&clock_system, nullptr, ms, -1));
}

/* Ask a server that sends `reply` to one client, and reads until that has left. */
static struct answer
ask_server(struct question q, const char *reply, size_t len)
{
    OCF_CLOSE int fd = bound(&q);
    pid_t pid = listen(fd, 8) == 0 ? harness_fork() : -1;
    struct answer a;

    if (pid == 0) {
        int client = accept4(fd, nullptr, nullptr, SOCK_CLOEXEC);
        char request[512];

        if (write(client, reply, len) < 0 || shutdown(client, SHUT_WR) < 0) {
            _exit(1);
        }
        while (read(client, request, sizeof(request)) > 0) {
        }
        _exit(0);
    }
    a = ask_within(&q, WAIT_MS);
    assert_int_equal(waitpid(pid, nullptr, 0), pid);
    return a;
}

static struct answer
ask_server_of(enum protocol protocol, const char *reply, size_t len)
{
    return ask_server((struct question){.protocol = protocol}, reply, len);
}

static void
ask_hanging_server_gets_no_reply(void **)
{
    for (enum protocol protocol = PROTOCOL_TCP; protocol <= PROTOCOL_NFS; protocol++) {
        struct question q = {.protocol = protocol};
        OCF_CLOSE int fd = bound(&q);

        assert_int_equal(listen(fd, 8), 0);
        assert_int_equal(ask_within(&q, BRIEF_MS).result, ASK_NO_REPLY);
    }
}

static void
ask_closed_port_is_refused(void **)
{
    for (enum protocol protocol = PROTOCOL_TCP; protocol <= PROTOCOL_NFS; protocol++) {
        struct question q = {.protocol = protocol};
        OCF_CLOSE int fd = bound(&q);

        assert_int_equal(ask_within(&q, WAIT_MS).result, ASK_REFUSED);
    }
}

static void
ask_other_protocol_is_unexpected(void **)
{
    for (enum protocol protocol = PROTOCOL_HTTP; protocol <= PROTOCOL_NFS; protocol++) {
        assert_int_equal(ask_server_of(protocol, BYTES("SSH-2.0-OpenSSH_9.2\r\n")).result,
                         ASK_UNEXPECTED);
        assert_int_equal(ask_server_of(protocol, BYTES("")).result, ASK_UNEXPECTED);
    }
}

static void
ask_replies_have_their_results(void **)
{
    static const struct {
        enum protocol protocol;
        enum ask_result result;
        const char *reply;
        size_t len;
        const char *code;
    } cases[] = {
        {PROTOCOL_TCP, ASK_ANSWERED, BYTES(""), nullptr},
        {PROTOCOL_TCP, ASK_ANSWERED, BYTES("220 mail\r\n"), nullptr},
        {PROTOCOL_HTTP, ASK_ANSWERED, BYTES("HTTP/1.0 403 Forbidden\r\n\r\n"), nullptr},
        {PROTOCOL_HTTP, ASK_FAILING, BYTES("HTTP/1.0 503 Busy\r\n\r\n"), "HTTP 503"},
        {PROTOCOL_POSTGRESQL, ASK_FAILING, BYTES("E\0\0\0\x13SFATAL\0C53300\0\0"),
         "SQLSTATE 53300"},
        {PROTOCOL_POSTGRESQL, ASK_UNEXPECTED, BYTES("E\0\0\0\x13SFAT"), nullptr},
        {PROTOCOL_POSTGRESQL, ASK_UNEXPECTED, BYTES("R\0\0\0\0"), nullptr},
        {PROTOCOL_POSTGRESQL, ASK_UNEXPECTED, BYTES("R\xff\xff\xff\xff"), nullptr},
        {PROTOCOL_MARIADB, ASK_FAILING, BYTES("\3\0\0\0\xff\x10\x04"), "ERROR 1040"},
        {PROTOCOL_MARIADB, ASK_UNEXPECTED, BYTES("\xff\xff\0\0\x0a"), nullptr},
        {PROTOCOL_NFS, ASK_ANSWERED,
         BYTES("\x80\0\0\x18\0ocf\0\0\0\1\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"), nullptr},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct answer a = ask_server_of(cases[i].protocol, cases[i].reply, cases[i].len);

        print_message("case %zu\n", i);
        assert_int_equal(a.result, cases[i].result);
        if (cases[i].code != nullptr) {
            assert_string_equal(a.code, cases[i].code);
        }
    }
}

static void
ask_query_of_url_is_not_sent(void **)
{
    struct question q = {.protocol = PROTOCOL_HTTP, .url = "http://localhost/health?token=secret"};
    OCF_CLOSE int fd = bound(&q);
    pid_t pid = listen(fd, 8) == 0 ? harness_fork() : -1;
    char request[512] = "";

    if (pid == 0) {
        (void)ask_within(&q, WAIT_MS);
        _exit(0);
    }
    {
        OCF_CLOSE int client = accept4(fd, nullptr, nullptr, SOCK_CLOEXEC);

        assert_true(read(client, request, sizeof(request) - 1) > 0);
    }
    assert_int_equal(waitpid(pid, nullptr, 0), pid);
    assert_null(strstr(request, "secret"));
    request[strcspn(request, "\r")] = '\0';
    assert_string_equal(request, "GET /health HTTP/1.1");
}

static void
ask_error_counts_only_for_the_whole_url(void **)
{
    static const char error[] = "HTTP/1.0 500 No action\r\n\r\n";
    struct question q = {.protocol = PROTOCOL_HTTP, .url = "http://localhost/api?action=ping"};

    assert_int_equal(ask_server(q, BYTES(error)).result, ASK_ANSWERED);
    q.url = "http://localhost/api#part?";
    assert_int_equal(ask_server(q, BYTES(error)).result, ASK_FAILING);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ask_hanging_server_gets_no_reply),
        cmocka_unit_test(ask_closed_port_is_refused),
        cmocka_unit_test(ask_other_protocol_is_unexpected),
        cmocka_unit_test(ask_replies_have_their_results),
        cmocka_unit_test(ask_query_of_url_is_not_sent),
        cmocka_unit_test(ask_error_counts_only_for_the_whole_url),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
