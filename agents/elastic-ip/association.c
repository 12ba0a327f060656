/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read and change which network interface the Elastic IP is associated with. */
#include "association.h"

#include "cluster/resources.h"
#include "ocf/client.h"
#include "ocf/link.h"
#include "ocf/rivals.h"
#include "vip/not_checked.h"

#include <stdio.h>

constexpr int DISPLACED_MS = 1000; /* how long association_find_displaced() waits for IMDS */

/* See read_updated(). */
#define UPDATE_KEY "being-updated"
constexpr int UPDATE_MS = 60000;

/* --- instance metadata ----------------------------------------------------------------------- */

/*
 * If private_ip is not set, use the primary address of the interface. If IMDS does not answer,
 * private_ip stays empty, and the agent accepts an association with any address of the interface.
 */
static void
fill_private_ip(struct ocf_ctx *ctx, struct elastic_ip *p)
{
    struct err e = {};

    if (p->private_ip.family == 0 &&
        instance_primary_ip(&ctx->client.instance, &p->nic, ctx->deadline, &p->private_ip, &e) <
            0 &&
        ctx->operation == OCF_OP_VALIDATE) {
        not_checked(ctx, "association-address", &e);
    }
}

bool
association_known_private_ip(struct ocf_ctx *ctx, struct addr *ret)
{
    const struct elastic_ip *p = ctx->params;
    const struct deadline from_cache = deadline_cap(ctx->deadline, 0);
    struct instance_nic nic = {};
    struct err ignored = {};

    *ret = p->private_ip;
    return ret->family != 0 ||
           (aws_client_nic(&ctx->client, p->interface, from_cache, &nic, &ignored) == 0 &&
            instance_primary_ip(&ctx->client.instance, &nic, from_cache, ret, &ignored) == 0);
}

/* Return 1 if IMDS shows `public_ip` as associated with private_ip, 0 if not, or an error. */
static int
is_associated(struct ocf_ctx *ctx, const struct addr *public_ip, struct deadline d, struct err *e)
{
    const struct elastic_ip *p = ctx->params;
    char leaf[ADDR_TEXT_MAX + 32];
    const char *const leaves[] = {leaf};
    struct addr_list found = {.n = 0};

    (void)snprintf(leaf, sizeof(leaf), "ipv4-associations/%s", ADDR_TEXT(public_ip));
    TRY(instance_nic_addresses(&ctx->client.instance, &p->nic, leaves, 1, d, &found, e));
    return p->private_ip.family == 0 ? found.n > 0 : addr_list_has(&found, &p->private_ip);
}

/*
 * Check whether IMDS shows the Elastic IP on this node. IMDS does not list allocation ids, so if
 * public_ip is not set, use the public address that read_association() has cached.
 */
static int
shown_by_imds(struct ocf_ctx *ctx)
{
    struct elastic_ip *p = ctx->params;
    OCF_BUF struct buf cached = BUF_INIT(ADDR_TEXT_MAX - 1);
    struct addr public_ip = p->public_ip;
    struct err ignored = {};

    if (public_ip.family == 0 && (!cache_get(&ctx->cache, p->allocation_id, &cached) ||
                                  !addr_parse(buf_str(&cached), &public_ip))) {
        return -ERR_NOT_FOUND;
    }
    TRY(ocf_nic(ctx, p->interface, &p->nic, &ignored));
    fill_private_ip(ctx, p);
    return is_associated(ctx, &public_ip, ctx->deadline, &ignored);
}

