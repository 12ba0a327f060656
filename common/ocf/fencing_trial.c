/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find out before an emergency whether each node can be fenced: the fence device must identify the
 * node's instance, and EC2 must allow the instance to be stopped. No instance is stopped.
 */
#include "base/array.h"
#include "base/fields.h"
#include "base/log.h"
#include "base/parse.h"
#include "base/sha256.h"
#include "ocf/fence_devices.h"
#include "ocf/node_attribute.h"
#include "ocf/node_record.h"

#include <stdio.h>

#define LIMIT_MS  10000
#define CACHE_KEY "fencing problems"
#define ATTRIBUTE "fencing-problem"

/* The text of each problem begins with one of these characters, which gives its severity. */
#define SERIOUS  "!" /* the node cannot be fenced */
#define HARMLESS "?" /* a setting is wrong, but fence_ec2_instance finds the right instance */

struct trial {
    struct ocf_ctx *ctx;
    struct cib *cib;
    struct cluster_nodes nodes;
    struct deadline deadline;
    struct own_instance own;
    char (*instances)[AWS_ID_MAX]; /* for each node, the best guess of its instance, or "" */
    int compared;                  /* the last error of a search, or 0 */
    /*
     * One line for each node. The line is empty if the node has no problem. Otherwise it has the
     * severity (SERIOUS or HARMLESS), the problem and the remedy. A tab precedes each remedy except
     * a pcs command. The text after the tab becomes the advice of the error.
     */
    struct buf problems;
};

/* --- which device is for which node --------------------------------------------------------- */

static bool
has_device(const struct trial *t, const char *node)
{
    char ignored[AWS_ID_MAX];

    for (size_t i = 0; t->cib->devices[i] != NULL; i++) {
        if (fence_device_is_for(t->cib->devices[i], node, ignored)) {
            return true;
        }
    }
    return false;
}

/* --- the problem of a node ------------------------------------------------------------------ */

/*
 * Append a command that corrects a wrong pcmk_host_map, using the actual instance ids. A device
 * fences only the nodes in its map. The new map therefore keeps the device's current nodes, and
 * adds the nodes that have no fence device.
 */
static void
add_correct_map(struct trial *t, const struct xml_node *device)
{
    const char *separator = "";

    buf_addf(&t->problems, ": pcs stonith update %s pcmk_host_map=\"", cib_attribute(device, "id"));
    for (size_t i = 0; i < t->nodes.n; i++) {
        const char *name = t->nodes.items[i].name;
        char plug[AWS_ID_MAX];

        if (fence_device_is_for(device, name, plug) || !has_device(t, name)) {
            const char *configured = plug[0] == '\0' ? "i-..." : plug;

            buf_addf(&t->problems, "%s%s:%s", separator, name,
                     t->instances[i][0] == '\0' ? configured : t->instances[i]);
            separator = ";";
        }
    }
    buf_adds(&t->problems, "\"");
}

/*
 * Report that the node has no fence device. An unknown node name in a device's pcmk_host_map is
 * probably a misspelling, so in that case suggest correcting the map instead of adding a device.
 */
static void
add_missing_device(struct trial *t, const struct cluster_node *node)
{
    /* The remedy suggests the id "fence", but a device for other nodes may already have this id. */
    bool is_taken = xml_select(t->cib->resources, ".//*[@id='fence']") != NULL;

    for (size_t i = 0; t->cib->devices[i] != NULL; i++) {
        const struct xml_node *device = t->cib->devices[i];
        const char *map = cib_parameter(device, "pcmk_host_map");
        struct fence_entry entry = {0};

        while (cib_is_for_ec2(device) && fence_entry_next(&map, &entry)) {
            if (cluster_nodes_find(&t->nodes, entry.node) == NULL) {
                buf_addf(&t->problems,
                         SERIOUS "has no fence device; %.60s is for %.200s, which is no node",
                         cib_attribute(device, "id"), entry.node);
                add_correct_map(t, device);
                return;
            }
        }
    }
    buf_addf(&t->problems,
             SERIOUS "has no fence device: pcs stonith create fence%s%s fence_ec2_instance",
             is_taken ? "-" : "", is_taken ? node->name : "");
}

/*
 * Open an AWS session with the region and the credentials that the fence device would use. Returns
 * NULL if that is not possible; the caller then skips its check.
 */
