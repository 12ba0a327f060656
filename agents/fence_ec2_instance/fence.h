/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FENCE_H
#define OCF_AWS_FENCE_H

#include "aws/ec2_instances.h"
#include "base/log.h"
#include "base/message.h"
#include "cluster/cib.h"
#include "cluster/cluster_copy.h"
#include "cluster/node_search.h"
#include "options.h"

/* Source: ClusterLabs fence-agents, FenceAgentAPI.md, "Agent Operations and Return Values". */
enum fence_exit {
    FENCE_EXIT_OK = 0,
    FENCE_EXIT_FAILED = 1,
    FENCE_EXIT_OFF = 2, /* the instance is off; returned only by the `status` action */
};

/* The instance to fence. */
struct fence_target {
    struct cluster_node node; /* the name is "" if only an instance was named */
    char id[AWS_ID_MAX];      /* "" until the id is known */
    bool is_found;            /* fence_find_target() has succeeded */
    bool is_holder;           /* the instance was chosen because it has an address of the node */
    bool hibernates;          /* a start would resume the processes of the node */
    enum ec2_instance_state state; /* set by the last successful fence_read_state() */
    char label[CLUSTER_NODE_NAME_MAX + AWS_ID_MAX]; /* for messages: "i-..." or "n1 (i-...)" */
};

/* A stop that EC2 may complete after the agent has handed over to the next fencing level. */
struct late_stop {
    char instance[AWS_ID_MAX]; /* "" if there is no such stop */
    bool restarts;             /* the action was `reboot` */
    uint64_t requested_s;      /* no request was sent after this time, in seconds since 1970 */
    char ban[AWS_ID_MAX + 64]; /* id of the location constraint; "" without a cluster */
    bool is_banned;            /* late_stop_begin() has created the constraint */
};

/* The settings that fence_has_turn() reads when it first needs them. */
struct turns {
    bool are_known;
    bool are_needed;   /* both sides of a split have quorum */
    uint64_t delay_ms; /* the longest fencing delay */
};

/* The state of one run of the fence agent, used by all actions. */
struct fence {
    const struct fence_options *options;
    struct cache cache;
    struct aws_client client;
    struct deadline deadline;   /* limits the whole action */
    struct deadline request;    /* limits one request; see fence_limit_request() */
    struct cluster_nodes nodes; /* empty if there is no cluster */
    /* The remaining members are set by fence_run(). */
    struct fence_target target;
    struct own_instance own;
    struct turns turns;
    struct aws_session *session; /* nullptr until fence_open_session() has succeeded */
    uint64_t begun_ms;           /* when this action began, on the monotonic clock */
    int64_t begun_s;             /* when this action began, in seconds since 1970 */
    uint64_t earlier_ms;         /* time from the first attempt to fence the node until begun_ms */
    uint64_t asked_ms;           /* time of operator_has_confirmed()'s last query */
    bool was_answered;           /* the last fence_poll_state() has succeeded */
    uint64_t reported_ms;        /* time of fence_report_waiting()'s last message */
    int reported_code;           /* the error code that fence_report_waiting() last printed */
    bool may_stop;               /* EC2 has accepted StopInstances, or may have done so */
    bool is_started;             /* fence_stop_and_wait() has already started the instance again */
    struct late_stop late_stop;  /* set by late_stop_begin() and late_stop_start_later() */
};

/* --- actions.c ------------------------------------------------------------------------------ */

/*! \brief Run the requested action, and return its exit code (enum fence_exit). */
int fence_run(struct fence *f);

/* --- off.c and on.c ------------------------------------------------------------------------- */

/*!
 * \brief Stop the instance, and wait until EC2 says that it is stopped or terminated
 *
 * \return 0 only after EC2 has reported this state; -ERR_DEADLINE when the instance was still
 *         running or stopping at the deadline; other errors as fence_is_final() describes
 */
