/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/secure.h"

#include "base/parse.h"
#include "commands/access.h"
#include "commands/original.h"
#include "commands/own_files.h"
#include "commands/run.h"
#include "commands/set_up.h"
#include "server/life.h"
#include "server/passive.h"
#include "server/role.h"
#include "server/socket.h"

#include <signal.h>

/* SQL for an array of the addresses in a list. */
#define ADDRESSES "array_remove(string_to_array('%s', ' '), '')::inet[]"

static void
require_no_other_user(struct host *h)
{
    const char *strangers = must_ask(
        h, nullptr,
        pool_format("SELECT string_agg(DISTINCT coalesce(host(client_addr), 'the local socket'), "
                    "', ') FROM pg_stat_activity WHERE usename = '" REPLICATION_ROLE "' "
                    "AND (client_addr IS NULL OR client_addr <> ALL (" ADDRESSES "))",
                    access_admitted(h)));

    if (strangers[0] != '\0') {
        REFUSE(
            "The role replicator is in use from %s. Give that client a role of its own, or add "
            "its address to sources= in " SETTINGS_FILE " on all nodes.",
            "ロール replicator は %s から使用中です。そのクライアントに専用のロールを用意するか、"
            "全ノードで " SETTINGS_FILE " の sources= にアドレスを追加してください。",
            strangers);
    }
}

/* PostgreSQL would keep its former rules, and only log the reason. */
static void
require_loadable_rules(struct host *h)
{
    const char *errors =
        must_ask(h, nullptr,
                 "SELECT string_agg(format('line %s: %s', line_number, error), '; ') "
                 "FROM pg_hba_file_rules WHERE error IS NOT NULL AND type IS NULL");

    if (errors[0] != '\0') {
        REFUSE("Correct %s/pg_hba.conf first: %s", "先に %s/pg_hba.conf を修正してください: %s",
               h->data, errors);
    }
}

/* Any node may become the active one, so all must offer TLS. Returns those that do not. */
static const char *
require_tls_if_offered(struct host *h)
{
    const char *required = IN_DATA(h, TLS_REQUIRED_FILE);
    const char *missing = "";

    if (file_exists(h->server, required)) {
        return missing;
    }
    access_offer_tls(h);
    for (const char **peer = access_peers(h); *peer != nullptr; peer++) {
        if (role_log_in(h->replica, *peer, nullptr, "sslmode=require channel_binding=require",
                        &h->e) < 0) {
            missing = pool_add_word(missing, *peer);
        }
    }
    if (missing[0] == '\0') {
        must(h, file_replace(h->server, required, "", &h->e));
    }
    return missing;
}

static void
reload_rules(struct host *h)
{
    if (host_is_passive(h)) {
        must(h, passive_write_rules(h->replica, &h->e));
    }
    server_signal(h->server, SIGHUP);
    /* Commits do not wait for the other region, which connects again. */
    if (file_exists(h->server, IN_DATA(h, TLS_REQUIRED_FILE))) {
        (void)must_ask(h, nullptr,
                       pool_format("SELECT pg_terminate_backend(pid) FROM pg_stat_replication JOIN "
                                   "pg_stat_ssl USING (pid) WHERE NOT ssl AND "
                                   "client_addr = ANY (" ADDRESSES ")",
                                   h->settings.remote));
    }
}

void
secure(struct host *h)
{
    run_alone(h);
    check_own_settings(h);
    (void)original_version(h, h->data);
    access_require_admitted_source(h);
    const char *others = access_other_rules(h);

    if (host_is_running(h)) {
        require_no_other_user(h);
        require_loadable_rules(h);
    }
    begin_changes();
    const char *missing = host_has_regions(h) ? require_tls_if_offered(h) : "";

    access_write_rules(h, others);
    if (host_is_running(h)) {
        reload_rules(h);
    } else {
        must(h, socket_move(h->replica, &h->e));
    }
    SAY("the role replicator is admitted only from %s",
        "ロール replicator の接続元は %s に限定されています", access_admitted(h));
    if (missing[0] != '\0') {
        SAY("TLS is not required yet; run this command on %s, and then here again",
            "TLS はまだ必須ではありません。このコマンドを %s "
            "で実行してから、ここで再実行してください",
            missing);
    }
    if (!socket_is_moved(h->replica)) {
        SAY("the socket is still in /tmp; to move it, run while this node is a standby: %s",
            "ソケットはまだ /tmp "
            "にあります。移動するには、このノードが待機系のときに実行してください: %s",
            verb("rejoin"));
    }
}

void
command_secure(struct host *h, const char *const[])
{
    secure(h);
}

void
command_reserve_socket(struct host *h, const char *const arguments[])
{
    uint64_t port = 0;

    if (!parse_number(arguments[0], &port) || port == 0 || port > UINT16_MAX) {
        FAIL("The port is \"%s\"; allowed is a number from 1 to 65535",
             "ポートが \"%s\" です。指定できるのは 1 から 65535 までの数です", arguments[0]);
    }
    host_describe(h);
    h->server->port = (uint16_t)port;
    must(h, socket_reserve(h->server, &h->e));
}
