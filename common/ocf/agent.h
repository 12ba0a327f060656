/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_AGENT_H
#define OCF_AWS_AGENT_H

#include "aws/client.h"
#include "aws/ec2.h"
#include "findings/finding.h"
#include "ocf/link_ops.h"
#include "ocf/metadata.h"

/*
 * The framework of an OCF resource agent. An agent describes itself in a struct ocf_agent and
 * implements a few callbacks. The framework builds the actions from them, so that all agents behave
 * alike:
 *
 *   monitor  monitor.c  probe, then write_deferred
 *   start    start.c    probe; acquire what is missing; probe until everything is active
 *   stop     stop.c     release_local, then release_remote
 *
 * An agent whose resource has roles needs a life cycle of its own, and sets `act` instead.
 *
 * An agent that moves something at AWS builds its callbacks from the functions of link.h.
 *
 * Source: OCF Resource Agent API 1.1; Pacemaker Administration, "Resource Agents".
 */

struct ocf_agent {
    struct metadata_agent metadata; /* name, texts, parameters and actions */
    size_t params_size;             /* size of the agent's parameter struct */
    size_t aws_offset;              /* offset of struct aws_params in the parameter struct */
    const struct link_ops *links;   /* NULL if the agent changes nothing at AWS */
    bool has_no_clients;            /* no fault of the resource affects clients */
    /*
     * The agent runs commands of the user and handles no credentials. The commands may gain
     * privileges and write core files. A stop also calls check(), and uses the last valid
     * parameters if that fails.
     */
    bool runs_user_commands;
    /* Returns whether a child may run a program of the user, which may gain privileges. Optional.
     */
    bool (*has_user_program)(void);

    /*!
     * Check that the parameters fit together, and call ocf_check_interface() for the network
     * interface. Every action except stop calls this function. It must not send requests to AWS.
     * May be NULL.
     */
    int (*check)(struct ocf_ctx *ctx, struct err *e);

    /*!
     * Run any action but validate-all, and return its exit code. This replaces probe(), acquire()
     * and the releases. The agent gets promote, demote and notify if its metadata lists them.
     */
    int (*act)(struct ocf_ctx *ctx);

    /*!
     * Find out where the resource is active. The callback must not change anything at AWS or on the
     * network interfaces. A recurring monitor may store what it has learned in the node's state
     * directory. If local information already gives the answer, the callback may skip the request
     * to AWS. It must ask AWS whenever ocf_must_query_aws() returns true.
     */
    void (*probe)(struct ocf_ctx *ctx, struct ocf_probe *ret);

    /*!
     * Make the changes that the last probe found necessary to activate the resource on this node.
     *
     * \param[in]  rewrite  if true, also repeat changes that AWS already shows, because the read
     *                      may be out of date
     * \param[out] e        the error, if a write failed or had no answer
     */
    enum ocf_acquired (*acquire)(struct ocf_ctx *ctx, bool rewrite, struct err *e);

    /*!
     * Make only the changes of acquire() that are on this host, without an answer of the API. A
     * start calls this when a planned move returns, and in a restart. NULL if the agent changes
     * nothing at AWS.
     */
    int (*acquire_local)(struct ocf_ctx *ctx, struct err *e);

    /*!
     * Return whether clients get what acquire() would write, judged without the API. A start that
     * the API does not answer then ends as a restart does. May be NULL.
     */
    bool (*is_in_effect)(struct ocf_ctx *ctx);

    /*!
     * Restore what another program has removed from this host, if that is safe. Only a recurring
     * monitor with on_drift=repair calls this function. Returns whether it did. May be NULL.
     */
    bool (*restore_local)(struct ocf_ctx *ctx);

    /*!
     * Release the resource on this host, without the help of AWS. It is not an error if the
     * resource is already released.
     */
    int (*release_local)(struct ocf_ctx *ctx, struct err *e);

    /*!
     * Release the resource at AWS, if it is assigned to this node. A failure is only a warning,
     * because the next node's start takes the resource over anyway. May be NULL.
     */
    int (*release_remote)(struct ocf_ctx *ctx, struct err *e);

    /*!
     * Make the changes at AWS that an earlier start could not make, and update the result of the
     * probe. Only a recurring monitor of the active node calls this function. May be NULL.
     */
    void (*write_deferred)(struct ocf_ctx *ctx, struct ocf_probe *p);

    /*!
     * Check that packets can pass through this node, and report a fault in \p p. The resource
     * becomes degraded at most. Called last by a recurring monitor of the active node, and by a
     * start or reload that has succeeded. May be NULL.
     */
    void (*check_traffic)(struct ocf_ctx *ctx, struct ocf_probe *p);

