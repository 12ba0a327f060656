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
#include "ocf/cib.h"
#include "ocf/node_attribute.h"
#include "ocf/node_search.h"

#include <stdio.h>
#include <strings.h>

#define LIMIT_MS  10000
#define CACHE_KEY "fencing problems"
#define ATTRIBUTE "fencing-problem"
/* Pacemaker separates the entries of pcmk_host_map and pcmk_host_list by any of these. */
#define SEPARATORS "; ,\t\n"

/* The text of each problem begins with one of these characters, which gives its severity. */
#define SERIOUS  "!" /* the node cannot be fenced */
#define HARMLESS "?" /* a setting is wrong, but fence_ec2_instance finds the right instance */

struct trial {
    struct ocf_ctx *ctx;
    struct cib *cib;
    struct cluster_nodes nodes;
    struct deadline deadline;
    int compared; /* result of find_instances(): 0 or -ERR_x */
    /*
     * One line for each node. The line is empty if the node has no problem. Otherwise it has the
     * severity (SERIOUS or HARMLESS), the problem and the remedy. A tab precedes each remedy except
     * a pcs command. The text after the tab becomes the advice of the error.
     */
    struct buf problems;
};

/* --- which device is for which node --------------------------------------------------------- */

/* An entry of pcmk_host_map or pcmk_host_list. */
struct entry {
    char node[CLUSTER_NODE_NAME_MAX];
    char id[AWS_ID_MAX]; /* empty if the entry has only a node name */
};

/*
 * Parse the next entry of a list, and advance `*list`. Returns false if there are no more entries.
 */
static bool
next_entry(const char **list, struct entry *ret)
{
    const char *text = *list == NULL ? "" : *list + strspn(*list, SEPARATORS);
    int len = (int)strcspn(text, SEPARATORS);
    int name_len = (int)strcspn(text, SEPARATORS ":=");
    int id_at = name_len < len ? name_len + 1 : len;

    (void)snprintf(ret->node, sizeof(ret->node), "%.*s", name_len, text);
    (void)snprintf(ret->id, sizeof(ret->id), "%.*s", len - id_at, text + id_at);
    *list = text + len;
    return len > 0;
}

static bool
find_entry(const char *list, const char *node, struct entry *ret)
{
    while (next_entry(&list, ret)) {
        if (strcasecmp(ret->node, node) == 0) {
            return true;
        }
    }
    return false;
}

/*
 * Check whether a device fences a node. Sets ret->id to the instance id that the device's
 * parameters give for the node, or to "" if the device has to find the instance itself.
 */
static bool
fences_node(const struct xml_node *device, const char *node, struct entry *ret)
{
    const char *map = cib_parameter(device, "pcmk_host_map");
    const char *list = cib_parameter(device, "pcmk_host_list");
    const char *plug = cib_parameter(device, "plug");
    const char *port = cib_setting(device, "instance_attributes", "port", "");
    bool is_listed = find_entry(list, node, ret);

    if (find_entry(map, node, ret)) {
        return true;
    }
    (void)snprintf(ret->id, sizeof(ret->id), "%s", plug != NULL ? plug : port);
    return is_listed || (map == NULL && list == NULL);
}

