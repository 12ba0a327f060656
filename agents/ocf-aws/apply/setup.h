/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SETUP_H
#define OCF_AWS_SETUP_H

#include "cli/command.h"

/*! \brief Run `ocf-aws setup` with the arguments that follow its name. */
enum status setup_run(struct terminal *t, const char *const *arguments);

#endif
