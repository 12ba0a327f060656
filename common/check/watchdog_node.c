/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read the settings on which fencing by watchdog depends from the files of this node. The daemons
 * are not asked, because they do not run if sbd refuses the settings.
 *
 * Sources of the defaults: corosync.conf(5), corosync-qdevice(8) and sbd(8).
 */
#include "base/config_file.h"
#include "base/parse.h"
#include "check/watchdog.h"

#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>

/* Store the value if the setting has the wanted name and is a number of at most 32 bits. */
static void
take_number(const char *name, const char *value, const char *wanted, uint64_t *ret)
{
    uint64_t number = 0;

    if (strcmp(name, wanted) == 0 && parse_number(value, &number) && number <= UINT32_MAX) {
        *ret = number;
    }
}

static void
parse_corosync(char *lines, struct watchdog_node *ret)
{
    uint64_t coefficient_ms = 650;
    uint64_t consensus_ms = 0;
    uint64_t token_ms = 0;
    bool in_heuristics = false; /* this section has its own timeout and sync_timeout */
    const char *name = nullptr;
    const char *value = nullptr;

    while ((name = config_next_setting(&lines, ":{", &value)) != nullptr) {
        in_heuristics = strcmp(name, "heuristics") == 0 || (in_heuristics && name[0] != '}');
        if (in_heuristics) {
            continue;
        }
        ret->n_nodes += strcmp(name, "node") == 0 ? 1 : 0;
        ret->has_device = ret->has_device || strcmp(name, "model") == 0;
        take_number(name, value, "token", &ret->token_ms);
        take_number(name, value, "token_coefficient", &coefficient_ms);
        take_number(name, value, "consensus", &consensus_ms);
        take_number(name, value, "timeout", &ret->device_timeout_ms);
        take_number(name, value, "sync_timeout", &ret->sync_timeout_ms);
    }
    token_ms = ret->token_ms + (ret->n_nodes > 2 ? (ret->n_nodes - 2) * coefficient_ms : 0);
    ret->detection_ms = token_ms + (consensus_ms > 0 ? consensus_ms : token_ms * 12 / 10);
}

/* Returns false if sbd has disks. Its timeouts are then on the disks, and other rules apply. */
static bool
parse_sbd(char *lines, struct watchdog_node *ret)
{
    const char *delay = "";
    bool has_disks = false;
    bool is_delayed = false;
    uint64_t delay_ms = 0;
    const char *name = nullptr;
    const char *value = nullptr;

    while ((name = config_next_setting(&lines, "=", &value)) != nullptr) {
        take_number(name, value, "SBD_WATCHDOG_TIMEOUT", &ret->watchdog_s);
        delay = strcmp(name, "SBD_DELAY_START") == 0 ? value : delay;
        has_disks = strcmp(name, "SBD_DEVICE") == 0 ? value[0] != '\0' : has_disks;
    }
    if (parse_boolean(delay, &is_delayed)) {
        ret->start_delay_s += is_delayed ? 2 * ret->watchdog_s : 0;
    } else if (parse_duration(delay, &delay_ms)) {
        ret->start_delay_s += delay_ms / MS_PER_S;
    }
    return !has_disks;
}

static void
parse_drop_ins(char *lines, struct watchdog_node *ret)
{
    const char *name = nullptr;
    const char *value = nullptr;

    while ((name = config_next_setting(&lines, "=", &value)) != nullptr) {
        const char *command = strstr(value, "sleep ");
        uint64_t ms = 0;

        if (strcmp(name, "ExecStartPre") == 0 && command != nullptr &&
            parse_duration(command + strlen("sleep "), &ms)) {
            ret->start_delay_s += ms / MS_PER_S;
        }
    }
}

struct watchdog_node
watchdog_node_read(const char *etc)
{
    struct watchdog_node node = {
        .token_ms = 3000, .device_timeout_ms = 10000, .sync_timeout_ms = 30000, .watchdog_s = 5};
    OCF_BUF struct buf sbd = BUF_INIT(CONFIG_FILES_MAX);
    OCF_BUF struct buf corosync = BUF_INIT(CONFIG_FILES_MAX);
    OCF_BUF struct buf drop_ins = BUF_INIT(CONFIG_FILES_MAX);
    char link[PATH_MAX];
    struct stat st;

    if ((!config_read_files(etc, "sysconfig/sbd", &sbd) &&
         !config_read_files(etc, "default/sbd", &sbd)) ||
        !parse_sbd(sbd.data, &node) ||
        !config_read_files(etc, "corosync/corosync.conf", &corosync)) {
        return node;
    }
    parse_corosync(corosync.data, &node);
    if (config_read_files(etc, "systemd/system/corosync.service.d/*.conf", &drop_ins)) {
        parse_drop_ins(drop_ins.data, &node);
    }
    (void)snprintf(link, sizeof(link), "%s/systemd/system/corosync.service.requires/sbd.service",
                   etc);
    node.is_enabled = lstat(link, &st) == 0;
    node.is_known = node.n_nodes > 0;
    return node;
}
