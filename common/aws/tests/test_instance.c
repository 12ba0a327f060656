/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include <sys/resource.h>

/* An EC2 instance, and what the last call has found or why it has found nothing. */
struct node {
    struct fake *f;
    struct ec2_instance instance;
    char region[64];
    struct instance_nic nic;
    struct addr_list addresses;
    struct err e;
};

static struct node *
new_node(struct fake *f)
{
    struct node *n = calloc(1, sizeof(*n));

    assert_non_null(n);
    n->f = f;
    n->instance.cache = &f->cache;
    imds_init(&n->instance.imds, &f->transport, &f->cache, FAKE_IMDS);
    return n;
}

static void
free_node(struct node **n)
{
    imds_done(&(*n)->instance.imds);
    free(*n);
}

#define NODE OCF_CLEANUP(free_node) struct node

#define REGION "/latest/meta-data/placement/region"

static int
region(struct node *n)
{
    OCF_BUF struct buf b = BUF_INIT(sizeof(n->region) - 1);
    int rc = 0;

    n->e = (struct err){};
    rc = instance_region(&n->instance, fake_deadline(n->f, 10000), &b, &n->e);
    assert_int_equal(n->e.code, rc);
    (void)snprintf(n->region, sizeof(n->region), "%s", buf_str(&b));
    return rc;
}

/* The key under which a value is cached: with the boot id, or another one. */
static void
cache_key(char key[256], const char *what, const char *of, bool this_boot)
{
    char boot_id[37] = "00000000-0000-0000-0000-000000000000";
    int fd = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);

    assert_true(fd >= 0);
    if (this_boot) {
        assert_int_equal(read(fd, boot_id, 36), 36);
    }
    (void)close(fd);
    (void)snprintf(key, 256, "%s %s %s " FAKE_IMDS, what, of, boot_id);
}

static void
instance_region_asked_once_per_boot(void **state)
{
    struct fake *f = *state;
    NODE *first = new_node(f);
    NODE *second = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES(REGION, "ap-northeast-3"));
    assert_int_equal(region(first), 0);
    assert_string_equal(first->region, "ap-northeast-3");
    assert_int_equal(region(second), 0);
    assert_string_equal(second->region, "ap-northeast-3");
    assert_int_equal(f->n_requests, 2);
}

static void
instance_account_is_the_owner_of_the_primary_interface(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf account = BUF_INIT(63);
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES("/latest/meta-data/mac", "02:00:00:00:00:01"),
                IMDS_GIVES("/latest/meta-data/network/interfaces/macs/02:00:00:00:00:01/owner-id",
                           "123456789012"));
    assert_int_equal(instance_account(&n->instance, fake_deadline(f, 10000), &account, &n->e), 0);
    assert_string_equal(buf_str(&account), "123456789012");
    buf_done(&account);
    assert_int_equal(instance_account(&n->instance, fake_deadline(f, 10000), &account, &n->e), 0);
    assert_int_equal(f->n_requests, 3);
}

static void
instance_region_of_another_boot_not_believed(void **state)
{
    struct fake *f = *state;
    char key[256];
    NODE *n = new_node(f);

    cache_key(key, "imds", "meta-data/placement/region", false);
    cache_put(&f->cache, key, "us-east-1", 9);
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES(REGION, "eu-west-1"));
    assert_int_equal(region(n), 0);
    assert_string_equal(n->region, "eu-west-1");
    /* While what this boot has cached is. */
    cache_key(key, "imds", "meta-data/placement/region", true);
    cache_put(&f->cache, key, "us-east-2", 9);
    assert_int_equal(region(n), 0);
    assert_string_equal(n->region, "us-east-2");
}

