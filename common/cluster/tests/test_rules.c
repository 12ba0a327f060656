/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "cluster/rules.h"

#define SET(score, rule, value)                                                                    \
    "<instance_attributes " score ">" rule "<nvpair name='ip' value='" value "'/>"                 \
    "</instance_attributes>"
#define RULE(op, parts) "<rule boolean-op='" op "'>" parts "</rule>"
#define IS(name, op, value)                                                                        \
    "<expression attribute='" name "' operation='" op "' value='" value "'/>"
#define OSAKA  IS("region", "eq", "Osaka")
#define UNSURE IS("size", "gt", "1")
#define PLAIN  SET("", "", "plain")
#define NODES                                                                                      \
    "<nodes><node uname='n1'/><node uname='n2'><instance_attributes>"                              \
    "<nvpair name='region' value='osaka'/></instance_attributes></node></nodes>"

static void
parameter_is_that_of_the_node(void **)
{
    static const struct {
        const char *sets, *on_n1, *on_n2;
    } cases[] = {
        {PLAIN, "plain", "plain"},
        {PLAIN SET("score='1'", RULE("and", OSAKA), "ruled"), "plain", "ruled"},
        {PLAIN SET("", RULE("and", OSAKA), "ruled"), "plain", "plain"},
        {SET("", RULE("and", OSAKA), "ruled"), "", "ruled"},
        {SET("", RULE("and", IS("region", "ne", "osaka")), "ruled") PLAIN, "ruled", "plain"},
        {SET("", RULE("and", IS("region", "not_defined", "")), "ruled") PLAIN, "ruled", "plain"},
        {SET("", RULE("or", OSAKA IS("#uname", "eq", "n1")), "ruled") PLAIN, "ruled", "ruled"},
        {SET("", RULE("and", OSAKA UNSURE), "ruled") PLAIN, "plain", "unknown"},
        {SET("", RULE("or", OSAKA UNSURE), "ruled") PLAIN, "unknown", "ruled"},
        {SET("", "<rule id-ref='other'/>", "ruled") PLAIN, "unknown", "unknown"},
        {SET("", RULE("and", IS("#id", "eq", "1")), "ruled") PLAIN, "unknown", "unknown"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_BUF struct buf text = BUF_INIT(CIB_OUTPUT_MAX);
        OCF_CLEANUP(cib_done) struct cib c = {};
        struct err e = {};

        BUF_CAT(&text, "<cib><configuration>" NODES "<resources><primitive id='vip'>",
                cases[i].sets, "</primitive></resources></configuration><status/></cib>");
        assert_int_equal(cib_parse(buf_str(&text), text.len, &c, &e), 0);
        for (int n = 0; n < 2; n++) {
            const char *value = rules_parameter(&c, xml_first(c.resources), n ? "n2" : "n1", "ip");

            assert_string_equal(value == nullptr ? "unknown" : value,
                                n ? cases[i].on_n2 : cases[i].on_n1);
        }
    }
}

#define BAN(rsc, more, parts)                                                                      \
    "<rsc_location rsc='" rsc "'><rule " more ">" parts "</rule></rsc_location>"
#define NEVER "score='-INFINITY'"

static void
only_a_rule_on_permanent_attributes_excludes(void **)
{
    static const struct {
        const char *constraint;
        bool n1, n2;
    } cases[] = {
        {BAN("vip", NEVER, OSAKA), false, true},
        {BAN("web", NEVER, IS("region", "ne", "osaka")), true, false},
        {BAN("other", NEVER, OSAKA), false, false},
        {BAN("vip", "score='-100'", OSAKA), false, false},
        {BAN("vip", NEVER " role='Promoted'", OSAKA), false, false},
        {BAN("vip", NEVER, IS("ready-vip", "ne", "1")), false, false},
        {BAN("vip", NEVER, OSAKA "<date_expression/>"), false, false},
        {"<rsc_location rsc='vip' node='n1' " NEVER "/>", false, false},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_BUF struct buf text = BUF_INIT(CIB_OUTPUT_MAX);
        OCF_CLEANUP(cib_done) struct cib c = {};
        struct err e = {};

        BUF_CAT(&text,
                "<cib><configuration>" NODES "<resources><group id='web'><primitive id='vip'/>"
                "</group><primitive id='other'/></resources><constraints>",
                cases[i].constraint, "</constraints></configuration><status/></cib>");
        assert_int_equal(cib_parse(buf_str(&text), text.len, &c, &e), 0);
        assert_int_equal(rules_exclude(&c, "vip", "n1"), cases[i].n1);
        assert_int_equal(rules_exclude(&c, "vip", "n2"), cases[i].n2);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(parameter_is_that_of_the_node),
        cmocka_unit_test(only_a_rule_on_permanent_attributes_excludes),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
