/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read the parameters of a resource from the environment, and check each value by its type. Each
 * agent checks whether the values fit together.
 */
#include "ocf/param.h"

#include "base/buffer.h"
#include "base/text.h"

#include <limits.h>
#include <stdio.h>
#include <strings.h>
#include <sys/param.h>

#define ONLY_ONCE  "a list with each item only once"
#define ONLY_HOSTS "a single address, without a prefix or with /32 or /128"
constexpr int VALUE_SHOWN_MAX = 60;
constexpr int LIST_SHOWN_MAX = 40; /* of a longer list, an error shows only the wrong item */
constexpr int ALLOWED_MAX = 128;

bool
param_next(struct param_walk *w)
{
    w->p = w->p == nullptr ? w->table->rows : w->p + 1;
    while (w->p != nullptr && w->p->name == nullptr) {
        w->table++;
        w->p = w->table->rows;
    }
    if (w->p != nullptr) {
        /* snprintf() would cost each action tens of thousands of instructions. */
        char *name = stpcpy(w->variable, PARAM_PREFIX);

        *(char *)mempcpy(name, w->p->name,
                         strnlen(w->p->name, sizeof(w->variable) - sizeof(PARAM_PREFIX))) = '\0';
    }
    return w->p != nullptr;
}

/* --- spellings -------------------------------------------------------------------------------- */

/* Convert full-width characters (U+3000, and U+FF01 to U+FF5E) to their ASCII equivalents. */
static void
convert_full_width(char *text)
{
    for (const unsigned char *s = (const unsigned char *)text; *s != '\0'; text++) {
        bool has_3_bytes = (s[0] & 0xf0) == 0xe0 && (s[1] & 0xc0) == 0x80 && (s[2] & 0xc0) == 0x80;
        int code = has_3_bytes ? (s[0] & 0x0f) << 12 | (s[1] & 0x3f) << 6 | (s[2] & 0x3f) : 0;

        if (code == 0x3000 || (code >= 0xff01 && code <= 0xff5e)) {
            *text = (char)(code == 0x3000 ? ' ' : code - 0xff01 + '!');
            s += 3;
        } else {
            *text = (char)*s++;
        }
    }
    *text = '\0';
}

/* Return the length of the separator of a list at the beginning of a text, or 0 if there is none.
 */
static size_t
separator_len(const char *text)
{
    static const char *const separators[] = {" ",      "\t",     "\n",     "\r",     ",",
                                             "\u00a0", "\u3000", "\u3001", "\uff0c", "\uff64"};

    for (size_t i = 0; i < ARRAY_LEN(separators); i++) {
        if (*text == separators[i][0] && text_begins_with(text, separators[i])) {
            return strlen(separators[i]);
        }
    }
    return 0;
}

/* Skip separators. Returns false at the end of the list. */
static bool
find_item(const char **list)
{
    for (size_t len = separator_len(*list); len > 0; len = separator_len(*list)) {
        *list += len;
    }
    return **list != '\0';
}

static char *
take_item(const char **list)
{
    size_t len = 0;
    char *item = nullptr;

    while ((*list)[len] != '\0' && separator_len(*list + len) == 0) {
        len++;
    }
    item = must_have(strndup(*list, len));
    *list += len;
    convert_full_width(item);
    return item;
}

char *
param_next_item(const char **list)
{
    return find_item(list) ? take_item(list) : nullptr;
}

bool
param_parse_address(const char *text, struct addr *ret)
{
    struct addr a = {};

    if (addr_parse_cidr(text, &a) && a.prefix_len == addr_len(&a) * CHAR_BIT) {
        *ret = a;
        return true;
    }
    return addr_parse(text, ret);
}

/* --- the types -------------------------------------------------------------------------------- */

/* The value of a parameter, and the member of the agent's struct in which to store the value. */
struct setting {
    const struct param *p;
    const char *value;
    void *member;
    struct err *e;
};

