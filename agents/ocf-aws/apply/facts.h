/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FACTS_H
#define OCF_AWS_FACTS_H

#include "definition/file.h"
#include "design/design.h"

/*! \brief Read the cluster with its status. Returns false, with \p ret_why, if none answers. */
bool facts_read_cluster(struct cib *ret, const char **ret_why);

/*!
 * \brief Gather the facts
 *
 * \param[in] live  the running cluster, with which the files must agree; or nullptr
 */
const char *facts_gather(const struct terminal *t, const struct cib *live, struct definitions all,
                         struct facts *ret);

#endif
