/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "ocf/actions.h"
#include "ocf/client.h"

#include <crm/common/results.h>
#include <json-c/json.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

constexpr int ANSWERS_MAX = 8;
#define FEW_PROBES "3000" /* ms: a timeout that leaves time for a few probes */
#define ONE_PROBE  "200"  /* ms: a timeout that leaves time for one probe */

/* What a callback says. */
struct answer {
    enum ocf_state verdict; /* of a probe */
    int code;               /* returned by the others; of a probe, that of its error */
    const char *text;
};

/* An agent that answers from here, and notes what it was asked. */
static struct {
    struct answer probes[ANSWERS_MAX]; /* the last that has a text is given again and again */
    enum ocf_state local;
    struct answer acquire;
    struct answer acquire_next; /* of those after the first, when it has a text */
    bool again;                 /* they write what is shown to be here, while the start is anew */
    bool moves_in;              /* they leave something on this node */
    bool may_be_stale;          /* their error is that AWS does not list something */
    struct answer release_local;
    struct answer release_remote;
    struct answer write_deferred;
    bool nothing_to_write; /* acquire has nothing to write */
    bool terminate;        /* SIGTERM comes during the first probe, or while it lets go */

    const char *advice;      /* of each error; NULL: none */
    const char *interval;    /* of the monitors; NULL: as recorded */
    uint64_t api_timeout_ms; /* with which the last probe or release ran */
    unsigned n_probes;
    unsigned n_acquires;
    unsigned n_rewrites; /* of these, while the start was */
    unsigned n_local_acquires;
    bool is_shown_by_imds;
    unsigned n_releases;
    unsigned n_remote_releases;
    unsigned n_finishes;
    enum ocf_state found; /* by the probe, before finish */
    uint64_t remote_release_left_ms;
    uint64_t preflight_left_ms;
    uint64_t probe_left_ms; /* in the last probe */
} the;

static int
say(const struct answer *a, struct err *e)
{
    if (a->code == 0) {
        return 0;
    }
    (void)err_set(e, (enum err_code) - a->code, "%s", a->text);
    return err_advise(e, "%s", the.advice == nullptr ? "" : the.advice);
}

static void
terminate(void)
{
    if (the.terminate) {
        (void)kill(getpid(), SIGTERM);
    }
}

static void
probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct answer *a = &the.probes[the.n_probes];

    while (a > the.probes && a->text == nullptr) {
        a--;
    }
    if (the.n_probes == 0) {
        terminate();
    }
    the.n_probes += the.n_probes + 1 < ANSWERS_MAX;
    the.api_timeout_ms = ctx->aws_params->client.api_timeout_ms;
    the.probe_left_ms = deadline_left_ms(ctx->deadline);
    ret->local = the.local;
    (void)say(a, &ret->why);
    ret->state = a->verdict;
}

static enum ocf_acquired
acquire(struct ocf_ctx *, bool rewrite, struct err *e)
{
    const struct answer *a =
        the.n_acquires++ > 0 && the.acquire_next.text != nullptr ? &the.acquire_next : &the.acquire;
    int rc = say(a, e);

    the.n_rewrites += rewrite;
    e->may_be_stale = the.may_be_stale;
    the.local = the.moves_in ? OCF_ACTIVE : the.local;
    if (the.again && rewrite && rc < 0) { /* as link_take() with links that are right */
        return rc == -ERR_UNCERTAIN ? OCF_ACQUIRE_REWRITE_UNCONFIRMED : OCF_ACQUIRE_NOTHING;
    }
    return rc == 0 && the.nothing_to_write ? OCF_ACQUIRE_NOTHING : ocf_write_result(rc);
}

static int
acquire_local(struct ocf_ctx *, struct err *)
{
    the.n_local_acquires++;
    return 0;
}

static int
shown_by_imds(struct ocf_ctx *)
{
    return the.is_shown_by_imds;
}

static int
release_local(struct ocf_ctx *ctx, struct err *e)
{
    the.api_timeout_ms = ctx->aws_params->client.api_timeout_ms;
    the.n_releases++;
    return say(&the.release_local, e);
}

static int
release_remote(struct ocf_ctx *ctx, struct err *e)
{
    the.n_remote_releases++;
    the.remote_release_left_ms = deadline_left_ms(ctx->deadline);
    terminate();
    return say(&the.release_remote, e);
}

static void
write_deferred(struct ocf_ctx *, struct ocf_probe *p)
{
    the.n_finishes++;
    the.found = p->state;
    (void)say(&the.write_deferred, &p->why);
    p->state = the.write_deferred.verdict;
}

struct params {
    struct aws_params aws;
    struct addr ip;
};

static const struct param rows[] = {
    {.name = "ip", .type = PARAM_ADDRESS, .offset = offsetof(struct params, ip)},
    {},
};

static const struct param_table tables[] = {{aws_params_rows, offsetof(struct params, aws)},
                                            {aws_params_drift_rows, offsetof(struct params, aws)},
                                            {rows, 0},
                                            {}};

#define AGENT(name_)                                                                               \
    .metadata = {.name = (name_), .tables = tables, .actions = ocf_standard_actions},              \
    .params_size = sizeof(struct params), .aws_offset = offsetof(struct params, aws),              \
    .probe = probe, .acquire = acquire, .release_local = release_local

static const struct ocf_agent agent = {AGENT("test-agent"), .release_remote = release_remote};
static const struct ocf_agent keeps_all = {AGENT("test-agent")};
static const struct ocf_agent finishes = {AGENT("test-agent"), .write_deferred = write_deferred};

static char told[4096]; /* what the action wrote to stderr */

/* What Pacemaker was seen to set; cts/harness/executor/__main__.py records it. */
#define RECORDING       "cts/harness/executor/2.1.json"
#define METADATA_PREFIX "OCF_RESKEY_CRM_meta_"

/* Set what Pacemaker sets for an operation; a probe has neither interval nor name. */
static void
set_meta_attributes(const char *operation)
{
    struct json_object *recording = json_object_from_file(RECORDING);
    struct json_object *of_primitive = nullptr;
    struct json_object *variables = nullptr;

    if (recording == nullptr) {
        fail_msg("%s; the tests run in the root of the repository", json_util_get_last_err());
    }
    (void)unsetenv(METADATA_PREFIX "interval");
    (void)unsetenv(METADATA_PREFIX "name");
    assert_true(json_object_object_get_ex(recording, "primitive", &of_primitive));
    assert_true(json_object_object_get_ex(of_primitive, operation, &variables));
    json_object_object_foreach(variables, name, value)
    {
        if (strncmp(name, METADATA_PREFIX, strlen(METADATA_PREFIX)) == 0) {
            assert_int_equal(setenv(name, json_object_get_string(value), 1), 0);
        }
    }
    json_object_put(recording);
}

/* The clock of the system, plus all sleeps, which take no time. It only moves forward. */
static uint64_t skipped_ms;

static uint64_t
quick_mono_ms(void *arg)
{
    return clock_system.mono_ms(arg) + skipped_ms;
}

static int
quick_sleep_ms(void *arg, uint64_t ms, int cancel_fd)
{
    skipped_ms += ms;
    return clock_system.sleep_ms(arg, 1, cancel_fd); /* this notices a signal */
}

static int64_t
quick_wall_s(void *arg)
{
    return clock_system.wall_s(arg);
}

static const struct clock_ops quick_clock = {quick_mono_ms, quick_wall_s, quick_sleep_ms};

/* Run an action as Pacemaker does; a "probe" is a monitor. */
static int
run(const struct ocf_agent *a, const char *action, const char *timeout_ms)
{
    char name[] = "test-agent";
    char word[32];
    char *argv[] = {name, word, nullptr};
    struct fake_instance_stderr caught;
    int code = 0;

    (void)snprintf(word, sizeof(word), "%s", strcmp(action, "probe") == 0 ? "monitor" : action);
    set_meta_attributes(strcmp(action, "validate-all") == 0 ? "crm_resource --validate" : action);
    assert_int_equal(setenv(METADATA_PREFIX "timeout", timeout_ms, 1), 0);
    if (the.interval != nullptr) {
        assert_int_equal(setenv(METADATA_PREFIX "interval", the.interval, 1), 0);
    }
    the.n_probes = the.n_acquires = the.n_rewrites = the.n_releases = the.n_remote_releases =
        the.n_finishes = 0;
    fake_instance_stderr_begin(&caught);
    code = ocf_main_on(a, &quick_clock, nullptr, 2, argv);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    return code;
}

/* Signals that are pending end with the test, and no environment but ours comes into it. */
static int
setup(void **state)
{
    static const char *const unset[] = {
        "OCF_RESKEY_endpoint_url", "OCF_RESKEY_unknown_limit",     "OCF_RESKEY_ip",

        "OCF_CHECK_LEVEL",         "OCF_RESKEY_CRM_meta_interval", "OCF_RESKEY_CRM_meta_role",
        "OCF_RESKEY_api_timeout",  "OCF_RESKEY_on_drift",          "OCF_RESKEY_on_unknown",
        "AWS_ACCESS_KEY_ID",       "AWS_SECRET_ACCESS_KEY",        "AWS_PROFILE",
        "AWS_ENDPOINT_URL"};
    const struct fake *f = nullptr;

    memset(&the, 0, sizeof(the));
    the.local = OCF_UNKNOWN;
    fake_program("cibadmin", "exit 105");
    fake_program("crm_mon", "exit 102");
    (void)fake_program_arguments();
    for (size_t i = 0; i < ARRAY_LEN(unset); i++) {
        (void)unsetenv(unset[i]);
    }
    if (fake_setup(state) != 0) {
        return -1;
    }
    f = *state;
    return setenv("HA_RSCTMP", f->dir, 1) == 0 && setenv("OCF_RESOURCE_INSTANCE", "vip", 1) == 0 &&
                   setenv("PCMK_logfile", "none", 1) == 0 &&
                   setenv("PCMK_logfacility", "none", 1) == 0
               ? 0
               : -1;
}

