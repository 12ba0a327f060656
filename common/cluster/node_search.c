/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find the EC2 instances of cluster nodes: by their ids, then by their addresses, then by a tag. */
#include "cluster/node_search.h"

#include "base/array.h"
#include "base/log.h"

#include <stdio.h>
#include <sys/param.h>

constexpr int FILTER_VALUES_MAX = 200; /* EC2's limit for one request */

void
node_query_init(struct node_query *q, const struct cluster_node *node, const char *plug)
{
    *q = (struct node_query){.node = node};
    if (plug != nullptr && resource_id_is(plug, "i")) {
        (void)snprintf(q->mapped, sizeof(q->mapped), "%s", plug);
    }
}

void
node_search_done(struct node_search *s)
{
    ec2_instance_list_done(&s->found);
}

/* --- the facts ------------------------------------------------------------------------------ */

static bool
uses_tag(const struct node_search *s, const struct node_query *q)
{
    return s->tag != nullptr && q->mapped[0] == '\0';
}

bool
node_search_names(const struct node_search *s, const struct node_query *q,
                  const struct ec2_listed_instance *i)
{
    return uses_tag(s, q) ? strcmp(i->tag, q->node->name) == 0 : strcmp(i->id, q->mapped) == 0;
}

static unsigned
count_addresses(const struct cluster_node *node, const struct ec2_listed_instance *i)
{
    unsigned n = 0;

    for (size_t k = 0; node != nullptr && k < node->n_addresses; k++) {
        n += addr_is_among(&node->addresses[k], i->addresses, i->n_addresses) ? 1 : 0;
    }
    return n;
}

static struct identity_instance
facts_of_instance(const struct node_search *s, const struct node_query *q,
                  const struct ec2_listed_instance *i)
{
    const struct own_instance *own = s->own;
    bool is_own = strcmp(i->id, own->id) == 0;
    bool is_other_node = own->node != nullptr && strcmp(own->node->name, q->node->name) != 0;

    return (struct identity_instance){.id = i->id,
                                      .vpc_id = i->vpc_id,
                                      .state = i->state,
                                      .n_addresses = count_addresses(q->node, i),
                                      .is_recorded = strcmp(i->id, q->node->instance) == 0,
                                      .is_named = node_search_names(s, q, i),
                                      .is_own = is_own && is_other_node,
                                      .has_own_address = !is_own && own->id[0] != '\0' &&
                                                         count_addresses(own->node, i) > 0};
}

static void
decide(const struct node_search *s, struct node_query *q, enum identity_search search)
{
    const struct cluster_node *node = q->node;
    OCF_FREE struct identity_instance *all = NEW(struct identity_instance, s->found.n + 1);
    bool has_record = node->instance[0] != '\0';
    const struct identity_facts facts = {
        .instances = all,
        .n = s->found.n,
        .search = search,
        .n_addresses = (unsigned)node->n_addresses,
        .has_record = has_record,
        .recorded_vpc = has_record ? node->vpc_id : "",
        .is_address_recorded = has_record && addr_is_among(&node->recorded_address, node->addresses,
                                                           node->n_addresses),
        .is_recorded_without_address =
            has_record && node->vpc_id[0] != '\0' && node->recorded_address.family == 0,
        .has_map = q->mapped[0] != '\0',
        .has_tag = uses_tag(s, q),
        .own_vpc = s->own->vpc_id,
        .own_recorded_vpc = s->own->recorded_vpc,
        .own_network = s->own->network};
    struct identity result;

    for (size_t i = 0; i < s->found.n; i++) {
        all[i] = facts_of_instance(s, q, &s->found.items[i]);
    }
    result = identity_decide(&facts);
    q->verdict = result.verdict;
    q->instance = result.instance == nullptr ? nullptr : &s->found.items[result.instance - all];
    q->holder = result.holder == nullptr ? nullptr : &s->found.items[result.holder - all];
    q->may_record = result.may_record;
    q->region = s->session->region;
}

/* --- requests ------------------------------------------------------------------------------- */

/* The values of a filter. */
struct values {
    char **items;
    size_t n;
};

static void
values_done(struct values *v)
{
    for (size_t i = 0; i < v->n; i++) {
        free(v->items[i]);
    }
    free(v->items);
}

static void
add_value(struct values *v, const char *value)
{
    bool is_new = value != nullptr && value[0] != '\0';

    for (size_t i = 0; is_new && i < v->n; i++) {
        is_new = strcmp(v->items[i], value) != 0;
    }
    if (is_new) {
        char *copy = must_have(strdup(value));

        ARRAY_PUSH(&v->items, &v->n, &copy);
    }
}

static void
add_addresses(struct values *v, const struct cluster_node *node, int family)
{
    for (size_t i = 0; node != nullptr && i < node->n_addresses; i++) {
        if (node->addresses[i].family == family) {
            add_value(v, ADDR_TEXT(&node->addresses[i]));
        }
    }
}

/*
 * Add the instances that match a query to s->found. If this node is in another region or account
 * and has not been read yet, read it in the same round trip.
 */
