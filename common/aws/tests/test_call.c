/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "aws/clock_skew.h"
#include "base/message.h"
#include "base/version.h"

#include <dlfcn.h>
#include <libxml/tree.h>

#define EC2_HOST "ec2.ap-northeast-1.amazonaws.com"
#define FORM     "application/x-www-form-urlencoded; charset=utf-8"
#define FINE     "<R><return>true</return></R>"

static const struct aws_service ec2 = {.prefix = "ec2", .env_name = "EC2", .version = "2016-11-15"};
static const struct aws_service route53 = {
    .prefix = "route53", .env_name = "ROUTE_53", .version = "2013-04-01"};

#define BAD_KEYS "AWS was not able to validate the provided access credentials"
#define EC2_ERROR(code, message)                                                                   \
    "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<Response><Errors><Error><Code>" code             \
    "</Code><Message>" message "</Message></Error></Errors><RequestID>r</RequestID></Response>"
#define QUERY_ERROR(code, message)                                                                 \
    "<ErrorResponse xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\"><Error><Type>Sender"       \
    "</Type><Code>" code "</Code><Message>" message                                                \
    "</Message></Error><RequestId>r</RequestId></ErrorResponse>"

/* The text that the last freed XML document still had: libxml2's function, and a look before. */
static char freed_text[256];

void
xmlFreeDoc(xmlDocPtr doc)
{
    void (*libxml2s)(xmlDocPtr) = nullptr;
    void *found = dlsym(RTLD_NEXT, "xmlFreeDoc");

    if (doc != nullptr) {
        xmlChar *text = xmlNodeGetContent((const xmlNode *)doc);

        (void)snprintf(freed_text, sizeof(freed_text), "%s", (const char *)text);
        xmlFree(text);
    }
    assert_non_null(found);
    memcpy(&libxml2s, &found, sizeof(found));
    libxml2s(doc);
}

/* One call with the session of the fixture. */
static int
call(struct fake *f, struct aws_call *c)
{
    return aws_call_all(&f->session, c, 1, fake_deadline(f, 30000));
}

/* Two calls at once, each with the session of the fixture unless the test gives it another one. */
struct pair {
    struct aws_call calls[2];
};

static void
pair_done(struct pair *p)
{
    aws_call_done(&p->calls[0]);
    aws_call_done(&p->calls[1]);
}

#define PAIR OCF_CLEANUP(pair_done) struct pair

static int
call_pair(struct fake *f, struct pair *p, struct aws_session *second)
{
    aws_call_init(&p->calls[0], &ec2, "HereCall");
    aws_call_init(&p->calls[1], &ec2, "ThereCall");
    p->calls[1].session = second;
    return aws_call_all(&f->session, p->calls, 2, fake_deadline(f, 30000));
}

static int
call_action(struct fake *f, bool write, struct err *ret)
{
    OCF_AWS_CALL struct aws_call c;
    int rc = 0;

    aws_call_init(&c, &ec2, write ? "ReplaceRoute" : "DescribeRouteTables");
    c.write = write;
    rc = call(f, &c);
    assert_int_equal(c.error.code, rc);
    assert_int_equal(c.answer != nullptr, rc == 0);
    *ret = c.error;
    return rc;
}

/* --- requests ------------------------------------------------------------------------------- */

static void
aws_call_query_form_is_encoded_and_answer_parsed(void **state)
{
    struct fake *f = *state;
    OCF_AWS_CALL struct aws_call c;
    const struct fake_request *q = &f->requests[0];

    aws_call_init(&c, &ec2, "DescribeRouteTables");
    aws_call_param(&c, "a b/=&+\xe6\x9d\xb1~", "Filter.%d.Name", 1);
    aws_call_param(&c, "", "Empty");
    FAKE_SCRIPT(f, {.status = 200, .answer = FINE});
    assert_int_equal(call(f, &c), 0);
    assert_string_equal(xml_text(xml_root(c.answer, "R"), "return"), "true");
    assert_string_equal(q->method, "POST");
    assert_string_equal(q->url, "https://" EC2_HOST "/");
    assert_string_equal(q->body, "Action=DescribeRouteTables&Version=2016-11-15&Filter.1.Name="
                                 "a%20b%2F%3D%26%2B%E6%9D%B1~&Empty=");
    assert_string_equal(fake_header(q, "Content-Type"), FORM);
    assert_string_equal(fake_header(q, "User-Agent"), version_product);
    assert_string_equal(fake_header(q, "Expect"), ""); /* no "100-continue" */
    assert_int_equal(q->attempt_ms, 5000);
    assert_false(q->direct);
    assert_false(q->secret);
}

/* The Authorization that sigv4 makes of what was sent. */
static void
assert_signed(const struct fake_request *q, const struct sigv4_request *like, const char *token)
{
    OCF_CLEANUP(aws_credentials_done) struct aws_credentials keys = {};
    OCF_BUF struct buf authorization = BUF_INIT(SIGV4_TEXT_MAX);
    struct sigv4_request r = *like;
    char date[SIGV4_DATE_SIZE];

    r.method = q->method;
    r.content_type = fake_header(q, "Content-Type");
    r.body = q->body;
    r.body_len = strlen(q->body);
    assert_int_equal(aws_credentials_set(&keys, FAKE_KEY_ID, FAKE_SECRET, token), 0);
    assert_int_equal(sigv4_sign(&r, &keys, date, &authorization), 0);
    assert_string_equal(fake_header(q, "X-Amz-Date"), date);
    assert_string_equal(fake_header(q, "Authorization"), buf_str(&authorization));
    if (token == nullptr) {
        assert_null(fake_header(q, "X-Amz-Security-Token"));
    } else {
        assert_string_equal(fake_header(q, "X-Amz-Security-Token"), token);
    }
}

static void
assert_signed_for_ec2(const struct fake_request *q, const char *region, int64_t time_s,
                      const char *token)
{
    char host[64];
    const struct sigv4_request like = {
        .host = host, .target = "/", .service = "ec2", .region = region, .time_s = time_s};

    (void)snprintf(host, sizeof(host), "ec2.%s.amazonaws.com", region);
    assert_signed(q, &like, token);
}

static void
aws_call_query_is_signed_for_its_service_and_region(void **state)
{
    struct fake *f = *state;
    struct aws_session there = f->session;
    PAIR p;

    there.region = "eu-west-1";
    FAKE_SCRIPT(f, {.status = 200, .answer = FINE, .times = 2});
    assert_int_equal(call_pair(f, &p, &there), 0);
    assert_signed_for_ec2(&f->requests[0], FAKE_REGION, FAKE_WALL_S, nullptr);
    assert_string_equal(f->requests[1].url, "https://ec2.eu-west-1.amazonaws.com/");
    assert_signed_for_ec2(&f->requests[1], "eu-west-1", FAKE_WALL_S, nullptr);
}

static void
aws_call_rest_path_and_query_are_signed(void **state)
{
    struct fake *f = *state;
    OCF_AWS_CALL struct aws_call c;
    OCF_AWS_CALL struct aws_call post;

    aws_call_init_rest(&c, &route53, "ListResourceRecordSets", "GET",
                       "/2013-04-01/hostedzone/Z1/rrset?name=a.example.com&type=A");
    FAKE_SCRIPT(f, {.method = "GET", .status = 200, .answer = FINE},
                {.method = "POST", .status = 200, .answer = FINE});
    f->session.endpoint_url = "http://lab:8080/base/";
    assert_int_equal(call(f, &c), 0);
    assert_string_equal(f->requests[0].url, "http://lab:8080/base/2013-04-01/hostedzone/Z1/"
                                            "rrset?name=a.example.com&type=A");
    assert_null(fake_header(&f->requests[0], "Content-Type"));
    assert_signed(&f->requests[0],
                  &(struct sigv4_request){.host = "lab:8080",
                                          .target = "/base/2013-04-01/hostedzone/Z1/rrset?"
                                                    "name=a.example.com&type=A",
                                          .service = "route53",
                                          .region = "us-east-1",
                                          .time_s = FAKE_WALL_S},
                  nullptr);
    f->session.endpoint_url = nullptr;
    aws_call_init_rest(&post, &route53, "ChangeResourceRecordSets", "POST", "/2013-04-01/x");
    assert_int_equal(buf_adds(&post.body, "<x/>"), 0);
    assert_int_equal(call(f, &post), 0);
    assert_string_equal(f->requests[1].url, "https://route53.amazonaws.com/2013-04-01/x");
    assert_string_equal(fake_header(&f->requests[1], "Content-Type"), "application/xml");
    assert_string_equal(f->requests[1].body, "<x/>");
}

