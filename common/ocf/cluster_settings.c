/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Check the settings of the cluster for validate-all. The settings of quorum are checked here, and
 * the others in resource_settings.c and fencing_settings.c.
 */
#include "base/log.h"
#include "ocf/actions.h"
#include "ocf/cib.h"

/* Check the quorum settings. `quorum` is the output of corosync-quorumtool, and may be empty. */
static void
check_quorum(struct cib *c, const char *quorum)
{
    if (strcmp(cib_property(c, "no-quorum-policy", "stop"), "ignore") == 0) {
        cib_missing(c, "a node without quorum runs services that another node may run, too: "
                       "pcs property set no-quorum-policy=stop");
    }
    if (xml_select(c->root, "nodes[count(node) = 2]") != NULL && quorum[0] != '\0' &&
        strstr(quorum, "2Node") == NULL && strstr(quorum, "Qdevice") == NULL) {
        cib_missing(c, "when one of the two nodes is lost, the other one has no quorum: "
                       "add \"two_node: 1\" to the section quorum of corosync.conf");
    }
    if (strstr(quorum, "Activity blocked") != NULL && strstr(quorum, "2Node") != NULL) {
        cib_missing(c, "this node has not seen the other one since it started, and runs nothing "
                       "before that: if the other node is off, pcs quorum unblock");
    }
}

void
ocf_check_cluster(struct ocf_ctx *ctx)
{
    static const char *const quorumtool[] = {"corosync-quorumtool", "-s", NULL};
    OCF_BUF struct buf quorum = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_CLEANUP(cib_done) struct cib c;
    struct err e = {0};

    /* If the agent is run by hand, this host may not be running a cluster. */
    if (cib_read(ctx->deadline, &c, &e) < 0) {
        log_info("validate-all: settings of the cluster are not checked: %s", e.text);
        return;
    }
    /* On a node without quorum, corosync-quorumtool fails but still prints the state. */
    if (cib_ask(quorumtool, ctx->deadline, &quorum, &e) < 0 && quorum.len == 0) {
        log_info("quorum is not known: %s", e.text);
    }
    resource_settings_check(ctx, &c);
    fencing_settings_check(ctx, &c, strstr(buf_str(&quorum), "2Node") != NULL);
    check_quorum(&c, buf_str(&quorum));
    if (c.missing == 0) {
        ocf_print_line("ok: settings of the cluster");
    }
}
