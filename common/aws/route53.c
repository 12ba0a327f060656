/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read hosted zones and record sets, and change record sets. A change request includes the old
 * record set, so the request fails if somebody else has changed that record set in the meantime.
 */
#include "aws/route53.h"

#include "base/array.h"
#include "base/parse.h"

#include <stdio.h>

constexpr int PAGES_MAX = 20;   /* maximum number of pages that are read for one name */
constexpr int ZONES_MAX = 2000; /* maximum number of zones with the same name: 20 pages of 100 */
constexpr int SETS_MAX = 320; /* maximum number of record sets with the same name: 20 pages of 16 */
constexpr int PATH_MAX_LEN = 8192;
constexpr int SET_XML_MAX = 65536;
constexpr int XML_DEPTH_MAX = 8;

static const struct aws_service service = {
    .prefix = "route53", .env_name = "ROUTE_53", .version = "2013-04-01", .is_paced = true};

bool
route53_id(const char *text, char ret[ROUTE53_ID_MAX])
{
    size_t len = 0;

    if (strncmp(text, "/hostedzone/", 12) == 0 || strncmp(text, "/change/", 8) == 0) {
        text = strchr(text + 1, '/') + 1;
    }
    len = strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789");
    if (len == 0 || len >= ROUTE53_ID_MAX || text[len] != '\0') {
        return false;
    }
    memcpy(ret, text, len + 1);
    return true;
}

/* Make a GET call, and check that the root element of the answer is `action` plus "Response". */
static int
get(struct aws_session *s, struct aws_call *c, const char *action, const char *path,
    struct deadline d, struct err *e)
{
    char root[64];

    aws_call_init_rest(c, &service, action, "GET", path);
    TRY(aws_call_one(s, c, d, e));
    (void)snprintf(root, sizeof(root), "%sResponse", action);
    if (xml_root(c->answer, root) == nullptr) {
        return aws_invalid_reply(e, ERR_MALFORMED, "%s: answer is not a %s", action, root);
    }
    return 0;
}

/* Return the text of the element at `path`, or "" if there is no such element. */
static const char *
text_at(const struct xml_node *n, const char *path)
{
    const char *text = xml_text(n, path);

    return text == nullptr ? "" : text;
}

/* --- lists ----------------------------------------------------------------------------------- */

/* An API action that lists items in the order of their names, beginning with a given name. */
struct listing {
    const char *action;
    const char *items;     /* element of the answer that contains the items */
    const char *next_name; /* element that gives the name at which the next page starts */
    /* Append the query string for the next page. `last` is the previous answer, or nullptr. */
    void (*add_query)(struct buf *path, const char *name, const struct xml_node *last);
    int (*add_item)(const struct xml_node *item, void *ret);
};

/*
 * Add a query parameter, unless its value is nullptr or empty. Callers must add the parameters
 * sorted by name, because the signature requires this order.
 */
static void
add_parameter(struct buf *path, const char *name, const char *value)
{
    if (value != nullptr && *value != '\0') {
        buf_addf(path, "%c%s=", strchr(buf_str(path), '?') == nullptr ? '?' : '&', name);
        buf_add_uri(path, value, "");
    }
}

/* Read a listing page by page. Items that match `name` are added to `ret`. */
static int
list(struct aws_session *s, const struct listing *l, const char *base, const char *name, void *ret,
     struct deadline d, struct err *e)
{
    OCF_BUF struct buf path = BUF_INIT(PATH_MAX_LEN);
    char found[DNS_NAME_MAX];