static struct aws_session *
session_of(const struct trial *t, const struct xml_node *device)
{
    const struct aws_params *own = t->ctx->aws_params;
    bool has_key = cib_parameter(device, "access_key") != NULL;
    const char *region = cib_parameter(device, "region");
    struct aws_session *session = NULL;
    struct err e = {0};

    /* A dry run is only meaningful if it uses the same credentials as the device. */
    if ((has_key && !fence_device_has(device, "access_key", getenv("AWS_ACCESS_KEY_ID"))) ||
        !fence_device_has(device, "profile", own->profile) ||
        !fence_device_has(device, "credentials_file", own->credentials_file)) {
        return NULL;
    }
    if (ocf_aws(t->ctx, &session, &e) < 0 ||
        ocf_aws_as(t->ctx, region == NULL ? session->region : region,
                   cib_parameter(device, "role_arn"), &session, &e) < 0) {
        log_info("fencing is not tried: %s", e.text);
        return NULL;
    }
    return session;
}

/* Returns false after it has appended a problem. */
static bool
try_stop(struct trial *t, const struct cluster_node *node, const struct xml_node *device,
         const char *id)
{
    /* For each verdict, the text before and after the instance id. */
    static const char *const texts[][2] = {
        [EC2_STOP_DENIED] = {"IAM denies it\tallow ec2:StopInstances for", "in the IAM policy"},
        [EC2_STOP_PROTECTED] = {"its instance has stop protection\t"
                                "aws ec2 modify-instance-attribute --instance-id",
                                "--no-disable-api-stop"},
        [EC2_STOP_UNSUPPORTED] = {"its Spot Instance cannot be stopped\treplace",
                                  "by On-Demand or persistent Spot"}};
    struct aws_session *session = session_of(t, device);
    enum ec2_stop_verdict verdict =
        session == NULL ? EC2_STOP_UNKNOWN : ec2_try_stop(session, id, t->deadline);

    if (verdict == EC2_STOP_UNKNOWN) {
        log_info("whether %s can be fenced was not checked", node->name);
    } else if (verdict != EC2_STOP_POSSIBLE) {
        buf_addf(&t->problems, SERIOUS "cannot be fenced, %s %s %s", texts[verdict][0], id,
                 texts[verdict][1]);
    }
    return verdict == EC2_STOP_UNKNOWN || verdict == EC2_STOP_POSSIBLE;
}

/* What a fence device for EC2 finds for a node. */
struct lookup {
    const struct xml_node *device; /* NULL if the node has no such device */
    char plug[AWS_ID_MAX];
    bool is_decided; /* false if the device's search could not be made */
    struct node_search search;
    struct node_query query;
};

static bool
is_native(const struct xml_node *device)
{
    return cib_is(device, "type", "fence_ec2_instance");
}

/* Search for the node as the device would in an emergency, after recording it if it is a member. */
static void
look_up(struct trial *t, const struct cluster_node *node, struct lookup *l)
{
    struct err e = {0};
    int rc = 0;

    l->search =
        (struct node_search){.session = session_of(t, l->device),
                             .tag = is_native(l->device) ? cib_parameter(l->device, "tag") : NULL,
                             .own = &t->own};
    node_query_init(&l->query, node, l->plug);
    if (l->search.session == NULL) {
        return;
    }
    rc = node_search_run(&l->search, &l->query, 1, t->deadline, &e);
    if (rc == 0 && is_native(l->device) &&
        node_record_member(&t->nodes, &t->own, &l->query, t->deadline)) {
        rc = node_search_run(&l->search, &l->query, 1, t->deadline, &e);
    }
    if (rc < 0) {
        log_info("the instance of %s is not known: %s", node->name, e.text);
        t->compared = rc;
    }
    l->is_decided = rc == 0;
}

/* Whether fence_ec2_instance would refuse to fence the node. */
static bool
is_refused(const struct lookup *l)
{
    return l->is_decided && is_native(l->device) && l->query.instance == NULL;
}

/*
 * Look the node up with each of its devices for EC2, until one finds it, because Pacemaker tries
 * them all. Returns whether the node has a device of another kind.
 */
