/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find out whether clients in this VPC can see a record that is correct in its private zone.
 *
 * Each monitor of the active node asks the resolver. Only the answer "no address" is a sign of a
 * fault. An old address may come from a cache, and a silent resolver says nothing about the record.
 * Even "no address" is normal in three cases, which must not raise an alarm:
 *
 *   1. The record is in a public zone. A private zone may hide it from the VPC on purpose.
 *   2. The clients are in another VPC, or the parameter `resolver` names a server outside the VPC.
 *   3. The record is new, and the resolver has cached the earlier answer that it does not exist.
 *
 * A negative answer names the zone that has sent it. The agent therefore needs no permission to
 * find a zone that hides the record, even if that zone belongs to another account.
 *
 * Source: Route 53 Developer Guide, "Considerations when working with a private hosted zone".
 */
#include "record.h"

#include "base/log.h"
#include "ocf/client.h"

#include <stdio.h>

/* Names of entries in the node's state directory. Never change them, see base/state.h. */
#define PENDING_KEY    "record-pending"
#define RESOLVED_KEY   "resolved-by"
#define UNRESOLVED_KEY "unresolved-since"
#define ASKED_KEY      "zone-asked"
#define ZONE_KEY       "zone-shown"

/* A new record has reached all name servers after this time. */
constexpr int PROPAGATION_MS = 120000;
/* Default TTL of the SOA record in Route 53, plus one minute. */
constexpr int NEGATIVE_TTL_MS = 960000;
constexpr int ASK_AGAIN_MS = 60000; /* pause after GetHostedZone has failed */
constexpr int GET_ZONE_MS = 5000;   /* timeout for GetHostedZone */
constexpr int ENTRY_MAX = DNS_NAME_MAX + 64;

/* Return the name of the agent's zone, or "" if the name is not known. */
static const char *
zone_name(const struct record *r)
{
    return r->zone != nullptr ? r->zone_name : r->zones[0].shown.name;
}

/* Return true if GetHostedZone has shown that the zone is public. */
static bool
is_public(const struct zone *z)
{
    return z->shown.id[0] != '\0' && !z->shown.is_private;
}

int
visibility_check_zone(const struct record *r, const struct dns_answer *answer, struct err *e)
{
    size_t own_len = strlen(zone_name(r));

    if (own_len == 0 || strlen(answer->zone) <= own_len ||
        !dns_name_is_within(r->host, answer->zone)) {
        return 0;
    }
    (void)err_set(e, ERR_PARAM_LOCAL, "more specific zone %.200s hides %.200s", answer->zone,
                  r->host);
    /* A record in a public zone may still be visible outside the VPC. */
    e->clients = r->n_zones > 1 || is_public(&r->zones[0]) ? CLIENTS_SOME_LOST : CLIENTS_LOST;
    return r->zone != nullptr ? err_advise(e, "set zone=%s", answer->zone)
                              : err_advise(e, "set hosted_zone_id to that zone");
}

int
visibility_preflight(const struct ocf_ctx *ctx, struct err *e)
{
    const struct record *r = ctx->params;
    struct dns_answer answer = {.zone = ""};
    char below[DNS_NAME_MAX];

    /*
     * Ask for an unused name below the host name, which belongs to the same zone. If the record
     * does not exist yet, a query for the host name would make the resolver cache "no such name".
     */
    (void)snprintf(below, sizeof(below), "_ocf-aws.%.1000s", r->host);
    (void)!dns_addresses(&r->resolver, below, AF_INET6, ctx->deadline, &answer, nullptr);
    return visibility_check_zone(r, &answer, e);
}

int
visibility_not_associated(const struct ocf_ctx *ctx, const struct zone *z, const char *vpc_id,
                          struct err *e)
{
    (void)err_set(e, ERR_PARAM_LOCAL, "private zone is not associated with %s (%s)", vpc_id, z->id);
    e->clients = CLIENTS_MAYBE_LOST;
    return err_advise(e,
                      "aws route53 associate-vpc-with-hosted-zone --hosted-zone-id %s "
                      "--vpc VPCRegion=%s,VPCId=%s",
                      z->id, ctx->client.session.region, vpc_id);
}

/* --- what earlier monitors have learned ------------------------------------------------------- */

