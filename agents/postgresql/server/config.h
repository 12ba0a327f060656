/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_CONFIG_H
#define OCF_AWS_POSTGRESQL_CONFIG_H

#include "server/owner.h"

/* The configuration files of a server, which need not run. */

constexpr int CONFIG_MAX = 64 << 20;

/*!
 * \brief Append the value of a setting, as PostgreSQL would read it at a start
 *
 * \param[in] file  the main configuration file; nullptr if that is in the data directory
 */
int config_get(const struct server *s, const char *file, const char *name, struct buf *ret,
               struct err *e) OCF_MUST_CHECK;

/*! \brief Whether a line sets one of \p names, which are shell patterns separated by "|". */
bool config_line_sets(const char *line, const char *names);

/*! \brief Append the lines of a file that set one of \p names. */
int config_find(const struct server *s, const char *path, const char *names, struct buf *ret,
                struct err *e) OCF_MUST_CHECK;

/*! \brief Turn the lines of a file into comments that set one of \p names. */
int config_comment_out(const struct server *s, const char *path, const char *names,
                       struct err *e) OCF_MUST_CHECK;

/*! \brief Append a file, with the files that it includes in the place of these lines. */
int config_flatten(const struct server *s, const char *path, struct buf *ret,
                   struct err *e) OCF_MUST_CHECK;

/*! \brief Cut the next line off a text, and return it without its end; nullptr after the last. */
char *next_line(char **text);

/*! \brief Cut the next item off a setting that is a list, and return it without quotes. */
char *config_next_item(char **list);

#endif
