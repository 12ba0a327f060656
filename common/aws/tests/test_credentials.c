/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "aws/credentials.h"

#include <dirent.h>

#define IMDS  "http://192.0.2.254"
#define ROLES "/latest/meta-data/iam/security-credentials/"
constexpr int SOON_S = 299; /* within the five minutes in which new ones are asked for */

#define IN_AN_HOUR "2026-11-21T13:00:00Z"
#define IN_2_MIN   "2026-11-21T12:02:00Z"

#define JSON(key, expiration)                                                                      \
    "{\"Code\":\"Success\",\"LastUpdated\":\"x\",\"Type\":\"AWS-HMAC\",\"AccessKeyId\":\"" key     \
    "\",\"SecretAccessKey\":\"s-" key "\",\"Token\":\"t-" key "\",\"Expiration\":\"" expiration    \
    "\"}\n"
#define ASSUMED(action, key)                                                                       \
    "<" action "Response><" action "Result><Credentials><AccessKeyId>" key                         \
    "</AccessKeyId><SecretAccessKey>s-" key "</SecretAccessKey><SessionToken>t-" key               \
    "</SessionToken><Expiration>" IN_AN_HOUR "</Expiration></Credentials></" action                \
    "Result></" action "Response>"
#define STS_GIVES(key) .status = 200, .answer = ASSUMED("AssumeRole", key)
#define STS_DENIES                                                                                 \
    "<ErrorResponse><Error><Code>AccessDenied</Code><Message>no</Message></Error></ErrorResponse>"

#define GIVES_TOKEN      {.method = "PUT", .status = 200, .answer = "imds-token"}
#define GIVES_NAME(text) {.url = ROLES, .status = 200, .answer = (text)}
#define GIVES_ROLE       GIVES_NAME("node-role\n")
#define GIVES_KEYS(json) {.url = ROLES "node-role", .status = 200, .answer = (json)}

#define ROLE_GIVES(key, expiration) GIVES_ROLE, GIVES_KEYS(JSON(key, expiration))

/* Keys in a profile. */
#define KEYS(id) "aws_access_key_id=" id "\naws_secret_access_key=s\n"

/* A chain with its own IMDS client; the keys of the fixture's session are never used. */
struct chain {
    struct fake *f;
    struct imds imds;
    struct credential_chain creds;
    char key[64]; /* what get_key() has found, or "" */
    struct err e; /* why it has found none */
};

static struct chain *
new_chain(struct fake *f)
{
    struct chain *c = NEW(struct chain, 1);

    c->f = f;
    f->session.credentials = nullptr;
    imds_init(&c->imds, &f->transport, &f->cache, IMDS);
    credentials_init(&c->creds, (struct credentials_options){}, &f->session, &c->imds);
    return c;
}

static void
free_chain(struct chain **c)
{
    credentials_done(&(*c)->creds);
    imds_done(&(*c)->imds);
    free(*c);
}

#define CHAIN OCF_CLEANUP(free_chain) struct chain

/* Use a profile of a credentials file with this text. */
static void
use_profile(struct chain *c, const char *profile, const char *text)
{
    char name[16];

    /* A file of its own: what the cache has of a file before is not used for it. */
    (void)snprintf(name, sizeof(name), "profile-%zu", c->f->n_paths);
    c->creds.options.profile = profile;
    c->creds.options.credentials_file = fake_file(c->f, name, text);
}

static void
use_environment(const char *key_id)
{
    fake_env("AWS_ACCESS_KEY_ID", key_id);
    fake_env("AWS_SECRET_ACCESS_KEY", "s");
}

/* Ask the chain for its key; an error must be whole. */
static int
get_key(struct chain *c, bool renew)
{
    static const struct aws_credentials untouched;
    const struct aws_credentials *found = &untouched;
    int rc = 0;

    c->e = (struct err){};
    rc = credentials_get(&c->creds, renew, fake_deadline(c->f, 20000), &found, &c->e);
    if (rc < 0) {
        assert_ptr_equal(found, &untouched);
        assert_int_equal(c->e.code, rc); /* a call without credentials must not look done */
        assert_true(c->e.text[0] != '\0');
        c->key[0] = '\0';
        return rc;
    }
    assert_ptr_not_equal(found, &untouched);
    assert_true(found->access_key_id.secret && found->secret_access_key.secret);
    (void)snprintf(c->key, sizeof(c->key), "%s", buf_str(&found->access_key_id));
    return 0;
}

static void
assert_key(struct chain *c, const char *expected)
{
    if (get_key(c, false) < 0) {
        fail_msg("%s", c->e.text);
    }
    assert_string_equal(c->key, expected);
}

static void
assert_renewed(struct chain *c, const char *expected)
{
    assert_int_equal(get_key(c, true), 0);
    assert_string_equal(c->key, expected);
}

static void
assert_refused(struct chain *c, int code, const char *text)
{
    char told[ERR_TEXT_MAX + ERR_ADVICE_MAX + 2];

    assert_int_equal(get_key(c, false), code);
    (void)snprintf(told, sizeof(told), "%s; %s", c->e.text, c->e.advice);
    print_message("  %s\n", told);
    assert_non_null(strstr(told, text));
}

/* --- instance role -------------------------------------------------------------------------- */

static void
credentials_instance_role_by_imds(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_AN_HOUR));
    assert_key(c, "ASIA1");
    assert_string_equal(buf_str(&c->creds.current.secret_access_key), "s-ASIA1");
    assert_string_equal(buf_str(&c->creds.current.session_token), "t-ASIA1");
    assert_int_equal(c->creds.current.expires_s, FAKE_WALL_S + 3600);
    assert_string_equal(c->creds.current.source, "instance role node-role");
    assert_string_equal(f->requests[2].url, IMDS ROLES "node-role");
    assert_true(f->requests[2].secret);
    assert_key(c, "ASIA1"); /* in hand */
    assert_int_equal(f->n_requests, 3);
}

#define ANSWERS(json) {GIVES_ROLE, GIVES_KEYS(json)}

