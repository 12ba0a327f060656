/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/former.h"

#include "server/config.h"

static bool
includes_missing(const struct replica *r, const char *line, const char *name)
{
    const char *path = PATH("%s/%s", r->directory, name);

    return strstr(line, name) != nullptr && strstr(line, PATH("'%s'", path)) != nullptr &&
           config_line_sets(line, "include") && !file_exists(r->server, path);
}

int
former_drop_includes(const struct replica *r, struct err *e)
{
    const char *path = PATH("%s/postgresql.conf", r->server->data);
    OCF_BUF struct buf text = BUF_INIT(CONFIG_MAX);
    OCF_BUF struct buf kept = BUF_INIT(CONFIG_MAX);
    bool has_changed = false;

    TRY(file_read(r->server, path, &text, e));
    char *lines = text.data;

    for (const char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        if (includes_missing(r, line, FORMER_SOURCE_FILE) ||
            includes_missing(r, line, FORMER_MODE_FILE)) {
            has_changed = true;
        } else {
            BUF_CAT(&kept, line, "\n");
        }
    }
    return has_changed ? file_replace(r->server, path, buf_str(&kept), e) : 0;
}
