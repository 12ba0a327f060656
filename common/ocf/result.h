/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_RESULT_H
#define OCF_AWS_RESULT_H

#include "base/error.h"
#include "ocf/aws_params.h"

/* The state of a resource, as a probe finds it. */
enum ocf_state {
    OCF_ACTIVE,      /* active on this node */
    OCF_PROPAGATING, /* active on this node, but AWS is still applying the change: a start waits */
    OCF_DEGRADED,    /* active on this node, but a part of the resource has a fault */
    OCF_FAILED,      /* on this node, but the service does not work */
    OCF_ELSEWHERE,   /* active on another node */
    OCF_INACTIVE,    /* active on no node */
    OCF_UNKNOWN,     /* not known; this must never count as "not running" */
};

enum ocf_operation {
    OCF_OP_START,
    OCF_OP_STOP,
    OCF_OP_MONITOR, /* a monitor with an interval */
    OCF_OP_PROBE,   /* a monitor without an interval */
    OCF_OP_RELOAD,
    OCF_OP_VALIDATE,
};

/*!
 * \brief The exit code of a monitor or probe; a pure function
 *
 * If AWS does not answer, a recurring monitor returns what \p on_unknown asks for, and a probe
 * relies on what a start leaves on this node. An error would stop a healthy service because of an
 * API outage. That does more harm than an unverified state.
 *
 * \param[in] local       state that this node shows without AWS: ACTIVE, INACTIVE or UNKNOWN
 * \param[in] on_unknown  value of the parameter on_unknown
 *
 * Source: OCF Resource Agent API 1.1, "Exit status"; Pacemaker Administration, "How are OCF return
 * codes interpreted".
 */
int result_exit_code(enum ocf_state v, enum ocf_operation operation, enum ocf_state local,
                     enum on_unknown on_unknown);

/*!
 * \brief The exit code of an action that failed with \p code, -ERR_x; a pure function
 *
 * 2: a parameter is wrong for this node; 6: a parameter is wrong for every node; 4: IAM denies an
 * action; 1: any other error, which may pass without help from the operator.
 */
int result_exit_code_of_error(int code);

/*! \brief The name of a state for the log, such as "ACTIVE"; static storage. */
const char *result_state_name(enum ocf_state v);

#define RESULT_REASON_MAX 128 /* longest exit reason that Pacemaker keeps, in characters */

/*!
 * \brief Write an exit reason: the error, the object, the AWS request id, and advice
 *
 * If the reason is too long, the request id is left out and the error is cut, but never the advice.
 *
 * \param[in]  prefix  state of the resource, such as "serving; cannot ask AWS"
 * \param[out] out     at most RESULT_REASON_MAX bytes and a NUL
 */
void result_reason(const char *prefix, const struct err *e, char out[RESULT_REASON_MAX + 1]);

/*!
 * \brief If a text is longer than \p room, remove the AWS CLI command that the text advises to run
 *
 * If the command were only cut, it could look complete. Instead of the command, the text then says
 * that the command is in the log.
 */
void result_drop_cut_command(char *text, size_t room);

/*!
 * \brief Shorten a text to the length of an exit reason
 *
 * The advice after the last "; " is kept. An AWS CLI command in the text is not cut, but removed.
 */
void result_shorten(char *text);

/*! \brief Write the same text as result_reason(), but with room for \p size - 1 characters. */
void result_line(const char *prefix, const struct err *e, char *out, size_t size);

#endif
