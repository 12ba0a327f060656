/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "cli/installed.h"

#include "base/pool.h"

const char *
installed_path(const char *name)
{
    OCF_FREE char *own = realpath("/proc/self/exe", nullptr);
    const char *slash = own == nullptr ? nullptr : strrchr(own, '/');
    const char *top = slash == nullptr ? "/usr" : pool_format("%.*s/..", (int)(slash - own), own);
    const char *const places[] = {pool_format("%s/libexec/ocf-aws/%s", top, name),
                                  pool_format("%s/libexec/%s", top, name)};

    for (size_t i = 0; i < ARRAY_LEN(places); i++) {
        if (access(places[i], R_OK) == 0) {
            return places[i];
        }
    }
    return pool_format("/usr/libexec/ocf-aws/%s", name);
}
