/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Checks for validate-all: the addresses must be inside the subnet or outside the VPC, and AWS must
 * not drop the replies from these addresses.
 */
#include "vip/vip.h"

#include "ocf/actions.h"
#include "ocf/active_marker.h"
#include "vip/network_managers.h"
#include "vip/not_checked.h"

#include <stdio.h>

/*
 * Find the CIDR block that contains `a` among the blocks that IMDS lists for the subnet or the VPC.
 * `ret` is "" if no block contains `a`.
 */
static int
find_network(struct ocf_ctx *ctx, const struct instance_nic *nic, enum vip_place place,
             const struct addr *a, char ret[ADDR_TEXT_MAX], struct err *e)
{
    static const char *const leaves[][2] = {
        [VIP_OUTSIDE_VPC] = {"vpc-ipv4-cidr-blocks", "vpc-ipv6-cidr-blocks"},
        [VIP_INSIDE_SUBNET] = {"subnet-ipv4-cidr-block", "subnet-ipv6-cidr-blocks"}};
    OCF_BUF struct buf networks = BUF_INIT(16384);
    char path[128];
    int rc = 0;

    (void)snprintf(path, sizeof(path), "meta-data/network/interfaces/macs/%s/%s", nic->link.mac,
                   leaves[place][a->family == AF_INET6]);
    rc = imds_get_one(&ctx->client.instance.imds, path, ctx->deadline, &networks, e);
    if (rc < 0 && rc != -ERR_NOT_FOUND) { /* "not found" just means the list is empty */
        return rc;
    }
    for (const char *line = buf_str(&networks); *line != '\0'; line += strspn(line, "\r\n")) {
        size_t len = strcspn(line, "\r\n");
        struct addr net;

        (void)snprintf(ret, ADDR_TEXT_MAX, "%.*s", (int)len, line);
        if (addr_parse_cidr(ret, &net) && addr_contains(&net, a)) {
            return 0;
        }
        line += len;
    }
    ret[0] = '\0';
    return 0;
}

void
vip_preflight(struct ocf_ctx *ctx, const struct vip_params *v, const struct instance_nic *nic,
              enum vip_place place)
{
    for (const struct addr *a = v->addresses.items; a < v->addresses.items + v->addresses.n; a++) {
        char net[ADDR_TEXT_MAX];
        struct err e = {};

        if (find_network(ctx, nic, place, a, net, &e) < 0) {
            ocf_finding_of(ctx, "the networks of the interface", &e);
        } else if (place == VIP_OUTSIDE_VPC && net[0] == '\0') {
            OCF_PASSED(ctx, "outside-vpc", "address", ADDR_TEXT(a), "vpc", nic->vpc_id);
        } else if (place == VIP_OUTSIDE_VPC) {
            OCF_FINDING(ctx, "address-inside-vpc", "address", ADDR_TEXT(a), "network", net, "vpc",
                        nic->vpc_id);
        } else if (net[0] != '\0') {
            OCF_PASSED(ctx, "inside-subnet", "address", ADDR_TEXT(a), "subnet", nic->subnet_id);
        } else {
            OCF_FINDING(ctx, "address-outside-subnet", "address", ADDR_TEXT(a), "subnet",
                        nic->subnet_id);
        }
    }
    replies_preflight(ctx, &v->addresses, nic);
    if (v->assign_address && v->addresses.n > 0) {
        struct findings list = {};

        network_managers_check("", &nic->link, &list);
        ocf_take_findings(ctx, &list);
    } else {
        active_marker_preflight(ctx);
    }
}

bool
vip_preflight_is_here(const struct ocf_ctx *ctx, const struct vip_params *v)
{
    struct err e = {};
    enum ocf_state state = vip_look(ctx, v, &e);

    if (state == OCF_UNKNOWN) {
        not_checked(ctx, "local-state", &e);
    }
    return state == OCF_ACTIVE;
}
