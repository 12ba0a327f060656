/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "actions/comparison.h"

#include "base/buffer.h"

#include <stdio.h>
#include <sys/param.h>

/* Even a slow volume replays this much within the timeout of a promotion. */
constexpr uint64_t REPLAY_MAX_BYTES = UINT64_C(256) << 20;

static struct record_facts
facts_of(const struct node *n, const struct data_view *data, enum cluster_role role,
         const struct report *others, size_t n_others, struct promotion records[NODES_MAX])
{
    for (size_t i = 0; i < n_others; i++) {
        records[i] = others[i].member.record;
    }
    return (struct record_facts){.self = n->names[n->self],
                                 .end = data->end,
                                 .has_written = data->has_written,
                                 .role = role,
                                 .own = &data->record,
                                 .others = records,
                                 .n_others = n_others};
}

struct promotion
record_reviewed(const struct node *n, const struct data_view *data, enum cluster_role role,
                const struct report *others, size_t n_others)
{
    struct promotion records[NODES_MAX];
    const struct record_facts f = facts_of(n, data, role, others, n_others, records);

    return review_record(&f);
}

void
record_review(struct node *n, struct data_view *data, enum cluster_role role,
              const struct report *others, size_t n_others)
{
    data->record = record_reviewed(n, data, role, others, n_others);
    /* A failure is in n->e. Without the file, the data only counts as a stray sooner. */
    (void)DO(n, store_record, &data->record);
}

struct promotion
record_next(const struct node *n, const struct comparison *c)
{
    struct promotion records[NODES_MAX];
    const struct record_facts f =
        facts_of(n, &c->data, CLUSTER_ROLE_UNKNOWN, c->reports, n->n, records);

    return record_promotion(&f, n->now_s);
}

bool
has_little_to_replay(uint64_t replayed_lsn, uint64_t end_lsn)
{
    return replayed_lsn + REPLAY_MAX_BYTES >= end_lsn;
}

static bool
is_own(const struct node *n, const struct promotion *p)
{
    return p->state == RECORD_VALID && strcmp(p->node, n->names[n->self]) == 0;
}

bool
can_reopen(const struct node *n, const struct server_view *view, const struct data_view *data)
{
    const struct promotion *p = &data->record;

    return view->role == SERVER_DOWN && data->state == DATA_CLOSED &&
           (p->state == RECORD_MISSING || is_own(n, p));
}

/*
 * One of two nodes that was alone gives that up when it sees all of its data on the other one. Only
 * then is the other one promoted, so this one cannot take itself for the last active one later.
 */
static int
review_claim(struct node *n, const struct server_view *view, struct comparison *c)
{
    const struct member *other = &c->reports[1 - n->self].member;
    const struct position end = recorded_end(c->data.end, &c->data.record);
    /* The original volume of a restored node has the commits that followed the snapshot. */
    const bool is_covered = view->role != SERVER_ORPHANED && c->volumes == VOLUMES_OWN &&
                            !other->is_restored && position_exists(end) &&
                            includes(member_end(other), end);
    struct claim claim = {};

    TRY(DO(n, read_claim, &claim));
    c->reports[n->self].member.was_alone = !claim.is_replicated && !is_covered;
    return claim.is_replicated || !is_covered
               ? 0
               : DO(n, store_claim, (struct claim){.is_replicated = true});
}

/* The cluster erases the copy of a node that leaves it, and a restore needs a reboot. */
static bool
is_sure(const struct node *n, const struct server_view *view, const struct memory *m)
{
    return pair_is_vouched(m, view) || (m->has_own_copy && m->unfollowed == n->self);
}

int
comparison_prepare(struct node *n, const struct server_view *view, struct comparison *c)
{
    struct report *own = &c->reports[n->self];

    TRY(DO(n, read_data, &c->data));
    TRY(DO(n, review_volumes, &c->volumes));
    record_review(n, &c->data, CLUSTER_ROLE_UNKNOWN, c->reports, n->n);
    *own = (struct report){
        .run = pair_run(n, view),
        .member = {.record = c->data.record, .is_restored = c->volumes != VOLUMES_OWN}};
    if (is_pair(n)) {
        TRY(review_claim(n, view, c));
        own->member.is_sure = is_sure(n, view, &c->memory);
    }
    /*
     * A primary that has crashed usually has records that nobody was told about. The standbys need
     * not wait for its recovery, or for room on its volume, if they can prove without it that they
     * have all commits.
     */
    const bool stands_back =
        c->data.state == DATA_UNCLEAN || (c->data.is_full && is_own(n, &c->data.record));

    if (!stands_back || is_stray(&c->data.record)) {
        own->member.end =
            (struct position){.timeline = c->data.end.timeline, .lsn = c->data.end.lsn};
        own->is_ready =
            !c->data.is_full &&
            (is_stray(&c->data.record) || view->is_held ||
             has_little_to_replay(MAX(view->replayed_lsn, c->data.restart_lsn), c->data.end.lsn));
    }
    return 0;
}

