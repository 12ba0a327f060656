/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A disk that DRBD replicates between two nodes. */
#include "design/parts.h"

constexpr int N_MINORS = 8;
constexpr int FIRST_PORT = 7789;

static bool
is_mounted_by_another(const struct design *d, const char *minor)
{
    return HAS(d, "resources//primitive[@id!='%s']//nvpair[@name='device'][@value='/dev/drbd%s']",
               id_of(d, "filesystem"), minor);
}

/* The steps on the nodes look for disks that the cluster does not show. */
static const char *
usual_minor(const struct design *d)
{
    const char *own = design_parameter(d, id_of(d, "filesystem"), "device");
    const char *lowest = "";

    for (int number = N_MINORS - 1; number >= 0; number--) {
        const char *minor = pool_format("%d", number);

        if (is_same(own, pool_format("/dev/drbd%s", minor))) {
            return minor;
        }
        lowest = is_mounted_by_another(d, minor) ? lowest : minor;
    }
    return lowest;
}

static int
port_of(const struct design *d)
{
    return FIRST_PORT + (is_set(d->minor) ? d->minor[0] - '0' : 0);
}

static void
settle(struct design *d)
{
    d->has_topic[TOPIC_DISK] = true;
    d->has_topic[TOPIC_REMOTE_DISK] = d->v.regions.n > 0;
    d->v.directory = or_else(d->v.directory, pool_format("/srv/%s", d->name));
    d->minor = d->v.drbd_minor = or_else(d->v.drbd_minor, usual_minor(d));
    d->data_resource = id_of(d, "drbd");
    d->data_place = pool_format("/dev/disk/by-partlabel/%s", d->data_resource);
    list_add_all(&d->packages, list_of("drbd kmod-drbd kernel"));
    list_add(&d->node_ports, pool_format("tcp/%d", port_of(d)));
    list_add(&d->secrets, "drbd-secret");
}

static void
check(struct design *d)
{
    REFUSE_IF(d, d->refuses_disk, KEY_DISK,
              "service %s cannot use a replicated disk; leave out data and disk.",
              "service %s ではミラーディスクを使えません。data と disk を外してください。",
              d->v.service);
    REFUSE_IF(
        d, !design_allows_count(d, 2), KEY_DISK,
        "A replicated disk is for two nodes, but there are %s. Use a quorum device as the third "
        "vote; PostgreSQL can take data replication.",
        "ミラーディスクは 2 ノード用ですが、ノードが %s 台あります。3 "
        "票目にはクォーラムデバイスを使ってください。PostgreSQL では data replication も使えます。",
        pool_format("%zu", d->nodes.n));
    if (d->nodes.n == 2 && !d->refuses_disk) {
        design_require(d, KEY_DISK, AS_ABOVE);
    }
    design_check_nodes(d, KEY_DISK, map_keys(d->v.disk), true);
    REFUSE_IF(
        d, d->v.ticket, KEY_TICKET,
        "The disk is replicated inside one cluster, so the other region would lack the data; leave "
        "out ticket.",
        "ディスクは 1 つのクラスター内でだけ複製され、他のリージョンにはデータがありません。ticket "
        "を外してください。");
    REFUSE_IF(d, !is_set(d->minor), KEY_DISK, "The cluster has eight replicated disks already.",
              "クラスターには、すでに 8 つのミラーディスクがあります。");
    REFUSE_IF(d, is_mounted_by_another(d, d->minor), KEY_DRBD_MINOR,
              "drbd-minor %1$s: another resource mounts /dev/drbd%1$s; choose another number.",
              "drbd-minor %1$s: /dev/drbd%1$s "
              "は別のリソースがマウントしています。別の番号を指定してください。",
              d->minor);
}

static void
add_net(const struct design *d, struct file *f)
{
    if (d->v.asynchronous) {
        LINE(f,
             WHY("A write is complete once it is on the local volume and in the send buffer. "
                 "Writes go on without the other node.",
                 "ローカルのボリュームと送信バッファーに書き込んだ時点で、書き込みを完了する。相手"
                 "ノードが停止しても書き込みを続ける。"),
             "        protocol A;");
        LINE(f, AS_ABOVE, "        sndbuf-size 10M;");
    } else {
        LINE(f,
             WHY("A write is complete once it is on both volumes.",
                 "両方のボリュームに書き込んだ時点で、書き込みを完了する。"),
             "        protocol C;");
    }
    LINE(f,
         WHY("DRBD gives up a standby that has not written a block after 3 x 6 s, instead of 42 s. "
             "Times are in tenths of a second.",
             "待機系が 3 x 6 秒 (既定では 42 秒) "
             "以内にブロックを書き込めなければ、待機系を切り離す。時間の単位は 0.1 秒。"),
         "        ko-count 3;");
    LINE(f, AS_ABOVE, "        timeout 60;");
    LINE(f,
         WHY("A node may pause for 2 s, instead of 0.5 s, before it loses the connection.",
             "ノードが一時的に応答しなくても、2 秒 (既定では 0.5 秒) までは接続を維持する。"),
         "        ping-timeout 20;");
    LINE(f, AS_ABOVE, "    }");
}

