/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TESTS_FAKE_HTTP_H
#define OCF_AWS_TESTS_FAKE_HTTP_H

#include "harness.h"

#include "aws/call.h"
#include "base/state.h"

#include <limits.h>

/*
 * A simulated environment for the modules above HTTP: a transport that answers from a script, a
 * clock that advances only during sleeps and requests, environment variables, an AWS session with
 * credentials, and a temporary directory.
 */

constexpr int64_t FAKE_WALL_S = 1795262400; /* 2026-11-21T12:00:00Z, when a test begins */
#define FAKE_ALWAYS UINT_MAX                /* for rule.times: any number of requests, also none */
constexpr int FAKE_REQUESTS_MAX = 1024;
#define FAKE_REGION     "ap-northeast-1"
#define FAKE_KEY_ID     "AKIDEXAMPLE"
#define FAKE_SECRET     "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY"
#define FAKE_NEW_KEY_ID "AKIDRENEWED"
#define FAKE_NEW_TOKEN  "renewed-token"

/*
 * One rule of the script. A request uses the first rule that matches and is not used up. A test
 * fails if no rule matches a request, or if a rule was not used.
 */
struct fake_rule {
    /* Conditions; nullptr: any value matches. */
    const char *method;
    const char *url;    /* a part of the URL */
    const char *body;   /* a part of the body */
    const char *action; /* another part of the body, for the name of the API action */
    const char *header; /* a part of one header line */
    unsigned times;     /* number of requests that use the rule; 0 means 1 */

    /* The answer, unless `error` is set. */
    long status;
    const char *answer;
    size_t answer_len; /* 0: strlen() */
    int64_t date_s;
    const char *request_id;
    enum err_code error;
    bool sent;         /* with an error: a part of the request was sent */
    uint64_t takes_ms; /* longer than the timeout of an attempt: -ERR_TIMEOUT, with sent set */
    int given_up;      /* error that the transport returns for the whole batch */
};

/* A request that was received. */
struct fake_request {
    char *method;
    char *url;
    char *body; /* "": none */
    char *headers[HTTP_HEADERS_MAX];
    size_t n_headers;
    unsigned batch; /* number of the send() call that sent it, from 1 */
    uint64_t at_ms;
    uint64_t attempt_ms;
    size_t max_answer;
    bool direct;
    bool fresh;
    bool secret;
};

struct fake {
    struct http_transport transport;
    struct fake_rule rules[FAKE_REQUESTS_MAX];
    unsigned used[FAKE_REQUESTS_MAX];
    size_t n_rules;
    struct fake_request requests[FAKE_REQUESTS_MAX];
    size_t n_requests;
    unsigned n_waves;

    uint64_t mono_ms;
    int64_t wall_off_s; /* error of this host's wall clock */
    unsigned n_sleeps;
    uint64_t slept_ms;
    unsigned cancel_sleep; /* number of the sleep, from 1, that a SIGTERM interrupts */

    struct aws_session session;
    struct aws_credentials_source source;
    struct aws_credentials keys;
    struct aws_credentials new_keys;
    unsigned n_gets;
    unsigned n_renewals;
    int renew_error; /* result of a renewal; 0: the new keys */
    int get_error;

    char dir[64];
    char *paths[32];
    size_t n_paths;
    struct cache cache;
};

/* An error of the EC2 API. */
#define FAKE_EC2_ERROR(code, message)                                                              \
    "<Response><Errors><Error><Code>" code "</Code><Message>" message                              \
    "</Message></Error></Errors></Response>"

#define FAKE_TEST(test) cmocka_unit_test_setup_teardown(test, fake_setup, fake_teardown)

/*! \brief Fixture: *state becomes a struct fake. */
int fake_setup(void **state);

/*! \brief Fixture: fails if a rule of the script was not used. */
int fake_teardown(void **state);

/*! \brief Add rules to the script; the texts are borrowed. */
void fake_script(struct fake *f, const struct fake_rule *rules, size_t n);

#define FAKE_SCRIPT(f, ...)                                                                        \
    fake_script((f), (const struct fake_rule[]){__VA_ARGS__},                                      \
                ARRAY_LEN(((const struct fake_rule[]){__VA_ARGS__})))

/*! \brief Fill an exchange as the libcurl transport does. Returns the duration in ms. */
uint64_t fake_answer(const struct fake_rule *rule, struct http_exchange *x, struct deadline d);

/*! \brief A deadline on the fake clock. */
struct deadline fake_deadline(struct fake *f, uint64_t ms);

/*! \brief The value of a header of a request; nullptr: it has no such header. */
const char *fake_header(const struct fake_request *q, const char *name);

/*! \brief The number of requests with \p part in the URL or the body. */
size_t fake_count(const struct fake *f, const char *part);

/*!
 * \brief Set an environment variable; nullptr: remove it
 *
 * Each test begins without AWS_* and OCF_RESKEY_*, and with the temporary directory as HOME.
 */
void fake_env(const char *name, const char *value);

/*! \brief Create a file in the temporary directory. The returned path is valid until the teardown.
 */
const char *fake_file(struct fake *f, const char *name, const char *text);

/*! \brief The path of a file in the temporary directory; the file is not created. */
const char *fake_path(struct fake *f, const char *name);

/* Write a file below `dir`, and create the directories on its path. nullptr removes the file. */
void fake_file_below(const char *dir, const char *name, const char *text);

#endif
