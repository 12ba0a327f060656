/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Ask the members and EC2 whether this cluster is a copy. copy_rule.h has the rule. */
#include "cluster/cluster_copy.h"

#include "base/log.h"
#include "base/program.h"
#include "cluster/cib.h"
#include "cluster/node_attribute.h"

#include <crm/common/results.h>
#include <stdio.h>

constexpr int EC2_MS = 5000;
constexpr int PACEMAKER_MS = 2000;

/* The entry has the instance of the original by which this node has found itself a copy. */
#define CACHE_KEY "copy-of"

/* The private attribute of cluster_copy_tell(). Other releases read it, so never rename it. */
#define RUNS_ON "ec2-runs-on"

/* The nodes that run Corosync and have a record. */
struct survey {
    const struct own_instance *own;
    const struct cluster_node **nodes;
    struct copy_node *facts; /* facts[i] are those of nodes[i] */
    size_t n;
    char vpc_id[AWS_ID_MAX]; /* in which this node runs */
    struct err error;        /* why the life of an instance is COPY_UNANSWERED */
};

static void
survey_done(struct survey *s)
{
    free(s->nodes);
    free(s->facts);
}

#define OCF_SURVEY OCF_CLEANUP(survey_done)

/* --- what the cluster says ------------------------------------------------------------------ */

static void
take_told(void *arg, const char *node, const char *instance)
{
    const struct survey *s = arg;

    for (size_t i = 0; i < s->n; i++) {
        if (s->facts[i].presence == COPY_ONLINE && strcmp(s->nodes[i]->name, node) == 0) {
            s->facts[i].told =
                strcmp(s->nodes[i]->instance, instance) == 0 ? COPY_ON_RECORD : COPY_OFF_RECORD;
        }
    }
}

static struct survey
ask_members(const struct cluster_nodes *nodes, const struct own_instance *own, struct deadline d)
{
    struct survey s = {.own = own,
                       .nodes = NEW(const struct cluster_node *, nodes->n),
                       .facts = NEW(struct copy_node, nodes->n)};
    bool has_peer = false;
    struct err e = {};

    for (const struct cluster_node *n = nodes->items; n < nodes->items + nodes->n; n++) {
        if (n->instance[0] != '\0' && (n->n_addresses > 0 || !nodes->is_complete)) {
            enum copy_presence away = n->has_left ? COPY_LEFT : COPY_ABSENT;

            s.facts[s.n].presence = n == own->node || n->is_member ? COPY_ONLINE : away;
            s.nodes[s.n++] = n;
            has_peer = has_peer || (n != own->node && n->is_member);
        }
    }
    if (has_peer &&
        node_attribute_each(RUNS_ON, deadline_cap(d, PACEMAKER_MS), take_told, &s, &e) < 0) {
        log_info("the members do not say which instances they are: %s", e.text);
    }
    if (own->id[0] != '\0') {
        take_told(&s, own->node->name, own->id);
    }
    return s;
}

static bool
is_joining(const struct cluster_node *node, struct deadline d)
{
    char xpath[96];
    const char *const argv[] = {"cibadmin", "--query", "--no-children", xpath, nullptr};
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);

    (void)snprintf(xpath, sizeof(xpath), "--xpath=//node_state[@id='%llu'][@join='member']",
                   (unsigned long long)node->corosync_id);
    return program_run(argv, nullptr, cib_deadline(deadline_cap(d, PACEMAKER_MS)), &output,
                       nullptr) == CRM_EX_NOSUCH;
}

/* --- what EC2 shows ------------------------------------------------------------------------- */

static bool
has_left_vpc(const struct survey *s)
{
    return identity_is_copy(s->vpc_id, s->own->node->vpc_id);
}

static bool
has_recorded_address(const struct cluster_node *n)
{
    return addr_is_among(&n->recorded_address, n->addresses, n->n_addresses);
}

/* `i` is the recorded instance, or nullptr if EC2 does not show it. */
static enum copy_address
address_of(const struct survey *s, const struct cluster_node *n,
           const struct ec2_listed_instance *i)
{
    const struct cluster_node *own = s->own->node;
    bool is_left_behind =
        has_left_vpc(s) && strcmp(i == nullptr ? n->vpc_id : i->vpc_id, s->vpc_id) != 0;

    /*
     * Two VPCs with the same addresses cannot reach each other. In a tunnel the record has no
     * address, and the node has the same address in any VPC.
     */
    if (is_left_behind && (own->recorded_address.family == 0 || has_recorded_address(own))) {
        return COPY_ADDRESS_ELSEWHERE;
    }
    if (i == nullptr) {
        return COPY_ADDRESS_UNCLEAR;
    }
    if (cluster_node_address_among(n, i->addresses, i->n_addresses).family != 0) {
        /* This node's new VPC may have the same address once more. */
        return is_left_behind ? COPY_ADDRESS_UNCLEAR : COPY_ADDRESS_LEADS_TO;
    }
    return n->recorded_address.family != 0 ? COPY_ADDRESS_ELSEWHERE : COPY_ADDRESS_UNCLEAR;
}

