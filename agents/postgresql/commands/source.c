/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/source.h"

#include "commands/cluster.h"

static int
examine(struct host *h, size_t member)
{
    struct world *w = &h->world;
    /* This node may have no data, and only the end and the record of the other one matter. */
    const struct control none = {.segment_size = 16 << 20};
    struct source_view view;

    TRY(replica_ask(h->replica, w->addresses[member], &none, (struct position){}, &w->memory, &view,
                    &h->e));
    /* The names of the other region's nodes are not known here. */
    const char *name = member < h->node.n ? h->node.names[member] : view.record.node;
    const struct promotion record = review_record(&(struct record_facts){
        .self = name, .end = view.end, .has_written = true, .own = &view.record});

    /* In maintenance mode a stray's own node does not notice. The word of the cluster counts more.
     */
    if (!is_stray(&record) ||
        (member < h->node.n && cluster_runs(h) && cluster_has_promoted_on(h, name))) {
        return 0;
    }
    return err_set(&h->e, ERR_CONFLICT, "%s: it was promoted outside the cluster",
                   w->addresses[member]);
}

static size_t
find_among(struct host *h, size_t n)
{
    const char *reasons = "";

    for (size_t i = 0; i < n; i++) {
        if (i == h->node.self) {
            continue;
        }
        if (examine(h, i) == 0) {
            return i;
        }
        /* A signal must not look like the silence of all nodes. */
        host_pause(h, 1);
        reasons = pool_format("%s%s%s", reasons, reasons[0] == '\0' ? "" : "; ", h->e.text);
    }
    (void)err_set(&h->e, ERR_NOT_FOUND, "%s", reasons);
    return NO_MEMBER;
}

size_t
source_find(struct host *h)
{
    return find_among(h, h->node.n);
}

size_t
source_find_anywhere(struct host *h)
{
    return find_among(h, h->node.n + h->world.n_remote);
}