static int
teardown(void **state)
{
    static const struct timespec at_once = {};
    sigset_t set;

    (void)sigemptyset(&set);
    (void)sigaddset(&set, SIGTERM);
    while (sigtimedwait(&set, nullptr, &at_once) == SIGTERM) {
    }
    return fake_teardown(state);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

/* --- stop ------------------------------------------------------------------------------------ */

static void
ocf_stop_releases_then_lets_go(void **)
{
    assert_int_equal(run(&agent, "stop", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.n_releases, 1);
    assert_int_equal(the.n_remote_releases, 1);
    assert_int_equal(the.n_probes, 0);
    assert_string_equal(told, "");
    /* What is left at AWS costs a stop ten seconds at most. */
    assert_true(the.remote_release_left_ms > 0 && the.remote_release_left_ms <= 10000);
    assert_int_equal(run(&keeps_all, "stop", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.n_releases, 1);
    assert_int_equal(the.n_remote_releases, 0);
    assert_string_equal(told, "");
    /* And never more than there is. */
    assert_int_equal(run(&agent, "stop", "3000"), PCMK_OCF_OK);
    assert_true(the.remote_release_left_ms <= 2500);
}

/* A stop that fails fences the node. */
static void
ocf_stop_without_memory_after_the_release_succeeds(void **state)
{
    int status = -1;
    pid_t pid = -1;
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, &keeps_all);
    pid = fork();
    if (pid == 0) {
        no_memory_exits_with(99);
        (void)ocf_stop(&ctx);
        no_memory();
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_int_equal(status, 0);
}

#define LEFT "WARNING: stopped; next start updates AWS: what AWS said"

static void
ocf_stop_that_cannot_let_go_is_a_success_with_a_warning(void **)
{
#define ERR_CODE_ROW(name, class, text) -ERR_##name,
    static const int codes[] = {ERR_LIST(ERR_CODE_ROW)};
#undef ERR_CODE_ROW

    for (size_t i = 0; i < ARRAY_LEN(codes); i++) {
        the.release_remote = (struct answer){.code = codes[i], .text = "what AWS said"};
        if (codes[i] == -ERR_CANCELLED) {
            continue;
        }
        assert_int_equal(run(&agent, "stop", "30000"), PCMK_OCF_OK);
        assert_int_equal(the.n_remote_releases, 1);
        assert_int_equal(strncmp(told, LEFT, strlen(LEFT)), 0);
        assert_ptr_equal(strchr(told, '\n'), told + strlen(told) - 1); /* one line */
        assert_null(strstr(told, "ocf-exit-reason:"));
    }
}

static void
ocf_stop_ended_by_a_signal_fails(void **)
{
    the.terminate = true;
    the.release_remote = (struct answer){.code = -ERR_CANCELLED, .text = "ended by a signal"};
    assert_int_equal(run(&agent, "stop", "30000"), PCMK_OCF_UNKNOWN_ERROR);
    assert_string_equal(
        told, "ocf-exit-reason:unknown if clients served, stop failed: ended by a signal\n");
}

static void
ocf_stop_that_cannot_release_fails_and_lets_nothing_go(void **)
{
    the.release_local = (struct answer){.code = -ERR_SYSTEM, .text = "cannot remove it"};
    assert_int_equal(run(&agent, "stop", "30000"), PCMK_OCF_UNKNOWN_ERROR);
    assert_int_equal(the.n_releases, 1);
    assert_int_equal(the.n_remote_releases, 0);
    assert_string_equal(
        told, "ocf-exit-reason:unknown if clients served, stop failed: cannot remove it\n");
}

/* A spelling error must not fence a node. */
static void
ocf_stop_with_a_wrong_parameter_releases_all_the_same(void **)
{
    assert_int_equal(setenv("OCF_RESKEY_api_timeout", "soon", 1), 0);
    assert_int_equal(run(&agent, "stop", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.n_releases, 1);
    assert_int_equal(the.n_remote_releases, 1);
    assert_int_equal(setenv("OCF_RESKEY_endpoint_url", "nowhere", 1), 0);
    assert_int_equal(run(&agent, "start", "30000"), PCMK_OCF_NOT_CONFIGURED);
    assert_int_equal(the.n_probes, 0);
    assert_non_null(strstr(told, "clients not served: endpoint_url=\"nowhere\""));
}

/* After a real failure, the service must come back elsewhere. */
static void
ocf_start_uses_the_default_of_what_only_tunes(void **)
{
    static const char reason[] =
        "ocf-exit-reason:clients are served, old parameters: api_timeout=\"soon\"";

    the.probes[0] = (struct answer){.verdict = OCF_ACTIVE, .text = ""};
    the.local = OCF_ACTIVE;
    assert_int_equal(setenv("OCF_RESKEY_api_timeout", "soon", 1), 0);
    assert_int_equal(run(&agent, "validate-all", "30000"), PCMK_OCF_NOT_CONFIGURED);
    assert_int_equal(run(&agent, "start", "30000"), PCMK_OCF_OK);
    assert_non_null(strstr(told, "WARNING: default used: api_timeout=\"soon\": allowed is "));
    assert_int_equal(the.api_timeout_ms, 5000);
    assert_int_equal(setenv("OCF_RESKEY_api_timeout", "soon", 1), 0);
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
    assert_int_equal(strncmp(told, reason, strlen(reason)), 0);
    assert_int_equal(the.api_timeout_ms, 5000);
}

/* --- wrong parameters of a running resource -------------------------------------------------- */

#define TIMEOUT_PARAM "OCF_RESKEY_api_timeout"
#define OLD_PARAMS    "ocf-exit-reason:clients are served, old parameters: api_timeout=\"soon\""

static const struct answer is_active = {.verdict = OCF_ACTIVE, .text = ""};

/* Start the resource, and then change a parameter to a value that is refused. */
static void
start_and_misspell(void)
{
    the.probes[0] = is_active;
    the.local = OCF_ACTIVE;
    assert_int_equal(setenv(TIMEOUT_PARAM, "7s", 1), 0);
    assert_int_equal(run(&agent, "start", "30000"), PCMK_OCF_OK);
    assert_int_equal(setenv(TIMEOUT_PARAM, "soon", 1), 0);
}

/* With on_unknown=ok the monitor succeeds, but it has seen nothing. */
static void
ocf_monitor_with_old_parameters_claims_no_more_than_it_knows(void **)
{
    assert_int_equal(setenv("OCF_RESKEY_on_unknown", "ok", 1), 0);
    start_and_misspell();
    the.probes[0] = (struct answer){OCF_UNKNOWN, -ERR_CONNECT, "nobody there"};
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
    assert_non_null(strstr(told, "reason:unknown if clients served, old parameters: api_timeout="));
}

static void
ocf_reason_of_an_agent_without_clients_says_so(void **)
{
    struct ocf_agent helper = agent;

    helper.has_no_clients = true;
    the.probes[0] = (struct answer){OCF_FAILED, -ERR_SYSTEM, "broken"};
    assert_int_equal(run(&helper, "monitor", "30000"), PCMK_OCF_UNKNOWN_ERROR);
    assert_non_null(strstr(told, "reason:clients not affected: broken"));
}

/* Pacemaker would stop the resource everywhere if a monitor returned 2, 4, 5 or 6. */
static void
ocf_monitor_goes_on_with_the_old_parameters(void **)
{
    start_and_misspell();
    assert_int_equal(run(&agent, "reload-agent", "30000"), PCMK_OCF_OK);
    assert_non_null(strstr(told, "reason:unknown if clients served, not reloaded: api_timeout="));
    assert_int_equal(setenv(TIMEOUT_PARAM, "soon", 1), 0);
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
    assert_int_equal(strncmp(told, OLD_PARAMS, strlen(OLD_PARAMS)), 0);
    assert_int_equal(the.n_probes, 1);
    assert_int_equal(the.api_timeout_ms, 7000);
    assert_int_equal(setenv(TIMEOUT_PARAM, "soon", 1), 0);
    assert_int_equal(run(&agent, "probe", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.api_timeout_ms, 7000);
    assert_int_equal(setenv(TIMEOUT_PARAM, "9s", 1), 0);
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.api_timeout_ms, 9000);
    assert_string_equal(told, "");
}

static void
ocf_monitor_with_a_wrong_parameter_still_sees_a_failure(void **)
{
    start_and_misspell();
    the.probes[0] = (struct answer){OCF_INACTIVE, -ERR_NOT_FOUND, "somebody removed it"};
    the.local = OCF_INACTIVE;
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_NOT_RUNNING);
    assert_non_null(strstr(told, "somebody removed it"));
}

static void
ocf_stop_with_a_wrong_parameter_releases_what_was_started(void **)
{
    start_and_misspell();
    assert_int_equal(run(&agent, "stop", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.api_timeout_ms, 7000);
    /* What was stopped has no old parameters. */
    assert_int_equal(setenv(TIMEOUT_PARAM, "soon", 1), 0);
    assert_int_equal(run(&agent, "stop", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.api_timeout_ms, 5000);
}

/* As after an upgrade to a release that refuses what an earlier one accepted. */
static void
ocf_monitor_without_old_parameters_keeps_the_resource(void **)
{
    the.probes[0] = (struct answer){OCF_INACTIVE, -ERR_NOT_FOUND, "not looked for"};
    assert_int_equal(setenv(TIMEOUT_PARAM, "soon", 1), 0);
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
    assert_int_equal(the.n_probes, 0);
    assert_non_null(strstr(told, "unknown if clients served, not monitored: api_timeout=\"soon\""));
    /* A joining node probes: nothing runs there, and it must not ban the resource. */
    the.local = OCF_INACTIVE;
    assert_int_equal(run(&agent, "probe", "30000"), PCMK_OCF_NOT_RUNNING);
}

/* The first release took these addresses, and a route table takes them too. */
static void
ocf_monitor_of_a_doubtful_address_warns_and_sees_a_failure(void **)
{
    the.probes[0] = is_active;
    the.local = OCF_ACTIVE;
    assert_int_equal(setenv("OCF_RESKEY_ip", "169.254.10.10", 1), 0);
    assert_int_equal(run(&agent, "validate-all", "30000"), PCMK_OCF_NOT_CONFIGURED);
    assert_int_equal(run(&agent, "start", "30000"), PCMK_OCF_OK);
    assert_non_null(strstr(told, "WARNING: used all the same: ip=\"169.254.10.10\""));
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
    assert_non_null(strstr(told, "ocf-exit-reason:clients are served: ip=\"169.254.10.10\""));
    the.probes[0] = (struct answer){OCF_INACTIVE, -ERR_NOT_FOUND, "somebody removed it"};
    the.local = OCF_INACTIVE;
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_NOT_RUNNING);
    /* This one is the metadata service's, and this one the host's own. */
    assert_int_equal(setenv("OCF_RESKEY_ip", "169.254.169.254", 1), 0);
    assert_int_equal(run(&agent, "start", "30000"), PCMK_OCF_NOT_CONFIGURED);
    assert_int_equal(setenv("OCF_RESKEY_ip", "127.0.0.1", 1), 0);
    assert_int_equal(run(&agent, "start", "30000"), PCMK_OCF_NOT_CONFIGURED);
}

/* --- a warning that lasts --------------------------------------------------------------------- */

/* Let the last monitor have been one interval ago. */
static void
pass_one_interval(void)
{
    static const char key[] = "said test-agent vip";
    OCF_BUF struct buf before = BUF_INIT(4096);
    OCF_BUF struct buf after = BUF_INIT(4096);
    struct cache c;
    char *rest = nullptr;
    uint64_t at_ms = 0;

    cache_open(&c, getenv("HA_RSCTMP"));
    assert_true(cache_get(&c, key, &before));
    rest = strchr(before.data, ' ');
    *rest = '\0';
    assert_true(parse_number(before.data, &at_ms));
    assert_int_equal(buf_addf(&after, "%llu %s", (unsigned long long)at_ms - 10000, rest + 1), 0);
    cache_put(&c, key, after.data, after.len);
    cache_close(&c);
}

static void
ocf_monitor_says_a_lasting_fault_once(void **)
{
    static const struct {
        const char *text;
        bool is_said;
    } cases[] = {
        {"no ping for 10 s, request 1234-5678", true},
        {"no ping for 20 s, request 8765-4321", false},
        {"no ping for 30 s, request 8765-4321", false},
        {"rtb-1 leads elsewhere", true},
        {"rtb-2 leads elsewhere", true},
        {"rtb-2 leads elsewhere", false},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        print_message("  %s\n", cases[i].text);
        the.probes[0] = (struct answer){OCF_DEGRADED, -ERR_CONFLICT, cases[i].text};
        assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
        assert_int_equal(strstr(told, cases[i].text) != nullptr, cases[i].is_said);
        assert_int_equal(told[0] != '\0', cases[i].is_said);
        pass_one_interval();
    }
}

static void
ocf_monitor_after_a_start_says_the_fault_again(void **)
{
    the.probes[0] = (struct answer){OCF_DEGRADED, -ERR_CONFLICT, "one route"};
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
    pass_one_interval();
    assert_int_equal(run(&agent, "stop", "30000"), PCMK_OCF_OK);
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
    assert_non_null(strstr(told, "one route"));
}

/* Pacemaker has scheduled the monitor anew, and has no exit reason yet. */
static void
ocf_monitor_out_of_turn_says_the_fault_again(void **)
{
    the.probes[0] = (struct answer){OCF_DEGRADED, -ERR_CONFLICT, "one route"};
    for (int i = 0; i < 2; i++) {
        assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
        assert_non_null(strstr(told, "one route"));
    }
}

/* --- the end of a warning -------------------------------------------------------------------- */

#define WITHDRAWN(interval) "--name=#aws-fault-vip#" interval "\n--delete\n"

static void
monitor(enum ocf_state state, int code)
{
    fake_program("attrd_updater", "exit 0");
    the.probes[0] = (struct answer){state, state == OCF_ACTIVE ? 0 : -ERR_CONFLICT, "one route"};
    assert_int_equal(run(&agent, "monitor", "30000"), code);
}

/* Since Pacemaker 2.1.7, each change of the status section by cibadmin starts an election. */
static void
ocf_monitor_repeats_its_fault_unchanged_and_withdraws_it_without_cibadmin(void **)
{
    OCF_FREE char *first = nullptr;

    fake_program("cibadmin", "exit 0");
    (void)fake_program_arguments();
    monitor(OCF_DEGRADED, PCMK_OCF_DEGRADED);
    first = must_have(strdup(fake_program_arguments()));
    assert_begins(first, "--name\n#aws-fault-vip#10000\n--update\n<finding id=");
    pass_one_interval();
    monitor(OCF_DEGRADED, PCMK_OCF_DEGRADED);
    assert_string_equal(fake_program_arguments(), first);
    monitor(OCF_ACTIVE, PCMK_OCF_OK);
    assert_string_equal(fake_program_arguments(), WITHDRAWN("10000"));
    assert_string_equal(told, "");
    monitor(OCF_ACTIVE, PCMK_OCF_OK);
    assert_string_equal(fake_program_arguments(), "");
}

static void
ocf_monitor_withdraws_a_fault_again_if_pacemaker_has_failed(void **)
{
    monitor(OCF_DEGRADED, PCMK_OCF_DEGRADED);
    (void)fake_program_arguments();
    fake_program("attrd_updater", "exit 102");
    the.probes[0] = (struct answer){OCF_ACTIVE, 0, ""};
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_OK);
    monitor(OCF_ACTIVE, PCMK_OCF_OK);
    assert_string_equal(fake_program_arguments(), WITHDRAWN("10000") WITHDRAWN("10000"));
}

/* The monitor with OCF_CHECK_LEVEL sees more, and runs less often. */
static void
ocf_monitor_keeps_the_fault_of_another_monitor(void **)
{
    the.interval = "600000";
    monitor(OCF_DEGRADED, PCMK_OCF_DEGRADED);
    (void)fake_program_arguments();
    the.interval = nullptr;
    monitor(OCF_ACTIVE, PCMK_OCF_OK);
    assert_string_equal(fake_program_arguments(), "");
    the.interval = "600000";
    monitor(OCF_ACTIVE, PCMK_OCF_OK);
    assert_string_equal(fake_program_arguments(), WITHDRAWN("600000"));
}

static void
ocf_stop_after_a_fault_runs_no_cibadmin(void **)
{
    fake_program("cibadmin", "exit 0");
    monitor(OCF_DEGRADED, PCMK_OCF_DEGRADED);
    (void)fake_program_arguments();
    assert_int_equal(run(&agent, "stop", "30000"), PCMK_OCF_OK);
    assert_string_equal(fake_program_arguments(), "");
}

/* --- start ----------------------------------------------------------------------------------- */

static void
ocf_start_settling_at_the_deadline_is_a_success_with_a_warning(void **)
{
    static const struct {
        const char *name;
        struct answer probes[ANSWERS_MAX];
    } cases[] = {
        {"to the end", {{OCF_PROPAGATING, -ERR_CONFLICT, "change C1 is PENDING"}}},
        {"and AWS falls silent",
         {{OCF_PROPAGATING, -ERR_CONFLICT, "change C1 is PENDING"},
          {OCF_UNKNOWN, -ERR_CONNECT, "change C1 is PENDING, as far as is known"}}},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        print_message("  %s\n", cases[i].name);
        memcpy(the.probes, cases[i].probes, sizeof(the.probes));
        assert_int_equal(run(&agent, "start", FEW_PROBES), PCMK_OCF_OK);
        assert_true(the.n_probes >= 2);
        assert_int_equal(the.n_acquires, 0);
        assert_ptr_equal(strstr(told, "WARNING: started: change C1 is PENDING"), told);
        assert_null(strstr(told, "ocf-exit-reason:"));
    }
    /* Nor does it wait for what it has no time for. */
    memcpy(the.probes, cases[0].probes, sizeof(the.probes));
    assert_int_equal(run(&agent, "start", ONE_PROBE), PCMK_OCF_OK);
    assert_int_equal(the.n_probes, 1);
    assert_string_equal(told, "WARNING: started: change C1 is PENDING\n");
}

/* The agent runs on n1. */
static void
ocf_start_of_a_planned_move_does_not_wait_for_aws(void **)
{
    static const struct link_ops links = {.shown_by_imds = shown_by_imds};
    static const struct ocf_agent movable = {AGENT("test-agent"), .links = &links,
                                             .acquire_local = acquire_local};
    static const struct {
        const char *name;
        const char *origin;
        const char *moving;
        const char *end;
        bool has_written; /* a read and a write work before the outage */
        bool is_released;
        int code;
        bool waits;
        unsigned n_local_acquires;
    } cases[] = {
        {"the target gives up", "n2", "vip app", "9999999999", .code = 1},
        {"the target has the links", "n2", "vip", "9999999999", .has_written = true},
        {"the origin takes it back", "n1", "app vip", "9999999999", .n_local_acquires = 1},
        {"the origin has released it", "n1", "vip", "9999999999", .is_released = true, .code = 1,
         .waits = true},
        {"the origin has seen it elsewhere", "n1", "vip", "9999999999", .has_written = true,
         .code = 1, .waits = true},
        {"another resource moves", "n1", "vip2", "9999999999", .code = 1, .waits = true},
        {"the command is dead", "n1", "vip", "1", .code = 1, .waits = true},
    };
    const struct answer outage = {OCF_UNKNOWN, -ERR_CONNECT, "no API"};

    fake_program("attrd_updater", "exit 0");
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const uint64_t begun_ms = skipped_ms;
        char script[1024];

        print_message("  %s\n", cases[i].name);
        (void)snprintf(script, sizeof(script),
                       "echo \"<configuration><crm_config><cluster_property_set>"
                       "<nvpair id='ocf-aws-operation-origin' value='%s'/>"
                       "<nvpair id='ocf-aws-operation-moving' value='%s'/>"
                       "<nvpair id='ocf-aws-operation-end' value='%s'/>"
                       "</cluster_property_set></crm_config><nodes/><resources/></configuration>\"",
                       cases[i].origin, cases[i].moving, cases[i].end);
        fake_program("cibadmin", script);
        the.probes[0] =
            cases[i].has_written ? (struct answer){OCF_ELSEWHERE, -ERR_NOT_FOUND, "on n2"} : outage;
        the.probes[1] = outage;
        the.is_shown_by_imds = !cases[i].is_released;
        the.n_local_acquires = 0;
        assert_int_equal(run(&movable, "start", "60000"), cases[i].code);
        assert_int_equal(skipped_ms - begun_ms > 30000, cases[i].waits);
        assert_int_equal(the.n_local_acquires, cases[i].n_local_acquires);
        assert_non_null(strstr(told, cases[i].code == 0 ? "without a confirmation" : "no API"));
    }
}

static void
ocf_start_settling_then_here_has_no_warning(void **)
{
    the.probes[0] = (struct answer){OCF_PROPAGATING, -ERR_CONFLICT, "PENDING"};
    the.probes[1] = (struct answer){OCF_ACTIVE, 0, ""};
    assert_int_equal(run(&agent, "start", FEW_PROBES), PCMK_OCF_OK);
    assert_int_equal(the.n_probes, 2);
    assert_int_equal(the.n_acquires, 0);
    assert_string_equal(told, "");
}

/* Seen to be here once, and then not: no success. */
static void
ocf_start_settling_then_lost_is_acquired_again(void **)
{
    the.probes[0] = (struct answer){OCF_PROPAGATING, -ERR_CONFLICT, "PENDING"};
    the.probes[1] = (struct answer){OCF_ELSEWHERE, -ERR_NOT_FOUND, "another value"};
    assert_int_equal(run(&agent, "start", FEW_PROBES), PCMK_OCF_UNKNOWN_ERROR);
    assert_int_equal(the.n_acquires, 1);
    assert_string_equal(told, "ocf-exit-reason:clients not served by this node, timed out: another "
                              "value; if slow, raise the start timeout\n");
}

static void
ocf_start_settling_then_denied_fails_at_once(void **)
{
    the.probes[0] = (struct answer){OCF_PROPAGATING, -ERR_CONFLICT, "PENDING"};
    the.probes[1] = (struct answer){OCF_UNKNOWN, -ERR_DENIED, "not any more"};
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_INSUFFICIENT_PRIV);
    assert_int_equal(the.n_probes, 2);
    assert_null(strstr(told, "WARNING"));
}

static void
ocf_start_settling_ended_by_a_signal_fails(void **)
{
    the.terminate = true;
    the.probes[0] = (struct answer){OCF_PROPAGATING, -ERR_CONFLICT, "PENDING"};
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_UNKNOWN_ERROR);
    assert_int_equal(the.n_probes, 1);
    assert_null(strstr(told, "WARNING"));
    assert_non_null(strstr(told, "ocf-exit-reason:"));
}

