/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Follow a stop that may still be in progress when the agent hands over to the next fencing level
 * (option next_level_after). Two things remain to be done:
 *
 *   - Keep services off the node. Its watchdog resets it, so it may boot and rejoin the cluster
 *     before EC2 takes the power away. A location constraint bans all resources from the node.
 *     Fence devices are exempt, because their monitors remove the constraint.
 *   - After a reboot action, start the instance once it is stopped.
 *
 * A background process does this within seconds. If that process or its node dies, the next monitor
 * of a fence device does it, on any node. The constraint's id therefore describes the stop:
 * fence_ec2_instance.ACTION.INSTANCE.TIME.
 *
 * The background process also starts an instance that was stopped in time, if EC2 refuses the start
 * only for the moment.
 */
#include "cluster/fence_devices.h"
#include "fence.h"

#include "base/parse.h"
#include "cluster/cib.h"

#include <stdio.h>

constexpr int POLL_MS = 2000;

/*
 * An instance that is still running this long after the last request will not be stopped by that
 * request, because AWS refuses older signatures. Source: IAM User Guide, "AWS Signature Version 4
 * for API requests".
 */
constexpr int REQUEST_LIFETIME_S = 300;

/* --- the constraint ------------------------------------------------------------------------- */

static int
change_constraint(const struct fence *f, const char *operation, const char *xml, struct err *e)
{
    const char *const argv[] = {"cibadmin",   operation, "--scope=constraints",
                                "--xml-text", xml,       nullptr};
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);

    return cib_ask(argv, fence_cluster_deadline(f), &output, e);
}

static void
delete_ban(const struct fence *f, const char *id)
{
    OCF_BUF struct buf xml = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {};

    buf_addf(&xml, "<rsc_location id=\"%s\"/>", id);
    if (change_constraint(f, "--delete", buf_str(&xml), &e) < 0) {
        log_warning("the constraint %s remains until the next monitor: %s", id, e.text);
    }
}

static int
create_ban(const struct fence *f, const struct cib *c, const char *id, const char *node,
           struct err *e)
{
    /* Pacemaker compares the pattern with the ids of top-level resources. "!" inverts it. */
    OCF_FREE const struct xml_node **devices =
        xml_select_all(c->resources, "*[descendant-or-self::*[@class='stonith']]"
                                     "[not(descendant::*[@class!='stonith'])]");
    OCF_BUF struct buf xml = BUF_INIT(CIB_OUTPUT_MAX);

    buf_addf(&xml, "<rsc_location id=\"%s\" node=\"", id);
    buf_add_xml(&xml, node);
    buf_adds(&xml, "\" score=\"-INFINITY\" rsc-pattern=\"!^(");
    for (size_t i = 0; devices[i] != nullptr; i++) {
        buf_addf(&xml, "%s%s", i == 0 ? "" : "|", cib_attribute(devices[i], "id"));
    }
    buf_adds(&xml, ")$\"/>");
    return change_constraint(f, "--create", buf_str(&xml), e);
}

/* Return the agent's constraints as a null-terminated array, which the caller must free. */
static const struct xml_node **
select_bans(const struct cib *c)
{
    return xml_select_all(c->root,
                          "constraints/rsc_location[starts-with(@id, '" FENCE_BAN_PREFIX "')]");
}

/* Delete the constraints of earlier stops of the node, because the latest action decides. */
static void
delete_earlier_bans(const struct fence *f, const struct cib *c, const char *node)
{
    OCF_FREE const struct xml_node **bans = select_bans(c);

    for (size_t i = 0; bans[i] != nullptr; i++) {
        if (cib_is(bans[i], "node", node)) {
            delete_ban(f, cib_attribute(bans[i], "id"));
        }
    }
}

/* Return false if the constraint's id does not have the form that late_stop_begin() gives it. */
static bool
parse_ban(const struct xml_node *ban, struct late_stop *ret)
{
    OCF_FREE char *copy = must_have(strdup(cib_attribute(ban, "id")));
    char *rest = copy + strlen(FENCE_BAN_PREFIX);
    const char *action = strsep(&rest, ".");
    const char *instance = strsep(&rest, ".");

    if (rest == nullptr || !resource_id_is(instance, "i") ||
        !parse_number(rest, &ret->requested_s)) {
        return false;
    }
    ret->restarts = strcmp(action, fence_action_names[FENCE_REBOOT]) == 0;
    (void)snprintf(ret->instance, sizeof(ret->instance), "%s", instance);
    (void)snprintf(ret->ban, sizeof(ret->ban), "%s", cib_attribute(ban, "id"));
    return true;
}

/* Check whether a monitor, a later action or an operator has deleted the constraint. */
static bool
is_ban_deleted(const struct fence *f, const struct late_stop *s)
{
    OCF_CLEANUP(cib_done) struct cib c = {};
    struct err e = {};

    return s->is_banned && cib_read(fence_cluster_deadline(f), &c, &e) == 0 &&
           xml_select(c.root, "constraints/*[@id='%s']", s->ban) == nullptr;
}

/* --- the end of the stop -------------------------------------------------------------------- */

/*
 * Check that the cluster takes the node for down. A node that had rejoined still counts as online
 * for some seconds after the stop. Without the ban, Pacemaker might stop a service to move it
 * there. Pacemaker fences such a node again, and that action lifts the ban.
 */