static void
aws_call_session_token_is_sent_and_signed(void **state)
{
    struct fake *f = *state;
    struct err e;

    assert_int_equal(buf_adds(&f->keys.session_token, "the-token"), 0);
    FAKE_SCRIPT(f, {.status = 200, .answer = FINE});
    assert_int_equal(call_action(f, false, &e), 0);
    assert_signed_for_ec2(&f->requests[0], FAKE_REGION, FAKE_WALL_S, "the-token");
}

static void
aws_call_without_a_source_has_no_signature(void **state)
{
    struct fake *f = *state;
    OCF_AWS_CALL struct aws_call c;

    f->session.credentials = nullptr;
    aws_call_init(&c, &ec2, "AssumeRoleWithWebIdentity");
    FAKE_SCRIPT(f, {.status = 403, .answer = QUERY_ERROR("ExpiredTokenException", "m")});
    assert_int_equal(call(f, &c), -ERR_CREDENTIALS);
    assert_null(fake_header(&f->requests[0], "Authorization"));
    assert_null(fake_header(&f->requests[0], "X-Amz-Date"));
    assert_non_null(fake_header(&f->requests[0], "Content-Type"));
}

static void
aws_call_endpoint_precedence(void **state)
{
    static const struct {
        const char *name;
        const char *parameter;
        const char *service;
        const char *general;
        const char *dualstack;
        const char *fips;
        const char *url;
    } cases[] = {
        {"the table", nullptr, nullptr, nullptr, nullptr, nullptr, "https://" EC2_HOST "/"},
        {"the parameter wins", "https://p:1", "http://s:2", "http://g:3", nullptr, nullptr,
         "https://p:1/"},
        {"then the service's variable", nullptr, "http://s:2/x/", "http://g:3", nullptr, nullptr,
         "http://s:2/x/"},
        {"then the general one", nullptr, nullptr, "http://g:3", nullptr, nullptr, "http://g:3/"},
        {"empty is not set", nullptr, "", "", nullptr, nullptr, "https://" EC2_HOST "/"},
        {"template", "https://{service}.{region}.vpce.example.com/{region}", nullptr, nullptr,
         nullptr, nullptr, "https://ec2.ap-northeast-1.vpce.example.com/ap-northeast-1/"},
        {"template in the environment", nullptr, nullptr, "http://{service}:1", nullptr, nullptr,
         "http://ec2:1/"},
        {"brace of nothing", "https://h/{x}", nullptr, nullptr, nullptr, nullptr, "https://h/{x}/"},
        {"dual stack", nullptr, nullptr, nullptr, "true", nullptr,
         "https://ec2.ap-northeast-1.api.aws/"},
        {"FIPS", nullptr, nullptr, nullptr, nullptr, "TRUE",
         "https://ec2-fips.ap-northeast-1.amazonaws.com/"},
        {"not true", nullptr, nullptr, nullptr, "yes", "1", "https://" EC2_HOST "/"},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e;
        size_t k = f->n_requests;

        print_message("  %s\n", cases[i].name);
        f->session.endpoint_url = cases[i].parameter;
        fake_env("AWS_ENDPOINT_URL_EC2", cases[i].service);
        fake_env("AWS_ENDPOINT_URL", cases[i].general);
        fake_env("AWS_USE_DUALSTACK_ENDPOINT", cases[i].dualstack);
        fake_env("AWS_USE_FIPS_ENDPOINT", cases[i].fips);
        FAKE_SCRIPT(f, {.status = 200, .answer = FINE});
        assert_int_equal(call_action(f, false, &e), 0);
        assert_string_equal(f->requests[k].url, cases[i].url);
    }
}

/* Interface endpoints of a VPC that have no private DNS have a name each. */
static void
aws_call_endpoints_of_a_profile_behind_the_environment(void **state)
{
    static const char text[] = "[profile p]\nservices = own\nendpoint_url = https://all.example\n"
                               "[services own]\nec2 =\n  endpoint_url = https://ec2.example\n";
    struct fake *f = *state;
    OCF_CLEANUP(profile_files_done) struct profile_files config = {};
    static const struct {
        const char *variable;
        const char *value;
        const char *url;
    } cases[] = {
        {"AWS_ENDPOINT_URL", nullptr, "https://ec2.example/"},
        {"AWS_ENDPOINT_URL", "http://g:3", "http://g:3/"},
        {"AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true", "https://" EC2_HOST "/"},
    };

    assert_int_equal(profile_files_read(fake_file(f, "c", text), &config, nullptr), 0);
    f->session.config = &config;
    f->session.profile = "p";
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e;

        fake_env(cases[i].variable, cases[i].value);
        FAKE_SCRIPT(f, {.status = 200, .answer = FINE});
        assert_int_equal(call_action(f, false, &e), 0);
        fake_env(cases[i].variable, nullptr);
        assert_string_equal(f->requests[i].url, cases[i].url);
    }
}

/* Of what is configured nothing counts but the resource's own parameter. */
static void
aws_call_configured_endpoints_can_be_ignored(void **state)
{
    static const struct {
        const char *ignore;
        const char *parameter;
        const char *url;
    } cases[] = {
        {"true", nullptr, "https://" EC2_HOST "/"},
        {"true", "https://p:1", "https://p:1/"},
        {"false", nullptr, "http://s:2/"},
    };
    struct fake *f = *state;

    fake_env("AWS_ENDPOINT_URL_EC2", "http://s:2");
    fake_env("AWS_ENDPOINT_URL", "http://g:3");
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e;

        fake_env("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", cases[i].ignore);
        f->session.endpoint_url = cases[i].parameter;
        FAKE_SCRIPT(f, {.status = 200, .answer = FINE});
        assert_int_equal(call_action(f, false, &e), 0);
        assert_string_equal(f->requests[i].url, cases[i].url);
    }
}

static void
aws_call_bad_set_up_told_and_nothing_sent(void **state)
{
    struct fake *f = *state;
    OCF_FREE char *big = calloc(1, AWS_FORM_MAX + 1);
    OCF_AWS_CALL struct aws_call oversized;
    OCF_AWS_CALL struct aws_call long_name;
    char name[200] = "";
    char url[3000] = "https://h/";
    struct err e;

    f->session.region = "Not A Region";
    assert_int_equal(call_action(f, false, &e), -ERR_PARAM);
    assert_non_null(strstr(e.text, "Not A Region"));
    f->session.region = FAKE_REGION;
    f->session.endpoint_url = "gopher://h";
    assert_int_equal(call_action(f, false, &e), -ERR_PARAM);
    assert_non_null(strstr(e.text, "gopher://h"));
    memset(url + 10, 'x', sizeof(url) - 11);
    f->session.endpoint_url = url;
    assert_int_equal(call_action(f, false, &e), -ERR_PARAM);
    f->session.endpoint_url = nullptr;
    memset(big, 'x', AWS_FORM_MAX);
    aws_call_init(&oversized, &ec2, "X");
    aws_call_param(&oversized, big, "Name");
    aws_call_param(&oversized, "v", "Other"); /* after a failure nothing is added */
    assert_int_equal(call(f, &oversized), -ERR_BUG);
    memset(name, 'n', sizeof(name) - 1);
    aws_call_init(&long_name, &ec2, "X");
    aws_call_param(&long_name, "v", "%s", name);
    assert_int_equal(call(f, &long_name), -ERR_BUG);
    assert_int_equal(f->n_requests, 0);
}