/* What a metadata service said that was none is not what the right one says. */
static void
instance_region_of_another_metadata_service_not_believed(void **state)
{
    struct fake *f = *state;
    NODE *wrong = new_node(f);
    NODE *n = new_node(f);

    imds_done(&wrong->instance.imds);
    imds_init(&wrong->instance.imds, &f->transport, &f->cache, "http://192.0.2.253");
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN,
                {.url = "http://192.0.2.253" REGION, .status = 200, .answer = "us-east-1"},
                IMDS_GIVES_TOKEN, IMDS_GIVES(REGION, "eu-west-1"));
    assert_int_equal(region(wrong), 0);
    assert_string_equal(wrong->region, "us-east-1");
    assert_int_equal(region(n), 0);
    assert_string_equal(n->region, "eu-west-1");
}

static void
instance_region_not_a_single_word_refused_and_not_cached(void **state)
{
    static const char *const answers[] = {"",           "two words", "a\n",  "<html>",
                                          "\"quoted\"", "it's",      "\x01", "\xc3\xa4"};
    struct fake *f = *state;
    OCF_BUF struct buf b = BUF_INIT(63);
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN);
    for (size_t i = 0; i < ARRAY_LEN(answers); i++) {
        FAKE_SCRIPT(f, IMDS_GIVES(REGION, answers[i]));
        assert_int_equal(instance_region(&n->instance, fake_deadline(f, 10000), &b, &n->e),
                         -ERR_MALFORMED);
        assert_int_equal(n->e.code, -ERR_MALFORMED);
        assert_int_equal(b.len, 0); /* untouched: it is tried again */
    }
    FAKE_SCRIPT(f, IMDS_GIVES(REGION, "eu-west-1"));
    assert_int_equal(instance_region(&n->instance, fake_deadline(f, 10000), &b, &n->e), 0);
    assert_string_equal(buf_str(&b), "eu-west-1");
}

static void
instance_region_too_long_is_told(void **state)
{
    struct fake *f = *state;
    char answer[100] = "";
    NODE *n = new_node(f);

    memset(answer, 'r', sizeof(answer) - 1);
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES(REGION, answer));
    assert_int_equal(region(n), -ERR_TOO_BIG);
}

static void
instance_region_without_one_is_no_answer_of_imds(void **state)
{
    struct fake *f = *state;
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, {.method = "GET", .status = 404});
    assert_int_equal(region(n), -ERR_MALFORMED);
    assert_string_equal(n->e.text, "metadata service has no meta-data/placement/region");
    FAKE_SCRIPT(f, {.method = "GET", .status = 403});
    assert_int_equal(region(n), -ERR_IMDS_DISABLED);
}

/* Look for a NIC; a failure leaves what was there. */
static int
nic(struct node *n, const char *interface)
{
    int rc = 0;

    n->nic = (struct instance_nic){.eni_id = "before"};
    n->e = (struct err){};
    rc = instance_nic(&n->instance, interface, fake_deadline(n->f, 10000), &n->nic, &n->e);
    assert_int_equal(n->e.code, rc);
    assert_int_equal(strcmp(n->nic.eni_id, "before") == 0, rc < 0);
    return rc;
}

static void
instance_nic_primary_by_its_mac(void **state)
{
    struct fake *f = *state;
    NODE *first = new_node(f);
    NODE *second = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES("/latest/meta-data/mac", FAKE_MAC), IMDS_GIVES_IDS);
    assert_int_equal(nic(first, nullptr), 0);
    assert_string_equal(first->nic.link.name, "lo");
    assert_string_equal(first->nic.link.mac, FAKE_MAC);
    assert_string_equal(first->nic.eni_id, FAKE_ENI);
    assert_string_equal(first->nic.vpc_id, FAKE_VPC);
    assert_string_equal(first->nic.subnet_id, FAKE_SUBNET);
    /* The three ids are asked for together. */
    assert_int_equal(f->requests[2].batch, f->requests[4].batch);
    /* A warm node asks nothing. */
    assert_int_equal(nic(second, nullptr), 0);
    assert_string_equal(second->nic.eni_id, FAKE_ENI);
    assert_string_equal(second->nic.link.name, "lo");
    assert_int_equal(f->n_requests, 5);
}