    buf_adds(&path, base);
    l->add_query(&path, name, nullptr);
    for (unsigned page = 0; page < PAGES_MAX && !path.overflowed; page++) {
        OCF_AWS_CALL struct aws_call c;
        const struct xml_node *root = nullptr;

        TRY(get(s, &c, l->action, buf_str(&path), d, e));
        root = xml_root(c.answer, nullptr);
        if (xml_find(root, l->items) == nullptr) {
            return aws_invalid_reply(e, ERR_MALFORMED, "%s: answer has no %s", l->action, l->items);
        }
        for (const struct xml_node *n = xml_first(xml_find(root, l->items)); n != nullptr;
             n = xml_next(n)) {
            int rc = dns_name_canonical(text_at(n, "Name"), found) ? 0 : -ERR_MALFORMED;

            if (rc == 0 && strcmp(found, name) == 0) {
                rc = l->add_item(n, ret);
            }
            if (rc < 0) {
                return aws_invalid_reply(e, (enum err_code) - rc, "%s: %s", l->action,
                                         err_text(rc));
            }
        }
        if (!xml_is(root, "IsTruncated", "true") ||
            !dns_name_canonical(text_at(root, l->next_name), found) || strcmp(found, name) != 0) {
            return 0;
        }
        buf_done(&path);
        buf_adds(&path, base);
        l->add_query(&path, name, root);
    }
    return err_set(e, ERR_TOO_BIG, "%s: more than %d pages", l->action, PAGES_MAX);
}

/* --- zones ----------------------------------------------------------------------------------- */

void
route53_zones_done(struct route53_zones *z)
{
    free(z->items);
    *z = (struct route53_zones){};
}

static bool
read_zone(const struct xml_node *n, struct route53_zone *ret)
{
    *ret = (struct route53_zone){.is_private = xml_is(n, "Config/PrivateZone", "true")};
    return route53_id(text_at(n, "Id"), ret->id) &&
           dns_name_canonical(text_at(n, "Name"), ret->name);
}

static int
add_zone(const struct xml_node *n, void *ret)
{
    struct route53_zones *all = ret;
    struct route53_zone zone;

    return read_zone(n, &zone) ? ARRAY_ADD(&all->items, &all->n, ZONES_MAX, &zone) : -ERR_MALFORMED;
}

static void
add_zones_query(struct buf *path, const char *name, const struct xml_node *last)
{
    char id[ROUTE53_ID_MAX];

    add_parameter(path, "dnsname", name);
    add_parameter(path, "hostedzoneid",
                  route53_id(text_at(last, "NextHostedZoneId"), id) ? id : nullptr);
    add_parameter(path, "maxitems", "100"); /* the largest page that AWS sends */
}

int
route53_find_zones(struct aws_session *s, const char *name, struct route53_zones *ret,
                   struct deadline d, struct err *e)
{
    static const struct listing zones = {"ListHostedZonesByName", "HostedZones", "NextDNSName",
                                         add_zones_query, add_zone};

    return list(s, &zones, "/2013-04-01/hostedzonesbyname", name, ret, d, e);
}

int
route53_get_zone(struct aws_session *s, const char *id, const char *vpc_id,
                 struct route53_zone *ret, struct deadline d, struct err *e)
{
    OCF_AWS_CALL struct aws_call c;
    char path[ROUTE53_PATH_MAX];
    const struct xml_node *root = nullptr;

    (void)snprintf(path, sizeof(path), "/2013-04-01/hostedzone/%s", id);
    TRY(get(s, &c, "GetHostedZone", path, d, e));
    root = xml_root(c.answer, nullptr);
    if (!read_zone(xml_find(root, "HostedZone"), ret) || strcmp(ret->id, id) != 0) {
        return aws_invalid_reply(e, ERR_MALFORMED, "GetHostedZone: the answer does not contain %s",
                                 id);
    }
    for (const struct xml_node *n = xml_first(xml_find(root, "VPCs")); n != nullptr;
         n = xml_next(n)) {
        ret->in_vpc = ret->in_vpc || xml_is(n, "VPCId", vpc_id);
    }
    return 0;
}

/* --- record sets ----------------------------------------------------------------------------- */

void
route53_sets_done(struct route53_sets *sets)
{
    for (size_t i = 0; i < sets->n; i++) {
        free(sets->items[i].set_identifier);
        buf_done(&sets->items[i].before);
        buf_done(&sets->items[i].data);
        buf_done(&sets->items[i].after);
    }
    free(sets->items);
    *sets = (struct route53_sets){};
}

