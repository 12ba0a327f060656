/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_VALIDATION_H
#define OCF_AWS_VALIDATION_H

#include "base/deadline.h"
#include "cluster/cib.h"
#include "findings/finding.h"

/*
 * The findings of a resource on this node, from its agent's validate-all. crm_resource runs the
 * agent, so that it gets the parameters that a start would get, with templates and secrets.
 * crm_resource ignores rules on node attributes. Their results go to an agent of ocf-aws in the
 * environment, where other users cannot read them.
 */

/*!
 * \brief Validate a resource on this node, and add the findings, each with the value "resource"
 *
 * An agent of another provider gives "passed" or "validation-failed". If the agent could not be
 * run, the finding is "validation-not-run".
 */
void validation_run(const struct cib *c, const struct xml_node *primitive, const char *node,
                    struct deadline d, struct findings *ret);

/*! \brief For an agent: set the parameters that rules give it on this node. */
void validation_adopt_parameters(void);

/*! \brief For an agent: whether validation_run() runs it. */
bool validation_is_asked(void);

/*! \brief For an agent: print the findings for validation_run(). */
void validation_print(const struct findings *list);

#endif
