/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_RESULT_H
#define OCF_AWS_RESULT_H

#include "base/message.h"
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

/* The result of a probe. */
struct ocf_probe {
    enum ocf_state state;
    enum ocf_state local; /* what this node shows without AWS: ACTIVE, INACTIVE or UNKNOWN */
    bool unconfirmed;     /* the state is UNKNOWN, but a single read suggests a loss */
    struct err why;       /* the reason or error, unless the state is ACTIVE */
};

/*
 * The result of acquire(), ordered from best to worst. If there are several writes, acquire()
 * returns the worst of their results.
 */
enum ocf_acquired {
    OCF_ACQUIRE_NOTHING,             /* nothing had to be written */
    OCF_ACQUIRE_ACCEPTED,            /* AWS accepted the writes; reads show them within seconds */
    OCF_ACQUIRE_UNCONFIRMED,         /* no answer to a write; a probe can show if it was done */
    OCF_ACQUIRE_REWRITE_UNCONFIRMED, /* a rewrite of a correct link got no answer */
    OCF_ACQUIRE_REPEAT,              /* no answer to a write; no probe can show if it was done */
    OCF_ACQUIRE_FAILED,
};

enum ocf_operation {
    OCF_OP_START,
    OCF_OP_STOP,
    OCF_OP_MONITOR, /* a monitor with an interval */
    OCF_OP_PROBE,   /* a monitor without an interval */
    OCF_OP_RELOAD,
    OCF_OP_VALIDATE,
    OCF_OP_PROMOTE,
    OCF_OP_DEMOTE,
    OCF_OP_NOTIFY,
};

/*!
 * \brief The exit code of a monitor or probe; a pure function
 *
 * If AWS does not answer, a recurring monitor returns what \p on_unknown asks for, and a probe
 * relies on the local state of this node. An error code would make Pacemaker stop a healthy service
 * because of an API outage, which does more harm than an unverified state.
 *
 * \param[in] local       state that this node shows without AWS: ACTIVE, INACTIVE or UNKNOWN
 * \param[in] on_unknown  value of the parameter on_unknown
 *
 * Source: OCF Resource Agent API 1.1, "Exit status"; Pacemaker Administration, "How are OCF return
 * codes interpreted".
 */
int result_exit_code(enum ocf_state v, enum ocf_operation operation, enum ocf_state local,
                     enum on_unknown on_unknown);

/*! \brief Whether the exit code of a monitor says that the resource works, in either role. */
bool ocf_is_healthy(int exit_code);

/*! \brief Whether it says that the resource runs with a fault, in either role. */
bool ocf_is_degraded(int exit_code);

/*!
 * \brief The exit code of an action that failed with \p code, -ERR_x; a pure function
 *
 * 2: a parameter is wrong for this node; 6: a parameter is wrong for every node; 4: IAM denies an
 * action; 1: any other error, which may go away by itself.
 */
int result_exit_code_of_error(int code);

#endif