static void
instance_nic_named_needs_no_primary(void **state)
{
    struct fake *f = *state;
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS);
    assert_int_equal(nic(n, "lo"), 0);
    assert_string_equal(n->nic.eni_id, FAKE_ENI);
    assert_int_equal(fake_count(f, "meta-data/mac"), 0);
}

static void
instance_nic_unknown_name_is_wrong_on_this_host(void **state)
{
    struct fake *f = *state;
    NODE *n = new_node(f);

    assert_int_equal(nic(n, "nope"), -ERR_PARAM_LOCAL);
    assert_begins(n->e.text, "interface=\"nope\": ");
    assert_non_null(strstr(n->e.text, "lo")); /* what there is */
    assert_int_equal(f->n_requests, 0);
}

static void
instance_nic_primary_without_link_is_no_parameter(void **state)
{
    struct fake *f = *state;
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES("/latest/meta-data/mac", "02:00:00:00:fe:ed"));
    assert_int_equal(nic(n, nullptr), -ERR_NO_LINK);
    assert_non_null(strstr(n->e.text, "02:00:00:00:fe:ed"));
}

static void
instance_nic_link_that_is_no_eni_is_told(void **state)
{
    struct fake *f = *state;
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, {.url = FAKE_MACS, .status = 404, .times = 3});
    assert_int_equal(nic(n, "lo"), -ERR_PARAM_LOCAL);
    assert_string_equal(n->e.text, "interface \"lo\" (" FAKE_MAC
                                   ") is not a network interface (ENI) of this EC2 instance");
}

static void
instance_nic_unreadable_ids_refused_and_not_cached(void **state)
{
    static const struct {
        const char *name;
        const char *eni;
        const char *vpc;
        const char *subnet;
    } cases[] = {
        {"not an ENI", "i-0123456789abcdef0", FAKE_VPC, FAKE_SUBNET},
        {"not a VPC", FAKE_ENI, "vpc-xyz", FAKE_SUBNET},
        {"not a subnet", FAKE_ENI, FAKE_VPC, "subnet-"},
        {"empty", "", FAKE_VPC, FAKE_SUBNET},
        {"all empty", "", "", ""},
        {"two in one", FAKE_ENI " " FAKE_ENI, FAKE_VPC, FAKE_SUBNET},
        {"too long", FAKE_ENI "0123456789abcdef0123456789abcdef", FAKE_VPC, FAKE_SUBNET},
        {"HTML", "<html>", "<html>", "<html>"},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        NODE *n = new_node(f);

        print_message("  %s\n", cases[i].name);
        FAKE_SCRIPT(f, IMDS_GIVES(FAKE_MACS "interface-id", cases[i].eni),
                    IMDS_GIVES(FAKE_MACS "vpc-id", cases[i].vpc),
                    IMDS_GIVES(FAKE_MACS "subnet-id", cases[i].subnet));
        assert_int_equal(nic(n, "lo"), -ERR_MALFORMED);
        assert_non_null(strstr(n->e.text, FAKE_MAC));
    }
}

static void
instance_nic_oversized_ids_refused(void **state)
{
    struct fake *f = *state;
    char answer[1000] = "";
    NODE *n = new_node(f);

    memset(answer, 'x', sizeof(answer) - 1);
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES(FAKE_MACS "interface-id", answer),
                IMDS_GIVES(FAKE_MACS "vpc-id", FAKE_VPC),
                IMDS_GIVES(FAKE_MACS "subnet-id", FAKE_SUBNET));
    assert_int_equal(nic(n, "lo"), -ERR_MALFORMED);
}

static void
instance_nic_one_id_lost_hands_on_its_error(void **state)
{
    struct fake *f = *state;
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES(FAKE_MACS "interface-id", FAKE_ENI),
                IMDS_GIVES(FAKE_MACS "subnet-id", FAKE_SUBNET),
                {.url = FAKE_MACS "vpc-id", .status = 403});
    assert_int_equal(nic(n, "lo"), -ERR_IMDS_DISABLED);
    assert_true(n->e.text[0] != '\0');
}

