/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Compare the versions and files that all nodes have. standby_needs.c compares those of services.
 */
#include "verdict/rules.h"

#include <sys/param.h>

static bool
is_same_fact(const struct finding *one, const struct finding *other)
{
    static const char *const differing[] = {"value", "changed", "on", "checked", nullptr};

    return finding_equals(one, other, differing);
}

static void
compare(const struct findings *all, const struct finding *fact, struct findings *ret)
{
    OCF_BUF struct buf values = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_FINDINGS struct findings more = {};
    uint64_t checked_s = UINT64_MAX;
    uint64_t changed_s = 0;
    bool differs = false;

    for (const struct finding *f = all->items; f < all->items + all->n; f++) {
        const char *value = finding_get(f, "value");

        if (is_same_fact(fact, f)) {
            differs = differs || strcmp(value, finding_get(fact, "value")) != 0;
            checked_s = MIN(checked_s, finding_get_number(f, "checked"));
            changed_s = MAX(changed_s, finding_get_number(f, "changed"));
            BUF_CAT(&values, values.len == 0 ? "" : ", ", finding_get(f, "on"), ": ", value);
        }
    }
    /* A node that has not looked since a file was changed may have got the same change. */
    if (!differs || checked_s < changed_s) {
        return;
    }
    if (strcmp(finding_get(fact, "kind"), "version") == 0) {
        FINDING(&more, "version-differs", "name", finding_get(fact, "name"), "values",
                buf_str(&values));
    } else if (strcmp(finding_get(fact, "kind"), "file") == 0) {
        FINDING(&more, "file-differs", "name", finding_get(fact, "name"), "values",
                buf_str(&values));
    }
    findings_merge(ret, &more);
}

void
differences_check(struct overview *o)
{
    OCF_FINDINGS struct findings differences = {};

    for (const struct finding *f = o->findings.items; f < o->findings.items + o->findings.n; f++) {
        if (finding_is(f, "fact") && finding_get(f, "resource")[0] == '\0') {
            compare(&o->findings, f, &differences);
        }
    }
    findings_merge(&o->findings, &differences);
}
