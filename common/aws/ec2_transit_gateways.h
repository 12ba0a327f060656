/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_EC2_TRANSIT_GATEWAYS_H
#define OCF_AWS_EC2_TRANSIT_GATEWAYS_H

#include "aws/ec2.h"

/*
 * The part of the EC2 API for transit gateways (TGW).
 *
 * A TGW has attachments: VPCs, peerings with other TGWs, VPNs and so on. An attachment can be
 * associated with one route table of the TGW. This table decides where the TGW sends the packets
 * that arrive through the attachment.
 *
 * Source: EC2 API Reference, TransitGatewayAttachment, TransitGatewayRouteTable,
 * TransitGatewayRoute; VPC Transit Gateways guide, "How Transit Gateways work".
 */

/*
 * An attachment in state "available" or "modifying". The state is "modifying" while a subnet is
 * being added; the attachment keeps forwarding packets during that time.
 *
 * A peering has an attachment on each of its two TGWs. If the TGWs are in different regions, both
 * attachments have the same id. If the TGWs are in the same region, the ids differ, and the routes
 * of a TGW can only name the attachment on its own side.
 */
struct tgw_attachment {
    char id[AWS_ID_MAX];
    char tgw_id[AWS_ID_MAX];
    /*
     * The id of the attached VPC ("vpc-...") or of the peer TGW ("tgw-..."). The id is empty for
     * all other attachments, such as a VPN, a Direct Connect gateway or a peering with Cloud WAN.
     */
    char resource_id[AWS_ID_MAX];
    char table_id[AWS_ID_MAX]; /* the associated TGW route table, or "" if there is none */
    bool crosses_accounts;     /* the TGW and the attached resource have different owners */
};

/* A peering in state "available". Index 0 is the requester's side, index 1 the accepter's. */
struct tgw_peering {
    char tgw_id[2][AWS_ID_MAX];
    char region[2][AWS_REGION_MAX];
};

/* The inventory of a region is its TGW route tables (without routes), attachments and peerings. */
enum tgw_inventory {
    TGW_INVENTORY_NONE,
    TGW_INVENTORY_CACHED,  /* the caller has filled in the inventory */
    TGW_INVENTORY_EARLIER, /* an earlier tgw_read_regions() has read the inventory */
    TGW_INVENTORY_NEW,     /* the last tgw_read_regions() has read the inventory */
};

/* The ids to read if the lists of a region fail. */
struct tgw_ids {
    struct ec2_ids vpc_tables;
    struct ec2_ids tgw_tables;
    struct ec2_ids attachments;
    struct ec2_ids peerings; /* the attachments that lead to another TGW */
};

/*
 * A region: its API sessions, its inventory, and its routes to a set of destinations.
 */
struct tgw_region {
    char name[AWS_REGION_MAX];
    struct aws_session *session;     /* for VPC calls; the caller owns both sessions */
    struct aws_session *tgw_session; /* for TGW calls, which need the TGW owner's account */
    uint64_t timeout_ms;             /* time limit for each call, or 0 for no limit */
    /*
     * If not nullptr, a list that has failed for one attempt's time is replaced by a read of these
     * ids. A region with a timeout gets no second chance after silence, because it is probably
     * lost.
     */
    const struct tgw_ids *known;
    /*
     * Why the last read has used `known`, so that objects may be missing; code 0 if it has not. If
     * the caller leaves an error here, the next read tries no list.
     */
    struct err list_error;

    bool answered;    /* the last read has succeeded */
    struct err error; /* why the last read has failed */
    enum tgw_inventory inventory;
    struct ec2_route_tables vpc_tables; /* VPC route tables that have a route to a destination */
    struct ec2_route_tables tgw_tables; /* all TGW route tables, with routes to the destinations */
    struct tgw_attachment *attachments;
    size_t n_attachments;
    struct tgw_peering *peerings;
    size_t n_peerings;
};

/*! \brief Free the routes and the inventory. The region can then be read again. */
void tgw_region_clear(struct tgw_region *r);

/*! \brief Find a VPC or TGW route table by its id; nullptr if \p r has no such table. */
struct ec2_route_table *tgw_find_table(const struct tgw_region *r, const char *id);

/*!
 * \brief Read the routes of \p n regions in parallel, and their inventories if necessary
 *
 * Reading a region takes two round trips, or one when the inventory is known. Each additional page
 * costs another round trip. If a table listed in the inventory no longer exists, the inventory is
 * read again.
 *
 * When a call to a region fails, the region gets the error of that call and keeps the data that was
 * read so far. Call tgw_region_clear() before reading this region again. The other regions are
 * still read, and are delayed by no more than the failed region's timeout.
 *
 * \param[in] s               session whose transport is used for all calls
 * \param[in] n_destinations  at most ADDR_LIST_MAX
 *
 * \return 0 when each region has a result or an error; -ERR_CANCELLED
 *
 * Source: EC2 API Reference, DescribeRouteTables, DescribeTransitGatewayRouteTables,
 * DescribeTransitGatewayAttachments, DescribeTransitGatewayPeeringAttachments and
 * SearchTransitGatewayRoutes.
 */
int tgw_read_regions(struct aws_session *s, struct tgw_region *const *regions, size_t n,
                     const struct addr *destinations, size_t n_destinations,
                     struct deadline d) OCF_MUST_CHECK;

/*!
 * \brief Ask AWS for the longest-prefix match for an address in a TGW route table
 *
 * \param[out] ret  untouched on failure
 *
 * \return 0; -ERR_NOT_FOUND when the table does not exist or has no route for the address;
 *         -ERR_MALFORMED; other errors as aws_call_all()
 */
int tgw_lookup_route(const struct tgw_region *r, const char *table_id, const struct addr *address,
                     struct ec2_route *ret, struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
