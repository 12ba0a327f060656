/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The kinds of values that options of `setup` have. Only the kind `text` allows characters that
 * mean something to a shell or in a file of settings, and the parts use it only for parameters.
 */
#include "base/address.h"
#include "base/parse.h"
#include "base/text.h"
#include "setup.h"

#include <regex.h>

#define NODE  "[A-Za-z0-9][A-Za-z0-9._-]*"
#define LABEL "[A-Za-z0-9_]([A-Za-z0-9_-]*[A-Za-z0-9])?"
#define PATH  "(/[A-Za-z0-9_+@][A-Za-z0-9._+@-]*)+"

static bool
is_address(const char *text)
{
    struct addr a;

    return addr_parse(text, &a) && addr_unreachable(&a) == NULL;
}

static bool
is_network(const char *text)
{
    struct addr a;

    return addr_parse_cidr(text, &a);
}

static bool
is_port(const char *text)
{
    uint64_t port = 0;

    return parse_number(text, &port) && port > 0 && port <= UINT16_MAX && text[0] != '0';
}

static const struct kind {
    const char *name;
    const char *pattern; /* an extended regular expression, or NULL */
    bool (*is_valid)(const char *text);
    const char *english;
    const char *japanese;
} kinds[] = {
    {"flag", "yes", NULL, "no value", "値なし"},
    {"name", "[A-Za-z][A-Za-z0-9_-]{0,23}", NULL,
     "up to 24 letters, digits, - and _, the first a letter",
     "英字で始まる 24 文字以内の英数字、-、_"},
    {"word", "[A-Za-z0-9_][A-Za-z0-9._@:/-]*", NULL, "letters, digits and ._@:/-",
     "英数字と ._@:/-"},
    {"node", NODE, NULL, "the name of a node", "ノード名"},
    {"number", "[1-9][0-9]{0,5}", NULL, "a whole number without a unit", "単位のない整数"},
    {"text", "[!-~]([ -~]*[!-~])?", NULL, "one line of ASCII; put anything else into a script",
     "ASCII 文字の 1 行 (それ以外はスクリプトに書いてください)"},
    {"url", "https?://[!-~]+", NULL, "an http or https URL", "http または https の URL"},
    {"path", PATH, NULL, "an absolute path of letters, digits and ._+@-, without / at its end",
     "英数字と ._+@- からなる絶対パス (末尾の / は不要)"},
    {"directory", ".+", NULL, "a directory", "ディレクトリ"},
    {"volume", "vol-[0-9a-f]+|/dev(/[A-Za-z0-9_][A-Za-z0-9._:-]*)+", NULL,
     "the id of an EBS volume, or a device in /dev", "EBS ボリュームの ID、または /dev のデバイス"},
    {"host", LABEL "(\\." LABEL ")+", NULL, "a host name with its domain, without a dot at its end",
     "ドメイン付きのホスト名 (末尾のドットは不要)"},
    {"region", "[a-z]+(-[a-z]+)+-[0-9]+", NULL, "a region such as ap-northeast-1",
     "ap-northeast-1 などのリージョン"},
    {"instance", "i-[0-9a-f]+", NULL, "the id of an instance", "インスタンス ID"},
    {"route-table", "rtb-[0-9a-f]+", NULL, "the id of a route table", "ルートテーブルの ID"},
    {"transit-gateway", "tgw-[0-9a-f]+", NULL, "the id of a Transit Gateway",
     "Transit Gateway の ID"},
    {"sap-instance", "[A-Z][A-Z0-9]{2}_[A-Z]+[0-9]{2}_" NODE, NULL,
     "SID_INSTANCE_HOST, such as HA1_ASCS00_sapascs", "HA1_ASCS00_sapascs の形式"},
    {"address", NULL, is_address, "an IPv4 or IPv6 address of a host, without a prefix length",
     "ホストの IPv4 または IPv6 アドレス (プレフィックス長は不要)"},
    {"network", NULL, is_network, "a network such as 10.0.0.0/16",
     "10.0.0.0/16 などのネットワーク"},
    {"port", NULL, is_port, "a port from 1 to 65535", "1 から 65535 のポート番号"},
};

static bool
matches(const char *pattern, const char *text)
{
    regex_t compiled;
    bool is_match = false;

    if (regcomp(&compiled, pool_format("^(%s)$", pattern), REG_EXTENDED | REG_NOSUB) == 0) {
        is_match = regexec(&compiled, text, 0, NULL, 0) == 0;
        regfree(&compiled);
    }
    return is_match;
}

static const struct kind *
find_kind(const char *name)
{
    size_t i = 0;

    while (i + 1 < ARRAY_LEN(kinds) && strcmp(kinds[i].name, name) != 0) {
        i++;
    }
    return &kinds[i];
}

static bool
is_of_kind(const struct kind *kind, const char *text)
{
    return kind->pattern != NULL ? matches(kind->pattern, text) : kind->is_valid(text);
}

const char *
setup_spelling(const struct xml_node *option)
{
    char *spelling = pool_keep(strdup(pool_format("--%s", cib_attribute(option, "name"))));

    for (char *c = spelling; (c = strchr(c, '_')) != NULL;) {
        *c = '-';
    }
    return spelling;
}

