/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/own_files.h"

#include "base/sha256.h"
#include "base/text.h"
#include "commands/directory.h"
#include "commands/run.h"
#include "commands/set_up.h"
#include "server/role.h"
#include "server/socket.h"

#include <fnmatch.h>
#include <inttypes.h>

void
check_own_settings(const struct host *h)
{
    const struct settings *s = &h->settings;
    struct addr address;

    for (const char **range = pool_split(pool_format("%s %s", s->network, s->active), " \t\n");
         *range != nullptr; range++) {
        if (!addr_parse(pool_copy(*range, strcspn(*range, "/")), &address) ||
            fnmatch("+([!/])?(/+([0-9]))", *range, FNM_EXTMATCH) != 0) {
            FAIL("network= or active= has \"%s\"; allowed are addresses such as 10.0.0.0/16 and "
                 "10.1.0.10",
                 "network= または active= に \"%s\" があります。指定できるのは 10.0.0.0/16 や "
                 "10.1.0.10 などのアドレスです",
                 *range);
        }
    }
    for (const char **source = pool_split(s->sources, " \t\n"); *source != nullptr; source++) {
        if (!addr_parse(*source, &address)) {
            FAIL("sources= has \"%s\"; allowed are single addresses such as 10.0.2.11",
                 "sources= に \"%s\" があります。指定できるのは 10.0.2.11 などの単一のアドレスです",
                 *source);
        }
    }
    if (h->password[0] == '\0' || strchr(h->password, '\n') != nullptr) {
        FAIL("The password is empty or has a line break; allowed is one line of any characters",
             "パスワードが空か、改行を含んでいます。指定できるのは任意の文字からなる 1 行です");
    }
}

const char *
replication_settings(const struct host *h)
{
    const char *names = "";

    for (size_t i = 0; i < h->node.n; i++) {
        names = pool_format("%s%s\"%s\"", names, i == 0 ? "" : ", ", h->node.names[i]);
    }
    return pool_format(
        "# A commit waits for one standby. All nodes have the same list, because the active one is "
        "never its\n"
        "# own standby.\n"
        "# コミットは、いずれか 1 台の待機系を待つ。\n"
        "# 稼働系が自分の待機系になることはないため、全ノードで同じ一覧を使う。\n"
        "synchronous_standby_names = 'ANY 1 (%s)'\n"
        "# The cluster writes primary_conninfo there, once it has compared this database with the "
        "active one.\n"
        "# クラスターは、このデータベースを稼働系と比較してから、このファイルに primary_conninfo "
        "を書く。\n"
        "include_if_exists '" RUN_DIRECTORY "/ocf-aws-%u.conf'\n",
        names, h->server->port);
}

static void
create_state_directory(struct host *h)
{
    if (host_is_pair(h) && !file_exists(h->server, STATE_DIRECTORY)) {
        directory_create(h, STATE_DIRECTORY);
        RUN(h, "sync", "--file-system", STATE_DIRECTORY);
    }
}

void
write_own_settings(struct host *h)
{
    OCF_BUF struct buf socket = BUF_INIT(SMALL_FILE_MAX);

    check_own_settings(h);
    if (host_is_running(h)) {
        FAIL("A database is running in %s. Stop it first.",
             "%s でデータベースが動いています。先に停止してください。", h->data);
    }
    directory_create(h, h->data);
    directory_create(h, OWN_DIRECTORY);
    create_state_directory(h);
    /* A link that leads where postgres cannot read has no setting, and is replaced. */
    (void)!socket_setting(h->replica, &socket, nullptr);
    if (socket.len > 0) {
        must(h, socket_reserve(h->server, &h->e));
    }
    must(h, file_replace(h->server, NODE_FILE,
                         pool_format("cluster_name = '%s'\n%s%s", h->name, buf_str(&socket),
                                     replication_settings(h)),
                         &h->e));
    must(h, role_store_password(h->replica, h->password, &h->e));
    directory_restore_labels(h);
}

void
equip(struct host *h)
{
    create_state_directory(h);
    must(h, root_file_replace(HAD_DATA_FILE, "", &h->e));
}

/* --- the record of prepare --- */

/* Stored records depend on these names, which are those of the agents of earlier versions. */
static const char *
settings_digest(const struct host *h)
{
    const struct settings *s = &h->settings;
    OCF_BUF struct buf text = BUF_INIT_SECRET(2 * (size_t)SMALL_FILE_MAX);
    char digest[SHA256_HEX_SIZE];

    BUF_CAT(&text, host_is_pair(h) ? "pgsql" : "pgsqlms", "\n", s->nodes, "\n", s->network, "\n",
            s->active, "\n", s->programs, "\n", h->password, "\n");
    if (sha256_hex(buf_str(&text), text.len, digest) < 0) {
        FAIL("OpenSSL does not offer SHA-256.", "OpenSSL で SHA-256 を使用できません。");
    }
    return pool_format("%s\n", digest);
}

void
record_prepared(struct host *h)
{
    struct control c;

    must(h, control_read(h->server, &c, &h->e));
    must(h, file_replace(h->server, PREPARED_FILE,
                         pool_format("%" PRIu64 " %s", c.system, settings_digest(h)), &h->e));
}

bool
is_prepared_otherwise(struct host *h)
{
    return file_exists(h->server, PREPARED_FILE) &&
           strstr(owner_text(h, PREPARED_FILE), settings_digest(h)) == nullptr;
}

void
require_prepared(struct host *h)
{
    struct control c;

    if (control_read(h->server, &c, &h->e) < 0 ||
        !text_begins_with(owner_text(h, PREPARED_FILE), pool_format("%" PRIu64 " ", c.system))) {
        host_pause(h, 1);
        FAIL_PLAIN("%s has files that prepare has not created; they are unchanged. Move them away. "
                   "To take a database over, name its new place in import= of " SETTINGS_FILE
                   " on the first node.",
                   h->data);
    }
    if (is_prepared_otherwise(h)) {
        FAIL_PLAIN("The database in %s was prepared with other settings or another password. "
                   "Restore " SETTINGS_FILE " and " PASSWORD_FILE ". To begin again, stop the "
                   "database, and move %s away on all nodes. To keep its contents, then import the "
                   "data of the last active node.",
                   h->data, h->data);
    }
}