/*
 * Append an XML element and its children to `out`. Attributes and mixed content are not copied,
 * because Route 53 uses neither.
 */
static int
copy_element(struct buf *out, const struct xml_node *n, unsigned depth)
{
    if (depth == XML_DEPTH_MAX) {
        return -ERR_TOO_BIG;
    }
    buf_addf(out, "<%s>", xml_name(n));
    buf_add_xml(out, xml_text(n, ""));
    for (const struct xml_node *child = xml_first(n); child != nullptr; child = xml_next(child)) {
        TRY(copy_element(out, child, depth + 1));
    }
    return buf_addf(out, "</%s>", xml_name(n));
}

static int
read_set(const struct xml_node *n, struct route53_set *ret)
{
    const char *type = xml_text(n, "Type");
    const char *identifier = xml_text(n, "SetIdentifier");
    const char *ttl = xml_text(n, "TTL");
    const struct xml_node *records = xml_find(n, "ResourceRecords");

    if (type == nullptr || strlen(type) >= sizeof(ret->type) ||
        (ttl != nullptr && (!parse_number(ttl, &ret->ttl_s) || ret->ttl_s > INT32_MAX))) {
        return -ERR_MALFORMED;
    }
    memcpy(ret->type, type, strlen(type) + 1);
    ret->set_identifier = identifier == nullptr ? nullptr : must_have(strdup(identifier));
    ret->has_values =
        ttl != nullptr && records != nullptr && xml_find(n, "TrafficPolicyInstanceId") == nullptr;
    for (const struct xml_node *r = xml_first(records);
         r != nullptr && ret->values.n < ADDR_LIST_MAX; r = xml_next(r)) {
        struct addr *value = &ret->values.items[ret->values.n++];

        if (!addr_parse(text_at(r, "Value"), value)) {
            *value = (struct addr){};
        }
    }
    for (const struct xml_node *child = xml_first(n); child != nullptr; child = xml_next(child)) {
        const char *name = xml_name(child);
        bool is_data = strcmp(name, "TTL") == 0 || strcmp(name, "ResourceRecords") == 0;
        struct buf *other = ret->data.len == 0 ? &ret->before : &ret->after;

        TRY(copy_element(is_data ? &ret->data : other, child, 0));
    }
    return 0;
}

static int
add_set(const struct xml_node *n, void *ret)
{
    struct route53_sets *all = ret;
    struct route53_set set = {.before = BUF_INIT(SET_XML_MAX),
                              .data = BUF_INIT(SET_XML_MAX),
                              .after = BUF_INIT(SET_XML_MAX)};

    TRY(ARRAY_ADD(&all->items, &all->n, SETS_MAX, &set));
    return read_set(n, &all->items[all->n - 1]);
}

static void
add_sets_query(struct buf *path, const char *name, const struct xml_node *last)
{
    add_parameter(path, "identifier", xml_text(last, "NextRecordIdentifier"));
    add_parameter(path, "maxitems", "16"); /* few names have more than 16 record sets */
    add_parameter(path, "name", name);
    add_parameter(path, "type", xml_text(last, "NextRecordType"));
}

int
route53_list_sets(struct aws_session *s, const char *zone_id, const char *name,
                  struct route53_sets *ret, struct deadline d, struct err *e)
{
    static const struct listing sets = {"ListResourceRecordSets", "ResourceRecordSets",
                                        "NextRecordName", add_sets_query, add_set};
    char path[ROUTE53_PATH_MAX];

    (void)snprintf(path, sizeof(path), "/2013-04-01/hostedzone/%s/rrset", zone_id);
    return list(s, &sets, path, name, ret, d, e);
}

/* --- changes --------------------------------------------------------------------------------- */

#define CHANGE_BEGIN "<Change><Action>%s</Action><ResourceRecordSet>"
#define CHANGE_END   "</ResourceRecordSet></Change>"

