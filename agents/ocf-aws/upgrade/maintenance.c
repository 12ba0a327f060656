/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Write a change in maintenance mode, and renew the history of the changed resources. */
#include "upgrade/maintenance.h"

#include "base/program.h"
#include "cluster/resources.h"
#include "upgrade/patch.h"
#include "verdict/outdated.h"

/* The record also has the id of the <nvpair> of maintenance mode, if this command ends that. */
#define RECORD_MAINTENANCE UPGRADE_RECORD "-maintenance"

#define MAINTENANCE "crm_config/*/nvpair[@name='maintenance-mode']"

constexpr uint64_t TOOL_MS = 90'000;
constexpr uint64_t PROBES_MS = 300'000;
constexpr uint64_t PAUSE_MS = 1000;

bool
maintenance_is_unfinished(const struct cib *c)
{
    return cib_property(c, UPGRADE_RECORD_RESOURCES, nullptr) != nullptr;
}

static bool
is_in_maintenance(const struct operation *op)
{
    return operation_finding(op, "maintenance-mode") != nullptr;
}

/* --- the scheduler --- */

/* What the cluster would do without maintenance mode. */
struct outlook {
    const char *actions; /* a line for each action that changes a resource */
    bool would_probe;
    bool would_fence;
};

static enum status
look_ahead(struct operation *op, struct outlook *ret)
{
    OCF_SIMULATION struct simulation s = {};
    OCF_CIB struct cib copy = {};
    const struct xml_node *root = nullptr;
    struct err e = {};

    cib_copy(op->o.cib, &copy);
    for (const struct xml_node **n = SELECT(copy.root, MAINTENANCE); *n != nullptr; n++) {
        xml_set_attribute(*n, "value", "false");
    }
    STEP(operation_expect(op, simulation_run(&copy, operation_limit(op, TOOL_MS), &s, &e), &e));
    root = xml_root(s.document, nullptr);
    *ret = (struct outlook){
        .actions = "",
        .would_probe =
            xml_select(root, "transition/rsc_action[@op='monitor'][not(@interval > 0)]") != nullptr,
        .would_fence = xml_select(root, "actions/fence_action") != nullptr,
    };
    for (const struct xml_node **n =
             SELECT(root, "transition/rsc_action[contains(' start stop promote demote reload "
                          "reload-agent migrate_to ', concat(' ', @op, ' '))]");
         *n != nullptr; n++) {
        ret->actions = pool_format("%s\n  %s %s (%s)", ret->actions, cib_attribute(*n, "op"),
                                   cib_attribute(*n, "resource"), cib_attribute(*n, "node"));
    }
    return STATUS_OK;
}

/* Whether an online node has begun an action, other than a recurring one, and not ended it. */
static bool
has_pending_action(const struct operation *op)
{
    return xml_select(op->o.cib->status, "node_state[@join='member']//lrm_rsc_op[@op-status=-1]"
                                         "[@interval=0]") != nullptr;
}

enum status
maintenance_await_rest(struct operation *op)
{
    while (!is_in_maintenance(op)) {
        struct outlook next = {};

        STEP(look_ahead(op, &next));
        if (next.actions[0] == '\0' && !next.would_fence && !has_pending_action(op)) {
            break;
        }
        STEP(operation_wait(op, TEXT(op, "the cluster to finish its present work",
                                     "クラスターの実行中の処理の完了")));
    }
    return STATUS_OK;
}

/* --- the history --- */

/* Return the entries in the history of some primitives on the online nodes, by their keys. */
static const char *
history_keys(const struct operation *op, const char *resources)
{
    const char *keys = "";

    for (const struct xml_node **n =
             SELECT(op->o.cib->status,
                    "node_state[@join='member']//lrm_resource[contains(' %s ', concat(' ', "
                    "substring-before(concat(@id, ':'), ':'), ' '))]/lrm_rsc_op[@interval=0]",
                    resources);
         *n != nullptr; n++) {
        keys = pool_add_word(keys, cib_attribute(*n, "transition-key"));
    }
    return keys;
}

static enum status
erase_history(struct operation *op, const char *id)
{
    const struct xml_node *resource = resource_find(op->o.cib, id);
    /* Without --force a whole group is erased, and with it only one instance of a clone. */
    const char *const argv[] = {"crm_resource",
                                "--refresh",
                                "--resource",
                                id,
                                resource != nullptr && resource_is_cloned(resource) ? nullptr
                                                                                    : "--force",
                                nullptr};
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {};
    int rc = resource == nullptr
                 ? 0
                 : program_run(argv, nullptr, operation_limit(op, TOOL_MS), &output, &e);

    if (rc > 0) {
        return GIVE_UP(op, "crm_resource cannot refresh %s: %s",
                       "crm_resource で %s をリフレッシュできません: %s", id, buf_str(&output));
    }
    return operation_expect(op, rc, &e);
}

