/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LINK_H
#define OCF_AWS_LINK_H

#include "ocf/agent.h"

/* Reads and changes the links that an agent describes by link_ops.h. */

/* --- for read() ------------------------------------------------------------------------------- */

/*! \brief Add a copy of a link. The text describes the fault, and is ignored for LINK_RIGHT. */
void link_add(struct ocf_ctx *ctx, const struct link *l, const char *format, ...) OCF_PRINTF(3, 4);

/*! \brief Forget all links, and free their memory. */
void link_clear(struct ocf_ctx *ctx);

/* --- for the callbacks of struct ocf_agent ---------------------------------------------------- */

/*! \brief Read the links from AWS into ctx->links. After an error, the list is empty. */
int link_read(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief Call shown_by_imds() of struct link_ops, and wait for IMDS no longer than \p max_ms. */
int link_ask_imds(struct ocf_ctx *ctx, uint64_t max_ms);

/*!
 * \brief Derive the state of the resource from the links that were last read
 *
 * \param[out] why  describes the wrong link that harms clients most; not set for ACTIVE
 *
 * \return ACTIVE if all links are right, DEGRADED if only some lead to this node, ELSEWHERE if none
 *         leads here but one leads to another node, and INACTIVE otherwise
 */
enum ocf_state link_state(const struct ocf_ctx *ctx, struct err *why);

/*!
 * \brief Combine the local state with the answers of IMDS and the API. For use in probe()
 *
 * \param[in]     stop_releases  true if a stop releases all links and leaves no other trace. If the
 *                               local state is UNKNOWN, the links then decide
 * \param[in,out] p              the caller must set p->local, and also p->why if the local state is
 *                               not ACTIVE
 */
void link_probe(struct ocf_ctx *ctx, bool stop_releases, struct ocf_probe *p);

/*!
 * \brief Point the links to this node, with parallel calls. For use in acquire()
 *
 * A failed call does not prevent the other calls.
 *
 * \param[in]  rewrite  see acquire() of struct ocf_agent
 * \param[out] e        the most serious error. Its code is -ERR_REJECTED if AWS has refused some
 *                      calls of an API action but accepted others
 */
enum ocf_acquired link_take(struct ocf_ctx *ctx, bool rewrite, struct err *e);

/*! \brief As link_take() without a rewrite, for each link i for which \p is_chosen[i] is true. */
enum ocf_acquired link_take_chosen(struct ocf_ctx *ctx, const bool *is_chosen, struct err *e);

/*! \brief Whether a list such as ctx->left_links has a link, with its present target. */
bool link_is_listed(const struct buf *list, const struct link *l);

/*! \brief Release the links that led to this node in the last read. For use in release_remote(). */
int link_release(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Use dry runs to test whether this node may change the links. For use in preflight()
 *
 * Links that already lead to this node are tested too, because the next failover may need the
 * permission. Calls with the same result are reported in one finding.
 *
 * \return true if AWS would allow all calls
 */
bool link_try(struct ocf_ctx *ctx, enum link_change change);

#endif
