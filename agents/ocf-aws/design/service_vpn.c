/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Only the gateways of a VPN. part_gateways.c has their resources. */
#include "design/parts.h"

static void
settle(struct design *d)
{
    d->refuses_disk = true;
    d->group = "";
    d->anchor = id_of(d, "routes");
}

static void
add(struct design *d)
{
    design_require(d, KEY_VPN_CONNECTION, AS_ABOVE);
    REFUSE_IF(d, d->ways.n > 0, KEY_SERVICE,
              "service vpn moves routes, and has no address of its own.",
              "service vpn はルートを切り替えるサービスで、独自のアドレスは持ちません。");
    REFUSE_IF(d, d->v.ticket, KEY_TICKET,
              "The gateways of both regions always run; leave out ticket.",
              "ゲートウェイは両リージョンで常に稼働します。ticket を外してください。");
    list_add(&d->mains, d->anchor);
    if (list_has(d->followers, MARKER)) {
        (void)blueprint_colocate(&d->b, MARKER "-with-routes", MARKER, d->anchor, false,
                                 why_marker);
    }
}

const struct part service_vpn = {"vpn", settle, add};
