/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "rules/position.h"

/* Two promotions at one place give their timelines the same number, and differ only by epoch. */
static bool
is_same_timeline(const struct position *a, const struct position *b)
{
    while (a->timeline == b->timeline && (a->epoch == b->epoch || a->epoch == 0 || b->epoch == 0)) {
        a = a->origin;
        b = b->origin;
        if (a == nullptr || b == nullptr) {
            return true;
        }
        if (a->lsn != b->lsn) {
            break;
        }
    }
    return false;
}

struct position
shared_end(struct position a, struct position b)
{
    const struct position *p = &a;

    while (p->timeline > b.timeline && p->origin != nullptr) {
        p = p->origin;
    }
    if (p->timeline > b.timeline) {
        b.lsn = UINT64_MAX;
        return b;
    }
    return is_same_timeline(p, &b) ? *p : (struct position){};
}

bool
includes(struct position a, struct position b)
{
    const struct position shared = shared_end(a, b);

    return !position_exists(b) || (position_exists(shared) && shared.lsn >= b.lsn);
}

bool
is_later(struct position a, struct position b)
{
    if (a.epoch != b.epoch && position_exists(a) && position_exists(b) &&
        !position_exists(shared_end(a, b)) && !position_exists(shared_end(b, a))) {
        return a.epoch > b.epoch;
    }
    /* A timeline has a higher number than its ancestors. */
    return a.timeline != b.timeline ? a.timeline > b.timeline : a.lsn > b.lsn;
}
