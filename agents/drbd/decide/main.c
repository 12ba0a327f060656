/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * decide QUESTION NAME=VALUE...: print the verdict of one decision of mirror.h.
 *
 * The program mirror gathers the facts, and acts on the verdict. No decision uses a tool, a file or
 * the clock, so the model in ../tests can run them in every order of events.
 */
#include "base/buffer.h"
#include "base/parse.h"
#include "mirror.h"
#include "replication/regions.h"

#include <inttypes.h>
#include <stdio.h>

constexpr int TEXT_MAX = 256;
constexpr int EXIT_USAGE = 2;

/* The epoch is Pacemaker's admin_epoch, an int. Seconds since 2025 fit into it until 2093. */
constexpr int EPOCH_ORIGIN_S = 1735689600;

static const char *const marks[] = {
    [MARK_STANDBY] = "standby",
    [MARK_ACTIVE] = "active",
    [MARK_RELEASED] = "released",
    [MARK_KEPT] = "kept",
    nullptr,
};

static const char *const presences[] = {
    [PRESENCE_ONLINE] = "online",
    [PRESENCE_OFFLINE] = "offline",
    [PRESENCE_UNCLEAN] = "unclean",
    nullptr,
};

static const char *const steps[] = {
    [STEP_CONFIRM] = "confirm",
    [STEP_GRANT] = "grant",
    [STEP_GRANT_WITH_LOSS] = "grant-with-loss",
    [STEP_AWAIT_STOP] = "await-stop",
    [STEP_ADOPT] = "adopt",
    [STEP_RELEASE] = "release",
    [STEP_ERASE] = "erase",
    [STEP_REJOIN] = "rejoin",
    [STEP_FINISH] = "finish",
    [STEP_NO_SYNCHRONOUS] = "no-synchronous",
    [STEP_NO_CLUSTER] = "no-cluster",
    [STEP_NO_DISK] = "no-disk",
    [STEP_NO_ACTIVE] = "no-active",
    [STEP_NO_SILENT] = "no-silent",
    [STEP_NO_NEWER] = "no-newer",
    [STEP_NO_COPY] = "no-copy",
    [STEP_NO_NEED] = "no-need",
    [STEP_NO_SOURCE] = "no-source",
    [STEP_NO_ANSWER] = "no-answer",
    [STEP_NO_RUNNING] = "no-running",
};

static const char *const states[] = {
    [MIRROR_SENDING] = "sending",
    [MIRROR_UNPROTECTED] = "unprotected",
    [MIRROR_MEMBER] = "member",
    [MIRROR_UNUSABLE] = "unusable",
    [MIRROR_KEPT] = "kept",
    [MIRROR_INTERRUPTED] = "interrupted",
    [MIRROR_FOLLOWING] = "following",
    [MIRROR_PAUSED] = "paused",
    [MIRROR_DISCONNECTED] = "disconnected",
    [MIRROR_CUT_OFF] = "cut-off",
    [MIRROR_RELEASED] = "released",
};

/* A fact that is missing or malformed is reported and read as zero. No verdict is printed then. */
struct facts {
    char *const *arguments; /* ends with NULL */
    bool is_wrong;
};

static void
fact_reject(struct facts *f, const char *name, const char *value, const char *allowed)
{
    (void)fprintf(stderr, "decide: %s is \"%s\"; allowed is %s\n", name, value, allowed);
    f->is_wrong = true;
}

static const char *
fact_text(struct facts *f, const char *name)
{
    size_t len = strlen(name);

    for (char *const *a = f->arguments; *a != nullptr; a++) {
        if (strncmp(*a, name, len) == 0 && (*a)[len] == '=') {
            return *a + len + 1;
        }
    }
    (void)fprintf(stderr, "decide: the fact %s is missing\n", name);
    f->is_wrong = true;
    return "";
}

/* Return the index of the value in words, which ends with NULL. */
static unsigned
fact_word(struct facts *f, const char *name, const char *const *words)
{
    const char *value = fact_text(f, name);
    OCF_BUF struct buf allowed = BUF_INIT(TEXT_MAX);

    for (unsigned i = 0; words[i] != nullptr; i++) {
        if (strcmp(value, words[i]) == 0) {
            return i;
        }
        BUF_CAT(&allowed, i == 0 ? "one of " : ", ", words[i]);
    }
    fact_reject(f, name, value, buf_str(&allowed));
    return 0;
}

static bool
fact_flag(struct facts *f, const char *name)
{
    static const char *const words[] = {"no", "yes", nullptr};

    return fact_word(f, name, words) == 1;
}

