/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_ACCESS_H
#define OCF_AWS_POSTGRESQL_COMMANDS_ACCESS_H

#include "commands/host.h"

/* Who may connect, and how. A failure ends the program. */

/* This file in the data directory says that all nodes offer TLS. It is copied with pg_hba.conf. */
#define TLS_REQUIRED_FILE "ocf-aws-tls-required"

/*! \brief Return the addresses of all other nodes, also of the other region, up to nullptr. */
const char **access_peers(const struct host *h);

/*! \brief Return the addresses from which the role replicator is admitted, separated by spaces. */
const char *access_admitted(const struct host *h);

/*! \brief Refuse if this node reaches another one from an address that is not admitted. */
void access_require_admitted_source(const struct host *h);

/*! \brief Whether pg_hba.conf has our rules. Databases of 0.3.0 and earlier lack them. */
bool access_is_restricted(struct host *h);

/*! \brief Return pg_hba.conf without our rules. */
const char *access_other_rules(struct host *h);

/*! \brief Write pg_hba.conf, with our rules before the others. */
void access_write_rules(struct host *h, const char *others);

/*! \brief Return rules that admit logins by password from a list of networks. */
const char *access_for_networks(const char *networks);

/*! \brief Refuse if a database without TLS that has these rules cannot get it. */
void access_require_tls_possible(struct host *h, const char *rules);

/*! \brief Turn TLS on. A database that has it keeps its certificate. */
void access_offer_tls(struct host *h);

/*! \brief Write the pg_hba.conf of a new or imported database, and require TLS if possible. */
void access_set_up(struct host *h, const char *rules_for_clients);

#endif
