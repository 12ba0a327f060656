/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Compare the facts that node_facts.c has listed on each node. */
#include "check/overview_steps.h"

static bool
is_same_fact(const struct finding *one, const struct finding *other)
{
    static const char *const differing[] = {"value", "on", "checked", NULL};

    return finding_equals(one, other, differing);
}

/* takeover_check() has removed a service's facts of the nodes that never run it. */
static bool
matters(const struct overview *o, const struct finding *f)
{
    const char *resource = finding_get(f, "resource");
    const struct service *s = services_containing(o->cib, &o->services, resource);

    return resource[0] == '\0' || (s != NULL && s->state == SERVICE_RUNNING);
}

static struct finding *
add_difference(const char *kind, bool is_missing, struct findings *ret)
{
    if (strcmp(kind, "version") == 0) {
        return FINDING(ret, "version-differs");
    }
    if (strcmp(kind, "user") == 0) {
        return FINDING(ret, "user-differs");
    }
    return is_missing ? FINDING(ret, "file-missing") : FINDING(ret, "file-differs");
}

static void
compare(const struct findings *all, const struct finding *fact, struct findings *ret)
{
    OCF_BUF struct buf values = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_BUF struct buf lacking = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_FINDINGS struct findings more = {0};
    struct finding *new = NULL;
    bool differs = false;

    for (const struct finding *f = all->items; f < all->items + all->n; f++) {
        const char *value = finding_get(f, "value");

        if (!is_same_fact(fact, f)) {
            continue;
        }
        differs = differs || strcmp(value, finding_get(fact, "value")) != 0;
        BUF_CAT(&values, values.len == 0 ? "" : ", ", finding_get(f, "on"), ": ",
                value[0] == '\0' ? "-" : value);
        if (value[0] == '\0') {
            BUF_CAT(&lacking, lacking.len == 0 ? "" : ", ", finding_get(f, "on"));
        }
    }
    if (differs) {
        new = add_difference(finding_get(fact, "kind"), lacking.len > 0, &more);
        finding_set(new, "resource", finding_get(fact, "resource"));
        finding_set(new, "name", finding_get(fact, "name"));
        finding_set(new, "values", buf_str(&values));
        finding_set(new, "lacking", buf_str(&lacking));
        findings_merge(ret, &more);
    }
}

void
differences_check(struct overview *o)
{
    OCF_FINDINGS struct findings differences = {0};

    for (const struct finding *f = o->findings.items; f < o->findings.items + o->findings.n; f++) {
        if (finding_is(f, "fact") && matters(o, f)) {
            compare(&o->findings, f, &differences);
        }
    }
    findings_merge(&o->findings, &differences);
}
