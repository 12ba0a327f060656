/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A NAT gateway for the subnets of some route tables. */
#include "design/parts.h"

static void
settle(struct design *d)
{
    d->refuses_disk = d->is_restarted = true;
    d->routes = list_of("0.0.0.0/0");
    d->routes_group = d->group;
}

static void
add(struct design *d)
{
    const char *table = pool_format("ip ocf_aws_%s", d->name);
    struct file *f = blueprint_file(&d->b, "nat.nft");
    struct resource *r = piece_generic_service(
        d, "nat",
        WHY("The rule that translates the clients' addresses comes before the routes.",
            "アドレス変換のルールを、ルートより先に設定する。"));

    design_require(d, KEY_ROUTE_TABLES,
                   WHY("The tables of the subnets that use the gateway. The nodes' own subnets "
                       "must not be among them.",
                       "ゲートウェイを使うサブネットのルートテーブル。ノード自身のサブネットのもの"
                       "は含めないでください。"));
    if (d->nodes.n > 0) {
        design_require(d, KEY_CLIENTS, AS_ABOVE);
    }
    REFUSE_IF(d, is_set(d->v.vpn_connection), KEY_VPN_CONNECTION,
              "nat and vpn-connection need a service each",
              "nat と vpn-connection は、別々のサービスにしてください");
    list_add(&d->packages, "nftables");
    r->rank = RANK_BELOW_ADDRESS;
    set_parameter(r, "start", pool_format("nft -f /etc/ocf-aws/%s.nft", d->name), AS_ABOVE);
    set_parameter(r, "stop", pool_format("nft add table %s; nft delete table %s", table, table),
                  AS_ABOVE);
    set_parameter(r, "check", pool_format("nft list chain %s out", table), AS_ABOVE);
    LINE(f, AS_ABOVE, "table %s { chain out { type nat hook postrouting priority 100; }; }", table);
    LINE(f, AS_ABOVE, "add rule %s out ip saddr { %s } fib saddr type != local masquerade", table,
         list_join(d->v.clients, ", "));
}

const struct part service_nat = {"nat", settle, add};