/*
 * A read that lagged showed that it was here, so there was nothing to write: the next look is acted
 * on at once. After a write, looks that lag are not.
 */
static void
ocf_start_that_wrote_nothing_writes_as_soon_as_it_sees_why(void **)
{
    the.probes[0] = (struct answer){OCF_DEGRADED, -ERR_NOT_FOUND, "not looked at yet"};
    the.probes[1] = (struct answer){OCF_ELSEWHERE, -ERR_NOT_FOUND, "it leads to another"};
    the.probes[2] = (struct answer){OCF_ACTIVE, 0, ""};
    the.nothing_to_write = true;
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 2);
    the.nothing_to_write = false;
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 1);
    /* It does not ask without a pause for what does not come. */
    the.nothing_to_write = true;
    the.probes[2] = (struct answer){OCF_ELSEWHERE, -ERR_NOT_FOUND, "it leads to another"};
    assert_int_equal(run(&agent, "start", FEW_PROBES), PCMK_OCF_UNKNOWN_ERROR);
    assert_uint_in_range(the.n_acquires, 2, ANSWERS_MAX);
}

/* A write whose answers are all lost: not a storm, and it says why. */
static void
ocf_start_whose_writes_stay_open_pauses_and_tells_why(void **)
{
    the.probes[0] = (struct answer){OCF_ELSEWHERE, -ERR_NOT_FOUND, "it leads to another"};
    the.acquire = (struct answer){OCF_UNKNOWN, -ERR_UNCERTAIN, "the answer was lost"};
    assert_int_equal(run(&agent, "start", FEW_PROBES), PCMK_OCF_UNKNOWN_ERROR);
    assert_uint_in_range(the.n_acquires, 3, ANSWERS_MAX);
    assert_non_null(
        strstr(told, "ocf-exit-reason:clients not served by this node: the answer was lost"));
    /* So it is when the time ends during a read. */
    the.probes[1] = (struct answer){OCF_UNKNOWN, -ERR_DEADLINE, "no time left"};
    assert_int_equal(run(&agent, "start", ONE_PROBE), PCMK_OCF_UNKNOWN_ERROR);
    assert_non_null(
        strstr(told, "ocf-exit-reason:clients not served by this node: the answer was lost"));
    /* One that was looked for and not found is repeated at once. */
    the.acquire_next = (struct answer){OCF_UNKNOWN, 0, "accepted"};
    the.probes[1] = the.probes[0];
    the.probes[2] = (struct answer){OCF_ACTIVE, 0, ""};
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 2);
}

