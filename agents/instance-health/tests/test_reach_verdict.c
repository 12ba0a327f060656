/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test which series of pings lead to which value of the attribute reach-RESOURCE. */
#include "tests/harness.h"

#include "../reach_verdict.h"

#include <errno.h>

constexpr int INTERVAL_MS = 10000;

/*
 * Run one monitor on n2. The character says what happens:
 *
 *   i  the address answers ICMP           t  the address answers only TCP
 *   s  only n1 answers                    T  only n1 answers, and only TCP
 *   b  nothing answers                    m  the resource runs on n3, and only n3 answers
 *   c  n1 does not report "here"          x  the resource is stopped
 *   h  the resource runs on this node     l  the address is on the loopback interface here
 *   e  no socket can be opened
 */
static void
monitor(struct reach *r, char what, uint64_t now_ms)
{
    const char *active = what == 'x' ? "" : what == 'h' ? "n2" : what == 'm' ? "n3" : "n1";
    unsigned node_answers = what == 'b' ? 0 : what == 'T' ? PING_TCP : PING_ICMP | PING_TCP;
    struct reach_sample s = {
        .at_ms = now_ms, .is_local = what == 'h' || what == 'l', .is_active = what == 'h'};

    reach_set_active(r, active, now_ms);
    r->active_address = (struct addr){};
    assert_true(what == 'c' || what == 'x' || addr_parse("10.0.2.10", &r->active_address));
    s.address.methods = s.is_local ? 0 : PING_ICMP | PING_TCP;
    s.address.answered = what == 'i' ? PING_ICMP : what == 't' ? PING_TCP : 0;
    s.address.error = what == 'e' ? EMFILE : 0;
    s.active_node = reach_comparison(r, &s.address);
    s.active_node.answered = s.active_node.methods & node_answers;
    (void)reach_update(r, &s);
}

static void
each_series_of_pings_has_its_verdicts(void **)
{
    static const struct {
        const char *monitors;
        const char *verdicts; /* after each monitor; "-" means no attribute, and "?" unknown */
        const char *reason;   /* a part of the last reason */
    } cases[] = {
        /* A fault counts after 60 s, and ends with the first answer. */
        {"isssssss", "11111110", "10.1.0.10 has stopped answering, but n1 (10.0.2.10) answers"},
        {"isssssssi", "111111101", ""},
        {"tTTTTTTT", "11111110", "has stopped answering"},
        {"issssssissssss", "11111111111111", ""},
        /* The active node may report "here" late. */
        {"icssssss", "11111110", "has stopped answering"},
        /* The resource moves or stops. */
        {"issssmmmmmmm", "1111111????0", "but n3 "},
        {"issssssxxxxxxxi", "1111111-------1", ""},
        {"ixxxxxxxs", "1-------?", "no answer from 10.1.0.10 yet"},
        {"ilhhsi", "11hh11", ""},
        {"hsi", "h?1", ""},
        /* The active node is lost, or a firewall blocks it. */
        {"ibbbbbbb", "1111111?", "neither 10.1.0.10 nor n1 (10.0.2.10) answers"},
        {"ibbbbbbss", "1111111??", "yet"},
        {"isssssssbbbbbbb", "11111110???????", "neither"},
        {"iTTTTTTT", "1111111?", "neither"},
        /* This node has booted during the fault, or its subnet has no route. */
        {"ssssssss", "????????", "10.1.0.10 has never answered this node, but n1 (10.0.2.10) does"},
        {"iccccccc", "1111111?", "n1 does not report that it has the address"},
        {"lllllll", "???????", "has the address too"},
        {"ieeeeeee", "1111111?", "cannot open a socket"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct reach r = {.resource = "vip"};
        char verdicts[32] = "";
        struct err why = {};

        assert_true(addr_parse("10.1.0.10", &r.address));
        for (size_t k = 0; cases[i].monitors[k] != '\0'; k++) {
            uint64_t now_ms = (k + 1) * INTERVAL_MS;

            why = (struct err){};
            monitor(&r, cases[i].monitors[k], now_ms);
            verdicts[k] = "-h1?0"[reach_verdict(&r, now_ms, &why)];
            assert_int_equal(why.advice[0] != '\0', strchr("?0", verdicts[k]) != nullptr);
        }
        assert_string_equal(verdicts, cases[i].verdicts);
        assert_non_null(strstr(why.text, cases[i].reason));
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_series_of_pings_has_its_verdicts)};

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
