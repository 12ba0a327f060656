/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/prepare.h"

#include "base/parse.h"
#include "base/sha256.h"
#include "commands/access.h"
#include "commands/cluster.h"
#include "commands/copy.h"
#include "commands/directory.h"
#include "commands/first.h"
#include "commands/former_files.h"
#include "commands/import.h"
#include "commands/own_files.h"
#include "commands/regions.h"
#include "commands/run.h"
#include "commands/set_up.h"
#include "commands/source.h"
#include "server/socket.h"

#include <errno.h>
#include <inttypes.h>

/* This file exists on a standby that has reported its copy. */
#define REPORTED_FILE OWN_DIRECTORY "/reported"

/* How long a standby waits for the first node, which may be importing. */
constexpr uint64_t FIRST_NODE_MS = HOUR_MS;
constexpr uint64_t POLL_MS = 500;
constexpr uint64_t VERSION_MIN = 15;

/* --- this node --- */

static void
require_programs(const struct host *h)
{
    for (const char *const *name =
             ARGV("pg_ctl", "postgres", "initdb", "pg_basebackup", "pg_controldata", "pg_rewind");
         *name != nullptr; name++) {
        const char *path = host_program(h, *name);

        if (access(path, X_OK) < 0) {
            FAIL_PLAIN("There is no %s. Install PostgreSQL, or correct programs= in " SETTINGS_FILE
                       ".",
                       path);
        }
    }
}

static void
examine_node(struct host *h)
{
    uint64_t version = 0;

    check_own_settings(h);
    require_programs(h);
    const char *said = RUN(h, host_program(h, "pg_ctl"), "--version");

    said += strcspn(said, "0123456789");
    if (!parse_number(pool_copy(said, strspn(said, "0123456789")), &version) ||
        version < VERSION_MIN) {
        FAIL_PLAIN("%s has PostgreSQL %" PRIu64 ", but the replication needs %" PRIu64
                   " or later. Install a newer one.",
                   h->settings.programs, version, VERSION_MIN);
    }
}

static bool
has_import(const struct host *h)
{
    return h->settings.import[0] != '\0';
}

/* A region that copies the other one has no hand-over that would wait for a report. */
static bool
owes_report(const struct host *h)
{
    return h->node.self != 0 && h->settings.replica[0] == '\0';
}

/* --- the other nodes --- */

/* Returns the address of the active database; or nullptr, with the reasons in h->e. */
static const char *
find_active(struct host *h)
{
    const size_t member = source_find_anywhere(h);

    return member == NO_MEMBER ? nullptr : h->world.addresses[member];
}

/* As find_active(), but waiting would not help against a refusal. */
static const char *
reach_active(struct host *h)
{
    const char *address = find_active(h);

    if (address == nullptr && (strstr(h->e.text, "authentication failed") != nullptr ||
                               strstr(h->e.text, "pg_hba.conf") != nullptr)) {
        FAIL_PLAIN("The database of another node refuses this one. " PASSWORD_FILE " must be the "
                   "same on all nodes, and nodes=, remote= or sources= there must have the address "
                   "of this one; see %s: %s",
                   verb("repair"), h->e.text);
    }
    return address;
}

static const char *
await_active(struct host *h)
{
    const struct deadline d = deadline_cap(h->ctx.deadline, FIRST_NODE_MS);
    const char *address = reach_active(h);

    if (address == nullptr) {
        const char *peers = "";

        for (const char **peer = access_peers(h); *peer != nullptr; peer++) {
            peers = pool_add_word(peers, *peer);
        }
        SAY_PLAIN("waiting for the active database on %s, TCP 5432", peers);
    }
    while (address == nullptr) {
        if (deadline_left_ms(d) == 0) {
            FAIL_PLAIN("No other node has an active database. Run prepare on the first node, and "
                       "allow TCP 5432: %s",
                       h->e.text);
        }
        host_pause(h, POLL_MS);
        address = reach_active(h);
    }
    return address;
}