static void
add_file(struct design *d, const char *name, bool is_version_9)
{
    const char *suffix = is_version_9 ? ".9" : "";
    struct file *f = blueprint_file(&d->b, name);

    LINE(f, AS_ABOVE, "resource %s {", d->name);
    LINE(f, AS_ABOVE, "    device /dev/drbd%s;", d->minor);
    LINE(f,
         WHY("The large partition of the volume. The small one is for the resource `volume`.",
             "ボリュームの大きい方のパーティション。小さい方はリソース `volume` が使う。"),
         "    disk %s;", d->data_place);
    LINE(f, AS_ABOVE, "    meta-disk internal;");
    LINE(f, AS_ABOVE, "    %s {", is_version_9 ? "net" : "disk");
    if (!d->v.asynchronous) {
        LINE(
            f,
            WHY("When the replication ends, writes wait until a constraint keeps the other node "
                "from being promoted. If that node has left the cluster, they wait until it is "
                "fenced.",
                "レプリケーションが途絶えると、相手ノードの昇格を禁止する制約ができるまで書き込みを"
                "止める。相手ノードがクラスターから離脱した場合は、フェンシングの完了まで止める。"),
            "        fencing resource-and-stonith;");
    }
    if (!is_version_9) {
        LINE(f,
             WHY("With the defaults a resync may stay at 250 KiB/s, even on an idle disk. No "
                 "failover is possible until it has ended.",
                 "既定値では、ディスクに負荷がなくても再同期が 250 KiB/s "
                 "にとどまることがある。再同期が終わるまではフェイルオーバーできない。"),
             "        c-min-rate 20M;");
        LINE(f, AS_ABOVE, "        c-fill-target 1M;\n    }\n    net {");
    }
    add_net(d, f);
    if (!d->v.asynchronous) {
        LINE(f, AS_ABOVE, "    handlers {");
        LINE(f,
             WHY("The handler waits for the fencing without a limit, because writes that go on "
                 "without it are lost if the other node takes over. `drbd-fence-peer` enforces "
                 "these timeouts, and lets an older handler read the node states of Pacemaker "
                 "2.1.7 and later.",
                 "フェンシングを待たずに再開した書き込みは、相手ノードが引き継ぐと失われるため、ハ"
                 "ンドラーは無期限に待つ。`drbd-fence-peer` "
                 "は、このタイムアウト値を強制し、古いハンドラーでも Pacemaker 2.1.7 "
                 "以降のノード状態を読めるようにする。"),
             "        fence-peer \"/usr/libexec/ocf-aws/drbd-fence-peer "
             "/usr/lib/drbd/crm-fence-peer%s.sh --timeout=2000000000 --dc-timeout=2000000000\";",
             suffix);
        LINE(f,
             WHY("Removes the constraint when both disks are up to date.",
                 "両方のディスクが最新になると、制約を削除する。"),
             "        unfence-peer \"/usr/lib/drbd/crm-unfence-peer%s.sh\";", suffix);
        LINE(f, AS_ABOVE, "    }");
    }
    EACH (node, d->nodes) {
        LINE(f,
             WHY("The address of the node. Its host name stands after `on`.",
                 "ノードのアドレス。`on` の後にはホスト名を書く。"),
             "    on %s { %saddress %s:%d; }", node->key,
             is_version_9 ? pool_format("node-id %d; ", node != d->nodes.items) : "",
             strchr(node->value, ':') != nullptr ? pool_format("ipv6 [%s]", node->value)
                                                 : node->value,
             port_of(d));
    }
    LINE(f, AS_ABOVE, "}");
}

