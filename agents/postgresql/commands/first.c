/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/first.h"

#include "cluster/node_attribute.h"
#include "commands/access.h"
#include "commands/cluster.h"
#include "commands/directory.h"
#include "commands/import.h"
#include "commands/own_files.h"
#include "commands/regions.h"
#include "commands/run.h"
#include "commands/set_up.h"
#include "server/life.h"
#include "server/role.h"
#include "server/socket.h"
#include "server/volumes.h"

#include <inttypes.h>
#include <sys/param.h>
#include <sys/statvfs.h>

/* The number of a node in nodes= follows it, from 1. */
#define SLOT_PREFIX   "ocf_aws_has_copy_"
#define AWAITS_COPIES "ocf_aws.awaits_copies"
#define START_LOG     OWN_DIRECTORY "/start.log"

/* --- a new database --- */

/*
 * A tenth of the volume, and at least 1 GB. The kept WAL takes at most half of the free space, and
 * at most 16 GB, because each rewind copies all of it.
 */
static uint64_t
wal_to_keep_mb(struct host *h)
{
    const char *path = IN_DATA(h, "pg_wal");
    struct statvfs volume;

    if (statvfs(path, &volume) < 0) {
        must(h, file_error("measure", path, &h->e));
    }
    const uint64_t tenth_mb = ((uint64_t)volume.f_blocks * volume.f_frsize >> 20) / 10;
    const uint64_t free_mb = (uint64_t)volume.f_bavail * volume.f_frsize >> 20;
    const uint64_t wanted_mb = MAX(tenth_mb, 1024);

    return MIN(wanted_mb, MIN(free_mb / 2, 16384));
}

static void
add_cluster_settings(struct host *h)
{
    const char *text = pool_format(
        "# The virtual IP address arrives after the start.\n"
        "# 仮想 IP アドレスは、データベースの起動後に付く。\n"
        "listen_addresses = '*'\n"
        "# node.conf, which is included below, moves the socket to " RUN_DIRECTORY
        " on nodes that have a link in /tmp.\n"
        "# /tmp にリンクがあるノードでは、下で読み込む node.conf がソケットを " RUN_DIRECTORY
        " に移す。\n"
        "unix_socket_directories = '/tmp'\n"
        "# The log is outside the data directory, which pg_rewind copies.\n"
        "# データディレクトリは pg_rewind が複製するため、ログはその外に置く。\n"
        "logging_collector = on\n"
        "log_directory = '/var/log/postgresql'\n"
        "# The cluster restarts the database.\n"
        "# 再起動はクラスターが行う。\n"
        "restart_after_crash = off\n"
        "# A standby may miss this much and still catch up.\n"
        "# 待機系の遅れがこの量までなら、再同期せずに追い付ける。\n"
        "wal_keep_size = %" PRIu64 "MB\n"
        "# The active database ends the connection of a silent standby after this time.\n"
        "# 稼働系は、応答しない待機系との接続をこの時間で切る。\n"
        "wal_sender_timeout = 10s\n"
        "# A standby soon gives up a silent connection, and looks for the new active database.\n"
        "# 待機系は、応答しない接続を早めに切り、新しい稼働系に接続し直す。\n"
        "wal_receiver_timeout = 5s\n"
        "wal_retrieve_retry_interval = 500ms\n"
        "include_if_exists '" NODE_FILE "'\n",
        wal_to_keep_mb(h));

    must(h, file_append(h->server, IN_DATA(h, "postgresql.conf"), text, &h->e));
}

/*
 * Until the hand-over, the operator may go back to the original of an import. So the copy runs none
 * of its subscriptions and jobs, and keeps the WAL that it would add to its archive. The logging
 * collector would write the reason of a failure to another file.
 */
static void
start_database(struct host *h, const char *setting)
{
    const char *const *options =
        ARGV("--max_worker_processes=0", "--max_logical_replication_workers=0",
             "--archive_command=", "--archive_library=", "--logging_collector=off", setting);
    struct server s = *h->server;

    s.log = START_LOG;
    must(h, file_replace(&s, START_LOG, "", &h->e));
    if (server_launch(&s, options, &h->e) < 0 || server_await(&s, nullptr, &h->e) < 0) {
        FAIL_PLAIN("%s%s", owner_text(h, START_LOG), h->e.text);
    }
}

static void
stop_database(struct host *h)
{
    must(h, server_shut_down(h->server, &h->e));
}

/* Returns the rules for clients. One on the active node has the service's address as its source. */
static const char *
create_database(struct host *h)
{
    RUN_AS_OWNER(h, host_program(h, "initdb"), "-D", h->data, "--data-checksums", "-E", "UTF8",
                 "--locale=C.UTF-8", "--auth-local=peer", "--auth-host=scram-sha-256", "--no-sync");
    return pool_format("local    all                   all         peer\n%s",
                       access_for_networks(pool_format("samehost %s", h->settings.network)));
}

