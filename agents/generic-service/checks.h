/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CHECKS_H
#define OCF_AWS_CHECKS_H

#include "ocf/agent.h"

struct checks_result {
    /*
     * The first check that has not passed; code 0 if all have. -ERR_SERVICE: it has failed.
     * -ERR_DEADLINE: it hangs. Any other code: it could not be run.
     */
    struct err why;
    bool is_running; /* all checks have passed, or at least check_port has */
};

/*! \brief Run check_port, check_url and check, in this order, until one does not pass. */
void checks_run(const struct ocf_ctx *ctx, struct deadline d, struct checks_result *ret);

/*!
 * \brief Try checks that were changed while the service runs
 *
 * \return -ERR_PARAM until they have passed once, so that the old ones stay in effect; else 0
 */
int checks_try_changed(const struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether this action has other checks than those with which the service runs. */
bool checks_are_changed(const struct ocf_ctx *ctx);

/*!
 * \brief In a restart for changed checks, put the old ones into effect if they pass
 *
 * After a refresh, Pacemaker applies a changed check by a restart instead of a reload.
 */
bool checks_fall_back(const struct ocf_ctx *ctx);

/*! \brief Forget these old checks, at the end of a start. */
void checks_end_restart(const struct ocf_ctx *ctx);

/*! \brief Whether the service is known not to work, as opposed to a check that could not be run. */
bool checks_have_failed(const struct checks_result *r);

#endif
