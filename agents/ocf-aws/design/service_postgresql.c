/* SPDX-License-Identifier: GPL-2.0-or-later */
/* PostgreSQL. With its own replication, data_replication.c has the resources. */
#include "design/parts.h"

#include <glob.h>

/* Return the directory of the newest pg_ctl, or "". */
static const char *
find_programs(void)
{
    static const char *const patterns[] = {"/usr/lib/postgresql/*/bin/pg_ctl",
                                           "/usr/pgsql-*/bin/pg_ctl",
                                           "/usr/lib/postgresql*/bin/pg_ctl", "/usr/bin/pg_ctl"};
    const char *newest = "";

    for (size_t i = 0; i < ARRAY_LEN(patterns) && !is_set(newest); i++) {
        glob_t found;

        if (glob(patterns[i], 0, nullptr, &found) != 0) {
            continue;
        }
        for (char **path = found.gl_pathv; *path != nullptr; path++) {
            const char *directory = pool_copy(*path, (size_t)(strrchr(*path, '/') - *path));

            newest = strverscmp(directory, newest) > 0 ? directory : newest;
        }
        globfree(&found);
    }
    return newest;
}

static void
settle(struct design *d)
{
    d->has_topic[TOPIC_POSTGRESQL] = true;
    d->needs_data = d->has_one_port = d->moves_beside = true;
    d->address_rank = RANK_LATE_ADDRESS;
    d->import_links = "all";
    d->sockets = "/run/postgresql";
    d->v.data = or_else(d->v.data, d->nodes.n == 3 ? "replication" : "disk");
    d->v.port = or_else(d->v.port, "5432");
    d->v.programs =
        or_else(d->v.programs, d->old != nullptr ? d->old->v.programs : find_programs());
    /* Only a node can know the directory. */
    d->v.programs = or_else(d->v.programs, d->facts->is_live ? "" : "/usr/bin");
}

static void
add_on_disk(struct design *d)
{
    const char *id = id_of(d, "postgres");
    const struct list rivals =
        FIND(d,
             "resources//primitive[@type='pgsql' or @type='pgsqlms' or @provider='aws' and "
             "@type='postgresql'][@id!='%s'][not(*/nvpair[@name='pgport'])]",
             id);
    const bool has_usual_port = is_same(d->v.port, "5432");
    struct resource *r = design_add_main(
        d, "postgres", "ocf:aws:postgresql",
        WHY("PostgreSQL runs on the active node only, and knows nothing of the replication.",
            "PostgreSQL は稼働系ノードだけで動作し、レプリケーションを意識しない。"));

    REFUSE_IF(d,
              d->is_installed && HAS(d, "resources/group/primitive[@id='%s'][@type='pgsql']", id),
              KEY_SERVICE,
              "The database %s still has the agent ocf:heartbeat:pgsql; first run ocf-aws upgrade, "
              "which converts it without a restart.",
              "データベース %s はまだ ocf:heartbeat:pgsql を使っています。先に ocf-aws upgrade "
              "を実行してください。再起動せずに変換されます。",
              id);
    REFUSE_IF(
        d, rivals.n > 0 && has_usual_port, KEY_PORT,
        "The database %s has port 5432 already; give another port.",
        "ポート 5432 は、データベース %s が使用しています。port で別のポートを指定してください。",
        words(rivals));
    d->is_restarted = true;
    d->admitted = d->v.clients;
    list_add(&d->labels, pool_format("postgresql_db_t=%s/postgresql", d->v.directory));
    set_parameter(r, "bindir", d->v.programs,
                  WHY("The paths of PostgreSQL.", "PostgreSQL のパス。"));
    set_parameter(r, "pgdata", pool_format("%s/postgresql", d->v.directory), AS_ABOVE);
    /* An upgraded database may have its socket in /tmp, and a change would restart it. */
    set_parameter(r, "socketdir", or_else(design_parameter(d, r->id, "socketdir"), d->sockets),
                  AS_ABOVE);
    set_parameter(r, "logfile", pool_format("/var/log/postgresql/%s.log", d->name), AS_ABOVE);
    set_parameter(r, "pgport", has_usual_port ? "" : d->v.port,
                  WHY("The port of the database.", "データベースのポート。"));
    piece_database_on_disk(d, r, nullptr);
}

static void
add(struct design *d)
{
    design_require(
        d, KEY_PROGRAMS,
        WHY("PostgreSQL is not installed here; install it, or name the directory of pg_ctl.",
            "PostgreSQL が見つかりません。インストールするか、pg_ctl "
            "のあるディレクトリを指定してください。"));
    NOTICE_IF(d, is_set(d->v.import) && !d->is_installed,
              "The database keeps its rules in pg_hba.conf. Only if it has none for other machines "
              "does it get one for %s.",
              "pg_hba.conf のルールはそのまま引き継ぎます。他のマシン向けのルールが 1 "
              "つもない場合に限り、%s 用のルールを追加します。",
              words(d->v.clients));
    list_add(&d->packages, "postgresql");
    list_add(&d->labels, "postgresql_log_t=/var/log/postgresql");
    if (d->data == &data_disk) {
        add_on_disk(d);
        return;
    }
    /* The database reads its settings in the second directory, and removes a file in the third. */
    list_add_all(&d->labels,
                 list_of(pool_format("postgresql_db_t=%s postgresql_db_t=/srv/postgresql-node "
                                     "postgresql_db_t=/srv/postgresql-state",
                                     d->data_place)));
}

const struct part service_postgresql = {"postgresql", settle, add};
