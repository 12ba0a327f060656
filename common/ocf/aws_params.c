/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Define the parameters that several agents share, with their descriptions. aws/client.c applies
 * the values to the requests.
 */
#include "ocf/aws_params.h"

/* The parameter metadata_url is defined as a macro, because two tables contain it. */
#define METADATA_URL_ROW                                                                           \
    {                                                                                              \
        .name = "metadata_url",                                                                    \
        .type = PARAM_URL,                                                                         \
        .flags = PARAM_RELOADABLE,                                                                 \
        .offset = offsetof(struct aws_params, client.metadata_url),                                \
        .shortdesc = {"Base URL of the instance metadata service",                                 \
                      "インスタンスメタデータサービスのベース URL"},                               \
        .longdesc = {"Base URL of the instance metadata service (IMDS). Only IMDSv2 is used. "     \
                     "On nodes with only IPv6, set http://[fd00:ec2::254]. Default: "              \
                     "AWS_EC2_METADATA_SERVICE_ENDPOINT, else http://169.254.169.254.",            \
                     "インスタンスメタデータサービス (IMDS) のベース URL。IMDSv2 だけを"           \
                     "使います。IPv6 のみのノードでは http://[fd00:ec2::254] を指定します。"       \
                     "省略時は AWS_EC2_METADATA_SERVICE_ENDPOINT、それも無ければ "                 \
                     "http://169.254.169.254。"},                                                  \
    }

