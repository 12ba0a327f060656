/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Deliver the due messages of one receiver, in turns with the other nodes.
 *
 * A sender publishes a claim, waits until it reads that back, and goes on only if it then sees no
 * other claim. All members get the changes of attributes in the same order, so of two senders at
 * least one sees the other. Pacemaker deletes the claim of a node that leaves.
 */
#include "base/log.h"
#include "base/parse.h"
#include "cluster/node_attribute.h"
#include "history/history.h"
#include "notify/notify.h"

#include <sys/param.h>

/* A claim that outlasts a whole round is of a process that was killed, or is stuck. */
constexpr int STALE_CLAIM_MS = 150000;
constexpr int CLAIM_POLL_MS = 50;

/* After a failure, a node pauses for as long as it has been failing, within these limits. */
constexpr int RETRY_MIN_MS = 10000;
constexpr int RETRY_MAX_MS = 60000;

#define EVENTS 'e'
#define ALARMS 'a'
#define BEGUN  "begun" /* the entry of a series of its own, so that a ledger is never empty */

struct sending {
    enum receiver receiver;
    char *to; /* the value of its parameter */
    struct ledger sent;
    uint64_t claim;
    uint64_t tested;
    struct findings problem; /* of the last attempt; at most one */
    bool prefers_alarm;      /* an event that the receiver always rejects must not hold up alarms */
    bool has_failed_test;    /* the problem stays, although no message is due */
    uint64_t failing_since_ms;
    uint64_t retry_at_ms;
    uint64_t other_claims; /* their sum, and since when that is unchanged */
    uint64_t other_claims_ms;
};

struct sending *
sending_new(enum receiver receiver, struct deadline d)
{
    struct sending *s = NEW(struct sending, 1);

    s->receiver = receiver;
    s->sent = (struct ledger){.name = receiver_names[receiver].ledger,
                              .max = (size_t)2 * HISTORY_EVENTS_MAX};
    /* A command that was killed has left its request. */
    s->tested = (uint64_t)deadline_wall_s(d) - NOTIFY_TEST_S;
    return s;
}

void
sending_free(struct sending *s)
{
    if (s != nullptr) {
        ledger_done(&s->sent);
        findings_done(&s->problem);
        free(s->to);
        free(s);
    }
}

/* Publish the state of this sender, unless the cluster has it. */
static int
show_state(const struct sending *s, const struct round *r, struct err *e)
{
    OCF_FINDINGS struct findings problems = {};
    OCF_SENDERS struct senders all = {};
    OCF_BUF struct buf shown = BUF_INIT(NODE_DATA_MAX);
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);

    findings_merge(&problems, &s->problem);
    if (problems.n == 0) {
        (void)delivery_check(s->receiver, r, &problems);
    }
    sender_write(&(struct sender){.claim = s->claim, .tested = s->tested, .problems = problems},
                 &text);
    TRY(senders_read(s->receiver, r->deadline, &all, e));
    if (senders_find(&all, r->node) != nullptr) {
        sender_write(senders_find(&all, r->node), &shown);
    }
    return strcmp(buf_str(&shown), buf_str(&text)) == 0
               ? 0
               : node_attribute_set_private(r->node, receiver_names[s->receiver].state,
                                            buf_str(&text), r->deadline, e);
}

/* --- the claim --- */

static bool
is_claimed_by_other(struct sending *s, const struct round *r, const struct senders *all)
{
    uint64_t now_ms = deadline_now_ms(r->deadline);
    uint64_t sum = 0;

    for (size_t i = 0; i < all->n; i++) {
        sum += strcmp(all->items[i].node, r->node) == 0 ? 0 : all->items[i].claim;
    }
    if (sum != s->other_claims) {
        s->other_claims = sum;
        s->other_claims_ms = now_ms;
    }
    return sum != 0 && now_ms - s->other_claims_ms < STALE_CLAIM_MS;
}

/* Returns 1 if this node may deliver, 0 if another one is at it, or -ERR_x. */
static int
claim(struct sending *s, const struct round *r, struct err *e)
{
    OCF_SENDERS struct senders all = {};
    struct deadline d = {};

    TRY(senders_read(s->receiver, r->deadline, &all, e));
    if (is_claimed_by_other(s, r, &all)) {
        return 0;
    }
    s->claim = deadline_now_ms(r->deadline);
    TRY(show_state(s, r, e));
    d = cib_deadline(r->deadline);
    do {
        const struct sender *own = nullptr;

        TRY(senders_read(s->receiver, r->deadline, &all, e));
        own = senders_find(&all, r->node);
        if (own != nullptr && own->claim == s->claim) {
            return !is_claimed_by_other(s, r, &all);
        }
    } while (deadline_sleep(d, CLAIM_POLL_MS) == 0);
    return err_of(e, -ERR_TIMEOUT);
}

/* --- the messages --- */

static void
forget_problem(struct sending *s)
{
    findings_done(&s->problem);
    s->has_failed_test = s->prefers_alarm = false;
    s->failing_since_ms = s->retry_at_ms = 0;
}

