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
is_on(const struct identity_instance *i)
{
    return is_living(i) && i->state != EC2_INSTANCE_STOPPED;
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

/* The instances of the record and of the operator's names. nullptr: EC2 lists none. */
struct names {
    const struct identity_instance *recorded;
    const struct identity_instance *named; /* a living one, if there is one */
};

static struct names
read_names(const struct identity_facts *f)
{
    struct names ret = {};

    for (const struct identity_instance *i = f->instances; i < f->instances + f->n; i++) {
        ret.recorded = i->is_recorded ? i : ret.recorded;
        ret.named = i->is_named && (ret.named == nullptr || is_living(i)) ? i : ret.named;
    }
    return ret;
}

/* Whether an instance other than `chosen` is recorded or named, and passes `test`. */
static bool
has_rival(const struct identity_facts *f, const struct identity_instance *chosen,
          bool (*test)(const struct identity_instance *))
{
    for (const struct identity_instance *i = f->instances; i < f->instances + f->n; i++) {
        if (i != chosen && (i->is_recorded || i->is_named) && test(i)) {
            return true;
        }
    }
    return false;
}

/* --- the address ---------------------------------------------------------------------------- */

/* Rules 1 and 5. */
static bool
holder_counts(const struct identity_facts *f, const struct identity_instance *holder)
{
    bool is_named_vpc = false;
    bool overlaps = false;

    if (is_in_own_vpc(f, holder) || (holder->is_recorded && is_in_recorded_vpc(f, holder))) {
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

/* Rule 1. Two holders in one VPC have one Corosync link each, and either may be the node. */
static const struct identity_instance *
choose_holder(const struct identity_facts *f)
{
    const struct identity_instance *recorded = read_names(f).recorded;
    bool is_recorded_best =
        recorded != nullptr && is_holder(recorded) && holder_counts(f, recorded);
    const struct identity_instance *last = nullptr;
    size_t n = 0;

    for (const struct identity_instance *i = f->instances; i < f->instances + f->n; i++) {
        if (!is_holder(i) || !holder_counts(f, i)) {
            continue;
        }
        n++;
        last = i;
        if (is_recorded_best && i != recorded) {
            is_recorded_best =
                (recorded->is_named || !i->is_named) && !is_same_vpc(i->vpc_id, recorded->vpc_id);
        }
    }
    if (is_recorded_best) {
        return recorded;
    }
    return n == 1 ? last : nullptr;
}

/* The first sign of rule 2. A node that cannot read its own instance records no address either. */
static bool
record_denies_address(const struct identity_facts *f)
{
    const struct identity_instance *recorded = read_names(f).recorded;

    return f->is_recorded_without_address && (recorded == nullptr || !is_holder(recorded));
}

/* Rule 2. One sign is no proof, because a detached interface gives the same sign. */
static bool
may_be_tunnel(const struct identity_facts *f)
{
    return record_denies_address(f) || f->own_network == IDENTITY_NETWORK_OVERLAY;
}

/* Rule 2. */
static bool
are_holders_strangers(const struct identity_facts *f)
{
    const struct identity_instance *recorded = read_names(f).recorded;

    return record_denies_address(f) &&
           (f->own_network == IDENTITY_NETWORK_OVERLAY || (recorded != nullptr && is_on(recorded)));
}

/* Rule 3. */
static bool
is_holder_the_node(const struct identity_facts *f, const struct identity_instance *holder)
{
    const struct names names = read_names(f);
    const char *last_vpc = f->recorded_vpc[0] == '\0' && names.recorded != nullptr
                               ? names.recorded->vpc_id
                               : f->recorded_vpc;
    /* Either the node has moved to another VPC, or the name is wrong. */
    bool has_moved =
        last_vpc[0] != '\0' && !is_same_vpc(last_vpc, holder->vpc_id) && !is_in_own_vpc(f, holder);

    if (holder->is_recorded || holder->is_named) {
        return holder->is_recorded || !has_moved;
    }
    return f->search == IDENTITY_SEARCH_DONE && !f->has_record && !f->has_map &&
           names.named == nullptr;
}

/* --- the record and the names --------------------------------------------------------------- */

/* Rule 4a. The holder may be a successor that nobody has recorded yet. */
static bool
may_have_other_holder(const struct identity_facts *f, const struct identity_instance *chosen)
{
    bool is_overlay = f->own_network == IDENTITY_NETWORK_OVERLAY;

    if (f->n_addresses == 0 || are_holders_strangers(f)) {
        return false;
    }
    for (const struct identity_instance *i = f->instances; i < f->instances + f->n; i++) {
        if (i != chosen && is_holder(i) &&
            (holder_counts(f, i) || !(f->is_address_recorded || is_overlay))) {
            return true;
        }
    }
    return f->search != IDENTITY_SEARCH_DONE && !is_holder(chosen) &&
           (f->is_address_recorded || !is_overlay);
}

/* Rule 4c. */
static bool
misses_address(const struct identity_facts *f, const struct identity_instance *i)
{
    bool is_neighbour =
        f->n_addresses > 0 && f->own_network == IDENTITY_NETWORK_EC2 && is_in_own_vpc(f, i);
    bool had_address =
        f->n_addresses > 0 && f->recorded_vpc[0] != '\0' && !f->is_recorded_without_address;

    return !is_holder(i) && (had_address || (is_neighbour && !record_denies_address(f)));
}

/* Rules 4 and 5. Returns nullptr if they accept no instance. */
static const struct identity_instance *
choose_by_name(const struct identity_facts *f)
{
    const struct names names = read_names(f);
    const struct identity_instance *i = f->has_record ? names.recorded : names.named;

    if (i == nullptr || (is_copy(f) && !is_in_own_vpc(f, i)) ||
        (is_holder(i) && !holder_counts(f, i)) || may_have_other_holder(f, i)) {
        return nullptr;
    }
    if (is_living(i)) {
        /* A stopped instance that has lost the address may also be a predecessor. */
        bool may_be_detached =
            f->is_address_recorded && i->is_recorded && (is_on(i) || i->is_named);

        return has_rival(f, i, is_living) || (misses_address(f, i) && !may_be_detached) ? nullptr
                                                                                        : i;
    }
    if (has_rival(f, i, is_on) || f->search != IDENTITY_SEARCH_DONE) {
        return nullptr;
    }
    /* An instance that EC2 does not list may run in a region or account that is not asked. */
    return f->has_map && names.named == nullptr && !f->is_address_recorded ? nullptr : i;
}

/* --- the rule ------------------------------------------------------------------------------- */

static bool
has_all_addresses(const struct identity_facts *f, const struct identity_instance *i)
{
    return is_holder(i) && i->n_addresses == f->n_addresses;
}

/* Whether a search can no longer change the verdict for `i`. Fencing then needs only one read. */
static bool
is_settled(const struct identity_facts *f, const struct identity_instance *i)
{
    if (may_be_tunnel(f)) {
        return are_holders_strangers(f) && !f->has_tag;
    }
    return has_all_addresses(f, i) &&
           (is_in_own_vpc(f, i) ||
            (i->is_recorded && is_in_recorded_vpc(f, i) && (i->is_named || !f->has_tag)));
}

/* Rule 6. */
static bool
is_accepted_after_failure(const struct identity_facts *f, const struct identity_instance *i)
{
    return i->is_recorded &&
           (has_all_addresses(f, i) || (is_on(i) && (i->is_named || !f->has_tag)));
}

/* The kind of a refusal only selects the message. */
static enum identity_verdict
classify_refusal(const struct identity_facts *f)
{
    const struct names names = read_names(f);

    for (const struct identity_instance *i = f->instances; i < f->instances + f->n; i++) {
        if (is_holder(i) && holder_counts(f, i)) {
            return IDENTITY_DISPUTED;
        }
    }
    if (is_copy(f)) {
        return IDENTITY_COPY;
    }
    return names.recorded != nullptr || names.named != nullptr ? IDENTITY_DISPUTED
                                                               : IDENTITY_UNKNOWN;
}

struct identity
identity_decide(const struct identity_facts *f)
{
    const struct identity_instance *holder = choose_holder(f);
    const struct identity_instance *node =
        holder != nullptr && !may_be_tunnel(f) && is_holder_the_node(f, holder) ? holder
                                                                                : choose_by_name(f);
    struct identity ret = {.instance = node,
                           .holder = may_be_tunnel(f) && holder != node ? nullptr : holder};

    if (f->search == IDENTITY_SEARCH_PENDING && (node == nullptr || !is_settled(f, node))) {
        return (struct identity){.verdict = IDENTITY_NEEDS_SEARCH};
    }
    if (f->search == IDENTITY_SEARCH_FAILED &&
        (node == nullptr || !is_accepted_after_failure(f, node))) {
        return (struct identity){.verdict = IDENTITY_NEEDS_SEARCH};
    }
    if ((node != nullptr && node->is_own) || (ret.holder != nullptr && ret.holder->is_own)) {
        return (struct identity){.verdict = IDENTITY_OWN};
    }
    if (node == nullptr) {
        ret.verdict = classify_refusal(f);
    } else {
        ret.verdict = is_living(node) ? IDENTITY_FOUND : IDENTITY_GONE;
    }
    ret.may_record = ret.holder != nullptr && (f->own_network != IDENTITY_NETWORK_UNKNOWN ||
                                               holder == node || !has_rival(f, holder, is_on));
    return ret;
}
