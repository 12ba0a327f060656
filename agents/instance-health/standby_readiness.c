/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find out whether this node, as a standby, could take over the AWS resources of the cluster. Run
 * the validate-all action of each resource on this node, and show the results in the node
 * attributes ready-RESOURCE.
 */
#include "standby_readiness.h"

#include "base/array.h"
#include "base/log.h"
#include "base/program.h"
#include "ocf/actions.h"
#include "ocf/cib.h"
#include "ocf/node_attribute.h"

#include <stdio.h>

#define OUTPUT_MAX 65536
/*
 * Total time limit for checking all resources. It must be short: AWS announces a Spot interruption
 * only two minutes in advance, and while the checks are running, Pacemaker does not run the monitor
 * that reads these announcements.
 */
#define CHECK_MS 30000
/* Time limit for deleting the attributes. A stop of this resource must never time out. */
#define FORGET_MS 5000
/* Time limit for one resource. A node that gets no answer from AWS in this time is not ready. */
#define RESOURCE_TIMEOUT "--timeout=10s"
/*
 * The resources to check: all resources of the provider "aws", except instance-health and
 * ipsec-tunnel, which run as clones and never fail over. For a resource that uses a template, the
 * provider is found in the template.
 */
#define OWN_TYPES "@type!='instance-health' and @type!='ipsec-tunnel'"
#define RESOURCES                                                                                  \
    "//primitive[@provider='aws' and " OWN_TYPES "] | "                                            \
    "//primitive[@template=//template[@provider='aws' and " OWN_TYPES "]/@id]"
/* XPath for the attributes ready-RESOURCE that readiness_check() has set on any node. */
#define ATTRIBUTES                                                                                 \
    ("//transient_attributes//nvpair[starts-with(@name,'ready-') and "                             \
     "(@value='1' or starts-with(@value,'0: '))]")
/* crm_resource uses exit codes from 64 up for its own errors. Lower codes come from the agent. */
#define OWN_EXIT_CODES 64

/*
 * Run validate-all of a resource on this node. Returns the agent's exit code, or -ERR_x if
 * crm_resource itself fails.
 */
static int
validate(const char *resource, struct deadline d, struct buf *output, struct err *e)
{
    static const char *const added[] = {"OCF_CHECK_LEVEL=10", "OCF_AWS_UNATTENDED=1", NULL};
    const char *const argv[] = {"crm_resource", "--validate", RESOURCE_TIMEOUT,
                                "--resource",   resource,     NULL};
    OCF_FREE const char **environment = NULL;
    size_t n = 0;
    int rc = 0;

    /* Remove our own OCF_* variables, or crm_resource would pass them to the validated agent. */
    for (char **entry = environ; *entry != NULL; entry++) {
        if (strncmp(*entry, "OCF_", 4) != 0) {
            ARRAY_PUSH(&environment, &n, (const char **)entry);
        }
    }
    for (size_t i = 0; i < ARRAY_LEN(added); i++) {
        ARRAY_PUSH(&environment, &n, &added[i]);
    }
    rc = program_run(argv, environment, d, output, e);
    return rc >= OWN_EXIT_CODES ? err_set(e, ERR_SYSTEM, "crm_resource returned %d", rc) : rc;
}

static void
set_can_start(const char *resource, bool can_start, struct deadline d)
{
    char name[NODE_ATTRIBUTE_MAX];

    (void)snprintf(name, sizeof(name), READINESS_CAN_START_PREFIX "%s", resource);
    node_attribute_try(name, can_start ? "1" : NULL, d);
}

/*
 * Validate a resource, and store the result in the node attribute ready-RESOURCE. Returns an error
 * only if the validation shows that this node could not take over the resource. `d` limits only the
 * validation, so that a late result is still stored.
 */