static void
credentials_instance_role_failures_are_told(void **state)
{
    static const struct {
        const char *name;
        struct fake_rule rules[2];
        int code;
        const char *text;
    } cases[] = {
        {"no role", {{.status = 404}}, -ERR_NO_CREDENTIALS, "attach an instance profile"},
        {"empty name", {GIVES_NAME("\n")}, -ERR_NO_CREDENTIALS, "no IAM role"},
        {"role went away", {GIVES_ROLE, {.status = 404}}, -ERR_NO_CREDENTIALS, "no IAM role"},
        {"disabled", {{.status = 403}}, -ERR_IMDS_DISABLED, "is disabled"},
        {"not usable", ANSWERS("{\"Code\":\"AssumeRoleUnauthorizedAccess\"}"), -ERR_NO_CREDENTIALS,
         "metadata service has no credentials (AssumeRoleUnauthorizedAccess)"},
        {"name of no role", {GIVES_NAME("a b")}, -ERR_MALFORMED, "invalid role name"},
        {"no JSON", ANSWERS("<html/>"), -ERR_MALFORMED, "metadata service"},
        {"empty", {GIVES_ROLE, {.status = 200}}, -ERR_MALFORMED, "metadata service"},
        {"truncated", ANSWERS("{\"AccessKeyId\":\"A"), -ERR_MALFORMED, "metadata service"},
        {"no secret", ANSWERS("{\"AccessKeyId\":\"A\"}"), -ERR_MALFORMED,
         "without a valid key and secret"},
        {"empty key", ANSWERS("{\"AccessKeyId\":\"\",\"SecretAccessKey\":\"s\"}"), -ERR_MALFORMED,
         "without a valid key and secret"},
        {"line break", ANSWERS(JSON("A\\nB", IN_AN_HOUR)), -ERR_MALFORMED,
         "without a valid key and secret"},
        {"unreadable time", ANSWERS(JSON("A", "tomorrow")), -ERR_MALFORMED, "invalid Expiration"},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, GIVES_TOKEN);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        CHAIN *c = new_chain(f);

        print_message("%s\n", cases[i].name);
        fake_script(f, cases[i].rules, cases[i].rules[1].status > 0 ? 2 : 1);
        assert_refused(c, cases[i].code, cases[i].text);
    }
}

static void
credentials_instance_role_oversized_name_is_told(void **state)
{
    static const size_t lengths[] = {480, 500, 512, 513, 1000};
    struct fake *f = *state;

    FAKE_SCRIPT(f, GIVES_TOKEN);
    for (size_t i = 0; i < ARRAY_LEN(lengths); i++) {
        char name[1001] = "";
        CHAIN *c = new_chain(f);

        memset(name, 'r', lengths[i]);
        FAKE_SCRIPT(f, GIVES_NAME(name));
        assert_true(get_key(c, false) < 0);
    }
}

static void
credentials_instance_role_oversized_answer_is_told(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf answer = BUF_INIT(65536);
    CHAIN *c = new_chain(f);

    assert_int_equal(
        buf_adds(&answer, "{\"AccessKeyId\":\"A\",\"SecretAccessKey\":\"s\",\"Token\":\""), 0);
    for (int i = 0; i < AWS_SECRET_MAX; i++) {
        assert_int_equal(buf_adds(&answer, "t"), 0);
    }
    assert_int_equal(buf_adds(&answer, "\"}"), 0);
    FAKE_SCRIPT(f, GIVES_TOKEN, GIVES_ROLE, GIVES_KEYS(answer.data));
    assert_int_equal(get_key(c, false), -ERR_TOO_BIG);
}

/* --- environment ---------------------------------------------------------------------------- */

static void
credentials_environment_before_all_but_a_profile(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    use_environment("AKIAENV");
    fake_env("AWS_SESSION_TOKEN", "t");
    fake_env("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/v2");
    fake_env("AWS_ROLE_ARN", "arn:r");
    fake_env("AWS_WEB_IDENTITY_TOKEN_FILE", "/nothing");
    assert_key(c, "AKIAENV");
    assert_string_equal(buf_str(&c->creds.current.session_token), "t");
    assert_int_equal(c->creds.current.expires_s, 0);
    assert_string_equal(c->creds.current.source, "the environment");
    assert_int_equal(f->n_requests, 0);
}

static void
credentials_environment_half_set_refused(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    fake_env("AWS_ACCESS_KEY_ID", "AKIAENV");
    fake_env("AWS_SECRET_ACCESS_KEY", "");
    assert_refused(c, -ERR_NO_CREDENTIALS, "is not set; fix the environment");
    fake_env("AWS_SECRET_ACCESS_KEY", "s\n");
    assert_refused(c, -ERR_NO_CREDENTIALS, "only printable ASCII");
}

static void
credentials_environment_oversized_key_refused(void **state)
{
    struct fake *f = *state;
    OCF_FREE char *big = calloc(1, AWS_SECRET_MAX + 2);
    CHAIN *c = new_chain(f);

    memset(big, 'k', AWS_SECRET_MAX + 1);
    fake_env("AWS_ACCESS_KEY_ID", big);
    fake_env("AWS_SECRET_ACCESS_KEY", "s");
    assert_refused(c, -ERR_TOO_BIG, "is too long");
}

/* --- web identity --------------------------------------------------------------------------- */

static void
credentials_web_identity_by_sts(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    fake_env("AWS_ROLE_ARN", "arn:aws:iam::1:role/web");
    fake_env("AWS_WEB_IDENTITY_TOKEN_FILE", fake_file(f, "jwt", "eyJ.a.b"));
    FAKE_SCRIPT(f, {.url = "https://sts.",
                    .body = "WebIdentityToken=eyJ.a.b",
                    .status = 200,
                    .answer = ASSUMED("AssumeRoleWithWebIdentity", "ASIAWEB")});
    assert_key(c, "ASIAWEB");
    assert_non_null(strstr(f->requests[0].body, "RoleSessionName=ocf-aws-"));
    assert_null(fake_header(&f->requests[0], "Authorization"));
    assert_string_equal(c->creds.current.source, "role arn:aws:iam::1:role/web");
}

static void
credentials_web_identity_missing_file_named(void **state)
{
    struct fake *f = *state;
    const char *path = fake_path(f, "no-jwt");
    CHAIN *c = new_chain(f);

    fake_env("AWS_ROLE_ARN", "arn:r");
    fake_env("AWS_WEB_IDENTITY_TOKEN_FILE", path);
    assert_refused(c, -ERR_PROFILE, path);
}

/*
 * A profile may name any file, and so may who can write parameters: nothing but a token is sent,
 * and nothing of the file is told.
 */
static void
credentials_web_identity_of_another_file_is_not_sent(void **state)
{
    static const char *const texts[] = {"",
                                        "\n",
                                        "eyJ.a",
                                        "eyJ.a.b.c",
                                        "eyJ..b",
                                        ".a.b",
                                        "eyJ.a.",
                                        "eyJ.a b",
                                        "eyJ.a.b\neyJ.a.b",
                                        "top-secret",
                                        "root:$y$j9T$x.y:19000::::::\n"};
    struct fake *f = *state;

    fake_env("AWS_ROLE_ARN", "arn:aws:iam::1:role/web");
    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        CHAIN *c = new_chain(f);

        fake_env("AWS_WEB_IDENTITY_TOKEN_FILE", fake_file(f, "other", texts[i]));
        assert_refused(c, -ERR_PROFILE, "not a web identity token");
    }
    assert_int_equal(f->n_requests, 0);
}

/* --- container ------------------------------------------------------------------------------ */

