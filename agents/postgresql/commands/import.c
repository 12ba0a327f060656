/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/import.h"

#include "base/parse.h"
#include "base/program.h"
#include "base/text.h"
#include "commands/access.h"
#include "commands/directory.h"
#include "commands/original.h"
#include "commands/run.h"
#include "commands/set_up.h"
#include "server/config.h"
#include "server/role.h"

#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <sys/statvfs.h>

/* The standbys, their copies and their rewinds need this many WAL senders and slots. */
constexpr uint64_t CONNECTIONS_MIN = 10;

static uint64_t
leading_number(const char *text)
{
    uint64_t number = 0;

    return parse_number(pool_copy(text, strspn(text, "0123456789")), &number) ? number : 0;
}

static void
require_apart(struct host *h, const char *source, const char *target)
{
    if (text_begins_with(pool_format("%s/", real_path(h, target)), pool_format("%s/", source))) {
        FAIL_PLAIN("The copy of %s cannot be made in %s, which is part of it. Choose another "
                   "directory.",
                   source, target);
    }
}

/* --- the copy --- */

static void
write_file(struct host *h, const char *name, const char *text)
{
    must(h, file_replace(h->server, IN_DATA(h, name), text, &h->e));
}

static void
add_setting(struct host *h, const char *lines)
{
    must(h, file_append(h->server, IN_DATA(h, "postgresql.conf"), lines, &h->e));
}

/* ALTER SYSTEM overrides whatever is added to postgresql.conf. */
static void
drop_altered(struct host *h, const char *names)
{
    must(h, config_comment_out(h->server, IN_DATA(h, "postgresql.auto.conf"), names, &h->e));
}

static void
drop_settings(struct host *h, const char *names)
{
    must(h, config_comment_out(h->server, IN_DATA(h, "postgresql.conf"), names, &h->e));
    drop_altered(h, names);
}

static void
copy_files(struct host *h, const char *source)
{
    const uint64_t kib = leading_number(original_run(
        h, ARGV("du", "--summarize", "-k", "--dereference", "--exclude=lost+found", source)));
    const char *said = nullptr;

    SAY_PLAIN("copying %" PRIu64 " MiB from %s, and then comparing the copy with it", kib >> 10,
              source);
    progress_begin(ARGV(h->data), kib << 10);
    const bool has_copied =
        original_try(h, ARGV(IMPORT_PROGRAM, "copy", "all", source, h->data), &said);
    /* Warnings may precede the record. */
    const char *record = strstr(said, "source=");

    progress_end();
    if (!has_copied || record == nullptr) {
        fail(said);
    }
    write_file(h, IMPORT_RECORD, pool_format("%s\n", record));
}

/* The copy has its configuration inside, and no link or setting that leads to the original. */
static void
copy_with_configuration(struct host *h, const char *path)
{
    const struct original o = original_examine(h, path);

    if (original_is_running(&o)) {
        FAIL_PLAIN("The database in %s is running. Stop it first.", o.server.data);
    }
    (void)fputs(o.notes, stdout);
    copy_files(h, o.server.data);
    write_file(h, "postgresql.conf", original_file(h, o.configuration));
    write_file(h, "pg_hba.conf", pool_format("%s%s", o.rules, access_for_networks(o.admitted)));
    if (o.identities != nullptr) {
        write_file(h, "pg_ident.conf", o.identities);
    }
    if (!original_has_public_socket(h, &o)) {
        drop_altered(h, "unix_socket_permissions");
        add_setting(h, "unix_socket_permissions = 0700\n");
        say("note: the socket of the original is not open to all users, so the copy has "
            "unix_socket_permissions = 0700");
    }
    drop_settings(h, "data_directory|hba_file|ident_file|external_pid_file|stats_temp_directory|"
                     "fsync|full_page_writes|synchronous_standby_names");
    must(h, file_remove(h->server, IN_DATA(h, "postmaster.pid"), &h->e));
    must(h, file_remove(h->server, IN_DATA(h, "postmaster.opts"), &h->e));
    RUN_AS_OWNER(h, "chmod", "-R", "go-rwx", h->data);
}

/* --- to a replicated disk --- */

/* Debian, PGDG and SLES have a directory for each version, and Red Hat has one version. */
static const char *
find_programs(struct host *h, const char *version)
{
    const char *path = getenv("PATH");
    const char *places =
        pool_format("/usr/lib/postgresql/%s/bin:/usr/pgsql-%s/bin:/usr/lib/postgresql%s/bin:%s",
                    version, version, version, path == nullptr ? "/usr/bin" : path);

    for (const char **place = pool_split(places, ":"); *place != nullptr; place++) {
        if (programs_have_version(h, *place, version)) {
            return *place;
        }
    }
    FAIL_PLAIN("The programs of PostgreSQL %s are not found. Install them, or add their directory "
               "to PATH.",
               version);
}

/* No later command would look for an incomplete copy on a disk. */
static const char *unfinished;

static void
erase_unfinished(void)
{
    progress_end();
    (void)!program_run(ARGV("rm", "-rf", "--one-file-system", unfinished), nullptr,
                       deadline_in(&clock_system, nullptr, HOUR_MS, -1), nullptr, nullptr);
}

static void
take_networks(struct host *h, const char *networks)
{
    if (networks[strspn(networks, "0123456789ABCDEFabcdef.:/ ")] != '\0') {
        FAIL_PLAIN("The networks of the clients are \"%s\"; allowed is a list such as 10.0.0.0/16.",
                   networks);
    }
    h->settings.network = networks;
}

void
command_can_import(struct host *h, const char *const arguments[])
{
    const char *source = real_path(h, arguments[1]);

    h->settings.programs = arguments[0];
    take_networks(h, arguments[2]);
    host_describe(h);
    (void)fputs(original_examine(h, source).notes, stdout);
}

