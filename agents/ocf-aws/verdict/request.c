/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Ask the clone of instance-health for new reports, and wait for them. */
#include "verdict/request.h"

#include "check/renewal.h"
#include "cluster/daemon_environment.h"
#include "cluster/node_attribute.h"
#include "verdict/overview.h"

#include <sys/param.h>

constexpr int POLL_MS = 500;

/* A node's monitor sees the request within its interval. */
constexpr int FIRST_ANSWER_MS = 45000;

constexpr int OWN_CHECKS_MS = 120000;

static uint64_t
next_number(const struct snapshot *s)
{
    uint64_t highest = MAX(s->at_s, report_request(&s->cib, REPORT_REQUEST_ATTRIBUTE));

    for (size_t i = 0; i < s->n_reports; i++) {
        highest = MAX(highest, s->reports[i].request);
    }
    return highest + 1;
}

/* Check this node in the environment that its agents have, and let the other nodes know the result.
 */
static int
check_here(const struct snapshot *s, const char *node, struct deadline d, struct err *e)
{
    static const struct aws_options defaults = {};
    OCF_BUF struct buf changed = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_REPORT struct report r = {};
    struct cache cache;
    struct aws_client client = {.options = &defaults, .cache = &cache};
    const struct renewal renewal = {&s->cib, node, &client, deadline_cap(d, OWN_CHECKS_MS), true};

    (void)daemon_environment_adopt(&changed);
    cache_open(&cache, getenv("HA_RSCTMP"));
    (void)renewal_run(&renewal, &r);
    aws_client_done(&client);
    cache_close(&cache);
    r.request = next_number(s);
    return report_publish(&r, d, e);
}

/* List the nodes whose answer is still to come. */
static void
list_silent(const struct overview *o, const char *own, const struct snapshot *now, uint64_t number,
            struct findings *ret)
{
    OCF_FREE const struct xml_node **nodes =
        xml_select_all(o->plan.before, "nodes/node[@online='true']");

    findings_done(ret);
    for (size_t i = 0; nodes[i] != nullptr; i++) {
        const char *node = cib_attribute(nodes[i], "name");
        const struct report *r = snapshot_report(now, node);

        if ((strcmp(node, own) == 0 || overview_has_reporter(o, node)) &&
            (r == nullptr || r->request < number || !report_is_complete(r))) {
            FINDING(ret, "check-not-answered", "node", node, "begun",
                    NUMBER(r != nullptr && r->request >= number));
        }
    }
}

/* List the nodes that have a report, and nobody who would renew it. */
static void
list_unasked(const struct overview *o, const char *own, struct findings *ret)
{
    for (size_t i = 0; i < o->snapshot->n_reports; i++) {
        const char *node = o->snapshot->reports[i].node;

        if (strcmp(node, own) != 0 && !overview_has_reporter(o, node)) {
            FINDING(ret, "check-not-asked", "node", node);
        }
    }
}

static bool
is_any_at_work(const struct findings *silent)
{
    for (size_t i = 0; i < silent->n; i++) {
        if (finding_get_number(&silent->items[i], "begun") != 0) {
            return true;
        }
    }
    return false;
}

int
request_checks(bool is_repaired, struct deadline d, struct snapshot *ret, struct findings *silent,
               struct err *e)
{
    OCF_SNAPSHOT struct snapshot before = {};
    OCF_OVERVIEW struct overview o = {.snapshot = &before, .cib = &before.cib};
    struct deadline first_answer = {};
    char own[NODE_ATTRIBUTE_MAX];
    uint64_t number = 0;

    *ret = (struct snapshot){};
    TRY(snapshot_take(d, &before, e));
    TRY(simulation_run(&before.cib, d, &o.plan, e));
    TRY(node_own_name(d, own, e));
    number = next_number(&before);
    TRY(is_repaired
            ? node_attribute_set_data(REPORT_REPAIRED_ATTRIBUTE, NUMBER(number), false, d, e)
            : 0);
    TRY(node_attribute_set_data(REPORT_REQUEST_ATTRIBUTE, NUMBER(number), false, d, e));
    first_answer = deadline_cap(d, FIRST_ANSWER_MS);
    TRY(overview_has_reporter(&o, own) ? 0 : check_here(&before, own, d, e));
    do {
        snapshot_done(ret);
        TRY(snapshot_take(d, ret, e));
        list_silent(&o, own, ret, number, silent);
    } while (silent->n > 0 && deadline_left_ms(d) > 2 * CIB_LIMIT_MS &&
             deadline_sleep(is_any_at_work(silent) ? d : first_answer, POLL_MS) == 0);
    list_unasked(&o, own, silent);
    return 0;
}
