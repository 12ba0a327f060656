/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Make the context of an agent on a simulated EC2 instance. fake_http.c answers the requests. */
#include "fake_instance.h"

#include "findings/finding_text.h"
#include "ocf/actions.h"
#include "ocf/link.h"

#include <sys/mman.h>

void
fake_instance_init(struct fake *f, struct ocf_ctx *ctx, const struct ocf_agent *agent)
{
    static const struct aws_params params = {
        .client = {.metadata_url = FAKE_IMDS, .api_timeout_ms = 5000}};
    static const struct ocf_agent nameless = {.metadata = {.name = "test-agent"}};

    *ctx = (struct ocf_ctx){.agent = agent == nullptr ? &nameless : agent,
                            .aws_params = &params,
                            .instance = "vip",
                            .operation = OCF_OP_MONITOR,
                            .deadline = fake_deadline(f, 30000),
                            .cache = f->cache};
    ctx->findings = NEW(struct findings, 1);
    ctx->client.options = &params.client;
    ctx->client.cache = &ctx->cache;
    ctx->client.transport = f->transport;
    ctx->client.session = f->session;
}

void
fake_instance_done(struct ocf_ctx *ctx)
{
    link_clear(ctx);
    aws_client_done(&ctx->client);
    findings_done(ctx->findings);
    free(ctx->findings);
}

void
fake_instance_set_params(struct ocf_ctx *ctx, const struct aws_params *params)
{
    ctx->aws_params = params;
    ctx->client.options = &params->client;
}

int
fake_instance_exit_code(const struct ocf_ctx *ctx)
{
    const struct finding *worst = findings_worst_exit(ctx->findings);

    return worst == nullptr ? 0 : finding_exit_code(worst);
}

const char *
fake_instance_exit_reason(const struct ocf_ctx *ctx)
{
    static char reason[EXIT_REASON_MAX + 1];
    const struct finding *worst = findings_worst_exit(ctx->findings);

    reason[0] = '\0';
    if (worst != nullptr) {
        finding_reason(worst, reason);
    }
    return reason;
}

const char *
fake_instance_print(struct findings *list)
{
    static char text[16384];
    struct fake_instance_stderr capture;

    fake_instance_stderr_begin(&capture);
    ocf_take_findings(&(const struct ocf_ctx){}, list);
    fake_instance_stderr_end(&capture, text, sizeof(text));
    return text;
}

void
fake_instance_stderr_begin(struct fake_instance_stderr *s)
{
    (void)fflush(stderr);
    s->saved = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0);
    s->fd = memfd_create("stderr", MFD_CLOEXEC);
    assert_true(s->saved >= 0 && s->fd >= 0);
    assert_int_equal(dup2(s->fd, STDERR_FILENO), STDERR_FILENO);
}

void
fake_instance_stderr_end(struct fake_instance_stderr *s, char *ret, size_t size)
{
    ssize_t n = 0;

    (void)fflush(stderr);
    (void)dup2(s->saved, STDERR_FILENO);
    (void)close(s->saved);
    n = pread(s->fd, ret, size - 1, 0);
    (void)close(s->fd);
    assert_true(n >= 0);
    ret[n] = '\0';
}