void
first_build(struct host *h)
{
    const bool is_imported = h->settings.import[0] != '\0';

    if (is_imported) {
        import_database(h);
    }
    const char *rules = is_imported ? access_other_rules(h) : create_database(h);

    add_cluster_settings(h);
    access_set_up(h, rules);
    /* No standby may connect yet, because the next attempt would erase what it has copied. */
    start_database(h, "--listen_addresses=");
    if (is_imported) {
        import_describe(h);
    }
    must(h, role_equip(h->server, h->password, &h->e));
    if (host_has_regions(h)) {
        regions_found_lineage(h);
    }
    stop_database(h);
    /* A former database of this node, or of the original's cluster, may have left these. */
    for (const char *const *path = ARGV(OWN_DIRECTORY "/rewinding", OWN_DIRECTORY "/confirmed",
                                        STATE_DIRECTORY "/replicated", IN_DATA(h, RECORD_FILE));
         *path != nullptr; path++) {
        must(h, file_remove(h->server, *path, &h->e));
    }
    must(h, volumes_accept(h->replica, &h->e));
    must(h, file_replace(h->server, BEFORE_HAND_OVER_FILE, "", &h->e));
}

/* --- the copies --- */

bool
first_is_before_hand_over(const struct host *h)
{
    return file_exists(h->server, BEFORE_HAND_OVER_FILE);
}

bool
first_awaits_copies(struct host *h)
{
    const char *value = host_ask(h, nullptr, "SELECT current_setting('" AWAITS_COPIES "', true)");

    return value != nullptr && strcmp(value, "on") == 0;
}

void
first_start(struct host *h)
{
    if (!first_awaits_copies(h)) {
        stop_database(h);
        must(h, data_set_for_standby(h->server, false, &h->e));
        start_database(h, "--" AWAITS_COPIES "=on");
    }
}

/* Until the hand-over, the operator may go back to the original. */
void
first_require_prepared(struct host *h)
{
    require_prepared(h);
    if (h->settings.import[0] != '\0' && first_is_before_hand_over(h)) {
        import_require_current(h);
    }
}

const char *
first_missing_slot(const struct host *h)
{
    return pool_format("FROM CAST('" SLOT_PREFIX "%zu' AS name) slot "
                       "WHERE current_setting('" AWAITS_COPIES "', true) = 'on' "
                       "AND slot NOT IN (SELECT slot_name FROM pg_replication_slots)",
                       h->node.self + 1);
}

static void
require_all_copies(struct host *h)
{
    const char *slots =
        must_ask(h, nullptr, "SELECT string_agg(slot_name, ' ') FROM pg_replication_slots");
    const char *missing = "";

    for (size_t i = 1; i < h->node.n; i++) {
        if (!pool_has_word(slots, pool_format(SLOT_PREFIX "%zu", i + 1))) {
            missing = pool_add_word(missing, h->node.names[i]);
        }
    }
    if (missing[0] != '\0') {
        FAIL_PLAIN("The database has not been copied to %s. Run ocf-aws apply again.", missing);
    }
}

/* --- the hand-over --- */

static void
check_hand_over(struct host *h)
{
    if (h->node.self != 0) {
        FAIL_PLAIN("hand-over is for the first node, %s. Run it there.", h->node.names[0]);
    }
    if (directory_is_empty(h->data)) {
        FAIL_PLAIN("There is no database in %s. Run ocf-aws apply again.", h->data);
    }
    first_require_prepared(h);
}

void
command_can_hand_over(struct host *h, const char *const[])
{
    check_hand_over(h);
    if (first_is_before_hand_over(h) && host_is_running(h)) {
        require_all_copies(h);
    }
}

static void
add_holder(void *holders, const char *node, const char *)
{
    const char **list = holders;

    *list = pool_add_word(*list, node);
}

/* The attributes of a database that was removed would keep a new one from being promoted. */
static void
forget_former_database(struct host *h)
{
    RUN(h, "cibadmin", "--delete-all", "--force", "--xpath",
        "/cib/configuration/nodes//nvpair[@name='master-db' or @name='db-data-status']");
    for (const char *const *name =
             ARGV("master-db", "db-waiting", "db-state", "db-memory", "db-member");
         *name != nullptr; name++) {
        const char *holders = "";

        must(h, node_attribute_each(*name, h->ctx.deadline, add_holder, (void *)&holders, &h->e));
        for (const char **node = pool_split(holders, " "); *node != nullptr; node++) {
            RUN(h, "attrd_updater", "--name", *name, "--node", *node, "--delete");
        }
    }
}

void
command_hand_over(struct host *h, const char *const[])
{
    run_alone(h);
    if (cluster_has_database(h)) {
        say("the cluster has the database already");
        return;
    }
    check_hand_over(h);
    if (first_is_before_hand_over(h)) {
        first_start(h);
        require_all_copies(h);
        if (cluster_runs(h)) {
            forget_former_database(h);
        }
        must(h, file_remove(h->server, BEFORE_HAND_OVER_FILE, &h->e));
    }
    if (host_is_running(h)) {
        (void)must_ask(h, nullptr,
                       "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots "
                       "WHERE starts_with(slot_name, '" SLOT_PREFIX "')");
        stop_database(h);
    }
    must(h, socket_move(h->replica, &h->e));
    say("the database is stopped, and ready for the cluster");
}
