/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read the configuration of the cluster (CIB) for the checks of validate-all, and find settings in
 * it.
 */
#include "ocf/cib.h"

#include "base/log.h"
#include "base/program.h"
#include "ocf/actions.h"

#include <crm/common/agents.h>
#include <string.h>

#define LIMIT_MS          5000
#define CONFIGURATION_MAX (16 * 1024 * 1024)
#define STATUS_MAX        65536

int
cib_read(struct deadline d, const char *resource, struct cib *ret, struct err *e)
{
    char cibadmin[] = "cibadmin";
    char query[] = "--query";
    char scope[] = "--scope=configuration";
    char quorumtool[] = "corosync-quorumtool";
    char status[] = "-s";
    OCF_BUF struct buf configuration = BUF_INIT(CONFIGURATION_MAX);
    const struct xml_node *root = NULL;
    struct err ignored = {0};
    int rc = 0;

    *ret = (struct cib){.resource = resource, .quorum_text = BUF_INIT(STATUS_MAX)};
    rc = program_run((char *const[]){cibadmin, query, scope, NULL}, NULL, deadline_cap(d, LIMIT_MS),
                     &configuration, e);
    if (rc > 0) {
        return err_set(e, ERR_SYSTEM, "cibadmin finds no cluster");
    }
    rc = rc < 0 ? rc : xml_parse(configuration.data, configuration.len, &ret->document, e);
    if (rc < 0) {
        return rc;
    }
    root = xml_root(ret->document, NULL);
    ret->properties = xml_find(root, "crm_config");
    ret->defaults = xml_find(root, "rsc_defaults");
    ret->op_defaults = xml_find(root, "op_defaults");
    ret->constraints = xml_find(root, "constraints");
    ret->resources = xml_find(root, "resources");
    ret->nodes = xml_find(root, "nodes");
    if (ret->resources == NULL || ret->nodes == NULL) {
        return err_set(e, ERR_MALFORMED, "cibadmin shows no resources or no nodes");
    }
    if (program_run((char *const[]){quorumtool, status, NULL}, NULL, deadline_cap(d, LIMIT_MS),
                    &ret->quorum_text, &ignored) < 0) {
        log_info("quorum is not known: %s", ignored.text);
    }
    ret->quorum = buf_str(&ret->quorum_text);
    return 0;
}

void
cib_done(struct cib *c)
{
    xml_free(c->document);
    buf_done(&c->quorum_text);
}

const char *
cib_attribute(const struct xml_node *n, const char *name)
{
    const char *value = xml_attribute(n, name);

    return value == NULL ? "" : value;
}

const char *
cib_setting(const struct xml_node *n, const char *set_name, const char *name, const char *otherwise)
{
    const struct xml_node *set = n == NULL ? NULL : xml_first(n);

    for (; set != NULL; set = xml_next(set)) {
        const struct xml_node *pair = strcmp(xml_name(set), set_name) == 0 ? xml_first(set) : NULL;

        for (; pair != NULL; pair = xml_next(pair)) {
            if (strcmp(cib_attribute(pair, "name"), name) == 0) {
                return xml_attribute(pair, "value");
            }
        }
    }
    return otherwise;
}

const char *
cib_property(const struct cib *c, const char *name, const char *otherwise)
{
    return cib_setting(c->properties, "cluster_property_set", name, otherwise);
}

bool
cib_is_for_ec2(const struct xml_node *n)
{
    const char *type = cib_attribute(n, "type");

    return strcmp(cib_attribute(n, "class"), PCMK_RESOURCE_CLASS_STONITH) == 0 &&
           (strcmp(type, "fence_ec2_instance") == 0 || strcmp(type, "fence_aws") == 0);
}

void
cib_missing(struct cib *c, const char *problem, const char *command)
{
    ocf_print_line("WARNING: %s: %s", problem, command);
    c->missing++;
}
