/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_UPGRADE_REPLICATION_H
#define OCF_AWS_UPGRADE_REPLICATION_H

#include "operate/operation.h"
#include "verdict/outdated.h"

/*
 * Hand running databases that replicate to ocf:aws:postgresql: from pgsql on two nodes, from PAF
 * on three, and from remote-copy in two regions. No agent works with the files of another, so the
 * clones are in maintenance from the first step to the last:
 *
 * 1. Each node converts its files and its attributes, and sets REPLICATION_CONVERTED.
 * 2. The last of them converts the resources, and removes these marks and all that only the former
 *    agents have used.
 */

/*! \brief Take step 1 on this node. */
enum status replication_convert_files(struct operation *op, const struct outdated *x);

/*! \brief Add step 2 for the resource db to a patch. */
enum status replication_convert_database(struct operation *op, const struct outdated *x,
                                         struct xml_document *patch);

/*! \brief Add step 2 for the resource db-copy to a patch. */
enum status replication_convert_copy(struct operation *op, const struct outdated *x,
                                     struct xml_document *patch);

#endif
