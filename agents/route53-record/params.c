/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Define the parameters of the agent, and check that they fit together. */
#include "record.h"

#include "base/text.h"
#include "ocf/client.h"

constexpr uint64_t TTL_MAX_MS = 2147483647 * MS_PER_S;

const struct param record_rows[] = {
    {.name = "name",
     .type = PARAM_STRING,
     .flags = PARAM_REQUIRED | PARAM_ASCII,
     .unique_group = "record",
     .max = DNS_NAME_MAX - 1,
     .offset = offsetof(struct record, name),
     .shortdesc = {"Host name", "ホスト名"},
     .longdesc = {"Host name of the record. A dot at the end is optional.",
                  "レコードのホスト名。末尾のドットは省略できます。"}},
    {.name = "hosted_zone_id",
     .type = PARAM_STRING,
     .flags = PARAM_ASCII,
     .unique_group = "record",
     .max = 128,
     .offset = offsetof(struct record, hosted_zone_id),
     .shortdesc = {"Id of the hosted zone", "ホストゾーンの ID"},
     .longdesc = {"Id of the hosted zone that contains the record. Either this or zone is "
                  "required.",
                  "レコードを含むホストゾーンの ID。これか zone のどちらか一方が必須です。"}},
    {.name = "zone",
     .type = PARAM_STRING,
     .flags = PARAM_ASCII,
     .unique_group = "record",
     .max = DNS_NAME_MAX - 1,
     .offset = offsetof(struct record, zone),
     .shortdesc = {"Name of the hosted zone", "ホストゾーンの名前"},
     .longdesc = {"Name of the hosted zone that contains the record. If several zones have "
                  "this name, zone_visibility selects one. Either this or hosted_zone_id "
                  "is required.",
                  "レコードを含むホストゾーンの名前。同名のゾーンが複数ある場合は "
                  "zone_visibility で選択します。これか hosted_zone_id のどちらか一方が"
                  "必須です。"}},
    {.name = "zone_visibility",
     .type = PARAM_CHOICE,
     .unique_group = "record",
     .default_text = "private",
     .allowed = "private|public|both",
     .offset = offsetof(struct record, visibility),
     .shortdesc = {"Visibility of the hosted zone", "ホストゾーンの種別"},
     .longdesc = {"Selects the zone if zone is set. private: the private zone; if there "
                  "are several, the one associated with the VPC of the node. public: the "
                  "public zone. both: both zones, which get the same value. Private "
                  "addresses belong in a private zone, because the Internet cannot reach "
                  "them.",
                  "zone を指定した場合に対象とするゾーン。private: プライベートゾーン "
                  "(複数ある場合は、ノードの VPC に関連付けられたもの)。public: "
                  "パブリックゾーン。both: 両方 (同じ値を設定します)。"
                  "プライベートアドレスはインターネットから到達できないため、"
                  "プライベートゾーンに登録します。"}},
    {.name = "value",
     .type = PARAM_ADDRESSES,
     .flags = PARAM_RELOADABLE,
     .default_text = "private",
     .allowed = "private|public",
     .offset = offsetof(struct record, value),
     .shortdesc = {"Value of the record", "レコードの値"},
     .longdesc = {"private or public: the first private or public IPv4 address of the "
                  "interface, and its first IPv6 address if it has one. Or a list of "
                  "addresses. IPv4 addresses are written to the A record, IPv6 addresses "
                  "to the AAAA record. A record type without an address is not changed. "
                  "See also create_aaaa.",
                  "private または public: インターフェイスの最初のプライベートまたは"
                  "パブリック IPv4 アドレスと、あれば最初の IPv6 アドレス。またはアドレスの"
                  "一覧。IPv4 アドレスは A レコードに、IPv6 アドレスは AAAA レコードに"
                  "設定します。該当アドレスが無いタイプのレコードは変更しません。"
                  "create_aaaa も参照してください。"}},
    {.name = "create_aaaa",
     .type = PARAM_BOOLEAN,
     .flags = PARAM_RELOADABLE,
     .default_text = "false",
     .offset = offsetof(struct record, create_aaaa),
     .shortdesc = {"Create a missing AAAA record", "AAAA レコードがなければ作成する"},
     .longdesc = {"With value=private or public, create a missing AAAA record for the IPv6 "
                  "address of the interface. Otherwise only an existing one is updated, unless "
                  "neither the interface nor the name has an IPv4 address.",
                  "value が private または public の場合に、AAAA レコードがなければ"
                  "インターフェイスの IPv6 アドレスで作成します。false の場合は既存のレコードの"
                  "更新だけを行います (インターフェイスにも名前にも IPv4 アドレスがない場合を"
                  "除く)。"}},
    {.name = "ttl",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "10s",
     .max = TTL_MAX_MS,
     .offset = offsetof(struct record, ttl_ms),
     .shortdesc = {"TTL of the record", "レコードの TTL"},
     .longdesc = {"Time for which resolvers cache the record, in whole seconds. After a "
                  "failover, clients may use the old address for this long. With "
                  "set_identifier the TTL of the record is kept.",
                  "リゾルバーがレコードをキャッシュする時間 (秒単位の整数)。"
                  "フェイルオーバー後、クライアントは最大でこの時間、古いアドレスを使い"
                  "続けます。set_identifier を指定した場合は、レコードの TTL を維持します。"}},
    {.name = "set_identifier",
     .type = PARAM_STRING,
     .unique_group = "record",
     .max = 128,
     .offset = offsetof(struct record, set_identifier),
     .shortdesc = {"Set identifier of the record", "レコードの SetIdentifier"},
     .longdesc = {"SetIdentifier of a record with a routing policy, for example weighted "
                  "or failover. The record must exist. The agent changes only its value.",
                  "加重やフェイルオーバーなどのルーティングポリシーを持つレコードの "
                  "SetIdentifier。レコードは事前に作成しておきます。エージェントが"
                  "変更するのは値だけです。"}},
    {.name = "wait_insync",
     .type = PARAM_BOOLEAN,
     .flags = PARAM_RELOADABLE,
     .default_text = "true",
     .offset = offsetof(struct record, wait_insync),
     .shortdesc = {"Wait until all name servers have the change", "全ネームサーバーへの反映を待つ"},
     .longdesc = {"A start waits until all name servers of Route 53 have the change "
                  "(INSYNC). If its timeout ends first, it succeeds with a warning.",
                  "start は、Route 53 の全ネームサーバーに変更が反映される (INSYNC) まで"
                  "待ちます。タイムアウトまでに反映されなければ、警告を出して成功します。"}},
    {.name = "insync_interval",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "2s",
     .min = 500,
     .max = 60000,
     .offset = offsetof(struct record, insync_interval_ms),
     .shortdesc = {"Time before the first INSYNC check", "反映確認の初回間隔"},
     .longdesc = {"Time before a start first checks for INSYNC. The interval doubles after "
                  "each check, up to 10s.",
                  "反映 (INSYNC) を最初に確認するまでの時間。確認のたびに 2 倍になり、最大 "
                  "10 秒です。"}},
    {.name = "resolver",
     .type = PARAM_ADDRESS,
     .flags = PARAM_RELOADABLE | PARAM_ANY_ADDRESS,
     .default_text = "169.254.169.253",
     .offset = offsetof(struct record, resolver),
     .shortdesc = {"DNS server that the monitor asks", "監視で問い合わせる DNS サーバー"},
     .longdesc = {"DNS server that each monitor asks for the name. The default is the resolver "
                  "of the VPC, which also has the address fd00:ec2::253. To check a public zone "
                  "with OCF_CHECK_LEVEL=20 when a private zone has the same name, set a server "
                  "outside the VPC.",
                  "監視のたびに名前を問い合わせる DNS サーバー。既定値は VPC のリゾルバーです "
                  "(IPv6 アドレスは fd00:ec2::253)。同名のプライベートゾーンがある"
                  "パブリックゾーンを OCF_CHECK_LEVEL=20 で確認する場合は、VPC の外の"
                  "サーバーを指定します。"}},
    {.name = "delete_on_stop",
     .type = PARAM_BOOLEAN,
     .flags = PARAM_RELOADABLE,
     .default_text = "false",
     .offset = offsetof(struct record, delete_on_stop),
     .shortdesc = {"Delete the record on stop", "停止時にレコードを削除する"},
     .longdesc = {"true: a stop deletes the record if it has the value of this node. Until the "
                  "next start, clients learn that the name does not exist, and resolvers may "
                  "keep this answer for 15 minutes, whatever the ttl is. The stop succeeds even "
                  "if AWS does not answer. false: the record stays until the next node changes "
                  "it.",
                  "true: レコードがこのノードの値を持つ場合、stop で削除します。次の start まで"
                  "クライアントには「名前が存在しない」と応答が返り、リゾルバーは ttl に関係なく、"
                  "この応答を最大 15 分キャッシュします。AWS が応答しなくても stop は成功します。"
                  "false: レコードを残し、次に起動するノードが書き換えます。"}},
    {},
};

