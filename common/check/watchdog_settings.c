/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Check the settings of fencing by watchdog, alone or as the level after EC2. The formulas are
 * those of agents/watchdog/watchdog, which explains them.
 */
#include "base/parse.h"
#include "check/watchdog.h"

#include <stdio.h>
#include <sys/param.h>

/* sbd feeds the watchdog for 5 s after the loss of quorum. */
constexpr int GRACE_S = 5;

/* XPath of the fencing levels that have a device. The argument is the device's id. */
#define LEVELS_WITH "fencing-topology/*[contains(concat(',', @devices, ','), ',%s,')]"

static unsigned long long
seconds(uint64_t ms)
{
    return ms / MS_PER_S + (ms % MS_PER_S > 0 ? 1 : 0);
}

/* No sum of such durations overflows. */
static uint64_t
duration_ms(const char *text)
{
    return MIN(cib_duration_ms(text), DAY_MS);
}

static const char *
watchdog_property(const struct cib *c)
{
    return cib_property_name(c, "fencing-watchdog-timeout", "stonith-watchdog-timeout");
}

static const char *
timeout_property(const struct cib *c)
{
    return cib_property_name(c, "fencing-timeout", "stonith-timeout");
}

/* Return stonith-watchdog-timeout. A negative value means twice the timeout of the watchdog. */
static uint64_t
waiting_ms(const struct cib *c, uint64_t watchdog_s)
{
    const char *value = cib_property(c, watchdog_property(c), "0");

    return value[0] == '-' ? 2 * watchdog_s * MS_PER_S : duration_ms(value);
}

bool
watchdog_is_used(const struct cib *c)
{
    return waiting_ms(c, 1) > 0;
}

/* --- Corosync and sbd ------------------------------------------------------------------------- */

static void
check_votes(const struct watchdog_node *n, struct findings *ret)
{
    unsigned long long advised_ms = MIN(MIN(n->token_ms * 4 / 3, 10000), n->watchdog_s * MS_PER_S);

    if (n->n_nodes == 2 && !n->has_device) {
        FINDING(ret, "watchdog-two-votes");
    }
    /* sbd compares whole seconds. */
    if (n->has_device && n->sync_timeout_ms / MS_PER_S > n->watchdog_s) {
        FINDING(ret, "sbd-refuses", "value", NUMBER(n->sync_timeout_ms), "allowed",
                NUMBER(n->watchdog_s * MS_PER_S), "advised", NUMBER(advised_ms));
    }
    if (n->has_device && n->n_nodes == 2 && n->device_timeout_ms >= n->detection_ms * 10 / 12) {
        FINDING(ret, "quorum-device-slow", "value", NUMBER(n->device_timeout_ms), "allowed",
                NUMBER(n->detection_ms * 10 / 12), "advised", NUMBER(advised_ms));
    }
}

/* Pacemaker 2.1.9 has renamed the policy "suicide" to "fence", and accepts both names. */
static void
check_quorum_policy(const struct cib *c, const struct watchdog_node *n, struct findings *ret)
{
    const char *policy = cib_property(c, "no-quorum-policy", "stop");

    if (n->n_nodes > 2 && strcmp(policy, "suicide") != 0 && strcmp(policy, "fence") != 0) {
        FINDING(ret, "watchdog-quorum-policy", "value", policy, "nodes", NUMBER(n->n_nodes));
    }
}

/* Return the least stonith-watchdog-timeout, in seconds. */
static unsigned long long
reset_time_s(const struct watchdog_node *n)
{
    unsigned long long vote_s = n->has_device ? seconds(n->sync_timeout_ms) : 0;
    unsigned long long hold_s = seconds(n->token_ms / 5);

    return MAX(vote_s + hold_s + GRACE_S + n->watchdog_s, 2 * n->watchdog_s);
}

