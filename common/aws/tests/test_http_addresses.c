/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Test requests to hosts with several addresses, some of which do not answer. The hosts are in
 * namespaces of this process.
 *
 * An address that is DEAD does not answer a connection request, as behind a firewall or on a
 * machine without power. The kernel does the same for a listener whose queue is full.
 */
#include "tests/harness.h"

#include "aws/http.h"

#include <arpa/inet.h>
#include <dlfcn.h>
#include <net/if.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

constexpr int PORT = 8080;
constexpr int ISOLATED_NOT = 77;
constexpr int ADDRESSES = 4;
#define WARM_HOST "warm.test"

enum life {
    NONE = 0, /* no such address */
    GOOD,
    DEAD,
    REFUSES,
    HANGS, /* takes connections, and never answers */
};

static const char answer[] = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok";

struct wish {
    const char *name;
    enum life lives[ADDRESSES];
    bool ipv6;
    bool proxy; /* the addresses are those of a proxy */
    bool reads;
    uint64_t attempt_ms;
    unsigned attempts;            /* for the first answer; 0: there is none */
    unsigned connects[ADDRESSES]; /* by three requests; a refusal costs nothing */
};

/* How often libcurl has tried each address. */
static unsigned n_connects[ADDRESSES];

static size_t
index_of(const struct sockaddr *address)
{
    const struct sockaddr_in *v4 = (const struct sockaddr_in *)(const void *)address;
    const struct sockaddr_in6 *v6 = (const struct sockaddr_in6 *)(const void *)address;

    return address->sa_family == AF_INET ? (ntohl(v4->sin_addr.s_addr) & 0xffU) - 1
                                         : v6->sin6_addr.s6_addr[15] - 1U;
}

/* How often libcurl has waited for nothing but the time, as 7.88 does after an address failed. */
static unsigned n_idle;

/* These two take the place of the functions of libc, also for libcurl. */
int
poll(struct pollfd *fds, nfds_t n, int timeout_ms)
{
    int (*real)(struct pollfd *, nfds_t, int) = nullptr;

    *(void **)&real = dlsym(RTLD_NEXT, "poll");
    n_idle += n <= 1 && timeout_ms > 0; /* libcurl always has a descriptor to be woken by */
    return real(fds, n, timeout_ms);
}

int
connect(int fd, const struct sockaddr *address, socklen_t len)
{
    int (*real)(int, const struct sockaddr *, socklen_t) = nullptr;
    int domain = 0;
    socklen_t domain_len = sizeof(domain);

    *(void **)&real = dlsym(RTLD_NEXT, "connect");
    if (getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &domain_len) == 0 &&
        domain == address->sa_family && (domain == AF_INET || domain == AF_INET6) &&
        index_of(address) < ADDRESSES) {
        n_connects[index_of(address)]++;
    }
    return real(fd, address, len);
}

static bool
replace_file(const char *path, const char *text)
{
    char with[] = "/tmp/test_addresses-XXXXXX";
    int fd = mkstemp(with);
    bool replaced = fd >= 0 && write(fd, text, strlen(text)) == (ssize_t)strlen(text) &&
                    fchmod(fd, 0644) == 0 && mount(with, path, "none", MS_BIND, nullptr) == 0;

    if (fd >= 0) {
        (void)close(fd);
        (void)unlink(with);
    }
    return replaced;
}

static socklen_t
address_of(const struct wish *w, size_t i, struct sockaddr_storage *ret, char text[64])
{
    struct sockaddr_in *v4 = (struct sockaddr_in *)(void *)ret;
    struct sockaddr_in6 *v6 = (struct sockaddr_in6 *)(void *)ret;

    *ret = (struct sockaddr_storage){.ss_family = w->ipv6 ? AF_INET6 : AF_INET};
    (void)snprintf(text, 64, w->ipv6 ? "fd00::%zu" : "127.0.1.%zu", i + 1);
    assert_int_equal(
        inet_pton(ret->ss_family, text, w->ipv6 ? (void *)&v6->sin6_addr : (void *)&v4->sin_addr),
        1);
    v4->sin_port = htons(PORT); /* at the same place in both */
    return w->ipv6 ? sizeof(*v6) : sizeof(*v4);
}

static void
serve(int listener, enum life life)
{
    for (;;) {
        int fd = accept4(listener, nullptr, nullptr, SOCK_CLOEXEC);
        char request[4096];

        if (life == GOOD) {
            (void)!recv(fd, request, sizeof(request), 0);
            (void)!send(fd, answer, sizeof(answer) - 1, MSG_NOSIGNAL);
            (void)close(fd);
        }
    }
}