bool
association_find_displaced(struct ocf_ctx *ctx, struct addr *ret)
{
    static const char *const leaves[] = {"public-ipv4s"};
    const struct elastic_ip *p = ctx->params;
    struct deadline d = deadline_cap(ctx->deadline, DISPLACED_MS);
    struct addr_list all = {.n = 0};
    struct err e = {};
    int rc = 0;

    if (p->private_ip.family == 0 || strcmp(p->now.eni_id, p->nic.eni_id) == 0) {
        return false;
    }
    rc = instance_nic_addresses(&ctx->client.instance, &p->nic, leaves, 1, d, &all, &e);
    for (size_t i = 0; rc == 0 && i < all.n; i++) {
        rc = is_associated(ctx, &all.items[i], d, &e);
        if (rc == 1) {
            *ret = all.items[i];
        }
    }
    if (rc < 0) {
        not_checked(ctx, "displaced-address", &e);
    }
    return rc == 1;
}

/* --- other resources ------------------------------------------------------------------------- */

enum sameness { SAME, DIFFERENT, NOT_KNOWN };

/* Compare the Elastic IP of a rival with this one. Before a read, only the parameters are known. */
static enum sameness
compare_elastic_ip(const struct elastic_ip *p, const struct rival *r)
{
    bool is_read = p->now.allocation_id[0] != '\0';
    const char *id = is_read ? p->now.allocation_id : p->allocation_id;
    const struct addr *public_ip = is_read ? &p->now.public_ip : &p->public_ip;

    if (id[0] != '\0' && rival_parameter(r, "allocation_id")[0] != '\0') {
        return rival_covers(r, "allocation_id", id) ? SAME : DIFFERENT;
    }
    if (public_ip->family != 0 && rival_parameter(r, "public_ip")[0] != '\0') {
        return rival_lists_address(r, "public_ip", public_ip) ? SAME : DIFFERENT;
    }
    return NOT_KNOWN;
}

/* Find the private address that two parameters select on this node. The family is 0 if unknown. */
static struct addr
private_ip_of(struct ocf_ctx *ctx, const char *private_ip, const char *interface)
{
    struct instance_nic nic = {};
    struct addr found = {};
    struct err ignored = {};
    bool is_found = false;

    if (private_ip[0] != '\0') {
        is_found = param_parse_address(private_ip, &found);
    } else if (ocf_nic(ctx, interface[0] == '\0' ? nullptr : interface, &nic, &ignored) == 0) {
        is_found =
            instance_primary_ip(&ctx->client.instance, &nic, ctx->deadline, &found, &ignored) == 0;
    }
    return is_found ? found : (struct addr){};
}

/* pcs does not tell a validation the id of the resource. */
static bool
is_nameless(const struct ocf_ctx *ctx, const struct rival *r)
{
    return resource_find(r->cib, ctx->instance) == nullptr;
}

static bool
is_validated(struct ocf_ctx *ctx, struct rival *r, const void *)
{
    return is_nameless(ctx, r) && rival_is(r, "elastic-ip") &&
           compare_elastic_ip(ctx->params, r) == SAME;
}

/*
 * Find the resource whose new parameters a validation has. For an update, pcs validates the present
 * parameters right before the new ones, so the first call leaves the id for the second.
 */
static void
read_updated(struct ocf_ctx *ctx, struct buf *ret)
{
    struct found_rival present = {};
    uint64_t ago_ms = 0;

    if (ocf_time_since(ctx, UPDATE_KEY "-since", &ago_ms) && ago_ms < UPDATE_MS &&
        ocf_entry_get(ctx, UPDATE_KEY, ret)) {
        ocf_entry_drop(ctx, UPDATE_KEY);
    } else if (rivals_find(ctx, is_validated, nullptr, &present)) {
        buf_addf(ret, "%s", present.id);
        ocf_entry_put(ctx, UPDATE_KEY, ret);
        ocf_time_note(ctx, UPDATE_KEY "-since");
    }
}

/*
 * A validation speaks only for pcs, and its resource may later run on any node. For the configured
 * ones, the checks have the finding elastic-ips-collide.
 */
