/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Given a region name, find a service's host name and signing region. Both are derived from the
 * region's partition, so a new region works without a new release of the agents.
 */
#include "aws/endpoint.h"

#include "aws/resource_id.h"

#include <stdio.h>

/*
 * All partitions of AWS. The first entry, "aws", is the default for regions that match no prefix.
 */
static const struct partition {
    const char *id;
    const char *prefix;           /* common prefix of the region names in the partition */
    const char *suffix;           /* domain of the partition's endpoints */
    const char *dualstack_suffix; /* domain of the partition's dual-stack endpoints */
    const char *global_region;    /* signing region for global services such as Route 53 */
} partitions[] = {
    {"aws", "", "amazonaws.com", "api.aws", "us-east-1"},
    {"aws-cn", "cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn", "cn-northwest-1"},
    {"aws-eusc", "eusc-", "amazonaws.eu", "api.amazonwebservices.eu", "eusc-de-east-1"},
    {"aws-iso", "us-iso-", "c2s.ic.gov", "api.aws.ic.gov", "us-iso-east-1"},
    {"aws-iso-b", "us-isob-", "sc2s.sgov.gov", "api.aws.scloud", "us-isob-east-1"},
    {"aws-iso-e", "eu-isoe-", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk", "eu-isoe-west-1"},
    {"aws-iso-f", "us-isof-", "csp.hci.ic.gov", "api.aws.hci.ic.gov", "us-isof-south-1"},
    {"aws-us-gov", "us-gov-", "amazonaws.com", "api.aws", "us-gov-west-1"},
};

/* Endpoints of Route 53 whose host names do not follow the rule SERVICE[-fips].SUFFIX. */
static const struct {
    const char *partition;
    unsigned variant;
    const char *host;
} route53_hosts[] = {
    {"aws", ENDPOINT_DUALSTACK, "route53.global.api.aws"},
    {"aws", ENDPOINT_FIPS | ENDPOINT_DUALSTACK, "route53-fips.global.api.aws"},
    {"aws-cn", ENDPOINT_DUALSTACK, "route53.global.api.amazonwebservices.com.cn"},
    {"aws-eusc", ENDPOINT_DUALSTACK, "route53.global.api.amazonwebservices.eu"},
    {"aws-us-gov", 0, "route53.us-gov.amazonaws.com"},
    {"aws-us-gov", ENDPOINT_FIPS, "route53.us-gov.amazonaws.com"},
    {"aws-us-gov", ENDPOINT_DUALSTACK, "route53.us-gov.api.aws"},
    {"aws-us-gov", ENDPOINT_FIPS | ENDPOINT_DUALSTACK, "route53.us-gov.api.aws"},
};

/*
 * Find the partition of a region. `region` may also be "PARTITION-global", the name that SDKs use
 * for global services.
 */
static const struct partition *
partition_of(const char *region)
{
    for (const struct partition *p = partitions + 1; p < partitions + ARRAY_LEN(partitions); p++) {
        size_t len = strlen(p->id);

        if (strncmp(region, p->prefix, strlen(p->prefix)) == 0 ||
            (strncmp(region, p->id, len) == 0 && strcmp(region + len, "-global") == 0)) {
            return p;
        }
    }
    return &partitions[0];
}

/* Check whether the service has a single endpoint for all regions of the partition. */
static bool
is_global(const char *service, const char *region, unsigned variant)
{
    return strcmp(service, "route53") == 0 ||
           (strcmp(service, "sts") == 0 && variant == 0 && strcmp(region, "aws-global") == 0);
}

/* Build the host name of a regional or global endpoint. Returns false if the name is too long. */
static bool
make_host(const char *service, const char *region, unsigned variant, bool global,
          char ret[ENDPOINT_HOST_MAX])
{
    const struct partition *p = partition_of(region);
    const char *suffix = (variant & ENDPOINT_DUALSTACK) != 0 ? p->dualstack_suffix : p->suffix;
    const char *fips = (variant & ENDPOINT_FIPS) != 0 ? "-fips" : "";

    if (!global) {
        /* In GovCloud, the standard regional endpoints are also the FIPS endpoints. */
        fips = variant == ENDPOINT_FIPS && strcmp(p->id, "aws-us-gov") == 0 ? "" : fips;
        return snprintf(ret, ENDPOINT_HOST_MAX, "%s%s.%s.%s", service, fips, region, suffix) <
               ENDPOINT_HOST_MAX;
    }
    for (size_t i = 0; i < ARRAY_LEN(route53_hosts) && strcmp(service, "route53") == 0; i++) {
        if (strcmp(p->id, route53_hosts[i].partition) == 0 && variant == route53_hosts[i].variant) {
            return snprintf(ret, ENDPOINT_HOST_MAX, "%s", route53_hosts[i].host) > 0;
        }
    }
    return snprintf(ret, ENDPOINT_HOST_MAX, "%s%s.%s", service, fips, suffix) < ENDPOINT_HOST_MAX;
}

int
endpoint_resolve(const char *service, const char *region, unsigned variant, struct endpoint *ret,
                 struct err *e)
{
    size_t len = strspn(region, "abcdefghijklmnopqrstuvwxyz0123456789-");
    bool global = is_global(service, region, variant);
    struct endpoint found = {.signing_region =
                                 global ? partition_of(region)->global_region : region};

    if (len == 0 || len >= ENDPOINT_REGION_MAX || region[len] != '\0' || region[0] == '-' ||
        region[len - 1] == '-') {
        return err_set(e, ERR_PARAM,
                       "\"%s\" is not a region such as ap-northeast-1 (lower-case letters, digits "
                       "and hyphens are allowed)",
                       region);
    }
    if (!make_host(service, region, variant, global, found.host)) {
        return err_set(e, ERR_BUG, "no room for the host name of service \"%s\"", service);
    }
    *ret = found;
    return 0;
}

/*
 * Correct a regional host name, such as route53.eu-west-1.amazonaws.com, for a service that has
 * only a global endpoint. Store the global host name in `ret`. Returns false if `host` needs no
 * correction.
 */
static bool
find_global_host(const char *service, const char *region, const char *host, size_t len,
                 char ret[ENDPOINT_HOST_MAX])
{
    for (unsigned variant = 0; variant <= (ENDPOINT_FIPS | ENDPOINT_DUALSTACK); variant++) {
        if (is_global(service, region, variant) &&
            make_host(service, region, variant, false, ret) && strlen(ret) == len &&
            strncmp(ret, host, len) == 0) {
            return make_host(service, region, variant, true, ret);
        }
    }
    return false;
}

int
endpoint_expand(const char *template, const char *service, const char *region, struct buf *ret)
{
    OCF_BUF struct buf url = BUF_INIT(ret->max);
    const char *host = nullptr;
    char global[ENDPOINT_HOST_MAX];

    while (*template != '\0') {
        if (strncmp(template, "{service}", 9) == 0) {
            TRY(buf_adds(&url, service));
            template += 9;
        } else if (strncmp(template, "{region}", 8) == 0) {
            TRY(buf_adds(&url, region));
            template += 8;
        } else {
            TRY(buf_add(&url, template++, 1));
        }
    }
    host = strstr(buf_str(&url), "://");
    host = host == nullptr ? buf_str(&url) : host + 3;
    if (!find_global_host(service, region, host, strcspn(host, ":/"), global)) {
        return buf_adds(ret, buf_str(&url));
    }
    return buf_addf(ret, "%.*s%s%s", (int)(host - url.data), url.data, global,
                    host + strcspn(host, ":/"));
}

static bool
is_service(const char *label)
{
    static const char *const services[] = {"ec2", "elasticloadbalancing", "route53", "sns", "sts"};

    for (size_t i = 0; i < ARRAY_LEN(services); i++) {
        if (strcmp(label, services[i]) == 0) {
            return true;
        }
    }
    return false;
}

const char *
endpoint_mismatch(const char *url, const char *service, const char *region,
                  char ret_other[ENDPOINT_REGION_MAX])
{
    const struct partition *p = partition_of(region);
    const char *host = strstr(url, "://") == nullptr ? url : strstr(url, "://") + strlen("://");
    OCF_FREE char *labels = must_have(strndup(host, strcspn(host, ":/")));

    if (strstr(labels, p->suffix) == nullptr && strstr(labels, p->dualstack_suffix) == nullptr) {
        return nullptr;
    }
    for (char *rest = labels; rest != nullptr;) {
        const char *label = strsep(&rest, ".");

        (void)snprintf(ret_other, ENDPOINT_REGION_MAX, "%s", label);
        if (is_service(label) && strcmp(label, service) != 0) {
            return service;
        }
        if (region_name_is_valid(label) && strcmp(label, region) != 0 &&
            !is_global(service, region, 0)) {
            return region;
        }
    }
    return nullptr;
}
