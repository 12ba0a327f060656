/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ask Pacemaker's scheduler whether the services would still run if they left this node. The
 * scheduler works on a copy of the CIB, so nothing in the cluster changes.
 */
#include "evacuation.h"

#include "base/program.h"
#include "ocf/cib.h"
#include "standby_readiness.h"

#include <errno.h>
#include <stdio.h>
#include <sys/mman.h>

#define CIB_MAX (16 * 1024 * 1024)
#define POLL_MS 200

/*
 * The names of three node attributes, as they appear in the XML of the CIB. The strings have the
 * same length, so an attribute can be renamed in place. A text search for these strings cannot
 * match inside an XML attribute value, because quotes in values are escaped.
 */
#define HEALTH    " name=\"" HEALTH_ATTRIBUTE "\""
#define ANNOUNCED " name=\"" ANNOUNCED_ATTRIBUTE "\""
#define IGNORED   " name=\"#aws-unused\""
_Static_assert(sizeof(HEALTH) == sizeof(ANNOUNCED) && sizeof(HEALTH) == sizeof(IGNORED),
               "attributes are renamed in place");

/*
 * XPath of the running resources in the output of crm_simulate. Fence devices are left out, because
 * a device is often banned from the node that it fences and may thus have nowhere else to run.
 */
#define RUNNING                                                                                    \
    "revised_cluster_status/resources//resource"                                                   \
    "[@active='true' and not(starts-with(@resource_agent, 'stonith:'))]"

/* The location of a node's <node_state> element in the CIB text. */
struct node_text {
    char *begin; /* NULL if the node was not found */
    char *end;
    char name[256];
};

/* --- the copy of the CIB ---------------------------------------------------------------------- */

static struct node_text
next_node(char *from)
{
    struct node_text n = {.begin = from == NULL ? NULL : strstr(from, "<node_state ")};
    const char *uname = NULL;

    if (n.begin == NULL) {
        return n;
    }
    n.end = n.begin + strcspn(n.begin, ">");
    uname = strstr(n.begin, " uname=\"");
    if (uname != NULL && uname < n.end) {
        (void)!sscanf(uname, " uname=\"%255[^\"]", n.name);
    }
    if (n.end[-1] != '/' && strstr(n.end, "</node_state>") != NULL) {
        n.end = strstr(n.end, "</node_state>");
    }
    return n;
}

/* Find a node by its name, which may end with a line break. */
static struct node_text
find_node(char *cib, const char *name)
{
    size_t len = strcspn(name, "\n");
    struct node_text n = next_node(cib);

    while (n.begin != NULL && (strlen(n.name) != len || strncmp(n.name, name, len) != 0)) {
        n = next_node(n.end);
    }
    return n;
}

/* Replace each `from` with `to` between `begin` and `end`. The strings must be equally long. */
static void
overwrite(char *begin, const char *end, const char *from, const char *to)
{
    size_t len = strlen(from);

    while ((begin = memmem(begin, (size_t)(end - begin), from, len)) != NULL) {
        memcpy(begin, to, len);
    }
}

static bool
has_value(const struct node_text *n, const char *name, const char *value)
{
    char pair[512];

    (void)snprintf(pair, sizeof(pair), "%s value=\"%s\"", name, value);
    return memmem(n->begin, (size_t)(n->end - n->begin), pair, strlen(pair)) != NULL;
}

/* Check whether the configuration section of the CIB has an element with the given id. */
static bool
is_configured(const char *cib, const char *id)
{
    char text[512];
    const char *found = NULL;

    (void)snprintf(text, sizeof(text), " id=\"%s\"", id);
    found = strstr(cib, text);
    return found != NULL && found < strstr(cib, "<status");
}

/*
 * Append a -INFINITY location constraint to `bans` for each resource that node `n` is not ready to
 * start, according to the node's attributes (see standby_readiness.h).
 *
 * Skip a resource that is no longer configured, because the scheduler would refuse the constraint.
 */
static void
add_bans(const struct node_text *n, const char *cib, struct buf *bans)
{
    static const char ready[] = " name=\"ready-";

    for (const char *at = strstr(n->begin, ready); at != NULL && at < n->end;
         at = strstr(at + 1, ready)) {
        char resource[256];
        char can_start[320];
        char is_ready = '1';

        if (sscanf(at, " name=\"ready-%255[^\"]\" value=\"%c", resource, &is_ready) != 2) {
            continue;
        }
        (void)snprintf(can_start, sizeof(can_start), " name=\"" READINESS_CAN_START_PREFIX "%s\"",
                       resource);
        if (is_ready == '0' && !has_value(n, can_start, "1") && is_configured(cib, resource)) {
            buf_addf(
                bans,
                "<rsc_location id=\"not-ready-%zu\" rsc=\"%s\" node=\"%s\" score=\"-INFINITY\"/>",
                bans->len, resource, n->name);
        }
    }
}

/* --- Pacemaker's programs --------------------------------------------------------------------- */

static int
read_output(const char *const argv[], struct deadline d, struct buf *ret, struct err *e)
{
    int rc = 0;

    buf_done(ret);
    rc = program_run(argv, NULL, d, ret, e);
    return rc <= 0 ? rc : err_set(e, ERR_SYSTEM, "%s returned %d", argv[0], rc);
}