static bool
has_device(const struct trial *t, const char *node)
{
    struct entry ignored = {0};

    for (size_t i = 0; t->cib->devices[i] != NULL; i++) {
        if (fences_node(t->cib->devices[i], node, &ignored)) {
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
        const struct cluster_node *n = &t->nodes.items[i];
        struct entry entry = {0};

        if (fences_node(device, n->name, &entry) || !has_device(t, n->name)) {
            const char *configured = entry.id[0] == '\0' ? "i-..." : entry.id;

            buf_addf(&t->problems, "%s%s:%s", separator, n->name,
                     n->instance[0] == '\0' ? configured : n->instance);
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
        struct entry entry = {0};

        while (cib_is_for_ec2(device) && next_entry(&map, &entry)) {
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

/* Compare a parameter of the device with `value`. A NULL value matches an unset parameter. */
static bool
has_value(const struct xml_node *device, const char *name, const char *value)
{
    const char *found = cib_parameter(device, name);

    return found == NULL || value == NULL ? found == value : strcmp(found, value) == 0;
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
    if ((has_key && !has_value(device, "access_key", getenv("AWS_ACCESS_KEY_ID"))) ||
        !has_value(device, "profile", own->profile) ||
        !has_value(device, "credentials_file", own->credentials_file)) {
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

static void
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
}

/*
 * Report a problem if several instances are tagged with the node's name, because fence_ec2_instance
 * then refuses to fence the node. This happens when an instance is copied together with its tags.
 */
static bool
is_tag_ambiguous(struct trial *t, const struct cluster_node *node, const struct xml_node *device)
{
    OCF_NODE_SEARCH struct node_search search = {.tag = cib_parameter(device, "tag")};
    struct aws_session *session = session_of(t, device);
    struct node_match match = {0};
    struct err e = {0};

    node_search_add(&search, node);
    if (session != NULL && node_search_run(&search, session, t->deadline, &e) == 0) {
        match = node_search_match(&search, node, "");
    }
    if (match.second != NULL) {
        buf_addf(&t->problems,
                 SERIOUS "cannot be fenced, %s and %s both have the tag %s=%s\t"
                         "remove it from the instance that is not the node",
                 match.first->id, match.second->id, search.tag, node->name);
    }
    return match.second != NULL;
}

/*
 * Check whether an EC2 fence device could fence the node. `id` is the instance id that the device's
 * parameters give for the node, or "". Returns false if the device has no way to find the instance.
 */
static bool
try_device(struct trial *t, const struct cluster_node *node, const struct xml_node *device,
           const char *id)
{
    bool finds_it = cib_is(device, "type", "fence_ec2_instance");
    bool has_tag = cib_parameter(device, "tag") != NULL;
    bool is_known = node->instance[0] != '\0';
    /* fence_aws takes the instance id from pcmk_host_map, so it needs an id in each entry. */
    bool is_named = id[0] != '\0' || (!finds_it && cib_parameter(device, "pcmk_host_map") != NULL);

    if (finds_it && !is_named && has_tag && is_tag_ambiguous(t, node, device)) {
        return true;
    }
    if (is_known && is_named && strcmp(id, node->instance) != 0) {
        buf_addf(&t->problems, "%sis %s, but %.60s has \"%s\" for it",
                 finds_it ? HARMLESS : SERIOUS "cannot be fenced, it ", node->instance,
                 cib_attribute(device, "id"), id);
        add_correct_map(t, device);
    } else if (is_known || id[0] != '\0') {
        try_stop(t, node, device, is_known ? node->instance : id);
    }
    return is_known || is_named || has_tag || !finds_it;
}

/* Append the problem of a node, if it has one. */
static void
check_node(struct trial *t, const struct cluster_node *node)
{
    const struct xml_node *unable = NULL;
    bool has_other_kind = false;

    for (size_t i = 0; t->cib->devices[i] != NULL; i++) {
        const struct xml_node *device = t->cib->devices[i];
        struct entry entry = {0};

        if (!fences_node(device, node->name, &entry)) {
            continue;
        }
        if (!cib_is_for_ec2(device)) {
            has_other_kind = true;
        } else if (try_device(t, node, device, entry.id)) {
            return; /* it is enough to check one device for each node */
        } else {
            unable = device; /* another device may have the node in its map */
        }
    }
    if (!has_other_kind && unable == NULL) {
        add_missing_device(t, node);
    } else if (!has_other_kind && t->compared == 0) {
        buf_adds(&t->problems, SERIOUS "has no known instance in this VPC");
        add_correct_map(t, unable);
    }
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
 * Find the instances of the nodes by their addresses in this VPC. A node that is not found keeps
 * the instance that was recorded for it.
 */
static int
find_instances(struct trial *t, struct err *e)
{
    OCF_NODE_SEARCH struct node_search search = {0};
    struct aws_session *session = NULL;
    struct instance_nic nic = {0};

    for (size_t i = 0; i < t->nodes.n; i++) {
        node_search_add(&search, &t->nodes.items[i]);
    }
    TRY(ocf_nic(t->ctx, NULL, &nic, e));
    TRY(ocf_aws(t->ctx, &session, e));
    TRY(ocf_aws_as(t->ctx, session->region, NULL, &session, e));
    TRY(node_search_run(&search, session, t->deadline, e));
    for (size_t i = 0; i < t->nodes.n; i++) {
        struct cluster_node *node = &t->nodes.items[i];
        struct node_match match = node_search_match(&search, node, nic.vpc_id);

        if (match.first != NULL) {
            (void)snprintf(node->instance, sizeof(node->instance), "%s", match.first->id);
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
        buf_addf(&text, "%s %s\n", t->nodes.items[i].name, t->nodes.items[i].instance);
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
make_result(struct trial *t, const char *digest)
{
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
    if (buf_addf(&text, "%llu %s\n%s", until_ms, digest, buf_str(&t->problems)) == 0) {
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
        make_result(&t, digest);
    }
    lines = t.problems.data;
    for (size_t i = 0; i < t.nodes.n && lines != NULL; i++) {
        show_problem(&t, t.nodes.items[i].name, strsep(&lines, "\n"), is_new, is_validation);
    }
    buf_done(&t.problems);
    cluster_nodes_done(&t.nodes);
}
