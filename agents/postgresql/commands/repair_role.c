/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/repair_role.h"

#include "commands/access.h"
#include "commands/own_files.h"
#include "commands/run.h"
#include "commands/set_up.h"
#include "server/role.h"

static const char *
own_address(const struct host *h)
{
    return h->world.addresses[h->node.self];
}

const char *
role_fault(struct host *h)
{
    static const char prefix_end[] = " failed: ";
    struct err why = {};

    if (role_check(h->replica, own_address(h), &why) == 0) {
        return nullptr;
    }
    /* A database that is being stopped says nothing about the role. */
    (void)must_ask(h, nullptr, "SELECT");
    const char *cause = strstr(why.text, prefix_end);

    return pool_format("%s", cause == nullptr ? why.text : cause + strlen(prefix_end));
}

void
command_check_role(struct host *h, const char *const[])
{
    const char *fault = role_fault(h);

    say(fault == nullptr ? "usable" : pool_format("unusable: %s", fault));
}

static bool
is_accepted_by(struct host *h, const char *address)
{
    return role_log_in(h->replica, address, h->password, "", &h->e) == 0;
}

/* The record of prepare covers the password. It comes first: only pgpass shows an interruption. */
static void
use_password(struct host *h)
{
    if (is_prepared_otherwise(h)) {
        record_prepared(h);
    }
    must(h, role_store_password(h->replica, h->password, &h->e));
}

void
update_pgpass(struct host *h)
{
    run_alone(h);
    check_own_settings(h);
    bool is_accepted = is_accepted_by(h, own_address(h));

    for (const char **peer = access_peers(h); *peer != nullptr && !is_accepted; peer++) {
        is_accepted = is_accepted_by(h, *peer);
    }
    if (!is_accepted) {
        need(
            "consent:password",
            TEXT("No database accepts the password in " PASSWORD_FILE ", and this makes the "
                 "standby use it.\nIf that password is right, first run this command on the active "
                 "node. Otherwise correct the file.",
                 "どのデータベースも " PASSWORD_FILE " のパスワードを受け付けませんが、"
                 "待機系がそれを使うように変更します。\nそのパスワードが正しい場合は、"
                 "先に稼働系ノードでこのコマンドを実行してください。"
                 "正しくない場合は、ファイルを修正してください。"));
    }
    begin_changes();
    use_password(h);
    SAY("this node uses the password in " PASSWORD_FILE,
        "このノードは " PASSWORD_FILE " のパスワードを使います");
}

void
repair_role(struct host *h)
{
    static const char has_password[] = "SELECT 1 FROM pg_authid WHERE rolname = '" REPLICATION_ROLE
                                       "' AND rolpassword IS NOT NULL";

    run_alone(h);
    check_own_settings(h);
    if (!host_is_running(h) ||
        strcmp(must_ask(h, nullptr, "SELECT pg_is_in_recovery()"), "f") != 0) {
        REFUSE("Run this on the node with the active database.",
               "稼働系のノードで実行してください。");
    }
    /* A dump cannot be told from an operator who has replaced a leaked password. */
    if (must_ask(h, nullptr, has_password)[0] != '\0' && !is_accepted_by(h, own_address(h))) {
        need("consent:password",
             TEXT("The database does not accept the password in " PASSWORD_FILE ". This gives the "
                  "role replicator that password.\nIf you have replaced the password in the "
                  "database, first write the new one into that file on all nodes.",
                  "データベースは " PASSWORD_FILE " のパスワードを受け付けません。"
                  "ロール replicator をそのパスワードに変更します。\n"
                  "データベース側でパスワードを変更した場合は、"
                  "先に全ノードのそのファイルに新しいパスワードを書いてください。"));
    }
    begin_changes();
    must(h, role_equip(h->server, h->password, &h->e));
    use_password(h);
    const char *fault = role_fault(h);

    if (fault != nullptr) {
        FAIL("The role replicator is still unusable: %s. Check %s/pg_hba.conf.",
             "ロール replicator はまだ使用できません: %s。%s/pg_hba.conf を確認してください。",
             fault, h->data);
    }
    SAY("the role replicator has the password and the rights that the nodes need",
        "ロール replicator のパスワードと権限を修復しました");
}

void
command_repair_role(struct host *h, const char *const[])
{
    repair_role(h);
}
