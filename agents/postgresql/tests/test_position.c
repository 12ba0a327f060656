/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "rules/wal_text.h"

#define AT(timeline, lsn) "0000000" #timeline "-0000000000000" #lsn

static struct wal_memory *memory;

static struct position
position(const char *text)
{
    struct position p;

    assert_true(position_parse(text, &memory, &p));
    return p;
}

static struct promotion
record(const char *text)
{
    struct promotion p;

    assert_true(promotion_parse(text, &memory, &p));
    return p;
}

static void
positions_without_ancestry_are_ordered_by_timeline_and_then_lsn(void **)
{
    static const char *const ascending[] = {"",
                                            "00000001-0000000003000148",
                                            "00000001-00000000A0000000",
                                            "00000001-0000000100000000",
                                            "00000002-0000000000000028",
                                            "0000000A-0000000000000028"};

    for (size_t i = 0; i < ARRAY_LEN(ascending); i++) {
        for (size_t k = 0; k < ARRAY_LEN(ascending); k++) {
            assert_int_equal(is_later(position(ascending[i]), position(ascending[k])), i > k);
            assert_int_equal(includes(position(ascending[i]), position(ascending[k])), i >= k);
        }
    }
}

static void
later_position_includes_only_its_ancestors(void **)
{
    static const struct {
        const char *name, *later, *earlier;
        bool includes;
    } cases[] = {
        {"before the fork", AT(2, 500) "/" AT(1, 200), AT(1, 200), true},
        {"beyond the fork", AT(2, 300) "/" AT(1, 200), AT(1, 900), false},
        {"a grandparent", AT(4, 900) "/" AT(2, 500) "/" AT(1, 200), AT(1, 100), true},
        {"older than the known part", AT(4, 900) "/" AT(3, 500), AT(1, 100), true},
        {"one number, two origins", AT(2, 400) "@8/" AT(1, 200), AT(2, 900) "@7/" AT(1, 300),
         false},
        {"one origin, two promotions", AT(2, 400) "@8/" AT(1, 200), AT(2, 900) "@7/" AT(1, 200),
         false},
        {"given up, with a higher number", AT(2, 400) "@8/" AT(1, 200),
         AT(3, 900) "@7/" AT(2, 350) "@6/" AT(1, 300), false},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const struct position a = position(cases[i].later);
        const struct position b = position(cases[i].earlier);

        if (!is_later(a, b) || is_later(b, a) || includes(b, a) ||
            includes(a, b) != cases[i].includes) {
            fail_msg("%s", cases[i].name);
        }
    }
}

#define OWN      "valid:7:n1:" AT(1, 200)
#define OTHERS   "valid:7:n2:" AT(1, 200)
#define CHILD    AT(2, 400) "/" AT(1, 200)
#define GIVEN_UP "superseded:7:n1:" AT(1, 200)
#define STRAY    "stray:0:n1:"

