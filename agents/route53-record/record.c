/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Compare the records of the host name with the wanted addresses, and set up the API calls that
 * change the records. untouchable.c says which records must not be touched.
 *
 * The A and the AAAA record in a hosted zone form one link (ocf/link.h), because one call changes
 * the two records atomically.
 */
#include "record.h"

#include "base/log.h"
#include "ocf/link.h"
#include "ocf/rivals.h"

#include <stdio.h>

constexpr int CONFLICTS_MAX = 5; /* maximum number of conflicts with other writers in one start */

static const char *const types[FAMILIES] = {"A", "AAAA"};

/* --- reading --------------------------------------------------------------------------------- */

/*
 * Set z->of[f] to the A or AAAA record that the agent may change, or to nullptr. A record that must
 * not be touched, such as an alias, is an error only if the agent wants to write an address of the
 * family `f`.
 */
static int
find_set(const struct record *r, struct zone *z, enum family f, struct err *e)
{
    bool is_wanted = r->wanted[f].n > 0;
    struct err ignored;

    z->of[f] = nullptr;
    for (size_t i = 0; i < z->sets.n; i++) {
        const struct route53_set *set = &z->sets.items[i];

        if (strcmp(set->type, types[f]) != 0 && strcmp(set->type, "CNAME") != 0) {
            continue;
        }
        if (untouchable_check(r, z, set, is_wanted ? e : &ignored) < 0) {
            return is_wanted ? e->code : 0;
        }
        if (r->set_identifier == nullptr || strcmp(set->set_identifier, r->set_identifier) == 0) {
            z->of[f] = set;
        }
    }
    return 0;
}

/*
 * Return true if a missing AAAA record is to be created. An IPv6 address of the interface is no
 * reason for that, because the service may not listen there. A name without IPv4 needs the record.
 */
static bool
wants_new_aaaa(const struct record *r, const struct zone *z)
{
    return r->create_aaaa || r->value.word == VALUE_ADDRESSES ||
           (r->wanted[FAMILY_IPV4].n == 0 && z->of[FAMILY_IPV4] == nullptr);
}

/*
 * Return true if the agent writes the record of this address family. If set_identifier is set, the
 * record must already exist. The agent cannot create such a record, because it does not know the
 * routing policy, such as the weight. A stop deletes only what the next start creates again.
 */
static bool
is_managed(const struct record *r, const struct zone *z, enum family f)
{
    bool may_create = r->set_identifier == nullptr && (f == FAMILY_IPV4 || wants_new_aaaa(r, z));

    return r->wanted[f].n > 0 && (may_create || (z->of[f] != nullptr && !r->was_active));
}

/*
 * Return the TTL that a record must have. A record with a SetIdentifier keeps its current TTL,
 * because Route 53 requires the same TTL for all records with the same name and type.
 */
static uint64_t
wanted_ttl_s(const struct record *r, const struct route53_set *set)
{
    return set != nullptr && r->set_identifier != nullptr ? set->ttl_s : r->ttl_ms / MS_PER_S;
}

static enum link_fit
fit_of(const struct record *r, const struct zone *z, enum family f)
{
    if (z->of[f] == nullptr) {
        return LINK_MISSING;
    }
    if (!record_has_exactly(&z->of[f]->values, &r->wanted[f])) {
        return LINK_ELSEWHERE;
    }
    return z->of[f]->ttl_s == wanted_ttl_s(r, z->of[f]) ? LINK_RIGHT : LINK_DRIFTED;
}