static struct mirror_facts
read_facts(struct facts *f)
{
    return (struct mirror_facts){
        .self = {.mark = (enum mirror_mark)fact_word(f, "self_mark", marks),
                 .is_restored = fact_flag(f, "self_restored"),
                 .is_running = fact_flag(f, "self_running"),
                 .is_allowed = fact_flag(f, "self_allowed"),
                 .is_primary = fact_flag(f, "self_primary"),
                 .is_usable = fact_flag(f, "self_usable")},
        .other = {.mark = (enum mirror_mark)fact_word(f, "other_mark", marks),
                  .is_restored = fact_flag(f, "other_restored"),
                  .is_running = fact_flag(f, "other_running"),
                  .is_allowed = fact_flag(f, "other_allowed"),
                  .is_primary = fact_flag(f, "other_primary"),
                  .is_usable = fact_flag(f, "other_usable")},
        .presence = (enum mirror_presence)fact_word(f, "presence", presences),
        .other_serves = fact_flag(f, "other_serves"),
        .is_asynchronous = fact_flag(f, "is_asynchronous"),
        .is_in_sync = fact_flag(f, "is_in_sync"),
        .is_managed = fact_flag(f, "is_managed"),
        .was_refused = fact_flag(f, "was_refused"),
        .is_forced = fact_flag(f, "is_forced"),
        .has_acted = fact_flag(f, "has_acted"),
    };
}

static void
ask_take_over(struct facts *f, struct buf *ret)
{
    const struct mirror_facts facts = read_facts(f);

    buf_adds(ret, steps[mirror_take_over(&facts)]);
}

static void
ask_release(struct facts *f, struct buf *ret)
{
    const struct mirror_facts facts = read_facts(f);

    buf_adds(ret, steps[mirror_release(&facts)]);
}

static void
ask_discard(struct facts *f, struct buf *ret)
{
    const struct mirror_facts facts = read_facts(f);

    buf_adds(ret, steps[mirror_discard(&facts)]);
}

static void
ask_state(struct facts *f, struct buf *ret)
{
    const struct mirror_facts facts = read_facts(f);
    const enum mirror_state state = mirror_state(&facts);
    const char *time = fact_text(f, "time");
    bool has_time =
        state == MIRROR_KEPT || (state >= MIRROR_INTERRUPTED && mirror_has_true_time(&facts));

    BUF_CAT(ret, states[state], " ", has_time ? time : "0");
}

static uint64_t
read_below(struct facts *f, const char *name, uint64_t limit, const char *allowed)
{
    const char *text = fact_text(f, name);
    uint64_t value = 0;

    if (!parse_number(text, &value) || value >= limit) {
        fact_reject(f, name, text, allowed);
    }
    return value;
}

static void
ask_epoch(struct facts *f, struct buf *ret)
{
    uint64_t highest = read_below(f, "admin_epoch", INT32_MAX, "a number below 2147483647");
    uint64_t now_s =
        read_below(f, "now", (uint64_t)EPOCH_ORIGIN_S + INT32_MAX, "a time before 2093");

    buf_addf(ret, "%" PRIu64,
             next_epoch(highest, now_s > EPOCH_ORIGIN_S ? now_s - EPOCH_ORIGIN_S : 0));
}

static const struct question {
    const char *name;
    void (*ask)(struct facts *f, struct buf *ret);
} questions[] = {
    {"mirror-take-over", ask_take_over}, {"mirror-release", ask_release},
    {"mirror-discard", ask_discard},     {"mirror-state", ask_state},
    {"mirror-epoch", ask_epoch},
};

static int
answer(const struct question *q, char *const *arguments)
{
    OCF_BUF struct buf verdict = BUF_INIT(TEXT_MAX);
    struct facts f = {.arguments = arguments};

    q->ask(&f, &verdict);
    if (f.is_wrong) {
        return EXIT_USAGE;
    }
    return puts(buf_str(&verdict)) == EOF || fflush(stdout) == EOF ? EXIT_FAILURE : EXIT_SUCCESS;
}

int
main(int argc, char **argv)
{
    for (size_t i = 0; argc > 1 && i < ARRAY_LEN(questions); i++) {
        if (strcmp(questions[i].name, argv[1]) == 0) {
            return answer(&questions[i], argv + 2);
        }
    }
    (void)fputs("usage: decide QUESTION NAME=VALUE...; the program mirror runs this\n", stderr);
    return EXIT_USAGE;
}
