/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Check that clients can find the records, and that the next start could write them. Monitors and
 * validate-all run these checks.
 */
#include "ocf/active_marker.h"
#include "ocf/client.h"
#include "ocf/link.h"
#include "record.h"

#define NO_CHANGE "C00000000000000" /* id of a change that does not exist */

/*
 * Return true if the resolver answers with an address from this zone. This proves that the zone is
 * visible in the VPC. GetHostedZone alone cannot tell, because it omits VPCs that are associated
 * through a Route 53 Profile.
 */
static bool
is_resolved(const struct ocf_ctx *ctx, const struct zone *z)
{
    const struct record *r = ctx->params;

    for (size_t i = 0; i < z->sets.n; i++) {
        const struct addr *first = &z->sets.items[i].values.items[0];
        struct dns_answer answer;

        if (first->family != 0 &&
            dns_addresses(&r->resolver, r->host, first->family, ctx->deadline, &answer, nullptr) ==
                0 &&
            addr_list_has(&answer.addresses, first)) {
            return true;
        }
    }
    return false;
}

int
checks_leftover(const struct record *r, const struct zone *z, struct err *e)
{
    const struct addr *own = &r->wanted[FAMILY_IPV6].items[0];
    struct netif_hit hit;

    for (enum family f = 0; f < FAMILIES; f++) {
        if (r->value.word != VALUE_ADDRESSES && r->wanted[f].n == 0 && z->of[f] != nullptr) {
            (void)err_set(e, ERR_PARAM_LOCAL, "%s record %.200s in %s points elsewhere",
                          z->of[f]->type, r->host, z->id);
            e->clients = CLIENTS_SOME_LOST;
            return err_advise(e, "assign an %s address, or delete it",
                              f == FAMILY_IPV4 ? "IPv4" : "IPv6");
        }
    }
    /* AWS lists the address even if IPv6 is turned off in the operating system. */
    if (r->value.word != VALUE_ADDRESSES && z->of[FAMILY_IPV6] != nullptr &&
        netif_has_addr(own, 0, &hit, nullptr) == 0) {
        (void)err_set(e, ERR_PARAM_LOCAL, "%s has an AAAA record, but this node lacks %s", r->host,
                      ADDR_TEXT(own));
        e->clients = CLIENTS_SOME_LOST;
        return err_advise(e, "enable IPv6, or delete it");
    }
    return 0;
}

/*
 * The checks of OCF_CHECK_LEVEL=10. Each zone must contain the host name, must be visible in this
 * VPC, and must pass checks_leftover().
 */
static int
check_zones(struct ocf_ctx *ctx, struct err *e)
{
    struct record *r = ctx->params;
    struct instance_nic nic;

    TRY(ocf_nic(ctx, r->interface, &nic, e));
    for (struct zone *z = r->zones; z < &r->zones[r->n_zones]; z++) {
        struct route53_zone shown;

        TRY(route53_get_zone(&ctx->client.session, z->id, nic.vpc_id, &shown, ctx->deadline, e));
        z->shown = shown;
        if (!dns_name_is_within(r->host, shown.name)) {
            (void)err_set(e, ERR_PARAM, "%.200s is not in zone %s (%.200s)", r->host, z->id,
                          shown.name);
            return err_advise(e, "set another zone");
        }
        if (shown.is_private && !shown.in_vpc && !is_resolved(ctx, z)) {
            return visibility_not_associated(ctx, z, nic.vpc_id, e);
        }
        TRY(checks_leftover(r, z, e));
    }
    return 0;
}

/*
 * The check of OCF_CHECK_LEVEL=20. The resolver must answer with the wanted addresses. If the
 * record has a routing policy, any address is accepted, because Route 53 may choose another record
 * with the same name.
 */