static void
fill_queue(const struct sockaddr_storage *address, socklen_t len)
{
    for (int i = 0; i < 4; i++) {
        int fd = socket(address->ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

        (void)connect(fd, (const struct sockaddr *)address, len);
    }
    (void)poll(nullptr, 0, 20);
}

static bool
add_ipv6_address(const struct sockaddr_storage *address)
{
    const struct sockaddr_in6 *v6 = (const struct sockaddr_in6 *)(const void *)address;
    struct { /* struct in6_ifreq of linux/ipv6.h, which does not go with netinet/in.h */
        struct in6_addr address;
        uint32_t prefix_len;
        int index;
        char unused[sizeof(struct ifreq)]; /* valgrind reads the request as a struct ifreq */
    } request = {v6->sin6_addr, 128, (int)if_nametoindex("lo"), ""};
    OCF_CLOSE int fd = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);

    return fd >= 0 && ioctl(fd, SIOCSIFADDR, &request) == 0;
}

static void
serve_warm_host(void)
{
    const struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    OCF_CLOSE int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

    assert_int_equal(bind(fd, (const struct sockaddr *)&address, sizeof(address)), 0);
    assert_int_equal(listen(fd, 1), 0);
    if (harness_fork() == 0) {
        serve(fd, GOOD);
    }
}

/* Create the host "aws.test" with all its addresses, and WARM_HOST. */
static bool
isolate(const struct wish *w)
{
    struct ifreq lo = {.ifr_name = "lo", .ifr_flags = IFF_UP | IFF_RUNNING};
    char hosts[512] = "127.0.0.1 " WARM_HOST "\n";
    int fd = -1;

    if (!harness_unshare(CLONE_NEWNET | CLONE_NEWNS) ||
        mount("none", "/", "none", MS_REC | MS_PRIVATE, nullptr) < 0) {
        return false;
    }
    fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || ioctl(fd, SIOCSIFFLAGS, &lo) < 0) {
        return false;
    }
    (void)close(fd);
    serve_warm_host();
    for (size_t i = 0; i < ADDRESSES && w->lives[i] != NONE; i++) {
        struct sockaddr_storage address;
        char text[64];
        socklen_t len = address_of(w, i, &address, text);

        (void)snprintf(hosts + strlen(hosts), sizeof(hosts) - strlen(hosts), "%s aws.test\n", text);
        if (w->ipv6 && !add_ipv6_address(&address)) {
            return false;
        }
        if (w->lives[i] == REFUSES) {
            continue;
        }
        fd = socket(address.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
        /* A new IPv6 address can be used after a moment. */
        for (int n = 0; n < 500 && bind(fd, (struct sockaddr *)&address, len) < 0; n++) {
            (void)poll(nullptr, 0, 10);
        }
        assert_int_equal(listen(fd, w->lives[i] == DEAD ? 0 : 64), 0);
        if (w->lives[i] == DEAD) {
            fill_queue(&address, len);
        } else if (harness_fork() == 0) {
            serve(fd, w->lives[i]);
        }
    }
    return replace_file("/etc/nsswitch.conf", "hosts: files\n") &&
           replace_file("/etc/hosts", hosts) && replace_file("/etc/gai.conf", "sortv4 no\n");
}

/* Repeat a request until it has an answer, as http_retry_all() does. Returns the attempts. */
static unsigned
ask(const struct wish *w, const struct http_transport *transport, const char *url)
{
    struct http_exchange x = {.request = {.method = "POST",
                                          .url = url,
                                          .body = "x",
                                          .body_len = 1,
                                          .max_answer = 100,
                                          .fresh = !w->reads,
                                          .attempt_ms = w->attempt_ms == 0 ? 2000 : w->attempt_ms}};
    struct http_exchange *const all[] = {&x};
    unsigned attempts = 0;

    do {
        assert_int_equal(
            transport->send(transport->arg, all, 1, deadline_in(&clock_system, nullptr, 60000, -1)),
            0);
        attempts++;
        print_message("    %s\n", x.error.code == 0 ? "answer" : x.error.text);
        assert_true(x.error.code == 0 || !x.answer.sent || w->lives[0] == HANGS);
    } while (x.error.code < 0 && attempts < 4);
    attempts = x.error.code < 0 ? 0 : attempts;
    http_exchange_done(&x);
    return attempts;
}

