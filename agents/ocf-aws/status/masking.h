/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_MASKING_H
#define OCF_AWS_MASKING_H

#include "cluster/cib.h"

/*!
 * \brief Append the text of a report without its secrets. Its <snapshot> stays readable
 *
 * \param[in] c              tells which values are secret; empty if the cluster could not be asked
 * \param[in] spares_output  keep what the user's scripts have printed
 */
void masking_add(const struct cib *c, const char *report, bool spares_output, struct buf *ret);

#endif
