/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_KNOWN_ROUTES_H
#define OCF_AWS_KNOWN_ROUTES_H

#include "ocf/agent.h"

/*
 * The routes that this node has seen while the resource was active here.
 *
 * If the user does not name the route tables, the agent finds the tables by their routes. When
 * somebody deletes such a route, the agent no longer finds the table of the route, and everything
 * else looks right. But the clients in the subnets of this table have lost the service. To notice
 * this, a monitor compares a list of the routes seen earlier with the routes that exist.
 *
 * The list is a file in the node's state directory, with one line for each route: REGION TABLE
 * DESTINATION. A monitor adds routes to the list. Start and reload-agent replace the list, so
 * `crm_resource --force-start` on the active node accepts a deleted route. A stop removes the list.
 * An unreadable list is replaced by the routes that exist.
 */

struct known_routes_item {
    char region[AWS_REGION_MAX];
    char table_id[AWS_ID_MAX];
    struct addr destination;
};

struct known_routes {
    struct known_routes_item *items;
    size_t n;
};

void known_routes_done(struct known_routes *k);

/*! \brief Add a route, unless it is in the list already. */
void known_routes_add(struct known_routes *k, const char *region, const char *table_id,
                      const struct addr *destination);

/*! \brief Append the list as text. Returns the same as buf_add(). */
int known_routes_format(const struct known_routes *k, struct buf *ret) OCF_MUST_CHECK;

/*!
 * \brief Parse the text of a list
 *
 * \param[out] ret  unchanged on failure; free with known_routes_done()
 *
 * \return 0; -ERR_MALFORMED for a text that known_routes_format() never writes
 */
int known_routes_parse(const char *text, struct known_routes *ret) OCF_MUST_CHECK;

/* The input of known_routes_update(). */
struct known_routes_input {
    const struct known_routes *found; /* the routes that exist now */
    const struct addr *destinations;  /* the list keeps only routes to these destinations */
    size_t n_destinations;
    /* Returns whether all routes of a region were read. NULL: all regions were read. */
    bool (*has_answered)(const char *region, const void *arg);
    const void *arg;
};

/*!
 * \brief Find routes that have disappeared, and update the list
 *
 * Lost routes are reported only by a monitor on the active node and by validate-all. The list is
 * written only by a monitor on the active node, by a start and by reload-agent.
 *
 * \param[out] ret_lost  the lost routes; must be empty; free with known_routes_done()
 */
void known_routes_update(const struct ocf_ctx *ctx, const struct known_routes_input *look,
                         struct known_routes *ret_lost);

/*! \brief Remove the list, when the resource stops. */
void known_routes_drop(const struct ocf_ctx *ctx);

/* Parts of the message about a lost route, which reads: TABLE WHAT DESTINATION: REMEDY. */
#define KNOWN_ROUTES_WHAT   "has lost its route to"
#define KNOWN_ROUTES_REMEDY "create it, or accept this by crm_resource --force-start"

#endif
