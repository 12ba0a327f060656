/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The rows of docs/develop/replication.md for two and three nodes. */
#include "tests/harness.h"

#include "decide/question.h"
#include "rules/nodes.h"

constexpr int FACTS_MAX = 12;

/* Three positions of a timeline, and a lower LSN of the next one. */
#define A    "00000001-0000000003000100"
#define B    "00000001-0000000003000200"
#define C    "00000001-0000000003000300"
#define NEXT "00000002-0000000003000180"

/* The records of a stray, of a promotion at A, and of a later one at the same place. */
#define STRAY  "stray:0:n1:"
#define FIRST  "valid:100:n1:" A
#define FORCED "valid:200:n2:" A

struct row {
    const char *name;
    const char *verdict; /* NULL if a fact is rejected */
    const char *facts[4];
};

/* The facts of a row take precedence over the usual ones. */
static void
check(const char *question, const char *const *usual, const struct row *rows, size_t n_rows)
{
    const struct question *q = nodes_questions;

    while (strcmp(q->name, question) != 0) {
        q++;
    }
    for (const struct row *r = rows; r < rows + n_rows; r++) {
        const char *arguments[2 * FACTS_MAX] = {};
        struct facts f = {.arguments = (char *const *)arguments};
        OCF_BUF struct buf verdict = BUF_INIT(1024);
        size_t n = 0;

        for (; n < ARRAY_LEN(r->facts) && r->facts[n] != nullptr; n++) {
            arguments[n] = r->facts[n];
        }
        for (size_t i = 0; usual[i] != nullptr; i++) {
            arguments[n + i] = usual[i];
        }
        q->ask(&f, &verdict);
        wal_memory_free(f.memory);
        if (f.is_wrong != (r->verdict == nullptr) ||
            (!f.is_wrong && strcmp(buf_str(&verdict), r->verdict) != 0)) {
            fail_msg("%s: %s", r->name, f.is_wrong ? "rejected" : buf_str(&verdict));
        }
    }
}

#define CHECK(question, rows, ...)                                                                 \
    check(question, (const char *const[FACTS_MAX]){__VA_ARGS__}, rows, ARRAY_LEN(rows))

static void
volume_is_restored_if_a_recorded_id_is_gone(void **)
{
    static const struct row rows[] = {
        {"the same", "no", {"present=vol-a,vol-c"}},
        {"one added", "no", {"present=vol-a,vol-b,vol-c"}},
        {"the first replaced", "yes", {"present=vol-b,vol-c"}},
        {"the last replaced by a longer id", "yes", {"present=vol-a,vol-cc"}},
        {"no ids", "unknown", {"present="}},
        {"no record", "unknown", {"present=vol-a", "recorded="}},
    };

    CHECK("is-restored", rows, "recorded=vol-a,vol-c");
}

static void
rewind_removes_only_unacknowledged_records(void **)
{
    static const struct row rows[] = {
        {"nothing to remove", "needless", {"end=" B, "alone=yes"}},
        {"never acknowledged", "yes", {nullptr}},
        {"two nodes had a record", "no", {"confirmed=" C}},
        {"commits did not wait", "no", {"alone=yes"}},
        {"another history", "no", {"shared=", "confirmed="}},
        {"no record", "after-saving", {"confirmed="}},
        {"restored", "after-saving", {"restored=yes"}},
        {"no ids", "yes", {"restored=unknown"}},
        {"a stray", "no", {"end=" B, "record=" STRAY}},
        {"a truncated position", nullptr, {"shared=00000001-"}},
    };

    CHECK("may-rewind", rows, "end=" C, "shared=" B, "confirmed=" B, "alone=no", "restored=no",
          "record=");
}

/* Three members, and what the cluster remembers of them. A text that is not set is empty. */
struct three {
    const char *ends[3];
    const char *records[3];
    const char *had[3];
    const char *latest;
    bool is_restored[3];
    bool is_first_unfollowed;
};

#define SEEN(p) .latest = (p), .had = {(p), (p), (p)}

static struct position
position_of(const char *text, struct wal_memory **memory)
{
    struct position p = {};

    assert_true(position_parse(text == nullptr ? "" : text, memory, &p));
    return p;
}

static struct membership
membership_of(const struct three *t, struct member members[3], struct wal_memory **memory)
{
    for (size_t i = 0; i < 3; i++) {
        members[i] = (struct member){.end = position_of(t->ends[i], memory),
                                     .had = position_of(t->had[i], memory),
                                     .is_restored = t->is_restored[i]};
        assert_true(promotion_parse(t->records[i] == nullptr ? "" : t->records[i], memory,
                                    &members[i].record));
    }
    return (struct membership){.members = members,
                               .n = 3,
                               .latest = position_of(t->latest, memory),
                               .unfollowed = t->is_first_unfollowed ? 0 : NO_MEMBER};
}

