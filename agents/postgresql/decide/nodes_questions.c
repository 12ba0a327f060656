/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The command lines of the decisions in nodes.h. ../state.sh has the formats of the attributes. */
#include "base/memory.h"
#include "nodes.h"
#include "question.h"

/* Pacemaker supports no more nodes in a cluster. */
constexpr int MEMBERS_MAX = 32;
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

/* --- three nodes --- */

struct cluster {
    char *nodes; /* the memory of the names */
    const char *names[MEMBERS_MAX];
    struct member members[MEMBERS_MAX];
    struct membership m;
    size_t self;
};

static void
cluster_done(struct cluster *c)
{
    free(c->nodes);
}

static size_t
find_member(const struct cluster *c, const char *name)
{
    for (size_t i = 0; i < c->m.n; i++) {
        if (strcmp(c->names[i], name) == 0) {
            return i;
        }
    }
    return NO_MEMBER;
}

/* Read the latest of the nodes' copies of db-seen. A promotion follows a monitor of its position.
 */
static void
read_seen(struct facts *f, struct cluster *c)
{
    OCF_FREE char *text = copy_fact(f, "seen");
    char *rest = text;
    char *chosen = strchr(text, '\0');

    for (char *line = take(&rest, "\n"); line[0] != '\0'; line = take(&rest, "\n")) {
        (void)take(&line, BLANKS);
        struct position latest = to_position(f, "seen", take(&line, BLANKS));

        if (is_later(latest, c->m.latest) ||
            (!is_later(c->m.latest, latest) && strcmp(line, chosen) > 0)) {
            c->m.latest = latest;
            chosen = line;
        }
    }
    c->m.unfollowed = find_member(c, take(&chosen, BLANKS));
    for (char *pair = take(&chosen, BLANKS); pair[0] != '\0'; pair = take(&chosen, BLANKS)) {
        size_t i = find_member(c, take(&pair, "="));

        if (i != NO_MEMBER) {
            c->members[i].had = to_position(f, "seen", pair);
        }
    }
}

static void
read_cluster(struct facts *f, struct cluster *c)
{
    char *rest = c->nodes = copy_fact(f, "nodes");

    c->m.members = c->members;
    for (char *pair = take(&rest, BLANKS); pair[0] != '\0'; pair = take(&rest, BLANKS)) {
        if (c->m.n == MEMBERS_MAX) {
            fact_reject(f, "nodes", fact_text(f, "nodes"), "a list of up to 32 nodes");
            break;
        }
        c->names[c->m.n++] = take(&pair, "=");
    }
    c->self = find_member(c, fact_text(f, "self"));
    if (c->self == NO_MEMBER) {
        fact_reject(f, "self", fact_text(f, "self"), "a name in nodes");
        c->self = 0;
    }
    read_seen(f, c);
}

static void
set_end(struct facts *f, struct member *member, const char *value)
{
    member->end = to_position(f, "positions", value);
}

static void
set_record(struct facts *f, struct member *member, const char *value)
{
    member->record = to_promotion(f, "records", value);
}

static void
set_restored(struct facts *f, struct member *member, const char *value)
{
    member->is_restored = strcmp(value, "yes") == 0;
    if (!member->is_restored && strcmp(value, "no") != 0 && strcmp(value, "unknown") != 0) {
        fact_reject(f, "restored", value, "one of unknown, no, yes");
    }
}

/* Read lines "NODE VALUE". A cluster may have further nodes, which run no database. */
static void
read_values(struct facts *f, struct cluster *c, const char *name,
            void (*set)(struct facts *f, struct member *member, const char *value))
{
    OCF_FREE char *text = copy_fact(f, name);
    char *rest = text;

    for (char *line = take(&rest, "\n"); line[0] != '\0'; line = take(&rest, "\n")) {
        size_t i = find_member(c, take(&line, BLANKS));

        if (i != NO_MEMBER) {
            set(f, &c->members[i], line);
        }
    }
}

/* Append "yes" and the new value of db-seen. */
static void
add_seen(struct buf *b, const struct cluster *c)
{
    buf_adds(b, "yes ");
    position_format(b, c->m.latest);
    BUF_CAT(b, " ", c->m.unfollowed == NO_MEMBER ? "-" : c->names[c->m.unfollowed]);
    for (size_t i = 0; i < c->m.n; i++) {
        BUF_CAT(b, " ", c->names[i], "=");
        position_format(b, c->members[i].had);
    }
}

static void
ask_may_promote(struct facts *f, struct buf *ret)
{
    OCF_CLEANUP(cluster_done) struct cluster c = {};

    read_cluster(f, &c);
    read_values(f, &c, "positions", set_end);
    read_values(f, &c, "records", set_record);
    read_values(f, &c, "restored", set_restored);
    switch (may_promote(&c.m, c.self, fact_position(f, "forced"))) {
    case PROMOTE_YES:
        remember_promotion(&c.m, c.self);
        add_seen(ret, &c);
        break;
    case PROMOTE_NO_NEWER:
        BUF_CAT(ret, "newer ", c.names[newest_member(&c.m)]);
        break;
    case PROMOTE_NO_MISSING:
        buf_adds(ret, "missing");
        for (size_t i = 0; i < c.m.n; i++) {
            if (!position_exists(member_end(&c.members[i]))) {
                BUF_CAT(ret, " ", c.names[i]);
            }
        }
        break;
    case PROMOTE_NO_LOST:
        buf_adds(ret, "lost");
        break;
    case PROMOTE_NO_RESTORED:
        buf_adds(ret, "restored");
        break;
    case PROMOTE_NO_STRAY:
        buf_adds(ret, "stray");
        break;
    }
}

static void
ask_remember_standbys(struct facts *f, struct buf *ret)
{
    OCF_CLEANUP(cluster_done) struct cluster c = {};

    read_cluster(f, &c);
    read_values(f, &c, "positions", set_end);
    if (remember_standbys(&c.m, c.self)) {
        add_seen(ret, &c);
    } else {
        buf_adds(ret, "no");
    }
}

static void
ask_may_follow(struct facts *f, struct buf *ret)
{
    OCF_CLEANUP(cluster_done) struct cluster c = {};
    bool was_asked = fact_at(f, "shared", 0) != nullptr;
    struct position shared = was_asked ? fact_position(f, "shared") : (struct position){};

    read_cluster(f, &c);
    c.members[c.self].end = fact_position(f, "end");
    set_record(f, &c.members[c.self], fact_text(f, "record"));
    buf_adds(ret, answers[may_follow(&c.m, c.self, was_asked ? &shared : nullptr)]);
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
    {"may-promote", ask_may_promote},
    {"remember-standbys", ask_remember_standbys},
    {"may-follow", ask_may_follow},
    {"may-commit-alone", ask_may_commit_alone},
    {"are-complete", ask_are_complete},
    {"may-resume", ask_may_resume},
    {},
};