static void
instance_nic_cancelled_tells_so(void **state)
{
    struct fake *f = *state;
    NODE *n = new_node(f);

    f->cancel_sleep = 1;
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES(FAKE_MACS "interface-id", FAKE_ENI),
                IMDS_GIVES(FAKE_MACS "subnet-id", FAKE_SUBNET),
                {.url = FAKE_MACS "vpc-id", .status = 503, .times = FAKE_ALWAYS});
    assert_int_equal(nic(n, "lo"), -ERR_CANCELLED);
}

static void
instance_nic_cached_for_this_boot_and_mac_only(void **state)
{
    static const char other[] = "eni-00000000 vpc-00000000 subnet-00000000";
    struct fake *f = *state;
    char key[256];
    NODE *n = new_node(f);

    cache_key(key, "nic", FAKE_MAC, false);
    cache_put(&f->cache, key, other, strlen(other));
    cache_key(key, "nic", "02:00:00:00:00:01", true);
    cache_put(&f->cache, key, other, strlen(other));
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS);
    assert_int_equal(nic(n, "lo"), 0);
    assert_string_equal(n->nic.eni_id, FAKE_ENI);
    cache_key(key, "nic", FAKE_MAC, true);
    cache_put(&f->cache, key, other, strlen(other));
    assert_int_equal(nic(n, "lo"), 0);
    assert_string_equal(n->nic.eni_id, "eni-00000000");
    /* An entry that cannot be read is asked for anew. */
    cache_put(&f->cache, key, "junk", 4);
    FAKE_SCRIPT(f, IMDS_GIVES_IDS);
    assert_int_equal(nic(n, "lo"), 0);
    assert_string_equal(n->nic.eni_id, FAKE_ENI);
}

/* "Not found" is about what AWS does not have: an agent would take the resource for lost. */
static void
instance_nic_primary_that_imds_lacks_is_not_not_found(void **state)
{
    struct fake *f = *state;
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_LACKS("/latest/meta-data/mac"));
    assert_int_equal(nic(n, nullptr), -ERR_MALFORMED);
}

static void
instance_instance_id_asked_once_per_boot(void **state)
{
    struct fake *f = *state;
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN,
                IMDS_GIVES("/latest/meta-data/instance-id", "i-0123456789abcdef0"));
    for (unsigned i = 0; i < 2; i++) {
        OCF_BUF struct buf id = BUF_INIT(63);

        assert_int_equal(instance_id(&n->instance, fake_deadline(f, 10000), &id, &n->e), 0);
        assert_string_equal(buf_str(&id), "i-0123456789abcdef0");
    }
    assert_int_equal(f->n_requests, 2);
}

static void
instance_check_interface_by_name(void **)
{
    struct err e = {};

    assert_int_equal(instance_check_interface(nullptr, &e), 0);
    assert_int_equal(instance_check_interface(FAKE_LINK, &e), 0);
    assert_int_equal(e.code, 0);
    assert_int_equal(instance_check_interface("nope", &e), -ERR_PARAM_LOCAL);
    assert_int_equal(e.code, -ERR_PARAM_LOCAL);
    assert_begins(e.text, "interface=\"nope\": ");
    assert_non_null(strstr(e.text, FAKE_LINK));
    assert_int_equal(instance_check_interface("", &e), -ERR_PARAM_LOCAL);
    assert_int_equal(instance_check_interface("l", &e), -ERR_PARAM_LOCAL);
    assert_int_equal(instance_check_interface("loo", &e), -ERR_PARAM_LOCAL);
    assert_int_equal(instance_check_interface("a-name-longer-than-any-link", &e), -ERR_PARAM_LOCAL);
}

