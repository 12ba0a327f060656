/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ask Pacemaker's fencer which devices it would use. A constraint or a score can keep a device from
 * a node, so the configuration of the devices does not tell.
 */
#include "check/node_checks.h"
#include "check/overview_steps.h"
#include "check/watchdog.h"
#include "cluster/fence_devices.h"
#include "cluster/resources.h"

/* The fencer may not have read a change of the configuration yet. */
#define AGAIN_S "30"

/* --- on each node --- */

/* The option --list would run the agents' action list, which holds up real fencing. */
void
fencer_devices_list(const struct cib *c, const char *node, struct deadline d, struct findings *ret)
{
    static const char *const argv[] = {"stonith_admin", "--list-registered", "--output-as=xml",
                                       NULL};
    OCF_FREE const struct xml_node **others =
        xml_select_all(c->nodes, "node[@uname != '%s']", node);
    OCF_FREE const struct xml_node **devices = xml_select_all(c->resources, FENCE_DEVICES_THAT_ACT);
    OCF_XML struct xml_document *x = NULL;
    struct err e = {0};

    /* A Pacemaker Remote node has no fencer. */
    if (devices[0] == NULL ||
        xml_select(c->status, "node_state[@uname='%s'][@remote_node='true']", node) != NULL) {
        return;
    }
    if (cib_ask_xml(argv, d, &x, &e) < 0) {
        FINDING(ret, "nodes-not-listed", "error", e.text);
        return;
    }
    for (size_t i = 0; others[i] != NULL; i++) {
        const char *target = cib_attribute(others[i], "uname");
        OCF_BUF struct buf usable = BUF_INIT(CIB_OUTPUT_MAX);
        char plug[AWS_ID_MAX];

        for (size_t k = 0; devices[k] != NULL; k++) {
            if (fence_device_is_for(devices[k], target, plug) &&
                xml_select(xml_root(x, NULL),
                           ".//item[substring-before(concat(., ':'), ':') = '%s']",
                           resource_id(devices[k])) != NULL) {
                BUF_CAT(&usable, ",", resource_id(devices[k]));
            }
        }
        FINDING(ret, "fact", "kind", "devices", "name", target, "value", buf_str(&usable), "again",
                usable.len == 0 ? AGAIN_S : "");
    }
}

/* --- for the overview --- */

/* Append ",DEVICE" for each device by which another node can fence `target`. False if one has not
 * said. */
static bool
collect_usable(const struct overview *o, const char *target, struct buf *ret)
{
    OCF_FREE const struct xml_node **others = xml_select_all(
        o->plan.before,
        "nodes/node[@online='true'][@unclean='false'][@type='member'][@name != '%s']", target);

    for (size_t i = 0; others[i] != NULL; i++) {
        const struct finding *f = report_fact(
            reported_part(o, cib_attribute(others[i], "name"), PART_FENCER, ""), "devices", target);

        if (f == NULL) {
            return false;
        }
        buf_adds(ret, finding_get(f, "value"));
    }
    buf_adds(ret, ",");
    return others[0] != NULL;
}

/* Whether Pacemaker would try a device for a node. With a topology, only its devices count. */
static bool
is_meant_for(const struct cib *c, const struct xml_node *device, const char *target)
{
    char plug[AWS_ID_MAX];

    return fence_device_is_for(device, target, plug) && !resource_is_disabled(c, device) &&
           (xml_select(c->root, "fencing-topology/*[@target='%s']", target) == NULL ||
            xml_select(
                c->root,
                "fencing-topology/*[@target='%s'][contains(concat(',', @devices, ','), ',%s,')]",
                target, resource_id(device)) != NULL);
}

static bool
is_listed(const char *usable, const struct xml_node *device)
{
    OCF_BUF struct buf word = BUF_INIT(CIB_OUTPUT_MAX);

    BUF_CAT(&word, ",", resource_id(device), ",");
    return strstr(usable, buf_str(&word)) != NULL;
}

/* Return a device that is meant for a node, if none of these can be used. */
static const struct xml_node *
find_unusable(const struct overview *o, const char *target, const char *usable)
{
    OCF_FREE const struct xml_node **devices =
        xml_select_all(o->cib->resources, FENCE_DEVICES_THAT_ACT);
    const struct xml_node *unusable = NULL;

    for (size_t i = 0; devices[i] != NULL; i++) {
        if (is_meant_for(o->cib, devices[i], target)) {
            if (is_listed(usable, devices[i])) {
                return NULL;
            }
            unusable = devices[i];
        }
    }
    return unusable;
}

static void
report_unusable(struct overview *o, const char *target, const struct xml_node *device)
{
    const struct xml_node *ban =
        xml_select(o->cib->root,
                   "constraints/rsc_location[@rsc='%s'][@node != '%s'][starts-with(@score, '-')]",
                   resource_id(resource_top(device)), target);

    if (ban != NULL) {
        FINDING(&o->findings, "fence-device-banned", "node", target, "device", resource_id(device),
                "constraint", resource_id(ban), "banned", cib_attribute(ban, "node"));
    } else {
        FINDING(&o->findings, "fence-device-unusable", "node", target, "device",
                resource_id(device));
    }
}

/* Other findings name a node without any device, and a device that is disabled. */
void
fencer_devices_check(struct overview *o)
{
    OCF_FREE const struct xml_node **nodes = xml_select_all(o->plan.before, "nodes/node");

    for (size_t i = 0; nodes[i] != NULL && !watchdog_is_used(o->cib); i++) {
        const char *target = cib_attribute(nodes[i], "name");
        OCF_BUF struct buf usable = BUF_INIT(CIB_OUTPUT_MAX);
        const struct xml_node *device =
            collect_usable(o, target, &usable) ? find_unusable(o, target, buf_str(&usable)) : NULL;

        if (device != NULL) {
            report_unusable(o, target, device);
        }
    }
}
