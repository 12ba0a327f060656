/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read the XML output of crm_mon. */
#include "cluster/cluster_view.h"

#include "base/program.h"

#include <crm/common/results.h>

/* The elements of a primitive. Its id may end in the number of a clone instance, such as ":1". */
#define INSTANCES "resources//resource[substring-before(concat(@id, ':'), ':') = '%.*s']"
#define ID(id)    (int)strcspn((id), ":"), (id)

int
cluster_view_read(struct deadline d, struct xml_document **ret, struct err *e)
{
    static const char *const argv[] = {"crm_mon", "--output-as=xml", "--inactive", nullptr};
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);
    int rc = program_run(argv, nullptr, cib_deadline(d), &output, e);

    if (rc > 0) {
        return err_set(e, rc == CRM_EX_DISCONNECT ? ERR_NOT_FOUND : ERR_SYSTEM,
                       "%s finds no cluster (exit code %d)", argv[0], rc);
    }
    return rc < 0 ? rc : cib_parse_output(argv[0], &output, ret, e);
}

bool
cluster_view_is_unmanaged(const struct xml_document *view, const char *resource, const char *node)
{
    /* An instance of a clone on another node may be unmanaged because of that node alone. */
    return xml_select(xml_root(view, nullptr),
                      "summary/cluster_options[@maintenance-mode='true'] | "
                      "nodes/node[@name='%s'][@maintenance='true'] | " INSTANCES
                      "[@managed='false'][not(node) or node/@name='%s']",
                      node, ID(resource), node) != nullptr;
}

bool
cluster_view_is_active(const struct xml_document *view, const char *resource)
{
    return xml_select(xml_root(view, nullptr), INSTANCES "/node", ID(resource)) != nullptr;
}

bool
cluster_view_is_only_on(const struct xml_document *view, const char *resource, const char *node)
{
    const struct xml_node *root = xml_root(view, nullptr);

    return xml_select(root, "summary/current_dc[@with_quorum='true']") != nullptr &&
           xml_select(root, INSTANCES "/node[@name='%s']", ID(resource), node) != nullptr &&
           xml_select(root, INSTANCES "/node[@name!='%s']", ID(resource), node) == nullptr;
}

bool
cluster_view_is_online(const struct xml_document *view, const char *node)
{
    return xml_select(xml_root(view, nullptr),
                      "nodes/node[@name='%s'][@online='true']"
                      "[not(@pending='true' or @maintenance='true' or @unclean='true')]",
                      node) != nullptr;
}
