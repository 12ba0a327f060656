/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Take the findings from the reports of the nodes, as far as they are about the cluster as it is
 * now. */
#include "check/overview_steps.h"
#include "cluster/resources.h"

#include <sys/param.h>

/* The usual interval of the deep monitor, and the time that this may take beyond its interval. */
#define INTERVAL_S 600
#define LATE_S     180

static bool
is_current(const struct overview *o, const struct report_part *p)
{
    char digest[REPORT_DIGEST_SIZE];

    if (p == NULL || p->at_s == 0) {
        return false;
    }
    report_digest(o->cib, p->kind, p->resource, digest);
    return o->snapshot->is_masked || p->kind == PART_HISTORY || strcmp(digest, p->digest) == 0;
}

/* While Pacemaker shows a failure, cluster_state_check() reports it. */
static bool
is_shown(const struct overview *o, const char *node, const struct finding *of_history)
{
    for (const struct finding *f = o->findings.items; f < o->findings.items + o->findings.n; f++) {
        if (finding_is(f, "action-failed") && strcmp(finding_get(f, "node"), node) == 0 &&
            strcmp(finding_get(f, "resource"), finding_get(of_history, "resource")) == 0) {
            return true;
        }
    }
    return false;
}

static void
take_part(struct overview *o, const char *node, const struct report_part *p)
{
    for (const struct finding *f = p->findings.items; f < p->findings.items + p->findings.n; f++) {
        struct finding *copy = NULL;

        /* A node that cannot be fenced is reported by those that would have to fence it. */
        if ((p->kind == PART_DATABASE && !database_finding_applies(o, node, p, f)) ||
            (p->kind == PART_HISTORY && is_shown(o, node, f)) ||
            (finding_get(f, "own")[0] != '\0' && f->kind->severity != SEVERITY_WARNING &&
             o->snapshot->n_reports > 1)) {
            continue;
        }
        copy = findings_add_copy(&o->findings, f);
        finding_set(copy, "on", node);
        finding_set(copy, "checked", NUMBER(p->at_s));
    }
}

static uint64_t
oldest_allowed_s(const struct overview *o)
{
    const struct xml_node *health =
        xml_select(o->cib->resources, ".//primitive[@type='instance-health']");
    uint64_t interval_s = resource_deep_interval_ms(o->cib, health) / MS_PER_S;

    return o->snapshot->at_s -
           MIN(o->snapshot->at_s, (interval_s > 0 ? interval_s : INTERVAL_S) + LATE_S);
}

void
reported_take(struct overview *o)
{
    OCF_FREE const struct xml_node **nodes =
        xml_select_all(o->plan.before, "nodes/node[@online='true']");

    for (size_t i = 0; nodes[i] != NULL; i++) {
        const struct report *r = snapshot_report(o->snapshot, cib_attribute(nodes[i], "name"));

        for (size_t k = 0; r != NULL && k < r->n; k++) {
            const struct report_part *p = &r->parts[k];

            if (is_current(o, p) && (p->kind == PART_HISTORY || p->at_s >= oldest_allowed_s(o))) {
                take_part(o, r->node, p);
            }
        }
    }
}

/* Return the time of the oldest result that a service needs, or 0 if one is missing. */
static uint64_t
checked_s(const struct overview *o, const struct service *s, const struct report *r)
{
    const struct report_part *fencing = report_find(r, PART_FENCING, "");
    uint64_t oldest_s = is_current(o, fencing) ? fencing->at_s : 0;

    for (size_t i = 0; i < s->n_members; i++) {
        const struct report_part *p = report_find(r, PART_RESOURCE, resource_id(s->members[i]));

        if (resource_is_address(o->cib, s->members[i])) {
            oldest_s = is_current(o, p) ? MIN(oldest_s, p->at_s) : 0;
        }
    }
    return oldest_s;
}

const struct finding_kind *
reported_check_age(struct overview *o, const struct service *s, const char *node,
                   uint64_t *ret_checked_s)
{
    const struct report *r = snapshot_report(o->snapshot, node);
    const struct finding *unread = snapshot_unread(o->snapshot, REPORT_ATTRIBUTE, node);
    OCF_FINDINGS struct findings more = {0};

    *ret_checked_s = checked_s(o, s, r);
    if (*ret_checked_s > 0 && *ret_checked_s >= oldest_allowed_s(o)) {
        return NULL;
    }
    if (unread != NULL) {
        return unread->kind;
    }
    if (xml_select(o->cib->resources, ".//*[@type='instance-health']") == NULL) {
        FINDING(&more, "no-instance-health");
    } else if (r == NULL) {
        FINDING(&more, "no-report", "node", node);
    } else if (*ret_checked_s == 0) {
        FINDING(&more, "report-pending", "node", node);
    } else {
        FINDING(&more, "report-old", "node", node);
    }
    findings_merge(&o->findings, &more);
    return more.items[0].kind;
}
