/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ACTIONS_H
#define OCF_AWS_ACTIONS_H

#include "cluster/lease.h"
#include "ocf/agent.h"

/* For the framework only: the actions, and the functions that they share. */

/*! \brief Run an action and return its exit code. */
int ocf_monitor(struct ocf_ctx *ctx);
int ocf_start(struct ocf_ctx *ctx);
int ocf_reload(struct ocf_ctx *ctx);
int ocf_stop(struct ocf_ctx *ctx);
int ocf_validate(struct ocf_ctx *ctx);

/*! \brief After a stop that has succeeded: forget its parameters, or warn that it had none. */
void ocf_end_stop(const struct ocf_ctx *ctx);

/*
 * The agent stores the parameters of a running resource. If somebody then sets a parameter to an
 * invalid value, the agent keeps using the stored parameters until the value is corrected.
 */

/*! \brief Record that this resource holds what a set of stored parameters names. */
void ocf_claim(const struct ocf_ctx *ctx, const char *set, size_t len);

/*! \brief Copy such a set without what other resources hold. Returns false if nothing is left. */
bool ocf_own_part(const struct ocf_ctx *ctx, const char *set, size_t len, struct buf *ret);

/*!
 * \brief Replace the parameters in the environment with the stored parameters
 *
 * \return false if no parameters are stored; then the environment is unchanged
 */
bool ocf_restore_params(const struct ocf_ctx *ctx);

/*! \brief As ocf_restore_params(), with only the part that ocf_own_part() leaves. */
bool ocf_restore_held_params(const struct ocf_ctx *ctx);

/*! \brief Copy the parameters of the environment into a set. */
void ocf_get_params(const struct ocf_ctx *ctx, struct buf *ret);

/*! \brief Put the parameters of a set into the environment: all, unless \p matters is given. */
void ocf_set_params(const struct ocf_ctx *ctx, const struct buf *set, param_filter *matters);

/*! \brief As ocf_changed_param(), for the parameters that need a restart, such as an address. */
const char *ocf_changed_identity(const struct ocf_ctx *ctx);

/*!
 * \brief As ocf_restore_held_params(), for the next identity that it has had without a stop
 *
 * \param[in,out] position  0 in the first call
 *
 * \return false after the last identity; all of them are then forgotten
 */
bool ocf_restore_earlier_params(const struct ocf_ctx *ctx, size_t *position);

/*! \brief Buffer all further output and log messages, until ocf_release_output() is called. */
void ocf_hold_output(void);

/*! \brief Return all lines that this action has printed or buffered. */
const char *ocf_output(void);

/*! \brief End the output of the action. Buffered lines are dropped unless \p print is true. */
void ocf_release_output(bool print);

/*
 * A lasting fault is printed and logged only when it begins, changes and ends, because Pacemaker
 * writes the output of every monitor into its log. Even without new output, Pacemaker keeps showing
 * the first exit reason as long as the exit code stays the same.
 */

/*! \brief Buffer the output of this monitor if the previous monitor reported a fault. */
void ocf_hold_repeated_warning(const struct ocf_ctx *ctx);

/*! \brief Print the buffered output, unless the previous monitor printed the same text. */
void ocf_end_repeated_warning(const struct ocf_ctx *ctx, int exit_code);

/*!
 * \brief Publish the fault of a recurring monitor that is degraded, or withdraw it after a success
 *
 * \param[in] exit_code  the exit code of the action that has just run
 */
void ocf_update_fault(const struct ocf_ctx *ctx, int exit_code);

/*! \brief Publish that this monitor has repaired the fault \p why. */
void ocf_show_repair(const struct ocf_ctx *ctx, const struct err *why);

/*! \brief Publish the error that this start is waiting for. */
void ocf_show_awaited(const struct ocf_ctx *ctx, const struct err *why);

/*! \brief A short time for setting a node attribute, even after the deadline of a monitor. */
struct deadline ocf_attribute_deadline(const struct ocf_ctx *ctx);

/*! \brief Validate in the environment of Pacemaker, and name each variable that differs. */
void ocf_adopt_environment(const struct ocf_ctx *ctx);

/*! \brief Print findings, and move them to those of the action. */
void ocf_take_findings(const struct ocf_ctx *ctx, struct findings *list);

/*! \brief Print the findings of validate-all as data, if check/validation.h has asked for that. */
void ocf_print_findings(const struct ocf_ctx *ctx);

/*
 * An answer from AWS that lacks an object, such as a route, may just be out of date. The agent then
 * reads the object again, up to OCF_CONFIRM_TIMES times, with pauses of OCF_CONFIRM_MS.
 */
constexpr int OCF_CONFIRM_MS = 2000;
constexpr int OCF_CONFIRM_TIMES = 3;

/*! \brief Run the agent's probe. */
void ocf_probe(struct ocf_ctx *ctx, struct ocf_probe *ret);

/*! \brief Whether a probe has found the resource elsewhere or nowhere. */
bool ocf_is_lost(const struct ocf_probe *p);

/*! \brief If AWS no longer shows an active resource here, probe again until that is certain. */
void ocf_confirm_loss(struct ocf_ctx *ctx, struct ocf_probe *p);

/*! \brief Ask the cluster whether this start belongs to a switchover or a drain. */
enum lease_move ocf_planned_move(const struct ocf_ctx *ctx);

/*! \brief Whether a start that cannot take all links must fail, to let another node try. */
bool ocf_give_way(const struct ocf_ctx *ctx);

/* The state entry with ctx->left_links of the last start. Never rename it; see base/state.h. */
#define OCF_LEFT_KEY "left-links"

/*! \brief In a monitor of the active node: restore what is missing on this host, if allowed. */
void ocf_repair_local(struct ocf_ctx *ctx, struct ocf_probe *p);

/*! \brief In such a monitor: point wrong links here again, as far as allowed, and update \p p. */
void ocf_repair_links(struct ocf_ctx *ctx, struct ocf_probe *p);

/*!
 * \brief Choose the links that lead to a standby node by mistake; see strays.c
 *
 * \param[out] ret  has an element for each link, which must be false
 *
 * \return whether there are any
 */
bool ocf_choose_strays(struct ocf_ctx *ctx, bool *ret);

static inline void
ocf_follow_connections(struct ocf_ctx *ctx)
{
    if (ctx->agent->follow_connections != nullptr && ctx->operation != OCF_OP_RELOAD) {
        ctx->agent->follow_connections(ctx);
    }
}

/*! \brief Reset the timer of unknown_limit, and delete the node attribute unknown-RESOURCE. */
void ocf_forget_unknown(const struct ocf_ctx *ctx);

/*! \brief The name of an operation, such as "start". */
const char *ocf_operation_name(enum ocf_operation operation);

/*!
 * \brief If a line on stderr begins with this prefix, Pacemaker takes the rest of the line as the
 *        exit reason.
 */
#define OCF_REASON_PREFIX "ocf-exit-reason:"

/*! \brief Print a text to stderr as one line of printable ASCII. */
void ocf_print_line(const char *format, ...) OCF_PRINTF(1, 2);

/*! \brief Print and log the exit reason for a state that a probe has found, with no other advice.
 */
void ocf_report_state(const struct ocf_ctx *ctx, enum clients clients, const struct err *why);

#endif
