/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "decide/question.h"

#include "base/parse.h"

#include <stdio.h>

constexpr int WORDS_MAX = 256;

void
fact_reject(struct facts *f, const char *name, const char *value, const char *allowed)
{
    (void)fprintf(stderr, "decide: %s is \"%s\"; allowed is %s\n", name, value, allowed);
    f->is_wrong = true;
}

const char *
fact_at(const struct facts *f, const char *name, size_t index)
{
    size_t len = strlen(name);

    for (char *const *a = f->arguments; *a != nullptr; a++) {
        if (strncmp(*a, name, len) == 0 && (*a)[len] == '=' && index-- == 0) {
            return *a + len + 1;
        }
    }
    return nullptr;
}

const char *
fact_text(struct facts *f, const char *name)
{
    const char *value = fact_at(f, name, 0);

    if (value == nullptr) {
        (void)fprintf(stderr, "decide: the fact %s is missing\n", name);
        f->is_wrong = true;
        return "";
    }
    return value;
}

unsigned
fact_word(struct facts *f, const char *name, const char *const *words)
{
    const char *value = fact_text(f, name);
    OCF_BUF struct buf allowed = BUF_INIT(WORDS_MAX);

    for (unsigned i = 0; words[i] != nullptr; i++) {
        if (strcmp(value, words[i]) == 0) {
            return i;
        }
        BUF_CAT(&allowed, i == 0 ? "one of " : ", ", words[i]);
    }
    fact_reject(f, name, value, buf_str(&allowed));
    return 0;
}

bool
fact_flag(struct facts *f, const char *name)
{
    static const char *const words[] = {"no", "yes", nullptr};

    return fact_word(f, name, words) == 1;
}

enum answer
fact_answer(struct facts *f, const char *name)
{
    static const char *const words[] = {
        [ANSWER_UNKNOWN] = "unknown", [ANSWER_NO] = "no", [ANSWER_YES] = "yes", nullptr};

    return (enum answer)fact_word(f, name, words);
}

uint64_t
fact_number(struct facts *f, const char *name)
{
    uint64_t number = 0;

    if (!parse_number(fact_text(f, name), &number)) {
        fact_reject(f, name, fact_text(f, name), "a number");
    }
    return number;
}

struct position
fact_position(struct facts *f, const char *name)
{
    return to_position(f, name, fact_text(f, name));
}

struct position
to_position(struct facts *f, const char *name, const char *text)
{
    struct position p = {};

    if (!position_parse(text, &f->memory, &p)) {
        fact_reject(f, name, text, "a position such as 00000002-0000000003000148");
    }
    return p;
}

struct promotion
to_promotion(struct facts *f, const char *name, const char *text)
{
    struct promotion p = {};

    if (!promotion_parse(text, &f->memory, &p)) {
        fact_reject(f, name, text,
                    "a record such as valid:1799400000:n1:00000002-0000000003000148");
    }
    return p;
}