/* What is shown to be here may be what it was before: it is so once a write was accepted. */
static void
ocf_start_anew_is_over_when_its_write_is_accepted(void **)
{
    the.again = the.moves_in = true;
    the.local = OCF_INACTIVE;
    the.probes[0] = (struct answer){OCF_INACTIVE, -ERR_NOT_FOUND, "not on this node"};
    the.probes[1] = (struct answer){OCF_ACTIVE, 0, ""};
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 1);
    assert_int_equal(the.n_rewrites, 1);

    the.local = OCF_INACTIVE;
    the.acquire = (struct answer){OCF_UNKNOWN, -ERR_UNCERTAIN, "the answer was lost"};
    the.acquire_next = (struct answer){OCF_UNKNOWN, 0, "accepted"};
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 2);
    assert_int_equal(the.n_rewrites, 2);
    assert_null(strstr(told, "WARNING"));
}

/* All is in place, and the re-write never has an answer: a read that is new enough settles it. */
static void
ocf_start_whose_rewrites_have_no_answer_believes_a_new_read(void **)
{
    the.again = the.moves_in = true;
    the.local = OCF_INACTIVE;
    the.probes[0] = (struct answer){OCF_INACTIVE, -ERR_NOT_FOUND, "not on this node"};
    the.probes[1] = (struct answer){OCF_ACTIVE, 0, ""};
    the.acquire = (struct answer){OCF_UNKNOWN, -ERR_UNCERTAIN, "the answer was lost"};
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_OK);
    assert_true(the.n_acquires > 1);
    assert_non_null(strstr(told, "WARNING: active according to AWS; writing it again failed"));
    assert_non_null(strstr(told, "the answer was lost"));
}

/* Exit code 6 bans the resource from all nodes: one read that lags must not do that. */
static void
ocf_start_confirms_what_aws_does_not_show(void **)
{
    the.may_be_stale = true;
    the.probes[0] = (struct answer){OCF_INACTIVE, -ERR_NOT_FOUND, "nowhere"};
    the.acquire = (struct answer){.code = -ERR_PARAM, .text = "no route"};
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_NOT_CONFIGURED);
    assert_int_equal(the.n_acquires, 4);
    assert_non_null(strstr(told, "ocf-exit-reason:clients not served by this node: no route"));
    /* Without the time for it the fault is not certain. */
    assert_int_equal(run(&agent, "start", ONE_PROBE), PCMK_OCF_UNKNOWN_ERROR);
    assert_non_null(strstr(told, "no route"));
    the.acquire_next = (struct answer){OCF_UNKNOWN, 0, "accepted"};
    the.probes[2] = (struct answer){OCF_ACTIVE, 0, ""};
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 2);
}