/* Append a <Change> element that applies `action` to the new record set of `change`. */
static void
add_new_set(struct buf *out, const char *action, const char *name,
            const struct route53_change *change)
{
    buf_addf(out, CHANGE_BEGIN, action);
    if (change->old != nullptr) {
        buf_adds(out, buf_str(&change->old->before));
    } else {
        buf_addf(out, "<Name>%s</Name><Type>%s</Type>", name, change->type);
    }
    buf_addf(out, "<TTL>%llu</TTL><ResourceRecords>", (unsigned long long)change->ttl_s);
    for (size_t i = 0; i < change->n_values; i++) {
        buf_addf(out, "<ResourceRecord><Value>%s</Value></ResourceRecord>",
                 ADDR_TEXT(&change->values[i]));
    }
    buf_addf(out, "</ResourceRecords>%s" CHANGE_END,
             change->old == nullptr ? "" : buf_str(&change->old->after));
}

struct route53_change
route53_trial(const char *type)
{
    static const struct addr ipv4 = {AF_INET, {.bytes = {127, 0, 0, 1}}, 32};
    static const struct addr ipv6 = {AF_INET6, {.v6 = IN6ADDR_LOOPBACK_INIT}, 128};

    return (struct route53_change){.type = type,
                                   .values = strcmp(type, "A") == 0 ? &ipv4 : &ipv6,
                                   .n_values = 1,
                                   .ttl_s = INT32_MAX,
                                   .is_trial = true};
}

void
route53_change_call(struct route53_batch *batch, struct aws_call *ret)
{
    struct buf *out = &ret->body;

    (void)snprintf(batch->path, sizeof(batch->path), "/2013-04-01/hostedzone/%s/rrset/",
                   batch->zone_id);
    aws_call_init_rest(ret, &service, "ChangeResourceRecordSets", "POST", batch->path);
    ret->write = true;
    buf_adds(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<ChangeResourceRecordSetsRequest "
                  "xmlns=\"https://route53.amazonaws.com/doc/2013-04-01/\"><ChangeBatch><Changes>");
    for (const struct route53_change *c = batch->changes; c < &batch->changes[batch->n]; c++) {
        if (c->old != nullptr) {
            buf_addf(out, CHANGE_BEGIN "%s%s%s" CHANGE_END, "DELETE", buf_str(&c->old->before),
                     buf_str(&c->old->data), buf_str(&c->old->after));
        } else if (c->is_trial) {
            add_new_set(out, "DELETE", batch->name, c);
        }
        if (c->n_values > 0) {
            add_new_set(out, "CREATE", batch->name, c);
        }
    }
    buf_adds(out, "</Changes></ChangeBatch></ChangeResourceRecordSetsRequest>");
}

static int
read_change_info(const struct aws_call *c, struct route53_change_info *ret, struct err *e)
{
    const struct xml_node *info = xml_find(xml_root(c->answer, nullptr), "ChangeInfo");

    if (!route53_id(text_at(info, "Id"), ret->id)) {
        /* If the call was a write, Route 53 may have made the change anyway. */
        return aws_invalid_reply(e, c->write ? ERR_UNCERTAIN : ERR_MALFORMED,
                                 "%s: answer has no ChangeInfo", c->action);
    }
    ret->is_pending = !xml_is(info, "Status", "INSYNC");
    return 0;
}

void
route53_change_settle(struct aws_call *c, struct route53_change_info *ret)
{
    if (c->error.code == 0 && c->answer != nullptr) {
        (void)read_change_info(c, ret, &c->error);
    }
}

int
route53_get_change(struct aws_session *s, const char *id, struct route53_change_info *ret,
                   struct deadline d, struct err *e)
{
    OCF_AWS_CALL struct aws_call c;
    char path[ROUTE53_PATH_MAX];

    (void)snprintf(path, sizeof(path), "/2013-04-01/change/%s", id);
    TRY(get(s, &c, "GetChange", path, d, e));
    return read_change_info(&c, ret, e);
}
