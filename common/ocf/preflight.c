/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Print the findings of validate-all as they are made, and keep them for its result. */
#include "base/log.h"
#include "findings/finding_text.h"
#include "ocf/actions.h"

void
ocf_take_findings(const struct ocf_ctx *ctx, struct findings *list)
{
    for (const struct finding *f = list->items; f < list->items + list->n; f++) {
        OCF_BUF struct buf line = BUF_INIT(FINDING_TEXT_MAX);
        const char *label = f->kind->severity <= SEVERITY_NOTE ? "ok" : "WARNING";

        finding_line(f, &line);
        if (!finding_is(f, "link")) { /* there may be hundreds; `ocf-aws status -v` shows them */
            ocf_print_line("%s: %s", finding_exit_code(f) != 0 ? "ERROR" : label, buf_str(&line));
        }
        if (ctx->findings != nullptr) {
            (void)findings_add_copy(ctx->findings, f);
        }
    }
    findings_done(list);
}

void
ocf_finding(const struct ocf_ctx *ctx, const char *const *words)
{
    struct findings list = {};

    (void)findings_add(&list, words);
    ocf_take_findings(ctx, &list);
}

void
ocf_passed(const struct ocf_ctx *ctx, const char *phrase, const char *const *words)
{
    struct findings list = {};

    finding_set_phrase(findings_add(&list, words), "what", phrase);
    ocf_take_findings(ctx, &list);
}

static void
report_error(const struct ocf_ctx *ctx, const char *what, const struct err *e)
{
    struct findings list = {};

    if (e->request_id[0] != '\0') {
        log_info("validate-all: %s request=%s", e->text, e->request_id);
    }
    (void)findings_add_error(&list, what, e);
    ocf_take_findings(ctx, &list);
}

void
ocf_finding_of(const struct ocf_ctx *ctx, const char *what, const struct err *e)
{
    if (e->code == 0) {
        OCF_FINDING(ctx, "passed", "what", what);
    } else {
        report_error(ctx, what, e);
    }
}

void
ocf_finding_of_phrase(const struct ocf_ctx *ctx, const char *phrase, const struct err *e)
{
    if (e->code == 0) {
        OCF_PASSED(ctx, phrase);
    } else {
        report_error(ctx, catalogue_phrase(phrase, LANGUAGE_EN), e);
    }
}

void
ocf_finding_error(const struct ocf_ctx *ctx, const struct err *e)
{
    report_error(ctx, nullptr, e);
}