static bool
find_device(struct trial *t, const struct cluster_node *node, struct lookup *ret)
{
    bool has_other_kind = false;

    for (size_t i = 0; t->cib->devices[i] != NULL; i++) {
        struct lookup next = {.device = t->cib->devices[i]};

        if (!fence_device_is_for(next.device, node->name, next.plug)) {
            continue;
        }
        if (!cib_is_for_ec2(next.device)) {
            has_other_kind = true;
        } else if (ret->device == NULL || is_refused(ret)) {
            look_up(t, node, &next);
            node_search_done(&ret->search);
            *ret = next;
        }
    }
    return has_other_kind;
}

static void
add_refusal(struct trial *t, const struct lookup *l)
{
    struct err e = {0};

    if (l->query.verdict == IDENTITY_UNKNOWN && l->search.tag == NULL && l->plug[0] == '\0') {
        buf_adds(&t->problems, SERIOUS "has no known instance in this VPC");
        add_correct_map(t, l->device);
        return;
    }
    (void)node_search_explain(&l->search, &l->query, &e);
    buf_addf(&t->problems, SERIOUS "cannot be fenced, %s\t%s", e.text, e.advice);
}

static void
add_wrong_map(struct trial *t, const struct lookup *l, const char *instance)
{
    buf_addf(&t->problems, "%sis %s, but %.60s has \"%s\" for it",
             is_native(l->device) ? HARMLESS : SERIOUS "cannot be fenced, it ", instance,
             cib_attribute(l->device, "id"), l->plug);
    add_correct_map(t, l->device);
}

/* Warn of what does not keep fence_ec2_instance from fencing today, but may after a replacement. */
static void
check_witnesses(struct trial *t, const struct cluster_node *node, const struct lookup *l,
                const char *instance)
{
    const struct node_query *q = &l->query;

    if (node == t->own.node && identity_is_copy(t->own.vpc_id, t->own.recorded_vpc)) {
        buf_addf(&t->problems, HARMLESS "is a copy from %s and fences only in its own VPC\t%s",
                 t->own.recorded_vpc, NODE_SEARCH_COPY_ADVICE);
    } else if (q->mapped[0] != '\0' && strcmp(q->mapped, instance) != 0) {
        add_wrong_map(t, l, instance);
    } else if (q->mapped[0] == '\0' && l->search.tag != NULL && q->instance != NULL &&
               !node_search_names(&l->search, q, q->instance)) {
        buf_addf(&t->problems,
                 HARMLESS "is %s, which lacks the tag %s=%s\t"
                          "set the tag there, and remove it from all other instances",
                 instance, l->search.tag, node->name);
    } else if (l->is_decided && node->is_member && node->instance[0] == '\0') {
        buf_addf(&t->problems, HARMLESS "has no record of its instance\trun this validation on %s",
                 node->name);
    }
}

/* Append the problem of a node that a device for EC2 does not refuse. */
static void
check_device(struct trial *t, const struct cluster_node *node, const struct lookup *l)
{
    const struct ec2_listed_instance *found = l->query.instance;
    const char *known = t->instances[node - t->nodes.items];
    const char *instance = known[0] != '\0' ? known : l->query.mapped;
    /* fence_aws takes the instance id from pcmk_host_map, so it needs an id in each entry. */
    bool needs_id = l->plug[0] != '\0' || cib_parameter(l->device, "pcmk_host_map") != NULL;

    if (instance[0] == '\0') {
        return;
    }
    if (!is_native(l->device) && needs_id && strcmp(l->plug, instance) != 0) {
        add_wrong_map(t, l, instance);
    } else if (node->is_member && found != NULL && l->query.holder == NULL &&
               (found->state == EC2_INSTANCE_STOPPED || found->state == EC2_INSTANCE_TERMINATED)) {
        buf_addf(&t->problems,
                 SERIOUS "is running, but would count as fenced because %s is %s\t"
                         "correct pcmk_host_map or the tag, then run this validation on %s",
                 found->id, ec2_instance_state_name(found->state), node->name);
    } else if (try_stop(t, node, l->device, instance) && is_native(l->device)) {
        check_witnesses(t, node, l, instance);
    }
}