const char *
setup_choices(const struct parts *p, const char *name)
{
    const char *all = "";

    for (const struct xml_node **n = SELECT(p->root, "part[@option='%s']", name); *n != NULL; n++) {
        const char *argument = cib_attribute(*n, "argument");

        all = pool_format("%s%s%s%s%s", all, all[0] != '\0' ? ", " : "", cib_attribute(*n, "value"),
                          argument[0] != '\0' ? ":" : "", argument);
    }
    return all;
}

static const char *
refuse_value(const struct terminal *t, const struct xml_node *option, const char *value,
             const char *allowed)
{
    char shown[256];

    text_one_line(value, shown, sizeof(shown));
    return PROBLEM(t, "%s \"%s\" is not valid; allowed is %s",
                   "%s \"%s\" は無効な値です。指定できる値: %s", setup_spelling(option), shown,
                   allowed);
}

static const char *
refuse_repetition(const struct terminal *t, const struct xml_node *option, const char *item)
{
    return PROBLEM(t, "%s has \"%s\" twice", "%s に \"%s\" が 2 回あります", setup_spelling(option),
                   item);
}

/* A choice is the `value` of a part. If that has an `argument`, it is the variable NAME_argument.
 */
static const char *
give_choice(const struct terminal *t, struct parts *p, const struct xml_node *option,
            const char *value)
{
    const char *name = cib_attribute(option, "name");
    const char *colon = strchr(value, ':');
    const char *choice = pool_copy(value, strcspn(value, ":"));

    for (const struct xml_node **n = SELECT(p->root, "part[@option='%s']", name); *n != NULL; n++) {
        if (cib_is(*n, "value", choice) &&
            (xml_attribute(*n, "argument") == NULL
                 ? colon == NULL
                 : colon != NULL && is_of_kind(find_kind("word"), colon + 1))) {
            parts_give(p, name, choice);
            parts_give(p, pool_format("%s_argument", name), colon == NULL ? "" : colon + 1);
            return NULL;
        }
    }
    return refuse_value(t, option, value,
                        PROBLEM(t, "one of %s", "%s のいずれか", setup_choices(p, name)));
}

/* The items of a list become words. Those of an option with `keys` have the form KEY=VALUE. */
static const char *
give_list(const struct terminal *t, struct parts *p, const struct xml_node *option,
          const char *value, const struct kind *kind)
{
    const char *keys = xml_attribute(option, "keys");
    const char *allowed = terminal_say(t, kind->english, kind->japanese);
    const char **items = pool_split(value, ", ");
    const char *list = "";

    allowed = pool_format("%s: %s", cib_attribute(option, "argument"), allowed);
    for (size_t i = 0; items[i] != NULL; i++) {
        size_t len = keys == NULL ? strlen(items[i]) : strcspn(items[i], "=");
        const char *key = pool_copy(items[i], len);

        if (keys == NULL ? !is_of_kind(kind, key)
                         : items[i][len] != '=' || !is_of_kind(find_kind(keys), key) ||
                               !is_of_kind(kind, items[i] + len + 1)) {
            return refuse_value(t, option, items[i], allowed);
        }
        for (size_t k = 0; k < i; k++) {
            if (strncmp(items[k], key, len) == 0 && strcspn(items[k], "=") == len) {
                return refuse_repetition(t, option, key);
            }
        }
        /* Nodes may share a region or the name of a device, but no address, volume or instance. */
        if (keys != NULL && items[i][len + 1] != '/' && !cib_is(option, "kind", "region") &&
            strstr(pool_format("%s ", list), pool_format("%s ", items[i] + len)) != NULL) {
            return refuse_repetition(t, option, items[i] + len + 1);
        }
        list = pool_format("%s%s%s", list, i > 0 ? " " : "", items[i]);
    }
    if (items[0] == NULL) {
        return refuse_value(t, option, value, allowed);
    }
    parts_give(p, cib_attribute(option, "name"), list);
    return NULL;
}

/* Return the port of a URL. */
static const char *
port_of(const char *url)
{
    const char *host = strstr(url, "//") + 2;
    const char *authority = pool_copy(host, strcspn(host, "/?#"));
    const char *colon = strrchr(authority, ':');

    if (colon != NULL && is_port(colon + 1)) {
        return colon + 1;
    }
    return text_begins_with(url, "https") ? "443" : "80";
}

const char *
setup_give_value(const struct terminal *t, struct parts *p, const struct xml_node *option,
                 const char *value)
{
    const char *name = cib_attribute(option, "name");
    const struct kind *kind = find_kind(cib_attribute(option, "kind"));

    if (cib_is(option, "kind", "choice")) {
        return give_choice(t, p, option, value);
    }
    if (strstr(cib_attribute(option, "argument"), ",...") != NULL) {
        return give_list(t, p, option, value, kind);
    }
    if (!is_of_kind(kind, value)) {
        return refuse_value(t, option, value, terminal_say(t, kind->english, kind->japanese));
    }
    parts_give(p, name, value);
    if (cib_is(option, "kind", "url")) {
        parts_give(p, pool_format("%s_port", name), port_of(value));
    } else if (cib_is(option, "kind", "host")) {
        parts_give(p, pool_format("%s_domain", name), value + strcspn(value, ".") + 1);
    } else if (cib_is(option, "kind", "sap-instance")) {
        parts_give(p, pool_format("%s_sid", name), pool_copy(value, strcspn(value, "_")));
    }
    return NULL;
}
