/* SPDX-License-Identifier: GPL-2.0-or-later */
/* tool_ask PROTOCOL ADDRESS PORT [avoid-login]: ask a server once, and print what a node would
 * note. */
#include "base/parse.h"
#include "check/ask.h"

#include <stdio.h>

int
main(int argc, char **argv)
{
    struct question q = {.protocol = PROTOCOL_NFS, .avoids_login = argc > 4};
    struct answer a;
    uint64_t port = 0;

    if (argc < 4 || !addr_parse(argv[2], &q.address) || !parse_number(argv[3], &port)) {
        return 2;
    }
    while (q.protocol > PROTOCOL_TCP && strcmp(protocol_name(q.protocol), argv[1]) != 0) {
        q.protocol--;
    }
    q.port = (uint16_t)port;
    a = ask_service(&q, deadline_in(&clock_system, nullptr, 8000, -1));
    (void)printf("%s%s%s%s\n", ask_result_name(a.result), a.result == ASK_FAILING ? " " : "",
                 a.result == ASK_FAILING ? a.code : "", a.rejects_login ? " rejects-login" : "");
    return 0;
}
