/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_RESUME_H
#define OCF_AWS_POSTGRESQL_COMMANDS_RESUME_H

#include "commands/host.h"

/*! \brief The command `resume [--force]`: let the cluster promote the database of this node. */
void resume(struct host *h, const char *const arguments[]);

/*! \brief Return why data is refused of which only a tablespace was restored. */
const char *resume_describe_torn(void);

#endif