/* Append the problem of a node, if it has one. */
static void
check_node(struct trial *t, const struct cluster_node *node)
{
    struct lookup l = {0};
    bool has_other_kind = find_device(t, node, &l);
    const struct ec2_listed_instance *found =
        l.query.holder != NULL ? l.query.holder : l.query.instance;

    if (l.is_decided && found != NULL) {
        (void)snprintf(t->instances[node - t->nodes.items], AWS_ID_MAX, "%s", found->id);
    }
    if (l.device == NULL && !has_other_kind) {
        add_missing_device(t, node);
    } else if (l.device != NULL && !is_refused(&l)) {
        check_device(t, node, &l);
    } else if (l.device != NULL && (!has_other_kind || l.query.verdict != IDENTITY_UNKNOWN)) {
        add_refusal(t, &l);
    }
    node_search_done(&l.search);
}

/* --- nodes and their instances -------------------------------------------------------------- */

/* Read the nodes. Some Pacemaker Remote nodes appear only in the <resources> section of the CIB. */
static int
read_nodes(struct trial *t, struct err *e)
{
    OCF_FREE const struct xml_node **remote =
        xml_select_all(t->cib->resources, ".//*[@provider='pacemaker'][@type='remote']");

    TRY(cluster_nodes_read(t->deadline, &t->nodes, e));
    for (size_t i = 0; remote[i] != NULL; i++) {
        struct cluster_node new = {0};

        (void)snprintf(new.name, sizeof(new.name), "%s", cib_attribute(remote[i], "id"));
        if (cluster_nodes_find(&t->nodes, new.name) == NULL) {
            ARRAY_PUSH(&t->nodes.items, &t->nodes.n, &new);
        }
    }
    return 0;
}

/*
 * Find the instances of all nodes with this node's region and credentials, so that a remedy can
 * name them. A node that is not found keeps the instance that was recorded for it.
 */
static int
find_instances(struct trial *t, struct err *e)
{
    OCF_FREE struct node_query *queries = NEW(struct node_query, t->nodes.n);
    OCF_NODE_SEARCH struct node_search search = {.own = &t->own};

    t->instances = must_have(calloc(t->nodes.n, AWS_ID_MAX));
    for (size_t i = 0; i < t->nodes.n; i++) {
        node_query_init(&queries[i], &t->nodes.items[i], NULL);
        (void)snprintf(t->instances[i], AWS_ID_MAX, "%s", t->nodes.items[i].instance);
    }
    TRY(own_instance_identify(t->ctx, &t->nodes, &t->own, e));
    search.session = t->own.session;
    TRY(node_search_run(&search, queries, t->nodes.n, t->deadline, e));
    if (xml_select(t->cib->resources, ".//*[@type='fence_ec2_instance']") != NULL) {
        node_record_own(&t->nodes, &t->own, t->deadline);
    }
    for (size_t i = 0; i < t->nodes.n; i++) {
        if (queries[i].holder != NULL) {
            (void)snprintf(t->instances[i], AWS_ID_MAX, "%s", queries[i].holder->id);
        }
    }
    return 0;
}

/* --- the result ----------------------------------------------------------------------------- */

/*
 * Compute a digest of the fence devices and the nodes. A stored result is valid only while this
 * digest stays the same.
 */
static bool
digest_of(const struct trial *t, char ret[SHA256_HEX_SIZE])
{
    OCF_FREE const struct xml_node **all =
        xml_select_all(t->cib->resources, ".//*[@class='stonith']/descendant-or-self::*");
    OCF_BUF struct buf text = BUF_INIT_SECRET(CIB_OUTPUT_MAX);

    for (size_t i = 0; all[i] != NULL; i++) {
        buf_addf(&text, "%s %s %s=%s\n", cib_attribute(all[i], "id"), cib_attribute(all[i], "type"),
                 cib_attribute(all[i], "name"), cib_attribute(all[i], "value"));
    }
    for (size_t i = 0; i < t->nodes.n; i++) {
        const struct cluster_node *n = &t->nodes.items[i];

        buf_addf(&text, "%s %s %s\n", n->name, n->instance, n->vpc_id);
    }
    return sha256_hex(buf_str(&text), text.len, ret) == 0;
}

/*
 * Load the cached result of an earlier check into t->problems. The first line of the cache entry is
 * "EXPIRY_TIME DIGEST". Returns false if the entry has expired or has another digest.
 */
