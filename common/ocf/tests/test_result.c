/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "ocf/result.h"

#include <crm/common/results.h>

#define OK       PCMK_OCF_OK
#define GENERIC  PCMK_OCF_UNKNOWN_ERROR
#define STOPPED  PCMK_OCF_NOT_RUNNING
#define DEGRADED PCMK_OCF_DEGRADED

/* The numbers are Pacemaker's interface: a header that changed them would change what we mean. */
static void
result_exit_code_numbers_are_ocf(void **)
{
    assert_int_equal(OK, 0);
    assert_int_equal(GENERIC, 1);
    assert_int_equal(PCMK_OCF_INVALID_PARAM, 2);
    assert_int_equal(PCMK_OCF_INSUFFICIENT_PRIV, 4);
    assert_int_equal(PCMK_OCF_NOT_CONFIGURED, 6);
    assert_int_equal(STOPPED, 7);
    assert_int_equal(DEGRADED, 190);
}

static void
result_exit_code_known_state_whatever_the_policy(void **)
{
    static const struct {
        enum ocf_state v;
        int probe;
        int monitor;
    } cases[] = {
        {OCF_ACTIVE, OK, OK},
        {OCF_PROPAGATING, OK, OK},
        {OCF_DEGRADED, OK, DEGRADED},
        {OCF_FAILED, GENERIC, GENERIC},
        {OCF_ELSEWHERE, STOPPED, STOPPED},
        {OCF_INACTIVE, STOPPED, STOPPED},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        for (int policy = ON_UNKNOWN_DEGRADED; policy <= ON_UNKNOWN_FAIL; policy++) {
            for (int local = OCF_ACTIVE; local <= OCF_UNKNOWN; local++) {
                assert_int_equal(result_exit_code(cases[i].v, OCF_OP_PROBE, local, policy),
                                 cases[i].probe);
                assert_int_equal(result_exit_code(cases[i].v, OCF_OP_MONITOR, local, policy),
                                 cases[i].monitor);
            }
        }
    }
}

static void
result_exit_code_unknown_monitor_by_policy_never_7(void **)
{
    for (int local = OCF_ACTIVE; local <= OCF_UNKNOWN; local++) {
        assert_int_equal(result_exit_code(OCF_UNKNOWN, OCF_OP_MONITOR, local, ON_UNKNOWN_DEGRADED),
                         DEGRADED);
        assert_int_equal(result_exit_code(OCF_UNKNOWN, OCF_OP_MONITOR, local, ON_UNKNOWN_OK), OK);
        assert_int_equal(result_exit_code(OCF_UNKNOWN, OCF_OP_MONITOR, local, ON_UNKNOWN_FAIL),
                         GENERIC);
    }
}

static void
result_exit_code_unknown_probe_by_local_evidence(void **)
{
    static const int expected[] = {[OCF_ACTIVE] = OK,         [OCF_PROPAGATING] = OK,
                                   [OCF_DEGRADED] = OK,       [OCF_FAILED] = GENERIC,
                                   [OCF_ELSEWHERE] = STOPPED, [OCF_INACTIVE] = STOPPED,
                                   [OCF_UNKNOWN] = GENERIC};

    for (int policy = ON_UNKNOWN_DEGRADED; policy <= ON_UNKNOWN_FAIL; policy++) {
        for (size_t local = 0; local < ARRAY_LEN(expected); local++) {
            assert_int_equal(result_exit_code(OCF_UNKNOWN, OCF_OP_PROBE, local, policy),
                             expected[local]);
        }
    }
}

static void
result_exit_code_of_error_every_class(void **)
{
    static const struct {
        enum err_code code;
        int exit_code;
    } cases[] = {
        {ERR_NONE, OK},
        {ERR_PARAM, PCMK_OCF_NOT_CONFIGURED},
        {ERR_PARAM_DOUBTFUL, PCMK_OCF_NOT_CONFIGURED},
        {ERR_PARAM_LOCAL, PCMK_OCF_INVALID_PARAM},
        {ERR_DENIED, PCMK_OCF_INSUFFICIENT_PRIV},
        {ERR_PROFILE, GENERIC},
        {ERR_NOMEM, GENERIC},
        {ERR_SYSTEM, GENERIC},
        {ERR_NO_LINK, GENERIC},
        {ERR_TLS, GENERIC},
        {ERR_NO_CREDENTIALS, GENERIC},
        {ERR_CREDENTIALS, GENERIC},
        {ERR_CLOCK_SKEW, GENERIC},
        {ERR_IMDS_DISABLED, GENERIC},
        {ERR_NOT_FOUND, GENERIC},
        {ERR_CONFLICT, GENERIC},
        {ERR_REJECTED, GENERIC},
        {ERR_THROTTLED, GENERIC},
        {ERR_RESOLVE, GENERIC},
        {ERR_CONNECT, GENERIC},
        {ERR_TIMEOUT, GENERIC},
        {ERR_NETWORK, GENERIC},
        {ERR_PROXY, GENERIC},
        {ERR_SERVICE, GENERIC},
        {ERR_UNCERTAIN, GENERIC},
        {ERR_TOO_BIG, GENERIC},
        {ERR_MALFORMED, GENERIC},
        {ERR_DEADLINE, GENERIC},
        {ERR_CANCELLED, GENERIC},
        {ERR_BUG, GENERIC},
    };

    assert_int_equal(ARRAY_LEN(cases), ERR_CODE_END); /* none is forgotten */
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        assert_int_equal(result_exit_code_of_error(-(int)cases[i].code), cases[i].exit_code);
    }
}

