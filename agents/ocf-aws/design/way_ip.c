/* SPDX-License-Identifier: GPL-2.0-or-later */
/* An address outside the VPC, which route tables lead to the active node. */
#include "design/parts.h"

static void
settle(struct design *d)
{
    if (d->v.ip.n == 0) {
        return;
    }
    d->has_topic[TOPIC_IP] = true;
    list_add(&d->ways, d->vip);
    list_add(&d->assigners, d->vip);
    list_add_all(&d->addresses, d->v.ip);
    list_add_all(&d->routed, d->v.ip);
}

static bool
is_outside(const struct design *d, const char *item)
{
    return d->facts->is_live && strchr(item, ':') == nullptr &&
           !kind_is_inside(item, d->facts->vpc_networks);
}

static void
add(struct design *d)
{
    const bool is_only_way =
        d->ways.n == 1 && !is_set(d->v.transit_gateway) && d->routes.n == 0 && d->v.regions.n == 0;

    if (d->v.ip.n == 0) {
        d->v.transit_gateway = "";
        return;
    }
    EACH (ip, d->v.ip) {
        REFUSE_IF(d, kind_is_inside(*ip, d->facts->vpc_networks), KEY_IP,
                  "ip %s is inside the VPC (%s), where a route cannot move it. Choose an address "
                  "outside, or take secondary-ip for nodes in one subnet.",
                  "ip %s は VPC (%s) "
                  "の範囲内にあり、ルートでは移動できません。範囲外のアドレスを選ぶか、ノードが同じ"
                  "サブネットにあれば secondary-ip を指定してください。",
                  *ip, words(d->facts->vpc_networks));
    }
    EACH (network, d->v.clients) {
        REFUSE_IF(d, is_only_way && is_outside(d, *network) && !is_same(*network, "0.0.0.0/0"),
                  KEY_CLIENTS,
                  "The clients in %s are outside the VPC, and neither peering nor a virtual "
                  "private gateway carries ip. Give transit-gateway if they come through one, or "
                  "else take dns-name instead of ip.",
                  "%s のクライアントは VPC の外にありますが、VPC "
                  "ピアリングや仮想プライベートゲートウェイは ip のアドレスを転送しません。Transit "
                  "Gateway 経由なら transit-gateway を、それ以外は ip の代わりに dns-name "
                  "を指定してください。",
                  *network);
    }
    EACH (node, d->nodes) {
        REFUSE_IF(
            d, d->v.regions.n == 0 && is_outside(d, node->value), KEY_IP,
            "The node %s is in another VPC, and peering does not carry ip. Take dns-name, or "
            "transit-gateway-ip.",
            "ノード %s は別の VPC にあり、VPC ピアリングは ip のアドレスを転送しません。dns-name "
            "または transit-gateway-ip を指定してください。",
            node->key);
    }
    struct resource *r =
        piece_vip(d, d->vip, piece_address_group(d), d->address_rank, words(d->v.ip));

    set_parameter(r, "route_tables", words(d->v.route_tables),
                  WHY("Only these tables are changed.", "変更するルートテーブルを限定する。"));
    OP(r, "monitor", .interval = d->interval);
}

const struct part way_ip = {.settle = settle, .add = add};
