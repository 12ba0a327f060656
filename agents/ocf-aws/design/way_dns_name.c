/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A record in a private zone of Route 53. */
#include "design/parts.h"

static void
settle(struct design *d)
{
    if (is_set(d->v.dns_name)) {
        d->has_topic[TOPIC_DNS_NAME] = d->calls_aws = true;
        d->v.dns_zone = or_else(d->v.dns_zone, d->v.dns_name + strcspn(d->v.dns_name, ".") + 1);
        list_add(&d->ways, id_of(d, "name"));
    }
}

static void
add(struct design *d)
{
    const bool has_ipv6_clients = strchr(commas(d->v.clients), ':') != nullptr;

    if (!is_set(d->v.dns_name)) {
        return;
    }
    REFUSE_IF(
        d, !kind_contains(d->v.dns_zone, d->v.dns_name), KEY_DNS_NAME,
        "dns-name %s is outside dns-zone %s; the name must end with the zone.",
        "dns-name %s は dns-zone %s に属していません。ゾーン名で終わる名前を指定してください。",
        d->v.dns_name, d->v.dns_zone);
    struct resource *r = piece_aws(
        d, (struct resource){
               id_of(d, "name"), "ocf:aws:route53-record", d->group, RANK_NAME,
               .why = WHY("The record comes after the service, so that the name leads to a node on "
                          "which it runs.",
                          "サービスが起動したノードに名前を向けるため、サービスの後に起動する。")});

    set_parameter(r, "name", d->v.dns_name,
                  WHY("The name of the service, in a private hosted zone that is associated with "
                      "the VPCs of all clients.",
                      "サービスのホスト名。全クライアントの VPC "
                      "に関連付けたプライベートホストゾーンに置く。"));
    set_parameter(r, "zone", d->v.dns_zone, AS_ABOVE);
    set_parameter(r, "zone_visibility", "private", AS_ABOVE);
    set_parameter(r, "value", words(d->v.ip), WHY("The virtual IP address.", "仮想 IP アドレス。"));
    set_parameter(r, "create_aaaa", has_ipv6_clients && d->v.ip.n == 0 ? "true" : "",
                  WHY("Some clients use IPv6.", "IPv6 を使うクライアントがある。"));
    OP(r, "monitor", "30s", "60s",
       .why = WHY(
           "Route 53 limits the requests of the whole account, so the interval is long.",
           "Route 53 のリクエスト数の上限はアカウント全体で共有するため、監視間隔を長くする。"));
}

const struct part way_dns_name = {.settle = settle, .add = add};