/* The second member asks. */
static void
one_of_three_is_promoted_only_with_all_commits(void **)
{
    static const struct {
        const char *name;
        enum promote_verdict verdict;
        const char *forced;
        struct three facts;
    } rows[] = {
        {"the newer of two", PROMOTE_YES, "", {{"", B, A}, SEEN(A)}},
        {"the older of two", PROMOTE_NO_NEWER, "", {{"", A, B}, SEEN(A)}},
        {"a later timeline", PROMOTE_NO_NEWER, "", {{NEXT, C, B}, SEEN(A)}},
        {"a stray is absent", PROMOTE_YES, "", {{NEXT, B, A}, {STRAY}, SEEN(A)}},
        {"a stray is no second node", PROMOTE_NO_MISSING, "", {{NEXT, B}, {STRAY}, SEEN(A)}},
        {"nor a third", PROMOTE_NO_MISSING, "", {.ends = {A, A, A}, .records = {STRAY}}},
        {"this one is a stray", PROMOTE_NO_STRAY, "", {{"", B, A}, {"", STRAY}, SEEN(A)}},
        {"a forced stray", PROMOTE_YES, B, {{"", B, A}, {"", STRAY}, SEEN(A)}},
        {"given up, with more records",
         PROMOTE_NO_NEWER,
         "",
         {{NEXT, "00000002-0000000009000000"}, {FORCED, FIRST}, SEEN(A)}},
        {"alone", PROMOTE_NO_MISSING, "", {{"", B}, SEEN(A)}},
        {"without its own position", PROMOTE_NO_MISSING, "", {{A, "", A}, SEEN(A)}},
        {"the other has less than it had", PROMOTE_NO_MISSING, "", {{"", B, A}, SEEN(B)}},
        {"both lack what a standby had",
         PROMOTE_NO_MISSING,
         "",
         {{"", B, A}, .had = {C}, .latest = C}},
        {"the other is restored",
         PROMOTE_NO_MISSING,
         "",
         {{"", B, A}, SEEN(A), .is_restored[2] = true}},
        {"this one is restored",
         PROMOTE_NO_MISSING,
         "",
         {{"", B, A}, SEEN(A), .is_restored[1] = true}},
        {"restored, with later records",
         PROMOTE_NO_RESTORED,
         "",
         {{A, B, A}, SEEN(A), .is_restored[1] = true}},
        {"compared with a restored one",
         PROMOTE_YES,
         "",
         {{A, A, A}, SEEN(A), .is_restored[2] = true}},
        {"all have less", PROMOTE_NO_LOST, "", {{A, A, A}, SEEN(B)}},
        {"all were off, two are back", PROMOTE_NO_MISSING, "", {.ends = {"", B, A}}},
        {"all were off and are back", PROMOTE_YES, "", {.ends = {A, A, A}}},
        {"the new active node is lost",
         PROMOTE_NO_MISSING,
         "",
         {{"", B, A}, SEEN(A), .is_first_unfollowed = true}},
        {"after it was followed",
         PROMOTE_YES,
         "",
         {{"", NEXT, A}, SEEN(A), .is_first_unfollowed = true}},
        {"forced", PROMOTE_YES, A, {{"", A, B}, SEEN(A)}},
        {"forced at another position", PROMOTE_NO_MISSING, A, {.ends = {"", B, A}}},
    };

    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct wal_memory *memory = nullptr;
        struct member members[3];
        const struct membership m = membership_of(&rows[i].facts, members, &memory);
        const enum promote_verdict verdict =
            may_promote(&m, 1, position_of(rows[i].forced, &memory));

        wal_memory_free(memory);
        if (verdict != rows[i].verdict) {
            fail_msg("%s: %d", rows[i].name, verdict);
        }
    }
}

static void
active_node_remembers_what_each_standby_had(void **)
{
    struct wal_memory *memory = nullptr;
    struct member members[3];
    struct membership m =
        membership_of(&(struct three){SEEN(C), .is_first_unfollowed = true}, members, &memory);

    assert_false(remember_standbys(&m, 0));
    assert_int_equal(m.unfollowed, 0);
    members[2].end = position_of(B, &memory);
    assert_true(remember_standbys(&m, 0));
    assert_int_equal(m.latest.lsn, position_of(C, &memory).lsn);
    assert_int_equal(members[2].had.lsn, members[2].end.lsn);
    members[2].end = position_of(NEXT, &memory);
    assert_true(remember_standbys(&m, 0));
    assert_true(m.latest.timeline == 2 && members[0].had.timeline == 2);
    assert_true(members[1].had.timeline == 1 && m.unfollowed == NO_MEMBER);
    wal_memory_free(memory);
}

