/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ask an operator for help. Pacemaker does not display messages from fence agents, so the agent
 * sets attributes on this node, which `crm_mon -A` shows:
 *
 *   fencing-NODE  EC2 does not report NODE as off. An operator can declare NODE down with
 *                 `pcs stonith confirm`. The attribute is deleted when the cluster knows that NODE
 *                 is down, or when NODE has rejoined the cluster.
 *   restart-NODE  NODE was fenced and does not start, or is hibernated. The attribute is deleted
 *                 when NODE has rejoined the cluster.
 */
#include "fence.h"

#include "cluster/cib.h"
#include "cluster/node_attribute.h"

#include <stdio.h>
#include <sys/param.h>
#include <time.h>

/*
 * REQUEST and RESTART are the prefixes of the two attribute names. When the agent sets
 * fencing-NODE, it also creates a state entry of the same name, as a reminder to delete the
 * attribute later.
 */
#define REQUEST "fencing-"
#define RESTART "restart-"
/* Prefix of the state entry that records when fencing of a node was first attempted. */
#define FIRST "first attempt to fence "

/* Any attempt to fence a node within ATTEMPTS_MS of the first one is treated as a retry. */
constexpr int ATTEMPTS_MS = 600000;
constexpr int ASK_EVERY_MS = 2000;
/*
 * An operator's confirmation is accepted even if it came up to this many seconds before the action
 * began. The operator may have confirmed during the fencing delay, or during a failed run of the
 * agent, which Pacemaker then repeats.
 */
constexpr int BEFORE_S = 60;

/* The name of an attribute, or of an entry in the state directory. */
struct name {
    char text[NODE_ATTRIBUTE_MAX];
};

static struct name
name_of(const char *prefix, const char *node)
{
    struct name ret;

    (void)snprintf(ret.text, sizeof(ret.text), "%s%s", prefix, node);
    return ret;
}

/* The key of an entry in the state directory. It must stay the same across upgrades. */
#define KEY(what) key_of((what), (char[KEY_MAX]){""})
#define KEY_MAX   (NODE_ATTRIBUTE_MAX + 2 * sizeof(" " FENCE_NAME))

static const char *
key_of(const char *what, char ret[KEY_MAX])
{
    (void)snprintf(ret, KEY_MAX, "%s " FENCE_NAME " " FENCE_NAME, what);
    return ret;
}

static void
note_time(const struct fence *f, const char *what)
{
    cache_put_time(&f->cache, KEY(what), deadline_now_ms(f->deadline));
}

static bool
time_since(const struct fence *f, const char *what, uint64_t *ret_ms)
{
    return cache_get_age(&f->cache, KEY(what), deadline_now_ms(f->deadline), ret_ms);
}

static void
forget_time(const struct fence *f, const char *what)
{
    cache_drop(&f->cache, KEY(what));
}

/* --- a confirmation by hand ------------------------------------------------------------------ */

void
operator_begin_attempt(struct fence *f)
{
    const struct name first = name_of(FIRST, f->target.node.name);

    if (fence_is_for_cluster(f) &&
        (!time_since(f, first.text, &f->earlier_ms) || f->earlier_ms > ATTEMPTS_MS)) {
        note_time(f, first.text);
        f->earlier_ms = 0;
    }
}

void
operator_ask_to_confirm(struct fence *f, const char *problem, uint64_t patience_ms)
{
    const char *node = f->options->nodename == nullptr ? "NODE" : f->options->nodename;
    const struct name request = name_of(REQUEST, node);
    char value[NODE_ATTRIBUTE_MAX];

    fence_print(f, LOG_ERR,
                "if %s is certainly down, tell the cluster by: pcs stonith confirm %s (or: "
                "stonith_admin --confirm %s)",
                node, node, node);
    if (fence_is_for_cluster(f) && fence_took_ms(f) >= patience_ms) {
        (void)snprintf(value, sizeof(value),
                       "if %s is certainly down: pcs stonith confirm %s (%.440s)", node, node,
                       problem);
        note_time(f, request.text);
        node_attribute_try(request.text, value, fence_cluster_deadline(f));
    }
}

void
operator_end_attempts(struct fence *f)
{
    const struct name request = name_of(REQUEST, f->target.node.name);
    uint64_t ago_ms = 0;

    if (!fence_is_for_cluster(f)) {
        return;
    }
    forget_time(f, name_of(FIRST, f->target.node.name).text);
    if (time_since(f, request.text, &ago_ms)) {
        node_attribute_try(request.text, nullptr, fence_cluster_deadline(f));
        forget_time(f, request.text);
    }
}

