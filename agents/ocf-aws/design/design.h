/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DESIGN_H
#define OCF_AWS_DESIGN_H

#include "definition/definition.h"
#include "design/blueprint.h"

/*
 * The design of one service: its values with their defaults, what follows from them, and its
 * blueprint. compose.c lets each part that applies contribute.
 */

/* What the cluster and the instance metadata know, or else the file. */
struct facts {
    struct map nodes;     /* NAME=ADDRESS; empty if they are unknown */
    struct map numbers;   /* NAME=NUMBER */
    struct map instances; /* as the cluster has recorded them */
    const char *region;
    const char *cluster_name;
    const char *token;
    bool has_quorum_device;
    bool is_live; /* the rest is known only from a running cluster */
    const char *vpc;
    struct list vpc_networks;
};

/* Another service, which `after`, `needs` or `with` names. */
struct neighbour {
    const char *name;
    const char *anchor;
    bool is_promotable;
    struct list followers; /* further resources without which clients do not reach it */
};

struct neighbours {
    const struct neighbour *items;
    size_t n;
};

struct design;

/* A kind of service, data or fencing, or a way for clients. Either function may be nullptr. */
struct part {
    const char *name;
    void (*settle)(struct design *d); /* sets the defaults and names that other parts need */
    void (*add)(struct design *d);    /* checks its keys, and adds to the blueprint */
};

struct design {
    /* The caller sets these. */
    const struct terminal *t;
    const struct definition *definition;
    const struct facts *facts;
    const struct cib *cib; /* it is read only by design_compose() */
    bool is_installed;
    const struct design
        *old; /* what an installed service has now; nullptr for that design itself */
    struct neighbours neighbours;

    const char *name;
    struct values v;
    const struct part *service;
    const struct part *data;
    const struct part *fencing;
    struct map nodes; /* in the order in which the service has got them */
    const char *first_node;
    struct map instances;
    const char *prefix; /* of ids */
    const char *unit;

    /* The kind of service sets these. Most kinds need only the first four. */
    struct list mains;    /* the resources to which time limits and relations apply */
    struct list packages; /* beginnings of the names that automatic updates skip */
    struct list labels;   /* TYPE=PATH for SELinux */
    bool is_restarted;    /* the mains leave a node after their third failure */
    bool needs_data;
    bool refuses_disk;
    bool has_one_port;        /* it listens on one TCP port of all addresses */
    bool keeps_failures;      /* it gets no default failure-timeout */
    enum rank address_rank;   /* before or after the service */
    bool moves_beside;        /* the address moves while the service starts */
    bool assigns_late;        /* the routes do, and the node gets the address last */
    const char *import_links; /* see agents/import/import */
    const char *sockets;      /* PostgreSQL's directory */
    const char *run_directory;
    const char *priority; /* for fencing; "" for none */
    const char *group;    /* gets the addresses; or else they follow `promoted` */
    const char *promoted; /* a clone */
    const char *anchor;   /* the resource that stands for the service */
    const char *vip;
    struct list routes; /* the networks that the active node forwards */
    const char *routes_group;

    /* Resources that lead clients to the active node. */
    struct list ways;
    struct list assigners; /* those that give the node an address */
    struct list ahead;     /* those without which the service cannot start */
    struct list followers; /* those that stay with the anchor outside its group, and the marker */
    const char *global_vip;
    struct list addresses; /* that the nodes assign */
    struct list routed;    /* destinations that need routes */

    /* The data. */
    const char *data_resource;
    const char *data_place;
    const char *minor;
    struct list admitted; /* the networks that a database lets in */
    struct list secrets;  /* the names of files that the steps get */

    /* For AWS. A rule is in|out:PORT,...=PEER,... */
    bool calls_aws;
    bool stops_instances;
    bool checks_targets;
    struct list ports;
    struct list node_ports;
    struct list service_rules;
    struct list node_rules;
    struct list gateway_rules;
    const char *asked_port;
    struct list asked_addresses;

    const char *interval; /* of the monitors */
    const char *watchdog_settings;
    const char *ticket_name;

