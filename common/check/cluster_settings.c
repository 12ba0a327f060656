/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Check the fencing and quorum settings of the cluster. */
#include "check/check.h"
#include "check/watchdog.h"
#include "cluster/fence_devices.h"
#include "cluster/resources.h"

#include <stdio.h>
#include <strings.h>

/* The Makefile writes these from xml/defaults/recommended.conf. */
extern const char recommended_fencing_timeout[], recommended_fencing_delay[];

static void
check_time(const struct cib *c, const struct xml_node *device, struct findings *ret)
{
    const char *usual =
        cib_property(c, cib_property_name(c, "fencing-timeout", "stonith-timeout"), "60s");
    const char *name = cib_fences_by_off(c) ? "pcmk_off_timeout" : "pcmk_reboot_timeout";
    const char *value = cib_setting(device, "instance_attributes", name, usual);
    uint64_t ms = cib_duration_ms(value);

    if (ms > 0 && ms < cib_duration_ms(recommended_fencing_timeout)) {
        FINDING(ret, "fencing-timeout-short", "device", resource_id(device), "parameter", name,
                "value", value);
    }
}

/* Return the first enabled device that fences a node, or nullptr. Pacemaker tries it first. */
static const struct xml_node *
device_for(const struct cib *c, const struct xml_node *const *devices, const char *node)
{
    char plug[AWS_ID_MAX];

    for (size_t i = 0; devices[i] != nullptr; i++) {
        if (fence_device_is_for(devices[i], node, plug) && !resource_is_disabled(c, devices[i])) {
            return devices[i];
        }
    }
    return nullptr;
}

static uint64_t
fixed_delay_ms(const struct xml_node *device, const char *node)
{
    return fence_device_delay_ms(device, node) + cib_duration_ms(cib_parameter(device, "delay"));
}

static bool
has_random_delay(const struct xml_node *device, const char *node)
{
    return cib_duration_ms(cib_parameter(device, "pcmk_delay_max")) >
           fence_device_delay_ms(device, node);
}

/*
 * priority-fencing-delay has an effect only if a resource has a priority. Without a service, it
 * waits for the next one: a fixed delay that is added now would cancel it then.
 */
static bool
has_priority_delay(const struct cib *c)
{
    OCF_FREE const struct xml_node **all = resource_primitives(c->resources);
    bool counts =
        xml_select(c->resources,
                   ".//primitive[not(@class='stonith' or @type='instance-health')]") == nullptr;

    for (size_t i = 0; all[i] != nullptr; i++) {
        counts = counts || cib_score(resource_meta(c, all[i], "priority")) > 0;
    }
    return counts && cib_duration_ms(cib_property(c, "priority-fencing-delay", nullptr)) > 0;
}

/* Unless their delays differ, two nodes that lose contact may fence each other at the same time. */
static void
check_delay(const struct cib *c, const struct xml_node *const *devices, struct findings *ret)
{
    const char *one = cib_attribute(xml_select(c->nodes, "node[not(@type='remote')][1]"), "uname");
    const char *other =
        cib_attribute(xml_select(c->nodes, "node[not(@type='remote')][2]"), "uname");
    const struct xml_node *of_one = device_for(c, devices, one);
    const struct xml_node *of_other = device_for(c, devices, other);
    bool is_prefix = strncasecmp(one, other, strlen(one)) == 0;
    const char *longer = recommended_fencing_delay;
    char delay[2 * CLUSTER_NODE_NAME_MAX + 16];

    if (other[0] == '\0' || of_one == nullptr || of_other == nullptr || has_priority_delay(c) ||
        fixed_delay_ms(of_one, one) != fixed_delay_ms(of_other, other) ||
        has_random_delay(of_one, one) || has_random_delay(of_other, other)) {
        return;
    }
    if (of_one != of_other) {
        uint64_t ms = fence_device_delay_ms(of_other, other) + cib_duration_ms(longer);

        (void)snprintf(delay, sizeof(delay), "%llus", ms / MS_PER_S);
    } else if (is_prefix) { /* see fence_device_delay_ms() */
        (void)snprintf(delay, sizeof(delay), "%s:0s;%s:%s", other, one, longer);
    } else {
        (void)snprintf(delay, sizeof(delay), "%s:%s;%s:0s", one, longer, other);
    }
    FINDING(ret, "fencing-delay-missing", "device", resource_id(of_other), "delay", delay);
}

/* Pacemaker does not use a disabled device. */
static void
check_disabled(const struct cib *c, const struct xml_node *const *devices,
               const struct xml_node *device, struct findings *ret)
{
    char plug[AWS_ID_MAX];

    for (const struct xml_node *n = xml_first(c->nodes); n != nullptr; n = xml_next(n)) {
        const char *node = cib_attribute(n, "uname");

        if (fence_device_is_for(device, node, plug) && device_for(c, devices, node) == nullptr) {
            FINDING(ret, "fence-device-disabled", "device", resource_id(device), "node", node);
        }
    }
}

static void
check_fencing(const struct cib *c, const struct quorum *quorum, struct findings *ret)
{
    OCF_FREE const struct xml_node **devices = xml_select_all(c->resources, FENCE_DEVICES_THAT_ACT);
    const char *enabled = cib_property_name(c, "fencing-enabled", "stonith-enabled");
    const char *attempts = cib_property_name(c, "fencing-max-attempts", "stonith-max-attempts");

    if (!cib_boolean(cib_property(c, enabled, nullptr), true)) {
        FINDING(ret, "fencing-disabled", "property", enabled);
    }
    if (devices[0] == nullptr) {
        if (!watchdog_is_used(c)) {
            FINDING(ret, "no-fence-device");
        }
        return;
    }
    for (size_t i = 0; devices[i] != nullptr; i++) {
        if (cib_is_for_ec2(devices[i]) && !watchdog_has_next_level(c, devices[i])) {
            check_time(c, devices[i], ret);
        }
        if (!watchdog_is_used(c)) {
            check_disabled(c, devices, devices[i], ret);
        }
    }
    if (cib_score(cib_property(c, attempts, nullptr)) != CIB_INFINITY) {
        FINDING(ret, "fencing-gives-up", "property", attempts);
    }
    if (quorum->has_two_nodes) {
        check_delay(c, devices, ret);
    }
}

static void
check_quorum(const struct cib *c, const struct quorum *quorum, struct findings *ret)
{
    if (strcmp(cib_property(c, "no-quorum-policy", "stop"), "ignore") == 0) {
        FINDING(ret, "quorum-ignored");
    }
    /* The CIB learns of a new node later than Corosync. */
    if (xml_select(c->root, "nodes[count(node) = 2]") != nullptr && quorum->is_known &&
        quorum->expected <= 2 && !watchdog_is_used(c) && !quorum->has_two_nodes &&
        !quorum->has_device) {
        FINDING(ret, "two-node-missing");
    }
    if (quorum->is_blocked && quorum->has_two_nodes) {
        FINDING(ret, "waits-for-other-node");
    }
}

void
cluster_settings_check(const struct cib *c, const struct quorum *quorum, struct findings *ret)
{
    check_fencing(c, quorum, ret);
    check_quorum(c, quorum, ret);
}
