/* SPDX-License-Identifier: GPL-2.0-or-later */
/* tool_wal_end PROGRAMS DATA: print where the agent finds the end of the WAL. Run it as root. */
#include "server/data.h"

#include <stdio.h>

constexpr uint64_t LIMIT_MS = 60 * MS_PER_S;

int
main(int argc, char **argv)
{
    struct server s = {.programs = argc == 3 ? argv[1] : "",
                       .data = argc == 3 ? argv[2] : "",
                       .user = "postgres",
                       .deadline = deadline_in(&clock_system, nullptr, LIMIT_MS, -1)};
    OCF_BUF struct buf text = BUF_INIT(SMALL_FILE_MAX);
    struct wal_memory *memory = nullptr;
    struct data_view data = {};
    struct control c;
    struct err e = {};

    if (owner_find(&s, &e) == 0 && control_read(&s, &c, &e) == 0 &&
        data_read(&s, &c, &memory, &data, &e) == 0) {
        position_format(&text, data.end);
    }
    wal_memory_free(memory);
    (void)puts(e.code == 0 ? buf_str(&text) : e.text);
    return e.code == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
