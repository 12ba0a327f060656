/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Run crm_simulate on a CIB in memory, and read its result. */
#include "cluster/simulation.h"

#include "base/program.h"

#include <errno.h>
#include <stdio.h>
#include <sys/mman.h>

void
simulation_ban(const struct cib *copy, const char *resource, const char *node)
{
    const struct xml_node *constraints = xml_find(copy->root, "constraints");
    const struct xml_node *ban = nullptr;
    unsigned n = 0;
    char id[64];

    if (constraints == nullptr) {
        return; /* the scheduler refuses such a CIB */
    }
    for (const struct xml_node *each = xml_first(constraints); each != nullptr;
         each = xml_next(each)) {
        n++;
    }
    (void)snprintf(id, sizeof(id), "ocf-aws-simulated-ban-%u", n);
    ban = xml_add_element(constraints, "rsc_location");
    xml_set_attribute(ban, "id", id);
    xml_set_attribute(ban, "rsc", resource);
    xml_set_attribute(ban, "node", node);
    xml_set_attribute(ban, "score", "-INFINITY");
}

int
simulation_run(const struct cib *c, struct deadline d, struct simulation *ret, struct err *e)
{
    OCF_CLOSE int fd = memfd_create("cib", 0); /* NOLINT(android-cloexec-*): for the child */
    OCF_BUF struct buf input = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);
    char file[64];
    const char *const argv[] = {"crm_simulate", file, "--simulate", "--output-as=xml", nullptr};
    int rc = 0;

    *ret = (struct simulation){};
    if (fd < 0 || xml_write(xml_parent(c->root), &input) < 0 ||
        dprintf(fd, "%s", buf_str(&input)) < 0) {
        return err_set(e, ERR_SYSTEM, "cannot copy the CIB: %s", strerror(errno));
    }
    (void)snprintf(file, sizeof(file), "--xml-file=/proc/self/fd/%d", fd);
    rc = program_run(argv, nullptr, d, &output, e);
    /* The program also fails if the actions end halfway. The cluster would then plan the rest. */
    if (rc < 0 || (rc > 0 && strstr(buf_str(&output), "</revised_cluster_status>") == nullptr)) {
        return rc < 0 ? rc : err_set(e, ERR_SYSTEM, "crm_simulate returned %d", rc);
    }
    TRY(cib_parse_output(argv[0], &output, &ret->document, e));
    ret->before = xml_find(xml_root(ret->document, nullptr), "cluster_status");
    ret->after = xml_find(xml_root(ret->document, nullptr), "revised_cluster_status");
    if (xml_find(ret->after, "resources") == nullptr &&
        xml_select(c->resources, ".//primitive") != nullptr) {
        return err_set(e, ERR_MALFORMED, "crm_simulate shows no resources");
    }
    return 0;
}

void
simulation_done(struct simulation *s)
{
    xml_done(&s->document);
}

/*
 * `crm_resource --wait` cannot tell this. It never returns beside a degraded result of an unmanaged
 * resource, and in Pacemaker 3.0 it takes a failed monitor for a running one.
 */
bool
simulation_is_at_rest(const struct simulation *s)
{
    return xml_select(s->before, "../transition/*[self::rsc_action[@op!='cancel'] or "
                                 "self::fencing_action] | resources//resource[" SIMULATION_IS_BUSY
                                 "]") == nullptr;
}

const struct xml_node *
simulation_instance(const struct xml_node *state, const char *resource, bool promoted,
                    const char *node)
{
    /* Any instance of a clone will do: db:0 or db:1. */
    return xml_select(state,
                      "resources//resource[@active='true'][starts-with(concat(@id, ':'), '%.*s:')]"
                      "[%s][node/@name='%s' or %s]",
                      (int)strcspn(resource, ":"), resource, promoted ? CIB_IS_PROMOTED : "true()",
                      node == nullptr ? "" : node, node == nullptr ? "true()" : "false()");
}

const char *
simulation_node_of(const struct xml_node *instance)
{
    return cib_attribute(xml_find(instance, "node"), "name");
}