static enum status
probe_again(struct operation *op, const char *resources, struct outlook *ret)
{
    const char *old_keys = history_keys(op, resources);
    bool has_old = false;

    TELL(op, "Pacemaker looks at these resources again: %s",
         "Pacemaker が次のリソースを再確認しています: %s", resources);
    for (const char **id = pool_split(resources, " "); *id != nullptr; id++) {
        STEP(erase_history(op, *id));
    }
    do {
        if (deadline_sleep(op->deadline, PAUSE_MS) < 0) {
            return GIVE_UP(op, "Pacemaker has not probed all of: %s. Run this command again",
                           "Pacemaker のプローブが完了しません: %s。もう一度実行してください",
                           resources);
        }
        STEP(operation_look(op));
        STEP(look_ahead(op, ret));
        has_old = false;
        for (const char **key = pool_split(history_keys(op, resources), " "); *key != nullptr;
             key++) {
            has_old = has_old || pool_has_word(old_keys, *key);
        }
    } while (has_old || has_pending_action(op) || ret->would_probe);
    return STATUS_OK;
}

/* --- the steps --- */

static enum status
remove_record(struct operation *op, const char *own_maintenance)
{
    const char *path =
        pool_format("crm_config//*[@id='" UPGRADE_RECORD "' or @id='%s']", own_maintenance);
    struct err e = {};

    return operation_expect(op, lease_delete(&op->lease, path, &e), &e);
}

/* Remove the elements that patch_remove() has listed. */
static enum status
remove_obsolete(struct operation *op)
{
    const char *path = "*//*[@id = /cib/configuration/crm_config/*[@id='" UPGRADE_RECORD "']"
                       "/*[starts-with(@name, '" UPGRADE_RECORD_REMOVAL "')]/@value]";
    struct err e = {};

    return operation_expect(op, lease_delete(&op->lease, path, &e), &e);
}

static enum status
finish(struct operation *op, bool is_resumed)
{
    const char *resources = nullptr;
    const char *own_maintenance = nullptr;
    struct outlook next = {.actions = ""};

    STEP(remove_obsolete(op));
    STEP(operation_look(op));
    resources = pool_format("%s", cib_property(op->o.cib, UPGRADE_RECORD_RESOURCES, ""));
    own_maintenance = pool_format("%s", cib_property(op->o.cib, RECORD_MAINTENANCE, ""));
    /* Somebody has ended maintenance mode, so Pacemaker has already applied the change. */
    if (!is_in_maintenance(op)) {
        return remove_record(op, own_maintenance);
    }
    STEP(probe_again(op, resources, &next));
    if (next.actions[0] != '\0') {
        TELL(op, "When maintenance mode ends, the cluster will do this:%s",
             "メンテナンスモードが終わると、クラスターは次の操作を行います:%s", next.actions);
    }
    /* The services of a lost node must not wait for the operator. */
    if (next.actions[0] != '\0' && own_maintenance[0] != '\0' && !next.would_fence) {
        STEP(is_resumed ? operation_ask_consent(op)
                        : GIVE_UP(op,
                                  "the cluster stays in maintenance mode. Remove the cause, or "
                                  "accept these actions, and run this command again",
                                  "クラスターはメンテナンスモードのままです。原因を取り除くか、"
                                  "上記の操作を許容できる場合に、もう一度実行してください"));
    }
    STEP(remove_record(op, own_maintenance));
    if (own_maintenance[0] == '\0') {
        TELL(op,
             "The cluster stays in maintenance mode. To end it, run: crm_attribute --name "
             "maintenance-mode --delete",
             "クラスターはメンテナンスモードのままです。終了するには: crm_attribute --name "
             "maintenance-mode --delete");
    }
    return STATUS_OK;
}

/* Pacemaker prefers the set cib-bootstrap-options to all others. */
static void
add_record(const struct operation *op, const char *resources, bool ends_maintenance,
           struct xml_document *patch)
{
    const struct xml_node *section = patch_place(patch, xml_find(op->o.cib->root, "crm_config"));
    const struct xml_node *record = patch_child(section, "cluster_property_set", UPGRADE_RECORD);
    const struct xml_node *pair = xml_select(op->o.cib->root, MAINTENANCE "[not(../rule)]");
    const char *id = pair == nullptr ? "cib-bootstrap-options-maintenance-mode" : resource_id(pair);
    const char *set = pair == nullptr ? "cib-bootstrap-options" : resource_id(xml_parent(pair));

    patch_pair(record, UPGRADE_RECORD_RESOURCES, UPGRADE_RECORD_RESOURCES, resources);
    if (ends_maintenance || !is_in_maintenance(op)) {
        patch_pair(record, RECORD_MAINTENANCE, RECORD_MAINTENANCE, id);
        patch_pair(patch_child(section, "cluster_property_set", set), id, "maintenance-mode",
                   "true");
    }
}

enum status
maintenance_change(struct operation *op, struct xml_document *patch, const char *resources,
                   bool ends_maintenance)
{
    OCF_BUF struct buf sections = BUF_INIT(CIB_OUTPUT_MAX);
    const struct deadline usual = op->deadline;
    enum status status = STATUS_OK;
    struct err e = {};

    add_record(op, resources, ends_maintenance, patch);
    patch_write(patch, &sections);
    STEP(operation_expect(op, lease_merge(&op->lease, buf_str(&sections), &e), &e));
    op->deadline = deadline_in(&clock_system, nullptr, PROBES_MS, -1);
    status = finish(op, false);
    op->deadline = usual;
    return status;
}

enum status
maintenance_resume(struct operation *op)
{
    return finish(op, true);
}
