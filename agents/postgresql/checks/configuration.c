/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * List the configuration of this node's PostgreSQL, as check/database.h describes. Passwords may be
 * in commands, in options of pg_hba.conf and in its error messages, so none of these leaves the
 * query.
 */
#include "checks/subject.h"

#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>

static const char wrong_rules_query[] =
    "SELECT coalesce(to_jsonb(r) ->> 'file_name', current_setting('hba_file')) "
    "|| ':' || line_number FROM pg_hba_file_rules r WHERE error IS NOT NULL OR type IS NULL "
    "UNION SELECT current_setting('hba_file') WHERE NOT EXISTS (SELECT FROM pg_hba_file_rules) "
    "ORDER BY 1 LIMIT 5";

/* These belong to a role or to a node. */
#define OWN_SETTINGS                                                                               \
    "primary_.*|recovery_.*|restore_command|archive_cleanup_command|promote_trigger_file|"         \
    "synchronous_standby_names|synchronized_standby_slots|sync_replication_slots|hot_standby.*|"   \
    "max_standby_.*|wal_receiver_.*|unix_socket_.*|cluster_name|data_directory|.*_file|"           \
    "log_directory|log_filename|syslog_ident|stats_temp_directory"

/* Of other strings, a node only reports whether they are set. */
#define PUBLIC_STRINGS                                                                             \
    "listen_addresses|.*_preload_libraries|TimeZone|DateStyle|lc_.*|default_.*|temp_tablespaces"

#define ALWAYS_LISTED DATABASE_LIMITS "|listen_addresses|port"

static const char settings_query[] = SETTINGS_IN_FILES
    "SELECT name, CASE WHEN name !~ '^(" ALWAYS_LISTED ")$' "
    "AND setting IS NOT DISTINCT FROM boot_val THEN '' "
    "WHEN is_public THEN current_setting(name) ELSE '****' END, "
    "CASE WHEN context <> 'postmaster' OR NOT is_public THEN '' "
    "WHEN source = 'environment variable' AND entry IS NULL "
    "OR source = 'command line' THEN setting ELSE coalesce(entry, boot_val) END "
    "FROM pg_settings LEFT JOIN file ON key = lower(name), "
    "LATERAL (SELECT vartype <> 'string' OR name ~ '^(" PUBLIC_STRINGS ")$' AS is_public) p "
    "WHERE name !~ '^(" OWN_SETTINGS ")$' "
    "AND (key IS NOT NULL OR source = 'configuration file' OR name ~ '^(" ALWAYS_LISTED ")$') "
    "ORDER BY name";

/*
 * Rules for replication name the other nodes, or reject the node itself, so it only counts that
 * there is one. The rules after the hundredth are listed as one, to keep the report short.
 */
static const char rules_query[] =
    "WITH hba AS (SELECT *, row_number() OVER () AS n, "
    "coalesce(to_jsonb(r) ->> 'file_name', current_setting('hba_file')) AS path, "
    "database = '{replication}' OR user_name = '{replicator}' AS is_for_nodes "
    "FROM pg_hba_file_rules r WHERE error IS NULL AND type IS NOT NULL), "
    "rule AS (SELECT n, path, line_number::bigint AS line, auth_method AS method, "
    "CASE type WHEN 'local' THEN type ELSE 'host' END AS type, "
    "CASE WHEN netmask ~ '^(255[.]){3}255$|^(ffff:){7}ffff$' THEN address END AS host, "
    "concat_ws(' ', type, database, user_name, address, netmask, auth_method, "
    "ARRAY(SELECT CASE WHEN o ~ '^(map|client[a-z]*|[a-z_]*realm|[a-z]*servers?)=' "
    "THEN o ELSE split_part(o, '=', 1) END FROM unnest(options) o)) AS words "
    "FROM hba WHERE NOT is_for_nodes "
    "UNION ALL (SELECT 0, path, line_number, '', 'replication', NULL, 'replication' FROM hba "
    "WHERE database @> '{replication}' AND type <> 'local' AND auth_method <> 'reject' "
    "AND coalesce(address, '') NOT IN ('127.0.0.1', '::1') ORDER BY hba.n LIMIT 1) "
    "UNION ALL SELECT 1000000 + line, path, line, '', 'map', NULL, words "
    "FROM current_setting('ident_file') path, regexp_split_to_table(encode( "
    "pg_read_binary_file(path, 0, 1000000, true), 'escape'), chr(10)) WITH ORDINALITY i(t, line), "
    "btrim(regexp_replace(t, '#.*|[[:space:]]+', ' ', 'g')) words WHERE words <> '') "
    "SELECT (array_agg(regexp_replace(path, '.*/', '') || ':' || line ORDER BY n))[1], "
    "to_hex(hashtext(string_agg(words, ',' ORDER BY n))), min(type), min(method), "
    "CASE count(*) WHEN 1 THEN min(host) END "
    "FROM (SELECT *, least(row_number() OVER (ORDER BY n), 101) AS entry FROM rule) r "
    "GROUP BY entry ORDER BY entry ";

