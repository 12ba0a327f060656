/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the parsers of base URLs, URL templates and region names. */
#include "tests/fuzz.h"

#include "aws/endpoint.h"

static void
parse_url(const char *text, struct buf *trace)
{
    struct http_url u = {.host = "untouched"};
    struct http_url again;
    struct err e = {};
    char base[HTTP_URL_MAX];
    int rc = http_url_parse(text, &u, &e);

    if (rc < 0) {
        FUZZ_CHECK(strcmp(u.host, "untouched") == 0);
        fuzz_error(trace, rc, &e);
        return;
    }
    FUZZ_CHECK(u.host[0] != '\0' && strnlen(u.host, sizeof(u.host)) < sizeof(u.host));
    FUZZ_CHECK(strcmp(u.scheme, "http") == 0 || strcmp(u.scheme, "https") == 0);
    FUZZ_CHECK(u.path[0] == '\0' || (u.path[0] == '/' && u.path[strlen(u.path) - 1] != '/'));
    /* Scheme and host alone lead to the same server. */
    (void)snprintf(base, sizeof(base), "%s://%s", u.scheme, u.host);
    FUZZ_CHECK(http_url_parse(base, &again, &e) == 0);
    FUZZ_CHECK(strcmp(u.host, again.host) == 0 && strcmp(u.scheme, again.scheme) == 0 &&
               again.path[0] == '\0');
    fuzz_say(trace, "%s %s\n", base, u.path);
}

static void
resolve(const char *text, struct buf *trace)
{
    static const char *const services[] = {"ec2", "sts", "route53", "elasticloadbalancing"};

    for (unsigned i = 0; i < 4 * ARRAY_LEN(services); i++) {
        struct endpoint found = {.host = "untouched"};
        struct err e = {};
        int rc = endpoint_resolve(services[i / 4], text, i % 4, &found, &e);

        if (rc < 0) {
            FUZZ_CHECK(strcmp(found.host, "untouched") == 0);
            fuzz_error(trace, rc, &e);
            return;
        }
        FUZZ_CHECK(found.host[strspn(found.host, "abcdefghijklmnopqrstuvwxyz0123456789-.")] ==
                   '\0');
        FUZZ_CHECK(strncmp(found.host, services[i / 4], strlen(services[i / 4])) == 0);
        FUZZ_CHECK(strchr(found.signing_region, '.') == nullptr && found.signing_region[0] != '\0');
        fuzz_say(trace, "%s %s\n", found.host, found.signing_region);
    }
}

/* A call to what the user gave as endpoint_url or as region: an error, or a request that is well
 * formed, which the transport checks. */
static void
call(const char *url, const char *region, struct buf *trace)
{
    static const struct aws_service service = {
        .prefix = "ec2", .env_name = "EC2", .version = "2016-11-15"};
    struct aws_session s = *fuzz_answers("200\n<a/>", 8);
    OCF_AWS_CALL struct aws_call c;
    int rc = 0;

    s.endpoint_url = url;
    s.region = region;
    aws_call_init(&c, &service, "DescribeRouteTables");
    rc = aws_call_all(&s, &c, 1, fuzz_deadline());
    if (rc < 0) {
        fuzz_error(trace, rc, &c.error);
    }
}

void
fuzz_run(const char *text, size_t, struct buf *trace)
{
    parse_url(text, trace);
    resolve(text, trace);
    call(nullptr, text, trace);
    if (strncmp(text, "https://", 8) == 0) {
        call(text, FAKE_REGION, trace);
    }
}