    /* The result. */
    struct blueprint b;
    bool has_topic[N_TOPICS];
    struct list notices;
    enum key_id missing; /* the first required key without a value, or N_KEYS */
    const char *question;
    enum key_id blamed;  /* the key of the first refusal, or N_KEYS */
    size_t blamed_line;  /* or the line of its tuning */
    const char *refusal; /* or nullptr */
};

/* The values of xml/defaults/recommended.conf. */
extern const char recommended_stickiness[], recommended_failure_timeout[],
    recommended_service_failure_timeout[], recommended_start_timeout[],
    recommended_fencing_timeout[], recommended_fencing_delay[], recommended_stonith_max_attempts[],
    recommended_node_health_strategy[], recommended_cluster_packages[];

/* The resource that tells a quorum device which node to prefer. It follows one of the services. */
#define MARKER "active"

/* The ending of the constraints that keep a service from the nodes that are not prepared for it. */
#define PREPARED_SUFFIX "-on-prepared-nodes"

/*! \brief Whether a resource serves the whole cluster. The first service that needs it brings it.
 */
bool resource_is_shared(const struct resource *r);

/* The properties NAME-setup-WHAT in which the cluster records a service. */
#define RECORD_OPTIONS   "options"
#define RECORD_BEGUN     "begun" /* the options, while only the nodes have the service */
#define RECORD_NODES     "nodes"
#define RECORD_PORT      "port"
#define RECORD_EPOCH     "epoch"     /* of 0.4.0; it is only deleted */
#define RECORD_LEFT_DATA "left-data" /* from its removal until it is set up again */
#define RECORD_LEFT_NODE "left-node"

const char *record_name(const char *service, const char *what);

/*! \brief Return the value of such a property, or "". */
const char *record_get(const struct cib *c, const char *service, const char *what);

/* Refuse a design if a condition holds, or add a notice. The first refusal counts. */
#define REFUSE_IF(d, condition, key, ...)                                                          \
    ((condition) ? design_refuse((d), (key), PROBLEM((d)->t, __VA_ARGS__)) : (void)0)
#define NOTICE_IF(d, condition, ...)                                                               \
    ((condition) ? list_add(&(d)->notices, PROBLEM((d)->t, __VA_ARGS__)) : (void)0)

void design_refuse(struct design *d, enum key_id key, const char *problem);

/*! \brief Ask for a key if it has no value. \p question may be AS_ABOVE for the key's help. */
void design_require(struct design *d, enum key_id key, struct text question);

/*! \brief Refuse a key that names something else than a node, or if \p needs_all lacks one. */
void design_check_nodes(struct design *d, enum key_id key, struct list names, bool needs_all);

/*! \brief Whether the cluster has so many nodes, or an unknown number. */
bool design_allows_count(const struct design *d, size_t count);

/*! \brief Whether the value of a key differs from that which the installed service has. */
bool design_changes(const struct design *d, enum key_id key);

/*! \brief Return the id of a resource or constraint of the service. */
const char *id_of(const struct design *d, const char *ending);

/* The values, or else the ids, of the elements that an XPath finds in the configuration. */
#define FIND(d, ...) design_find(SELECT((d)->cib->root, __VA_ARGS__))
#define HAS(d, ...)  (xml_select((d)->cib->root, __VA_ARGS__) != nullptr)

struct list design_find(const struct xml_node **all);

/*! \brief Return a parameter of a resource of the cluster, or "". */
const char *design_parameter(const struct design *d, const char *id, const char *name);

/* Add a resource; the arguments are members of struct resource. */
#define RESOURCE(d, ...) blueprint_add(&(d)->b, (struct resource){__VA_ARGS__})
#define OP(r, ...)       set_op((r), (struct op){__VA_ARGS__})

/*! \brief Add a primitive to the group of the service, as one of its mains. */
struct resource *design_add_main(struct design *d, const char *ending, const char *agent,
                                 struct text why) __attribute__((returns_nonnull));

/*! \brief Add a property or a default, which a cluster with other services does not get blindly. */
#define PROPERTY(d, ...) settings_put(&(d)->b.properties, (struct setting){__VA_ARGS__})
#define DEFAULT(d, ...)  settings_put(&(d)->b.defaults, (struct setting){__VA_ARGS__})

/*! \brief Add rules for traffic in both directions, unless the file wants no outbound rules. */
void design_open(const struct design *d, struct list *rules, const char *ports, const char *peers);

#endif
