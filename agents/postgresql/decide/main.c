/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * decide QUESTION NAME=VALUE...: print the verdict of one decision about replicated data.
 *
 * The shell programs gather the facts, and act on the verdict. No decision uses a tool, a file or
 * the clock, so the models in ../tests can run them in every order of events.
 */
#include "decide/question.h"

#include <stdio.h>

constexpr int VERDICT_MAX = 4096;
constexpr int EXIT_USAGE = 2;

static const struct question *const tables[] = {
    promotion_questions,
    nodes_questions,
    region_questions,
    mirror_questions,
};

static const struct question *
find_question(const char *name)
{
    for (size_t i = 0; i < ARRAY_LEN(tables); i++) {
        for (const struct question *q = tables[i]; q->name != nullptr; q++) {
            if (strcmp(q->name, name) == 0) {
                return q;
            }
        }
    }
    return nullptr;
}

int
main(int argc, char **argv)
{
    const struct question *q = argc > 1 ? find_question(argv[1]) : nullptr;
    OCF_BUF struct buf verdict = BUF_INIT(VERDICT_MAX);
    struct facts f = {};

    if (q == nullptr) {
        (void)fputs("usage: decide QUESTION NAME=VALUE...; postgresql and mirror run this\n",
                    stderr);
        return EXIT_USAGE;
    }
    f.arguments = argv + 2;
    q->ask(&f, &verdict);
    wal_memory_free(f.memory);
    if (f.is_wrong) {
        return EXIT_USAGE;
    }
    return puts(buf_str(&verdict)) == EOF || fflush(stdout) == EOF ? EXIT_FAILURE : EXIT_SUCCESS;
}
