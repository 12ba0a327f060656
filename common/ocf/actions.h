/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ACTIONS_H
#define OCF_AWS_ACTIONS_H

#include "ocf/agent.h"

/* For the framework only: the actions, and the functions that they share. */

/*! \brief Run an action and return its exit code. */
int ocf_monitor(struct ocf_ctx *ctx);
int ocf_start(struct ocf_ctx *ctx);
int ocf_reload(struct ocf_ctx *ctx);
int ocf_stop(struct ocf_ctx *ctx);
int ocf_validate(struct ocf_ctx *ctx);

/*
 * The parameters with which the resource runs. If somebody changes a running resource to a wrong
 * value, the agent goes on with these parameters until the value is corrected.
 */

/*! \brief Keep the parameters of the environment, which must be valid. A failure is ignored. */
void ocf_keep_params(const struct ocf_ctx *ctx);

/*!
 * \brief Put the kept parameters into the environment, in place of those that it has
 *
 * \return false: there are none, and the environment is unchanged
 */
bool ocf_restore_params(const struct ocf_ctx *ctx);

/*! \brief Forget the parameters of a resource that was stopped. A failure is ignored. */
void ocf_forget_params(const struct ocf_ctx *ctx);

/*
 * A fault that lasts is printed and logged when it begins, changes and ends, not by each monitor:
 * Pacemaker writes the output of each monitor into its log. It keeps the exit reason as long as the
 * exit code stays the same.
 */

/*! \brief Before a monitor: keep its output back if the last monitor had a fault. */
void ocf_hold_repeated_warning(const struct ocf_ctx *ctx);

/*! \brief After an action: drop the output if the last monitor said the same, else print it. */
void ocf_end_repeated_warning(const struct ocf_ctx *ctx, int exit_code);

/*!
 * \brief After an action, let Pacemaker forget a degraded result whose cause has ended
 *
 * \param[in] exit_code  of the action
 */
void ocf_end_past_warning(const struct ocf_ctx *ctx, int exit_code);

/*!
 * \brief Print which settings of the cluster are missing, and the command that sets each
 *
 * They change nothing about what this node can do, so they are warnings.
 */
void ocf_check_cluster(struct ocf_ctx *ctx);

/*
 * If AWS does not show an object, the answer of AWS may be out of date. The agent then reads the
 * object again, up to OCF_CONFIRM_TIMES times, with pauses of OCF_CONFIRM_MS.
 */
#define OCF_CONFIRM_MS    2000
#define OCF_CONFIRM_TIMES 3

/*! \brief Run the agent's probe. */
void ocf_probe(struct ocf_ctx *ctx, struct ocf_probe *ret);

/*!
 * \brief Whether a call failed only because no time, or almost no time, was left for the action.
 */
bool ocf_is_cut_short(const struct ocf_ctx *ctx, const struct err *e);

/*! \brief Forget since when the state has been unknown. See the parameter unknown_limit. */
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

/*! \brief Keep what is printed from now on until ocf_release_output(). */
void ocf_hold_output(void);

/*! \brief All lines that were printed or kept since the last ocf_release_output(). */
const char *ocf_output(void);

/*! \brief Print the kept lines, or drop them, and print at once again. */
void ocf_release_output(bool print);

/*! \brief Print an exit reason. One that is too long is first printed in full. */
void ocf_print_reason(const char *what, const char *advice);

/*! \brief Log an error and print it as the exit reason. */
void ocf_report(const struct ocf_ctx *ctx, int priority, const char *prefix, const struct err *e);

#endif
