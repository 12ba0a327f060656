/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "replication/regions.h"

static void
force_overrides_only_silence_and_a_known_loss(void **)
{
    static const struct {
        enum standing remote, sibling;
        enum takeover_verdict plain, forced;
    } cases[] = {
        {STANDING_COVERED, STANDING_COVERED, TAKEOVER_YES, TAKEOVER_YES},
        {STANDING_GIVEN_UP, STANDING_GIVEN_UP, TAKEOVER_YES, TAKEOVER_YES},
        {STANDING_SILENT, STANDING_COVERED, TAKEOVER_NO_REMOTE, TAKEOVER_WITH_LOSS},
        {STANDING_NEWER, STANDING_COVERED, TAKEOVER_NO_REMOTE, TAKEOVER_WITH_LOSS},
        {STANDING_UNREADABLE, STANDING_COVERED, TAKEOVER_NO_REMOTE, TAKEOVER_NO_REMOTE},
        {STANDING_ACTIVE, STANDING_COVERED, TAKEOVER_NO_REMOTE, TAKEOVER_NO_REMOTE},
        {STANDING_COVERED, STANDING_SILENT, TAKEOVER_NO_SIBLING, TAKEOVER_WITH_LOSS},
        {STANDING_COVERED, STANDING_DIVERGED, TAKEOVER_NO_SIBLING, TAKEOVER_WITH_LOSS},
        {STANDING_COVERED, STANDING_NEWER, TAKEOVER_NO_SIBLING, TAKEOVER_NO_SIBLING},
        {STANDING_COVERED, STANDING_ACTIVE, TAKEOVER_NO_SIBLING, TAKEOVER_NO_SIBLING},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct takeover_facts f = {false, true, cases[i].remote, cases[i].sibling};

        assert_int_equal(may_take_over(&f), cases[i].plain);
        f.is_forced = true;
        assert_int_equal(may_take_over(&f), cases[i].forced);
        f.can_promote = false;
        assert_true(may_take_over(&f) > TAKEOVER_WITH_LOSS);
    }
}

static void
release_needs_a_takeover_that_can_follow(void **)
{
    static const struct {
        struct release_facts facts;
        enum release_verdict verdict;
    } cases[] = {
        {{.is_managed = true, .replicates = true, .all_answer = true}, RELEASE_YES},
        {{.is_managed = true, .replicates = true}, RELEASE_NO_ANSWER},
        {{.is_managed = true, .all_answer = true}, RELEASE_NO_COPY},
        {{.is_managed = true, .is_forced = true}, RELEASE_YES},
        {{.is_forced = true, .replicates = true, .all_answer = true}, RELEASE_NO_CLUSTER},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        assert_int_equal(may_release(&cases[i].facts), cases[i].verdict);
    }
}

static void
only_evidence_of_a_later_grant_forbids_serving(void **)
{
    static const struct {
        struct serving_facts facts;
        enum answer verdict;
    } cases[] = {
        {{.has_later_epoch = ANSWER_YES, .clients_left = ANSWER_NO, .replicates = true}, ANSWER_NO},
        {{.has_later_epoch = ANSWER_NO, .clients_left = ANSWER_YES}, ANSWER_YES},
        {{.clients_left = ANSWER_YES}, ANSWER_NO},
        {{.clients_left = ANSWER_YES, .replicates = true}, ANSWER_UNKNOWN},
        {{.clients_left = ANSWER_NO}, ANSWER_UNKNOWN},
        {{.clients_left = ANSWER_UNKNOWN}, ANSWER_UNKNOWN},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        assert_int_equal(may_serve(&cases[i].facts), cases[i].verdict);
    }
}

static void
epoch_rises_even_if_the_clock_is_behind(void **)
{
    assert_int_equal(next_epoch(100, 200), 200);
    assert_int_equal(next_epoch(200, 200), 201);
    assert_int_equal(next_epoch(300, 200), 301);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(force_overrides_only_silence_and_a_known_loss),
        cmocka_unit_test(release_needs_a_takeover_that_can_follow),
        cmocka_unit_test(only_evidence_of_a_later_grant_forbids_serving),
        cmocka_unit_test(epoch_rises_even_if_the_clock_is_behind),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
