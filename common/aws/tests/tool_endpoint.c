/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Print the host and the signing region of endpoints, so that cts/tests/unit/test_endpoints.py can
 * compare them with botocore.
 *
 * Input lines are "SERVICE REGION DUALSTACK FIPS" (the last two 0 or 1), and output lines "HOST
 * SIGNING-REGION" or "error TEXT". For a line "SERVICE REGION URL", with {service} and {region} in
 * the URL, the output is the URL.
 */
#include "aws/endpoint.h"

#include <stdio.h>

static void
resolve(const char *service, const char *region, unsigned variant)
{
    struct endpoint endpoint;
    struct err e;

    if (endpoint_resolve(service, region, variant, &endpoint, &e) < 0) {
        printf("error %s\n", e.text);
    } else {
        printf("%s %s\n", endpoint.host, endpoint.signing_region);
    }
}

int
main(void)
{
    char service[64];
    char region[64];
    char third[256];
    char fips[2];

    while (scanf("%63s %63s %255s", service, region, third) == 3) {
        OCF_BUF struct buf url = BUF_INIT(1024);

        if (third[1] == '\0') {
            if (scanf(" %1[01]", fips) != 1) {
                return 1;
            }
            resolve(service, region,
                    (third[0] == '1' ? ENDPOINT_DUALSTACK : 0) |
                        (fips[0] == '1' ? ENDPOINT_FIPS : 0));
        } else if (endpoint_expand(third, service, region, &url) == 0) {
            printf("%s\n", buf_str(&url));
        }
    }
    return 0;
}