static const char times_query[] =
    "WITH access(path) AS (VALUES (current_setting('hba_file')), (current_setting('ident_file'))), "
    "file AS (SELECT path, true AS is_access FROM access "
    "UNION SELECT sourcefile, false FROM pg_file_settings "
    "UNION VALUES (current_setting('config_file'), false), ('postgresql.auto.conf', false)) "
    "SELECT 'changed', floor(extract(epoch FROM greatest(max(modification), "
    "pg_conf_load_time()))), "
    "floor(extract(epoch FROM max(modification) FILTER (WHERE is_access))), "
    "floor(extract(epoch FROM pg_conf_load_time())) "
    "FROM file, pg_stat_file(path, true) WHERE modification <= now() ";

/* Each row has the name and the value of a fact, and then the values in `more`. */
static int
add_facts(const struct subject *db, const char *kind, const char *query, const char *const more[],
          struct findings *ret, struct err *e)
{
    OCF_ROWS struct rows *rows = nullptr;

    TRY(subject_ask(db, query, &rows, e));
    for (size_t row = 0; row < rows_count(rows); row++) {
        struct finding *f = FINDING(ret, "fact", "kind", kind, "name", rows_get(rows, row, 0),
                                    "value", rows_get(rows, row, 1), "resource", db->id);

        for (size_t i = 0; more[i] != nullptr; i++) {
            finding_set(f, more[i], rows_get(rows, row, 2 + i));
        }
    }
    return 0;
}

#define MORE(...) ((const char *const[]){__VA_ARGS__, nullptr})

static int
add_addresses(const struct subject *db, struct findings *ret, struct err *e)
{
    struct ifaddrs *all = nullptr;

    if (getifaddrs(&all) < 0) {
        return err_set(e, ERR_SYSTEM, "cannot list the addresses of this node: %s",
                       strerror(errno));
    }
    for (const struct ifaddrs *a = all; a != nullptr; a = a->ifa_next) {
        char text[NI_MAXHOST];

        /* An address with a scope is link-local. */
        if (a->ifa_addr != nullptr && (a->ifa_flags & IFF_LOOPBACK) == 0 &&
            getnameinfo(a->ifa_addr,
                        a->ifa_addr->sa_family == AF_INET ? sizeof(struct sockaddr_in)
                                                          : sizeof(struct sockaddr_in6),
                        text, sizeof(text), nullptr, 0, NI_NUMERICHOST) == 0 &&
            strchr(text, '%') == nullptr) {
            FINDING(ret, "fact", "kind", "database-address", "name", text, "value", "", "resource",
                    db->id);
        }
    }
    freeifaddrs(all);
    return 0;
}

/* The times come last, so they are not older than an edit that the other queries have seen. */
int
check_configuration(const struct subject *db, struct findings *ret, struct err *e)
{
    OCF_ROWS struct rows *errors = nullptr;

    TRY(check_start(db, ret, e));
    TRY(subject_ask(db, wrong_rules_query, &errors, e));
    for (size_t row = 0; row < rows_count(errors); row++) {
        report_wrong_place(db, rows_get(errors, row, 0), ret);
    }
    TRY(add_facts(db, "database-setting", settings_query, MORE("next"), ret, e));
    if (!db->is_replicated) {
        return 0;
    }
    TRY(add_facts(db, "database-rule", rules_query, MORE("type", "method", "host"), ret, e));
    TRY(add_addresses(db, ret, e));
    return add_facts(db, "database-times", times_query, MORE("edited", "loaded"), ret, e);
}
