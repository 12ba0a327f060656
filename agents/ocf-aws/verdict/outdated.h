/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_VERDICT_OUTDATED_H
#define OCF_AWS_VERDICT_OUTDATED_H

#include "verdict/overview.h"

/*
 * What earlier releases have stored in another form. `status` reports it, and `upgrade` has a
 * conversion for each kind. Nothing records a version: the look judges the thing itself, so a
 * conversion can be repeated.
 */
enum outdated_kind {
    OUTDATED_DISK_AGENT,
    OUTDATED_DISK_SCORES,
    OUTDATED_DISK_NODES,
    OUTDATED_VOLUME_CHECK,
    OUTDATED_NGINX_MONITOR,
    OUTDATED_DATABASE_ON_DISK,
    OUTDATED_REPLICATION_FILES,
    OUTDATED_REPLICATION,
    OUTDATED_REPLICATION_COPY,
    OUTDATED_DISK_HANDLER,
    OUTDATED_DISK_SECRET,
    N_OUTDATED,
};

struct outdated {
    enum outdated_kind kind;
    const struct xml_node *resource; /* a primitive */
    const struct xml_node *element;  /* the primitive, or the part of it that has the old form */
    const char *node;                /* whose files have the old form; "" for the CIB */
    bool is_optional;                /* `status` does not ask for its conversion */
};

/* A node has this permanent attribute between the conversions of its files and of the resource. */
#define REPLICATION_CONVERTED "db-converted"

/* `upgrade` keeps this property from its change of the CIB until Pacemaker has taken that in. */
#define UPGRADE_RECORD           "ocf-aws-upgrade"
#define UPGRADE_RECORD_RESOURCES UPGRADE_RECORD "-resources"
#define UPGRADE_RECORD_REMOVAL   UPGRADE_RECORD "-remove-" /* and an id; see patch_remove() */

/*!
 * \brief Look at the CIB, and at the last reports of the online nodes
 *
 * \return an array that points into \p o, and ends with an item without a resource; free with
 * free()
 */
struct outdated *outdated_find(const struct overview *o);

/*! \brief Report a cluster that needs `ocf-aws upgrade`. */
void outdated_check(struct overview *o);

#endif
