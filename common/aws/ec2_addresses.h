/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_EC2_ADDRESSES_H
#define OCF_AWS_EC2_ADDRESSES_H

#include "aws/ec2.h"

/*
 * The EC2 API calls that read the addresses of ENIs: Elastic IPs and secondary private addresses.
 * The parameter `e` must not be nullptr, and is written only on failure.
 */

/* An Elastic IP. */
struct ec2_elastic_ip {
    char allocation_id[AWS_ID_MAX];
    struct addr public_ip;
    char association_id[AWS_ID_MAX]; /* "" when the Elastic IP is not associated */
    char eni_id[AWS_ID_MAX];         /* ENI that the Elastic IP is associated with; "" for none */
    struct addr private_ip;          /* associated private address (family 0 if none) */
};

/*!
 * \brief Read an Elastic IP with DescribeAddresses
 *
 * \param[in]  allocation_id  id of the Elastic IP; "" to find it by \p public_ip
 * \param[in]  public_ip      ignored when \p allocation_id is not ""
 * \param[out] ret            untouched on failure
 *
 * \return 0; -ERR_NOT_FOUND when this account has no such Elastic IP in the region; other errors as
 *         aws_call_all()
 *
 * Source: EC2 API Reference, DescribeAddresses.
 */
int ec2_describe_elastic_ip(struct aws_session *s, const char *allocation_id,
                            const struct addr *public_ip, struct ec2_elastic_ip *ret,
                            struct deadline d, struct err *e) OCF_MUST_CHECK;

/* The ENI that has a private address. */
struct ec2_address_owner {
    char eni_id[AWS_ID_MAX]; /* "" when no ENI has the address */
    /*
     * The instance that the ENI is attached to; "" if the ENI is not attached, or belongs to
     * another AWS service.
     */
    char instance_id[AWS_ID_MAX];
    bool primary; /* the address is the primary address of the ENI and cannot be moved */
};

/*!
 * \brief Find the ENIs in a VPC that have the given addresses (DescribeNetworkInterfaces)
 *
 * IPv4 and IPv6 addresses need separate calls, which are made at the same time. The answers need no
 * pagination, because each address belongs to at most one ENI.
 *
 * \param[in]  n    number of addresses, at most ADDR_LIST_MAX
 * \param[out] ret  ret[i] is the owner of addrs[i]; untouched on failure
 *
 * Source: EC2 API Reference, DescribeNetworkInterfaces.
 */
int ec2_find_address_owners(struct aws_session *s, const char *vpc_id, const struct addr *addrs,
                            size_t n, struct ec2_address_owner *ret, struct deadline d,
                            struct err *e) OCF_MUST_CHECK;

/*!
 * \brief As ec2_find_address_owners(), but read only the ENIs with the given ids
 *
 * Deleted ENIs are skipped. An address without an owner may belong to an ENI that was not read.
 */
int ec2_find_address_owners_among(struct aws_session *s, const struct ec2_ids *enis,
                                  const struct addr *addrs, size_t n, struct ec2_address_owner *ret,
                                  struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
