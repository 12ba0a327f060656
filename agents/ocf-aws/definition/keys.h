/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_KEYS_H
#define OCF_AWS_KEYS_H

#include "definition/kinds.h"

/*
 * The keys of the file, which are also the options of `setup`. The table gives their checks, their
 * help, the JSON Schema and the reference page.
 */

/* X(ID, member, shape), in the order in which they are written. */
#define EACH_KEY(X)                                                                                \
    X(SERVICE, service, TEXT)                                                                      \
    X(DATA, data, TEXT)                                                                            \
    X(FENCING, fencing, TEXT)                                                                      \
    X(CLIENTS, clients, LIST)                                                                      \
    X(PORT, port, TEXT)                                                                            \
    X(MORE_PORTS, more_ports, LIST)                                                                \
    X(PREFIX, prefix, TEXT)                                                                        \
    X(AFTER, after, LIST)                                                                          \
    X(NEEDS, needs, LIST)                                                                          \
    X(WITH, with, TEXT)                                                                            \
    X(START_TIMEOUT, start_timeout, TEXT)                                                          \
    X(STOP_TIMEOUT, stop_timeout, TEXT)                                                            \
    X(MONITOR_TIMEOUT, monitor_timeout, TEXT)                                                      \
    X(MONITOR_INTERVAL, monitor_interval, TEXT)                                                    \
    X(NODES, nodes, MAP)                                                                           \
    X(REGION, region, TEXT)                                                                        \
    X(CLUSTER_NAME, cluster_name, TEXT)                                                            \
    X(INSTANCES, instances, MAP)                                                                   \
    X(QUORUM_DEVICE, quorum_device, FLAG)                                                          \
    X(TOKEN, token, TEXT)                                                                          \
    X(ROLE, role, TEXT)                                                                            \
    X(PERMISSIONS_BOUNDARY, permissions_boundary, TEXT)                                            \
    X(SECURITY_GROUP, security_group, LIST)                                                        \
    X(NO_OUTBOUND_RULES, no_outbound_rules, FLAG)                                                  \
    X(IP, ip, LIST)                                                                                \
    X(TRANSIT_GATEWAY, transit_gateway, TEXT)                                                      \
    X(DNS_NAME, dns_name, TEXT)                                                                    \
    X(DNS_ZONE, dns_zone, TEXT)                                                                    \
    X(ELASTIC_IP, elastic_ip, TEXT)                                                                \
    X(SECONDARY_IP, secondary_ip, LIST)                                                            \
    X(PROBE_PORT, probe_port, TEXT)                                                                \
    X(TARGET_GROUP, target_group, TEXT)                                                            \
    X(TRANSIT_GATEWAY_IP, transit_gateway_ip, LIST)                                                \
    X(TRANSIT_GATEWAYS, transit_gateways, MAP)                                                     \
    X(TRANSIT_GATEWAY_ROLE_ARN, transit_gateway_role_arn, TEXT)                                    \
    X(ROUTE_TABLES, route_tables, LIST)                                                            \
    X(ROLE_ARN, role_arn, TEXT)                                                                    \
    X(DISK, disk, MAP)                                                                             \
    X(DIRECTORY, directory, TEXT)                                                                  \
    X(DRBD_MINOR, drbd_minor, TEXT)                                                                \
    X(VOLUME, volume, TEXT)                                                                        \
    X(IMPORT, import, TEXT)                                                                        \
    X(START, start, TEXT)                                                                          \
    X(STOP, stop, TEXT)                                                                            \
    X(CHECK_PORT, check_port, TEXT)                                                                \
    X(CHECK_URL, check_url, TEXT)                                                                  \
    X(CHECK, check, TEXT)                                                                          \
    X(READY, ready, TEXT)                                                                          \
    X(USER, user, TEXT)                                                                            \
    X(NGINX_CONFIG, nginx_config, TEXT)                                                            \
    X(PROGRAMS, programs, TEXT)                                                                    \
    X(SAMBA_USER, samba_user, TEXT)                                                                \
    X(SID, sid, TEXT)                                                                              \
    X(INSTANCE_NUMBER, instance_number, TEXT)                                                      \
    X(HANA_AGENT, hana_agent, TEXT)                                                                \
    X(AUTOMATED_REGISTER, automated_register, TEXT)                                                \
    X(ASCS, ascs, TEXT)                                                                            \
    X(ERS, ers, TEXT)                                                                              \
    X(ERS_IP, ers_ip, TEXT)                                                                        \
    X(VPN_CONNECTION, vpn_connection, TEXT)                                                        \
    X(VPN_NETWORKS, vpn_networks, LIST)                                                            \
    X(VPN_LOCAL_NETWORKS, vpn_local_networks, LIST)                                                \
    X(VPN_PEERS, vpn_peers, LIST)                                                                  \
    X(PING_TARGET, ping_target, TEXT)                                                              \
    X(PING_SOURCE, ping_source, TEXT)                                                              \
    X(GATEWAYS, gateways, LIST)                                                                    \
    X(FORWARDED_PORTS, forwarded_ports, LIST)                                                      \
    X(REGIONS, regions, MAP)                                                                       \
    X(REGION_IPS, region_ips, MAP)                                                                 \
    X(TICKET, ticket, FLAG)                                                                        \
    X(BOOTH_IP, booth_ip, TEXT)                                                                    \
    X(BOOTH_PEERS, booth_peers, LIST)                                                              \
    X(REMOTE_NODES, remote_nodes, LIST)                                                            \
    X(REPLICA, replica, FLAG)                                                                      \
    X(ASYNCHRONOUS, asynchronous, FLAG)                                                            \
    X(NOTIFY_TOPIC, notify_topic, TEXT)                                                            \
    X(NOTIFY_COMMAND, notify_command, TEXT)                                                        \
    X(NOTIFY_LANGUAGE, notify_language, TEXT)

