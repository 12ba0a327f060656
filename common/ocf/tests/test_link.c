/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "aws/ec2.h"
#include "ocf/link.h"

#include <sys/wait.h>

#define TAKEN "someone took the IP"

#define FINE                   {.status = 200, .answer = "<R><return>true</return></R>"}
#define REFUSES(status_, code) {.status = (status_), .answer = FAKE_EC2_ERROR(code, "m")}
#define DENIED                 REFUSES(403, "UnauthorizedOperation")
#define GONE                   REFUSES(400, "InvalidThing.NotFound")
#define WOULD                  REFUSES(412, "DryRunOperation")
#define LOST                   {.error = ERR_NETWORK, .sent = true}

/*
 * What AWS shows, one letter for each of the links a, b, c: Right, Drifted, Elsewhere, Missing;
 * eVict first; missing, and only the Operator may create it; drifted and Harmless; drifted, and
 * Cuts off all clients. NULL: AWS does not answer.
 */
static const char *shown;
static int in_imds;
static uint64_t imds_left_ms; /* time that each had when it was asked; 0: it was not asked */
static uint64_t read_left_ms;
static char told[1024];

static int
read_links(struct ocf_ctx *ctx, struct err *e)
{
    static const enum link_fit fits[] = {
        ['R'] = LINK_RIGHT,   ['D'] = LINK_DRIFTED, ['E'] = LINK_ELSEWHERE, ['V'] = LINK_ELSEWHERE,
        ['M'] = LINK_MISSING, ['O'] = LINK_MISSING, ['H'] = LINK_DRIFTED,   ['C'] = LINK_DRIFTED};
    static const enum clients effects['Z'] = {['H'] = CLIENTS_SERVED, ['C'] = CLIENTS_LOST};

    read_left_ms = deadline_left_ms(ctx->deadline);
    for (size_t i = 0; shown != nullptr && shown[i] != '\0'; i++) {
        const struct link l = {.fit = fits[(int)shown[i]],
                               .clients = effects[(int)shown[i]],
                               .advice = "mend it",
                               .manual = shown[i] == 'O',
                               .evict_first = shown[i] == 'V',
                               .container = {(char)('a' + i)}};

        link_add(ctx, &l, "%s is wrong", l.container);
    }
    return shown == nullptr ? err_set(e, ERR_CONNECT, "silent") : 0;
}

static void
call(struct ocf_ctx *, const struct link *l, enum link_change change, bool dry_run,
     struct aws_call *ret)
{
    static const char *const actions[] = {"Take", "Release", "Evict"};

    aws_call_init(ret, &ec2_service, actions[change]);
    aws_call_param(ret, l->container, "Link");
    ec2_ask_dry_run(ret, dry_run);
}

static int
shown_by_imds(struct ocf_ctx *ctx)
{
    imds_left_ms = deadline_left_ms(ctx->deadline);
    return in_imds;
}

static const struct link_ops ops = {
    .read = read_links, .call = call, .shown_by_imds = shown_by_imds, .plural = "links"};
static const struct ocf_agent agent = {.metadata = {.name = "test"}, .links = &ops};

/* Read these links, and let AWS answer the requests that follow in this order. */
static void
begin(struct fake *f, struct ocf_ctx *ctx, const char *links, const struct fake_rule answers[3])
{
    struct err e = {};

    print_message("  %s\n", links);
    shown = links;
    fake_instance_init(f, ctx, &agent);
    assert_int_equal(link_read(ctx, &e), 0);
    for (size_t i = 0; answers != nullptr && i < 3; i++) {
        if (answers[i].status != 0 || answers[i].error != 0 || answers[i].given_up != 0) {
            fake_script(f, &answers[i], 1);
        }
    }
}

/* The requests from `first` on, as "Take a, Take b; Release a": a semicolon ends a round trip. */
static void
assert_requests(const struct fake *f, size_t first, const char *expected)
{
    OCF_BUF struct buf text = BUF_INIT(256);

    for (size_t i = first; i < f->n_requests; i++) {
        const struct fake_request *q = &f->requests[i];
        const char *action = q->body + strlen("Action=");

        buf_adds(&text, i == first ? "" : q->batch == q[-1].batch ? ", " : "; ");
        buf_addf(&text, "%.*s %.1s", (int)strcspn(action, "&"), action,
                 strstr(action, "Link=") + strlen("Link="));
        /* libcurl must not repeat a write by itself. */
        assert_int_equal(q->fresh, strstr(action, "DryRun=true") == nullptr);
    }
    assert_string_equal(buf_str(&text), expected);
}

