/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the model of two regions assumes about PostgreSQL and the machines. */
#include "region_world.h"

const char *const globe_names[] = {"0", "1", "2", "3"};

uint8_t
globe_marks(const struct globe *w, int n)
{
    return history_marks(w->nodes[n].disk.history);
}

uint8_t
globe_all_marks(const struct globe *w)
{
    uint8_t marks = 0;

    for (int n = 0; n < w->n_nodes; n++) {
        marks |= globe_marks(w, n);
    }
    return marks;
}

uint8_t
globe_time(const struct globe *w, int n)
{
    uint8_t time = 0;

    for (uint8_t marks = globe_marks(w, n) & w->commits; marks != 0; marks >>= 1) {
        time++;
    }
    return time;
}

int
globe_primary(const struct globe *w, int region)
{
    for (int n = region; n < w->n_nodes; n += 2) {
        if (w->nodes[n].run.is_promoted && w->nodes[n].run.server == SERVER_PRIMARY) {
            return n;
        }
    }
    return -1;
}

int
globe_copies(const struct globe *w, int n)
{
    int count = 0;

    EACH_REMOTE(k, w, n)
    {
        count += w->nodes[k].run.is_connected && w->nodes[k].disk.source == n + 1;
    }
    return count;
}

void
globe_write(struct globe *w, int n, struct wal_record r)
{
    r.writer = (uint16_t)(w->clock << 8 | n);
    w->nodes[n].disk.history = history_append(w->nodes[n].disk.history, r);
}

void
globe_begin_timeline(struct globe *w, int n, uint8_t mark)
{
    globe_write(w, n, (struct wal_record){.begins_timeline = true, .mark = mark});
    w->nodes[n].disk.has_written = true;
    w->nodes[n].run.server = SERVER_PRIMARY;
    w->nodes[n].run.is_connected = false;
}

static struct record_facts
record_facts_of(const struct globe *w, int n)
{
    const struct globe_disk *d = &w->nodes[n].disk;

    return (struct record_facts){.self = globe_names[n],
                                 .end = history_end(d->history),
                                 .has_written = d->has_written,
                                 .own = record_numbered(d->record)};
}

void
globe_review(struct globe *w, int n)
{
    const struct record_facts f = record_facts_of(w, n);
    const struct promotion reviewed = review_record(&f);

    w->nodes[n].disk.record = record_number(&reviewed);
}

void
globe_record_promotion(struct globe *w, int n)
{
    const struct record_facts f = record_facts_of(w, n);
    const struct promotion next = record_promotion(&f, ++w->clock);

    w->nodes[n].disk.record = record_number(&next);
}

void
globe_choose(struct globe *w, int n)
{
    struct globe_node *node = &w->nodes[n];

    globe_review(w, n);
    if (is_stray(record_numbered(node->disk.record))) {
        globe_record_promotion(w, n);
    }
    w->nodes[SIBLING(n)].run.is_sure = false;
    node->run.is_sure = true;
    node->disk.is_replicated = node->disk.is_restored = false;
}

/* A source is assumed not to change its history between a comparison and the next watch. */
void
globe_connect(struct course *c, int n)
{
    struct globe *w = c->w;
    struct globe_node *node = &w->nodes[n];
    const int source = node->disk.source - 1;

    if (node->run.server != SERVER_STANDBY || node->run.admission == ADMISSION_NONE || source < 0 ||
        globe_primary(w, source % 2) != source || (w->is_cut && source != SIBLING(n))) {
        return;
    }
    node->run.is_connected = history_includes(w->nodes[source].disk.history, node->disk.history);
    forbid(c, !node->run.is_connected && node->run.admission == ADMISSION_STALE, GLOBE_MIXED);
}

void
globe_stop_server(struct globe *w, int n)
{
    w->nodes[n].run.server = SERVER_DOWN;
    w->nodes[n].run.recalled = 0;
    for (int k = 0; k < w->n_nodes; k++) {
        w->nodes[k].run.is_connected &= k != n && w->nodes[k].disk.source != n + 1;
    }
}

void
globe_switch_off(struct globe *w, int n)
{
    globe_stop_server(w, n);
    w->nodes[n].run = (struct globe_memory){};
    w->has_lost_power = true;
    if (SIBLING(n) < w->n_nodes && !w->nodes[SIBLING(n)].run.is_on) {
        *TICKET(w, n) = (struct globe_ticket){};
    }
}

void
globe_coarsen(struct globe *w)
{
    for (int n = 0; n < w->n_nodes && globe_is_coarse(w); n++) {
        struct globe_node *node = &w->nodes[n];

        node->run.admission = ADMISSION_NONE;
        node->disk.source = node->run.is_connected ? node->disk.source : 0;
        node->disk.superseded = TICKET(w, n)->superseded = (struct globe_supersession){};
    }
}

void
globe_copy(struct globe_disk *to, const struct globe_disk *from)
{
    to->history = from->history;
    to->record = from->record;
    to->lineage = from->lineage;
    to->source = 0;
    to->is_new_copy = true;
    to->is_rewinding = to->has_written = to->ran_as_copy = to->is_restored = false;
}