static void
review_accepts_only_what_a_record_explains(void **)
{
    static const struct {
        const char *name, *own, *end;
        bool has_written;
        enum cluster_role role;
        const char *other, *result;
    } cases[] = {
        {"the promoted database", OWN, CHILD, true, CLUSTER_ROLE_UNKNOWN, "", OWN},
        {"its standby", OTHERS, CHILD, false, CLUSTER_ROLE_STANDBY, "", OTHERS},
        {"promoted by hand", OTHERS, AT(3, 500) "/" CHILD, true, CLUSTER_ROLE_UNKNOWN, "", STRAY},
        {"after its own demotion", OWN, AT(3, 500) "/" CHILD, true, CLUSTER_ROLE_UNKNOWN, "",
         STRAY},
        {"started without standby.signal", OTHERS, CHILD, true, CLUSTER_ROLE_UNKNOWN, "", STRAY},
        {"made a standby again", OTHERS, AT(3, 500) "/" CHILD, false, CLUSTER_ROLE_STANDBY,
         "valid:8:n3:" CHILD, "outdated:7:n2:" AT(1, 200)},
        {"a stray stays one", STRAY, CHILD, false, CLUSTER_ROLE_STANDBY, OTHERS, STRAY},
        {"the next promotion", OWN, CHILD, true, CLUSTER_ROLE_UNKNOWN, "valid:8:n3:" CHILD,
         "valid:8:n3:" CHILD},
        {"given up", OWN, CHILD, true, CLUSTER_ROLE_UNKNOWN, "valid:8:n3:" AT(1, 200), GIVEN_UP},
        {"and the other node is off again", GIVEN_UP, CHILD, true, CLUSTER_ROLE_UNKNOWN, "",
         GIVEN_UP},
        {"archived records after the base", OWN, AT(2, 400) "/" AT(1, 300), true,
         CLUSTER_ROLE_UNKNOWN, "", "valid:7:n1:" AT(1, 300)},
        {"the history of a foreign timeline", OWN, AT(3, 400) "/" AT(2, 200) "/" AT(1, 300), true,
         CLUSTER_ROLE_UNKNOWN, "", "valid:7:n1:" AT(2, 200) "/" AT(1, 300)},
        {"an upgrade of the active node", "", CHILD, true, CLUSTER_ROLE_ACTIVE, "",
         "valid:0:n1:" AT(1, 200)},
        {"and a probe before it", "", CHILD, true, CLUSTER_ROLE_UNKNOWN, "", ""},
        {"the active node has lost its file", "", CHILD, true, CLUSTER_ROLE_UNKNOWN, OWN, ""},
        {"stopped in the upgrade, then promoted by hand", "", AT(3, 500) "/" CHILD, true,
         CLUSTER_ROLE_UNKNOWN, OTHERS, STRAY},
        {"to the number of a recorded timeline", "", CHILD, true, CLUSTER_ROLE_UNKNOWN, OTHERS,
         STRAY},
        {"and made a standby again", "", AT(3, 500) "/" CHILD, false, CLUSTER_ROLE_UNKNOWN, OTHERS,
         "outdated:7:n2:" AT(1, 200)},
        {"it follows a node that keeps no records", "", AT(3, 500) "/" CHILD, false,
         CLUSTER_ROLE_FOLLOWER, OTHERS, "valid:0::" CHILD},
        {"and that node is probed", "", AT(3, 500) "/" CHILD, true, CLUSTER_ROLE_UNKNOWN,
         "valid:0::" CHILD, ""},
        {"fenced before the upgrade", "", AT(1, 300), true, CLUSTER_ROLE_UNKNOWN, OTHERS, ""},
        {"an upgrade of a standby", "", CHILD, false, CLUSTER_ROLE_STANDBY, OTHERS, OTHERS},
        {"promoted by hand before that", "", CHILD, true, CLUSTER_ROLE_STANDBY, "", STRAY},
        {"the record was not stored", OTHERS, AT(3, 500) "/" CHILD, true, CLUSTER_ROLE_ACTIVE, "",
         "valid:0:n1:" CHILD},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const struct promotion own = record(cases[i].own);
        const struct promotion other = record(cases[i].other);
        const struct promotion p = review_record(&(struct record_facts){
            "n1", position(cases[i].end), cases[i].has_written, cases[i].role, &own, &other, 1});
        OCF_BUF struct buf text = BUF_INIT(1024);

        promotion_format(&text, &p);
        if (strcmp(buf_str(&text), cases[i].result) != 0) {
            fail_msg("%s: %s", cases[i].name, buf_str(&text));
        }
    }
}

static void
record_does_not_grow_with_the_history(void **)
{
    static struct position chain[3000];
    const struct promotion none = {};
    OCF_BUF struct buf text = BUF_INIT(1024);

    for (uint32_t i = 1; i < ARRAY_LEN(chain); i++) {
        chain[i] = (struct position){i, i * UINT64_C(100), 1799400000 + i,
                                     i > 1 ? &chain[i - 1] : nullptr};
    }
    const struct record_facts f = {.self = "n1", .end = chain[ARRAY_LEN(chain) - 1], .own = &none};
    struct promotion p = record_promotion(&f, 1799500000);

    promotion_format(&text, &p);
    p = record(buf_str(&text));
    assert_true(includes(p.base, f.end) && includes(p.base, chain[5]));
}

static void
malformed_text_is_refused(void **)
{
    static const char *const positions[] = {"00000001",    "00000001-",         "00000001-03000148",
                                            "0/3000148",   AT(1, 200) " alone", AT(2, 200) "/",
                                            AT(2, 200) "@"};
    static const char *const records[] = {"valid", "valid:7:n1",
                                          "valid::n1:", "good:7:n1:", OWN "0"};
    struct position p;
    struct promotion r;

    for (size_t i = 0; i < ARRAY_LEN(positions); i++) {
        assert_false(position_parse(positions[i], &memory, &p));
    }
    for (size_t i = 0; i < ARRAY_LEN(records); i++) {
        assert_false(promotion_parse(records[i], &memory, &r));
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(positions_without_ancestry_are_ordered_by_timeline_and_then_lsn),
        cmocka_unit_test(later_position_includes_only_its_ancestors),
        cmocka_unit_test(review_accepts_only_what_a_record_explains),
        cmocka_unit_test(record_does_not_grow_with_the_history),
        cmocka_unit_test(malformed_text_is_refused),
    };
    int n_failed = cmocka_run_group_tests(tests, nullptr, nullptr);

    wal_memory_free(memory);
    return n_failed;
}
