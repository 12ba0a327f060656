/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_EC2_H
#define OCF_AWS_EC2_H

#include "aws/call.h"
#include "aws/resource_id.h"
#include "base/address.h"

/*
 * The EC2 API, version 2016-11-15. Each function wraps one API action and stores the result in a
 * struct. The parameter `e` must not be nullptr, and is written only on failure.
 */

extern const struct aws_service ec2_service;

/*
 * EC2 may return stale data for some seconds after a write. A read that is made OCF_READ_LAG_MS
 * after a write is sure to show the write.
 */
constexpr int OCF_READ_LAG_MS = 20000;

/*! \brief Add a filter and its first value to a call. Filters are numbered from 1. */
void ec2_add_filter(struct aws_call *c, unsigned number, const char *name, const char *value);

/*! \brief If \p dry_run is true, add DryRun to a call, so that EC2 only checks the permission. */
void ec2_ask_dry_run(struct aws_call *c, bool dry_run);

/*! \brief Clear the error "DryRunOperation": EC2 answers a successful dry run with this error. */
void ec2_settle_dry_run(struct err *e);

/* The ids of objects that an earlier list has shown. Some may have been deleted since. */
struct ec2_ids {
    char (*items)[AWS_ID_MAX];
    size_t n;
};

/*! \brief Add an id, unless it is "" or already there. */
void ec2_ids_add(struct ec2_ids *ids, const char *id);

void ec2_ids_done(struct ec2_ids *ids);

#define OCF_EC2_IDS OCF_CLEANUP(ec2_ids_done)

/*! \brief Whether a read by id may succeed after a list has failed with this error. */
bool ec2_may_answer_by_id(int code);

/* Size of a route's target: an id, or the ARN of a core network. */
constexpr int EC2_TARGET_MAX = 96;
constexpr int EC2_TABLES_MAX = 1000; /* tables per region; the default quota is 200 for each VPC */

struct ec2_route {
    struct addr destination;
    char target[EC2_TARGET_MAX];  /* id of the ENI, id or ARN of another target, or "local" */
    char instance_id[AWS_ID_MAX]; /* the instance that has the ENI, or "" */
    bool blackhole;               /* the target was deleted or is stopped, so packets are dropped */
    bool propagated; /* added by a gateway or route server; ReplaceRoute cannot change it */
};

/*
 * A route table, with only the routes that the query selects. `routes` has one route for each
 * destination. If a propagated and a static route have the same destination, AWS uses the static
 * route, and the propagated route is left out.
 */
struct ec2_route_table {
    char id[AWS_ID_MAX];
    union {
        char vpc_id[AWS_ID_MAX];
        char tgw_id[AWS_ID_MAX]; /* used if the table belongs to a transit gateway */
    };
    char owner[AWS_ID_MAX]; /* the account of the table of a VPC, or "" if EC2 does not name it */
    struct ec2_route *routes;
    size_t n_routes;
    /*
     * True if the table has routes to prefix lists, which are never stored in `routes`. Only a
     * query with every_route sets this member.
     */
    bool has_prefix_lists;
    /* The target of any one route to a transit gateway, selected or not, or "". */
    char via_tgw[AWS_ID_MAX];
    /* The target of any one route to a VPC peering or a virtual private gateway, or "". */
    char edge_id[AWS_ID_MAX];
    /* Only a query with with_subnets sets these members. */
    struct ec2_ids subnets; /* those that are explicitly associated with the table */
    bool is_main;
};

struct ec2_route_tables {
    struct ec2_route_table *tables;
    size_t n;
};

void ec2_route_tables_done(struct ec2_route_tables *t);

/*! \brief Return the table that a subnet uses, or nullptr. \p all must be read with_subnets. */
const struct ec2_route_table *ec2_table_of_subnet(const struct ec2_route_tables *all,
                                                  const char *subnet_id);

/*! \brief Find the route to exactly this destination; nullptr when there is no such route. */
const struct ec2_route *ec2_find_route(const struct ec2_route_table *t,
                                       const struct addr *destination);

/*! \brief Return the route that AWS uses for an address (longest prefix match), or nullptr. */
const struct ec2_route *ec2_lookup_route(const struct ec2_route_table *t,
                                         const struct addr *address);

/*
 * The route tables to read, and the routes to select in them. All pointers refer to caller-owned
 * memory.
 */
struct ec2_table_query {
    /* Read only this VPC's tables, or those of all VPCs if nullptr. Ignored if `ids` is set. */
    const char *vpc_id;
    /* Read exactly these tables. If nullptr, vpc_id and subnet_id select the tables. */
    const char (*ids)[AWS_ID_MAX];
    size_t n_ids;
    bool skips_deleted; /* an id that EC2 does not know is no error */
    uint64_t page_ms;   /* time limit for each call; 0: only the deadline */
    /*
     * Read only the table that is associated with this subnet. "" selects the main table of the
     * VPC, and nullptr selects all tables. This member is ignored if `ids` is set.
     */
    const char *subnet_id;
    /*
     * Select static routes to exactly these destinations. Without `ids`, a table that has none of
     * the selected routes is left out.
     */
    const struct addr *destinations;
    size_t n_destinations;
    bool every_route;  /* select all routes; `destinations` must then be empty */
    bool local_only;   /* select only the "local" routes; `destinations` must then be empty */
    bool with_subnets; /* also read the associations */
};