static bool
is_down_for_cluster(const struct fence *f, const char *node)
{
    static const char *const argv[] = {"cibadmin", "--query", "--scope=status", nullptr};
    OCF_XML struct xml_document *x = nullptr;
    struct err e = {};

    return cib_ask_xml(argv, fence_cluster_deadline(f), &x, &e) == 0 &&
           xml_select(xml_root(x, "status"),
                      "*[@uname='%s'][@expected='member' or @in_ccm='true' or @in_ccm > 0]",
                      node) == nullptr;
}

/* Start the instance. Returns false if the start should be tried again. */
static bool
restart(struct fence *f, const char *node)
{
    struct err e = {};

    if (f->target.hibernates) {
        operator_show_hibernated(f, node, f->target.id);
        return true;
    }
    if (fence_send_start(f, nullptr, &e) == 0) {
        log_notice("%s was stopped and is starting", f->target.id);
        return true;
    }
    if (fence_may_start_later(&e) || e.code == -ERR_CANCELLED) {
        log_info("%s is not started yet: %s", f->target.id, e.text);
        return false;
    }
    log_warning("%s was stopped, but does not start; start it by hand: %s", f->target.id, e.text);
    operator_show_stopped(f, node, f->target.id, e.text);
    return true;
}

/* Read the instance's state, and start the instance if that is due. Returns true at the end. */
static bool
has_ended(struct fence *f, const char *node, const struct late_stop *s)
{
    const struct cluster_node *known = cluster_nodes_find(&f->nodes, node);
    struct err e = {};

    if (strcmp(f->target.id, s->instance) != 0) {
        (void)snprintf(f->target.id, sizeof(f->target.id), "%s", s->instance);
        f->target.hibernates = false;
    }
    if (fence_read_state(f, &e) < 0) {
        log_info("the state of %s is not known: %s", s->instance, e.text);
        /*
         * An instance that EC2 does not list may be in the region of another fence device. It is
         * only known to be gone if the node has a new instance.
         */
        return e.code == -ERR_NOT_FOUND && known != nullptr && known->instance[0] != '\0' &&
               strcmp(known->instance, s->instance) != 0;
    }
    if (f->target.state == EC2_INSTANCE_RUNNING) {
        return deadline_wall_s(f->deadline) - REQUEST_LIFETIME_S > (int64_t)s->requested_s;
    }
    if (!fence_is_off(f->target.state) || (s->ban[0] != '\0' && !is_down_for_cluster(f, node))) {
        return false;
    }
    return f->target.state == EC2_INSTANCE_TERMINATED || !s->restarts || restart(f, node);
}

static bool
try_to_finish(struct fence *f, const char *node, const struct late_stop *s)
{
    if (!has_ended(f, node, s)) {
        return false;
    }
    if (s->ban[0] != '\0') {
        log_notice("%s may run resources again: EC2 is no longer stopping %s", node, s->instance);
        delete_ban(f, s->ban);
    }
    return true;
}

/* --- for callers ---------------------------------------------------------------------------- */

void
late_stop_begin(struct fence *f)
{
    const char *node = f->target.node.name;
    struct late_stop *s = &f->late_stop;
    OCF_CLEANUP(cib_done) struct cib c = {};
    struct err e = {};

    s->restarts = f->options->action == FENCE_REBOOT;
    s->requested_s = (uint64_t)deadline_wall_s(f->deadline);
    (void)snprintf(s->instance, sizeof(s->instance), "%s", f->target.id);
    fence_print(f, LOG_WARNING, "EC2 may still stop %s%s", f->target.label,
                s->restarts ? "; the instance will then be started" : "");
    if (!fence_is_for_cluster(f)) {
        return;
    }
    (void)snprintf(s->ban, sizeof(s->ban), FENCE_BAN_PREFIX "%s.%s.%llu",
                   fence_action_names[f->options->action], s->instance,
                   (unsigned long long)s->requested_s);
    /* A write that times out while Corosync forms a new membership still takes effect later. */
    s->is_banned = cib_read(fence_cluster_deadline(f), &c, &e) == 0 &&
                   create_ban(f, &c, s->ban, node, &e) == 0;
    if (!s->is_banned) {
        fence_print(f, LOG_ERR,
                    "%s may take a service before EC2 stops it (%s): pcs node standby %s", node,
                    e.text, node);
        return;
    }
    fence_print(f, LOG_WARNING, "%s runs no service until then, by the constraint %s", node,
                s->ban);
    delete_earlier_bans(f, &c, node);
}

void
late_stop_start_later(struct fence *f)
{
    f->late_stop = (struct late_stop){.restarts = true};
    (void)snprintf(f->late_stop.instance, sizeof(f->late_stop.instance), "%s", f->target.id);
}

void
late_stop_forget(const struct fence *f)
{
    OCF_CLEANUP(cib_done) struct cib c = {};
    struct err e = {};

    if (fence_is_for_cluster(f) && cib_read(fence_cluster_deadline(f), &c, &e) == 0) {
        delete_earlier_bans(f, &c, f->target.node.name);
    }
}

void
late_stop_wait(struct fence *f)
{
    while (deadline_sleep(f->deadline, POLL_MS) == 0) {
        if (is_ban_deleted(f, &f->late_stop) ||
            try_to_finish(f, f->target.node.name, &f->late_stop)) {
            return;
        }
    }
}

void
late_stop_check_all(struct fence *f, const struct cib *c)
{
    OCF_FREE const struct xml_node **bans = select_bans(c);

    for (size_t i = 0; bans[i] != nullptr; i++) {
        struct late_stop s = {};

        if (parse_ban(bans[i], &s)) {
            (void)try_to_finish(f, cib_attribute(bans[i], "node"), &s);
        }
    }
}
