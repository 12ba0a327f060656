/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/checkpoint.h"

#include "checks/subject.h"
#include "commands/cluster.h"

/*
 * After a promotion, each node reads its last segment of WAL, and the standbys receive that twice
 * before they confirm a commit. A new segment is short. Only a superuser may begin one.
 */
static const char new_segment[] =
    "SELECT pg_switch_wal() FROM pg_walfile_name_offset(pg_current_wal_lsn()) "
    "WHERE file_offset > 2 * 1024 * 1024";

static int
write_checkpoints(struct subject *db, const char *active, struct err *e)
{
    OCF_FREE char *address = known_postgresql_address(db->cib, db->resource, active);
    OCF_BUF struct buf conninfo = BUF_INIT(SMALL_FILE_MAX);
    OCF_SESSION struct session *session = nullptr;
    const bool is_here = strcmp(active, db->node) == 0;
    const struct deadline d = db->server.deadline;

    TRY(owner_find(&db->server, e));
    if (is_here) {
        TRY(subject_open(db, nullptr, &session, e));
    } else if (address != nullptr) {
        replica_conninfo(&db->replica, address, &conninfo);
        TRY(sql_open(&db->server, buf_str(&conninfo), nullptr, &session, e));
    } else {
        return err_set(e, ERR_NOT_FOUND, "only %s can log in to this database", active);
    }
    TRY(sql_ask(session, "CHECKPOINT", d, nullptr, e));
    TRY(is_here ? sql_ask(session, new_segment, d, nullptr, e) : 0);
    /* The second one writes what clients have changed during the first. */
    return sql_ask(session, "CHECKPOINT", d, nullptr, e);
}

void
command_checkpoint(struct host *h, const char *const arguments[])
{
    const struct cib *c = cluster_cib(h);
    struct subject db = {
        .cib = c, .resource = resource_find(c, arguments[0]), .node = arguments[2]};

    if (db.resource == nullptr) {
        FAIL("The cluster has no resource %s.", "クラスターにリソース %s はありません。",
             arguments[0]);
    }
    subject_describe(&db, h->ctx.deadline);
    must(h, write_checkpoints(&db, arguments[1], &h->e));
}