/* `first_level_ms` is the longest time that passes before Pacemaker turns to the watchdog. */
static void
check_timeouts(const struct cib *c, const struct watchdog_node *n, uint64_t first_level_ms,
               struct findings *ret)
{
    const char *name = watchdog_property(c);
    const char *timeout = cib_property(c, timeout_property(c), "60s");
    uint64_t wait_ms = waiting_ms(c, n->watchdog_s);
    unsigned long long reset_s = reset_time_s(n);
    unsigned long long timeout_s = seconds(wait_ms * 12 / 10);
    unsigned long long delay_s =
        seconds(n->detection_ms) + seconds(first_level_ms) + seconds(wait_ms);

    if (wait_ms < reset_s * MS_PER_S) {
        FINDING(ret, "watchdog-timeout-short", "property", name, "value",
                cib_property(c, name, "0"), "allowed", NUMBER(reset_s));
    }
    if (duration_ms(timeout) < timeout_s * MS_PER_S) {
        FINDING(ret, "watchdog-too-late", "property", timeout_property(c), "value", timeout,
                "allowed", NUMBER(timeout_s), "watchdog", name);
    }
    if (n->start_delay_s < delay_s) {
        FINDING(ret, "start-delay-short", "value", NUMBER(n->start_delay_s), "allowed",
                NUMBER(delay_s));
    }
}

/* --- fencing levels --------------------------------------------------------------------------- */

/* Return a later level for the same nodes as a level with the device, or nullptr. */
static const struct xml_node *
level_after(const struct cib *c, const char *device)
{
    OCF_FREE const struct xml_node **levels = xml_select_all(c->root, LEVELS_WITH, device);
    const struct xml_node *later = nullptr;

    for (size_t i = 0; levels[i] != nullptr && later == nullptr; i++) {
        const struct xml_node *l = levels[i];

        later = xml_select(l,
                           "../*[@index > '%s'][concat(@target, @target-pattern, "
                           "@target-attribute, @target-value) = '%s%s%s%s']",
                           cib_attribute(l, "index"), cib_attribute(l, "target"),
                           cib_attribute(l, "target-pattern"), cib_attribute(l, "target-attribute"),
                           cib_attribute(l, "target-value"));
    }
    return later;
}

bool
watchdog_has_next_level(const struct cib *c, const struct xml_node *device)
{
    return level_after(c, cib_attribute(device, "id")) != nullptr;
}

/* Return the time after which the agent fails by itself, or 0 if only Pacemaker limits it. */
static uint64_t
agent_limit_ms(const struct xml_node *device)
{
    const char *disabled = cib_setting(device, "instance_attributes", "disable_timeout", "true");
    uint64_t ms = duration_ms(cib_parameter(device, "next_level_after"));
    bool is_disabled = true;

    if (ms == 0 && parse_boolean(disabled, &is_disabled) && !is_disabled) {
        return duration_ms(cib_parameter(device, "power_timeout"));
    }
    return ms;
}

/* Check a device that has a next level. Returns how long the device may take, or 0 if too long. */
static uint64_t
check_first_level(const struct cib *c, const struct xml_node *device, struct findings *ret)
{
    const char *id = cib_attribute(device, "id");
    const char *usual = cib_property(c, timeout_property(c), "60s");
    const char *timeout_name = cib_fences_by_off(c) ? "pcmk_off_timeout" : "pcmk_reboot_timeout";
    const char *retries_name = cib_fences_by_off(c) ? "pcmk_off_retries" : "pcmk_reboot_retries";
    const char *timeout = cib_setting(device, "instance_attributes", timeout_name, usual);
    uint64_t allowed_ms = duration_ms(usual) * 12 / 10;
    uint64_t limit_ms = agent_limit_ms(device);
    uint64_t ms = duration_ms(timeout);
    uint64_t runs = 0;

    if (cib_parameter(device, "next_level_after") != nullptr && limit_ms >= ms) {
        FINDING(ret, "killed-before-next-level", "device", id, "parameter", timeout_name, "value",
                timeout, "allowed", NUMBER(seconds(limit_ms)));
    }
    /* Pacemaker runs a failed agent again after a second, by default once. */
    if (!parse_number(cib_setting(device, "instance_attributes", retries_name, "2"), &runs)) {
        runs = 2;
    }
    runs = MAX(1, MIN(runs, UINT16_MAX));
    ms = limit_ms == 0 ? ms : MIN(ms, runs * (limit_ms + MS_PER_S) - MS_PER_S);
    if (ms < allowed_ms) {
        return ms;
    }
    FINDING(ret, "next-level-ignored", "device", id, "value", NUMBER(seconds(ms)), "allowed",
            NUMBER(seconds(allowed_ms)), "property", timeout_property(c), "options",
            cib_is(device, "type", "fence_aws") ? "power_timeout=10 disable_timeout=0"
                                                : "next_level_after=10s",
            "retries", retries_name);
    return 0;
}