static enum copy_life
life_of(const struct survey *s, const struct cluster_node *n, const struct ec2_listed_instance *i)
{
    if (i == nullptr) {
        return strcmp(n->vpc_id, s->vpc_id) == 0 || strcmp(n->vpc_id, s->own->node->vpc_id) == 0
                   ? COPY_GONE
                   : COPY_HIDDEN;
    }
    switch (i->state) {
    case EC2_INSTANCE_RUNNING:
        return COPY_RUNNING;
    case EC2_INSTANCE_STOPPED:
        return COPY_STOPPED;
    case EC2_INSTANCE_TERMINATED:
        return COPY_GONE;
    case EC2_INSTANCE_PENDING:
    case EC2_INSTANCE_STOPPING:
    case EC2_INSTANCE_SHUTTING_DOWN:
        break;
    }
    return COPY_CHANGING;
}

static void
take_answer(struct survey *s, size_t k, const struct ec2_instance_read *r)
{
    const struct cluster_node *n = s->nodes[k];
    const struct ec2_listed_instance *i = ec2_find_instance(&r->found, n->instance);

    s->facts[k].life = r->error.code < 0 ? COPY_UNANSWERED : life_of(s, n, i);
    s->facts[k].address = address_of(s, n, i);
    s->facts[k].is_succeeded =
        n == s->own->node && strcmp(s->vpc_id, n->vpc_id) == 0 && has_recorded_address(n);
    if (r->error.code < 0) {
        s->error = r->error;
    }
}

/* A record without a region is taken to be from the region from which this node has come. */
static int
session_for(struct aws_client *client, const struct survey *s, const struct cluster_node *n,
            struct deadline d, struct aws_session **ret, struct err *e)
{
    const char *region = n->region[0] == '\0' && has_left_vpc(s) ? s->own->node->region : n->region;

    TRY(aws_client_session(client, d, ret, e));
    /* The parameter role_arn is for the account of other objects. */
    return aws_client_session_as(client, region[0] == '\0' ? (*ret)->region : region, nullptr, d,
                                 ret, e);
}

/* Send one request to each region, all at the same time. */
static int
read_recorded(struct aws_client *client, struct survey *s, struct deadline d, struct err *e)
{
    OCF_FREE struct ec2_instance_read *reads = NEW(struct ec2_instance_read, s->n);
    OCF_FREE const char **ids = NEW(const char *, s->n * s->n); /* a row for each read */
    OCF_FREE size_t *read_of = NEW(size_t, s->n);
    size_t n_reads = 0;

    for (size_t k = 0; k < s->n; k++) {
        struct aws_session *session = nullptr;
        size_t r = 0;

        TRY(session_for(client, s, s->nodes[k], d, &session, e));
        while (r < n_reads && reads[r].session != session) {
            r++;
        }
        if (r == n_reads) {
            reads[n_reads++] = (struct ec2_instance_read){
                .session = session, .query = {.filter = EC2_FILTER_ID, .values = &ids[r * s->n]}};
        }
        ids[(r * s->n) + reads[r].query.n_values++] = s->nodes[k]->instance;
        read_of[k] = r;
    }
    ec2_describe_instances_together(reads, n_reads, 0, d);
    for (size_t k = 0; k < s->n; k++) {
        take_answer(s, k, &reads[read_of[k]]);
    }
    for (size_t r = 0; r < n_reads; r++) {
        ec2_instance_list_done(&reads[r].found);
    }
    return 0;
}

/* After a failure, all instances are COPY_UNANSWERED. */
static void
ask_ec2(struct aws_client *client, const struct cluster_nodes *nodes, struct survey *s,
        struct deadline d)
{
    const struct own_instance *own = s->own;
    struct instance_nic nic = {};

    if (own->id[0] == '\0' || !nodes->is_complete) {
        (void)err_set(&s->error, ERR_SYSTEM,
                      "the instance of this node or the members are not known");
    } else if (own->is_listed || aws_client_nic(client, nullptr, d, &nic, &s->error) == 0) {
        (void)snprintf(s->vpc_id, sizeof(s->vpc_id), "%s",
                       own->is_listed ? own->vpc_id : nic.vpc_id);
        (void)read_recorded(client, s, d, &s->error);
    }
}

/* --- for callers ---------------------------------------------------------------------------- */

static bool
is_known_copy(const struct aws_client *client, const struct cluster_nodes *nodes)
{
    OCF_BUF struct buf id = BUF_INIT(AWS_ID_MAX);

    /* Once the copy is adopted, no record has that instance. */
    return cache_get(client->cache, CACHE_KEY, &id) && id.len > 0 &&
           cluster_nodes_find_instance(nodes, buf_str(&id)) != nullptr;
}

