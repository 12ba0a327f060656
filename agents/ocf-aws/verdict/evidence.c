/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Judge the nodes' answers from a service: how far has anybody seen, and has anything failed? */
#include "check/ask.h"
#include "check/renewal.h"
#include "check/service_checks.h"
#include "cluster/resources.h"
#include "verdict/rules.h"

#include <sys/param.h>

/* After a start, routes and servers get this long, and the nodes' next questions with them. */
constexpr int SETTLE_S = 45;

/* Without a monitor that would report a change, an answer counts only for this long. */
constexpr int UNWATCHED_S = 120;

struct witness {
    const char *node;
    const struct finding *fact; /* nullptr if the node has no valid one */
    enum ask_result result;
};

static struct witness
witness_of(const struct overview *o, const struct service *s, const char *node)
{
    const struct report_part *p = reported_part(o, node, PART_ANSWER, s->id);
    const struct finding *f = report_fact(p, "answer", nullptr);

    if (f == nullptr || strcmp(finding_get(f, "active"), s->active) != 0 ||
        p->events != renewal_service_events(o->cib, s) ||
        (!overview_has_reporter(o, node) && p->at_s + UNWATCHED_S < o->snapshot->at_s)) {
        return (struct witness){.node = node};
    }
    return (struct witness){node, f, ask_result_of(finding_get(f, "value"))};
}

static void
raise_evidence(struct service *s, enum evidence evidence, const struct witness *w)
{
    if (evidence > s->evidence.level) {
        s->evidence = (struct service_evidence){
            evidence, w->node, w->fact == nullptr ? "" : finding_get(w->fact, "name")};
    }
}

static bool
listens_only_on_loopback(const struct overview *o, const struct service *s, uint16_t port)
{
    const struct finding *f =
        report_fact(reported_part(o, s->active, PART_ANSWER, s->id), "listeners", NUMBER(port));
    OCF_FREE char *list = must_have(strdup(f == nullptr ? "" : finding_get(f, "value")));
    char *rest = list;

    for (const char *word = nullptr; (word = strsep(&rest, " ")) != nullptr;) {
        if (!service_is_loopback(word)) {
            return false;
        }
    }
    return true;
}

static bool
is_settling(const struct overview *o, const struct service *s, const struct entrance *p)
{
    return o->snapshot->at_s < s->changed_s + SETTLE_S + p->ttl_s;
}

static struct finding *
add_by_result(struct overview *o, const struct service *s, const struct entrance *p,
              const struct witness *w)
{
    OCF_BUF struct buf restart = BUF_INIT(CIB_OUTPUT_MAX);

    if (is_settling(o, s, p)) {
        return FINDING(&o->findings, "service-not-answering-yet");
    }
    if (w->result <= ASK_REFUSED && listens_only_on_loopback(o, s, p->port)) {
        return FINDING(&o->findings, "service-listens-locally");
    }
    if (w->result == ASK_SILENT) {
        return FINDING(&o->findings, "service-unreachable");
    }
    if (w->result == ASK_REFUSED) {
        return FINDING(&o->findings, "service-refuses");
    }
    if (w->result == ASK_FAILING) {
        return FINDING(&o->findings, "service-answers-error", "code", finding_get(w->fact, "code"));
    }
    if (w->result == ASK_UNEXPECTED) {
        return FINDING(&o->findings, "service-drops-clients");
    }
    /* A restart of a replicated database is a failover, and needs more than this command. */
    if (!resource_is_promotable(p->server)) {
        BUF_CAT(&restart, "crm_resource --restart --resource ", resource_id(p->server));
    }
    return FINDING(&o->findings, "service-hangs", "command", buf_str(&restart));
}

static void
describe(const struct service *s, const struct witness *w, struct finding *f)
{
    finding_set(f, "resource", s->id);
    finding_set(f, "active", s->active);
    finding_set(f, "from", w->node);
    finding_set(f, "place", finding_get(w->fact, "name"));
}

/* Nothing listens where the user has said that clients connect, so no memory is needed. */
static bool
is_plainly_closed(const struct overview *o, const struct service *s, const struct entrance *p,
                  const struct witness *local, const struct witness *w)
{
    return p->is_declared && local->result == ASK_REFUSED &&
           (w->result == ASK_REFUSED ||
            (w->result == ASK_SILENT && listens_only_on_loopback(o, s, p->port)));
}

