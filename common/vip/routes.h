/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ROUTES_H
#define OCF_AWS_ROUTES_H

#include "aws/ec2.h"
#include "vip/route_history.h"

/* Routes of VPCs and Transit Gateways as links, see ocf/link.h. */

/* Parameters of all agents that change routes. Each agent's struct contains this struct. */
struct route_params {
    bool create_routes;
    bool disable_source_dest_check;
};

/*!
 * \brief The table with the parameter disable_source_dest_check
 *
 * To use this table in a struct param_table, set `base` to the offset of struct route_params in the
 * agent's struct.
 */
extern const struct param route_rows[];

/*!
 * \brief The table with the parameter create_routes, for agents that let the user name the route
 *        tables
 *
 * To use this table in a struct param_table, set `base` to the offset of struct route_params in the
 * agent's struct.
 */
extern const struct param route_create_rows[];

/*!
 * \brief Make the link of a route
 *
 * \param[in] table_id  "rtb-..." or "tgw-rtb-..."; "": no table of the VPC has the route
 * \param[in] target    that the route must have: "eni-..." or "tgw-..." in the table of a VPC,
 *                      "tgw-attach-..." in that of a Transit Gateway
 */
struct link route_link(const char *table_id, const struct addr *destination, const char *target);

/*! \brief Set the fit of a link by the route that AWS shows, NULL for none, and add the link. */
void route_add_link(struct ocf_ctx *ctx, struct link *l, const struct ec2_route *shown);

/*! \brief call() of struct link_ops: create a missing route, and replace any other. */
void route_call(struct ocf_ctx *ctx, const struct link *l, enum link_change change, bool dry_run,
                struct aws_call *ret);

/*! \brief settle() of struct link_ops: read again if a route or table has gone since the read. */
void route_settle(struct ocf_ctx *ctx, const struct link *l, enum link_change change,
                  struct aws_call *c);

/*!
 * \brief Advise the command that creates a missing route to an ENI. Returns e->code
 *
 * \param[in] region  value of the option --region; "": leave the option out
 */
int route_advise_creation(struct err *e, const char *region, const struct link *l);

/* A route that is wanted but does not exist. */
struct route_plan_missing {
    struct addr destination;
    char table_id[AWS_ID_MAX]; /* table without the route; "": no table of the VPC has the route */
};

/*!
 * \brief Turn off the source/destination check of the ENI, if the parameters ask for it
 *
 * \param[in] rewrite  see acquire() of struct ocf_agent
 */
enum ocf_acquired route_disable_source_dest_check(struct ocf_ctx *ctx,
                                                  const struct route_params *params,
                                                  const char *eni_id, bool rewrite, struct err *e);

/* The results of route changes that were sent together. */
struct route_write_results {
    size_t n;
    size_t n_failed;           /* refused writes of routes that did not lead to the ENI */
    size_t n_rewrites_failed;  /* refused writes of routes that led to the ENI already */
    struct err failed;         /* first error of the writes in n_failed */
    struct err rewrite_failed; /* first error of the writes in n_rewrites_failed */
    struct err unconfirmed;    /* first error of a change that AWS may have made */
    char table_id[AWS_ID_MAX]; /* route table of the first refused write */
    bool rewrite_unconfirmed;  /* no answer to the write of a route that led to the ENI already */
};

/*! \brief Add the result of one change. error->code is 0 if AWS accepted the change. */
void route_write_results_add(struct route_write_results *r, const char *table_id, bool rewrite,
                             const struct err *error);

/*! \brief The result of all changes together. */
enum ocf_acquired route_write_results_sum(const struct ocf_ctx *ctx,
                                          const struct route_write_results *r, struct err *e);

/*!
 * \brief Find out whether the source/destination check of an ENI is off
 *
 * \return ACTIVE: the check is off; DEGRADED: the check is on, so AWS drops packets to the address;
 *         UNKNOWN: the agent cannot read the state of the check from AWS
 */
enum ocf_state route_check_eni(struct ocf_ctx *ctx, const char *eni_id, struct err *why);

#define ROUTE_COMMAND_MAX 320

/*!
 * \brief Write the AWS CLI command that creates a missing route to \p out, and return \p out
 *
 * \param[in] region  value of the option --region; "": leave the option out
 */
const char *route_create_command(const struct route_plan_missing *missing, const char *region,
                                 const char *eni_id, char out[ROUTE_COMMAND_MAX]);

/*! \brief Add 1 to \p n, the number of problems. The first problem is also written to \p text. */
void problem_note(char text[ERR_TEXT_MAX], size_t *n, const char *format, ...) OCF_PRINTF(3, 4);

/*!
 * \brief Call problem_note() for a route with a wrong target. \p target is "" if the route has no
 *        target.
 */
void problem_note_route(char text[ERR_TEXT_MAX], size_t *n, const char *table_id,
                        const struct addr *destination, const char *target, bool blackhole);

/*!
 * \brief If there are several problems, append the number of problems after the first: "(and 2
 *        more problems)".
 */
void problem_note_rest(char text[ERR_TEXT_MAX], size_t n);

/*!
 * \brief For preflight(): find out by dry runs whether AWS allows route changes, and print the
 *        results
 *
 * Changes with the same result share one finding.
 */
void route_preflight_changes(struct ocf_ctx *ctx, struct ec2_route_change *changes, size_t n);

/*!
 * \brief For preflight(): print whether the source/destination check is off, or may be turned off.
 */
void route_preflight_eni(struct ocf_ctx *ctx, const struct route_params *params,
                         const char *eni_id);

#endif
