/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Check the cluster's fencing and quorum settings for validate-all. resource_settings.c checks the
 * settings of the resource, watchdog_settings.c those of watchdogs and fencing levels, and
 * volume_settings.c those of data volumes. fencing_trial.c finds out whether EC2 would stop the
 * instances.
 */
#include "base/log.h"
#include "base/parse.h"
#include "ocf/actions.h"
#include "ocf/fence_devices.h"
#include "ocf/watchdog.h"

#include <strings.h>

/* Recommended fencing timeout. EC2 stops most instances in seconds, but some take minutes. */
#define FENCING_S 180

/* XPath of the fence devices that act on another node. fence_kdump only reports a crash. */
#define DEVICES ".//*[@class='stonith'][not(@type='fence_kdump' or @type='fence_watchdog')]"

static void
check_time(struct cib *c, const struct xml_node *device)
{
    const char *usual =
        cib_property(c, cib_property_name(c, "fencing-timeout", "stonith-timeout"), "60s");
    const char *name = cib_fences_by_off(c) ? "pcmk_off_timeout" : "pcmk_reboot_timeout";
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
    const char *one = cib_attribute(xml_first(c->nodes), "uname");
    const char *other = cib_attribute(xml_next(xml_first(c->nodes)), "uname");
    uint64_t first_ms = fence_device_delay_ms(devices[0], one);
    size_t n = 0;

    for (; devices[n] != NULL; n++) {
        if (fence_device_delay_ms(devices[n], one) != first_ms ||
            fence_device_delay_ms(devices[n], other) != first_ms ||
            cib_parameter(devices[n], "pcmk_delay_max") != NULL) {
            return;
        }
    }
    if (n == 1 && other[0] != '\0') {
        bool is_prefix = strncasecmp(one, other, strlen(one)) == 0;

        cib_missing(c, "%s: pcs stonith update %s pcmk_delay_base=\"%s:%s;%s:%s\"", problem,
                    cib_attribute(devices[0], "id"), is_prefix ? other : one,
                    is_prefix ? "0s" : "5s", is_prefix ? one : other, is_prefix ? "5s" : "0s");
    } else {
        cib_missing(c, "%s: pcs stonith update %s pcmk_delay_base=5s", problem,
                    cib_attribute(devices[n - 1], "id"));
    }
}

/* `has_two_nodes` is true if Corosync runs with two_node, so that a single node has quorum. */
static void
check_fencing(struct ocf_ctx *ctx, struct cib *c, bool has_two_nodes)
{
    OCF_FREE const struct xml_node **devices = xml_select_all(c->resources, DEVICES);
    const char *enabled = cib_property_name(c, "fencing-enabled", "stonith-enabled");
    const char *attempts = cib_property_name(c, "fencing-max-attempts", "stonith-max-attempts");
    bool is_enabled = true;

    if (param_parse_boolean(cib_property(c, enabled, "true"), &is_enabled) && !is_enabled) {
        cib_missing(c, "without fencing, two nodes may run the service: pcs property set %s=true",
                    enabled);
    }
    if (devices[0] == NULL && watchdog_is_used(c)) {
        return;
    }
    if (devices[0] == NULL) {
        cib_missing(c, "there is no fence device, so a lost node is never replaced: "
                       "pcs stonith create fence fence_ec2_instance pcmk_reboot_timeout=180s");
        return;
    }
    for (size_t i = 0; devices[i] != NULL; i++) {
        if (cib_is_for_ec2(devices[i]) && !watchdog_has_next_level(c, devices[i])) {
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

/* Check the quorum settings. `quorum` is the output of corosync-quorumtool, and may be empty. */
static void
check_quorum(struct cib *c, const char *quorum)
{
    if (strcmp(cib_property(c, "no-quorum-policy", "stop"), "ignore") == 0) {
        cib_missing(c, "a node without quorum runs services that another node may run, too: "
                       "pcs property set no-quorum-policy=stop");
    }
    if (xml_select(c->root, "nodes[count(node) = 2]") != NULL && quorum[0] != '\0' &&
        !watchdog_is_used(c) && strstr(quorum, "2Node") == NULL &&
        strstr(quorum, "Qdevice") == NULL) {
        cib_missing(c, "when one of the two nodes is lost, the other one has no quorum: "
                       "add \"two_node: 1\" to the section quorum of corosync.conf");
    }
    if (strstr(quorum, "Activity blocked") != NULL && strstr(quorum, "2Node") != NULL) {
        cib_missing(c, "this node has not seen the other one since it started, and runs nothing "
                       "before that: if the other node is off, pcs quorum unblock");
    }
}

void
ocf_check_cluster(struct ocf_ctx *ctx)
{
    static const char *const quorumtool[] = {"corosync-quorumtool", "-s", NULL};
    OCF_BUF struct buf quorum = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_CLEANUP(cib_done) struct cib c;
    const struct watchdog_node node = watchdog_node_read("/etc");
    struct err e = {0};

    /* If the agent is run by hand, this host may not be running a cluster. */
    if (cib_read(ctx->deadline, &c, &e) < 0) {
        log_info("validate-all: settings of the cluster are not checked: %s", e.text);
        watchdog_check(&(struct cib){0}, &node);
        return;
    }
    /* On a node without quorum, corosync-quorumtool fails but still prints the state. */
    if (cib_ask(quorumtool, ctx->deadline, &quorum, &e) < 0 && quorum.len == 0) {
        log_info("quorum is not known: %s", e.text);
    }
    resource_settings_check(ctx, &c);
    check_fencing(ctx, &c, strstr(buf_str(&quorum), "2Node") != NULL);
    check_quorum(&c, buf_str(&quorum));
    watchdog_check(&c, &node);
    volume_settings_check(&c);
    if (c.missing == 0) {
        ocf_print_line("ok: settings of the cluster");
    }
}
