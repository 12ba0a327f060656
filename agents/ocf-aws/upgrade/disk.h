/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_UPGRADE_DISK_H
#define OCF_AWS_UPGRADE_DISK_H

#include "operate/operation.h"
#include "verdict/outdated.h"

/*! \brief Give a disk and its check what design/part_placement.c gives new ones. */
enum status disk_confine(struct operation *op, const struct outdated *x,
                         struct xml_document *patch);

/*! \brief Put drbd-fence-peer before the handlers of drbd-utils in the files of this node. */
enum status disk_wrap_handler(struct operation *op, const struct outdated *x);

/*! \brief Give the disk of this node the secret in the file of --secret. */
enum status disk_give_secret(struct operation *op, const struct outdated *x);

#endif
