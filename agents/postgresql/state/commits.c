/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "state/commits.h"

#include "actions/pair.h"
#include "base/log.h"
#include "base/parse.h"
#include "cluster/cib.h"
#include "cluster/node_attribute.h"
#include "server/sql.h"
#include "state/worker.h"
#include "state/world.h"

#include <inttypes.h>

#define JOB "vouching"

/* It has the vouched run, or is empty. */
#define REPLICATED(w) PATH("%s/replicated", (w)->replica.state_directory)

constexpr int LINE_LEN = 64;
constexpr int RELOAD_MS = 5000;
constexpr int PAUSE_MS = 20;

/* --- the claim --- */

int
commits_read_claim(struct node *n, struct claim *ret)
{
    const struct world *w = world_of(n);
    OCF_BUF struct buf line = BUF_INIT(LINE_LEN);

    TRY(file_read_line(&w->server, REPLICATED(w), &line, n->e));
    *ret = (struct claim){.is_replicated = line.len > 0 || file_exists(&w->server, REPLICATED(w))};
    return line.len == 0 || parse_number(buf_str(&line), &ret->vouched_run)
               ? 0
               : err_set(n->e, ERR_MALFORMED, "%s is damaged", REPLICATED(w));
}

int
commits_store_claim(struct node *n, struct claim claim)
{
    const struct world *w = world_of(n);
    struct claim present = {};

    TRY(commits_read_claim(n, &present));
    if (!claim.is_replicated) {
        TRY(file_remove(&w->server, REPLICATED(w), n->e));
        /* An earlier removal may have been interrupted before it was on disk. */
        return !present.is_replicated && !replica_commits_alone(&w->replica) &&
                       file_exists(&w->server, w->replica.state_directory)
                   ? file_sync(&w->server, w->replica.state_directory, n->e)
                   : 0;
    }
    if (present.is_replicated && present.vouched_run == claim.vouched_run) {
        return 0;
    }
    TRY(directory_make(&w->server, w->replica.state_directory, 0700, n->e));
    return file_replace(
        &w->server, REPLICATED(w),
        claim.vouched_run == RUN_UNKNOWN ? "" : PATH("%" PRIu64 "\n", claim.vouched_run), n->e);
}

/* --- the commits --- */

int
commits_let_alone(struct node *n, bool is_alone)
{
    const struct replica *r = &world_of(n)->replica;

    if (is_alone == replica_commits_alone(r)) {
        return 0;
    }
    log_notice(is_alone ? "commits no longer wait for %s" : "commits wait for %s from now on",
               n->names[1 - n->self]);
    return replica_let_commit_alone(r, is_alone, n->e);
}

static int
read_link(struct node *n, size_t member, struct sender *ret)
{
    struct world *w = world_of(n);

    TRY(server_look(&w->server, n->names, n->n, &w->look, n->e));
    *ret = w->look.view.links[member];
    return ret->id != 0 ? 0 : err_set(n->e, ERR_CONNECT, "%s does not replicate", n->names[member]);
}

/*
 * A WAL sender calls its standby synchronous at once, but commits wait only when the checkpointer
 * has read the setting, which a busy one does not. It has done so before the second checkpoint.
 */
int
commits_enforce_waiting(struct node *n, size_t member)
{
    const struct server *s = &world_of(n)->server;
    const struct deadline d = deadline_cap(s->deadline, RELOAD_MS);
    struct sender link = {};

    TRY(read_link(n, member, &link));
    while (!link.is_awaited) {
        if (deadline_sleep(d, PAUSE_MS) < 0) {
            (void)err_set(n->e, ERR_CONFLICT, "commits do not wait for %s", n->names[member]);
            return err_advise(n->e, "remove your own synchronous_standby_names");
        }
        TRY(read_link(n, member, &link));
    }
    TRY(sql_query(s, nullptr, "CHECKPOINT", nullptr, n->e));
    return sql_query(s, nullptr, "CHECKPOINT", nullptr, n->e);
}

int
commits_await_receipt(struct node *n, size_t member)
{
    const struct world *w = world_of(n);
    struct sender link = {};

    TRY(read_link(n, member, &link));
    const uint64_t wanted_lsn = w->look.view.flushed.lsn;

    for (uint64_t pause_ms = PAUSE_MS; link.flushed_lsn < wanted_lsn; pause_ms += PAUSE_MS) {
        if (deadline_sleep(w->server.deadline, pause_ms) < 0) {
            return err_set(n->e, ERR_TIMEOUT, "%s has not caught up", n->names[member]);
        }
        TRY(read_link(n, member, &link));
    }
    return link.is_awaited
               ? 0
               : err_set(n->e, ERR_CONFLICT, "commits do not wait for %s", n->names[member]);
}

/* --- the other node --- */

static void
vouch(struct node *n, size_t member)
{
    if (pair_vouch(n) == 0) {
        log_notice("%s has all commits", n->names[member]);
    } else {
        log_warning("%s cannot take over yet: %s", n->names[member], n->e->text);
    }
}

int
commits_begin_vouching(struct node *n)
{
    return worker_begin(n, JOB, vouch, 1 - n->self);
}

int
commits_end_vouching(struct node *n)
{
    return worker_end(n, JOB);
}

bool
commits_is_present(struct node *n, size_t member)
{
    static const char *const argv[] = {"crm_node", "--partition", nullptr};
    OCF_BUF struct buf names = BUF_INIT(NODE_DATA_MAX);

    if (cib_ask(argv, world_of(n)->server.deadline, &names, n->e) < 0) {
        return false;
    }
    for (char *rest = names.data, *name = nullptr; (name = strsep(&rest, " \n")) != nullptr;) {
        if (strcasecmp(name, n->names[member]) == 0) {
            return true;
        }
    }
    return false;
}

/* Only a fencing and the end of a clean shutdown make the controller expect a node to be down. */
bool
commits_is_down(struct node *n, size_t member)
{
    OCF_CIB struct cib c = {};
    size_t n_down = 0;
    size_t n_all = 0;

    if (cib_read_all(world_of(n)->server.deadline, &c, n->e) < 0) {
        return false;
    }
    OCF_FREE const struct xml_node **states = xml_select_all(c.status, "node_state");
    OCF_FREE const struct xml_node **nodes = xml_select_all(c.nodes, "node");
    bool is_removed = true;

    for (const struct xml_node **node = nodes; *node != nullptr; node++) {
        is_removed = is_removed && strcasecmp(cib_attribute(*node, "uname"), n->names[member]) != 0;
    }
    /* A replaced node may have left a second entry. From Pacemaker 2.1.7 on, `crmd` is a time. */
    for (const struct xml_node **state = states; *state != nullptr; state++) {
        if (strcasecmp(cib_attribute(*state, "uname"), n->names[member]) == 0) {
            n_all++;
            n_down += cib_is(*state, "expected", "down") &&
                      (cib_is(*state, "crmd", "offline") || cib_is(*state, "crmd", "0"));
        }
    }
    return n_all > 0 ? n_down == n_all : is_removed;
}

void
commits_look(struct node *n, struct notes *ret)
{
    ret->is_vouching = is_pair(n) && worker_runs(n, JOB);
    ret->commits_alone = is_pair(n) && replica_commits_alone(&world_of(n)->replica);
}
