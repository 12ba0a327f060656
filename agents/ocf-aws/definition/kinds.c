/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Only the kinds TEXT and URL allow characters that mean something to a shell or in a file of
 * settings. Their values become parameters of resources and variables of scripts, and nothing else.
 */
#include "definition/kinds.h"

#include "aws/sns.h"
#include "base/address.h"
#include "base/parse.h"
#include "base/text.h"

#include <ctype.h>
#include <regex.h>
#include <strings.h>

#define NODE  "[A-Za-z0-9][A-Za-z0-9._-]*"
#define LABEL "[A-Za-z0-9_]([A-Za-z0-9_-]*[A-Za-z0-9])?"
#define PATH  "(/[A-Za-z0-9_+@][A-Za-z0-9._+@-]*)+"

static bool
is_address(const char *text)
{
    struct addr a;

    return addr_parse(text, &a) && addr_unreachable(&a) == nullptr;
}

static bool
is_network(const char *text)
{
    struct addr a;

    return addr_parse_cidr(text, &a);
}

static bool
parse_port(const char *text, uint64_t *ret)
{
    return parse_number(text, ret) && *ret > 0 && *ret <= UINT16_MAX && text[0] != '0';
}

static bool
is_port(const char *text)
{
    uint64_t port = 0;

    return parse_port(text, &port);
}

/* Parse N or N-M. */
static bool
parse_range(const char *text, uint64_t *ret_first, uint64_t *ret_last)
{
    const char *dash = strchr(text, '-');

    return parse_port(pool_copy(text, strcspn(text, "-")), ret_first) &&
           parse_port(dash != nullptr ? dash + 1 : text, ret_last) && *ret_first <= *ret_last;
}

static bool
is_ports(const char *text)
{
    const char *slash = strchr(text, '/');
    uint64_t first = 0;
    uint64_t last = 0;

    return parse_range(slash != nullptr ? slash + 1 : text, &first, &last);
}

const char *
kind_port_of_url(const char *url)
{
    const char *start = strstr(url, "//") + 2;
    const char *authority = pool_copy(start, strcspn(start, "/?#"));
    const char *colon = strrchr(authority, ':');

    /* A password and an IPv6 address have colons, too. */
    if (colon != nullptr && colon[1] != '\0' && strpbrk(colon, "@]") == nullptr) {
        return colon + 1;
    }
    return text_begins_with(url, "https") ? "443" : "80";
}

static bool
has_valid_port(const char *url)
{
    return is_port(kind_port_of_url(url));
}

static bool
is_topic(const char *text)
{
    char region[ENDPOINT_REGION_MAX];

    return sns_topic_region(text, region);
}

static bool
is_time(const char *text)
{
    uint64_t ms = 0;

    return parse_duration(text, &ms) && ms <= DAY_MS;
}

/* --- one spelling for each value, because texts are compared --- */

static const char *
in_lower_case(const char *text)
{
    char *copy = pool_keep(strdup(text));

    for (char *c = copy; *c != '\0'; c++) {
        *c = (char)tolower((unsigned char)*c);
    }
    return copy;
}

static const char *
without_final(const char *text, char c)
{
    const size_t len = strlen(text);

    return len > 0 && text[len - 1] == c ? pool_copy(text, len - 1) : text;
}

static const char *
without_final_slash(const char *text)
{
    return without_final(text, '/');
}

static const char *
without_final_dot(const char *text)
{
    return without_final(text, '.');
}

static const char *
tidy_address(const char *text)
{
    struct addr a;

    return addr_parse(text, &a) ? pool_format("%s", ADDR_TEXT(&a)) : text;
}

static const char *
tidy_network(const char *text)
{
    struct addr a;

    return addr_parse_cidr(text, &a) ? pool_format("%s", CIDR_TEXT(&a)) : text;
}

static const char *
tidy_ports(const char *text)
{
    text = in_lower_case(text);
    return text_begins_with(text, "tcp/") ? text + strlen("tcp/") : text;
}

static const char *
tidy_boolean(const char *text)
{
    bool value = false;

    return !parse_boolean(text, &value) ? text : value ? "true" : "false";
}

