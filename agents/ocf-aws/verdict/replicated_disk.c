/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Report the DRBD disks that wait for an operator after a restore, and those that would not. */
#include "cluster/node_attribute.h"
#include "cluster/resources.h"
#include "verdict/rules.h"

#include <stdio.h>

static const char *
attribute_of(const struct cib *c, const char *node, const char *disk, const char *suffix)
{
    char name[NODE_ATTRIBUTE_MAX];
    const char *value = nullptr;

    (void)snprintf(name, sizeof(name), "%s-%s", disk, suffix);
    value = cib_node_attribute(c, node, name);
    return value == nullptr ? "" : value;
}

static void
check_node(struct overview *o, const struct xml_node *resource, const char *node)
{
    const char *disk = resource_parameter(o->cib, resource, "drbd_resource", "");
    const char *volume = attribute_of(o->cib, node, disk, "restored");
    /* remote_copy.c reports the kept data of a mirror between regions. */
    bool is_watched = xml_select(o->cib->resources,
                                 REMOTE_COPIES "//*[@name='mirror'][@value='%s']", disk) != nullptr;

    if (volume[0] != '\0') {
        FINDING(&o->findings, "disk-restored", "resource", resource_id(resource), "node", node,
                "disk", disk, "volume", volume);
    } else if (!is_watched && strcmp(attribute_of(o->cib, node, disk, "mirror"), "kept") == 0) {
        FINDING(&o->findings, "disk-kept", "resource", resource_id(resource), "node", node, "disk",
                disk);
    }
}

void
replicated_disk_check(struct overview *o)
{
    OCF_FREE const struct xml_node **all =
        xml_select_all(o->cib->resources, ".//primitive[@type='drbd']");
    OCF_FREE const struct xml_node **nodes =
        xml_select_all(o->plan.before, "nodes/node[@online='true']");

    for (size_t i = 0; all[i] != nullptr; i++) {
        if (cib_is(all[i], "provider", "linbit")) {
            FINDING(&o->findings, "disk-restore-unnoticed", "resource", resource_id(all[i]));
        }
        for (size_t k = 0; nodes[k] != nullptr; k++) {
            check_node(o, all[i], cib_attribute(nodes[k], "name"));
        }
    }
}
