/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Check that this node, which may have to fence others, has access to EC2, and record the instances
 * of the nodes. The monitor also fills this node's caches, so that a later `off` works without the
 * metadata service and STS.
 */
#include "fence.h"

#include "check/fencing_trial.h"
#include "cluster/fence_devices.h"
#include "cluster/node_record.h"

/* Asking for an instance that does not exist still proves that IAM allows DescribeInstances. */
#define NO_INSTANCE "i-00000000"

/*
 * Set up the query for a node. Pacemaker does not pass pcmk_host_map to a monitor, so take it from
 * a device with this action's region and tag. Returns false if only other devices are for the node.
 */
static bool
make_query(const struct fence *f, const struct cib *c, const struct cluster_node *node,
           struct node_query *ret)
{
    const struct fence_options *o = f->options;
    bool has_other_device = false;

    node_query_init(ret, node, nullptr);
    for (size_t i = 0; c->devices != nullptr && c->devices[i] != nullptr; i++) {
        const struct xml_node *device = c->devices[i];
        char plug[AWS_ID_MAX];

        if (!cib_is(device, "type", FENCE_NAME) || !fence_device_is_for(device, node->name, plug)) {
            continue;
        }
        if (fence_device_has(device, "region", o->region) &&
            fence_device_has(device, "tag", o->tag)) {
            node_query_init(ret, node, plug);
            return true;
        }
        has_other_device = true;
    }
    return !has_other_device;
}

/* Show in crm_mon that an instance is stopped, unless somebody has asked for that. */
static void
show_stop(const struct fence *f, const struct node_query *q)
{
    const struct ec2_listed_instance *i = q->instance;

    if (i == nullptr || i->state != EC2_INSTANCE_STOPPED) {
        return;
    }
    if (i->hibernates) {
        operator_show_hibernated(f, q->node->name, i->id);
    } else if (i->reason[0] != '\0' && !i->is_shut_down) {
        operator_show_stopped(f, q->node->name, i->id, i->reason);
    }
}

static int
look_at_nodes(struct fence *f, const struct cib *c, struct err *e)
{
    const char *plug = f->options->plug_id;
    OCF_FREE struct node_query *queries = NEW(struct node_query, f->nodes.n + 1);
    OCF_NODE_SEARCH struct node_search s = {.tag = f->options->tag, .own = &f->own};
    struct err copy = {};
    size_t n = 0;

    for (size_t i = 0; i < f->nodes.n; i++) {
        n += make_query(f, c, &f->nodes.items[i], &queries[n]) ? 1 : 0;
    }
    TRY(fence_open_session(f, e));
    TRY(fence_prepare_search(f, e));
    s.session = f->session;
    s.extra_id = plug == nullptr && (n == 0 || f->session != f->own.session) ? NO_INSTANCE : plug;
    TRY(node_search_run(&s, queries, n, f->deadline, e));
    if (s.own_error.code < 0) {
        *e = s.own_error;
        return e->code;
    }
    if (f->options->by_pacemaker) {
        cluster_copy_tell(&f->own, f->deadline);
    }
    /* Without the addresses of Corosync, a record would say that the node has none. */
    if (f->options->by_pacemaker && f->nodes.is_complete &&
        cluster_copy_check(&f->client, &f->nodes, &f->own, f->deadline, &copy) ==
            CLUSTER_IS_ORIGINAL) {
        node_record_own(&f->nodes, &f->own, f->deadline);
        for (size_t i = 0; i < n; i++) {
            (void)node_record_member(&f->nodes, &f->own, &queries[i], f->deadline);
            show_stop(f, &queries[i]);
        }
    }
    if (plug != nullptr && ec2_find_instance(&s.found, plug) == nullptr) {
        return err_set(e, ERR_NOT_FOUND,
                       "%s does not exist in region %s of this account; check plug, region and "
                       "role_arn",
                       plug, f->session->region);
    }
    return 0;
}

int
fence_monitor(struct fence *f, struct err *e)
{
    OCF_CLEANUP(cib_done) struct cib c = {};
    struct err no_cib = {};
    int rc = 0;

    if (!f->options->by_pacemaker) {
        return look_at_nodes(f, &c, e);
    }
    (void)!cib_read(f->deadline, &c, &no_cib);
    rc = look_at_nodes(f, &c, e);
    /*
     * After a failed monitor Pacemaker restarts the device, again and again during an outage. It
     * fences no node until such a start has ended, although the next level would work.
     */
    if (rc < 0 && f->options->next_level_ms > 0 && !fence_is_final(rc)) {
        fence_print(f, LOG_WARNING, "only the next fencing level works at the moment: %s", e->text);
        return FENCE_EXIT_OK;
    }
    TRY(rc);
    /*
     * The fence device works, so the monitor succeeds. Any other problem is reported in a node
     * attribute.
     */
    operator_tidy(f->deadline);
    if (no_cib.code < 0) {
        log_info("fencing is not tried: %s", no_cib.text);
    } else if (!f->nodes.keeps_records) { /* the bans of a copy name instances of its original */
        late_stop_check_all(f, &c);
        fencing_trial_if_due(&f->client, &c, f->deadline);
    }
    return FENCE_EXIT_OK;
}
