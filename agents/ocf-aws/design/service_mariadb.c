/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "design/parts.h"

static void
settle(struct design *d)
{
    const char *former = pool_format("/run/%s-mariadb", d->name);
    const bool has_former = is_same(design_parameter(d, id_of(d, "mariadb"), "socket"),
                                    pool_format("%s/socket", former));

    d->needs_data = d->has_one_port = d->moves_beside = d->is_restarted = true;
    d->address_rank = RANK_LATE_ADDRESS;
    d->v.port = or_else(d->v.port, "3306");
    /* SELinux lets MariaDB create its socket below /run/mysql. Clients rely on the socket of an
     * installed service. */
    d->run_directory = has_former ? former : pool_format("/run/mysql/%s", d->name);
}

static void
add_settings(struct design *d)
{
    struct file *f = blueprint_file(&d->b, "my.cnf");

    LINE(f, AS_ABOVE, "[client]\nsocket = %s/socket\n[mysqld]\nport = %s", d->run_directory,
         d->v.port);
    if (!is_set(d->v.import)) {
        LINE(f, AS_ABOVE, "character_set_server = utf8mb4\nskip_name_resolve = 1");
    }
    LINE(f,
         WHY("A commit is acknowledged once both disks have it. Only InnoDB keeps this promise.",
             "両方のディスクに書き込んでからコミットを完了する。これを保証できるのは InnoDB "
             "だけである。"),
         "innodb_flush_log_at_trx_commit = 1");
    LINE(f, AS_ABOVE, "sync_binlog = 1");
}

static void
add(struct design *d)
{
    const char *directory = d->v.directory;
    const char *log = pool_format("/var/log/%s-mariadb.log", d->name);
    struct resource *r = design_add_main(
        d, "mariadb", "ocf:heartbeat:mysql",
        WHY("MariaDB runs on the active node only, and knows nothing of the replication.",
            "MariaDB は稼働系ノードだけで動き、レプリケーションを意識しない。"));

    list_add_all(&d->packages, list_of("mariadb MariaDB"));
    list_add_all(&d->labels, list_of(pool_format(
                                 "mysqld_db_t=%s/mariadb mysqld_etc_t=%s/my.cnf mysqld_log_t=%s",
                                 directory, directory, log)));
    list_add(&d->labels,
             is_set(d->v.import) ? pool_format("mysqld_etc_t=%s/mariadb-tls", directory) : "");
    set_parameter(
        r, "binary", "/usr/bin/mysqld_safe",
        WHY("The paths of MariaDB. Its configuration is on the disk, so both nodes have the same.",
            "MariaDB のパス。両ノードで同じ設定になるよう、設定ファイルはディスク上に置く。"));
    set_parameter(r, "config", pool_format("%s/my.cnf", directory), AS_ABOVE);
    set_parameter(r, "datadir", pool_format("%s/mariadb", directory), AS_ABOVE);
    set_parameter(r, "pid", pool_format("%s/pid", d->run_directory), AS_ABOVE);
    set_parameter(r, "socket", pool_format("%s/socket", d->run_directory), AS_ABOVE);
    set_parameter(r, "log", log, AS_ABOVE);
    set_parameter(r, "test_table", "mysql.global_priv",
                  WHY("The monitor reads this table as root, through the socket.",
                      "監視では、ソケット経由で root としてこのテーブルを読む。"));
    piece_database_on_disk(d, r, "10");
    add_settings(d);
}

const struct part service_mariadb = {"mariadb", settle, add};
