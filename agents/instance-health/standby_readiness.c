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
#include "ocf/node_attribute.h"

#include <stdio.h>

#define ID_MAX     256
#define OUTPUT_MAX 65536
/*
 * Time limit for the checks of all resources together. It is short, because no monitor looks for
 * events while the checks run, and AWS announces a Spot interruption only two minutes in advance.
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
    "//transient_attributes//nvpair[starts-with(@name,'ready-') and "                              \
    "(@value='1' or starts-with(@value,'0: '))]"
#define NOTHING_FOUND 105 /* exit code of cibadmin */
/* Exit codes from this number up come from crm_resource itself; lower ones come from the agent. */
#define OWN_EXIT_CODES 64

/*
 * Query the CIB. Returns false if the CIB cannot be read. If nothing matches, returns true and
 * leaves `ret` empty.
 */
static bool
query_cib(const char *xpath, const char *option, struct deadline d, struct buf *ret)
{
    const char *const argv[] = {"cibadmin", "--query", "--xpath", xpath, option, NULL};
    struct err e = {0};
    int rc = program_run(argv, NULL, d, ret, &e);

    if (rc != 0) {
        log_info("cibadmin finds nothing: %s", rc < 0 ? e.text : buf_str(ret));
        buf_clear(ret);
    }
    return rc == 0 || rc == NOTHING_FOUND;
}

/* Read the id between the next `mark` and a quote. Returns false at the end of the text. */
static bool
next_id(const char **text, const char *mark, char ret[ID_MAX])
{
    const char *found = strstr(*text, mark);

    if (found != NULL) {
        *text = found + strlen(mark);
        (void)snprintf(ret, ID_MAX, "%.*s", (int)strcspn(*text, "'\""), *text);
    }
    return found != NULL;
}

/*
 * Run validate-all of a resource on this node. Returns the agent's exit code, or -ERR_x if it is
 * not known.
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

    /* Leave out the parameters of this agent: crm_resource would pass them to the other agent. */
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
set_attribute(const char *resource, const char *value)
{
    char name[NODE_ATTRIBUTE_MAX];

    (void)snprintf(name, sizeof(name), "ready-%s", resource);
    node_attribute_try(name, value);
}

/* Check a resource, and set its attribute. Returns an error only if this node is not ready. */
static int
check_resource(const char *resource, struct deadline d, struct err *why)
{
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    char reason[RESULT_REASON_MAX + 1];
    char value[RESULT_REASON_MAX + 8];
    struct err e = {0};
    int exit_code = validate(resource, d, &output, &e);
    const char *printed = strstr(buf_str(&output), OCF_REASON_PREFIX);

    if (exit_code < 0) {
        log_info("%s was not checked: %s", resource, e.text);
        return 0;
    }
    if (exit_code == 0) {
        set_attribute(resource, "1");
        return 0;
    }
    if (printed == NULL) {
        (void)snprintf(reason, sizeof(reason), "validate-all returned %d", exit_code);
    } else {
        printed += strlen(OCF_REASON_PREFIX);
        (void)snprintf(reason, sizeof(reason), "%.*s", (int)strcspn(printed, "\n"), printed);
    }
    log_warning("this node could not take over %s: %s", resource, reason);
    (void)snprintf(value, sizeof(value), "0: %s", reason);
    set_attribute(resource, value);
    return err_set(why, ERR_CONFLICT, "%s: %s", resource, reason);
}

/*
 * Delete the attribute ready-RESOURCE of each resource that is not listed in `paths`, the output of
 * `cibadmin --node-path`.
 */
static void
forget_others(const char *paths, struct deadline d)
{
    OCF_BUF struct buf attributes = BUF_INIT(OUTPUT_MAX);
    const char *rest = query_cib(ATTRIBUTES, NULL, d, &attributes) ? buf_str(&attributes) : "";
    char resource[ID_MAX];

    while (deadline_left_ms(d) > 0 && next_id(&rest, " name=\"ready-", resource)) {
        char path[ID_MAX + 8];

        (void)snprintf(path, sizeof(path), "[@id='%s']", resource);
        if (strstr(paths, path) == NULL) {
            set_attribute(resource, NULL);
        }
    }
}

bool
readiness_check(const struct ocf_ctx *ctx, struct err *why)
{
    struct deadline d = deadline_cap(ctx->deadline, CHECK_MS);
    /* A line for each resource: /cib/configuration/resources/primitive[@id='vip'] */
    OCF_BUF struct buf paths = BUF_INIT(OUTPUT_MAX);
    char resource[ID_MAX];
    bool is_ready = true;

    if (query_cib(RESOURCES, "--node-path", d, &paths)) {
        forget_others(buf_str(&paths), d);
    }
    for (const char *rest = buf_str(&paths); next_id(&rest, "primitive[@id='", resource);) {
        if (check_resource(resource, d, is_ready ? why : NULL) < 0) {
            is_ready = false;
        }
    }
    return is_ready;
}

void
readiness_forget(const struct ocf_ctx *ctx)
{
    forget_others("", deadline_cap(ctx->deadline, FORGET_MS));
}
