/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/programs.h"

#include <sys/stat.h>

void
programs_find_missing(const struct server *s, struct buf *ret)
{
    static const char *const names[] = {"pg_ctl",        "postgres",       "initdb",
                                        "pg_basebackup", "pg_controldata", "pg_rewind"};

    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        const char *path = PATH("%s/%s", s->programs, names[i]);
        struct stat status;

        if (stat(path, &status) < 0 || !S_ISREG(status.st_mode) || access(path, X_OK) < 0) {
            BUF_CAT(ret, path, "\n");
        }
    }
}
