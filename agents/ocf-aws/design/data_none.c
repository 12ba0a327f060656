/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A service that has no data, or sees to it itself. */
#include "design/parts.h"

static void
add(struct design *d)
{
    const char *left = record_get(d->cib, d->name, RECORD_LEFT_DATA);

    REFUSE_IF(d, d->v.disk.n > 0, KEY_DISK, "disk needs data disk.",
              "disk には data disk が必要です。");
    REFUSE_IF(d, d->needs_data, KEY_DATA,
              "service %s would lose its data in a failover; take data disk.",
              "service %s は、フェイルオーバーでデータを失います。data disk を指定してください。",
              d->v.service);
    REFUSE_IF(d, is_set(left) && !d->is_installed, KEY_DATA,
              "%s has left its data in %s, but would start without it. Give the former disk or "
              "data. To go on without that data, run: crm_attribute --name %s --delete",
              "%s のデータが %s に残っていますが、この指定では使用されません。以前の disk または "
              "data を指定してください。データを引き継がない場合は、次を実行してください: "
              "crm_attribute --name %s --delete",
              d->name, left, record_name(d->name, RECORD_LEFT_DATA));
}

const struct part data_none = {"none", .add = add};
