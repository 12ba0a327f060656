/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Decide which instance is a node. identity.h has the rule; node_search.c collects the facts. */
#include "cluster/identity.h"

static bool
is_same_vpc(const char *a, const char *b)
{
    return a[0] != '\0' && strcmp(a, b) == 0;
}

bool
identity_is_copy(const char *vpc_id, const char *recorded_vpc)
{
    return vpc_id[0] != '\0' && recorded_vpc[0] != '\0' && strcmp(vpc_id, recorded_vpc) != 0;
}

static bool
is_copy(const struct identity_facts *f)
{
    return identity_is_copy(f->own_vpc, f->own_recorded_vpc);
}

static bool
is_living(const struct identity_instance *i)
{
    return i->state != EC2_INSTANCE_TERMINATED;
}

static bool
is_holder(const struct identity_instance *i)
{
    return is_living(i) && i->n_addresses > 0;
}

static bool
is_in_own_vpc(const struct identity_facts *f, const struct identity_instance *i)
{
    return is_same_vpc(f->own_vpc, i->vpc_id);
}

/* The record of a VPC is only trusted if the node that asks is certainly no copy. */
static bool
is_in_recorded_vpc(const struct identity_facts *f, const struct identity_instance *i)
{
    return is_same_vpc(f->recorded_vpc, i->vpc_id) &&
           (f->own_vpc[0] == '\0' || is_same_vpc(f->own_vpc, f->own_recorded_vpc));
}

/* What the record and the operator's names say, whoever has the address. */
struct names {
    const struct identity_instance *recorded;   /* NULL if EC2 does not list it */
    const struct identity_instance *terminated; /* a named instance that is terminated, or NULL */
    bool is_map_unlisted; /* the mapped instance is long gone, or in another region or account */
};

static struct names
read_names(const struct identity_facts *f)
{
    struct names ret = {.is_map_unlisted = f->has_map};

    for (const struct identity_instance *i = f->instances; i < f->instances + f->n; i++) {
        ret.recorded = i->is_recorded ? i : ret.recorded;
        ret.terminated = i->is_named && !is_living(i) ? i : ret.terminated;
        ret.is_map_unlisted = ret.is_map_unlisted && !i->is_named;
    }
    return ret;
}

/* --- with a holder -------------------------------------------------------------------------- */

/* Rule 1. */
static bool
holder_counts(const struct identity_facts *f, const struct identity_instance *holder)
{
    bool is_named_vpc = false;
    bool overlaps = false;

    if (is_in_own_vpc(f, holder)) {
        return true;
    }
    for (const struct identity_instance *i = f->instances; i < f->instances + f->n; i++) {
        if (is_holder(i) && is_in_own_vpc(f, i)) {
            return false;
        }
        if (is_same_vpc(i->vpc_id, holder->vpc_id)) {
            is_named_vpc = is_named_vpc || i->is_recorded || i->is_named;
            overlaps = overlaps || i->has_own_address;
        }
    }
    /*
     * A VPC in which another instance has this node's address cannot send packets to this node.
     * This protects the original from a copy that has no records.
     */
    return is_in_recorded_vpc(f, holder) ||
           (!is_copy(f) && !overlaps &&
            (is_named_vpc || is_same_vpc(f->recorded_vpc, holder->vpc_id)));
}

/* The holders that count. */
struct holders {
    size_t n;
    const struct identity_instance *chosen; /* NULL if there is none, or no way to choose */
};

/*
 * Of several holders, the recorded one is chosen, unless the operator has named only another one.
 * Two holders in one VPC have one Corosync link each, and neither is chosen.
 */
static struct holders
find_holders(const struct identity_facts *f)
{
    const struct identity_instance *recorded = read_names(f).recorded;
    bool is_recorded_best = recorded != NULL && is_holder(recorded) && holder_counts(f, recorded);
    struct holders ret = {0};

    for (const struct identity_instance *i = f->instances; i < f->instances + f->n; i++) {
        if (!is_holder(i) || !holder_counts(f, i)) {
            continue;
        }
        ret.n++;
        ret.chosen = i;
        if (is_recorded_best && i != recorded) {
            is_recorded_best =
                (recorded->is_named || !i->is_named) && !is_same_vpc(i->vpc_id, recorded->vpc_id);
        }
    }
    if (ret.n > 1) {
        ret.chosen = is_recorded_best ? recorded : NULL;
    }
    return ret;
}

/* Whether a search can no longer change the verdict. Fencing then needs only one request. */
static bool
is_settled(const struct identity_facts *f, const struct identity_instance *holder)
{
    if (holder == NULL || holder->n_addresses < f->n_addresses) {
        return false;
    }
    if (is_in_own_vpc(f, holder)) {
        return holder->is_recorded || holder->is_named;
    }
    return holder->is_recorded && is_in_recorded_vpc(f, holder) &&
           (holder->is_named || !f->has_tag);
}