static bool
shares_private_ip(struct ocf_ctx *ctx, struct rival *r, const void *updated)
{
    const struct elastic_ip *p = ctx->params;
    bool can_meet = ctx->operation == OCF_OP_VALIDATE ? is_nameless(ctx, r) : r->is_here;
    struct addr own = p->private_ip;
    struct addr other;

    if (!rival_is(r, "elastic-ip") || !can_meet || strcmp(r->id, updated) == 0 ||
        compare_elastic_ip(p, r) != DIFFERENT) {
        return false;
    }
    if (own.family == 0) {
        own = private_ip_of(ctx, "", p->interface == nullptr ? "" : p->interface);
    }
    other = private_ip_of(ctx, rival_parameter(r, "private_ip"), rival_parameter(r, "interface"));
    return own.family != 0 && addr_equal(&own, &other);
}

int
association_check_rivals(struct ocf_ctx *ctx, struct err *e)
{
    OCF_BUF struct buf updated = BUF_INIT(RIVAL_ID_MAX);
    struct found_rival other = {};

    if (ctx->operation == OCF_OP_VALIDATE) {
        read_updated(ctx, &updated);
    }
    if (!rivals_find(ctx, shares_private_ip, buf_str(&updated), &other)) {
        return 0;
    }
    (void)err_set(e, other.is_everywhere ? ERR_PARAM : ERR_PARAM_LOCAL,
                  "would replace the Elastic IP of %s", other.id);
    return err_advise(e, "set private_ip to another address of the interface");
}

static bool
is_held(struct ocf_ctx *ctx, const struct link *l, struct rival *r)
{
    return rival_is(r, "elastic-ip") && compare_elastic_ip(ctx->params, r) == SAME &&
           r->is_here == (l->fit == LINK_RIGHT || l->fit == LINK_DRIFTED);
}

/* --- the link -------------------------------------------------------------------------------- */

/*
 * Report a problem with the parameter that names the Elastic IP (allocation_id or public_ip). A
 * start fails on this error, because a retry would not help.
 */
static int
blame_parameter(const struct elastic_ip *p, const char *fault, struct err *e)
{
    bool by_id = p->allocation_id[0] != '\0';

    return err_set(e, ERR_PARAM_LOCAL, "%s=\"%s\": %s", by_id ? "allocation_id" : "public_ip",
                   by_id ? p->allocation_id : ADDR_TEXT(&p->public_ip), fault);
}

/*
 * Report that EC2 does not know the Elastic IP. Usually somebody has released the address. But if
 * IMDS still shows the address on this node, the credentials belong to another account, and the
 * service still works.
 */
static int
report_not_found(struct ocf_ctx *ctx, struct err *e)
{
    struct link l = {.manual = true, .clients = CLIENTS_UNKNOWN};

    (void)blame_parameter(ctx->params, "this account has no such Elastic IP in this region", e);
    if (ctx->operation != OCF_OP_MONITOR && ctx->operation != OCF_OP_PROBE) {
        e->may_be_stale = true;
        return e->code;
    }
    l.fit = shown_by_imds(ctx) == 1 ? LINK_DRIFTED : LINK_MISSING;
    link_add(ctx, &l, "%s", e->text);
    return 0;
}

/* Return AWS's own message from the text of an error, without the action and the error code. */
static const char *
message_of(const struct err *e)
{
    const char *code = e->aws_code[0] == '\0' ? nullptr : strstr(e->text, e->aws_code);
    const char *message = code == nullptr ? nullptr : strstr(code, ": ");

    return message == nullptr ? e->text : message + 2;
}

static void
add_association(struct ocf_ctx *ctx, const struct elastic_ip *p)
{
    const char *public_ip = ADDR_TEXT(&p->now.public_ip);
    bool is_wanted = p->private_ip.family == 0 || addr_equal(&p->private_ip, &p->now.private_ip);

    if (p->now.eni_id[0] == '\0') {
        link_add(ctx, &(struct link){.fit = LINK_MISSING}, "%s is associated with no interface",
                 public_ip);
    } else if (strcmp(p->now.eni_id, p->nic.eni_id) != 0) {
        link_add(ctx, &(struct link){.fit = LINK_ELSEWHERE},
                 "%s is associated with %s, not with this node", public_ip, p->now.eni_id);
    } else {
        link_add(ctx,
                 &(struct link){.fit = is_wanted ? LINK_RIGHT : LINK_DRIFTED,
                                .clients = CLIENTS_UNKNOWN},
                 "%s is associated with %s, another address of %s", public_ip,
                 ADDR_TEXT(&p->now.private_ip), p->nic.eni_id);
    }
}