/* Only a cluster with quorum can tell a new first node from one that has replaced a lost one. */
static bool
is_founder(struct host *h)
{
    if (h->node.self != 0 || h->settings.replica[0] != '\0' || cluster_has_database(h) ||
        find_active(h) != nullptr) {
        return false;
    }
    if (!cluster_runs(h)) {
        fail("The cluster does not run on this node, so no new database is created. Start it.");
    }
    await(h, cluster_has_quorum,
          TEXT("No new database is created, because the cluster has no quorum",
               "クラスターにクォーラムがないため、新しいデータベースは作成しません"));
    if (cluster_has_database(h)) {
        return false;
    }
    if (host_has_regions(h)) {
        regions_require_first(
            h, ANSWER_UNKNOWN,
            TEXT("No database was created. Remove " SETTINGS_FILE " and " PASSWORD_FILE
                 ", and apply the file with replica: true.",
                 "データベースは作成していません。" SETTINGS_FILE " と " PASSWORD_FILE
                 " を削除し、replica: true を指定したファイルを apply してください。"));
    }
    return true;
}

/* Two imports of one database have the same identifier. */
static void
require_copy_of(struct host *h, const char *address)
{
    const char *record = owner_text(h, IN_DATA(h, IMPORT_RECORD));
    const char *theirs =
        must_ask(h, address,
                 "SELECT system_identifier || ' ' || encode(sha256(coalesce("
                 "pg_read_binary_file('" IMPORT_RECORD "', 0, 8192, true), '')), 'hex') "
                 "FROM pg_control_system()");
    char digest[SHA256_HEX_SIZE] = "";
    struct control c;

    must(h, control_read(h->server, &c, &h->e));
    if (sha256_hex(record, strlen(record), digest) < 0 ||
        strcmp(theirs, pool_format("%" PRId64 " %s", (int64_t)c.system, digest)) != 0) {
        FAIL_PLAIN("The data in %s is a copy of another database than that on %s. Move it away, "
                   "and run prepare again.",
                   h->data, address);
    }
}

/* A replaced node that has not joined its cluster yet finds a database that is handed over. */
static void
report_copy(struct host *h)
{
    const char *address = file_exists(h->server, REPORTED_FILE) ? find_active(h) : await_active(h);

    if (address != nullptr) {
        require_copy_of(h, address);
        (void)must_ask(h, address,
                       pool_format("SELECT pg_create_physical_replication_slot(slot) %s",
                                   first_missing_slot(h)));
        must(h, file_replace(h->server, REPORTED_FILE, "", &h->e));
    }
}

/* --- prepare --- */

/* Without the address of a source, this builds the first database. */
static void
build_data(struct host *h, const char *source)
{
    const char *data = h->data;

    host_use_data(h, directory_begin(h, data));
    if (source == nullptr) {
        first_build(h);
    } else {
        must(h, file_remove(h->server, REPORTED_FILE, &h->e));
        must(h, file_remove(h->server, BEFORE_HAND_OVER_FILE, &h->e));
        copy_database(h, source);
    }
    record_prepared(h);
    host_use_data(h, data);
    directory_finish(h, data);
    directory_restore_labels(h);
    directory_sync_set_up(h);
}

static void
fill_empty_node(struct host *h)
{
    /* Until the hand-over, the operator may go back to the original, which cannot replace a link.
     */
    if (has_import(h) && !socket_has_link(h->server) && !cluster_has_database(h)) {
        directory_create(h, OWN_DIRECTORY);
        must(h, file_append(h->server, NODE_FILE, "", &h->e));
    }
    write_own_settings(h);
    if (host_has_regions(h)) {
        regions_mark_copied(h, "");
    }
    if (is_founder(h)) {
        if (has_import(h)) {
            (void)import_check(h);
        }
        build_data(h, nullptr);
        return;
    }
    build_data(h, await_active(h));
    if (has_import(h)) {
        must(h, socket_move(h->replica, &h->e));
    }
    if (cluster_has_database(h) && cluster_runs(h)) {
        RUN(h, "crm_resource", "--resource", "db", "--node", h->name, "--refresh");
    }
}

