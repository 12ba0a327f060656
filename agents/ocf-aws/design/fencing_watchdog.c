/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The watchdog of a lost node resets it, at once or if EC2 fails to stop it. */
#include "base/program.h"
#include "cli/installed.h"
#include "design/parts.h"

constexpr int PROGRAM_MS = 30000;

#define NEXT_LEVEL_AFTER_S "10"

/* Return the timeouts that follow from the settings. */
static struct map
calculate(struct design *d)
{
    const char **argv = pool_split(pool_format("watchdog values %s", d->watchdog_settings), " ");
    OCF_BUF struct buf output = BUF_INIT(POOL_TEXT_MAX);
    struct list assignments = {};
    struct err e = {};

    argv[0] = installed_path(argv[0]);
    const int rc = program_run(argv, nullptr, deadline_in(&clock_system, nullptr, PROGRAM_MS, -1),
                               &output, &e);

    if (rc != 0) {
        design_refuse(d, KEY_FENCING, pool_format("%s", rc < 0 ? e.text : buf_str(&output)));
    }
    for (const char **line = pool_split(buf_str(&output), "\n"); *line != nullptr; line++) {
        list_add(&assignments, pool_copy(*line, strcspn(*line, " ")));
    }
    return map_of(assignments);
}

static void
add_marker(struct design *d)
{
    struct resource *r =
        RESOURCE(d, MARKER, "ocf:heartbeat:Dummy", d->group, RANK_MARKER, .why = why_marker);

    set_parameter(r, "state", "/run/active-node", AS_ABOVE);
    set_timeouts(r, "start=20s stop=20s");
    OP(r, "monitor", "60s", "60s",
       .why = WHY("Nothing depends on a quick result of this monitor.",
                  "この監視の結果は急がないため、間隔を長くする。"));
    set_timeouts(r, "reload=20s migrate_to=20s migrate_from=20s");
    list_add(&d->followers, MARKER);
}

static void
add_sbd(struct design *d, const char *next_level_after_s)
{
    REFUSE_IF(d, d->nodes.n == 2 && !d->facts->has_quorum_device, KEY_FENCING,
              "A watchdog needs a third vote: with two, the healthy node resets itself when the "
              "other one dies. Add a quorum device or a node, or take fencing ec2.",
              "ウォッチドッグには 3 票目が必要です。2 "
              "票では、相手ノードの故障時に正常なノードも自身をリセットします。クォーラムデバイスか"
              "ノードを追加するか、fencing ec2 を指定してください。");
    d->watchdog_settings = pool_format("token=%s nodes=%zu next_level_after=%s", d->facts->token,
                                       d->nodes.n, next_level_after_s);
    const struct map values = d->nodes.n >= 2 ? calculate(d) : (struct map){};

    PROPERTY(d, "no-quorum-policy", map_get(values, "no_quorum_policy"),
             .why = WHY("With three nodes or more, set `suicide`, or the service can run on two "
                        "nodes. With two nodes and a quorum device, a node without quorum gets "
                        "some seconds to end the service before it is reset.",
                        "3 ノード以上では、サービスの二重起動を防ぐために `suicide` にする。2 "
                        "ノードとクォーラムデバイスの構成では、クォーラムを失ったノードは、リセット"
                        "までの数秒間にサービスを停止する。"));
    PROPERTY(d, "stonith-watchdog-timeout", map_get(values, "stonith_watchdog_timeout"),
             .why = WHY("A lost node counts as reset after this time, which follows from "
                        "Corosync's token. With less, the service can run on two nodes.",
                        "応答しないノードは、この時間の後にリセット済みとみなす。値は Corosync の "
                        "token から決まる。短くすると、サービスが二重に起動するおそれがある。"));
    PROPERTY(d, "stonith-timeout", map_get(values, "stonith_timeout"),
             .why = WHY("Each fencing level must end within this time.",
                        "各フェンシングレベルの制限時間。"));
    if (d->nodes.n == 2 && !HAS(d, "resources//primitive[@id='" MARKER "']")) {
        add_marker(d);
    }
}

static void
add_alone(struct design *d)
{
    add_sbd(d, "0");
}