/* Describe how a record differs from the wanted record. */
static void
describe(const struct record *r, const struct zone *z, enum family f, struct buf *ret)
{
    const struct route53_set *set = z->of[f];

    buf_addf(ret, "%s record %.200s in %s ", types[f], r->host, z->id);
    if (set == nullptr) {
        buf_adds(ret, "does not exist");
    } else if (fit_of(r, z, f) == LINK_DRIFTED) {
        buf_addf(ret, "has TTL %llus instead of %llus", (unsigned long long)set->ttl_s,
                 (unsigned long long)wanted_ttl_s(r, set));
    } else if (set->values.n == 0 || set->values.items[0].family == 0) {
        buf_adds(ret, "points to another value");
    } else {
        buf_addf(ret, "points to %s", ADDR_TEXT(&set->values.items[0]));
    }
}

/*
 * Describe the records of a zone as one link (see ocf/link.h). If only one of the A and AAAA
 * records points to this node, the link is LINK_DRIFTED.
 */
static void
add_link(struct ocf_ctx *ctx, size_t index)
{
    const struct record *r = ctx->params;
    const struct zone *z = &r->zones[index];
    struct link l = {.fit = LINK_MISSING, .clients = CLIENTS_SERVED, .index = index};
    OCF_BUF struct buf problem = BUF_INIT(ERR_TEXT_MAX);

    for (enum family f = 0; f < FAMILIES; f++) {
        if (is_managed(r, z, f)) {
            enum link_fit fit = fit_of(r, z, f);

            if (fit != LINK_RIGHT && problem.len == 0) {
                describe(r, z, f, &problem);
            }
            if (fit == LINK_ELSEWHERE && z->of[f]->values.n == 1 && l.shown_address.family == 0) {
                l.shown_address = z->of[f]->values.items[0];
            }
            if (fit > LINK_DRIFTED) { /* a record with a wrong TTL still leads clients here */
                l.clients = CLIENTS_SOME_LOST;
            }
            l.fit = fit < l.fit ? fit : l.fit; /* a lower value is a better fit */
        }
    }
    if (l.fit == LINK_RIGHT && problem.len > 0) {
        l.fit = LINK_DRIFTED;
    }
    l.advice = l.fit == LINK_DRIFTED ? "set on_drift=repair" : nullptr;
    (void)snprintf(l.container, sizeof(l.container), "%s", z->id);
    link_add(ctx, &l, "%s", buf_str(&problem));
}

static int
read_zone(struct ocf_ctx *ctx, struct zone *z, struct err *e)
{
    const struct record *r = ctx->params;

    route53_sets_done(&z->sets);
    TRY(route53_list_sets(&ctx->client.session, z->id, r->host, &z->sets, ctx->deadline, e));
    TRY(find_set(r, z, FAMILY_IPV4, e));
    TRY(find_set(r, z, FAMILY_IPV6, e));
    /*
     * With set_identifier, the records must already exist. If the addresses come from the
     * interface, one record is enough, either A or AAAA. If the parameter `value` lists the
     * addresses, each family in that list needs a record.
     */
    if (r->value.word != VALUE_ADDRESSES &&
        (is_managed(r, z, FAMILY_IPV4) || is_managed(r, z, FAMILY_IPV6))) {
        return 0;
    }
    if (r->value.word != VALUE_ADDRESSES && r->set_identifier == nullptr) {
        return checks_leftover(r, z, e); /* the name has only IPv4, and the node only IPv6 */
    }
    for (enum family f = 0; f < FAMILIES; f++) {
        if (r->wanted[f].n > 0 && !is_managed(r, z, f)) {
            (void)err_set(e, ERR_PARAM, "set_identifier=\"%.60s\": no %s record %s in %s has it",
                          r->set_identifier, types[f], r->host, z->id);
            return err_advise(e, "create one");
        }
    }
    return 0;
}

static int
read_zones(struct ocf_ctx *ctx, bool refresh, struct err *e)
{
    struct record *r = ctx->params;

    TRY(hosted_zone_find(ctx, refresh, e));
    for (size_t i = 0; i < r->n_zones; i++) {
        TRY(read_zone(ctx, &r->zones[i], e));
    }
    for (size_t i = 0; i < r->n_zones; i++) {
        add_link(ctx, i);
    }
    return 0;
}