static void
aws_call_keys_with_line_break_send_nothing(void **state)
{
    struct fake *f = *state;
    struct err e;

    assert_int_equal(buf_adds(&f->keys.session_token, "a\r\nX-Evil: 1"), 0);
    f->renew_error = -ERR_NO_CREDENTIALS;
    assert_int_equal(call_action(f, false, &e), -ERR_CREDENTIALS);
    assert_int_equal(f->n_requests, 0);
}

static void
aws_call_no_credentials_fails_all_calls(void **state)
{
    struct fake *f = *state;
    PAIR p;

    f->get_error = -ERR_NO_CREDENTIALS;
    assert_int_equal(call_pair(f, &p, nullptr), -ERR_NO_CREDENTIALS);
    assert_int_equal(p.calls[0].error.code, -ERR_NO_CREDENTIALS);
    assert_int_equal(p.calls[1].error.code, -ERR_NO_CREDENTIALS);
    assert_string_equal(p.calls[1].error.text, "fake: no keys");
}

/* --- answers -------------------------------------------------------------------------------- */

static void
aws_call_error_bodies_of_every_form(void **state)
{
    static const struct {
        const char *name;
        long status;
        const char *answer;
        int code;
        const char *aws_code;
        const char *text;
    } cases[] = {
        {"EC2", 403, EC2_ERROR("UnauthorizedOperation", "You are not authorized."), -ERR_DENIED,
         "UnauthorizedOperation",
         "DescribeRouteTables fails with UnauthorizedOperation: You are not authorized."},
        {"Query", 403, QUERY_ERROR("AccessDenied", "no"), -ERR_DENIED, "AccessDenied",
         "DescribeRouteTables fails with AccessDenied: no"},
        {"Route 53's batch", 400,
         "<?xml version=\"1.0\"?><InvalidChangeBatch xmlns=\"https://route53.amazonaws.com/doc/"
         "2013-04-01/\"><Messages><Message>Tried to create</Message></Messages></"
         "InvalidChangeBatch>",
         -ERR_CONFLICT, "InvalidChangeBatch",
         "DescribeRouteTables fails with InvalidChangeBatch: Tried to create"},
        {"no message", 400,
         "<Response><Errors><Error><Code>X.NotFound</Code></Error></Errors>"
         "</Response>",
         -ERR_NOT_FOUND, "X.NotFound", "DescribeRouteTables fails with X.NotFound"},
        {"message of two lines", 400, EC2_ERROR("C", "one\ntwo\tthree"), -ERR_REJECTED, "C",
         "DescribeRouteTables fails with C: one two three"},
        {"single quotes", 400, EC2_ERROR("C", "ID 'x'"), -ERR_REJECTED, "C",
         "DescribeRouteTables fails with C: ID \"x\""},
        {"empty code", 400, EC2_ERROR("", "m"), -ERR_MALFORMED, "",
         "HTTP 400, probably from a proxy (not from AWS) (DescribeRouteTables)"},
        {"empty body", 403, "", -ERR_MALFORMED, "",
         "HTTP 403, probably from a proxy (not from AWS) (DescribeRouteTables)"},
        {"redirect", 301, "", -ERR_MALFORMED, "",
         "HTTP 301, probably from a proxy (not from AWS) (DescribeRouteTables)"},
        {"no content", 204, "", -ERR_MALFORMED, "",
         "HTTP 204, probably from a proxy (not from AWS) (DescribeRouteTables)"},
        {"a proxy's page that is XML", 403, "<html><body><h1>403 Forbidden</h1></body></html>",
         -ERR_MALFORMED, "",
         "HTTP 403, probably from a proxy (not from AWS) (DescribeRouteTables)"},
        {"truncated", 403, "<Response><Errors><Error><Code>UnauthorizedOp", -ERR_MALFORMED, "",
         "HTTP 403, probably from a proxy (not from AWS) (DescribeRouteTables)"},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e;

        print_message("  %s\n", cases[i].name);
        FAKE_SCRIPT(f,
                    {.status = cases[i].status, .answer = cases[i].answer, .request_id = "id-1"});
        assert_int_equal(call_action(f, false, &e), cases[i].code);
        assert_string_equal(e.text, cases[i].text);
        assert_string_equal(e.aws_code, cases[i].aws_code);
        assert_string_equal(e.request_id, "id-1");
        assert_string_equal(e.action, "ec2:DescribeRouteTables");
    }
}

#define DENIED(reason)                                                                             \
    EC2_ERROR("UnauthorizedOperation",                                                             \
              "You are not authorized to perform this operation. User: "                           \
              "arn:aws:sts::123456789012:assumed-role/cluster-nodes-of-the-database/"              \
              "i-0123456789abcdef0 is not authorized to perform: ec2:ReplaceRoute on resource: "   \
              "arn:aws:ec2:ap-northeast-1:123456789012:route-table/rtb-0123456789abcdef0 " reason  \
              ". Encoded authorization failure message: 3sF0xYz")

/* The reason is at the end of a long message. */
static void
aws_call_denial_names_the_policy_that_denies(void **state)
{
    static const struct {
        const char *answer;
        const char *advice;
    } cases[] = {
        {DENIED("because no identity-based policy allows the ec2:ReplaceRoute action"), nullptr},
        {DENIED("because no VPC endpoint policy allows the ec2:ReplaceRoute action"),
         "allow it in the VPC endpoint policy"},
        {DENIED("with an explicit deny in a service control policy"),
         "lift the Deny in the service control policy"},
        {DENIED("with an explicit deny in a resource control policy"),
         "lift the Deny in the resource control policy"},
        {DENIED("because no permissions boundary allows the ec2:ReplaceRoute action"),
         "allow it in the permissions boundary"},
        {DENIED("because no session policy allows the ec2:ReplaceRoute action"),
         "allow it in the session policy"},
        {EC2_ERROR("RouteAlreadyExists", "not an endpoint policy"), nullptr},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e;

        FAKE_SCRIPT(f, {.status = 403, .answer = cases[i].answer, .request_id = "id-1"});
        assert_true(call_action(f, false, &e) < 0);
        if (cases[i].advice == nullptr) {
            assert_string_equal(e.advice, "");
        } else {
            assert_string_equal(e.advice, cases[i].advice);
        }
    }
}

static void
aws_call_oversized_error_texts_are_cut(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf body = BUF_INIT(65536);
    struct err e;

    assert_int_equal(buf_adds(&body, "<Response><Errors><Error><Code>"), 0);
    for (int i = 0; i < 200; i++) {
        assert_int_equal(buf_adds(&body, "ABCDEFGHIJ"), 0);
    }
    assert_int_equal(buf_adds(&body, "</Code><Message>"), 0);
    for (int i = 0; i < 2000; i++) {
        assert_int_equal(buf_adds(&body, "0123456789"), 0);
    }
    assert_int_equal(buf_adds(&body, "</Message></Error></Errors></Response>"), 0);
    FAKE_SCRIPT(f, {.status = 400, .answer = body.data});
    assert_int_equal(call_action(f, false, &e), -ERR_REJECTED);
    assert_int_equal(strlen(e.aws_code), sizeof(e.aws_code) - 1);
    assert_true(strlen(e.text) < sizeof(e.text));
}

