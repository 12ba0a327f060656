/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Parse an error answer from AWS, and map AWS's error code to an enum err_code. http_retry.c
 * decides whether a retry can help.
 */
#include "aws/errors.h"

#include "aws/http.h"
#include "base/text.h"
#include "base/xml.h"

#include <ctype.h>
#include <stdio.h>

constexpr int GROUP_MAX = 16;

/*
 * The AWS error codes that map to each enum err_code. For any other AWS error code, code_of()
 * decides by the suffix ".NotFound" or by the HTTP status.
 */
static const struct {
    enum err_code code;
    const char *aws_codes[GROUP_MAX];
} groups[] = {
    {ERR_THROTTLED,
     {"RequestLimitExceeded", "Throttling", "ThrottlingException", "ThrottledException",
      "RequestThrottled", "RequestThrottledException", "TooManyRequestsException", "SlowDown",
      "BandwidthLimitExceeded", "EC2ThrottledException", "PriorRequestNotComplete", "Throttled",
      "KMSThrottling"}},
    {ERR_SERVICE,
     {"InternalError", "InternalFailure", "ServiceUnavailable", "Unavailable", "RequestTimeout",
      "RequestTimeoutException", "RequestAbortedException", "IDPCommunicationError"}},
    {ERR_CREDENTIALS,
     {"ExpiredToken", "ExpiredTokenException", "RequestExpired", "RequestInTheFuture",
      "RequestTimeTooSkewed", "InvalidSecurity.RequestHasExpired", "InvalidClientTokenId",
      "UnrecognizedClientException", "AuthFailure", "SignatureDoesNotMatch",
      "InvalidSignatureException", "IncompleteSignature", "MissingAuthenticationToken"}},
    {ERR_DENIED,
     {"UnauthorizedOperation", "Client.UnauthorizedOperation", "AccessDenied",
      "AccessDeniedException", "NotAuthorized", "OptInRequired", "AuthorizationError"}},
    {ERR_NOT_FOUND, {"NoSuchHostedZone", "NoSuchChange", "TargetGroupNotFound", "NotFound"}},
    {ERR_CONFLICT,
     {"IncorrectState", "InvalidChangeBatch", "Resource.AlreadyAssociated", "RouteAlreadyExists"}},
};

static enum err_code
code_of(long status, const char *aws_code, const char *message)
{
    const char *ending = strrchr(aws_code, '.');

    /*
     * EC2 sends AuthFailure for invalid credentials, but also for an object that belongs to another
     * account, such as an Elastic IP address. Only the message tells the two cases apart.
     */
    if (strcmp(aws_code, "AuthFailure") == 0 && message[0] != '\0' &&
        strstr(message, "validate the provided access credentials") == nullptr) {
        return ERR_REJECTED;
    }
    for (size_t i = 0; i < ARRAY_LEN(groups); i++) {
        for (size_t k = 0; k < GROUP_MAX && groups[i].aws_codes[k] != nullptr; k++) {
            if (strcmp(aws_code, groups[i].aws_codes[k]) == 0) {
                return groups[i].code;
            }
        }
    }
    if (ending != nullptr && ending > aws_code && strcmp(ending, ".NotFound") == 0) {
        return ERR_NOT_FOUND;
    }
    if (status == 429) {
        return ERR_THROTTLED;
    }
    if (status >= 500) {
        return ERR_SERVICE;
    }
    return status >= 400 && aws_code[0] != '\0' ? ERR_REJECTED : ERR_MALFORMED;
}

/*
 * AWS's message may say which type of policy denied the call, for example a service control policy.
 * In that case, advise the user to change that policy instead of the role's own policy.
 */
static void
advise_on_denial(const char *message, struct err *e)
{
    static const char *const policies[] = {"endpoint policy", "service control policy",
                                           "resource control policy", "permissions boundary",
                                           "session policy"};
    bool is_explicit = strstr(message, "explicit deny") != nullptr; /* no Allow overrides that */

    for (size_t i = 0; i < ARRAY_LEN(policies); i++) {
        if (strstr(message, policies[i]) == nullptr) {
            continue;
        }
        if (is_explicit) {
            err_advise(e, "lift the Deny in the %s%s", i == 0 ? "VPC " : "", policies[i]);
        } else {
            err_advise(e, "allow it in the %s%s", i == 0 ? "VPC " : "", policies[i]);
        }
        return;
    }
    if (is_explicit) {
        err_advise(e, "lift the Deny in the IAM policy");
    }
}

