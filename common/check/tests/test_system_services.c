/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test which enabled units are reported for a resource. */
#include "tests/harness.h"

#include "check/node_checks.h"
#include "cluster/resources.h"

#include <limits.h>
#include <sys/stat.h>

#define HEARTBEAT(type) "provider='heartbeat' type='" type "'>"
#define OWN(name, value)                                                                           \
    "provider='aws' type='generic-service'><instance_attributes><nvpair name='" name               \
    "' value='" value "'/></instance_attributes>"

static const char *const directories[] = {"etc", "etc/systemd", "etc/systemd/system",
                                          "etc/systemd/system/multi-user.target.wants"};
static char root[] = "/tmp/test_system_services.XXXXXX";

static int
create_root(void **)
{
    int rc = mkdtemp(root) == nullptr ? -1 : chdir(root);

    for (size_t i = 0; rc == 0 && i < ARRAY_LEN(directories); i++) {
        rc = mkdir(directories[i], 0700);
    }
    return rc;
}

static int
remove_root(void **)
{
    for (size_t i = ARRAY_LEN(directories); i > 0; i--) {
        (void)rmdir(directories[i - 1]);
    }
    return rmdir(root);
}

/* Return "FINDING UNIT" for a resource on a node on which one unit is enabled, or "". */
static const char *
found(const char *resource, const char *unit)
{
    static char text[1024];
    OCF_CIB struct cib c = {};
    struct findings findings = {};
    char link[PATH_MAX];

    (void)snprintf(text, sizeof(text),
                   "<cib><configuration><nodes/><resources><primitive id='r' class='ocf' %s"
                   "</primitive></resources></configuration><status/></cib>",
                   resource);
    assert_int_equal(cib_parse(text, strlen(text), &c, nullptr), 0);
    (void)snprintf(link, sizeof(link), "%s/%s", directories[ARRAY_LEN(directories) - 1], unit);
    /* The link leads to a file of the node, which is not below the root. */
    assert_int_equal(symlink("/none/unit.service", link), 0);
    system_services_check(&c, resource_find(&c, "r"), root, &findings);
    assert_int_equal(unlink(link), 0);
    assert_true(findings.n <= 1);
    text[0] = '\0';
    if (findings.n == 1) {
        (void)snprintf(text, sizeof(text), "%s %s", findings.items[0].kind->id,
                       finding_get(&findings.items[0], "unit"));
    }
    findings_done(&findings);
    return text;
}

static void
units_of_each_distribution_are_reported(void **)
{
    static const char *const cases[][3] = {
        {HEARTBEAT("pgsql"), "postgresql.service", "unit-beside-cluster postgresql"},
        {HEARTBEAT("pgsql"), "postgresql-17.service", "unit-beside-cluster postgresql-17"},
        {HEARTBEAT("pgsqlms"), "postgresql@17-a.service", "unit-beside-cluster postgresql@17-a"},
        {"provider='aws' type='postgresql'>", "postgresql.service",
         "unit-beside-cluster postgresql"},
        {HEARTBEAT("mysql"), "mariadb.service", "unit-beside-cluster mariadb"},
        {HEARTBEAT("mysql"), "mysqld.service", "unit-beside-cluster mysqld"},
        {HEARTBEAT("mariadb"), "mysql.service", "unit-beside-cluster mysql"},
        {HEARTBEAT("nginx"), "nginx.service", "unit-beside-cluster nginx"},
        {HEARTBEAT("nfsserver"), "nfs-server.service", "unit-enabled nfs-server"},
        {HEARTBEAT("drbd"), "drbd.service", "unit-enabled drbd"},
        {OWN("start", "smbd --daemon"), "smbd.service", "unit-beside-cluster smbd"},
        {OWN("start", "smbd --daemon"), "smb.service", "unit-beside-cluster smb"},
        {OWN("unit", "shop"), "shop.service", "unit-enabled shop"},
        {OWN("unit", "a\\x2db.service"), "a\\x2db.service", "unit-enabled a\\x2db.service"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        assert_string_equal(found(cases[i][0], cases[i][1]), cases[i][2]);
    }
}

static void
units_of_other_services_are_not_reported(void **)
{
    assert_string_equal(found(HEARTBEAT("pgsql"), "postgresql-exporter.service"), "");
    assert_string_equal(found(HEARTBEAT("pgsql"), "mariadb.service"), "");
    assert_string_equal(found(HEARTBEAT("postgresql"), "postgresql.service"), "");
    assert_string_equal(found(HEARTBEAT("Dummy"), "nginx.service"), "");
    assert_string_equal(found(OWN("start", "/opt/start"), "smbd.service"), "");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(units_of_each_distribution_are_reported),
        cmocka_unit_test(units_of_other_services_are_not_reported),
    };

    return cmocka_run_group_tests(tests, create_root, remove_root);
}