#define KEY_ID(id, member, shape) KEY_##id,
enum key_id { EACH_KEY(KEY_ID) N_KEYS };

#define EACH_KEY_ID(id) for (enum key_id id = 0; (id) < N_KEYS; (id)++)

enum shape { SHAPE_TEXT, SHAPE_LIST, SHAPE_MAP, SHAPE_FLAG };

/* The value of each key with its type. A text without a value is "". */
#define TYPE_TEXT                     const char *
#define TYPE_LIST                     struct list
#define TYPE_MAP                      struct map
#define TYPE_FLAG                     bool
#define KEY_MEMBER(id, member, shape) TYPE_##shape member;
struct values {
    EACH_KEY(KEY_MEMBER)
};

/* Keys that belong together. A service that has no use for a topic must not have its keys. */
enum topic {
    TOPIC_ALL,
    TOPIC_RELATIONS,
    TOPIC_TIMES,
    TOPIC_FACTS,
    TOPIC_ACCESS,
    TOPIC_IP,
    TOPIC_DNS_NAME,
    TOPIC_ELASTIC_IP,
    TOPIC_SECONDARY_IP,
    TOPIC_PROBE,
    TOPIC_TRANSIT_GATEWAY_IP,
    TOPIC_ROUTES,
    TOPIC_DISK,
    TOPIC_REPLICATION,
    TOPIC_IMPORT,
    TOPIC_SCRIPTS,
    TOPIC_OWN,
    TOPIC_NGINX,
    TOPIC_POSTGRESQL,
    TOPIC_SAMBA,
    TOPIC_HANA,
    TOPIC_ASCS,
    TOPIC_VPN,
    TOPIC_FORWARDING,
    TOPIC_REGIONS,
    TOPIC_TICKET,
    TOPIC_REMOTE_DATABASE,
    TOPIC_REMOTE_DISK,
    TOPIC_NOTIFICATIONS,
    N_TOPICS,
};

extern const struct text topic_titles[N_TOPICS];

/* Where a key stands in the file. */
enum scope {
    SCOPE_OF_SERVICE,
    SCOPE_OF_BOTH, /* below `cluster` it is for each service of the file that lacks it */
    SCOPE_OF_CLUSTER,
    SCOPE_OF_FACTS, /* below `cluster`; a running cluster knows it, so it is not recorded */
};

struct key {
    enum topic topic;
    enum kind_id kind;
    const char *argument;
    struct text help;
    enum scope scope;
    enum kind_id kind_of_keys; /* of a map */
    bool is_common;            /* the help shows it first */
};

extern const struct key keys[N_KEYS];

/*! \brief Return the name of a key as the file has it, such as "check-url". */
const char *key_name(enum key_id id);

enum shape key_shape(enum key_id id);

/*! \brief Return the key with a name, or N_KEYS. */
enum key_id key_named(const char *name);

/*! \brief Return the name among \p names that somebody has probably meant, or nullptr. */
const char *key_suggestion(const char *name, struct list names);

/*! \brief Set a value from its text. The items of a list have commas between them. */
void values_set(struct values *v, enum key_id id, const char *text);

/*! \brief Return such a text. That of a flag is "yes" or "". */
const char *values_text(const struct values *v, enum key_id id);

#endif
