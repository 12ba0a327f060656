/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One address in several regions, which Transit Gateways lead to the active node. */
#include "design/parts.h"

static void
settle(struct design *d)
{
    if (d->v.transit_gateway_ip.n > 0) {
        d->has_topic[TOPIC_TRANSIT_GATEWAY_IP] = true;
        d->global_vip = id_of(d, d->v.ip.n > 0 ? "global-vip" : "vip");
        list_add(&d->ways, d->global_vip);
        list_add(&d->assigners, d->global_vip);
        list_add_all(&d->addresses, d->v.transit_gateway_ip);
    }
}

static void
add(struct design *d)
{
    if (d->v.transit_gateway_ip.n == 0) {
        return;
    }
    design_require(d, KEY_TRANSIT_GATEWAYS, AS_ABOVE);
    EACH (ip, d->v.transit_gateway_ip) {
        REFUSE_IF(
            d, kind_is_inside(*ip, d->facts->vpc_networks), KEY_TRANSIT_GATEWAY_IP,
            "transit-gateway-ip %s is inside the VPC (%s); choose an address outside all VPCs.",
            "transit-gateway-ip %s は VPC (%s) の範囲内です。すべての VPC "
            "の範囲外のアドレスを指定してください。",
            *ip, words(d->facts->vpc_networks));
        REFUSE_IF(
            d, list_has(d->v.ip, *ip), KEY_TRANSIT_GATEWAY_IP,
            "%s is given as ip and as transit-gateway-ip; one agent must own it.",
            "%s が ip と transit-gateway-ip の両方に指定されています。どちらか一方にしてください。",
            *ip);
    }
    struct resource *r = piece_aws(
        d,
        (struct resource){
            d->global_vip, "ocf:aws:transit-gateway-vip", piece_address_group(d), d->address_rank,
            .why = WHY("The virtual IP address. The agent leads the routes of all regions to the "
                       "active node.",
                       "仮想 IP アドレス。全リージョンのルートを稼働系ノードに向ける。")});

    set_parameter(
        r, "ip", words(d->v.transit_gateway_ip),
        WHY("The addresses, the same in all regions. They lie outside the networks of all VPCs.",
            "全リージョンで共通のアドレス。どの VPC のネットワークにも含まれないものにする。"));
    set_parameter(r, "disable_source_dest_check", "true", why_source_check);
    set_parameter(r, "transit_gateway_role_arn", d->v.transit_gateway_role_arn,
                  WHY("Only the owner of a Transit Gateway may change its routes.",
                      "Transit Gateway のルートは、所有者だけが変更できる。"));
    OP(r, "monitor", "30s", d->interval,
       .why = WHY(
           "The monitor also writes the routes of a region that comes back, within one interval.",
           "監視は、復旧したリージョンのルートも 1 間隔以内に書き換える。"));
}

const struct part way_transit_gateway_ip = {.settle = settle, .add = add};
