/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The addresses that the records must have. */
#include "ocf/client.h"
#include "record.h"

/* Store the IPv4 and the IPv6 addresses in r->wanted, at most `max` of each family. */
static void
set_wanted(struct record *r, const struct addr *addresses, size_t n, size_t max)
{
    r->wanted[FAMILY_IPV4].n = r->wanted[FAMILY_IPV6].n = 0;
    for (size_t i = 0; i < n; i++) {
        struct addr_list *of =
            &r->wanted[addresses[i].family == AF_INET ? FAMILY_IPV4 : FAMILY_IPV6];

        if (of->n < max) {
            of->items[of->n++] = addresses[i];
        }
    }
}

int
record_find_wanted(struct ocf_ctx *ctx, struct err *e)
{
    struct record *r = ctx->params;
    bool is_public = r->value.word == VALUE_PUBLIC;
    const char *word = is_public ? "public" : "private";
    const char *leaves[] = {is_public ? "public-ipv4s" : "local-ipv4s", "ipv6s"};
    struct addr_list found;
    struct instance_nic nic;

    if (r->value.word == VALUE_ADDRESSES) {
        set_wanted(r, r->value.items, r->value.n, PARAM_LIST_MAX);
        return 0;
    }
    TRY(ocf_nic(ctx, r->interface, &nic, e));
    TRY(instance_nic_addresses(&ctx->client.instance, &nic, leaves, ARRAY_LEN(leaves),
                               ctx->deadline, &found, e));
    if (found.n == 0) {
        (void)err_set(e, ERR_PARAM_LOCAL, "value=\"%s\": %s has no %s IPv4 and no IPv6 address",
                      word, nic.link.name, word);
        return err_advise(e, "assign one, or set another interface or value");
    }
    set_wanted(r, found.items, found.n, 1); /* IMDS lists the primary address first */
    return 0;
}

bool
record_has_exactly(const struct addr_list *list, const struct addr_list *wanted)
{
    for (size_t i = 0; i < wanted->n; i++) {
        if (!addr_list_has(list, &wanted->items[i])) {
            return false;
        }
    }
    return list->n == wanted->n;
}
