/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Resources and reasons that several parts have. */
#include "design/parts.h"

const struct text why_hanging_monitor = {
    "This monitor hangs with the volume, whose check must fail first. Otherwise fencing would wait "
    "for a stop that hangs, too. So the timeout is longer than the interval and the timeout of "
    "that check together.",
    "ボリュームが応答しないと、この監視も終わらない。この監視が先に失敗すると、終わらない停止処理を"
    "待つ分だけフェンシングが遅れる。そのため、タイムアウトはボリュームの監視の間隔とタイムアウトの"
    "合計より長くする。"};
const struct text why_marker = {
    "Creates the file by which the quorum device prefers the node with the service. It is the "
    "first of the group, so the file also exists while the service starts or stops. Three nodes do "
    "not need it.",
    "クォーラムデバイスがサービスのあるノードを優先するためのファイルを作成する。サービスの起動中と"
    "停止中にもファイルがあるよう、グループの先頭に置く。3 ノードでは不要。"};
const struct text why_source_check = {
    "The agent turns the source/destination check off. While it is on, AWS drops all packets to "
    "the address.",
    "エージェントが送信元/送信先チェックを無効にする。有効な間は、このアドレス宛のパケットを AWS "
    "がすべて破棄する。"};
const struct text why_route_monitor = {
    "Each monitor reads the routes. An outage of the AWS API does not stop the resource.",
    "監視のたびにルートを読み取る。AWS の API の障害では、リソースを停止しない。"};
const struct text why_device_monitor = {
    "The monitor shows a device that no longer works before it is needed.",
    "デバイスが使えなくなったことを、フェンシングが必要になる前に検出する。"};
const struct text why_device_map = {
    "The region, and the instances of its nodes. Update the map when you replace an instance.",
    "リージョンと、そのリージョンのノードのインスタンス。インスタンスを置き換えたら、対応表も更新す"
    "る。"};
const struct text why_device_wait = {
    "The agent waits until EC2 says that the instance has stopped, which may take minutes.",
    "エージェントは、EC2 がインスタンスの停止を報告するまで待つ。数分かかることがある。"};
const struct text why_promotable = {
    "The database runs on each node, and the cluster promotes one of them.",
    "全ノードでデータベースを動かし、そのうち 1 つをクラスターが昇格させる。"};
const struct text why_priority = {
    "`priority-fencing-delay` needs a priority. The promoted instance counts one more.",
    "`priority-fencing-delay` に必要な優先度。昇格したインスタンスには 1 が加算される。"};
const struct text why_group_priority = {
    "With `priority-fencing-delay`, the node that runs this group survives.",
    "`priority-fencing-delay` により、このグループのあるノードを残す。"};

struct resource *
piece_aws(struct design *d, struct resource resource)
{
    struct resource *r = blueprint_add(&d->b, resource);

    set_timeouts(r, pool_format("start=%s stop=30s reload-agent=60s", recommended_start_timeout));
    return r;
}

struct resource *
piece_vip(struct design *d, const char *id, const char *group, enum rank rank, const char *ip)
{
    struct resource *r = piece_aws(
        d, (struct resource){
               id, "ocf:aws:route-table-vip", group, rank,
               .why = WHY("The virtual IP address. The agent leads the routes of the VPC to the "
                          "node that has it.",
                          "仮想 IP アドレス。VPC のルートを、このリソースのあるノードに向ける。")});

    set_parameter(
        r, "ip", ip,
        WHY("An address outside the networks of the VPC, for which the route tables have a route.",
            "VPC "
            "のネットワークに含まれないアドレス。ルートテーブルに、このアドレスへのルートを作成して"
            "おく。"));
    set_parameter(r, "disable_source_dest_check", "true", why_source_check);
    OP(r, "monitor", "30s", "10s", .why = why_route_monitor);
    return r;
}

