/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "aws/http_retry.h"

#include <sys/random.h>

constexpr int JOBS_MAX = 8;
constexpr unsigned HALF = 0x80000000U;
#define SILENT .takes_ms = UINT64_MAX

/* Instead of libc's: each pause is this part of its bound. */
static uint32_t random_bits;

ssize_t
getrandom(void *buffer, size_t size, unsigned flags)
{
    if (size != sizeof(random_bits)) {
        return syscall(SYS_getrandom, buffer, size, flags);
    }
    memcpy(buffer, &random_bits, size);
    return (ssize_t)size;
}

/* A caller of http_retry_all(): job i asks for /i, and the status says what came of it. */
struct caller {
    struct http_job jobs[JOBS_MAX];
    enum err_code refuse_prepare[JOBS_MAX];
    unsigned n_prepared[JOBS_MAX];
    unsigned n_refreshed;
    int refresh_error;   /* as returned; 0: it works */
    uint64_t prepare_ms; /* time that prepare() takes */
    uint32_t random;     /* 0: HALF */
    uint64_t took_ms;
    struct fake *f;
};

static int
prepare(void *arg, struct http_job *job)
{
    struct caller *c = arg;
    ptrdiff_t i = job - c->jobs;

    c->n_prepared[i]++;
    c->f->mono_ms += c->prepare_ms;
    if (c->refuse_prepare[i] != ERR_NONE) {
        return err_set(&job->error, c->refuse_prepare[i], "cannot be prepared");
    }
    (void)snprintf(job->url, sizeof(job->url), "http://fake/%td", i);
    job->x.request = (struct http_request){
        .method = "GET", .url = job->url, .max_answer = 100, .attempt_ms = 1000};
    return 0;
}

static int
classify(void *, struct http_job *job)
{
    static const enum err_code codes[] = {
        [401] = ERR_CREDENTIALS, [403] = ERR_DENIED, [429] = ERR_THROTTLED, [500] = ERR_SERVICE};
    long status = job->x.answer.status;

    if (job->error.code < 0 || status == 200) {
        return job->error.code;
    }
    return err_set(&job->error, codes[status], "%s: %ld", job->url, status);
}

static int
refresh(void *arg, struct http_job *job)
{
    struct caller *c = arg;

    assert_int_equal(job->error.code, -ERR_CREDENTIALS);
    c->n_refreshed++;
    return c->refresh_error;
}

static int
run(struct fake *f, struct caller *c, size_t n, uint64_t ms)
{
    const struct http_retry_ops ops = {
        .prepare = prepare, .classify = classify, .refresh = refresh, .arg = c};
    uint64_t begun_ms = f->mono_ms;
    int rc = 0;

    c->f = f;
    random_bits = c->random == 0 ? HALF : c->random;
    rc = http_retry_all(&f->transport, &ops, c->jobs, n, fake_deadline(f, ms));
    c->took_ms = f->mono_ms - begun_ms;
    for (size_t i = 0; i < n; i++) {
        http_job_done(&c->jobs[i]);
    }
    return rc;
}

/* --- one job -------------------------------------------------------------------------------- */

static void
http_retry_pauses_double_up_to_a_bound(void **state)
{
    static const struct {
        long status;
        uint32_t random;
        uint64_t pauses_ms[7];
    } cases[] = {
        {429, HALF, {250, 500, 1000, 2000, 2500, 2500, 2500}},
        {500, HALF, {100, 200, 400, 800, 1600, 2500, 2500}},
        {500, UINT32_MAX, {199, 399, 799, 1599, 3199, 4999, 4999}},
        {500, 1, {1, 1, 1, 1, 1, 1, 1}},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const struct fake_request *q = &f->requests[f->n_requests];
        struct caller c = {.random = cases[i].random};

        FAKE_SCRIPT(f, {.status = cases[i].status, .times = 100}, {.status = 200});
        assert_int_equal(run(f, &c, 1, 600000), 0);
        assert_int_equal(c.jobs[0].error.code, 0);
        assert_int_equal(c.n_prepared[0], 101);
        for (size_t k = 0; k < 100; k++) {
            assert_int_equal(q[k + 1].at_ms - q[k].at_ms, cases[i].pauses_ms[k < 6 ? k : 6]);
        }
    }
}