/*
 * Set an error that shows the wrong value and says which values are allowed. The user name and the
 * password in a URL are left out.
 */
static int OCF_PRINTF(2, 3) refuse(struct setting s, const char *format, ...)
{
    const char *after = s.p->type == PARAM_URL ? text_after_userinfo(s.value) : nullptr;
    char shown[VALUE_SHOWN_MAX + 1];
    char allowed[ALLOWED_MAX];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(allowed, sizeof(allowed), format, args);
    va_end(args);
    text_one_line(after == nullptr ? s.value : after, shown, sizeof(shown));
    return err_set(s.e, ERR_PARAM, "%s=\"%s%s\": allowed is %s", s.p->name,
                   after == nullptr ? "" : "...@", shown, allowed);
}

/* Set an error that lists the allowed words as "a, b or c", followed by the text `more`. */
static int
refuse_with_words(struct setting s, const char *more)
{
    OCF_BUF struct buf words = BUF_INIT(ALLOWED_MAX);

    for (const char *c = s.p->allowed; *c != '\0'; c++) {
        if (*c != '|') {
            buf_add(&words, c, 1);
        } else {
            buf_adds(&words, strchr(c + 1, '|') != nullptr ? ", " : " or ");
        }
    }
    return refuse(s, "%s%s", buf_str(&words), more);
}

/* Return the position of a value, in any case, in a list like "a|b|c": from 1, or 0 if not found.
 */
static int
position_in(const char *words, const char *value)
{
    for (int i = 1; words != nullptr && *words != '\0'; i++) {
        size_t len = strcspn(words, "|");

        if (strlen(value) == len && strncasecmp(words, value, len) == 0) {
            return i;
        }
        words += len + (words[len] == '|' ? 1 : 0);
    }
    return 0;
}

static int
set_choice(struct setting s)
{
    int position = position_in(s.p->allowed, s.value);

    if (position == 0) {
        return refuse_with_words(s, "");
    }
    *(int *)s.member = position - 1;
    return 0;
}

static int
set_string(struct setting s)
{
    if (*s.value == '\0' && (s.p->flags & PARAM_REQUIRED) != 0) {
        return refuse(s, "a non-empty text");
    }
    if (s.p->max > 0 && strlen(s.value) > s.p->max) {
        return refuse(s, "a text of at most %llu characters", (unsigned long long)s.p->max);
    }
    for (const char *c = s.value; *c != '\0'; c++) {
        if ((unsigned char)*c < ' ' || *c == 0x7f) {
            return refuse(s, "a text without control characters");
        }
    }
    *(const char **)s.member = s.value;
    return 0;
}

static int
set_url(struct setting s)
{
    const char *scheme = text_begins_with(s.value, "https") ? "https://" : "http://";

    if (strstr(s.p->name, "proxy") != nullptr && text_after_userinfo(s.value) != nullptr) {
        return refuse(s, "http://HOST:PORT, or a password in https_proxy of Pacemaker");
    }
    if (!text_begins_with(s.value, scheme) || s.value[strlen(scheme)] == '\0' ||
        strpbrk(s.value, " \t\r\n?#@") != nullptr) {
        return refuse(s, "http://HOST[:PORT][/PATH] or https://...");
    }
    *(const char **)s.member = s.value;
    return 0;
}

static int
set_boolean(struct setting s)
{
    return parse_boolean(s.value, s.member) ? 0 : refuse(s, "true or false");
}