/* Read the CIB repeatedly until ANNOUNCED_ATTRIBUTE of this node has the value `announced`. */
static int
read_cib(const char *announced, struct deadline d, struct buf *ret, struct node_text *ret_own,
         struct err *e)
{
    OCF_BUF struct buf name = BUF_INIT(256);

    TRY(read_output((const char *[]){"crm_node", "--name", NULL}, d, &name, e));
    do {
        TRY(read_output((const char *[]){"cibadmin", "--query", NULL}, d, ret, e));
        *ret_own = find_node(ret->data, buf_str(&name));
        if (ret_own->begin != NULL && has_value(ret_own, ANNOUNCED, announced)) {
            return 0;
        }
    } while (deadline_sleep(d, POLL_MS) == 0);
    (void)err_set(e, ERR_TIMEOUT, "the CIB does not show " ANNOUNCED_ATTRIBUTE);
    return -ERR_TIMEOUT;
}

/* Run crm_simulate on the CIB with the constraints in `bans` added, and parse its output. */
static int
simulate(const char *cib, const struct buf *bans, struct deadline d, struct xml_document **ret,
         struct err *e)
{
    OCF_CLOSE int fd = memfd_create("cib", 0); /* NOLINT(android-cloexec-*): for the child */
    OCF_BUF struct buf output = BUF_INIT(CIB_MAX);
    const char *tag = strstr(cib, "<constraints"); /* <constraints> or <constraints/> */
    const char *tag_end = tag == NULL ? NULL : strchr(tag, '>');
    const char *text = NULL;
    char file[64];

    if (fd < 0 || tag_end == NULL ||
        dprintf(fd, "%.*s<constraints>%s%s%s", (int)(tag - cib), cib, buf_str(bans),
                tag_end[-1] == '/' ? "</constraints>" : "", tag_end + 1) < 0) {
        return err_set(e, ERR_SYSTEM, "cannot copy the CIB: %s", strerror(errno));
    }
    (void)snprintf(file, sizeof(file), "--xml-file=/proc/self/fd/%d", fd);
    TRY(read_output((const char *[]){"crm_simulate", file, "--simulate", "--output-as=xml", NULL},
                    d, &output, e));
    text = strstr(buf_str(&output), "<pacemaker-result"); /* skip any warnings before the XML */
    if (text == NULL) {
        return err_set(e, ERR_MALFORMED, "crm_simulate prints no result");
    }
    TRY(xml_parse(text, strlen(text), ret, e));
    if (xml_find(xml_root(*ret, NULL), "revised_cluster_status/resources") == NULL) {
        return err_set(e, ERR_MALFORMED, "crm_simulate shows no resources");
    }
    return 0;
}

int
evacuation_simulate(const char *announced, struct deadline d, bool *ret_has_left,
                    char ret_name[EVACUATION_NAME_MAX], struct err *e)
{
    OCF_BUF struct buf cib = BUF_INIT(CIB_MAX);
    OCF_BUF struct buf bans = BUF_INIT(CIB_MAX);
    OCF_XML struct xml_document *with = NULL;    /* the cluster if this node stays healthy */
    OCF_XML struct xml_document *without = NULL; /* the cluster if this node is unhealthy */
    OCF_FREE const struct xml_node **running = NULL;
    struct node_text own = {0};

    TRY(read_cib(announced, d, &cib, &own, e));
    /*
     * Treat all resources as managed. Otherwise the scheduler would leave an unmanaged resource
     * running here, and would not show whether another node could run the resource.
     */
    overwrite(cib.data, cib.data + cib.len, " name=\"is-managed\"", " name=\"is-ignored\"");
    *ret_has_left = has_value(&own, HEALTH, announced);
    for (struct node_text n = next_node(cib.data); n.begin != NULL; n = next_node(n.end)) {
        /*
         * Rename ANNOUNCED_ATTRIBUTE to HEALTH_ATTRIBUTE, so that the scheduler treats a node with
         * an announced event as unhealthy. Once the services have left this node, rename only this
         * node's attribute, so that the services stay on any node that still reports good health.
         */
        if (n.begin == own.begin || !*ret_has_left) {
            overwrite(n.begin, n.end, HEALTH, IGNORED);
            overwrite(n.begin, n.end, ANNOUNCED, HEALTH);
        }
        if (n.begin != own.begin) {
            add_bans(&n, cib.data, &bans);
        }
    }
    TRY(simulate(cib.data, &bans, d, &without, e));
    overwrite(own.begin, own.end, HEALTH, IGNORED);
    TRY(simulate(cib.data, &bans, d, &with, e));
    running = xml_select_all(xml_root(with, NULL), RUNNING);
    for (size_t i = 0; running[i] != NULL; i++) {
        const char *id = cib_attribute(running[i], "id");
        const char *role = xml_select(running[i], "self::*[" CIB_IS_PROMOTED "]") != NULL
                               ? "[" CIB_IS_PROMOTED "]"
                               : "";
        int len = (int)strcspn(id, ":"); /* any instance of a clone will do: db:0 or db:1 */

        if (xml_select(xml_root(without, NULL),
                       RUNNING "%s[starts-with(concat(@id, ':'), '%.*s:')]", role, len,
                       id) == NULL) {
            (void)snprintf(ret_name, EVACUATION_NAME_MAX, "%.*s", len, id);
            return 0;
        }
    }
    return 1;
}
