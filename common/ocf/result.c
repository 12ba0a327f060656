/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Choose the exit code for a state or an error, and write an exit reason that is short enough for
 * Pacemaker. All functions are pure.
 */
#include "ocf/result.h"

#include <crm/common/results.h>
#include <stdio.h>
#include <string.h>

static int
unknown_monitor(enum on_unknown on_unknown)
{
    switch (on_unknown) {
    case ON_UNKNOWN_DEGRADED:
        return PCMK_OCF_DEGRADED;
    case ON_UNKNOWN_OK:
        return PCMK_OCF_OK;
    case ON_UNKNOWN_FAIL:
        return PCMK_OCF_UNKNOWN_ERROR;
    }
    return PCMK_OCF_DEGRADED;
}

static int
unknown_probe(enum ocf_state local)
{
    switch (local) {
    case OCF_ACTIVE:
    case OCF_PROPAGATING:
    case OCF_DEGRADED:
        return PCMK_OCF_OK;
    case OCF_FAILED:
        return PCMK_OCF_UNKNOWN_ERROR;
    case OCF_ELSEWHERE:
    case OCF_INACTIVE:
        return PCMK_OCF_NOT_RUNNING;
    case OCF_UNKNOWN:
        return PCMK_OCF_UNKNOWN_ERROR;
    }
    return PCMK_OCF_UNKNOWN_ERROR;
}

int
result_exit_code(enum ocf_state v, enum ocf_operation operation, enum ocf_state local,
                 enum on_unknown on_unknown)
{
    bool recurring = operation == OCF_OP_MONITOR;

    switch (v) {
    case OCF_ACTIVE:
    case OCF_PROPAGATING:
        return PCMK_OCF_OK;
    case OCF_DEGRADED:
        return recurring ? PCMK_OCF_DEGRADED : PCMK_OCF_OK;
    case OCF_FAILED:
        return PCMK_OCF_UNKNOWN_ERROR;
    case OCF_ELSEWHERE:
    case OCF_INACTIVE:
        return PCMK_OCF_NOT_RUNNING;
    case OCF_UNKNOWN:
        return recurring ? unknown_monitor(on_unknown) : unknown_probe(local);
    }
    return PCMK_OCF_UNKNOWN_ERROR;
}

int
result_exit_code_of_error(int code)
{
    if (code == -ERR_PARAM_LOCAL) {
        return PCMK_OCF_INVALID_PARAM;
    }
    switch (err_class(code)) {
    case ERR_CLASS_NONE:
        return PCMK_OCF_OK;
    case ERR_CLASS_CONFIG:
        return PCMK_OCF_NOT_CONFIGURED;
    case ERR_CLASS_DENIED:
        return PCMK_OCF_INSUFFICIENT_PRIV;
    case ERR_CLASS_ENVIRONMENT:
    case ERR_CLASS_AUTH:
    case ERR_CLASS_NOT_FOUND:
    case ERR_CLASS_CONFLICT:
    case ERR_CLASS_THROTTLED:
    case ERR_CLASS_TRANSIENT:
    case ERR_CLASS_UNCERTAIN:
    case ERR_CLASS_PROTOCOL:
    case ERR_CLASS_DEADLINE:
    case ERR_CLASS_BUG:
        return PCMK_OCF_UNKNOWN_ERROR;
    }
    return PCMK_OCF_UNKNOWN_ERROR;
}

const char *
result_state_name(enum ocf_state v)
{
    switch (v) {
    case OCF_ACTIVE:
        return "ACTIVE";
    case OCF_PROPAGATING:
        return "PROPAGATING";
    case OCF_DEGRADED:
        return "DEGRADED";
    case OCF_FAILED:
        return "FAILED";
    case OCF_ELSEWHERE:
        return "ELSEWHERE";
    case OCF_INACTIVE:
        return "INACTIVE";
    case OCF_UNKNOWN:
        return "UNKNOWN";
    }
    return "UNKNOWN";
}

/*
 * Advice for the operator; NULL: there is no advice, or the text of the error contains the advice.
 */
static const char *
advice_for(const struct err *e)
{
    if (e->advice[0] != '\0') {
        return e->advice;
    }
    switch (err_class(e->code)) {
    case ERR_CLASS_DENIED:
        return "allow it in the IAM policy";
    case ERR_CLASS_AUTH:
        return e->aws_code[0] != '\0' ? "check role, keys and clock" : NULL;
    case ERR_CLASS_THROTTLED:
        return "use longer monitor intervals";
    case ERR_CLASS_TRANSIENT:
        if (e->aws_code[0] != '\0') {
            return "AWS fault: check AWS Health";
        }
        if (e->code == -ERR_PROXY) {
            return "check proxy and https_proxy";
        }
        if (e->code == -ERR_RESOLVE) {
            return "check DNS and endpoint_url";
        }
        return e->code == -ERR_SERVICE ? "check endpoint_url and proxy"
                                       : "check network and security group";
    case ERR_CLASS_UNCERTAIN:
        return "check the network";
    case ERR_CLASS_PROTOCOL:
        return "check endpoint_url and proxy";
    case ERR_CLASS_ENVIRONMENT:
        return e->code == -ERR_TLS ? "check ca_file, endpoint_url, clock" : NULL;
    case ERR_CLASS_NONE:
    case ERR_CLASS_CONFIG:
    case ERR_CLASS_NOT_FOUND:
    case ERR_CLASS_CONFLICT:
    case ERR_CLASS_DEADLINE:
    case ERR_CLASS_BUG:
        return NULL;
    }
    return NULL;
}

