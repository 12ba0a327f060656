/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Make a link of a route, and set up the call that writes it. Also the source/destination check,
 * which must be off for packets that a route leads to this node.
 */
#include "vip/routes.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

const struct param route_create_rows[] = {
    {.name = "create_routes",
     .type = PARAM_BOOLEAN,
     .flags = PARAM_RELOADABLE,
     .default_text = "false",
     .offset = offsetof(struct route_params, create_routes),
     .shortdesc = {"Create missing routes", "不足しているルートを作成する"},
     .longdesc =
         {"Create routes that are missing in the named route tables. Otherwise a missing route "
          "is an error, and the message contains the command that creates it.",
          "指定したルートテーブルに不足しているルートを作成します。false の場合はエラーとなり、"
          "作成用のコマンドをメッセージに表示します。"}},
    {0},
};

const struct param route_rows[] = {
    {.name = "disable_source_dest_check",
     .type = PARAM_BOOLEAN,
     .flags = PARAM_RELOADABLE,
     .default_text = "false",
     .offset = offsetof(struct route_params, disable_source_dest_check),
     .shortdesc = {"Turn off the source/destination check", "送信元/送信先チェックを無効にする"},
     .longdesc =
         {"Turn the source/destination check of the ENI off at start. While the check is on, "
          "AWS drops packets to the address.",
          "起動時に ENI の送信元/送信先チェックを無効にします。チェックが有効な間、このアドレス宛の"
          "パケットは AWS により破棄されます。"}},
    {0},
};

struct link
route_link(const char *table_id, const struct addr *destination, const char *target)
{
    struct link l = {.address = *destination};

    (void)snprintf(l.container, sizeof(l.container), "%s", table_id);
    (void)snprintf(l.target, sizeof(l.target), "%s", target);
    return l;
}

void
route_add_link(struct ocf_ctx *ctx, struct link *l, const struct ec2_route *shown)
{
    if (shown == NULL) {
        l->fit = LINK_MISSING;
        l->advice = "create the route";
        link_add(ctx, l, "%s has no route to %s",
                 l->container[0] == '\0' ? "the VPC" : l->container, CIDR_TEXT(&l->address));
        return;
    }
    if (strcmp(shown->target, l->target) != 0) {
        l->fit = LINK_ELSEWHERE;
    } else {
        l->fit = shown->blackhole ? LINK_DRIFTED : LINK_RIGHT;
    }
    l->advice = "correct the route";
    link_add(ctx, l, "%s routes %s to %s%s", l->container, CIDR_TEXT(&l->address),
             shown->target[0] == '\0' ? "nothing" : shown->target,
             shown->blackhole ? " (blackhole)" : "");
}

/*
 * Source: EC2 API Reference, ReplaceRoute, CreateRoute, ReplaceTransitGatewayRoute and
 * CreateTransitGatewayRoute.
 */
void
route_call(struct ocf_ctx *ctx, const struct link *l, enum link_change change, bool dry_run,
           struct aws_call *ret)
{
    bool create = l->fit == LINK_MISSING;

    (void)ctx;
    (void)change; /* routes stay after a stop */
    if (resource_id_is(l->container, "tgw-rtb")) {
        aws_call_init(ret, &ec2_service,
                      create ? "CreateTransitGatewayRoute" : "ReplaceTransitGatewayRoute");
        aws_call_param(ret, l->container, "TransitGatewayRouteTableId");
        aws_call_param(ret, CIDR_TEXT(&l->address), "DestinationCidrBlock");
        aws_call_param(ret, l->target, "TransitGatewayAttachmentId");
    } else {
        aws_call_init(ret, &ec2_service, create ? "CreateRoute" : "ReplaceRoute");
        aws_call_param(ret, l->container, "RouteTableId");
        aws_call_param(ret, CIDR_TEXT(&l->address),
                       l->address.family == AF_INET ? "DestinationCidrBlock"
                                                    : "DestinationIpv6CidrBlock");
        aws_call_param(ret, l->target,
                       resource_id_is(l->target, "tgw") ? "TransitGatewayId"
                                                        : "NetworkInterfaceId");
    }
    ec2_ask_dry_run(ret, dry_run);
}

void
route_settle(struct ocf_ctx *ctx, const struct link *l, enum link_change change, struct aws_call *c)
{
    /* For a VPC, only the message of this general code says that the route does not exist. */
    bool is_gone = c->error.code == -ERR_NOT_FOUND ||
                   (strcmp(c->error.aws_code, "InvalidParameterValue") == 0 &&
                    strstr(c->error.text, "There is no route defined") != NULL);

    (void)ctx;
    (void)l;
    (void)change;
    if (is_gone) {
        c->error.code = c->write ? -ERR_UNCERTAIN : -ERR_NOT_FOUND;
    }
}