    /*!
     * Look after the clients' connections; see vip/open_connections.h. Called by a start before
     * acquire(), by a recurring monitor of the active node before it asks AWS, by a stop
     * after the release, and after preflight(). It must not send requests. May be NULL.
     */
    void (*follow_connections)(struct ocf_ctx *ctx);

    /*!
     * Check permissions and objects at AWS for validate-all with OCF_CHECK_LEVEL=10. Prints the
     * results with OCF_FINDING(). May be NULL.
     */
    void (*preflight)(struct ocf_ctx *ctx);

    /*!
     * Check the settings of the cluster for validate-all with OCF_CHECK_LEVEL=10; check_all() of
     * check/check.h does that. May be NULL.
     */
    void (*check_cluster)(const char *resource, struct aws_client *client, struct deadline d,
                          struct findings *ret);

    /*!
     * Print a line with ocf_print_location() for each place at AWS that leads clients somewhere.
     * Only agents that move clients between regions have this callback.
     */
    int (*locate)(struct ocf_ctx *ctx, struct err *e);

    /*! Free the memory that the callbacks have stored in the agent's struct. May be NULL. */
    void (*done)(struct ocf_ctx *ctx);
};

/* The default actions and timeouts for an agent's metadata. */
extern const struct metadata_action ocf_standard_actions[];

/* One action of one resource: its input, the node's state directory, and the AWS client. */
struct ocf_ctx {
    const struct ocf_agent *agent;
    void *params; /* the agent's parameter struct */
    const struct aws_params *aws_params;
    const char *instance; /* name of the resource in the cluster, such as "vip" */
    enum ocf_operation operation;
    const char *interval; /* interval of a recurring monitor in ms; NULL for all other actions */
    bool role_stopped;    /* true only for a recurring monitor of role Stopped */
    unsigned depth;       /* OCF_CHECK_LEVEL */
    struct deadline deadline;
    struct cache cache;
    struct aws_client client;
    struct links links;
    struct buf *left_links; /* the links that this start goes on without; NULL in other actions */
    bool has_released;      /* this stop may have released a link */
    bool is_restart;        /* this start has proof that the links still lead here; see restart.h */
    struct err list_error;  /* why this start has read by id, or code 0; see vip/known_ids.h */
    uint64_t list_error_ms;
    enum ocf_state monitored;  /* the state that ocf_monitor() has found */
    uint64_t grace_ms;         /* how long after its deadline a monitor may set a node attribute */
    struct findings *findings; /* of validate-all; NULL in all other actions */
    struct findings
        *faults; /* of a recurring monitor; NULL if `ocf-aws status` shall not see them */
};

#define OCF_REWRITE_FAILED "active according to AWS; writing it again failed"
#define OCF_NOT_COMPLETED  "takeover not completed"

/*! \brief Run the action that argv[1] names, and return its exit code. Called by main(). */
int ocf_main(const struct ocf_agent *agent, int argc, char **argv);

/*! \brief As ocf_main(), with another clock. \p arg is that of struct deadline. */
int ocf_main_on(const struct ocf_agent *agent, const struct clock_ops *clock, void *arg, int argc,
                char **argv);

/* --- for callbacks ---------------------------------------------------------------------------- */

/*! \brief Whether this is a recurring monitor on the node where the resource should be active. */
bool ocf_is_active_monitor(const struct ocf_ctx *ctx);

/*! \brief Whether this is the recurring monitor of a promoted instance. */
bool ocf_is_promoted_monitor(void);

/*! \brief Whether Pacemaker's executor runs this action. */
bool ocf_is_run_by_cluster(void);

/*! \brief The name of this node in the cluster; NULL unless Pacemaker's executor runs this action.
 */
const char *ocf_node(void);

/*!
 * \brief Whether this action may change anything. Call it right before each change of a monitor
 *
 * A monitor only reports while its resource is unmanaged, or while that is not known. The function
 * asks the cluster, because a recurring monitor keeps the environment of its first run.
 */
bool ocf_may_change(const struct ocf_ctx *ctx);

/*
 * The name of the state entry that holds the stored parameters. Each is stored as "NAME=VALUE" and
 * ends with a NUL, because a value may contain line breaks. Never change the name, because the next
 * release must find the entry after an upgrade.
 */
#define OCF_PARAMS_KEY "parameters"

/*! \brief Store the current parameters, which must be valid. A failure is ignored. */
void ocf_keep_params(const struct ocf_ctx *ctx);

typedef bool param_filter(const struct param *p);

/*!
 * \brief Replace the parameters that matter by those of the entry \p what, such as OCF_PARAMS_KEY
 *
 * \return false if they are the same, or if the entry is missing or about another identity
 */
