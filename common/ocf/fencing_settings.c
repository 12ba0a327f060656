/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Check that fencing is enabled, has a device, and has enough time. fencing_trial.c finds out
 * whether EC2 would stop the instances.
 */
#include "base/parse.h"
#include "ocf/fencing_trial.h"

#include <strings.h>

/* EC2 needs seconds to stop most instances, and minutes to stop some. */
#define FENCING_S 180

/* XPath of the devices that can fence. fence_kdump only reports that a node has crashed. */
#define DEVICES ".//*[@class='stonith'][not(@type='fence_kdump')]"

/*
 * Return the name that this cluster uses for a property that Pacemaker 3.0.2 has renamed. If the
 * property is set under both names, the new name takes precedence.
 */
static const char *
name_in_use(const struct cib *c, const char *new_name, const char *old_name)
{
    return cib_property(c, new_name, NULL) != NULL ? new_name : old_name;
}

static void
check_time(struct cib *c, const struct xml_node *device)
{
    const char *action = cib_property(c, name_in_use(c, "fencing-action", "stonith-action"), "");
    const char *usual =
        cib_property(c, name_in_use(c, "fencing-timeout", "stonith-timeout"), "60s");
    const char *name = strcmp(action, "off") == 0 ? "pcmk_off_timeout" : "pcmk_reboot_timeout";
    const char *value = cib_setting(device, "instance_attributes", name, usual);
    const char *id = cib_attribute(device, "id");
    uint64_t ms = 0;

    if (parse_duration(value, &ms) && ms < FENCING_S * MS_PER_S) {
        cib_missing(c, "%s may take only %s, but EC2 can need longer: pcs stonith update %s %s=%ds",
                    id, value, id, name, FENCING_S);
    }
}

/*
 * Check that a two-node cluster has a fencing delay. Without a delay, two nodes that lose contact
 * may fence each other at the same time.
 */
static void
check_delay(struct cib *c, const struct xml_node *const *devices)
{
    static const char problem[] = "two nodes that lose each other may fence each other";
    const char *first = cib_setting(devices[0], "instance_attributes", "pcmk_delay_base", "0");
    const struct xml_node *node = xml_first(c->nodes);
    size_t n = 0;

    for (; devices[n] != NULL; n++) {
        const char *base = cib_setting(devices[n], "instance_attributes", "pcmk_delay_base", "0");

        /* A value with a separate delay for each node has the form "n1:0;n2:5s". */
        if (strcmp(first, base) != 0 || strchr(base, ':') != NULL ||
            cib_parameter(devices[n], "pcmk_delay_max") != NULL) {
            return;
        }
    }
    if (n == 1 && xml_next(node) != NULL) {
        cib_missing(c, "%s: pcs stonith update %s pcmk_delay_base=\"%s:5s;%s:0s\"", problem,
                    cib_attribute(devices[0], "id"), cib_attribute(node, "uname"),
                    cib_attribute(xml_next(node), "uname"));
    } else {
        cib_missing(c, "%s: pcs stonith update %s pcmk_delay_base=5s", problem,
                    cib_attribute(devices[n - 1], "id"));
    }
}

void
fencing_settings_check(struct ocf_ctx *ctx, struct cib *c, bool has_two_nodes)
{
    OCF_FREE const struct xml_node **devices = xml_select_all(c->resources, DEVICES);
    const char *enabled = name_in_use(c, "fencing-enabled", "stonith-enabled");
    const char *attempts = name_in_use(c, "fencing-max-attempts", "stonith-max-attempts");
    bool is_enabled = true;

    if (param_parse_boolean(cib_property(c, enabled, "true"), &is_enabled) && !is_enabled) {
        cib_missing(c, "without fencing, two nodes may run the service: pcs property set %s=true",
                    enabled);
    }
    if (devices[0] == NULL) {
        cib_missing(c, "there is no fence device, so a lost node is never replaced: "
                       "pcs stonith create fence fence_ec2_instance pcmk_reboot_timeout=180s");
        return;
    }
    for (size_t i = 0; devices[i] != NULL; i++) {
        if (cib_is_for_ec2(devices[i])) {
            check_time(c, devices[i]);
        }
    }
    fencing_trial(ctx, c, true);
    if (strcmp(cib_property(c, attempts, "10"), "INFINITY") != 0) {
        cib_missing(c,
                    "after some failed attempts, Pacemaker stops fencing a node: "
                    "pcs property set %s=INFINITY",
                    attempts);
    }
    if (has_two_nodes && cib_property(c, "priority-fencing-delay", NULL) == NULL) {
        check_delay(c, devices);
    }
}
