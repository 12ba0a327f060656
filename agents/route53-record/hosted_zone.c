/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find the hosted zones that the parameters `zone` and `zone_visibility` select. Their ids are
 * cached on this node, so later actions send no requests to find them.
 */
#include "record.h"

#include "base/log.h"
#include "ocf/client.h"

constexpr int KEY_MAX = 65536;
constexpr int IDS_TEXT = 160; /* maximum length of the ids in a message */

/* A zone's visibility as spelled in messages and cache keys, indexed by is_private. */
static const char *const words[] = {[true] = "private", [false] = "public"};

/*
 * Make the cache key for a zone id. The key includes the parameters that select the credentials,
 * because different accounts can have zones with the same name. Never change the format of the key,
 * because other versions of the agent use the same cache.
 */
static void
make_key(const struct record *r, bool is_private, struct buf *ret)
{
    const char *const parts[] = {words[is_private], r->zone_name, r->aws.client.profile,
                                 r->aws.client.credentials_file, r->aws.client.endpoint_url};

    buf_adds(ret, "route53-zone");
    for (size_t i = 0; i < ARRAY_LEN(parts); i++) {
        buf_addf(ret, "\n%s", parts[i] == nullptr ? "" : parts[i]);
    }
    for (size_t i = 0; i < r->aws.client.role_arn.n; i++) {
        buf_addf(ret, "\n%s=%s", r->aws.client.role_arn.items[i].region,
                 r->aws.client.role_arn.items[i].arn);
    }
}

/*
 * Count the private zones that are associated with this node's VPC, and store the id of one of them
 * in *ret_id. Returns the count, which is capped at 2, or an error.
 */
static int
count_zones_of_vpc(struct ocf_ctx *ctx, const struct route53_zones *zones, const char **ret_id,
                   struct err *e)
{
    const struct record *r = ctx->params;
    struct instance_nic nic;
    int n = 0;

    TRY(ocf_nic(ctx, r->interface, &nic, e));
    for (size_t i = 0; i < zones->n && n < 2; i++) {
        struct route53_zone zone = zones->items[i];

        if (zone.is_private) {
            TRY(route53_get_zone(&ctx->client.session, zones->items[i].id, nic.vpc_id, &zone,
                                 ctx->deadline, e));
        }
        if (zone.in_vpc) {
            *ret_id = zones->items[i].id;
            n++;
        }
    }
    return n;
}

/*
 * Select the private or the public zone, as `is_private` says. If there are several private zones,
 * select the zone that is associated with this node's VPC. Fails unless exactly one zone fits.
 */
static int
select_zone(struct ocf_ctx *ctx, const struct route53_zones *zones, bool is_private,
            const char **ret_id, struct err *e)
{
    const struct record *r = ctx->params;
    OCF_BUF struct buf ids = BUF_INIT(IDS_TEXT);
    OCF_BUF struct buf others = BUF_INIT(IDS_TEXT);
    int n = 0;
    int n_selected = 0;

    for (size_t i = 0; i < zones->n; i++) {
        struct buf *text = zones->items[i].is_private == is_private ? &ids : &others;

        buf_addf(text, "%s%s", text->len > 0 ? ", " : "", zones->items[i].id);
        if (text == &ids) {
            *ret_id = zones->items[i].id;
            n++;
        }
    }
    if (n == 0 && others.len > 0) {
        (void)err_set(e, ERR_PARAM_LOCAL,
                      "zone=\"%.200s\": there is no %s zone of this name, only a %s one (%s)",
                      r->zone_name, words[is_private], words[!is_private], buf_str(&others));
        return err_advise(e, "set zone_visibility");
    }
    if (n == 0) {
        (void)err_set(e, ERR_PARAM_LOCAL,
                      "zone=\"%.200s\": this account has no %s zone of this name", r->zone_name,
                      words[is_private]);
        e->clients = CLIENTS_MAYBE_LOST;
        return err_advise(e, "check zone, then role_arn");
    }
    n_selected = n > 1 && is_private ? count_zones_of_vpc(ctx, zones, ret_id, e) : n;
    TRY(n_selected);
    if (n_selected != 1) {
        (void)err_set(e, ERR_PARAM_LOCAL, "zone=\"%.200s\": %d %s zones have this name (%s)",
                      r->zone_name, n, words[is_private], buf_str(&ids));
        return err_advise(e, "set hosted_zone_id");
    }
    log_info("%s zone %s has the id %s", words[is_private], r->zone_name, *ret_id);
    return 0;
}

int
hosted_zone_find(struct ocf_ctx *ctx, bool refresh, struct err *e)
{
    OCF_CLEANUP(route53_zones_done) struct route53_zones zones = {};
    struct record *r = ctx->params;
    struct aws_session *aws = nullptr;

    TRY(ocf_aws(ctx, &aws, e));
    for (size_t i = 0; r->zone != nullptr && i < r->n_zones; i++) {
        bool is_private = i == 0 && r->visibility != ZONE_PUBLIC;
        OCF_BUF struct buf key = BUF_INIT(KEY_MAX);
        OCF_BUF struct buf cached = BUF_INIT(ROUTE53_ID_MAX);
        const char *id = "";

        make_key(r, is_private, &key);
        if (refresh) {
            cache_drop(&ctx->cache, buf_str(&key));
        } else if (!key.overflowed && cache_get(&ctx->cache, buf_str(&key), &cached) &&
                   route53_id(buf_str(&cached), r->zones[i].id)) {
            continue;
        }
        if (zones.n == 0) {
            TRY(route53_find_zones(aws, r->zone_name, &zones, ctx->deadline, e));
        }
        TRY(select_zone(ctx, &zones, is_private, &id, e));
        memcpy(r->zones[i].id, id, strlen(id) + 1);
        cache_put(&ctx->cache, buf_str(&key), id, strlen(id));
    }
    return 0;
}