static bool
deliver(struct sending *s, const struct round *r, const struct notification *n)
{
    uint64_t now_ms = 0;

    findings_done(&s->problem);
    if (delivery_try(s->receiver, r, n, &s->problem)) {
        log_info("message %s is delivered to %s", n->id, s->to);
        forget_problem(s);
        return true;
    }
    log_info("message %s is not delivered to %s: %s", n->id, s->to,
             finding_get(s->problem.items, "error"));
    s->prefers_alarm = !s->prefers_alarm;
    now_ms = deadline_now_ms(r->deadline);
    s->failing_since_ms = s->failing_since_ms == 0 ? now_ms : s->failing_since_ms;
    s->retry_at_ms = now_ms + MAX(RETRY_MIN_MS, MIN(now_ms - s->failing_since_ms, RETRY_MAX_MS));
    return false;
}

/* Until a lost node is fenced, it may deliver the same events, and nobody sees its claim. */
static bool
may_be_split(const struct round *r)
{
    OCF_CIB struct cib c = {};
    struct err ignored = {};

    /* From Pacemaker 2.1.7 on, in_ccm is a time. */
    return cib_read_all(r->deadline, &c, &ignored) < 0 ||
           !cib_boolean(cib_attribute(xml_parent(c.root), "have-quorum"), false) ||
           xml_select(c.status, "node_state[@expected='member'][@in_ccm='false' or @in_ccm='0']") !=
               nullptr;
}

/* Find the next due message. Returns its series in the ledger, or 0 if there is none. */
static char
find_due(const struct sending *s, const struct round *r, const struct history *h,
         const struct ledger *alarms, struct notification *ret)
{
    size_t next = 0;

    while (next < h->n && ledger_has(&s->sent, h->events[next].id)) {
        next++;
    }
    bool has_event = next < h->n && !may_be_split(r);

    for (size_t i = 0; (!has_event || s->prefers_alarm) && i < alarms->n; i++) {
        notification_of_alarm(r, alarms, i, ret);
        if (!ledger_has(&s->sent, ret->id)) {
            return ALARMS;
        }
    }
    if (has_event) {
        notification_of_event(r, &h->events[next], ret);
    }
    return has_event ? EVENTS : 0;
}

/* A new receiver does not get what has happened before. */
static void
skip_past(struct sending *s, const struct round *r, const struct history *h,
          const struct ledger *alarms)
{
    struct notification n;

    ledger_append(&s->sent, BEGUN[0], BEGUN);
    for (size_t i = 0; i < h->n; i++) {
        ledger_append(&s->sent, EVENTS, h->events[i].id);
    }
    for (size_t i = 0; i < alarms->n; i++) {
        notification_of_alarm(r, alarms, i, &n);
        ledger_append(&s->sent, ALARMS, n.id);
    }
}

static int
send_due(struct sending *s, struct ledger *alarms, const struct round *r, struct err *e)
{
    OCF_HISTORY struct history h = {};
    struct notification n;
    char series = 0;
    int rc = 0;

    TRY(history_read(r->deadline, &h, e));
    TRY(ledger_sync(alarms, r->node, r->deadline, e));
    TRY(ledger_sync(&s->sent, r->node, r->deadline, e));
    if (s->sent.n == 0) {
        skip_past(s, r, &h, alarms);
        return ledger_spread(&s->sent, r->node, r->deadline, e);
    }
    series = find_due(s, r, &h, alarms, &n);
    if (series == 0 && !s->has_failed_test) {
        forget_problem(s);
    }
    if (series == 0 || deadline_now_ms(r->deadline) < s->retry_at_ms) {
        return 0;
    }
    rc = claim(s, r, e);
    if (rc <= 0) {
        return rc < 0 ? rc : 1;
    }
    /* While the claim was under way, another node may have delivered the message, or left. */
    TRY(ledger_sync(&s->sent, r->node, r->deadline, e));
    series = find_due(s, r, &h, alarms, &n);
    if (series != 0 && deliver(s, r, &n)) {
        ledger_append(&s->sent, series, n.id);
        TRY(ledger_spread(&s->sent, r->node, r->deadline, e));
    }
    return 1;
}

static void
take_request(void *arg, const char *, const char *value)
{
    uint64_t *highest = arg;
    uint64_t request = 0;

    if (parse_number(value, &request)) {
        *highest = MAX(*highest, request);
    }
}

static int
send_next(struct sending *s, struct ledger *alarms, const struct round *r, struct err *e)
{
    struct notification n;
    uint64_t request = 0;

    TRY(node_attribute_each(NOTIFY_TEST_ATTRIBUTE, r->deadline, take_request, &request, e));
    /* The ledger begins first, so that no event is skipped that follows a successful test. */
    if (request <= s->tested || s->sent.n == 0) {
        return send_due(s, alarms, r, e);
    }
    notification_of_test(r, request, &n);
    s->has_failed_test = !deliver(s, r, &n);
    s->tested = request;
    return 1;
}

int
sending_round(struct sending *s, struct ledger *alarms, const struct round *r, struct err *e)
{
    const char *to = notify_setting(r->cib, receiver_names[s->receiver].parameter);
    int rc = 0;

    if (s->to == nullptr || strcmp(s->to, to) != 0) {
        free(s->to);
        s->to = must_have(strdup(to));
        forget_problem(s);
    }
    rc = send_next(s, alarms, r, e);
    if (rc < 0 && s->problem.n == 0) {
        delivery_add_error(s->to, e, "read-log", &s->problem);
    }
    s->claim = 0;
    TRY(show_state(s, r, e));
    return rc;
}

int
sending_end(struct sending *s, const char *node, bool is_removed, struct deadline d, struct err *e)
{
    TRY(is_removed ? ledger_erase(&s->sent, d, e) : 0);
    return node_attribute_set_private(node, receiver_names[s->receiver].state, nullptr, d, e);
}
