/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The table of the conversions, with those that only set a value. */
#include "upgrade/conversions.h"

#include "upgrade/database.h"
#include "upgrade/disk.h"
#include "upgrade/patch.h"
#include "upgrade/replication.h"

#define PROGRAMS "/usr/libexec/ocf-aws/"

static enum status
use_own_provider(struct operation *, const struct outdated *x, struct xml_document *patch)
{
    xml_set_attribute(patch_place(patch, x->resource), "provider", "ocf-aws");
    return STATUS_OK;
}

static enum status
correct_scores(struct operation *, const struct outdated *x, struct xml_document *patch)
{
    xml_set_attribute(patch_place(patch, x->element), "value", "0 0 1000 10000");
    return STATUS_OK;
}

static enum status
watch_workers(struct operation *, const struct outdated *x, struct xml_document *patch)
{
    patch_setting(patch, x->resource, "instance_attributes", "external_monitor30_cmd",
                  PROGRAMS "nginx-accepts");
    patch_setting(patch, x->element, "instance_attributes", "OCF_CHECK_LEVEL", "30");
    return STATUS_OK;
}

const struct conversion conversions[N_OUTDATED] = {
    [OUTDATED_DISK_AGENT] =
        {
            {"use ocf:ocf-aws:drbd, which notices a volume that was restored from a snapshot",
             "スナップショットから復元したボリュームを検知する ocf:ocf-aws:drbd を使う"},
            .edit = use_own_provider,
        },
    [OUTDATED_DISK_SCORES] =
        {
            {"correct adjust_master_score, so that no disk is promoted during its resync",
             "再同期中のディスクが昇格しないよう、adjust_master_score を修正する"},
            .edit = correct_scores,
        },
    [OUTDATED_DISK_NODES] =
        {
            {"keep the disk and its check from nodes that are added later",
             "後から追加したノードでは、ディスクとその監視を起動しない"},
            .edit = disk_confine,
        },
    [OUTDATED_VOLUME_CHECK] =
        {
            {"use ocf:ocf-aws:Filesystem, so that a full volume fences no node",
             "ボリュームが満杯でもフェンシングしないよう、ocf:ocf-aws:Filesystem を使う"},
            .edit = use_own_provider,
        },
    [OUTDATED_NGINX_MONITOR] =
        {
            {"let the monitor notice workers of nginx that hang",
             "nginx のワーカーのハングを監視で検知する"},
            .edit = watch_workers,
        },
    [OUTDATED_DATABASE_ON_DISK] =
        {
            {"use ocf:aws:postgresql, so that a wrong setting or a slow stop fences no node",
             "設定の誤りや停止の遅れでフェンシングしないよう、ocf:aws:postgresql を使う"},
            .edit = database_use_own_agent,
            .needs_database_agent = true,
        },
    [OUTDATED_REPLICATION_FILES] =
        {
            {"convert node.conf, and remove the former agent's files and the drop-in of Corosync",
             "node.conf を変換し、以前のエージェントのファイルと Corosync "
             "のドロップインを削除する"},
            .apply = replication_convert_files,
            .is_early = true,
        },
    [OUTDATED_REPLICATION] =
        {
            {"once all nodes have converted their files, use ocf:aws:postgresql, and end "
             "maintenance mode",
             "全ノードのファイルを変換した後、ocf:aws:postgresql を使い、メンテナンスモードを"
             "終了する"},
            .edit = replication_convert_database,
            .needs_database_agent = true,
            .ends_maintenance = true,
        },
    [OUTDATED_REPLICATION_COPY] =
        {
            {"use ocf:aws:postgresql for the copy of the other region's database, too",
             "もう一方のリージョンのデータベースの複製にも ocf:aws:postgresql を使う"},
            .edit = replication_convert_copy,
            .needs_database_agent = true,
        },
    [OUTDATED_DISK_HANDLER] =
        {
            {"run DRBD's handler through drbd-fence-peer, so that writes wait for fencing",
             "書き込みがフェンシングを待つよう、DRBD のハンドラーを drbd-fence-peer "
             "経由で実行する"},
            .apply = disk_wrap_handler,
        },
    [OUTDATED_DISK_SECRET] =
        {
            {"give the disk the shared secret", "ディスクに共有シークレットを設定する"},
            .apply = disk_give_secret,
        },
};
