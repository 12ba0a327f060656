/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Start and stop the cluster on this node through systemd. */
#include "local_cluster.h"

#include "base/program.h"

#include <sys/utsname.h>

#define SAVED_CIB "/var/lib/pacemaker/cib/cib.xml"
#define ANSWER_MS 120000
#define PAUSE_MS  500
#define INACTIVE  3 /* an exit code of systemctl */

static bool
succeeds(const struct operation *op, const char *const argv[])
{
    return program_run(argv, NULL, operation_limit(op, DAY_MS), NULL, NULL) == 0;
}

static enum status
systemctl(struct operation *op, const char *verb, const char *unit)
{
    if (!succeeds(op, (const char *const[]){"systemctl", verb, unit, NULL})) {
        return GIVE_UP(op, "systemctl %s %s has failed; see: journalctl -u %s",
                       "systemctl %s %s が失敗しました。確認: journalctl -u %s", verb, unit, unit);
    }
    return STATUS_OK;
}

static bool
answers(const struct operation *op)
{
    char name[NODE_ATTRIBUTE_MAX];
    OCF_CIB struct cib c = {0};

    return cib_read(operation_limit(op, ANSWER_MS), &c, &(struct err){0}) == 0 &&
           node_own_name(operation_limit(op, ANSWER_MS), name, &(struct err){0}) == 0;
}

static enum status
start_units(struct operation *op)
{
    static const char *const has_device[] = {"corosync-cmapctl", "-g", "quorum.device.model", NULL};

    TELL(op, "starting the cluster on this node", "このノードでクラスターを起動しています");
    op->has_changed = true;
    STEP(systemctl(op, "start", "corosync"));
    STEP(succeeds(op, has_device) ? systemctl(op, "start", "corosync-qdevice") : STATUS_OK);
    STEP(systemctl(op, "start", "pacemaker"));
    for (const struct deadline d = operation_limit(op, ANSWER_MS);
         !answers(op) && deadline_sleep(d, PAUSE_MS) == 0;) {
    }
    return STATUS_OK;
}

/* Until then, the node has only the CIB from its own disk. */
static bool
has_joined(const struct operation *op)
{
    return xml_select(op->o.cib->status, "self::*[../@dc-uuid]/*[@uname='%s'][@join='member']",
                      op->own) != NULL &&
           operation_finding(op, "no-quorum") == NULL;
}

enum status
local_cluster_start(struct operation *op)
{
    STEP(answers(op) ? STATUS_OK : start_units(op));
    STEP(operation_look(op));
    while (!has_joined(op)) {
        STEP(operation_wait(op, TEXT(op, "the cluster to form; it must run on the other nodes too",
                                     "クラスターの形成 (他のノードでも起動が必要) ")));
    }
    return STATUS_OK;
}

enum status
local_cluster_stop(struct operation *op)
{
    TELL(op, "stopping the cluster on this node", "このノードのクラスターを停止しています");
    STEP(systemctl(op, "stop", "pacemaker"));
    return systemctl(op, "stop", "corosync");
}

bool
local_cluster_read_saved(struct cib *ret, struct err *e)
{
    const char *text = pool_read(SAVED_CIB);

    return text != NULL && cib_parse(text, strlen(text), ret, e) == 0;
}

const struct xml_node *
local_cluster_saved_node(struct cib *ret)
{
    struct utsname host = {0};

    if (uname(&host) < 0 || !local_cluster_read_saved(ret, &(struct err){0})) {
        return NULL;
    }
    return xml_select(ret->nodes,
                      "node[starts-with('%s.', concat(@uname, '.')) or starts-with(@uname, '%s.')]",
                      host.nodename, host.nodename);
}

bool
node_is_drained(const struct xml_node *node)
{
    return cib_parameter(node, DRAINED) != NULL &&
           cib_boolean(cib_parameter(node, "standby"), false);
}

bool
local_cluster_is_inactive(const char *unit, struct deadline d)
{
    const char *const argv[] = {"systemctl", "is-active", "--quiet", unit, NULL};

    return program_run(argv, NULL, d, NULL, NULL) == INACTIVE;
}

const char *
local_cluster_drained_name(struct deadline d)
{
    OCF_CIB struct cib saved = {0};
    const struct xml_node *self = local_cluster_saved_node(&saved);

    /* A Pacemaker that does not answer may still run resources. */
    return node_is_drained(self) && local_cluster_is_inactive("pacemaker", d)
               ? pool_format("%s", cib_attribute(self, "uname"))
               : NULL;
}
