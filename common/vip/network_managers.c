/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find the services that remove a virtual address from an interface. Their files are read, because
 * none of them tells its settings.
 *
 * Sources: systemd.network(5), nm-cloud-setup(8), and the README of cloud-netconfig.
 */
#include "vip/network_managers.h"

#include "base/config_file.h"
#include "base/parse.h"

#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>

/* Whether the .network file at `path`, with its drop-in files, keeps foreign addresses. */
static bool
networkd_keeps(const char *root, const char *path)
{
    static const char *const places[] = {"usr/lib", "run", "etc"};
    OCF_BUF struct buf settings = BUF_INIT_SECRET(CONFIG_FILES_MAX);
    const char *keep = nullptr;
    bool keeps_all = false;

    (void)config_read_files(root, path, &settings);
    for (size_t i = 0; i < ARRAY_LEN(places); i++) {
        char pattern[PATH_MAX];

        (void)snprintf(pattern, sizeof(pattern), "%s/systemd/network/%s.d/*.conf", places[i],
                       basename(path));
        (void)config_read_files(root, pattern, &settings);
    }
    keep = config_last_value(settings.data, "KeepConfiguration");
    return strcmp(keep, "static") == 0 || (parse_boolean(keep, &keeps_all) && keeps_all);
}

/* netplan writes the files of systemd-networkd, so this covers both. */
static void
check_networkd(const char *root, const struct netif_link *link, struct findings *ret)
{
    OCF_BUF struct buf state = BUF_INIT(CONFIG_FILES_MAX);
    char name[64];
    const char *path = nullptr;

    (void)snprintf(name, sizeof(name), "run/systemd/netif/links/%d", link->index);
    (void)config_read_files(root, name, &state);
    path = config_last_value(state.data, "NETWORK_FILE");
    if (path[0] != '\0' && !networkd_keeps(root, path)) {
        FINDING(ret, "networkd-removes-address", "interface", link->name, "file", basename(path));
    }
}

/* NetworkManager itself leaves foreign addresses alone until the connection is activated again. */
static void
check_nm_cloud_setup(const char *root, const struct netif_link *link, struct findings *ret)
{
    static const char *const links[] = {"timers.target.wants/nm-cloud-setup.timer",
                                        "NetworkManager.service.wants/nm-cloud-setup.service"};

    for (size_t i = 0; i < ARRAY_LEN(links); i++) {
        char path[PATH_MAX];
        struct stat status;

        (void)snprintf(path, sizeof(path), "%s/etc/systemd/system/%s", root, links[i]);
        if (lstat(path, &status) == 0) {
            FINDING(ret, "nm-cloud-setup-enabled", "interface", link->name);
            return;
        }
    }
}

static void
check_cloud_netconfig(const char *root, const struct netif_link *link, struct findings *ret)
{
    OCF_BUF struct buf settings = BUF_INIT_SECRET(CONFIG_FILES_MAX);
    char name[64];

    (void)snprintf(name, sizeof(name), "etc/sysconfig/network/ifcfg-%s", link->name);
    (void)config_read_files(root, name, &settings);
    if (strcmp(config_last_value(settings.data, "CLOUD_NETCONFIG_MANAGE"), "yes") == 0) {
        FINDING(ret, "cloud-netconfig-enabled", "interface", link->name);
    }
}

void
network_managers_check(const char *root, const struct netif_link *link, struct findings *ret)
{
    check_networkd(root, link, ret);
    check_nm_cloud_setup(root, link, ret);
    check_cloud_netconfig(root, link, ret);
}
