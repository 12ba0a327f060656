/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "../health_port.h"
#include "base/sha256.h"
#include "listeners.h"

#include <poll.h>
#include <sys/stat.h>
#include <sys/wait.h>

/* The listeners are child processes that execute this program. These paths change what they do. */
#define LATER    "/later"    /* a listener of a later version, for TCP health checks */
#define DYING    "/die"      /* exits at once */
#define STUBBORN "/stubborn" /* ignores SIGTERM */

constexpr int DRAIN_MS = 200;

static struct ocf_ctx
context(const struct fake *f, struct params *p)
{
    return (struct ocf_ctx){.params = p,
                            .instance = own_instance(),
                            .operation = OCF_OP_MONITOR,
                            .deadline = in(WAIT_MS),
                            .cache = f->cache};
}

/* Open a listening socket, and return parameters with its port. nullptr: TCP health checks. */
static struct params
open_port(const char *path, int *ret_fd)
{
    struct tcp_port t = loopback();

    *ret_fd = listen_somewhere(&t);
    assert_true(*ret_fd >= 0);
    return (struct params){.port = t.port,
                           .bind = {.items = {t.address}, .n = 1},
                           .protocol = path == nullptr ? PROTOCOL_TCP : PROTOCOL_HTTP,
                           .path = path};
}

static struct params
free_port(const char *path)
{
    OCF_CLOSE int fd = -1;

    return open_port(path, &fd);
}

static void
wait_for_answer(const struct params *p)
{
    const struct tcp_port t = {.address = p->bind.items[0], .port = p->port};

    assert_int_equal(tcp_port_check(&t, nullptr, in(WAIT_MS), nullptr), 0);
}

static enum ocf_state
state_of(struct ocf_ctx *ctx)
{
    return health_port_state(ctx, &(struct control_status){}, &(struct err){});
}

/* Stop the resource, and check that it is stopped. Returns the signal that has ended a listener. */
static int
stop_resource(struct ocf_ctx *ctx)
{
    int status = 0;

    assert_int_equal(health_port_stop(ctx, &(struct err){}), 0);
    assert_int_equal(state_of(ctx), OCF_INACTIVE);
    while (waitpid(-1, &status, WNOHANG) > 0) {
    }
    return WTERMSIG(status);
}

/* The name of the control socket, which no release may change. */
static const char *
socket_name(const char *prefix, const char *suffix)
{
    static char name[CONTROL_NAME_MAX];
    char hash[SHA256_HEX_SIZE];

    (void)snprintf(name, sizeof(name), "listener nlb-health-probe %s", own_instance());
    assert_int_equal(sha256_hex(name, strlen(name), hash), 0);
    (void)snprintf(name, sizeof(name), "%s%s%s", prefix, hash, suffix);
    return name;
}

/* --- a listener of this version --------------------------------------------------------------- */

static void
health_port_start_look_and_stop(void **state)
{
    struct params p = free_port(nullptr);
    struct ocf_ctx ctx = context(*state, &p);
    struct ocf_ctx other = context(*state, &p);
    struct control_status status;
    struct err e = {};

    ctx.cache.dir_fd = -1; /* the listener needs no state directory */
    other.instance = "test-";
    assert_int_equal(state_of(&ctx), OCF_INACTIVE);
    assert_int_equal(health_port_start(&ctx, &e), 0);
    assert_int_equal(health_port_state(&ctx, &status, &e), OCF_ACTIVE);
    assert_int_equal(status.version, CONTROL_VERSION);
    assert_int_equal(status.own, 1); /* only the check of start: this one came after the counters */
    assert_int_equal(state_of(&other), OCF_INACTIVE);
    p.drain_ms = DRAIN_MS;
    assert_int_equal(stop_resource(&ctx), SIGTERM);
    assert_true(deadline_left_ms(ctx.deadline) <= WAIT_MS - DRAIN_MS);
    (void)stop_resource(&ctx);
}

/* Of two simultaneous starts, the second one fails and leaves the first listener alone. */
static void
listener_spawn_beside_another_is_refused(void **state)
{
    struct params p = free_port(nullptr);
    struct listener_process second = LISTENER_PROCESS_INIT;
    struct ocf_ctx ctx = context(*state, &p);
    struct err e = {};

    assert_int_equal(health_port_start(&ctx, &e), 0);
    assert_int_equal(listener_spawn(ctx.instance, nullptr, &(int){0}, 0, &second, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, "in use"));
    assert_int_equal(state_of(&ctx), OCF_ACTIVE);
    (void)stop_resource(&ctx);
}

static void
health_port_start_of_one_that_ends_at_once_says_how(void **state)
{
    struct params p = free_port(DYING);
    struct ocf_ctx ctx = context(*state, &p);
    struct err e = {};

    assert_int_equal(health_port_start(&ctx, &e), -ERR_SYSTEM);
    assert_int_equal(e.code, -ERR_SYSTEM);
    assert_string_equal(e.text, "the listener exited at once: exit code 3");
}