/* Each script is used up exactly, so it also tells the number of attempts. */
static void
http_retry_one_job_ends_as_the_rules_say(void **state)
{
    static const struct {
        const char *name;
        struct fake_rule rules[2];
        uint64_t deadline_ms;
        uint64_t timeout_ms;
        int code;
        uint64_t took_ms;
        unsigned n_refreshed;
    } cases[] = {
        {"throttled for ever", {{.status = 429, .times = 10}}, 18000, 0, -ERR_THROTTLED, 16250, 0},
        {"silent", {{SILENT, .times = 3}}, 2500, 0, -ERR_TIMEOUT, 2500, 0},
        {"the pause just fits", {{.status = 500}, {.status = 200}}, 101, 0, 0, 100, 0},
        {"the pause would end at the deadline", {{.status = 500}}, 100, 0, -ERR_SERVICE, 0, 0},
        {"refused once", {{.status = 401}, {.status = 200}}, 1, 0, 0, 0, 1},
        {"refused twice", {{.status = 401, .times = 2}}, 9000, 0, -ERR_CREDENTIALS, 0, 1},
        {"refused after faults",
         {{.status = 500, .times = 2}, {.status = 401, .times = 2}},
         9000,
         0,
         -ERR_CREDENTIALS,
         300,
         1},
        {"refused at the deadline",
         {{.status = 401, .takes_ms = 50}},
         50,
         0,
         -ERR_CREDENTIALS,
         50,
         0},
        {"timeout counts attempts and pauses",
         {{.status = 429, .takes_ms = 100, .times = 4}},
         30000,
         3000,
         -ERR_THROTTLED,
         2150,
         0},
        {"an attempt that is cut short hides no error",
         {{.status = 500, .takes_ms = 900}, {SILENT}},
         30000,
         1500,
         -ERR_SERVICE,
         1500,
         0},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct caller c = {.jobs[0].timeout_ms = cases[i].timeout_ms};
        const struct fake_rule *second = &cases[i].rules[1];

        print_message("  %s\n", cases[i].name);
        fake_script(f, cases[i].rules, second->status > 0 || second->takes_ms > 0 ? 2 : 1);
        assert_int_equal(run(f, &c, 1, cases[i].deadline_ms), cases[i].code);
        assert_int_equal(c.jobs[0].error.code, cases[i].code);
        assert_int_equal(c.jobs[0].error.text[0] != '\0', cases[i].code < 0);
        assert_int_equal(c.took_ms, cases[i].took_ms);
        assert_int_equal(c.n_refreshed, cases[i].n_refreshed);
    }
}

static void
http_retry_only_throttled_and_transient_errors_are_repeated_unchanged(void **state)
{
    struct fake *f = *state;

    for (int code = 1; code < ERR_CODE_END; code++) {
        enum err_class class = err_class(-code);
        bool repeated = class == ERR_CLASS_THROTTLED || class == ERR_CLASS_TRANSIENT;
        struct caller c = {};

        if (class != ERR_CLASS_AUTH) {
            fake_script(f, (const struct fake_rule[]){{.error = code}, {.status = 200}},
                        repeated ? 2 : 1);
            assert_int_equal(run(f, &c, 1, 30000), repeated ? 0 : -code);
        }
    }
}

static void
http_retry_refresh_fails_ends_job_with_refusal(void **state)
{
    struct fake *f = *state;
    struct caller c = {.refresh_error = -ERR_NO_CREDENTIALS};

    FAKE_SCRIPT(f, {.status = 401});
    assert_int_equal(run(f, &c, 1, 30000), -ERR_CREDENTIALS);
    assert_int_equal(c.n_refreshed, 1);
    assert_string_equal(c.jobs[0].error.text, "http://fake/0: 401");
}

/* --- several jobs --------------------------------------------------------------------------- */

static void
http_retry_many_jobs_different_fates_each_its_own(void **state)
{
    static const int codes[] = {0, -ERR_DENIED, 0, 0, -ERR_UNCERTAIN, -ERR_PARAM, -ERR_DENIED};
    struct fake *f = *state;
    struct caller c = {.refuse_prepare = {[5] = ERR_PARAM}};

    FAKE_SCRIPT(f, {.url = "/0", .status = 200}, {.url = "/1", .status = 403},
                {.url = "/2", .status = 500, .times = 2}, {.url = "/2", .status = 200},
                {.url = "/3", .status = 401}, {.url = "/3", .status = 200},
                {.url = "/4", .error = ERR_UNCERTAIN}, {.url = "/6", .error = ERR_CONNECT},
                {.url = "/6", .status = 403});
    assert_int_equal(run(f, &c, ARRAY_LEN(codes), 30000), -ERR_DENIED); /* of the first failure */
    for (size_t i = 0; i < ARRAY_LEN(codes); i++) {
        assert_int_equal(c.jobs[i].error.code, codes[i]);
        assert_int_equal(f->requests[i].batch, i < 6 ? 1 : 2); /* what can go together does */
    }
    assert_string_equal(c.jobs[6].error.text, "http://fake/6: 403");
    assert_string_equal(f->requests[6].url, "http://fake/3"); /* no pause after a refresh */
    assert_int_equal(c.n_prepared[1], 1);
}

static void
http_retry_cancelled_in_a_pause_tells_which_were_open(void **state)
{
    struct fake *f = *state;
    struct caller c = {};

    f->cancel_sleep = 1;
    FAKE_SCRIPT(f, {.url = "/0", .status = 200}, {.url = "/1", .status = 403},
                {.url = "/2", .status = 500});
    assert_int_equal(run(f, &c, 3, 30000), -ERR_CANCELLED);
    assert_int_equal(c.jobs[0].error.code, 0);
    assert_int_equal(c.jobs[1].error.code, -ERR_DENIED);
    assert_int_equal(c.jobs[2].error.code, -ERR_CANCELLED);
    assert_string_equal(c.jobs[2].error.text, "http://fake/2: 500"); /* the cause stays */
}

