/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CHANGE_H
#define OCF_AWS_CHANGE_H

#include "setup/setup.h"

/*
 * A change of a service, made in a copy of the CIB. The functions that return a text return
 * nullptr, or else why the change is refused and what to do.
 */
struct change {
    const struct cib *live;
    struct cib result;   /* begins as a copy of `live` */
    struct cib old;      /* the plan for the options that the service has */
    struct cib wanted;   /* the plan for the new options */
    const char *shared;  /* the ids of resources that serve all services, beside fence devices */
    const char *touched; /* the ids of the resources that are added or changed */
    const char *removed; /* the ids of the resources that are removed */
    struct buf *lines;   /* gets a line for each change */
};

/* XPath for the resources of all kinds below <configuration>. */
#define ALL_RESOURCES "resources//*[self::primitive or self::group or self::clone]"

/* --- change.c --- */

/*! \brief Return the resource, constraint or alert of a CIB that has the id of \p n, or nullptr. */
const struct xml_node *change_find(const struct cib *in, const struct xml_node *n);

/*! \brief Add the line for a resource, constraint or alert. \p sign is +, ~ or -. */
void change_show(const struct change *c, char sign, const struct xml_node *n);

bool change_is_shared(const struct change *c, const struct xml_node *resource);

/*! \brief Return the ids of the resources that a constraint names. The array ends with nullptr. */
const char **change_named_by(const struct xml_node *constraint);

/*!
 * \brief Set an <nvpair> in the sets without rules of an element, or remove it for nullptr
 *
 * \param[in] tag  of the sets, such as "meta_attributes"
 */
void change_set_pair(const struct xml_node *owner, const char *tag, const char *name,
                     const char *value);

/*! \brief Set a parameter of a resource in `result`, or remove it for "", and show that. */
void change_parameter(const struct change *c, const struct xml_node *resource, const char *name,
                      const char *value);

/*! \brief Apply what differs between `old` and `wanted`, and add resources that are missing. */
const char *change_merge(struct change *c);

/* --- change_removal.c --- */

/*! \brief Remove the resources that `old` has and `wanted` lacks, with their constraints. */
const char *change_remove(struct change *c);

/*! \brief Disable the removed resources in another copy of `live`. */
void change_stop(const struct change *c, const struct cib *copy);

/* --- change_effects.c --- */

/*!
 * \brief Show what Pacemaker would stop and start, and refuse what would do harm
 *
 * \param[out] ret_running  the ids of the primitives of `wanted` that must run afterwards
 */
const char *change_predict(const struct change *c, const char **ret_running);

/*! \brief Ask the agents of ocf-aws whether their touched resources can start. \p file has
 * `result`. */
const char *change_validate(const struct change *c, const char *file, const char *node);

#endif
