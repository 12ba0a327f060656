/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/standby.h"

#include "base/parse.h"
#include "base/text.h"
#include "commands/access.h"
#include "commands/cluster.h"
#include "commands/copy.h"
#include "commands/directory.h"
#include "commands/former_files.h"
#include "commands/hold.h"
#include "commands/own_files.h"
#include "commands/prepare.h"
#include "commands/regions.h"
#include "commands/rewind.h"
#include "commands/run.h"
#include "commands/source.h"
#include "server/life.h"
#include "server/socket.h"

#include <errno.h>
#include <signal.h>

/* --- the checks --- */

/* Up to 0.4.0, this drop-in was the only sign. */
static bool
has_had_data(void)
{
    return access(HAD_DATA_FILE, F_OK) == 0 || access(FORMER_DROP_IN, F_OK) == 0;
}

/* A volume that is not mounted looks like a new one. Only the root volume shows that it had data.
 */
static void
require_own_volume(struct host *h, bool is_discard)
{
    /* findmnt fails if the table is empty. */
    const char *table =
        TRY_RUN(h, "findmnt", "--fstab", "--list", "--noheadings", "--output", "TARGET");

    for (const char **point = pool_split(table == nullptr ? "" : table, "\n"); *point != nullptr;
         point++) {
        const char *below = pool_format("%s/", *point);

        if ((text_begins_with(PATH("%s/", h->data), below) ||
             text_begins_with(OWN_DIRECTORY "/", below)) &&
            TRY_RUN(h, "mountpoint", "-q", *point) == nullptr) {
            REFUSE("%s is in /etc/fstab, but is not mounted. Mount it.",
                   "%s は /etc/fstab にありますが、マウントされていません。マウントしてください。",
                   *point);
        }
    }
    if (!directory_is_empty(h->data) || !has_had_data() || hold_is_replacing(h) ||
        host_is_passive(h)) {
        return;
    }
    if (!is_discard) {
        REFUSE("The database in %s is gone. Mount its volume. If that is lost for good, run: %s",
               "%s "
               "にデータベースがありません。ボリュームをマウントしてください。復旧できない場合は、"
               "次を実行してください: %s",
               h->data, verb("discard"));
    }
    need("consent:new-place",
         TEXT("This makes a new copy in %s, on the file system %s.\nIf the former volume is ever "
              "mounted there again, it hides the commits that follow.",
              "%s (ファイルシステム %s) に新しいコピーを作成します。\n"
              "以前のボリュームを再びマウントすると、これ以降のコミットが見えなくなります。",
              h->data, directory_mount_point(h->data)));
}

static bool
is_left_alone(struct host *h)
{
    return DO(&h->node, read_notes).repair != REPAIR_RUNNING;
}

static bool
is_receiving(struct host *h, size_t member)
{
    const char *count =
        host_ask(h, h->world.addresses[member], "SELECT count(*) FROM pg_stat_wal_receiver");

    return count != nullptr && strcmp(count, "1") == 0;
}

static bool
is_only_standby(struct host *h)
{
    bool is_only = is_receiving(h, h->node.self);

    for (size_t i = 0; is_only && i < h->node.n; i++) {
        is_only = i == h->node.self || !is_receiving(h, i);
    }
    return is_only;
}

static void
require_standby(struct host *h, bool is_in_cluster)
{
    /* A stop would end the agent's rewind, and leave the data unusable. */
    if (!has_got("ban") && !is_left_alone(h)) {
        SAY("the cluster is rewinding this database; waiting for that",
            "クラスターがこのデータベースを巻き戻しています。完了を待っています");
        await(h, is_left_alone, TEXT("The rewind has not ended", "巻き戻しが終わっていません"));
    }
    if ((host_is_running(h) && !data_is_for_standby(h->server)) ||
        (is_in_cluster && cluster_has_promoted_on(h, h->name))) {
        REFUSE("%s has the active database. Run this on a standby.",
               "%s のデータベースは稼働系です。待機系で実行してください。", h->name);
    }
    if (is_in_cluster) {
        cluster_require_managed(h);
        cluster_require_clean(h);
    } else if (host_is_running(h) || corosync_runs(h)) {
        REFUSE("The database or Corosync runs on this node, but Pacemaker does not answer. Start "
               "the cluster here.",
               "このノードではデータベースか Corosync が動いていますが、Pacemaker "
               "が応答しません。このノードでクラスターを起動してください。");
    }
    if (!host_is_pair(h) && !has_got("ban") && is_only_standby(h)) {
        REFUSE("%s is the only standby that replicates, so commits would wait. First bring the "
               "other one back.",
               "レプリケーション中の待機系は %s "
               "だけのため、停止するとコミットが待たされます。先にもう一方の待機系を復旧してくださ"
               "い。",
               h->name);
    }
}

