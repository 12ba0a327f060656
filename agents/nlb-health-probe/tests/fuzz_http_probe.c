/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the parser of HTTP health checks. Each request arrives in pieces. */
#include "tests/fuzz.h"

#include "../http_probe.h"

#define PATH "/healthz"

static void
check_answer(int status, bool head_only, struct buf *trace)
{
    char answer[HTTP_PROBE_ANSWER_MAX];
    size_t len = http_probe_answer(status, head_only, answer);
    const char *end = nullptr;

    FUZZ_CHECK(len > 0 && len < sizeof(answer) && strnlen(answer, len) == len);
    answer[len] = '\0';
    end = strstr(answer, "\r\n\r\n");
    FUZZ_CHECK(end != nullptr && (end[4] == '\0') == head_only);
    fuzz_say(trace, "%d %s", status, answer);
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    size_t whole = len < HTTP_PROBE_HEAD_MAX ? len : HTTP_PROBE_HEAD_MAX;
    bool head_only = false;
    int status = http_probe_status(text, whole, PATH, &head_only);
    int first = 0;
    bool first_head_only = false;

    FUZZ_CHECK(status == 0 || status == 200 || status == 400 || status == 404);
    FUZZ_CHECK(status != 0 || whole < HTTP_PROBE_HEAD_MAX);
    for (size_t n = 1; n < whole && first == 0; n += 1 + n / 16) {
        /* Allocate the exact size, so that AddressSanitizer finds reads beyond it. */
        OCF_FREE char *piece = malloc(n);

        FUZZ_CHECK(piece != nullptr);
        memcpy(piece, text, n);
        first = http_probe_status(piece, n, PATH, &first_head_only);
    }
    /* More bytes must not change the status. */
    FUZZ_CHECK(first == 0 || first == status);
    FUZZ_CHECK(first == 0 || first_head_only == head_only);
    if (status != 0) {
        check_answer(status, head_only, trace);
    }
}
