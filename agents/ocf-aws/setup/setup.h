/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SETUP_H
#define OCF_AWS_SETUP_H

#include "setup/parts.h"

/*
 * `ocf-aws setup` writes the files that protect a service. It changes nothing else.
 *
 * The functions below return nullptr, or else a message that says what is wrong and what to do.
 */

/*! \brief Run the command with the arguments that follow "setup". */
const char *setup_run(struct terminal *t, struct parts *p, const char *const *arguments);

/*! \brief Run `ocf-aws setup-compare` for cluster.sh. See setup_compare.c. */
const char *setup_compare(struct terminal *t, struct parts *p, const char *const *arguments);

/* --- setup_options.c: options are lists of variables, with values as on a command line --- */

/* Conditions for an <option>. */
#define OPTIONS_ALL        "true()"
#define OPTIONS_FACTS      "@fact"
#define OPTIONS_OF_SHEET   "not(@once)"
#define OPTIONS_OF_SERVICE "not(@once or @fact)"

bool setup_wants_help(const struct parts *p, const char *const *words);

/*! \brief Return the <option> with a spelling such as "--check-url", or nullptr. */
const struct xml_node *setup_find_option(const struct parts *p, const char *spelling);

/*! \brief Add an option to a list, if its value is valid. */
const char *setup_add_option(const struct terminal *t, struct parts *p,
                             const struct xml_node *option, const char *value,
                             const struct variable **options);

/*! \brief Read and check a command line. */
const char *setup_read_options(const struct terminal *t, struct parts *p, const char *const *words,
                               const struct variable **ret);

/*! \brief Give the parts those checked options that meet a condition. */
void setup_give_options(struct parts *p, const struct variable *options, const char *condition);

/*! \brief Return such options as a command line. The same options give the same text. */
const char *setup_command_line(const struct parts *p, const struct variable *options,
                               const char *condition);

/*!
 * \brief Ask for the options that are required and missing, if standard input is a terminal
 *
 * \param[in] condition  for the <require> elements
 */
const char *setup_complete_options(const struct terminal *t, struct parts *p, const char *condition,
                                   const struct variable **options);

/*! \brief Ask on the terminal for the option of each <offer> that has no value. */
void setup_offer_options(const struct terminal *t, struct parts *p,
                         const struct variable **options);

/*! \brief Check that each given option belongs to a chosen part. */
const char *setup_check_options(const struct terminal *t, struct parts *p);

void setup_add_help(struct terminal *t, const struct parts *p);

/* --- setup_memory.c --- */

/* The options of one run, and where they come from. */
struct setup {
    const struct terminal *t;
    struct parts *p;
    const struct variable *facts;
    const struct variable *typed;   /* the command line */
    const struct variable *written; /* those of the files of an earlier run */
    const struct variable *earlier; /* the values that omitted options keep */
    const struct variable *options; /* the result */
    bool has_asked;                 /* the terminal has given an option */
};

/*! \brief Read `written` from the sheet of the service, if there is one. */
const char *setup_read_sheet(struct setup *s);

/*!
 * \brief If the cluster has the service, set `earlier`, and `installed` of the parts
 *
 * \param[in] unrecorded  its options if the cluster has no record; nullptr if they are not known
 */
const char *setup_recall(struct setup *s, const struct variable *unrecorded);

/*! \brief Combine `typed` and `earlier` to `options`, and give these to the parts. */
const char *setup_keep_omitted(struct setup *s);

/*! \brief Add the defaults to `options` that would differ on another node, or on another day. */
const char *setup_pin_defaults(struct setup *s);

/*! \brief Give the parts the command lines, and the names of the options that have changed. */
void setup_give_difference(const struct setup *s);

/*! \brief Return a line, which begins with +, ~ or -, for each option that differs. */
const char *setup_difference(const struct parts *p, const struct variable *from,
                             const struct variable *to);

/* --- setup_values.c --- */

/*! \brief Check the value of an <option>, and give it to the parts. */
const char *setup_give_value(const struct terminal *t, struct parts *p,
                             const struct xml_node *option, const char *value);

bool setup_is_list(const struct xml_node *option);

/*! \brief Return the values that a choice such as `service` allows, separated by commas. */
const char *setup_choices(const struct parts *p, const char *name);

/*! \brief Return the name of an <option> as users write it, such as "--check-url". */
const char *setup_spelling(const struct xml_node *option);

/* --- setup_facts.c --- */

/*! \brief Give the parts what the cluster and the instance metadata know, unless --nodes is given.
 */
const char *setup_read_facts(const struct terminal *t, struct parts *p);

bool setup_cluster_answers(void);

/*! \brief Give the parts the region and the VPC of this instance. */
const char *setup_read_metadata(const struct terminal *t, struct parts *p);

/*! \brief Give the parts the units and the user of the chosen service. */
void setup_give_service(struct parts *p);

/* --- setup_files.c --- */

/*! \brief Write all files of a plan into a directory. */
const char *setup_write_files(const struct terminal *t, struct parts *p,
                              const struct xml_node *plan, const char *directory);

/* Format a message in the terminal's language. */
#define PROBLEM(t, english, japanese, ...)                                                         \
    pool_format(terminal_say((t), english, japanese) __VA_OPT__(, ) __VA_ARGS__)

/* Return the message of a call, if it has one. */
#define PASS_PROBLEM(call)                                                                         \
    do {                                                                                           \
        const char *problem_ = (call);                                                             \
        if (problem_ != nullptr) {                                                                 \
            return problem_;                                                                       \
        }                                                                                          \
    } while (0)

#endif