struct resource *
piece_generic_service(struct design *d, const char *ending, struct text why)
{
    struct resource *r = design_add_main(d, ending, "ocf:aws:generic-service", why);

    set_timeouts(r, "start=120s stop=120s");
    OP(r, "monitor", "30s", .interval = d->interval);
    set_timeouts(r, "reload-agent=60s");
    return r;
}

void
piece_volume_check(struct resource *r)
{
    set_timeouts(r, "start=60s stop=60s");
    OP(r, "monitor", "40s", "5s", .on_fail = "fence", .level = "20",
       .why =
           WHY("Level 20 writes a file. Even a busy volume must answer within the timeout. The "
               "node is fenced at once, because a stop of the service would hang.",
               "レベル 20 "
               "の監視はファイルを書き込む。タイムアウトは、高負荷のボリュームでも応答できる長さに"
               "する。サービスの停止処理は終わらないため、失敗したら直ちにフェンシングする。"));
}

void
piece_mounted_volume(struct design *d, const char *ending, const char *check_name, enum rank rank,
                     const char *mount_point, struct text why)
{
    struct resource *r =
        RESOURCE(d, id_of(d, ending), "ocf:ocf-aws:Filesystem", .rank = rank, .is_cloned = true,
                 .why = WHY("Fences a node whose volume hangs, which the monitor of the database "
                            "notices late or never.",
                            "ボリュームが応答しないノードをフェンシングする。データベースの監視では"
                            "、検知できないか、検知が遅れる。"));

    set_parameter(r, "device", mount_point, why);
    set_parameter(r, "directory", pool_format("/run/%s", id_of(d, check_name)),
                  WHY("The check writes through a bind mount, so the cluster never unmounts the "
                      "volume itself.",
                      "バインドマウントを通して書き込むため、クラスターがボリューム自体をアンマウン"
                      "トすることはない。"));
    set_parameter(r, "fstype", "none", AS_ABOVE);
    set_parameter(r, "options", "bind", AS_ABOVE);
    set_parameter(
        r, "force_unmount", "safe",
        WHY("Otherwise a stop could kill all processes that use the volume.",
            "指定しないと、停止時にボリュームを使うすべてのプロセスを強制終了するおそれがある。"));
    piece_volume_check(r);
}

void
piece_remote_copy(struct resource *r)
{
    set_timeouts(r, "start=60s stop=120s");
    OP(r, "monitor", "60s", "5s",
       .why =
           WHY("The active node writes its time into the data this often, and the copy reads it.",
               "稼働系ノードがこの間隔でデータに時刻を書き込み、複製先がそれを読み取る。"));
}

void
piece_retry_soon(struct design *d, struct list ids)
{
    const struct text why = {"The resource is tried again soon after an outage of the AWS API.",
                             "AWS の API の障害が終わると、間もなく自動で再試行する。"};

    list_add(&ids, "fence");
    EACH (id, ids) {
        struct resource *r = blueprint_find(&d->b, *id);

        (r != nullptr && r->is_cloned ? set_clone_meta : set_meta)(
            r, "failure-timeout", recommended_failure_timeout, why);
    }
}

void
piece_database_on_disk(const struct design *d, struct resource *r, const char *level)
{
    OP(r, "start", "600s",
       .why = WHY("After a failover the start includes a crash recovery.",
                  "フェイルオーバー後の起動には、クラッシュリカバリーの時間が含まれる。"));
    set_timeouts(r, "stop=120s");
    OP(r, "monitor", "60s", d->interval, .level = level, .why = why_hanging_monitor);
}

const char *
piece_address_group(const struct design *d)
{
    return d->moves_beside ? "" : d->group;
}

const char *
piece_sap_agent(const char *type)
{
    const bool is_from_suse =
        access(pool_format("/usr/lib/ocf/resource.d/suse/%s", type), X_OK) == 0;

    return pool_format("ocf:%s:%s", is_from_suse ? "suse" : "heartbeat", type);
}
