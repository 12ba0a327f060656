/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find out which network interfaces the addresses are assigned to, and assign or unassign them.
 * owners.c checks whether a start may take an address from its current interface.
 */
#include "assignment.h"

#include "ocf/client.h"
#include "ocf/link.h"
#include "ocf/rivals.h"
#include "vip/known_ids.h"

/*
 * EC2 refuses to assign an IPv6 address that another interface has, and does not say why. After a
 * refusal, a start waits REFUSED_MS and looks up the owner of the address again. It gives up after
 * REFUSED_MAX refusals.
 */
constexpr int REFUSED_MAX = 5;
constexpr int REFUSED_MS = 2000;

static int
shown_by_imds(struct ocf_ctx *ctx)
{
    static const char *const leaves[] = {"local-ipv4s", "ipv6s"};
    struct secondary *s = ctx->params;
    struct addr_list found = {.n = 0};
    struct err ignored = {};

    TRY(ocf_nic(ctx, s->vip.interface, &s->nic, &ignored));
    TRY(instance_nic_addresses(&ctx->client.instance, &s->nic, leaves, ARRAY_LEN(leaves),
                               ctx->deadline, &found, &ignored));
    for (size_t i = 0; i < s->vip.addresses.n; i++) {
        const struct addr *a = &s->vip.addresses.items[i];

        /*
         * IMDS lists the primary IPv4 address first. If the parameter `ip` names the primary
         * address, return 0, so that read_owners() is called and reports the mistake.
         */
        if (!addr_list_has(&found, a) || (a->family == AF_INET && addr_equal(a, &found.items[0]))) {
            return 0;
        }
    }
    return 1;
}

static bool
is_own_primary(const struct secondary *s, size_t i)
{
    return s->owners[i].primary && strcmp(s->owners[i].eni_id, s->nic.eni_id) == 0;
}

/* Return true if one API call can move address number `i` together with address number `first`. */
static bool
is_in_link(const struct secondary *s, size_t first, size_t i)
{
    return s->vip.addresses.items[i].family == s->vip.addresses.items[first].family &&
           strcmp(s->owners[i].eni_id, s->owners[first].eni_id) == 0 && !is_own_primary(s, i);
}

/* Add a link for address number `i`, unless an existing link already covers this address. */
static void
add_link(struct ocf_ctx *ctx, const struct secondary *s, size_t i)
{
    const struct addr *a = &s->vip.addresses.items[i];
    const char *owner = s->owners[i].eni_id;
    struct link l = {.fit = LINK_MISSING, .index = i};

    for (size_t k = 0; k < ctx->links.n; k++) {
        if (is_in_link(s, ctx->links.items[k].index, i)) {
            return;
        }
    }
    if (owner[0] == '\0') {
        link_add(ctx, &l, "%s is assigned to no interface in AWS", ADDR_TEXT(a));
        return;
    }
    l.fit = strcmp(owner, s->nic.eni_id) == 0 ? LINK_RIGHT : LINK_ELSEWHERE;
    if (!s->owners[i].primary) { /* a primary address cannot be moved */
        memcpy(l.shown, s->owners[i].instance_id[0] == '\0' ? owner : s->owners[i].instance_id,
               sizeof(l.shown));
    }
    memcpy(l.stored, owner, sizeof(l.stored));
    l.evict_first = l.fit == LINK_ELSEWHERE && a->family == AF_INET6;
    link_add(ctx, &l, "%s is assigned to %s, not to this node", ADDR_TEXT(a), owner);
}

static int
read_owners(struct ocf_ctx *ctx, struct err *e)
{
    struct secondary *s = ctx->params;
    const struct param_addresses *all = &s->vip.addresses;
    struct owners_query query = {.deadline = ctx->deadline,
                                 .kind = KNOWN_IDS_OWNERS,
                                 .vpc_id = s->nic.vpc_id,
                                 .own_eni_id = s->nic.eni_id,
                                 .addresses = all->items,
                                 .n = all->n};

    TRY(ocf_nic(ctx, s->vip.interface, &s->nic, e));
    TRY(ocf_aws(ctx, &query.session, e));
    /* A read by id may miss an owner. EC2 then refuses to assign the address; see call(). */
    TRY(known_ids_read_owners(ctx, &query, s->owners, e));
    for (size_t i = 0; i < all->n; i++) {
        if (!is_own_primary(s, i)) {
            add_link(ctx, s, i);
        } else if (ctx->operation != OCF_OP_STOP) { /* a stop must go on with the other addresses */
            return err_set(e, ERR_PARAM,
                           "ip=\"%s\" is the primary address of %s: use a secondary address",
                           ADDR_TEXT(&all->items[i]), s->nic.eni_id);
        }
    }
    return 0;
}

