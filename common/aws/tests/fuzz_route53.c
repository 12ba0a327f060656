/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Fuzz the answers of Route 53 about zones, record sets and changes. Record sets that were read are
 * also written back.
 */
#include "tests/fuzz.h"

#include "aws/route53.h"

#define NAME "db.corp.example."
#define ZONE "Z0123456789ABCDEFGHIJ"
#define VPC  "vpc-0123456789abcdef0"

FUZZ_XML_MUTATOR

static void
check_zone(const struct route53_zone *z, struct buf *trace)
{
    char again[ROUTE53_ID_MAX];
    char name[DNS_NAME_MAX];

    FUZZ_CHECK(route53_id(z->id, again) && strcmp(z->id, again) == 0);
    FUZZ_CHECK(dns_name_canonical(z->name, name) && strcmp(z->name, name) == 0);
    fuzz_say(trace, "%s %s %d %d\n", z->id, z->name, z->is_private, z->in_vpc);
}

static void
read_zones(const char *text, size_t len, struct buf *trace)
{
    OCF_CLEANUP(route53_zones_done) struct route53_zones zones = {.n = 0};
    struct route53_zone zone;
    struct err e = {};
    int rc = route53_find_zones(fuzz_answers(text, len), NAME, &zones, fuzz_deadline(), &e);

    if (rc < 0) {
        fuzz_error(trace, rc, &e);
    }
    for (size_t i = 0; i < zones.n; i++) {
        check_zone(&zones.items[i], trace);
        FUZZ_CHECK(strcmp(zones.items[i].name, NAME) == 0);
    }
    rc = route53_get_zone(fuzz_answers(text, len), ZONE, VPC, &zone, fuzz_deadline(), &e);
    if (rc < 0) {
        fuzz_error(trace, rc, &e);
        return;
    }
    FUZZ_CHECK(strcmp(zone.id, ZONE) == 0);
    check_zone(&zone, trace);
}

/* Write two documents' texts down: that of the same elements must be the same. */
static void
say_element(const struct xml_node *n, struct buf *trace)
{
    const struct xml_node *child = xml_first(n);

    fuzz_say(trace, "<%s>", xml_name(n));
    FUZZ_CHECK(child != nullptr || buf_adds(trace, xml_text(n, "")) == 0);
    for (; child != nullptr; child = xml_next(child)) {
        say_element(child, trace);
    }
    fuzz_say(trace, "</>");
}

/* The parts of a set are XML that says the same as what was read: it is sent back to delete it. */
static void
check_set(const struct route53_set *set, struct buf *trace)
{
    OCF_BUF struct buf copy = BUF_INIT(4 * AWS_ANSWER_MAX);
    OCF_BUF struct buf again = BUF_INIT(4 * AWS_ANSWER_MAX);
    OCF_XML struct xml_document *doc = nullptr;
    const struct xml_node *root = nullptr;
    struct err e = {};

    FUZZ_CHECK(buf_addf(&copy, "<s>%s%s%s</s>", buf_str(&set->before), buf_str(&set->data),
                        buf_str(&set->after)) == 0);
    FUZZ_CHECK(xml_parse(copy.data, copy.len, &doc, &e) == 0);
    root = xml_root(doc, "s");
    FUZZ_CHECK(xml_is(root, "Type", set->type));
    FUZZ_CHECK(set->set_identifier == nullptr ? xml_find(root, "SetIdentifier") == nullptr
                                              : xml_is(root, "SetIdentifier", set->set_identifier));
    say_element(root, &again);
    FUZZ_CHECK(buf_adds(trace, buf_str(&again)) == 0);
    fuzz_say(trace, "\n%s %d %llu\n", set->type, set->has_values, (unsigned long long)set->ttl_s);
    for (size_t i = 0; i < set->values.n; i++) {
        if (set->values.items[i].family != 0) {
            fuzz_say_addr(trace, &set->values.items[i]);
        }
    }
}

static void
write_sets(const char *text, size_t len, const struct route53_sets *sets, struct buf *trace)
{
    struct route53_batch batch = {
        .zone_id = ZONE, .name = NAME, .changes = {route53_trial("A")}, .n = 1};
    struct route53_change_info info = {.id = ""};
    OCF_AWS_CALL struct aws_call c;
    struct err e = {};
    int rc = 0;

    batch.changes[0].old = sets->n == 0 ? nullptr : &sets->items[0];
    route53_change_call(&batch, &c);
    (void)!aws_call_all(fuzz_answers(text, len), &c, 1, fuzz_deadline());
    route53_change_settle(&c, &info);
    e = c.error;
    rc = e.code;
    if (rc == -ERR_BUG) {
        fuzz_say(trace, "the batch does not fit into a request\n");
    } else if (rc < 0) {
        fuzz_error(trace, rc, &e);
    } else {
        fuzz_say(trace, "%s %d\n", info.id, !info.is_pending);
    }
    rc = route53_get_change(fuzz_answers(text, len), "C123ABC", &info, fuzz_deadline(), &e);
    if (rc < 0) {
        fuzz_error(trace, rc, &e);
    } else {
        fuzz_word(info.id);
    }
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    OCF_CLEANUP(route53_sets_done) struct route53_sets sets = {.n = 0};
    struct err e = {};
    int rc = route53_list_sets(fuzz_answers(text, len), ZONE, NAME, &sets, fuzz_deadline(), &e);

    if (rc < 0) {
        route53_sets_done(&sets);
        fuzz_error(trace, rc, &e);
    }
    for (size_t i = 0; i < sets.n; i++) {
        check_set(&sets.items[i], trace);
    }
    read_zones(text, len, trace);
    write_sets(text, len, &sets, trace);
}
