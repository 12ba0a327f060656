/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/config.h"

#include "base/text.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>

#define BLANKS " \t\r"

/* PostgreSQL has the same limit. */
constexpr int INCLUDE_DEPTH_MAX = 10;

char *
next_line(char **text)
{
    return *text == nullptr || **text == '\0' ? nullptr : strsep(text, "\n");
}

char *
config_next_item(char **list)
{
    if (*list == nullptr) {
        return nullptr;
    }
    char *item = text_trim(strsep(list, ","));

    if (item[0] == '"') {
        item++;
        item[strcspn(item, "\"")] = '\0';
    }
    return item;
}

int
config_get(const struct server *s, const char *file, const char *name, struct buf *ret,
           struct err *e)
{
    OCF_BUF struct buf output = BUF_INIT(SMALL_FILE_MAX);
    const char *value = "";

    TRY(OWNER_RUN(s, &output, e, PATH("%s/postgres", s->programs), "-C", name, "-D", s->data,
                  file == nullptr ? nullptr : PATH("--config_file=%s", file)));
    char *lines = output.data;

    /* Lines of the log may precede the value. */
    for (const char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        value = line;
    }
    buf_adds(ret, value);
    return 0;
}

/* Returns what follows the name of a line's setting. */
static const char *
after_name(const char *line)
{
    line += strspn(line, BLANKS);
    return line + strcspn(line, BLANKS "='\"#");
}

bool
config_line_sets(const char *line, const char *names)
{
    line += strspn(line, BLANKS);
    return fnmatch(PATH("@(%s)", names), PATH("%.*s", (int)(after_name(line) - line), line),
                   FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

int
config_find(const struct server *s, const char *path, const char *names, struct buf *ret,
            struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(CONFIG_MAX);

    TRY(file_read(s, path, &text, e));
    char *lines = text.data;

    for (const char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        if (config_line_sets(line, names)) {
            BUF_CAT(ret, line, "\n");
        }
    }
    return 0;
}

int
config_comment_out(const struct server *s, const char *path, const char *names, struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(CONFIG_MAX);
    OCF_BUF struct buf changed = BUF_INIT(2 * (size_t)CONFIG_MAX);
    bool has_changed = false;

    TRY(file_read(s, path, &text, e));
    char *lines = text.data;

    for (const char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        const bool is_named = config_line_sets(line, names);

        BUF_CAT(&changed, is_named ? "#" : "", line, "\n");
        has_changed = has_changed || is_named;
    }
    return has_changed ? file_replace(s, path, buf_str(&changed), e) : 0;
}

/* NOLINTBEGIN(misc-no-recursion) */

static int flatten(const struct server *s, const char *path, int depth, struct buf *ret,
                   struct err *e);

static int
include_file(const struct server *s, const char *path, int depth, struct buf *ret, struct err *e)
{
    TRY(flatten(s, path, depth + 1, ret, e));
    BUF_CAT(ret, "# (end of ", path, ")\n");
    return 0;
}

static int
is_included(const struct dirent *entry)
{
    return entry->d_type != DT_DIR && fnmatch("[!.]*.conf", entry->d_name, 0) == 0;
}

static int
compare_names(const struct dirent **a, const struct dirent **b)
{
    return strcmp((*a)->d_name, (*b)->d_name);
}

static int
include_directory(const struct server *s, const char *path, int depth, struct buf *ret,
                  struct err *e)
{
    struct dirent **entries = nullptr;
    const int n = scandir(path, &entries, is_included, compare_names);
    int rc = n < 0 ? file_error("read", path, e) : 0;

    for (int i = 0; i < n; i++) {
        rc = rc < 0 ? rc : include_file(s, PATH("%s/%s", path, entries[i]->d_name), depth, ret, e);
        free(entries[i]);
    }
    free((void *)entries);
    return rc;
}

/* Returns the path that a line of the file `from` names. */
static const char *
named_path(const char *line, const char *from, char ret[PATH_MAX])
{
    const char *value = after_name(line);

    value += strspn(value, BLANKS "=");
    const char *ends = value[0] == '\'' ? "'" : value[0] == '"' ? "\"" : BLANKS "#";

    value += value[0] == ends[0];
    const char *name = value[0] == '/' ? nullptr : strrchr(from, '/');

    return path_format(ret, "%.*s%.*s", name == nullptr ? 0 : (int)(name + 1 - from), from,
                       (int)strcspn(value, ends), value);
}

static int
flatten(const struct server *s, const char *path, int depth, struct buf *ret, struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(CONFIG_MAX);

    errno = ELOOP;
    if (depth > INCLUDE_DEPTH_MAX || faccessat(AT_FDCWD, path, R_OK, AT_EACCESS) < 0) {
        return file_error("read", path, e);
    }
    TRY(file_read(s, path, &text, e));
    char *lines = text.data;

    for (const char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        if (!config_line_sets(line, "include|include_dir|include_if_exists")) {
            BUF_CAT(ret, line, "\n");
            continue;
        }
        const char *other = named_path(line, path, (char[PATH_MAX]){});

        BUF_CAT(ret, "#", line, "\n");
        if (config_line_sets(line, "include_dir")) {
            TRY(include_directory(s, other, depth, ret, e));
        } else if (config_line_sets(line, "include") ||
                   faccessat(AT_FDCWD, other, R_OK, AT_EACCESS) == 0) {
            TRY(include_file(s, other, depth, ret, e));
        }
    }
    errno = EFBIG;
    return ret->overflowed ? file_error("read", path, e) : 0;
}

/* NOLINTEND(misc-no-recursion) */

int
config_flatten(const struct server *s, const char *path, struct buf *ret, struct err *e)
{
    AS_OWNER(s);

    return flatten(s, path, 0, ret, e);
}
