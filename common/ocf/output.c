/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Print exit reasons and warnings for the operator, and log them. base/message.c writes and
 * shortens the texts.
 */
#include "base/log.h"
#include "base/text.h"
#include "findings/faults.h"
#include "ocf/actions.h"

#include <stdio.h>

constexpr int OUTPUT_MAX = 65536;

static bool is_held; /* if true, lines go only to `output`, not to stderr */
static struct buf output = {.max = OUTPUT_MAX}; /* all lines that this action has printed */

const char *
ocf_operation_name(enum ocf_operation operation)
{
    static const char *const names[] = {
        [OCF_OP_START] = "start",         [OCF_OP_STOP] = "stop",
        [OCF_OP_MONITOR] = "monitor",     [OCF_OP_PROBE] = "probe",
        [OCF_OP_RELOAD] = "reload-agent", [OCF_OP_VALIDATE] = "validate-all",
        [OCF_OP_PROMOTE] = "promote",     [OCF_OP_DEMOTE] = "demote",
        [OCF_OP_NOTIFY] = "notify"};

    return names[operation];
}

void
ocf_print_line(const char *format, ...)
{
    char line[MESSAGE_MAX];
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

/* Print an exit reason. If the reason is too long, print its full text first. */
static void
print_reason(const char *what, const char *advice)
{
    char text[MESSAGE_MAX];

    if (strlen(message_join(what, advice, text, sizeof(text))) > EXIT_REASON_MAX) {
        ocf_print_line("%s", text);
    }
    message_shorten(what, advice, text, EXIT_REASON_MAX + 1);
    ocf_print_line(OCF_REASON_PREFIX "%s", text);
}

static void
log_details(const struct ocf_ctx *ctx, int priority, const char *prefix, const struct err *e)
{
    log_at(priority, "%s: %s: %s%s%s%s%s", ocf_operation_name(ctx->operation), prefix, MESSAGE(e),
           e->aws_code[0] != '\0' ? " code=" : "", e->aws_code,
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

static void
keep_fault(const struct ocf_ctx *ctx, enum clients clients, const struct err *e)
{
    if (ctx->faults != nullptr) {
        faults_add(ctx->faults, ctx->agent->has_no_clients ? CLIENTS_NOT_AFFECTED : clients, e);
    }
}

void
ocf_report_state(const struct ocf_ctx *ctx, enum clients clients, const struct err *why)
{
    char what[MESSAGE_MAX];

    (void)snprintf(what, sizeof(what), "%s: %s", head_of(ctx, clients), why->text);
    print_reason(what, why->advice);
    log_details(ctx, LOG_INFO, head_of(ctx, clients), why);
    keep_fault(ctx, clients, why);
}

void
ocf_report(const struct ocf_ctx *ctx, int priority, enum clients clients, const char *note,
           const struct err *e)
{
    const char *whole = MESSAGE(e);
    char prefix[EXIT_REASON_MAX + 1];
    char reason[EXIT_REASON_MAX + 1];

    (void)snprintf(prefix, sizeof(prefix), "%s%s%s", head_of(ctx, clients),
                   note == nullptr ? "" : ", ", note == nullptr ? "" : note);
    if (strlen(prefix) + strlen(": ") + strlen(whole) > EXIT_REASON_MAX) {
        ocf_print_line("%s: %s", prefix, whole); /* `whole` may hold a command to run */
    }
    message_line(prefix, e, reason, sizeof(reason));
    ocf_print_line(OCF_REASON_PREFIX "%s", reason);
    log_details(ctx, priority, prefix, e);
    keep_fault(ctx, clients, e);
    if (ctx->findings != nullptr) {
        (void)findings_add_error(ctx->findings, nullptr, e);
    }
}

void
ocf_warn(const struct ocf_ctx *ctx, const char *prefix, const struct err *e)
{
    char text[MESSAGE_MAX];

    message_line(prefix, e, text, sizeof(text));
    ocf_print_line("WARNING: %s", text);
    log_details(ctx, LOG_WARNING, prefix, e);
    if (ctx->findings != nullptr) {
        finding_set_error(FINDING(ctx->findings, "agent-warning"), prefix, e);
    }
}
