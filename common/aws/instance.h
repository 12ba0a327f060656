/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_INSTANCE_H
#define OCF_AWS_INSTANCE_H

#include "aws/credentials.h"
#include "aws/resource_id.h"
#include "base/address.h"
#include "base/netif.h"

/*
 * This node's EC2 instance, as the metadata service (IMDS) describes it. Values that never change
 * while the instance runs, such as its region and the ids of its ENIs, are cached until the next
 * boot.
 */
struct ec2_instance {
    struct imds imds;
    const struct cache *cache;
};

/* A network interface of this node: the Linux link and its ENI. */
struct instance_nic {
    struct netif_link link;
    char eni_id[AWS_ID_MAX];
    char vpc_id[AWS_ID_MAX];
    char subnet_id[AWS_ID_MAX];
};

/*!
 * \brief Append this node's region to \p ret
 *
 * \return 0; -ERR_MALFORMED when IMDS sends an invalid region or none; other errors as imds_get()
 */
int instance_region(struct ec2_instance *n, struct deadline d, struct buf *ret,
                    struct err *e) OCF_MUST_CHECK;

/*! \brief Append this node's Availability Zone to \p ret. Errors as instance_region(). */
int instance_zone(struct ec2_instance *n, struct deadline d, struct buf *ret,
                  struct err *e) OCF_MUST_CHECK;

/*! \brief Append the id of this instance, "i-...", to \p ret. Errors as instance_region(). */
int instance_id(struct ec2_instance *n, struct deadline d, struct buf *ret,
                struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Find the AWS account that owns this node's ENIs, and append its id to \p ret
 *
 * Errors as instance_region().
 *
 * Source: EC2 User Guide, "Instance metadata categories": owner-id.
 */
int instance_account(struct ec2_instance *n, struct deadline d, struct buf *ret,
                     struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Find a network interface of this node and its ENI
 *
 * \param[in] interface  name of the Linux link, or nullptr for the primary interface (device 0)
 *
 * \return 0; -ERR_PARAM_LOCAL when the link does not exist or is not an ENI; -ERR_SYSTEM; other
 *         errors as instance_region()
 */
int instance_nic(struct ec2_instance *n, const char *interface, struct deadline d,
                 struct instance_nic *ret, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Check that a network interface exists on this host
 *
 * \param[in] interface  name of the Linux link; nullptr is always valid
 *
 * \return 0; -ERR_PARAM_LOCAL when the link does not exist; -ERR_SYSTEM
 */
int instance_check_interface(const char *interface, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Get the primary private IPv4 address of an ENI
 *
 * The address is cached, because it never changes.
 *
 * \return 0; -ERR_NOT_FOUND when the ENI has no IPv4 address; other errors as
 *         instance_nic_addresses()
 *
 * Source: EC2 User Guide, "Instance metadata categories". local-ipv4s begins with the primary
 * address.
 */
int instance_primary_ip(struct ec2_instance *n, const struct instance_nic *nic, struct deadline d,
                        struct addr *ret, struct err *e) OCF_MUST_CHECK;

constexpr int INSTANCE_LEAVES_MAX = 4;

/*!
 * \brief Get the current addresses of an ENI from IMDS
 *
 * All lists are fetched in one round trip, and never taken from the cache.
 *
 * \param[in]  leaves    names of the IMDS lists to read: "local-ipv4s", "ipv6s", "public-ipv4s" or
 *                       "ipv4-associations/PUBLIC-IP". A list that does not exist counts as empty
 * \param[in]  n_leaves  number of lists, at most INSTANCE_LEAVES_MAX
 * \param[out] ret       the addresses of all lists; untouched on failure
 *
 * \return 0; -ERR_MALFORMED when IMDS sends an invalid address; other errors as imds_get()
 *
 * Source: EC2 User Guide, "Instance metadata categories".
 */
int instance_nic_addresses(struct ec2_instance *n, const struct instance_nic *nic,
                           const char *const *leaves, size_t n_leaves, struct deadline d,
                           struct addr_list *ret, struct err *e) OCF_MUST_CHECK;

#endif
