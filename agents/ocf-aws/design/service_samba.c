/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A share of Samba, without a domain. */
#include "design/parts.h"

static void
settle(struct design *d)
{
    d->has_topic[TOPIC_SAMBA] = true;
    d->needs_data = d->has_one_port = d->is_restarted = true;
    d->address_rank = RANK_LATE_ADDRESS;
    d->v.port = or_else(d->v.port, "445");
}

static void
add_settings(struct design *d)
{
    struct file *f = blueprint_file(&d->b, "smb.conf");

    LINE(f, AS_ABOVE, "[global]\nserver role = standalone server");
    LINE(f, WHY("Both nodes appear as the same server.", "両ノードを同じサーバーとして見せる。"),
         "netbios name = %s", d->name);
    LINE(f, AS_ABOVE, "disable netbios = yes\nsmb ports = %s\nload printers = no", d->v.port);
    LINE(f,
         WHY("The passwords move with the data. Other state stays on the node: the check writes "
             "there, and writes to DRBD wait for fencing.",
             "パスワードはデータとともに引き継ぐ。DRBD "
             "への書き込みはフェンシングを待つため、監視が書き込むその他の状態はノードに置く。"),
         "passdb backend = tdbsam:%s/samba/passdb.tdb", d->v.directory);
    LINE(f, AS_ABOVE, "[%s]\npath = %s/data\nread only = no", d->name, d->v.directory);
    LINE(f,
         WHY("A client's flush returns once both disks have the data.",
             "クライアントのフラッシュは、両方のディスクに書き込んでから完了する。"),
         "strict sync = yes");
}

static void
add(struct design *d)
{
    const struct list others = FIND(
        d, "resources//primitive[@id!='%s'][*/nvpair[@name='start'][starts-with(@value, 'smbd ')]]",
        id_of(d, "samba"));
    const char *option = pool_format("--configfile=%s/smb.conf", d->v.directory);
    struct resource *r = piece_generic_service(
        d, "samba",
        WHY("The cluster starts Samba instead of systemd. Clients must open their files again "
            "after a failover.",
            "systemd に代わり、クラスターが Samba "
            "を起動する。フェイルオーバー後、クライアントはファイルを開き直す必要がある。"));

    design_require(d, KEY_SAMBA_USER, AS_ABOVE);
    REFUSE_IF(d, others.n > 0, KEY_SERVICE,
              "A cluster can have only one Samba; add a share to the smb.conf of %s.",
              "Samba はクラスターに 1 つだけです。%s の smb.conf に共有を追加してください。",
              words(others));
    list_add(&d->packages, "samba");
    list_add(&d->secrets, "password");
    list_add_all(&d->labels,
                 list_of(pool_format(
                     "samba_share_t=%1$s/data samba_etc_t=%1$s/smb.conf samba_var_t=%1$s/samba",
                     d->v.directory)));
    set_parameter(r, "start", pool_format("smbd --daemon %s", option),
                  WHY("The configuration is on the disk, so both nodes have the same.",
                      "両ノードで同じ設定になるよう、設定ファイルはディスク上に置く。"));
    set_parameter(r, "stop", pool_format("smbcontrol %s smbd shutdown", option), AS_ABOVE);
    set_parameter(r, "check", pool_format("smbcontrol %s smbd ping", option),
                  WHY("The server must answer a message, and accept a connection.",
                      "サーバーがメッセージに応答し、接続を受け付けることを確認する。"));
    set_parameter(r, "check_port", d->v.port, AS_ABOVE);
    add_settings(d);
}

const struct part service_samba = {"samba", settle, add};