const struct param aws_params_rows[] = {
    {.name = "region",
     .type = PARAM_STRING,
     .flags = PARAM_RELOADABLE | PARAM_ASCII,
     .max = 32,
     .offset = offsetof(struct aws_params, client.region),
     .shortdesc = {"AWS region", "AWS リージョン"},
     .longdesc = {"Region whose AWS endpoints are called. Default: the region of the "
                  "instance.",
                  "呼び出す AWS エンドポイントのリージョン。省略時はインスタンスの"
                  "リージョン。"}},
    {.name = "profile",
     .type = PARAM_STRING,
     .flags = PARAM_RELOADABLE,
     .max = 128,
     .offset = offsetof(struct aws_params, client.profile),
     .shortdesc = {"Profile of the credentials file", "認証情報ファイルのプロファイル名"},
     .longdesc = {"Profile in the shared credentials and config files. If it has only a "
                  "region, without keys or a role, the credentials of the instance role "
                  "are used. Default: the first credentials found in environment "
                  "variables, AWS_PROFILE, web identity, container role, instance role and "
                  "[default].",
                  "共有の認証情報ファイルと設定ファイルのプロファイル名。アクセスキーも"
                  "ロールも無く、リージョンだけのプロファイルでは、インスタンスロールの"
                  "認証情報を使います。省略時は、環境変数、AWS_PROFILE、Web ID、コンテナの"
                  "ロール、インスタンスロール、[default] の順に探します。"}},
    {.name = "credentials_file",
     .type = PARAM_STRING,
     .flags = PARAM_RELOADABLE,
     .max = 1024,
     .offset = offsetof(struct aws_params, client.credentials_file),
     .shortdesc = {"Path of the credentials file", "認証情報ファイルのパス"},
     .longdesc = {"File that contains the profile, in the format of ~/.aws/credentials or "
                  "~/.aws/config. Each action reads it, so new keys need no restart.",
                  "プロファイルを含むファイル (~/.aws/credentials または ~/.aws/config の"
                  "形式)。アクションのたびに読み込むため、アクセスキーを変更しても再起動は"
                  "不要です。"}},
    {.name = "role_arn",
     .type = PARAM_ROLES,
     .flags = PARAM_RELOADABLE,
     .offset = offsetof(struct aws_params, client.role_arn),
     .shortdesc = {"IAM role to assume", "引き受ける IAM ロール"},
     .longdesc = {"ARN of an IAM role to assume, for example if another account owns the "
                  "route tables of a shared VPC. Requests for the interface of this node "
                  "still use the credentials of the node. If regions need different roles, "
                  "list REGION=ARN for each, separated by spaces or commas. An ARN without "
                  "a region is used for all other regions.",
                  "引き受ける IAM ロールの ARN。共有 VPC のルートテーブルを別アカウントが"
                  "所有する場合などに指定します。その場合も、このノードのインターフェイスに"
                  "対するリクエストにはノード自身の認証情報を使います。リージョンごとに"
                  "ロールが異なる場合は、「リージョン=ARN」を空白かコンマで区切って"
                  "並べます。リージョンの無い ARN は、その他のすべてのリージョンに"
                  "使います。"}},
    {.name = "external_id",
     .type = PARAM_STRING,
     .flags = PARAM_RELOADABLE,
     .max = 1224,
     .offset = offsetof(struct aws_params, client.external_id),
     .shortdesc = {"External id for the roles", "ロールの外部 ID"},
     .longdesc = {"External id that the trust policies of the assumed roles require.",
                  "引き受けるロールの信頼ポリシーが要求する外部 ID。"}},
    {.name = "endpoint_url",
     .type = PARAM_URL,
     .flags = PARAM_RELOADABLE,
     .offset = offsetof(struct aws_params, client.endpoint_url),
     .shortdesc = {"Base URL of the AWS services", "AWS サービスのベース URL"},
     .longdesc = {"Base URL of all AWS services, for example for VPC interface endpoints. "
                  "{service} and {region} are replaced. Default: AWS_ENDPOINT_URL, else "
                  "endpoint_url of the profile, else the public endpoints of the region.",
                  "全 AWS サービスのベース URL。VPC インターフェイスエンドポイントなどに"
                  "使います。{service} と {region} は置き換えられます。省略時は、"
                  "AWS_ENDPOINT_URL、プロファイルの endpoint_url、リージョンの"
                  "パブリックエンドポイントの順に使います。"}},
    METADATA_URL_ROW,
    {.name = "proxy",
     .type = PARAM_URL,
     .flags = PARAM_RELOADABLE,
     .offset = offsetof(struct aws_params, client.proxy),
     .shortdesc = {"Proxy for AWS requests", "AWS へのリクエスト用プロキシ"},
     .longdesc = {"Proxy for AWS requests, http://HOST:PORT. It is never used for IMDS. "
                  "Default: https_proxy and no_proxy of the environment.",
                  "AWS へのリクエストに使うプロキシ (http://HOST:PORT)。IMDS には"
                  "使いません。省略時は環境変数 https_proxy と no_proxy に従います。"}},
    {.name = "ca_file",
     .type = PARAM_STRING,
     .flags = PARAM_RELOADABLE,
     .max = 1024,
     .offset = offsetof(struct aws_params, client.ca_file),
     .shortdesc = {"File with trusted CA certificates", "信頼する CA 証明書のファイル"},
     .longdesc = {"PEM file with CA certificates to trust instead of those of the system. "
                  "Default: AWS_CA_BUNDLE, else the CA certificates of the system.",
                  "システムの CA 証明書の代わりに信頼する CA 証明書の PEM ファイル。"
                  "省略時は AWS_CA_BUNDLE、それも無ければシステムの CA 証明書。"}},
    {.name = "record_dir",
     .type = PARAM_STRING,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .max = 1024,
     .offset = offsetof(struct aws_params, client.record_dir),
     .shortdesc = {"Directory for recordings of AWS requests", "AWS へのリクエストの記録先"},
     .longdesc = {"Directory to which each request to AWS and its answer are written, without "
                  "credentials and with ids, names and addresses replaced. Default: nothing is "
                  "recorded.",
                  "AWS へのリクエストとその応答を記録するディレクトリ。認証情報は含めず、"
                  "ID、名前、アドレスは置き換えます。省略時は記録しません。"}},
    {.name = "api_timeout",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "5s",
     .min = 100,
     .max = 60000,
     .offset = offsetof(struct aws_params, client.api_timeout_ms),
     .shortdesc = {"Timeout of one request", "1 回のリクエストのタイムアウト"},
     .longdesc = {"Timeout of one attempt of an AWS request. Failed attempts are repeated "
                  "until the timeout of the action.",
                  "AWS へのリクエスト 1 回のタイムアウト。失敗した場合は、アクションの"
                  "タイムアウトまで再試行します。"}},
    {.name = "on_unknown",
     .type = PARAM_CHOICE,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "degraded",
     .allowed = "degraded|ok|fail",
     .offset = offsetof(struct aws_params, on_unknown),
     .shortdesc = {"Monitor result while AWS does not answer", "AWS が応答しない間の監視結果"},
     .longdesc = {"Result of a recurring monitor while AWS does not answer. degraded "
                  "(190): the resource keeps running, and crm_mon shows the reason. ok "
                  "(0): the resource keeps running. fail (1): the cluster recovers the "
                  "resource.",
                  "AWS が応答しない間の定期監視の結果。degraded (190): リソースは稼働し"
                  "続け、crm_mon に理由が表示されます。ok (0): リソースは稼働し続けます。"
                  "fail (1): クラスターがリソースを復旧します。"}},
    {.name = "unknown_limit",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "0",
     .max = DAY_MS,
     .offset = offsetof(struct aws_params, unknown_limit_ms),
     .shortdesc = {"Longest time without an answer from AWS", "AWS の無応答を許容する時間"},
     .longdesc = {"Fail the monitor (1) after AWS has not answered for this time. 0 "
                  "disables the limit.",
                  "AWS がこの時間応答しなければ、監視を失敗 (1) にします。0 は無制限です。"}},
    {},
};

