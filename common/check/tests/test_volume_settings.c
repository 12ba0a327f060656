/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test which data volumes validate-all reports as unchecked. Paths below /none do not exist. */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "check/check.h"

#define PAIR(name, value) "<nvpair name='" name "' value='" value "'/>"
#define PARAMETERS(pairs) "<instance_attributes>" pairs "</instance_attributes>"
#define META(pairs)       "<meta_attributes>" pairs "</meta_attributes>"
#define LEVEL(number)     PARAMETERS(PAIR("OCF_CHECK_LEVEL", number))
#define MONITOR(attributes, children)                                                              \
    "<operations><op name='monitor' " attributes ">" children "</op></operations>"
#define FENCES(level) MONITOR("interval='10s' on-fail='fence'", LEVEL(level))

#define RESOURCE(id, type, pairs, more)                                                            \
    "<primitive id='" id "' type='" type "'>" PARAMETERS(pairs) more "</primitive>"
#define CLONE(resource)      "<clone>" resource "</clone>"
#define PROMOTABLE(resource) CLONE(META(PAIR("promotable", "true")) resource)

#define DISK(pairs, more) RESOURCE("disk", "Filesystem", PAIR("directory", "/none/a") pairs, more)
#define BIND(source, more)                                                                         \
    RESOURCE("check", "Filesystem",                                                                \
             PAIR("device", source) PAIR("directory", "/run/check") PAIR("options", "rw,bind"),    \
             more)
#define CHECK(source)    CLONE(BIND(source, FENCES("20")))
#define POSTGRESQL(data) PROMOTABLE(RESOURCE("db", "pgsqlms", PAIR("pgdata", data), ""))

#define UNNOTICED  "WARNING: a hanging volume is not noticed "
#define ADVICE     "op monitor interval=5s timeout=40s OCF_CHECK_LEVEL=20 on-fail=fence"
#define MODIFY(id) "cibadmin --modify --xml-text '<primitive id=\"" id "\" provider=\"ocf-aws\"/>'"

/* Return what the check prints for resources and for the pairs of op_defaults. */
static const char *
check_with_defaults(const char *resources, const char *defaults)
{
    static char text[4096];
    OCF_CLEANUP(cib_done) struct cib c = {};
    struct findings findings = {};
    struct err e = {};

    (void)snprintf(text, sizeof(text),
                   "echo \"<configuration><nodes/><resources>%s</resources>"
                   "<op_defaults>" META("%s") "</op_defaults></configuration>\"",
                   resources, defaults);
    fake_program("cibadmin", text);
    assert_int_equal(cib_read(deadline_in(&clock_system, nullptr, 30000, -1), &c, &e), 0);
    volume_settings_check(&c, &findings);
    return fake_instance_print(&findings);
}

static const char *
check(const char *resources)
{
    return check_with_defaults(resources, "");
}

static void
a_mounted_volume_needs_a_monitor_that_reaches_the_disk_and_fences(void **)
{
    static const char *const wrong[] = {
        DISK("", ""),
        DISK("", FENCES("0")),
        DISK("", MONITOR("interval='10s'", LEVEL("20"))),
        DISK("", MONITOR("interval='10s' on-fail='restart'", LEVEL("20"))),
        DISK("", MONITOR("interval='0s' on-fail='fence'", LEVEL("20"))),
        DISK("", MONITOR("interval='10s' on-fail='fence' enabled='false'", LEVEL("20"))),
        DISK(PAIR("options", "errors=remount-ro"), ""),
        DISK("", "") CHECK("/none"),
        DISK("", "") CHECK("/none/a/b"),
        "<template id='t' type='Filesystem'/>"
        "<primitive id='disk' template='t'>" PARAMETERS(
            PAIR("directory", "/none/a")) "</primitive>",
    };

    for (size_t i = 0; i < ARRAY_LEN(wrong); i++) {
        assert_string_equal(
            check(wrong[i]), UNNOTICED
            "at /none/a of disk: " MODIFY("disk") " && pcs resource update disk " ADVICE "\n");
    }
}

static void
each_way_to_write_the_check_counts(void **)
{
    static const char *const right[] = {
        DISK("", FENCES("20")),
        DISK("", FENCES("10")),
        DISK("", MONITOR("interval='10s'", LEVEL("20") META(PAIR("on-fail", "fence")))),
        DISK(PAIR("OCF_CHECK_LEVEL", "20"), MONITOR("interval='10s' on-fail='fence'", "")),
        DISK("", "") BIND("/none/a/", FENCES("20")),
        "<template id='t' type='Filesystem'>" FENCES("20") "</template><primitive template='t'/>",
    };

    for (size_t i = 0; i < ARRAY_LEN(right); i++) {
        assert_string_equal(check(right[i]), "");
    }
    assert_string_equal(check_with_defaults(DISK("", MONITOR("interval='10s'", LEVEL("20"))),
                                            PAIR("on-fail", "fence")),
                        "");
}

static void
mounts_without_data_on_a_volume_need_no_check(void **)
{
    assert_string_equal(check(DISK(PAIR("fstype", "efs"), "")), "");
    assert_string_equal(check(DISK(PAIR("fstype", "nfs4"), "")), "");
    assert_string_equal(check(DISK(PAIR("options", "noatime,ro"), "")), "");
    assert_string_equal(check(BIND("/none/a", "")), "");
    assert_string_equal(check(RESOURCE("db", "pgsql", PAIR("pgdata", "/none/a/db"), "")), "");
}

