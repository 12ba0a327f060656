/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ENDPOINT_H
#define OCF_AWS_ENDPOINT_H

#include "base/buffer.h"
#include "base/error.h"

/* An endpoint variant is 0 or a combination of these flags. */
constexpr unsigned ENDPOINT_DUALSTACK = 1U; /* AWS_USE_DUALSTACK_ENDPOINT */
constexpr unsigned ENDPOINT_FIPS = 2U;      /* AWS_USE_FIPS_ENDPOINT */

constexpr int ENDPOINT_HOST_MAX = 160;
constexpr int ENDPOINT_REGION_MAX = 40;

/* The endpoint of a service for a region. */
struct endpoint {
    char host[ENDPOINT_HOST_MAX]; /* e.g. "ec2.ap-northeast-1.amazonaws.com" */
    /*
     * The region for which requests are signed. This is the caller's `region` string or, for a
     * global service such as Route 53, a fixed region of the partition, for example "us-east-1".
     */
    const char *signing_region;
};

/*!
 * \brief Find the endpoint of a service in a built-in table, without using the network
 *
 * The table lists only the partitions of AWS. The prefix of a region's name selects the partition,
 * so future regions work too.
 *
 * The function does not know which dual-stack and FIPS endpoints exist. If an endpoint does not
 * exist, the DNS lookup of the returned host name fails later.
 *
 * \param[in]  service  endpoint prefix, such as "ec2", "route53" or "elasticloadbalancing"
 * \param[in]  region   region name, e.g. "ap-northeast-1"
 * \param[out] ret      untouched on failure
 *
 * \return 0; -ERR_PARAM when \p region has characters other than lower-case letters, digits and '-'
 *
 * Source: AWS General Reference, "Service endpoints and quotas"; botocore's partitions.json and
 * endpoint rule sets. A test compares the result for every region with the files of botocore.
 */
int endpoint_resolve(const char *service, const char *region, unsigned variant,
                     struct endpoint *ret, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Replace {service} and {region} in a URL template, and append the URL to \p ret
 *
 * For a global service such as Route 53, a regional AWS host name is replaced with the name of the
 * global endpoint. A template such as "https://{service}.{region}.api.aws" therefore works for all
 * services.
 *
 * \return 0; errors as buf_add()
 */
int endpoint_expand(const char *template, const char *service, const char *region,
                    struct buf *ret) OCF_MUST_CHECK;

/*!
 * \brief Check whether a URL names an endpoint of AWS for another service or region
 *
 * \param[out] ret_other  that other service or region
 *
 * \return \p service or \p region, whichever the URL does not fit; else nullptr
 */
const char *endpoint_mismatch(const char *url, const char *service, const char *region,
                              char ret_other[ENDPOINT_REGION_MAX]);

#endif