static void
add_levels(struct design *d)
{
    struct resource *r = fencing_add_device(d);

    set_parameter(
        r, "next_level_after", NEXT_LEVEL_AFTER_S "s",
        WHY("The time that EC2 gets, as given to `ocf-aws watchdog`. A stop that EC2 has accepted "
            "goes on after it, and the agent then starts the instance.",
            "EC2 による停止を待つ時間で、`ocf-aws watchdog` に指定した値と同じにする。EC2 "
            "が受け付けた停止はその後も続き、完了するとエージェントがインスタンスを起動する。"));
    set_parameter(
        r, "pcmk_reboot_retries", "1",
        WHY("By default Pacemaker runs a failed agent twice before it tries the next level.",
            "既定値では、Pacemaker は失敗したエージェントを 2 回実行してから次のレベルに進む。"));
    set_parameter(r, "pcmk_action_limit", "-1",
                  WHY("By default fencing waits for a start or monitor of the device, which a "
                      "silent EC2 delays.",
                      "既定値では、フェンシングはデバイスの起動や監視の完了を待つ。EC2 "
                      "が応答しないと、その分だけ遅れる。"));
    OP(RESOURCE(d, "watchdog", "stonith:fence_watchdog", .rank = RANK_FENCE,
                .why = WHY("The second fencing level. Pacemaker knows this device by its id, which "
                           "must be `watchdog`.",
                           "2 番目のフェンシングレベル。Pacemaker は ID "
                           "でこのデバイスを識別するため、ID は `watchdog` にする。")),
       "monitor", "60s", "60s",
       .why = WHY("Nothing depends on a quick result of this monitor.",
                  "この監視の結果は急がないため、間隔を長くする。"));
    settings_put(&d->b.levels,
                 (struct setting){
                     "level-ec2", "fence",
                     .why = WHY("EC2 is the first level for all nodes, and the watchdog the "
                                "second. Never reverse them: Pacemaker skips a watchdog on level 1 "
                                "when the node is lost, and has nothing left when EC2 fails.",
                                "全ノードで、レベル 1 を EC2、レベル 2 "
                                "をウォッチドッグとする。逆にしてはならない。Pacemaker "
                                "は、応答しないノードではレベル 1 "
                                "のウォッチドッグを飛ばすため、EC2 が失敗すると手段がなくなる。")});
    settings_put(&d->b.levels, (struct setting){"level-watchdog", .value = "watchdog"});
    (void)CONSTRAIN(
        &d->b, "rsc_order", pool_format("fence-after-%s", d->name),
        WHY("A device that ran on the lost node starts on another one, and a silent EC2 delays "
            "that. The service must not wait for it. The device fences without being started.",
            "失われたノードにあったデバイスは別のノードで起動し直すが、EC2 "
            "が応答しないと時間がかかるため、サービスを先に起動する。デバイスは起動前でもフェンシン"
            "グできる。"),
        "first", d->anchor, "first-action", "start", "then", "fence", "then-action", "start",
        "kind", "Optional", "symmetrical", "false");
}

static void
add_after_ec2(struct design *d)
{
    const struct list devices = fencing_devices(d);

    d->stops_instances = d->calls_aws = true;
    REFUSE_IF(d, d->v.regions.n > 0, KEY_FENCING,
              "fencing ec2+watchdog is for one region; take fencing ec2.",
              "fencing ec2+watchdog は単一リージョン用です。fencing ec2 を指定してください。");
    if (!HAS(d, "fencing-topology/*")) {
        REFUSE_IF(d, devices.n > 0, KEY_FENCING,
                  "The cluster has the fence device %s without levels. Delete it first, so that "
                  "apply can add both levels, or take fencing ec2.",
                  "クラスターには、レベルのないフェンスデバイス %s "
                  "があります。先に削除するか、fencing ec2 を指定してください。",
                  words(devices));
        add_levels(d);
    }
    add_sbd(d, NEXT_LEVEL_AFTER_S);
}

const struct part fencing_watchdog = {"watchdog", .add = add_alone};
const struct part fencing_ec2_watchdog = {"ec2+watchdog", .add = add_after_ec2};