int
route_advise_creation(struct err *e, const char *region, const struct link *l)
{
    return err_advise(e,
                      "aws ec2 create-route%s%s --route-table-id %s --destination-%s %s "
                      "--network-interface-id %s",
                      region[0] == '\0' ? "" : " --region ", region,
                      l->container[0] == '\0' ? "RTB" : l->container,
                      l->address.family == AF_INET ? "cidr-block" : "ipv6-cidr-block",
                      CIDR_TEXT(&l->address), l->target);
}

void
problem_note(char text[ERR_TEXT_MAX], size_t *n, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    if ((*n)++ == 0) {
        (void)vsnprintf(text, ERR_TEXT_MAX, format, args);
    }
    va_end(args);
}

void
problem_note_rest(char text[ERR_TEXT_MAX], size_t n)
{
    size_t used = strnlen(text, ERR_TEXT_MAX);

    if (n > 1) {
        (void)snprintf(text + used, ERR_TEXT_MAX - used, " (and %zu more problem%s)", n - 1,
                       n > 2 ? "s" : "");
    }
}

void
problem_note_route(char text[ERR_TEXT_MAX], size_t *n, const char *table_id,
                   const struct addr *destination, const char *target, bool blackhole)
{
    char buf[ADDR_TEXT_MAX];

    problem_note(text, n, "%s routes %s to %s%s", table_id, addr_cidr_text(destination, buf),
                 target[0] == '\0' ? "nothing" : target, blackhole ? " (blackhole)" : "");
}

/*
 * Whether a new read is needed to find out if AWS has made a change: the answer was lost, or
 * somebody has created or deleted the route in the meantime.
 */
static bool
is_unconfirmed(int code)
{
    enum err_class class = err_class(code);

    return class == ERR_CLASS_UNCERTAIN || class == ERR_CLASS_NOT_FOUND;
}

const char *
route_create_command(const struct route_plan_missing *missing, const char *region,
                     const char *eni_id, char out[ROUTE_COMMAND_MAX])
{
    char text[ADDR_TEXT_MAX];

    (void)snprintf(out, ROUTE_COMMAND_MAX,
                   "aws ec2 create-route%s%s --route-table-id %s --destination-%s %s "
                   "--network-interface-id %s",
                   region[0] == '\0' ? "" : " --region ", region,
                   missing->table_id[0] == '\0' ? "RTB" : missing->table_id,
                   missing->destination.family == AF_INET ? "cidr-block" : "ipv6-cidr-block",
                   addr_cidr_text(&missing->destination, text), eni_id);
    return out;
}

/* Store an error with the id of the route table, unless an earlier error is stored already. */
static void
keep_first(struct err *first, const char *table_id, const struct err *error)
{
    if (first->code == 0) {
        *first = *error;
        (void)err_prefix(first, "%s", table_id);
    }
}

void
route_write_results_add(struct route_write_results *r, const char *table_id, bool rewrite,
                        const struct err *error)
{
    r->n++;
    if (is_unconfirmed(error->code)) {
        keep_first(&r->unconfirmed, table_id, error);
        r->rewrite_unconfirmed = r->rewrite_unconfirmed || rewrite;
    } else if (error->code < 0 && rewrite) {
        r->n_rewrites_failed++;
        keep_first(&r->rewrite_failed, table_id, error);
    } else if (error->code < 0 && r->n_failed++ == 0) {
        r->failed = *error;
        (void)snprintf(r->table_id, sizeof(r->table_id), "%s", table_id);
    }
}

enum ocf_acquired
route_write_results_sum(const struct ocf_ctx *ctx, const struct route_write_results *r,
                        struct err *e)
{
    size_t n_failed = r->n_failed + r->n_rewrites_failed;

    if (r->n_failed > 0) {
        *e = r->failed;
        if (n_failed < r->n && err_class(e->code) == ERR_CLASS_DENIED) {
            /* The exit code does not say "denied" then, so the text must. */
            (void)snprintf(e->text, sizeof(e->text), "IAM denies %s on %s (%zu of %zu routes)",
                           e->action, r->table_id, n_failed, r->n);
            if (e->advice[0] == '\0') {
                err_advise(e, "allow it in the IAM policy");
            }
        } else {
            (void)err_prefix(e, "%s (%zu of %zu routes failed)", r->table_id, n_failed, r->n);
        }
        e->code = n_failed < r->n ? -ERR_REJECTED : e->code;
        return OCF_ACQUIRE_FAILED;
    }
    if (r->unconfirmed.code < 0) {
        *e = r->unconfirmed;
        e->code = -ERR_UNCERTAIN;
        return r->rewrite_unconfirmed ? OCF_ACQUIRE_REWRITE_UNCONFIRMED : OCF_ACQUIRE_UNCONFIRMED;
    }
    if (r->rewrite_failed.code < 0 &&
        ocf_rewrite_result(ctx, &r->rewrite_failed) == OCF_ACQUIRE_FAILED) {
        *e = r->rewrite_failed;
        return OCF_ACQUIRE_FAILED;
    }
    return r->n == r->n_rewrites_failed ? OCF_ACQUIRE_NOTHING : OCF_ACQUIRE_ACCEPTED;
}

