/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The distribution's agent fence_aws stops the instance of a lost node. */
#include "design/parts.h"

static void
add(struct design *d)
{
    struct list hosts = {};
    struct list delays = {};

    d->stops_instances = d->calls_aws = true;
    REFUSE_IF(d, d->v.regions.n > 0, KEY_FENCING,
              "fencing fence_aws is for one region; take fencing ec2.",
              "fencing fence_aws は単一リージョン用です。fencing ec2 を指定してください。");
    if (d->instances.n < d->nodes.n) {
        design_require(d, KEY_INSTANCES, AS_ABOVE);
        design_check_nodes(d, KEY_INSTANCES, map_keys(d->instances), true);
    }
    settings_find(d->b.properties, "stonith-max-attempts")->why =
        WHY("`fence_aws` fails at once while an instance is stopping, which can last minutes.",
            "インスタンスが停止処理中の間 (数分かかることがある)、`fence_aws` "
            "はすぐに失敗するため、再試行を続ける。");
    struct resource *r = fencing_add_device(d);

    if (r == nullptr) {
        return;
    }
    EACH (node, d->nodes) {
        list_add(&hosts, pool_format("%s:%s", node->key, map_get(d->instances, node->key)));
        list_add(&delays, pool_format("%s:%s", node->key, node == d->nodes.items ? "10s" : "0s"));
    }
    r->agent = "stonith:fence_aws";
    r->why = WHY("The distribution's fence agent stops the instance of a lost node.",
                 "ディストリビューションのフェンスエージェントで、応答しないノードのインスタンスを"
                 "停止する。");
    r->parameters = (struct settings){};
    set_parameter(r, "region", d->facts->region, why_device_map);
    set_parameter(r, "pcmk_host_map", list_join(hosts, ";"), AS_ABOVE);
    set_parameter(
        r, "power_timeout", "25",
        WHY("`fence_aws` waits `power_timeout` for the stop, and again for the start. Both waits "
            "must fit into `pcmk_reboot_timeout`, or a node that starts slowly is fenced again.",
            "`fence_aws` は、停止と起動をそれぞれ `power_timeout` まで待つ。合計が "
            "`pcmk_reboot_timeout` に収まらないと、起動の遅いノードが再びフェンシングされる。"));
    set_parameter(r, "pcmk_reboot_timeout", recommended_fencing_timeout, AS_ABOVE);
    set_parameter(
        r, "pcmk_delay_base", d->nodes.n == 2 ? list_join(delays, ";") : "",
        WHY("When the nodes lose each other, the first one survives. The delay must be longer than "
            "the other node needs to shut down, because it can still fence in that time.",
            "ノード間の通信断では最初のノードが残る。相手ノードはシャットダウン中もフェンシングを実"
            "行できるため、遅延はその所要時間より長くする。"));
}

const struct part fencing_aws = {"fence_aws", .add = add};
