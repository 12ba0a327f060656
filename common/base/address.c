/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Parse, compare and print IP addresses and networks. netif.c adds addresses to this host. */
#include "base/address.h"

#include "base/parse.h"

#include <arpa/inet.h>
#include <stdio.h>

size_t
addr_len(const struct addr *a)
{
    return a->family == AF_INET ? sizeof(struct in_addr) : sizeof(struct in6_addr);
}

bool
addr_parse(const char *text, struct addr *ret)
{
    struct addr a = {.family = AF_INET, .prefix_len = 32};

    if (inet_pton(AF_INET, text, &a.ip.v4) != 1) {
        a = (struct addr){.family = AF_INET6, .prefix_len = 128};
        if (inet_pton(AF_INET6, text, &a.ip.v6) != 1) {
            return false;
        }
    }
    *ret = a;
    return true;
}

/* Return the network that contains `a` and has the given prefix length. */
static struct addr
network_of(struct addr a, uint8_t prefix_len)
{
    for (size_t i = prefix_len / 8; i < addr_len(&a); i++) {
        a.ip.bytes[i] &= i == prefix_len / 8 ? 0xff00 >> prefix_len % 8 : 0;
    }
    a.prefix_len = prefix_len;
    return a;
}

bool
addr_parse_cidr(const char *text, struct addr *ret)
{
    char host[INET6_ADDRSTRLEN] = "";
    const char *slash = strchr(text, '/');
    struct addr a = {};
    struct addr network;
    uint64_t prefix_len = 0;

    if (slash == nullptr || (size_t)(slash - text) >= sizeof(host)) {
        return false;
    }
    memcpy(host, text, (size_t)(slash - text));
    if (!addr_parse(host, &a) || !parse_number(slash + 1, &prefix_len) ||
        prefix_len > a.prefix_len || (slash[1] == '0' && slash[2] != '\0')) {
        return false;
    }
    network = network_of(a, (uint8_t)prefix_len);
    if (memcmp(&network.ip, &a.ip, addr_len(&a)) != 0) {
        return false; /* host bits are set */
    }
    *ret = network;
    return true;
}

bool
addr_equal(const struct addr *a, const struct addr *b)
{
    return a->family == b->family && a->prefix_len == b->prefix_len &&
           memcmp(a->ip.bytes, b->ip.bytes, addr_len(a)) == 0;
}

bool
addr_contains(const struct addr *net, const struct addr *a)
{
    struct addr first = network_of(*net, net->prefix_len);
    struct addr second = network_of(*a, net->prefix_len);

    return net->prefix_len <= a->prefix_len && addr_equal(&first, &second);
}

const char *
addr_unreachable(const struct addr *a)
{
    static const struct {
        const char *network;
        const char *why;
    } special[] = {
        {"0.0.0.0/8", "an unspecified address"},       {"::/128", "an unspecified address"},
        {"127.0.0.0/8", "a loopback address"},         {"::1/128", "a loopback address"},
        {"169.254.0.0/16", "a link-local address"},    {"fe80::/10", "a link-local address"},
        {"224.0.0.0/4", "a multicast address"},        {"ff00::/8", "a multicast address"},
        {"255.255.255.255/32", "a broadcast address"},
    };

    for (size_t i = 0; i < ARRAY_LEN(special); i++) {
        struct addr network;

        if (addr_parse_cidr(special[i].network, &network) && addr_contains(&network, a)) {
            return special[i].why;
        }
    }
    return nullptr;
}

const char *
addr_text(const struct addr *a, char out[ADDR_TEXT_MAX])
{
    if (inet_ntop(a->family, a->ip.bytes, out, ADDR_TEXT_MAX) == nullptr) {
        out[0] = '\0';
    }
    return out;
}

const char *
addr_cidr_text(const struct addr *a, char out[ADDR_TEXT_MAX])
{
    (void)snprintf(out, ADDR_TEXT_MAX, "%.*s/%hhu", INET6_ADDRSTRLEN, ADDR_TEXT(a), a->prefix_len);
    return out;
}

bool
addr_is_among(const struct addr *a, const struct addr *items, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        if (addr_equal(&items[i], a)) {
            return true;
        }
    }
    return false;
}

bool
addr_list_has(const struct addr_list *list, const struct addr *a)
{
    return addr_is_among(a, list->items, list->n);
}