static size_t
find_source(struct host *h, bool is_required)
{
    const size_t source = source_find(h);

    if (source == NO_MEMBER && is_required) {
        REFUSE("No active database answers, so this may be the only data. See: ocf-aws status\n%s",
               "稼働系のデータベースが応答しないため、これが唯一のデータかもしれません。ocf-aws "
               "status を確認してください\n%s",
               h->e.text);
    }
    return source;
}

static void
require_same_database(struct host *h, const char *address)
{
    const char *answer = host_ask(h, address, "SELECT system_identifier FROM pg_control_system()");
    uint64_t theirs = 0;
    struct control ours;

    if (answer == nullptr || !parse_number(answer, &theirs)) {
        fail_with(&h->e);
    }
    /* Damaged data has no identifier. */
    if (control_read(h->server, &ours, &h->e) == 0 && ours.system != theirs) {
        copy_refuse_foreign(h, address);
    }
}

/* --- the work --- */

static void
hand_back(struct host *h)
{
    /* A restored volume may be of an earlier version. */
    if (former_files_exist(h)) {
        former_files_convert(h);
    }
    equip(h);
    hold_release(h);
}

/* The copy begins after the stop, so that it has every commit that this standby has confirmed. */
static void
copy_anew(struct host *h, bool is_in_cluster)
{
    const char *address = h->world.addresses[find_source(h, true)];

    require_same_database(h, address);
    copy_require_no_inner_mount(h);
    if (!directory_is_empty(h->data)) {
        need("consent:erase", copy_describe_loss(h, address));
    }
    hold_stop(h, is_in_cluster);
    SAY("copying the database on %s", "%s からデータベースをコピーしています", address);
    (directory_is_renamable(h->data) ? copy_replace : copy_in_place)(h, address,
                                                                     hold_for_replacement);
    hand_back(h);
}

/* The socket of an earlier version moves once the operator has restricted the access. */
static void
protect_socket(struct host *h)
{
    must(h, (access_is_restricted(h) && !socket_is_moved(h->replica)
                 ? socket_move
                 : socket_complete_move)(h->replica, &h->e));
}

/* The next monitor starts the copy, and repairs it. */
static void
restart_passive(struct host *h)
{
    regions_hold(h);
    rewind_require_usable(h);
    if (directory_is_empty(h->data)) {
        REFUSE("There is no database in %s. Run: %s",
               "%s にデータベースがありません。次を実行してください: %s", h->data, verb("discard"));
    }
    begin_changes();
    regions_stop_copy(h);
    protect_socket(h);
    SAY("the cluster compares the database with those of both regions; see: ocf-aws status",
        "クラスターが、このデータベースを両リージョンのデータベースと比較します。ocf-aws status "
        "を確認してください");
}

static void
repair_data(struct host *h, bool is_in_cluster)
{
    rewind_require_usable(h);
    /* The other nodes may be waiting for a database that an interrupted command has barred. */
    const size_t source = find_source(h, is_in_cluster && !hold_is_barred(h));

    hold_stop(h, is_in_cluster);
    hold_bar(h);
    must(h, server_remove_stale_locks(h->server, &h->e));
    protect_socket(h);
    /* The agent may start the database at any time, unless the cluster keeps it stopped. */
    if (source != NO_MEMBER && is_in_cluster && !data_is_new_copy(h->server)) {
        rewind_to(h, source);
    }
    if (source != NO_MEMBER) {
        rewind_require_wal(h, source);
    }
    hand_back(h);
}

