/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "ocf/active_marker.h"

#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

/* Forbid or allow changes of a directory, as on a read-only file system. */
static bool
make_immutable(int dir_fd, bool immutable)
{
    unsigned flags = 0;

    if (ioctl(dir_fd, FS_IOC_GETFLAGS, &flags) < 0) {
        return false;
    }
    flags = immutable ? flags | FS_IMMUTABLE_FL : flags & ~(unsigned)FS_IMMUTABLE_FL;
    return ioctl(dir_fd, FS_IOC_SETFLAGS, &flags) == 0;
}

/* Check that a failed removal prints a warning with the reason. */
static void
assert_warns(const struct ocf_ctx *ctx, const char *reason)
{
    struct fake_instance_stderr caught;
    char told[512];

    fake_instance_stderr_begin(&caught);
    active_marker_remove(ctx);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    assert_int_equal(strncmp(told, "WARNING: stopped, but its state file remains: ", 46), 0);
    assert_non_null(strstr(told, reason));
}

static void
active_marker_look_tells_a_started_node_from_a_stopped_one(void **state)
{
    struct fake *f = *state;
    FAKE_INSTANCE ctx;
    struct err e = {};

    fake_instance_init(f, &ctx, nullptr);
    assert_int_equal(active_marker_state(&ctx, &e), OCF_INACTIVE);
    assert_int_equal(e.code, -ERR_NOT_FOUND);
    assert_string_equal(e.text, "the state file of the start was deleted");
    assert_int_equal(e.clients, CLIENTS_UNKNOWN);
    ctx.operation = OCF_OP_PROBE;
    assert_int_equal(active_marker_state(&ctx, &e), OCF_INACTIVE);
    assert_string_equal(e.text, "not started on this node");
    e = (struct err){};
    assert_int_equal(active_marker_set(&ctx, &e), 0);
    assert_int_equal(active_marker_state(&ctx, &e), OCF_ACTIVE);
    assert_int_equal(active_marker_set(&ctx, &e), 0); /* start of an active resource */
    assert_int_equal(active_marker_state(&ctx, &e), OCF_ACTIVE);
    active_marker_remove(&ctx);
    assert_int_equal(active_marker_state(&ctx, &e), OCF_INACTIVE);
    active_marker_remove(&ctx); /* stop of a stopped resource */
}

/* Later actions, which are other processes, must find the marker. */
static void
active_marker_set_outlives_the_action(void **state)
{
    struct fake *f = *state;
    struct cache again;
    struct err e = {};
    FAKE_INSTANCE start;
    FAKE_INSTANCE monitor;

    fake_instance_init(f, &start, nullptr);
    assert_int_equal(active_marker_set(&start, &e), 0);
    cache_open(&again, f->dir);
    fake_instance_init(f, &monitor, nullptr);
    monitor.cache = again;
    assert_int_equal(active_marker_state(&monitor, &e), OCF_ACTIVE);
    cache_close(&again);
}

static void
active_marker_of_another_resource_or_agent_is_another(void **state)
{
    static const struct ocf_agent other = {.metadata = {.name = "test-agent2"}};
    struct fake *f = *state;
    struct err e = {};
    FAKE_INSTANCE vip;
    FAKE_INSTANCE vip2;
    FAKE_INSTANCE elsewise;

    fake_instance_init(f, &vip, nullptr);
    fake_instance_init(f, &vip2, nullptr);
    vip2.instance = "vip2";
    fake_instance_init(f, &elsewise, &other);
    assert_int_equal(active_marker_set(&vip, &e), 0);
    assert_int_equal(active_marker_state(&vip2, &e), OCF_INACTIVE);
    assert_int_equal(active_marker_state(&elsewise, &e), OCF_INACTIVE);
    assert_int_equal(active_marker_set(&vip2, &e), 0);
    active_marker_remove(&vip2);
    active_marker_drop(&elsewise);
    assert_int_equal(active_marker_state(&vip, &e), OCF_ACTIVE);
}

static void
active_marker_drop_removes_it(void **state)
{
    struct fake *f = *state;
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    assert_int_equal(active_marker_set(&ctx, &e), 0);
    active_marker_drop(&ctx);
    assert_int_equal(active_marker_state(&ctx, &e), OCF_INACTIVE);
    active_marker_drop(&ctx);
}

