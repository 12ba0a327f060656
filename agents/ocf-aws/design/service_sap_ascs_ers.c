/* SPDX-License-Identifier: GPL-2.0-or-later */
/* SAP ASCS and ERS: ENSA2 with simple mount. */
#include "design/parts.h"

static const struct text why_stays = {"ASCS stays where it is, and ERS gives way.",
                                      "ASCS は移動させず、ERS の方を移動させる。"};

static void
settle(struct design *d)
{
    d->has_topic[TOPIC_ASCS] = true;
    d->refuses_disk = true;
    d->group = id_of(d, "ascs");
    d->vip = id_of(d, "ascs-vip");
    d->priority = "";
}

static void
check(struct design *d)
{
    design_require(d, KEY_ASCS, AS_ABOVE);
    design_require(d, KEY_ERS, AS_ABOVE);
    design_require(d, KEY_ERS_IP, AS_ABOVE);
    REFUSE_IF(d, d->v.ip.n == 0, KEY_SERVICE,
              "service sap-ascs-ers needs ip, for the virtual host name of ASCS.",
              "service sap-ascs-ers には、ASCS の仮想ホスト名のための ip が必要です。");
    REFUSE_IF(d, list_has(d->v.ip, d->v.ers_ip), KEY_ERS_IP,
              "ASCS and ERS need different addresses.", "ASCS と ERS には別のアドレスが必要です。");
    REFUSE_IF(d, kind_is_inside(d->v.ers_ip, d->facts->vpc_networks), KEY_ERS_IP,
              "ers-ip %s is inside the VPC (%s); choose an address outside.",
              "ers-ip %s は VPC (%s) の範囲内です。範囲外のアドレスを指定してください。",
              d->v.ers_ip, words(d->facts->vpc_networks));
    REFUSE_IF(d, d->v.regions.n > 0 || d->v.ticket, KEY_SERVICE,
              "service sap-ascs-ers is for one region.",
              "service sap-ascs-ers は単一リージョン用です。");
}

static struct resource *
add_instance(struct design *d, const char *group, const char *instance)
{
    const struct text why_name = {"SID, instance number and virtual host name.",
                                  "SID、インスタンス番号、仮想ホスト名。"};
    const struct text why_quick = {"The agent starts or stops only `sapstartsrv`.",
                                   "起動と停止の対象は `sapstartsrv` だけである。"};
    struct resource *r = RESOURCE(
        d, pool_format("%s-sapstartsrv", group), piece_sap_agent("SAPStartSrv"), group,
        .why =
            WHY("Starts `sapstartsrv` on the node of the instance. On SLES the provider is `suse`.",
                "インスタンスのあるノードで `sapstartsrv` を起動する。SLES では、プロバイダーは "
                "`suse` である。"));

    set_parameter(r, "InstanceName", instance, why_name);
    OP(r, "start", "60s", .why = why_quick);
    OP(r, "stop", "60s", .why = why_quick);
    OP(r, "monitor", "20s", "0s", .is_disabled = true,
       .why = WHY("There is no monitor, because its failure would restart a healthy instance.",
                  "監視が失敗すると正常なインスタンスまで再起動されるため、監視しない。"));

    r = RESOURCE(d, pool_format("%s-instance", group), "ocf:heartbeat:SAPInstance", group,
                 .why = WHY("Starts, monitors and stops the instance.",
                            "インスタンスを起動、監視、停止する。"));
    list_add(&d->mains, r->id);
    set_parameter(r, "InstanceName", instance, why_name);
    set_parameter(r, "START_PROFILE",
                  pool_format("/usr/sap/%.*s/SYS/profile/%s", (int)strcspn(instance, "_"), instance,
                              instance),
                  AS_ABOVE);
    set_parameter(
        r, "AUTOMATIC_RECOVER", "false",
        WHY("The cluster recovers an instance that fails to start, not the agent.",
            "起動に失敗したインスタンスの復旧は、エージェントではなくクラスターが行う。"));
    set_parameter(r, "MINIMAL_PROBE", "true",
                  WHY("Both nodes see the files of both instances. A full probe would start "
                      "`sapstartsrv` on the wrong node.",
                      "両ノードから両インスタンスのファイルが見えるため、通常のプローブでは、インス"
                      "タンスのないノードでも `sapstartsrv` が起動してしまう。"));
    OP(r, "start", "600s",
       .why = WHY("A start may take longer than the 180 s that the agent recommends.",
                  "エージェントの推奨値の 180 秒より、起動に時間がかかる場合に備える。"));
    set_timeouts(r, "stop=240s");
    OP(r, "monitor", "60s", "11s", .on_fail = "restart",
       .why =
           WHY("The interval is short, so that an enqueue server that has ended is restarted soon.",
               "異常終了したエンキューサーバーを、短時間で検知して再起動する。"));
    return r;
}