/* Find the error code and message in an answer. Each service has its own XML layout. */
static const char *
find_error(const struct xml_node *root, const char **ret_message)
{
    const struct xml_node *error = xml_find(root, "Errors/Error"); /* EC2 */

    if (error == nullptr) {
        error = xml_find(root, "Error"); /* all other services */
    }
    /* For InvalidChangeBatch, Route 53 sends the error code as the name of the root element. */
    if (error == nullptr && strcmp(xml_name(root), "InvalidChangeBatch") == 0) {
        error = root;
    }
    *ret_message = xml_text(error, "Message");
    if (*ret_message == nullptr) {
        *ret_message = xml_text(error, "Messages/Message");
    }
    return error == root ? xml_name(root) : xml_text(error, "Code");
}

/*
 * Set the text and the advice of an error from AWS. If the request itself is at fault, AWS's
 * message gives the reason and comes first. Otherwise the message tells an operator little and is a
 * detail.
 */
static void
describe(const char *action, enum err_code code, const char *aws_code, const char *message,
         struct err *e)
{
    const char *colon = message[0] != '\0' ? ": " : "";

    if (code == ERR_THROTTLED) {
        (void)err_set(e, code, "AWS API throttles this account");
    } else if (code == ERR_SERVICE) {
        (void)err_set(e, code, "internal fault of AWS");
        (void)err_advise(e, "check AWS Health Dashboard");
    } else if (code == ERR_CREDENTIALS && strstr(aws_code, "Signature") != nullptr) {
        (void)err_set(e, code, "AWS rejects the request signature");
        (void)err_advise(e, "look for a proxy that edits requests");
    } else if (code == ERR_CREDENTIALS) {
        (void)err_set(e, code, "AWS rejects the credentials");
        (void)err_advise(e, "check the IAM role of this node");
    } else {
        (void)err_set(e, code, "%s fails with %s%s%s", action, aws_code, colon, message);
        return;
    }
    (void)err_add_detail(e, "%s", aws_code);
    (void)err_add_detail(e, "%s%s%s", action, colon, message);
}

/* Set the error for an answer that has no AWS error code. AWS itself always sends a code. */
static int
describe_foreign(const char *action, long status, struct err *e)
{
    (void)err_set(e, code_of(status, "", ""), "HTTP %ld, probably from a proxy (not from AWS) (%s)",
                  status, action);
    return err_advise(e, "check the proxy, then endpoint_url");
}

int
aws_invalid_reply(struct err *e, enum err_code code, const char *format, ...)
{
    char detail[ERR_DETAIL_MAX];
    va_list args;

    va_start(args, format);
    text_format_line(detail, sizeof(detail), format, args);
    va_end(args);
    (void)err_set(e, code, "%s reply, probably not from AWS API (%s)",
                  code == ERR_TOO_BIG ? "oversized" : "invalid", detail);
    return err_advise(e, HTTP_ADVICE_WRONG_SERVER);
}

/*
 * crm_mon puts an exit reason in single quotes, so use double quotes within the reason. Keep
 * apostrophes, as in "can't" and "the users' keys".
 */
static void
use_double_quotes(char *text)
{
    bool is_open = false;

    for (char *p = strchr(text, '\''); p != nullptr; p = strchr(p + 1, '\'')) {
        bool follows_word = p > text && isalnum((unsigned char)p[-1]) != 0;

        if (!follows_word || (is_open && isalpha((unsigned char)p[1]) == 0)) {
            *p = '"';
            is_open = !is_open;
        }
    }
}

int
aws_classify(const char *action, long status, const struct buf *body, struct err *e)
{
    OCF_XML struct xml_document *doc = nullptr;
    const char *found_code = nullptr;
    const char *found_message = nullptr;
    char aws_code[sizeof(e->aws_code)];
    char message[ERR_TEXT_MAX];
    char *empty_line = nullptr;

    if (xml_parse(buf_str(body), body->len, &doc, nullptr) == 0) {
        found_code = find_error(xml_root(doc, nullptr), &found_message);
    }
    if (found_code == nullptr || found_code[0] == '\0') {
        return describe_foreign(action, status, e);
    }
    text_one_line(found_code, aws_code, sizeof(aws_code));
    /*
     * Cut the message at its first empty line, to keep the session token out of the log. When a
     * signature is wrong, STS appends an empty line and the canonical request, which contains the
     * token.
     */
    (void)snprintf(message, sizeof(message), "%s",
                   found_message == nullptr ? "" : found_message + strspn(found_message, "\n"));
    empty_line = strstr(message, "\n\n");
    if (empty_line != nullptr) {
        *empty_line = '\0';
    }
    use_double_quotes(message);
    describe(action, code_of(status, aws_code, message), aws_code, message, e);
    memcpy(e->aws_code, aws_code, strlen(aws_code) + 1);
    if (e->code == -ERR_DENIED) {
        advise_on_denial(message, e);
    }
    return e->code;
}
