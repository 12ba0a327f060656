/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find the instance of the node to fence. Make sure that it is the right instance, and that no
 * other node is fencing the local node at the same time. The instance is chosen as follows:
 *
 *   - If the option `tag` is set and `plug` is not an instance id, take the instance whose tag has
 *     the node's name as its value.
 *   - Otherwise, take the instance in this node's VPC that has the node's Corosync address.
 *   - If that search finds nothing, take the instance that a monitor action has recorded for the
 *     node, or else the instance that `plug` names. This rule finds a node in another VPC, region
 *     or account. Pacemaker takes `plug` from pcmk_host_map.
 *
 * So a wrong pcmk_host_map does no harm to a node in the same VPC.
 */
#include "fence.h"

#include "base/netif.h"
#include "ocf/node_attribute.h"
#include "ocf/node_search.h"

#include <stdio.h>

static int
read_by_id(struct fence *f, struct aws_session *session, const char *id,
           struct ec2_instance_list *ret, struct err *e)
{
    const struct ec2_instance_query query = {EC2_FILTER_ID, &id, 1};

    return ec2_describe_instances(session, &query, ret, fence_limit_request(f), e);
}

/* --- this node's own instance --------------------------------------------------------------- */

struct own {
    char id[AWS_ID_MAX];
    struct aws_session *session;     /* NULL if we do not check our own instance */
    const struct cluster_node *node; /* NULL: not known */
    struct ec2_listed_instance seen; /* the id is "" until EC2 has listed the instance */
};

/* Find the local node: the cluster node whose address or name matches this host. */
static const struct cluster_node *
own_node(const struct cluster_nodes *all)
{
    char name[CLUSTER_NODE_NAME_MAX] = "";
    struct err ignored = {0};

    for (size_t i = 0; i < all->n; i++) {
        if (all->items[i].address.family != 0 &&
            netif_has_addr(&all->items[i].address, 0, NULL, &ignored) == 1) {
            return &all->items[i];
        }
    }
    (void)gethostname(name, sizeof(name) - 1);
    return cluster_nodes_find(all, name);
}

static int
identify_own(struct fence *f, struct own *ret, struct err *e)
{
    OCF_BUF struct buf id = BUF_INIT(AWS_ID_MAX);
    struct ec2_instance *instance = NULL;
    struct deadline d = fence_limit_request(f);

    TRY(ocf_ec2_instance(&f->ctx, &instance, e));
    TRY(instance_id(instance, d, &id, e));
    TRY(ocf_aws(&f->ctx, &ret->session, e));
    (void)snprintf(ret->id, sizeof(ret->id), "%s", buf_str(&id));
    ret->node = own_node(&f->nodes);
    /* Read this node's instance without role_arn, because that role is for the target's account. */
    return ocf_aws_as(&f->ctx, ret->session->region, NULL, &ret->session, e);
}