/* A number alone counts seconds, as in Pacemaker. */
static const char *
tidy_time(const char *text)
{
    const int n_digits = (int)strspn(text, "0123456789");
    const char *unit = in_lower_case(text + n_digits + strspn(text + n_digits, " "));

    if (!is_set(unit) || pool_has_word("sec seconds", unit)) {
        unit = "s";
    } else if (pool_has_word("m minutes", unit)) {
        unit = "min";
    }
    return pool_format("%.*s%s", n_digits, text, unit);
}

/* --- the kinds --- */

static const struct choice services[] = {
    {"systemd:UNIT", {"A unit of systemd that all nodes have", "全ノードにある systemd ユニット"}},
    {"scripts", {"Your own commands, which all nodes have", "全ノードにある独自のコマンド"}},
    {"nginx", {"The web server nginx", "Web サーバー nginx"}},
    {"postgresql", {"PostgreSQL", "PostgreSQL"}},
    {"mariadb", {"MariaDB", "MariaDB"}},
    {"nfs", {"An NFS server", "NFS サーバー"}},
    {"samba", {"A share of Samba, without a domain", "Samba の共有 (ドメインなし)"}},
    {"sap-hana",
     {"SAP HANA, which replicates already", "システムレプリケーション構成済みの SAP HANA"}},
    {"sap-ascs-ers",
     {"SAP ASCS and ERS: ENSA2 with simple mount", "SAP ASCS と ERS (ENSA2、シンプルマウント)"}},
    {"nat",
     {"A NAT gateway for the subnets of route-tables",
      "route-tables のサブネット用の NAT ゲートウェイ"}},
    {"vpn", {"Only the gateways of vpn-connection", "vpn-connection のゲートウェイのみ"}},
    {},
};

static const struct choice data[] = {
    {"none",
     {"The service has none, or sees to it itself (default)",
      "データがないか、サービス自身が複製する (既定値)"}},
    {"disk",
     {"A disk that DRBD replicates between two nodes (default for databases and files)",
      "DRBD で 2 ノード間に複製するディスク (データベースとファイルの既定値)"}},
    {"replication",
     {"PostgreSQL's own replication (default for three nodes)",
      "PostgreSQL 自身のレプリケーション (3 ノードの既定値)"}},
    {},
};

static const struct choice fencing[] = {
    {"ec2", {"EC2 stops its instance (default)", "EC2 でインスタンスを停止する (既定値)"}},
    {"ec2+watchdog",
     {"EC2 first, and its watchdog if EC2 fails", "EC2 で停止し、失敗したらウォッチドッグを使う"}},
    {"watchdog",
     {"Its watchdog resets it. Needs a third vote, but no API",
      "ウォッチドッグでリセットする。3 票目が必要だが、API は不要"}},
    {"fence_aws",
     {"The distribution's agent stops its instance",
      "ディストリビューションのエージェントで停止する"}},
    {},
};

