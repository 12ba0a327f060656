/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read the options from standard input or from the command line, and check them. */
#include "options.h"

#include "base/text.h"

#include <errno.h>
#include <getopt.h>
#include <limits.h>
#include <stdio.h>
#include <strings.h>

constexpr int INPUT_MAX = 65536;
constexpr int RETRIES_MAX = 100;

static int
set(struct fence_options *o, const struct param *p, const char *value, struct err *e)
{
    /* An empty value means that the option is not set. */
    const char *text = value[0] == '\0' ? p->default_text : value;
    int rc = text == nullptr ? 0 : param_set(p, text, o, e);

    /* Replace the usual error message, which would reveal the secret. */
    if (rc < 0 && strcmp(p->name, "secret_key") == 0) {
        return err_set(e, ERR_PARAM, "secret_key: control characters are not allowed");
    }
    return rc;
}

/* --- standard input ------------------------------------------------------------------------- */

/* Whether `name` is the option's current or older name. '-' in `name` may stand for '_'. */
static bool
is_name_of(const struct fence_option *option, const char *name)
{
    size_t i = 0;

    while (name[i] != '\0' &&
           (name[i] == option->param.name[i] || name[i] == option->long_name[i])) {
        i++;
    }
    return (name[i] == '\0' && option->param.name[i] == '\0') ||
           (option->obsoletes != nullptr && strcmp(name, option->obsoletes) == 0);
}

/* Strip the quotes that some users put around a value. */
static char *
unquote(char *value)
{
    size_t len = strlen(value);

    if (len >= 2 && value[0] == '"' && value[len - 1] == '"') {
        value[len - 1] = '\0';
        value++;
    }
    return value;
}

/* Set an option from a line "NAME=VALUE"; `value` is nullptr if the line has no '='. */
static int
read_line(struct fence_options *o, const char *name, const char *value, struct err *e)
{
    size_t len = strlen(o->unknown);

    for (const struct fence_option *row = fence_option_table(); row->param.name != nullptr; row++) {
        if (value != nullptr && is_name_of(row, name)) {
            return set(o, &row->param, value, e);
        }
    }
    if (value != nullptr && strcmp(name, "nodename") == 0) {
        o->nodename = value;
    } else if (name[0] != '#' && name[0] != '\0') {
        /* Log only the name of an unknown option, because its value may be a secret. */
        (void)snprintf(o->unknown + len, sizeof(o->unknown) - len, "%s%.60s", len > 0 ? " " : "",
                       name);
    }
    return 0;
}

static int
read_input(struct fence_options *o, int fd, struct err *e)
{
    int rc = buf_read(&o->input, fd);

    if (rc == -ERR_SYSTEM) {
        return err_set(e, ERR_SYSTEM, "cannot read the options from standard input: %s",
                       strerror(errno));
    }
    if (rc < 0) {
        return err_set(e, ERR_TOO_BIG, "options on standard input: %s", err_text(rc));
    }
    for (char *lines = o->input.data; lines != nullptr;) {
        char *value = strsep(&lines, "\n");
        const char *name = text_trim(strsep(&value, "="));

        TRY(read_line(o, name, value == nullptr ? nullptr : unquote(text_trim(value)), e));
    }
    return 0;
}

/* --- command line --------------------------------------------------------------------------- */

static int
read_arguments(struct fence_options *o, int argc, char **argv, struct err *e)
{
    const struct fence_option *table = fence_option_table();
    /* Each option gets two entries: names[2 * i] is spelled with '-', names[2 * i + 1] with '_'. */
    struct option names[2 * FENCE_OPTIONS_MAX + 1] = {};
    const struct fence_option *by_letter[UCHAR_MAX + 1] = {};
    OCF_BUF struct buf letters = BUF_INIT(2 * FENCE_OPTIONS_MAX);
    int index = 0;
    int found = 0;

    for (size_t i = 0; table[i].param.name != nullptr; i++) {
        int has_arg = table[i].is_flag ? no_argument : required_argument;

        names[2 * i] = (struct option){.name = table[i].long_name, .has_arg = has_arg};
        names[2 * i + 1] = (struct option){.name = table[i].param.name, .has_arg = has_arg};
        if (table[i].letter != '\0') {
            buf_addf(&letters, "%c%s", table[i].letter, table[i].is_flag ? "" : ":");
            by_letter[(unsigned char)table[i].letter] = &table[i];
        }
    }
    optind = 0; /* restart at the first argument on every call */
    opterr = 0;
    while ((found = getopt_long(argc, argv, buf_str(&letters), names, &index)) != -1) {
        const struct fence_option *row = found == 0 ? &table[index / 2] : by_letter[found];

        if (row == nullptr) {
            return err_set(e, ERR_PARAM,
                           "%.*s is not an option, or its value is missing; see --help",
                           (int)strcspn(argv[optind - 1], "="), argv[optind - 1]);
        }
        TRY(set(o, &row->param, optarg != nullptr ? optarg : "1", e));
    }
    if (optind < argc) {
        return err_set(e, ERR_PARAM, "argument %d is not an option; see --help", optind);
    }
    return 0;
}

/* --- checks --------------------------------------------------------------------------------- */

