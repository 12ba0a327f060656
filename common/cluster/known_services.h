/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_KNOWN_SERVICES_H
#define OCF_AWS_KNOWN_SERVICES_H

#include "cluster/cib.h"

/* The units, users and data of common services, for `ocf-aws apply` and for the checks. */

constexpr int KNOWN_AGENTS_MAX = 2;
constexpr int KNOWN_UNITS_MAX = 4;
constexpr int KNOWN_DATA_MAX = 2;

/* A parameter of an agent, and the agent's default for it. */
struct known_parameter {
    const char *name;
    const char *otherwise;
};

/* A directory of a database: the prefix, and then the value of the parameter. */
struct known_data {
    const char *volume; /* a word for the name of the resource that checks its volume */
    const char *prefix;
    struct known_parameter parameter;
};

/* Each array ends with a zeroed item. Members that do not apply are zeroed, too. */
struct known_service {
    const char *name;                         /* the value of the key `service` */
    const char *agents[KNOWN_AGENTS_MAX + 1]; /* the types of its resources */
    const char *start; /* for generic-service: the beginning of the parameter `start` */
    /* Shell patterns for the units of all distributions, without ".service". */
    const char *units[KNOWN_UNITS_MAX + 1];
    bool is_exclusive;           /* a node cannot have a second server of this kind */
    struct known_parameter user; /* the owner of its files */
    struct known_data data[KNOWN_DATA_MAX + 1];
    const char *protocol;        /* of its clients; see check/entrance.h */
    struct known_parameter port; /* the name is "" if the agent has no such parameter */
};

/*! \brief Return the service of a primitive. That of an unknown agent is zeroed, not nullptr. */
const struct known_service *known_service_of(const struct cib *c, const struct xml_node *resource);

/*! \brief Return the service with a name. That of an unknown name is zeroed, not nullptr. */
const struct known_service *known_service_named(const char *name);

/* This resource runs the data of db while the other region is active. It serves no clients. */
#define POSTGRESQL_COPY "db-copy"

enum postgresql_agent {
    POSTGRESQL_NONE,
    POSTGRESQL_NATIVE, /* ocf:aws:postgresql */
    POSTGRESQL_PGSQL,  /* ocf:heartbeat:pgsql, or the wrapper that earlier releases had for it */
    POSTGRESQL_PAF,    /* pgsqlms */
};

/*! \brief Return the agent with which a primitive runs PostgreSQL. A unit of systemd has none. */
enum postgresql_agent known_postgresql_agent(const struct cib *c, const struct xml_node *resource);

/*! \brief Whether a primitive has that wrapper. It is gone, and `ocf-aws upgrade` replaces it. */
bool known_postgresql_is_former(const struct cib *c, const struct xml_node *resource);

#define POSTGRESQL_CLONES "clone[primitive/@id='db' or primitive/@id='db-copy']"

/* The parameter by which `setup` of 0.4.0 has given a database on a disk a program that is gone. */
#define POSTGRESQL_FORMER_QUERY "*/*[@name='psql'][@value='/usr/libexec/ocf-aws/postgresql-query']"

/*! \brief Keep the resources at an XPath in maintenance until `ocf-aws upgrade` converts them. */
int known_postgresql_hold(const struct cib *c, const char *path, struct deadline d,
                          struct err *e) OCF_MUST_CHECK;

/*! \brief Whether ocf:aws:postgresql replicates a primitive between exactly two nodes. */
bool known_postgresql_is_pair(const struct cib *c, const struct xml_node *resource);

/*! \brief Return the address of a node in the parameter nodes, or nullptr. Free it with free(). */
char *known_postgresql_address(const struct cib *c, const struct xml_node *resource,
                               const char *node);

/*! \brief Whether a primitive is a PostgreSQL whose agent never lets it commit without a standby.
 */
bool known_postgresql_needs_standby(const struct cib *c, const struct xml_node *resource);

/*! \brief Return the value of a parameter for a primitive, or nullptr if it has none. */
const char *known_value(const struct cib *c, const struct xml_node *resource,
                        const struct known_parameter *parameter);

#endif
