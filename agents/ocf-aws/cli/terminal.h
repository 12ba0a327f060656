/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TERMINAL_H
#define OCF_AWS_TERMINAL_H

#include "cli/outcome.h"
#include "findings/finding_text.h"

/* How text reaches the operator: its language, its colours, and its width. */

struct terminal {
    enum language language;
    bool has_colour;
    bool has_only_crmsh; /* this node has crm, but not pcs */
    struct buf text;     /* what terminal_flush() prints */
    struct outcome outcome;
};

/*! \brief Choose language and colour by the environment and standard output. */
struct terminal terminal_open(void);

/*! \brief Print and free the text. Returns false after a write error. */
bool terminal_flush(struct terminal *t) OCF_MUST_CHECK;

/*! \brief Print the text so far. A command goes on with its work if nobody reads any more. */
void terminal_show(struct terminal *t);

/*! \brief Choose one of two texts, which may be formats. */
const char *terminal_say(const struct terminal *t, const char *english, const char *japanese)
    __attribute__((format_arg(2), format_arg(3)));

/* Append formatted text in the terminal's language. Both formats take the same arguments. */
#define SAY(t, english, japanese, ...)                                                             \
    buf_addf(&(t)->text, terminal_say((t), english, japanese) __VA_OPT__(, ) __VA_ARGS__)

/*! \brief Append a text in the colour of a severity, and fill it up with spaces to \p width. */
void terminal_add(struct terminal *t, enum finding_severity severity, const char *text,
                  size_t width);

/*! \brief Return the number of columns that a text in UTF-8 takes. */
size_t terminal_width(const char *text);

#endif