static int
check_action(struct fence_options *o, struct err *e)
{
    /* OCF agents call this action "meta-data". */
    const char *name = strcasecmp(o->action_name, "meta-data") == 0 ? "metadata" : o->action_name;

    for (int i = 0; fence_action_names[i] != nullptr; i++) {
        if (strcasecmp(name, fence_action_names[i]) == 0) {
            o->action = i > FENCE_METADATA ? FENCE_METADATA : (enum fence_action)i;
            o->stops = o->action == FENCE_OFF || o->action == FENCE_REBOOT;
            o->waits = o->stops || o->action == FENCE_ON;
            return 0;
        }
    }
    /* Pacemaker looks for the words "unrecognized action". */
    return err_set(e, ERR_PARAM,
                   "action=\"%.60s\": unrecognized action; allowed is on, off, reboot, status, "
                   "monitor, list, list-status, identify, validate-all or metadata",
                   o->action_name);
}

static int
check_plug(struct fence_options *o, struct err *e)
{
    /*
     * Allow only the characters of host names. Pacemaker permits other characters in node names,
     * but administrators do not use them.
     */
    static const char allowed[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";

    /* Pacemaker omits `plug` if the node's pcmk_host_map entry has no id. */
    if (o->plug == nullptr && o->nodename == nullptr &&
        (o->waits || o->action == FENCE_STATUS || o->action == FENCE_IDENTIFY)) {
        return err_set(e, ERR_PARAM,
                       "plug is not set, but required: name of a cluster node, or id of its EC2 "
                       "instance, i-...");
    }
    if (o->plug != nullptr && resource_id_is(resource_id_of(o->plug), "i")) {
        o->plug = resource_id_of(o->plug);
    }
    if (o->plug != nullptr && strspn(o->plug, allowed) != strlen(o->plug)) {
        return err_set(e, ERR_PARAM,
                       "plug=\"%.60s\": allowed is the name of one cluster node, or one instance "
                       "id like i-0123456789abcdef0",
                       o->plug);
    }
    o->plug_id = o->plug != nullptr && resource_id_is(o->plug, "i") ? o->plug : nullptr;
    return 0;
}

/*
 * Pacemaker kills a fence agent after a timeout that the agent cannot see. Under Pacemaker, the
 * agent therefore ignores power_timeout by default and leaves the time limit to Pacemaker, as other
 * fence agents do.
 */
static int
check_timeout(struct fence_options *o, struct err *e)
{
    static const struct param disable = {.name = "disable_timeout", .type = PARAM_BOOLEAN};
    bool is_disabled = o->by_pacemaker;

    if (o->disable_timeout != nullptr) {
        TRY(param_set(&disable, o->disable_timeout, &is_disabled, e));
    }
    o->has_timeout = !is_disabled && o->power_timeout_ms > 0;
    o->hands_over = o->stops && o->next_level_ms > 0;
    return 0;
}

static int
check(struct fence_options *o, struct err *e)
{
    TRY(check_action(o, e));
    TRY(check_timeout(o, e));
    TRY(check_plug(o, e));
    if ((o->access_key == nullptr) != (o->secret_key == nullptr)) {
        return err_set(e, ERR_PARAM, "access_key and secret_key: set both or none");
    }
    if (o->access_key != nullptr &&
        (o->aws.client.profile != nullptr || o->aws.client.credentials_file != nullptr)) {
        return err_set(e, ERR_PARAM,
                       "access_key and profile or credentials_file: set only one of them");
    }
    if (o->region != nullptr && !region_name_is_valid(o->region)) {
        return err_set(e, ERR_PARAM, "region=\"%.60s\": allowed is a region like ap-northeast-1",
                       o->region);
    }
    if (!parse_number(o->retry_on_text, &o->retry_on) || o->retry_on > RETRIES_MAX) {
        return err_set(e, ERR_PARAM, "retry_on=\"%.60s\": allowed is a number from 0 to %d",
                       o->retry_on_text, RETRIES_MAX);
    }
    if (o->filter != nullptr && (strchr(o->filter, '=') == nullptr || o->filter[0] == '=')) {
        return err_set(e, ERR_PARAM,
                       "filter=\"%.60s\": allowed is NAME=VALUE, like vpc-id=vpc-0123456789abcdef0",
                       o->filter);
    }
    o->aws.client.access_key = o->access_key;
    o->aws.client.secret_key = o->secret_key;
    o->aws.client.region = o->skip_race_check ? o->region : nullptr;
    return 0;
}

int
fence_options_read(int argc, char **argv, int stdin_fd, struct fence_options *ret, struct err *e)
{
    const char *service = getenv("PCMK_service");

    *ret = (struct fence_options){.input = BUF_INIT_SECRET(INPUT_MAX)};
    ret->by_pacemaker = service != nullptr && strcmp(service, "pacemaker-fenced") == 0;
    for (const struct fence_option *row = fence_option_table(); row->param.name != nullptr; row++) {
        TRY(set(ret, &row->param, "", e));
    }
    TRY(argc > 1 ? read_arguments(ret, argc, argv, e) : read_input(ret, stdin_fd, e));
    return ret->help || ret->version ? 0 : check(ret, e);
}

void
fence_options_done(struct fence_options *o)
{
    buf_done(&o->input);
}
