/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Replace all values in requests and answers, except those that the lists below allow. An element
 * that AWS adds later is therefore replaced, too. recording.c writes the result to a file.
 */
#include "aws/anonymize.h"

#include "aws/resource_id.h"
#include "base/address.h"
#include "base/parse.h"
#include "base/text.h"
#include "base/xml.h"

#include <ctype.h>
#include <stdio.h>

#define DIGITS  "0123456789"
#define KEYWORD DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ._-"
constexpr int KEYWORD_MAX = 64;
#define PUNCTUATION " \t\r\n'\"[](),;="
constexpr int ACCOUNT_SIZE = 12;

/* Elements and form fields, as NAME or PARENT/NAME, whose values are keywords or settings. */
static const char kept_fields[] =
    "Action Version Attribute Filter/Name MaxResults DurationSeconds maxitems MaxItems Code code "
    "State state Status status Type type NextRecordType TTL Port Protocol HealthCheckProtocol "
    "HealthCheckIntervalSeconds UnhealthyThresholdCount TargetHealth/Reason instanceState/name "
    "currentState/name previousState/name instanceType instanceLifecycle rootDeviceType "
    "deviceIndex interfaceType resourceType domain origin region VPCRegion availabilityZone "
    "ProcessName";

/* Values that are the same in all accounts. */
static const char kept_values[] =
    "true false local available modifying 0.0.0.0/0 ::/0 127.0.0.1 ::1 2013-04-01 hostedzone "
    "hostedzonesbyname rrset change text/xml text/xml;charset=UTF-8 application/xml text/html";

/* The vocabulary of error messages. The agents tell some errors apart by their message alone. */
static const char kept_words[] =
    "a aaaa able access action address addresses again allowed allows already an and are assigned "
    "associated at attached attachment authorization authorized be because been belong boundary "
    "but by can cannot control create credentials current defined delete deny destination do does "
    "dryrun encoded endpoint error exceeded exist exists expired explicit failure flag for found "
    "from gateway has have hosted id identity-based in instance interface internal invalid ip is "
    "it limit match may message move must name network no not of on operation or parameter perform "
    "permission permissions permitted policy protected provided rate record request resource route "
    "rrset security service session set signature specified state stopped subnet succeeded table "
    "that the there this to token tried type unknown user valid validate value values was with "
    "would you your zone";

static const char id_prefixes[] =
    "ami cagw eigw eipalloc eipassoc eni eni-attach i igw lgw nat pcx pl r rtb rtbassoc sg sir "
    "subnet tgw tgw-attach tgw-rtb vgw vol vpc vpce vpn";

/* Check whether the first `len` characters of `word` are one of the words of `list`. */
static bool
is_listed(const char *list, const char *word, size_t len,
          int (*compare)(const char *, const char *, size_t))
{
    for (size_t n = 0; *list != '\0'; list += n + (list[n] == ' ' ? 1 : 0)) {
        n = strcspn(list, " ");
        if (n == len && compare(list, word, len) == 0) {
            return true;
        }
    }
    return false;
}

/* Return the position, from 1, of a value in `seen`. A new value is appended with a NUL. */
static unsigned
number_of(struct buf *seen, const char *value, struct buf *out)
{
    unsigned n = 1;

    for (size_t at = 0; at < seen->len; at += strlen(seen->data + at) + 1, n++) {
        if (strcmp(seen->data + at, value) == 0) {
            return n;
        }
    }
    out->overflowed |= buf_add(seen, value, strlen(value) + 1) < 0;
    return n;
}

/* Replace an id, address, account or time by one of the same form. False: it is none of these. */
static bool
add_of_same_form(struct buf *seen, const char *value, struct buf *out)
{
    const char *dash = strrchr(value, '-');
    OCF_FREE char *prefix = must_have(strndup(value, dash == nullptr ? 0 : (size_t)(dash - value)));
    struct addr a;

    if (is_listed(id_prefixes, prefix, strlen(prefix), strncmp) && resource_id_is(value, prefix)) {
        buf_addf(out, "%s-%017x", prefix, number_of(seen, value, out));
    } else if (addr_parse(value, &a) || addr_parse_cidr(value, &a)) {
        unsigned n = number_of(seen, ADDR_TEXT(&a), out);

        /* No host has such an address (RFC 1112, section 4; RFC 3849). */
        buf_addf(out, a.family == AF_INET ? "240.0.%u.%u" : "2001:db8:ffff::%u:%u", n / 256,
                 n % 256);
        if (strchr(value, '/') != nullptr) {
            buf_addf(out, "/%u", a.prefix_len);
        }
    } else if (strspn(value, DIGITS) == ACCOUNT_SIZE && value[ACCOUNT_SIZE] == '\0') {
        buf_addf(out, "%0*u", ACCOUNT_SIZE, number_of(seen, value, out));
    } else if (parse_utc_time(value) != 0) {
        BUF_CAT(out, "2000-01-01T00:00:00", strchr(value, '.') != nullptr ? ".000" : "",
                strchr(value, 'Z') != nullptr ? "Z" : "+00:00");
    } else {
        return false;
    }
    return true;
}

