/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find the daemons that systemd runs on this node, although they belong to a resource. */
#include "base/config_file.h"
#include "check/node_checks.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"

#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>

/* Report each unit that starts at boot and matches a pattern, which is followed by `suffix`. */
static void
check_units(const char *root, const char *pattern, const char *suffix, bool is_exclusive,
            const char *resource, struct findings *ret)
{
    char path[PATH_MAX];
    glob_t found = {};

    (void)snprintf(path, sizeof(path),
                   "%s/etc/systemd/system/{multi-user,default,graphical,timers}.target.wants/%s%s",
                   root, pattern, suffix);
    /* The name of a unit may have backslashes. */
    if (glob(path, GLOB_BRACE | GLOB_NOESCAPE, nullptr, &found) == 0) {
        for (size_t i = 0; i < found.gl_pathc; i++) {
            char *unit = strrchr(found.gl_pathv[i], '/') + 1;

            unit[strlen(unit) - strlen(suffix)] = '\0';
            if (is_exclusive) {
                FINDING(ret, "unit-enabled", "unit", unit, "resource", resource);
            } else {
                FINDING(ret, "unit-beside-cluster", "unit", unit, "resource", resource);
            }
        }
    }
    globfree(&found);
}

/* Whether the process with the directory `process` in /proc has a regular file of `device` open. */
static bool
has_file_on(const char *process, dev_t device)
{
    char pattern[PATH_MAX];
    glob_t found = {};
    bool has_one = false;

    (void)snprintf(pattern, sizeof(pattern), "%s/fd/*", process);
    if (glob(pattern, 0, nullptr, &found) == 0) {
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
    glob_t found = {};
    bool does = false;

    (void)snprintf(path, sizeof(path), "%s/var/lib", root);
    if (stat(path, &own_disk) < 0) {
        return false;
    }
    (void)snprintf(path, sizeof(path), "%s/proc/[0-9]*", root);
    if (glob(path, GLOB_NOSORT, nullptr, &found) == 0) {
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
    const struct known_service *service = known_service_of(c, resource);

    if (own_unit[0] != '\0') {
        check_units(root, own_unit, ".service", true, resource_id(resource), ret);
        check_units(root, own_unit, "", true, resource_id(resource), ret);
    }
    for (const char *const *unit = service->units; *unit != nullptr; unit++) {
        check_units(root, *unit, ".service", service->is_exclusive, resource_id(resource), ret);
    }
    if (resource_has_type(c, resource, "nfsserver") &&
        resource_parameter(c, resource, "nfs_shared_infodir", nullptr) != nullptr &&
        nfsdcld_uses_own_disk(root)) {
        FINDING(ret, "nfs-clients-kept-locally", "resource", resource_id(resource));
    }
}
