/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ENDPOINT_H
#define OCF_AWS_ENDPOINT_H

#include "base/buffer.h"
#include "base/error.h"

/* A variant of an endpoint is 0 or a combination of these flags. */
#define ENDPOINT_DUALSTACK 1U /* AWS_USE_DUALSTACK_ENDPOINT */
#define ENDPOINT_FIPS      2U /* AWS_USE_FIPS_ENDPOINT */

#define ENDPOINT_HOST_MAX   160
#define ENDPOINT_REGION_MAX 40

/* The endpoint of a service for a region. */
struct endpoint {
    char host[ENDPOINT_HOST_MAX]; /* "ec2.ap-northeast-1.amazonaws.com" */
    /*
     * The region for which requests are signed. This is the caller's `region` string or, for a
     * global service such as Route 53, a fixed region of the partition, for example "us-east-1".
     */
    const char *signing_region;
};

/*!
 * \brief Find the endpoint of a service in a built-in table; makes no network access
 *
 * The table has partitions, not regions. The prefix of the region's name selects the partition, so
 * that new regions work.
 *
 * A host name is returned even if AWS has no dual-stack or FIPS endpoint for the service. The
 * missing endpoint is noticed later, because the host name does not resolve.
 *
 * \param[in]  service  endpoint prefix: "ec2", "sts", "route53" or "elasticloadbalancing"
 * \param[in]  region   name of the region: "ap-northeast-1"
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
 * Global services such as Route 53 have no regional endpoints. If the template gives such a service
 * a regional host name of AWS, the host name of its global endpoint is used instead. This is why
 * the template "https://{service}.{region}.api.aws" works for all services.
 *
 * \return 0; errors as buf_add()
 */
int endpoint_expand(const char *template, const char *service, const char *region,
                    struct buf *ret) OCF_MUST_CHECK;

#endif