void
visibility_note_creation(const struct ocf_ctx *ctx)
{
    ocf_time_note(ctx, PENDING_KEY);
}

void
visibility_note_status(const struct ocf_ctx *ctx)
{
    const struct record *r = ctx->params;
    const struct route53_change_info *change = &r->zones[0].change;

    if (change->id[0] != '\0' && !change->is_pending) {
        ocf_entry_drop(ctx, PENDING_KEY);
    }
}

void
visibility_forget(const struct ocf_ctx *ctx)
{
    ocf_entry_drop(ctx, RESOLVED_KEY);
    ocf_entry_drop(ctx, UNRESOLVED_KEY);
    ocf_entry_drop(ctx, ZONE_KEY);
}

static bool
is_recent(const struct ocf_ctx *ctx, const char *key, uint64_t limit_ms)
{
    uint64_t ago_ms = 0;

    return ocf_time_since(ctx, key, &ago_ms) && ago_ms < limit_ms;
}

/* Return true if the configured resolver has had an address since the resource was started. */
static bool
has_resolved(const struct ocf_ctx *ctx)
{
    const struct record *r = ctx->params;
    OCF_BUF struct buf entry = BUF_INIT(ADDR_TEXT_MAX);

    return ocf_entry_get(ctx, RESOLVED_KEY, &entry) &&
           strcmp(buf_str(&entry), ADDR_TEXT(&r->resolver)) == 0;
}

static void
note_resolved(const struct ocf_ctx *ctx)
{
    const struct record *r = ctx->params;
    OCF_BUF struct buf entry = BUF_INIT(ADDR_TEXT_MAX);

    if (!has_resolved(ctx)) {
        buf_adds(&entry, ADDR_TEXT(&r->resolver));
        ocf_entry_put(ctx, RESOLVED_KEY, &entry);
    }
    ocf_entry_drop(ctx, UNRESOLVED_KEY);
    ocf_entry_drop(ctx, ZONE_KEY);
}

/* Set z->shown from the entry that fetch_zone() has written. Returns false if there is none. */
static bool
recall_zone(const struct ocf_ctx *ctx, struct zone *z)
{
    OCF_BUF struct buf entry = BUF_INIT(ENTRY_MAX);
    struct route53_zone shown = {.id = ""};
    char is_private = 0;
    char in_vpc = 0;

    (void)ocf_entry_get(ctx, ZONE_KEY, &entry);
    if (sscanf(buf_str(&entry), "%32s %c %c %1024s", shown.id, &is_private, &in_vpc, shown.name) !=
            4 ||
        strcmp(shown.id, z->id) != 0) {
        return false;
    }
    shown.is_private = is_private == '1';
    shown.in_vpc = in_vpc == '1';
    z->shown = shown;
    return true;
}

/*
 * Set z->shown with GetHostedZone, and store the result for later monitors. Nothing is sent if the
 * last attempt was less than a minute ago, or if the time of this attempt cannot be stored.
 */
static bool
fetch_zone(struct ocf_ctx *ctx, struct zone *z, const char *vpc_id)
{
    OCF_BUF struct buf entry = BUF_INIT(ENTRY_MAX);
    struct route53_zone shown;
    struct err e = {};

    if (is_recent(ctx, ASKED_KEY, ASK_AGAIN_MS)) {
        return false;
    }
    ocf_time_note(ctx, ASKED_KEY);
    if (!is_recent(ctx, ASKED_KEY, ASK_AGAIN_MS)) {
        return false;
    }
    if (route53_get_zone(&ctx->client.session, z->id, vpc_id, &shown,
                         deadline_cap(ctx->deadline, GET_ZONE_MS), &e) < 0) {
        log_info("cannot read zone %s: %s", z->id, e.text);
        return false;
    }
    z->shown = shown;
    buf_addf(&entry, "%s %d %d %s", shown.id, shown.is_private, shown.in_vpc, shown.name);
    ocf_entry_put(ctx, ZONE_KEY, &entry);
    return true;
}

/* --- the monitor ------------------------------------------------------------------------------ */

static bool
is_vpc_resolver(const struct addr *resolver)
{
    const char *text = ADDR_TEXT(resolver);

    return strcmp(text, "169.254.169.253") == 0 || strcmp(text, "fd00:ec2::253") == 0;
}

