/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_PARAMS_H
#define OCF_AWS_POSTGRESQL_PARAMS_H

#include "state/world.h"

struct params {
    struct aws_params aws; /* the framework requires this member in every agent */
    const char *data;
    const char *programs;
    const char *sockets;
    const char *user;
    const char *log;
    const char *nodes; /* nullptr for a plain resource */
    const char *node_directory;
    const char *state_directory;
    const char *remote_nodes; /* nullptr in a single region */
    const char *ticket;
    const char *copy_of; /* nullptr for the resource of a database */
    uint16_t port;
    /* No parameters: the texts to which the members of a node point. */
    char names[NODES_MAX][64];
    char data_path[PATH_MAX];
    char log_path[PATH_MAX];
};

extern const struct param_table params_tables[];

/*! \brief Check that the parameters fit together. */
int params_check(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief Describe the server, and for a clone its nodes. n->self is NO_MEMBER on any other node.
 */
int params_apply(struct ocf_ctx *ctx, struct world *w, struct node *n,
                 struct err *e) OCF_MUST_CHECK;

#endif
