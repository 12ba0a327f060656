/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find the network interface that has a given Elastic IP or a given private address. */
#include "aws/ec2_addresses.h"

#include "aws/ec2_managed.h"
/* --- Elastic IPs --------------------------------------------------------------------------- */

static bool
copy_optional_id(const struct xml_node *item, const char *name, const char *prefix,
                 char ret[AWS_ID_MAX])
{
    const char *text = xml_text(item, name);

    ret[0] = '\0';
    return text == nullptr || *text == '\0' || ec2_copy_id(item, name, prefix, ret);
}

static bool
read_elastic_ip(const struct xml_node *item, struct ec2_elastic_ip *ret)
{
    const char *public_ip = xml_text(item, "publicIp");
    const char *private_ip = xml_text(item, "privateIpAddress");

    return public_ip != nullptr && addr_parse(public_ip, &ret->public_ip) &&
           ec2_copy_id(item, "allocationId", "eipalloc", ret->allocation_id) &&
           copy_optional_id(item, "associationId", "eipassoc", ret->association_id) &&
           copy_optional_id(item, "networkInterfaceId", "eni", ret->eni_id) &&
           (private_ip == nullptr || addr_parse(private_ip, &ret->private_ip));
}

int
ec2_describe_elastic_ip(struct aws_session *s, const char *allocation_id,
                        const struct addr *public_ip, struct ec2_elastic_ip *ret, struct deadline d,
                        struct err *e)
{
    bool by_id = allocation_id[0] != '\0';
    const char *name = by_id ? allocation_id : ADDR_TEXT(public_ip);
    OCF_AWS_CALL struct aws_call c;
    const struct xml_node *item = nullptr;
    struct ec2_elastic_ip found = {};

    aws_call_init(&c, &ec2_service, "DescribeAddresses");
    aws_call_param(&c, name, by_id ? "AllocationId.1" : "PublicIp.1");
    TRY(aws_call_one(s, &c, d, e));
    item = xml_find(xml_root(c.answer, "DescribeAddressesResponse"), "addressesSet/item");
    if (item == nullptr || !read_elastic_ip(item, &found) ||
        strcmp(by_id ? found.allocation_id : ADDR_TEXT(&found.public_ip), name) != 0) {
        return aws_invalid_reply(e, ERR_MALFORMED,
                                 "DescribeAddresses: the answer does not contain %s", name);
    }
    *ret = found;
    return 0;
}

/* --- private addresses --------------------------------------------------------------------- */

/* The names in DescribeNetworkInterfaces that differ between IPv4 and IPv6. */
struct family {
    int family;
    const char *filter;  /* filter that finds an interface by its address */
    const char *set;     /* XML element that lists the addresses of an interface */
    const char *member;  /* XML element that contains one address */
    const char *primary; /* XML element that marks the primary address */
};

static const struct family families[] = {
    {AF_INET, "addresses.private-ip-address", "privateIpAddressesSet", "privateIpAddress",
     "primary"},
    {AF_INET6, "ipv6-addresses.ipv6-address", "ipv6AddressesSet", "ipv6Address", "isPrimaryIpv6"},
};

/* For each addrs[i] assigned to this ENI, record the ENI as its owner in ret[i]. */
static int
read_owner(const struct xml_node *eni, const struct family *f, const struct addr *addrs, size_t n,
           struct ec2_address_owner *ret)
{
    struct ec2_address_owner owner = {.eni_id = ""};

    if (!ec2_copy_id(eni, "networkInterfaceId", "eni", owner.eni_id) ||
        !copy_optional_id(eni, "attachment/instanceId", "i", owner.instance_id)) {
        return -ERR_MALFORMED;
    }
    for (const struct xml_node *item = xml_first(xml_find(eni, f->set)); item != nullptr;
         item = xml_next(item)) {
        const char *text = xml_text(item, f->member);
        struct addr a;

        if (text == nullptr || !addr_parse(text, &a)) {
            return -ERR_MALFORMED;
        }
        for (size_t i = 0; i < n; i++) {
            if (addr_equal(&addrs[i], &a)) {
                ret[i] = owner;
                ret[i].primary = xml_is(item, f->primary, "true");
            }
        }
    }
    return 0;
}

