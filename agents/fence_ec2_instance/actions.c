/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Run the action that the cluster or a user asks for, and report its result. off.c stops the
 * instance and waits until it is stopped; on.c starts it.
 */
#include "fence.h"

#include "base/text.h"

#include <stdio.h>
#include <sys/param.h>

/*
 * Pacemaker repeats a failed attempt at once. If EC2 keeps refusing the stop, hundreds of refused
 * calls a minute would fill the logs and CloudTrail. Therefore a failed attempt pauses before it
 * exits. The pause is a tenth of the time since the first attempt, and at most PAUSE_MAX_MS.
 */
constexpr int PAUSE_MAX_MS = 10000;
constexpr int PAUSE_MS = 500;

static void
report_failure(const struct fence *f, const struct err *e)
{
    const char *plug = f->target.label;
    char prefix[2 * CLUSTER_NODE_NAME_MAX];
    char text[2 * ERR_TEXT_MAX];

    (void)snprintf(prefix, sizeof(prefix), "%s%s%s failed", f->options->action_name,
                   plug[0] == '\0' ? "" : " of ", plug);
    message_line(prefix, e, text, sizeof(text));
    fence_print(f, LOG_ERR, "%s", text);
}

/* --- actions that change the power ---------------------------------------------------------- */

/* After a failed attempt, ask the operator for help, and delay the next attempt. */
static void
prepare_next_attempt(struct fence *f, const struct err *e)
{
    bool is_denied = err_class(e->code) == ERR_CLASS_DENIED;
    uint64_t left_ms = MIN(f->earlier_ms / 10, PAUSE_MAX_MS);
    char denial[ERR_TEXT_MAX];

    (void)snprintf(denial, sizeof(denial), "IAM denies %s", e->action);
    operator_ask_to_confirm(f,
                            is_denied               ? denial
                            : e->code == -ERR_PARAM ? MESSAGE(e)
                                                    : e->text,
                            0);
    while (left_ms >= PAUSE_MS && deadline_sleep(f->deadline, PAUSE_MS) == 0 &&
           !operator_has_confirmed(f)) {
        left_ms -= PAUSE_MS;
    }
}

/* Leave the node to the next fencing level, without a pause and without asking the operator. */
static void
hand_over(struct fence *f)
{
    fence_print(f, LOG_NOTICE, "%s is left to the next fencing level", f->target.label);
    if (f->may_stop || (f->target.is_found && fence_is_going_off(f))) {
        late_stop_begin(f);
    }
}

/* The second half of a reboot. */
static void
restart(struct fence *f)
{
    const struct fence_target *t = &f->target;
    struct err e = {};

    if (f->is_started || fence_start_after_stop(f, &e) == 0) {
        (void)printf("%s was stopped and is starting\n", t->label);
        return;
    }
    if (fence_may_start_later(&e)) {
        fence_print(f, LOG_WARNING, "%s was stopped, and is started as soon as EC2 allows it: %s",
                    t->label, e.text);
        late_stop_start_later(f);
    } else {
        fence_print(f, LOG_WARNING, "%s was stopped, but does not start; start it by hand: %s",
                    t->label, e.text);
    }
    operator_show_stopped(f, t->node.name, t->id, e.text);
}

/*
 * A reboot succeeds as soon as the instance is off, because the cluster may then recover the node's
 * resources. A failure to start the instance again is only a warning. Source: FenceAgentAPI.md,
 * "reboot".
 */
static int
run_off_or_reboot(struct fence *f, struct err *e)
{
    const struct fence_target *t = &f->target;

    operator_begin_attempt(f);
    if (fence_stop_and_wait(f, e) < 0) {
        report_failure(f, e);
        if (f->options->hands_over) {
            hand_over(f);
            return FENCE_EXIT_FAILED;
        }
        /*
         * If this node is itself being stopped, or the cluster has cancelled the action, do not ask
         * the operator for confirmation.
         */
        if (e->code != -ERR_CONFLICT && e->code != -ERR_CANCELLED) {
            prepare_next_attempt(f, e);
        }
        return FENCE_EXIT_FAILED;
    }
    operator_end_attempts(f);
    if (t->hibernates && t->state == EC2_INSTANCE_STOPPED) {
        fence_print(f, LOG_WARNING,
                    "%s is hibernated and stays off, because a start would resume its services",
                    t->label);
        operator_show_hibernated(f, t->node.name, t->id);
    } else if (f->options->action == FENCE_OFF) {
        (void)printf("%s is %s\n", t->label, ec2_instance_state_name(t->state));
    } else if (t->state == EC2_INSTANCE_TERMINATED) {
        fence_print(f, LOG_WARNING, "%s is terminated and cannot be started again", t->label);
    } else {
        restart(f);
    }
    if (f->options->hands_over) {
        late_stop_forget(f);
    }
    return FENCE_EXIT_OK;
}

static int
run_on(struct fence *f, struct err *e)
{
    TRY(fence_start_and_wait(f, e));
    (void)printf("%s is running\n", f->target.label);
    return FENCE_EXIT_OK;
}

/* --- actions that only read ----------------------------------------------------------------- */

