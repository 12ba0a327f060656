/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "design/parts.h"

static void
settle(struct design *d)
{
    d->needs_data = d->has_one_port = d->assigns_late = d->is_restarted = true;
    d->v.port = or_else(d->v.port, "2049");
    /* The clients resolve the links of an export, among their own files. */
    d->import_links = "none";
}

static void
check(struct design *d)
{
    const struct list others =
        FIND(d, "resources//primitive[@type='nfsserver'][@id!='%s']", id_of(d, "server"));

    design_require(d, KEY_CLIENTS, AS_ABOVE);
    REFUSE_IF(d, d->addresses.n == 0, KEY_SERVICE,
              "A client of NFS keeps the address that it has mounted, and claims its locks there. "
              "Give ip, secondary-ip or transit-gateway-ip.",
              "NFS "
              "クライアントは、マウントしたアドレスを使い続け、そこでロックを再取得します。ip、seco"
              "ndary-ip、transit-gateway-ip のいずれかを指定してください。");
    REFUSE_IF(d, d->addresses.n > 1, KEY_SERVICE, "service nfs takes one address, not %s.",
              "service nfs に指定できるアドレスは 1 つです: %s", words(d->addresses));
    REFUSE_IF(
        d, d->v.region_ips.n > 0, KEY_REGION_IPS,
        "A client of NFS cannot follow to another address; take transit-gateway-ip.",
        "NFS クライアントは別のアドレスに追従できません。transit-gateway-ip を指定してください。");
    REFUSE_IF(d, d->v.clients.n > 1, KEY_CLIENTS,
              "service nfs exports to one network; give clients with one that covers %s.",
              "service nfs のエクスポート先は 1 つのネットワークです。%s を含むネットワークを "
              "clients に指定してください。",
              words(d->v.clients));
    REFUSE_IF(
        d, others.n > 0, KEY_SERVICE,
        "A cluster can have only one NFS server; add an export to the group of %s.",
        "NFS サーバーはクラスターに 1 つだけです。%s のグループにエクスポートを追加してください。",
        words(others));
}

static void
add(struct design *d)
{
    struct resource *group = blueprint_find(&d->b, d->group);
    struct resource *r =
        design_add_main(d, "server", "ocf:heartbeat:nfsserver",
                        WHY("The cluster starts the NFS server instead of systemd.",
                            "NFS サーバーは、systemd ではなくクラスターが起動する。"));

    check(d);
    list_add_all(&d->packages, list_of("nfs rpcbind rpc-statd"));
    if (group != nullptr) {
        group->why =
            WHY("The routes move first, because EC2 may take longer than the server's grace "
                "period, in which clients must claim their locks. The address comes last and "
                "leaves first: a client that reaches a server without the export gets an error "
                "(`ESTALE`) instead of waiting.",
                "ルートは最初に切り替える。クライアントがロックを取り戻せる猶予期間より、EC2 "
                "の応答が遅れることがあるためである。アドレスは最後に付け、最初に外す。エクスポート"
                "のないサーバーに接続したクライアントは、待機せずにエラー (`ESTALE`) になる。");
    }
    set_parameter(r, "nfs_shared_infodir", pool_format("%s/state", d->v.directory),
                  WHY("The list of clients moves with the data. Without it they cannot claim their "
                      "locks on the other node.",
                      "クライアントの一覧をデータと一緒に移す。これがないと、もう一方のノードでロッ"
                      "クを取り戻せない。"));
    set_parameter(
        r, "nfs_server_scope", words(d->addresses),
        WHY("The virtual IP address, as the name by which clients recognize the server. With a "
            "different name on each node they do not claim their locks.",
            "クライアントがサーバーを識別する名前で、仮想 IP "
            "アドレスを使う。ノードごとに異なると、クライアントはロックを取り戻そうとしない。"));
    set_parameter(r, "nfs_no_notify", "true",
                  WHY("Only clients of NFS 3 need notifications.",
                      "通知が必要なのは NFS 3 のクライアントだけである。"));
    set_timeouts(r, "start=40s stop=20s");
    OP(r, "monitor", "20s", .interval = d->interval);

    r = design_add_main(d, "export", "ocf:heartbeat:exportfs",
                        WHY("Clients read and write this directory on the replicated disk.",
                            "ミラーディスク上のこのディレクトリを、読み書き可能で公開する。"));
    set_parameter(r, "directory", pool_format("%s/data", d->v.directory), AS_ABOVE);
    set_parameter(r, "options", "rw", AS_ABOVE);
    set_parameter(r, "clientspec", words(d->v.clients),
                  WHY("The network of the clients.", "クライアントのネットワーク。"));
    set_parameter(r, "fsid", "1",
                  WHY("Open files stay valid on the other node. Each export needs its own number.",
                      "開いているファイルを、もう一方のノードでも有効にする。エクスポートごとに別の"
                      "番号を付ける。"));
    set_parameter(r, "rmtab_backup", "none",
                  WHY("Only NFS 3 needs this copy. Each monitor would write it to DRBD, and fail "
                      "while writes wait for the fencing of the other node.",
                      "このコピーが必要なのは NFS 3 だけである。有効にすると監視のたびに DRBD "
                      "に書き込むため、相手ノードのフェンシングを待つ間に監視が失敗する。"));
    set_timeouts(r, "start=40s stop=120s");
    OP(r, "monitor", "20s", .interval = d->interval);
}

const struct part service_nfs = {"nfs", settle, add};
