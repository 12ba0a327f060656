/* SPDX-License-Identifier: GPL-2.0-or-later */
/* EC2 stops the instance of a lost node. */
#include "design/parts.h"

struct list
fencing_devices(const struct design *d)
{
    return FIND(d, "resources//primitive[@class='stonith'][@type!='fence_watchdog']");
}

const char *
fencing_present(const struct design *d)
{
    const char *name =
        cib_property_name(d->cib, "fencing-watchdog-timeout", "stonith-watchdog-timeout");

    /* A time that is not zero has another digit than 0. */
    if (strpbrk(cib_property(d->cib, name, ""), "123456789") == nullptr) {
        return "ec2";
    }
    return fencing_devices(d).n > 0 ? "ec2+watchdog" : "watchdog";
}

struct resource *
fencing_add_device(struct design *d)
{
    if (fencing_devices(d).n > 0 || d->v.regions.n > 0) {
        return nullptr;
    }
    struct resource *r = RESOURCE(
        d, "fence", "stonith:fence_ec2_instance", .rank = RANK_FENCE,
        .why = WHY("Stops the instance of a lost node. One device fences all nodes of the VPC.",
                   "応答しないノードのインスタンスを停止する。1 つのデバイスで、VPC "
                   "内の全ノードをフェンシングする。"));

    set_parameter(r, "pcmk_reboot_timeout", recommended_fencing_timeout, why_device_wait);
    OP(r, "start", "60s",
       .why = WHY("The start calls the API of EC2, and has time to retry.",
                  "起動時に EC2 の API を呼び出すため、再試行の時間を見込む。"));
    OP(r, "monitor", "60s", "60s", .why = why_device_monitor);
    return r;
}

static void
settle(struct design *d)
{
    d->stops_instances = d->calls_aws = true;
    d->priority = d->nodes.n == 2 ? "10" : "";
}

static void
add(struct design *d)
{
    PROPERTY(d, "priority-fencing-delay", d->nodes.n == 2 ? recommended_fencing_delay : "",
             WHY("When the nodes lose each other, the node with the lower priority is fenced "
                 "first. A takeover from the active node is delayed by as much, so 5 s is only a "
                 "little more than the other node needs to request the stop from EC2.",
                 "ノード間の通信断では、優先度の低いノードを先にフェンシングする。稼働系ノードの故"
                 "障時は、引き継ぎがこの時間だけ遅れる。そのため、残る側が EC2 "
                 "に停止を要求するまでの時間より少し長い 5 秒とする。"),
             .is_optional = fencing_devices(d).n > 0);
    (void)fencing_add_device(d);
}

const struct part fencing_ec2 = {"ec2", settle, add};