static int
read_links(struct ocf_ctx *ctx, struct err *e)
{
    struct record *r = ctx->params;
    int rc = 0;

    if (r->is_in_place) {
        return 0; /* an empty list of links means that nothing needs a change */
    }
    TRY(record_parse_names(r, e)); /* the stop action does not call record_check() */
    TRY(record_find_wanted(ctx, e));
    rc = read_zones(ctx, false, e);
    if (rc == -ERR_NOT_FOUND && r->zone != nullptr) {
        *e = (struct err){};
        /* The zone may have been deleted and created again, so look up its id again. */
        return read_zones(ctx, true, e);
    }
    if (rc == -ERR_NOT_FOUND) {
        (void)snprintf(e->text, sizeof(e->text),
                       "hosted_zone_id=\"%.60s\": this account has no such hosted zone",
                       r->hosted_zone_id);
        (void)err_advise(e, "check the id, then role_arn");
        e->clients = CLIENTS_MAYBE_LOST;
    }
    return rc;
}

/*
 * The framework calls this function after it has found all records correct. A start or reload then
 * waits for INSYNC. A monitor on the active node runs the checks for its OCF_CHECK_LEVEL.
 */
static enum ocf_state
verify(struct ocf_ctx *ctx, enum ocf_state local, struct err *why)
{
    struct record *r = ctx->params;
    enum ocf_state state = OCF_ACTIVE;

    if (ctx->operation != OCF_OP_START && ctx->operation != OCF_OP_RELOAD) {
        state = local == OCF_INACTIVE ? OCF_ACTIVE : checks_by_depth(ctx, why);
    } else if (r->wait_insync) {
        state = insync_wait(ctx, why);
    }
    r->is_in_place = state != OCF_UNKNOWN;
    return state;
}

/* --- other resources ------------------------------------------------------------------------- */

static bool
is_in_zone(struct ocf_ctx *ctx, const struct zone *z, const struct rival *other)
{
    const struct record *r = ctx->params;
    const char *visibility = rival_parameter(other, "zone_visibility");
    struct route53_zone shown = {.is_private = r->visibility != ZONE_PUBLIC && z == r->zones};

    if (rival_parameter(other, "hosted_zone_id")[0] != '\0') {
        return rival_covers(other, "hosted_zone_id", z->id);
    }
    if (r->zone == nullptr &&
        route53_get_zone(&ctx->client.session, z->id, "", &shown,
                         deadline_cap(ctx->deadline, r->aws.client.api_timeout_ms),
                         &(struct err){}) < 0) {
        return false;
    }
    return strcasecmp(visibility, "both") == 0 ||
           shown.is_private == (strcasecmp(visibility, "public") != 0);
}

/* Private zones of different VPCs can have one name, so the value must confirm the rival. */
static bool
leads_to_rival(const struct ocf_ctx *ctx, const struct addr_list *values, struct rival *other)
{
    const char *value = rival_parameter(other, "value");

    if (value[0] == '\0' || strcasecmp(value, "private") == 0) {
        return cluster_node_address_among(rival_node(ctx, other), values->items, values->n)
                   .family != 0;
    }
    return strcasecmp(value, "public") == 0 ||
           (values->n > 0 && rival_lists_address(other, "value", &values->items[0]));
}

static bool
is_held(struct ocf_ctx *ctx, const struct link *l, struct rival *other)
{
    const struct record *r = ctx->params;
    const struct zone *z = &r->zones[l->index];
    char host[DNS_NAME_MAX];

    if (!rival_is(other, "route53-record") ||
        !dns_name_canonical(rival_parameter(other, "name"), host) || strcmp(host, r->host) != 0 ||
        strcmp(rival_parameter(other, "set_identifier"),
               r->set_identifier == nullptr ? "" : r->set_identifier) != 0) {
        return false;
    }
    for (enum family f = 0; f < FAMILIES; f++) {
        if (is_managed(r, z, f) && z->of[f] != nullptr &&
            (fit_of(r, z, f) == LINK_ELSEWHERE || ctx->operation == OCF_OP_STOP) &&
            leads_to_rival(ctx, &z->of[f]->values, other)) {
            return is_in_zone(ctx, z, other);
        }
    }
    return false;
}