static void
aws_call_unreadable_good_answers_refused(void **state)
{
    static const char *const answers[] = {
        "", "<R>", "502 Bad Gateway", "<!DOCTYPE R [<!ENTITY a \"b\">]><R>&a;</R>", "<a>\xff</a>"};
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(answers); i++) {
        struct err e;

        FAKE_SCRIPT(f, {.status = 200, .answer = answers[i]},
                    {.status = 200, .answer = answers[i]});
        assert_int_equal(call_action(f, false, &e), -ERR_MALFORMED);
        assert_begins(e.text, "invalid reply, probably not from AWS API (");
        assert_string_equal(e.advice, HTTP_ADVICE_WRONG_SERVER);
        assert_int_equal(call_action(f, true, &e), -ERR_UNCERTAIN); /* a write may be done */
    }
    assert_int_equal(f->n_requests, 2 * ARRAY_LEN(answers)); /* none is repeated */
}

static void
aws_call_html_502_retried_then_fine(void **state)
{
    struct fake *f = *state;
    struct err e;

    FAKE_SCRIPT(f, {.status = 502, .answer = "<html><hr><body>502</body></html>"},
                {.status = 502, .answer = "<html><body>502</body></html>"},
                {.status = 200, .answer = FINE});
    assert_int_equal(call_action(f, false, &e), 0);
    assert_int_equal(f->n_requests, 3);
}

static void
aws_call_html_502_forever_is_service_fault_without_code(void **state)
{
    struct fake *f = *state;
    struct err e;

    FAKE_SCRIPT(f, {.status = 502,
                    .answer = "<html><body><h1>502 Bad Gateway</h1></body></html>",
                    .times = FAKE_ALWAYS,
                    .takes_ms = 1000});
    assert_int_equal(call_action(f, false, &e), -ERR_SERVICE);
    assert_string_equal(e.aws_code, "");
    assert_string_equal(e.text,
                        "HTTP 502, probably from a proxy (not from AWS) (DescribeRouteTables)");
}

static void
aws_call_lost_answers_uncertain_for_writes_only(void **state)
{
    static const struct {
        const char *name;
        struct fake_rule rule;
        bool uncertain; /* for a write */
    } cases[] = {
        {"broken after sending", {.error = ERR_NETWORK, .sent = true}, true},
        {"silent", {.takes_ms = UINT64_MAX}, true},
        {"too big", {.error = ERR_TOO_BIG, .sent = true}, true},
        {"a gateway's 502", {.status = 502, .answer = "<html>502</html>"}, true},
        {"a gateway's 504 without a body", {.status = 504}, true},
        {"a fault of AWS",
         {.status = 500,
          .answer =
              "<Response><Errors><Error><Code>InternalError</Code></Error></Errors></Response>"},
         false},
        {"broken before sending", {.error = ERR_NETWORK}, false},
        {"connect timed out", {.error = ERR_TIMEOUT}, false},
        {"refused", {.error = ERR_CONNECT}, false},
        {"unknown name", {.error = ERR_RESOLVE}, false},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        bool retried = cases[i].rule.error != ERR_TOO_BIG;
        struct err e;
        size_t k = f->n_requests;

        print_message("  %s\n", cases[i].name);
        fake_script(f, &cases[i].rule, 1);
        if (cases[i].uncertain) {
            assert_int_equal(call_action(f, true, &e), -ERR_UNCERTAIN);
            assert_int_equal(f->n_requests, k + 1);
            assert_string_equal(e.action, "ec2:ReplaceRoute");
            assert_non_null(strstr(e.text, " (ReplaceRoute)"));
        } else {
            FAKE_SCRIPT(f, {.status = 200, .answer = FINE});
            assert_int_equal(call_action(f, true, &e), 0);
            assert_int_equal(f->n_requests, k + 2);
        }
        /* A read is just read again. */
        k = f->n_requests;
        fake_script(f, &cases[i].rule, 1);
        if (retried) {
            FAKE_SCRIPT(f, {.status = 200, .answer = FINE});
        }
        assert_int_equal(call_action(f, false, &e), retried ? 0 : -ERR_TOO_BIG);
        assert_int_equal(f->n_requests, k + (retried ? 2 : 1));
    }
}

static void
aws_call_bad_certificate_never_retried_nor_uncertain(void **state)
{
    struct fake *f = *state;
    struct err e;

    FAKE_SCRIPT(f, {.error = ERR_TLS, .sent = true, .times = 2});
    assert_int_equal(call_action(f, true, &e), -ERR_TLS);
    assert_int_equal(call_action(f, false, &e), -ERR_TLS);
    assert_int_equal(f->n_requests, 2);
}

static void
aws_call_throttled_then_fine_invisible(void **state)
{
    struct fake *f = *state;
    struct err e;

    FAKE_SCRIPT(f, {.status = 503, .answer = EC2_ERROR("RequestLimitExceeded", "m"), .times = 4},
                {.status = 200, .answer = FINE});
    assert_int_equal(call_action(f, true, &e), 0);
    assert_int_equal(f->n_requests, 5);
    assert_int_equal(f->n_renewals, 0);
}

/* libcurl would repeat a request by itself on a connection that it used before. */
static void
aws_call_only_writes_go_out_on_a_fresh_connection(void **state)
{
    struct fake *f = *state;
    struct err e;

    FAKE_SCRIPT(f, {.status = 200, .answer = FINE, .times = 2});
    assert_int_equal(call_action(f, true, &e), 0);
    assert_int_equal(call_action(f, false, &e), 0);
    assert_true(f->requests[0].fresh);
    assert_false(f->requests[1].fresh);
}

/* --- credentials and clock ------------------------------------------------------------------ */

static void
aws_call_expired_token_renewed_once_and_signed_anew(void **state)
{
    struct fake *f = *state;
    struct err e;

    FAKE_SCRIPT(f, {.status = 400, .answer = QUERY_ERROR("ExpiredToken", "m")},
                {.header = FAKE_NEW_KEY_ID, .status = 200, .answer = FINE});
    assert_int_equal(call_action(f, true, &e), 0);
    assert_int_equal(f->n_renewals, 1);
    assert_string_equal(fake_header(&f->requests[1], "X-Amz-Security-Token"), FAKE_NEW_TOKEN);
    assert_int_equal(f->n_sleeps, 0);
}

static void
aws_call_several_refused_together_renew_once(void **state)
{
    struct fake *f = *state;
    struct aws_call calls[3];

    for (size_t i = 0; i < ARRAY_LEN(calls); i++) {
        aws_call_init(&calls[i], &ec2, "DescribeRouteTables");
    }
    FAKE_SCRIPT(f, {.status = 401, .answer = EC2_ERROR("AuthFailure", BAD_KEYS), .times = 3},
                {.header = FAKE_NEW_KEY_ID, .status = 200, .answer = FINE, .times = 3});
    assert_int_equal(aws_call_all(&f->session, calls, 3, fake_deadline(f, 30000)), 0);
    assert_int_equal(f->n_renewals, 1);
    assert_int_equal(f->n_waves, 2);
    for (size_t i = 0; i < ARRAY_LEN(calls); i++) {
        aws_call_done(&calls[i]);
    }
}

static void
aws_call_renewal_fails_tells_the_refusal(void **state)
{
    struct fake *f = *state;
    struct err e;

    f->renew_error = -ERR_NO_CREDENTIALS;
    FAKE_SCRIPT(f, {.status = 403, .answer = QUERY_ERROR("SignatureDoesNotMatch", "m")});
    assert_int_equal(call_action(f, false, &e), -ERR_CREDENTIALS);
    assert_string_equal(e.aws_code, "SignatureDoesNotMatch");
    assert_int_equal(f->n_requests, 1);
}

/* They have expired, and the metadata service is silent: nothing is wrong with role, keys or clock.
 */
