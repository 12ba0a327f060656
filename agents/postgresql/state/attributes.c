/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "state/attributes.h"

#include "base/config_file.h"
#include "base/parse.h"
#include "base/text.h"
#include "cluster/cib.h"
#include "cluster/node_attribute.h"
#include "state/published.h"

#include <glob.h>

#define STATE(n)   PATH("%s-state", (n)->resource)
#define MEMORY(n)  PATH("%s-memory", (n)->resource)
#define WAITING(n) PATH("%s-waiting", (n)->resource)
#define SCORE(n)   PATH("master-%s", (n)->resource)

/* The names of the notes. */
#define WROTE_STATE   "wrote-state"
#define WROTE_MEMORY  "wrote-memory"
#define WROTE_SCORE   "wrote-score"
#define WROTE_WAITING "wrote-waiting"
#define WROTE_LINK    "wrote-for-link"
#define DAEMON        "wrote-to"

constexpr int CONFIRM_MS = 10000;
constexpr int CONFIRM_PAUSE_MS = 5;

static struct deadline
deadline_of(const struct node *n)
{
    return world_of(n)->server.deadline;
}

static bool
has_written(const struct node *n, const char *note, const char *value)
{
    OCF_BUF struct buf last = BUF_INIT(NODE_DATA_MAX);

    return ocf_entry_get(world_of(n)->ctx, note, &last) && strcmp(buf_str(&last), value) == 0;
}

static void
note_written(const struct node *n, const char *note, const char *value)
{
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);

    buf_adds(&text, value);
    ocf_entry_put(world_of(n)->ctx, note, &text);
}

/* An empty value deletes the attribute. */
static int
write_attribute(struct node *n, size_t member, const char *name, const char *value, bool is_private)
{
    const char *const argv[] = {"attrd_updater",
                                PATH("--node=%s", n->names[member]),
                                PATH("--name=%s", name),
                                value[0] == '\0' ? "--delete" : PATH("--update=%s", value),
                                is_private ? "--private" : nullptr,
                                nullptr};

    return cib_ask(argv, deadline_of(n), nullptr, n->e);
}

/* The note goes first, because the write may succeed although this action is killed. */
static int
write_own(struct node *n, const char *note, const char *name, const char *value, bool is_private)
{
    if (has_written(n, note, value)) {
        return 0;
    }
    ocf_entry_drop(world_of(n)->ctx, note);
    TRY(is_private
            ? write_attribute(n, n->self, name, value, true)
            : node_attribute_set(name, value[0] == '\0' ? nullptr : value, deadline_of(n), n->e));
    note_written(n, note, value);
    return 0;
}

static int
pause_or_give_up(struct node *n, struct deadline d, const char *name)
{
    return deadline_sleep(d, CONFIRM_PAUSE_MS) < 0
               ? err_set(n->e, ERR_TIMEOUT, "the cluster has not accepted the attribute %s", name)
               : 0;
}

/* --- reports --- */

struct reading {
    struct node *node;
    struct report *reports;
    struct memory *memory;
    const char *awaited; /* a value */
    size_t n_awaited;    /* how many nodes have it */
};

static void
take_report(void *arg, const char *node, const char *value)
{
    struct reading *r = arg;
    size_t member = member_named(r->node, node);

    if (member != NO_MEMBER &&
        state_parse(value, &world_of(r->node)->memory, &r->reports[member])) {
        r->n_awaited += member == r->node->self && strcmp(value, r->awaited) == 0;
    }
}

static int
read_reports(struct reading *r)
{
    memset(r->reports, 0, NODES_MAX * sizeof(*r->reports));
    return node_attribute_each(STATE(r->node), deadline_of(r->node), take_report, r, r->node->e);
}

int
attributes_read_reports(struct node *n, struct report ret[NODES_MAX])
{
    struct world *w = world_of(n);

    if (w->has_fresh_reports) {
        w->has_fresh_reports = false;
        memcpy(ret, w->reports, sizeof(w->reports));
        return 0;
    }
    return read_reports(&(struct reading){.node = n, .reports = ret, .awaited = ""});
}