const struct kind kinds[] = {
    [KIND_NAME] = {"[A-Za-z][A-Za-z0-9_-]{0,23}", nullptr,
                   .allowed = {"up to 24 letters, digits, - and _, the first a letter",
                               "英字で始まる 24 文字以内の英数字、-、_"}},
    [KIND_WORD] = {"[A-Za-z0-9_][A-Za-z0-9._@:/-]*", nullptr,
                   .allowed = {"letters, digits and ._@:/-", "英数字と ._@:/-"}},
    [KIND_NODE] = {NODE, nullptr, .allowed = {"the name of a node", "ノード名"}},
    [KIND_NUMBER] = {"[1-9][0-9]{0,5}", nullptr,
                     .allowed = {"a whole number without a unit", "単位のない整数"}},
    [KIND_CLUSTER] = {"[A-Za-z0-9._-]+", nullptr,
                      .allowed = {"letters, digits and ._-", "英数字と ._-"}},
    [KIND_TEXT] = {"[!-~]([ -~]*[!-~])?", nullptr,
                   .allowed = {"one line of ASCII; put anything else into a script",
                               "ASCII 文字の 1 行 (それ以外はスクリプトに書いてください)"}},
    [KIND_URL] =
        {"https?://[][A-Za-z0-9_%][!-~]*", has_valid_port,
         .allowed = {"an http or https URL with a host, and a port from 1 to 65535",
                     "http または https の URL (ホストは必須、ポート番号は 1 から 65535)"}},
    [KIND_PATH] = {PATH,
                   nullptr,
                   {"an absolute path of letters, digits and ._+@-",
                    "英数字と ._+@- からなる絶対パス"},
                   .tidy = without_final_slash},
    [KIND_VOLUME] = {"vol-[0-9a-f]+|/dev(/[A-Za-z0-9_][A-Za-z0-9._:-]*)+", nullptr,
                     .allowed = {"the id of an EBS volume, or a device in /dev",
                                 "EBS ボリュームの ID、または /dev のデバイス"}},
    [KIND_HOST] = {LABEL "(\\." LABEL ")+",
                   nullptr,
                   {"a host name with its domain", "ドメイン付きのホスト名"},
                   .tidy = without_final_dot},
    [KIND_REGION] = {"[a-z]+(-[a-z]+)+-[0-9]+",
                     nullptr,
                     {"a region such as ap-northeast-1", "ap-northeast-1 などのリージョン"},
                     .tidy = in_lower_case},
    [KIND_INSTANCE] = {"i-[0-9a-f]+", nullptr,
                       .allowed = {"the id of an instance", "インスタンス ID"}},
    [KIND_ROUTE_TABLE] = {"rtb-[0-9a-f]+", nullptr,
                          .allowed = {"the id of a route table", "ルートテーブルの ID"}},
    [KIND_TRANSIT_GATEWAY] = {"tgw-[0-9a-f]+", nullptr,
                              .allowed = {"the id of a Transit Gateway", "Transit Gateway の ID"}},
    [KIND_SECURITY_GROUP] = {"sg-[0-9a-f]+", nullptr,
                             .allowed = {"the id of a security group",
                                         "セキュリティグループの ID"}},
    [KIND_IAM_NAME] = {"[A-Za-z0-9_][A-Za-z0-9_+=,.@-]{0,63}", nullptr,
                       .allowed = {"up to 64 letters, digits and _+=,.@-",
                                   "64 文字以内の英数字と _+=,.@-"}},
    [KIND_POLICY] = {"arn:[a-z-]+:iam::([0-9]{12}|aws):policy/[A-Za-z0-9_+=,.@/-]+", nullptr,
                     .allowed = {"the ARN of an IAM policy", "IAM ポリシーの ARN"}},
    [KIND_TOPIC] = {nullptr, is_topic,
                    .allowed = {"the ARN of an SNS topic, arn:aws:sns:REGION:ACCOUNT:NAME",
                                "SNS トピックの ARN (arn:aws:sns:REGION:ACCOUNT:NAME)"}},
    [KIND_LANGUAGE] = {"en|ja", nullptr, {"en or ja", "en または ja"}, .tidy = in_lower_case},
    [KIND_SID] = {"[A-Z][A-Z0-9]{2}", nullptr,
                  .allowed = {"three capital letters or digits, the first a letter, such as HA1",
                              "英大文字で始まる 3 文字の英大文字と数字 (HA1 など)"}},
    [KIND_INSTANCE_NUMBER] = {"[0-9]{2}", nullptr,
                              .allowed = {"two digits, such as 00", "2 桁の数字 (00 など)"}},
    [KIND_SAP_INSTANCE] = {"[A-Z][A-Z0-9]{2}_[A-Z]+[0-9]{2}_" NODE, nullptr,
                           .allowed = {"SID_INSTANCE_HOST, such as HA1_ASCS00_sapascs",
                                       "HA1_ASCS00_sapascs の形式"}},
    [KIND_ADDRESS] = {nullptr,
                      is_address,
                      {"an IPv4 or IPv6 address of a host, without a prefix length",
                       "ホストの IPv4 または IPv6 アドレス (プレフィックス長は不要)"},
                      .tidy = tidy_address},
    [KIND_NETWORK] = {nullptr,
                      is_network,
                      {"a network such as 10.0.0.0/16", "10.0.0.0/16 などのネットワーク"},
                      .tidy = tidy_network},
    [KIND_PORT] = {nullptr, is_port,
                   .allowed = {"a port from 1 to 65535", "1 から 65535 のポート番号"}},
    [KIND_PORTS] = {"(tcp/|udp/)?[0-9-]+",
                    is_ports,
                    {"a port from 1 to 65535 or a range, such as 443, 7000-7010 or udp/514",
                     "1 から 65535 のポート番号またはその範囲 (443、7000-7010、udp/514 など)"},
                    .tidy = tidy_ports},
    [KIND_FLAG] = {"true|false",
                   nullptr,
                   {"true or false", "true または false"},
                   .tidy = tidy_boolean},
    [KIND_BOOLEAN] = {"true|false",
                      nullptr,
                      {"true or false", "true または false"},
                      .tidy = tidy_boolean},
    [KIND_PREFIX] = {"none|[A-Za-z][A-Za-z0-9_-]{0,23}-", nullptr,
                     .allowed = {"none, or a name that ends with -",
                                 "none、または - で終わる名前"}},
    [KIND_MINOR] = {"[0-7]", nullptr, .allowed = {"a number from 0 to 7", "0 から 7 の整数"}},
    [KIND_TIME] = {"[1-9][0-9]*(s|min|h)",
                   is_time,
                   {"a time from 1s to 24h, such as 90s or 5min",
                    "1s から 24h までの時間 (90s、5min など)"},
                   .tidy = tidy_time},
    [KIND_SERVICE] = {.choices = services},
    [KIND_DATA] = {.choices = data},
    [KIND_FENCING] = {.choices = fencing},
};