/* Append the request id, which AWS Support asks for, if there is room for the whole id. */
static void
add_request_id(const struct err *e, char *what, size_t room)
{
    size_t len = strlen(what);

    if (e->request_id[0] != '\0' && len + strlen(", request ") + strlen(e->request_id) <= room) {
        (void)snprintf(what + len, room + 1 - len, ", request %s", e->request_id);
    }
}

/*
 * If a text is too long, keep the error code of AWS, and remove the message after it. Only for
 * errors with advice: the message of any other error may name the wrong value.
 */
static void
drop_cut_message(const struct err *e, char *what, size_t room)
{
    char *code = e->aws_code[0] == '\0' ? NULL : strstr(what, e->aws_code);

    if (strlen(what) > room && code != NULL) {
        code[strlen(e->aws_code)] = '\0';
    }
}

/* Messages of AWS may end with a full stop, but the request id and the advice follow them. */
static void
drop_full_stop(char *what)
{
    size_t len = strlen(what);

    if (len > 0 && what[len - 1] == '.') {
        what[len - 1] = '\0';
    }
}

/*
 * While a text is too long, remove the details in parentheses at its end, one after the other. The
 * log has the details.
 */
static void
drop_cut_details(char *what, size_t room)
{
    size_t len = strlen(what);
    size_t depth = 0;

    for (size_t i = len; len > room && what[len - 1] == ')' && i-- > 0;) {
        depth += what[i] == ')';
        depth -= what[i] == '(';
        if (depth == 0) {
            len = i > 0 && what[i - 1] == ' ' ? i - 1 : i;
            what[len] = '\0';
            i = len;
        }
    }
}

void
result_drop_cut_command(char *text, size_t room)
{
    static const char instead[] = "; command in the log";
    char *command = strstr(text, ": aws ");

    if (strlen(text) > room && command != NULL && strlen(command) >= sizeof(instead)) {
        size_t len = (size_t)(command - text);

        /* If the text before the command is too long, cut this text, not the command. */
        command = len + strlen(instead) > room ? text + room - strlen(instead) : command;
        memcpy(command, instead, sizeof(instead));
    }
}

#define ID_MAX 40 /* no id of AWS in a message is longer */

/*
 * Cut a text that is longer than `room` between two words, so that no id is cut: a part of an id
 * could look complete.
 */
static void
cut_between_words(char *text, size_t room)
{
    size_t len = room;

    if (strlen(text) <= room) {
        return;
    }
    while (len > 0 && room - len <= ID_MAX && text[len] != ' ') {
        len--;
    }
    if (text[len] != ' ') {
        text[room] = '\0'; /* a word of this length is no id */
        return;
    }
    while (len > 0 && strchr(" :,(", text[len - 1]) != NULL) {
        len--;
    }
    text[len] = '\0';
}

void
result_shorten(char *text)
{
    char advice[RESULT_REASON_MAX / 2 + 1] = "";
    char *last = NULL;
    size_t room = RESULT_REASON_MAX;

    result_drop_cut_command(text, room);
    if (strlen(text) <= room) {
        return;
    }
    for (char *s = strstr(text, "; "); s != NULL; s = strstr(s + 1, "; ")) {
        last = s;
    }
    if (last != NULL && strlen(last) < sizeof(advice)) {
        room -= (size_t)snprintf(advice, sizeof(advice), "%s", last);
        *last = '\0';
    }
    drop_cut_details(text, room);
    cut_between_words(text, room);
    memcpy(text + strlen(text), advice, strlen(advice) + 1);
}

void
result_reason(const char *prefix, const struct err *e, char out[RESULT_REASON_MAX + 1])
{
    result_line(prefix, e, out, RESULT_REASON_MAX + 1);
}

void
result_line(const char *prefix, const struct err *e, char *out, size_t size)
{
    const char *advice = advice_for(e);
    char what[ERR_TEXT_MAX + 256];
    size_t room = size - 1 - (advice == NULL ? 0 : strlen(advice) + 2);

    if (err_class(e->code) == ERR_CLASS_DENIED && e->action[0] != '\0') {
        /* Use the name of the IAM action, because it is shorter than the error text of AWS. */
        (void)snprintf(what, sizeof(what), "%s: IAM denies %s", prefix, e->action);
    } else {
        (void)snprintf(what, sizeof(what), "%s: %s", prefix, e->text);
        result_drop_cut_command(what, room);
        if (advice != NULL) {
            drop_cut_message(e, what, room);
        }
        drop_cut_details(what, room);
    }
    cut_between_words(what, room);
    drop_full_stop(what);
    add_request_id(e, what, room);
    (void)snprintf(out, size, "%s%s%s", what, advice == NULL ? "" : "; ",
                   advice == NULL ? "" : advice);
}
