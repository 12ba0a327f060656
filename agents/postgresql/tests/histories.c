/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "histories.h"

#include <assert.h>

constexpr size_t IDS_MAX = 1 << 16;

struct numbering {
    uint64_t keys[IDS_MAX];
    uint16_t slots[2 * IDS_MAX];
    uint16_t last;
};

static struct position positions[IDS_MAX];
static struct promotion records[IDS_MAX];
static char record_nodes[IDS_MAX][2];
static struct {
    history_id parent;
    uint16_t end;
    uint8_t marks;
} histories[IDS_MAX];

/* The numbers begin at 1. */
static uint16_t
number(struct numbering *n, uint64_t key)
{
    for (uint64_t i = key * 0x9E3779B97F4A7C15U >> 40;; i++) {
        uint16_t *slot = &n->slots[i % ARRAY_LEN(n->slots)];

        if (*slot == 0) {
            assert(n->last < IDS_MAX - 1);
            *slot = ++n->last;
            n->keys[*slot] = key;
        }
        if (n->keys[*slot] == key) {
            return *slot;
        }
    }
}

static uint16_t
position_number(const struct position *p) /* NOLINT(misc-no-recursion) */
{
    static struct numbering known;

    if (p == nullptr || !position_exists(*p)) {
        return 0;
    }
    const uint16_t origin = position_number(p->origin);
    const uint16_t id =
        number(&known, (uint64_t)p->timeline << 48 | p->lsn << 32 | p->epoch << 16 | origin);

    assert(p->lsn <= UINT8_MAX && p->epoch <= UINT8_MAX);
    positions[id] = *p;
    positions[id].origin = origin == 0 ? nullptr : &positions[origin];
    return id;
}

history_id
history_append(history_id h, struct wal_record r)
{
    static struct numbering known;
    const history_id id = number(&known, (uint64_t)h << 32 | (uint64_t)r.writer << 16 |
                                             (uint64_t)r.mark << 8 | r.begins_timeline);
    struct position end = history_end(h);

    if (r.begins_timeline) {
        end.timeline++;
        end.origin = &positions[histories[h].end];
    }
    end.lsn++;
    histories[id].parent = h;
    histories[id].end = position_number(&end);
    histories[id].marks = histories[h].marks | r.mark;
    return id;
}

struct position
history_end(history_id h)
{
    return positions[histories[h].end];
}

uint8_t
history_marks(history_id h)
{
    return histories[h].marks;
}

history_id
history_until(history_id h, uint64_t lsn)
{
    while (history_end(h).lsn > lsn) {
        h = histories[h].parent;
    }
    return h;
}

bool
history_includes(history_id whole, history_id part)
{
    return history_until(whole, history_end(part).lsn) == part;
}

record_id
record_number(const struct promotion *p)
{
    static struct numbering known;

    if (p->state == RECORD_MISSING) {
        return 0;
    }
    const uint16_t base = position_number(&p->base);
    const record_id id = number(&known, (uint64_t)p->state << 48 | (uint64_t)p->node[0] << 32 |
                                            p->epoch << 16 | base);

    record_nodes[id][0] = p->node[0];
    records[id] = (struct promotion){
        .state = p->state, .epoch = p->epoch, .node = record_nodes[id], .base = positions[base]};
    return id;
}

const struct promotion *
record_numbered(record_id id)
{
    return &records[id];
}
