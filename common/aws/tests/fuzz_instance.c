/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Fuzz the answers of IMDS: the token, single words and lists of addresses. Each question gets all
 * pieces of the input, and is asked again when the answer is in the cache.
 */
#include "tests/fuzz.h"

#include "aws/instance.h"
#include "ocf/client.h"

static void
ask_word(struct ocf_ctx *ctx, const char *text, size_t len,
         int (*ask)(struct ec2_instance *n, struct deadline d, struct buf *ret, struct err *e),
         struct buf *trace)
{
    OCF_BUF struct buf first = BUF_INIT(512);
    OCF_BUF struct buf second = BUF_INIT(512);
    struct ec2_instance *n = nullptr;
    struct err e = {};
    int rc = 0;

    (void)fuzz_answers(text, len);
    FUZZ_CHECK(ocf_ec2_instance(ctx, &n, &e) == 0);
    rc = ask(n, fuzz_deadline(), &first, &e);
    if (rc < 0) {
        FUZZ_CHECK(first.len == 0);
        fuzz_error(trace, rc, &e);
        return;
    }
    FUZZ_CHECK(first.len > 0);
    fuzz_word(buf_str(&first));
    fuzz_say(trace, "%s\n", buf_str(&first));
    (void)fuzz_answers("-TIMEOUT", 8);
    FUZZ_CHECK(ask(n, fuzz_deadline(), &second, &e) == 0);
    FUZZ_CHECK(first.len == second.len && memcmp(first.data, second.data, first.len) == 0);
}

static void
ask_nic(struct ocf_ctx *ctx, const char *text, size_t len, struct buf *trace)
{
    struct instance_nic nic = {.eni_id = "untouched"};
    struct instance_nic again;
    struct ec2_instance *n = nullptr;
    struct err e = {};
    int rc = 0;

    (void)fuzz_answers(text, len);
    FUZZ_CHECK(ocf_ec2_instance(ctx, &n, &e) == 0);
    rc = instance_nic(n, FAKE_LINK, fuzz_deadline(), &nic, &e);
    if (rc < 0) {
        FUZZ_CHECK(strcmp(nic.eni_id, "untouched") == 0);
        fuzz_error(trace, rc, &e);
        return;
    }
    fuzz_id(nic.eni_id, "eni", false);
    fuzz_id(nic.vpc_id, "vpc", false);
    fuzz_id(nic.subnet_id, "subnet", false);
    fuzz_say(trace, "%s %s %s\n", nic.eni_id, nic.vpc_id, nic.subnet_id);
    (void)fuzz_answers("-TIMEOUT", 8);
    FUZZ_CHECK(instance_nic(n, FAKE_LINK, fuzz_deadline(), &again, &e) == 0);
    FUZZ_CHECK(strcmp(nic.eni_id, again.eni_id) == 0 && strcmp(nic.vpc_id, again.vpc_id) == 0 &&
               strcmp(nic.subnet_id, again.subnet_id) == 0);
}

static void
ask_addresses(struct ocf_ctx *ctx, const char *text, size_t len, struct buf *trace)
{
    static const char *const leaves[] = {"local-ipv4s", "ipv6s", "public-ipv4s"};
    struct instance_nic nic = {.link = {.name = FAKE_LINK, .mac = FAKE_MAC}, .eni_id = FAKE_ENI};
    struct addr_list list = {.n = 12345};
    struct ec2_instance *n = nullptr;
    struct err e = {};
    struct addr primary;
    int rc = 0;

    (void)fuzz_answers(text, len);
    FUZZ_CHECK(ocf_ec2_instance(ctx, &n, &e) == 0);
    rc = instance_nic_addresses(n, &nic, leaves, ARRAY_LEN(leaves), fuzz_deadline(), &list, &e);
    if (rc < 0) {
        FUZZ_CHECK(list.n == 12345);
        fuzz_error(trace, rc, &e);
        return;
    }
    FUZZ_CHECK(list.n <= ADDR_LIST_MAX);
    for (size_t i = 0; i < list.n; i++) {
        fuzz_say_addr(trace, &list.items[i]);
    }
    (void)fuzz_answers(text, len);
    rc = instance_primary_ip(n, &nic, fuzz_deadline(), &primary, &e);
    if (rc == 0) {
        fuzz_say_addr(trace, &primary);
    } else {
        fuzz_error(trace, rc, &e);
    }
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    static void (*const questions[])(struct ocf_ctx *ctx, const char *text, size_t len,
                                     struct buf *trace) = {ask_nic, ask_addresses};
    static int (*const words[])(struct ec2_instance *n, struct deadline d, struct buf *ret,
                                struct err *e) = {instance_region, instance_id};

    for (size_t i = 0; i < ARRAY_LEN(questions); i++) {
        FAKE_INSTANCE ctx;

        fuzz_node(&ctx);
        questions[i](&ctx, text, len, trace);
    }
    for (size_t i = 0; i < ARRAY_LEN(words); i++) {
        FAKE_INSTANCE ctx;

        fuzz_node(&ctx);
        ask_word(&ctx, text, len, words[i], trace);
    }
}
