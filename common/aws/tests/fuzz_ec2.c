/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the answers of EC2 about route tables, a network interface and a write. */
#include "tests/fuzz.h"

#include "aws/ec2.h"

#define ENI "eni-0123456789abcdef0"
#define VPC "vpc-0123456789abcdef0"

FUZZ_XML_MUTATOR

static void
check_table(const struct ec2_route_table *t, const struct ec2_table_query *q, struct buf *trace)
{
    fuzz_id(t->id, "rtb", false);
    fuzz_id(t->vpc_id, "vpc", false);
    FUZZ_CHECK(t->n_routes > 0 || q->n_ids > 0);
    fuzz_say(trace, "%s %s\n", t->id, t->vpc_id);
    for (size_t i = 0; i < t->n_routes; i++) {
        const struct ec2_route *r = &t->routes[i];
        bool wanted = q->every_route || (q->local_only && strcmp(r->target, "local") == 0);

        for (size_t k = 0; k < q->n_destinations; k++) {
            wanted = wanted || addr_equal(&q->destinations[k], &r->destination);
        }
        FUZZ_CHECK(wanted && ec2_find_route(t, &r->destination) != nullptr);
        fuzz_word(r->target);
        fuzz_say_addr(trace, &r->destination);
        fuzz_say(trace, "%s %d\n", r->target, r->blackhole);
    }
}

static void
read_tables(const char *text, size_t len, const struct ec2_table_query *q, struct buf *trace)
{
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
    struct err e = {};
    int rc = ec2_describe_route_tables(fuzz_answers(text, len), q, &t, fuzz_deadline(), &e);

    if (rc < 0) {
        FUZZ_CHECK(t.n == 0 && t.tables == nullptr);
        fuzz_error(trace, rc, &e);
        return;
    }
    FUZZ_CHECK(t.n <= EC2_TABLES_MAX);
    for (size_t i = 0; i < t.n; i++) {
        check_table(&t.tables[i], q, trace);
        for (size_t k = 0; k < i; k++) {
            FUZZ_CHECK(strcmp(t.tables[i].id, t.tables[k].id) != 0);
        }
    }
}

static void
read_eni(const char *text, size_t len, struct buf *trace)
{
    bool is_on = false;
    struct err e = {};
    int rc = ec2_get_source_dest_check(fuzz_answers(text, len), ENI, &is_on, fuzz_deadline(), &e);

    if (rc < 0) {
        FUZZ_CHECK(!is_on);
        fuzz_error(trace, rc, &e);
        return;
    }
    fuzz_say(trace, "%d\n", is_on);
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    static const char ids[][AWS_ID_MAX] = {"rtb-0000000a", "rtb-0000000b"};
    struct addr destinations[2];
    struct ec2_table_query q = {
        .vpc_id = VPC, .destinations = destinations, .n_destinations = ARRAY_LEN(destinations)};

    FUZZ_CHECK(addr_parse("10.1.0.10", &destinations[0]));
    FUZZ_CHECK(addr_parse("2001:db8:200::10", &destinations[1]));
    read_tables(text, len, &q, trace);
    q.every_route = true;
    read_tables(text, len, &q, trace);
    q.every_route = false;
    q.local_only = true;
    read_tables(text, len, &q, trace);
    q.local_only = false;
    q.ids = ids;
    q.n_ids = ARRAY_LEN(ids);
    read_tables(text, len, &q, trace);
    read_eni(text, len, trace);
}