/* pacemaker-attrd shows a value once Corosync has given it its place in the order of all nodes. */
int
attributes_report(struct node *n, const struct report *r)
{
    const struct deadline d = deadline_cap(deadline_of(n), CONFIRM_MS);
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);
    struct world *w = world_of(n);

    if (r != nullptr) {
        state_format(r, &text);
    }
    TRY(write_own(n, WROTE_STATE, STATE(n), buf_str(&text), true));
    struct reading reading = {.node = n, .reports = w->reports, .awaited = buf_str(&text)};

    /* The active one of two nodes would vouch for an earlier run if it saw the connection first. */
    const bool is_awaited =
        r != nullptr && (position_exists(r->member.end) || (run_is_alive(r->run) && !r->is_active));

    while (is_awaited && !w->has_fresh_reports) {
        TRY(read_reports(&reading));
        w->has_fresh_reports = reading.n_awaited > 0;
        if (!w->has_fresh_reports && pause_or_give_up(n, d, STATE(n)) < 0) {
            ocf_entry_drop(w->ctx, WROTE_STATE);
            return n->e->code;
        }
    }
    return 0;
}

static struct report
last_report(struct node *n)
{
    OCF_BUF struct buf last = BUF_INIT(NODE_DATA_MAX);
    struct world *w = world_of(n);
    struct report r = {};

    if (ocf_entry_get(w->ctx, WROTE_STATE, &last)) {
        (void)!state_parse(buf_str(&last), &w->memory, &r);
    }
    return r;
}

void
attributes_look(struct node *n, struct notes *ret)
{
    OCF_BUF struct buf score = BUF_INIT(NODE_ATTRIBUTE_MAX);
    OCF_BUF struct buf link = BUF_INIT(NODE_ATTRIBUTE_MAX);
    const struct ocf_ctx *ctx = world_of(n)->ctx;
    const struct report r = last_report(n);

    ret->is_announced = r.is_active;
    ret->reported_run = r.run;
    ret->is_offered = ocf_entry_get(ctx, WROTE_SCORE, &score) && cib_score(buf_str(&score)) > 0;
    if (ocf_entry_get(ctx, WROTE_LINK, &link)) {
        (void)!parse_number(buf_str(&link), &ret->link);
    }
}

void
attributes_note_link(struct node *n, uint64_t link)
{
    note_written(n, WROTE_LINK, NUMBER(link));
}

/* --- the memory --- */

static void
take_memory(void *arg, const char *node, const char *value)
{
    struct reading *r = arg;
    struct memory m;

    if (memory_parse(r->node, value, &world_of(r->node)->memory, &m)) {
        m.has_own_copy = member_named(r->node, node) == r->node->self;
        if (m.serial > r->memory->serial || (m.serial == r->memory->serial && m.has_own_copy)) {
            *r->memory = m;
        }
    }
    r->n_awaited += strcmp(value, r->awaited) == 0;
}

static int
read_memory(struct reading *r)
{
    *r->memory = (struct memory){.unfollowed = NO_MEMBER, .forced = NO_MEMBER};
    r->n_awaited = 0;
    return node_attribute_each(MEMORY(r->node), deadline_of(r->node), take_memory, r, r->node->e);
}

/* While a node is active, no other one writes the memory. */
static bool
recall_own(struct node *n, struct buf *ret)
{
    return last_report(n).is_active && ocf_entry_get(world_of(n)->ctx, WROTE_MEMORY, ret);
}

int
attributes_recall(struct node *n, struct memory *ret)
{
    OCF_BUF struct buf last = BUF_INIT(NODE_DATA_MAX);

    if (recall_own(n, &last) && memory_parse(n, buf_str(&last), &world_of(n)->memory, ret)) {
        return 0;
    }
    return read_memory(&(struct reading){.node = n, .memory = ret, .awaited = ""});
}

/*
 * Pacemaker deletes the attributes of a node that leaves, so each other node gets a copy. An
 * awaited write also replaces this node's copy, which may have a consent of the operator. That
 * comes last, so that no other node sees it before its own.
 */