static void
aws_call_renewal_cannot_be_asked_for_tells_that(void **state)
{
    struct fake *f = *state;
    struct err e;

    f->renew_error = -ERR_TIMEOUT;
    FAKE_SCRIPT(f,
                {.status = 400, .answer = QUERY_ERROR("RequestExpired", "Request has expired.")});
    assert_int_equal(call_action(f, false, &e), -ERR_TIMEOUT);
    assert_string_equal(e.aws_code, "");
    assert_null(strstr(e.text, "RequestExpired"));
}

/* STS shows what it would have signed: the header lines, with the session token. */
static void
aws_call_faults_name_cause_and_first_step(void **state)
{
    static const struct {
        struct fake_rule rule;
        int64_t expires_s; /* of the credentials; 0: access keys */
        const char *text;
        const char *advice;
    } cases[] = {
        {{.status = 403, .answer = QUERY_ERROR("SignatureDoesNotMatch", "m")},
         0,
         "AWS rejects the request signature (SignatureDoesNotMatch) (DescribeRouteTables: m)",
         "check the access keys in profile p"},
        {{.status = 403, .answer = QUERY_ERROR("SignatureDoesNotMatch", "m")},
         1,
         "AWS rejects the request signature (",
         "look for a proxy that edits requests"},
        {{.status = 403, .answer = QUERY_ERROR("ExpiredToken", "m")},
         1,
         "AWS rejects the credentials (ExpiredToken)",
         "check the IAM role of this node"},
        {{.status = 403,
          .answer = QUERY_ERROR("RequestExpired", "m"),
          .date_s = FAKE_WALL_S - 900,
          .takes_ms = 1},
         1,
         "the clock of this node is wrong by 900 s",
         "check chrony or NTP"},
        {{.status = 500, .answer = QUERY_ERROR("InternalError", "m")},
         1,
         "internal fault of AWS (InternalError)",
         "check AWS Health Dashboard"},
        {{.error = ERR_RESOLVE}, 1, "fake: cannot resolve", "check parameter endpoint_url"},
    };
    struct fake *f = *state;

    f->renew_error = -ERR_NO_CREDENTIALS;
    f->session.endpoint_url = "https://vpce.example.com";
    (void)snprintf(f->keys.source, sizeof(f->keys.source), "profile p");
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_AWS_CALL struct aws_call c;

        f->keys.expires_s = cases[i].expires_s;
        fake_script(f, &cases[i].rule, 1);
        aws_call_init(&c, &ec2, "DescribeRouteTables");
        c.timeout_ms = 1; /* one attempt */
        assert_true(aws_call_all(&f->session, &c, 1, fake_deadline(f, 30000)) < 0);
        assert_begins(c.error.text, cases[i].text);
        assert_string_equal(c.error.advice, cases[i].advice);
    }
}

static void
aws_call_refused_by_a_wrong_endpoint_names_the_setting(void **state)
{
    static const struct {
        const char *parameter;
        const char *variable;
        const char *answer;
        const char *told;
    } cases[] = {
        {"https://vpce-1.sts.us-east-1.vpce.amazonaws.com", nullptr,
         QUERY_ERROR("SignatureDoesNotMatch", "m"),
         "endpoint_url sends the requests for ec2 to sts"},
        {nullptr, "https://route53.amazonaws.com", QUERY_ERROR("InvalidAction", "m"),
         "AWS_ENDPOINT_URL sends the requests for ec2 to route53"},
        {"https://ec2.sa-east-1.amazonaws.com", nullptr, QUERY_ERROR("AuthFailure", ""),
         "endpoint_url sends the requests for ap-northeast-1 to sa-east-1"},
        {"https://{service}.{region}.amazonaws.com", nullptr,
         QUERY_ERROR("SignatureDoesNotMatch", "m"), "AWS rejects the request signature"},
        {"https://sts.example.com", nullptr, QUERY_ERROR("SignatureDoesNotMatch", "m"),
         "AWS rejects the request signature"},
    };
    struct fake *f = *state;

    f->renew_error = -ERR_NO_CREDENTIALS;
    f->session.region = "ap-northeast-1";
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_AWS_CALL struct aws_call c;

        f->session.endpoint_url = cases[i].parameter;
        assert_int_equal(setenv("AWS_ENDPOINT_URL", cases[i].variable ?: "", 1), 0);
        FAKE_SCRIPT(f, {.status = 403, .answer = cases[i].answer});
        aws_call_init(&c, &ec2, "DescribeRouteTables");
        c.timeout_ms = 1; /* one attempt */
        assert_true(aws_call_all(&f->session, &c, 1, fake_deadline(f, 30000)) < 0);
        (void)unsetenv("AWS_ENDPOINT_URL");
        assert_begins(c.error.text, cases[i].told);
    }
}

static void
aws_call_denied_gets_the_advice_that_helps(void **state)
{
    static const struct {
        const char *action;
        const char *answer;
        const char *advice;
    } cases[] = {
        {"ReplaceRoute", QUERY_ERROR("AccessDenied", "m"), "allow it in the IAM policy"},
        {"DescribeRouteTables", QUERY_ERROR("AccessDenied", "m"), "allow it for Resource \"*\""},
        {"DescribeRouteTables", QUERY_ERROR("AccessDenied", "no service control policy allows"),
         "allow it in the service control policy"},
        {"ReplaceRoute",
         QUERY_ERROR("AccessDenied", "with an explicit deny in an identity-based policy"),
         "lift the Deny in the IAM policy"},
        {"ReplaceRoute",
         QUERY_ERROR("AccessDenied", "with an explicit deny in a permissions boundary"),
         "lift the Deny in the permissions boundary"},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_AWS_CALL struct aws_call c;

        FAKE_SCRIPT(f, {.status = 403, .answer = cases[i].answer});
        aws_call_init(&c, &ec2, cases[i].action);
        assert_int_equal(aws_call_all(&f->session, &c, 1, fake_deadline(f, 30000)), -ERR_DENIED);
        assert_string_equal(message_advice(&c.error), cases[i].advice);
    }
}

static void
aws_call_message_ends_before_what_was_sent(void **state)
{
    struct fake *f = *state;
    struct err e;

    f->renew_error = -ERR_NO_CREDENTIALS;
    FAKE_SCRIPT(f, {.status = 403,
                    .answer = QUERY_ERROR("SignatureDoesNotMatch",
                                          "\nIt does not match.\n\nThe Canonical String should "
                                          "have been\n'POST\n/\n\nx-amz-security-token:IQoJb3'")});
    assert_int_equal(call_action(f, false, &e), -ERR_CREDENTIALS);
    assert_non_null(strstr(e.text, "It does not match."));
    assert_null(strstr(e.text, "Canonical"));
    assert_null(strstr(e.text, "IQoJ"));
}

static void
aws_call_skewed_clock_corrected_once_by_date(void **state)
{
    static const int64_t offsets[] = {600, -600, 86400};
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(offsets); i++) {
        struct err e;
        size_t k = f->n_requests;
        int64_t world_s = 0;

        f->session.skew_s = 0;
        world_s = deadline_wall_s(fake_deadline(f, 1)) + offsets[i];
        FAKE_SCRIPT(f,
                    {.status = 400, .answer = EC2_ERROR("RequestExpired", "m"), .date_s = world_s},
                    {.status = 200, .answer = FINE});
        assert_int_equal(call_action(f, true, &e), 0);
        assert_int_equal(f->session.skew_s, offsets[i]);
        assert_int_equal(f->n_requests, k + 2);
        assert_signed_for_ec2(&f->requests[k + 1], FAKE_REGION, world_s, nullptr);
    }
    assert_int_equal(f->n_renewals, 0); /* the keys are good */
}

