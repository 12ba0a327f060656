/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The keys `after`, `needs` and `with`. */
#include "cluster/services.h"
#include "design/parts.h"

static const struct neighbour *
find_neighbour(struct design *d, enum key_id key, const char *name)
{
    EACH (n, d->neighbours) {
        if (is_same(n->name, name)) {
            return n;
        }
    }
    /* Without the cluster, another file may have it. */
    REFUSE_IF(
        d, d->facts->is_live, key, "%s %s: neither the files nor the cluster have such a service",
        "%s %s: ファイルにもクラスターにも、この名前のサービスはありません", key_name(key), name);
    NOTICE_IF(d, true, "%s %s is left out, because the files have no such service.",
              "%s %s は、ファイルにそのサービスがないため省略します。", key_name(key), name);
    return nullptr;
}

static const char *
first_server(const struct design *d)
{
    const struct resource *own =
        d->mains.n > 0 ? blueprint_find(&d->b, d->mains.items[0]) : nullptr;

    return own == nullptr ? nullptr : resource_outer_id(own);
}

/* An order that is not symmetrical only holds a start back. */
static void
add_order(struct design *d, const char *first, const char *action, bool restarts)
{
    if (first_server(d) == nullptr) {
        return;
    }
    struct constraint *c = blueprint_order(
        &d->b, pool_format("%s-%s-%s", d->name, restarts ? "needs" : "after", first), first, action,
        first_server(d),
        restarts
            ? WHY("The service starts after the other one, and stops before it.",
                  "相手のサービスの後に起動し、その前に停止する。")
            : WHY("The service starts only after this resource of the other one, and keeps running "
                  "without it.",
                  "相手のこのリソースの後に起動する。そのリソースが停止しても、動作を続ける。"));

    if (!restarts) {
        map_set(&c->attributes, "symmetrical", "false");
    }
}

static void
colocate(struct design *d, const char *name, const char *id, const struct neighbour *n,
         struct text why)
{
    struct constraint *c = blueprint_colocate(&d->b, pool_format("%s-with-%s", name, n->anchor), id,
                                              n->anchor, n->is_promotable, why);

    map_set(&c->attributes, "influence", "false");
}

static void
add_relay(struct design *d, const struct neighbour *n)
{
    const struct text why = {
        "Pacemaker restarts a service for a promotion only if both are on the same node. This "
        "resource "
        "moves with the promoted role, and so restarts the service on any node.",
        "Pacemaker "
        "が昇格に合わせてサービスを再起動するのは、両者が同じノードにある場合だけである。このリソー"
        "スは稼働系とともに移動し、どのノードのサービスも再起動させる。"};
    struct resource *r = RESOURCE(d, pool_format("%s-follows-%s", d->name, n->name),
                                  "ocf:heartbeat:Dummy", .rank = RANK_CHECK, .why = why);

    set_meta(r, SERVICE_RELAY, "true",
             WHY("It belongs to neither service.", "どちらのサービスにも属さない。"));
    set_timeouts(r, "start=60s stop=60s");
    colocate(d, r->id, r->id, n, why);
    (void)blueprint_order(&d->b, pool_format("%s-after-promotion", r->id), n->anchor, "promote",
                          r->id, why);
    add_order(d, r->id, "start", true);
}

static void
stop_before(struct design *d, const char *id, const char *action)
{
    if (first_server(d) == nullptr) {
        return;
    }
    (void)CONSTRAIN(&d->b, "rsc_order", pool_format("%s-stops-before-%s", d->name, id),
                    WHY("If both stop, the service can reach the other one until it has ended.",
                        "両方が停止する場合、サービスは終了するまで相手に接続できる。"),
                    "first", first_server(d), "first-action", "stop", "then", id, "then-action",
                    action, "kind", "Optional", "symmetrical", "false");
}

/* A fencing would move the other service, and a mandatory order would keep it from moving. */
static void
spare_host(struct design *d, const struct neighbour *n)
{
    stop_before(d, n->anchor, n->is_promotable ? "demote" : "stop");
    EACH (id, d->mains) {
        OP(blueprint_find(&d->b, *id), "stop", .on_fail = "block",
           .why = WHY("After a failed stop the service starts nowhere, and the node of the other "
                      "service is not fenced.",
                      "停止に失敗したらどのノードでも起動せず、相手のサービスのノードはフェンシング"
                      "しない。"));
    }
}

/* An address may restart because of AWS, which must not stop this service. */
static void
follow(struct design *d, enum key_id key, const char *name)
{
    const struct neighbour *n = find_neighbour(d, key, name);

    if (n == nullptr) {
        return;
    }
    const bool is_needed = list_has(d->v.needs, name);

    add_order(d, n->anchor, n->is_promotable ? "promote" : "start", is_needed);
    EACH (id, n->followers) {
        add_order(d, *id, "start", false);
        if (key != KEY_AFTER) {
            stop_before(d, *id, "stop");
        }
    }
    if (key == KEY_WITH && !is_needed) {
        spare_host(d, n);
    }
    if (key == KEY_WITH) {
        colocate(d, d->name, d->anchor, n,
                 WHY("The service runs where the other one is active. Without "
                     "influence, its failures never move that one.",
                     "相手のサービスの稼働系ノードで動かす。influence "
                     "を無効にして、故障しても相手を移動させない。"));
    } else if (key == KEY_NEEDS && n->is_promotable) {
        add_relay(d, n);
    }
}

static void
add(struct design *d)
{
    d->has_topic[TOPIC_RELATIONS] = true;
    REFUSE_IF(d, is_set(d->v.with) && (d->data != &data_none || is_set(d->promoted)), KEY_WITH,
              "with is for a service without data of its own, because the data decides where this "
              "one can run; take after",
              "with "
              "は、自身のデータを持たないサービス用です。データのあるサービスは、データによって稼働"
              "ノードが決まります。after を指定してください");
    REFUSE_IF(d, d->v.needs.n > 0 && is_set(d->promoted), KEY_NEEDS,
              "needs is not for a replicated database, because it would restart the standby "
              "during a failover; take after",
              "needs は、レプリケーション構成のデータベースには指定できません。フェイルオーバー中に"
              "待機系が再起動されるためです。after を指定してください");
    if (is_set(d->v.with)) {
        follow(d, KEY_WITH, d->v.with);
    }
    EACH (name, d->v.needs) {
        if (!is_same(*name, d->v.with)) {
            follow(d, KEY_NEEDS, *name);
        }
    }
    EACH (name, d->v.after) {
        if (!is_same(*name, d->v.with) && !list_has(d->v.needs, *name)) {
            follow(d, KEY_AFTER, *name);
        }
    }
}

const struct part part_relations = {.add = add};
