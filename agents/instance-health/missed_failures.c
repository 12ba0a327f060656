/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Pacemaker's controller ignores a recurring monitor that succeeds and then fails while the
 * transition that has started it is still running. It neither counts the failure nor runs the
 * scheduler, and the executor reports a result only once. After failure-timeout the scheduler
 * ignores the failure too, so a dead service stays "started". The two attributes that the
 * controller would have set make the cluster recover it.
 */
#include "missed_failures.h"

#include "base/log.h"
#include "cluster/failed_operation.h"
#include "cluster/node_attribute.h"
#include "findings/finding.h"

#include <stdio.h>

/* The controller's own attributes arrive a moment after the result. */
constexpr int GRACE_S = 3;

/* Whether the monitor has been neither replaced nor successful since its failure. */
static bool
still_fails(const struct xml_node *failure)
{
    const struct xml_node *monitor = xml_select(xml_parent(failure), "lrm_rsc_op[@id='%s']",
                                                cib_attribute(failure, "operation_key"));

    return cib_is(monitor, "call-id", cib_attribute(failure, "call-id")) &&
           cib_number(monitor, "last-rc-change") < cib_number(failure, "last-rc-change");
}

static bool
count(const struct cib *c, const char *node, const struct xml_node *failure, struct deadline d)
{
    const char *resource = cib_attribute(xml_parent(failure), "id");
    const char *interval = cib_attribute(failure, "interval");
    const uint64_t now_s = (uint64_t)deadline_wall_s(d);
    char last[NODE_ATTRIBUTE_MAX];
    char number[NODE_ATTRIBUTE_MAX];
    struct err e = {};

    (void)snprintf(last, sizeof(last), "last-failure-%s#monitor_%s", resource, interval);
    (void)snprintf(number, sizeof(number), "fail-count-%s#monitor_%s", resource, interval);
    /* With on-fail=ignore, the controller sets only the time. */
    if (cib_transient(c, node, last) != nullptr || cib_transient(c, node, number) != nullptr) {
        return true;
    }
    if (now_s < cib_number(failure, "last-rc-change") + GRACE_S) {
        return false;
    }
    log_warning("Pacemaker has missed a failed monitor of %s; counting it now", resource);
    if (node_attribute_write(number, "1", false, d, &e) < 0 ||
        node_attribute_write(last, NUMBER(now_s), false, d, &e) < 0) {
        log_warning("%s; the next monitor tries again", e.text);
    }
    return e.code == 0;
}

bool
missed_failures_count(const struct cib *c, const char *node, struct deadline d)
{
    OCF_FREE const struct xml_node **failures = xml_select_all(
        c->status, "*[@uname='%s']/lrm/*/*/*[@interval > 0][" OPERATION_IS_FAILURE "]", node);
    bool is_done = true;

    for (const struct xml_node **f = failures; *f != nullptr; f++) {
        is_done = (!still_fails(*f) || count(c, node, *f, d)) && is_done;
    }
    return is_done;
}