/* The first refusal tells all later actions of the node, whatever becomes of its clock. */
static void
aws_call_skewed_clock_is_remembered(void **state)
{
    static const int64_t offsets[] = {600, -86400, 31557600, 0, -31557600};
    struct fake *f = *state;
    struct err e;

    f->session.cache = &f->cache;
    f->wall_off_s = -3600;
    FAKE_SCRIPT(f,
                {.status = 400, .answer = EC2_ERROR("RequestExpired", "m"), .date_s = FAKE_WALL_S},
                {.status = 200, .answer = FINE, .times = 1 + ARRAY_LEN(offsets)});
    assert_int_equal(call_action(f, true, &e), 0);
    for (size_t i = 0; i < ARRAY_LEN(offsets); i++) {
        f->wall_off_s = offsets[i];
        f->session.skew_s = clock_skew_get(&f->cache, fake_deadline(f, 1));
        assert_int_equal(call_action(f, true, &e), 0);
        assert_int_equal(f->n_requests, 3 + i);
        assert_signed_for_ec2(&f->requests[2 + i], FAKE_REGION, FAKE_WALL_S, nullptr);
    }
}

static void
aws_call_skewed_clock_of_several_corrected_once(void **state)
{
    struct fake *f = *state;
    PAIR p;

    FAKE_SCRIPT(f,
                {.status = 403,
                 .answer = QUERY_ERROR("SignatureDoesNotMatch", "m"),
                 .date_s = FAKE_WALL_S + 900,
                 .times = 2},
                {.status = 200, .answer = FINE, .times = 2});
    assert_int_equal(call_pair(f, &p, nullptr), 0);
    assert_int_equal(f->session.skew_s, 900);
    assert_int_equal(f->n_renewals, 0);
}

static void
aws_call_skew_that_does_not_help_ends(void **state)
{
    struct fake *f = *state;
    struct err e;

    FAKE_SCRIPT(f, {.status = 403,
                    .answer = QUERY_ERROR("RequestExpired", "m"),
                    .date_s = FAKE_WALL_S + 900,
                    .times = 2});
    assert_int_equal(call_action(f, false, &e), -ERR_CREDENTIALS);
    assert_int_equal(f->n_requests, 2);
}

static void
aws_call_small_difference_of_clocks_is_not_the_reason(void **state)
{
    struct fake *f = *state;
    struct err e;

    FAKE_SCRIPT(f,
                {.status = 403,
                 .answer = QUERY_ERROR("SignatureDoesNotMatch", "m"),
                 .date_s = FAKE_WALL_S + 200},
                {.status = 200, .answer = FINE});
    assert_int_equal(call_action(f, false, &e), 0);
    assert_int_equal(f->session.skew_s, 0);
    assert_int_equal(f->n_renewals, 1);
}

/* --- several sessions at once --------------------------------------------------------------- */

/* Where another session's credentials come from. */
struct keys {
    struct aws_credentials_source source;
    struct aws_credentials now;
    struct aws_credentials renewed;
    int error;         /* as returned; 0: the keys */
    uint64_t *now_ms;  /* the clock that a slow source moves */
    uint64_t takes_ms; /* time until the source answers; 0: it answers at once */
    uint64_t left_ms;
    unsigned n_gets;
    unsigned n_renewals;
    unsigned n_denied;
};

static int
get_keys(void *arg, bool renew, struct deadline d, const struct aws_credentials **ret,
         struct err *e)
{
    struct keys *k = arg;

    k->n_gets++;
    k->n_renewals += renew ? 1 : 0;
    k->left_ms = deadline_left_ms(d);
    if (k->takes_ms > k->left_ms) {
        *k->now_ms += k->left_ms;
        return err_set(e, ERR_TIMEOUT, "no keys in time");
    }
    if (k->takes_ms > 0) {
        *k->now_ms += k->takes_ms;
    }
    if (k->error < 0) {
        return err_set(e, (enum err_code) - k->error, "no keys there");
    }
    *ret = renew ? &k->renewed : &k->now;
    return 0;
}

static void
count_denial(void *arg)
{
    struct keys *k = arg;

    k->n_denied++;
}

static void
keys_init(struct keys *k)
{
    *k = (struct keys){.source = {.get = get_keys, .denied = count_denial, .arg = k}};
    assert_int_equal(aws_credentials_set(&k->now, "AKIDELSEWHERE", FAKE_SECRET, nullptr), 0);
    assert_int_equal(aws_credentials_set(&k->renewed, "AKIDELSEWHERENEW", FAKE_SECRET, nullptr), 0);
}

static void
keys_done(struct keys *k)
{
    aws_credentials_done(&k->now);
    aws_credentials_done(&k->renewed);
}

/* The own session, two of another account, and one of the own again, of the same kind. */
struct world {
    struct keys keys;
    struct aws_session there;
    struct aws_call calls[4];
};

static struct world *
new_world(struct fake *f)
{
    struct world *w = NEW(struct world, 1);

    keys_init(&w->keys);
    w->there = f->session;
    w->there.region = "eu-west-1";
    w->there.credentials = &w->keys.source;
    for (size_t i = 0; i < ARRAY_LEN(w->calls); i++) {
        aws_call_init(&w->calls[i], &ec2, i % 2 == 0 ? "HereCall" : "ThereCall");
        w->calls[i].session = i % 2 == 0 ? nullptr : &w->there;
    }
    return w;
}

static void
free_world(struct world **w)
{
    for (size_t i = 0; i < ARRAY_LEN((*w)->calls); i++) {
        aws_call_done(&(*w)->calls[i]);
    }
    keys_done(&(*w)->keys);
    free(*w);
}

#define WORLD OCF_CLEANUP(free_world) struct world

static int
call_world(struct fake *f, struct world *w)
{
    return aws_call_all(&f->session, w->calls, ARRAY_LEN(w->calls), fake_deadline(f, 30000));
}

static void
aws_call_sessions_sign_with_their_own_keys_for_their_region(void **state)
{
    struct fake *f = *state;
    WORLD *w = new_world(f);

    FAKE_SCRIPT(f,
                {.url = EC2_HOST,
                 .body = "HereCall",
                 .header = FAKE_KEY_ID "/",
                 .status = 200,
                 .answer = FINE,
                 .times = 2},
                {.url = "ec2.eu-west-1.",
                 .body = "ThereCall",
                 .header = "AKIDELSEWHERE/20261121/eu-west-1/",
                 .status = 200,
                 .answer = FINE,
                 .times = 2});
    assert_int_equal(call_world(f, w), 0);
    assert_int_equal(f->n_waves, 1);
    assert_int_equal(f->n_gets, 1);
    assert_int_equal(w->keys.n_gets, 1);
}

static void
aws_call_session_refused_is_renewed_and_the_other_untouched(void **state)
{
    struct fake *f = *state;
    WORLD *w = new_world(f);

    FAKE_SCRIPT(f, {.body = "HereCall", .status = 200, .answer = FINE, .times = 2},
                {.header = "AKIDELSEWHERE/",
                 .status = 400,
                 .answer = EC2_ERROR("ExpiredToken", "m"),
                 .times = 2},
                {.header = "AKIDELSEWHERENEW/", .status = 200, .answer = FINE, .times = 2});
    assert_int_equal(call_world(f, w), 0);
    assert_int_equal(w->keys.n_renewals, 1);
    assert_int_equal(f->n_gets, 1);
}

static void
aws_call_sessions_correct_their_own_clock(void **state)
{
    struct fake *f = *state;
    WORLD *w = new_world(f);

    FAKE_SCRIPT(f, {.body = "HereCall", .status = 200, .answer = FINE, .times = 2},
                {.body = "ThereCall",
                 .status = 400,
                 .answer = EC2_ERROR("RequestExpired", "m"),
                 .date_s = FAKE_WALL_S + 900,
                 .times = 2},
                {.body = "ThereCall", .status = 200, .answer = FINE, .times = 2});
    assert_int_equal(call_world(f, w), 0);
    assert_int_equal(w->there.skew_s, 900);
    assert_int_equal(f->session.skew_s, 0);
    assert_int_equal(f->n_requests, 6);
}

