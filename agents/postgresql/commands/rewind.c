/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/rewind.h"

#include "actions/standby.h"
#include "commands/run.h"
#include "server/config.h"
#include "server/rewind.h"
#include "state/real.h"

#include <glob.h>

void
rewind_require_usable(struct host *h)
{
    if (replica_is_unusable(h->replica)) {
        FAIL("The data is unusable, because a new copy or pg_rewind has not finished. Run: %s",
             "再同期または pg_rewind "
             "が完了していないため、データは使用できません。次を実行してください: %s",
             verb("discard"));
    }
}

/* --- the effects, with their explanations --- */

/* The names end with the time. */
static const char *
last_saved(const char *data, const char *kind)
{
    glob_t found = {};
    const bool is_found = glob(PATH("%s-%sbefore-rewind-*", data, kind), 0, nullptr, &found) == 0;
    const char *path = pool_format("%s", is_found ? found.gl_pathv[found.gl_pathc - 1] : "");

    globfree(&found);
    return path;
}

/* The agent's own effects would skip a copy that the operator has since moved away. */
static int
save_wal(struct node *n, size_t member, struct position from, struct position to)
{
    const struct world *w = world_of(n);
    const int rc = replica_save_wal(&w->replica, w->addresses[member], from, to, n->e);

    if (rc == 0) {
        SAY("the records that the active database lacks are saved in %s",
            "稼働系のデータベースにないレコードを %s に退避しました",
            last_saved(w->server.data, "wal-"));
    }
    if (rc != -ERR_SYSTEM) {
        return rc;
    }
    need("consent:unsaved-wal",
         TEXT("The WAL that the rewind removes cannot be saved: %s.\nAs far as this node knows, no "
              "client was told that these records are committed. If you go on, they are erased "
              "without a copy.",
              "巻き戻しで除かれる WAL を退避できません: %s。\nこのノードの記録では、"
              "これらのレコードのコミット完了はクライアントに通知されていません。"
              "続行すると、これらは退避されずに消去されます。",
              n->e->text));
    return has_got("consent:unsaved-wal") ? 0 : rc;
}

static int
save_data(struct node *n, size_t member, struct position)
{
    const struct world *w = world_of(n);

    SAY("it is not known which commits were acknowledged, so the data is saved first",
        "どのコミットが完了済みか判断できないため、先にデータを退避します");
    if (replica_save_data(&w->replica, w->addresses[member], n->e) < 0) {
        FAIL("The data is not rewound, because it cannot be saved: %s. Save it and any tablespaces "
             "elsewhere, and run: %s",
             "データを退避できないため、巻き戻していません: %s。"
             "データとテーブル空間を別の場所に退避してから実行してください: %s",
             n->e->text, verb("discard"));
    }
    SAY("the data is saved in %s", "データを %s に退避しました", last_saved(w->server.data, ""));
    return 0;
}

static int
rewind_data(struct node *n, size_t member)
{
    const struct world *w = world_of(n);

    SAY("rewinding the database", "データベースを巻き戻しています");
    if (real_effects.rewind(n, member) == 0) {
        return 0;
    }
    /* pg_rewind cannot use the connections that are kept for replication. */
    if (strstr(n->e->text, "connection to server ") != nullptr &&
        !replica_is_unusable(&w->replica)) {
        FAIL("%s\nThe data is not rewound. If the active database has no free connection, end some "
             "of its sessions. Then run: %s",
             "%s\n巻き戻していません。稼働系に空き接続がない場合はセッションをいくつか終了し、次を"
             "実行してください: %s",
             n->e->text, verb("rejoin"));
    }
    FAIL("%s\nIf this persists, save %s and any tablespaces, and run: %s",
         "%s\n解消しない場合は、%s とテーブル空間を退避してから実行してください: %s", n->e->text,
         w->server.data, verb("discard"));
}

/* --- the repair --- */

/* The repair leaves alone both the data that needs no rewind and the data that allows none. */
static void
require_covered(struct host *h, size_t active)
{
    struct data_view data = {};
    struct source_view source = {};

    must(h, DO(&h->node, read_data, &data));
    must(h, DO(&h->node, ask, active, data.end, &source));
    const struct rewind_facts f = {
        .end = data.end, .shared = source.shared, .record = data.record.state};

    if (may_rewind(&f) == REWIND_NEEDLESS) {
        SAY("the active database has all records of this one",
            "このデータベースの WAL レコードは、すべて稼働系にあります");
    } else if (is_stray(&data.record)) {
        FAIL("This database was promoted outside the cluster, and is not rewound. Save what you "
             "need "
             "from %s and any tablespaces, and run: %s",
             "このデータベースはクラスターの外で昇格されたため、巻き戻しません。%s "
             "とテーブル空間から必要なデータを退避し、次を実行してください: %s",
             h->data, verb("discard"));
    } else {
        FAIL("This database may have acknowledged commits that the active one lacks. Save %s and "
             "any "
             "tablespaces, and run: %s",
             "このデータベースには、稼働系にない完了済みのコミットがある可能性があります。%s "
             "とテーブル空間を退避してから実行してください: %s",
             h->data, verb("discard"));
    }
}

void
rewind_to(struct host *h, size_t active)
{
    struct effects explained = real_effects;
    struct node n = h->node;

    explained.save_wal = save_wal;
    explained.save_data = save_data;
    explained.rewind = rewind_data;
    n.effects = &explained;
    progress_begin((const char *const[]){nullptr}, 0);
    must(h, clone_repair(&n, active));
    progress_end();
    if (!data_is_new_copy(h->server)) {
        require_covered(h, active);
    }
}

void
rewind_require_wal(struct host *h, size_t active)
{
    OCF_BUF struct buf restore_command = BUF_INIT(SMALL_FILE_MAX);
    struct data_view data = {};

    if (data_is_new_copy(h->server)) {
        return;
    }
    must(h, DO(&h->node, read_data, &data));
    /* The name of a segment begins with its timeline. */
    const struct segment_name last = segment_at(data.end, h->world.control.segment_size);
    const char *is_kept = host_ask(
        h, h->world.addresses[active],
        pool_format("SELECT min(substr(name, 9) COLLATE \"C\") <= '%s' "
                    "FROM pg_ls_dir('pg_wal', false, false) name WHERE name ~ '^[0-9A-F]{24}$'",
                    last.text + 8));

    if (is_kept == nullptr) {
        fail_with(&h->e);
    }
    must(h, config_get(h->server, nullptr, "restore_command", &restore_command, &h->e));
    if (strcmp(is_kept, "t") != 0 &&
        strspn(buf_str(&restore_command), "\n") == restore_command.len) {
        FAIL("The active database no longer has the WAL that this one needs. Run: %s",
             "このデータベースに必要な WAL は、稼働系に残っていません。次を実行してください: %s",
             verb("discard"));
    }
}