static void
listener_end_of_one_that_ignores_sigterm_or_has_ended(void **state)
{
    OCF_LISTENER_PROCESS struct listener_process found = LISTENER_PROCESS_INIT;
    struct params p = free_port(STUBBORN);
    struct ocf_ctx ctx = context(*state, &p);

    assert_int_equal(health_port_start(&ctx, &(struct err){}), 0);
    assert_int_equal(listener_find(ctx.instance, -1, &found, nullptr), 1);
    assert_int_equal(stop_resource(&ctx), SIGKILL);
    assert_int_equal(listener_end(&found, in(WAIT_MS), nullptr), 0);
}

static void
health_port_preflight_keeps_the_advice_in_a_long_reason(void **state)
{
    struct params p = {.port = 54321, .bind.n = 1};
    struct ocf_ctx ctx = context(*state, &p);
    OCF_FINDINGS struct findings findings = {};

    ctx.findings = &findings;
    assert_true(addr_parse("2001:db8:1111:2222:3333:4444:5555:6666", &p.bind.items[0]));
    health_port_preflight(&ctx);
    if (strstr(fake_instance_exit_reason(&ctx), "cannot listen") == nullptr) {
        skip_because("this host has no IPv6, or allows foreign addresses");
    }
    assert_non_null(
        strstr(fake_instance_exit_reason(&ctx), "; a virtual IP must start before this resource"));
}

/* Any user can fill the queue of the control socket. */
static void
health_port_with_a_full_queue_is_active_and_stops(void **state)
{
    OCF_LISTENER_PROCESS struct listener_process found = LISTENER_PROCESS_INIT;
    OCF_CLOSE int port_fd = -1;
    struct params p = open_port(nullptr, &port_fd);
    struct ocf_ctx ctx = context(*state, &p);
    int fd = -1;

    /* Without a second descriptor, the later listener does not accept control connections. */
    assert_int_equal(listener_spawn(ctx.instance, LATER, &port_fd, 1, &found, &(struct err){}), 0);
    wait_for_answer(&p);
    while ((fd = control_connect(socket_name("@ocf-aws/", ""))) >= 0) {
        (void)close(fd);
    }
    assert_int_equal(errno, EAGAIN);
    assert_int_equal(state_of(&ctx), OCF_ACTIVE);
    assert_int_equal(stop_resource(&ctx), SIGTERM);
}

/* --- a listener of a later version ------------------------------------------------------------ */

/*
 * Run the later listener. Its answers are longer, and have an unknown version. It writes each
 * command to the descriptor after its port.
 */
static int
be_later(void)
{
    const uint32_t answer[64] = {CONTROL_VERSION + 1};
    const int told = LISTENER_FD_PORTS + 1;
    struct pollfd p[] = {
        {.fd = LISTENER_FD_CONTROL, .events = fcntl(told, F_GETFD) < 0 ? 0 : POLLIN},
        {.fd = LISTENER_FD_PORTS, .events = POLLIN}};

    while (setuid(listener_user()) == 0 && poll(p, ARRAY_LEN(p), WAIT_MS) > 0) {
        OCF_CLOSE int client =
            p[0].revents == 0 ? -1 : accept4(p[0].fd, nullptr, nullptr, SOCK_CLOEXEC);
        OCF_CLOSE int checker =
            p[1].revents == 0 ? -1 : accept4(p[1].fd, nullptr, nullptr, SOCK_CLOEXEC);

        if (client >= 0) {
            unsigned char command = (unsigned char)control_read_request(client);

            (void)!write(told, &command, 1);
            (void)!send(client, answer, sizeof(answer), MSG_NOSIGNAL);
        }
    }
    return 5;
}

static void
health_port_of_a_later_version_goes_by_its_port_and_drains(void **state)
{
    OCF_LISTENER_PROCESS struct listener_process later = LISTENER_PROCESS_INIT;
    OCF_CLOSE int port_fd = -1;
    struct params p = open_port(nullptr, &port_fd);
    struct ocf_ctx ctx = context(*state, &p);
    struct control_status status = {.checks = 7};
    struct err e = {};
    unsigned char commands[8];
    int told[2];

    assert_int_equal(pipe2(told, O_CLOEXEC), 0);
    assert_int_equal(listener_spawn(ctx.instance, LATER, (int[]){port_fd, told[1]}, 2, &later, &e),
                     0);
    wait_for_answer(&p);
    assert_int_equal(health_port_state(&ctx, &status, &e), OCF_ACTIVE);
    assert_int_equal(status.checks, 0);
    p = free_port(nullptr);
    assert_int_equal(health_port_state(&ctx, &status, &e), OCF_FAILED);
    assert_int_equal(e.code, -ERR_SYSTEM);
    /* The time of an earlier drain is unknown, so the stop waits for the whole time. */
    p.drain_ms = DRAIN_MS;
    ctx.deadline = in(WAIT_MS);
    assert_int_equal(stop_resource(&ctx), SIGTERM);
    assert_true(deadline_left_ms(ctx.deadline) <= WAIT_MS - DRAIN_MS);
    assert_int_equal(read(told[0], commands, sizeof(commands)), 3);
    assert_int_equal(commands[2], CONTROL_DRAIN);
    (void)close(told[0]);
    (void)close(told[1]);
}

