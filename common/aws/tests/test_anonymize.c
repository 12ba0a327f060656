/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "aws/anonymize.h"

constexpr int TEXT_MAX = 4096;

struct example {
    const char *given;
    const char *wanted;
};

static void
check_all(void (*add)(struct buf *, const char *, struct buf *), const struct example *examples,
          size_t n)
{
    for (size_t i = 0; i < n; i++) {
        OCF_BUF struct buf seen = BUF_INIT_SECRET(TEXT_MAX);
        OCF_BUF struct buf out = BUF_INIT(TEXT_MAX);

        add(&seen, examples[i].given, &out);
        assert_string_equal(buf_str(&out), examples[i].wanted);
        assert_false(out.overflowed);
    }
}

static void
add_xml(struct buf *seen, const char *text, struct buf *out)
{
    anonymize_xml(seen, text, strlen(text), out);
}

static void
anonymize_value_keeps_only_the_form(void **)
{
    static const struct example examples[] = {
        {"", ""},
        {"true", "true"},
        {"0.0.0.0/0", "0.0.0.0/0"},
        {"eni-0a1b2c3d", "eni-00000000000000001"},
        {"tgw-attach-0123456789abcdef0", "tgw-attach-00000000000000001"},
        {"payroll-0a1b2c3d", "x1"},
        {"eni-payroll", "x1"},
        {"10.1.0.10", "240.0.0.1"},
        {"10.1.0.0/16", "240.0.0.1/16"},
        {"fd00::5/128", "2001:db8:ffff::0:1/128"},
        {"210987654321", "000000000001"},
        {"5551234", "x1"},
        {"2026-11-21T13:00:07.123Z", "2000-01-01T00:00:00.000Z"},
        {"2026-11-21T13:00:07+00:00", "2000-01-01T00:00:00+00:00"},
        {"arn:aws:iam::210987654321:role/payroll", "arn:x1"},
        {"/hostedzone/Z1PAYROLL", "/hostedzone/x1"},
        {"db.corp.example.", "x1."},
        {"ap-northeast-1", "x1"},
        {"true story", "x1"},
        {"tag:", "tag:x1"},
        {".", "x1."},
    };

    check_all(anonymize_value, examples, ARRAY_LEN(examples));
}

static void
anonymize_form_keeps_keywords_of_known_fields(void **)
{
    static const struct example examples[] = {
        {"", ""},
        {"Action=ReplaceRoute&Version=2016-11-15&DryRun=true",
         "Action=ReplaceRoute&Version=2016-11-15&DryRun=true"},
        {"Filter.1.Name=vpc-id&Filter.1.Value.1=vpc-0a1b2c3d&Filter.2.Name=tag%3AOwner",
         "Filter.1.Name=vpc-id&Filter.1.Value.1=vpc-00000000000000001&Filter.2.Name=tag%3Ax2"},
        {"ExternalId=running&WebIdentityToken=eyJ.a.b&RoleSessionName=running",
         "ExternalId=x1&WebIdentityToken=x2&RoleSessionName=x1"},
        {"A=10.1.0.10%2F32&B=10.1.0.10", "A=240.0.0.1%2F32&B=240.0.0.1"},
        {"name=db.corp.example.&type=A", "name=x1.&type=A"},
        {"A&&B=&C=%", "A&&B=&C=x1"},
    };

    check_all(anonymize_form, examples, ARRAY_LEN(examples));
}

static void
anonymize_path_replaces_ids_and_names(void **)
{
    static const struct example examples[] = {
        {"/", "/"},
        {"/2013-04-01/hostedzone/Z1/rrset/", "/2013-04-01/hostedzone/x1/rrset/"},
        {"/2013-04-01/hostedzone/Z1/rrset?maxitems=16&name=db.",
         "/2013-04-01/hostedzone/x1/rrset?maxitems=16&name=x2."},
    };

    check_all(anonymize_path, examples, ARRAY_LEN(examples));
}

static void
anonymize_xml_keeps_elements_and_keywords(void **)
{
    static const struct example examples[] = {
        {"", ""},
        {"<html>payroll", "(not XML)\n"},
        {"<a owner='payroll'><!-- payroll -->payroll<b/><c><![CDATA[payroll]]></c></a>",
         "<a>\n <b></b>\n <c>x1</c>\n</a>\n"},
        {"<instanceState><name>running</name></instanceState>",
         "<instanceState>\n <name>running</name>\n</instanceState>\n"},
        {"<group><name>running</name></group>", "<group>\n <name>x1</name>\n</group>\n"},
        {"<state>10.1.0.10</state>", "<state>240.0.0.1</state>\n"},
        {"<state>two words</state>", "<state>x1</state>\n"},
        {"<Code>InvalidRouteTableID.NotFound</Code>",
         "<Code>InvalidRouteTableID.NotFound</Code>\n"},
        {"<userData>cGF5cm9sbA==</userData>", "<userData>x1</userData>\n"},
    };

    check_all(add_xml, examples, ARRAY_LEN(examples));
}

static void
anonymize_xml_keeps_known_words_of_messages(void **)
{
    static const struct example examples[] = {
        {"<Message>There is no route defined for 'fd00::/64' in payroll &lt;1&gt;.</Message>",
         "<Message>There is no route defined for '2001:db8:ffff::0:1/64' in x2 x3.</Message>\n"},
        {"<Message>User: arn:aws:iam::210987654321:user/a : fd00::</Message>",
         "<Message>User: arn:x1 : 2001:db8:ffff::0:2</Message>\n"},
        {"<Message>[name='db.example.', type='A'] db.example</Message>",
         "<Message>[name='x1.', type='A'] x1</Message>\n"},
        /* STS quotes the request if its signature is wrong. */
        {"<Message>'POST\nx-amz-security-token:Fwo/GZX+Iv=\n'</Message>",
         "<Message>'x1\nx2=\n'</Message>\n"},
    };

    check_all(add_xml, examples, ARRAY_LEN(examples));
}

static void
anonymize_too_many_values_overflows_the_output(void **)
{
    OCF_BUF struct buf seen = BUF_INIT_SECRET(8);
    OCF_BUF struct buf out = BUF_INIT(TEXT_MAX);

    anonymize_form(&seen, "A=first&B=second", &out);
    assert_true(out.overflowed);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(anonymize_value_keeps_only_the_form),
        cmocka_unit_test(anonymize_form_keeps_keywords_of_known_fields),
        cmocka_unit_test(anonymize_path_replaces_ids_and_names),
        cmocka_unit_test(anonymize_xml_keeps_elements_and_keywords),
        cmocka_unit_test(anonymize_xml_keeps_known_words_of_messages),
        cmocka_unit_test(anonymize_too_many_values_overflows_the_output),
    };

    return cmocka_run_group_tests_name("anonymize", tests, nullptr, nullptr);
}