/* Return when an operator last confirmed that the node is down, in seconds since 1970, or 0. */
static int64_t
last_confirmed_s(const char *node, struct deadline d)
{
    /* Without --verbose, only the last action of each kind is shown. */
    const char *const argv[] = {"stonith_admin", "--history",       node,
                                "--verbose",     "--output-as=xml", nullptr};
    OCF_XML struct xml_document *x = nullptr;
    OCF_FREE const struct xml_node **events = nullptr;
    int64_t last_s = 0;

    if (cib_ask_xml(argv, d, &x, nullptr) < 0) {
        return 0;
    }
    events = xml_select_all(xml_root(x, nullptr), "list/*[@delegate='a human']");
    for (size_t i = 0; events[i] != nullptr; i++) {
        last_s =
            MAX(last_s, (int64_t)(cib_time_ms(cib_attribute(events[i], "completed")) / MS_PER_S));
    }
    return last_s;
}

bool
operator_has_confirmed(struct fence *f)
{
    uint64_t now_ms = deadline_now_ms(f->deadline);

    if (!fence_is_for_cluster(f) || now_ms - f->asked_ms < ASK_EVERY_MS) {
        return false;
    }
    f->asked_ms = now_ms;
    if (last_confirmed_s(f->options->nodename, fence_cluster_deadline(f)) + BEFORE_S < f->begun_s) {
        return false;
    }
    operator_end_attempts(f);
    return true;
}

/* --- after a fencing ------------------------------------------------------------------------- */

void
operator_show_stopped(const struct fence *f, const char *node, const char *instance,
                      const char *reason)
{
    /*
     * If the IAM role may not use the KMS key of the instance's EBS volumes, EC2 accepts
     * StartInstances, but then stops the instance again with this state reason.
     */
    bool is_key = strcmp(reason, "Client.InternalError") == 0;
    char value[NODE_ATTRIBUTE_MAX];

    (void)snprintf(value, sizeof(value),
                   "%.100s does not start (%.200s): %saws ec2 start-instances --instance-ids %s",
                   node, reason,
                   is_key ? "allow kms:CreateGrant for the key of its disks, then " : "", instance);
    if (f->options->by_pacemaker && node[0] != '\0') {
        node_attribute_try(name_of(RESTART, node).text, value, fence_cluster_deadline(f));
    }
}

void
operator_show_hibernated(const struct fence *f, const char *node, const char *instance)
{
    char value[NODE_ATTRIBUTE_MAX];

    (void)snprintf(value, sizeof(value),
                   "%.100s is hibernated, and a start resumes its services: start %s only with a "
                   "security group that allows nothing, and reboot it",
                   node, instance);
    if (f->options->by_pacemaker && node[0] != '\0') {
        node_attribute_try(name_of(RESTART, node).text, value, fence_cluster_deadline(f));
    }
}

/*
 * XPath conditions on <node_state>. Pacemaker sets "in_ccm" to "true" or "false", and since 2.1.7
 * to a timestamp or "0". Pacemaker expects a node to be down once it has been fenced, confirmed
 * down or shut down.
 */
#define IS_BACK "(@join = 'member' and (@in_ccm = 'true' or @in_ccm > 0))"
#define IS_DOWN "@expected = 'down'"

/* For each NODE that meets `condition`, delete the attribute `prefix` + NODE on all nodes. */
static void
delete_if(const struct xml_node *status, const char *prefix, const char *condition,
          struct deadline d)
{
    OCF_FREE const struct xml_node **pairs =
        xml_select_all(status,
                       "*/transient_attributes/*/nvpair[starts-with(@name, '%s')]"
                       "[substring-after(@name, '%s') = //node_state[%s]/@uname]",
                       prefix, prefix, condition);

    for (size_t i = 0; pairs[i] != nullptr; i++) {
        const struct xml_node *owner = xml_select(pairs[i], "ancestor::node_state");

        node_attribute_delete(cib_attribute(owner, "uname"), cib_attribute(pairs[i], "name"), d);
    }
}

void
operator_tidy(struct deadline d)
{
    static const char *const argv[] = {"cibadmin", "--query", "--scope=status", nullptr};
    OCF_XML struct xml_document *x = nullptr;
    struct err e = {};

    if (cib_ask_xml(argv, d, &x, &e) < 0) {
        log_info("the state of the cluster is not known: %s", e.text);
        return;
    }
    delete_if(xml_root(x, "status"), REQUEST, IS_BACK " or " IS_DOWN, d);
    delete_if(xml_root(x, "status"), RESTART, IS_BACK, d);
}
