/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_PAIR_H
#define OCF_AWS_POSTGRESQL_PAIR_H

#include "actions/effects.h"

/*
 * What two nodes do and three do not: the active database commits alone while it has no standby.
 *
 * The active node vouches for one run of the standby, once commits wait for that and it has all
 * earlier ones. They then wait until this run is known to have ended. A run never returns, so no
 * late or lost message can make that knowledge wrong.
 */

/*!
 * \brief Fail unless the other node has got the memory of this promotion, or has lost its own
 *
 * Behind a cut it would stay sure of its data, and take over if it won the fencing.
 */
int pair_require_told(struct node *n, const struct report *reports, bool is_forced) OCF_MUST_CHECK;

/*!
 * \brief Let the active database commit alone, unless a standby may be about to take over
 *
 * \param[in] reports    as they were just read, or nullptr
 * \param[in] is_forced  the operator has declared the other node off
 */
int pair_go_alone(struct node *n, const struct report *reports, bool is_forced) OCF_MUST_CHECK;

/*! \brief For the active node: restore what a restart of Pacemaker on both nodes has erased. */
int pair_renew_memory(struct node *n) OCF_MUST_CHECK;

/*! \brief The monitor of the active database. At rest it starts no program. */
int pair_lead(struct node *n, const struct server_view *view) OCF_MUST_CHECK;

/*! \brief For the active node, when the cluster has stopped or fenced the other one. */
int pair_after_stop(struct node *n, const struct server_view *view) OCF_MUST_CHECK;

/*! \brief Vouch for the standby, for which commits were told to wait. This may take long. */
int pair_vouch(struct node *n) OCF_MUST_CHECK;

/*! \brief For a takeover from another region: make this node's data the only complete one. */
int pair_choose(struct node *n) OCF_MUST_CHECK;

#endif