static void
credentials_container_relative_and_full(void **state)
{
    struct fake *f = *state;
    CHAIN *relative = new_chain(f);
    CHAIN *full = new_chain(f);

    fake_env("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/v2/credentials/1");
    FAKE_SCRIPT(f, {.url = "http://169.254.170.2/v2/credentials/1",
                    .status = 200,
                    .answer = JSON("ASIAECS", IN_AN_HOUR)});
    assert_key(relative, "ASIAECS");
    assert_string_equal(relative->creds.current.source, "container endpoint");
    assert_true(f->requests[0].direct);
    assert_true(f->requests[0].secret);
    assert_int_equal(f->requests[0].n_headers, 0);

    fake_env("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", nullptr);
    fake_env("AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://169.254.170.23/v1/credentials");
    fake_env("AWS_CONTAINER_AUTHORIZATION_TOKEN", "ignored");
    fake_env("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", fake_file(f, "auth", "of-the-file"));
    FAKE_SCRIPT(f, {.url = "http://169.254.170.23/v1/credentials",
                    .status = 200,
                    .answer = JSON("ASIAEKS", IN_AN_HOUR)});
    assert_key(full, "ASIAEKS");
    assert_string_equal(fake_header(&f->requests[1], "Authorization"), "of-the-file");
}

static void
credentials_container_hosts_allowed_and_not(void **state)
{
    static const struct {
        const char *url;
        bool allowed;
    } cases[] = {
        {"http://169.254.170.2/x", true},
        {"http://169.254.170.23:80/x", true},
        {"http://[fd00:ec2::23]/x", true},
        {"http://[fd00:ec2::23]:80/x", true},
        {"http://127.0.0.1:1234/x", true},
        {"http://127.9.9.9/x", true},
        {"http://[::1]/x", true},
        {"http://localhost/x", true},
        {"http://localhost:80/x", true},
        {"https://creds.example.com/x", true},
        {"http://169.254.170.3/x", false},
        {"http://169.254.169.254/x", false},
        {"http://169.254.170.2.example.com/x", false},
        {"http://169.254.170.2@evil.example.com/x", false},
        {"http://localhost.example.com/x", false},
        {"http://localhost@evil/x", false},
        {"http://127.0.0.1.example.com/x", false},
        {"http://[fd00:ec2::24]/x", false},
        {"http://[::1", false},
        {"http://[::1]x/", false},
        {"http://127.0.0.1:x@evil.example.com/", false},
        {"http://[::1]:x@evil.example.com/", false},
        {"http://localhost:x@evil.example.com/", false},
        {"http://creds.example.com/x", false},
        {"http://2130706433/x", false},
        {"http:///x", false},
        {"ftp://127.0.0.1/x", false},
        {"file:///etc/passwd", false},
        {"127.0.0.1", false},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        CHAIN *c = new_chain(f);

        print_message("  %s\n", cases[i].url);
        fake_env("AWS_CONTAINER_CREDENTIALS_FULL_URI", cases[i].url);
        if (cases[i].allowed) {
            FAKE_SCRIPT(f, {.url = cases[i].url, .status = 200, .answer = JSON("A", IN_AN_HOUR)});
            assert_key(c, "A");
        } else {
            assert_refused(c, -ERR_PROFILE, "plain http is allowed only");
        }
    }
}

static void
credentials_container_url_is_of_printable_ascii(void **state)
{
    static const char *const urls[] = {"https://creds.example.com/a b",
                                       "https://127.0.0.1/\r\nA: b", "http://127.0.0.1/\x80",
                                       "http://localhost/\x7f"};
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(urls); i++) {
        CHAIN *c = new_chain(f);

        fake_env("AWS_CONTAINER_CREDENTIALS_FULL_URI", urls[i]);
        assert_refused(c, -ERR_PROFILE, "only printable ASCII without blanks");
        assert_int_equal(f->n_requests, 0);
    }
}

static void
credentials_container_failures_are_told(void **state)
{
    struct fake *f = *state;
    OCF_FREE char *big = calloc(1, AWS_SECRET_MAX + 2);
    CHAIN *c = new_chain(f);
    CHAIN *next = new_chain(f);

    memset(big, 'k', AWS_SECRET_MAX + 1);
    fake_env("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/x");
    FAKE_SCRIPT(f, {.status = 404}, {.status = 400}, {.status = 200, .answer = "no"},
                {.status = 500}, {.error = ERR_CONNECT},
                {.status = 200, .answer = JSON("A", IN_AN_HOUR)});
    assert_refused(c, -ERR_NO_CREDENTIALS, "HTTP status 404");
    assert_refused(c, -ERR_NO_CREDENTIALS, "HTTP status 400");
    assert_refused(c, -ERR_MALFORMED, "container endpoint");
    assert_key(c, "A"); /* after a fault and a refused connection */
    fake_env("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/y");
    fake_env("AWS_CONTAINER_AUTHORIZATION_TOKEN", "a\r\nX-Evil: 1");
    assert_refused(next, -ERR_PROFILE, "not one line");
    fake_env("AWS_CONTAINER_AUTHORIZATION_TOKEN", "Bearer \xff");
    assert_refused(next, -ERR_PROFILE, "not one line");
    fake_env("AWS_CONTAINER_AUTHORIZATION_TOKEN", big);
    assert_refused(next, -ERR_TOO_BIG, "authorization token");
    fake_env("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", fake_path(f, "nothing"));
    assert_refused(next, -ERR_PROFILE, "nothing");
}

/* --- profiles ------------------------------------------------------------------------------- */

static void
credentials_profile_with_keys(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    use_environment("AKIAENV"); /* a named profile goes before it */
    use_profile(c, "vip",
                "[vip]\naws_access_key_id = AKIAVIP\naws_secret_access_key = v/+=\n"
                "aws_session_token = tok\n[default]\n" KEYS("AKIADEF"));
    assert_key(c, "AKIAVIP");
    assert_string_equal(buf_str(&c->creds.current.secret_access_key), "v/+=");
    assert_string_equal(buf_str(&c->creds.current.session_token), "tok");
    assert_string_equal(c->creds.current.source, "profile vip");
    credentials_done(&c->creds);
    c->creds.options.profile = nullptr; /* a file without a profile: its default */
    assert_key(c, "AKIADEF");
    credentials_done(&c->creds);
    fake_env("AWS_PROFILE", "vip");
    assert_key(c, "AKIAVIP");
}

static void
assert_nothing_cached(const struct fake *f)
{
    DIR *dir = opendir(f->cache.dir);

    assert_non_null(dir);
    for (const struct dirent *entry = readdir(dir); entry != nullptr; entry = readdir(dir)) {
        assert_int_equal(entry->d_name[0], '.');
    }
    (void)closedir(dir);
}

/* New keys in the file need no restart: long-term keys are never cached on disk. */
static void
credentials_profile_keys_read_anew_each_run(void **state)
{
    struct fake *f = *state;
    CHAIN *first = new_chain(f);
    CHAIN *second = new_chain(f);

    first->creds.options.credentials_file = fake_file(f, "c", "[default]\n" KEYS("OLD"));
    assert_key(first, "OLD");
    second->creds.options.credentials_file = fake_file(f, "c", "[default]\n" KEYS("NEW"));
    assert_key(second, "NEW");
    assert_nothing_cached(f);
}