static int
send_query(struct node_search *s, const struct ec2_instance_query *query, struct deadline d,
           struct err *e)
{
    struct own_instance *own = s->own;
    bool with_own = own->session != nullptr && own->session != s->session && !own->is_listed &&
                    s->own_error.code == 0;
    const char *own_ids[2];
    struct ec2_instance_read reads[] = {{.session = s->session, .query = *query},
                                        own_instance_ask(own, own_ids)};

    ec2_describe_instances_together(reads, with_own ? 2 : 1, s->page_ms, d);
    if (with_own) {
        (void)!own_instance_settle(own, &reads[1], d, &s->own_error);
    }
    own_instance_take(own, &reads[0].found, d);
    ec2_instance_list_merge(&s->found, &reads[0].found);
    ec2_instance_list_done(&reads[0].found);
    if (reads[0].error.code < 0) {
        *e = reads[0].error;
    }
    return reads[0].error.code;
}

/* Sends no request if there are no values. */
static int
ask(struct node_search *s, const char *filter, const struct values *v, struct deadline d,
    struct err *e)
{
    for (size_t at = 0; at < v->n; at += FILTER_VALUES_MAX) {
        const struct ec2_instance_query query = {.filter = filter,
                                                 .values = (const char *const *)v->items + at,
                                                 .n_values = MIN(v->n - at, FILTER_VALUES_MAX),
                                                 .tag = s->tag};

        TRY(send_query(s, &query, d, e));
    }
    return 0;
}

static int
ask_by_id(struct node_search *s, const struct node_query *queries, size_t n, struct deadline d,
          struct err *e)
{
    OCF_CLEANUP(values_done) struct values ids = {};
    const char *own[2];
    size_t n_own = own_instance_ids(s->own, own);

    add_value(&ids, s->extra_id);
    for (size_t i = 0; i < n; i++) {
        add_value(&ids, queries[i].node->instance);
        add_value(&ids, queries[i].mapped);
    }
    /*
     * This node's id alone is worth no request if complete_own() can make up for it. The search by
     * address usually finds this node too, but not in a tunnel.
     */
    for (size_t i = 0; i < n_own && (ids.n > 0 || n_own > 1 || s->own->session == nullptr); i++) {
        add_value(&ids, own[i]);
    }
    return ask(s, EC2_FILTER_ID, &ids, d, e);
}

static bool
needs_search(const struct node_query *q)
{
    return q->verdict == IDENTITY_NEEDS_SEARCH;
}

static int
ask_by_address(struct node_search *s, const struct node_query *queries, size_t n, int family,
               struct deadline d, struct err *e)
{
    OCF_CLEANUP(values_done) struct values addresses = {};

    for (size_t i = 0; i < n; i++) {
        if (needs_search(&queries[i])) {
            add_addresses(&addresses, queries[i].node, family);
        }
    }
    if (addresses.n > 0) {
        add_addresses(&addresses, s->own->node, family);
    }
    return ask(s, family == AF_INET6 ? EC2_FILTER_IPV6 : EC2_FILTER_IPV4, &addresses, d, e);
}

static int
ask_by_tag(struct node_search *s, const struct node_query *queries, size_t n, struct deadline d,
           struct err *e)
{
    OCF_CLEANUP(values_done) struct values names = {};
    char filter[CLUSTER_NODE_NAME_MAX];

    for (size_t i = 0; i < n; i++) {
        if (needs_search(&queries[i]) && uses_tag(s, &queries[i])) {
            add_value(&names, queries[i].node->name);
        }
    }
    (void)snprintf(filter, sizeof(filter), "tag:%s", s->tag == nullptr ? "" : s->tag);
    return ask(s, filter, &names, d, e);
}

/* --- the search ----------------------------------------------------------------------------- */

/* Decide for all nodes. A node that needed no search keeps IDENTITY_SEARCH_PENDING. */
static void
decide_all(const struct node_search *s, struct node_query *queries, size_t n,
           enum identity_search search)
{
    for (size_t i = 0; i < n; i++) {
        decide(s, &queries[i], needs_search(&queries[i]) ? search : IDENTITY_SEARCH_PENDING);
    }
}

static bool
is_own_missing(const struct node_search *s)
{
    return !s->own->is_listed && s->own->session == s->session;
}

/* Read this node's instance if no answer has listed it, because the rule needs its VPC. */
static int
complete_own(const struct node_search *s, struct deadline d, struct err *e)
{
    if (!is_own_missing(s)) {
        return 0;
    }
    return own_instance_read(s->own, s->page_ms == 0 ? d : deadline_cap(d, s->page_ms), e);
}

static int
search(struct node_search *s, struct node_query *queries, size_t n, struct deadline d,
       struct err *e)
{
    TRY(ask_by_address(s, queries, n, AF_INET, d, e));
    TRY(ask_by_address(s, queries, n, AF_INET6, d, e));
    TRY(complete_own(s, d, e));
    decide_all(s, queries, n, IDENTITY_SEARCH_PENDING);
    return ask_by_tag(s, queries, n, d, e);
}

