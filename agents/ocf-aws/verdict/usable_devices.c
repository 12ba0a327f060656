/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Report the nodes that no other node's fencer could fence with the devices that it has. */
#include "check/watchdog.h"
#include "cluster/fence_devices.h"
#include "cluster/resources.h"
#include "verdict/rules.h"

static bool
is_listed(const char *list, const char *id)
{
    OCF_BUF struct buf all = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_BUF struct buf word = BUF_INIT(CIB_OUTPUT_MAX);

    BUF_CAT(&all, list, ",");
    BUF_CAT(&word, ",", id, ",");
    return strstr(buf_str(&all), buf_str(&word)) != nullptr;
}

/* A plain ban counts at once, before the node has asked its fencer. */
static bool
can_use(const struct overview *o, const char *node, const char *target, const char *id)
{
    const struct finding *f =
        report_fact(reported_part(o, node, PART_FENCER, ""), "devices", target);

    return (f == nullptr || is_listed(finding_get(f, "value"), id)) &&
           xml_select(o->cib->root,
                      "constraints/rsc_location[@rsc='%s'][@node='%s'][@score='-INFINITY']", id,
                      node) == nullptr;
}

/* Append ",DEVICE" for each device by which another node can fence `target`. False if it is alone.
 */
static bool
collect_usable(const struct overview *o, const char *target, struct buf *ret)
{
    OCF_FREE const struct xml_node **others = xml_select_all(
        o->plan.before,
        "nodes/node[@online='true'][@unclean='false'][@type='member'][@name != '%s']", target);
    OCF_FREE const struct xml_node **devices =
        xml_select_all(o->cib->resources, FENCE_DEVICES_BY_ID);
    char plug[AWS_ID_MAX];

    for (size_t i = 0; others[i] != nullptr; i++) {
        for (size_t k = 0; devices[k] != nullptr; k++) {
            if (fence_device_is_for(devices[k], target, plug) &&
                can_use(o, cib_attribute(others[i], "name"), target, resource_id(devices[k]))) {
                BUF_CAT(ret, ",", resource_id(devices[k]));
            }
        }
    }
    return others[0] != nullptr;
}

static void
report_unusable(struct overview *o, const char *target, const char *id)
{
    const struct xml_node *device = resource_find(o->cib, id);
    char plug[AWS_ID_MAX];
    const struct xml_node *ban =
        xml_select(o->cib->root,
                   "constraints/rsc_location[@rsc='%s'][@node != '%s'][starts-with(@score, '-')]",
                   resource_id(resource_top(device)), target);

    if (device == nullptr || !fence_device_is_for(device, target, plug)) {
        FINDING(&o->findings, "fencing-level-wrong", "node", target, "device", id);
    } else if (ban != nullptr) {
        FINDING(&o->findings, "fence-device-banned", "node", target, "device", id, "constraint",
                resource_id(ban), "banned", cib_attribute(ban, "node"));
    } else {
        FINDING(&o->findings, "fence-device-unusable", "node", target, "device", id);
    }
}

/* Without levels, any device will do. */
static void
check_devices(struct overview *o, const char *target, const char *usable)
{
    OCF_FREE const struct xml_node **devices =
        xml_select_all(o->cib->resources, FENCE_DEVICES_BY_ID);
    char plug[AWS_ID_MAX];

    for (size_t i = 0; usable[0] == '\0' && devices[i] != nullptr; i++) {
        if (fence_device_is_for(devices[i], target, plug) &&
            !resource_is_disabled(o->cib, devices[i])) {
            report_unusable(o, target, resource_id(devices[i]));
            return;
        }
    }
}

/* Copy the id of a device that a level needs and no node can use. Returns false if there is none.
 */
static bool
find_lacking(const struct overview *o, const struct xml_node *level, const char *usable,
             struct buf *ret)
{
    OCF_FREE char *list = must_have(strdup(cib_attribute(level, "devices")));
    char *rest = list;

    for (const char *id = nullptr; (id = strsep(&rest, ",")) != nullptr;) {
        /* fence_kdump only reports a crash, so a level that has nothing else fences no hanging
         * node. */
        bool only_reports = resource_has_type(o->cib, resource_find(o->cib, id), "fence_kdump") &&
                            strchr(cib_attribute(level, "devices"), ',') != nullptr;

        if (!is_listed(usable, id) && !only_reports) {
            buf_done(ret);
            buf_adds(ret, id);
            return true;
        }
    }
    return false;
}

static void
check_target(struct overview *o, const char *target, const char *usable)
{
    OCF_FREE const struct xml_node **levels =
        xml_select_all(o->cib->root, "fencing-topology/*[@target='%s']", target);
    OCF_BUF struct buf lacking = BUF_INIT(CIB_OUTPUT_MAX);

    for (size_t i = 0; levels[i] != nullptr; i++) {
        if (!find_lacking(o, levels[i], usable, &lacking)) {
            return;
        }
    }
    if (levels[0] == nullptr) {
        check_devices(o, target, usable);
    } else {
        report_unusable(o, target, buf_str(&lacking));
    }
}

/* Other findings name a node without any device, and a device that is disabled. */
void
usable_devices_check(struct overview *o)
{
    OCF_FREE const struct xml_node **nodes = xml_select_all(o->plan.before, "nodes/node");

    for (size_t i = 0; nodes[i] != nullptr && !watchdog_is_used(o->cib); i++) {
        const char *target = cib_attribute(nodes[i], "name");
        OCF_BUF struct buf usable = BUF_INIT(CIB_OUTPUT_MAX);

        if (collect_usable(o, target, &usable)) {
            check_target(o, target, buf_str(&usable));
        }
    }
}
