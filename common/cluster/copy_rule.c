/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Decide whether a cluster is a copy, without any input or output. copy_rule.h has the rule. */
#include "cluster/copy_rule.h"

enum copy_standing
copy_standing_of(const struct copy_node *n)
{
    if (n->told != COPY_UNKNOWN) {
        return n->told;
    }
    if (n->life == COPY_GONE || (n->life == COPY_STOPPED && n->presence != COPY_LEFT) ||
        n->address == COPY_ADDRESS_ELSEWHERE) {
        return COPY_OFF_RECORD;
    }
    return n->address == COPY_ADDRESS_LEADS_TO ? COPY_ON_RECORD : COPY_UNKNOWN;
}

static bool
is_witness(const struct copy_node *n)
{
    return n->presence != COPY_ABSENT && copy_standing_of(n) == COPY_ON_RECORD;
}

static bool
is_unknown_member(const struct copy_node *n)
{
    return n->presence != COPY_ABSENT && copy_standing_of(n) == COPY_UNKNOWN;
}

static bool
may_be_witness(const struct copy_node *n)
{
    return is_unknown_member(n) && n->presence != COPY_JOINING;
}

static bool
runs_outside(const struct copy_node *n)
{
    return n->life == COPY_RUNNING && copy_standing_of(n) == COPY_OFF_RECORD && !n->is_succeeded;
}

static bool
is_unanswered(const struct copy_node *n)
{
    return n->life == COPY_UNANSWERED;
}

static bool
is_on(const struct copy_node *n)
{
    return n->life == COPY_RUNNING || n->life == COPY_CHANGING;
}

static bool
may_exist(const struct copy_node *n)
{
    return n->life != COPY_GONE;
}

static bool
may_be_rival(const struct copy_node *n)
{
    return may_exist(n) && n->life != COPY_STOPPED && (n->presence == COPY_LEFT || !is_witness(n));
}

/* Return `found`, or if that is nullptr, the first node that passes the test. */
static const struct copy_node *
or_find(const struct copy_node *found, const struct copy_facts *f,
        bool (*test)(const struct copy_node *))
{
    for (size_t i = 0; found == nullptr && i < f->n; i++) {
        found = test(&f->nodes[i]) ? &f->nodes[i] : nullptr;
    }
    return found;
}

static const struct copy_node *
find(const struct copy_facts *f, bool (*test)(const struct copy_node *))
{
    return or_find(nullptr, f, test);
}

static struct copy_verdict
original_unless(enum cluster_origin origin, const struct copy_node *reason)
{
    return (struct copy_verdict){reason == nullptr ? CLUSTER_IS_ORIGINAL : origin, reason};
}

struct copy_verdict
copy_decide(const struct copy_facts *f)
{
    const struct copy_node *outside = find(f, runs_outside);
    const struct copy_node *doubt = find(f, is_unanswered);

    if (find(f, is_witness) != nullptr) {
        return (struct copy_verdict){CLUSTER_IS_ORIGINAL, nullptr};
    }
    if (f->is_known_copy) {
        return original_unless(CLUSTER_IS_COPY, or_find(outside, f, may_exist));
    }
    if (outside != nullptr && find(f, may_be_witness) == nullptr) {
        return (struct copy_verdict){CLUSTER_IS_COPY, outside};
    }
    if (f->has_own_record || outside != nullptr) {
        doubt = or_find(or_find(doubt, f, is_unknown_member), f, is_on);
    }
    return original_unless(CLUSTER_MAY_BE_COPY, doubt);
}

const struct copy_node *
copy_find_rival(const struct copy_facts *f)
{
    return or_find(find(f, runs_outside), f, may_be_rival);
}
