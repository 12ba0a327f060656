/* SPDX-License-Identifier: GPL-2.0-or-later */
/* List the machines of a VPC by their network interfaces. */
#include "aws/ec2_hosts.h"

#include "aws/ec2_managed.h"
#include "aws/errors.h"
#include "base/array.h"

constexpr int PAGE = 250; /* interfaces in an answer */

void
ec2_hosts_done(struct ec2_hosts *hosts)
{
    free(hosts->items);
    *hosts = (struct ec2_hosts){};
}

static bool
is_host(const struct xml_node *interface)
{
    /* The reference has both spellings for a NAT gateway. */
    static const char *const others[] = {"nat_gateway",           "natGateway",
                                         "transit_gateway",       "vpc_endpoint",
                                         "gateway_load_balancer", "gateway_load_balancer_endpoint"};

    for (size_t i = 0; i < ARRAY_LEN(others); i++) {
        if (xml_is(interface, "interfaceType", others[i])) {
            return false;
        }
    }
    return !xml_is(interface, "status", "available");
}

static int
read_page(const struct aws_call *c, struct ec2_hosts *all, struct err *e)
{
    static const char *const paths[] = {"privateIpAddress", "ipv6AddressesSet/item/ipv6Address"};
    const struct xml_node *set =
        xml_find(xml_root(c->answer, "DescribeNetworkInterfacesResponse"), "networkInterfaceSet");

    if (set == nullptr) {
        return aws_invalid_reply(e, ERR_MALFORMED, "%s: answer has no networkInterfaceSet",
                                 c->action);
    }
    for (const struct xml_node *n = xml_first(set); n != nullptr; n = xml_next(n)) {
        struct ec2_host host = {};

        if (!ec2_copy_id(n, "subnetId", "subnet", host.subnet_id)) {
            return aws_invalid_reply(e, ERR_MALFORMED, "%s: interface has no subnet", c->action);
        }
        for (size_t i = 0; i < ARRAY_LEN(paths) && is_host(n); i++) {
            const char *text = xml_text(n, paths[i]);

            if (text != nullptr && addr_parse(text, &host.address)) {
                ARRAY_PUSH(&all->items, &all->n, &host);
            }
        }
    }
    return 0;
}

int
ec2_describe_hosts(struct aws_session *s, const char *vpc_id, struct ec2_hosts *ret,
                   struct deadline d, struct err *e)
{
    struct ec2_pages pages = EC2_PAGES(PAGE);
    OCF_CLEANUP(ec2_hosts_done) struct ec2_hosts all = {};

    while (!pages.ended) {
        OCF_AWS_CALL struct aws_call c;

        aws_call_init(&c, &ec2_service, "DescribeNetworkInterfaces");
        ec2_add_filter(&c, 1, "vpc-id", vpc_id);
        ec2_pages_ask(&pages, &c);
        if (ec2_list_with_managed(s, &c, 1, d) == 0) {
            TRY(read_page(&c, &all, e));
            TRY(ec2_pages_next(&pages, &c, e));
        } else if (ec2_pages_begin_again(&pages, &c.error)) {
            ec2_hosts_done(&all);
        } else {
            *e = c.error;
            return e->code;
        }
    }
    *ret = all;
    all = (struct ec2_hosts){};
    return 0;
}