int
comparison_enter(struct node *n, const struct server_view *view, struct comparison *ret)
{
    TRY(DO(n, detach));
    TRY(DO(n, read_reports, ret->reports));
    TRY(is_pair(n) ? DO(n, recall, &ret->memory) : 0);
    TRY(comparison_prepare(n, view, ret));
    TRY(DO(n, report, &ret->reports[n->self]));
    /* Of several nodes that report at once, at least the last one sees all reports. */
    return DO(n, read_reports, ret->reports);
}

struct membership
comparison_members(const struct node *n, const struct comparison *c,
                   struct member members[NODES_MAX])
{
    for (size_t i = 0; i < n->n; i++) {
        members[i] = c->reports[i].member;
        members[i].had = c->memory.had[i];
    }
    return (struct membership){.members = members,
                               .n = n->n,
                               .latest = c->memory.latest,
                               .unfollowed = c->memory.unfollowed};
}

void
comparison_keep(const struct membership *m, struct memory *memory)
{
    /* The operator's consent to a loss does not extend to the commits that follow. */
    *memory = (struct memory){.serial = memory->serial,
                              .latest = m->latest,
                              .unfollowed = m->unfollowed,
                              .forced = NO_MEMBER};
    for (size_t i = 0; i < m->n; i++) {
        memory->had[i] = m->members[i].had;
    }
}

static void
name_missing(const struct node *n, const struct membership *m, char ret[REASON_MAX])
{
    OCF_BUF struct buf names = BUF_INIT(REASON_MAX);

    for (size_t i = 0; i < m->n; i++) {
        if (!position_exists(member_end(&m->members[i]))) {
            BUF_CAT(&names, " ", n->names[i]);
        }
    }
    (void)snprintf(ret, REASON_MAX, "commits may be only on%s", buf_str(&names));
}

static bool
are_all_restored(const struct membership *m)
{
    for (size_t i = 0; i < m->n; i++) {
        if (position_exists(m->members[i].end) && !m->members[i].is_restored) {
            return false;
        }
    }
    return true;
}

struct judgement
comparison_judge(const struct node *n, const struct comparison *c, size_t member)
{
    struct member members[NODES_MAX];
    const struct membership m = comparison_members(n, c, members);
    const struct position forced =
        c->memory.forced == member ? c->memory.forced_end : (struct position){};
    const char *advice = "start all databases, or accept a loss with";
    const char *reason = nullptr;
    struct judgement j = {.newer = NO_MEMBER};

    if (!c->reports[member].is_ready && !position_exists(forced)) {
        (void)snprintf(j.reason, sizeof(j.reason), "%s",
                       member == n->self && c->data.is_full ? "its volume is full"
                                                            : "it is still replaying its WAL");
        return j;
    }
    switch ((is_pair(n) ? pair_may_promote : may_promote)(&m, member, forced)) {
    case PROMOTE_YES:
        j.is_allowed = true;
        return j;
    case PROMOTE_NO_NEWER:
        j.newer = newest_member(&m);
        (void)snprintf(j.reason, sizeof(j.reason), "%s has newer data", n->names[j.newer]);
        return j;
    case PROMOTE_NO_MISSING:
        name_missing(n, &m, j.reason);
        break;
    case PROMOTE_NO_LOST:
        reason = "all databases lack acknowledged commits";
        break;
    case PROMOTE_NO_ALONE:
        (void)snprintf(j.reason, sizeof(j.reason), "%s was active alone", n->names[1 - member]);
        advice = "if it is not promoted, run on the node whose data is to be kept";
        break;
    case PROMOTE_NO_STRAY:
        reason = "it was promoted outside the cluster";
        break;
    case PROMOTE_NO_RESTORED:
        reason = are_all_restored(&m) ? "all volumes were restored"
                                      : "its volume was restored, and may have another history";
        advice = are_all_restored(&m)
                     ? "to keep this copy, run here"
                     : "if no other node is promoted, run on the one whose copy is to be kept";
        break;
    }
    if (reason != nullptr) {
        (void)snprintf(j.reason, sizeof(j.reason), "%s", reason);
    }
    j.is_resumable = is_pair(n) && pair_may_resume(&m, member);
    (void)snprintf(j.advice, sizeof(j.advice), "; %s: ocf-aws resume %s%s",
                   j.is_resumable ? "this database was active last; to go on with it, run" : advice,
                   n->resource, j.is_resumable ? "" : " --force");
    return j;
}

int
comparison_redirect(struct node *n, const struct comparison *c, size_t member,
                    const struct judgement *j)
{
    TRY(member == n->self ? bar(n, "%s%s", j->reason, j->advice)
                          : DO(n, set_score, member, SCORE_BARRED));
    /* The other node need not wait for its next monitor. */
    return j->newer != NO_MEMBER && comparison_judge(n, c, j->newer).is_allowed
               ? DO(n, set_score, j->newer, SCORE_STANDBY)
               : 0;
}

int
bar(struct node *n, const char *format, ...)
{
    char why[2 * REASON_MAX];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(why, sizeof(why), format, args);
    va_end(args);
    TRY(DO(n, set_score, n->self, SCORE_BARRED));
    return DO(n, explain, why);
}

int
offer(struct node *n, enum score score)
{
    TRY(DO(n, set_score, n->self, score));
    return DO(n, explain, nullptr);
}
