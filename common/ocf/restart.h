/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_RESTART_H
#define OCF_AWS_RESTART_H

#include "ocf/agent.h"

/*
 * A restart on the same node needs no answer from AWS if the links still lead here. That is proven
 * if all of this holds:
 *
 *   1. AWS has shown links here since this node booted, and has shown no loss since.
 *   2. The parameters are still the same.
 *   3. The stop has released nothing at AWS.
 *   4. The cluster has no ticket, so no other cluster can have started the resource.
 *   5. No other node has begun a start. At the stop, the resource was inactive on all of them.
 * Since then their histories of the resource are unchanged, and so is the membership of Corosync,
 *      without which a node could have come, started the resource, and lost its history by fencing.
 *
 * An entry in the state directory has a digest of the parameters while 1 and 3 hold. The stop
 * appends a digest of the cluster's state for 5.
 */

/*! \brief Note that links of the active resource lead to this node. */
void restart_note_here(const struct ocf_ctx *ctx);

/*! \brief Note that the links may lead elsewhere. */
void restart_forget(const struct ocf_ctx *ctx);

/*! \brief Note the state of the cluster at the end of a stop. */
void restart_note_stop(const struct ocf_ctx *ctx);

/*! \brief At the beginning of a start, move the entry to \p ret, so that a failure leaves none. */
void restart_take(const struct ocf_ctx *ctx, struct buf *ret);

/*! \brief Ask the cluster whether the entry from restart_take() proves that the links lead here. */
bool restart_is_proven(const struct ocf_ctx *ctx, const struct buf *entry);

#endif
