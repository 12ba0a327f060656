/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ENTRANCE_H
#define OCF_AWS_ENTRANCE_H

#include "cluster/services.h"
#include "findings/finding.h"

/* Where the clients of a service connect, and what they speak. */

#define ENTRANCE_PORT_ATTRIBUTE     "aws-service-port"
#define ENTRANCE_PROTOCOL_ATTRIBUTE "aws-service-protocol"

constexpr int ENTRANCE_HOST_MAX = 256;

enum protocol {
    PROTOCOL_UNKNOWN,
    PROTOCOL_NONE, /* the user forbids to ask the service */
    PROTOCOL_TCP,
    PROTOCOL_HTTP,
    PROTOCOL_HTTPS,
    PROTOCOL_POSTGRESQL,
    PROTOCOL_MARIADB,
    PROTOCOL_SMB,
    PROTOCOL_NFS,
};

/* The pointers lead into the CIB. */
struct entrance {
    enum protocol protocol;
    uint16_t port;    /* 0 if it is unknown */
    bool is_declared; /* the user has given the port; otherwise it is derived from a member */
    const char *url;  /* the user's check_url if it is for this port, else nullptr */
    const struct xml_node *server; /* the member that answers */
    uint16_t server_port;          /* the port that this member must open itself, or 0 */
    /* An address or a DNS name; "" if clients come to the node's own address through AWS. */
    char host[ENTRANCE_HOST_MAX];
    uint64_t ttl_s; /* of that name */
};

/*! \brief Find the entrance of a service while \p active is its active node. */
struct entrance entrance_of(const struct cib *c, const struct service *s, const char *active);

/*! \brief Whether port and protocol are known, and the user has not forbidden to use them. */
bool entrance_may_be_asked(const struct entrance *p);

/*! \brief Append the settings of a service's group or clone that entrance_of() reads. */
void entrance_settings(const struct cib *c, const struct xml_node *top, struct buf *ret);

/*! \brief Report the meta attributes of a service that have a wrong value. */
void entrance_check(const struct cib *c, const struct service *s, struct findings *ret);

const char *protocol_name(enum protocol protocol);

#endif