static void
aws_call_session_without_credentials_fails_its_own_calls_only(void **state)
{
    struct fake *f = *state;
    WORLD *w = new_world(f);

    w->keys.error = -ERR_DENIED;
    FAKE_SCRIPT(f, {.body = "HereCall", .status = 200, .answer = FINE, .times = 2});
    assert_int_equal(call_world(f, w), -ERR_DENIED);
    assert_int_equal(f->n_requests, 2);
    assert_int_equal(w->keys.n_gets, 1);
    for (size_t i = 0; i < ARRAY_LEN(w->calls); i++) {
        assert_int_equal(w->calls[i].error.code, i % 2 == 0 ? 0 : -ERR_DENIED);
        assert_int_equal(w->calls[i].answer != nullptr, i % 2 == 0);
    }
    assert_string_equal(w->calls[1].error.text, "no keys there");
}

/* Who waits for credentials must not wait longer than for all the rest. */
static void
aws_call_credentials_sought_as_long_as_the_most_patient_call(void **state)
{
    static const struct {
        uint64_t timeout_ms[2];
        uint64_t left_ms;
    } cases[] = {
        {{2000, 3000}, 3000}, {{3000, 2000}, 3000}, {{0, 2000}, 30000}, {{2000, 90000}, 30000}};
    struct fake *f = *state;

    FAKE_SCRIPT(f, {.status = 200, .answer = FINE, .times = 4 * ARRAY_LEN(cases)});
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        WORLD *w = new_world(f);

        w->calls[1].timeout_ms = cases[i].timeout_ms[0];
        w->calls[3].timeout_ms = cases[i].timeout_ms[1];
        assert_int_equal(call_world(f, w), 0);
        assert_int_equal(w->keys.left_ms, cases[i].left_ms);
    }
}

/* However many regions have roles of their own that are not to be had. */
static void
aws_call_silent_credentials_cost_the_patience_for_one(void **state)
{
    struct fake *f = *state;
    uint64_t begun_ms = f->mono_ms;
    struct keys keys[3];
    struct aws_session there[ARRAY_LEN(keys)];
    struct aws_call calls[1 + ARRAY_LEN(keys)];

    aws_call_init(&calls[0], &ec2, "HereCall");
    for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
        keys_init(&keys[i]);
        keys[i].now_ms = &f->mono_ms;
        keys[i].takes_ms = UINT64_MAX;
        there[i] = f->session;
        there[i].credentials = &keys[i].source;
        aws_call_init(&calls[1 + i], &ec2, "ThereCall");
        calls[1 + i].session = &there[i];
        calls[1 + i].timeout_ms = 5000;
    }
    FAKE_SCRIPT(f, {.body = "HereCall", .status = 200, .answer = FINE});
    assert_int_equal(aws_call_all(&f->session, calls, ARRAY_LEN(calls), fake_deadline(f, 30000)),
                     -ERR_TIMEOUT);
    assert_int_equal(calls[0].error.code, 0);
    assert_int_equal(f->mono_ms - begun_ms, 5000);
    for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
        assert_int_equal(keys[i].n_gets, 1); /* it may have them in its cache */
        keys_done(&keys[i]);
    }
    for (size_t i = 0; i < ARRAY_LEN(calls); i++) {
        aws_call_done(&calls[i]);
    }
}

/*
 * Two regions share one source, which answers after 3 s. The call that comes first allows 1 s; the
 * other one may wait, so the source gets enough time.
 */
static void
aws_call_short_timeout_does_not_fail_patient_call_of_same_source(void **state)
{
    struct fake *f = *state;
    struct aws_session patient;
    WORLD *w = new_world(f);

    w->keys.now_ms = &f->mono_ms;
    w->keys.takes_ms = 3000;
    w->calls[1].timeout_ms = 1000;
    patient = w->there;
    w->calls[3].session = &patient;
    FAKE_SCRIPT(f, {.status = 200, .answer = FINE, .times = 4});
    assert_int_equal(call_world(f, w), 0);
    assert_int_equal(w->keys.n_gets, 1);
}

/* Two regions of one account: its keys are renewed once for both. */
static void
aws_call_sessions_of_one_source_renew_once(void **state)
{
    struct fake *f = *state;
    struct aws_session second = f->session;
    PAIR p;

    FAKE_SCRIPT(f, {.status = 401, .answer = EC2_ERROR("AuthFailure", BAD_KEYS), .times = 2},
                {.header = FAKE_NEW_KEY_ID, .status = 200, .answer = FINE, .times = 2});
    assert_int_equal(call_pair(f, &p, &second), 0);
    assert_int_equal(f->n_gets, 2);
    assert_int_equal(f->n_renewals, 1);
}

/* Whose keys may do too little hears of it, and of no other failure. */
static void
aws_call_denied_is_told_to_the_source(void **state)
{
    static const struct {
        int status;
        const char *answer;
        unsigned n_denied;
    } cases[] = {
        {403, EC2_ERROR("UnauthorizedOperation", "m"), 1},
        {400, EC2_ERROR("InvalidRouteTableID.NotFound", "m"), 0},
        {200, FINE, 0},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        WORLD *w = new_world(f);

        FAKE_SCRIPT(f, {.body = "HereCall", .status = 200, .answer = FINE, .times = 2},
                    {.body = "ThereCall", .status = 200, .answer = FINE},
                    {.body = "ThereCall", .status = cases[i].status, .answer = cases[i].answer});
        (void)call_world(f, w);
        assert_int_equal(w->keys.n_denied, cases[i].n_denied);
    }
}

static void
aws_call_sessions_of_one_source_without_credentials_ask_once(void **state)
{
    struct fake *f = *state;
    struct aws_session second = f->session;
    PAIR p;

    f->get_error = -ERR_NO_CREDENTIALS;
    assert_int_equal(call_pair(f, &p, &second), -ERR_NO_CREDENTIALS);
    assert_int_equal(f->n_gets, 1);
    assert_int_equal(p.calls[0].error.code, -ERR_NO_CREDENTIALS);
    assert_int_equal(p.calls[1].error.code, -ERR_NO_CREDENTIALS);
}

static void
aws_call_cancelled_while_credentials_are_sought_sends_nothing(void **state)
{
    struct fake *f = *state;
    WORLD *w = new_world(f);

    w->keys.error = -ERR_CANCELLED;
    assert_int_equal(call_world(f, w), -ERR_CANCELLED);
    assert_int_equal(f->n_requests, 0);
    assert_int_equal(w->calls[0].error.code, -ERR_CANCELLED);
}

/* A region that says nothing holds the others as long as its patience, however often it is asked.
 */
static void
aws_call_silent_call_holds_the_others_no_longer_than_its_patience(void **state)
{
    struct fake *f = *state;
    uint64_t begun_ms = f->mono_ms;
    WORLD *w = new_world(f);

    w->calls[1].timeout_ms = 1500;
    w->calls[3].timeout_ms = 5000;
    FAKE_SCRIPT(f, {.body = "HereCall", .status = 200, .answer = FINE, .times = 2},
                {.body = "ThereCall", .takes_ms = UINT64_MAX},
                {.body = "ThereCall", .error = ERR_CONNECT},
                {.body = "ThereCall", .status = 200, .answer = FINE});
    assert_int_equal(call_world(f, w), -ERR_TIMEOUT);
    assert_int_equal(w->calls[1].error.code, -ERR_TIMEOUT);
    assert_int_equal(w->calls[3].error.code, 0);
    assert_int_equal(f->requests[1].attempt_ms, 1500);
    assert_true(f->mono_ms - begun_ms < 2000); /* the pause of the other began meanwhile */
}

