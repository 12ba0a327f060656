/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Print exit reasons, warnings and findings for the operator, and log them. result.c writes and
 * shortens the texts.
 */
#include "base/log.h"
#include "base/text.h"
#include "ocf/actions.h"

#include <stdio.h>

#define OUTPUT_MAX 65536

static bool is_held; /* if true, lines go only to `output`, not to stderr */
static struct buf output = {.max = OUTPUT_MAX}; /* all lines that this action has printed */

const char *
ocf_operation_name(enum ocf_operation operation)
{
    static const char *const names[] = {
        [OCF_OP_START] = "start",         [OCF_OP_STOP] = "stop",
        [OCF_OP_MONITOR] = "monitor",     [OCF_OP_PROBE] = "probe",
        [OCF_OP_RELOAD] = "reload-agent", [OCF_OP_VALIDATE] = "validate-all"};

    return names[operation];
}

void
ocf_print_line(const char *format, ...)
{
    char line[RESULT_TEXT_MAX];
    va_list args;

    va_start(args, format);
    text_format_line(line, sizeof(line), format, args);
    va_end(args);
    buf_addf(&output, "%s\n", line);
    if (!is_held) {
        (void)fprintf(stderr, "%s\n", line);
    }
}

void
ocf_hold_output(void)
{
    is_held = true;
    log_hold();
}

const char *
ocf_output(void)
{
    return buf_str(&output);
}

void
ocf_release_output(bool print)
{
    log_release(print);
    if (is_held && print) {
        (void)fputs(buf_str(&output), stderr);
    }
    buf_done(&output);
    is_held = false;
}

void
ocf_print_reason(const char *what, const char *advice)
{
    char text[RESULT_TEXT_MAX];

    if (strlen(result_join(what, advice, text, sizeof(text))) > RESULT_REASON_MAX) {
        ocf_print_line("%s", text);
    }
    result_shorten(what, advice, text, RESULT_REASON_MAX + 1);
    ocf_print_line(OCF_REASON_PREFIX "%s", text);
}

static void
log_details(const struct ocf_ctx *ctx, int priority, const char *prefix, const struct err *e)
{
    log_at(priority, "%s: %s: %s%s%s%s%s", ocf_operation_name(ctx->operation), prefix,
           RESULT_TEXT(e), e->aws_code[0] != '\0' ? " code=" : "", e->aws_code,
           e->request_id[0] != '\0' ? " request=" : "", e->request_id);
}

static const char *
head_of(const struct ocf_ctx *ctx, enum clients clients)
{
    if (ctx->operation == OCF_OP_VALIDATE) {
        return "configuration";
    }
    return clients_text(ctx->agent->has_no_clients ? CLIENTS_NOT_AFFECTED : clients);
}

void
ocf_report_state(const struct ocf_ctx *ctx, enum clients clients, const struct err *why)
{
    char what[RESULT_TEXT_MAX];

    (void)snprintf(what, sizeof(what), "%s: %s", head_of(ctx, clients), why->text);
    ocf_print_reason(what, why->advice);
    log_details(ctx, LOG_INFO, head_of(ctx, clients), why);
}

void
ocf_report(const struct ocf_ctx *ctx, int priority, enum clients clients, const char *note,
           const struct err *e)
{
    const char *whole = RESULT_TEXT(e);
    char prefix[RESULT_REASON_MAX + 1];
    char reason[RESULT_REASON_MAX + 1];

    (void)snprintf(prefix, sizeof(prefix), "%s%s%s", head_of(ctx, clients),
                   note == NULL ? "" : ", ", note == NULL ? "" : note);
    if (strlen(prefix) + strlen(": ") + strlen(whole) > RESULT_REASON_MAX) {
        ocf_print_line("%s: %s", prefix, whole); /* `whole` may hold a command to run */
    }
    result_line(prefix, e, reason, sizeof(reason));
    ocf_print_line(OCF_REASON_PREFIX "%s", reason);
    log_details(ctx, priority, prefix, e);
}

void
ocf_warn(const struct ocf_ctx *ctx, const char *prefix, const struct err *e)
{
    char text[RESULT_TEXT_MAX];

    result_line(prefix, e, text, sizeof(text));
    ocf_print_line("WARNING: %s", text);
    log_details(ctx, LOG_WARNING, prefix, e);
}

/*
 * Print a finding. Returns true if this finding is the worst so far; the caller then sets the exit
 * reason.
 */
static bool
print_finding(struct ocf_ctx *ctx, int code, const char *text)
{
    int exit_code = result_exit_code_of_error(code);

    ocf_print_line("%s: %s", code == 0 ? "ok" : "ERROR", text);
    ctx->n_errors += code != 0;
    if (exit_code <= ctx->worst.exit_code) {
        return false;
    }
    ctx->worst.exit_code = exit_code;
    return true;
}

void
ocf_finding_error(struct ocf_ctx *ctx, const struct err *e)
{
    if (print_finding(ctx, e->code, RESULT_TEXT(e))) {
        result_shorten(e->text, e->advice, ctx->worst.text, sizeof(ctx->worst.text));
    }
}

void
ocf_finding(struct ocf_ctx *ctx, int code, const char *format, ...)
{
    struct err e = {.code = code};
    va_list args;

    va_start(args, format);
    text_format_line(e.text, sizeof(e.text), format, args);
    va_end(args);
    ocf_finding_error(ctx, &e);
}

void
ocf_finding_of(struct ocf_ctx *ctx, const char *what, const struct err *e)
{
    const char *action = strchr(what, ':'); /* `what` may be an IAM action: ec2:ReplaceRoute */
    size_t len = action == NULL ? 0 : strlen(++action);
    struct err shown = *e;
    char text[RESULT_TEXT_MAX];

    if (e->code == 0) {
        ocf_finding(ctx, 0, "%s", what);
        return;
    }
    if (err_class(e->code) == ERR_CLASS_CONFIG) {
        ocf_finding_error(ctx, e); /* the error names the wrong parameter, so omit `what` */
        return;
    }
    if (len > 0 && strncmp(e->text, action, len) == 0 && strncmp(e->text + len, ": ", 2) == 0) {
        (void)snprintf(shown.text, sizeof(shown.text), "%s", e->text + len + 2);
    }
    result_line(what, &shown, text, sizeof(text));
    if (print_finding(ctx, e->code, text)) {
        result_line(what, &shown, ctx->worst.text, sizeof(ctx->worst.text));
    }
}
