/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/hold.h"

#include "commands/cluster.h"
#include "commands/run.h"
#include "server/life.h"
#include "server/rewind.h"

#include <sys/stat.h>

#define REPLACING OWN_DIRECTORY "/replacing"
#define BAR_ID    "db-unfinished-on-%s"

static struct {
    bool is_in_cluster;
    struct timespec last_start; /* of the database, when it was stopped */
    struct host *barred;
} hold;

static struct timespec
last_start(const struct host *h)
{
    struct stat status = {};

    (void)lstat(PATH("%s/postmaster.opts", h->data), &status);
    return status.st_mtim;
}

static bool
has_stopped(struct host *h)
{
    return !cluster_has_instance(h);
}

void
hold_stop(struct host *h, bool is_in_cluster)
{
    hold.is_in_cluster = is_in_cluster;
    if (is_in_cluster) {
        need("turn", nullptr);
        need("ban",
             TEXT("stopping the database of %s", "%s のデータベースを停止しています", h->name));
        await(h, has_stopped,
              TEXT("The database has not stopped", "データベースが停止していません"));
        cluster_settle(h);
        /* An interrupted repair may have left its recovery running. */
        struct server limited = *h->server;

        limited.deadline = deadline_cap(limited.deadline, 60 * MS_PER_S);
        must(h, host_is_running(h) ? server_shut_down(&limited, &h->e) : 0);
    }
    hold.last_start = last_start(h);
}

static const char *
bar_path(const struct host *h)
{
    return pool_format("//rsc_location[@id='" BAR_ID "']", h->name);
}

bool
hold_is_barred(struct host *h)
{
    return xml_select(cluster_cib(h)->root, "%s", bar_path(h)) != nullptr;
}

static bool
unbar(struct host *h)
{
    return TRY_RUN(h, "cibadmin", "--delete-all", "--force", "--xpath", bar_path(h)) != nullptr;
}

void
hold_unbar(struct host *h)
{
    if (!unbar(h)) {
        fail_with(&h->e);
    }
    hold.barred = nullptr;
}

/* If this fails, `ocf-aws status` reports the constraint. */
static void
unbar_if_startable(void)
{
    struct host *h = hold.barred;

    if (h == nullptr) {
        return;
    }
    host_use_data(h, h->settings.data);
    h->ctx.deadline = deadline_in(&clock_system, nullptr, 60 * MS_PER_S, -1);
    if (file_exists(h->server, PATH("%s/PG_VERSION", h->data)) &&
        !replica_is_unusable(h->replica) && !host_is_running(h)) {
        (void)unbar(h);
    }
}

void
hold_bar(struct host *h)
{
    begin_changes();
    if (hold.is_in_cluster) {
        if (hold.barred == nullptr && atexit(unbar_if_startable) != 0) {
            no_memory();
        }
        hold.barred = h;
        RUN(h, "cibadmin", "--modify", "--scope", "constraints", "--xml-text",
            pool_format("<constraints><rsc_location id=\"" BAR_ID "\" rsc=\"db-clone\" node=\"%s\" "
                        "score=\"-INFINITY\" resource-discovery=\"never\"/></constraints>",
                        h->name, h->name));
        cluster_settle(h);
    } else if (corosync_runs(h)) {
        FAIL("The cluster was started meanwhile. Run this again.",
             "処理中にクラスターが起動されました。再実行してください。");
    }
    /* A standby that has run meanwhile has confirmed commits which the new copy lacks. */
    const struct timespec now = last_start(h);

    if (access(h->data, F_OK) == 0 &&
        (now.tv_sec != hold.last_start.tv_sec || now.tv_nsec != hold.last_start.tv_nsec)) {
        FAIL("The database was started meanwhile. Run this again.",
             "処理中にデータベースが起動されました。再実行してください。");
    }
}

void
hold_for_replacement(struct host *h, bool is_fetched)
{
    if (!is_fetched) {
        hold_bar(h);
        must(h, file_overwrite(h->server, REPLACING, "", &h->e));
    }
}

bool
hold_is_replacing(const struct host *h)
{
    return file_exists(h->server, REPLACING);
}

void
hold_release(struct host *h)
{
    must(h, file_remove(h->server, REPLACING, &h->e));
    if (hold.is_in_cluster) {
        hold_unbar(h);
        RUN(h, "crm_resource", "--resource", "db", "--node", h->name, "--refresh", "--force");
        need("start", nullptr);
    }
    SAY("the database of %s is ready; start the cluster on this node",
        "%s のデータベースの準備ができました。このノードでクラスターを起動してください", h->name);
}
