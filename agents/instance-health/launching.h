/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LAUNCHING_H
#define OCF_AWS_LAUNCHING_H

#include "cluster/cib.h"

/*! \brief Launch a program without the variables of this action. \p entry is one more, or nullptr.
 */
int launching_run(const char *const argv[], const char *entry, struct err *e) OCF_MUST_CHECK;

/*! \brief Launch the worker of this node, if a command such as `ocf-aws apply` calls it. */
void launching_answer_call(const struct cib *c, const char *node);

#endif