/*
 * Valgrind and qemu-user translate code when it first runs, which takes longer than the time limits
 * here. So each process first asks another host, with a transport of its own.
 */
static void
warm_up(void)
{
    static const struct wish patient = {.attempt_ms = 30000};
    struct http_transport transport;

    assert_int_equal(http_open(&(struct http_options){}, &transport, nullptr), 0);
    assert_int_equal(ask(&patient, &transport, "http://" WARM_HOST ":8080/"), 1);
    http_close(&transport);
}

/* Make three requests, as an action does. Returns an exit status. */
static int
ask_three_times(const struct wish *w)
{
    const struct http_options options = {.proxy = w->proxy ? "http://aws.test:8080" : nullptr};
    const char *url = w->proxy ? "http://ec2.invalid/" : "http://aws.test:8080/";
    struct http_transport transport;

    if (!isolate(w)) {
        return ISOLATED_NOT;
    }
    warm_up();
    memset(n_connects, 0, sizeof(n_connects));
    assert_int_equal(http_open(&options, &transport, nullptr), 0);
    assert_int_equal(ask(w, &transport, url), w->attempts);
    n_idle = 0;
    for (int i = 0; i < 2 && w->attempts > 0; i++) {
        assert_int_equal(ask(w, &transport, url), 1);
    }
    assert_true(n_idle == 0 || w->attempts == 0);
    http_close(&transport);
    print_message("    connects: %u %u %u\n", n_connects[0], n_connects[1], n_connects[2]);
    for (size_t i = 0; i < ADDRESSES; i++) {
        if (w->lives[i] != REFUSES && n_connects[i] != w->connects[i]) {
            return 1;
        }
    }
    return 0;
}

static void
http_dead_address_costs_a_second(void **)
{
    static const struct wish wishes[] = {
        {.name = "both good", .lives = {GOOD, GOOD}, .attempts = 1, .connects = {3, 0}},
        {.name = "first dead", .lives = {DEAD, GOOD}, .attempts = 1, .connects = {1, 3}},
        {.name = "second dead", .lives = {GOOD, DEAD}, .attempts = 1, .connects = {3, 0}},
        {.name = "two of three dead",
         .lives = {DEAD, DEAD, GOOD},
         .attempts = 1,
         .connects = {1, 1, 3}},
        {.name = "one dead, one refuses",
         .lives = {DEAD, REFUSES, GOOD},
         .attempts = 1,
         .connects = {1, 0, 3}},
        {.name = "short timeout",
         .lives = {DEAD, GOOD},
         .attempt_ms = 300,
         .attempts = 1,
         .connects = {1, 3}},
        {.name = "reads", .lives = {DEAD, GOOD}, .reads = true, .attempts = 1, .connects = {1, 3}},
        {.name = "IPv6", .lives = {DEAD, GOOD}, .ipv6 = true, .attempts = 1, .connects = {1, 3}},
        {.name = "proxy", .lives = {DEAD, GOOD}, .proxy = true, .attempts = 1, .connects = {1, 3}},
        {.name = "first takes connections, but never answers",
         .lives = {HANGS, GOOD},
         .attempt_ms = 300,
         .attempts = 2,
         .connects = {1, 3}},
        {.name = "no good one", .lives = {HANGS, REFUSES}, .attempt_ms = 300, .connects = {2}},
        {.name = "only one, dead", .lives = {DEAD}, .attempt_ms = 300, .connects = {4}},
        {.name = "all dead", .lives = {DEAD, DEAD}, .attempt_ms = 900, .connects = {4, 4}},
    };

    for (size_t i = 0; i < ARRAY_LEN(wishes); i++) {
        pid_t child = -1;
        int status = 0;

        print_message("  %s\n", wishes[i].name);
        child = fork();
        assert_true(child >= 0);
        if (child == 0) {
            _exit(ask_three_times(&wishes[i]));
        }
        assert_int_equal(waitpid(child, &status, 0), child);
        assert_true(WIFEXITED(status));
        if (WEXITSTATUS(status) == ISOLATED_NOT) {
            skip_because("cannot create namespaces with host names of their own");
        }
        assert_int_equal(WEXITSTATUS(status), 0);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(http_dead_address_costs_a_second),
    };

    return cmocka_run_group_tests_name("http_addresses", tests, nullptr, nullptr);
}