/* A write that was refused is no write: what a later look shows is acted on at once. */
static void
ocf_start_anew_that_may_not_write_believes_what_it_sees(void **)
{
    the.again = the.moves_in = true;
    the.local = OCF_INACTIVE;
    the.probes[0] = (struct answer){OCF_INACTIVE, -ERR_NOT_FOUND, "not on this node"};
    the.probes[1] = (struct answer){OCF_ACTIVE, 0, ""};
    the.acquire = (struct answer){OCF_UNKNOWN, -ERR_THROTTLED, "slow down"};
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 1);

    the.local = OCF_INACTIVE;
    the.probes[1] = (struct answer){OCF_ELSEWHERE, -ERR_NOT_FOUND, "it leads to another"};
    the.probes[2] = (struct answer){OCF_ACTIVE, 0, ""};
    the.acquire_next = (struct answer){OCF_UNKNOWN, 0, "accepted"};
    assert_int_equal(run(&agent, "start", FEW_PROBES), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 2);
    assert_int_equal(the.n_rewrites, 1);
}

/* Whoever listens on the way reads the session token. */
static void
ocf_validate_warns_of_an_endpoint_without_tls(void **)
{
    assert_int_equal(setenv("OCF_RESKEY_endpoint_url", "http://ec2.example", 1), 0);
    assert_int_equal(run(&agent, "validate-all", "30000"), PCMK_OCF_OK);
    assert_non_null(strstr(told, "WARNING: endpoint_url=\"http://ec2.example\": "));
    assert_null(strstr(told, "ocf-exit-reason:"));
    assert_int_equal(setenv("OCF_RESKEY_endpoint_url", "https://ec2.example", 1), 0);
    assert_int_equal(setenv("AWS_ENDPOINT_URL", "http://ec2.example", 1), 0);
    assert_int_equal(run(&agent, "validate-all", "30000"), PCMK_OCF_OK);
    assert_string_equal(told, "");
    (void)unsetenv("OCF_RESKEY_endpoint_url");
    assert_int_equal(run(&agent, "validate-all", "30000"), PCMK_OCF_OK);
    assert_non_null(strstr(told, "WARNING: AWS_ENDPOINT_URL=\"http://ec2.example\": "));
}

static void
ocf_start_unknown_at_the_deadline_fails(void **)
{
    the.probes[0] = (struct answer){OCF_UNKNOWN, -ERR_CONNECT, "nobody there"};
    assert_int_equal(run(&agent, "start", ONE_PROBE), PCMK_OCF_UNKNOWN_ERROR);
    assert_int_equal(the.n_acquires, 0);
    assert_non_null(strstr(told, "ocf-exit-reason:clients not served by this node: nobody there"));
}

/* The answer to a write was lost: it is looked for before the write is repeated. */
static void
ocf_start_uncertain_looks_before_it_writes_again(void **)
{
    the.probes[0] = (struct answer){OCF_INACTIVE, -ERR_NOT_FOUND, "nowhere"};
    the.probes[1] = (struct answer){OCF_ACTIVE, 0, ""};
    the.acquire = (struct answer){.code = -ERR_UNCERTAIN, .text = "lost"};
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 1);
    assert_int_equal(the.n_probes, 2);
    the.acquire = (struct answer){.code = -ERR_DENIED, .text = "not you"};
    assert_int_equal(run(&agent, "start", "180000"), PCMK_OCF_INSUFFICIENT_PRIV);
    assert_int_equal(the.n_acquires, 1);
}

/* A call that was not made any more, for want of time, says less than the one before it. */
static void
ocf_start_without_time_for_another_look_tells_what_it_saw(void **)
{
    the.probes[0] = (struct answer){OCF_UNKNOWN, -ERR_CONNECT, "cannot connect"};
    the.probes[1] = (struct answer){OCF_UNKNOWN, -ERR_DEADLINE, "no turn in time"};
    assert_int_equal(run(&agent, "start", FEW_PROBES), PCMK_OCF_UNKNOWN_ERROR);
    assert_true(the.n_probes > 1);
    assert_non_null(strstr(told, "cannot connect"));
    assert_null(strstr(told, "no turn in time"));
}

/* --- monitor --------------------------------------------------------------------------------- */

static void
ocf_monitor_settling_is_here(void **)
{
    the.probes[0] = (struct answer){OCF_PROPAGATING, -ERR_CONFLICT, "PENDING"};
    the.local = OCF_ACTIVE;
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_OK);
    assert_string_equal(told, "");
    assert_int_equal(run(&agent, "probe", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.n_probes, 1);
    assert_int_equal(the.n_acquires, 0);
}

/* Nothing was started here, so what AWS shows is another's, or a leftover. */
static void
ocf_monitor_absent_here_whatever_aws_says(void **)
{
    static const struct answer answers[] = {{OCF_PROPAGATING, -ERR_CONFLICT, "PENDING"},
                                            {OCF_DEGRADED, -ERR_NOT_FOUND, "in part"},
                                            {OCF_UNKNOWN, -ERR_CONNECT, "nobody there"},
                                            {OCF_ACTIVE, 0, ""}};

    the.local = OCF_INACTIVE;
    for (size_t i = 0; i < ARRAY_LEN(answers); i++) {
        the.probes[0] = answers[i];
        assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_NOT_RUNNING);
        assert_string_equal(told, "ocf-exit-reason:clients not served: inactive on this node; "
                                  "wait, Pacemaker restarts it\n");
    }
}

/* 7 would say that it was certainly lost. */
static void
ocf_monitor_ended_by_a_signal_before_a_loss_is_confirmed_fails(void **)
{
    the.terminate = true;
    the.local = OCF_ACTIVE;
    the.probes[0] = (struct answer){OCF_ELSEWHERE, -ERR_NOT_FOUND, "it leads to another"};
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_UNKNOWN_ERROR);
    assert_int_equal(the.n_probes, 1);
    assert_non_null(strstr(told, "ended by a signal before a loss was confirmed"));
}

/* A read may lag behind a write: whoever has no time for another has not seen a loss. */
static void
ocf_monitor_without_time_to_confirm_a_loss_cannot_tell(void **)
{
    static const enum ocf_state lost[] = {OCF_ELSEWHERE, OCF_INACTIVE};

    the.local = OCF_ACTIVE;
    for (size_t i = 0; i < ARRAY_LEN(lost); i++) {
        the.probes[0] = (struct answer){lost[i], -ERR_NOT_FOUND, "it leads to another"};
        assert_int_equal(run(&agent, "monitor", "2000"), PCMK_OCF_DEGRADED);
        assert_string_equal(
            told, "ocf-exit-reason:clients probably not served: no time to read again, raise the "
                  "monitor timeout: it leads to another\n");
        assert_int_equal(the.n_probes, 1);
        /* Time for one more look, and the loss is one; so it is with the timeout we advise. */
        assert_int_equal(run(&agent, "monitor", FEW_PROBES), PCMK_OCF_NOT_RUNNING);
        assert_int_equal(the.n_probes, 2);
    }
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_NOT_RUNNING);
    assert_int_equal(the.n_probes, 4);
    assert_int_equal(run(&agent, "probe", "2000"), PCMK_OCF_OK);
}

/* It was confirmed once; that there is no time for another read does not make it unknown. */
static void
ocf_monitor_confirmed_loss_outlasts_a_read_that_is_cut_short(void **)
{
    the.local = OCF_ACTIVE;
    the.probes[0] = the.probes[1] = (struct answer){OCF_ELSEWHERE, -ERR_NOT_FOUND, "led away"};
    the.probes[2] = (struct answer){OCF_UNKNOWN, -ERR_DEADLINE, "no time"};
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_NOT_RUNNING);
    assert_string_equal(
        told, "ocf-exit-reason:clients not served: led away; wait, Pacemaker restarts it\n");
    assert_int_equal(setenv("OCF_RESKEY_CRM_meta_on_fail", "stop", 1), 0);
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_NOT_RUNNING);
    assert_string_equal(told, "ocf-exit-reason:clients not served: led away\n");
    assert_int_equal(unsetenv("OCF_RESKEY_CRM_meta_on_fail"), 0);
    the.probes[1] = the.probes[2];
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
}

/* A start reads what AWS has, so a silence before it is over: it may be of the week before. */
static void
ocf_monitor_counts_no_silence_from_before_a_start(void **)
{
    assert_int_equal(setenv("OCF_RESKEY_unknown_limit", "1s", 1), 0);
    the.local = OCF_ACTIVE;
    the.probes[0] = (struct answer){OCF_UNKNOWN, -ERR_CONNECT, "nobody there"};
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
    assert_int_equal(run(&agent, "stop", "30000"), PCMK_OCF_OK);
    skipped_ms += 1100;
    the.probes[0] = (struct answer){OCF_ACTIVE, 0, ""};
    assert_int_equal(run(&agent, "start", "30000"), PCMK_OCF_OK);
    the.probes[0] = (struct answer){OCF_UNKNOWN, -ERR_CONNECT, "nobody there"};
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
    skipped_ms += 1100;
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_UNKNOWN_ERROR);
    assert_non_null(strstr(
        told, "ocf-exit-reason:unknown if clients served, past unknown_limit: nobody there"));
}

/* The cluster keeps it stopped there: what would be "active" or "failed" would have it recovered.
 */
static void
ocf_monitor_of_role_stopped_that_cannot_tell_is_not_running(void **)
{
    static const char *const policies[] = {"degraded", "ok", "fail"};

    the.probes[0] = (struct answer){OCF_UNKNOWN, -ERR_SYSTEM, "cannot look"};
    assert_int_equal(setenv("OCF_RESKEY_CRM_meta_role", "Stopped", 1), 0);
    for (size_t i = 0; i < ARRAY_LEN(policies); i++) {
        assert_int_equal(setenv("OCF_RESKEY_on_unknown", policies[i], 1), 0);
        assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_NOT_RUNNING);
        assert_string_equal(told, "ocf-exit-reason:unknown if clients served: cannot look\n");
    }
}

