/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Sign requests, so that cts/tests/unit/test_sigv4.py can compare the signatures with botocore.
 *
 * Each input line is a request as a JSON object. Each output line is a JSON object with the headers
 * to add, or {"error": CODE}.
 */
#include "aws/sigv4.h"
#include "base/error.h"

#include <json-c/json.h>
#include <stdio.h>
#include <string.h>

static const char *
text_of(struct json_object *request, const char *name)
{
    struct json_object *value = nullptr;

    return json_object_object_get_ex(request, name, &value) ? json_object_get_string(value) : "";
}

/* Unlike aws_credentials_set(), this lets any text reach the signer. */
static struct buf
secret_of(struct json_object *request, const char *name)
{
    struct buf secret = BUF_INIT_SECRET(AWS_SECRET_MAX);

    buf_adds(&secret, text_of(request, name));
    return secret;
}

static void
answer_line(struct json_object *request)
{
    OCF_CLEANUP(aws_credentials_done)
    struct aws_credentials c = {
        .access_key_id = secret_of(request, "access_key_id"),
        .secret_access_key = secret_of(request, "secret_access_key"),
        .session_token = secret_of(request, "session_token"),
    };
    OCF_FREE char *target = nullptr;
    struct sigv4_request r = {
        .method = text_of(request, "method"),
        .host = text_of(request, "host"),
        .content_type = json_object_object_get_ex(request, "content_type", nullptr)
                            ? text_of(request, "content_type")
                            : nullptr,
        .body = text_of(request, "body"),
        .body_len = strlen(text_of(request, "body")),
        .service = text_of(request, "service"),
        .region = text_of(request, "region"),
        .time_s = json_object_get_int64(json_object_object_get(request, "time_s")),
    };
    struct json_object *answer = json_object_new_object();
    OCF_BUF struct buf authorization = BUF_INIT_SECRET(SIGV4_TEXT_MAX);
    char date[SIGV4_DATE_SIZE];
    int rc = 0;

    if (asprintf(&target, "%s?%s", text_of(request, "path"), text_of(request, "query")) < 0) {
        no_memory();
    }
    r.target = target;
    rc = sigv4_sign(&r, &c, date, &authorization);
    if (rc < 0) {
        json_object_object_add(answer, "error", json_object_new_string(err_text(rc)));
    } else {
        json_object_object_add(answer, "date", json_object_new_string(date));
        json_object_object_add(answer, "authorization", json_object_new_string(authorization.data));
        json_object_object_add(
            answer, "token",
            c.session_token.len == 0 ? nullptr : json_object_new_string(c.session_token.data));
    }
    puts(json_object_to_json_string_ext(answer, JSON_C_TO_STRING_PLAIN));
    json_object_put(answer);
}

int
main(void)
{
    OCF_FREE char *line = nullptr;
    size_t size = 0;

    while (getline(&line, &size, stdin) > 0) {
        struct json_object *request = json_tokener_parse(line);

        if (request == nullptr) {
            fputs("tool_sigv4: a line is not JSON\n", stderr);
            return 1;
        }
        answer_line(request);
        json_object_put(request);
    }
    return 0;
}
