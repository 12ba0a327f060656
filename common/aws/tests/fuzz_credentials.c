/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Fuzz the providers of credentials: the role of the instance (the pieces of the input answer the
 * requests for the token, the name of the role and its keys), the container endpoint, and a
 * credentials file with a role that STS returns.
 *
 * The first piece is also a web identity token, and its first line is the value of an environment
 * variable. Credentials that were found once are read from the node's cache the next time.
 */
#include "tests/fuzz.h"

#include "aws/credentials.h"

#define CONTAINER "/v2/credentials"
#define FILE_NAME "credentials"
#define ROLE      "arn:aws:iam::123456789012:role/ocf-aws"

/* The environment; the end has no name. */
struct variable {
    const char *name;
    const char *value;
};

static void
set_environment(const struct variable *variables, bool set)
{
    for (const struct variable *v = variables; v->name != nullptr; v++) {
        fake_env(v->name, set ? v->value : nullptr);
    }
}

/* What can be signed with goes into header lines, and into lines of the cache. */
static void
check(const struct aws_credentials *c)
{
    FUZZ_CHECK(c->access_key_id.len > 0 && c->secret_access_key.len > 0);
    FUZZ_CHECK(strlen(c->access_key_id.data) == c->access_key_id.len);
    FUZZ_CHECK(strnlen(c->source, sizeof(c->source)) < sizeof(c->source));
    for (const char *s = c->source; *s != '\0'; s++) {
        FUZZ_CHECK(*s != '\n');
    }
}

static void
get(struct imds *imds, const char *file, const char *text, size_t len, struct buf *trace)
{
    const struct credentials_options options = {.credentials_file = file};
    const struct aws_session *session = fuzz_answers(text, len);
    struct credential_chain cold;
    struct credential_chain warm;
    const struct aws_credentials *got = nullptr;
    const struct aws_credentials *again = nullptr;
    struct err e = {};
    int rc = 0;

    credentials_init(&cold, options, session, imds);
    credentials_init(&warm, options, session, imds);
    rc = credentials_get(&cold, false, fuzz_deadline(), &got, &e);
    if (rc < 0) {
        fuzz_error(trace, rc, &e);
    } else {
        check(got);
        fuzz_say(trace, "%s %lld %s\n", buf_str(&got->access_key_id), (long long)got->expires_s,
                 got->source);
    }
    if (rc == 0 && got->expires_s > FAKE_WALL_S + 100000) {
        /* There is nobody to ask any more. */
        (void)fuzz_answers("-TIMEOUT", 8);
        FUZZ_CHECK(credentials_get(&warm, false, fuzz_deadline(), &again, &e) == 0);
        FUZZ_CHECK(strcmp(buf_str(&again->access_key_id), buf_str(&got->access_key_id)) == 0);
        FUZZ_CHECK(strcmp(buf_str(&again->secret_access_key), buf_str(&got->secret_access_key)) ==
                   0);
        FUZZ_CHECK(strcmp(buf_str(&again->session_token), buf_str(&got->session_token)) == 0);
        FUZZ_CHECK(again->expires_s == got->expires_s && strcmp(again->source, got->source) == 0);
    }
    credentials_done(&cold);
    credentials_done(&warm);
}

static void
write_file(const char *path, const char *text, size_t len)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);

    FUZZ_CHECK(fd >= 0 && write(fd, text, len) == (ssize_t)len && close(fd) == 0);
}

/* The providers that the environment asks for. */
static void
get_by_environment(struct imds *imds, const char *file, const char *text, size_t len,
                   struct buf *trace)
{
    const char *piece = "";
    size_t piece_len = 0;
    char line[256] = "";
    const struct variable container[] = {{"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", CONTAINER}, {}};
    const struct variable elsewhere[] = {{"AWS_CONTAINER_CREDENTIALS_FULL_URI", line},
                                         {"AWS_CONTAINER_AUTHORIZATION_TOKEN", line},
                                         {}};
    const struct variable guarded[] = {{"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", CONTAINER},
                                       {"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", file},
                                       {}};
    const struct variable identity[] = {
        {"AWS_ROLE_ARN", ROLE}, {"AWS_WEB_IDENTITY_TOKEN_FILE", file}, {}};
    const struct variable keys[] = {
        {"AWS_ACCESS_KEY_ID", line}, {"AWS_SECRET_ACCESS_KEY", line}, {}};
    const struct variable *const all[] = {container, elsewhere, guarded, identity, keys};

    set_environment(container, true);
    get(imds, nullptr, text, len, trace);
    set_environment(container, false);
    FUZZ_CHECK(fuzz_next_piece(&text, &len, &piece, &piece_len));
    write_file(file, piece, piece_len);
    (void)snprintf(line, sizeof(line), "%.*s", (int)strcspn(piece, "\n"), piece);
    for (size_t i = 0; i < ARRAY_LEN(all); i++) {
        set_environment(all[i], true);
        get(imds, nullptr, text == nullptr ? "" : text, len, trace);
        set_environment(all[i], false);
    }
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    char path[sizeof(((struct cache *)nullptr)->dir) + sizeof("/" FILE_NAME)];
    FAKE_INSTANCE ctx;
    struct imds imds;

    fuzz_node(&ctx);
    imds_init(&imds, fuzz_transport(), &ctx.cache, FAKE_IMDS);
    (void)snprintf(path, sizeof(path), "%s/" FILE_NAME, ctx.cache.dir);
    get(&imds, nullptr, text, len, trace);
    write_file(path, text, len);
    get(&imds, path, text, len, trace);
    get_by_environment(&imds, path, text, len, trace);
    imds_done(&imds);
}
