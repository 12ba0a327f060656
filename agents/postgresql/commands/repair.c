/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/repair.h"

#include "commands/access.h"
#include "commands/cluster.h"
#include "commands/confine.h"
#include "commands/former_files.h"
#include "commands/own_files.h"
#include "commands/repair_role.h"
#include "commands/run.h"
#include "commands/secure.h"
#include "commands/set_up.h"
#include "server/config.h"
#include "server/life.h"
#include "server/role.h"

#include <signal.h>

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

/* A reload without this line would end the replication, and no start would succeed. */
static bool
restores_include(struct host *h)
{
    const char *path = IN_DATA(h, "postgresql.conf");
    OCF_BUF struct buf includes = BUF_INIT(SMALL_FILE_MAX);

    must(h, config_find(h->server, path, "include|include_if_exists", &includes, &h->e));
    if (!file_exists(h->server, path) || strstr(buf_str(&includes), NODE_FILE) != nullptr) {
        return false;
    }
    begin_changes();
    must(h, file_append(h->server, path, "\ninclude_if_exists '" NODE_FILE "'\n", &h->e));
    server_signal(h->server, SIGHUP);
    (void)TRY_RUN(h, "crm_resource", "--cleanup", "--resource", "db", "--node", h->name);
    SAY("%s includes the settings of the cluster again",
        "%s がクラスターの設定を再び読み込むようにしました", path);
    return true;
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
    if (restores_include(h)) {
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
