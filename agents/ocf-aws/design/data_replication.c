/* SPDX-License-Identifier: GPL-2.0-or-later */
/* PostgreSQL's own replication, on two or three nodes. */
#include "design/parts.h"

static void
settle(struct design *d)
{
    d->has_topic[TOPIC_REPLICATION] = true;
    d->v.volume = or_else(d->v.volume, "/srv");
    d->group = "";
    d->promoted = "db-clone";
    d->moves_beside = false;
    d->data_resource = "db";
    d->data_place = pool_format("%s/postgresql", d->v.volume);
    /* An upgraded database may have its socket in /tmp, and a change would restart all databases.
     */
    d->sockets = or_else(design_parameter(d, "db", "socketdir"), d->sockets);
    list_add(&d->node_ports, "tcp/5432");
    list_add(&d->secrets, "password");
}

static void
check(struct design *d)
{
    REFUSE_IF(d, d->service != &service_postgresql, KEY_DATA,
              "data replication is only for service postgresql; take data disk.",
              "data replication は service postgresql 専用です。data disk を指定してください。");
    REFUSE_IF(d, d->v.disk.n > 0, KEY_DISK, "disk needs data disk.",
              "disk には data disk が必要です。");
    REFUSE_IF(d, !design_allows_count(d, 2) && d->nodes.n != 3, KEY_DATA,
              "data replication is for two or three nodes, but there are %s.",
              "data replication は 2 ノードまたは 3 ノード用ですが、ノードが %s 台あります。",
              pool_format("%zu", d->nodes.n));
    REFUSE_IF(d, d->nodes.n == 2 && d->facts->has_quorum_device, KEY_DATA,
              "PostgreSQL's replication on two nodes can lose commits with a third vote, because a "
              "node could then start alone with old data. Take data disk, or three nodes.",
              "2 ノードの PostgreSQL レプリケーションに 3 "
              "票目を加えると、古いデータのノードが単独で起動し、コミットを失うおそれがあります。da"
              "ta disk か 3 ノード構成にしてください。");
    REFUSE_IF(d, !is_same(d->v.port, "5432"), KEY_PORT,
              "data replication uses port 5432; leave out port.",
              "data replication はポート 5432 を使用します。port を外してください。");
    REFUSE_IF(d, d->v.ticket && d->v.remote_nodes.n == 0, KEY_TICKET,
              "With ticket alone the other region would lack the data; give remote-nodes instead.",
              "ticket だけでは、他のリージョンにデータが複製されません。代わりに remote-nodes "
              "を指定してください。");
    REFUSE_IF(
        d,
        HAS(d, "resources[not(.//primitive[@id='%s'])]//primitive[@id='db']", id_of(d, "volume")),
        KEY_DATA,
        "A cluster can have only one replicated database, and its resource db does not belong to "
        "%s; take data disk.",
        "レプリケーション構成のデータベースはクラスターに 1 つだけで、既存のリソース db は %s "
        "のものではありません。data disk を指定してください。",
        d->name);
    REFUSE_IF(
        d, HAS(d, "resources//primitive[@id='db'][@type='pgsqlms' or @type='pgsql']"), KEY_DATA,
        "The database db still has the agent of an earlier version; first run: ocf-aws upgrade",
        "データベース db は以前のバージョンのエージェントを使っています。先に実行してください: "
        "ocf-aws upgrade");
}