void
command_prepare(struct host *h, const char *const[])
{
    run_alone(h);
    examine_node(h);
    if (directory_is_empty(h->data)) {
        fill_empty_node(h);
    } else if (!cluster_has_database(h)) {
        first_require_prepared(h);
    } else if (is_prepared_otherwise(h)) {
        record_prepared(h);
    }
    /* The data of a removed service may be from an earlier version. */
    if (former_files_exist(h)) {
        former_files_convert(h);
    }
    const bool is_managed = cluster_has_database(h);

    /* The data may be older than this instance, or than the configuration that the cluster gets. */
    if (!host_is_running(h) &&
        (socket_is_moved(h->replica) || (!first_is_before_hand_over(h) && !is_managed))) {
        must(h, socket_move(h->replica, &h->e));
    }
    if (access_is_restricted(h)) {
        access_require_admitted_source(h);
    }
    equip(h);
    if (is_managed) {
        SAY_PLAIN("%s has its data, and the cluster runs the database", h->name);
    } else if (first_is_before_hand_over(h)) {
        first_start(h);
        SAY_PLAIN("the database runs on %s, for the other nodes to copy it", h->name);
    } else if (owes_report(h)) {
        report_copy(h);
        SAY_PLAIN("%s has a copy of the database", h->name);
    } else {
        SAY_PLAIN("the database on %s is ready for the cluster", h->name);
    }
}

/* --- plan --- */

static void
plan_empty_node(struct host *h)
{
    directory_require_renamable(h->data);
    access_require_admitted_source(h);
    if (!is_founder(h)) {
        /* A node that refuses this one is a reason to stop now. */
        (void)reach_active(h);
        SAY_PLAIN("+ database in %s: a copy of the active one", h->data);
    } else if (has_import(h)) {
        SAY_PLAIN("%s+ database in %s: a copy of %s", import_check(h), h->data, h->settings.import);
    } else {
        if (host_has_regions(h)) {
            access_require_tls_possible(h, "");
        }
        SAY_PLAIN("+ database in %s: new", h->data);
    }
}

static bool
is_report_due(struct host *h)
{
    const char *address = reach_active(h);

    if (address != nullptr) {
        require_copy_of(h, address);
    }
    return !file_exists(h->server, REPORTED_FILE) ||
           (address != nullptr &&
            must_ask(h, address, pool_format("SELECT slot %s", first_missing_slot(h)))[0] != '\0');
}

static void
plan_prepared_node(struct host *h)
{
    first_require_prepared(h);
    if (first_is_before_hand_over(h)) {
        if (!first_awaits_copies(h)) {
            SAY_PLAIN("~ database in %s: starts, for the other nodes to copy it", h->data);
        }
    } else if (owes_report(h) && is_report_due(h)) {
        SAY_PLAIN("+ report to the first node that %s has its copy", h->name);
    }
}

/* The caller names the file, so it may have any owner. The node may have no pgpass yet. */
static void
take_password(struct host *h, const char *path)
{
    const char *text = pool_read(path);

    if (text == nullptr) {
        FAIL_PLAIN("%s cannot be read: %s", path, strerror(errno));
    }
    size_t len = strlen(text);

    while (len > 0 && text[len - 1] == '\n') {
        len--;
    }
    h->password = pool_copy(text, len);
    if (setenv("PGPASSWORD", h->password, 1) < 0) {
        no_memory();
    }
}

void
command_plan(struct host *h, const char *const arguments[])
{
    take_password(h, arguments[1]);
    host_read_settings(h, arguments[0]);
    cluster_require_converted(h);
    examine_node(h);
    if (directory_is_empty(h->data)) {
        plan_empty_node(h);
    } else {
        if (!cluster_has_database(h)) {
            plan_prepared_node(h);
        } else if (is_prepared_otherwise(h)) {
            say("~ " PREPARED_FILE ": the new settings");
        }
        if (access_is_restricted(h)) {
            access_require_admitted_source(h);
        }
        if (former_files_exist(h)) {
            say("~ " NODE_FILE " and the former agent's files: converted for ocf:aws:postgresql");
        }
    }
    if (access(HAD_DATA_FILE, F_OK) < 0) {
        say("+ " HAD_DATA_FILE ": to notice a volume that is not mounted");
    }
}
