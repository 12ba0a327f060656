/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read the output of corosync-quorumtool, which has no form for programs. */
#include "cluster/quorum.h"

#include "base/log.h"
#include "base/parse.h"
#include "cluster/cib.h"

#include <stdio.h>

static uint64_t
number_after(const char *text, const char *label)
{
    const char *found = strstr(text, label);
    const char *digits =
        found == nullptr ? "" : found + strlen(label) + strspn(found + strlen(label), " ");
    OCF_FREE char *word = must_have(strndup(digits, strspn(digits, "0123456789")));
    uint64_t number = 0;

    return parse_number(word, &number) ? number : 0;
}

struct quorum
quorum_read(struct deadline d)
{
    static const char *const argv[] = {"corosync-quorumtool", "-s", nullptr};
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {};
    /* On a node without quorum, the program fails but still prints the state. */
    int rc = cib_ask(argv, d, &output, &e);
    const char *text = buf_str(&output);
    const char *ring = strstr(text, "\nRing ID:");
    struct quorum q;

    if (rc < 0 && output.len == 0) {
        log_info("quorum is not known: %s", e.text);
    }
    q = (struct quorum){.is_known = strstr(text, "Flags:") != nullptr,
                        .has_two_nodes = strstr(text, "2Node") != nullptr,
                        .has_device = strstr(text, "Qdevice") != nullptr,
                        .has_tie_breaker = strstr(text, "AutoTieBreaker") != nullptr,
                        .is_blocked = strstr(text, "Activity blocked") != nullptr,
                        .votes = number_after(text, "Total votes:"),
                        .needed = number_after(text, "\nQuorum:"),
                        .expected = number_after(text, "Expected votes:")};
    if (ring != nullptr && sscanf(ring, " Ring ID: %47s", q.ring_id) != 1) {
        q.ring_id[0] = '\0';
    }
    return q;
}