static int
read_owners(const struct aws_call *c, const struct family *f, const struct addr *addrs, size_t n,
            struct ec2_address_owner *ret, struct err *e)
{
    const struct xml_node *set =
        xml_find(xml_root(c->answer, "DescribeNetworkInterfacesResponse"), "networkInterfaceSet");
    int rc = set == nullptr ? -ERR_MALFORMED : 0;

    for (const struct xml_node *eni = xml_first(set); rc == 0 && eni != nullptr;
         eni = xml_next(eni)) {
        rc = read_owner(eni, f, addrs, n, ret);
    }
    return rc < 0 ? aws_invalid_reply(e, (enum err_code) - rc, "%s: %s", c->action, err_text(rc))
                  : 0;
}

int
ec2_find_address_owners(struct aws_session *s, const char *vpc_id, const struct addr *addrs,
                        size_t n, struct ec2_address_owner *ret, struct deadline d, struct err *e)
{
    struct ec2_address_owner found[ADDR_LIST_MAX] = {};
    struct aws_call calls[ARRAY_LEN(families)];
    const struct family *of[ARRAY_LEN(families)];
    size_t n_calls = 0;
    int rc = 0;

    if (n > ADDR_LIST_MAX) {
        return err_set(e, ERR_BUG, "more than %d addresses", ADDR_LIST_MAX);
    }
    for (const struct family *f = families; f < families + ARRAY_LEN(families); f++) {
        struct aws_call *c = &calls[n_calls];
        size_t n_values = 0;

        aws_call_init(c, &ec2_service, "DescribeNetworkInterfaces");
        ec2_add_filter(c, 1, "vpc-id", vpc_id);
        aws_call_param(c, f->filter, "Filter.2.Name");
        for (size_t i = 0; i < n; i++) {
            if (addrs[i].family == f->family) {
                aws_call_param(c, ADDR_TEXT(&addrs[i]), "Filter.2.Value.%zu", ++n_values);
            }
        }
        if (n_values > 0) {
            of[n_calls++] = f;
        } else {
            aws_call_done(c);
        }
    }
    rc = n_calls == 0 ? 0 : ec2_list_with_managed(s, calls, n_calls, d);
    for (size_t i = 0; i < n_calls; i++) {
        if (rc == 0) {
            rc = read_owners(&calls[i], of[i], addrs, n, found, e);
        } else if (calls[i].error.code == rc) {
            *e = calls[i].error;
        }
        aws_call_done(&calls[i]);
    }
    if (rc == 0) {
        memcpy(ret, found, n * sizeof(*ret));
    }
    return rc;
}

int
ec2_find_address_owners_among(struct aws_session *s, const struct ec2_ids *enis,
                              const struct addr *addrs, size_t n, struct ec2_address_owner *ret,
                              struct deadline d, struct err *e)
{
    OCF_FREE struct ec2_address_owner *found = NEW(struct ec2_address_owner, n);
    struct ec2_pages pages = EC2_PAGES(ADDR_LIST_MAX);

    while (pages.n_ids_read < enis->n) {
        OCF_AWS_CALL struct aws_call c;

        aws_call_init(&c, &ec2_service, "DescribeNetworkInterfaces");
        ec2_pages_ask_ids(&pages, &c, "NetworkInterfaceId", enis->items, enis->n);
        if (aws_call_all(s, &c, 1, d) == 0) {
            for (size_t i = 0; i < ARRAY_LEN(families); i++) {
                TRY(read_owners(&c, &families[i], addrs, n, found, e));
            }
            TRY(ec2_pages_next_ids(&pages, &c, enis->n, e));
        } else if (!ec2_pages_skip_deleted(&pages, enis->n, &c.error)) {
            *e = c.error;
            return e->code;
        }
    }
    memcpy(ret, found, n * sizeof(*ret));
    return 0;
}