static void
a_replicated_database_needs_a_check_of_its_volume_on_each_node(void **)
{
#define DB POSTGRESQL("/none/a/db")
    static const char *const wrong[] = {
        DB,
        DB CHECK("/none/b"),
        DB CHECK("/none/a/d"),
        DB BIND("/none/a", FENCES("20")),
        DB CLONE(BIND("/none/a", FENCES("10"))),
        DB CLONE(META(PAIR("target-role", "Stopped")) BIND("/none/a", FENCES("20"))),
        DB CLONE(RESOURCE("other", "Dummy", PAIR("directory", "/none/a"), FENCES("20"))),
        "<master>" RESOURCE("db", "pgsql", PAIR("pgdata", "/none/a/db"), "") "</master>",
    };

    for (size_t i = 0; i < ARRAY_LEN(wrong); i++) {
        assert_string_equal(check(wrong[i]), UNNOTICED
                            "at /none/a/db of db: pcs resource create data-check "
                            "ocf:ocf-aws:Filesystem device=/none/a directory=/run/data-check "
                            "fstype=none options=bind force_unmount=safe " ADVICE " clone\n");
    }
    assert_string_equal(check(DB CHECK("/none/a")), "");
    assert_string_equal(check(DB CHECK("/none/b") CHECK("/")), "");
    assert_string_equal(check(DB CLONE(DISK("", FENCES("20")))), "");
}

static void
the_file_systems_of_the_node_decide_where_the_directories_exist(void **)
{
    assert_string_equal(check(POSTGRESQL("/proc/self/fd") CHECK("/proc/self/task")), "");
    assert_non_null(strstr(check(POSTGRESQL("/proc/self") CHECK("/")), UNNOTICED));
}

static void
a_check_in_the_data_directory_of_postgresql_is_reported(void **)
{
    assert_string_equal(check(POSTGRESQL("/none/a/") CHECK("/none/a")),
                        "WARNING: check writes into the data directory of db, so pg_rewind fails; "
                        "check another directory of the volume, or move the data to a "
                        "subdirectory\n");
}

static void
hana_has_two_volumes(void **)
{
#define HANA PROMOTABLE(RESOURCE("hana", "SAPHana", PAIR("SID", "XX0"), ""))
    assert_string_equal(check(HANA CHECK("/hana/data") CHECK("/hana/log")), "");
    assert_string_equal(check(HANA CHECK("/hana/data")), UNNOTICED
                        "at /hana/log/XX0 of hana: pcs resource create log-check "
                        "ocf:ocf-aws:Filesystem device=/hana/log/XX0 directory=/run/log-check "
                        "fstype=none options=bind force_unmount=safe " ADVICE " clone\n");
}

static void
drbd_needs_a_check_beside_it_and_none_on_top(void **)
{
#define DRBD PROMOTABLE(RESOURCE("mirror", "drbd", "", "")) DISK(PAIR("device", "/dev/drbd0"), "")
    assert_string_equal(check(DRBD), UNNOTICED
                        "below mirror; check a second partition of that volume by a clone of "
                        "ocf:heartbeat:Filesystem with force_clones=true " ADVICE "\n");
    assert_string_equal(check(DRBD CLONE(RESOURCE("check", "Filesystem", "", FENCES("20")))), "");
}

static void
a_check_on_top_of_drbd_is_reported(void **)
{
#define ON_DRBD(more) DISK(PAIR("device", "/dev/drbd/by-res/a/0"), more)
#define MIRROR        PROMOTABLE(RESOURCE("mirror", "drbd", "", "")) CHECK("/none/b")
    assert_non_null(strstr(check(MIRROR ON_DRBD(FENCES("20"))), "disk can fence the surviving"));
    assert_non_null(strstr(check(MIRROR ON_DRBD("") BIND("/none/a/b", FENCES("20"))),
                           "check can fence the surviving"));
    assert_string_equal(check(MIRROR ON_DRBD(FENCES("0"))), "");
    assert_string_equal(check(MIRROR ON_DRBD("") CHECK("/none") CHECK("/none/ab")), "");
    assert_string_equal(check(MIRROR DISK(PAIR("device", "/dev/sdf"), FENCES("20"))), "");
}

static void
a_check_that_fails_on_a_full_volume_is_reported(void **)
{
#define BY(provider, pairs, level)                                                                 \
    CLONE("<primitive id='check' type='Filesystem' provider='" provider "'>" PARAMETERS(pairs)     \
              FENCES(level) "</primitive>")
#define BOUND PAIR("device", "/none/a") PAIR("options", "bind")
    assert_string_equal(check(BY("heartbeat", BOUND, "20")),
                        "WARNING: check fences a healthy node when the volume of /none/a is full: "
                        "ocf-aws upgrade\n");
    assert_non_null(strstr(check(DRBD BY("heartbeat", BOUND, "20")), "is full"));
    assert_string_equal(check(BY("ocf-aws", BOUND, "20")), "");
    assert_string_equal(check(BY("heartbeat", PAIR("device", "/dev/sdf"), "10")), "");
    assert_string_equal(check(DRBD BY("heartbeat", PAIR("device", "/dev/sdf2"), "20")), "");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_mounted_volume_needs_a_monitor_that_reaches_the_disk_and_fences),
        cmocka_unit_test(each_way_to_write_the_check_counts),
        cmocka_unit_test(mounts_without_data_on_a_volume_need_no_check),
        cmocka_unit_test(a_replicated_database_needs_a_check_of_its_volume_on_each_node),
        cmocka_unit_test(the_file_systems_of_the_node_decide_where_the_directories_exist),
        cmocka_unit_test(a_check_in_the_data_directory_of_postgresql_is_reported),
        cmocka_unit_test(hana_has_two_volumes),
        cmocka_unit_test(drbd_needs_a_check_beside_it_and_none_on_top),
        cmocka_unit_test(a_check_on_top_of_drbd_is_reported),
        cmocka_unit_test(a_check_that_fails_on_a_full_volume_is_reported),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
