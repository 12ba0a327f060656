/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The comparison of two regions' databases, with the cases that its model leaves out. */
#include "tests/harness.h"

#include "rules/lineage_text.h"

#define FIRST  "7\n00000001-000000000000000A t1 1000\n"
#define FORCED FIRST "00000002-0000000000000032 o1 2000\n"
#define AGAIN  FIRST "00000002-0000000000000032 t1 2000\n"

#define AT(timeline_, lsn_) ((struct position){.timeline = (timeline_), .lsn = (lsn_)})
#define NONE                AT(0, 0)

static struct wal_memory *memory;

static struct database
database(enum database_role role, struct position end, const char *lineage, uint64_t epoch,
         uint64_t written_s)
{
    struct database d = {
        .role = role, .end = end, .heartbeat_epoch = epoch, .written_s = written_s};

    assert_true(lineage_parse(lineage, &memory, &d));
    return d;
}

#define PASSIVE(...) database(DATABASE_PASSIVE, __VA_ARGS__)
#define OLD          PASSIVE(AT(2, 60), FIRST, 1000, 1900)
#define LATER        PASSIVE(AT(3, 55), FORCED, 2000, 2100)

static void
lineage_keeps_its_text_and_the_digest_of_earlier_versions(void **)
{
    OCF_BUF struct buf text = BUF_INIT(1024);
    const struct database d = LATER;

    lineage_format(&text, &d);
    assert_string_equal(buf_str(&text), FORCED);
    /* echo 7 | sha256sum | cut -c -16 */
    assert_int_equal(lineage_digest("7\n"), 0x10159baf262b43a9);
    assert_int_equal(lineage_parse_digest("00000000000000ff:1", 16), 255);
    assert_int_equal(lineage_parse_digest("ff", 2), 0);
    assert_int_equal(lineage_parse_digest("00000000000000fg", 16), 0);
}

static void
damaged_lineage_is_refused(void **)
{
    static const char *const texts[] = {"",
                                        "x\n",
                                        "7\n\n" FIRST,
                                        FIRST "00000002-32 o1 2000\n",
                                        FIRST "00000002-0000000000000032 o1\n",
                                        FORCED "1"};

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        assert_false(lineage_parse(texts[i], &memory, &(struct database){}));
    }
}

static void
expect_standings(struct database own, struct database other, enum standing there,
                 enum standing back)
{
    assert_int_equal(lineage_standing(&own, &other), there);
    assert_int_equal(lineage_standing(&other, &own), back);
}

static void
takeover_covers_or_gives_up_the_former_region(void **)
{
    expect_standings(LATER, PASSIVE(AT(2, 50), FIRST, 1000, 1900), STANDING_COVERED,
                     STANDING_NEWER);
    expect_standings(LATER, OLD, STANDING_GIVEN_UP, STANDING_NEWER);
    /* Version 0.3.0 has forced its way back. */
    expect_standings(LATER, PASSIVE(AT(3, 70), FIRST, 3000, 3100), STANDING_NEWER,
                     STANDING_GIVEN_UP);
    /* The takeover was cancelled. */
    expect_standings(PASSIVE(AT(2, 50), FORCED, 1000, 1800), OLD, STANDING_NEWER, STANDING_COVERED);
    /* The file of a copy lags behind its WAL. */
    expect_standings(LATER, PASSIVE(AT(3, 55), FIRST, 2000, 2100), STANDING_COVERED,
                     STANDING_COVERED);
}

static void
only_the_operator_chooses_between_diverged_data(void **)
{
    struct database others[] = {PASSIVE(AT(2, 60), FIRST, 1000, 2200), /* after a false alarm */
                                PASSIVE(AT(2, 60), FIRST, 0, 0), PASSIVE(AT(1, 5), "8", 0, 1),
                                LATER};

    others[3].record.state = RECORD_STRAY;
    for (size_t i = 0; i < ARRAY_LEN(others); i++) {
        expect_standings(LATER, others[i], STANDING_DIVERGED, STANDING_DIVERGED);
    }
}

static bool
is_superseded(const char *lineage, uint64_t epoch, struct database other)
{
    const struct database own = database(DATABASE_STANDBY, NONE, lineage, epoch, 0);

    return lineage_has_later_epoch(&other, 1, &own) == ANSWER_YES;
}

static void
grants_of_0_3_0_count_without_a_line(void **)
{
    assert_true(is_superseded(FIRST, 1000, LATER));
    assert_false(is_superseded(FIRST, 3000, LATER));
    assert_true(
        is_superseded(FORCED, 2000, database(DATABASE_PRIMARY, AT(3, 70), FIRST, 3000, 3100)));
    /* A node of that version writes the time of the ticket instead of its epoch. */
    assert_false(is_superseded(FORCED, 2000, PASSIVE(AT(3, 55), FORCED, 2001, 2100)));
}

static void
of_two_grants_in_one_second_one_serves(void **)
{
    assert_int_not_equal(
        is_superseded(FORCED, 2000, database(DATABASE_STANDBY, AT(2, 50), AGAIN, 1000, 1900)),
        is_superseded(AGAIN, 2000, database(DATABASE_STANDBY, AT(2, 50), FORCED, 1000, 1900)));
}

static void
foreign_database_neither_supersedes_nor_replaces(void **)
{
    const struct database foreign = database(DATABASE_PRIMARY, AT(3, 55), "8" FORCED, 2000, 2100);
    const struct database own = OLD;
    const struct discard_facts f =
        lineage_discard_facts(&(struct copy_facts){.own = &own, .source = &foreign});

    assert_false(is_superseded(FIRST, 1000, foreign));
    assert_int_equal(may_discard(&f), DISCARD_NO_FOREIGN);
}

static enum copy_verdict
after_failover(struct position shared, struct position acknowledged)
{
    const struct database source = database(DATABASE_PRIMARY, AT(3, 55), FIRST, 1000, 1950);
    const struct database own = OLD;

    return lineage_may_follow(&(struct copy_facts){&own, &source, shared, acknowledged});
}

static void
copy_is_rewound_only_over_records_that_were_not_acknowledged(void **)
{
    assert_int_equal(after_failover(AT(2, 60), NONE), COPY_FOLLOW);
    assert_int_equal(after_failover(AT(2, 50), AT(2, 50)), COPY_REWIND);
    assert_int_equal(after_failover(AT(2, 50), AT(2, 51)), COPY_KEEP);
    assert_int_equal(after_failover(AT(2, 50), NONE), COPY_KEEP);
    assert_int_equal(after_failover(NONE, AT(2, 40)), COPY_KEEP);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lineage_keeps_its_text_and_the_digest_of_earlier_versions),
        cmocka_unit_test(damaged_lineage_is_refused),
        cmocka_unit_test(takeover_covers_or_gives_up_the_former_region),
        cmocka_unit_test(only_the_operator_chooses_between_diverged_data),
        cmocka_unit_test(grants_of_0_3_0_count_without_a_line),
        cmocka_unit_test(of_two_grants_in_one_second_one_serves),
        cmocka_unit_test(foreign_database_neither_supersedes_nor_replaces),
        cmocka_unit_test(copy_is_rewound_only_over_records_that_were_not_acknowledged),
    };
    const int n_failed = cmocka_run_group_tests(tests, nullptr, nullptr);

    wal_memory_free(memory);
    return n_failed;
}