/* What a start had to leave is finished by the monitor of a resource that runs, and by no other. */
static void
ocf_monitor_finishes_what_a_start_left(void **)
{
    static const struct {
        const char *name;
        const char *action;
        const char *variable; /* set to value */
        const char *value;
        enum ocf_state found;
        enum ocf_state verdict; /* of finish */
        unsigned n_finishes;
        int code;
    } cases[] = {
        {"all is here", "monitor", nullptr, nullptr, OCF_ACTIVE, OCF_ACTIVE, 1, PCMK_OCF_OK},
        {"some was left", "monitor", nullptr, nullptr, OCF_DEGRADED, OCF_ACTIVE, 1, PCMK_OCF_OK},
        {"some is left still", "monitor", nullptr, nullptr, OCF_DEGRADED, OCF_DEGRADED, 1,
         PCMK_OCF_DEGRADED},
        {"found by finish", "monitor", nullptr, nullptr, OCF_ACTIVE, OCF_DEGRADED, 1,
         PCMK_OCF_DEGRADED},
        {"AWS silent", "monitor", nullptr, nullptr, OCF_UNKNOWN, OCF_UNKNOWN, 1, PCMK_OCF_DEGRADED},
        {"role Stopped", "monitor", "OCF_RESKEY_CRM_meta_role", "Stopped", OCF_DEGRADED, OCF_ACTIVE,
         0, PCMK_OCF_DEGRADED},
        {"probe", "probe", nullptr, nullptr, OCF_DEGRADED, OCF_FAILED, 0, PCMK_OCF_OK},
        {"start", "start", nullptr, nullptr, OCF_ACTIVE, OCF_FAILED, 0, PCMK_OCF_OK},
        {"reload", "reload-agent", nullptr, nullptr, OCF_ACTIVE, OCF_FAILED, 0, PCMK_OCF_OK},
        {"stop", "stop", nullptr, nullptr, OCF_ACTIVE, OCF_FAILED, 0, PCMK_OCF_OK},
    };

    the.local = OCF_ACTIVE;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        print_message("  %s\n", cases[i].name);
        the.probes[0] = (struct answer){cases[i].found, -ERR_NOT_FOUND, "found"};
        the.write_deferred = (struct answer){cases[i].verdict, -ERR_CONNECT, "left"};
        if (cases[i].variable != nullptr) {
            assert_int_equal(setenv(cases[i].variable, cases[i].value, 1), 0);
        }
        assert_int_equal(run(&finishes, cases[i].action, "30000"), cases[i].code);
        assert_int_equal(the.n_finishes, cases[i].n_finishes);
        assert_int_equal(the.n_acquires, 0);
        if (cases[i].n_finishes > 0) {
            assert_int_equal(the.found, cases[i].found);
            assert_null(strstr(told, "found"));
        }
        if (cases[i].variable != nullptr) {
            (void)unsetenv(cases[i].variable);
        }
    }
}

/* AWS may take so long not to answer the first read that no time is left for a second one. */
static void
ocf_reload_reports_the_error_of_its_first_read(void **)
{
    the.local = OCF_ACTIVE;
    the.probes[0] = (struct answer){OCF_UNKNOWN, -ERR_TIMEOUT, "no answer in time: host"};
    the.probes[1] = (struct answer){OCF_UNKNOWN, -ERR_DEADLINE, "deadline reached"};
    assert_int_equal(run(&agent, "reload-agent", ONE_PROBE), PCMK_OCF_OK);
    assert_string_equal(
        told,
        "ocf-exit-reason:unknown if clients served, not reloaded: no answer in time: host; check "
        "network and security group\n");
}

/* Pacemaker's timer also counts the loading and the exit, which take seconds under load. */
static void
ocf_monitor_leaves_an_overloaded_node_time_to_end_it(void **)
{
    the.local = OCF_ACTIVE;
    the.probes[0] = (struct answer){OCF_UNKNOWN, -ERR_TIMEOUT, "no answer in time: host"};
    assert_int_equal(run(&agent, "monitor", "30000"), PCMK_OCF_DEGRADED);
    assert_uint_in_range(the.probe_left_ms, 15000, 25000);
    assert_int_equal(run(&agent, "probe", "20000"), PCMK_OCF_OK);
    assert_uint_in_range(the.probe_left_ms, 10000, 15000);
    assert_int_equal(run(&agent, "monitor", "10000"), PCMK_OCF_DEGRADED);
    assert_uint_in_range(the.probe_left_ms, 5001, 9500);
}

static void
note_time_left(struct ocf_ctx *ctx)
{
    the.preflight_left_ms = deadline_left_ms(ctx->deadline);
}

/* crm_resource may kill an agent that prints in the last second of its timeout. */
static void
ocf_validation_ends_before_the_last_second(void **)
{
    struct ocf_agent timed = agent;

    timed.preflight = note_time_left;
    assert_int_equal(setenv("OCF_CHECK_LEVEL", "10", 1), 0);
    assert_int_equal(run(&timed, "validate-all", "11000"), PCMK_OCF_OK);
    assert_uint_in_range(the.preflight_left_ms, 5501, 9500);
    assert_int_equal(run(&timed, "validate-all", "20000"), PCMK_OCF_OK);
    assert_uint_in_range(the.preflight_left_ms, 10001, 18500);
}

/* Pacemaker recovers nothing while a reload runs. */
static void
ocf_reload_does_not_wait_long_for_a_silent_aws(void **)
{
    the.local = OCF_ACTIVE;
    the.probes[0] = (struct answer){OCF_UNKNOWN, -ERR_RESOLVE, "cannot resolve host"};
    the.probes[1] = (struct answer){OCF_ACTIVE, 0, "active"};
    assert_int_equal(run(&agent, "reload-agent", "60000"), PCMK_OCF_OK);
    assert_true(the.probe_left_ms > 0 && the.probe_left_ms <= 15000);

    the.n_probes = 0;
    the.probes[0] = the.probes[1];
    assert_int_equal(run(&agent, "reload-agent", "60000"), PCMK_OCF_OK);
    assert_true(the.probe_left_ms > 15000);
}