static void
credentials_profile_chain_of_roles(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    use_profile(c, "top",
                "[profile top]\nrole_arn=arn:top\nsource_profile=middle\nexternal_id=x-1\n"
                "[middle]\nrole_arn=arn:middle\nsource_profile=bottom\n"
                "[bottom]\n" KEYS("AKIABOTTOM"));
    FAKE_SCRIPT(
        f,
        {.body = "RoleArn=arn%3Amiddle",
         .header = "Credential=AKIABOTTOM/",
         STS_GIVES("ASIAMIDDLE")},
        {.body = "RoleArn=arn%3Atop", .header = "Credential=ASIAMIDDLE/", STS_GIVES("ASIATOP")});
    assert_key(c, "ASIATOP");
    assert_null(strstr(f->requests[0].body, "ExternalId"));
    assert_non_null(strstr(f->requests[1].body, "&ExternalId=x-1"));
    assert_string_equal(fake_header(&f->requests[1], "X-Amz-Security-Token"), "t-ASIAMIDDLE");
}

/* The keys of a source go before its role: a profile may be its own source. */
static void
credentials_profile_source_with_keys_and_a_role_gives_its_keys(void **state)
{
    static const struct {
        const char *name;
        const char *text;
    } cases[] = {
        {"itself", "[p]\nrole_arn=arn:p\nsource_profile=p\n" KEYS("AKIABASE")},
        {"another",
         "[p]\nrole_arn=arn:p\nsource_profile=q\n"
         "[q]\nrole_arn=arn:q\nsource_profile=r\n" KEYS("AKIABASE") "[r]\n" KEYS("AKIAOTHER")},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        CHAIN *c = new_chain(f);

        print_message("  %s\n", cases[i].name);
        use_profile(c, "p", cases[i].text);
        FAKE_SCRIPT(
            f,
            {.body = "RoleArn=arn%3Ap", .header = "Credential=AKIABASE/", STS_GIVES("ASIAROLE")});
        assert_key(c, "ASIAROLE");
        assert_int_equal(f->n_requests, i + 1);
    }
}

static void
credentials_profile_chain_at_and_over_its_limit(void **state)
{
    static const char text[] =
        "[p0]\nrole_arn=arn:0\nsource_profile=p1\n[p1]\nrole_arn=arn:1\nsource_profile=p2\n"
        "[p2]\nrole_arn=arn:2\nsource_profile=p3\n[p3]\nrole_arn=arn:3\nsource_profile=p4\n"
        "[p4]\n" KEYS("AKIA4");
    struct fake *f = *state;
    CHAIN *four = new_chain(f);
    CHAIN *five = new_chain(f);

    use_profile(four, "p1", text);
    FAKE_SCRIPT(f, {STS_GIVES("ASIA"), .times = 3});
    assert_key(four, "ASIA");
    five->creds.options.profile = "p0";
    five->creds.options.credentials_file = four->creds.options.credentials_file;
    assert_refused(five, -ERR_PROFILE, "source_profile chain of more than 4 profiles");
    assert_int_equal(f->n_requests, 3);
}

static void
credentials_profile_that_cannot_be_used_refused(void **state)
{
    static const struct {
        const char *name;
        const char *text;
        const char *complaint;
    } cases[] = {
        {"absent", "[other]\n", "no profile \"p\""},
        {"no secret", "[p]\naws_access_key_id=A\n",
         "needs aws_access_key_id and aws_secret_access_key, or role_arn"},
        {"no key", "[p]\naws_secret_access_key=s\n", "needs aws_access_key_id"},
        {"source with a region alone", "[p]\nrole_arn=r\nsource_profile=q\n[q]\nregion=x\n",
         "profile \"q\" needs aws_access_key_id"},
        {"line without =", "[p]\nregion=x\naws_access_key_id A\naws_secret_access_key hidden\n",
         " line 3 has no \"=\" (profile \"p\" needs aws_access_key_id and aws_secret_access_key, "
         "or role_arn); correct this line"},
        {"section without ]", "[q]\n[p\naws_access_key_id=A\n",
         " line 2 has a section without \"]\""},
        {"short session", "[p]\nrole_arn=r\nsource_profile=q\nduration_seconds=899\n",
         "allowed is 900 to 43200"},
        {"long session", "[p]\nrole_arn=r\nsource_profile=q\nduration_seconds=43201\n",
         "allowed is 900 to 43200"},
        {"session of words", "[p]\nrole_arn=r\nsource_profile=q\nduration_seconds=1h\n",
         "allowed is 900 to 43200"},
        {"no key has this", "[p]\naws_access_key_id=A\naws_secret_access_key=s \xc3\xa4\n",
         "only printable ASCII"},
        {"its own source", "[p]\nrole_arn=r\nsource_profile=p\n",
         "source_profile chain of more than 4 profiles"},
        {"loop", "[p]\nrole_arn=r\nsource_profile=q\n[q]\nrole_arn=r\nsource_profile=p\n",
         "source_profile chain of more than 4 profiles"},
        {"source is absent", "[p]\nrole_arn=r\nsource_profile=q\n", "no profile \"q\""},
        {"role without source", "[p]\nrole_arn=r\n", "without source_profile or credential_source"},
        {"unknown source", "[p]\nrole_arn=r\ncredential_source=Moon\n", "\"Moon\""},
        {"container outside one", "[p]\nrole_arn=r\ncredential_source=EcsContainer\n",
         "in a container, EcsContainer"},
        {"process", "[p]\ncredential_process=/bin/x\n", "credential_process or SSO"},
        {"SSO", "[p]\nsso_session=x\n", "credential_process or SSO"},
        {"old SSO", "[p]\nsso_account_id=1\n", "credential_process or SSO"},
        {"web token missing", "[p]\nrole_arn=r\nweb_identity_token_file=/nonexistent/jwt\n",
         "/nonexistent/jwt"},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        CHAIN *c = new_chain(f);

        print_message("%s\n", cases[i].name);
        use_profile(c, "p", cases[i].text);
        assert_refused(c, -ERR_PROFILE, cases[i].complaint);
    }
    assert_int_equal(f->n_requests, 0);
}

static void
credentials_profile_roles_over_other_sources(void **state)
{
    static const struct {
        const char *name;
        const char *text;
        const char *base; /* the key that STS is asked with */
    } cases[] = {
        {"environment", "[p]\nrole_arn=r1\ncredential_source=Environment\n", "AKIAENV"},
        {"instance", "[p]\nrole_arn=r2\ncredential_source=Ec2InstanceMetadata\n", "ASIANODE"},
        {"container", "[p]\nrole_arn=r3\ncredential_source=EcsContainer\n", "ASIAECS"},
    };
    struct fake *f = *state;

    use_environment("AKIAENV");
    fake_env("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/x");
    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIANODE", IN_AN_HOUR),
                {.url = "170.2/x", .status = 200, .answer = JSON("ASIAECS", IN_AN_HOUR)});
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        CHAIN *c = new_chain(f);

        print_message("  %s\n", cases[i].name);
        use_profile(c, "p", cases[i].text);
        FAKE_SCRIPT(f, {.header = cases[i].base, STS_GIVES("ASIAROLE")});
        assert_key(c, "ASIAROLE");
    }
}

/*
 * What AWS's guide for SAP clusters has users make by "aws configure --profile cluster": a region,
 * an output format, and the keys left empty.
 */