int fence_stop_and_wait(struct fence *f, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether the last state that EC2 has reported is `stopping` or `shutting-down`. */
bool fence_is_going_off(const struct fence *f);

/*!
 * \brief Send one StartInstances request, unless the instance hibernates
 *
 * \param[out] ret_before  the state before the request; may be nullptr
 */
int fence_send_start(struct fence *f, enum ec2_instance_state *ret_before,
                     struct err *e) OCF_MUST_CHECK;

/*! \brief Whether a start that has failed with this error may succeed later without any help. */
bool fence_may_start_later(const struct err *e);

/*! \brief Start the instance, and wait until EC2 says that it is running. */
int fence_start_and_wait(struct fence *f, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether the start of a reboot must wait until Corosync has given the node up. */
bool fence_puts_off_start(const struct fence *f);

/*! \brief Start a stopped instance, and return as soon as EC2 has accepted the request. */
int fence_start_after_stop(struct fence *f, struct err *e) OCF_MUST_CHECK;

/* --- late_stop.c ---------------------------------------------------------------------------- */

/*! \brief Set f->late_stop, and ban all services from the target node. */
void late_stop_begin(struct fence *f);

/*! \brief Set f->late_stop for an instance that is stopped, and that EC2 does not start yet. */
void late_stop_start_later(struct fence *f);

/*! \brief Wait until f->late_stop has ended, start the instance if due, and lift the ban. */
void late_stop_wait(struct fence *f);

/*! \brief Do the work of late_stop_wait() for all bans in \p c, but without waiting. */
void late_stop_check_all(struct fence *f, const struct cib *c);

/*! \brief Lift the bans of the target node, after EC2 has reported its instance as off. */
void late_stop_forget(const struct fence *f);

/* --- target.c ------------------------------------------------------------------------------- */

/*!
 * \brief Set f->own from IMDS, before a search
 *
 * \return 0; errors as own_instance_identify(). With skip_race_check always 0
 */
int fence_prepare_search(struct fence *f, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Find the instance to fence, and set f->target.id. Does nothing after a success
 *
 * If only this node's own instance cannot be read, f->target.id is set too, but must not be
 * stopped.
 *
 * \return 0; errors as node_search_explain(), node_search_run() and fence_prepare_search()
 */
int fence_find_target(struct fence *f, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Check that this node's own instance is running, unless skip_race_check is set
 *
 * \return 0; -ERR_CONFLICT when the instance is being stopped; -ERR_SERVICE when it is still
 *         `pending`; other errors as own_instance_read()
 */
int fence_check_own(struct fence *f, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Read f->target.state, after finding the instance if its id is not known yet
 *
 * If the instance was chosen for an address that it no longer has, the function clears f->target.id
 * and fails with a temporary error.
 */
int fence_read_state(struct fence *f, struct err *e) OCF_MUST_CHECK;

/* --- turns.c -------------------------------------------------------------------------------- */

/*! \brief Whether this node may send a stop now, directly after fence_check_own(). */
bool fence_has_turn(struct fence *f);

/*! \brief Whether the turn for which this node waits begins within a few seconds. */
bool fence_turn_is_near(const struct fence *f);

/* --- monitor.c ------------------------------------------------------------------------------ */

/*! \brief Run the action `monitor`. Returns an exit code or -ERR_x. */
int fence_monitor(struct fence *f, struct err *e) OCF_MUST_CHECK;

/* --- operator.c ----------------------------------------------------------------------------- */

/*!
 * \brief Set f->earlier_ms to the time since the first attempt to fence the target
 *
 * Pacemaker ends an attempt after pcmk_reboot_timeout, 60 s by default, and begins another one.
 */
void operator_begin_attempt(struct fence *f);

/*!
 * \brief Print the command for declaring the node down, and show it in crm_mon
 *
 * \param[in] problem      why the agent cannot tell whether the node is down
 * \param[in] patience_ms  delay, counted from the first attempt, before crm_mon shows the command
 */
void operator_ask_to_confirm(struct fence *f, const char *problem, uint64_t patience_ms);

/*!
 * \brief Clean up once the node is known to be down
 *
 * Forget the time of the first attempt, and delete the node attribute that asks the operator to
 * confirm.
 */
void operator_end_attempts(struct fence *f);

/*!
 * \brief Whether an operator has confirmed that the node is down
 *
 * Asks Pacemaker at most every two seconds. After a confirmation, calls operator_end_attempts().
 */
bool operator_has_confirmed(struct fence *f);

/*!
 * \brief Show in crm_mon that a node's instance does not start
 *
 * \p reason is the text of the error, or the instance's state reason code from EC2.
 */
void operator_show_stopped(const struct fence *f, const char *node, const char *instance,
                           const char *reason);

/*! \brief Show in crm_mon that a node's instance is hibernated, and must not simply be started. */
void operator_show_hibernated(const struct fence *f, const char *node, const char *instance);

/*!
 * \brief Delete any fencing-NODE and restart-NODE attributes that are out of date
 *
 * The attributes are deleted on all nodes. Errors are only logged.
 */
void operator_tidy(struct deadline d);

/* --- fence.c -------------------------------------------------------------------------------- */

constexpr int FENCE_PAUSE_AFTER_ERROR_MS = 1000;

/*!
 * \brief Return the deadline for a call of Pacemaker's tools
 *
 * The deadline of `off`, `reboot` and `on` limits only the wait for EC2. These actions must still
 * ban the node or ask an operator after it, so each such call gets a time limit of its own.
 */
struct deadline fence_cluster_deadline(const struct fence *f);

/*! \brief Set and return the deadline for the next request, including its retries. */
struct deadline fence_limit_request(struct fence *f);

/*! \brief Open f->session for the target instance's region and account. */
int fence_open_session(struct fence *f, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether Pacemaker runs this action to fence a node. */
bool fence_is_for_cluster(const struct fence *f);

/*! \brief The time since the first attempt to fence the target, over all runs of the agent. */
uint64_t fence_took_ms(const struct fence *f);

/*! \brief Whether this state means that the instance is off. */
bool fence_is_off(enum ec2_instance_state state);

/*!
 * \brief Whether only an administrator can fix this error, so the action should fail at once
 *
 * All other errors may be temporary, for example when AWS does not answer, throttles, or refuses
 * expired credentials.
 */
bool fence_is_final(int code);

/*! \brief Print a text to stderr, unless the option `quiet` is set, and log it. */
void fence_print(const struct fence *f, int priority, const char *format, ...) OCF_PRINTF(3, 4);

/* --- waiting.c ------------------------------------------------------------------------------ */

/*!
 * \brief Print why the action is still waiting. A new problem is printed at once, and is then
 *        repeated every 30 s
 *
 * Pacemaker kills an agent at its timeout, so a message at the end of the action could be too late.
 *
 * \param[in] e  the problem; e->code is 0 if the instance is just not in the wanted state yet
 *
 * \return whether something was printed
 */
bool fence_report_waiting(struct fence *f, const struct err *e);

/*!
 * \brief fence_read_state() for a loop that waits for a state
 *
 * If the end of the action interrupts the read, and EC2 answered the previous read, the error
 * names the last known state and does not blame the API.
 */
int fence_poll_state(struct fence *f, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Sleep until it is time to read the state again
 *
 * \param[in]     read_ms     start time of the last read
 * \param[in]     has_failed  whether that read failed
 * \param[in,out] e           the current problem, as for fence_report_waiting()
 *
 * \return 0; -ERR_CANCELLED; at the deadline, e->code if it is set, and otherwise -ERR_DEADLINE
 */
int fence_pause(const struct fence *f, uint64_t read_ms, bool has_failed,
                struct err *e) OCF_MUST_CHECK;

#endif
