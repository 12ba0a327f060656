/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What all services have. */
#include "design/parts.h"

static void
settle(struct design *d)
{
    d->has_topic[TOPIC_ALL] = d->has_topic[TOPIC_FACTS] = true;
    d->has_topic[TOPIC_NOTIFICATIONS] = true;
    d->has_topic[TOPIC_IMPORT] = d->data != &data_none;
    /* NFS asks for no password, so the VPC is no safe default for it. */
    if (d->v.clients.n == 0 && d->service != &service_nfs && !is_set(d->v.elastic_ip)) {
        /* Each region has another VPC. */
        d->v.clients =
            d->v.regions.n > 0 && d->old != nullptr ? d->old->v.clients : d->facts->vpc_networks;
    }
    list_add(&d->ports, d->v.port);
    list_add_all(&d->ports, d->v.more_ports);
}

static void
add_health(struct design *d)
{
    const struct text why_two = {
        "The first monitor follows events and changes. The second one repeats all checks at AWS.",
        "1 つ目の監視はイベントと変更を検知する。2 つ目の監視は、AWS "
        "に対するすべての確認をやり直す。"};
    struct resource *r =
        RESOURCE(d, "health", "ocf:aws:instance-health", .rank = RANK_HEALTH, .is_cloned = true,
                 .why = WHY("Each node checks for `ocf-aws status` whether it could take over, and "
                            "watches the events that AWS announces.",
                            "各ノードが、引き継げる状態かどうかを `ocf-aws status` "
                            "のために確認し、AWS が予告するイベントを監視する。"));

    set_parameter(r, "notify_topic", d->v.notify_topic,
                  WHY("The topic for notifications.", "通知先のトピック。"));
    set_parameter(r, "notify_command", d->v.notify_command,
                  WHY("The program for notifications.", "通知を受け取るプログラム。"));
    set_parameter(r, "notify_language", d->v.notify_language,
                  WHY("The language of the notifications.", "通知の言語。"));
    set_clone_meta(r, "allow-unhealthy-nodes", "true",
                   WHY("The resource stays on a node with an event, so that it notices when the "
                       "event is over.",
                       "イベントの終了を検知できるように、イベントのあるノードでもこのリソースは停"
                       "止しない。"));
    set_timeouts(r, "start=60s stop=30s");
    OP(r, "monitor", "30s", "10s", .why = why_two);
    APPEND(r->ops, ((struct op){"monitor", "120s", "600s", .level = "10", .why = why_two}));
    set_timeouts(r, "reload-agent=60s");
}

static void
add(struct design *d)
{
    REFUSE_IF(d, d->nodes.n == 1, KEY_NODES, "The cluster has only one node; add a second one.",
              "クラスターのノードが 1 台しかありません。ノードを追加してください。");
    design_check_nodes(d, KEY_INSTANCES, map_keys(d->v.instances), false);
    REFUSE_IF(d, d->has_one_port && !kind_contains("1-65535", d->v.port), KEY_PORT,
              "port %s: %s listens on one TCP port; give ranges and UDP by more-ports.",
              "port %s: %s が待ち受けるのは 1 つの TCP ポートです。範囲や UDP は more-ports "
              "で指定してください。",
              d->v.port, d->v.service);
    NOTICE_IF(d, is_set(d->v.import) && !d->is_installed,
              "The service that uses %s is down while apply copies its data.",
              "%s を使用中のサービスは、apply がデータをコピーする間、停止します。", d->v.import);

    PROPERTY(d, "stonith-enabled", "true",
             WHY("Another node takes over only after the lost one is fenced, so the service never "
                 "runs twice.",
                 "応答しないノードをフェンシングしてから引き継ぎ、サービスの二重起動を防ぐ。"),
             .is_required = true);
    PROPERTY(d, "stonith-max-attempts", recommended_stonith_max_attempts,
             WHY("Fencing never gives up. By default the cluster waits a quarter of an hour after "
                 "ten failed attempts.",
                 "フェンシングを成功するまで続ける。既定値では、10 回失敗すると 15 分間中断する。"),
             .is_optional = fencing_devices(d).n > 0);
    PROPERTY(
        d, "node-health-strategy", recommended_node_health_strategy,
        WHY("Services leave a node before AWS stops its instance, if another node can take them.",
            "AWS がインスタンスを停止する前に、引き継げるノードがあればサービスを移動させる。"),
        .is_optional = true);
    DEFAULT(
        d, "resource-stickiness", recommended_stickiness,
        .why = WHY(
            "A healthy service stays where it is when a node comes back or a fence device fails.",
            "ノードの復帰やフェンスデバイスの失敗では、正常なサービスを移動させない。"));
    DEFAULT(d, "failure-timeout", d->keeps_failures ? "" : recommended_failure_timeout,
            .why = WHY("After this time the cluster tries again what has failed, for example in an "
                       "outage of the AWS API.",
                       "AWS の API の障害などで失敗した操作を、この時間の後に再試行する。"));
    if (is_set(d->group)) {
        set_meta(
            RESOURCE(d, d->group,
                     .why = WHY("The members start in this order on one node, and stop in reverse.",
                                "メンバーは同じノードでこの順に起動し、逆の順に停止する。")),
            "priority", d->priority, why_group_priority);
    }
    if (!HAS(d, "resources//primitive[@type='instance-health']")) {
        add_health(d);
    }
    d->calls_aws = d->calls_aws || is_set(d->v.notify_topic);
    settings_put(&d->b.aws,
                 (struct setting){"sns:Publish", d->v.notify_topic,
                                  .why = WHY("The topic for notifications. Nodes without a way to "
                                             "the internet need a VPC endpoint for SNS.",
                                             "通知先のトピック。インターネットへの経路がないノード"
                                             "には、SNS の VPC エンドポイントが必要。")});
}

const struct part part_base = {.settle = settle, .add = add};
