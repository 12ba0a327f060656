/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the answers of EC2 about Elastic IPs and the owners of private addresses. */
#include "tests/fuzz.h"

#include "aws/ec2_addresses.h"

#define ALLOCATION "eipalloc-0123456789abcdef0"
#define VPC        "vpc-0123456789abcdef0"

FUZZ_XML_MUTATOR

static void
read_elastic_ip(const char *text, size_t len, const char *allocation_id,
                const struct addr *public_ip, struct buf *trace)
{
    struct ec2_elastic_ip ip = {.eni_id = "untouched"};
    struct err e = {};
    int rc = ec2_describe_elastic_ip(fuzz_answers(text, len), allocation_id, public_ip, &ip,
                                     fuzz_deadline(), &e);

    if (rc < 0) {
        FUZZ_CHECK(strcmp(ip.eni_id, "untouched") == 0);
        fuzz_error(trace, rc, &e);
        return;
    }
    fuzz_id(ip.allocation_id, "eipalloc", false);
    fuzz_id(ip.association_id, "eipassoc", true);
    fuzz_id(ip.eni_id, "eni", true);
    FUZZ_CHECK(allocation_id[0] != '\0' ? strcmp(ip.allocation_id, allocation_id) == 0
                                        : addr_equal(&ip.public_ip, public_ip));
    fuzz_say_addr(trace, &ip.public_ip);
    if (ip.private_ip.family != 0) {
        fuzz_say_addr(trace, &ip.private_ip);
    }
    fuzz_say(trace, "%s %s %s\n", ip.allocation_id, ip.association_id, ip.eni_id);
}

static void
find_owners(const char *text, size_t len, const struct addr *addrs, size_t n, struct buf *trace)
{
    struct ec2_address_owner holders[4] = {{.eni_id = "untouched"}};
    struct err e = {};
    int rc = ec2_find_address_owners(fuzz_answers(text, len), VPC, addrs, n, holders,
                                     fuzz_deadline(), &e);

    if (rc < 0) {
        FUZZ_CHECK(strcmp(holders[0].eni_id, "untouched") == 0);
        fuzz_error(trace, rc, &e);
        return;
    }
    for (size_t i = 0; i < n; i++) {
        fuzz_id(holders[i].eni_id, "eni", true);
        fuzz_say(trace, "%s %d\n", holders[i].eni_id, holders[i].primary);
    }
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    static const char *const texts[] = {"10.0.2.50", "2001:db8:100::50", "10.0.2.51",
                                        "2001:db8:100::51"};
    struct addr addrs[ARRAY_LEN(texts)];
    struct addr public_ip;

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        FUZZ_CHECK(addr_parse(texts[i], &addrs[i]));
    }
    FUZZ_CHECK(addr_parse("203.0.113.10", &public_ip));
    read_elastic_ip(text, len, ALLOCATION, &public_ip, trace);
    read_elastic_ip(text, len, "", &public_ip, trace);
    find_owners(text, len, addrs, ARRAY_LEN(addrs), trace);
}