static void
result_reason_table_of_errors(void **)
{
    static const struct {
        const char *prefix;
        struct err e;
        const char *reason;
    } cases[] = {
        {"some clients not served",
         {.code = -ERR_DENIED,
          .text = "ReplaceRoute: UnauthorizedOperation: You are not authorized to ...",
          .aws_code = "UnauthorizedOperation",
          .action = "ec2:ReplaceRoute",
          .request_id = "12345678-1234-1234-1234-123456789012"},
         "some clients not served: IAM denies ec2:ReplaceRoute, request "
         "12345678-1234-1234-1234-123456789012; allow it in the IAM policy"},
        {"some clients not served",
         {.code = -ERR_DENIED,
          .text = "t",
          .action = "ec2:DescribeNetworkInterfaces",
          .request_id = "12345678-1234-1234-1234-123456789012"},
         "some clients not served: IAM denies ec2:DescribeNetworkInterfaces; allow it for Resource "
         "\"*\""},
        {"clients not served",
         {.code = -ERR_DENIED, .text = "t", .action = "ec2:ReplaceRoute"},
         "clients not served: IAM denies ec2:ReplaceRoute; allow it in the IAM policy"},
        {"p", {.code = -ERR_DENIED, .text = "t"}, "p: t; allow it in the IAM policy"},
        {"p", {.code = -ERR_THROTTLED, .text = "t"}, "p: t; use longer monitor intervals"},
        {"p", {.code = -ERR_CONNECT, .text = "t"}, "p: t; check network and security group"},
        {"p", {.code = -ERR_UNCERTAIN, .text = "t"}, "p: t; check the network"},
        {"p",
         {.code = -ERR_THROTTLED, .text = "t", .request_id = "12345678-1234"},
         "p: t, request 12345678-1234; use longer monitor intervals"},
        {"some clients not served",
         {.code = -ERR_THROTTLED,
          .text = "DescribeRouteTables: RequestLimitExceeded: too many",
          .request_id = "12345678-1234-1234-1234-123456789012"},
         "some clients not served: DescribeRouteTables: RequestLimitExceeded: too many; "
         "use "
         "longer "
         "monitor intervals"},
        {"some clients not served",
         {.code = -ERR_CONNECT,
          .text = "DescribeRouteTables: cannot connect: ec2.ap-northeast-1.amazonaws.com "
                  "(Failed to connect (a second time) to port 443)"},
         "some clients not served: DescribeRouteTables: cannot connect: "
         "ec2.ap-northeast-1.amazonaws.com; check network and security group"},
        {"p",
         {.code = -ERR_CONNECT,
          .text =
              "a parenthesis that nothing opened, at the end of a text that is much longer than "
              "what an exit reason has room for, whatever it says)"},
         "p: a parenthesis that nothing opened, at the end of a text that is much longer than "
         "what...; check network and security group"},
        {"clients not affected",
         {.code = -ERR_THROTTLED,
          .aws_code = "RequestLimitExceeded",
          .text = "ap-northeast-1: DescribeTransitGatewayPeeringAttachments: RequestLimitExceeded: "
                  "Request "
                  "limit exceeded."},
         "clients not affected: ap-northeast-1: DescribeTransitGatewayPeeringAttachments; use "
         "longer "
         "monitor intervals"},
        {"clients not served",
         {.code = -ERR_REJECTED,
          .aws_code = "InvalidParameterValue",
          .text = "AssignIpv6Addresses: InvalidParameterValue: Address 2001:db8:100:4::77 does not "
                  "fall within the subnet's address ranges"},
         "clients not served: AssignIpv6Addresses: InvalidParameterValue: Address "
         "2001:db8:100:4::77 does "
         "not fall within the subnet's..."},
        {"p",
         {.code = -ERR_THROTTLED, .text = "Request limit exceeded.", .request_id = "id"},
         "p: Request limit exceeded, request id; use longer monitor intervals"},
        {"some clients not served",
         {.code = -ERR_TIMEOUT, .advice = "check the host", .text = "no answer in time: host"},
         "some clients not served: no answer in time: host; check the host"},
        {"p",
         {.code = -ERR_CONNECT, .text = "cannot connect: host (Connection refused)"},
         "p: cannot connect: host (Connection refused); check network and security group"},
        {"p", {.code = -ERR_NO_CREDENTIALS, .text = "t"}, "p: t"},
        {"p", {.code = -ERR_PARAM, .text = "t"}, "p: t"},
        {"p", {.code = -ERR_NOT_FOUND, .text = "t"}, "p: t"},
        {"p", {.code = -ERR_CANCELLED, .text = "t"}, "p: t"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        char reason[EXIT_REASON_MAX + 1];

        message_line(cases[i].prefix, &cases[i].e, reason, sizeof(reason));
        assert_string_equal(reason, cases[i].reason);
    }
}

/* Every code, with texts as long as they get: within the limit, and the advice whole. */
static void
result_reason_long_texts_keep_the_advice(void **)
{
    for (int code = 0; code < ERR_CODE_END; code++) {
        struct err e = {.code = -code};
        char brief[EXIT_REASON_MAX + 1];
        char guarded[EXIT_REASON_MAX + 1 + 8];
        const char *advice = nullptr;

        (void)snprintf(e.text, sizeof(e.text), "t");
        message_line("p", &e, brief, sizeof(brief));
        advice = brief + strlen("p: t");
        memset(e.text, 'x', sizeof(e.text) - 1);
        memset(e.request_id, 'r', sizeof(e.request_id) - 1);
        memset(guarded, 'G', sizeof(guarded));
        message_line("some clients not served", &e, guarded, EXIT_REASON_MAX + 1);
        assert_int_equal(strlen(guarded), EXIT_REASON_MAX);
        assert_string_equal(guarded + EXIT_REASON_MAX - strlen(advice), advice);
        assert_int_equal(guarded[EXIT_REASON_MAX + 1], 'G');
    }
}

/* A command that does not fit in is not cut: half an id looks whole. */
static void
result_reason_names_no_half_command(void **)
{
    struct err e = {.code = -ERR_PARAM, .text = "no route", .advice = "aws ec2 create-route"};
    char reason[EXIT_REASON_MAX + 1];

    message_line("clients not served", &e, reason, sizeof(reason));
    assert_string_equal(reason, "clients not served: no route: aws ec2 create-route");
    (void)err_set(&e, ERR_PARAM, "no route to 10.1.0.10/32 in rtb-0123456789abcdef0");
    (void)err_advise(&e, "aws ec2 create-route --route-table-id rtb-0123456789abcdef0 "
                         "--destination-cidr-block 10.1.0.10/32");
    message_line("clients not served", &e, reason, sizeof(reason));
    assert_string_equal(reason,
                        "clients not served: no route to 10.1.0.10/32 in rtb-0123456789abcdef0; "
                        "run the aws command in pacemaker.log");
}

#define SILENT "clients not served: ap-southeast-1: DescribeRouteTables: no answer in time"
#define DENIED                                                                                     \
    "clients not served: osaka: rtb-0123456789abcdef0: IAM denies ec2:ReplaceRoute in the zone"
#define WORDS "so many words that they would leave no room for the fault itself"

static void
result_shorten_keeps_the_advice_and_whole_ids(void **)
{
    static const char *const cases[][3] = {
        {"short", "wait", "short; wait"},
        {SILENT " (details)", "check the firewall, then the routes of this node",
         SILENT "; check the firewall, then the routes of this node"},
        {DENIED " (details)", "check the firewall, then the routes of this node",
         DENIED "; check the firewall"},
        {SILENT ": ec2.ap-southeast-1.amazonaws.com", "check network and security group",
         SILENT "; check network and security group"},
        {DENIED " 123456789012 of the gateway", "allow it in the IAM policy",
         DENIED "...; allow it in the IAM policy"},
        {DENIED " " WORDS, "", DENIED " so many words that they would leave..."},
        {DENIED, WORDS, DENIED "; so many words that they would..."},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        char reason[EXIT_REASON_MAX + 1];

        message_shorten(cases[i][0], cases[i][1], reason, sizeof(reason));
        assert_string_equal(reason, cases[i][2]);
    }
}

static void
result_reason_denied_long_action_keeps_the_advice(void **)
{
    struct err e = {.code = -ERR_DENIED, .text = "t"};
    char reason[EXIT_REASON_MAX + 1];

    memset(e.action, 'a', sizeof(e.action) - 1);
    memset(e.request_id, 'r', sizeof(e.request_id) - 1);
    message_line("unknown if clients served", &e, reason, sizeof(reason));
    assert_int_equal(strlen(reason), EXIT_REASON_MAX);
    assert_non_null(strstr(reason, "; allow it in the IAM policy"));
}

/* Of a text in another script, too, which is longer when it is told. */
static void
result_reason_of_any_text_is_ascii(void **)
{
    static const char advice[] = "; use longer monitor intervals";

    for (size_t shift = 0; shift < 8; shift++) {
        struct err e = {};
        char reason[EXIT_REASON_MAX + 1];

        (void)err_set(&e, ERR_THROTTLED,
                      "%.*s\u6771\u4eac\u6771\u4eac\u6771\u4eac\u6771\u4eac"
                      "\u6771\u4eac\u6771\u4eac\u6771\u4eac\u6771\u4eac",
                      (int)shift, "xxxxxxxx");
        message_line("p", &e, reason, sizeof(reason));
        assert_int_equal(strlen(reason), EXIT_REASON_MAX);
        assert_string_equal(reason + strlen(reason) - strlen(advice), advice);
        assert_non_null(strstr(reason, "<U+6771><U+4EAC>"));
        for (const char *c = reason; *c != '\0'; c++) {
            assert_true(*c >= ' ' && *c <= '~');
        }
    }
}

static void
result_reason_long_prefix_within_limit(void **)
{
    struct err e = {.code = -ERR_THROTTLED, .text = "t"};
    char prefix[1024] = "";
    char reason[EXIT_REASON_MAX + 1];

    memset(prefix, 'p', sizeof(prefix) - 1);
    message_line(prefix, &e, reason, sizeof(reason));
    assert_int_equal(strlen(reason), EXIT_REASON_MAX);
    assert_non_null(strstr(reason, "p; use longer monitor intervals"));
}

static void
result_shorten_breaks_no_sentence(void **)
{
    static const char *const cases[][3] = {
        {"unknown if clients served, not monitored: "
         "route_tables=\"rtb-0123456789abcdef0123456789abcdef\": "
         "allowed is ids like rtb-0123456789abcdef0",
         "",
         "route_tables=\"rtb-0123456789abcdef01234...\": allowed is ids like "
         "rtb-0123456789abcdef0"},
        {"unknown if clients served, past unknown_limit: ap-northeast-1: "
         "tgw-rtb-0123456789abcdef0: "
         "cannot connect to metadata service",
         "check the firewall", ": cannot connect...; check the firewall"},
        {"configuration: the-second-node.corp.example cannot be fenced, because its instance has "
         "stop protection now",
         "aws ec2 modify-instance-attribute --no-disable-api-stop",
         "has stop protection now; see pacemaker.log"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        char reason[EXIT_REASON_MAX + 1];

        message_shorten(cases[i][0], cases[i][1], reason, sizeof(reason));
        assert_string_equal(reason + strlen(reason) - strlen(cases[i][2]), cases[i][2]);
    }
}

/* Whatever the room is, the last word is whole, and it is marked unless it ends a clause. */
static void
result_shorten_marks_each_cut_within_a_sentence(void **)
{
    static const char what[] = "first: it cannot connect to the host, which is down (for a while)";

    for (size_t size = sizeof("first: it..."); size < sizeof(what); size++) {
        char reason[sizeof(what)];

        message_shorten(what, "", reason, size);
        assert_null(strstr(reason, "to..."));
        assert_null(strstr(reason, "the..."));
        assert_true(strstr(reason, "...") != nullptr ||
                    strchr(":,", what[strlen(reason)]) != nullptr ||
                    what[strlen(reason) + 1] == '(');
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(result_exit_code_numbers_are_ocf),
        cmocka_unit_test(result_exit_code_known_state_whatever_the_policy),
        cmocka_unit_test(result_exit_code_unknown_monitor_by_policy_never_7),
        cmocka_unit_test(result_exit_code_unknown_probe_by_local_evidence),
        cmocka_unit_test(result_exit_code_of_error_every_class),
        cmocka_unit_test(result_reason_table_of_errors),
        cmocka_unit_test(result_reason_long_texts_keep_the_advice),
        cmocka_unit_test(result_reason_names_no_half_command),
        cmocka_unit_test(result_shorten_keeps_the_advice_and_whole_ids),
        cmocka_unit_test(result_reason_denied_long_action_keeps_the_advice),
        cmocka_unit_test(result_reason_of_any_text_is_ascii),
        cmocka_unit_test(result_reason_long_prefix_within_limit),
        cmocka_unit_test(result_shorten_breaks_no_sentence),
        cmocka_unit_test(result_shorten_marks_each_cut_within_a_sentence),
    };

    return cmocka_run_group_tests_name("result", tests, nullptr, nullptr);
}