static int
check_resource(const struct ocf_ctx *ctx, const char *resource, struct deadline d, struct err *why)
{
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    char name[NODE_ATTRIBUTE_MAX];
    char reason[RESULT_REASON_MAX + 1];
    char value[RESULT_REASON_MAX + 8];
    struct err e = {0};
    int exit_code = validate(resource, d, &output, &e);
    const char *printed = strstr(buf_str(&output), OCF_REASON_PREFIX);
    const char *advice = NULL;

    if (exit_code < 0) {
        log_info("%s was not checked: %s", resource, e.text);
        return 0;
    }
    (void)snprintf(name, sizeof(name), "ready-%s", resource);
    if (exit_code == 0) {
        node_attribute_try(name, "1", ctx->deadline);
        set_can_start(resource, false, ctx->deadline);
        return 0;
    }
    set_can_start(resource, strstr(buf_str(&output), "\n" OCF_CAN_START_LINE "\n") != NULL,
                  ctx->deadline);
    if (printed == NULL) {
        (void)snprintf(reason, sizeof(reason), "validate-all returned %d", exit_code);
    } else {
        printed += strlen(OCF_REASON_PREFIX);
        (void)snprintf(reason, sizeof(reason), "%.*s", (int)strcspn(printed, "\n"), printed);
    }
    log_warning("this node could not take over %s: %s", resource, reason);
    (void)snprintf(value, sizeof(value), "0: %s", reason);
    node_attribute_try(name, value, ctx->deadline);
    /* Store the agent's advice separately, so that it survives if the exit reason is shortened. */
    advice = strstr(reason, "; ");
    (void)err_set(why, ERR_CONFLICT, "%s: %.*s", resource,
                  advice == NULL ? RESULT_REASON_MAX : (int)(advice - reason), reason);
    return advice == NULL ? err_advise(why, "see ready-%s in crm_mon -A", resource)
                          : err_advise(why, "%s", advice + strlen("; "));
}

/*
 * Delete the ready-RESOURCE attribute for each resource not found in the CIB element `resources`.
 * If `resources` is NULL, delete all of these attributes.
 */
static void
forget_others(const struct xml_node *resources, struct deadline d)
{
    static const char *const argv[] = {"cibadmin", "--query", "--xpath", ATTRIBUTES, NULL};
    OCF_XML struct xml_document *x = NULL;
    OCF_FREE const struct xml_node **pairs = NULL;

    if (cib_ask_xml(argv, d, &x, NULL) < 0) {
        return; /* this may just mean that there is no such attribute */
    }
    pairs = xml_select_all(xml_root(x, NULL), "//nvpair");
    for (size_t i = 0; pairs[i] != NULL && deadline_left_ms(d) > 0; i++) {
        const char *name = cib_attribute(pairs[i], "name");

        if (xml_select(resources, "(" RESOURCES ")[@id='%s']", name + strlen("ready-")) == NULL) {
            node_attribute_try(name, NULL, d);
            set_can_start(name + strlen("ready-"), false, d);
        }
    }
}

bool
readiness_check(const struct ocf_ctx *ctx, struct err *why)
{
    struct deadline d = deadline_cap(ctx->deadline, CHECK_MS);
    OCF_CLEANUP(cib_done) struct cib c;
    OCF_FREE const struct xml_node **resources = NULL;
    struct err e = {0};
    bool is_ready = true;

    if (cib_read(d, &c, &e) < 0) {
        log_info("no resource was checked: %s", e.text);
        return true;
    }
    forget_others(c.resources, d);
    resources = xml_select_all(c.resources, RESOURCES);
    for (size_t i = 0; resources[i] != NULL; i++) {
        if (check_resource(ctx, cib_attribute(resources[i], "id"), d, is_ready ? why : &e) < 0) {
            is_ready = false;
        }
    }
    return is_ready;
}

void
readiness_forget(const struct ocf_ctx *ctx)
{
    forget_others(NULL, deadline_cap(ctx->deadline, FORGET_MS));
}