static void
aws_call_patience_counts_attempts_and_pauses_together(void **state)
{
    struct fake *f = *state;
    OCF_AWS_CALL struct aws_call c;
    uint64_t begun_ms = f->mono_ms;

    aws_call_init(&c, &ec2, "DescribeRouteTables");
    c.timeout_ms = 4000;
    FAKE_SCRIPT(f, {.status = 503,
                    .answer = EC2_ERROR("RequestLimitExceeded", "m"),
                    .takes_ms = 300,
                    .times = FAKE_ALWAYS});
    assert_int_equal(call(f, &c), -ERR_THROTTLED);
    assert_true(f->n_requests > 1);
    assert_true(f->mono_ms - begun_ms <= 4000);
}

/* --- the rest ------------------------------------------------------------------------------- */

static void
aws_call_cancelled_tells_so(void **state)
{
    struct fake *f = *state;
    struct err e;

    FAKE_SCRIPT(f, {.given_up = -ERR_CANCELLED});
    assert_int_equal(call_action(f, true, &e), -ERR_CANCELLED);
}

static void
aws_call_secret_answer_asked_for_and_wiped(void **state)
{
    static const char answer[] = "<R><SecretAccessKey>very-secret-key</SecretAccessKey></R>";
    struct fake *f = *state;

    for (int secret = 0; secret < 2; secret++) {
        OCF_AWS_CALL struct aws_call c;

        aws_call_init(&c, &ec2, "AssumeRole");
        c.secret = secret == 1;
        FAKE_SCRIPT(f, {.status = 200, .answer = answer});
        assert_int_equal(call(f, &c), 0);
        assert_int_equal(f->requests[secret].secret, secret == 1);
        freed_text[0] = '\0';
        aws_call_done(&c);
        assert_null(c.answer);
        assert_string_equal(freed_text, secret == 1 ? "" : "very-secret-key");
    }
}

static void
aws_call_no_secret_in_any_error(void **state)
{
    struct fake *f = *state;
    struct err e;

    assert_int_equal(buf_adds(&f->keys.session_token, "the-token"), 0);
    f->session.endpoint_url = "gopher://h";
    (void)!call_action(f, false, &e);
    assert_null(strstr(e.text, FAKE_SECRET));
    f->session.endpoint_url = nullptr;
    FAKE_SCRIPT(f, {.error = ERR_NETWORK, .sent = true});
    (void)!call_action(f, true, &e);
    assert_null(strstr(e.text, FAKE_SECRET));
    assert_null(strstr(e.text, "the-token"));
}

static void
aws_call_blames_a_region_that_cannot_exist(void **state)
{
    static const struct {
        const char *region;
        const char *endpoint_url;
        const struct aws_service *service;
        enum err_code error;
        bool is_blamed;
    } cases[] = {
        {"ap-northeast-1a", nullptr, &ec2, ERR_RESOLVE, true},
        {"ap-northeast1", nullptr, &ec2, ERR_RESOLVE, true},
        {"tokyo", nullptr, &ec2, ERR_PROXY, true},
        {"tokyo", "https://{service}.{region}.amazonaws.com", &ec2, ERR_RESOLVE, true},
        {"tokyo", "https://{service}.{region}.example.com", &ec2, ERR_RESOLVE, false},
        {"tokyo", nullptr, &route53, ERR_RESOLVE, false},
        {"xx-new-north-7", nullptr, &ec2, ERR_RESOLVE, false},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_AWS_CALL struct aws_call c;

        f->session.region = cases[i].region;
        f->session.endpoint_url = cases[i].endpoint_url;
        FAKE_SCRIPT(f, {.error = cases[i].error});
        aws_call_init(&c, cases[i].service, "Describe");
        c.timeout_ms = 1; /* one attempt */
        assert_int_equal(call(f, &c), -(int)cases[i].error);
        assert_int_equal(strstr(c.error.text, "allowed is a region like") != nullptr,
                         cases[i].is_blamed);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(aws_call_query_form_is_encoded_and_answer_parsed),
        FAKE_TEST(aws_call_query_is_signed_for_its_service_and_region),
        FAKE_TEST(aws_call_rest_path_and_query_are_signed),
        FAKE_TEST(aws_call_session_token_is_sent_and_signed),
        FAKE_TEST(aws_call_without_a_source_has_no_signature),
        FAKE_TEST(aws_call_endpoint_precedence),
        FAKE_TEST(aws_call_endpoints_of_a_profile_behind_the_environment),
        FAKE_TEST(aws_call_configured_endpoints_can_be_ignored),
        FAKE_TEST(aws_call_bad_set_up_told_and_nothing_sent),
        FAKE_TEST(aws_call_keys_with_line_break_send_nothing),
        FAKE_TEST(aws_call_no_credentials_fails_all_calls),
        FAKE_TEST(aws_call_error_bodies_of_every_form),
        FAKE_TEST(aws_call_denial_names_the_policy_that_denies),
        FAKE_TEST(aws_call_oversized_error_texts_are_cut),
        FAKE_TEST(aws_call_unreadable_good_answers_refused),
        FAKE_TEST(aws_call_html_502_retried_then_fine),
        FAKE_TEST(aws_call_html_502_forever_is_service_fault_without_code),
        FAKE_TEST(aws_call_lost_answers_uncertain_for_writes_only),
        FAKE_TEST(aws_call_bad_certificate_never_retried_nor_uncertain),
        FAKE_TEST(aws_call_throttled_then_fine_invisible),
        FAKE_TEST(aws_call_only_writes_go_out_on_a_fresh_connection),
        FAKE_TEST(aws_call_expired_token_renewed_once_and_signed_anew),
        FAKE_TEST(aws_call_several_refused_together_renew_once),
        FAKE_TEST(aws_call_renewal_fails_tells_the_refusal),
        FAKE_TEST(aws_call_renewal_cannot_be_asked_for_tells_that),
        FAKE_TEST(aws_call_faults_name_cause_and_first_step),
        FAKE_TEST(aws_call_refused_by_a_wrong_endpoint_names_the_setting),
        FAKE_TEST(aws_call_denied_gets_the_advice_that_helps),
        FAKE_TEST(aws_call_message_ends_before_what_was_sent),
        FAKE_TEST(aws_call_skewed_clock_corrected_once_by_date),
        FAKE_TEST(aws_call_skewed_clock_is_remembered),
        FAKE_TEST(aws_call_skewed_clock_of_several_corrected_once),
        FAKE_TEST(aws_call_skew_that_does_not_help_ends),
        FAKE_TEST(aws_call_small_difference_of_clocks_is_not_the_reason),
        FAKE_TEST(aws_call_sessions_sign_with_their_own_keys_for_their_region),
        FAKE_TEST(aws_call_session_refused_is_renewed_and_the_other_untouched),
        FAKE_TEST(aws_call_sessions_correct_their_own_clock),
        FAKE_TEST(aws_call_session_without_credentials_fails_its_own_calls_only),
        FAKE_TEST(aws_call_credentials_sought_as_long_as_the_most_patient_call),
        FAKE_TEST(aws_call_short_timeout_does_not_fail_patient_call_of_same_source),
        FAKE_TEST(aws_call_sessions_of_one_source_renew_once),
        FAKE_TEST(aws_call_denied_is_told_to_the_source),
        FAKE_TEST(aws_call_sessions_of_one_source_without_credentials_ask_once),
        FAKE_TEST(aws_call_cancelled_while_credentials_are_sought_sends_nothing),
        FAKE_TEST(aws_call_silent_credentials_cost_the_patience_for_one),
        FAKE_TEST(aws_call_silent_call_holds_the_others_no_longer_than_its_patience),
        FAKE_TEST(aws_call_patience_counts_attempts_and_pauses_together),
        FAKE_TEST(aws_call_cancelled_tells_so),
        FAKE_TEST(aws_call_secret_answer_asked_for_and_wiped),
        FAKE_TEST(aws_call_no_secret_in_any_error),
        FAKE_TEST(aws_call_blames_a_region_that_cannot_exist),
    };

    return cmocka_run_group_tests_name("call", tests, nullptr, nullptr);
}
