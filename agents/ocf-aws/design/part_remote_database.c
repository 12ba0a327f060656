/* SPDX-License-Identifier: GPL-2.0-or-later */
/* PostgreSQL with two nodes in each of two regions. */
#include "design/parts.h"

static void
check(struct design *d)
{
    REFUSE_IF(
        d, d->data != &data_replication, KEY_REMOTE_NODES,
        "remote-nodes is for data replication; a disk is mirrored between regions with regions.",
        "remote-nodes は data replication 専用です。ディスクをリージョン間でミラーするには regions "
        "を指定してください。");
    REFUSE_IF(d, !design_allows_count(d, 2), KEY_REMOTE_NODES,
              "remote-nodes needs two nodes in each region, but there are %s.",
              "remote-nodes は各リージョン 2 ノード用ですが、ノードが %s 台あります。",
              pool_format("%zu", d->nodes.n));
    REFUSE_IF(d, d->v.remote_nodes.n == 1, KEY_REMOTE_NODES,
              "remote-nodes %s: give both nodes, because either may be the active one.",
              "remote-nodes %s: どちらも稼働系になりうるため、両方のノードを指定してください。",
              words(d->v.remote_nodes));
    EACH (address, d->v.remote_nodes) {
        REFUSE_IF(d, list_has(map_values(d->nodes), *address), KEY_REMOTE_NODES,
                  "remote-nodes %s is a node of this cluster; give those of the other region.",
                  "remote-nodes %s "
                  "はこのクラスターのノードです。もう一方のリージョンのノードを指定してください。",
                  *address);
    }
    REFUSE_IF(d, !is_set(d->v.dns_name) && d->v.transit_gateway_ip.n == 0, KEY_REMOTE_NODES,
              "Clients need a way to the active region: give dns-name or transit-gateway-ip.",
              "稼働中のリージョンへの接続方法として、dns-name または transit-gateway-ip "
              "を指定してください。");
    REFUSE_IF(d, is_set(d->v.booth_ip), KEY_BOOTH_IP,
              "The ticket is granted after a comparison of the data, which booth cannot do; leave "
              "out booth-ip.",
              "チケットはデータを比較してから付与するため、booth は使えません。booth-ip "
              "を外してください。");
    REFUSE_IF(
        d, d->v.replica && is_set(d->v.import), KEY_IMPORT,
        "replica copies the database of the other region; leave out import.",
        "replica はもう一方のリージョンのデータベースを複製します。import を外してください。");
    NOTICE_IF(d, d->v.replica && !d->is_installed,
              "Copy /etc/ocf-aws/postgresql.password from a node of the other region, and give it "
              "to plan and apply by --secret.",
              "もう一方のリージョンのノードから /etc/ocf-aws/postgresql.password をコピーし、plan "
              "と apply に --secret で指定してください。");
    NOTICE_IF(d, !d->v.replica,
              "Afterwards set up the other region with replica. The database admits only clients "
              "in %s, in either region.",
              "続いて、もう一方のリージョンを replica "
              "付きでセットアップします。どちらのリージョンで稼働する場合も、接続できるのは %s "
              "のクライアントだけです。",
              words(d->v.clients));
}

static void
add(struct design *d)
{
    const char *remote = words(d->v.remote_nodes);

    if (!is_set(remote)) {
        return;
    }
    d->has_topic[TOPIC_REMOTE_DATABASE] = true;
    check(d);
    struct resource *r = RESOURCE(
        d, "db-copy", "ocf:aws:postgresql", .rank = RANK_VOLUME, .is_cloned = true,
        .why = WHY("Replicates from the active region while this one is passive. "
                   "`/usr/libexec/ocf-aws/postgresql` depends on the name `db-copy`.",
                   "このリージョンが待機中の間、稼働中のリージョンからレプリケーションする。`/usr/"
                   "libexec/ocf-aws/postgresql` は、リソース名 `db-copy` を前提とする。"));

    set_parameter(r, "copy_of", "db",
                  WHY("The resource looks after the data of `db`, and has the same parameters.",
                      "`db` のデータを管理するリソースで、パラメーターも同じにする。"));
    set_parameter(r, "bindir", d->v.programs, AS_ABOVE);
    set_parameter(r, "pgdata", pool_format("%s/", d->data_place),
                  WHY("Without the final slash, pcs and crmsh would refuse a second resource with "
                      "this directory.",
                      "末尾のスラッシュがないと、pcs と crmsh は同じディレクトリを持つ 2 "
                      "つ目のリソースを拒否する。"));
    set_parameter(r, "socketdir", d->sockets, AS_ABOVE);
    set_parameter(r, "nodes", words(map_items(d->nodes)), AS_ABOVE);
    set_parameter(r, "remote_nodes", remote, AS_ABOVE);
    set_parameter(r, "ticket", d->ticket_name, AS_ABOVE);
    piece_remote_copy(r);
    r = blueprint_find(&d->b, "db");
    set_parameter(
        r, "remote_nodes", remote,
        WHY("Before a promotion, the agent asks these nodes whether their region has taken over.",
            "エージェントは昇格の前に、相手のリージョンが引き継いでいないかをこれらのノードに確認す"
            "る。"));
    set_parameter(r, "ticket", d->ticket_name, AS_ABOVE);
    (void)blueprint_locate(&d->b, "db-only-on-members", "db-clone", "-INFINITY",
                           (struct term){"db-member", .operation = "not_defined"},
                           WHY("Required: `db-copy` sets this attribute if the data of the node is "
                               "that with which the region has taken over.",
                               "必須。ノードのデータがこのリージョンの引き継いだデータと同じ系統で"
                               "あれば、`db-copy` がこの属性を設定する。"));
    struct file *f = blueprint_file(&d->b, "postgresql.conf");

    LINE(f, WHY("The nodes of the other region.", "もう一方のリージョンのノード。"),
         "remote=\"%s\"", remote);
    LINE(f, AS_ABOVE, "replica=%s", d->v.replica ? "yes" : "");
    LINE(f, AS_ABOVE, "ticket=%s", d->ticket_name);
}

const struct part part_remote_database = {.add = add};
