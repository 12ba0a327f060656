/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the model of three nodes assumes about PostgreSQL. */
#include "imitation.h"
#include "nodes_model.h"

#include <assert.h>

static uint8_t
new_mark(struct cluster *c)
{
    const uint8_t mark = (uint8_t)(c->truth.marks + 1);

    assert(mark != 0);
    c->truth.marks |= mark;
    return mark;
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

/* A recovery takes no time. Without standby.signal, the database goes on with its timeline. */
void
database_start(struct cluster *c, size_t i)
{
    struct machine *m = &c->nodes[i];

    m->run.server = m->disk.is_for_standby ? SERVER_STANDBY : SERVER_PRIMARY;
    m->disk.state = m->disk.is_for_standby ? DATA_STANDBY : DATA_UNCLEAN;
}

void
database_commit(struct cluster *c, size_t i)
{
    write_record(c, i, (struct wal_record){.mark = new_mark(c)});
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
        for (size_t k = 0; k < N_NODES; k++) {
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

    if (m->run.server != SERVER_STANDBY || m->run.source == NOBODY) {
        return;
    }
    const struct machine *source = &c->nodes[m->run.source];

    if (source->run.server != SERVER_PRIMARY ||
        history_end(source->disk.history).timeline < history_end(m->disk.history).timeline) {
        return;
    }
    const bool is_promised = !database_is_stray(c, m->run.source);
    const uint8_t marks = history_marks(source->disk.history);

    if (!history_includes(source->disk.history, m->disk.history)) {
        c->truth.violated |= is_promised ? NODES_DIVERGED_FOLLOWS : 0;
        return;
    }
    m->run.is_connected = true;
    m->disk.history = source->disk.history;
    if (is_promised && (marks & ~c->truth.acknowledged) != 0) {
        c->truth.violated |= c->truth.opened == m->run.source ? 0 : NODES_TWO_ACTIVE;
        c->truth.acknowledged |= marks;
    }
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
}

void
database_disconnect(struct cluster *c, size_t i)
{
    for (size_t k = 0; k < N_NODES; k++) {
        c->nodes[k].run.is_connected &= k != i && c->nodes[k].run.source != i;
    }
}
