/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/former.h"

#include "server/config.h"

static bool
includes_missing(const struct server *s, const char *directory, const char *line, const char *name)
{
    const char *path = PATH("%s/%s", directory, name);

    return strstr(line, name) != nullptr && strstr(line, PATH("'%s'", path)) != nullptr &&
           config_line_sets(line, "include") && !file_exists(s, path);
}

int
former_drop_includes(const struct server *s, const char *directory, struct err *e)
{
    const char *path = PATH("%s/postgresql.conf", s->data);
    OCF_BUF struct buf text = BUF_INIT(CONFIG_MAX);
    OCF_BUF struct buf kept = BUF_INIT(CONFIG_MAX);
    bool has_changed = false;

    TRY(file_read(s, path, &text, e));
    char *lines = text.data;

    for (const char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        if (includes_missing(s, directory, line, FORMER_SOURCE_FILE) ||
            includes_missing(s, directory, line, FORMER_MODE_FILE)) {
            has_changed = true;
        } else {
            BUF_CAT(&kept, line, "\n");
        }
    }
    return has_changed ? file_replace(s, path, buf_str(&kept), e) : 0;
}