static void
credentials_profile_with_a_region_alone_uses_the_instance_role(void **state)
{
    static const char text[] = "[profile cluster]\nregion = us-east-1\noutput = text\n";
    struct fake *f = *state;

    FAKE_SCRIPT(f, GIVES_TOKEN);
    for (int i = 0; i < 3; i++) {
        CHAIN *c = new_chain(f);

        fake_env("AWS_CONFIG_FILE", fake_file(f, "config", text));
        if (i == 0) {
            c->creds.options.profile = "cluster";
        } else if (i == 1) {
            fake_env("AWS_PROFILE", "cluster");
            f->session.region = "eu-west-1"; /* nothing is cached for it */
        } else {
            c->creds.options.profile = "cluster";
            c->creds.options.credentials_file = fake_file(f, "own", text);
        }
        FAKE_SCRIPT(f, ROLE_GIVES("ASIANODE", IN_AN_HOUR));
        assert_key(c, "ASIANODE");
        assert_string_equal(c->creds.current.source, "instance role node-role");
    }
}

static void
credentials_profile_with_a_region_alone_and_no_role_is_told(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    use_profile(c, "cluster", "[profile cluster]\nregion = x\n");
    FAKE_SCRIPT(f, GIVES_TOKEN, {.status = 404});
    assert_refused(c, -ERR_NO_CREDENTIALS, "no keys in profile \"cluster\"");
}

#define DEFAULT_KEYS "[default]\n" KEYS("AKIADEF")

/* An upgrade must not make a cluster that fails over by its role use other keys. */
static void
credentials_default_profile_after_the_instance_role(void **state)
{
    struct fake *f = *state;
    CHAIN *with_role = new_chain(f);
    CHAIN *without_role = new_chain(f);
    CHAIN *disabled = new_chain(f);
    CHAIN *failing_role = new_chain(f);
    CHAIN *unusable = new_chain(f);

    fake_env("AWS_SHARED_CREDENTIALS_FILE", fake_file(f, "c", DEFAULT_KEYS));
    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIANODE", IN_AN_HOUR));
    assert_key(with_role, "ASIANODE");

    f->session.region = "eu-west-1"; /* nothing is cached for it */
    FAKE_SCRIPT(f, {.url = ROLES, .status = 404}, {.url = ROLES, .status = 403});
    assert_key(without_role, "AKIADEF");
    assert_string_equal(without_role->creds.current.source, "profile default");
    assert_key(disabled, "AKIADEF");
    FAKE_SCRIPT(f, GIVES_ROLE, GIVES_KEYS("{\"Code\":\"Failed\"}"));
    assert_refused(failing_role, -ERR_NO_CREDENTIALS,
                   "metadata service has no credentials (Failed)");
    fake_env("AWS_SHARED_CREDENTIALS_FILE", fake_file(f, "c", "[default]\nsso_session=x\n"));
    FAKE_SCRIPT(f, {.url = ROLES, .status = 404});
    assert_refused(unusable, -ERR_PROFILE, "credential_process or SSO");
}

/* Whether the instance has a role is not known then, and an identity must not change by a hiccup.
 */
static void
credentials_default_profile_is_no_stand_in_for_a_silent_metadata_service(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    fake_env("AWS_SHARED_CREDENTIALS_FILE", fake_file(f, "c", DEFAULT_KEYS));
    FAKE_SCRIPT(f, {.takes_ms = UINT64_MAX, .times = FAKE_ALWAYS});
    assert_refused(c, -ERR_TIMEOUT, "no answer in time");
}

/* As in every SDK: whoever sets both gets the same identity from the AWS CLI and fence_aws. */
static void
credentials_environment_before_aws_profile(void **state)
{
    struct fake *f = *state;
    CHAIN *whole = new_chain(f);
    CHAIN *half = new_chain(f);

    fake_env("AWS_SHARED_CREDENTIALS_FILE", fake_file(f, "c", "[p]\n" KEYS("AKIAFILE")));
    fake_env("AWS_PROFILE", "p");
    use_environment("AKIAENV");
    assert_key(whole, "AKIAENV");
    fake_env("AWS_SECRET_ACCESS_KEY", nullptr);
    assert_key(half, "AKIAFILE");
}

/* A trust policy may demand the name: sts:RoleSessionName. */
static void
credentials_role_session_is_named_and_as_long_as_asked_for(void **state)
{
    static const char text[] =
        "[p]\nrole_arn=arn:p\nsource_profile=p\nrole_session_name=ha-node\n"
        "duration_seconds=43200\n" KEYS("AKIABASE") "[default]\n" KEYS("AKIABASE");
    struct fake *f = *state;
    CHAIN *by_profile = new_chain(f);
    CHAIN *by_environment = new_chain(f);

    fake_env("AWS_ROLE_SESSION_NAME", "of-the-environment");
    use_profile(by_profile, "p", text);
    FAKE_SCRIPT(f, {.body = "&RoleSessionName=ha-node&DurationSeconds=43200", STS_GIVES("ASIA1")});
    assert_key(by_profile, "ASIA1");

    by_environment->creds.options.credentials_file = by_profile->creds.options.credentials_file;
    by_environment->creds.options.role_arn = "arn:r";
    FAKE_SCRIPT(f, {.body = "&RoleSessionName=of-the-environment", STS_GIVES("ASIA2")});
    assert_key(by_environment, "ASIA2");
    assert_null(strstr(f->requests[1].body, "DurationSeconds"));
}

static void
credentials_profile_with_web_identity(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf text = BUF_INIT(1024);
    CHAIN *c = new_chain(f);

    assert_int_equal(buf_addf(&text, "[p]\nrole_arn=arn:w\nweb_identity_token_file=%s\n",
                              fake_file(f, "jwt", "eyJ.a.b\n")),
                     0);
    use_profile(c, "p", text.data);
    FAKE_SCRIPT(f, {.body = "WebIdentityToken=eyJ.a.b",
                    .status = 200,
                    .answer = ASSUMED("AssumeRoleWithWebIdentity", "ASIAWEB")});
    assert_key(c, "ASIAWEB");
}

/* --- a role on top -------------------------------------------------------------------------- */

static void
credentials_role_arn_assumed_over_the_chain(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    c->creds.options.role_arn = "arn:cross";
    c->creds.options.external_id = "x-2";
    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIANODE", IN_AN_HOUR),
                {.url = "https://sts.", .header = "Credential=ASIANODE/", STS_GIVES("ASIACROSS")});
    assert_key(c, "ASIACROSS");
    assert_non_null(strstr(f->requests[3].body, "RoleArn=arn%3Across&"));
    assert_non_null(strstr(f->requests[3].body, "&ExternalId=x-2"));
}

