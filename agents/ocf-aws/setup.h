/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SETUP_H
#define OCF_AWS_SETUP_H

#include "parts.h"

/*
 * `ocf-aws setup` writes the files that protect a service. It changes nothing else.
 *
 * The functions below return NULL, or else a message that says what is wrong and what to do.
 */

/*! \brief Run the command with the arguments that follow "setup". */
const char *setup_run(struct terminal *t, char **arguments);

/* --- setup_options.c --- */

/*! \brief Give the parts the values of the options. */
const char *setup_read_options(const struct terminal *t, struct parts *p, char **arguments);

/*! \brief Ask for the options that are required and missing, if standard input is a terminal. */
const char *setup_complete_options(const struct terminal *t, struct parts *p);

/*! \brief Check that each given option belongs to a chosen part. */
const char *setup_check_options(const struct terminal *t, struct parts *p);

void setup_add_help(struct terminal *t, const struct parts *p);

/* --- setup_values.c --- */

/*! \brief Check the value of an <option>, and give it to the parts. */
const char *setup_give_value(const struct terminal *t, struct parts *p,
                             const struct xml_node *option, const char *value);

/*! \brief Return the values that a choice such as `service` allows, separated by commas. */
const char *setup_choices(const struct parts *p, const char *name);

/*! \brief Return the name of an <option> as users write it, such as "--check-url". */
const char *setup_spelling(const struct xml_node *option);

/* --- setup_facts.c --- */

/*! \brief Give the parts what the cluster and the instance metadata know, unless --nodes is given.
 */
const char *setup_read_facts(const struct terminal *t, struct parts *p);

/*! \brief Give the parts the units and the user of the chosen service. */
void setup_give_service(struct parts *p);

/* --- setup_files.c --- */

/*! \brief Write all files of a plan into a directory. */
const char *setup_write_files(const struct terminal *t, struct parts *p,
                              const struct xml_node *plan, const char *directory);

/* Format a message in the terminal's language. */
#define PROBLEM(t, english, japanese, ...)                                                         \
    pool_format(terminal_say((t), english, japanese), ##__VA_ARGS__)

#endif