static void
commits_wait_while_the_standby_may_take_over(void **)
{
    static const struct row rows[] = {
        {"asynchronous", "none", {"trusted=no", "awaited=no", "streaming=no"}},
        {"just awaited", "unexamined", {"trusted=no"}},
        {"catching up", "catching-up", {"trusted=no", "caught-up=no"}},
        {"lost while catching up", "none", {"trusted=no", "streaming=no"}},
        {"caught up", "synchronous", {"trusted=no", "caught-up=yes"}},
        {"the connection ends", "away", {"streaming=no", "flushed="}},
        {"for long", "suspect", {"streaming=no", "overdue=yes"}},
        {"it is back", "synchronous", {"overdue=yes"}},
        {"started without a stop", "suspect", {"started=yes"}},
        {"it has less than it had", "suspect", {"flushed=" A}},
        {"stopped or fenced", "gone", {"gone=yes"}},
        {"an empty answer", nullptr, {"trusted="}},
    };

    CHECK("may-commit-alone", rows, "gone=no", "awaited=yes", "streaming=yes", "trusted=yes",
          "started=no", "overdue=no", "caught-up=unknown", "flushed=" B, "confirmed=" B);
}

#define CLAIMS                                                                                     \
    "ours=" B " replicated", "theirs=" B " replicated", "ours-restored=no", "theirs-restored=no",  \
        "ours-record=", "theirs-record="

static void
database_is_complete_if_the_other_has_no_more(void **)
{
    static const struct row rows[] = {
        {"both were stopped", "yes yes", {nullptr}},
        {"the other has more", "no yes", {"ours=" A " replicated"}},
        {"the other was alone", "no yes", {"theirs=" B " alone"}},
        {"both were alone", "no no", {"ours=" C " alone", "theirs=" B " alone", "still-alone=yes"}},
        {"the other is off", "unknown no", {"ours=" B " alone", "theirs="}},
        {"a crash while alone", "yes no", {"ours=" B " alone", "theirs=", "still-alone=yes"}},
        {"restored", "no yes", {"ours-restored=yes", "still-alone=yes"}},
        {"both restored", "no no", {"ours-restored=yes", "theirs-restored=yes"}},
        {"no ids", "yes yes", {"ours-restored=unknown", "theirs-restored=unknown"}},
        {"the other is a stray", "unknown no", {"theirs=" NEXT " alone", "theirs-record=" STRAY}},
        {"a truncated claim", nullptr, {"theirs=" B}},
    };

    CHECK("are-complete", rows, CLAIMS, "still-alone=no");
}

static void
resume_refuses_a_database_that_may_lack_commits(void **)
{
    static const struct row rows[] = {
        {"the same data", "yes", {nullptr}},
        {"the other has more", "newer", {"theirs=" C " replicated"}},
        {"the other was alone", "alone", {"theirs=" A " alone"}},
        {"the other is off", "silent", {"theirs="}},
        {"after a comparison", "yes", {"theirs=", "complete=yes"}},
        {"and was given up",
         "silent",
         {"theirs=", "ours=" B " alone", "ours-record=superseded:100:n1:" A}},
        {"this one was alone", "yes", {"theirs=", "ours=" B " alone"}},
        {"at its snapshot", "restored", {"theirs=", "ours=" B " alone", "ours-restored=yes"}},
        {"restored beside a running standby", "restored", {"ours-restored=yes"}},
        {"the other was alone at its snapshot",
         "yes",
         {"ours=" NEXT " alone", "theirs=" C " alone", "theirs-restored=yes"}},
        {"on the same timeline",
         "alone",
         {"ours=" C " alone", "theirs=" A " alone", "theirs-restored=yes"}},
        {"a stray", "stray", {"ours=" NEXT " alone", "ours-record=" STRAY}},
        {"the other was forced", "alone", {"ours=" NEXT " alone", "theirs=" C " alone"}},
    };

    CHECK("may-resume", rows, CLAIMS, "complete=no");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(volume_is_restored_if_a_recorded_id_is_gone),
        cmocka_unit_test(rewind_removes_only_unacknowledged_records),
        cmocka_unit_test(one_of_three_is_promoted_only_with_all_commits),
        cmocka_unit_test(active_node_remembers_what_each_standby_had),
        cmocka_unit_test(commits_wait_while_the_standby_may_take_over),
        cmocka_unit_test(database_is_complete_if_the_other_has_no_more),
        cmocka_unit_test(resume_refuses_a_database_that_may_lack_commits),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
