/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DATABASE_PAIR_H
#define OCF_AWS_DATABASE_PAIR_H

#include "check/database.h"

/* Compares the facts of a standby with those of the active database. */

struct database_pair {
    const char *resource;
    const char *active;
    const char *standby;
    const struct findings *of_active; /* facts */
    const struct findings *of_standby;
    const struct findings *of_all;
    const char *addresses; /* of the service, with spaces between */
};

/*! \brief Report the limits that keep a standby from replaying. Returns whether there is one. */
bool database_limits_compare(const struct database_pair *p, struct findings *ret);

/*! \brief Report the other settings that differ. */
void database_settings_compare(const struct database_pair *p, struct findings *ret);

/*! \brief Return the setting that would keep clients out after a restart, or nullptr. */
const char *database_closing_setting(const struct findings *facts, const char *addresses);

/*! \brief Report the first difference in pg_hba.conf or pg_ident.conf, the worse kind first. */
void database_rules_compare(const struct database_pair *p, struct findings *ret);

#endif
