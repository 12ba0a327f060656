/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PLAN_H
#define OCF_AWS_PLAN_H

#include "setup/parts.h"

/*
 * A plan is the sum of the chosen parts: one tree of their elements, without variables, loops and
 * conditions. Each file of `setup` is a form of it.
 */

/*! \brief Combine the chosen parts. Free the result with xml_done(). */
struct xml_document *plan_make(struct parts *p);

/*! \brief Return the children that an XPath finds, in the order of their attribute `rank`. */
const struct xml_node **plan_ranked(const struct xml_node *n, const char *path);

/*! \brief Return the groups that have members, and the resources outside groups. */
const struct xml_node **plan_top(const struct xml_node *plan);

/*! \brief Return the members of a group. For a resource, return a list of only that resource. */
const struct xml_node **plan_members(const struct xml_node *top);

/*! \brief Return the constraints. */
const struct xml_node **plan_constraints(const struct xml_node *plan);

/*! \brief Return the elements with this name, such as "property", that the cluster lacks. */
const struct xml_node **plan_settings(const struct xml_node *plan, const char *name);

/*! \brief Check whether an element has this name. */
bool plan_is(const struct xml_node *n, const char *name);

/* The forms of a plan. */

/*! \brief Append a word for a shell, in quotes if it needs them. */
void shell_add_word(struct buf *b, const char *word);

/*! \brief Return the words of a line that shell_add_word() has written, null-terminated.
 */
const char **shell_split(const char *line);

/*! \brief Write the script that has the steps with this name: "aws", "node" or "cluster". */
void write_script(struct buf *b, struct parts *p, const struct xml_node *plan, const char *name);

/*! \brief Write a <file>. */
void write_file(struct buf *b, const struct xml_node *file);

void write_cib(struct buf *b, const struct xml_node *plan);

/*! \brief Write the attribute set of a <variant>, as a change of its resource. */
void write_cib_variant(struct buf *b, const struct xml_node *variant);

/*! \brief Write the <primitive> of a <resource>, inside its <clone> if it has one. */
void write_cib_resource(struct buf *b, const struct xml_node *resource);

/*! \brief Write the defaults of resources, as a change of the configuration. */
void write_cib_defaults(struct buf *b, const struct xml_node *plan);

void write_pcs(struct buf *b, const struct xml_node *plan);

void write_crm(struct buf *b, const struct xml_node *plan);

void write_sheet(struct buf *b, const struct xml_node *plan, enum language language);

#endif