static struct copy_verdict
decide(struct aws_client *client, const struct cluster_nodes *nodes, struct survey *s,
       struct deadline d)
{
    const struct copy_facts f = {.nodes = s->facts,
                                 .n = s->n,
                                 .has_own_record = s->own->node->instance[0] != '\0',
                                 .is_known_copy = is_known_copy(client, nodes)};

    if (copy_decide(&f).origin != CLUSTER_IS_ORIGINAL) {
        ask_ec2(client, nodes, s, deadline_cap(d, EC2_MS));
    }
    for (size_t i = 0; i < s->n && copy_decide(&f).origin == CLUSTER_MAY_BE_COPY; i++) {
        if (s->facts[i].presence == COPY_ONLINE && copy_standing_of(&s->facts[i]) == COPY_UNKNOWN &&
            is_joining(s->nodes[i], d)) {
            s->facts[i].presence = COPY_JOINING;
        }
    }
    return copy_decide(&f);
}

/* Say why the recorded instance of a node may belong to a running original. */
static int
explain(const struct survey *s, const struct copy_node *fact, struct err *e)
{
    const struct cluster_node *n = s->nodes[fact - s->facts];

    if (fact->life == COPY_UNANSWERED) {
        *e = s->error;
        return e->code;
    }
    if (fact->presence != COPY_ABSENT && copy_standing_of(fact) == COPY_UNKNOWN) {
        return err_set(e, ERR_CONFLICT, "%s has not said whether it runs on %s", n->name,
                       n->instance);
    }
    if (fact->life == COPY_HIDDEN) {
        return err_set(e, ERR_CONFLICT,
                       "%s, the recorded instance of %s, may be in another account", n->instance,
                       n->name);
    }
    return err_set(e, ERR_CONFLICT, "for %s, the recorded instance %s is %s", n->name, n->instance,
                   fact->life == COPY_RUNNING ? "running" : "not yet stopped");
}

void
cluster_copy_tell(const struct own_instance *own, struct deadline d)
{
    struct err e = {};

    if (own->node != nullptr && own->id[0] != '\0' &&
        node_attribute_set_private(own->node->name, RUNS_ON, own->id, deadline_cap(d, PACEMAKER_MS),
                                   &e) < 0) {
        log_info("the other nodes are not told which instance this is: %s", e.text);
    }
}

bool
cluster_copy_has_records(const struct cluster_nodes *nodes)
{
    for (size_t i = 0; i < nodes->n; i++) {
        if (nodes->items[i].instance[0] != '\0') {
            return true;
        }
    }
    return false;
}

enum cluster_origin
cluster_copy_check(struct aws_client *client, struct cluster_nodes *nodes,
                   const struct own_instance *own, struct deadline d, struct err *e)
{
    OCF_SURVEY struct survey s = {};
    const struct cluster_node *original = nullptr;
    struct copy_verdict v = {};

    /* A node outside EC2 has neither an instance nor a record, so this holds for it too. */
    nodes->keeps_records = false;
    if (own->node == nullptr || strcmp(own->node->instance, own->id) == 0) {
        return CLUSTER_IS_ORIGINAL;
    }
    s = ask_members(nodes, own, d);
    v = decide(client, nodes, &s, d);
    nodes->keeps_records = v.origin != CLUSTER_IS_ORIGINAL;
    switch (v.origin) {
    case CLUSTER_IS_ORIGINAL:
        cache_drop(client->cache, CACHE_KEY);
        break;
    case CLUSTER_MAY_BE_COPY:
        (void)explain(&s, v.reason, e);
        log_info("it is not known whether this cluster is a copy: %s", e->text);
        break;
    case CLUSTER_IS_COPY:
        original = s.nodes[v.reason - s.facts];
        cache_put(client->cache, CACHE_KEY, original->instance, strlen(original->instance));
        (void)err_set(e, ERR_CONFLICT, "this cluster is a copy, and the original %s is %s",
                      original->name, original->instance);
        (void)err_advise(e, "to let the copy take over, run ocf-aws adopt");
        break;
    }
    return v.origin;
}

int
cluster_copy_require_original_off(struct aws_client *client, const struct cluster_nodes *nodes,
                                  const struct own_instance *own, struct deadline d, struct err *e)
{
    OCF_SURVEY struct survey s = {};
    const struct copy_node *rival = nullptr;

    if (own->node == nullptr) {
        return 0; /* no record belongs to this host, so it is no copy */
    }
    s = ask_members(nodes, own, d);
    ask_ec2(client, nodes, &s, d);
    rival = copy_find_rival(&(struct copy_facts){.nodes = s.facts, .n = s.n});
    return rival == nullptr ? 0 : explain(&s, rival, e);
}