/* Decide whether the answer "no address" is a fault. Returns 0, or an error with the cause. */
static int
judge(struct ocf_ctx *ctx, const struct dns_answer *answer, struct err *why)
{
    struct record *r = ctx->params;
    struct zone *z = &r->zones[0];
    struct instance_nic nic;
    struct err e = {};
    bool is_known =
        ocf_nic(ctx, r->interface, &nic, &e) == 0 &&
        (z->shown.id[0] != '\0' || recall_zone(ctx, z) || fetch_zone(ctx, z, nic.vpc_id));
    bool is_in_other_vpc = is_known && !z->shown.in_vpc;
    bool has_worked = has_resolved(ctx);
    uint64_t lasted_ms = 0;

    (void)err_set(&e, ERR_NOT_FOUND, "resolver %s has no address for %.200s (zone %.200s)",
                  ADDR_TEXT(&r->resolver), r->host,
                  answer->zone[0] == '\0' ? "unknown" : answer->zone);
    if (!is_known && r->zone == nullptr) {
        (void)err_advise(&e, "check that IAM allows route53:GetHostedZone");
        ocf_warn(ctx, "a private zone may hide the record", &e);
        return 0;
    }
    /* The resolver is not meant to know a public zone, or a zone that has never served this VPC. */
    if (is_public(z) || (is_in_other_vpc && !has_worked)) {
        return 0;
    }
    TRY(visibility_check_zone(r, answer, why));
    if (is_in_other_vpc) {
        return visibility_not_associated(ctx, z, nic.vpc_id, why);
    }
    if (!has_worked && !(is_known && is_vpc_resolver(&r->resolver))) {
        return 0; /* nothing shows that this resolver should know the zone */
    }
    /* Wait until an answer that was cached before the record existed must have expired. */
    if (!ocf_time_since(ctx, UNRESOLVED_KEY, &lasted_ms)) {
        log_notice("%s; this answer may be cached for 15 minutes", e.text);
        ocf_time_note(ctx, UNRESOLVED_KEY);
    }
    if (lasted_ms < NEGATIVE_TTL_MS) {
        return 0;
    }
    *why = e;
    why->clients = CLIENTS_LOST;
    return err_advise(why, "check Resolver rules of the VPC");
}

bool
visibility_monitor(struct ocf_ctx *ctx, struct err *why)
{
    const struct record *r = ctx->params;

    /*
     * Do not ask for a new record before all name servers have it. The resolver would cache "no
     * such name", and would give that answer to clients for 15 minutes.
     */
    if ((r->zone != nullptr && r->visibility == ZONE_PUBLIC) ||
        is_recent(ctx, PENDING_KEY, PROPAGATION_MS)) {
        return true;
    }
    for (enum family f = 0; f < FAMILIES; f++) {
        struct dns_answer answer;
        struct err e = {};

        if (r->wanted[f].n == 0 || r->zones[0].of[f] == nullptr) {
            continue;
        }
        if (dns_addresses(&r->resolver, r->host, r->wanted[f].items[0].family, ctx->deadline,
                          &answer, &e) < 0) {
            log_debug("%s", e.text);
            return true;
        }
        if (answer.addresses.n == 0) {
            return judge(ctx, &answer, why) == 0;
        }
    }
    note_resolved(ctx);
    return true;
}

/*
 * Only a value that is the same on all nodes counts, because the answer may come from a cache. With
 * a routing policy, it may be that of another record.
 */
bool
visibility_has_value(struct ocf_ctx *ctx)
{
    const struct record *r = ctx->params;
    struct err e = {};

    if (r->value.word != VALUE_ADDRESSES || r->delete_on_stop || r->set_identifier != nullptr ||
        record_find_wanted(ctx, &e) < 0) {
        return false;
    }
    for (const struct addr_list *wanted = r->wanted; wanted < r->wanted + FAMILIES; wanted++) {
        struct dns_answer answer;

        if (wanted->n > 0 && (dns_addresses(&r->resolver, r->host, wanted->items[0].family,
                                            ctx->deadline, &answer, &e) < 0 ||
                              !record_has_exactly(&answer.addresses, wanted))) {
            return false;
        }
    }
    return true;
}