/* --- listeners of early releases -------------------------------------------------------------- */

/* Start a listener whose control socket is a file in the state directory, and has this mode. */
static pid_t
start_released(const struct fake *f, mode_t mode, struct params *ret)
{
    OCF_CLOSE int control_fd = -1;
    OCF_CLOSE int port_fd = -1;
    const char *instance = own_instance();
    char directory[32];
    pid_t pid = 0;

    *ret = open_port(nullptr, &port_fd);
    (void)snprintf(directory, sizeof(directory), "/proc/self/fd/%d/", f->cache.dir_fd);
    assert_int_equal(control_bind(socket_name(directory, ".sock"), &control_fd, &(struct err){}),
                     0);
    assert_int_equal(fchmod(control_fd, mode), 0);
    assert_int_equal(listen(control_fd, 8), 0);
    pid = harness_fork();
    if (pid == 0) {
        int high = fcntl(port_fd, F_DUPFD_CLOEXEC, 10);

        (void)dup2(fcntl(control_fd, F_DUPFD_CLOEXEC, 10), LISTENER_FD_CONTROL);
        (void)dup2(high, LISTENER_FD_PORTS);
        (void)close(LISTENER_FD_PORTS + 1);
        (void)execl("/proc/self/exe", LISTENER_NAME, instance, "", nullptr);
        _exit(127);
    }
    wait_for_answer(ret);
    return pid;
}

/* The first release started a second listener if the files of the first one had been removed. */
static void
health_port_finds_and_ends_released_listeners_without_their_files(void **state)
{
    struct fake *f = *state;
    struct params p;
    struct ocf_ctx ctx = context(f, &p);
    struct control_status status;
    struct err e = {};

    for (unsigned i = 0; i < 2; i++) {
        (void)start_released(f, CONTROL_MODE, &p);
        assert_int_equal(health_port_state(&ctx, &status, &e), OCF_ACTIVE);
        assert_int_equal(status.version, CONTROL_VERSION);
        assert_int_equal(unlinkat(f->cache.dir_fd, socket_name("", ".sock"), 0), 0);
        assert_int_equal(health_port_state(&ctx, &status, &e), OCF_ACTIVE);
        assert_int_equal(status.version, 0);
    }
    (void)stop_resource(&ctx);
    assert_int_equal(waitpid(-1, nullptr, WNOHANG), -1); /* no child process is left */
}

/* A process of the listener's user may have the arguments of the listener. */
static void
health_port_takes_no_process_without_a_control_socket(void **state)
{
    struct fake *f = *state;
    struct params p;
    struct ocf_ctx ctx = context(f, &p);
    pid_t pid = start_released(f, ACCESSPERMS, &p);

    (void)stop_resource(&ctx);
    assert_int_equal(waitpid(pid, nullptr, WNOHANG), 0);
    assert_int_equal(kill(pid, SIGKILL), 0);
    assert_int_equal(waitpid(pid, nullptr, 0), pid);
    assert_int_equal(unlinkat(f->cache.dir_fd, socket_name("", ".sock"), 0), 0);
}

int
main(int argc, char **argv)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(health_port_start_look_and_stop),
        FAKE_TEST(listener_spawn_beside_another_is_refused),
        FAKE_TEST(health_port_start_of_one_that_ends_at_once_says_how),
        FAKE_TEST(listener_end_of_one_that_ignores_sigterm_or_has_ended),
        FAKE_TEST(health_port_preflight_keeps_the_advice_in_a_long_reason),
        FAKE_TEST(health_port_with_a_full_queue_is_active_and_stops),
        FAKE_TEST(health_port_of_a_later_version_goes_by_its_port_and_drains),
        FAKE_TEST(health_port_finds_and_ends_released_listeners_without_their_files),
        FAKE_TEST(health_port_takes_no_process_without_a_control_socket),
    };

    if (!listener_is(argc, argv)) {
        return harness_has_pidfd()
                   ? cmocka_run_group_tests_name("health_port", tests, nullptr, nullptr)
                   : 0;
    }
    if (strcmp(argv[2], LATER) == 0) {
        return be_later();
    }
    (void)signal(SIGTERM, strcmp(argv[2], STUBBORN) == 0 ? SIG_IGN : SIG_DFL);
    return strcmp(argv[2], DYING) == 0 ? 3 : listener_main(argv);
}
