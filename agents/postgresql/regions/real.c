/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "regions/real.h"

#include "actions/pair.h"
#include "regions/databases.h"
#include "regions/files.h"
#include "regions/heartbeat.h"
#include "regions/pacemaker.h"
#include "regions/ways.h"
#include "server/life.h"
#include "server/passive.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>

#define LOCK_FILE "/run/ocf-aws-postgresql-watch.lock"

constexpr int LOCK_PAUSE_MS = 20;

static struct node *
db_of(const struct site *s)
{
    return region_of(s)->db;
}

static struct replica *
replica_of(const struct site *s)
{
    return &region_of(s)->world->replica;
}

/* --- what the resource of the database does in the same way --- */

static int
read_data(struct site *s, struct data_view *ret)
{
    return DO(db_of(s), read_data, ret);
}

static int
review_volumes(struct site *s, enum volume_state *ret)
{
    return DO(db_of(s), review_volumes, ret);
}

static int
ask(struct site *s, size_t peer, struct position own_end, struct source_view *ret)
{
    return DO(db_of(s), ask, member_of(s, peer), own_end, ret);
}

static int
shut_down(struct site *s)
{
    return DO(db_of(s), shut_down);
}

static int
save_wal(struct site *s, size_t source, struct position from, struct position to)
{
    return DO(db_of(s), save_wal, member_of(s, source), from, to);
}

static int
rewind_data(struct site *s, size_t source)
{
    replica_of(s)->has_far_source = source >= PEER_REMOTE;
    return DO(db_of(s), rewind, member_of(s, source));
}

static int
store_record(struct site *s, const struct promotion *p)
{
    return DO(db_of(s), store_record, p);
}

static int
choose(struct site *s)
{
    return pair_choose(db_of(s));
}

/* --- the copy --- */

/* Soon after a rewind or a new copy, the WAL on disk is not enough. */
static bool
is_recoverable(struct site *s, struct position end)
{
    const struct server *server = region_of(s)->server;
    struct control c;

    end.origin = nullptr;
    return !data_is_new_copy(server) && control_read(server, &c, s->e) == 0 && c.backup_lsn == 0 &&
           !is_later(c.needed, end);
}

static int
start_copy(struct site *s, size_t source, struct position end)
{
    return passive_start(replica_of(s), address_of(s, PEER_OWN),
                         source == NO_PEER ? nullptr : address_of(s, source), end, s->e);
}

static int
admit(struct site *s, size_t source)
{
    return source == NO_PEER ? replica_withdraw_password(replica_of(s), s->e)
                             : replica_renew_password(replica_of(s), address_of(s, source), s->e);
}

static bool
opens_as_standby(struct site *s, struct position end)
{
    return passive_opens(replica_of(s), end);
}

static int
complete_recovery(struct site *s, struct position end)
{
    return passive_complete_recovery(replica_of(s), end, s->e);
}

static void
note_places(struct site *s, uint64_t epoch, bool is_active)
{
    if (is_active) {
        heartbeat_note_place(s, epoch);
    }
    (void)!ways_note_reached(s, epoch);
}

static const struct site_effects real_site_effects = {
    .read_state = files_read_state,
    .read_data = read_data,
    .review_volumes = review_volumes,
    .read_copy = heartbeat_read_copy,
    .is_recoverable = is_recoverable,
    .read_ticket = pacemaker_read_ticket,
    .recall_ticket = pacemaker_recall_ticket,
    .read_cluster = pacemaker_read_cluster,
    .read_shown = pacemaker_read_shown,
    .would_promote = ways_would_promote,
    .describe = databases_describe,
    .ask = ask,
    .has_remote_copy = heartbeat_has_remote_copy,
    .have_clients_left = ways_have_clients_left,
    .shut_down = shut_down,
    .start_copy = start_copy,
    .admit = admit,
    .beat = heartbeat_write,
    .save_wal = save_wal,
    .rewind = rewind_data,
    .opens_as_standby = opens_as_standby,
    .complete_recovery = complete_recovery,
    .store_passive = files_store_passive,
    .store_origin = files_store_origin,
    .store_lineage = files_store_lineage,
    .store_record = store_record,
    .store_superseded = files_store_superseded,
    .store_replicated = files_store_replicated,
    .note_intent = files_note_intent,
    .drop_intent = files_drop_intent,
    .grant = pacemaker_grant,
    .revoke = pacemaker_revoke,
    .set_member = pacemaker_set_member,
    .choose = choose,
    .ask_turn = pacemaker_ask_turn,
    .end_turn = pacemaker_end_turn,
    .show = pacemaker_show,
    .guard_ways = ways_guard,
    .forget_failures = ways_forget_failures,
    .note_places = note_places,
};

/* --- the region --- */

void
region_read_clock(struct region *r)
{
    r->site.now_s = r->db->now_s = (uint64_t)deadline_wall_s(r->server->deadline);
}

struct site *
region_open(struct region *r, struct node *db, const char *watcher)
{
    struct world *w = world_of(db);

    *r = (struct region){.site = {.effects = &real_site_effects,
                                  .world = r,
                                  .names = {db->names[db->self], db->names[1 - db->self]},
                                  .n = PEER_REMOTE + w->n_remote,
                                  .e = db->e},
                         .db = db,
                         .world = w,
                         .server = &w->server,
                         .watcher = watcher,
                         .lock_fd = -1};
    region_read_clock(r);
    return &r->site;
}

void
region_done(struct region *r)
{
    region_release(r);
    cib_done(&r->cib);
}

/* Any user who can read the file could hold the lock. */
int
region_hold(struct region *r, uint64_t wait_ms)
{
    const struct deadline d = deadline_cap(r->server->deadline, wait_ms);

    if (r->lock_fd < 0) {
        r->lock_fd = open(LOCK_FILE, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    }
    while (r->lock_fd < 0 || flock(r->lock_fd, LOCK_EX | LOCK_NB) < 0) {
        if (r->lock_fd < 0 || errno != EWOULDBLOCK) {
            return file_error("lock", LOCK_FILE, r->site.e);
        }
        if (deadline_sleep(d, LOCK_PAUSE_MS) < 0) {
            return err_set(r->site.e, ERR_CONFLICT, "the copy of the database is busy");
        }
    }
    region_read_clock(r);
    return 0;
}

void
region_release(struct region *r)
{
    base_close_p(&r->lock_fd);
    r->lock_fd = -1;
}

int
region_stop_copy(struct region *r)
{
    return files_is_passive(r->world) ? shut_down(&r->site) : 0;
}
