/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find the instance to fence, by the rule of cluster/identity.h, and read its state. An instance id
 * that does not stand for a node of the cluster, such as one that a person gives, is taken as it
 * is.
 */
#include "fence.h"

#include <stdio.h>

/* EC2's answer about this node allows a stop for so long. */
constexpr int OWN_STATE_MS = 1000;

#define NO_OWN_STATE "cannot check this node's own instance"

/* --- this node's own instance --------------------------------------------------------------- */

static int
identify_own(struct fence *f, struct err *e)
{
    (void)fence_limit_request(f);
    return f->own.session != nullptr
               ? 0
               : own_instance_identify(&f->client, &f->nodes, f->request, &f->own, e);
}

int
fence_prepare_search(struct fence *f, struct err *e)
{
    if (f->options->skip_race_check) {
        own_instance_guess(&f->client, &f->nodes, f->request, &f->own);
        return 0;
    }
    return identify_own(f, e) < 0 ? err_prefix(e, NO_OWN_STATE) : 0;
}

/*
 * When two nodes lose contact, each node tries to stop the other. The node with the shorter `delay`
 * wins this race, and EC2 then reports the loser's instance as `stopping`. The loser's operating
 * system may keep running for many seconds. When the loser's delay is over, this check keeps the
 * loser from stopping the winner.
 *
 * Only the EC2 API of an instance's own region knows whether the instance is being stopped. A node
 * therefore checks its own state in its own region, even if the target is in another region. If
 * that API does not answer, the node cannot rule out that it has lost the race. The node then keeps
 * asking and fences nobody, because otherwise both nodes could be stopped.
 */
int
fence_check_own(struct fence *f, struct err *e)
{
    struct own_instance *own = &f->own;
    bool is_fresh = own->is_listed && deadline_now_ms(f->deadline) - own->read_ms < OWN_STATE_MS;

    if (f->options->skip_race_check) {
        return 0;
    }
    if (!is_fresh &&
        (identify_own(f, e) < 0 || own_instance_read(own, fence_limit_request(f), e) < 0)) {
        return err_prefix(e, NO_OWN_STATE);
    }
    if (own->state != EC2_INSTANCE_RUNNING) {
        return err_set(e, own->state == EC2_INSTANCE_PENDING ? ERR_SERVICE : ERR_CONFLICT,
                       "this node's own instance is %s, so it must not stop another one",
                       ec2_instance_state_name(own->state));
    }
    return 0;
}

/* --- the instance to fence ------------------------------------------------------------------ */

static void
take_state(struct fence_target *t, const struct ec2_listed_instance *i)
{
    t->state = i->state;
    /* A stop request may replace the state reason, so an earlier answer still counts. */
    t->hibernates = t->hibernates || i->hibernates;
}

static void
take_instance(struct fence *f, const struct node_search *s, const struct node_query *q)
{
    struct fence_target *t = &f->target;
    const char *id = q->instance->id;
    bool is_new = strcmp(t->id, id) != 0;

    (void)snprintf(t->id, sizeof(t->id), "%s", id);
    t->is_holder = q->instance == q->holder;
    take_state(t, q->instance);
    if (strcmp(q->mapped, id) != 0) {
        (void)snprintf(t->label, sizeof(t->label), "%.200s (%s)", t->node.name, id);
    }
    if (!is_new || node_search_names(s, q, q->instance)) {
        return;
    }
    if (q->mapped[0] != '\0') {
        fence_print(f, LOG_WARNING,
                    "%s is the instance of %s, not %s: correct pcmk_host_map or plug", id,
                    t->node.name, q->mapped);
    } else if (s->tag != nullptr) {
        fence_print(f, LOG_WARNING, "%s is the instance of %s, but lacks the tag %s=%s", id,
                    t->node.name, s->tag, t->node.name);
    }
}

static int
search_target(struct fence *f, struct err *ret_own_error, struct err *e)
{
    const struct fence_options *o = f->options;
    struct node_query q;
    OCF_NODE_SEARCH struct node_search s = {.session = f->session,
                                            .tag = o->tag,
                                            .own = &f->own,
                                            .page_ms = f->options->aws.client.api_timeout_ms};
    struct err copy = {};
    int rc = 0;

    node_query_init(&q, &f->target.node, o->plug_id);
    rc = node_search_run(&s, &q, 1, f->deadline, e);
    if (s.own_error.code < 0) {
        *ret_own_error = s.own_error;
        (void)err_prefix(ret_own_error, NO_OWN_STATE);
    }
    TRY(rc);
    if (cluster_copy_check(&f->client, &f->nodes, &f->own, f->deadline, &copy) == CLUSTER_IS_COPY) {
        *e = copy;
        e->code = -ERR_PARAM; /* as for every other refusal, which only an operator can settle */
        return e->code;
    }
    if (q.instance == nullptr) {
        return node_search_explain(&s, &q, e);
    }
    take_instance(f, &s, &q);
    return 0;
}

int
fence_find_target(struct fence *f, struct err *e)
{
    struct fence_target *t = &f->target;
    const char *plug = f->options->plug_id;
    struct err own_error = {};
    int rc = 0;

    if (!t->is_found && plug != nullptr && (t->node.name[0] == '\0' || f->nodes.n == 0)) {
        (void)snprintf(t->id, sizeof(t->id), "%s", plug);
        t->is_found = true;
    }
    if (t->is_found) {
        return 0;
    }
    TRY(fence_open_session(f, e));
    /*
     * Search even if this node's region does not answer. The agent then stops nobody, but it can
     * notice that somebody else has stopped the instance.
     */
    (void)!fence_prepare_search(f, &own_error);
    rc = search_target(f, &own_error, e);
    if (own_error.code < 0) {
        *e = own_error;
        return e->code;
    }
    t->is_found = rc == 0;
    return rc;
}

/*
 * The read that led to the instance may have been out of date, and the node may have a new instance
 * by now. An instance that is being terminated has no addresses at all.
 */
static int
check_address(struct fence *f, const struct ec2_listed_instance *i, struct err *e)
{
    struct fence_target *t = &f->target;

    if (!t->is_holder || i->n_addresses == 0 ||
        cluster_node_address_among(&t->node, i->addresses, i->n_addresses).family != 0) {
        return 0;
    }
    *t = (struct fence_target){.node = t->node};
    (void)snprintf(t->label, sizeof(t->label), "%s", t->node.name);
    f->may_stop = false;
    return err_set(e, ERR_SERVICE, "%s no longer has the address of %s", i->id, t->node.name);
}

int
fence_read_state(struct fence *f, struct err *e)
{
    struct fence_target *t = &f->target;
    const char *id = t->id;
    const struct ec2_instance_query query = {.filter = EC2_FILTER_ID, .values = &id, .n_values = 1};
    OCF_EC2_INSTANCES struct ec2_instance_list list = {};

    if (t->id[0] == '\0' && fence_find_target(f, e) < 0 && t->id[0] == '\0') {
        return e->code;
    }
    TRY(fence_open_session(f, e));
    TRY(ec2_describe_instances(f->session, &query, &list, fence_limit_request(f), e));
    if (list.n == 0) {
        return err_set(e, ERR_NOT_FOUND,
                       "%s does not exist in region %s of this account; check pcmk_host_map, "
                       "region and role_arn",
                       t->id, f->session->region);
    }
    if (list.n > 1 || strcmp(list.items[0].id, t->id) != 0) {
        return aws_invalid_reply(e, ERR_MALFORMED, "DescribeInstances: the answer is not about %s",
                                 t->id);
    }
    TRY(check_address(f, &list.items[0], e));
    take_state(t, &list.items[0]);
    return 0;
}