/* A role's session ends after an hour: an outage of the metadata service may last longer. */
static void
credentials_role_arn_assumed_again_while_the_metadata_service_is_silent(void **state)
{
    static const char six_hours[] = JSON("ASIANODE", "2026-11-21T18:00:00Z");
    static const uint64_t ages_s[] = {2 * 3600, 5 * 3600 + 1800, 6 * 3600 + 1};
    struct fake *f = *state;
    CHAIN *first = new_chain(f);

    first->creds.options.role_arn = "arn:cross";
    FAKE_SCRIPT(f, GIVES_TOKEN, GIVES_ROLE, GIVES_KEYS(six_hours),
                {.header = "Credential=ASIANODE/", STS_GIVES("ASIA1")},
                {.url = ROLES, .takes_ms = UINT64_MAX, .times = FAKE_ALWAYS});
    assert_key(first, "ASIA1");
    for (size_t i = 0; i < ARRAY_LEN(ages_s); i++) {
        CHAIN *c = new_chain(f);

        f->mono_ms = ages_s[i] * MS_PER_S;
        c->creds.options.role_arn = "arn:cross";
        FAKE_SCRIPT(f, {.header = "Credential=ASIANODE/", STS_GIVES("ASIA2")});
        assert_key(c, "ASIA2");
    }
}

/* What the cache has may be refused meanwhile, or be another role's than the instance has now. */
static void
credentials_role_arn_base_of_the_cache_refused_or_denied_is_renewed(void **state)
{
    struct fake *f = *state;
    CHAIN *first = new_chain(f);
    CHAIN *refused = new_chain(f);
    CHAIN *denied = new_chain(f);
    CHAIN *next = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_AN_HOUR));
    assert_key(first, "ASIA1");

    refused->creds.options.role_arn = "arn:1";
    FAKE_SCRIPT(f,
                {.header = "Credential=ASIA1/",
                 .status = 403,
                 .answer = "<E><Error><Code>ExpiredToken</Code></Error></E>"},
                ROLE_GIVES("ASIA2", IN_AN_HOUR),
                {.header = "Credential=ASIA2/", STS_GIVES("ASIAROLE")});
    assert_key(refused, "ASIAROLE");

    denied->creds.options.role_arn = "arn:2";
    FAKE_SCRIPT(f, {.header = "Credential=ASIA2/", .status = 403, .answer = STS_DENIES});
    assert_refused(denied, -ERR_DENIED, "arn:2");
    next->creds.options.role_arn = "arn:2";
    FAKE_SCRIPT(f, ROLE_GIVES("ASIA3", IN_AN_HOUR),
                {.header = "Credential=ASIA3/", STS_GIVES("ASIAROLE")});
    assert_key(next, "ASIAROLE");
}

static void
credentials_role_arn_denied_names_the_role(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    use_environment("AKIAENV");
    c->creds.options.role_arn = "arn:cross";
    FAKE_SCRIPT(f, {.status = 403, .answer = STS_DENIES});
    assert_refused(c, -ERR_DENIED, "arn:cross");
    assert_string_equal(c->e.action, "sts:AssumeRole");
    assert_null(strstr(c->e.text, "AKIAENV"));
}

static void
credentials_role_arn_base_refused_not_asked_twice(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    use_environment("AKIAENV");
    c->creds.options.role_arn = "arn:cross";
    FAKE_SCRIPT(
        f, {.status = 403, .answer = "<E><Error><Code>InvalidClientTokenId</Code></Error></E>"});
    assert_refused(c, -ERR_CREDENTIALS, "InvalidClientTokenId");
}

/* --- the cache ------------------------------------------------------------------------------ */

static void
credentials_cached_for_the_next_run(void **state)
{
    struct fake *f = *state;
    CHAIN *first = new_chain(f);
    CHAIN *second = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_AN_HOUR));
    assert_key(first, "ASIA1");
    assert_key(second, "ASIA1");
    assert_string_equal(buf_str(&second->creds.current.secret_access_key), "s-ASIA1");
    assert_string_equal(buf_str(&second->creds.current.session_token), "t-ASIA1");
    assert_string_equal(second->creds.current.source, "instance role node-role");
    assert_int_equal(second->creds.current.expires_s, FAKE_WALL_S + 3600);
    assert_int_equal(f->n_requests, 3);
}

static void
credentials_cache_is_apart_for_whatever_decides(void **state)
{
    static const struct {
        const char *name;
        const char *variable;
        const char *role_arn;
        const char *external_id;
        const char *region;
        const char *endpoint_url;
    } cases[] = {
        {"role", nullptr, "arn:other", nullptr, FAKE_REGION, nullptr},
        {"external id", nullptr, "arn:a", "x", FAKE_REGION, nullptr},
        {"region", nullptr, "arn:a", nullptr, "eu-west-1", nullptr},
        {"endpoint", nullptr, "arn:a", nullptr, FAKE_REGION, "http://lab"},
        {"key id", "AWS_ACCESS_KEY_ID", "arn:a", nullptr, FAKE_REGION, nullptr},
    };
    struct fake *f = *state;
    CHAIN *first = new_chain(f);

    use_environment("AKIAENV");
    first->creds.options.role_arn = "arn:a";
    FAKE_SCRIPT(f, {STS_GIVES("ASIA1")});
    assert_key(first, "ASIA1");
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        CHAIN *c = new_chain(f);

        print_message("  %s\n", cases[i].name);
        if (cases[i].variable != nullptr) {
            fake_env(cases[i].variable, "other");
        }
        c->creds.options.role_arn = cases[i].role_arn;
        c->creds.options.external_id = cases[i].external_id;
        f->session.region = cases[i].region;
        f->session.endpoint_url = cases[i].endpoint_url;
        FAKE_SCRIPT(f, {STS_GIVES("ASIA2")});
        assert_key(c, "ASIA2");
    }
}

/* The files that the variables name decide whose role it is, too. */
static void
credentials_cache_is_apart_for_other_files(void **state)
{
    struct fake *f = *state;
    CHAIN *first = new_chain(f);
    CHAIN *second = new_chain(f);

    fake_env("AWS_SHARED_CREDENTIALS_FILE",
             fake_file(f, "one", "[p]\nrole_arn=arn:1\nsource_profile=k\n[k]\n" KEYS("A")));
    first->creds.options.profile = "p";
    FAKE_SCRIPT(f, {.body = "arn%3A1", STS_GIVES("ASIA1")},
                {.body = "arn%3A2", STS_GIVES("ASIA2")});
    assert_key(first, "ASIA1");
    fake_env("AWS_SHARED_CREDENTIALS_FILE",
             fake_file(f, "two", "[p]\nrole_arn=arn:2\nsource_profile=k\n[k]\n" KEYS("A")));
    second->creds.options.profile = "p";
    assert_key(second, "ASIA2");
}

/* SDKs begin early, too: an outage of the metadata service then meets keys that last. */
static void
credentials_renewed_when_a_quarter_of_their_time_is_left(void **state)
{
    static const struct {
        const char *name;
        const char *json;
        uint64_t last_s; /* in which the old ones are used */
    } cases[] = {
        {"an hour", JSON("ASIA1", IN_AN_HOUR), 2699},
        {"ten minutes", JSON("ASIA1", "2026-11-21T12:10:00Z"), 299},
        {"six hours", JSON("ASIA1", "2026-11-21T18:00:00Z"), 17999},
    };

    (void)state; /* each case has a clock and a cache of its own */

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct fake *f = nullptr;
        void *fixture = nullptr;

        print_message("  %s\n", cases[i].name);
        assert_int_equal(fake_setup(&fixture), 0);
        f = fixture;
        {
            CHAIN *c = new_chain(f);

            FAKE_SCRIPT(f, GIVES_TOKEN, GIVES_ROLE, GIVES_KEYS(cases[i].json),
                        ROLE_GIVES("ASIA2", "2026-11-22T18:00:00Z"));
            assert_key(c, "ASIA1");
            f->mono_ms += cases[i].last_s * MS_PER_S;
            assert_key(c, "ASIA1");
            f->mono_ms += 1 * MS_PER_S;
            assert_key(c, "ASIA2");
        }
        assert_int_equal(fake_teardown(&fixture), 0);
    }
}