/* A silent EC2 delays each start and monitor of a device. A failover must not wait for those. */
static void
check_device_delays(const struct cib *c, const struct xml_node *device, struct findings *ret)
{
    const char *id = cib_attribute(device, "id");
    const char *limit = cib_setting(device, "instance_attributes", "pcmk_action_limit", "1");
    /* A device with a location constraint is taken to be one of the devices for a single node. */
    bool is_constrained = xml_select(c->root, "constraints/*[@then='%s' or (@node and @rsc='%s')]",
                                     id, id) != nullptr;

    if (strcmp(limit, "1") == 0) {
        FINDING(ret, "fencing-waits-for-monitor", "device", id);
    }
    if (!is_constrained) {
        FINDING(ret, "service-waits-for-device", "device", id);
    }
}

/* Check a device that has no next level. */
static void
check_last_level(const struct cib *c, const struct xml_node *device, struct findings *ret)
{
    const char *id = cib_attribute(device, "id");
    const char *after = cib_parameter(device, "next_level_after");

    if (watchdog_is_used(c)) {
        FINDING(ret, "watchdog-level-missing", "device", id);
    } else if (duration_ms(after) > 0) {
        FINDING(ret, "next-level-missing", "device", id, "value", after);
    }
}

/* Returns the longest time that a device for EC2 takes before the next level begins. */
static uint64_t
check_levels(const struct cib *c, const struct watchdog_node *n, struct findings *ret)
{
    const struct xml_node *level = xml_select(c->root, LEVELS_WITH, "watchdog");
    const struct xml_node *later = level_after(c, "watchdog");
    const char *name = watchdog_property(c);
    uint64_t longest_ms = 0;

    if (level != nullptr && !watchdog_is_used(c)) {
        FINDING(ret, "watchdog-level-fails", "property", name, "value", cib_property(c, name, "0"),
                "allowed", NUMBER(reset_time_s(n)));
    }
    if (later != nullptr) {
        FINDING(ret, "watchdog-level-not-last", "device", cib_attribute(later, "devices"), "level",
                cib_attribute(later, "index"));
        return 0;
    }
    for (size_t i = 0; c->devices != nullptr && c->devices[i] != nullptr; i++) {
        if (cib_is_for_ec2(c->devices[i]) && watchdog_has_next_level(c, c->devices[i])) {
            uint64_t ms = check_first_level(c, c->devices[i], ret);

            check_device_delays(c, c->devices[i], ret);
            longest_ms = MAX(longest_ms, ms);
        } else if (cib_is_for_ec2(c->devices[i])) {
            check_last_level(c, c->devices[i], ret);
        }
    }
    return longest_ms;
}

void
watchdog_check(const struct cib *c, const struct watchdog_node *node, struct findings *ret)
{
    uint64_t first_level_ms = check_levels(c, node, ret);

    if (node->is_known && (node->is_enabled || watchdog_is_used(c))) {
        check_votes(node, ret);
    }
    if (node->is_known && watchdog_is_used(c)) {
        check_quorum_policy(c, node, ret);
        check_timeouts(c, node, first_level_ms, ret);
    }
}
