/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_UNIT_H
#define OCF_AWS_UNIT_H

#include "base/deadline.h"
#include "base/error.h"

/* A unit of systemd, controlled with systemctl. */

#define UNIT_NAME_MAX 255

enum unit_state {
    UNIT_ACTIVE,
    UNIT_STOPPED, /* inactive, failed or not installed, and without processes */
    UNIT_BETWEEN, /* starting, stopping, waiting for a restart, or stopped with processes left */
    UNIT_UNKNOWN, /* systemd does not answer */
};

/*! \brief Check that systemctl takes the name neither for an option nor for a pattern. */
int unit_check_name(const char *unit, struct err *e) OCF_MUST_CHECK;

/*! \brief Returns 0 if systemd can start the unit, else -ERR_PARAM_LOCAL or a fault of systemctl.
 */
int unit_check_installed(const char *unit, struct deadline d, struct err *e) OCF_MUST_CHECK;

/*! \brief Return the state of a unit, and describe it in \p why unless it is active. */
enum unit_state unit_state(const char *unit, struct deadline d, struct err *why);

int unit_start(const char *unit, struct deadline d, struct err *e) OCF_MUST_CHECK;

/*! \brief Stop a unit, and end its remaining processes. Returns 0 if it is UNIT_STOPPED. */
int unit_stop(const char *unit, struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
