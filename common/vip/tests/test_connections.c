/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "base/array.h"
#include "vip/connections.h"

static void
add(struct connections *set, const char *local, const char *peer, uint16_t peer_port)
{
    struct connection c;
    struct addr a;

    assert_true(addr_parse(local, &a));
    c.local = connection_end(&a, htons(5432));
    assert_true(addr_parse(peer, &a));
    c.peer = connection_end(&a, htons(peer_port));
    ARRAY_PUSH(&set->items, &set->n, &c);
}

static void
connections_text_stays_readable_for_other_versions(void **)
{
    OCF_CONNECTIONS struct connections set = {};
    OCF_BUF struct buf text = BUF_INIT(1000);

    add(&set, "10.1.0.10", "10.0.2.101", 0x9c40);
    add(&set, "10.1.0.10", "10.0.2.100", 0x9c42);
    add(&set, "10.1.0.10", "10.0.2.100", 0x9c40);
    add(&set, "10.1.0.10", "10.0.2.100", 0x9c42);
    connections_sort(&set);
    assert_int_equal(connections_write(&set, 0, 1000, &text), 3);
    assert_string_equal(buf_str(&text),
                        "ffff0a01000a153800000000000000000000ffff0a0002649c40,2,59c40,");
}

static void
connections_in_several_parts_are_read_back(void **)
{
    OCF_CONNECTIONS struct connections set = {};
    OCF_CONNECTIONS struct connections parsed = {};

    for (uint16_t port = 1; port < 500; port++) {
        add(&set, "2001:db8::10", port % 2 ? "2001:db8:1::7" : "fd00::1", (uint16_t)(131 * port));
        add(&set, "10.1.0.10", "203.0.113.9", port);
    }
    connections_sort(&set);
    for (size_t next = 0; next < set.n;) {
        OCF_BUF struct buf text = BUF_INIT(100);

        next = connections_write(&set, next, 100, &text);
        assert_false(text.overflowed);
        connections_parse(buf_str(&text), &parsed);
    }
    assert_int_equal(parsed.n, set.n);
    assert_memory_equal(parsed.items, set.items, set.n * sizeof(*set.items));
}

static void
connections_parse_ends_at_a_malformed_item(void **)
{
    static const char *const texts[] = {
        "1,2", "1,+", "1,x,3,", "1,A,3,",
        "1,1000000000000000000000000000000000000000000000000000000000000000000000002,3,"};

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        OCF_CONNECTIONS struct connections set = {};

        connections_parse(texts[i], &set);
        assert_int_equal(set.n, 1);
    }
}

static void
connections_merge_at_the_limit_keeps_the_own_ones(void **)
{
    OCF_CONNECTIONS struct connections set = {NEW(struct connection, CONNECTIONS_MAX), 0};
    OCF_CONNECTIONS struct connections more = {};
    struct addr peer;

    assert_true(addr_parse("10.0.0.1", &peer));
    for (; set.n < CONNECTIONS_MAX - 1; set.n++) {
        set.items[set.n].peer = connection_end(&peer, htons((uint16_t)set.n));
    }
    connections_parse("1,2,", &more);
    connections_merge(&set, &more);
    assert_int_equal(set.n, CONNECTIONS_MAX);
    assert_non_null(connections_find(&set, &more.items[0]));
    assert_null(connections_find(&set, &more.items[1]));
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(connections_text_stays_readable_for_other_versions),
        cmocka_unit_test(connections_in_several_parts_are_read_back),
        cmocka_unit_test(connections_parse_ends_at_a_malformed_item),
        cmocka_unit_test(connections_merge_at_the_limit_keeps_the_own_ones)};

    return cmocka_run_group_tests_name("connections", tests, nullptr, nullptr);
}
