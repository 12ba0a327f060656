/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_SUBJECT_H
#define OCF_AWS_POSTGRESQL_SUBJECT_H

#include "check/database.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "cluster/services.h"
#include "server/replication.h"
#include "server/sql.h"

/* The database of this node that is being checked. Any agent may run it. */
struct subject {
    const struct cib *cib;
    const struct xml_node *resource;
    const struct service *service; /* nullptr if the resource belongs to none */
    const char *id;
    const char *node;
    bool is_replicated;
    bool is_own_clone; /* ocf:aws:postgresql replicates it */
    struct server server;
    struct replica replica;
    const struct findings *before; /* the result of the previous check */
    struct session *session;
    bool is_standby;
};

constexpr int QUERY_MS = 5000;

/* The entry of each setting that counts, which is the last. */
#define SETTINGS_IN_FILES                                                                          \
    "WITH file AS (SELECT DISTINCT ON (lower(name)) lower(name) AS key, setting AS entry, "        \
    "sourcefile || ':' || sourceline AS place FROM pg_file_settings "                              \
    "ORDER BY lower(name), seqno DESC) "

#define PARAMETER(db, name, otherwise)                                                             \
    resource_parameter((db)->cib, (db)->resource, (name), (otherwise))

/*! \brief Describe the server by the parameters of its resource, and the defaults of its agent. */
void subject_describe(struct subject *db, struct deadline d);

/*! \brief Log in as the agent does. \p database is nullptr for the one that the agent uses. */
int subject_open(const struct subject *db, const char *database, struct session **ret,
                 struct err *e) OCF_MUST_CHECK;

/*! \brief Run a query in db->session. */
int subject_ask(const struct subject *db, const char *query, struct rows **ret,
                struct err *e) OCF_MUST_CHECK;

enum start_column { START_PATH, START_PLACE, START_IS_KEY };

/*! \brief List the files that the next start opens, and the places that name them. */
int start_list_files(const struct subject *db, struct rows **ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether the server could read a file, and would accept the owner and mode of a key. */
bool start_can_use(const struct server *s, const char *path, bool is_key);

/*! \brief Report a place in the files of the server with which it would not start. */
void report_wrong_place(const struct subject *db, const char *place, struct findings *ret);

/* The checks. Each appends its findings to `ret`. */

/*! \brief Check the programs and the socket. This needs neither the server nor its user. */
void check_installation(const struct subject *db, struct findings *ret);

/*! \brief Report a stray, a restore, and what rewinds have saved. The server need not run. */
void check_data(const struct subject *db, struct findings *ret);

/*! \brief Whether the node belongs to the passive one of two regions. */
bool is_passive_node(const struct subject *db);

/*! \brief Check the commits, the standbys, and the role with which these connect. */
int check_replication(const struct subject *db, struct findings *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Check connections, replay and free space. */
int check_state(const struct subject *db, struct findings *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Report wrong settings, and those that name a file which the server cannot use. */
int check_start(const struct subject *db, struct findings *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Report errors in the configuration files, and list settings and access rules. */
int check_configuration(const struct subject *db, struct findings *ret,
                        struct err *e) OCF_MUST_CHECK;

/*! \brief Check that the agent could start a replicated database, and give it its source. */
int check_source(const struct subject *db, struct findings *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Report a directory with data that would stay behind when the disk moves. */
void check_place(const struct subject *db, const char *directory, struct findings *ret);

/*! \brief List the files outside its disk without which the database does not start. */
int list_needs(const struct subject *db, struct findings *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Report those that another node has listed, and this one lacks or cannot use. */
int check_needs(const struct subject *db, struct findings *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief List the unlogged tables that have data, and the logical slots. */
void list_losses(const struct subject *db, struct findings *ret);

/*! \brief Copy that list from the previous result. */
void keep_losses(const struct subject *db, struct findings *ret);

#endif
