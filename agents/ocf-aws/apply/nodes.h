/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NODES_H
#define OCF_AWS_NODES_H

#include "apply/system.h"
#include "jobs/courier.h"

/* The part of a plan that the nodes carry out, by the scripts of agents/steps. */

struct nodes {
    struct courier courier;
    struct map absent;       /* NODE=WHY for those that cannot be asked */
    const char *secret_file; /* of --secret, or nullptr */
};

/*! \brief Find the nodes that cannot be asked. */
const char *nodes_survey(struct nodes *n, const struct system *s);

/*! \brief Refuse the plan if it needs one of these, and otherwise only name them. */
const char *nodes_check_absent(const struct nodes *n, struct system *s);

/*! \brief Have the nodes look, and add their changes to the plan. Returns their refusals. */
const char *nodes_look(struct nodes *n, struct system *s);

/*! \brief The same for the visits that the services have for one script. */
const char *nodes_look_with(struct nodes *n, struct system *s, const char *script);

/*! \brief Replace \p secret by the file of --secret, if there is one. It must not be empty then. */
const char *nodes_read_secret(const struct nodes *n, const struct design *d, const char **secret);

/*! \brief Have the nodes make the changes that they have named for one script, and no others. */
const char *nodes_act(struct nodes *n, const struct system *s, const char *script);

#endif
