/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "aws/errors.h"

static enum err_code
classify(const char *aws_code, const char *message, long status)
{
    OCF_BUF struct buf body = BUF_INIT(1024);
    struct err e = {};

    buf_addf(&body, "<E><Error><Code>%s</Code><Message>%s</Message></Error></E>", aws_code,
             message);
    return (enum err_code) - aws_classify("Act", status, &body, &e);
}

static void
aws_classify_every_known_code(void **)
{
    static const struct {
        enum err_class class;
        const char *codes[16];
    } cases[] = {
        {ERR_CLASS_THROTTLED,
         {"RequestLimitExceeded", "Throttling", "ThrottlingException", "ThrottledException",
          "RequestThrottled", "TooManyRequestsException", "SlowDown", "BandwidthLimitExceeded",
          "EC2ThrottledException", "PriorRequestNotComplete", "RequestThrottledException"}},
        {ERR_CLASS_TRANSIENT,
         {"InternalError", "InternalFailure", "ServiceUnavailable", "Unavailable", "RequestTimeout",
          "IDPCommunicationError", "RequestTimeoutException", "RequestAbortedException"}},
        {ERR_CLASS_AUTH,
         {"ExpiredToken", "ExpiredTokenException", "RequestExpired", "RequestTimeTooSkewed",
          "InvalidClientTokenId", "UnrecognizedClientException", "AuthFailure",
          "SignatureDoesNotMatch", "InvalidSignatureException", "IncompleteSignature",
          "MissingAuthenticationToken", "RequestInTheFuture", "InvalidSecurity.RequestHasExpired"}},
        {ERR_CLASS_DENIED,
         {"UnauthorizedOperation", "Client.UnauthorizedOperation", "AccessDenied",
          "AccessDeniedException", "NotAuthorized", "OptInRequired"}},
        {ERR_CLASS_NOT_FOUND,
         {"NoSuchHostedZone", "NoSuchChange", "TargetGroupNotFound", "InvalidRouteTableID.NotFound",
          "InvalidNetworkInterfaceID.NotFound", "InvalidVpcID.NotFound",
          "InvalidTransitGatewayID.NotFound", "InvalidTransitGatewayAttachmentID.NotFound",
          "InvalidRoute.NotFound", "X.NotFound", "NotFound"}},
        {ERR_CLASS_CONFLICT,
         {"IncorrectState", "InvalidChangeBatch", "Resource.AlreadyAssociated",
          "RouteAlreadyExists", "InvalidParameterValue", "XNotFound", ".NotFound",
          "DryRunOperation"}},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        for (size_t k = 0; k < ARRAY_LEN(cases[i].codes) && cases[i].codes[k] != nullptr; k++) {
            print_message("  %s\n", cases[i].codes[k]);
            assert_int_equal(err_class(-(int)classify(cases[i].codes[k], "", 400)), cases[i].class);
        }
    }
}

static void
aws_classify_unknown_code_goes_by_status(void **)
{
    static const struct {
        const char *aws_code;
        long status;
        enum err_code code;
    } cases[] = {
        {"", 429, ERR_THROTTLED},
        {"X", 429, ERR_THROTTLED},
        {"", 500, ERR_SERVICE},
        {"", 502, ERR_SERVICE},
        {"", 503, ERR_SERVICE},
        {"", 504, ERR_SERVICE},
        {"X", 500, ERR_SERVICE},
        {"X", 400, ERR_REJECTED},
        {"X", 412, ERR_REJECTED},
        {"", 400, ERR_MALFORMED},
        {"", 404, ERR_MALFORMED},
        {"", 302, ERR_MALFORMED},
        {"", 100, ERR_MALFORMED},
        {"", 0, ERR_MALFORMED},
        {"Throttling", 400, ERR_THROTTLED},
        {"throttling", 400, ERR_REJECTED},
        {"AccessDenied", 503, ERR_DENIED},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        assert_int_equal(classify(cases[i].aws_code, "", cases[i].status), cases[i].code);
    }
}

static void
aws_classify_auth_failure_of_an_object_is_no_matter_of_keys(void **)
{
    static const struct {
        const char *message;
        enum err_code code;
    } cases[] = {
        {"AWS was not able to validate the provided access credentials", ERR_CREDENTIALS},
        {"", ERR_CREDENTIALS},
        {"You do not have permission to access the specified resource.", ERR_REJECTED},
        {"Not authorized for images: [ami-1]", ERR_REJECTED},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        assert_int_equal(classify("AuthFailure", cases[i].message, 400), cases[i].code);
        assert_int_equal(classify("SignatureDoesNotMatch", cases[i].message, 403), ERR_CREDENTIALS);
    }
}

static void
aws_classify_changes_quotes_but_keeps_apostrophes(void **)
{
    OCF_BUF struct buf body = BUF_INIT(1024);
    struct err e = {};

    buf_adds(&body, "<E><Error><Code>X</Code><Message>'a' can't be the users' id='it's', or ''"
                    "</Message></Error></E>");
    assert_int_equal(aws_classify("Act", 400, &body, &e), -ERR_REJECTED);
    assert_non_null(strstr(e.text, "\"a\" can't be the users' id=\"it's\", or \"\""));
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(aws_classify_every_known_code),
        cmocka_unit_test(aws_classify_unknown_code_goes_by_status),
        cmocka_unit_test(aws_classify_auth_failure_of_an_object_is_no_matter_of_keys),
        cmocka_unit_test(aws_classify_changes_quotes_but_keeps_apostrophes),
    };

    return cmocka_run_group_tests_name("errors", tests, nullptr, nullptr);
}
