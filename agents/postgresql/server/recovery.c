/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/recovery.h"

#include "base/parse.h"
#include "server/config.h"
#include "server/wal.h"

#include <inttypes.h>

/* An archive may get the history of a stray at any time, and pg_wal keeps what was fetched. */
static int
choose(const struct server *s, struct wal_memory **memory, uint32_t *ret, struct err *e)
{
    OCF_BUF struct buf restore_command = BUF_INIT_SECRET(SMALL_FILE_MAX);
    struct position last = {};
    struct control c;

    *ret = ANY_TIMELINE;
    TRY(control_read(s, &c, e));
    TRY(wal_find_timeline(s, c.segment_size, memory, &last, e));
    TRY(config_get(s, nullptr, "restore_command", &restore_command, e));
    if (restore_command.len > 0 ||
        file_exists(s, PATH("%s/pg_wal/%08" PRIX32 ".history", s->data, last.timeline + 1))) {
        TRY(wal_find_end(s, c.segment_size, memory, &last, e));
        *ret = last.timeline;
    }
    return 0;
}

int
recovery_choose_timeline(const struct server *s, uint32_t *ret, struct err *e)
{
    struct wal_memory *memory = nullptr;
    const int rc = choose(s, &memory, ret, e);

    wal_memory_free(memory);
    return rc;
}

uint32_t
recovery_timeline(const struct server *s)
{
    static const char option[] = "\"--recovery_target_timeline=";
    OCF_BUF struct buf options = BUF_INIT(SMALL_FILE_MAX);
    uint64_t timeline = 0;

    (void)!file_read(s, PATH("%s/postmaster.opts", s->data), &options, nullptr);
    const char *found = strstr(buf_str(&options), option);
    const char *value = found == nullptr ? "" : found + strlen(option);

    return parse_number(PATH("%.*s", (int)strcspn(value, "\""), value), &timeline)
               ? (uint32_t)timeline
               : ANY_TIMELINE;
}