/*!
 * \brief Read route tables with DescribeRouteTables, following pagination
 *
 * Each call reads up to EC2_TABLES_PAGE tables. If all destinations are of one address family, EC2
 * sends only the tables that have a route to one of them. In any case, the result contains only the
 * routes that the query selects.
 *
 * \param[out] ret  untouched on failure; free with ec2_route_tables_done()
 *
 * \return 0; -ERR_NOT_FOUND when a table in query->ids does not exist; other errors as
 *         aws_call_all()
 *
 * Source: EC2 API Reference, DescribeRouteTables.
 */
int ec2_describe_route_tables(struct aws_session *s, const struct ec2_table_query *query,
                              struct ec2_route_tables *ret, struct deadline d,
                              struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Copy the resource id from the child element \p name of \p item. Returns false if there is
 *        no id, or if the id does not have the form PREFIX-...
 */
bool ec2_copy_id(const struct xml_node *item, const char *name, const char *prefix,
                 char ret[AWS_ID_MAX]) OCF_MUST_CHECK;

constexpr int EC2_TOKEN_MAX = 1024;
constexpr int EC2_PAGES_MAX = 200;

/*
 * Number of route tables in a page. 25 tables with 200 routes each fit into one answer. If an
 * answer is too big, the page size is reduced to 5 tables. Five tables fit into one answer even
 * with 1,000 routes each, the maximum that AWS allows.
 */
constexpr int EC2_TABLES_PAGE = 25;

/*
 * The state of a describe call whose answer comes in several pages. Set up with EC2_PAGES(max);
 * `max` is the maximum number of items in a page.
 */
struct ec2_pages {
    unsigned size;             /* maximum number of items in a page; 0: no limit */
    char token[EC2_TOKEN_MAX]; /* NextToken for the next page; "" for the first page */
    size_t n_ids_read;         /* how many of the ids in the query have been read */
    size_t n_suspects;         /* one of the next so many ids does not exist; 0 if none is known */
    unsigned n_read;           /* number of pages read */
    bool token_refused;        /* EC2 has refused a token, so the pages are read a second time */
    bool ended;                /* all pages have been read */
};

constexpr int EC2_PAGE_MIN = 5; /* smallest page size (MaxResults) that EC2 accepts */
#define EC2_PAGES(max) ((struct ec2_pages){.size = (max)})

/*! \brief Add MaxResults and NextToken for the next page to a call. */
void ec2_pages_ask(const struct ec2_pages *p, struct aws_call *c);

/*!
 * \brief Take the token of the next page from an answer, or set `ended` after the last page
 *
 * \return 0; -ERR_MALFORMED when the token does not fit into EC2_TOKEN_MAX; -ERR_TOO_BIG when there
 *         are more than EC2_PAGES_MAX pages
 */
int ec2_pages_next(struct ec2_pages *p, const struct aws_call *c, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief After a failed call, restart from the first page if that might help
 *
 * If the answer was too big, the pages are made smaller. If EC2 has refused NextToken, which has
 * probably expired, the pages are read one more time.
 *
 * \return true when the pages must be read again from the first page; false for any other error
 */
bool ec2_pages_begin_again(struct ec2_pages *p, const struct err *e) OCF_MUST_CHECK;

/*! \brief Add the next ids to a call, as NAME.1 and so on. Use it instead of ec2_pages_ask(). */
void ec2_pages_ask_ids(const struct ec2_pages *p, struct aws_call *c, const char *name,
                       const char (*ids)[AWS_ID_MAX], size_t n_ids);

/*! \brief As ec2_pages_next(), and go on to the next of \p n_ids ids, which may be 0. */
int ec2_pages_next_ids(struct ec2_pages *p, const struct aws_call *c, size_t n_ids,
                       struct err *e) OCF_MUST_CHECK;

/*!
 * \brief After a failed call with ids, search for an id that does not exist, and skip it
 *
 * EC2 refuses the whole call for one such id. Each further call halves the ids in question.
 *
 * \return false if the call has failed for another reason
 */
bool ec2_pages_skip_deleted(struct ec2_pages *p, size_t n_ids, const struct err *e) OCF_MUST_CHECK;

/*! \brief Set up the call for one page of ec2_describe_route_tables(). */
void ec2_init_describe_route_tables(struct aws_call *c, const struct ec2_table_query *query,
                                    const struct ec2_pages *pages);

/*!
 * \brief Parse the route tables in an answer and add them to \p all
 *
 * If a table in the answer is already in \p all, its routes are added to the existing entry. This
 * makes it safe to merge the IPv4 and IPv6 answers, or to add a page twice.
 *
 * \param[in]     c      a call that has succeeded
 * \param[in,out] pages  advanced to the next page
 *
 * \return 0; -ERR_MALFORMED; -ERR_TOO_BIG
 */
int ec2_read_route_tables(const struct aws_call *c, const struct ec2_table_query *query,
                          struct ec2_route_tables *all, struct ec2_pages *pages,
                          struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Get an ENI's source/destination check setting (DescribeNetworkInterfaces)
 *
 * \return 0; -ERR_NOT_FOUND when the ENI does not exist; other errors as aws_call_all()
 */
int ec2_get_source_dest_check(struct aws_session *s, const char *eni_id, bool *ret,
                              struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
