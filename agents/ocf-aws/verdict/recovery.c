/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Tell a start that follows a failure from one that an operator has caused. */
#include "cluster/failed_operation.h"
#include "cluster/resources.h"
#include "verdict/rules.h"

#include <sys/param.h>

/* One action of a recovery follows the other within this time. */
constexpr int GAP_S = 15;

static uint64_t
end_s(const struct overview *o, const struct xml_node *op)
{
    return cib_is(op, "op-status", "-1")
               ? o->snapshot->at_s
               : cib_number(op, "last-rc-change") + cib_number(op, "exec-time") / MS_PER_S;
}

static bool
concerns(const struct overview *o, const struct service *s, const struct xml_node *op)
{
    const char *id = resource_id(xml_parent(op));
    const char *action = nullptr;

    return services_containing(o->cib, &o->services, id) == s ||
           (!resource_is_cloned(resource_find(o->cib, id)) &&
            service_order_after(o->cib, s, id, &action) != nullptr);
}

/* Whether actions have followed a failure of the service until now, without a gap. */
static bool
follows_failure(const struct overview *o, const struct service *s)
{
    OCF_FREE const struct xml_node **failures =
        xml_select_all(o->cib->status, "*/lrm/*/*/*[" OPERATION_IS_FAILURE "]");
    OCF_FREE const struct xml_node **ops =
        xml_select_all(o->cib->status, "*/lrm/*/*/*[@interval=0][@operation!='monitor']");
    uint64_t until_s = 0;

    for (size_t i = 0; failures[i] != nullptr; i++) {
        until_s = concerns(o, s, failures[i]) ? MAX(until_s, end_s(o, failures[i])) : until_s;
    }
    for (size_t i = 0; until_s > 0 && ops[i] != nullptr;) {
        if (cib_number(ops[i], "last-rc-change") <= until_s + GAP_S && end_s(o, ops[i]) > until_s &&
            concerns(o, s, ops[i])) {
            until_s = end_s(o, ops[i]);
            i = 0;
        } else {
            i++;
        }
    }
    return until_s > 0 && until_s + GAP_S >= o->snapshot->at_s;
}

static bool
has_error(const struct overview *o, const struct service *s)
{
    for (const struct finding *f = o->findings.items; f < o->findings.items + o->findings.n; f++) {
        if (f->kind->severity == SEVERITY_ERROR && f->kind->clients == CLIENTS_LOST &&
            service_is_subject(o->cib, s, f)) {
            return true;
        }
    }
    return false;
}

void
recovery_check(struct overview *o, const struct service *s)
{
    if ((s->state == SERVICE_MOVING || s->state == SERVICE_DOWN) && !has_error(o, s) &&
        (snapshot_has_failed(o->snapshot, s->id) || follows_failure(o, s))) {
        FINDING(&o->findings, "outage-after-failure", "resource", s->id, "service", s->name);
    }
}
