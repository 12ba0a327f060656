/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_UNIT_H
#define OCF_AWS_UNIT_H

#include "base/deadline.h"
#include "base/error.h"

/* A unit of systemd, controlled with systemctl. */

constexpr int UNIT_NAME_MAX = 255;

enum unit_state {
    UNIT_ACTIVE,
    UNIT_STOPPED, /* inactive, failed or not installed, and without leftovers to kill */
    UNIT_BETWEEN, /* starting, stopping, waiting for a restart, or stopped with leftovers to kill */
    UNIT_UNKNOWN, /* systemd does not answer */
};

constexpr int UNIT_CGROUP_MAX = 1024;

struct unit {
    const char *name;
    bool kill_leftovers;
    /* unit_state() sets the other members. */
    char id[UNIT_NAME_MAX + 1]; /* the full name, which is no alias */
    char cgroup[UNIT_CGROUP_MAX];
    char job[UNIT_NAME_MAX + 1]; /* the unit that a timer starts; "" for other units */
    bool has_failed;
    bool has_main_process;
    bool has_main_exited; /* the main process has ended by itself, not by a signal */
    bool is_ordered;      /* systemd stops the unit only after Pacemaker */
};

/*! \brief Check that systemctl takes the name neither for an option nor for a pattern. */
int unit_check_name(const char *unit, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether a name, which may be nullptr, is that of a timer. */
bool unit_is_timer(const char *unit);

/*!
 * \brief Check that systemd can start the unit, and the job of a timer
 *
 * \return 0, -ERR_PARAM_LOCAL or a fault of systemctl
 */
int unit_check_installed(const char *unit, struct deadline d, struct err *e) OCF_MUST_CHECK;

/*! \brief Return the state of a unit, and describe it in \p why unless it is active. */
enum unit_state unit_state(struct unit *u, struct deadline d, struct err *why);

int unit_start(struct unit *u, struct deadline d, struct err *e) OCF_MUST_CHECK;

/*! \brief Make a shutdown leave the stop of a unit to Pacemaker. Call unit_state() first. */
int unit_order(const struct unit *u, struct deadline d, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Stop a unit, and end its remaining processes. Call unit_state() first
 *
 * \param[out] ret_fault  set if systemd's own stop has failed or has not finished
 *
 * \return 0 if the unit is UNIT_STOPPED
 */
int unit_stop(struct unit *u, struct deadline d, struct err *ret_fault,
              struct err *e) OCF_MUST_CHECK;

#endif