/*
 * Return true if the fence device knows enough to find a node's instance. Pacemaker asks this with
 * the `status` or `list` action before fencing a node. We do not call EC2 here, because it might
 * not answer during an outage.
 */
static bool
can_fence(const struct fence *f, const struct cluster_node *node)
{
    return node != nullptr &&
           (f->options->tag != nullptr || node->instance[0] != '\0' || node->n_addresses > 0);
}

static int
run_status(struct fence *f, struct err *e)
{
    if (f->options->by_pacemaker) {
        const struct cluster_node *node = cluster_nodes_find(&f->nodes, f->target.node.name);

        return f->options->plug_id != nullptr || can_fence(f, node) ? FENCE_EXIT_OK
                                                                    : FENCE_EXIT_FAILED;
    }
    TRY(fence_read_state(f, e));
    (void)printf("Status: %s (%s)\n", fence_is_off(f->target.state) ? "OFF" : "ON",
                 ec2_instance_state_name(f->target.state));
    return fence_is_off(f->target.state) ? FENCE_EXIT_OFF : FENCE_EXIT_OK;
}

static int
list_nodes(const struct fence *f)
{
    for (size_t i = 0; i < f->nodes.n; i++) {
        const struct cluster_node *node = &f->nodes.items[i];

        if (can_fence(f, node)) {
            (void)printf("%s\n", node->name);
        }
        /*
         * With pcmk_host_map and pcmk_host_check=dynamic-list, Pacemaker looks for the instance id
         * in this list.
         */
        if (node->instance[0] != '\0') {
            (void)printf("%s\n", node->instance);
        }
    }
    return f->nodes.n > 0 ? FENCE_EXIT_OK : FENCE_EXIT_FAILED;
}

static int
run_list(struct fence *f, struct err *e)
{
    const struct fence_options *o = f->options;
    OCF_FREE char *filter = must_have(strdup(o->filter == nullptr ? "" : o->filter));
    char *value = filter;
    const char *name = strsep(&value, "=");
    const struct ec2_instance_query query = {.filter = name,
                                             .values = (const char *[]){value},
                                             .n_values = value == nullptr ? 0 : 1,
                                             .is_broad = true};
    OCF_EC2_INSTANCES struct ec2_instance_list found = {};

    if (o->by_pacemaker) {
        return list_nodes(f);
    }
    TRY(fence_open_session(f, e));
    TRY(ec2_describe_instances(f->session, &query, &found, f->deadline, e));
    for (size_t i = 0; i < found.n; i++) {
        char line[EC2_INSTANCE_NAME_MAX];

        text_one_line(found.items[i].name, line, sizeof(line));
        (void)printf("%s%s%s", found.items[i].id, o->separator, line);
        if (o->action == FENCE_LIST_STATUS) {
            (void)printf("%s%s", o->separator, fence_is_off(found.items[i].state) ? "OFF" : "ON");
        }
        (void)printf("\n");
    }
    return FENCE_EXIT_OK;
}

/* Print the instance that `off` and `reboot` would take for the node. */
static int
run_identify(struct fence *f, struct err *e)
{
    TRY(fence_find_target(f, e));
    TRY(fence_read_state(f, e));
    (void)printf("%s %s\n", f->target.id, ec2_instance_state_name(f->target.state));
    return FENCE_EXIT_OK;
}

/*
 * Find out which node the options name. Pacemaker sets `nodename` to the name of the node, and
 * `plug` to the node's value in pcmk_host_map, if the map has an entry for the node. A user may set
 * `plug` to a name or to an instance id.
 */
static void
name_target(struct fence *f)
{
    const struct fence_options *o = f->options;
    const char *name = o->nodename == nullptr && o->plug_id == nullptr ? o->plug : o->nodename;
    struct fence_target *t = &f->target;

    if (name != nullptr) {
        const struct cluster_node *known = cluster_nodes_find(&f->nodes, name);

        t->node = known != nullptr ? *known : (struct cluster_node){};
        (void)snprintf(t->node.name, sizeof(t->node.name), "%s", name);
    }
    (void)snprintf(t->label, sizeof(t->label), "%.250s",
                   o->plug != nullptr ? o->plug : t->node.name);
}

/*
 * Each action returns an exit code, or an error that fence_run() reports. main() handles
 * validate-all and metadata itself.
 */
static int (*const actions[])(struct fence *f, struct err *e) = {
    [FENCE_REBOOT] = run_off_or_reboot, [FENCE_OFF] = run_off_or_reboot, [FENCE_ON] = run_on,
    [FENCE_STATUS] = run_status,        [FENCE_MONITOR] = fence_monitor, [FENCE_LIST] = run_list,
    [FENCE_LIST_STATUS] = run_list,     [FENCE_IDENTIFY] = run_identify};

int
fence_run(struct fence *f)
{
    struct err e = {};
    int code = 0;

    f->begun_s = deadline_wall_s(f->deadline);
    f->begun_ms = deadline_now_ms(f->deadline);
    f->asked_ms = f->begun_ms;
    f->reported_ms = f->begun_ms; /* a quick stop needs no message */
    name_target(f);
    code = actions[f->options->action](f, &e);
    if (code < 0) {
        report_failure(f, &e);
    }
    return code < 0 ? FENCE_EXIT_FAILED : code;
}
