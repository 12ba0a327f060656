/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A Network Load Balancer, whose health checks only the active node answers. */
#include "design/parts.h"

static void
settle(struct design *d)
{
    if (is_set(d->v.probe_port)) {
        d->has_topic[TOPIC_PROBE] = true;
        list_add(&d->ways, id_of(d, "probe"));
    }
}

/* Version 0.4.0 has admitted the VPC. Such a service keeps that rule until its ports or clients
 * change. */
static bool
keeps_open_rule(const struct design *d)
{
    static const enum key_id access[] = {KEY_PROBE_PORT, KEY_PORT, KEY_MORE_PORTS, KEY_CLIENTS,
                                         KEY_TARGET_GROUP};

    for (size_t i = 0; i < ARRAY_LEN(access); i++) {
        if (design_changes(d, access[i])) {
            return false;
        }
    }
    return d->is_installed && !is_set(d->v.target_group);
}

static void
add(struct design *d)
{
    if (!is_set(d->v.probe_port)) {
        return;
    }
    const bool is_open = keeps_open_rule(d);
    const char *balancer = is_open ? "vpc" : "load-balancer";

    REFUSE_IF(
        d, kind_is_inside(d->v.probe_port, d->ports), KEY_PROBE_PORT,
        "probe-port %s is a port of the service; the health checks need their own.",
        "probe-port %s はサービスのポートです。ヘルスチェックには別のポートを指定してください。",
        d->v.probe_port);
    NOTICE_IF(d, is_open,
              "The ports of %s stay open to the whole VPC. To admit only the load balancer, give "
              "target-group, and run aws.sh --revoke.",
              "%s のポートは VPC "
              "全体に開放されたままです。ロードバランサーだけに許可するには、target-group "
              "を指定し、aws.sh --revoke を実行してください。",
              d->name);
    if (!is_open) {
        design_require(d, KEY_TARGET_GROUP,
                       WHY("Only the load balancer may reach the ports beside clients, and aws.sh "
                           "finds its addresses by the target group.",
                           "clients 以外でポートに接続できるのはロードバランサーだけです。aws.sh "
                           "は、そのアドレスをターゲットグループから調べます。"));
    }
    d->checks_targets = is_set(d->v.target_group) && d->calls_aws && d->v.regions.n == 0;
    NOTICE_IF(d, d->checks_targets,
              "To check the targets, the nodes must reach the API of Elastic Load Balancing. A "
              "failover does not need it.",
              "ターゲットの確認のため、ノードから Elastic Load Balancing の API "
              "に到達できる必要があります。フェイルオーバーには不要です。");
    list_add(&d->service_rules, pool_format("in:%s=%s", d->v.probe_port, balancer));
    list_add(&d->service_rules,
             d->ports.n > 0 ? pool_format("in:%s=%s", commas(d->ports), balancer) : "");
    struct resource *r = piece_aws(
        d,
        (struct resource){id_of(d, "probe"), "ocf:aws:nlb-health-probe", d->group, RANK_PROBE,
                          .why = WHY("Answers the health checks. It is the last of the group, so "
                                     "that the load balancer sends clients to a running service.",
                                     "ヘルスチェックに応答する。起動済みのサービスに振り分けられる"
                                     "よう、グループの最後に置く。")});

    set_parameter(r, "port", d->v.probe_port,
                  WHY("The health check of the target group.",
                      "ターゲットグループのヘルスチェックと同じ値にする。"));
    set_parameter(r, "protocol", "http", AS_ABOVE);
    set_parameter(r, "target_group_arn", d->checks_targets ? d->v.target_group : "",
                  WHY("The checks report a node that is missing in this group.",
                      "このグループに登録されていないノードを検出する。"));
    set_parameter(r, "probe_timeout", is_set(d->v.target_group) ? "60s" : "",
                  WHY("The monitor warns if no health check arrives for so long.",
                      "この時間ヘルスチェックが届かない場合、監視が警告する。"));
    OP(r, "monitor", "30s", .interval = "10s");
}

const struct part way_probe = {.settle = settle, .add = add};