const struct param aws_params_drift_rows[] = {
    {.name = "on_drift",
     .type = PARAM_CHOICE,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "auto",
     .allowed = "report|repair|auto",
     .offset = offsetof(struct aws_params, on_drift),
     .shortdesc = {"Reaction to a part that others have changed",
                   "一部が外部から変更された時の動作"},
     .longdesc =
         {"Reaction of a recurring monitor if a part of the resource, such as one "
          "route, points to another node although the service is active here. "
          "report: return degraded (190). repair: change it back. auto: change it back "
          "only if it points to a node of this cluster that is online and does not run "
          "the resource, the cluster has quorum, and no other resource claims it. If all "
          "parts "
          "point to another node, that node has taken over, and nothing is "
          "repaired. repair also adds a virtual address again that another program has "
          "removed, if all parts point here.",
          "サービスがこのノードで稼働しているのに、ルートなどリソースの一部が"
          "別ノードを指している場合の定期監視の動作。report: degraded (190) を"
          "返します。repair: 元に戻します。auto: 指している先がこのクラスターのオンラインの"
          "ノードで、そこでリソースが稼働しておらず、クォーラムがあり、他のリソースの対象でも"
          "ない場合に限り、元に戻します。"
          "すべてが別ノードを指す場合は、その"
          "ノードが引き継いだとみなし、修復しません。repair では、他のプログラムが削除した"
          "仮想 IP アドレスも、すべてがこのノードを指していれば付与し直します。"}},
    {},
};

/* Linux allows at most 127 characters in an alternative name of an interface: ALTIFNAMSIZ - 1. */
const struct param aws_params_interface_rows[] = {
    {.name = "interface",
     .type = PARAM_STRING,
     .flags = PARAM_ASCII,
     .max = 127,
     .shortdesc = {"Network interface", "ネットワークインターフェイス"},
     .longdesc = {"Network interface of this node. In AWS, the agent uses its ENI. "
                  "Default: the primary interface.",
                  "このノードのネットワークインターフェイス。AWS ではその ENI を使います。"
                  "省略時はプライマリインターフェイス。"}},
    {},
};

const struct param aws_params_metadata_rows[] = {METADATA_URL_ROW, {}};
