/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SERVICES_H
#define OCF_AWS_SERVICES_H

#include "base/clients.h"
#include "cluster/cib.h"

struct finding_kind;

/*
 * Pacemaker knows only resources. A service is what groups and colocations keep together on one
 * active node. Fence devices, and clones that are alike on all nodes, belong to none.
 *
 * A colocation without influence, as the key `with` makes it, joins nothing. Its dependent is a
 * companion: a service of its own that follows its host, and whose failures leave the host alone.
 */

/* The meta attribute of a resource that only passes a restart from one service to another. */
#define SERVICE_RELAY "aws-relay"

enum service_state {
    SERVICE_RUNNING,
    SERVICE_MOVING, /* Pacemaker is starting it, or is about to move it */
    SERVICE_DOWN,
    SERVICE_DISABLED,
    SERVICE_ELSEWHERE, /* it waits for a ticket that another site may have */
    SERVICE_UNKNOWN,   /* its agent is gone, so Pacemaker cannot see it */
};

enum takeover {
    TAKEOVER_YES,
    TAKEOVER_UNKNOWN,
    TAKEOVER_NO,
    TAKEOVER_NEVER, /* constraints keep the service from the node */
};

struct standby {
    const char *node;
    enum takeover takeover;
    const struct finding_kind *why; /* nullptr for YES, and usually for NEVER */
    uint64_t checked_s;             /* the time of the node's oldest result, or 0 */
    uint64_t ran_s;                 /* when the service last ran there; 0 if it was never seen to */
    uint64_t watched_s;             /* since when the node would know that; 0 if it has not said */
};

/* How far a node has got on the way of the clients, from the least to the most. */
enum evidence {
    EVIDENCE_NONE,
    EVIDENCE_PING,       /* the address answers another node */
    EVIDENCE_LOCAL,      /* the service answers its own node */
    EVIDENCE_CONNECTION, /* its port accepts another node */
    EVIDENCE_NODE,       /* it answers another node at the active node's own address */
    EVIDENCE_ANSWER,     /* it answers another node at the clients' address */
};

struct service_evidence {
    enum evidence level;
    const char *node;  /* that has seen it */
    const char *place; /* HOST:PORT; "" for a ping */
};

/* The strings and elements are those of the CIB and of the scheduler's output. */
struct service {
    const char *id;   /* of its group, clone or only primitive */
    const char *name; /* for people: the meta attribute aws-service-name, or else the id */
    const struct xml_node **members; /* the primitives */
    size_t n_members;
    const struct xml_node *main; /* the member whose node is the active one */
    const char *host;            /* the name of the service that it follows, or nullptr */
    /* overview_make() sets the following members. */
    bool has_clients; /* it has an address or a port */
    enum service_state state;
    const char *active;      /* "" if there is no active node */
    const char *destination; /* of a move or a recovery, else "" */
    enum clients clients;    /* SERVED, UNKNOWN, SOME_LOST or LOST */
    struct service_evidence evidence;
    bool has_answered;  /* another node, or else its own while no other has asked in vain */
    uint64_t changed_s; /* when a member was last started or promoted */
    /* What keeps the destination from taking the service, or nullptr. */
    const struct finding_kind *obstacle;
    bool awaits_fencing; /* of the active node */
    const char *awaited; /* the name of the service that holds its start back, or nullptr */
    struct standby *standbys;
    size_t n_standbys;
};

/* An address that is tied to nothing, while a service has no address. */
struct lone_address {
    const char *id;
    const char *service; /* the id of that service */
    bool has_joined;     /* that service is replicated, so the address counts as its member */
};

struct services {
    struct service *items;
    size_t n;
    struct lone_address *lone;
    size_t n_lone;
};

/*! \brief Find the services of a configuration. \p ret must be zeroed. */
void services_collect(const struct cib *c, struct services *ret);

/*! \brief Whether an <rsc_colocation> is content with any instance of a promotable clone. */
bool colocation_lacks_role(const struct cib *c, const struct xml_node *colocation);

void services_done(struct services *list);

/*! \brief Return the service that has a primitive, group or clone, or nullptr. */
struct service *services_containing(const struct cib *c, const struct services *list,
                                    const char *resource);

/*! \brief Return the service with a name, or else the one that has such a resource, or nullptr. */
struct service *services_named(const struct cib *c, const struct services *list, const char *name);

/*! \brief Return the verdict on a node, or nullptr if it is the active one or the service does not
 * run. */
struct standby *service_standby(const struct service *s, const char *node);

/*! \brief Return the name of the service for which a group, clone or primitive stands. */
const char *service_name_of(const struct xml_node *top);

/*! \brief Return the first member with a type of agent, or nullptr. */
const struct xml_node *service_member_of_type(const struct cib *c, const struct service *s,
                                              const char *type);

/*! \brief Return the node that runs all members, by the status section; "" if there is none. */
const char *service_active_node(const struct cib *c, const struct service *s);

/*! \brief Whether all members run on a node, or for nullptr anywhere, in a simulated state. */
bool service_runs_in(const struct xml_node *state, const struct service *s, const char *node);

/*! \brief Whether a member is a promotable clone. */
bool service_is_replicated(const struct service *s);

/*!
 * \brief Find the mandatory order by which a service restarts with a primitive outside it
 *
 * \param[out] ret_action  the action of that primitive for which the service waits
 *
 * \return the constraint, or nullptr
 */
const struct xml_node *service_order_after(const struct cib *c, const struct service *s,
                                           const char *primitive, const char **ret_action);

/*! \brief Return the host of a companion, or nullptr for another service. */
struct service *services_host_of(const struct cib *c, const struct services *list,
                                 const struct service *s);

/*! \brief Whether \p s is \p leader, or its companion through any number of hosts. */
bool services_follows(const struct cib *c, const struct services *list, const struct service *s,
                      const struct service *leader);

/*! \brief Return the orders that hold a start back; null-terminated, free with free(). */
const struct xml_node **services_start_orders(const struct cib *c);

/*!
 * \brief Find a service that \p s must start after, and that does not run in a simulated state
 *
 * \return nullptr if no mandatory order holds the start of \p s back
 */
const struct service *services_awaited_by(const struct cib *c, const struct services *list,
                                          const struct service *s, const struct xml_node *state);

/*! \brief Whether a service is kept from a node until `ocf-aws apply` has prepared that node. */
bool service_awaits_preparation(const struct cib *c, const struct service *s, const char *node);

/*! \brief Whether a service has a primitive, group or clone. */
bool service_has(const struct cib *c, const struct service *s, const char *resource);

/*! \brief Return the best answer of a service's standbys; TAKEOVER_NEVER if it has none. */
enum takeover service_takeover(const struct service *s);

/*! \brief Append the addresses and names by which clients reach a service, with spaces between. */
void service_addresses(const struct cib *c, const struct service *s, struct buf *ret);

#endif