static void
add(struct design *d)
{
    const struct text why_ensa2 = {
        "ENSA2 fetches the locks over the network, so an instance can restart where it is. It "
        "moves after the third failure. Failures are forgotten after ten minutes without one.",
        "ENSA2 はネットワーク経由でロックを取得するため、インスタンスは同じノードで再起動できる。3 "
        "回目の障害で別のノードに移す。10 分間障害がなければ、失敗回数をリセットする。"};
    const struct text why_group = {
        "The address comes first, because the instance listens on its virtual host name.",
        "インスタンスは仮想ホスト名で待ち受けるため、アドレスを先頭に置く。"};
    const char *ers = id_of(d, "ers");
    struct resource *group = blueprint_find(&d->b, d->group);
    struct list retried = d->ways;

    check(d);
    list_add_all(&d->packages,
                 list_of("sap-cluster-connector sap-suse-cluster-connector sapstartsrv"));
    DEFAULT(d, "resource-stickiness", "1",
            .why = WHY("ERS must give way to ASCS. With a total of 5000 or more for its group, it "
                       "would stay beside ASCS.",
                       "移動するのは常に ERS とする。ERS のグループの合計が 5000 "
                       "以上になると、ASCS と同居したままになる。"));
    DEFAULT(d, "migration-threshold", "3", .why = why_ensa2);
    DEFAULT(d, "failure-timeout", "600s", .why = why_ensa2);
    if (group != nullptr) {
        group->why = why_group;
    }
    set_meta(group, "resource-stickiness", "3000", why_stays);
    (void)RESOURCE(d, ers, .why = why_group);
    list_add(&retried, piece_vip(d, id_of(d, "ers-vip"), ers, RANK_EARLY_ADDRESS, d->v.ers_ip)->id);
    piece_retry_soon(d, retried);
    struct resource *r = add_instance(d, id_of(d, "ascs"), d->v.ascs);

    set_meta(r, "resource-stickiness", "5000", why_stays);
    set_meta(r, "priority", "100",
             WHY("With `priority-fencing-delay`, the node of ASCS survives.",
                 "`priority-fencing-delay` により、ASCS のノードを残す。"));
    set_parameter(add_instance(d, ers, d->v.ers), "IS_ERS", "true",
                  WHY("Marks the instance that keeps the copy of the lock table.",
                      "ロックテーブルの複製を持つインスタンスであることを示す。"));
    (void)CONSTRAIN(&d->b, "rsc_colocation", id_of(d, "ers-apart-from-ascs"),
                    WHY("ERS avoids the node of ASCS, but runs there if no other node can run it.",
                        "ERS は ASCS のノードを避けるが、他に動かせるノードがなければ同居する。"),
                    "rsc", ers, "with-rsc", d->group, "score", "-5000");
    (void)CONSTRAIN(&d->b, "rsc_order", id_of(d, "ascs-starts-before-ers-stops"),
                    WHY("ERS keeps the locks until ASCS has fetched them.",
                        "ASCS がロックを取得するまで、ERS がロックを保持する。"),
                    "first", r->id, "first-action", "start", "then", id_of(d, "ers-instance"),
                    "then-action", "stop", "kind", "Optional", "symmetrical", "false");
}

const struct part service_sap_ascs_ers = {"sap-ascs-ers", settle, add};