void
anonymize_value(struct buf *seen, const char *value, struct buf *out)
{
    /* The rest of such a value also appears alone, and must get the same number. */
    static const char *const prefixes[] = {"/hostedzone/", "/change/", "tag:", "arn:"};
    size_t len = strlen(value);
    OCF_FREE char *name = nullptr;

    if (len == 0 || is_listed(kept_values, value, len, strncmp)) {
        buf_adds(out, value);
        return;
    }
    if (add_of_same_form(seen, value, out)) {
        return;
    }
    for (size_t i = 0; i < ARRAY_LEN(prefixes); i++) {
        if (text_begins_with(value, prefixes[i])) {
            buf_adds(out, prefixes[i]);
            value += strlen(prefixes[i]);
            len = strlen(value);
            break;
        }
    }
    /* A DNS name is the same with and without its last dot. */
    name = must_have(strndup(value, len > 0 && value[len - 1] == '.' ? len - 1 : len));
    buf_addf(out, "x%u%s", number_of(seen, name, out), value + strlen(name));
}

static void
add_message(struct buf *seen, const char *text, struct buf *out)
{
    while (*text != '\0' && !out->overflowed) {
        size_t len = strcspn(text, PUNCTUATION);
        OCF_FREE char *word = nullptr;

        /* Remove the end of a sentence, but not the end of an IPv6 address such as "fd00::". */
        if (len > 0 && (text[len - 1] == '.' ||
                        (text[len - 1] == ':' && (len == 1 || text[len - 2] != ':')))) {
            len--;
        }
        word = must_have(strndup(text, len > 0 ? len : 1));
        if (len == 0 || is_listed(kept_words, word, len, strncasecmp)) {
            buf_adds(out, word);
        } else {
            anonymize_value(seen, word, out);
        }
        text += strlen(word);
    }
}

/* Append the value of an element or form field. The result needs no escaping in XML. */
static void
add_field(struct buf *seen, const char *parent, const char *name, const char *value,
          struct buf *out)
{
    OCF_BUF struct buf both = BUF_INIT(KEYWORD_MAX);
    size_t len = strspn(value, KEYWORD);
    bool is_kept = is_listed(kept_fields, name, strlen(name), strncmp) ||
                   (BUF_CAT(&both, parent, "/", name) == 0 &&
                    is_listed(kept_fields, both.data, both.len, strncmp));

    if (strcmp(name, "Message") == 0) {
        add_message(seen, value, out);
    } else if (!is_kept || value[len] != '\0' || len > KEYWORD_MAX) {
        anonymize_value(seen, value, out);
    } else if (!add_of_same_form(seen, value, out)) {
        buf_adds(out, value);
    }
}

static int
hex_value(char digit)
{
    return digit <= '9' ? digit - '0' : tolower(digit) - 'a' + 10;
}

/* Undo the percent-encoding of a text in place, and return the text. */
static char *
decode(char *text)
{
    char *to = text;

    for (const char *from = text; *from != '\0'; from++, to++) {
        *to = *from;
        if (*from == '%' && isxdigit((unsigned char)from[1]) && isxdigit((unsigned char)from[2])) {
            *to = (char)(hex_value(from[1]) * 16 + hex_value(from[2]));
            from += 2;
        }
    }
    *to = '\0';
    return text;
}

void
anonymize_form(struct buf *seen, const char *form, struct buf *out)
{
    OCF_FREE char *copy = must_have(strdup(form));

    for (char *rest = copy; rest != nullptr && !out->overflowed;) {
        char *encoded = strsep(&rest, "&");
        char *name = strsep(&encoded, "=");
        const char *last = strrchr(name, '.');
        const char *value = encoded == nullptr ? "" : decode(encoded);
        OCF_BUF struct buf replaced = BUF_INIT(out->max);

        BUF_CAT(out, name, encoded == nullptr ? "" : "=");
        name[strcspn(name, ".")] = '\0'; /* "Filter.1.Name" is looked up as "Filter/Name" */
        add_field(seen, name, last == nullptr ? name : last + 1, value, &replaced);
        out->overflowed |= replaced.overflowed;
        buf_add_uri(out, buf_str(&replaced), "");
        buf_adds(out, rest == nullptr ? "" : "&");
    }
}

void
anonymize_path(struct buf *seen, const char *path, struct buf *out)
{
    OCF_FREE char *copy = must_have(strdup(path));
    char *query = copy;

    for (char *rest = strsep(&query, "?"); rest != nullptr;) {
        anonymize_value(seen, strsep(&rest, "/"), out);
        buf_adds(out, rest == nullptr ? "" : "/");
    }
    if (query != nullptr) {
        buf_adds(out, "?");
        anonymize_form(seen, query, out);
    }
}

/* The recursion is bounded, because libxml2 refuses documents with more than 256 levels. */
static void
add_element(struct buf *seen, const char *parent, const struct xml_node *n, int indent,
            struct buf *out)
{
    const struct xml_node *child = xml_first(n);

    buf_addf(out, "%*s<%s>", indent, "", xml_name(n));
    if (child == nullptr) {
        add_field(seen, parent, xml_name(n), xml_text(n, ""), out);
        indent = 0;
    } else {
        buf_adds(out, "\n");
    }
    for (; child != nullptr && !out->overflowed; child = xml_next(child)) {
        add_element(seen, xml_name(n), child, indent + 1, out);
    }
    buf_addf(out, "%*s</%s>\n", indent, "", xml_name(n));
}

void
anonymize_xml(struct buf *seen, const char *text, size_t len, struct buf *out)
{
    OCF_XML struct xml_document *doc = nullptr;

    if (xml_parse(text, len, &doc, nullptr) == 0) {
        add_element(seen, "", xml_root(doc, nullptr), 0, out);
    } else if (len > 0) {
        buf_adds(out, "(not XML)\n");
    }
}