static void
add_resources(struct design *d)
{
    const struct text why_disk = {
        "The disk of `drbd.conf` and its file system, as the set-up has created them.",
        "構築手順で作成した、`drbd.conf` のディスクとそのファイルシステム。"};
    struct resource *r = RESOURCE(
        d, id_of(d, "volume"), "ocf:heartbeat:Filesystem", .rank = RANK_VOLUME, .is_cloned = true,
        .why = WHY("Fences a node whose volume hangs. It writes beside DRBD, whose own writes also "
                   "wait for the other node.",
                   "ボリュームが応答しないノードをフェンシングする。DRBD "
                   "への書き込みは相手ノードも待つため、DRBD の外に書き込む。"));

    set_parameter(r, "device", pool_format("/dev/disk/by-partlabel/%s", id_of(d, "check")),
                  WHY("The check mounts a small partition on the same volume as DRBD.",
                      "DRBD と同じボリュームにある小さなパーティションをマウントする。"));
    set_parameter(r, "directory", pool_format("/run/%s", id_of(d, "volume-check")), AS_ABOVE);
    set_parameter(r, "fstype", "ext4", AS_ABOVE);
    set_parameter(r, "force_clones", "true",
                  WHY("Each node mounts its own partition.",
                      "各ノードが自分のパーティションをマウントする。"));
    piece_volume_check(r);

    r = RESOURCE(d, d->data_resource, "ocf:ocf-aws:drbd", .rank = RANK_EARLY_ADDRESS,
                 .is_cloned = true,
                 .why = WHY("This is `ocf:linbit:drbd`, but does not start on a volume that was "
                            "restored from a snapshot.",
                            "`ocf:linbit:drbd` "
                            "と同じだが、スナップショットから復元したボリュームでは起動しない。"));
    set_parameter(r, "drbd_resource", d->name, why_disk);
    set_clone_meta(
        r, "promotable", "true",
        WHY("DRBD runs on both nodes, and the cluster promotes the disk of the active one.",
            "両ノードで DRBD を動かし、稼働系ノードのディスクをクラスターが昇格させる。"));
    set_clone_meta(
        r, "notify", "true",
        WHY("The agent of DRBD needs notifications.", "DRBD のエージェントには通知が必要である。"));
    set_timeouts(r, "start=240s stop=100s promote=90s demote=90s notify=90s reload=30s");
    OP(r, "monitor", "20s", "10s", .role = "Promoted");
    OP(r, "monitor", "20s", "20s", .role = "Unpromoted");

    r = RESOURCE(d, id_of(d, "filesystem"), "ocf:heartbeat:Filesystem", d->group, RANK_VOLUME,
                 .why = WHY("The cluster mounts the disk on the active node.",
                            "稼働系ノードでディスクをマウントする。"));
    set_parameter(r, "device", pool_format("/dev/drbd%s", d->minor), why_disk);
    set_parameter(r, "directory", d->v.directory, AS_ABOVE);
    set_parameter(r, "fstype", "ext4", AS_ABOVE);
    set_timeouts(r, "start=60s stop=60s");
    OP(r, "monitor", "40s", "20s",
       .why = WHY("This monitor must not write. Writes to DRBD wait for the fencing of the other "
                  "node, so it would fail on the only healthy node.",
                  "この監視では書き込まない。DRBD "
                  "への書き込みは相手ノードのフェンシングを待つため、唯一の正常なノードで監視が失敗"
                  "してしまう。"));

    (void)blueprint_colocate(
        &d->b, pool_format("%s-with-primary", d->name), d->group, id_of(d, "drbd-clone"), true,
        WHY("The service starts on the node whose disk is promoted, after the promotion.",
            "サービスは、ディスクが昇格したノードで、昇格の後に起動する。"));
    (void)blueprint_order(&d->b, pool_format("promote-then-%s", d->name), id_of(d, "drbd-clone"),
                          "promote", d->group, AS_ABOVE);
}

/* The nodes are in two regions. */
static void
add_mirror(struct design *d)
{
    const char *state = pool_format("%s-mirror", d->name);
    const char *clone = id_of(d, "drbd-clone");
    struct resource *r = RESOURCE(
        d, id_of(d, "copy"), "ocf:ocf-aws:remote-copy", .rank = RANK_CHECK, .is_cloned = true,
        .why = WHY("Tells `ocf-aws status` up to which time the standby has all data.",
                   "待機系にどの時刻までのデータがそろっているかを、`ocf-aws status` に伝える。"));

    set_parameter(r, "mirror", d->name, AS_ABOVE);
    piece_remote_copy(r);
    set_parameter(
        blueprint_find(&d->b, d->data_resource), "adjust_master_score", "0 0 1000 10000",
        WHY("With the second 0, a disk in the middle of a resync is not promoted, even while it "
            "can read from the other one.",
            "2 つ目の値を 0 "
            "にして、再同期中のディスクは、相手のディスクを読める場合でも昇格させない。"));
    if (!d->v.asynchronous) {
        return;
    }
    /* From then on, the attribute is the state of the data. */
    if (!d->is_installed) {
        APPEND(d->b.node_settings,
               ((struct node_setting){d->first_node,
                                      {state, "active",
                                       .why = WHY("The service begins on this node.",
                                                  "サービスは最初にこのノードで起動する。")}}));
    }
    map_set(&blueprint_locate(&d->b, pool_format("%s-only-confirmed", d->name), clone, "-INFINITY",
                              (struct term){state, "ne", "active"},
                              WHY("Required: the standby may lack the last writes, so only "
                                  "`ocf-aws take-over` makes another node the active one.",
                                  "必須。待機系には直前の書き込みがない場合があるため、稼働系ノード"
                                  "は `ocf-aws take-over` でのみ切り替える。"))
                 ->rule,
            "role", "Promoted");
    (void)blueprint_locate(&d->b, pool_format("%s-keeps-writes", d->name), clone, "-INFINITY",
                           (struct term){state, "eq", "kept"},
                           WHY("Required: after a forced takeover, DRBD would overwrite the "
                               "unreplicated writes of the node that returns.",
                               "必須。強制的な引き継ぎの後、復帰したノードにある未複製の書き込みを "
                               "DRBD が上書きしないようにする。"));
}

static void
add(struct design *d)
{
    check(d);
    add_resources(d);
    add_file(d, "drbd.conf", true);
    add_file(d, "drbd-8.4.conf", false);
    if (d->v.regions.n > 0) {
        add_mirror(d);
    }
}

const struct part data_disk = {"disk", settle, add};
