/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The rules of the security groups, for aws.sh and for the sheet. */
#include "design/parts.h"

static void
explain(struct design *d, struct list rules, struct text why)
{
    EACH (rule, rules) {
        const size_t len = strcspn(*rule, "=");

        APPEND(d->b.aws, ((struct setting){pool_copy(*rule, len), *rule + len + 1, .why = why}));
    }
}

static void
admit_clients(struct design *d)
{
    /* The group of the new node has not tracked the connections that it resets. NFS clients use
     * privileged ports. */
    const char *client_ports = d->service == &service_nfs ? "665-65535" : "1024-65535";
    const bool resets = (d->addresses.n > 0 || is_set(d->v.elastic_ip)) && !d->v.no_outbound_rules;
    struct list rules = {};

    NOTICE_IF(d, d->ports.n == 0 && d->ways.n > 0,
              "aws.sh opens no port for clients; give port if it should.",
              "aws.sh はクライアント用のポートを開放しません。必要なら port を指定してください。");
    if (d->ports.n > 0 && d->nodes.n > 0) {
        design_require(d, KEY_CLIENTS, AS_ABOVE);
    }
    if (d->ports.n == 0 || d->v.clients.n == 0) {
        return;
    }
    list_add(&rules, pool_format("in:%s=%s", commas(d->ports), commas(d->v.clients)));
    list_add(&rules, resets ? pool_format("out:%s=%s", client_ports, commas(d->v.clients)) : "");
    list_add_all(&rules, d->service_rules);
    d->service_rules = rules;
    EACH (network, d->v.clients) {
        NOTICE_IF(d, resets && pool_has_word("0.0.0.0/0 ::/0", *network),
                  "To reset open connections, aws.sh allows outbound TCP %1$s to %2$s; "
                  "no-outbound-rules leaves that out.",
                  "既存の接続をリセットするため、aws.sh は %2$s への TCP %1$s "
                  "の送信を許可します。不要なら no-outbound-rules を指定してください。",
                  client_ports, *network);
    }
}

static void
admit_nodes(struct design *d)
{
    struct list peers = map_values(d->nodes);

    if (d->node_ports.n == 0) {
        return;
    }
    list_add_all(&peers, d->v.remote_nodes);
    design_open(d, &d->node_rules, commas(d->node_ports), commas(peers));
    if (d->data == &data_replication && d->addresses.n > 0 && !d->v.no_outbound_rules) {
        list_add(&d->node_rules,
                 pool_format("out:%s=%s", commas(d->node_ports), commas(d->addresses)));
    }
}

/* Each node asks the service at the address of the clients, and tries its port on the other nodes.
 */
static void
admit_checks(struct design *d)
{
    struct list rules = {};

    d->asked_port = pool_copy(d->v.port, strspn(d->v.port, "0123456789"));
    EACH (address, d->addresses) {
        list_add(&d->asked_addresses, is_same(*address, d->v.ers_ip) ? "" : *address);
    }
    list_add_all(&d->asked_addresses, map_values(d->v.region_ips));
    if (!is_set(d->asked_port)) {
        return;
    }
    struct list asked = d->asked_addresses;

    list_add_all(&asked, map_values(d->nodes));
    list_add(&rules, pool_format("in:%s=%s", d->asked_port, commas(map_values(d->nodes))));
    list_add(&rules,
             d->v.no_outbound_rules ? "" : pool_format("out:%s=%s", d->asked_port, commas(asked)));
    explain(d, rules,
            WHY("Security group rules by which the nodes check that the service answers, unless "
                "another rule covers them. If Corosync has an interface of its own, the first "
                "interface needs them too, with its addresses.",
                "サービスの応答をノードが確認するためのセキュリティグループのルール。他のルールに含"
                "まれる場合は作成しない。Corosync "
                "に専用のインターフェイスがある場合は、プライマリインターフェイスにも、そのアドレス"
                "で同じルールが必要。"));
}

static void
add(struct design *d)
{
    d->has_topic[TOPIC_ACCESS] = true;
    admit_clients(d);
    explain(d, d->service_rules,
            WHY("Security group rules for clients: direction, ports (TCP unless named) and peers. "
                "An outbound rule lets the new node reset open connections.",
                "クライアント用のセキュリティグループルール (方向、ポート、相手。記載がなければ "
                "TCP)。アウトバウンドは、引き継いだノードが既存の接続をリセットするために使う。"));
    admit_nodes(d);
    explain(d, d->node_rules,
            WHY("Security group rules between the nodes, on the interface of Corosync. The "
                "cluster's own ports must be open already.",
                "ノード間のセキュリティグループルール。Corosync "
                "のインターフェイスに適用する。クラスター自体のポートは、事前に開放しておく。"));
    admit_checks(d);
    explain(d, d->gateway_rules,
            WHY("Security group rules of the gateways. A port that they forward is also open on "
                "the gateways themselves.",
                "ゲートウェイのセキュリティグループルール。転送するポートは、ゲートウェイ自体に対し"
                "ても開放される。"));
    settings_put(&d->b.aws,
                 (struct setting){
                     "policy", d->calls_aws ? "policy.json" : "",
                     .why = WHY("`aws.sh --dry-run` writes the nodes' permissions to this file.",
                                "`aws.sh --dry-run` が、ノードの権限をこのファイルに出力する。")});
}

const struct part part_access = {.add = add};