static void
link_state_names_the_first_link_that_is_not_right(void **state)
{
    static const struct {
        const char *links;
        enum ocf_state state;
        const char *reason;
    } cases[] = {
        {"", OCF_ACTIVE, ""},
        {"RRR", OCF_ACTIVE, ""},
        {"D", OCF_DEGRADED, "a is wrong; mend it"},
        {"E", OCF_ELSEWHERE, "a is wrong"},
        {"M", OCF_INACTIVE, "a is wrong; mend it"},
        {"RRM", OCF_DEGRADED, "c is wrong; mend it"},
        {"ERR", OCF_DEGRADED, "a is wrong; mend it"},
        {"RME", OCF_DEGRADED, "b is wrong (and 1 more problem); mend it"},
        {"EMM", OCF_ELSEWHERE, "a is wrong (and 2 more problems)"},
        {"MME", OCF_ELSEWHERE, "a is wrong (and 2 more problems); mend it"},
        {"MO", OCF_INACTIVE, "a is wrong (and 1 more problem); mend it"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err why = {};
        FAKE_INSTANCE ctx;

        begin(*state, &ctx, cases[i].links, nullptr);
        assert_int_equal(link_state(&ctx, &why), cases[i].state);
        assert_string_equal(MESSAGE(&why), cases[i].reason);
    }
}

static void
link_state_reports_the_worst_effect_on_clients(void **state)
{
    static const struct {
        const char *links;
        enum clients clients;
        const char *text;
    } cases[] = {
        {"H", CLIENTS_SERVED, "a is"},     {"RH", CLIENTS_SERVED, "b is"},
        {"RE", CLIENTS_SOME_LOST, "b is"}, {"HM", CLIENTS_SOME_LOST, "b is"},
        {"RD", CLIENTS_SOME_LOST, "b is"}, {"DE", CLIENTS_LOST, "a is"},
        {"REC", CLIENTS_LOST, "c is"},     {"EM", CLIENTS_LOST, "a is"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err why = {};
        FAKE_INSTANCE ctx;

        begin(*state, &ctx, cases[i].links, nullptr);
        (void)link_state(&ctx, &why);
        assert_int_equal(why.clients, cases[i].clients);
        assert_memory_equal(why.text, cases[i].text, strlen(cases[i].text));
    }
}

static void
link_probe_asks_no_more_than_it_needs(void **state)
{
    enum { MONITOR, START, RELEASES, DEPTH_9, DEPTH_10 };
    static const struct {
        int kind;
        enum ocf_state local;
        int in_imds;
        const char *links;
        enum ocf_state state;
        const char *asked; /* IMDS, API */
        const char *reason;
    } cases[] = {
        {MONITOR, OCF_ACTIVE, 1, "M", OCF_ACTIVE, "I", ""},
        {MONITOR, OCF_INACTIVE, 1, "R", OCF_INACTIVE, "", "local"},
        {DEPTH_10, OCF_INACTIVE, 1, "R", OCF_INACTIVE, "", "local"},
        {MONITOR, OCF_UNKNOWN, 1, "R", OCF_UNKNOWN, "I", "local"},
        {MONITOR, OCF_UNKNOWN, 0, "RE", OCF_UNKNOWN, "IA", "local"},
        {MONITOR, OCF_UNKNOWN, 0, "E", OCF_ELSEWHERE, "IA", "a is wrong"},
        {RELEASES, OCF_UNKNOWN, 1, "R", OCF_ACTIVE, "I", ""},
        {MONITOR, OCF_ACTIVE, 0, "R", OCF_ACTIVE, "IA", ""},
        {MONITOR, OCF_ACTIVE, 0, "E", OCF_ELSEWHERE, "IA", "a is wrong"},
        {MONITOR, OCF_ACTIVE, 0, "ER", OCF_DEGRADED, "IA", "a is wrong"},
        {MONITOR, OCF_ACTIVE, 0, nullptr, OCF_UNKNOWN, "IA", TAKEN ", and silent"},
        {MONITOR, OCF_ACTIVE, -ERR_CONNECT, nullptr, OCF_UNKNOWN, "IA", "silent"},
        {DEPTH_9, OCF_ACTIVE, 1, "M", OCF_ACTIVE, "I", ""},
        {DEPTH_10, OCF_ACTIVE, 1, "M", OCF_INACTIVE, "IA", "a is wrong"},
        {DEPTH_10, OCF_ACTIVE, 0, nullptr, OCF_UNKNOWN, "IA", TAKEN ", and silent"},
        {START, OCF_ACTIVE, 1, "R", OCF_ACTIVE, "A", ""},
        {START, OCF_INACTIVE, 1, "R", OCF_INACTIVE, "A", "local"},
        {START, OCF_INACTIVE, 1, "E", OCF_ELSEWHERE, "A", "a is wrong"},
        {START, OCF_INACTIVE, 1, nullptr, OCF_UNKNOWN, "A", "silent"},
        {START, OCF_UNKNOWN, 1, "R", OCF_UNKNOWN, "A", "local"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct ocf_probe p = {.local = cases[i].local, .why = {.text = "local"}};
        uint64_t imds_ms = cases[i].kind == DEPTH_10 ? 1000 : 15000;
        FAKE_INSTANCE ctx;

        print_message("  case %zu\n", i);
        fake_instance_init(*state, &ctx, &agent);
        ctx.operation = cases[i].kind == START ? OCF_OP_START : OCF_OP_MONITOR;
        ctx.depth = cases[i].kind == DEPTH_10 ? 10 : cases[i].kind == DEPTH_9 ? 9 : 0;
        shown = cases[i].links;
        in_imds = cases[i].in_imds;
        imds_left_ms = read_left_ms = 0;
        link_probe(&ctx, cases[i].kind == RELEASES, &p);
        assert_int_equal(p.state, cases[i].state);
        assert_string_equal(p.why.text, cases[i].reason);
        assert_int_equal(p.unconfirmed, strstr(p.why.text, TAKEN) != nullptr);
        /* A silent IMDS leaves half of the time to the API. */
        assert_int_equal(imds_left_ms, strchr(cases[i].asked, 'I') != nullptr ? imds_ms : 0);
        assert_int_equal(read_left_ms, strchr(cases[i].asked, 'A') != nullptr ? 30000 : 0);
        assert_int_equal(deadline_left_ms(ctx.deadline), 30000);
    }
}

#define ALL_THREE "Take a, Take b, Take c"
#define WARNING "WARNING: " OCF_REWRITE_FAILED ": IAM denies ec2:Take; allow it in the IAM policy\n"

static void
link_take_sums_up_the_writes(void **state)
{
    static const struct {
        const char *links;
        struct fake_rule answers[3];
        const char *requests;
        enum ocf_acquired result;
        enum err_code code;
        const char *text; /* the beginning of the error, or else of the warning */
    } cases[] = {
        {"EDM", {FINE, FINE, FINE}, ALL_THREE, OCF_ACQUIRE_ACCEPTED, 0, ""},
        {"O", {{}}, "", OCF_ACQUIRE_NOTHING, 0, ""},
        {"EEE",
         {FINE, DENIED, FINE},
         ALL_THREE,
         OCF_ACQUIRE_FAILED,
         ERR_REJECTED,
         "IAM denies ec2:Take on b (2 of 3 moved); add it to the IAM policy"},
        {"EEE",
         {DENIED, DENIED, DENIED},
         ALL_THREE,
         OCF_ACQUIRE_FAILED,
         ERR_DENIED,
         "a (0 of 3 links moved): Take fails with UnauthorizedOperation"},
        {"EEE", {FINE, LOST, FINE}, ALL_THREE, OCF_ACQUIRE_UNCONFIRMED, ERR_UNCERTAIN, "b: fake: "},
        {"EEE",
         {LOST, FINE, DENIED},
         ALL_THREE,
         OCF_ACQUIRE_FAILED,
         ERR_REJECTED,
         "IAM denies ec2:Take on c (1 of 3 moved)"},
        {"E",
         {{.status = 200, .answer = "<R><return>tr"}},
         "Take a",
         OCF_ACQUIRE_UNCONFIRMED,
         ERR_UNCERTAIN,
         "a: invalid reply"},
        {"E",
         {{.status = 502, .answer = "<html>Bad Gateway</html>"}},
         "Take a",
         OCF_ACQUIRE_UNCONFIRMED,
         ERR_UNCERTAIN,
         "a: HTTP 502"},
        {"E",
         {REFUSES(503, "RequestLimitExceeded"), FINE},
         "Take a; Take a",
         OCF_ACQUIRE_ACCEPTED,
         0,
         ""},
        {"E", {GONE}, "Take a", OCF_ACQUIRE_FAILED, ERR_NOT_FOUND, "a: Take fails with "},
        {"E", {REFUSES(400, "IncorrectState")}, "Take a", OCF_ACQUIRE_FAILED, ERR_CONFLICT, "a: "},
        /* Rewrites. */
        {"RE", {FINE, FINE}, "Take a, Take b", OCF_ACQUIRE_ACCEPTED, 0, ""},
        {"RE", {DENIED, FINE}, "Take a, Take b", OCF_ACQUIRE_ACCEPTED, 0, WARNING},
        {"R", {DENIED}, "Take a", OCF_ACQUIRE_NOTHING, 0, WARNING},
        {"RE",
         {FINE, DENIED},
         "Take a, Take b",
         OCF_ACQUIRE_FAILED,
         ERR_REJECTED,
         "IAM denies ec2:Take on b (1 of 2 moved)"},
        {"RE",
         {DENIED, DENIED},
         "Take a, Take b",
         OCF_ACQUIRE_FAILED,
         ERR_DENIED,
         "b (0 of 2 links moved): "},
        {"RE",
         {LOST, FINE},
         "Take a, Take b",
         OCF_ACQUIRE_REWRITE_UNCONFIRMED,
         ERR_UNCERTAIN,
         "a: "},
        {"RE", {FINE, LOST}, "Take a, Take b", OCF_ACQUIRE_UNCONFIRMED, ERR_UNCERTAIN, "b: "},
        {"R", {GONE}, "Take a", OCF_ACQUIRE_REWRITE_UNCONFIRMED, ERR_NOT_FOUND, "a: "},
        /* The other node may have lost the link since the read. */
        {"VE", {FINE, FINE, FINE}, "Evict a; Take a, Take b", OCF_ACQUIRE_ACCEPTED, 0, ""},
        {"V", {GONE, FINE}, "Evict a; Take a", OCF_ACQUIRE_ACCEPTED, 0, ""},
        {"V",
         {REFUSES(400, "InvalidParameterValue"), FINE},
         "Evict a; Take a",
         OCF_ACQUIRE_ACCEPTED,
         0,
         ""},
        {"V", {DENIED}, "Evict a", OCF_ACQUIRE_FAILED, ERR_DENIED, "Evict fails with "},
        /* The rewrite of b has not been sent yet, so the start must not forget it. */
        {"VR", {LOST}, "Evict a", OCF_ACQUIRE_REPEAT, ERR_UNCERTAIN, "fake: "},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        enum ocf_acquired result = OCF_ACQUIRE_NOTHING;
        struct fake_instance_stderr caught;
        size_t before = f->n_requests;
        struct err e = {};
        FAKE_INSTANCE ctx;

        begin(f, &ctx, cases[i].links, cases[i].answers);
        fake_instance_stderr_begin(&caught);
        result = link_take(&ctx, true, &e);
        fake_instance_stderr_end(&caught, told, sizeof(told));
        assert_requests(f, before, cases[i].requests);
        assert_int_equal(result, cases[i].result);
        assert_int_equal(e.code, -(int)cases[i].code);
        assert_string_equal(told, e.code == 0 ? cases[i].text : "");
        assert_begins(MESSAGE(&e), e.code == 0 ? "" : cases[i].text);
    }
}

static void
link_take_without_rewrite_leaves_right_links_alone(void **state)
{
    struct fake *f = *state;
    struct err e = {};
    FAKE_INSTANCE all_right;
    FAKE_INSTANCE evicts;
    FAKE_INSTANCE ctx;

    begin(f, &all_right, "RR", nullptr);
    assert_int_equal(link_take(&all_right, false, &e), OCF_ACQUIRE_NOTHING);
    assert_int_equal(f->n_gets, 0);
    begin(f, &ctx, "RDO", (const struct fake_rule[3]){FINE});
    assert_int_equal(link_take(&ctx, false, &e), OCF_ACQUIRE_ACCEPTED);
    assert_requests(f, 0, "Take b");
    begin(f, &evicts, "VR", (const struct fake_rule[3]){LOST});
    assert_int_equal(link_take(&evicts, false, &e), OCF_ACQUIRE_UNCONFIRMED);
}

/* Neither another error nor the tolerance for rewrites hides the signal. */
static void
link_take_ended_by_a_signal_says_so(void **state)
{
    static const char *const cases[] = {"EE", "RR", "VV"};
    struct fake *f = *state;
    struct fake_rule rules[] = {DENIED, REFUSES(503, "RequestLimitExceeded")};

    rules[0].body = "Link=a";
    rules[0].times = rules[1].times = FAKE_ALWAYS;
    fake_script(f, rules, ARRAY_LEN(rules));
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e = {};
        FAKE_INSTANCE ctx;

        f->cancel_sleep = f->n_sleeps + 1;
        begin(f, &ctx, cases[i], nullptr);
        assert_int_equal(link_take(&ctx, true, &e), OCF_ACQUIRE_FAILED);
        assert_int_equal(e.code, -ERR_CANCELLED);
    }
}

static void
link_release_concerns_only_links_that_lead_here(void **state)
{
    static const struct {
        const char *links;
        struct fake_rule answers[3];
        const char *requests;
        int code;
    } cases[] = {
        {"RDE", {FINE, FINE}, "Release a, Release b", 0},
        {"EMV", {{}}, "", 0},
        {"R", {GONE}, "Release a", 0},
        {"RR", {FINE, DENIED}, "Release a, Release b", -ERR_DENIED},
        {"R", {REFUSES(400, "InvalidParameterValue")}, "Release a", -ERR_REJECTED},
        {"R", {LOST}, "Release a", -ERR_UNCERTAIN},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        size_t before = f->n_requests;
        struct err e = {};
        FAKE_INSTANCE ctx;

        begin(f, &ctx, cases[i].links, cases[i].answers);
        assert_int_equal(link_release(&ctx, &e), cases[i].code);
        assert_int_equal(e.code, cases[i].code);
        assert_requests(f, before, cases[i].requests);
    }
}

static void
link_try_prints_each_result_once(void **state)
{
    static const struct {
        const char *links;
        enum link_change change;
        struct fake_rule answers[3];
        const char *findings;
    } cases[] = {
        {"REM", LINK_TAKE, {WOULD, WOULD, WOULD}, "ok: ec2:Take in a and 2 more\n"},
        {"RRR",
         LINK_TAKE,
         {WOULD, DENIED, WOULD},
         "ok: ec2:Take in a and 1 more\n"
         "ERROR: ec2:Take in b: IAM denies ec2:Take; allow it in the IAM policy\n"},
        {"OE", LINK_TAKE, {LOST, WOULD}, "ok: ec2:Take in b\n"},
        {"M", LINK_RELEASE, {GONE}, "ok: ec2:Release in a\n"},
        {"EV", LINK_EVICT, {WOULD}, "ok: ec2:Evict in b\n"},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct fake_instance_stderr caught;
        FAKE_INSTANCE ctx;

        begin(f, &ctx, cases[i].links, cases[i].answers);
        fake_instance_stderr_begin(&caught);
        link_try(&ctx, cases[i].change);
        fake_instance_stderr_end(&caught, told, sizeof(told));
        assert_string_equal(told, cases[i].findings);
        assert_int_equal(fake_instance_exit_code(&ctx), strstr(told, "ERROR") == nullptr ? 0 : 4);
    }
    assert_int_equal(fake_count(f, "DryRun=true"), f->n_requests);
}

static int
read_without_memory(struct ocf_ctx *, struct err *)
{
    no_memory();
}

/* The exit code of a probe that runs out of memory while it reads, or else afterwards. */
static int
probe_without_memory(enum ocf_state local)
{
    static const struct link_ops greedy = {.read = read_without_memory};
    int status = -1;
    pid_t pid = fork();

    if (pid == 0) {
        struct ocf_ctx ctx = {.agent = &(struct ocf_agent){.links = &greedy},
                              .operation = OCF_OP_PROBE};

        no_memory_exits_with(99);
        link_probe(&ctx, false, &(struct ocf_probe){.local = local});
        no_memory();
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_true(WIFEXITED(status));
    return WEXITSTATUS(status);
}

static void
link_probe_without_memory_believes_the_node(void **)
{
    assert_int_equal(probe_without_memory(OCF_ACTIVE), 0);
    assert_int_equal(probe_without_memory(OCF_INACTIVE), 7);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(link_state_names_the_first_link_that_is_not_right),
        FAKE_TEST(link_state_reports_the_worst_effect_on_clients),
        FAKE_TEST(link_probe_asks_no_more_than_it_needs),
        cmocka_unit_test(link_probe_without_memory_believes_the_node),
        FAKE_TEST(link_take_sums_up_the_writes),
        FAKE_TEST(link_take_without_rewrite_leaves_right_links_alone),
        FAKE_TEST(link_take_ended_by_a_signal_says_so),
        FAKE_TEST(link_release_concerns_only_links_that_lead_here),
        FAKE_TEST(link_try_prints_each_result_once),
    };

    return cmocka_run_group_tests_name("link", tests, nullptr, nullptr);
}