/* Write examples that the parameter allows, as ", like 5s, 500ms or 2min". */
static void
add_duration_examples(const struct param *p, struct buf *ret)
{
    static const struct {
        const char *text;
        uint64_t ms;
    } examples[] = {{"5s", 5000}, {"500ms", 500}, {"2min", 120000}};
    const char *fitting[ARRAY_LEN(examples)] = {nullptr};
    size_t n = 0;

    for (size_t i = 0; i < ARRAY_LEN(examples); i++) {
        uint64_t ms = examples[i].ms;

        /* A parameter whose minimum is in whole seconds may not allow fractions, such as a TTL. */
        if (ms >= p->min && ms <= p->max && (ms % MS_PER_S == 0 || p->min % MS_PER_S != 0)) {
            fitting[n++] = examples[i].text;
        }
    }
    for (size_t i = 0; i < n; i++) {
        const char *separator = i + 1 < n ? ", " : " or ";

        BUF_CAT(ret, i == 0 ? ", like " : separator, fitting[i]);
    }
}

static int
set_duration(struct setting s)
{
    unsigned long long min_ms = s.p->min;
    unsigned long long max_ms = s.p->max;
    OCF_BUF struct buf examples = BUF_INIT(ALLOWED_MAX);
    uint64_t ms = 0;

    if (parse_duration(s.value, &ms) && ms >= min_ms && ms <= max_ms) {
        *(uint64_t *)s.member = ms;
        return 0;
    }
    add_duration_examples(s.p, &examples);
    return refuse(s, "a duration from %llums to %llus%s", min_ms, max_ms / MS_PER_S,
                  buf_str(&examples));
}

static int
set_port(struct setting s)
{
    uint64_t port = 0;

    if (!parse_number(s.value, &port) || port < 1 || port > 65535) {
        return refuse(s, "a port number from 1 to 65535");
    }
    *(uint16_t *)s.member = (uint16_t)port;
    return 0;
}

/*
 * Reject an address that other hosts cannot reach. The caller still stores the address, because a
 * stop must be able to remove it.
 *
 * Most addresses in 169.254.0.0/16 are only doubtful (ERR_PARAM_DOUBTFUL) and do not prevent a
 * start. Some hosts never send packets to them, but AWS accepts routes to them, and existing
 * resources may use them.
 */
static int
check_reachable(struct setting s, const struct addr *a)
{
    static const struct addr link_local = {AF_INET, {.bytes = {169, 254, 0, 0}}, 16};
    static const struct addr reserved = {AF_INET, {.bytes = {169, 254, 168, 0}}, 22};
    const char *why = (s.p->flags & PARAM_ANY_ADDRESS) != 0 ? nullptr : addr_unreachable(a);

    if (why == nullptr) {
        return 0;
    }
    (void)refuse(s, "an address that other hosts can reach, not %s", why);
    if (addr_contains(&link_local, a) && !addr_contains(&reserved, a)) {
        s.e->code = -ERR_PARAM_DOUBTFUL;
    }
    return s.e->code;
}

/* Whether a text is an address with a prefix length that is not that of one host. */
static bool
has_wrong_prefix(const char *text)
{
    OCF_FREE char *before_slash = must_have(strndup(text, strcspn(text, "/")));
    struct addr a;

    return addr_parse(before_slash, &a) && !param_parse_address(text, &a);
}

static int
set_address(struct setting s)
{
    struct addr a;

    if (has_wrong_prefix(s.value)) {
        return refuse(s, ONLY_HOSTS);
    }
    if (!param_parse_address(s.value, &a) || (s.p->allowed != nullptr && a.family != AF_INET)) {
        return refuse(s, "one %s address like 10.1.0.10",
                      s.p->allowed == nullptr ? "IPv4 or IPv6" : s.p->allowed);
    }
    *(struct addr *)s.member = a;
    return check_reachable(s, &a);
}

static int
set_id(struct setting s)
{
    const char *id = resource_id_of(s.value);

    if (!resource_id_is(id, s.p->allowed)) {
        return refuse(s, "one id like %s-0123456789abcdef0", s.p->allowed);
    }
    memcpy(s.member, id, strlen(id) + 1);
    return 0;
}

/* --- lists ------------------------------------------------------------------------------------ */

/* Return the setting that an error shows for a wrong item: the list, or the item of a long list. */
static struct setting
shown_for(struct setting list, const char *item)
{
    list.value = strlen(list.value) > LIST_SHOWN_MAX ? item : list.value;
    return list;
}