/* A part that is wrong still is repaired when the user wants that. */
static void
ocf_monitor_repairs_what_finish_does_not(void **)
{
    the.local = OCF_ACTIVE;
    the.probes[0] = (struct answer){OCF_DEGRADED, -ERR_NOT_FOUND, "found"};
    the.probes[1] = (struct answer){OCF_ACTIVE, 0, ""};
    assert_int_equal(setenv("OCF_RESKEY_on_drift", "repair", 1), 0);
    the.write_deferred = (struct answer){OCF_DEGRADED, -ERR_NOT_FOUND, "changed by others"};
    assert_int_equal(run(&finishes, "monitor", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 1);
    the.write_deferred = (struct answer){OCF_ACTIVE, 0, ""};
    assert_int_equal(run(&finishes, "monitor", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.n_finishes, 1);
    assert_int_equal(the.n_acquires, 0);
}

/* Where the cluster keeps it stopped, and in a probe, what leads here in part is not taken. */
static void
ocf_monitor_repairs_nothing_where_it_is_kept_stopped(void **)
{
    the.local = OCF_ACTIVE;
    the.probes[0] = (struct answer){OCF_DEGRADED, -ERR_NOT_FOUND, "in part"};
    assert_int_equal(setenv("OCF_RESKEY_on_drift", "repair", 1), 0);
    assert_int_equal(setenv("OCF_RESKEY_CRM_meta_role", "Stopped", 1), 0);
    assert_int_equal(run(&keeps_all, "monitor", "30000"), PCMK_OCF_DEGRADED);
    assert_int_equal(the.n_acquires, 0);
    assert_string_equal(told, "ocf-exit-reason:unknown if clients served: in part\n");
    assert_int_equal(unsetenv("OCF_RESKEY_CRM_meta_role"), 0);
    assert_int_equal(run(&keeps_all, "probe", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 0);
}

static void
ocf_monitor_repairs_nothing_while_the_cluster_does_not_answer(void **)
{
    static const char *const scripts[] = {"exit 124", "echo no XML", "kill -9 $$"};

    the.local = OCF_ACTIVE;
    the.probes[0] = (struct answer){OCF_DEGRADED, -ERR_NOT_FOUND, "in part"};
    assert_int_equal(setenv("OCF_RESKEY_on_drift", "repair", 1), 0);
    for (size_t i = 0; i < ARRAY_LEN(scripts); i++) {
        fake_program("crm_mon", scripts[i]);
        assert_int_equal(run(&keeps_all, "monitor", "30000"), PCMK_OCF_DEGRADED);
        assert_int_equal(the.n_acquires, 0);
    }
}

/* A read that lags behind the repair is no loss, and an answer that was lost no failure of it. */
static void
ocf_monitor_looks_again_after_a_repair(void **)
{
    the.local = OCF_ACTIVE;
    assert_int_equal(setenv("OCF_RESKEY_on_drift", "repair", 1), 0);
    the.probes[0] = (struct answer){OCF_DEGRADED, -ERR_NOT_FOUND, "found"};
    the.probes[1] = (struct answer){OCF_ELSEWHERE, -ERR_NOT_FOUND, "stale"};
    the.probes[2] = (struct answer){OCF_ACTIVE, 0, ""};
    assert_int_equal(run(&keeps_all, "monitor", "30000"), PCMK_OCF_OK);
    assert_int_equal(the.n_acquires, 1);
    the.probes[1] = (struct answer){OCF_ACTIVE, 0, ""};
    the.acquire = (struct answer){OCF_UNKNOWN, -ERR_UNCERTAIN, "answer lost"};
    assert_int_equal(run(&keeps_all, "monitor", "30000"), PCMK_OCF_OK);
    the.acquire = (struct answer){OCF_UNKNOWN, -ERR_DENIED, "denied"};
    assert_int_equal(run(&keeps_all, "monitor", "30000"), PCMK_OCF_DEGRADED);
}

static void
ocf_monitor_keeps_the_advice_of_a_failed_repair_and_of_a_possible_loss(void **state)
{
    const struct fake *f = *state;
    char path[PATH_MAX];
    char logged[4096] = "";
    FILE *file = nullptr;

    the.local = OCF_ACTIVE;
    the.advice = "mend it";
    the.probes[0] = (struct answer){OCF_INACTIVE, -ERR_NOT_FOUND, "gone"};
    assert_int_equal(run(&keeps_all, "monitor", "2000"), PCMK_OCF_DEGRADED);
    assert_non_null(strstr(told, "timeout: gone; mend it\n"));

    (void)snprintf(path, sizeof(path), "%s/log", f->dir);
    file = fopen(path, "w+e");
    assert_non_null(file);
    assert_int_equal(setenv("PCMK_logfile", path, 1), 0);
    assert_int_equal(setenv("OCF_RESKEY_on_drift", "repair", 1), 0);
    the.probes[0] = (struct answer){OCF_DEGRADED, -ERR_NOT_FOUND, "in part"};
    the.acquire = (struct answer){.code = -ERR_CONFLICT, .text = "refused"};
    assert_int_equal(run(&keeps_all, "monitor", "30000"), PCMK_OCF_DEGRADED);
    (void)!fread(logged, 1, sizeof(logged) - 1, file);
    (void)fclose(file);
    (void)unlink(path);
    assert_non_null(strstr(logged, "repair failed: refused; mend it"));
}

/* --- what the user sees, and the set-up ------------------------------------------------------- */

static void
ocf_warn_is_one_line_with_advice(void **state)
{
    struct fake *f = *state;
    struct fake_instance_stderr caught;
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    (void)err_set(&e, ERR_DENIED, "DisassociateAddress: UnauthorizedOperation: m");
    (void)snprintf(e.action, sizeof(e.action), "ec2:DisassociateAddress");
    fake_instance_stderr_begin(&caught);
    ocf_warn(&ctx, "left as it is", &e);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    assert_string_equal(told, "WARNING: left as it is: IAM denies ec2:DisassociateAddress; allow "
                              "it in the IAM policy\n");
    memset(e.text, 'x', sizeof(e.text) - 1);
    e.code = -ERR_CONNECT;
    fake_instance_stderr_begin(&caught);
    ocf_warn(&ctx, "left as it is", &e);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    assert_int_equal(strlen(told), strlen("WARNING: left as it is: ") + sizeof(e.text) - 1 +
                                       strlen("; check network and security group\n"));
    assert_non_null(strstr(told, "; check network and security group\n"));
    e.code = -ERR_PARAM; /* ends with a command: not cut */
    fake_instance_stderr_begin(&caught);
    ocf_warn(&ctx, "left as it is", &e);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    assert_int_equal(strlen(told), strlen("WARNING: left as it is: \n") + sizeof(e.text) - 1);
}

/* The node's metadata and AWS are asked by one transport, and the region only when it is needed. */
static void
ocf_aws_asks_for_the_region_once(void **state)
{
    struct fake *f = *state;
    struct aws_session *session = nullptr;
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    ctx.client.session = (struct aws_session){};
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES("/latest/meta-data/placement/region", ""),
                IMDS_GIVES("/latest/meta-data/placement/region", "eu-west-1"));
    assert_int_equal(ocf_aws(&ctx, &session, &e), -ERR_MALFORMED);
    assert_null(session);
    assert_int_equal(ocf_aws(&ctx, &session, &e), 0);
    assert_string_equal(session->region, "eu-west-1");
    assert_ptr_equal(session, &ctx.client.session);
    assert_int_equal(session->attempt_ms, 5000);
    assert_ptr_equal(session->cache, &ctx.cache);
    assert_int_equal(ocf_aws(&ctx, &session, &e), 0);
    assert_int_equal(f->n_requests, 3);
}

static void
ocf_aws_with_a_region_asks_nothing(void **state)
{
    static const struct aws_params params = {
        .client = {.region = "us-gov-west-1", .metadata_url = FAKE_IMDS}};
    struct fake *f = *state;
    struct aws_session *session = nullptr;
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    ctx.client.session = (struct aws_session){};
    fake_instance_set_params(&ctx, &params);
    assert_int_equal(ocf_aws(&ctx, &session, &e), 0);
    assert_string_equal(session->region, "us-gov-west-1");
    assert_int_equal(f->n_requests, 0);
}

#define ROLE_OF(name) "arn:aws:iam::123456789012:role/" name

/* An answer of STS with keys that no time ends. */
#define STS_GIVES(role, key_id)                                                                    \
    {.url = "https://sts.ap-northeast-1.",                                                         \
     .body = "role%2F" role,                                                                       \
     .status = 200,                                                                                \
     .answer = "<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>" key_id           \
               "</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t"                 \
               "</SessionToken><Expiration>2036-11-21T12:00:00Z</Expiration></Credentials>"        \
               "</AssumeRoleResult></AssumeRoleResponse>"}

/* Make a call in each region, and say with which key it was signed. */
static void
assert_signed_in(struct ocf_ctx *ctx, struct fake *f, const char *region, const char *key_id)
{
    static const struct aws_service ec2 = {.prefix = "ec2", .env_name = "EC2", .version = "1"};
    OCF_AWS_CALL struct aws_call c;
    struct aws_session *session = nullptr;
    struct err e = {};
    char host[96];
    char scope[128];

    assert_int_equal(ocf_aws_in(ctx, region, &session, &e), 0);
    assert_string_equal(session->region, region);
    assert_int_equal(session->attempt_ms, 5000);
    aws_call_init(&c, &ec2, "Anything");
    c.session = session;
    assert_int_equal(aws_call_all(&ctx->client.session, &c, 1, ctx->deadline), 0);
    (void)snprintf(host, sizeof(host), "https://ec2.%s.", region);
    (void)snprintf(scope, sizeof(scope), "Credential=%s/20261121/%s/", key_id, region);
    assert_non_null(strstr(f->requests[f->n_requests - 1].url, host));
    assert_non_null(strstr(fake_header(&f->requests[f->n_requests - 1], "Authorization"), scope));
}

/* Two regions with one role share its keys, without a cache too. */
static void
ocf_aws_in_gives_each_region_its_role_and_asks_the_own_sts(void **state)
{
    static const struct aws_params params = {
        .client = {.region = "ap-northeast-1",
                   .metadata_url = FAKE_IMDS,
                   .role_arn = {.items = {{"ap-northeast-1", ROLE_OF("own")},
                                          {"ap-northeast-2", ROLE_OF("asia")},
                                          {"ap-northeast-3", ROLE_OF("asia")},
                                          {"", ROLE_OF("rest")}},
                                .n = 4},
                   .api_timeout_ms = 5000}};
    struct fake *f = *state;
    FAKE_INSTANCE ctx;

    assert_int_equal(setenv("AWS_ACCESS_KEY_ID", "AKIDENV", 1), 0);
    assert_int_equal(setenv("AWS_SECRET_ACCESS_KEY", FAKE_SECRET, 1), 0);
    fake_instance_init(f, &ctx, nullptr);
    ctx.client.session = (struct aws_session){};
    ctx.cache.dir_fd = -1;
    fake_instance_set_params(&ctx, &params);
    FAKE_SCRIPT(f, STS_GIVES("own&", "ASIAOWN"), STS_GIVES("asia&", "ASIAASIA"),
                STS_GIVES("rest&", "ASIAREST"),
                {.url = "https://ec2.", .status = 200, .answer = "<R/>", .times = 6});
    assert_signed_in(&ctx, f, "ap-northeast-1", "ASIAOWN");
    assert_signed_in(&ctx, f, "ap-northeast-3", "ASIAASIA");
    assert_signed_in(&ctx, f, "eu-west-1", "ASIAREST");
    assert_signed_in(&ctx, f, "ap-northeast-2", "ASIAASIA");
    assert_signed_in(&ctx, f, "us-east-1", "ASIAREST");
    assert_signed_in(&ctx, f, "ap-northeast-3", "ASIAASIA");
}

/* A region that no pair names has no role, and the keys that are assumed from. */
static void
ocf_aws_in_without_a_role_uses_the_keys_themselves(void **state)
{
    static const struct aws_params params = {
        .client = {.region = "ap-northeast-1",
                   .metadata_url = FAKE_IMDS,
                   .role_arn = {.items = {{"ap-northeast-3", ROLE_OF("asia")}}, .n = 1},
                   .api_timeout_ms = 5000}};
    struct fake *f = *state;
    struct aws_session *own = nullptr;
    struct aws_session *again = nullptr;
    struct err e = {};
    FAKE_INSTANCE ctx;

    assert_int_equal(setenv("AWS_ACCESS_KEY_ID", "AKIDENV", 1), 0);
    assert_int_equal(setenv("AWS_SECRET_ACCESS_KEY", FAKE_SECRET, 1), 0);
    fake_instance_init(f, &ctx, nullptr);
    ctx.client.session = (struct aws_session){};
    fake_instance_set_params(&ctx, &params);
    FAKE_SCRIPT(f, STS_GIVES("asia&", "ASIAASIA"),
                {.url = "https://ec2.", .status = 200, .answer = "<R/>", .times = 3});
    assert_signed_in(&ctx, f, "ap-northeast-3", "ASIAASIA");
    assert_signed_in(&ctx, f, "eu-west-1", "AKIDENV");
    assert_signed_in(&ctx, f, "ap-northeast-1", "AKIDENV");
    assert_int_equal(ocf_aws(&ctx, &own, &e), 0);
    assert_int_equal(ocf_aws_in(&ctx, "ap-northeast-1", &again, &e), 0);
    assert_ptr_equal(own, again);
}

/* Without the own region there is no STS to ask. */
static void
ocf_aws_in_needs_the_own_region(void **state)
{
    struct fake *f = *state;
    struct aws_session *session = nullptr;
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    ctx.client.session = (struct aws_session){};
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES("/latest/meta-data/placement/region", ""));
    assert_int_equal(ocf_aws_in(&ctx, "eu-west-1", &session, &e), -ERR_MALFORMED);
    assert_null(ctx.client.remotes);
}

static void
ocf_node_url_of_parameter_environment_and_default(void **state)
{
    static const struct {
        const char *parameter;
        const char *variable;
        const char *url;
    } cases[] = {
        {"http://192.0.2.1", "http://192.0.2.2", "http://192.0.2.1"},
        {nullptr, "http://192.0.2.2", "http://192.0.2.2"},
        {nullptr, "", IMDS_DEFAULT_URL},
        {nullptr, nullptr, IMDS_DEFAULT_URL},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct aws_params params = {.client.metadata_url = cases[i].parameter};
        struct ec2_instance *node = nullptr;
        struct err e = {};
        FAKE_INSTANCE ctx;

        fake_instance_init(f, &ctx, nullptr);
        fake_instance_set_params(&ctx, &params);
        (void)unsetenv("AWS_EC2_METADATA_SERVICE_ENDPOINT");
        if (cases[i].variable != nullptr) {
            (void)setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", cases[i].variable, 1);
        }
        assert_int_equal(ocf_ec2_instance(&ctx, &node, &e), 0);
        assert_string_equal(node->imds.base_url, cases[i].url);
        assert_ptr_equal(node->imds.transport, &ctx.client.transport);
        assert_ptr_equal(ctx.client.transport.arg, f); /* libcurl was not needed */
        /* It is set up once: the session token stays. */
        assert_int_equal(buf_adds(&node->imds.token, "token"), 0);
        assert_int_equal(ocf_ec2_instance(&ctx, &node, &e), 0);
        assert_string_equal(buf_str(&node->imds.token), "token");
    }
    (void)unsetenv("AWS_EC2_METADATA_SERVICE_ENDPOINT");
}

/* --- what the process keeps to itself --------------------------------------------------------- */

/* Neither a core, also by a program that takes cores, nor libcurl's key log is written. */
static void
ocf_main_leaves_no_copy_of_its_memory(void **)
{
    struct rlimit core = {1, 1};

    assert_int_equal(setenv("SSLKEYLOGFILE", "/nonexistent/keys", 1), 0);
    assert_int_equal(prctl(PR_SET_DUMPABLE, 1, 0, 0, 0), 0);
    assert_int_equal(run(&agent, "stop", FEW_PROBES), PCMK_OCF_OK);
    assert_int_equal(prctl(PR_GET_DUMPABLE, 0, 0, 0, 0), 0);
    assert_int_equal(getrlimit(RLIMIT_CORE, &core), 0);
    assert_int_equal(core.rlim_max, 0);
    assert_null(getenv("SSLKEYLOGFILE"));
}

static void
ocf_finding_is_one_line_without_commands(void **)
{
    struct ocf_ctx ctx = {.agent = &agent};
    struct fake_instance_stderr caught;

    fake_instance_stderr_begin(&caught);
    OCF_PASSED(&ctx, "zone-given", "zone", "a\nocf-exit-reason:b\x1b[2J\xc2\x9b\xff");
    fake_instance_stderr_end(&caught, told, sizeof(told));
    assert_string_equal(told, "ok: hosted zone a ocf-exit-reason:b [2J ?\n");
}

static void
ocf_finding_of_names_an_action_once(void **)
{
    struct ocf_ctx ctx = {.agent = &agent};
    struct fake_instance_stderr caught;
    struct err e = {};

    (void)err_set(&e, ERR_TOO_BIG, "DescribeAddresses: more than 200 pages");
    fake_instance_stderr_begin(&caught);
    ocf_finding_of(&ctx, "ec2:DescribeAddresses", &e);
    ocf_finding_of(&ctx, "source/dest check", &e);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    assert_string_equal(told, "ERROR: ec2:DescribeAddresses: more than 200 pages\n"
                              "ERROR: source/dest check: DescribeAddresses: more than 200 pages\n");
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        TEST(ocf_stop_releases_then_lets_go),
        TEST(ocf_stop_without_memory_after_the_release_succeeds),
        TEST(ocf_monitor_keeps_the_advice_of_a_failed_repair_and_of_a_possible_loss),
        TEST(ocf_stop_that_cannot_let_go_is_a_success_with_a_warning),
        TEST(ocf_stop_ended_by_a_signal_fails),
        TEST(ocf_stop_that_cannot_release_fails_and_lets_nothing_go),
        TEST(ocf_stop_with_a_wrong_parameter_releases_all_the_same),
        TEST(ocf_start_uses_the_default_of_what_only_tunes),
        TEST(ocf_start_of_a_planned_move_does_not_wait_for_aws),
        TEST(ocf_monitor_goes_on_with_the_old_parameters),
        TEST(ocf_monitor_with_old_parameters_claims_no_more_than_it_knows),
        TEST(ocf_reason_of_an_agent_without_clients_says_so),
        TEST(ocf_monitor_with_a_wrong_parameter_still_sees_a_failure),
        TEST(ocf_stop_with_a_wrong_parameter_releases_what_was_started),
        TEST(ocf_monitor_without_old_parameters_keeps_the_resource),
        TEST(ocf_monitor_of_a_doubtful_address_warns_and_sees_a_failure),
        TEST(ocf_monitor_says_a_lasting_fault_once),
        TEST(ocf_monitor_after_a_start_says_the_fault_again),
        TEST(ocf_monitor_out_of_turn_says_the_fault_again),
        TEST(ocf_monitor_withdraws_a_fault_again_if_pacemaker_has_failed),
        TEST(ocf_monitor_keeps_the_fault_of_another_monitor),
        TEST(ocf_stop_after_a_fault_runs_no_cibadmin),
        TEST(ocf_monitor_repeats_its_fault_unchanged_and_withdraws_it_without_cibadmin),
        TEST(ocf_start_settling_at_the_deadline_is_a_success_with_a_warning),
        TEST(ocf_start_settling_then_here_has_no_warning),
        TEST(ocf_start_settling_then_lost_is_acquired_again),
        TEST(ocf_start_settling_then_denied_fails_at_once),
        TEST(ocf_start_whose_writes_stay_open_pauses_and_tells_why),
        TEST(ocf_start_anew_is_over_when_its_write_is_accepted),
        TEST(ocf_start_anew_that_may_not_write_believes_what_it_sees),
        TEST(ocf_start_whose_rewrites_have_no_answer_believes_a_new_read),
        TEST(ocf_start_confirms_what_aws_does_not_show),
        TEST(ocf_start_settling_ended_by_a_signal_fails),
        TEST(ocf_start_that_wrote_nothing_writes_as_soon_as_it_sees_why),
        TEST(ocf_validate_warns_of_an_endpoint_without_tls),
        TEST(ocf_start_unknown_at_the_deadline_fails),
        TEST(ocf_start_uncertain_looks_before_it_writes_again),
        TEST(ocf_start_without_time_for_another_look_tells_what_it_saw),
        TEST(ocf_monitor_settling_is_here),
        TEST(ocf_monitor_absent_here_whatever_aws_says),
        TEST(ocf_monitor_ended_by_a_signal_before_a_loss_is_confirmed_fails),
        TEST(ocf_monitor_without_time_to_confirm_a_loss_cannot_tell),
        TEST(ocf_monitor_confirmed_loss_outlasts_a_read_that_is_cut_short),
        TEST(ocf_monitor_counts_no_silence_from_before_a_start),
        TEST(ocf_monitor_of_role_stopped_that_cannot_tell_is_not_running),
        TEST(ocf_monitor_finishes_what_a_start_left),
        TEST(ocf_monitor_repairs_what_finish_does_not),
        TEST(ocf_reload_reports_the_error_of_its_first_read),
        TEST(ocf_monitor_leaves_an_overloaded_node_time_to_end_it),
        TEST(ocf_validation_ends_before_the_last_second),
        TEST(ocf_reload_does_not_wait_long_for_a_silent_aws),
        TEST(ocf_monitor_repairs_nothing_where_it_is_kept_stopped),
        TEST(ocf_monitor_repairs_nothing_while_the_cluster_does_not_answer),
        TEST(ocf_monitor_looks_again_after_a_repair),
        TEST(ocf_warn_is_one_line_with_advice),
        TEST(ocf_aws_asks_for_the_region_once),
        TEST(ocf_aws_with_a_region_asks_nothing),
        TEST(ocf_aws_in_gives_each_region_its_role_and_asks_the_own_sts),
        TEST(ocf_aws_in_without_a_role_uses_the_keys_themselves),
        TEST(ocf_aws_in_needs_the_own_region),
        TEST(ocf_node_url_of_parameter_environment_and_default),
        TEST(ocf_main_leaves_no_copy_of_its_memory),
        TEST(ocf_finding_is_one_line_without_commands),
        TEST(ocf_finding_of_names_an_action_once),
    };

    return cmocka_run_group_tests_name("agent", tests, fake_program_setup, fake_program_teardown);
}