/*
 * These EC2 actions have no DryRun parameter, so a dry run asks for the loopback address instead.
 * No subnet contains that address, so EC2 checks the permission and then refuses the call.
 *
 * Source: EC2 API Reference, AssignPrivateIpAddresses, AssignIpv6Addresses and the two Unassign
 * actions.
 */
static void
call(struct ocf_ctx *ctx, const struct link *l, enum link_change change, bool dry_run,
     struct aws_call *ret)
{
    const struct secondary *s = ctx->params;
    bool ipv4 = s->vip.addresses.items[l->index].family == AF_INET;
    const char *list = ipv4 ? "PrivateIpAddress" : "Ipv6Addresses";
    const char *assign = ipv4 ? "AssignPrivateIpAddresses" : "AssignIpv6Addresses";
    const char *unassign = ipv4 ? "UnassignPrivateIpAddresses" : "UnassignIpv6Addresses";
    size_t n = 0;

    aws_call_init(ret, &ec2_service, change == LINK_TAKE ? assign : unassign);
    aws_call_param(ret, change == LINK_EVICT ? s->owners[l->index].eni_id : s->nic.eni_id,
                   "NetworkInterfaceId");
    if (dry_run) {
        aws_call_param(ret, ipv4 ? "127.0.0.1" : "::1", "%s.1", list);
        return;
    }
    for (size_t i = l->index; i < s->vip.addresses.n; i++) {
        if (is_in_link(s, l->index, i)) {
            aws_call_param(ret, ADDR_TEXT(&s->vip.addresses.items[i]), "%s.%zu", list, ++n);
        }
    }
    /*
     * Do not allow reassignment of an address that was free at the last read. Otherwise we could
     * steal the address if AWS has given it to another interface in the meantime.
     */
    if (ipv4 && change == LINK_TAKE && l->fit != LINK_MISSING) {
        aws_call_param(ret, "true", "AllowReassignment");
    }
}

static void
settle(struct ocf_ctx *ctx, const struct link *l, enum link_change change, struct aws_call *c)
{
    struct secondary *s = ctx->params;
    bool ipv6 = s->vip.addresses.items[l->index].family == AF_INET6;
    bool may_be_taken = false;

    if (c->error.code != -ERR_REJECTED || (change != LINK_TAKE && c->write)) {
        return;
    }
    /*
     * Two refusals are harmless: EC2 refuses the loopback address that a dry run sends, and it
     * refuses to assign an IPv6 address that the interface already has.
     */
    if (!c->write || (ipv6 && l->fit == LINK_RIGHT &&
                      link_ask_imds(ctx, ctx->aws_params->client.api_timeout_ms) == 1)) {
        c->error = (struct err){};
        return;
    }
    may_be_taken = ipv6 ? ++s->n_refused < REFUSED_MAX
                        : strstr(c->error.text, "move is not allowed") != nullptr;
    if (may_be_taken && deadline_sleep(ctx->deadline, REFUSED_MS) == 0) {
        c->error.code = -ERR_UNCERTAIN;
    }
}

static bool
is_held(struct ocf_ctx *ctx, const struct link *l, struct rival *r)
{
    const struct secondary *s = ctx->params;

    for (size_t i = l->index; i < s->vip.addresses.n; i++) {
        if (is_in_link(s, l->index, i) &&
            rival_lists_address(r, "ip", &s->vip.addresses.items[i])) {
            return rival_is(r, "secondary-ip") && r->is_here == (l->fit == LINK_RIGHT);
        }
    }
    return false;
}

const struct link_ops assignment_links = {.read = read_owners,
                                          .call = call,
                                          .settle = settle,
                                          .is_held = is_held,
                                          .shown_by_imds = shown_by_imds,
                                          .instead_of_dry_run = "asked for a loopback address"};
