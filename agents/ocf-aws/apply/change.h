/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CHANGE_H
#define OCF_AWS_CHANGE_H

#include "design/design.h"

/* The change of one service, made in a copy of the CIB. */

/* A line of a plan. */
struct plan_line {
    const char *service; /* "cluster" for what all services share */
    const char *node;    /* on which a step makes the change, or "" */
    char sign;           /* +, ~ or - */
    const char *text;
    bool is_detail; /* it follows from another line */
};

/* A value before and after a change; "" stands for none. */
struct transition {
    const char *from;
    const char *to;
};

/* What the changes of all services add up to. */
struct effects {
    struct {
        struct plan_line *items;
        size_t n;
    } lines;
    struct list notes;
    struct list touched; /* the resources that are added or changed */
    struct list removed;
    struct list affected; /* the primitives that the changing services have now */
};

struct change {
    const struct terminal *t;
    const char *service;
    const struct cib *result;
    struct effects *effects;
    struct cib before; /* a copy of `result` before this change */
    struct cib old;    /* what the present definition makes; empty for a new service */
    struct cib wanted; /* empty for a removal */
    bool has_new_keys; /* lines in the file's words explain what differs between the two */
    struct list
        tuned; /* what either definition names under `resources`; no such line explains it */
    struct list removed;
};

/* XPath for the resources of all kinds below <configuration>. */
#define ALL_RESOURCES "resources//*[self::primitive or self::group or self::clone]"

/* --- change.c --- */

/*! \brief Begin a change whose first members are set. Either design may be nullptr. */
void change_begin(struct change *c, const struct design *old, const struct design *wanted);

void change_done(struct change *c);

void change_add_line(const struct change *c, char sign, bool is_detail, const char *text);

/*! \brief Return the line for a value that comes, changes or goes. */
struct plan_line change_line_of_value(const char *service, const char *what,
                                      struct transition value);

/*! \brief Add the line for a resource or constraint. */
void change_show(const struct change *c, char sign, const struct xml_node *n);

/*! \brief Return the resource, constraint or level of a CIB that has the id of \p n, or nullptr. */
const struct xml_node *change_find(const struct cib *in, const struct xml_node *n);

/*! \brief Whether a resource serves other services too. */
bool change_is_shared(const struct change *c, const struct xml_node *resource);

/*! \brief Return the ids of the resources that a constraint names. */
struct list change_named_by(const struct xml_node *constraint);

/*! \brief Return a value in the sets without rules of an element, or "". */
const char *change_get_pair(const struct xml_node *owner, const char *tag, const char *name);

/*!
 * \brief Set such a value, or remove it for ""
 *
 * \param[in] tag  of the sets, such as "meta_attributes"
 */
void change_set_pair(const struct xml_node *owner, const char *tag, const char *name,
                     const char *value);

/*! \brief Return the operation of a primitive that has the name and the role of \p op, or nullptr.
 */
const struct xml_node *change_find_op(const struct xml_node *primitive, const struct xml_node *op);

/*! \brief Whether two elements, or nullptr, say the same. Their ids and those within do not count.
 */
bool change_is_alike(const struct xml_node *a, const struct xml_node *b);

/*! \brief Set a property that records a service, or remove it for "". */
void change_record(const struct cib *c, const char *name, const char *value);

/* --- change_merge.c --- */

/*! \brief Give the result what `wanted` has. */
const char *change_merge(struct change *c, const struct design *wanted);

/* --- change_removal.c --- */

/*! \brief Remove the resources that `old` has and `wanted` lacks, with their constraints. */
const char *change_remove(struct change *c, const char *anchor);

/*! \brief Disable resources, which are about to be removed, in a copy of the CIB. */
void change_stop(struct list removed, const struct cib *copy);

/*! \brief Whether a resource is still disabled as change_stop() has left it. */
bool change_has_stopped(const struct cib *c, const char *id);

#endif