int
attributes_remember(struct node *n, const struct memory *m, bool is_awaited)
{
    const struct deadline d = deadline_cap(deadline_of(n), CONFIRM_MS);
    OCF_BUF struct buf last = BUF_INIT(NODE_DATA_MAX);
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);
    struct memory next = *m;

    memory_format(n, m, &text);
    if (recall_own(n, &last) && strcmp(buf_str(&last), buf_str(&text)) == 0) {
        return 0;
    }
    next.serial++;
    buf_done(&text);
    memory_format(n, &next, &text);
    ocf_entry_drop(world_of(n)->ctx, WROTE_MEMORY);
    for (size_t i = 0; i < n->n; i++) {
        TRY(i == n->self ? 0 : write_attribute(n, i, MEMORY(n), buf_str(&text), true));
    }
    TRY(is_awaited ? write_attribute(n, n->self, MEMORY(n), buf_str(&text), true) : 0);
    struct reading reading = {.node = n, .memory = &next, .awaited = buf_str(&text)};

    while (is_awaited) {
        TRY(read_memory(&reading));
        is_awaited = reading.n_awaited < n->n;
        TRY(is_awaited ? pause_or_give_up(n, d, MEMORY(n)) : 0);
    }
    note_written(n, WROTE_MEMORY, buf_str(&text));
    return 0;
}

/* --- what Pacemaker and people read --- */

int
attributes_set_score(struct node *n, size_t member, enum score score)
{
    static const char *const values[] = {[SCORE_NONE] = "",
                                         [SCORE_BARRED] = "-INFINITY",
                                         [SCORE_STANDBY] = "1000",
                                         [SCORE_ACTIVE] = "1001"};

    return member == n->self ? write_own(n, WROTE_SCORE, SCORE(n), values[score], false)
                             : write_attribute(n, member, SCORE(n), values[score], false);
}

bool
attributes_is_offered(struct node *n)
{
    char score[NODE_ATTRIBUTE_MAX];

    return node_attribute_get(SCORE(n), deadline_of(n), score) && score[0] != '-';
}

int
attributes_explain(struct node *n, const char *why)
{
    char line[NODE_ATTRIBUTE_MAX];

    text_one_line(why == nullptr ? "" : why, line, sizeof(line));
    /* See node_attribute_each(). */
    for (char *quote = line; (quote = strchr(quote, '"')) != nullptr;) {
        *quote = '\'';
    }
    return write_own(n, WROTE_WAITING, WAITING(n), line, false);
}

void
attributes_forget_score(struct node *n)
{
    ocf_entry_drop(world_of(n)->ctx, WROTE_SCORE);
}

void
attributes_forget_written(struct node *n)
{
    attributes_forget_score(n);
    ocf_entry_drop(world_of(n)->ctx, WROTE_STATE);
    ocf_entry_drop(world_of(n)->ctx, WROTE_MEMORY);
    ocf_entry_drop(world_of(n)->ctx, WROTE_WAITING);
    ocf_entry_drop(world_of(n)->ctx, WROTE_LINK);
}

static bool
is_attribute_daemon(const char *pid)
{
    OCF_BUF struct buf name = BUF_INIT(NODE_ATTRIBUTE_MAX);

    return config_read_files(PATH("/proc/%s", pid), "comm", &name) &&
           text_begins_with(buf_str(&name), "pacemaker-attrd");
}

void
attributes_watch_daemon(struct node *n)
{
    OCF_BUF struct buf known = BUF_INIT(NODE_ATTRIBUTE_MAX);
    glob_t all = {};

    if (ocf_entry_get(world_of(n)->ctx, DAEMON, &known) && is_attribute_daemon(buf_str(&known))) {
        return;
    }
    if (known.len > 0) {
        attributes_forget_written(n);
    }
    (void)glob("/proc/[0-9]*", GLOB_NOSORT, nullptr, &all);
    for (size_t i = 0; i < all.gl_pathc; i++) {
        const char *pid = all.gl_pathv[i] + strlen("/proc/");

        if (is_attribute_daemon(pid)) {
            note_written(n, DAEMON, pid);
        }
    }
    globfree(&all);
}