/* EC2 may take them longer than they say: a takeover is tried, and does not wait for others. */
static void
credentials_renewal_fails_keeps_the_old_ones_beyond_their_expiry(void **state)
{
    static const uint64_t ages_s[] = {3600 - SOON_S, 3600 + 1, 6 * 3600};
    struct fake *f = *state;
    CHAIN *first = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_AN_HOUR));
    assert_key(first, "ASIA1");
    FAKE_SCRIPT(f, {.takes_ms = UINT64_MAX, .times = FAKE_ALWAYS});
    for (size_t i = 0; i < ARRAY_LEN(ages_s); i++) {
        uint64_t begun_ms = ages_s[i] * MS_PER_S;
        size_t n_requests = 0;
        CHAIN *c = new_chain(f);
        CHAIN *next = new_chain(f); /* the node's next agent does not wait for the same */

        f->mono_ms = begun_ms;
        assert_key(c, "ASIA1");
        assert_true(f->mono_ms - begun_ms <= 3000);
        n_requests = f->n_requests;
        assert_key(next, "ASIA1");
        assert_int_equal(f->n_requests, n_requests);
    }
}

/* What is certain is told: nobody can get others by waiting. */
static void
credentials_expired_and_the_role_is_gone_is_told(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_AN_HOUR), {.url = ROLES, .status = 404});
    assert_key(c, "ASIA1");
    f->mono_ms += 3600 * MS_PER_S;
    assert_refused(c, -ERR_NO_CREDENTIALS, "no IAM role on this instance");
}

/* The metadata service hands out expired keys while it cannot get others; EC2 takes them. */
static void
credentials_expired_ones_of_the_metadata_service_are_used(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", "2026-11-21T11:00:00Z"));
    assert_key(c, "ASIA1");
    assert_key(c, "ASIA1"); /* the next call of this action does not ask again */
    assert_int_equal(f->n_requests, 3);
    f->mono_ms += 10 * MS_PER_S;
    FAKE_SCRIPT(f, ROLE_GIVES("ASIA2", IN_AN_HOUR));
    assert_key(c, "ASIA2");
}

/* An upgrade during an outage: what the last version has cached is of use. */
static void
credentials_cached_by_an_earlier_version_are_used(void **state)
{
    static const char cache_key[] =
        "credentials\n\n\n\n\n" IMDS "\n\n\n\n\n\n\n\n" FAKE_REGION "\n";
    static const char entry[] = "ASIAOLD\ns\nt\n1795266000\ninstance role x\n";
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    cache_put(&f->cache, cache_key, entry, strlen(entry));
    assert_key(c, "ASIAOLD");
    assert_int_equal(f->n_requests, 0);
    f->mono_ms += (3600 - SOON_S) * MS_PER_S;
    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIANEW", "2026-11-21T18:00:00Z"));
    assert_key(c, "ASIANEW");
}

static void
credentials_skew_of_the_clock_counts_for_expiry(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_AN_HOUR),
                ROLE_GIVES("ASIA2", "2026-11-21T18:00:00Z"));
    assert_key(c, "ASIA1");
    f->session.skew_s = 3600;
    assert_key(c, "ASIA2");
}

static void
credentials_renew_ignores_what_is_cached(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_AN_HOUR), ROLE_GIVES("ASIA2", IN_AN_HOUR));
    assert_key(c, "ASIA1");
    assert_renewed(c, "ASIA2");
    assert_key(c, "ASIA2");
}

static void
credentials_renewed_a_moment_ago_are_not_renewed_again(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_AN_HOUR), ROLE_GIVES("ASIA2", IN_AN_HOUR));
    assert_key(c, "ASIA1");
    assert_int_equal(get_key(c, true), 0);
    f->mono_ms += 9 * MS_PER_S;
    assert_int_equal(get_key(c, true), -ERR_CREDENTIALS);
    assert_key(c, "ASIA2");
    FAKE_SCRIPT(f, ROLE_GIVES("ASIA3", IN_AN_HOUR));
    f->mono_ms += 1 * MS_PER_S;
    assert_renewed(c, "ASIA3");
}

static void
credentials_renew_fails_is_an_error_though_old_ones_are_there(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_AN_HOUR), {.status = 403});
    assert_key(c, "ASIA1");
    assert_int_equal(get_key(c, true), -ERR_IMDS_DISABLED);
    assert_key(c, "ASIA1"); /* still in hand for whom they are good */
}

static void
credentials_expired_in_the_cache_renewed(void **state)
{
    struct fake *f = *state;
    CHAIN *first = new_chain(f);
    CHAIN *second = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_2_MIN),
                ROLE_GIVES("ASIA2", "2026-11-21T18:00:00Z"));
    assert_key(first, "ASIA1");
    f->mono_ms += 3600 * MS_PER_S;
    assert_key(second, "ASIA2");
}

/* A metadata service that is away is not waited for before each call. */
static void
credentials_that_cannot_be_renewed_yet_are_used_without_asking_each_time(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_2_MIN));
    assert_key(c, "ASIA1");
    FAKE_SCRIPT(f, {.error = ERR_CONNECT, .times = FAKE_ALWAYS});
    assert_key(c, "ASIA1");
    for (size_t before = f->n_requests, i = 0; i < 3; i++) {
        assert_key(c, "ASIA1");
        assert_int_equal(f->n_requests, before);
    }
}

/* Somebody has attached another role to the instance since. */
static void
credentials_denied_are_fetched_anew_by_the_next_action(void **state)
{
    struct fake *f = *state;
    CHAIN *first = new_chain(f);
    CHAIN *second = new_chain(f);
    CHAIN *third = new_chain(f);

    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_AN_HOUR));
    assert_key(first, "ASIA1");
    assert_key(second, "ASIA1");
    credentials_denied(&second->creds);
    assert_key(second, "ASIA1");
    FAKE_SCRIPT(f, ROLE_GIVES("ASIA2", IN_AN_HOUR));
    assert_key(third, "ASIA2");
}

