/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the models of two and three nodes assume about PostgreSQL. */
#include "imitation.h"

#include <assert.h>

static uint8_t
new_mark(struct cluster *c)
{
    const uint8_t mark = (uint8_t)(c->truth.marks + 1);

    assert(mark != 0);
    c->truth.marks |= mark;
    return mark;
}

static identity
new_identity(struct cluster *c)
{
    return c->n == 2 ? ++c->last_identity : 0;
}

static void
write_record(struct cluster *c, size_t i, struct wal_record r)
{
    r.writer = (uint16_t)(c->clock << 8 | c->truth.n_restores << 4 | i);
    c->nodes[i].disk.history = history_append(c->nodes[i].disk.history, r);
}

bool
database_is_stray(const struct cluster *c, size_t i)
{
    return (history_marks(c->nodes[i].disk.history) & c->truth.by_hand) != 0;
}

static void
acknowledge(struct cluster *c, size_t i)
{
    const uint8_t marks = history_marks(c->nodes[i].disk.history);

    if (!database_is_stray(c, i) && (marks & ~c->truth.acknowledged) != 0) {
        c->truth.violated |= c->truth.opened == i ? 0 : NODES_TWO_ACTIVE;
        c->truth.acknowledged |= marks;
    }
}

void
database_release(struct cluster *c, size_t i)
{
    if (c->nodes[i].run.server == SERVER_PRIMARY && c->nodes[i].run.commits_alone) {
        const uint8_t known = c->truth.acknowledged | history_marks(c->nodes[1 - i].disk.history);

        acknowledge(c, i);
        c->truth.alone[i] |= c->truth.acknowledged & (uint8_t)~known;
    }
}

/* A recovery takes no time. Without standby.signal, the database goes on with its timeline. */
void
database_start(struct cluster *c, size_t i)
{
    struct machine *m = &c->nodes[i];

    m->run.server = m->disk.is_for_standby ? SERVER_STANDBY : SERVER_PRIMARY;
    m->disk.state = m->disk.is_for_standby ? DATA_STANDBY : DATA_UNCLEAN;
    m->run.id = new_identity(c);
    m->run.commits_alone = m->run.is_told_alone;
}

void
database_commit(struct cluster *c, size_t i)
{
    write_record(c, i, (struct wal_record){.mark = new_mark(c)});
    database_release(c, i);
}

void
database_promote(struct cluster *c, size_t i, bool is_by_hand)
{
    struct machine *m = &c->nodes[i];
    const uint8_t mark = is_by_hand ? new_mark(c) : 0;

    write_record(c, i, (struct wal_record){.begins_timeline = true, .mark = mark});
    c->truth.by_hand |= mark;
    m->run.server = SERVER_PRIMARY;
    m->run.is_connected = false;
    m->disk.state = DATA_UNCLEAN;
    m->disk.is_for_standby = false;
}

/* A primary writes a checkpoint, and delivers it to the standbys that are connected. */
void
database_stop(struct cluster *c, size_t i)
{
    struct machine *m = &c->nodes[i];

    if (m->run.server == SERVER_PRIMARY) {
        write_record(c, i, (struct wal_record){});
        for (size_t k = 0; k < c->n; k++) {
            if (c->nodes[k].run.is_connected && c->nodes[k].run.source == i) {
                database_replicate(c, k);
            }
        }
        m->disk.state = DATA_CLOSED;
        c->truth.is_closed_cleanly |= c->truth.opened == i && c->truth.is_still_open;
    }
    database_crash(c, i, SERVER_DOWN);
}

void
database_crash(struct cluster *c, size_t i, enum server_role remains)
{
    c->nodes[i].run.server = (uint8_t)remains;
    c->nodes[i].run.id = 0;
    c->nodes[i].run.commits_alone = false;
    c->truth.is_still_open &= c->truth.opened != i;
    database_disconnect(c, i);
}

/*
 * A standby accepts only a primary, and none on a timeline with a lower number. To one that does
 * not cover it, it reports its own end as flushed, and commits then no longer wait.
 */
void
database_replicate(struct cluster *c, size_t i)
{
    struct machine *m = &c->nodes[i];

    if (m->run.server != SERVER_STANDBY || m->run.source == NOBODY || c->cuts_databases) {
        return;
    }
    struct machine *source = &c->nodes[m->run.source];

    if (source->run.server != SERVER_PRIMARY ||
        history_end(source->disk.history).timeline < history_end(m->disk.history).timeline) {
        return;
    }
    if (!history_includes(source->disk.history, m->disk.history)) {
        c->truth.violated |= database_is_stray(c, m->run.source) ? 0 : NODES_DIVERGED_FOLLOWS;
        return;
    }
    m->run.link = m->run.is_connected ? m->run.link : new_identity(c);
    m->run.is_connected = true;
    source->run.dead_link = 0;
    m->disk.history = source->disk.history;
    c->truth.alone[m->run.source] = 0;
    acknowledge(c, m->run.source);
}

/* A WAL sender reads a new setting at once. */
struct sender
database_sender(const struct cluster *c, size_t i, size_t member, struct place *ret)
{
    const struct running *own = &c->nodes[i].run;
    const struct machine *m = &c->nodes[member];
    const bool is_connected = m->run.is_connected && m->run.source == i;

    *ret = (struct place){};
    if (member == i || own->server != SERVER_PRIMARY || (!is_connected && own->dead_link == 0)) {
        return (struct sender){};
    }
    *ret = is_connected ? to_place(history_end(m->disk.history)) : own->dead_link_end;
    return (struct sender){.id = is_connected ? m->run.link : own->dead_link,
                           .flushed_lsn = ret->lsn,
                           .is_awaited = !own->is_told_alone};
}

void
database_copy(struct cluster *c, size_t i, size_t source)
{
    struct disk *d = &c->nodes[i].disk;

    d->history = c->nodes[source].disk.history;
    d->record = c->nodes[source].disk.record;
    d->state = DATA_STANDBY;
    d->is_for_standby = true;
    d->is_unusable = false;
    c->truth.excused &= (uint8_t)~(1U << i);
    c->truth.alone[i] = c->truth.alone[source] = 0;
}

void
database_disconnect(struct cluster *c, size_t i)
{
    for (size_t k = 0; k < c->n; k++) {
        c->nodes[k].run.is_connected &= k != i && c->nodes[k].run.source != i;
    }
    c->nodes[i].run.dead_link = 0;
}

void
database_fall_silent(struct cluster *c, size_t i)
{
    struct machine *m = &c->nodes[i];

    if (m->run.is_connected) {
        c->nodes[m->run.source].run.dead_link = m->run.link;
        c->nodes[m->run.source].run.dead_link_end = to_place(history_end(m->disk.history));
        m->run.is_connected = false;
    }
}