static bool
read_result(struct trial *t, const char *digest)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    const char *rest = cache_get(&t->ctx->cache, CACHE_KEY, &text) ? buf_str(&text) : "";
    char fields[FIELDS_MAX][FIELD_MAX];
    uint64_t now_ms = deadline_now_ms(t->deadline);
    uint64_t until_ms = 0;

    return fields_next_line(&rest, fields) == 2 && parse_number(fields[0], &until_ms) &&
           now_ms < until_ms && until_ms - now_ms <= DAY_MS && strcmp(fields[1], digest) == 0 &&
           buf_adds(&t->problems, rest) == 0;
}

/*
 * Check all nodes, and store the result. The result is valid for a day, or only for an hour if EC2
 * did not answer.
 */
static void
make_result(struct trial *t)
{
    char digest[SHA256_HEX_SIZE] = "";
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    unsigned long long until_ms = deadline_now_ms(t->deadline);
    struct err e = {0};

    t->compared = find_instances(t, &e);
    if (t->compared < 0) {
        log_info("the instances of the nodes are not compared: %s", e.text);
    }
    for (size_t i = 0; i < t->nodes.n; i++) {
        check_node(t, &t->nodes.items[i]);
        buf_adds(&t->problems, "\n");
    }
    until_ms += t->compared == 0 || err_class(t->compared) == ERR_CLASS_DENIED ? DAY_MS : HOUR_MS;
    /* The trial may have changed the records. */
    if (digest_of(t, digest) &&
        buf_addf(&text, "%llu %s\n%s", until_ms, digest, buf_str(&t->problems)) == 0) {
        cache_put(&t->ctx->cache, CACHE_KEY, text.data, text.len);
    }
}

/*
 * Report one node's problem; `line` is its line of t->problems. If the result is new, update the
 * node's attribute.
 *
 * validate-all also prints the problem. A node other than this one that cannot be fenced is
 * reported as an error, because a failover would be blocked. Anything else is a warning.
 */
static void
show_problem(struct trial *t, const char *node, char *line, bool is_new, bool is_validation)
{
    const char *problem = strsep(&line, "\t");
    const char *advice = line == NULL ? "" : line;
    char own[CLUSTER_NODE_NAME_MAX] = "";
    char text[RESULT_TEXT_MAX];
    const char *value =
        problem[0] == '\0' ? NULL : result_join(problem + 1, advice, text, sizeof(text));
    struct err e = {0};

    if (is_new && node_attribute_set_permanent(node, ATTRIBUTE, value, t->ctx->deadline, &e) < 0) {
        log_info("%s", e.text);
        if (e.code == -ERR_TIMEOUT || e.code == -ERR_CANCELLED) {
            cache_drop(&t->ctx->cache, CACHE_KEY); /* the next trial sets the attribute */
        }
    }
    if (!is_validation || value == NULL) {
        return;
    }
    (void)gethostname(own, sizeof(own) - 1);
    if (problem[0] == HARMLESS[0] || strcmp(node, own) == 0) {
        cib_missing(t->cib, "%s %s", node, value);
        return;
    }
    (void)err_set(&e, ERR_CONFLICT, "%s %s", node, problem + 1);
    (void)err_advise(&e, "%s", advice);
    ocf_finding_error(t->ctx, &e);
    t->cib->missing++;
}

void
fencing_trial(struct ocf_ctx *ctx, struct cib *c, bool is_validation)
{
    struct trial t = {.ctx = ctx, .cib = c, .problems = BUF_INIT(CACHE_ENTRY_MAX)};
    /* instance-health sets this variable, because it runs validate-all every few minutes. */
    bool is_by_operator = is_validation && getenv("OCF_AWS_UNATTENDED") == NULL;
    char digest[SHA256_HEX_SIZE] = "";
    bool is_new = false;
    char *lines = NULL;
    struct err e = {0};

    t.deadline = deadline_cap(ctx->deadline, LIMIT_MS);
    if (read_nodes(&t, &e) < 0) {
        log_info("fencing is not tried: %s", e.text);
        return;
    }
    is_new = t.nodes.n > 0 && digest_of(&t, digest) && (is_by_operator || !read_result(&t, digest));
    if (is_new) {
        make_result(&t);
    }
    lines = t.problems.data;
    for (size_t i = 0; i < t.nodes.n && lines != NULL; i++) {
        show_problem(&t, t.nodes.items[i].name, strsep(&lines, "\n"), is_new, is_validation);
    }
    free(t.instances);
    buf_done(&t.problems);
    cluster_nodes_done(&t.nodes);
}
