/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "imitated_pair.h"

#include "actions/pair.h"
#include "imitation.h"

/* What an effect returns instead of blocking. */
constexpr int MUST_WAIT = -ERR_DEADLINE;

int
imitated_read_claim(struct node *n, struct claim *ret)
{
    const struct disk *d = &machine_of(n)->disk;

    STEP(n);
    *ret = (struct claim){.is_replicated = d->is_replicated, .vouched_run = d->vouched_run};
    return 0;
}

int
imitated_store_claim(struct node *n, struct claim claim)
{
    struct disk *d = &machine_of(n)->disk;

    STEP(n);
    d->is_replicated = claim.is_replicated;
    d->vouched_run = claim.is_replicated ? (identity)claim.vouched_run : 0;
    return 0;
}

bool
imitated_is_present(struct node *n, size_t member)
{
    const struct cluster *c = cluster_of(n);

    return effect_reach(n, __func__) == 0 && c->cut_loser == NOBODY &&
           c->nodes[member].belief > BELIEF_LEFT;
}

bool
imitated_is_down(struct node *n, size_t member)
{
    return effect_reach(n, __func__) == 0 && cluster_of(n)->nodes[member].belief <= BELIEF_LEFT;
}

/* Each setting takes effect at the worst time: one at once, and the other only when enforced. */
int
imitated_let_commit_alone(struct node *n, bool is_alone)
{
    struct machine *m = machine_of(n);

    if (is_alone != m->run.is_told_alone) {
        STEP(n);
        m->run.is_told_alone = is_alone;
        m->run.commits_alone |= is_alone && database_runs(m);
        database_release(cluster_of(n), n->self);
    }
    return 0;
}

static struct sender
sender_of(const struct node *n, size_t member)
{
    struct place end;

    return database_sender(cluster_of(n), n->self, member, &end);
}

int
imitated_enforce_waiting(struct node *n, size_t member)
{
    STEP(n);
    if (!sender_of(n, member).is_awaited) {
        return effect_fail(n);
    }
    machine_of(n)->run.commits_alone = false;
    return 0;
}

int
imitated_await_receipt(struct node *n, size_t member)
{
    STEP(n);
    const struct sender link = sender_of(n, member);

    if (link.id != 0 && link.flushed_lsn < history_end(machine_of(n)->disk.history).lsn) {
        return MUST_WAIT;
    }
    return link.is_awaited ? 0 : effect_fail(n);
}

int
imitated_begin_vouching(struct node *n)
{
    STEP(n);
    machine_of(n)->run.vouching.is_running = true;
    return 0;
}

int
imitated_end_vouching(struct node *n)
{
    if (machine_of(n)->run.vouching.is_running) {
        STEP(n);
        machine_of(n)->run.vouching = (struct vouching){};
    }
    return 0;
}

void
imitated_note_link(struct node *n, uint64_t link)
{
    if (effect_reach(n, __func__) == 0) {
        machine_of(n)->run.noted_link = (identity)link;
    }
}

/* --- the worker --- */

/*
 * A world cannot hold a stack. So each turn of the worker runs pair_vouch() from its beginning. The
 * effects that it has had only return what they did then, and the first one after the turn fails.
 */
struct turn {
    struct node node;   /* with the effects below */
    struct node *agent; /* with those that change the world */
    struct vouching *log;
    int position;
    int n_left;
    bool has_acted;
    bool is_over;
};

/* Returns 1 if the next effect is to happen now, and 0 if it has happened. */
static int
advance(struct turn *t)
{
    if (t->position++ < t->log->n_done) {
        return 0;
    }
    t->is_over = t->n_left-- == 0;
    return t->is_over ? MUST_WAIT : 1;
}

static int
complete(struct turn *t, int rc)
{
    t->has_acted = true;
    t->is_over = rc == MUST_WAIT;
    t->log->n_done += rc == 0;
    return rc;
}

#define TURN(n) ((struct turn *)(n))

/* Return from an effect of the worker, unless it is to happen now. */
#define AWAIT_TURN(n)                                                                              \
    do {                                                                                           \
        const int due = advance(TURN(n));                                                          \
        if (due <= 0) {                                                                            \
            return due;                                                                            \
        }                                                                                          \
    } while (false)

#define PERFORM(n, ...) complete(TURN(n), DO(TURN(n)->agent, __VA_ARGS__))

static int
look(struct node *n, struct server_view *ret)
{
    ret->links[1 - n->self].id = TURN(n)->log->link;
    AWAIT_TURN(n);
    TRY(PERFORM(n, look, ret));
    TURN(n)->log->link = (identity)ret->links[1 - n->self].id;
    return 0;
}

static int
read_reports(struct node *n, struct report ret[NODES_MAX])
{
    ret[1 - n->self] = (struct report){.run = TURN(n)->log->reported_run};
    AWAIT_TURN(n);
    TRY(PERFORM(n, read_reports, ret));
    TURN(n)->log->reported_run = (identity)ret[1 - n->self].run;
    return 0;
}

static int
read_claim(struct node *n, struct claim *ret)
{
    ret->vouched_run = TURN(n)->log->claimed_run;
    AWAIT_TURN(n);
    TRY(PERFORM(n, read_claim, ret));
    TURN(n)->log->claimed_run = (identity)ret->vouched_run;
    return 0;
}

static int
enforce_waiting(struct node *n, size_t member)
{
    AWAIT_TURN(n);
    return PERFORM(n, enforce_waiting, member);
}

static int
await_receipt(struct node *n, size_t member)
{
    AWAIT_TURN(n);
    return PERFORM(n, await_receipt, member);
}

static int
store_claim(struct node *n, struct claim claim)
{
    AWAIT_TURN(n);
    return PERFORM(n, store_claim, claim);
}

/* It happens together with the next effect, because nobody else writes the memory meanwhile. */
static int
recall(struct node *n, struct memory *ret)
{
    const struct turn *t = TURN(n);

    return t->position < t->log->n_done || t->n_left == 0 ? 0 : DO(t->agent, recall, ret);
}

static int
remember(struct node *n, const struct memory *m, bool is_awaited)
{
    AWAIT_TURN(n);
    return PERFORM(n, remember, m, is_awaited);
}

/* It happens together with the last effect, because a cut does not end as quickly as that. */
static bool
is_present(struct node *n, size_t member)
{
    const struct turn *t = TURN(n);

    return !t->has_acted || DO(t->agent, is_present, member);
}

static void
note_link(struct node *n, uint64_t link)
{
    if (advance(TURN(n)) > 0) {
        DO(TURN(n)->agent, note_link, link);
    }
}

void
imitated_vouch(struct node *n, int n_effects)
{
    static const struct effects replayed = {.look = look,
                                            .read_reports = read_reports,
                                            .read_claim = read_claim,
                                            .enforce_waiting = enforce_waiting,
                                            .await_receipt = await_receipt,
                                            .store_claim = store_claim,
                                            .recall = recall,
                                            .remember = remember,
                                            .is_present = is_present,
                                            .note_link = note_link};
    struct turn t = {
        .node = *n, .agent = n, .log = &machine_of(n)->run.vouching, .n_left = n_effects};

    t.node.effects = &replayed;
    (void)!pair_vouch(&t.node);
    if (!t.is_over) {
        *t.log = (struct vouching){};
    }
}