static int
refuse_addresses(struct setting s, const char *item)
{
    if (s.p->type == PARAM_CIDRS) {
        return refuse(s, "networks like 192.168.0.0/24 or 2001:db8::/64, without host bits");
    }
    if (has_wrong_prefix(item)) {
        return refuse(s, ONLY_HOSTS);
    }
    if (s.p->allowed != nullptr) {
        return refuse_with_words(s, ", or IPv4 or IPv6 addresses like 10.1.0.10");
    }
    return refuse(s, "IPv4 or IPv6 addresses like 10.1.0.10, without a prefix length");
}

static int
set_addresses(struct setting s)
{
    struct param_addresses found = {.word = position_in(s.p->allowed, s.value)};
    bool is_cidrs = s.p->type == PARAM_CIDRS;
    bool may_be_empty = (s.p->flags & PARAM_REQUIRED) == 0 && s.p->allowed == nullptr;
    int unreachable = 0;

    for (const char *rest = found.word > 0 ? "" : s.value; find_item(&rest);) {
        OCF_FREE char *word = take_item(&rest);
        struct addr a;

        if (!(is_cidrs ? addr_parse_cidr(word, &a) : param_parse_address(word, &a))) {
            return refuse_addresses(shown_for(s, word), word);
        }
        if (unreachable == 0 && !is_cidrs) {
            unreachable = check_reachable((struct setting){s.p, word, s.member, s.e}, &a);
        }
        for (size_t i = 0; i < found.n; i++) {
            if (addr_equal(&found.items[i], &a)) {
                return refuse(s, ONLY_ONCE);
            }
        }
        if (found.n == PARAM_LIST_MAX) {
            return refuse(s, "a list of at most %d addresses", PARAM_LIST_MAX);
        }
        found.items[found.n++] = a;
    }
    if (found.n == 0 && found.word == 0 && !may_be_empty) {
        return refuse_addresses(s, "");
    }
    *(struct param_addresses *)s.member = found;
    return unreachable;
}

static int
refuse_ids(struct setting s)
{
    if (s.p->type == PARAM_REGIONS) {
        return refuse(s, "region names like ap-northeast-1");
    }
    return refuse(s, "ids like %s-0123456789abcdef0, at most %d", s.p->allowed, PARAM_IDS_MAX);
}

static int
set_ids(struct setting s)
{
    struct param_ids found = {.n = 0};

    for (const char *rest = s.value; find_item(&rest);) {
        OCF_FREE char *item = take_item(&rest);
        const char *word = s.p->type == PARAM_REGIONS ? item : resource_id_of(item);
        bool is_valid = s.p->type == PARAM_REGIONS ? region_name_is_valid(word)
                                                   : resource_id_is(word, s.p->allowed);

        if (!is_valid || found.n == PARAM_IDS_MAX) {
            return refuse_ids(is_valid ? s : shown_for(s, item));
        }
        for (size_t i = 0; i < found.n; i++) {
            if (strcmp(found.items[i], word) == 0) {
                return refuse(s, ONLY_ONCE);
            }
        }
        (void)snprintf(found.items[found.n++], AWS_ID_MAX, "%s", word);
    }
    if (found.n == 0 && (s.p->flags & PARAM_REQUIRED) != 0) {
        return refuse_ids(s);
    }
    *(struct param_ids *)s.member = found;
    return 0;
}

static int
set_roles(struct setting s)
{
    struct aws_roles found = {.n = 0};

    for (const char *rest = s.value; find_item(&rest);) {
        OCF_FREE char *item = take_item(&rest);
        const char *allowed = aws_roles_add(&found, item);

        if (allowed != nullptr) {
            return refuse((struct setting){s.p, item, s.member, s.e}, "%s", allowed);
        }
    }
    *(struct aws_roles *)s.member = found;
    return 0;
}

