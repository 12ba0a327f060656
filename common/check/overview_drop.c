/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Take findings back that a later step of the overview knows better. */
#include "check/overview_steps.h"

size_t
overview_drop(struct overview *o,
              bool (*is_unwanted)(const struct overview *, const struct finding *, const void *),
              const void *arg)
{
    struct findings kept = {0};
    size_t n_dropped = o->findings.n;

    for (const struct finding *f = o->findings.items; f < o->findings.items + o->findings.n; f++) {
        if (!is_unwanted(o, f, arg)) {
            (void)findings_add_copy(&kept, f);
        }
    }
    n_dropped -= kept.n;
    findings_done(&o->findings);
    o->findings = kept;
    return n_dropped;
}