static int
check_answers(const struct ocf_ctx *ctx, struct err *e)
{
    const struct record *r = ctx->params;

    for (enum family f = 0; f < FAMILIES; f++) {
        const struct addr_list *wanted = &r->wanted[f];
        int family = f == FAMILY_IPV4 ? AF_INET : AF_INET6;
        struct dns_answer answer;

        if (wanted->n == 0 || r->zones[0].of[f] == nullptr) {
            continue;
        }
        if (dns_addresses(&r->resolver, r->host, family, ctx->deadline, &answer, e) < 0) {
            return err_advise(e, e->code == -ERR_DEADLINE ? "raise the monitor timeout"
                                                          : "check that server");
        }
        if (answer.addresses.n == 0) {
            TRY(visibility_check_zone(r, &answer, e));
            (void)err_set(e, ERR_NOT_FOUND, "resolver %s has no address for %.200s",
                          ADDR_TEXT(&r->resolver), r->host);
            e->clients = CLIENTS_MAYBE_LOST;
            return err_advise(e, "wait 15 min if the record is new");
        }
        if (r->set_identifier == nullptr && !record_has_exactly(&answer.addresses, wanted)) {
            (void)err_set(e, ERR_NOT_FOUND, "resolver %s returns %s for %.200s",
                          ADDR_TEXT(&r->resolver), ADDR_TEXT(&answer.addresses.items[0]), r->host);
            e->clients = CLIENTS_SOME_LOST;
            return err_advise(e, "wait for the TTL");
        }
    }
    return 0;
}

enum ocf_state
checks_by_depth(struct ocf_ctx *ctx, struct err *why)
{
    if (ctx->depth >= 10 && check_zones(ctx, why) < 0) {
        return record_is_misconfigured(why) ? OCF_DEGRADED : OCF_UNKNOWN;
    }
    if (ctx->depth >= 20) {
        return check_answers(ctx, why) < 0 ? OCF_DEGRADED : OCF_ACTIVE;
    }
    return ocf_is_active_monitor(ctx) && !visibility_monitor(ctx, why) ? OCF_DEGRADED : OCF_ACTIVE;
}

/* Print the addresses and the hosted zones that the parameters select, and read the records. */
static int
preflight_read(struct ocf_ctx *ctx, struct err *e)
{
    const struct record *r = ctx->params;
    int wanted_rc = record_find_wanted(ctx, e);

    if (wanted_rc < 0) {
        ocf_finding_of(ctx, "value", e);
    }
    for (const struct addr_list *of = r->wanted; of < &r->wanted[FAMILIES]; of++) {
        if (of->n > 0) {
            OCF_PASSED(ctx, of->n > 1 ? "record-values" : "record-value", "address",
                       ADDR_TEXT(&of->items[0]));
        }
    }
    if (hosted_zone_find(ctx, true, e) < 0) {
        ocf_finding_of(ctx, "hosted zone", e);
        return e->code;
    }
    for (size_t i = 0; i < r->n_zones; i++) {
        OCF_PASSED(ctx, r->zone != nullptr ? "zone-found" : "zone-given", "zone", r->zones[i].id);
    }
    TRY(wanted_rc);
    if (link_read(ctx, e) == -ERR_NOT_FOUND) {
        e->code = -ERR_PARAM_LOCAL;
    }
    ocf_finding_of(ctx, "route53:ListResourceRecordSets", e);
    return e->code;
}

/* Check the zones, and ask the resolver whether a more specific zone hides the host name. */
static void
preflight_zones(struct ocf_ctx *ctx)
{
    const struct record *r = ctx->params;
    const struct route53_zone *shown = &r->zones[0].shown;
    struct err hidden = {};
    struct err e = {};

    e.code = check_zones(ctx, &e);
    if (visibility_preflight(ctx, &hidden) == 0 || e.code < 0) {
        ocf_finding_of_phrase(ctx, "zone-visible", &e);
    }
    if (hidden.code < 0 && shown->is_private) {
        ocf_finding_error(ctx, &hidden);
    } else if (hidden.code < 0) {
        /* A private zone may hide a public record from the VPC on purpose. */
        ocf_warn(ctx, "for clients in this VPC", &hidden);
    }
}

void
checks_preflight(struct ocf_ctx *ctx)
{
    const struct record *r = ctx->params;
    struct route53_change_info info;
    struct err e = {};

    active_marker_preflight(ctx);
    if (preflight_read(ctx, &e) < 0) {
        return;
    }
    for (size_t i = 0; i < ctx->links.n; i++) {
        const char *problem = ctx->links.items[i].text;

        OCF_PASSED(ctx, problem != nullptr ? "record-elsewhere" : "record-here", "fault", problem);
    }
    preflight_zones(ctx);
    if (r->wait_insync) {
        int rc = route53_get_change(&ctx->client.session, NO_CHANGE, &info, ctx->deadline, &e);

        /* We asked for a made-up change id, so "not found" proves that IAM allows the call. */
        e.code = rc == -ERR_NOT_FOUND ? 0 : rc;
        ocf_finding_of(ctx, "route53:GetChange", &e);
    }
    link_try(ctx, LINK_TAKE);
}
