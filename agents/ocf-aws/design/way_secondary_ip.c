/* SPDX-License-Identifier: GPL-2.0-or-later */
/* An address of the subnet that all nodes are in. */
#include "design/parts.h"

static void
settle(struct design *d)
{
    if (d->v.secondary_ip.n > 0) {
        d->has_topic[TOPIC_SECONDARY_IP] = d->calls_aws = true;
        list_add(&d->ways, id_of(d, "sip"));
        list_add(&d->assigners, id_of(d, "sip"));
        list_add_all(&d->addresses, d->v.secondary_ip);
    }
}

static void
add(struct design *d)
{
    if (d->v.secondary_ip.n == 0) {
        return;
    }
    EACH (ip, d->v.secondary_ip) {
        REFUSE_IF(d,
                  d->facts->is_live && strchr(*ip, ':') == nullptr &&
                      !kind_is_inside(*ip, d->facts->vpc_networks),
                  KEY_SECONDARY_IP,
                  "secondary-ip %s is outside the VPC (%s). Choose an address of the nodes' "
                  "subnet, or take ip.",
                  "secondary-ip %s は VPC (%s) "
                  "の範囲外です。ノードのサブネットのアドレスを選ぶか、ip を指定してください。",
                  *ip, words(d->facts->vpc_networks));
    }
    REFUSE_IF(
        d, d->v.regions.n > 0, KEY_SECONDARY_IP,
        "A secondary address cannot leave its subnet; take dns-name.",
        "セカンダリアドレスはサブネットをまたいで移動できません。dns-name を指定してください。");
    struct resource *r = piece_aws(
        d, (struct resource){
               id_of(d, "sip"), "ocf:aws:secondary-ip", piece_address_group(d), d->address_rank,
               .why = WHY("The agent assigns the address to the interface of the active node.",
                          "稼働系ノードのインターフェイスにアドレスを割り当てる。")});

    set_parameter(r, "ip", words(d->v.secondary_ip),
                  WHY("An address of the nodes' subnet.", "ノードのサブネットのアドレス。"));
    OP(r, "monitor", "30s", .interval = "10s");
}

const struct part way_secondary_ip = {.settle = settle, .add = add};