/* Look for this node's instance in an earlier EC2 response; if it is not there, ask EC2. */
static int
read_own(struct fence *f, struct own *own, const struct ec2_instance_list *earlier, struct err *e)
{
    OCF_EC2_INSTANCES struct ec2_instance_list list = {0};
    const struct ec2_listed_instance *found = ec2_find_instance(earlier, own->id);

    if (own->seen.id[0] != '\0') {
        return 0;
    }
    if (found == NULL) {
        TRY(read_by_id(f, own->session, own->id, &list, e));
        found = ec2_find_instance(&list, own->id);
    }
    if (found == NULL) {
        return err_set(e, ERR_SERVICE, "EC2 does not show %s in region %s", own->id,
                       own->session->region);
    }
    own->seen = *found;
    return 0;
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
static int
check_own(const struct fence_target *t, const struct own *own, struct err *e)
{
    if (own->seen.state != EC2_INSTANCE_RUNNING) {
        return err_set(e, own->seen.state == EC2_INSTANCE_PENDING ? ERR_SERVICE : ERR_CONFLICT,
                       "this node's own instance is %s, so it must not stop another one",
                       ec2_instance_state_name(own->seen.state));
    }
    if (strcmp(t->id, own->id) == 0 && t->node.name[0] != '\0' && own->node != NULL &&
        strcmp(t->node.name, own->node->name) != 0) {
        return err_set(e, ERR_PARAM,
                       "%s is the instance of this node, %s, and not of %s: correct pcmk_host_map, "
                       "plug or the tag",
                       own->id, own->node->name, t->node.name);
    }
    return 0;
}

/* --- the instance to fence ------------------------------------------------------------------ */

/*
 * Choose the instance to fence. Prefer the result of the search, then the instance that a monitor
 * has recorded, then the instance that `plug` names.
 */
static int
choose_target(struct fence *f, const struct node_search *s, const char *vpc_id, struct err *e)
{
    struct fence_target *t = &f->target;
    struct node_match match = node_search_match(s, &t->node, vpc_id);
    const char *plug = f->options->plug_id;
    const char *id = plug;

    if (match.second != NULL) {
        return err_set(e, ERR_PARAM, "%s and %s both have %s=%s", match.first->id, match.second->id,
                       s->filter, s->tag != NULL ? t->node.name : ADDR_TEXT(&t->node.address));
    }
    if (match.first != NULL) {
        id = match.first->id;
        t->is_certain = true;
    } else if (t->node.instance[0] != '\0') {
        /*
         * Use the id that a monitor has recorded. If `plug` names a different id, the target must
         * be verified later.
         */
        id = t->node.instance;
        t->is_certain = plug == NULL || strcmp(plug, id) == 0;
    } else if (plug != NULL) {
        t->is_certain = t->node.name[0] == '\0';
    } else {
        return err_set(e, ERR_NOT_FOUND,
                       "no instance of %s is known in this VPC: set pcmk_host_map=\"%s:i-...\"",
                       t->node.name, t->node.name);
    }
    t->is_found = true;
    (void)snprintf(t->id, sizeof(t->id), "%s", id);
    if (plug == NULL || strcmp(plug, id) != 0) {
        (void)snprintf(t->label, sizeof(t->label), "%.200s (%s)", t->node.name, id);
    }
    if (plug != NULL && strcmp(plug, id) != 0) {
        fence_print(f, LOG_WARNING,
                    "%s is the instance of %s, not %s: correct pcmk_host_map or plug", id,
                    t->node.name, plug);
    }
    return 0;
}

/* Search for the instance to fence. If possible, read this node's instance in the same request. */
static int
search_target(struct fence *f, struct own *own, struct node_search *s, struct err *e)
{
    TRY(fence_open_session(f, e));
    if (s->tag != NULL || f->session == own->session) {
        node_search_add(s, &f->target.node);
    }
    if (s->n > 0 && own->node != NULL) {
        node_search_add(s, own->node);
    }
    TRY(node_search_run(s, f->session, fence_limit_request(f), e));
    if (s->n > 0 && f->session == own->session) {
        TRY(read_own(f, own, &s->found, e)); /* choose_target() needs this node's VPC */
    }
    return choose_target(f, s, own->seen.vpc_id, e);
}

int
fence_find_target(struct fence *f, struct err *e)
{
    const struct fence_options *o = f->options;
    bool needs_own = !o->skip_race_check && (o->stops || o->plug_id == NULL);
    OCF_NODE_SEARCH struct node_search search = {.tag = o->plug_id == NULL ? o->tag : NULL};
    struct own own = {0};

    /*
     * Use the id from `plug` until the search succeeds. Even if the search keeps failing, the agent
     * can then read the instance's state and notice that somebody else has stopped it.
     */
    if (f->target.id[0] == '\0' && o->plug_id != NULL) {
        (void)snprintf(f->target.id, sizeof(f->target.id), "%s", o->plug_id);
    }
    if (needs_own && identify_own(f, &own, e) < 0) {
        return err_prefix(e, "cannot check this node's own instance");
    }
    if (!f->target.is_found) {
        TRY(search_target(f, &own, &search, e));
    }
    if (!needs_own || !o->stops) {
        return 0;
    }
    if (read_own(f, &own, &search.found, e) < 0) {
        return err_prefix(e, "cannot check this node's own instance");
    }
    return check_own(&f->target, &own, e);
}

int
fence_read_state(struct fence *f, struct err *e)
{
    struct fence_target *t = &f->target;
    OCF_EC2_INSTANCES struct ec2_instance_list list = {0};

    if (t->id[0] == '\0') {
        TRY(fence_find_target(f, e));
    }
    TRY(fence_open_session(f, e));
    TRY(read_by_id(f, f->session, t->id, &list, e));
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
    t->state = list.items[0].state;
    /*
     * An instance that we have seen alive is assumed to belong to the node. An instance that was
     * off from the beginning may have been replaced, and needs fence_prove_target().
     */
    t->is_certain = t->is_certain || (t->is_found && !fence_is_off(t->state));
    return 0;
}

int
fence_prove_target(struct fence *f, struct err *e)
{
    const struct fence_target *t = &f->target;
    OCF_NODE_SEARCH struct node_search search = {0};

    if (t->is_certain) {
        return 0;
    }
    node_search_add(&search, &t->node);
    TRY(fence_open_session(f, e));
    TRY(node_search_run(&search, f->session, fence_limit_request(f), e));
    if (search.found.n > 0 && ec2_find_instance(&search.found, t->id) == NULL) {
        return err_set(e, ERR_PARAM,
                       "%s is off, but %s has the address of %s: correct pcmk_host_map or plug",
                       t->id, search.found.items[0].id, t->node.name);
    }
    return 0;
}

/* --- monitor -------------------------------------------------------------------------------- */

/*
 * Record a node's instance id in a permanent node attribute. If EC2 has stopped the instance
 * without being asked to, show that in crm_mon.
 */
static void
record(const struct fence *f, const struct cluster_node *node, const struct ec2_listed_instance *i)
{
    struct err e = {0};

    /*
     * Set the attribute only if its value differs, because each write changes the cluster
     * configuration.
     */
    if (f->options->by_pacemaker && strcmp(node->instance, i->id) != 0 &&
        node_attribute_set_permanent(node->name, CLUSTER_NODE_INSTANCE, i->id, f->deadline, &e) <
            0) {
        log_warning("%s", e.text);
    }
    /*
     * Ignore deliberate stops. Their state reason is Client.UserInitiatedShutdown after
     * StopInstances, and Client.InstanceInitiatedShutdown after `shutdown -h`.
     */
    if (i->state == EC2_INSTANCE_STOPPED && i->reason[0] != '\0' &&
        strstr(i->reason, "InitiatedShutdown") == NULL) {
        operator_show_stopped(f, node->name, i->id, i->reason);
    }
}

/*
 * Ask EC2 about the instances of all nodes. If a search by tag or address is not possible, query
 * the known instance ids instead.
 */
static int
search_all(struct fence *f, const struct own *own, struct node_search *s, struct err *e)
{
    const char *plug = f->options->plug_id;
    /*
     * If `plug` is not an instance id, ask for a dummy id. The answer is small, and still proves
     * that IAM allows DescribeInstances.
     */
    const char *const ids[] = {plug != NULL ? plug : "i-00000000", own->id};
    const struct ec2_instance_query by_id = {EC2_FILTER_ID, ids,
                                             f->session == own->session ? 2 : 1};

    if (plug == NULL && (s->tag != NULL || f->session == own->session)) {
        for (size_t i = 0; i < f->nodes.n; i++) {
            node_search_add(s, &f->nodes.items[i]);
        }
    }
    if (s->n == 0) {
        return ec2_describe_instances(f->session, &by_id, &s->found, f->deadline, e);
    }
    return node_search_run(s, f->session, f->deadline, e);
}

int
fence_look_at_nodes(struct fence *f, struct err *e)
{
    const char *plug = f->options->plug_id;
    OCF_NODE_SEARCH struct node_search search = {.tag = f->options->tag};
    struct own own = {0};

    if (!f->options->skip_race_check) {
        TRY(identify_own(f, &own, e));
    }
    TRY(fence_open_session(f, e));
    TRY(search_all(f, &own, &search, e));
    if (own.session != NULL) {
        TRY(read_own(f, &own, &search.found, e));
    }
    for (size_t i = 0; i < f->nodes.n; i++) {
        const struct cluster_node *node = &f->nodes.items[i];
        struct node_match match = node_search_match(&search, node, own.seen.vpc_id);

        if (match.first != NULL && match.second == NULL && node != own.node) {
            record(f, node, match.first);
        }
    }
    if (own.node != NULL) {
        record(f, own.node, &own.seen);
    }
    if (plug != NULL && ec2_find_instance(&search.found, plug) == NULL) {
        return err_set(e, ERR_NOT_FOUND,
                       "%s does not exist in region %s of this account; check plug, region and "
                       "role_arn",
                       plug, f->session->region);
    }
    return 0;
}