/* The one standby of two nodes has its score when the active database waits for it. */
static bool
is_replicating(struct host *h)
{
    struct server_view view = {};

    if (!cluster_has_instance(h)) {
        FAIL("The cluster has stopped the database of %s. See: ocf-aws status",
             "クラスターが %s のデータベースを停止しました。ocf-aws status を確認してください",
             h->name);
    }
    h->server->deadline = deadline_cap(h->ctx.deadline, 10 * MS_PER_S);
    return DO(&h->node, look, &view) == 0 && view.is_streaming &&
           (!host_is_pair(h) || DO(&h->node, is_offered));
}

static bool
has_failed_here(struct host *h)
{
    return xml_select(cluster_cib(h)->status,
                      "node_state[@uname='%s']//nvpair[starts-with(@name, 'fail-count-db#')]"
                      "[@value != '' and @value != '0']",
                      h->name) != nullptr;
}

static void
await_standby(struct host *h)
{
    cluster_settle(h);
    const char *active = cluster_active_node(h);

    if (!has_failed_here(h) && !cluster_has_instance(h)) {
        SAY("the database of %s is ready, and starts when standby mode or a ban ends; see: ocf-aws "
            "status",
            "%s "
            "のデータベースの準備ができました。スタンバイモードや配置禁止を解除すると起動します。oc"
            "f-aws status を確認してください",
            h->name);
    } else if (active == nullptr) {
        FAIL("No database is active. See: ocf-aws status",
             "稼働系のデータベースがありません。ocf-aws status を確認してください");
    } else if (strcmp(active, h->name) == 0) {
        SAY("%s is the active node", "稼働系は %s です", active);
    } else {
        SAY("waiting for %s to catch up", "%s が追い付くのを待っています", h->name);
        await(
            h, is_replicating,
            TEXT("The database does not replicate", "データベースがレプリケーションしていません"));
        SAY("%s is a standby, and replicates from %s",
            "%s は待機系になり、%s からレプリケーションしています", h->name, active);
    }
}

/* --- the commands --- */

/* Only ocf-aws can ask the operator, and keep the cluster from starting the database. */
[[noreturn]] static void
leave_to_verb(const char *name)
{
    sigset_t none;

    (void)sigemptyset(&none);
    (void)sigprocmask(SIG_SETMASK, &none, nullptr);
    (void)execlp("ocf-aws", "ocf-aws", name, "db", nullptr);
    FAIL("ocf-aws cannot be run: %s", "ocf-aws を実行できません: %s", strerror(errno));
}

static void
make_standby(struct host *h, bool is_discard)
{
    const bool is_in_cluster = cluster_runs(h);

    if (!is_verb() && !host_is_passive(h) && (is_in_cluster || is_discard)) {
        leave_to_verb(is_discard ? "discard" : "rejoin");
    }
    socket_restore_link(h->server);
    require_own_volume(h, is_discard);
    if (has_got("start")) {
        await_standby(h);
    } else if (directory_is_empty(h->data) && !file_exists(h->server, OWN_DIRECTORY "/pgpass")) {
        /* This instance has replaced a lost one. */
        begin_changes();
        command_prepare(h, nullptr);
    } else if (host_is_passive(h)) {
        (is_discard ? regions_discard : restart_passive)(h);
        if (is_in_cluster) {
            hold_unbar(h);
        }
    } else {
        run_alone(h);
        require_standby(h, is_in_cluster);
        (is_discard || directory_is_empty(h->data) ? copy_anew : repair_data)(h, is_in_cluster);
    }
}

void
standby_rejoin(struct host *h, const char *const[])
{
    make_standby(h, false);
}

void
standby_discard(struct host *h, const char *const[])
{
    make_standby(h, true);
}

void
standby_copy_from(struct host *h, const char *const arguments[])
{
    const char *address = arguments[0];

    if (address[0] == '\0' ||
        address[strspn(address,
                       "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.:_-")] !=
            '\0') {
        FAIL("standby does not know \"%s\"; allowed is the address of a running database",
             "standby に \"%s\" "
             "は指定できません。指定できるのは、稼働中のデータベースのアドレスです",
             address);
    }
    run_alone(h);
    if (!directory_is_empty(h->data)) {
        REFUSE("%s is not empty. To replace its data, run: %s",
               "%s は空ではありません。データを置き換えるには、次を実行してください: %s", h->data,
               verb("discard"));
    }
    write_own_settings(h);
    copy_database(h, address);
    directory_sync_set_up(h);
}