/* --- writing --------------------------------------------------------------------------------- */

void
record_warn_of_kept(const struct ocf_ctx *ctx)
{
    const struct record *r = ctx->params;

    for (const struct zone *z = r->zones; z < r->zones + r->n_zones; z++) {
        if (!is_managed(r, z, FAMILY_IPV6) && fit_of(r, z, FAMILY_IPV6) <= LINK_DRIFTED) {
            struct err e = {};

            (void)err_set(&e, ERR_CONFLICT, "the AAAA record in %s stays", z->id);
            (void)err_advise(&e, "set create_aaaa=true, or delete it");
            ocf_warn(ctx, "stopped", &e);
        }
    }
}

/*
 * Set up the call for one zone. LINK_TAKE replaces the records that differ from the wanted records.
 * LINK_RELEASE deletes the records that have the wanted addresses.
 */
static void
call(struct ocf_ctx *ctx, const struct link *l, enum link_change change, bool dry_run,
     struct aws_call *ret)
{
    struct record *r = ctx->params;
    struct zone *z = &r->zones[l->index];
    struct route53_batch *b = &z->batch;

    *b = (struct route53_batch){.zone_id = z->id, .name = r->host};
    for (enum family f = 0; f < FAMILIES; f++) {
        enum link_fit fit = fit_of(r, z, f);

        if (!is_managed(r, z, f)) {
            continue;
        }
        if (dry_run) {
            b->changes[b->n++] = route53_trial(types[f]);
        } else if (change == LINK_TAKE && fit != LINK_RIGHT) {
            if (fit == LINK_MISSING && l->index == 0) {
                visibility_note_creation(ctx);
            }
            b->changes[b->n++] = (struct route53_change){.old = z->of[f],
                                                         .type = types[f],
                                                         .values = r->wanted[f].items,
                                                         .n_values = r->wanted[f].n,
                                                         .ttl_s = wanted_ttl_s(r, z->of[f])};
        } else if (change == LINK_RELEASE && (fit == LINK_RIGHT || fit == LINK_DRIFTED)) {
            b->changes[b->n++] = (struct route53_change){.old = z->of[f]};
        }
    }
    route53_change_call(b, ret);
}

/*
 * Interpret the answer to a change. Route 53 reports a conflict if the old record in the request
 * differs from the current record. A dry run provokes this conflict on purpose and counts it as
 * success. A stop also succeeds, leaving the record to whoever changed it. A start reads the record
 * again.
 */
static void
settle(struct ocf_ctx *ctx, const struct link *l, enum link_change change, struct aws_call *c)
{
    struct record *r = ctx->params;
    struct zone *z = &r->zones[l->index];
    struct err *e = &c->error;

    route53_change_settle(c, &z->change);
    visibility_note_status(ctx);
    untouchable_explain_protection(r, z, e);
    r->is_denied = r->is_denied || e->code == -ERR_DENIED;
    if (e->code == -ERR_CONFLICT && (!c->write || change == LINK_RELEASE)) {
        log_info("%s: %s; record kept", z->id, e->text);
        *e = (struct err){};
    } else if ((e->code == -ERR_CONFLICT && ++r->n_conflicts <= CONFLICTS_MAX) ||
               (e->code == -ERR_NOT_FOUND && c->write)) {
        e->code = -ERR_UNCERTAIN;
    }
}

const struct link_ops record_links = {
    .read = read_links,
    .call = call,
    .settle = settle,
    .verify = verify,
    .is_held = is_held,
    .plural = "zones",
    .instead_of_dry_run = "asked to change a record that does not exist",
};
