/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Start and stop the cluster on this node through systemd. */
#include "operate/local_cluster.h"

#include "base/program.h"

constexpr int ANSWER_MS = 120000;
constexpr int PAUSE_MS = 500;

static bool
succeeds(const struct operation *op, const char *const argv[])
{
    return program_run(argv, nullptr, operation_limit(op, DAY_MS), nullptr, nullptr) == 0;
}

static enum status
systemctl(struct operation *op, const char *verb, const char *unit)
{
    if (!succeeds(op, (const char *const[]){"systemctl", verb, unit, nullptr})) {
        return GIVE_UP(op, "systemctl %s %s has failed; see: journalctl -u %s",
                       "systemctl %s %s が失敗しました。確認: journalctl -u %s", verb, unit, unit);
    }
    return STATUS_OK;
}

static bool
answers(const struct operation *op)
{
    char name[NODE_ATTRIBUTE_MAX];
    OCF_CIB struct cib c = {};

    return cib_read(operation_limit(op, ANSWER_MS), &c, &(struct err){}) == 0 &&
           node_own_name(operation_limit(op, ANSWER_MS), name, &(struct err){}) == 0;
}

static enum status
start_units(struct operation *op)
{
    static const char *const has_device[] = {"corosync-cmapctl", "-g", "quorum.device.model",
                                             nullptr};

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
                      op->own) != nullptr &&
           operation_finding(op, "no-quorum") == nullptr;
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
    op->has_changed = true;
    STEP(systemctl(op, "stop", "pacemaker"));
    return systemctl(op, "stop", "corosync");
}
