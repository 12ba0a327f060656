/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_COMMAND_H
#define OCF_AWS_COMMAND_H

#include "cli/terminal.h"
#include "cluster/services.h"

/* A command of `ocf-aws`. Its row gives the help, the options that it accepts, and its function. */

/*
 * The exit codes are those of monitoring plug-ins. A command that changes something ends with OK
 * if it is done, WARNING if it has refused and changed nothing, CRITICAL if it has begun and not
 * finished, and UNKNOWN after a wrong call or if it cannot ask the cluster.
 */
enum status { STATUS_OK, STATUS_WARNING, STATUS_CRITICAL, STATUS_UNKNOWN };

enum option_id {
    OPTION_VERBOSE,
    OPTION_BRIEF,
    OPTION_JSON,
    OPTION_PROMETHEUS,
    OPTION_FROM,
    OPTION_SINCE,
    OPTION_REPAIRED,
    OPTION_SCRIPT_OUTPUT,
    OPTION_TO,
    OPTION_ALL,
    OPTION_DRY_RUN,
    OPTION_TIMEOUT,
    OPTION_FORCE,
    OPTION_YES,
    OPTION_SECRET,
    OPTION_OUTPUT,
    OPTION_TEST,
    OPTION_HELP,
    OPTION_VERSION,
    N_OPTIONS,
};

#define TAKES(option) (1U << OPTION_##option)

/* Every command accepts these. */
#define COMMON_OPTIONS (TAKES(VERBOSE) | TAKES(HELP) | TAKES(VERSION))

struct option_row {
    const char *name;
    const char *letter;
    const char *value;
    const char *summary[2];
};

extern const struct option_row option_rows[N_OPTIONS];

struct call {
    const char *argument;          /* nullptr if there is none */
    const char *const *arguments;  /* of a command that takes several; ends with nullptr */
    const char *option[N_OPTIONS]; /* nullptr if it is not given, "" if it has no value */
};

struct command {
    const char *name;
    /* For the help, by language. One in brackets is optional; nullptr if the command takes none. */
    const char *argument[2];
    const char *summary[2];  /* nullptr for a command that only programs call */
    unsigned options;        /* TAKES(JSON) | ... */
    const char *statuses[2]; /* for the help, if its exit statuses are not the usual ones */
    bool changes;            /* it takes --json too, and then prints its struct outcome */
    enum status (*run)(struct terminal *t, const struct call *call);
};

static inline unsigned
command_options(const struct command *c)
{
    return c->options | (c->changes ? TAKES(JSON) : 0);
}

/*! \brief Print the terminal's text, and then an error. Returns \p status. */
enum status command_fail(struct terminal *t, enum status status, const char *format, ...)
    OCF_PRINTF(3, 4);

/* The same in the terminal's language. Both formats take the same arguments. */
#define FAIL(t, status, english, japanese, ...)                                                    \
    command_fail((t), (status), terminal_say((t), english, japanese) __VA_OPT__(, ) __VA_ARGS__)

/*! \brief Print that the cluster has no such service, and which it has. Returns STATUS_UNKNOWN. */
enum status command_no_service(struct terminal *t, const struct services *list, const char *name);

#endif
