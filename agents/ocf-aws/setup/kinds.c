/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The kinds of values that options of `setup` have. Only the kind `text` allows characters that
 * mean something to a shell or in a file of settings, and the parts use it only for parameters.
 */
#include "setup/kinds.h"

#include "aws/sns.h"
#include "base/address.h"
#include "base/parse.h"
#include "base/pool.h"
#include "base/text.h"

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

static const struct kind kinds[] = {
    {"flag", "yes", nullptr, "no value", "値なし"},
    {"name", "[A-Za-z][A-Za-z0-9_-]{0,23}", nullptr,
     "up to 24 letters, digits, - and _, the first a letter",
     "英字で始まる 24 文字以内の英数字、-、_"},
    {"word", "[A-Za-z0-9_][A-Za-z0-9._@:/-]*", nullptr, "letters, digits and ._@:/-",
     "英数字と ._@:/-"},
    {"node", NODE, nullptr, "the name of a node", "ノード名"},
    {"number", "[1-9][0-9]{0,5}", nullptr, "a whole number without a unit", "単位のない整数"},
    {"count", "0|[1-9][0-9]{0,5}", nullptr, "a whole number from 0", "0 以上の整数"},
    {"cluster", "[A-Za-z0-9._-]+", nullptr, "letters, digits and ._-", "英数字と ._-"},
    {"text", "[!-~]([ -~]*[!-~])?", nullptr, "one line of ASCII; put anything else into a script",
     "ASCII 文字の 1 行 (それ以外はスクリプトに書いてください)"},
    {"url", "https?://[][A-Za-z0-9_%][!-~]*", has_valid_port,
     "an http or https URL with a host, and a port from 1 to 65535",
     "http または https の URL (ホストは必須、ポート番号は 1 から 65535)"},
    {"path", PATH, nullptr, "an absolute path of letters, digits and ._+@-, without / at its end",
     "英数字と ._+@- からなる絶対パス (末尾の / は不要)"},
    {"directory", ".+", nullptr, "a directory", "ディレクトリ"},
    {"volume", "vol-[0-9a-f]+|/dev(/[A-Za-z0-9_][A-Za-z0-9._:-]*)+", nullptr,
     "the id of an EBS volume, or a device in /dev", "EBS ボリュームの ID、または /dev のデバイス"},
    {"host", LABEL "(\\." LABEL ")+", nullptr,
     "a host name with its domain, without a dot at its end",
     "ドメイン付きのホスト名 (末尾のドットは不要)"},
    {"region", "[a-z]+(-[a-z]+)+-[0-9]+", nullptr, "a region such as ap-northeast-1",
     "ap-northeast-1 などのリージョン"},
    {"instance", "i-[0-9a-f]+", nullptr, "the id of an instance", "インスタンス ID"},
    {"route-table", "rtb-[0-9a-f]+", nullptr, "the id of a route table", "ルートテーブルの ID"},
    {"transit-gateway", "tgw-[0-9a-f]+", nullptr, "the id of a Transit Gateway",
     "Transit Gateway の ID"},
    {"transit-gateway-route-table", "tgw-rtb-[0-9a-f]+", nullptr,
     "the id of a route table of a Transit Gateway", "Transit Gateway ルートテーブルの ID"},
    {"vpc", "vpc-[0-9a-f]+", nullptr, "the id of a VPC", "VPC の ID"},
    {"security-group", "sg-[0-9a-f]+", nullptr, "the id of a security group",
     "セキュリティグループの ID"},
    {"iam-name", "[A-Za-z0-9_][A-Za-z0-9_+=,.@-]{0,63}", nullptr,
     "up to 64 letters, digits and _+=,.@-", "64 文字以内の英数字と _+=,.@-"},
    {"policy-arn", "arn:[a-z-]+:iam::([0-9]{12}|aws):policy/[A-Za-z0-9_+=,.@/-]+", nullptr,
     "the ARN of an IAM policy", "IAM ポリシーの ARN"},
    {"topic-arn", nullptr, is_topic, "the ARN of an SNS topic, arn:aws:sns:REGION:ACCOUNT:NAME",
     "SNS トピックの ARN (arn:aws:sns:REGION:ACCOUNT:NAME)"},
    {"language", "en|ja", nullptr, "en or ja", "en または ja"},
    {"sid", "[A-Z][A-Z0-9]{2}", nullptr,
     "three capital letters or digits, the first a letter, such as HA1",
     "英大文字で始まる 3 文字の英大文字と数字 (HA1 など)"},
    {"instance-number", "[0-9]{2}", nullptr, "two digits, such as 00", "2 桁の数字 (00 など)"},
    {"sap-instance", "[A-Z][A-Z0-9]{2}_[A-Z]+[0-9]{2}_" NODE, nullptr,
     "SID_INSTANCE_HOST, such as HA1_ASCS00_sapascs", "HA1_ASCS00_sapascs の形式"},
    {"address", nullptr, is_address, "an IPv4 or IPv6 address of a host, without a prefix length",
     "ホストの IPv4 または IPv6 アドレス (プレフィックス長は不要)"},
    {"network", nullptr, is_network, "a network such as 10.0.0.0/16",
     "10.0.0.0/16 などのネットワーク"},
    {"port", nullptr, is_port, "a port from 1 to 65535", "1 から 65535 のポート番号"},
    {"ports", "(tcp/|udp/)?[0-9-]+", is_ports,
     "a port from 1 to 65535 or a range, such as 443, 7000-7010 or udp/514",
     "1 から 65535 のポート番号またはその範囲 (443、7000-7010、udp/514 など)"},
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

const struct kind *
kind_named(const char *name)
{
    for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
        if (strcmp(kinds[i].name, name) == 0) {
            return &kinds[i];
        }
    }
    return nullptr;
}

bool
kind_allows(const struct kind *kind, const char *text)
{
    return (kind->pattern == nullptr || matches(kind->pattern, text)) &&
           (kind->is_valid == nullptr || kind->is_valid(text));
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