/* A host that cannot tell does not make the parameter wrong, which would ban the node. */
static void
instance_interface_that_the_host_cannot_look_for_is_no_parameter(void **state)
{
    struct fake *f = *state;
    struct instance_nic found = {.eni_id = "before"};
    struct err checked = {};
    struct rlimit old;
    struct rlimit none;
    int rc_checked = 0;
    int rc_looked = 0;
    NODE *n = new_node(f);

    assert_int_equal(getrlimit(RLIMIT_NOFILE, &old), 0);
    none = (struct rlimit){.rlim_cur = 0, .rlim_max = old.rlim_max};
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &none), 0);
    rc_checked = instance_check_interface(FAKE_LINK, &checked);
    rc_looked = instance_nic(&n->instance, FAKE_LINK, fake_deadline(f, 10000), &found, &n->e);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &old), 0);
    assert_int_equal(rc_checked, -ERR_SYSTEM);
    assert_int_equal(checked.code, -ERR_SYSTEM);
    assert_non_null(strstr(checked.text, strerror(EMFILE)));
    assert_int_equal(rc_looked, -ERR_SYSTEM);
    assert_int_equal(n->e.code, -ERR_SYSTEM);
    assert_string_equal(found.eni_id, "before");
}

/* --- addresses of a NIC --------------------------------------------------------------------- */

/* Read lists of addresses; a failure leaves what was there. */
static int
addresses(struct node *n, const char *const *leaves, size_t n_leaves)
{
    struct instance_nic nic = {.link = {.mac = FAKE_MAC}};
    int rc = 0;

    n->addresses = (struct addr_list){.n = 7};
    n->e = (struct err){};
    rc = instance_nic_addresses(&n->instance, &nic, leaves, n_leaves, fake_deadline(n->f, 10000),
                                &n->addresses, &n->e);
    assert_int_equal(n->e.code, rc);
    assert_true(rc == 0 || n->addresses.n == 7);
    return rc;
}

static void
assert_addresses(const struct addr_list *found, const char *const wanted[4])
{
    size_t n = 0;
    char text[ADDR_TEXT_MAX];

    for (; n < 4 && wanted[n] != nullptr; n++) {
        assert_true(n < found->n);
        assert_string_equal(addr_text(&found->items[n], text), wanted[n]);
    }
    assert_int_equal(found->n, n);
}

static void
instance_nic_addresses_words_of_a_leaf(void **state)
{
    static const struct {
        const char *answer; /* nullptr: 404 */
        const char *wanted[4];
    } cases[] = {
        {"10.0.1.10", {"10.0.1.10"}},
        {"10.0.1.10\n", {"10.0.1.10"}},
        {"10.0.1.10\n10.0.1.100\n10.0.1.11", {"10.0.1.10", "10.0.1.100", "10.0.1.11"}},
        {"10.0.1.10\r\n10.0.1.11\r\n", {"10.0.1.10", "10.0.1.11"}},
        {"10.0.1.10 10.0.1.11", {"10.0.1.10", "10.0.1.11"}},
        {"2001:0DB8::0001\n2001:db8::2", {"2001:db8::1", "2001:db8::2"}},
        {"", {nullptr}},
        {nullptr, {nullptr}},
    };
    static const char *const leaf[] = {"local-ipv4s"};
    struct fake *f = *state;
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        FAKE_SCRIPT(f, {.url = FAKE_IMDS FAKE_MACS "local-ipv4s",
                        .status = cases[i].answer == nullptr ? 404 : 200,
                        .answer = cases[i].answer});
        assert_int_equal(addresses(n, leaf, 1), 0);
        assert_addresses(&n->addresses, cases[i].wanted);
        assert_int_equal(n->e.code, 0);
        assert_int_equal(f->n_requests, i + 2); /* never from the cache */
    }
}

