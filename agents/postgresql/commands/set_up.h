/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_SET_UP_H
#define OCF_AWS_POSTGRESQL_COMMANDS_SET_UP_H

#include "commands/host.h"

/* What the commands of the set-up share. A failure ends the program. */

/* Return a path in the data directory. */
#define IN_DATA(h, name) pool_format("%s/%s", (h)->data, (name))

/* The scripts of the set-up speak only English, and so do the commands that only they run. */
#define SAY_PLAIN(...)  say(pool_format(__VA_ARGS__))
#define FAIL_PLAIN(...) fail(pool_format(__VA_ARGS__))

/*! \brief Return the text of a file of postgres; "" if it does not exist. */
const char *owner_text(struct host *h, const char *path);

/*! \brief Return the value of a setting in the files of h->data. */
const char *setting_of(struct host *h, const char *name);

/*! \brief As host_ask(). */
const char *must_ask(struct host *h, const char *address, const char *query);

#endif