enum ocf_acquired
route_disable_source_dest_check(struct ocf_ctx *ctx, const struct route_params *params,
                                const char *eni_id, bool rewrite, struct err *e)
{
    struct aws_session *aws = NULL;
    int rc = params->disable_source_dest_check ? ocf_aws_for_eni(ctx, &aws, e) : 0;

    if (rc == 0 && aws != NULL) {
        rc = ec2_disable_source_dest_check(aws, eni_id, false, ctx->deadline, e);
    }
    /*
     * The routes do not show whether the source/destination check is off. If the answer to this
     * write is lost, the write must be repeated.
     */
    return rewrite && err_class(rc) == ERR_CLASS_UNCERTAIN ? OCF_ACQUIRE_REPEAT
                                                           : ocf_write_result(rc);
}

/* Whether the dry runs of two changes used the same API action and had the same result. */
static bool
have_same_result(const struct ec2_route_change *a, const struct ec2_route_change *b)
{
    return a->create == b->create &&
           resource_id_is(a->table_id, "tgw-rtb") == resource_id_is(b->table_id, "tgw-rtb") &&
           a->error.code == b->error.code && strcmp(a->error.aws_code, b->error.aws_code) == 0;
}

/* Print the result of changes[first], and how many changes have the same result. */
static void
report_dry_run(struct ocf_ctx *ctx, const struct ec2_route_change *changes, size_t first, size_t n)
{
    const struct ec2_route_change *c = &changes[first];
    char text[ADDR_TEXT_MAX];
    char more[32] = "";
    char what[2 * AWS_ID_MAX + ADDR_TEXT_MAX + 96];
    size_t n_same = 0;

    for (size_t i = 0; i < n; i++) {
        if (have_same_result(c, &changes[i])) {
            if (i < first) {
                return; /* printed already */
            }
            n_same++;
        }
    }
    if (n_same > 1) {
        (void)snprintf(more, sizeof(more), " and %zu more", n_same - 1);
    }
    (void)snprintf(what, sizeof(what), "%s%s%s%sRoute of %s in %s%s",
                   c->session == NULL ? "" : c->session->region, c->session == NULL ? "" : ": ",
                   c->create ? "Create" : "Replace",
                   resource_id_is(c->table_id, "tgw-rtb") ? "TransitGateway" : "",
                   addr_cidr_text(&c->destination, text), c->table_id, more);
    ocf_finding_of(ctx, what, &c->error);
}

void
route_preflight_changes(struct ocf_ctx *ctx, struct ec2_route_change *changes, size_t n)
{
    if (n > 0 &&
        ec2_change_routes(&ctx->client.session, changes, n, true, ctx->deadline) == -ERR_NOMEM) {
        ocf_finding(ctx, -ERR_NOMEM, "out of memory");
        return;
    }
    for (size_t i = 0; i < n; i++) {
        report_dry_run(ctx, changes, i, n);
    }
}

enum ocf_state
route_check_eni(struct ocf_ctx *ctx, const char *eni_id, struct err *why)
{
    struct aws_session *aws = NULL;
    bool is_on = true;

    if (ocf_aws_for_eni(ctx, &aws, why) < 0 ||
        ec2_get_source_dest_check(aws, eni_id, &is_on, ctx->deadline, why) < 0) {
        return OCF_UNKNOWN;
    }
    if (is_on) {
        (void)err_set(
            why, ERR_PARAM_LOCAL,
            "the source/dest check of %s is on: set disable_source_dest_check=true or turn "
            "it off by hand",
            eni_id);
        return OCF_DEGRADED;
    }
    return OCF_ACTIVE;
}

void
route_preflight_eni(struct ocf_ctx *ctx, const struct route_params *params, const char *eni_id)
{
    struct aws_session *aws = NULL;
    struct err e = {0};

    if (params->disable_source_dest_check) {
        if (ocf_aws_for_eni(ctx, &aws, &e) == 0) {
            (void)!ec2_disable_source_dest_check(aws, eni_id, true, ctx->deadline, &e);
        }
        ocf_finding_of(ctx, "ec2:ModifyNetworkInterfaceAttribute", &e);
    } else if (route_check_eni(ctx, eni_id, &e) == OCF_ACTIVE) {
        ocf_finding(ctx, 0, "source/dest check of %s is off", eni_id);
    } else {
        ocf_finding_of(ctx, "source/dest check", &e);
    }
}