static void
credentials_damaged_cache_entries_are_misses(void **state)
{
    static const char cache_key[] =
        "credentials\n\n\n\n\n" IMDS "\n\n\n\n\n\n\n\n" FAKE_REGION "\n";
    static const char *const entries[] = {
        "A\ns\nt\n1795266000\nx\n", /* the first is good: it shows that the key is right */
        "",
        "A\n",
        "A\ns\nt\n",
        "A\ns\nt\nsoon\nx\n",
        "A\ns\nt\n-5\nx\n",
        "A\ns\nt\n0\nx\n",
        "\ns\nt\n1795266000\nx\n",
        "A\n\nt\n1795266000\nx\n",
        "A\ns\nt\n1795266000",
        "A\ns\nt\n1795266000\nx",
        "A\ns\nt\n17952660001795266000179526600017952660001795266000\nx\n",
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(entries); i++) {
        CHAIN *c = new_chain(f);

        cache_put(&f->cache, cache_key, entries[i], strlen(entries[i]));
        if (i == 1) {
            FAKE_SCRIPT(f, GIVES_TOKEN);
        }
        if (i > 0) {
            FAKE_SCRIPT(f, ROLE_GIVES("ASIA1", IN_AN_HOUR));
        }
        assert_key(c, i == 0 ? "A" : "ASIA1");
    }
}

static void
credentials_profile_with_misnamed_keys_does_not_use_the_instance_role(void **state)
{
    static const char *const texts[] = {
        "[p]\nexport AWS_ACCESS_KEY_ID=AKIA\nexport AWS_SECRET_ACCESS_KEY=s\n",
        "[profile p]\nSET AWS_ACCESS_KEY_ID=AKIA\n",
        "[p]\n$Env:AWS_ACCESS_KEY_ID=\"AKIA\"\n",
        "[p]\n\"AccessKeyId\": \"AKIA\",\n",
        "[p]\naws_access_key = AKIA\naws_secret_key = s\n",
        "[p]\nexport AWS_ROLE_ARN=arn:p\n",
    };

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        CHAIN *c = new_chain(*state);

        use_profile(c, "p", texts[i]);
        assert_refused(c, -ERR_PROFILE, "profile \"p\" has a misnamed key in line 2");
    }
}

static void
credentials_misnamed_keys_of_another_profile_do_not_matter(void **state)
{
    struct fake *f = *state;
    CHAIN *c = new_chain(f);

    use_profile(c, "p", "[q]\nexport AWS_ACCESS_KEY_ID=AKIA\n[p]\nregion=us-east-1\n");
    FAKE_SCRIPT(f, GIVES_TOKEN, ROLE_GIVES("ASIA1", IN_AN_HOUR));
    assert_key(c, "ASIA1");
}

static void
credentials_in_quotes_are_not_sent(void **state)
{
    static const char *const texts[] = {
        "[p]\n" KEYS("\"AKIA\""),
        "[p]\naws_access_key_id=AKIA\naws_secret_access_key='s'\n",
        "[p]\n" KEYS("AKIA") "aws_session_token=\"t\"\n",
    };
    CHAIN *by_environment = new_chain(*state);

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        CHAIN *c = new_chain(*state);

        use_profile(c, "p", texts[i]);
        assert_refused(c, -ERR_PROFILE, "profile \"p\" has a key or token in quotes");
    }
    use_environment("\"AKIA\"");
    assert_refused(by_environment, -ERR_NO_CREDENTIALS,
                   "AWS_ACCESS_KEY_ID or one of its secrets is in quotes");
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(credentials_instance_role_by_imds),
        FAKE_TEST(credentials_instance_role_failures_are_told),
        FAKE_TEST(credentials_instance_role_oversized_name_is_told),
        FAKE_TEST(credentials_instance_role_oversized_answer_is_told),
        FAKE_TEST(credentials_environment_before_all_but_a_profile),
        FAKE_TEST(credentials_environment_half_set_refused),
        FAKE_TEST(credentials_environment_oversized_key_refused),
        FAKE_TEST(credentials_web_identity_by_sts),
        FAKE_TEST(credentials_web_identity_missing_file_named),
        FAKE_TEST(credentials_web_identity_of_another_file_is_not_sent),
        FAKE_TEST(credentials_container_relative_and_full),
        FAKE_TEST(credentials_container_hosts_allowed_and_not),
        FAKE_TEST(credentials_container_url_is_of_printable_ascii),
        FAKE_TEST(credentials_container_failures_are_told),
        FAKE_TEST(credentials_profile_with_keys),
        FAKE_TEST(credentials_profile_keys_read_anew_each_run),
        FAKE_TEST(credentials_profile_chain_of_roles),
        FAKE_TEST(credentials_profile_source_with_keys_and_a_role_gives_its_keys),
        FAKE_TEST(credentials_profile_chain_at_and_over_its_limit),
        FAKE_TEST(credentials_profile_that_cannot_be_used_refused),
        FAKE_TEST(credentials_profile_roles_over_other_sources),
        FAKE_TEST(credentials_profile_with_web_identity),
        FAKE_TEST(credentials_role_arn_assumed_over_the_chain),
        FAKE_TEST(credentials_role_arn_assumed_again_while_the_metadata_service_is_silent),
        FAKE_TEST(credentials_role_arn_base_of_the_cache_refused_or_denied_is_renewed),
        FAKE_TEST(credentials_role_arn_denied_names_the_role),
        FAKE_TEST(credentials_role_arn_base_refused_not_asked_twice),
        FAKE_TEST(credentials_cached_for_the_next_run),
        FAKE_TEST(credentials_cache_is_apart_for_whatever_decides),
        FAKE_TEST(credentials_cache_is_apart_for_other_files),
        FAKE_TEST(credentials_profile_with_a_region_alone_uses_the_instance_role),
        FAKE_TEST(credentials_profile_with_a_region_alone_and_no_role_is_told),
        FAKE_TEST(credentials_default_profile_after_the_instance_role),
        FAKE_TEST(credentials_default_profile_is_no_stand_in_for_a_silent_metadata_service),
        FAKE_TEST(credentials_environment_before_aws_profile),
        FAKE_TEST(credentials_role_session_is_named_and_as_long_as_asked_for),
        cmocka_unit_test(credentials_renewed_when_a_quarter_of_their_time_is_left),
        FAKE_TEST(credentials_renewal_fails_keeps_the_old_ones_beyond_their_expiry),
        FAKE_TEST(credentials_expired_and_the_role_is_gone_is_told),
        FAKE_TEST(credentials_expired_ones_of_the_metadata_service_are_used),
        FAKE_TEST(credentials_cached_by_an_earlier_version_are_used),
        FAKE_TEST(credentials_skew_of_the_clock_counts_for_expiry),
        FAKE_TEST(credentials_renew_ignores_what_is_cached),
        FAKE_TEST(credentials_renewed_a_moment_ago_are_not_renewed_again),
        FAKE_TEST(credentials_renew_fails_is_an_error_though_old_ones_are_there),
        FAKE_TEST(credentials_expired_in_the_cache_renewed),
        FAKE_TEST(credentials_that_cannot_be_renewed_yet_are_used_without_asking_each_time),
        FAKE_TEST(credentials_denied_are_fetched_anew_by_the_next_action),
        FAKE_TEST(credentials_damaged_cache_entries_are_misses),
        FAKE_TEST(credentials_profile_with_misnamed_keys_does_not_use_the_instance_role),
        FAKE_TEST(credentials_misnamed_keys_of_another_profile_do_not_matter),
        FAKE_TEST(credentials_in_quotes_are_not_sent),
    };

    return cmocka_run_group_tests_name("credentials", tests, nullptr, nullptr);
}