void
command_copy_data(struct host *h, const char *const arguments[])
{
    const char *source = real_path(h, arguments[0]);
    const char *target = real_path(h, arguments[1]);
    const char *parent = dirname(pool_keep(strdup(target)));

    take_networks(h, arguments[2] == nullptr ? "" : arguments[2]);
    host_describe(h);
    h->server->programs = find_programs(h, original_version(h, source));
    if (access(pool_format("%s/", parent), F_OK) < 0) {
        FAIL_PLAIN("There is no directory %s. Mount or create it.", parent);
    }
    require_apart(h, source, target);
    unfinished = directory_begin(h, target);
    (void)atexit(erase_unfinished);
    host_use_data(h, unfinished);
    copy_with_configuration(h, source);
    /* The caller adds these settings. */
    drop_altered(h, "listen_addresses|port|unix_socket_directories");
    drop_settings(h, "synchronous_commit");
    directory_finish(h, target);
    SAY_PLAIN("%s is a copy of %s, which is unchanged", target, source);
}

/* --- to a replicated database --- */

/* Only a running database tells its roles. Returns a note. */
static const char *
check_roles(struct host *h, const struct original *o)
{
    enum { PORT_LINE = 3 };
    char *lines =
        pool_keep(strdup(owner_text(h, pool_format("%s/postmaster.pid", o->server.data))));
    struct server running = o->server;

    for (int i = 0; i < PORT_LINE; i++) {
        (void)next_line(&lines);
    }
    running.port = (uint16_t)leading_number(lines == nullptr ? "" : lines);
    running.deadline = deadline_cap(running.deadline, 60 * MS_PER_S);
    const int rc = role_require_no_members(&running, &h->e);

    if (rc == -ERR_CONFLICT) {
        fail_with(&h->e);
    }
    return rc == 0 ? ""
                   : "note: postgres cannot log in to the original; if a role replicator has "
                     "members, that is refused only after its stop\n";
}

/* What an interrupted import has left is erased first. */
static uint64_t
room_kib(struct host *h)
{
    const char *left = pool_format("%s." STAGING, h->data);
    struct statvfs volume;

    if (statvfs(directory_existing_part(h->data), &volume) < 0) {
        must(h, file_error("measure", h->data, &h->e));
    }
    return ((uint64_t)volume.f_bavail * volume.f_frsize >> 10) +
           (access(left, F_OK) == 0 ? leading_number(RUN(h, "du", "--summarize", "-k", left)) : 0);
}

const char *
import_check(struct host *h)
{
    const struct original o = original_examine(h, h->settings.import);

    require_apart(h, o.server.data, h->data);
    const char *note = original_is_running(&o) ? check_roles(h, &o) : "";

    if (host_has_regions(h) && strcmp(original_setting(h, &o, "ssl"), "off") == 0) {
        access_require_tls_possible(h, o.rules);
    }
    (void)original_run(h, ARGV(IMPORT_PROGRAM, "check", "all", o.server.data,
                               pool_format("%" PRIu64, room_kib(h))));
    return pool_format("%s%s", o.notes, note);
}

void
import_database(struct host *h)
{
    copy_with_configuration(h, h->settings.import);
    drop_settings(h, "port|listen_addresses|unix_socket_directories|cluster_name|hot_standby|"
                     "restart_after_crash|wal_log_hints|wal_keep_size|wal_sender_timeout|"
                     "wal_receiver_timeout|wal_retrieve_retry_interval|primary_conninfo|"
                     "primary_slot_name|recovery_target*|recovery_min_apply_delay|"
                     "logging_collector|log_directory");
    if (strcmp(setting_of(h, "wal_level"), "minimal") == 0) {
        drop_settings(h, "wal_level");
    }
    for (const char *const *name = ARGV("max_wal_senders", "max_replication_slots");
         *name != nullptr; name++) {
        if (leading_number(setting_of(h, *name)) < CONNECTIONS_MIN) {
            drop_settings(h, *name);
        }
    }
    if (strcmp(setting_of(h, "synchronous_commit"), "remote_apply") != 0) {
        drop_settings(h, "synchronous_commit");
    }
    add_setting(h, "# pg_rewind needs this, unless the data has checksums.\nwal_log_hints = on\n");
}

void
import_describe(struct host *h)
{
    const char *notes = must_ask(
        h, nullptr,
        "SELECT string_agg('note: ' || text || E'\\n', '') FROM ("
        "SELECT 'the role replicator exists; it gets the password of this cluster, and only nodes "
        "may use it' FROM pg_roles WHERE rolname = 'replicator' "
        "UNION ALL SELECT format('the replication slot %s keeps WAL on this node only; drop it if "
        "it is unused', slot_name) FROM pg_replication_slots "
        "UNION ALL SELECT format('a role or database has %s, so a failover can lose its commits', "
        "item) FROM pg_db_role_setting, unnest(setconfig) item "
        "WHERE item ~* '^synchronous_commit=(?!on$|remote_apply$)') notes(text)");

    (void)fputs(notes, stdout);
}

void
import_require_current(struct host *h)
{
    const char *record = IN_DATA(h, IMPORT_RECORD);
    const char *reason = nullptr;

    if (!original_try(h,
                      ARGV("sh", "-c", "exec \"$0\" compare all \"$1\" <\"$2\"", IMPORT_PROGRAM,
                           real_path(h, h->settings.import),
                           file_exists(h->server, record) ? record : "/dev/null"),
                      &reason)) {
        FAIL_PLAIN("%s has a database, but %s. To import again, stop that database, and move %s "
                   "away on all nodes.",
                   h->data, reason, h->data);
    }
}
