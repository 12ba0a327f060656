/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Apply the rules for validate-all with OCF_CHECK_LEVEL=10. */
#include "check/check.h"

#include "base/log.h"
#include "check/fencing_trial.h"
#include "check/watchdog.h"
#include "cluster/resources.h"
#include "findings/finding_text.h"

#define NOT_CHECKED "validate-all: settings of the cluster are not checked: %s"

static void
add_passed(size_t n_before, struct findings *ret)
{
    if (ret->n == n_before) {
        PASSED(ret, "cluster-settings");
    }
}

void
check_all(const char *resource, struct aws_client *client, struct deadline d, struct findings *ret)
{
    const struct watchdog_node node = watchdog_node_read("/etc");
    OCF_CIB struct cib c = {};
    struct quorum quorum = {};
    size_t n_before = ret->n;
    struct err e = {};

    /* If the agent is run by hand, this host may not be running a cluster. */
    if (cib_read(d, &c, &e) < 0) {
        log_info(NOT_CHECKED, e.text);
        watchdog_check(&(struct cib){}, &node, ret);
        return;
    }
    quorum = quorum_read(d);
    resource_settings_check(&c, resource_find(&c, resource), ret);
    cluster_settings_check(&c, &quorum, ret);
    fencing_trial(client, &c, d, ret);
    watchdog_check(&c, &node, ret);
    volume_settings_check(&c, ret);
    add_passed(n_before, ret);
}

void
check_resource_alone(const char *resource, struct aws_client *, struct deadline d,
                     struct findings *ret)
{
    OCF_CIB struct cib c = {};
    size_t n_before = ret->n;
    struct err e = {};

    if (cib_read(d, &c, &e) < 0) {
        log_info(NOT_CHECKED, e.text);
        return;
    }
    resource_settings_check(&c, resource_find(&c, resource), ret);
    add_passed(n_before, ret);
}
