/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test how a plan adapts its properties to the cluster and to its version of Pacemaker. */
#include "tests/harness.h"

#include "setup/plan.h"

#define PAIR(name, value) "<nvpair id='p-" name "' name='" name "' value='" value "'/>"
#define OLD               PAIR("dc-version", "2.1.5-a3f44794f94")
#define FIRST_OF_3        PAIR("dc-version", "3.0.0-3.0.0")
#define RENAMED           PAIR("dc-version", "3.0.2-1.el10-c75e25851")

/* Open the parts for nginx on three nodes of a cluster with some properties. */
static void
open_parts(struct parts *p, const char *properties)
{
    const char *text = nullptr;

    parts_open(p, LANGUAGE_EN);
    text = pool_format("<cib><configuration><crm_config><cluster_property_set id='p'>%s"
                       "</cluster_property_set></crm_config><nodes/><resources/>"
                       "</configuration><status/></cib>",
                       properties);
    assert_int_equal(cib_parse(text, strlen(text), &p->cib, nullptr), 0);
    parts_give(p, "name", "web");
    parts_give(p, "service", "nginx");
    parts_give(p, "node_count", "3");
}

/* Return the names of the properties that a plan sets and that have a word, each after a space. */
static const char *
planned(const char *properties, const char *word)
{
    static char result[256];
    OCF_PARTS struct parts p = {};
    OCF_XML struct xml_document *plan = nullptr;
    const char *names = "";

    open_parts(&p, properties);
    parts_give(&p, "fencing", "ec2");
    parts_give(&p, "regions", "a=eu-west-1 b=eu-west-2 c=eu-west-2");
    plan = plan_make(&p);
    for (const struct xml_node **n = plan_settings(xml_root(plan, nullptr), "property");
         *n != nullptr; n++) {
        if (strstr(cib_attribute(*n, "name"), word) != nullptr) {
            names = pool_format("%s %s", names, cib_attribute(*n, "name"));
        }
    }
    (void)snprintf(result, sizeof(result), "%s", names);
    return result;
}

static bool
fences_by_watchdog(const char *properties)
{
    OCF_PARTS struct parts p = {};

    open_parts(&p, properties);
    return strcmp(parts_value(&p, "fencing"), "watchdog") == 0;
}

static void
new_property_has_the_name_of_the_version(void **)
{
    assert_string_equal(planned("", "enabled"), " stonith-enabled");
    assert_string_equal(planned(OLD, "enabled"), " stonith-enabled");
    assert_string_equal(planned(FIRST_OF_3, "enabled"), " stonith-enabled");
    assert_string_equal(planned(RENAMED, "enabled"), " fencing-enabled");
    assert_string_equal(planned(RENAMED, "attempts"), " fencing-max-attempts");
    assert_string_equal(planned(PAIR("dc-version", "3.0.10-1"), "enabled"), " fencing-enabled");
}

static void
existing_property_is_set_by_the_name_that_counts(void **)
{
    const char *both = RENAMED PAIR("stonith-enabled", "true") PAIR("fencing-enabled", "false");

    assert_string_equal(planned(RENAMED PAIR("stonith-enabled", "false"), "enabled"),
                        " stonith-enabled");
    assert_string_equal(planned(both, "enabled"), " fencing-enabled");
    assert_string_equal(planned(OLD PAIR("fencing-enabled", "true"), "enabled"),
                        " stonith-enabled");
}

static void
watchdog_is_noticed_by_either_name(void **)
{
    assert_true(fences_by_watchdog(OLD PAIR("stonith-watchdog-timeout", "10")));
    assert_true(fences_by_watchdog(RENAMED PAIR("fencing-watchdog-timeout", "20s")));
    assert_false(fences_by_watchdog(OLD PAIR("stonith-watchdog-timeout", "0s")));
    assert_false(fences_by_watchdog(RENAMED PAIR("stonith-watchdog-timeout", "10")
                                        PAIR("fencing-watchdog-timeout", "0")));
}

static void
concurrent_fencing_is_set_unless_it_is_the_default(void **)
{
    assert_string_equal(planned(OLD, "concurrent"), " concurrent-fencing");
    assert_string_equal(planned(FIRST_OF_3, "concurrent"), "");
    assert_string_equal(planned(FIRST_OF_3 PAIR("concurrent-fencing", "false"), "concurrent"),
                        " concurrent-fencing");
}

static void
other_services_get_no_new_default(void **)
{
    OCF_PARTS struct parts p = {};
    OCF_XML struct xml_document *document = nullptr;
    const struct xml_node *plan = nullptr;

    open_parts(&p, OLD);
    xml_set_attribute(xml_add_element(p.cib.resources, "primitive"), "id", "made-from-a-template");
    parts_give(&p, "ip", "10.1.0.10");
    document = plan_make(&p);
    plan = xml_root(document, nullptr);
    assert_null(*plan_settings(plan, "default"));
    assert_null(*plan_settings(plan, "property[@name='node-health-strategy']"));
    assert_non_null(
        xml_select(plan, "*[@id='web-vip']/meta[@name='failure-timeout'][@value='60s']"));
    assert_null(xml_select(plan, "*[@id='web-service']/meta[@value='60s']"));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(new_property_has_the_name_of_the_version),
        cmocka_unit_test(existing_property_is_set_by_the_name_that_counts),
        cmocka_unit_test(watchdog_is_noticed_by_either_name),
        cmocka_unit_test(concurrent_fencing_is_set_unless_it_is_the_default),
        cmocka_unit_test(other_services_get_no_new_default),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
