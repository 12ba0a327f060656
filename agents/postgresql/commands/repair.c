/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/repair.h"

#include "commands/access.h"
#include "commands/cluster.h"
#include "commands/confine.h"
#include "commands/former_files.h"
#include "commands/repair_role.h"
#include "commands/run.h"
#include "commands/secure.h"
#include "server/role.h"

/* A volume may have been restored from a snapshot that is older than the upgrade. */
static void
convert_restored(struct host *h)
{
    run_alone(h);
    begin_changes();
    former_files_convert(h);
    /* Otherwise the cluster tries the start again only when its failure has expired. */
    (void)TRY_RUN(h, "crm_resource", "--cleanup", "--resource", "db", "--node", h->name);
    SAY("the files of this node are converted, so the cluster can start its database",
        "このノードのファイルを変換しました。クラスターがデータベースを起動できます");
}

static void
confine_clones(struct host *h)
{
    const char *volume = pool_copy(h->data, (size_t)(strrchr(h->data, '/') - h->data));

    confine(h, "db-clone");
    for (const struct xml_node **check = SELECT(
             cluster_cib(h)->resources,
             "clone[contains(@id, 'volume-clone')][.//*[@name='device']/@value='%s']", volume);
         *check != nullptr; check++) {
        confine(h, cib_attribute(*check, "id"));
    }
}

/* A broken role and a new password are urgent, and do not wait for a consent to new access rules.
 */
void
command_repair(struct host *h, const char *const[])
{
    if (!former_read_settings(h)) {
        host_read_settings(h, SETTINGS_FILE); /* which names the missing file */
    }
    if (former_files_exist(h)) {
        convert_restored(h);
        return;
    }
    if (cluster_runs(h)) {
        confine_clones(h);
    }
    host_read_password(h, PASSWORD_FILE);
    const bool has_password = role_has_stored(h->replica, h->password);

    if (host_is_running(h) && !data_is_for_standby(h->server) &&
        (role_fault(h) != nullptr || !has_password)) {
        repair_role(h);
    } else if (!has_password && file_exists(h->server, OWN_DIRECTORY "/pgpass")) {
        update_pgpass(h);
    } else {
        if (!access_is_restricted(h)) {
            need("consent:restrict",
                 TEXT("This admits the role replicator only from %s.\n"
                      "A backup job that uses this role from elsewhere will fail.",
                      "ロール replicator の接続元を %s に限定します。\n"
                      "他の場所からこのロールを使うバックアップジョブは、失敗するようになります。",
                      access_admitted(h)));
        }
        secure(h);
    }
}