static void
instance_nic_addresses_of_all_leaves_at_once_in_their_order(void **state)
{
    static const char *const leaves[] = {"local-ipv4s", "ipv6s", "public-ipv4s",
                                         "ipv4-associations/52.9.0.12"};
    struct fake *f = *state;
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN,
                IMDS_GIVES(FAKE_MACS "ipv4-associations/52.9.0.12", "10.0.1.10"),
                IMDS_GIVES(FAKE_MACS "local-ipv4s", "10.0.1.10\n10.0.1.11"),
                IMDS_LACKS(FAKE_MACS "ipv6s"), IMDS_GIVES(FAKE_MACS "public-ipv4s", "52.9.0.12"));
    assert_int_equal(addresses(n, leaves, ARRAY_LEN(leaves)), 0);
    assert_addresses(&n->addresses,
                     (const char *const[4]){"10.0.1.10", "10.0.1.11", "52.9.0.12", "10.0.1.10"});
    assert_int_equal(f->n_requests, 5);
    assert_int_equal(f->n_waves, 2); /* the token, then all of them */
    for (size_t i = 0; i < ARRAY_LEN(leaves); i++) {
        const char *url = f->requests[i + 1].url;

        assert_begins(url, FAKE_IMDS FAKE_MACS);
        assert_string_equal(url + strlen(FAKE_IMDS FAKE_MACS), leaves[i]);
    }
}

static void
instance_nic_addresses_what_is_none_is_refused(void **state)
{
    static const char *const answers[] = {
        "<html/>",
        "10.0.1",
        "10.0.1.10/32",
        "10.0.1.10\nx",
        "10.0.1.10,10.0.1.11",
        "\n10.0.1.10",
        "0123456789012345678901234567890123456789012345678901234567890123456789",
    };
    static const char *const leaves[] = {"local-ipv4s", "ipv6s"};
    struct fake *f = *state;
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN);
    for (size_t i = 0; i < ARRAY_LEN(answers); i++) {
        print_message("  %s\n", answers[i]);
        FAKE_SCRIPT(f, IMDS_GIVES(FAKE_MACS "local-ipv4s", "10.0.1.10"),
                    IMDS_GIVES(FAKE_MACS "ipv6s", answers[i]));
        assert_int_equal(addresses(n, leaves, ARRAY_LEN(leaves)), -ERR_MALFORMED);
        assert_non_null(strstr(n->e.text, FAKE_MAC "/ipv6s"));
    }
}

static void
instance_nic_addresses_as_many_as_a_list_holds(void **state)
{
    static const char *const leaves[] = {"local-ipv4s", "ipv6s"};
    struct fake *f = *state;
    OCF_BUF struct buf most = BUF_INIT(65536);
    NODE *n = new_node(f);

    for (unsigned i = 1; i < ADDR_LIST_MAX; i++) {
        assert_int_equal(buf_addf(&most, "10.0.1.%u\n", i), 0);
    }
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES(FAKE_MACS "local-ipv4s", most.data),
                IMDS_GIVES(FAKE_MACS "ipv6s", "2001:db8::1"),
                IMDS_GIVES(FAKE_MACS "local-ipv4s", most.data),
                IMDS_GIVES(FAKE_MACS "ipv6s", "2001:db8::1\n2001:db8::2"));
    assert_int_equal(addresses(n, leaves, ARRAY_LEN(leaves)), 0);
    assert_int_equal(n->addresses.n, ADDR_LIST_MAX);
    assert_int_equal(addresses(n, leaves, ARRAY_LEN(leaves)), -ERR_MALFORMED);
}

static void
instance_nic_addresses_more_leaves_than_can_be_asked_refused(void **state)
{
    static const char *const leaves[INSTANCE_LEAVES_MAX + 1] = {"a", "b", "c", "d", "e"};
    struct fake *f = *state;
    NODE *n = new_node(f);

    assert_int_equal(addresses(n, leaves, ARRAY_LEN(leaves)), -ERR_BUG);
    assert_int_equal(f->n_requests, 0);
}