/* Get the id of a hosted zone from the id itself, or from "arn:aws:route53:::hostedzone/ID". */
static bool
parse_zone_id(const char *text, char ret[ROUTE53_ID_MAX])
{
    static const char before_id[] = ":route53:::hostedzone/";
    const char *found = text_begins_with(text, "arn:") ? strstr(text, before_id) : nullptr;

    return route53_id(found == nullptr ? text : found + strlen(before_id), ret);
}

/* Whether a text looks like the id or the ARN of a hosted zone, and not like a domain. */
static bool
looks_like_zone_id(const char *text)
{
    char id[ROUTE53_ID_MAX];

    return parse_zone_id(text, id) && id[0] == 'Z' &&
           id[strspn(id, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789")] == '\0';
}

int
record_parse_names(struct record *r, struct err *e)
{
    if (r->name == nullptr) {
        return err_set(e, ERR_PARAM, "name is not set, but required");
    }
    if (!dns_name_canonical(r->name, r->host)) {
        (void)err_set(e, ERR_PARAM, "name=\"%.60s\": allowed is a host name like db.corp.example",
                      r->name);
        return err_advise(e, "write non-ASCII characters in Punycode");
    }
    if ((r->hosted_zone_id == nullptr) == (r->zone == nullptr)) {
        return err_set(e, ERR_PARAM, "set hosted_zone_id or zone, %s",
                       r->zone == nullptr ? "one of them is required" : "not both");
    }
    if (r->hosted_zone_id != nullptr && !parse_zone_id(r->hosted_zone_id, r->zones[0].id)) {
        return err_set(e, ERR_PARAM,
                       "hosted_zone_id=\"%.60s\": allowed is an id like Z0123456789ABCDEFGHIJ",
                       r->hosted_zone_id);
    }
    if (r->zone != nullptr && !dns_name_canonical(r->zone, r->zone_name)) {
        return err_set(e, ERR_PARAM,
                       "zone=\"%.60s\": allowed is the name of a hosted zone like corp.example",
                       r->zone);
    }
    if (r->zone != nullptr && !dns_name_is_within(r->host, r->zone_name)) {
        if (looks_like_zone_id(r->zone)) {
            (void)err_set(e, ERR_PARAM, "zone=\"%.60s\": allowed is a name like corp.example",
                          r->zone);
            return err_advise(e, "put an id in hosted_zone_id");
        }
        return err_set(e, ERR_PARAM, "name=\"%.60s\": allowed is a name in zone=\"%.60s\"", r->name,
                       r->zone);
    }
    r->n_zones = r->zone != nullptr && r->visibility == ZONE_BOTH ? 2 : 1;
    return 0;
}

int
record_check(struct ocf_ctx *ctx, struct err *e)
{
    struct record *r = ctx->params;

    TRY(record_parse_names(r, e));
    if (r->ttl_ms % MS_PER_S != 0) {
        return err_set(e, ERR_PARAM, "ttl=\"%llums\": allowed is a number of whole seconds",
                       (unsigned long long)r->ttl_ms);
    }
    if (r->delete_on_stop && r->set_identifier != nullptr) {
        return err_set(e, ERR_PARAM,
                       "delete_on_stop=\"true\": not allowed with set_identifier: the record would "
                       "lose its routing policy");
    }
    return ocf_check_interface(ctx, r->interface, e);
}

bool
record_is_misconfigured(const struct err *e)
{
    return e->code == -ERR_NOT_FOUND || e->code == -ERR_PARAM || e->code == -ERR_PARAM_LOCAL;
}
