/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find the daemons that systemd runs on this node, although they belong to a resource. */
#include "base/config_file.h"
#include "check/node_checks.h"
#include "cluster/resources.h"

#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>

static const struct {
    const char *agent;
    const char *unit;
    bool is_exclusive; /* a node cannot have a second server of this kind */
} units[] = {
    {"drbd", "drbd", true},         {"nfsserver", "nfs-server", true}, {"nginx", "nginx", false},
    {"pgsql", "postgresql", false}, {"pgsqlms", "postgresql", false},
};

static bool
is_enabled(const char *root, const char *unit)
{
    static const char *const targets[] = {"multi-user", "default", "graphical"};
    static const char *const suffixes[] = {".service", ""};

    for (size_t i = 0; i < ARRAY_LEN(targets); i++) {
        for (size_t k = 0; k < ARRAY_LEN(suffixes); k++) {
            char path[PATH_MAX];
            struct stat status;

            (void)snprintf(path, sizeof(path), "%s/etc/systemd/system/%s.target.wants/%s%s", root,
                           targets[i], unit, suffixes[k]);
            if (lstat(path, &status) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Whether the process with the directory `process` in /proc has a regular file of `device` open. */
static bool
has_file_on(const char *process, dev_t device)
{
    char pattern[PATH_MAX];
    glob_t found = {0};
    bool has_one = false;

    (void)snprintf(pattern, sizeof(pattern), "%s/fd/*", process);
    if (glob(pattern, 0, NULL, &found) == 0) {
        for (size_t i = 0; i < found.gl_pathc; i++) {
            struct stat status;

            has_one = has_one || (stat(found.gl_pathv[i], &status) == 0 &&
                                  S_ISREG(status.st_mode) && status.st_dev == device);
        }
    }
    globfree(&found);
    return has_one;
}

/*
 * The agent mounts the shared directory over /var/lib/nfs. An nfsdcld that was started earlier goes
 * on with its database below that mount.
 */
static bool
nfsdcld_uses_own_disk(const char *root)
{
    char path[PATH_MAX];
    struct stat own_disk;
    glob_t found = {0};
    bool does = false;

    (void)snprintf(path, sizeof(path), "%s/var/lib", root);
    if (stat(path, &own_disk) < 0) {
        return false;
    }
    (void)snprintf(path, sizeof(path), "%s/proc/[0-9]*", root);
    if (glob(path, GLOB_NOSORT, NULL, &found) == 0) {
        for (size_t i = 0; i < found.gl_pathc && !does; i++) {
            OCF_BUF struct buf name = BUF_INIT(64);

            does = config_read_files(found.gl_pathv[i], "comm", &name) &&
                   strcmp(buf_str(&name), "nfsdcld\n\n") == 0 &&
                   has_file_on(found.gl_pathv[i], own_disk.st_dev);
        }
    }
    globfree(&found);
    return does;
}

void
system_services_check(const struct cib *c, const struct xml_node *resource, const char *root,
                      struct findings *ret)
{
    const char *own_unit =
        resource_is_generic_service(c, resource) ? resource_parameter(c, resource, "unit", "") : "";

    if (own_unit[0] != '\0' && is_enabled(root, own_unit)) {
        FINDING(ret, "unit-enabled", "unit", own_unit, "resource", resource_id(resource));
    }
    for (size_t i = 0; i < ARRAY_LEN(units); i++) {
        if (!resource_has_type(c, resource, units[i].agent) || !is_enabled(root, units[i].unit)) {
            continue;
        }
        if (units[i].is_exclusive) {
            FINDING(ret, "unit-enabled", "unit", units[i].unit, "resource", resource_id(resource));
        } else {
            FINDING(ret, "unit-beside-cluster", "unit", units[i].unit, "resource",
                    resource_id(resource));
        }
    }
    if (resource_has_type(c, resource, "nfsserver") &&
        resource_parameter(c, resource, "nfs_shared_infodir", NULL) != NULL &&
        nfsdcld_uses_own_disk(root)) {
        FINDING(ret, "nfs-clients-kept-locally", "resource", resource_id(resource));
    }
}
