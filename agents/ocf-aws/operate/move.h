/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_MOVE_H
#define OCF_AWS_MOVE_H

#include "operate/operation.h"

/*
 * The planned move of a service. The command only adds constraints. Pacemaker stops and starts, so
 * fencing and the guards of the data apply as in a failover.
 */

/* All of it lasts until the end of the command. */
struct move {
    const char *service; /* its id */
    const char *name;
    const char *from; /* "" if it runs nowhere */
    const char *to;
    const char *disturbed; /* the other services that restart or move with it */
    const char *stranded;  /* the companions that cannot follow it */
    bool leaves_companion; /* any companion would not run on the target */
    struct lease_constraint *constraints;
    size_t n;
};

/* --- move_plan.c: asks the scheduler, and changes nothing --- */

enum move_means {
    MOVE_BY_PREFERENCE, /* Pacemaker can still use another node if the target fails */
    MOVE_BY_BAN,
};

struct move move_make(const struct operation *op, const struct service *s, const char *to,
                      enum move_means means);

/*! \brief Find constraints that move a service and stop no other. Returns nullptr, or why not. */
const char *move_plan(const struct operation *op, const struct service *s, const char *to,
                      struct move *ret);

/*! \brief Return why the service would not stay without the constraints, or nullptr if it would. */
const char *move_would_return(const struct operation *op, const struct service *s, const char *to);

/* The names of running services, with spaces between. */
struct victims {
    const char *companions; /* no move is refused for their sake */
    const char *others;
};

/*! \brief Return the running services but \p except that a changed CIB would stop. */
struct victims move_victims(const struct operation *op, const struct simulation *result,
                            const struct service *except);

/* --- move_target.c --- */

/*! \brief Wait while a service moves, or a standby joins. nullptr stands for all services. */
enum status move_await_rest(struct operation *op, const char *service);

/*! \brief Refuse a service that has its own procedure, or does not run. */
enum status move_require_movable(struct operation *op, const struct service *s);

/*! \brief After a check: plan the move to \p wanted, or for nullptr to the best standby. */
enum status move_choose(struct operation *op, const struct service *s, const char *wanted,
                        bool must_stay, struct move *ret);

/* --- move_losses.c --- */

/* A zeroed struct is the state before the first question. */
struct consent {
    const char *agreed;   /* the losses that the operator has accepted */
    bool needs_new_check; /* the answer may have taken long, so check, choose and call again */
};

/*! \brief After a check: name what some moves would lose, and give up unless that is accepted. */
enum status move_ask_consent(struct operation *op, const struct move *moves, size_t n,
                             struct consent *c);

/* --- move.c --- */

/*! \brief Move a service until it answers, or bring it back. The constraints stay after a success.
 */
enum status move_run(struct operation *op, const struct move *m);

/*!
 * \brief Wait until a service runs on the target, or will not
 *
 * \param[in]  before       the CIB from before the change, to tell new failures from old ones
 * \param[out] ret_failure  why it will not; nullptr if it runs there
 */
enum status move_await_arrival(struct operation *op, const struct move *m, const struct cib *before,
                               const char **ret_failure);

/*! \brief Wait until a service runs on any node. Gives up when the cluster does. */
enum status move_await_running(struct operation *op, const char *service,
                               const struct service **ret);

/* --- readiness.c --- */

/*! \brief Wait until a node can take over a service, or for nullptr all but companions. */
enum status readiness_await(struct operation *op, const char *node, const char *service);

/*! \brief Whether a standby can take over, or with --force is not known to be unable. */
bool readiness_accepts(const struct operation *op, const struct standby *b);

/*! \brief Return a service that a node may run but could not take over now, or nullptr. */
const struct service *readiness_lacking(const struct operation *op, const char *node,
                                        const char *service);

/*! \brief Refuse to stop a service while AWS does not answer, which its next start would need. */
enum status move_require_aws(struct operation *op, const struct service *s);

#endif
