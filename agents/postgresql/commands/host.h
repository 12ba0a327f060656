/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_HOST_H
#define OCF_AWS_POSTGRESQL_COMMANDS_HOST_H

#include "commands/talk.h"
#include "params.h"

/* This node, as a command sees it. Running clusters know these paths, so none of them may change.
 */

#define SETTINGS_FILE "/etc/ocf-aws/postgresql.conf"
#define PASSWORD_FILE "/etc/ocf-aws/postgresql.password"
/* This file on the root volume shows that the node has had the data. */
#define HAD_DATA_FILE "/etc/ocf-aws/postgresql.had-data"
/* The first versions ran a script at this path, with the settings in it. */
#define FORMER_SCRIPT "/srv/postgresql-node.sh"
/* pg_rewind and pg_basebackup copy the whole data directory, so the files of one node are here. */
#define OWN_DIRECTORY   "/srv/postgresql-node"
#define STATE_DIRECTORY "/srv/postgresql-state"
/* This file exists while the node is passive. */
#define PASSIVE_FILE STATE_DIRECTORY "/passive"

/* The variables of SETTINGS_FILE. One that is not set is "", unless it has a default. */
struct settings {
    const char *nodes;
    const char *network;
    const char *active;
    const char *programs;
    const char *data;
    const char *import;
    const char *sources;
    const char *remote;
    const char *replica;
    const char *ticket;
    const char *step_s; /* how long a command waits for the cluster */
};

struct host {
    struct settings settings;
    const char *password; /* after host_read_password() */
    struct err e;
    /* The agent's view of the resource db. Its deadline passes only with a signal. */
    struct ocf_ctx ctx;
    struct params params;
    struct world world;
    struct node node;
    /* These point into `world`. They are set by host_describe(). */
    struct server *server;
    struct replica *replica;
    const char *data;
    const char *name; /* of this node; "" without settings.nodes */
};

/*! \brief End the program with the error in h->e if \p rc is negative. Returns \p rc. */
int must(const struct host *h, int rc);

/*! \brief Give a host the default settings. */
void host_open(struct host *h, int cancel_fd);

/*! \brief Run shell assignments, and return the values of a null-terminated list of variables. */
const char **host_evaluate(struct host *h, const char *origin, const char *script,
                           const char *const names[]);

/*! \brief Take the settings from shell assignments, check them, and call host_describe(). */
void host_take_settings(struct host *h, const char *origin, const char *script);

/*! \brief The same for a file, which may be /dev/stdin. */
void host_read_settings(struct host *h, const char *path);

/*!
 * \brief Build the agent's view from h->settings, which need no nodes
 *
 * This changes the working directory to /.
 */
void host_describe(struct host *h);

/*! \brief Set h->password from a file that only root can read. */
void host_read_password(struct host *h, const char *path);

/*! \brief Let `data` and the server name another directory, such as one that is being built. */
void host_use_data(struct host *h, const char *directory);

bool host_is_pair(const struct host *h);
bool host_has_regions(const struct host *h);
bool host_is_passive(const struct host *h);

/*! \brief Whether a postmaster runs in the data directory. */
bool host_is_running(const struct host *h);

/*! \brief Return the path of one of PostgreSQL's programs. */
const char *host_program(const struct host *h, const char *name);

/*! \brief Sleep. A signal ends the program. */
void host_pause(const struct host *h, uint64_t ms);

/*!
 * \brief Return the first value of a query that may take up to a minute
 *
 * \param[in] address  of the database, which is asked as replicator; nullptr for this node's socket
 *
 * \return nullptr after a failure, with the error in h->e
 */
const char *host_ask(struct host *h, const char *address, const char *query);

/*! \brief Return the connection string of replicator for the database at an address. */
const char *host_conninfo(const struct host *h, const char *address);

#endif
