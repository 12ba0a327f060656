/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_FORMER_H
#define OCF_AWS_POSTGRESQL_FORMER_H

#include "server/owner.h"

/*
 * Up to version 0.4.0, postgresql.conf of two nodes has included these files in the directory of
 * the node. A snapshot brings such a postgresql.conf back, and so does a copy or a rewind from a
 * region that is not upgraded. PostgreSQL neither starts nor reloads if an included file is
 * missing.
 */
#define FORMER_SOURCE_FILE "recovery.conf"
#define FORMER_MODE_FILE   "rep_mode.conf"

/*! \brief Remove the lines of postgresql.conf that include one of these files, if that is gone. */
int former_drop_includes(const struct server *s, const char *directory,
                         struct err *e) OCF_MUST_CHECK;

#endif
