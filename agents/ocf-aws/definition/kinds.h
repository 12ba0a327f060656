/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_KINDS_H
#define OCF_AWS_KINDS_H

#include "cli/problem.h"
#include "definition/list.h"

/* The kinds of values that keys have. */
enum kind_id {
    KIND_FLAG,
    KIND_NAME,
    KIND_PREFIX,
    KIND_WORD,
    KIND_NODE,
    KIND_NUMBER,
    KIND_MINOR,
    KIND_CLUSTER,
    KIND_TEXT,
    KIND_URL,
    KIND_PATH,
    KIND_VOLUME,
    KIND_HOST,
    KIND_REGION,
    KIND_INSTANCE,
    KIND_ROUTE_TABLE,
    KIND_TRANSIT_GATEWAY,
    KIND_SECURITY_GROUP,
    KIND_IAM_NAME,
    KIND_POLICY,
    KIND_TOPIC,
    KIND_LANGUAGE,
    KIND_BOOLEAN,
    KIND_SID,
    KIND_INSTANCE_NUMBER,
    KIND_SAP_INSTANCE,
    KIND_ADDRESS,
    KIND_NETWORK,
    KIND_PORT,
    KIND_PORTS,
    KIND_TIME,
    KIND_SERVICE,
    KIND_DATA,
    KIND_FENCING,
};

/* One of the few values of a kind. A name that ends with ":UNIT" takes a word there. */
struct choice {
    const char *name;
    struct text help;
};

struct kind {
    const char *pattern;                   /* an extended regular expression, or nullptr */
    bool (*is_valid)(const char *text);    /* a further check, or nullptr */
    struct text allowed;                   /* unless it has choices */
    const char *(*tidy)(const char *text); /* gives each value one spelling; or nullptr */
    const struct choice *choices;          /* ends with a zeroed one; or nullptr */
};

extern const struct kind kinds[];

/*! \brief Return the usual spelling of a value, or nullptr if the kind does not allow it. */
const char *kind_read(enum kind_id id, const char *text);

/*! \brief Describe the values of a kind. */
const char *kind_allowed(enum kind_id id, enum language language);

/*! \brief Check whether a network has an address, a range a TCP port, or a domain a host name. */
bool kind_contains(const char *whole, const char *item);

/*! \brief The same for any item of a list. */
bool kind_is_inside(const char *item, struct list wholes);

/*! \brief Return the port of a value of the kind URL. */
const char *kind_port_of_url(const char *url);

#endif