/* Returns whether it has reported a fault. */
static bool
judge_other(struct overview *o, struct service *s, const struct entrance *p,
            const struct witness *local, const struct witness *w)
{
    if (w->result == ASK_ANSWERED) {
        raise_evidence(s, finding_get(w->fact, "via")[0] == '\0' ? EVIDENCE_ANSWER : EVIDENCE_NODE,
                       w);
    } else if (answer_is_fault(w->fact) || is_plainly_closed(o, s, p, local, w)) {
        describe(s, w, add_by_result(o, s, p, w));
        return true;
    } else if (w->result >= ASK_NO_REPLY) {
        raise_evidence(s, EVIDENCE_CONNECTION, w);
        describe(s, w, FINDING(&o->findings, "service-never-answered"));
    } else if (w->result != ASK_NOT_SENT && local->fact != nullptr &&
               finding_get(local->fact, "reached")[0] != '\0') {
        /* After the first move, the node that remembers the path is the active one. */
        describe(s, w,
                 is_settling(o, s, p) ? FINDING(&o->findings, "service-not-answering-yet")
                                      : FINDING(&o->findings, "path-closed-since-move"));
    } else if (w->result != ASK_NOT_SENT) {
        describe(s, w, FINDING(&o->findings, "path-never-open"));
    }
    return false;
}

static void
take_pings(const struct overview *o, struct service *s)
{
    for (size_t i = 0; i < s->n_members; i++) {
        const struct xml_node *state =
            xml_select(o->cib->status,
                       "node_state[transient_attributes/*/nvpair[@name='reach-%s'][@value='1']]",
                       resource_id(s->members[i]));

        if (state != nullptr && overview_has_reporter(o, cib_attribute(state, "uname"))) {
            raise_evidence(s, EVIDENCE_PING,
                           &(struct witness){.node = cib_attribute(state, "uname")});
        }
    }
}

/* An agent of another provider may serve clients on a port that nothing tells. */
static bool
may_have_address(const struct overview *o, const struct service *s)
{
    for (size_t i = 0; i < s->n_members; i++) {
        if (!resource_is_generic_service(o->cib, s->members[i])) {
            return true;
        }
    }
    return false;
}

void
evidence_check(struct overview *o, struct service *s)
{
    OCF_FREE const struct xml_node **others =
        xml_select_all(o->plan.before, "nodes/node[@online='true'][@name != '%s']", s->active);
    const struct entrance p = entrance_of(o->cib, s, s->active);
    const struct witness local = witness_of(o, s, s->active);
    bool has_fault = false;
    bool has_miss = false;

    s->has_clients = p.port != 0 || may_have_address(o, s);
    entrance_check(o->cib, s, &o->findings);
    if (s->state != SERVICE_RUNNING) {
        return;
    }
    take_pings(o, s);
    for (size_t i = 0; others[i] != nullptr; i++) {
        const struct witness w = witness_of(o, s, cib_attribute(others[i], "name"));

        has_fault = (w.fact != nullptr && judge_other(o, s, &p, &local, &w)) || has_fault;
        has_miss =
            has_miss || (w.fact != nullptr && w.result != ASK_NOT_SENT && w.result != ASK_ANSWERED);
    }
    /* A translation of ports applies only to other hosts, so their answer outranks this node's. */
    if (local.result == ASK_ANSWERED) {
        raise_evidence(s, EVIDENCE_LOCAL, &local);
    } else if (local.fact != nullptr && !has_fault && s->evidence.level < EVIDENCE_NODE &&
               answer_is_fault(local.fact)) {
        describe(s, &local, add_by_result(o, s, &p, &local));
    }
    s->has_answered =
        s->evidence.level >= EVIDENCE_NODE || (local.result == ASK_ANSWERED && !has_miss);
    if (p.protocol != PROTOCOL_NONE && !entrance_may_be_asked(&p) &&
        (p.port != 0 || p.host[0] != '\0') && !resource_is_address(o->cib, s->main)) {
        FINDING(&o->findings, "service-not-asked", "resource", s->id);
    }
}
