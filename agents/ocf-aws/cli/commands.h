/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_COMMANDS_H
#define OCF_AWS_COMMANDS_H

#include "cli/command.h"

/* The commands in the order of the help. X(NAME) stands for the row command_NAME. */
#define EACH_COMMAND(X)                                                                            \
    X(status)                                                                                      \
    X(check)                                                                                       \
    X(plan)                                                                                        \
    X(apply)                                                                                       \
    X(export)                                                                                      \
    X(remove)                                                                                      \
    X(rotate)                                                                                      \
    X(schema)                                                                                      \
    X(node_job)                                                                                    \
    X(is_active)                                                                                   \
    X(switchover)                                                                                  \
    X(drain)                                                                                       \
    X(undrain)                                                                                     \
    X(stop)                                                                                        \
    X(start)                                                                                       \
    X(rejoin)                                                                                      \
    X(discard)                                                                                     \
    X(resume)                                                                                      \
    X(release)                                                                                     \
    X(take_over)                                                                                   \
    X(place)                                                                                       \
    X(instances)                                                                                   \
    X(repair)                                                                                      \
    X(upgrade)                                                                                     \
    X(hold)                                                                                        \
    X(adopt)                                                                                       \
    X(notify)                                                                                      \
    X(notify_job)                                                                                  \
    X(history)                                                                                     \
    X(explain)                                                                                     \
    X(report)

#define DECLARE_COMMAND(name) extern const struct command command_##name;
EACH_COMMAND(DECLARE_COMMAND)

#endif