static void
add_database(struct design *d)
{
    const bool is_pair = d->nodes.n == 2;
    const struct text why_monitor =
        is_pair ? why_hanging_monitor
                : WHY("Pacemaker needs different intervals for the two roles. A timeout counts as "
                      "a failure, so even a busy node must answer within it.",
                      "Pacemaker "
                      "では、ロールごとに異なる監視間隔が必要である。タイムアウトも失敗に数えるため"
                      "、高負荷のノードでも応答できる長さにする。");
    struct resource *r = RESOURCE(
        d, "db", "ocf:aws:postgresql", .rank = RANK_BELOW_ADDRESS, .is_cloned = true,
        .why = WHY("The agent promotes only a database that has all acknowledged commits. "
                   "`/usr/libexec/ocf-aws/postgresql` depends on the name `db`.",
                   "エージェントは、完了済みのコミットをすべて持つデータベースだけを昇格させる。`/"
                   "usr/libexec/ocf-aws/postgresql` は、リソース名 `db` を前提とする。"));

    list_add(&d->mains, r->id);
    set_parameter(r, "bindir", d->v.programs,
                  WHY("The paths of PostgreSQL, as in `/etc/ocf-aws/postgresql.conf`.",
                      "PostgreSQL のパス。`/etc/ocf-aws/postgresql.conf` と同じにする。"));
    set_parameter(r, "pgdata", d->data_place, AS_ABOVE);
    set_parameter(r, "socketdir", d->sockets, AS_ABOVE);
    set_parameter(r, "nodes", words(map_items(d->nodes)),
                  WHY("The names of the nodes and their own addresses. The standbys replicate from "
                      "these, so commits do not depend on AWS.",
                      "ノード名と、各ノード自身のアドレス。待機系はこのアドレスからレプリケーション"
                      "するため、コミットは AWS に依存しない。"));
    set_meta(r, "migration-threshold", "3",
             WHY("A database that fails three times in quick succession stays stopped for a while, "
                 "so that it does not disturb the others.",
                 "続けて 3 回失敗したデータベースは、他に影響しないようにしばらく停止させる。"));
    set_clone_meta(r, "promotable", "true", why_promotable);
    set_clone_meta(r, "notify", "true",
                   WHY("Required: the agent compares the data of the standbys in notifications.",
                       "必須。エージェントは、通知の処理で待機系のデータを比較する。"));
    set_clone_meta(r, "priority", d->priority, why_priority);
    set_timeouts(r, "start=60s stop=120s promote=120s demote=120s notify=60s");
    if (is_pair) {
        OP(r, "stop", "30s",
           .why = WHY("Commits wait until a standby that hangs has been stopped or fenced, so its "
                      "stop is short.",
                      "応答しない待機系を停止またはフェンシングするまでコミットが待たされるため、停"
                      "止の待ち時間を短くする。"));
    }
    OP(r, "monitor", is_pair ? "60s" : "30s", is_pair ? "3s" : "5s", "Promoted",
       .why = why_monitor);
    OP(r, "monitor", is_pair ? "60s" : "30s", is_pair ? "4s" : "6s", "Unpromoted",
       .why = why_monitor);
}

static void
add_constraints(struct design *d)
{
    EACH (id, d->followers) {
        (void)blueprint_colocate(&d->b, pool_format("%s-with-active", *id), *id, d->promoted, true,
                                 WHY("The address is on the node of the active database.",
                                     "アドレスを、稼働系のデータベースと同じノードに置く。"));
    }
    EACH (id, d->followers) {
        if (d->assigns_late && list_has(d->assigners, *id)) {
            (void)blueprint_order(
                &d->b, pool_format("%s-then-address", *id), *id, "start", id_of(d, "address"),
                WHY("AWS leads the packets to the node while the database is promoted. Without the "
                    "address no client reaches a standby, which may show old data.",
                    "AWS "
                    "側の切り替えは、データベースの昇格と並行して進める。アドレスが付くまでは、古い"
                    "データを返すおそれのある待機系にクライアントが接続することはない。"));
        } else {
            (void)blueprint_order(
                &d->b, pool_format("promote-then-%s", *id), d->promoted, "promote", *id,
                WHY("The address comes after the promotion and leaves before the demotion.",
                    "アドレスは昇格の後に付け、降格の前に外す。"));
        }
    }
}

static void
add_settings(struct design *d)
{
    struct list peers = map_values(d->nodes);
    struct file *f = blueprint_file(&d->b, "postgresql.conf");

    d->admitted = d->v.clients;
    list_add_all(&peers, d->v.remote_nodes);
    EACH (peer, peers) {
        if (!kind_is_inside(*peer, d->v.clients)) {
            list_add(&d->admitted,
                     pool_format("%s/%d", *peer, strchr(*peer, ':') != nullptr ? 128 : 32));
        }
    }
    LINE(f, AS_ABOVE, "nodes=\"%s\"", words(map_items(d->nodes)));
    LINE(f,
         WHY("These networks may connect: those of the nodes and of the clients.",
             "接続を許可するネットワーク (ノードとクライアント)。"),
         "network=\"%s\"", words(d->admitted));
    LINE(f, AS_ABOVE, "active=%s",
         d->v.ip.n == 1 && d->v.region_ips.n == 0 ? d->v.ip.items[0] : "");
    LINE(f, AS_ABOVE, "programs=%s", d->v.programs);
    LINE(f, AS_ABOVE, "data=%s", d->data_place);
    LINE(f, AS_ABOVE, "import=%s", d->v.import);
}

static void
add(struct design *d)
{
    check(d);
    piece_mounted_volume(d, "volume", "volume-check", RANK_VOLUME, d->v.volume,
                         WHY("The mount point of the data volume. Do not name the data directory, "
                             "where the file of the check would make `pg_rewind` fail.",
                             "データボリュームのマウントポイント。監視用のファイルがあると "
                             "`pg_rewind` が失敗するため、データディレクトリは指定しない。"));
    add_database(d);
    add_constraints(d);
    add_settings(d);
}

const struct part data_replication = {"replication", settle, add};
