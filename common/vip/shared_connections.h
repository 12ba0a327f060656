/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SHARED_CONNECTIONS_H
#define OCF_AWS_SHARED_CONNECTIONS_H

#include "base/deadline.h"
#include "vip/connections.h"

/*
 * The connections of a resource, as the cluster knows them. Pacemaker deletes the attributes of a
 * node that is lost, so the active node writes the list into attributes of all other nodes. These
 * are private: they reach neither the CIB nor the scheduler.
 *
 * The attributes are #aws-connections-RESOURCE#0, #1 and so on. Each has a text of
 * connections_write(), followed by "+" if there is a further one.
 */

/* One attribute of one node. */
struct shared_part {
    size_t number;
    char *node;
    char *text;
};

struct shared_connections {
    const char *resource;
    struct shared_part *parts;
    size_t n_parts;
};

/*! \brief Read the attributes of all nodes. Release \p ret also after an error. */
int shared_connections_read(const char *resource, struct deadline d, struct shared_connections *ret,
                            struct err *e) OCF_MUST_CHECK;

/*! \brief Merge the connections that were read into \p set. */
void shared_connections_get(const struct shared_connections *shared, struct connections *set);

/*!
 * \brief Give \p set to all other members of the cluster. Only differences to \p shared are written
 *
 * \param[in] own_node    the name of this node
 * \param[in] keeps_own   whether the list that this node has got from another one stays
 *
 * \return 0; errors as cib_ask()
 */
int shared_connections_write(const struct shared_connections *shared, const struct connections *set,
                             const char *own_node, bool keeps_own, struct deadline d,
                             struct err *e) OCF_MUST_CHECK;

void shared_connections_done(struct shared_connections *shared);

#define OCF_SHARED_CONNECTIONS OCF_CLEANUP(shared_connections_done)

#endif
