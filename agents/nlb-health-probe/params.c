/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Define the parameters of the agent, and check their values. */
#include "health_port.h"

constexpr int PATH_MAX_LEN = 255;
/* Time that a stop needs in addition to the parameter `drain`. */
constexpr int DRAIN_MARGIN_MS = 5000;

const struct param params_rows[] = {
    {.name = "port",
     .type = PARAM_PORT,
     .flags = PARAM_REQUIRED,
     .unique_group = "listen",
     .offset = offsetof(struct params, port),
     .shortdesc = {"Port of the health checks", "ヘルスチェック用ポート"},
     .longdesc = {"TCP port on which the agent answers the health checks of the load "
                  "balancer. This is the health check port of the target group, not the "
                  "port of the service.",
                  "ロードバランサーのヘルスチェックに応答する TCP ポート。サービスの"
                  "ポートではなく、ターゲットグループのヘルスチェックポートを指定します。"}},
    {.name = "bind",
     .type = PARAM_ADDRESSES,
     .flags = PARAM_ANY_ADDRESS,
     .unique_group = "listen",
     .offset = offsetof(struct params, bind),
     .shortdesc = {"Addresses to listen on", "待ち受けるアドレス"},
     .longdesc = {"Addresses of this node to listen on. 0.0.0.0 stands for all IPv4 "
                  "addresses, :: for all IPv6 addresses. Default: all addresses. A virtual "
                  "IP must start before this resource.",
                  "待ち受けに使うこのノードのアドレス。0.0.0.0 はすべての IPv4 アドレス、"
                  ":: はすべての IPv6 アドレスを表します。省略時はすべてのアドレス。仮想 "
                  "IP を指定する場合は、このリソースより先に起動する必要があります。"}},
    {.name = "protocol",
     .type = PARAM_CHOICE,
     .default_text = "tcp",
     .allowed = "tcp|http",
     .offset = offsetof(struct params, protocol),
     .shortdesc = {"Protocol of the health checks", "ヘルスチェックのプロトコル"},
     .longdesc = {"tcp: the node is healthy if it accepts the connection. http: GET and "
                  "HEAD requests for path return 200, or 503 while draining.",
                  "tcp: 接続を受け付ければ正常と判定されます。http: path への GET と HEAD "
                  "に 200 を返します (drain 中は 503)。"}},
    {.name = "path",
     .type = PARAM_STRING,
     .default_text = "/",
     .max = PATH_MAX_LEN,
     .offset = offsetof(struct params, path),
     .shortdesc = {"Path of HTTP health checks", "HTTP ヘルスチェックのパス"},
     .longdesc = {"Path that returns 200. All other paths return 404.",
                  "200 を返すパス。他のパスには 404 を返します。"}},
    {.name = "drain",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "0s",
     .max = HOUR_MS,
     .offset = offsetof(struct params, drain_ms),
     .shortdesc = {"Time to fail health checks before a stop",
                   "停止前にヘルスチェックを失敗させる時間"},
     .longdesc = {"On stop, fail health checks for this time before the other resources of "
                  "the group stop. The load balancer then moves clients to other nodes "
                  "first, so the service must run there too. Use at least the health check "
                  "interval times the unhealthy threshold of the target group. The timeout "
                  "of stop must be longer.",
                  "停止時、グループの他のリソースを停止する前に、この時間ヘルスチェックを"
                  "失敗させます。その間にロードバランサーがクライアントを他のノードへ"
                  "移すため、そのノードでもサービスが稼働している必要があります。"
                  "ターゲットグループの「間隔 × 非正常しきい値」以上に設定します。stop の"
                  "タイムアウトはこれより長くしてください。"}},
    {.name = "probe_timeout",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "0s",
     .max = DAY_MS,
     .offset = offsetof(struct params, probe_timeout_ms),
     .shortdesc = {"Longest time without a health check", "ヘルスチェックが届かない時間の上限"},
     .longdesc = {"If no other host sends a health check for this time, the monitor "
                  "reports degraded (190): the load balancer does not reach this node. 0 "
                  "disables this check.",
                  "他のホストからのヘルスチェックがこの時間届かなければ、監視は degraded "
                  "(190) を返します (ロードバランサーからこのノードにヘルスチェックが"
                  "届いていません)。0 で無効になります。"}},
    {.name = "target_group_arn",
     .type = PARAM_STRING,
     .flags = PARAM_RELOADABLE | PARAM_ASCII,
     .max = 512,
     .offset = offsetof(struct params, target_group_arn),
     .shortdesc = {"ARN of the target group", "ターゲットグループの ARN"},
     .longdesc = {"ARN of the target group. A monitor with OCF_CHECK_LEVEL=20 asks AWS "
                  "whether this node is healthy in it. Without this parameter the agent "
                  "never calls AWS.",
                  "ターゲットグループの ARN。OCF_CHECK_LEVEL=20 の監視で、このノードが"
                  "正常と判定されているかを AWS に問い合わせます。省略時は AWS を呼び"
                  "出しません。"}},
    {},
};

int
params_check(struct ocf_ctx *ctx, struct err *e)
{
    const struct params *p = ctx->params;
    const struct metadata_action *stop = metadata_action(&ctx->agent->metadata, "stop");
    struct err warning = {};

    if (p->target_group_arn != nullptr &&
        (strncmp(p->target_group_arn, "arn:", 4) != 0 ||
         strstr(p->target_group_arn, ":targetgroup/") == nullptr)) {
        return err_set(e, ERR_PARAM,
                       "target_group_arn=\"%.60s\": allowed is "
                       "arn:aws:elasticloadbalancing:REGION:ACCOUNT:targetgroup/NAME/ID",
                       p->target_group_arn);
    }
    if (p->path[0] != '/' || strpbrk(p->path, " ?#") != nullptr) {
        return err_set(e, ERR_PARAM, "path=\"%.60s\": allowed is /PATH without spaces, '?' and '#'",
                       p->path);
    }
    if (ctx->operation == OCF_OP_VALIDATE &&
        p->drain_ms + DRAIN_MARGIN_MS > stop->timeout_s * MS_PER_S) {
        (void)err_set(&warning, ERR_PARAM, "%llus needs op stop timeout=%llus or more",
                      p->drain_ms / MS_PER_S, (p->drain_ms + DRAIN_MARGIN_MS) / MS_PER_S);
        ocf_warn(ctx, "drain", &warning);
    }
    return 0;
}
