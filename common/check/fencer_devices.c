/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ask Pacemaker's fencer which devices it would use. A constraint or a score can keep a device from
 * a node, so the configuration of the devices does not tell.
 */
#include "check/node_checks.h"
#include "cluster/fence_devices.h"
#include "cluster/resources.h"

/* The fencer may not have read a change of the configuration yet. */
#define AGAIN_S "30"

/* The option --list would run the agents' action list, which holds up real fencing. */
void
fencer_devices_list(const struct cib *c, const char *node, struct deadline d, struct findings *ret)
{
    static const char *const argv[] = {"stonith_admin", "--list-registered", "--output-as=xml",
                                       nullptr};
    OCF_FREE const struct xml_node **others =
        xml_select_all(c->nodes, "node[@uname != '%s']", node);
    OCF_FREE const struct xml_node **devices = xml_select_all(c->resources, FENCE_DEVICES_BY_ID);
    OCF_XML struct xml_document *x = nullptr;
    struct err e = {};

    /* A Pacemaker Remote node has no fencer. */
    if (devices[0] == nullptr ||
        xml_select(c->status, "node_state[@uname='%s'][@remote_node='true']", node) != nullptr) {
        return;
    }
    if (cib_ask_xml(argv, d, &x, &e) < 0) {
        FINDING(ret, "nodes-not-listed", "error", e.text);
        return;
    }
    for (size_t i = 0; others[i] != nullptr; i++) {
        const char *target = cib_attribute(others[i], "uname");
        OCF_BUF struct buf usable = BUF_INIT(CIB_OUTPUT_MAX);
        char plug[AWS_ID_MAX];

        for (size_t k = 0; devices[k] != nullptr; k++) {
            if (fence_device_is_for(devices[k], target, plug) &&
                xml_select(xml_root(x, nullptr),
                           ".//item[substring-before(concat(., ':'), ':') = '%s']",
                           resource_id(devices[k])) != nullptr) {
                BUF_CAT(&usable, ",", resource_id(devices[k]));
            }
        }
        FINDING(ret, "fact", "kind", "devices", "name", target, "value", buf_str(&usable), "again",
                usable.len == 0 ? AGAIN_S : "");
    }
}