static void
http_retry_transport_gives_up_or_no_time_fails_all(void **state)
{
    static const int codes[] = {-ERR_CANCELLED, -ERR_SYSTEM, -ERR_DEADLINE};
    struct fake *f = *state;

    FAKE_SCRIPT(f, {.given_up = -ERR_CANCELLED}, {.given_up = -ERR_SYSTEM});
    for (size_t i = 0; i < ARRAY_LEN(codes); i++) {
        struct caller c = {};

        assert_int_equal(run(f, &c, 2, codes[i] == -ERR_DEADLINE ? 0 : 30000), codes[i]);
        assert_int_equal(c.jobs[0].error.code, codes[i]);
        assert_int_equal(c.jobs[1].error.code, codes[i]);
        assert_string_equal(c.jobs[1].error.text, err_text(codes[i]));
    }
}

static void
http_retry_silent_job_given_up_at_its_own_timeout(void **state)
{
    struct fake *f = *state;
    struct caller c = {.jobs[0].timeout_ms = 400};

    FAKE_SCRIPT(f, {.url = "/0", SILENT}, {.url = "/1", .status = 200, .takes_ms = 10});
    assert_int_equal(run(f, &c, 2, 30000), -ERR_TIMEOUT);
    assert_int_equal(c.jobs[1].error.code, 0);
    assert_int_equal(f->requests[0].attempt_ms, 400);
    assert_int_equal(f->requests[1].attempt_ms, 1000);
    assert_int_equal(c.took_ms, 400);
}

/* While job 0 pauses, an attempt of job 1 takes all its time. */
static void
http_retry_job_overtaken_by_others_is_not_sent_again(void **state)
{
    struct fake *f = *state;
    struct caller c = {.jobs[0].timeout_ms = 900};

    FAKE_SCRIPT(f, {.url = "/0", .status = 500}, {.url = "/1", .status = 401},
                {.url = "/1", .status = 200, .takes_ms = 1000});
    assert_int_equal(run(f, &c, 2, 30000), -ERR_SERVICE);
    assert_int_equal(c.n_prepared[0], 1);
    assert_int_equal(c.jobs[1].error.code, 0);
}

static void
http_retry_job_without_time_is_never_sent(void **state)
{
    struct fake *f = *state;
    struct caller c = {.jobs[1].timeout_ms = 100, .prepare_ms = 100};

    FAKE_SCRIPT(f, {.url = "/0", .status = 200});
    assert_int_equal(run(f, &c, 2, 30000), -ERR_TIMEOUT);
    assert_int_equal(c.n_prepared[1], 0);
    assert_int_equal(c.jobs[0].error.code, 0);
}

static void
http_retry_without_a_request_sends_nothing(void **state)
{
    struct fake *f = *state;
    struct caller c = {.refuse_prepare = {ERR_BUG, ERR_PARAM}, .jobs[2].error.code = -ERR_CONNECT};

    assert_int_equal(run(f, &c, 0, 30000), 0);
    assert_int_equal(run(f, &c, 3, 30000), -ERR_BUG);
    assert_int_equal(c.jobs[1].error.code, -ERR_PARAM);
    assert_int_equal(c.jobs[2].error.code, -ERR_CONNECT);
    assert_int_equal(f->n_waves, 0);
}

static void
http_job_header_is_kept_in_a_wiping_buffer(void **)
{
    OCF_HTTP_JOB struct http_job job = {};

    http_job_add_header(&job, "Authorization", "a b");
    assert_int_equal(job.x.request.n_headers, 1);
    assert_string_equal(job.x.request.headers[0], "Authorization: a b");
    assert_true(job.lines[0].secret);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(http_retry_pauses_double_up_to_a_bound),
        FAKE_TEST(http_retry_one_job_ends_as_the_rules_say),
        FAKE_TEST(http_retry_only_throttled_and_transient_errors_are_repeated_unchanged),
        FAKE_TEST(http_retry_refresh_fails_ends_job_with_refusal),
        FAKE_TEST(http_retry_many_jobs_different_fates_each_its_own),
        FAKE_TEST(http_retry_cancelled_in_a_pause_tells_which_were_open),
        FAKE_TEST(http_retry_transport_gives_up_or_no_time_fails_all),
        FAKE_TEST(http_retry_silent_job_given_up_at_its_own_timeout),
        FAKE_TEST(http_retry_job_overtaken_by_others_is_not_sent_again),
        FAKE_TEST(http_retry_job_without_time_is_never_sent),
        FAKE_TEST(http_retry_without_a_request_sends_nothing),
        FAKE_TEST(http_job_header_is_kept_in_a_wiping_buffer),
    };

    return cmocka_run_group_tests_name("http_retry", tests, nullptr, nullptr);
}