/* Apply the rule to the instances that were read by id. Returns whether it finds all nodes. */
static bool
decide_without_search(const struct node_search *s, struct node_query *queries, size_t n,
                      const struct err *failure)
{
    bool is_denied = err_class(failure->code) == ERR_CLASS_DENIED;

    if (failure->code == -ERR_CANCELLED || is_own_missing(s)) {
        return false;
    }
    decide_all(s, queries, n, is_denied ? IDENTITY_SEARCH_DENIED : IDENTITY_SEARCH_FAILED);
    for (size_t i = 0; i < n; i++) {
        if (queries[i].verdict != IDENTITY_FOUND) {
            return false;
        }
    }
    log_info("the instances were read by id, because the search fails: %s", failure->text);
    return true;
}

int
node_search_run(struct node_search *s, struct node_query *queries, size_t n, struct deadline d,
                struct err *e)
{
    struct err failure = {};
    bool was_read = false;
    int rc = 0;

    TRY(ask_by_id(s, queries, n, d, e));
    was_read = s->found.n > 0;
    decide_all(s, queries, n, IDENTITY_SEARCH_PENDING);
    rc = search(s, queries, n, d, &failure);
    if (rc == 0) {
        decide_all(s, queries, n, IDENTITY_SEARCH_DONE);
        return 0;
    }
    if (was_read && decide_without_search(s, queries, n, &failure)) {
        return 0;
    }
    *e = failure;
    return rc;
}

/* --- refusals ------------------------------------------------------------------------------- */

static void
add_witness(struct buf *text, const char *claim, const char *id, const char *state)
{
    buf_addf(text, "%s%s %s (%s)", text->len == 0 ? "" : ", ", claim, id, state);
}

static void
describe_witnesses(const struct node_search *s, const struct node_query *q, struct buf *ret)
{
    const char *const ids[] = {q->node->instance, q->mapped};
    const char *const claims[] = {"the record names", "the map names"};
    bool has_holder = false;

    for (size_t i = 0; i < s->found.n; i++) {
        const struct ec2_listed_instance *item = &s->found.items[i];

        if (item->state != EC2_INSTANCE_TERMINATED && count_addresses(q->node, item) > 0) {
            add_witness(ret, "its address is on", item->id, item->vpc_id);
            has_holder = true;
        }
    }
    if (!has_holder && q->node->n_addresses > 0) {
        buf_adds(ret, "no instance has its address");
    }
    for (size_t i = 0; i < ARRAY_LEN(ids); i++) {
        const struct ec2_listed_instance *item = ec2_find_instance(&s->found, ids[i]);

        if (ids[i][0] != '\0') {
            add_witness(ret, claims[i], ids[i],
                        item == nullptr ? "not listed" : ec2_instance_state_name(item->state));
        }
    }
    for (size_t i = 0; uses_tag(s, q) && i < s->found.n; i++) {
        const struct ec2_listed_instance *item = &s->found.items[i];

        if (node_search_names(s, q, item)) {
            add_witness(ret, "the tag is on", item->id, ec2_instance_state_name(item->state));
        }
    }
}

int
node_search_explain(const struct node_search *s, const struct node_query *q, struct err *e)
{
    const char *name = q->node->name;
    OCF_BUF struct buf witnesses = BUF_INIT(CACHE_ENTRY_MAX);

    describe_witnesses(s, q, &witnesses);
    switch (q->verdict) {
    case IDENTITY_OWN:
        (void)err_set(e, ERR_PARAM, "%s is the instance of this node, %s, and not of %s",
                      s->own->id, s->own->node->name, name);
        return err_advise(e, "correct pcmk_host_map, plug or the tag");
    case IDENTITY_COPY:
        (void)err_set(e, ERR_PARAM, "this node is a copy from %s, and %s is not in its %s",
                      s->own->recorded_vpc, name, s->own->vpc_id);
        return err_advise(
            e, "if %s was not restored, remove it from this cluster; see ocf-aws check", name);
    case IDENTITY_UNKNOWN:
        (void)err_set(e, ERR_NOT_FOUND, "no instance of %s is known in region %s%s%s", name,
                      s->session->region, witnesses.len == 0 ? "" : ": ", buf_str(&witnesses));
        return err_advise(e, "check region and role_arn, and set pcmk_host_map=\"%s:i-...\"", name);
    case IDENTITY_DISPUTED:
    case IDENTITY_NEEDS_SEARCH:
    case IDENTITY_FOUND:
    case IDENTITY_GONE:
        break;
    }
    (void)err_set(e, ERR_PARAM, "the instance of %s is uncertain: %s", name, buf_str(&witnesses));
    if (q->holder != nullptr) {
        return err_advise(e, "if %s is %s, run pcs node attribute %s " CLUSTER_NODE_INSTANCE "=%s",
                          name, q->holder->id, name, q->holder->id);
    }
    /* Deleting the record is no remedy, because it would leave a stranger as the only witness. */
    return err_advise(e, "correct pcmk_host_map or the tag, and run ocf-aws check on %s", name);
}