/* --- loading ---------------------------------------------------------------------------------- */

int
param_set(const struct param *p, const char *value, void *base, struct err *e)
{
    static int (*const setters[])(struct setting) = {
        [PARAM_STRING] = set_string,
        [PARAM_URL] = set_url,
        [PARAM_BOOLEAN] = set_boolean,
        [PARAM_DURATION] = set_duration,
        [PARAM_PORT] = set_port,
        [PARAM_ADDRESS] = set_address,
        [PARAM_ADDRESSES] = set_addresses,
        [PARAM_CIDRS] = set_addresses,
        [PARAM_ID] = set_id,
        [PARAM_IDS] = set_ids,
        [PARAM_REGIONS] = set_ids,
        [PARAM_ROLES] = set_roles,
        [PARAM_CHOICE] = set_choice,
    };
    struct err ignored;

    return setters[p->type](
        (struct setting){p, value, (char *)base + p->offset, e != nullptr ? e : &ignored});
}

/* Store the value or the default of one parameter. `value` is NULL if the parameter is not set. */
static int
load_one(const struct param *p, const char *value, void *base, struct err *e)
{
    bool required = (p->flags & PARAM_REQUIRED) != 0;
    int rc = 0;

    if (value == nullptr && required) {
        return err_set(e, ERR_PARAM, "%s is not set, but required: %s", p->name, p->shortdesc.en);
    }
    if (value == nullptr || (*value == '\0' && !required)) {
        value = p->default_text;
    }
    rc = value == nullptr ? 0 : param_set(p, value, base, e);
    if (rc < 0 && p->default_text != nullptr) {
        /* Store the default, because the stop action runs even with an invalid value. */
        (void)!param_set(p, p->default_text, base, nullptr);
    }
    return rc;
}

int
param_load(const struct param_table *tables, void *ret, struct err *e)
{
    int worst = 0;

    for (struct param_walk w = {.table = tables}; param_next(&w);) {
        struct err wrong;
        int rc = load_one(w.p, getenv(w.variable), (char *)ret + w.table->base, &wrong);

        if (rc < 0 && rc != worst && worst != -ERR_PARAM) {
            worst = rc;
            *e = wrong;
        }
    }
    return worst;
}

/* --- typing errors ---------------------------------------------------------------------------- */

void
param_tidy_environment(const struct param_table *tables)
{
    for (struct param_walk w = {.table = tables}; param_next(&w);) {
        const char *given = getenv(w.variable);

        if (given != nullptr) {
            OCF_FREE char *value = must_have(strdup(given));

            if (w.p->type != PARAM_STRING || (w.p->flags & PARAM_ASCII) != 0) {
                convert_full_width(value);
            }
            (void)setenv(w.variable, text_trim(value), 1);
        }
    }
}

/* The Levenshtein distance of two names, ignoring case. */
static size_t
edit_distance(const char *a, const char *b)
{
    size_t n = strlen(b);
    OCF_FREE size_t *row = NEW(size_t, n + 1);

    for (size_t j = 0; j <= n; j++) {
        row[j] = j;
    }
    for (; *a != '\0'; a++) {
        size_t diagonal = row[0]++;

        for (size_t j = 1; j <= n; j++) {
            size_t replaced = diagonal + (strncasecmp(a, &b[j - 1], 1) == 0 ? 0 : 1);

            diagonal = row[j];
            row[j] = MIN(replaced, MIN(row[j], row[j - 1]) + 1);
        }
    }
    return row[n];
}

const char *
param_nearest(const struct param_table *tables, const char *name)
{
    const char *best = nullptr;
    size_t best_distance = strlen(name) / 2 + 1;

    for (struct param_walk w = {.table = tables}; param_next(&w);) {
        size_t distance = edit_distance(name, w.p->name);

        if (distance < best_distance) {
            best_distance = distance;
            best = w.p->name;
        }
    }
    return best;
}