/* Rule 2. */
static bool
is_holder_the_node(const struct identity_facts *f, const struct identity_instance *holder)
{
    const struct names names = read_names(f);
    bool is_inherited = is_copy(f) && names.recorded != NULL && is_living(names.recorded) &&
                        !is_in_own_vpc(f, names.recorded);
    const char *last_vpc = f->recorded_vpc[0] == '\0' && names.recorded != NULL
                               ? names.recorded->vpc_id
                               : f->recorded_vpc;
    /* Either the node has moved to another VPC, or the name is wrong. */
    bool has_moved =
        last_vpc[0] != '\0' && !is_same_vpc(last_vpc, holder->vpc_id) && !is_in_own_vpc(f, holder);

    if (holder->is_recorded || holder->is_named) {
        return holder->is_recorded || !has_moved;
    }
    return f->search == IDENTITY_SEARCH_DONE && (!f->has_record || is_inherited) &&
           names.terminated == NULL && !names.is_map_unlisted;
}

/* --- without a holder ----------------------------------------------------------------------- */

/* Whether the node may be a holder that does not count, or one that no search has shown. */
static bool
may_have_holder(const struct identity_facts *f)
{
    bool has_other = false;

    if (f->n_addresses == 0 || f->own_network == IDENTITY_NETWORK_OVERLAY) {
        return false;
    }
    for (const struct identity_instance *i = f->instances; i < f->instances + f->n; i++) {
        has_other = has_other || is_holder(i);
    }
    return f->search != IDENTITY_SEARCH_DONE || (has_other && !f->is_address_recorded);
}

/* Whether the instance would have the node's address if it were the node. */
static bool
would_be_holder(const struct identity_facts *f, const struct identity_instance *i)
{
    return f->is_address_recorded ||
           (f->n_addresses > 0 && f->own_network == IDENTITY_NETWORK_EC2 && is_in_own_vpc(f, i));
}

/*
 * Rule 3. An instance that EC2 does not list proves nothing, because it may run in a region or an
 * account that the fence device does not ask.
 */
static const struct identity_instance *
find_terminated(const struct identity_facts *f)
{
    const struct names names = read_names(f);
    const struct identity_instance *last = f->has_record ? names.recorded : names.terminated;

    if (last == NULL || is_living(last) || f->search != IDENTITY_SEARCH_DONE) {
        return NULL;
    }
    return names.is_map_unlisted && !f->is_address_recorded ? NULL : last;
}

static struct identity
decide_without_holder(const struct identity_facts *f)
{
    struct identity refusal = {is_copy(f) ? IDENTITY_COPY : IDENTITY_UNKNOWN, NULL, NULL};
    const struct identity_instance *found = NULL;
    size_t n_living = 0;

    for (const struct identity_instance *i = f->instances; i < f->instances + f->n; i++) {
        if ((i->is_recorded || i->is_named) && !is_copy(f)) {
            refusal.verdict = IDENTITY_DISPUTED;
        }
        if ((i->is_recorded || i->is_named) && is_living(i) && !would_be_holder(f, i)) {
            found = i;
            n_living++;
        }
    }
    if (may_have_holder(f)) {
        return refusal;
    }
    if (n_living == 0) {
        found = is_copy(f) ? NULL : find_terminated(f);
        return found == NULL ? refusal : (struct identity){IDENTITY_GONE, found, NULL};
    }
    /* Rule 4. */
    if (n_living > 1 || (f->has_record && !found->is_recorded) || is_holder(found) ||
        (is_copy(f) && !is_in_own_vpc(f, found))) {
        return refusal;
    }
    return (struct identity){IDENTITY_FOUND, found, NULL};
}

/* --- the rule ------------------------------------------------------------------------------- */

struct identity
identity_decide(const struct identity_facts *f)
{
    const struct holders holders = find_holders(f);
    struct identity ret = {IDENTITY_DISPUTED, NULL, holders.chosen};

    if (f->search == IDENTITY_SEARCH_PENDING && !is_settled(f, holders.chosen)) {
        return (struct identity){IDENTITY_NEEDS_SEARCH, NULL, NULL};
    }
    if (holders.n == 0) {
        ret = decide_without_holder(f);
    } else if (holders.chosen != NULL && is_holder_the_node(f, holders.chosen)) {
        ret = (struct identity){IDENTITY_FOUND, holders.chosen, holders.chosen};
    }
    if ((ret.instance != NULL && ret.instance->is_own) ||
        (ret.holder != NULL && ret.holder->is_own)) {
        return (struct identity){IDENTITY_OWN, NULL, NULL};
    }
    return ret;
}