static bool
matches(const char *pattern, const char *text)
{
    regex_t compiled;
    bool is_match = false;

    if (regcomp(&compiled, pool_format("^(%s)$", pattern), REG_EXTENDED | REG_NOSUB) == 0) {
        is_match = regexec(&compiled, text, 0, nullptr, 0) == 0;
        regfree(&compiled);
    }
    return is_match;
}

static const char *
read_choice(const struct choice *choices, const char *text)
{
    const size_t len = strcspn(text, ":");
    const char *word = text[len] == ':' ? kind_read(KIND_WORD, text + len + 1) : nullptr;

    for (const struct choice *c = choices; c->name != nullptr; c++) {
        if (strcspn(c->name, ":") != len || strncasecmp(c->name, text, len) != 0) {
            continue;
        }
        if (c->name[len] == '\0') {
            return text[len] == '\0' ? c->name : nullptr;
        }
        return word == nullptr ? nullptr : pool_format("%.*s:%s", (int)len, c->name, word);
    }
    return nullptr;
}

const char *
kind_read(enum kind_id id, const char *text)
{
    const struct kind *kind = &kinds[id];

    if (kind->choices != nullptr) {
        return read_choice(kind->choices, text);
    }
    text = kind->tidy != nullptr ? kind->tidy(text) : text;
    return (kind->pattern == nullptr || matches(kind->pattern, text)) &&
                   (kind->is_valid == nullptr || kind->is_valid(text))
               ? text
               : nullptr;
}

const char *
kind_allowed(enum kind_id id, enum language language)
{
    struct list names = {};

    if (kinds[id].choices == nullptr) {
        return text_in(kinds[id].allowed, language);
    }
    for (const struct choice *c = kinds[id].choices; c->name != nullptr; c++) {
        list_add(&names, c->name);
    }
    return language == LANGUAGE_JA ? pool_format("%s のいずれか", list_join(names, ", "))
                                   : pool_format("one of %s", list_join(names, ", "));
}

bool
kind_contains(const char *whole, const char *item)
{
    const char *host = pool_format(".%s", item);
    const char *domain = pool_format(".%s", whole);
    struct addr a;
    struct addr network;
    uint64_t port = 0;
    uint64_t first = 0;
    uint64_t last = 0;

    if (addr_parse(item, &a) || addr_parse_cidr(item, &a)) {
        return addr_parse_cidr(whole, &network) && addr_contains(&network, &a);
    }
    if (parse_port(item, &port)) {
        return parse_range(whole, &first, &last) && first <= port && port <= last;
    }
    return strchr(item, '.') != nullptr && strlen(host) >= strlen(domain) &&
           strcasecmp(host + strlen(host) - strlen(domain), domain) == 0;
}

bool
kind_is_inside(const char *item, struct list wholes)
{
    EACH (whole, wholes) {
        if (kind_contains(*whole, item)) {
            return true;
        }
    }
    return false;
}
