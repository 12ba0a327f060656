/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the list of connections that another node has written. */
#include "tests/fuzz.h"

#include "vip/connections.h"

#define TEXT_MAX (CONNECTIONS_MAX * (2 * sizeof(struct connection) + 1))

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    OCF_CONNECTIONS struct connections set = {};
    OCF_CONNECTIONS struct connections again = {};
    OCF_BUF struct buf written = BUF_INIT(TEXT_MAX);

    connections_parse(text, &set);
    FUZZ_CHECK(set.n <= len && connections_write(&set, 0, TEXT_MAX, &written) == set.n);
    connections_parse(buf_str(&written), &again);
    FUZZ_CHECK(again.n == set.n);
    FUZZ_CHECK(set.n == 0 || memcmp(again.items, set.items, set.n * sizeof(*set.items)) == 0);
    fuzz_say(trace, "%zu", set.n);
}
