/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The command lines of the decisions in nodes.h. ../state.sh has the formats of the attributes. */
#include "base/memory.h"
#include "decide/question.h"
#include "rules/nodes.h"

#define BLANKS " \t\n"

static const char *const answers[] = {
    [ANSWER_UNKNOWN] = "unknown", [ANSWER_NO] = "no", [ANSWER_YES] = "yes"};

static char *
copy_fact(struct facts *f, const char *name)
{
    return must_have(strdup(fact_text(f, name)));
}

/* Cut the next word off a text. After the last word it returns an empty one. */
static char *
take(char **text, const char *separators)
{
    char *word = *text + strspn(*text, separators);

    *text = word + strcspn(word, separators);
    if (**text != '\0') {
        *(*text)++ = '\0';
    }
    return word;
}

/* --- two or three nodes --- */

static void
ask_is_restored(struct facts *f, struct buf *ret)
{
    buf_adds(ret, answers[is_restored(fact_text(f, "recorded"), fact_text(f, "present"))]);
}

static void
ask_may_rewind(struct facts *f, struct buf *ret)
{
    static const char *const words[] = {[REWIND_NEEDLESS] = "needless",
                                        [REWIND_YES] = "yes",
                                        [REWIND_AFTER_SAVING] = "after-saving",
                                        [REWIND_NO] = "no"};
    const struct rewind_facts r = {.end = fact_position(f, "end"),
                                   .shared = fact_position(f, "shared"),
                                   .confirmed = fact_position(f, "confirmed"),
                                   .was_alone = fact_flag(f, "alone"),
                                   .record =
                                       to_promotion(f, "record", fact_text(f, "record")).state,
                                   .is_restored = fact_answer(f, "restored") == ANSWER_YES};

    buf_adds(ret, words[may_rewind(&r)]);
}

/* --- two nodes --- */

static void
ask_may_commit_alone(struct facts *f, struct buf *ret)
{
    static const char *const words[] = {[STANDBY_GONE] = "gone",
                                        [STANDBY_NONE] = "none",
                                        [STANDBY_UNEXAMINED] = "unexamined",
                                        [STANDBY_CATCHING_UP] = "catching-up",
                                        [STANDBY_SYNCHRONOUS] = "synchronous",
                                        [STANDBY_AWAY] = "away",
                                        [STANDBY_SUSPECT] = "suspect"};
    const struct standby_facts s = {.is_gone = fact_flag(f, "gone"),
                                    .is_awaited = fact_flag(f, "awaited"),
                                    .is_streaming = fact_flag(f, "streaming"),
                                    .is_trusted = fact_flag(f, "trusted"),
                                    .has_started = fact_flag(f, "started"),
                                    .is_overdue = fact_flag(f, "overdue"),
                                    .has_caught_up = fact_answer(f, "caught-up"),
                                    .flushed = fact_position(f, "flushed"),
                                    .confirmed = fact_position(f, "confirmed")};

    buf_adds(ret, words[may_commit_alone(&s)]);
}

/* Read the values of db-position, db-promotion and db-restored of a node. */
static struct claim
read_claim(struct facts *f, const char *name, const char *record_name, const char *restored_name)
{
    OCF_FREE char *text = copy_fact(f, name);
    char *kind = text;
    struct claim c = {.end = to_position(f, name, take(&kind, BLANKS)),
                      .record = to_promotion(f, record_name, fact_text(f, record_name)),
                      .is_restored = fact_answer(f, restored_name)};

    c.was_alone = strcmp(kind, "alone") == 0;
    if (text[0] != '\0' && !c.was_alone && strcmp(kind, "replicated") != 0) {
        fact_reject(f, name, fact_text(f, name), "a position, and then alone or replicated");
    }
    return c;
}

static void
ask_are_complete(struct facts *f, struct buf *ret)
{
    struct claim self = read_claim(f, "ours", "ours-record", "ours-restored");
    struct claim other = read_claim(f, "theirs", "theirs-record", "theirs-restored");

    BUF_CAT(ret, answers[is_complete(&self, &other, fact_flag(f, "still-alone"))], " ",
            answers[is_complete(&other, &self, false)]);
}

static void
ask_may_resume(struct facts *f, struct buf *ret)
{
    static const char *const words[] = {[RESUME_YES] = "yes",
                                        [RESUME_NO_SILENT] = "silent",
                                        [RESUME_NO_ALONE] = "alone",
                                        [RESUME_NO_NEWER] = "newer",
                                        [RESUME_NO_RESTORED] = "restored",
                                        [RESUME_NO_STRAY] = "stray"};
    struct claim ours = read_claim(f, "ours", "ours-record", "ours-restored");
    struct claim theirs = read_claim(f, "theirs", "theirs-record", "theirs-restored");

    buf_adds(ret, words[may_resume(&ours, &theirs, fact_flag(f, "complete"))]);
}

const struct question nodes_questions[] = {
    {"is-restored", ask_is_restored},
    {"may-rewind", ask_may_rewind},
    {"may-commit-alone", ask_may_commit_alone},
    {"are-complete", ask_are_complete},
    {"may-resume", ask_may_resume},
    {},
};
