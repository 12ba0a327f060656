/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_UPGRADE_PAF_H
#define OCF_AWS_UPGRADE_PAF_H

#include "operate/operation.h"
#include "verdict/outdated.h"

/*
 * Hand the running databases of three nodes from PAF to ocf:aws:postgresql. Neither agent works
 * with the files of the other, so the clone is in maintenance from the first step to the last:
 *
 * 1. Each node converts its files, copies its promotion score, and sets PAF_CONVERTED.
 * 2. The last of them converts the resource, and removes these marks with the permanent scores.
 */

/*! \brief Take step 1 on this node. */
enum status paf_convert_files(struct operation *op, const struct outdated *x);

/*! \brief Add step 2 to a patch. */
enum status paf_use_own_agent(struct operation *op, const struct outdated *x,
                              struct xml_document *patch);

#endif
