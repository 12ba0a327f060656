/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The rows of docs/develop/replication.md for two and three nodes, asked as the shell asks them. */
#include "tests/harness.h"

#include "decide/question.h"

constexpr int FACTS_MAX = 12;

/* Three positions of a timeline, and a lower LSN of the next one. */
#define A    "00000001-0000000003000100"
#define B    "00000001-0000000003000200"
#define C    "00000001-0000000003000300"
#define NEXT "00000002-0000000003000180"

#define CLUSTER       "self=n2", "nodes=n1=10.0.2.10 n2=10.0.4.10 n3=10.0.6.10"
#define ALL_AT(p)     "n1 " p "\nn2 " p "\nn3 " p
#define SEEN(p)       p " - n1=" p " n2=" p " n3=" p
#define PROMOTED(who) A " " who " n1=" A " n2=" A " n3=" A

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

static void
one_of_three_is_promoted_only_with_all_commits(void **)
{
    static const struct row rows[] = {
        {"the newer of two", "yes " B " n2 n1= n2=" B " n3=" A, {nullptr}},
        {"the older of two", "newer n2", {"self=n3"}},
        {"a later timeline", "newer n1", {"positions=n1 " NEXT "\nn2 " B "\nn3 " C}},
        {"a stray is absent",
         "yes " B " n2 n1= n2=" B " n3=" A,
         {"positions=n1 " NEXT "\nn2 " B "\nn3 " A, "records=n1 " STRAY}},
        {"a stray is no second node",
         "missing n1 n3",
         {"positions=n1 " NEXT "\nn2 " B, "records=n1 " STRAY}},
        {"nor a third", "missing n1", {"positions=" ALL_AT(A), "records=n1 " STRAY, "seen="}},
        {"this one is a stray", "stray", {"records=n2 " STRAY}},
        {"a forced stray", "yes " B " n2 n1= n2= n3=", {"records=n2 " STRAY, "forced=" B}},
        {"given up, with more records",
         "newer n2",
         {"self=n1", "positions=n1 00000002-0000000009000000\nn2 " NEXT,
          "records=n1 " FIRST "\nn2 " FORCED}},
        {"a damaged record", nullptr, {"records=n3 valid:x"}},
        {"alone", "missing n1 n3", {"positions=n2 " B "\nwitness " B}},
        {"without its own position", "missing n1 n2 n3", {"positions="}},
        {"the other has less than it had", "missing n1", {"seen=n2 " SEEN(B)}},
        {"the latest copy counts", "missing n1", {"seen=n2 " SEEN(B) "\nn3 " SEEN(A)}},
        {"both lack what a standby had", "missing n1", {"seen=n2 " C " - n1=" C " n2= n3="}},
        {"the other is restored", "missing n1", {"restored=n2 no\nn3 yes"}},
        {"this one is restored", "missing n1", {"restored=n2 yes\nn3 unknown"}},
        {"restored, with later records",
         "restored",
         {"positions=n1 " A "\nn2 " B "\nn3 " A, "restored=n2 yes"}},
        {"compared with a restored one",
         "yes " PROMOTED("n2"),
         {"positions=" ALL_AT(A), "restored=n3 yes"}},
        {"all restored", "restored", {"positions=" ALL_AT(A), "restored=" ALL_AT("yes")}},
        {"all have less", "lost", {"positions=" ALL_AT(A), "seen=n1 " SEEN(B)}},
        {"all were off, two are back", "missing n1", {"seen="}},
        {"all were off and are back", "yes " PROMOTED("n2"), {"seen=", "positions=" ALL_AT(A)}},
        {"the new active node is lost", "missing n1", {"seen=n2 " SEEN(A) "\nn3 " PROMOTED("n1")}},
        {"after it was followed",
         "yes " NEXT " n2 n1= n2=" NEXT " n3=" A,
         {"seen=n2 " PROMOTED("n1"), "positions=n2 " NEXT "\nn3 " A}},
        {"forced", "yes " A " n3 n1= n2= n3=" A, {"self=n3", "forced=" A}},
        {"forced at another position", "missing n1", {"seen=", "forced=" A}},
        {"an unknown node", nullptr, {"self=n4"}},
        {"no nodes", nullptr, {"nodes="}},
        {"too many nodes",
         nullptr,
         {"nodes=n2 a b c d e f g h i j k l m n o p q r s t u v w x y z 1 2 3 4 5 6"}},
        {"a damaged position", nullptr, {"positions=n2 0/3000100"}},
        {"a damaged db-seen", nullptr, {"seen=n2 " A " - n1=x"}},
        {"a damaged db-restored", nullptr, {"restored=n3 true"}},
    };

    CHECK("may-promote", rows, CLUSTER, "positions=n2 " B "\nn3 " A, "seen=n2 " SEEN(A),
          "restored=", "forced=", "records=");
}

static void
active_node_remembers_what_each_standby_had(void **)
{
    static const struct row rows[] = {
        {"none follows", "no", {"positions=backup " C}},
        {"one is away", "yes " NEXT " - n1=" A " n2=" NEXT " n3=" NEXT, {"positions=n3 " NEXT}},
        {"the latest stays",
         "yes " C " - n1=" C " n2=" C " n3=" B,
         {"positions=n3 " B, "seen=n2 " SEEN(C)}},
    };

    CHECK("remember-standbys", rows, CLUSTER, "seen=n2 " PROMOTED("n2"));
}

static void
standby_follows_only_without_other_records(void **)
{
    static const struct row rows[] = {
        {"seen on the active timeline", "yes", {"seen=n1 " SEEN(A)}},
        {"not seen on it", "unknown", {"seen=n1 " A " - n1=" A " n2= n3=" A}},
        {"an earlier timeline", "unknown", {"seen=n1 " SEEN(NEXT)}},
        {"up to the promotion", "yes", {"end=" A}},
        {"beyond the promotion", "unknown", {nullptr}},
        {"the active database has all", "yes", {"shared=" B}},
        {"it lacks some", "no", {"shared=" A}},
        {"it has another history", "no", {"shared="}},
        {"a stray", "no", {"shared=" B, "record=" STRAY}},
    };

    CHECK("may-follow", rows, CLUSTER, "end=" B, "seen=n1 " PROMOTED("n1"), "record=");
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
        cmocka_unit_test(standby_follows_only_without_other_records),
        cmocka_unit_test(commits_wait_while_the_standby_may_take_over),
        cmocka_unit_test(database_is_complete_if_the_other_has_no_more),
        cmocka_unit_test(resume_refuses_a_database_that_may_lack_commits),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