bool ocf_load_stored(const struct ocf_ctx *ctx, const char *what, param_filter *matters);

/*!
 * \brief Compare the parameters of this action with those with which the resource runs here
 *
 * \return the name of the first that \p matters and differs; NULL if none does, or none is stored
 */
const char *ocf_changed_param(const struct ocf_ctx *ctx, param_filter *matters);

/*!
 * \brief Check whether probe() must ask AWS even if local information already gives the answer
 *
 * A start must ask AWS to find out which changes are needed. A monitor of role Stopped asks AWS to
 * refresh the caches of a standby node, so that a start on the standby node needs fewer requests.
 */
bool ocf_must_query_aws(const struct ocf_ctx *ctx);

/*!
 * \brief Convert the return value of a write to a result of acquire(): ACCEPTED, UNCONFIRMED or
 *        FAILED.
 */
enum ocf_acquired ocf_write_result(int rc);

/*!
 * \brief Print and log a problem that does not make the action fail
 *
 * \param[in] prefix  the consequence, such as "Elastic IP left as it is"
 */
void ocf_warn(const struct ocf_ctx *ctx, const char *prefix, const struct err *e);

/*!
 * \brief Print and log an exit reason: "CLIENTS, NOTE: cause; remedy"
 *
 * All exit reasons of start, stop, monitor and reload-agent go through this function or through
 * ocf_report_state().
 *
 * \param[in] note  a few words about the resource or the action, such as "stop failed"; may be NULL
 */
void ocf_report(const struct ocf_ctx *ctx, int priority, enum clients clients, const char *note,
                const struct err *e);

/*! \brief Print a finding of preflight(), and keep it for the result. Use OCF_FINDING(). */
void ocf_finding(const struct ocf_ctx *ctx, const char *const *words);

/* OCF_FINDING(ctx, "id", "name", text, ...); see FINDING(). */
#define OCF_FINDING(ctx, ...) ocf_finding((ctx), (const char *const[]){__VA_ARGS__, nullptr})

/*! \brief Report a check of preflight() that has passed. Use OCF_PASSED(). */
void ocf_passed(const struct ocf_ctx *ctx, const char *phrase, const char *const *words);

/* OCF_PASSED(ctx, "phrase", "name", text, ...); see PASSED(). */
#define OCF_PASSED(ctx, phrase, ...)                                                               \
    ocf_passed((ctx), (phrase), (const char *const[]){"passed", __VA_ARGS__ __VA_OPT__(, ) nullptr})

/*! \brief Report an error as a finding of preflight(); see findings_add_error(). */
void ocf_finding_error(const struct ocf_ctx *ctx, const struct err *e);

/*! \brief Report the check named \p what: the error in \p e, or else that it has passed. */
void ocf_finding_of(const struct ocf_ctx *ctx, const char *what, const struct err *e);

/*! \brief The same for a check that is named by a phrase of the catalogue. */
void ocf_finding_of_phrase(const struct ocf_ctx *ctx, const char *phrase, const struct err *e);

/* --- the node's state directory --------------------------------------------------------------- */

/*! \brief Return the key of this resource's entry \p what. The caller frees the key. */
char *ocf_key(const struct ocf_ctx *ctx, const char *what);

/*!
 * \brief Append the content of this resource's entry \p what to \p ret. Returns false if the entry
 *        does not exist.
 */
bool ocf_entry_get(const struct ocf_ctx *ctx, const char *what, struct buf *ret);

/*!
 * \brief Write this resource's entry \p what. A failure is ignored
 *
 * If \p text has overflowed, the entry is removed, because a truncated text could be mistaken for a
 * complete text.
 */
void ocf_entry_put(const struct ocf_ctx *ctx, const char *what, const struct buf *text);

/*! \brief Remove this resource's entry \p what. A failure is ignored. */
void ocf_entry_drop(const struct ocf_ctx *ctx, const char *what);

/*! \brief Store the current time as the time of the event \p what. A failure is ignored. */
void ocf_time_note(const struct ocf_ctx *ctx, const char *what);

/*!
 * \brief Find out how long ago ocf_time_note() stored the time of an event
 *
 * \param[out] ret_ms  unchanged if the time is not known
 *
 * \return true if the time is known; false, for example, after a reboot of the node
 */
bool ocf_time_since(const struct ocf_ctx *ctx, const char *what, uint64_t *ret_ms) OCF_MUST_CHECK;

/*! \brief Whether a monitor of any resource on this node has lately had a degraded result. */
bool ocf_was_degraded_within(const struct ocf_ctx *ctx, const char *resource, const char *interval,
                             uint64_t limit_ms);

#endif
