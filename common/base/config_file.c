/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "base/config_file.h"

#include "base/text.h"

#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>

bool
config_read_files(const char *dir, const char *pattern, struct buf *ret)
{
    char path[PATH_MAX];
    glob_t found = {};
    bool is_read = false;

    (void)snprintf(path, sizeof(path), "%s/%s", dir, pattern);
    is_read = glob(path, 0, nullptr, &found) == 0;
    for (size_t i = 0; is_read && i < found.gl_pathc; i++) {
        OCF_CLOSE int fd = open(found.gl_pathv[i], O_RDONLY | O_CLOEXEC | O_NONBLOCK);

        is_read = fd >= 0 && buf_read(ret, fd) == 0 && buf_adds(ret, "\n") == 0;
    }
    globfree(&found);
    return is_read;
}

const char *
config_next_setting(char **lines, const char *separators, const char **ret_value)
{
    char *value = strsep(lines, "\n");
    char *name = strsep(&value, separators);

    *ret_value = "";
    if (value != nullptr) {
        value += strspn(value, " \t\"'");
        value[strcspn(value, "\"'#")] = '\0';
        *ret_value = text_trim(value);
    }
    return name == nullptr ? nullptr : text_trim(name);
}

const char *
config_last_value(char *lines, const char *wanted)
{
    const char *found = "";
    const char *name = nullptr;
    const char *value = nullptr;

    while ((name = config_next_setting(&lines, "=", &value)) != nullptr) {
        found = strcmp(name, wanted) == 0 ? value : found;
    }
    return found;
}
