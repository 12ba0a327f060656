/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_VOLUMES_H
#define OCF_AWS_POSTGRESQL_VOLUMES_H

#include "server/replication.h"

/*
 * Recognise a restore from a snapshot. A volume that is created from one has a new id, which Nitro
 * shows as the serial number of the device. Xen shows none.
 */

/*! \brief Compare the ids with the recorded ones. */
int volumes_compare(const struct replica *r, enum volume_state *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Compare them, and record those of volumes that were added. */
int volumes_review(const struct replica *r, enum volume_state *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Record the present volumes as those on which the data is intact. */
int volumes_accept(const struct replica *r, struct err *e) OCF_MUST_CHECK;

#endif
