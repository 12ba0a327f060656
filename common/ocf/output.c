/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Print exit reasons, warnings and findings for the operator, and log them. result.c writes and
 * shortens the texts.
 */
#include "base/log.h"
#include "base/text.h"
#include "ocf/actions.h"

#include <crm/common/results.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define PRINTED_MAX 1024
#define OUTPUT_MAX  65536

static bool is_held;
static struct buf output = {.max = OUTPUT_MAX}; /* all lines that this action has printed */

const char *
ocf_operation_name(enum ocf_operation operation)
{
    switch (operation) {
    case OCF_OP_START:
        return "start";
    case OCF_OP_STOP:
        return "stop";
    case OCF_OP_MONITOR:
        return "monitor";
    case OCF_OP_PROBE:
        return "probe";
    case OCF_OP_RELOAD:
        return "reload-agent";
    case OCF_OP_VALIDATE:
        return "validate-all";
    }
    return "action";
}

void
ocf_print_line(const char *format, ...)
{
    char text[PRINTED_MAX];
    char line[PRINTED_MAX];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    text_one_line(text, line, sizeof(line));
    buf_addf(&output, "%s\n", line);
    if (!is_held) {
        (void)fprintf(stderr, "%s\n", line);
    }
}

void
ocf_hold_output(void)
{
    is_held = true;
}

const char *
ocf_output(void)
{
    return buf_str(&output);
}

void
ocf_release_output(bool print)
{
    if (is_held && print) {
        (void)fputs(buf_str(&output), stderr);
    }
    buf_done(&output);
    is_held = false;
}

void
ocf_print_reason(const char *text)
{
    char reason[2 * ERR_TEXT_MAX];

    if (strlen(text) > RESULT_REASON_MAX) {
        ocf_print_line("%s", text);
    }
    (void)snprintf(reason, sizeof(reason), "%s", text);
    result_shorten(reason);
    ocf_print_line(OCF_REASON_PREFIX "%s", reason);
}

void
ocf_report(const struct ocf_ctx *ctx, int priority, const char *prefix, const struct err *e)
{
    char reason[RESULT_REASON_MAX + 1];

    if (strlen(prefix) + strlen(": ") + strlen(e->text) > RESULT_REASON_MAX) {
        /*
         * The exit reason will be cut, so first print the whole text: it may contain a command that
         * the user needs.
         */
        ocf_print_line("%s: %s", prefix, e->text);
    }
    result_reason(prefix, e, reason);
    ocf_print_line(OCF_REASON_PREFIX "%s", reason);
    log_at(priority, "%s: %s: %s%s%s%s%s", ocf_operation_name(ctx->operation), prefix, e->text,
           e->aws_code[0] != '\0' ? " code=" : "", e->aws_code,
           e->request_id[0] != '\0' ? " request=" : "", e->request_id);
}

void
ocf_warn(const struct ocf_ctx *ctx, const char *prefix, const struct err *e)
{
    char text[PRINTED_MAX];

    if (err_class(e->code) == ERR_CLASS_CONFIG) {
        ocf_print_line("WARNING: %s: %s", prefix, e->text); /* the text ends with the remedy */
    } else {
        result_line(prefix, e, text, sizeof(text));
        ocf_print_line("WARNING: %s", text);
    }
    log_warning("%s: %s: %s%s%s", ocf_operation_name(ctx->operation), prefix, e->text,
                e->request_id[0] != '\0' ? " request=" : "", e->request_id);
}

bool
ocf_finding(struct ocf_ctx *ctx, int code, const char *format, ...)
{
    int exit_code = result_exit_code_of_error(code);
    char text[ERR_TEXT_MAX];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    ocf_print_line("%s: %s", exit_code == PCMK_OCF_OK ? "ok" : "ERROR", text);
    if (exit_code <= ctx->worst.exit_code) {
        return false;
    }
    ctx->worst.exit_code = exit_code;
    text_one_line(text, ctx->worst.text, sizeof(ctx->worst.text));
    return true;
}

/* If `what` is an IAM action, remove the name of this action from the beginning of the error. */
static struct err
without_action(const char *what, const struct err *e)
{
    const char *action = strchr(what, ':');
    size_t len = action == NULL ? 0 : strlen(++action);
    struct err ret = *e;

    if (len > 0 && strncmp(e->text, action, len) == 0 && strncmp(e->text + len, ": ", 2) == 0) {
        (void)snprintf(ret.text, sizeof(ret.text), "%s", e->text + len + 2);
    }
    return ret;
}

void
ocf_finding_of(struct ocf_ctx *ctx, const char *what, const struct err *e)
{
    const struct err shown = without_action(what, e);
    char text[ERR_TEXT_MAX];

    if (e->code == 0) {
        ocf_finding(ctx, 0, "%s", what);
        return;
    }
    if (err_class(e->code) == ERR_CLASS_CONFIG) {
        /*
         * The text already names the parameter, its value and the remedy, so `what` is not added.
         */
        ocf_finding(ctx, e->code, "%s", e->text);
        return;
    }
    result_line(what, &shown, text, sizeof(text));
    if (ocf_finding(ctx, e->code, "%s", text)) {
        /* The printed text may be too long for the exit reason, so write a shorter text. */
        result_reason(what, &shown, ctx->worst.text);
    }
}