static void
instance_nic_addresses_one_lost_hands_on_its_error(void **state)
{
    static const char *const leaves[] = {"local-ipv4s", "ipv6s"};
    struct fake *f = *state;
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_LACKS(FAKE_MACS "local-ipv4s"),
                {.url = FAKE_MACS "ipv6s", .status = 403});
    assert_int_equal(addresses(n, leaves, ARRAY_LEN(leaves)), -ERR_IMDS_DISABLED);
    f->cancel_sleep = f->n_sleeps + 1;
    FAKE_SCRIPT(f, IMDS_GIVES(FAKE_MACS "local-ipv4s", "10.0.1.10"),
                {.url = FAKE_MACS "ipv6s", .status = 503, .times = FAKE_ALWAYS});
    assert_int_equal(addresses(n, leaves, ARRAY_LEN(leaves)), -ERR_CANCELLED);
}

static void
instance_primary_ip_is_the_first_and_asked_once(void **state)
{
    const struct instance_nic lo = {.link = {.name = "lo", .mac = FAKE_MAC}, .eni_id = FAKE_ENI};
    struct fake *f = *state;
    struct addr found = {};
    char text[ADDR_TEXT_MAX];
    NODE *n = new_node(f);

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, {.url = FAKE_MACS "local-ipv4s", .status = 404});
    assert_int_equal(instance_primary_ip(&n->instance, &lo, fake_deadline(f, 10000), &found, &n->e),
                     -ERR_NOT_FOUND);
    assert_non_null(strstr(n->e.text, FAKE_ENI));
    assert_int_equal(found.family, 0);
    FAKE_SCRIPT(f, IMDS_GIVES(FAKE_MACS "local-ipv4s", "10.0.2.50\n10.0.2.5"));
    for (int i = 0; i < 2; i++) {
        found = (struct addr){};
        assert_int_equal(
            instance_primary_ip(&n->instance, &lo, fake_deadline(f, 10000), &found, &n->e), 0);
        assert_string_equal(addr_text(&found, text), "10.0.2.50");
    }
    assert_int_equal(f->n_requests, 3);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(instance_region_asked_once_per_boot),
        FAKE_TEST(instance_account_is_the_owner_of_the_primary_interface),
        FAKE_TEST(instance_region_of_another_boot_not_believed),
        FAKE_TEST(instance_region_of_another_metadata_service_not_believed),
        FAKE_TEST(instance_region_not_a_single_word_refused_and_not_cached),
        FAKE_TEST(instance_region_too_long_is_told),
        FAKE_TEST(instance_region_without_one_is_no_answer_of_imds),
        FAKE_TEST(instance_nic_primary_by_its_mac),
        FAKE_TEST(instance_nic_named_needs_no_primary),
        FAKE_TEST(instance_nic_unknown_name_is_wrong_on_this_host),
        FAKE_TEST(instance_nic_primary_without_link_is_no_parameter),
        FAKE_TEST(instance_nic_link_that_is_no_eni_is_told),
        FAKE_TEST(instance_nic_unreadable_ids_refused_and_not_cached),
        FAKE_TEST(instance_nic_oversized_ids_refused),
        FAKE_TEST(instance_nic_one_id_lost_hands_on_its_error),
        FAKE_TEST(instance_nic_cancelled_tells_so),
        FAKE_TEST(instance_nic_cached_for_this_boot_and_mac_only),
        FAKE_TEST(instance_primary_ip_is_the_first_and_asked_once),
        FAKE_TEST(instance_nic_primary_that_imds_lacks_is_not_not_found),
        FAKE_TEST(instance_instance_id_asked_once_per_boot),
        FAKE_TEST(instance_check_interface_by_name),
        FAKE_TEST(instance_interface_that_the_host_cannot_look_for_is_no_parameter),
        FAKE_TEST(instance_nic_addresses_words_of_a_leaf),
        FAKE_TEST(instance_nic_addresses_of_all_leaves_at_once_in_their_order),
        FAKE_TEST(instance_nic_addresses_what_is_none_is_refused),
        FAKE_TEST(instance_nic_addresses_as_many_as_a_list_holds),
        FAKE_TEST(instance_nic_addresses_more_leaves_than_can_be_asked_refused),
        FAKE_TEST(instance_nic_addresses_one_lost_hands_on_its_error),
    };

    return cmocka_run_group_tests_name("instance", tests, nullptr, nullptr);
}
