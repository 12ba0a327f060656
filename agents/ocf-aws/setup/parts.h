/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PARTS_H
#define OCF_AWS_PARTS_H

#include "base/pool.h"
#include "cli/terminal.h"
#include "cluster/cib.h"

/*
 * The parts in xml/parts, and their variables. xml/parts/README.md describes the format.
 */

struct variable {
    const char *name;
    const char *value;
    const struct variable *next;
};

/*! \brief Return a list in which a variable has this value. nullptr hides an earlier value. */
const struct variable *variables_with(const struct variable *list, const char *name,
                                      const char *value);

/*! \brief Return the value of a variable in a list, or nullptr. */
const char *variables_get(const struct variable *list, const char *name);

struct parts {
    struct xml_document *document;
    const struct xml_node *root;
    const struct xml_node **definitions; /* all <set> and <add> */
    const struct variable *given;        /* options, facts, and the current items of loops */
    const struct variable *installed;    /* the same for {was.NAME}, or nullptr for a new service */
    struct cib cib;                      /* zeroed if no cluster was asked */
    const char *problem;                 /* why a program of <set run> has failed, or nullptr */
    enum language language;
};

void parts_open(struct parts *p, enum language language);

void parts_done(struct parts *p);

/*! \brief Give a variable a value, which takes precedence over those of the parts. */
void parts_give(struct parts *p, const char *name, const char *value);

/*! \brief Return what parts_give() has set, or nullptr. */
const char *parts_given(const struct parts *p, const char *name);

/*! \brief Return the value of NAME or of NAME.KEY; "" if it has none. */
const char *parts_value(struct parts *p, const char *name);

/*! \brief Replace each {NAME} in a text of the parts. The values are not searched again. */
const char *parts_fill(struct parts *p, const char *text);

/*! \brief Check whether a <part> applies. */
bool parts_is_chosen(struct parts *p, const struct xml_node *part);

typedef void parts_visitor(struct parts *p, const struct xml_node *n, void *context);

/*! \brief Call \p visit for each item of an element's `each`, or else once, where its `if` holds.
 */
void parts_repeat(struct parts *p, const struct xml_node *n, parts_visitor *visit, void *context);

/*! \brief Return the attribute `en` or `ja` of an element, or "". */
const char *parts_text(const struct xml_node *n, enum language language);

#define OCF_PARTS OCF_CLEANUP(parts_done)

/*! \brief Return the path of a program in /usr/libexec/ocf-aws, or in the build of this one. */
const char *parts_find_program(const char *name);

#endif
