/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_METADATA_H
#define OCF_AWS_METADATA_H

#include "base/buffer.h"
#include "ocf/param.h"

/* The metadata and the usage text of an agent. Both are made from struct metadata_agent. */

/* An action in the metadata, with its suggested settings. 0 means no suggestion. */
struct metadata_action {
    const char *name;
    unsigned timeout_s;
    unsigned interval_s;
    unsigned depth;   /* OCF_CHECK_LEVEL of an action with an interval */
    const char *role; /* of a monitor that is for one role only */
};

struct metadata_agent {
    const char *name;
    const char *shortdesc; /* English only: ra-api-1.dtd allows one text per agent */
    const char *longdesc;
    const struct param_table *tables;      /* terminated by an entry without rows */
    const struct metadata_action *actions; /* terminated by an entry without a name */
};

/*!
 * \brief Append the metadata as XML
 *
 * The XML follows the schema of OCF 1.1. Its DOCTYPE refers to the older ra-api-1.dtd, which lacks
 * a few attributes of OCF 1.1. Do not declare those attributes in the DOCTYPE, because Pacemaker
 * logs a failed assertion for each declaration.
 *
 * Source: OCF Resource Agent API 1.1, "Resource agent metadata".
 */
int metadata_xml(const struct metadata_agent *a, struct buf *ret) OCF_MUST_CHECK;

/*! \brief Append the usage text. */
int metadata_usage(const struct metadata_agent *a, struct buf *ret) OCF_MUST_CHECK;

/*! \brief Return the first action with this name in the metadata, or NULL if there is none. */
const struct metadata_action *metadata_action(const struct metadata_agent *a, const char *name);

#endif
