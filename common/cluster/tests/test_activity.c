/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "cluster/activity.h"

#include <sys/stat.h>

#define OWN(id, type)     "<primitive id='" id "' provider='aws' type='" type "'/>"
#define FOREIGN(id, type) "<primitive id='" id "' provider='heartbeat' type='" type "'/>"
#define META(name, value) "<nvpair name='" name "' value='" value "'/>"

#define SHOP                                                                                       \
    "<group id='shop'>" OWN("vip", "route-table-vip") OWN("app", "generic-service") "</group>"
#define FRONT "<group id='front'>" OWN("eip", "elastic-ip") FOREIGN("nginx", "nginx") "</group>"
#define BARE  "<group id='bare'>" FOREIGN("mysql", "mysql") "</group>"
#define ERPDB                                                                                      \
    "<clone id='db-clone'><meta_attributes>" META("promotable", "true")                            \
        META("aws-service-name", "erpdb") "</meta_attributes>" OWN("db", "postgresql") "</clone>"
#define APP_RUNS                                                                                   \
    "<node_state uname='n1' crmd='online' in_ccm='true' join='member'><lrm><lrm_resources>"        \
    "<lrm_resource id='app'><lrm_rsc_op id='app_last_0' operation='start' rc-code='0' "            \
    "op-status='0' interval='0' call-id='1'/></lrm_resource></lrm_resources></lrm></node_state>"

static void
list(struct fake *f, const char *status)
{
    OCF_BUF struct buf text = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_CIB struct cib c = {};

    assert_int_equal(setenv("HA_RSCTMP", fake_path(f, "."), 1), 0);
    BUF_CAT(&text, "<cib><configuration><nodes/><resources>" SHOP FRONT BARE ERPDB,
            "</resources></configuration><status>", status, "</status></cib>");
    assert_int_equal(cib_parse(buf_str(&text), text.len, &c, &(struct err){}), 0);
    activity_list(&c, "n1");
}

static void
service_runs_where_its_server_or_else_its_address_has_a_mark(void **state)
{
    list(*state, "");
    activity_mark("vip", ACTIVITY_STARTED);
    assert_int_equal(activity_of("shop"), ACTIVITY_NOT_HERE);
    activity_mark("app", ACTIVITY_STARTED);
    assert_int_equal(activity_of("shop"), ACTIVITY_HERE);
    assert_int_equal(activity_of("front"), ACTIVITY_NOT_HERE);
    activity_mark("eip", ACTIVITY_STARTED);
    assert_int_equal(activity_of("front"), ACTIVITY_HERE);
    activity_unmark("app", ACTIVITY_STARTED);
    assert_int_equal(activity_of("shop"), ACTIVITY_HERE);
    activity_unmark("app", ACTIVITY_STOPPED);
    assert_int_equal(activity_of("shop"), ACTIVITY_NOT_HERE);
}

static void
replicated_service_runs_only_where_it_is_promoted(void **state)
{
    list(*state, "");
    activity_mark("db", ACTIVITY_STARTED);
    assert_int_equal(activity_of("erpdb"), ACTIVITY_NOT_HERE);
    activity_mark("db", ACTIVITY_PROMOTED);
    assert_int_equal(activity_of("erpdb"), ACTIVITY_HERE);
    activity_unmark("db", ACTIVITY_STARTED);
    assert_int_equal(activity_of("erpdb"), ACTIVITY_NOT_HERE);
}

static void
missing_knowledge_is_no_answer(void **state)
{
    assert_int_equal(setenv("HA_RSCTMP", fake_path(*state, "."), 1), 0);
    assert_int_equal(activity_of("shop"), ACTIVITY_NO_LIST);
    list(*state, "");
    assert_int_equal(activity_of("sho"), ACTIVITY_NO_SERVICE);
    assert_int_equal(activity_of(""), ACTIVITY_NO_SERVICE);
    assert_int_equal(activity_of("bare"), ACTIVITY_NO_AGENT);
}

static void
service_from_before_an_upgrade_is_unknown_until_its_monitor(void **state)
{
    list(*state, APP_RUNS);
    assert_int_equal(activity_of("shop"), ACTIVITY_NOT_WATCHED);
    activity_mark("app", ACTIVITY_STARTED);
    assert_int_equal(activity_of("shop"), ACTIVITY_HERE);
    /* The CIB lags behind a stop. */
    activity_unmark("app", ACTIVITY_STOPPED);
    list(*state, APP_RUNS);
    assert_int_equal(activity_of("shop"), ACTIVITY_NOT_HERE);
}

static void
mark_of_an_ended_executor_proves_nothing(void **state)
{
    list(*state, "");
    /* No process has a number above 2^22. */
    assert_int_equal(symlink("started 2000000000", fake_path(*state, "ocf-aws-active/app")), 0);
    assert_int_equal(activity_of("shop"), ACTIVITY_NOT_WATCHED);
    activity_mark("app", ACTIVITY_STARTED);
    assert_int_equal(activity_of("shop"), ACTIVITY_HERE);
}

static void
all_users_can_read_whatever_the_umask(void **state)
{
    const mode_t mask = umask(077);
    struct stat st = {};

    list(*state, "");
    (void)umask(mask);
    assert_int_equal(stat(fake_path(*state, "ocf-aws-active"), &st), 0);
    assert_int_equal(st.st_mode & 0777, 0755);
    assert_int_equal(stat(fake_path(*state, "ocf-aws-active/.services"), &st), 0);
    assert_int_equal(st.st_mode & 0777, 0644);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        FAKE_TEST(service_runs_where_its_server_or_else_its_address_has_a_mark),
        FAKE_TEST(replicated_service_runs_only_where_it_is_promoted),
        FAKE_TEST(missing_knowledge_is_no_answer),
        FAKE_TEST(service_from_before_an_upgrade_is_unknown_until_its_monitor),
        FAKE_TEST(mark_of_an_ended_executor_proves_nothing),
        FAKE_TEST(all_users_can_read_whatever_the_umask),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