static int
read_association(struct ocf_ctx *ctx, struct err *e)
{
    struct elastic_ip *p = ctx->params;
    struct aws_session *aws = nullptr;
    char public_ip[ADDR_TEXT_MAX];
    int rc = 0;

    TRY(ocf_nic(ctx, p->interface, &p->nic, e));
    TRY(ocf_aws(ctx, &aws, e));
    rc = ec2_describe_elastic_ip(aws, p->allocation_id, &p->public_ip, &p->now, ctx->deadline, e);
    if (rc == -ERR_NOT_FOUND) {
        return report_not_found(ctx, e);
    }
    if (rc < 0) {
        /* AWS rejects the call if the Elastic IP belongs to another account. */
        return rc == -ERR_REJECTED ? blame_parameter(p, message_of(e), e) : rc;
    }
    (void)addr_text(&p->now.public_ip, public_ip);
    if (p->public_ip.family != 0 && !addr_equal(&p->public_ip, &p->now.public_ip)) {
        (void)err_set(e, ERR_PARAM, "public_ip=\"%s\": allocation_id=\"%s\" is %s",
                      ADDR_TEXT(&p->public_ip), p->allocation_id, public_ip);
        return err_advise(e, "set only one");
    }
    cache_put(&ctx->cache, p->now.allocation_id, public_ip, strlen(public_ip));
    fill_private_ip(ctx, p);
    add_association(ctx, p);
    return 0;
}

/*
 * Set up the call that associates or disassociates the Elastic IP. Each association gets a new id,
 * so a late DisassociateAddress cannot remove the association that the next node has made.
 *
 * Source: EC2 API Reference, AssociateAddress, DisassociateAddress.
 */
static void
call(struct ocf_ctx *ctx, const struct link *, enum link_change change, bool dry_run,
     struct aws_call *ret)
{
    const struct elastic_ip *p = ctx->params;

    if (change == LINK_TAKE) {
        aws_call_init(ret, &ec2_service, "AssociateAddress");
        aws_call_param(ret, p->now.allocation_id, "AllocationId");
        aws_call_param(ret, p->nic.eni_id, "NetworkInterfaceId");
        if (p->private_ip.family != 0) {
            aws_call_param(ret, ADDR_TEXT(&p->private_ip), "PrivateIpAddress");
        }
        aws_call_param(ret, "true", "AllowReassociation");
    } else {
        aws_call_init(ret, &ec2_service, "DisassociateAddress");
        aws_call_param(ret, p->now.association_id, "AssociationId");
    }
    ec2_ask_dry_run(ret, dry_run);
}

/*
 * The other values of AssociateAddress come from AWS, so an invalid one is private_ip. AWS's
 * message names the address and the ENI, and needs the whole line.
 */
static void
settle(struct ocf_ctx *ctx, const struct link *, enum link_change change, struct aws_call *c)
{
    const struct elastic_ip *p = ctx->params;
    const char *message = message_of(&c->error);

    if (change == LINK_TAKE && strcmp(c->error.aws_code, "InvalidParameterValue") == 0 &&
        p->private_ip.family != 0) {
        memmove(c->error.text, message, strlen(message) + 1);
        (void)err_advise(&c->error, "check private_ip");
    }
}

const struct link_ops association_links = {.read = read_association,
                                           .call = call,
                                           .settle = settle,
                                           .is_held = is_held,
                                           .shown_by_imds = shown_by_imds};
