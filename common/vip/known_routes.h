/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_KNOWN_ROUTES_H
#define OCF_AWS_KNOWN_ROUTES_H

#include "ocf/agent.h"

/*
 * A list of the routes that this node has seen while the resource was active here.
 *
 * If the user does not name the route tables, the agent searches for tables that have a route to
 * the address. When somebody deletes such a route, the search no longer finds its table. All other
 * routes look right, but the clients that use this table have lost the service. To notice the loss,
 * a monitor compares the routes that it has seen earlier with the routes that exist now.
 *
 * A list is a text with one line for each route: REGION TABLE DESTINATION. The node keeps its list
 * in the state directory. A monitor and reload-agent add routes to the list. A start replaces the
 * list, so `crm_resource --force-start` on the active node makes the agent forget a deleted route.
 * A stop removes the list. A damaged list counts as empty.
 *
 * A loss must outlast the node that has seen it. While routes are lost, the active node therefore
 * keeps them in the resource's meta attribute aws-lost-routes, as words REGION,TABLE,DESTINATION.
 * The first monitor after a start reads the attribute, and counts these routes as known. A standby
 * node keeps nothing, so it has nothing to forget. Changing a meta attribute restarts no resource.
 */

/* An empty list. Its size limit leaves room for far more routes than AWS quotas allow. */
#define KNOWN_ROUTES_EMPTY BUF_INIT(64 << 20)

struct known_route {
    char region[AWS_REGION_MAX];
    char table_id[AWS_ID_MAX];
    struct addr destination;
};

/*! \brief Append a route to a list. */
void known_routes_add(struct buf *list, const char *region, const char *table_id,
                      const struct addr *destination);

/*!
 * \brief Read the first route of the list at \p rest, and advance \p rest to the next line
 *
 * \return false at the end of the list, or if the line is damaged
 */
bool known_routes_next(const char **rest, struct known_route *ret) OCF_MUST_CHECK;

/* The input of known_routes_update(). */
struct known_routes_input {
    const struct buf *found;         /* the routes that exist now */
    const struct addr *destinations; /* routes to other destinations are forgotten */
    size_t n_destinations;
    /* Returns true if the routes of a region were read. May be nullptr if all regions were read. */
    bool (*has_answered)(const char *region, const void *arg);
    const void *arg;
};

/*!
 * \brief Find routes that have disappeared, and update the list
 *
 * Lost routes are reported only by a monitor on the active node and by validate-all. The list is
 * written only by a monitor on the active node, by a start and by reload-agent.
 *
 * \param[out] ret_lost  a list to which the lost routes are appended
 */
void known_routes_update(const struct ocf_ctx *ctx, const struct known_routes_input *in,
                         struct buf *ret_lost);

/*! \brief Remove the list, when the resource stops. */
void known_routes_drop(const struct ocf_ctx *ctx);

/*! \brief Remove the list and the meta attribute, when the routes no longer need to be known. */
void known_routes_forget(const struct ocf_ctx *ctx);

/* The fixed parts of the message "rtb-1 has lost its route to 10.1.0.10/32: create it, ...". */
#define KNOWN_ROUTES_WHAT   "has lost its route to"
#define KNOWN_ROUTES_REMEDY "create it, or accept this by crm_resource --force-start"

#endif