/* If the marker cannot be checked, the resource must not be reported as "not running". */
static void
active_marker_that_cannot_be_looked_for_is_unknown(void **state)
{
    struct fake *f = *state;
    FAKE_INSTANCE ctx;
    struct err e = {};

    fake_instance_init(f, &ctx, nullptr);
    ctx.cache = (struct cache){.dir_fd = -1, .dir = "/run/x/ocf-aws", .error = ENOSPC};
    assert_int_equal(active_marker_state(&ctx, &e), OCF_UNKNOWN);
    assert_int_equal(e.code, -ERR_SYSTEM);
    assert_string_equal(e.text, "cannot use /run/x/ocf-aws: No space left on device");
    e = (struct err){};
    assert_int_equal(active_marker_set(&ctx, &e), -ERR_SYSTEM);
    assert_int_equal(e.code, -ERR_SYSTEM);
    assert_warns(&ctx, "No space left");
    active_marker_drop(&ctx); /* ignores the failure */
}

/* A start must fail if it cannot create the marker. */
static void
active_marker_in_a_directory_that_went_away_is_told(void **state)
{
    struct fake *f = *state;
    FAKE_INSTANCE ctx;
    struct err e = {};

    fake_instance_init(f, &ctx, nullptr);
    assert_int_equal(rmdir(f->cache.dir), 0);
    assert_int_equal(active_marker_set(&ctx, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, f->cache.dir));
    assert_non_null(strstr(e.text, strerror(ENOENT)));
    assert_int_equal(active_marker_state(&ctx, &e), OCF_INACTIVE);
    active_marker_remove(&ctx);
}

/*
 * A stop succeeds although the marker remains. Probes and stops must not trust it then, but the
 * monitor of an active resource still does.
 */
static void
active_marker_that_cannot_be_removed_proves_nothing(void **state)
{
    static const struct {
        enum ocf_operation operation;
        bool role_stopped;
        enum ocf_state verdict;
    } cases[] = {
        {OCF_OP_PROBE, false, OCF_UNKNOWN},  {OCF_OP_STOP, false, OCF_UNKNOWN},
        {OCF_OP_MONITOR, true, OCF_UNKNOWN}, {OCF_OP_MONITOR, false, OCF_ACTIVE},
        {OCF_OP_START, false, OCF_ACTIVE},   {OCF_OP_RELOAD, false, OCF_ACTIVE},
    };
    struct fake *f = *state;
    FAKE_INSTANCE ctx;
    struct err e = {};

    fake_instance_init(f, &ctx, nullptr);
    assert_int_equal(active_marker_set(&ctx, &e), 0);
    if (!make_immutable(ctx.cache.dir_fd, true)) {
        skip_because("not root, or the file system has no immutable flag");
    }
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        ctx.operation = cases[i].operation;
        ctx.role_stopped = cases[i].role_stopped;
        assert_int_equal(active_marker_state(&ctx, &e), cases[i].verdict);
    }
    assert_warns(&ctx, strerror(EPERM));
    assert_true(make_immutable(ctx.cache.dir_fd, false));
    ctx.operation = OCF_OP_PROBE;
    assert_int_equal(active_marker_state(&ctx, &e), OCF_ACTIVE);
    active_marker_remove(&ctx);
    assert_int_equal(active_marker_state(&ctx, &e), OCF_INACTIVE);
}

static void
active_marker_tells_long_names_apart(void **state)
{
    struct fake *f = *state;
    char name[1200];
    FAKE_INSTANCE ctx;
    struct err e = {};

    memset(name, 'v', sizeof(name) - 1);
    name[sizeof(name) - 1] = '\0';
    fake_instance_init(f, &ctx, nullptr);
    ctx.instance = name;
    assert_int_equal(active_marker_set(&ctx, &e), 0);
    assert_int_equal(active_marker_state(&ctx, &e), OCF_ACTIVE);
    name[sizeof(name) - 2] = 'w';
    assert_int_equal(active_marker_state(&ctx, &e), OCF_INACTIVE);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(active_marker_look_tells_a_started_node_from_a_stopped_one),
        FAKE_TEST(active_marker_set_outlives_the_action),
        FAKE_TEST(active_marker_of_another_resource_or_agent_is_another),
        FAKE_TEST(active_marker_drop_removes_it),
        FAKE_TEST(active_marker_that_cannot_be_looked_for_is_unknown),
        FAKE_TEST(active_marker_in_a_directory_that_went_away_is_told),
        FAKE_TEST(active_marker_that_cannot_be_removed_proves_nothing),
        FAKE_TEST(active_marker_tells_long_names_apart),
    };

    return cmocka_run_group_tests_name("active_marker", tests, nullptr, nullptr);
}
