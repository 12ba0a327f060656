/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Apply the rule to every world of a small model, and check its properties.
 *
 * A world has the node's true instance, its predecessor, a stranger, and the asking node's own
 * instance. The test knows the truth; the rule sees only what EC2 and the cluster would show.
 *
 * is_possible_network() and is_possible_cluster() give the reason for each combination that they
 * skip, and each property gives the reason for its premise. The model has no digit for these cases:
 *
 *   - Further strangers and predecessors. The rule treats several rivals as it treats one.
 *   - The states between running and stopped. The rule treats them as running.
 *   - A terminated stranger. It has no address, so it looks like a terminated predecessor.
 *   - Reads that are out of date. The fence agent reads again, and its tests cover that.
 *   - A node in a region or an account that the device does not ask. It looks unlisted, and
 *     unlisted_instance_proves_nothing() covers that.
 */
#include "tests/harness.h"

#include "cluster/identity.h"

#include <stdio.h>

enum who { TRUE_ONE, PREDECESSOR, STRANGER, OWN, N_INSTANCES, NOBODY = N_INSTANCES };
enum life { RUNNING, STOPPED, TERMINATED, UNLISTED /* terminated long ago */, N_LIVES };
enum place { OWN_VPC, NODE_VPC, THIRD_VPC };
/* How Corosync reaches the node. */
enum link { ONE_LINK, TWO_LINKS, LINK_AND_TUNNEL, TUNNEL, NAT, REMOTE, N_LINKS };
enum asker {
    NEIGHBOUR,
    DETACHED_NEIGHBOUR, /* has lost its own Corosync interface */
    OTHER_VPC,
    OUTSIDE_EC2,
    /* A copy runs in a VPC of its own. The node was not restored, and belongs to the original. */
    COPY,
    COPY_WITHOUT_RECORDS,
    /* The node was restored too. Its predecessor is the original, and has the same addresses. */
    WHOLE_COPY,
    N_ASKERS
};
enum record {
    USUAL_RECORD,
    OLD_RECORD,      /* written by version 0.2.0, without a VPC */
    DETACHED_RECORD, /* written by the node while it had no Corosync interface */
    N_RECORDS
};
enum search { SEARCH_WORKS, SEARCH_IS_DENIED, SEARCH_FAILS, N_SEARCHES };

static const char *const vpcs[] = {"vpc-own", "vpc-node", "vpc-third"};
static const char *const ids[] = {"true", "predecessor", "stranger", "own", "nobody"};

struct world {
    /* The network. */
    unsigned asker, link, true_life, predecessor_life, stranger_life, stranger_place;
    unsigned n_detached;            /* Corosync interfaces that the true instance has lost */
    unsigned predecessor_addresses; /* how many of these interfaces the predecessor has */
    unsigned stranger_addresses;    /* how many of the node's addresses the stranger has */

    /* The cluster. Version 0.3.0 could record a stranger that had the address of a tunnel. */
    unsigned recorded; /* TRUE_ONE, PREDECESSOR, STRANGER, or else there is no record */
    unsigned record;
    unsigned named; /* a bit for each of enum who */
    unsigned by_tag;
    unsigned search;
};

static bool
is_named(const struct world *w, enum who who)
{
    return (w->named & (1U << who)) != 0;
}

static enum who
recorded(const struct world *w)
{
    return w->recorded <= STRANGER ? (enum who)w->recorded : NOBODY;
}

static enum life
life(const struct world *w, enum who who)
{
    const unsigned lives[] = {w->true_life, w->predecessor_life, w->stranger_life, RUNNING};

    return (enum life)lives[who];
}

static bool
lives(const struct world *w, enum who who)
{
    return life(w, who) <= STOPPED;
}

static bool
is_copy(const struct world *w)
{
    return w->asker >= COPY;
}

static bool
is_neighbour(const struct world *w)
{
    return w->asker <= DETACHED_NEIGHBOUR;
}

static unsigned
n_addresses(const struct world *w)
{
    return w->link == REMOTE ? 0 : w->link == TWO_LINKS || w->link == LINK_AND_TUNNEL ? 2 : 1;
}

static unsigned
n_interfaces(const struct world *w)
{
    return w->link >= TUNNEL ? 0 : w->link == TWO_LINKS ? 2 : 1;
}

/* The number of the node's addresses that EC2 shows for an instance. */
static unsigned
n_held(const struct world *w, enum who who)
{
    const unsigned held[] = {n_interfaces(w) - w->n_detached,
                             w->asker == WHOLE_COPY ? n_interfaces(w) : w->predecessor_addresses,
                             w->stranger_addresses, 0};

    return lives(w, who) ? held[who] : 0;
}

static enum place
place(const struct world *w, enum who who)
{
    if (who == STRANGER) {
        return (enum place)w->stranger_place;
    }
    return who == OWN || is_neighbour(w) || (who == TRUE_ONE && w->asker == WHOLE_COPY) ? OWN_VPC
                                                                                        : NODE_VPC;
}

static bool
is_possible_network(const struct world *w)
{
    unsigned n_in_vpc = 0;

    /* Only an interface that exists can be detached, and only a detached one can be elsewhere. */
    if (w->n_detached > n_interfaces(w) || w->predecessor_addresses > w->n_detached) {
        return false;
    }
    /* These worlds repeat others, because a digit has no effect in them. */
    if ((w->predecessor_addresses > 0 && (!lives(w, PREDECESSOR) || w->asker == WHOLE_COPY)) ||
        (is_neighbour(w) && w->stranger_place == NODE_VPC) ||
        (w->asker == OUTSIDE_EC2 && w->stranger_place == OWN_VPC)) {
        return false;
    }
    /* An address is unique in its VPC, and a stopped instance keeps it. */
    for (enum who who = TRUE_ONE; who < N_INSTANCES; who++) {
        n_in_vpc += place(w, who) == place(w, STRANGER) ? n_held(w, who) : 0;
    }
    return n_in_vpc <= n_addresses(w);
}

static bool
is_possible_cluster(const struct world *w)
{
    /* A map has one entry for a node, and a host outside EC2 has no instance to name. */
    if ((!w->by_tag && (w->named & (w->named - 1)) != 0) ||
        (w->asker == OUTSIDE_EC2 && is_named(w, OWN))) {
        return false;
    }
    /* Without a record, the kinds of records repeat one world. */
    if (recorded(w) == NOBODY) {
        return w->record == USUAL_RECORD;
    }
    /* Only a node that has an interface can record its loss. A stranger writes no record. */
    if (w->record == DETACHED_RECORD && (n_interfaces(w) == 0 || recorded(w) == STRANGER)) {
        return false;
    }
    /* This asker has no records by definition. */
    return w->asker != COPY_WITHOUT_RECORDS;
}

/* --- what the rule sees --------------------------------------------------------------------- */

struct view {
    struct identity_instance instances[N_INSTANCES + 1];
    struct identity_facts facts;
};

static void
add_instance(const struct world *w, enum who who, struct view *v)
{
    static const enum ec2_instance_state states[] = {EC2_INSTANCE_RUNNING, EC2_INSTANCE_STOPPED,
                                                     EC2_INSTANCE_TERMINATED};
    bool is_known = who == OWN || recorded(w) == who || (is_named(w, who) && !w->by_tag);
    bool is_found = n_held(w, who) > 0 || is_named(w, who);

    if (life(w, who) == UNLISTED || (who == OWN && w->asker == OUTSIDE_EC2) ||
        !(is_known || (is_found && v->facts.search == IDENTITY_SEARCH_DONE))) {
        return;
    }
    v->instances[v->facts.n++] =
        (struct identity_instance){.id = ids[who],
                                   .vpc_id = lives(w, who) ? vpcs[place(w, who)] : "",
                                   .state = states[life(w, who)],
                                   .n_addresses = n_held(w, who),
                                   .is_recorded = recorded(w) == who,
                                   .is_named = is_named(w, who),
                                   .is_own = who == OWN};
}

static enum identity_network
own_network(const struct world *w)
{
    if (w->asker == OUTSIDE_EC2) {
        return IDENTITY_NETWORK_UNKNOWN;
    }
    return w->link == TUNNEL || w->asker == DETACHED_NEIGHBOUR ? IDENTITY_NETWORK_OVERLAY
                                                               : IDENTITY_NETWORK_EC2;
}

static bool
has_new_record(const struct world *w)
{
    return recorded(w) != NOBODY && w->record != OLD_RECORD;
}

static struct identity
decide(const struct world *w, enum identity_search search, struct view *v)
{
    bool has_address = w->record == USUAL_RECORD &&
                       (recorded(w) == STRANGER ? n_addresses(w) : n_interfaces(w)) > 0;
    bool is_own_recorded = w->asker != OUTSIDE_EC2 && w->asker != COPY_WITHOUT_RECORDS;

    v->facts = (struct identity_facts){
        .instances = v->instances,
        .search = search,
        .n_addresses = n_addresses(w),
        .has_record = recorded(w) != NOBODY,
        .recorded_vpc =
            !has_new_record(w) ? "" : vpcs[is_copy(w) ? NODE_VPC : place(w, recorded(w))],
        .is_address_recorded = has_new_record(w) && has_address,
        .is_recorded_without_address = has_new_record(w) && !has_address,
        .has_map = !w->by_tag && w->named != 0,
        .has_tag = w->by_tag,
        .own_vpc = w->asker == OUTSIDE_EC2 ? "" : vpcs[OWN_VPC],
        .own_recorded_vpc = !is_own_recorded ? "" : vpcs[is_copy(w) ? NODE_VPC : OWN_VPC],
        .own_network = own_network(w)};
    for (enum who who = TRUE_ONE; who < N_INSTANCES; who++) {
        add_instance(w, who, v);
    }
    if (is_copy(w) && n_interfaces(w) > 0 && search == IDENTITY_SEARCH_DONE) {
        v->instances[v->facts.n++] = (struct identity_instance){.id = "original",
                                                                .vpc_id = vpcs[NODE_VPC],
                                                                .state = EC2_INSTANCE_RUNNING,
                                                                .has_own_address = true};
    }
    return identity_decide(&v->facts);
}

static enum who
who_is(const struct identity_instance *i)
{
    enum who who = TRUE_ONE;

    while (who < NOBODY && (i == nullptr || i->id != ids[who])) {
        who++;
    }
    return who;
}

/* What fencing does in a world. It searches only if the rule asks for that. */
struct outcome {
    enum identity_verdict verdict;
    enum who chosen;
    enum who to_record; /* if the node is a member */
    bool has_searched;
};

static struct outcome
play(const struct world *w)
{
    struct view v;
    struct identity result = decide(w, IDENTITY_SEARCH_PENDING, &v);
    bool searches = result.verdict == IDENTITY_NEEDS_SEARCH;

    if (searches) {
        /* Without an address and a tag there is nothing to search for, and so nothing to deny. */
        bool is_done = w->search == SEARCH_WORKS || (w->link == REMOTE && !w->by_tag);
        enum identity_search failure =
            w->search == SEARCH_FAILS ? IDENTITY_SEARCH_FAILED : IDENTITY_SEARCH_DENIED;

        result = decide(w, is_done ? IDENTITY_SEARCH_DONE : failure, &v);
    }
    /* After an error, node_search_run() passes on no other verdict. */
    if (w->search != SEARCH_WORKS && result.verdict != IDENTITY_FOUND) {
        result.may_record = false;
    }
    return (struct outcome){result.verdict, who_is(result.instance),
                            result.may_record ? who_is(result.holder) : NOBODY, searches};
}

/* --- the properties ------------------------------------------------------------------------- */

/* A property holds for a world, or says nothing about it. */
enum truth { NOT_CONCERNED, HOLDS, FAILS };

static enum truth
implies(bool premise, bool conclusion)
{
    return !premise ? NOT_CONCERNED : conclusion ? HOLDS : FAILS;
}

static bool
is_another(const struct outcome *o)
{
    return o->chosen != NOBODY && o->chosen != TRUE_ONE;
}

static bool
has_wrong_name(const struct world *w)
{
    return (w->named & ~(1U << TRUE_ONE)) != 0;
}

static bool
has_wrong_record(const struct world *w)
{
    return recorded(w) != TRUE_ONE && recorded(w) != NOBODY;
}

static bool
has_other_holder(const struct world *w)
{
    return n_held(w, PREDECESSOR) + n_held(w, STRANGER) > 0;
}

/*
 * Two witnesses agree on a wrong instance: it has the address, and is named or recorded. The facts
 * are then those of a world in which that instance is the node, and the third witness is old.
 */
static bool
is_misled(const struct world *w)
{
    for (enum who who = PREDECESSOR; who <= STRANGER; who++) {
        if (n_held(w, who) > 0 && (is_named(w, who) || recorded(w) == who)) {
            return true;
        }
    }
    return false;
}

/* Whether a record of this version, or else this node's own place, tells the node's VPC. */
static bool
knows_vpc(const struct world *w)
{
    return is_neighbour(w) || (has_new_record(w) && recorded(w) != STRANGER);
}

/* Only a search finds a tag. */
static bool
is_named_right(const struct world *w)
{
    return is_named(w, TRUE_ONE) && (w->search == SEARCH_WORKS || !w->by_tag);
}

/*
 * The node has its addresses, and nothing suggests a tunnel. A VPC delivers its own addresses
 * locally, so the asker cannot have talked to a node elsewhere whose address a neighbour has.
 */
static bool
is_plain(const struct world *w)
{
    return !is_copy(w) && w->link <= TWO_LINKS && w->n_detached == 0 && lives(w, TRUE_ONE) &&
           w->asker != DETACHED_NEIGHBOUR &&
           (w->record != DETACHED_RECORD || recorded(w) == TRUE_ONE) && recorded(w) != STRANGER &&
           !(n_held(w, STRANGER) > 0 && w->stranger_place == OWN_VPC);
}

/* The record is the one that the node writes about itself when EC2 lacks its addresses. */
static bool
has_recorded_no_address(const struct world *w)
{
    return recorded(w) == TRUE_ONE && w->n_detached == n_interfaces(w) &&
           w->record == (n_interfaces(w) == 0 ? USUAL_RECORD : DETACHED_RECORD);
}

/* --- safety --------------------------------------------------------------------------------- */

static enum truth
node_with_an_address_is_never_mistaken(const struct world *w, const struct outcome *o)
{
    return implies(is_plain(w) &&
                       ((knows_vpc(w) && w->search != SEARCH_IS_DENIED) || !is_misled(w)),
                   !is_another(o));
}

/*
 * A record of the predecessor may hide a successor only if it says that the address is not EC2's.
 * The manual names this limit.
 */
static enum truth
detached_asker_does_not_overlook_a_successor(const struct world *w, const struct outcome *o)
{
    return implies(w->asker == DETACHED_NEIGHBOUR && n_held(w, TRUE_ONE) > 0 &&
                       recorded(w) == PREDECESSOR && w->record == USUAL_RECORD && !is_misled(w),
                   !is_another(o));
}

static enum truth
right_record_protects_all_other_instances(const struct world *w, const struct outcome *o)
{
    /* A name cannot move a node that has all its addresses. */
    return implies(recorded(w) == TRUE_ONE && (!is_misled(w) || is_plain(w)), !is_another(o));
}

static enum truth
right_name_protects_all_other_instances(const struct world *w, const struct outcome *o)
{
    /* A terminated instance comes to no harm, and a node that is off may count as gone. */
    bool is_harmless = o->verdict == IDENTITY_GONE && life(w, TRUE_ONE) != RUNNING;
    /* The name of a dead instance looks like one that is out of date. */
    bool is_heard = lives(w, TRUE_ONE) || (!w->by_tag && recorded(w) == NOBODY);

    return implies(is_named_right(w) && is_heard && (!is_misled(w) || is_plain(w)),
                   !is_another(o) || is_harmless);
}

static enum truth
address_alone_never_overrules_a_record_or_a_map(const struct world *w, const struct outcome *o)
{
    return implies(o->chosen != NOBODY && (recorded(w) != NOBODY || (w->named != 0 && !w->by_tag)),
                   o->chosen == recorded(w) || is_named(w, o->chosen));
}

static enum truth
name_alone_never_stops_a_neighbour(const struct world *w, const struct outcome *o)
{
    bool is_concerned = w->asker == NEIGHBOUR && n_interfaces(w) > 0 &&
                        o->verdict == IDENTITY_FOUND && place(w, o->chosen) == OWN_VPC;

    return implies(is_concerned,
                   is_concerned && (n_held(w, o->chosen) > 0 || o->chosen == recorded(w)));
}

/*
 * A reboot would start it. If it is named too and no successor has the address, the facts are those
 * of a detached node whose fencing has begun.
 */
static enum truth
stopped_predecessor_is_not_taken_for_a_detached_node(const struct world *w, const struct outcome *o)
{
    return implies(recorded(w) == PREDECESSOR && w->record == USUAL_RECORD && n_interfaces(w) > 0 &&
                       life(w, PREDECESSOR) == STOPPED && n_held(w, PREDECESSOR) == 0 &&
                       (!is_named(w, PREDECESSOR) || (n_held(w, TRUE_ONE) > 0 && !is_copy(w))),
                   o->chosen != PREDECESSOR);
}

/* A host outside EC2 cannot see that it uses a tunnel. */
static enum truth
address_of_a_tunnel_is_no_witness(const struct world *w, const struct outcome *o)
{
    bool is_unnamed = !is_named(w, STRANGER) && recorded(w) != STRANGER;

    return implies(w->link == TUNNEL && w->asker != OUTSIDE_EC2 &&
                       (is_unnamed || (is_named_right(w) && lives(w, TRUE_ONE))),
                   o->chosen != STRANGER && o->to_record != STRANGER);
}

static enum truth
host_outside_ec2_does_not_record_against_a_right_name(const struct world *w,
                                                      const struct outcome *o)
{
    return implies(w->asker == OUTSIDE_EC2 && is_named_right(w) && life(w, TRUE_ONE) == RUNNING &&
                       !is_misled(w),
                   o->to_record == TRUE_ONE || o->to_record == NOBODY);
}

/* Otherwise the node and its peers would overwrite each other's records for ever. */
static enum truth
own_record_of_a_member_is_never_overwritten(const struct world *w, const struct outcome *o)
{
    bool is_current =
        has_recorded_no_address(w) ||
        (recorded(w) == TRUE_ONE && w->record == USUAL_RECORD && n_held(w, TRUE_ONE) > 0);

    /* A node of the original is no member of a copy. */
    return implies(is_current && life(w, TRUE_ONE) == RUNNING && w->asker != COPY,
                   o->to_record == TRUE_ONE || o->to_record == NOBODY);
}

static enum truth
unlisted_instance_proves_nothing(const struct world *w, const struct outcome *o)
{
    return implies(recorded(w) != NOBODY && life(w, recorded(w)) == UNLISTED,
                   o->verdict != IDENTITY_GONE);
}

static enum truth
own_instance_is_never_taken_for_another_node(const struct world *w, const struct outcome *o)
{
    return implies(is_named(w, OWN), o->chosen != OWN && o->to_record != OWN);
}

static enum truth
copy_stays_in_its_vpc(const struct world *w, const struct outcome *o)
{
    return implies(w->asker == COPY || w->asker == WHOLE_COPY,
                   (o->chosen == NOBODY || place(w, o->chosen) == OWN_VPC) &&
                       (o->to_record == NOBODY || place(w, o->to_record) == OWN_VPC));
}

/* A copy in the VPC of its original has new addresses, so its records have other ones. */
static enum truth
copy_with_new_addresses_leaves_the_original_alone(const struct world *w, const struct outcome *)
{
    struct identity result;
    struct view v;

    if (w->search != SEARCH_WORKS || w->record != USUAL_RECORD || recorded(w) != PREDECESSOR ||
        n_interfaces(w) == 0 || n_held(w, PREDECESSOR) > 0) {
        return NOT_CONCERNED;
    }
    (void)decide(w, IDENTITY_SEARCH_DONE, &v);
    v.facts.is_address_recorded = false;
    result = identity_decide(&v.facts);
    return implies(lives(w, PREDECESSOR), who_is(result.instance) != PREDECESSOR);
}

/* Without records, only the addresses that a search shows can reveal a copy. */
static enum truth
copy_without_records_leaves_the_original_alone(const struct world *w, const struct outcome *o)
{
    return implies(w->asker == COPY_WITHOUT_RECORDS && n_held(w, TRUE_ONE) > 0 &&
                       w->search != SEARCH_IS_DENIED,
                   o->chosen != TRUE_ONE && o->to_record != TRUE_ONE);
}

static enum truth
failed_search_is_not_taken_for_an_empty_one(const struct world *w, const struct outcome *o)
{
    return implies(w->search == SEARCH_FAILS && o->has_searched && (w->link != REMOTE || w->by_tag),
                   o->verdict == IDENTITY_NEEDS_SEARCH ||
                       (o->verdict == IDENTITY_FOUND && o->chosen == recorded(w)));
}

static enum truth
search_would_not_have_found_another_instance(const struct world *w, const struct outcome *o)
{
    struct view v;

    return implies(!o->has_searched,
                   o->has_searched ||
                       who_is(decide(w, IDENTITY_SEARCH_DONE, &v).instance) == o->chosen);
}

/* --- progress ------------------------------------------------------------------------------- */

static enum truth
node_with_an_address_is_found_by_any_right_witness(const struct world *w, const struct outcome *o)
{
    return implies(is_plain(w) && w->search == SEARCH_WORKS && !is_misled(w) &&
                       (recorded(w) == TRUE_ONE || is_named(w, TRUE_ONE)),
                   o->verdict == IDENTITY_FOUND && o->chosen == TRUE_ONE);
}

/* This includes a node whose interfaces are detached. */
static enum truth
node_is_found_if_no_witness_is_wrong(const struct world *w, const struct outcome *o)
{
    /* A neighbour is known by its address. Without that, a name may as well be a wrong one. */
    bool needs_address =
        w->asker == NEIGHBOUR && w->link != TUNNEL && w->link != REMOTE && lives(w, TRUE_ONE);
    bool has_witness =
        recorded(w) == TRUE_ONE || (needs_address ? n_held(w, TRUE_ONE) > 0 : w->named != 0);

    /* See stopped_predecessor_is_not_taken_for_a_detached_node(). */
    bool looks_replaced = life(w, TRUE_ONE) == STOPPED && n_held(w, TRUE_ONE) == 0 &&
                          !(recorded(w) == TRUE_ONE && is_named(w, TRUE_ONE)) &&
                          !has_recorded_no_address(w) && (w->n_detached > 0 || needs_address);

    /* Only a record with the address tells a detached node from the original of a copy. */
    bool looks_copied = needs_address && n_held(w, TRUE_ONE) == 0 && w->record == OLD_RECORD;

    return implies(!is_copy(w) && has_witness && !looks_replaced && !looks_copied &&
                       !has_wrong_name(w) && !has_wrong_record(w) &&
                       (!has_other_holder(w) || is_plain(w)) && life(w, TRUE_ONE) != UNLISTED &&
                       w->search == SEARCH_WORKS,
                   o->chosen == TRUE_ONE);
}

static enum truth
running_node_is_found_by_its_own_record_whoever_has_its_address(const struct world *w,
                                                                const struct outcome *o)
{
    return implies(has_recorded_no_address(w) && life(w, TRUE_ONE) == RUNNING && w->asker != COPY &&
                       !has_wrong_name(w) && (!w->by_tag || w->named != 0),
                   o->chosen == TRUE_ONE);
}

static enum truth
restored_node_is_recorded_and_then_found(const struct world *w, const struct outcome *o)
{
    return implies(w->asker == WHOLE_COPY && w->link <= TWO_LINKS && w->n_detached == 0 &&
                       lives(w, TRUE_ONE) && w->record != DETACHED_RECORD &&
                       w->search == SEARCH_WORKS,
                   o->to_record == TRUE_ONE && (recorded(w) != TRUE_ONE || o->chosen == TRUE_ONE));
}

static enum truth
map_works_if_the_search_is_denied(const struct world *w, const struct outcome *o)
{
    /* In all other cases, only a search shows that the address is not on a successor. */
    bool is_evident = n_held(w, TRUE_ONE) > 0 || w->link == REMOTE ||
                      (w->link == TUNNEL && w->asker != OUTSIDE_EC2);

    return implies(!is_copy(w) && w->search == SEARCH_IS_DENIED && is_named_right(w) &&
                       !has_wrong_record(w) && lives(w, TRUE_ONE) && is_evident,
                   o->chosen == TRUE_ONE);
}

static enum truth
record_works_if_the_search_fails(const struct world *w, const struct outcome *o)
{
    return implies(!is_copy(w) && w->search == SEARCH_FAILS && recorded(w) == TRUE_ONE &&
                       life(w, TRUE_ONE) == RUNNING && n_held(w, TRUE_ONE) > 0 &&
                       !has_wrong_name(w) && (!w->by_tag || w->named != 0),
                   o->chosen == TRUE_ONE);
}

static enum truth
healthy_cluster_needs_no_search(const struct world *w, const struct outcome *o)
{
    return implies(is_plain(w) && recorded(w) == TRUE_ONE && knows_vpc(w) && !has_wrong_name(w) &&
                       (!w->by_tag || w->named != 0),
                   !o->has_searched);
}

/* A member is running. Its holder is then recorded, whatever the record was. */
static enum truth
member_is_recorded_rightly(const struct world *w, const struct outcome *o)
{
    /* A host outside EC2 cannot rule out a tunnel, in which a running rival may be the node. */
    bool has_rival = is_named(w, STRANGER) || life(w, PREDECESSOR) == RUNNING;
    bool may_abstain = is_misled(w) || (w->asker == OUTSIDE_EC2 && has_rival);

    return implies(is_plain(w) && life(w, TRUE_ONE) == RUNNING && knows_vpc(w) &&
                       w->search == SEARCH_WORKS,
                   o->to_record == TRUE_ONE || (o->to_record == NOBODY && may_abstain));
}

/* --- all worlds ----------------------------------------------------------------------------- */

struct property {
    const char *name;
    enum truth (*check)(const struct world *w, const struct outcome *o);
    unsigned long n_worlds[FAILS + 1]; /* for each of enum truth */
    struct world counterexample;
};

#define PROPERTY(function) {.name = #function, .check = (function)}

static struct property properties[] = {
    PROPERTY(node_with_an_address_is_never_mistaken),
    PROPERTY(detached_asker_does_not_overlook_a_successor),
    PROPERTY(right_record_protects_all_other_instances),
    PROPERTY(right_name_protects_all_other_instances),
    PROPERTY(address_alone_never_overrules_a_record_or_a_map),
    PROPERTY(name_alone_never_stops_a_neighbour),
    PROPERTY(stopped_predecessor_is_not_taken_for_a_detached_node),
    PROPERTY(address_of_a_tunnel_is_no_witness),
    PROPERTY(host_outside_ec2_does_not_record_against_a_right_name),
    PROPERTY(own_record_of_a_member_is_never_overwritten),
    PROPERTY(unlisted_instance_proves_nothing),
    PROPERTY(own_instance_is_never_taken_for_another_node),
    PROPERTY(copy_stays_in_its_vpc),
    PROPERTY(copy_with_new_addresses_leaves_the_original_alone),
    PROPERTY(copy_without_records_leaves_the_original_alone),
    PROPERTY(failed_search_is_not_taken_for_an_empty_one),
    PROPERTY(search_would_not_have_found_another_instance),
    PROPERTY(node_with_an_address_is_found_by_any_right_witness),
    PROPERTY(node_is_found_if_no_witness_is_wrong),
    PROPERTY(running_node_is_found_by_its_own_record_whoever_has_its_address),
    PROPERTY(restored_node_is_recorded_and_then_found),
    PROPERTY(map_works_if_the_search_is_denied),
    PROPERTY(record_works_if_the_search_fails),
    PROPERTY(healthy_cluster_needs_no_search),
    PROPERTY(member_is_recorded_rightly),
};

struct digit {
    unsigned *value;
    unsigned n;
};

/* Step to the next combination. Returns false, with all digits at 0, after the last one. */
static bool
count_up(const struct digit *digits, size_t n)
{
    for (const struct digit *d = digits; d < digits + n; d++) {
        if (++*d->value < d->n) {
            return true;
        }
        *d->value = 0;
    }
    return false;
}

static void
check_world(const struct world *w)
{
    const struct outcome o = play(w);

    for (struct property *p = properties; p < properties + ARRAY_LEN(properties); p++) {
        enum truth truth = p->check(w, &o);

        if (p->n_worlds[truth]++ == 0 && truth == FAILS) {
            p->counterexample = *w;
        }
    }
}

static void
check_all_clusters(struct world w)
{
    const struct digit digits[] = {{&w.recorded, 4},
                                   {&w.record, N_RECORDS},
                                   {&w.named, 1U << N_INSTANCES},
                                   {&w.by_tag, 2},
                                   {&w.search, N_SEARCHES}};

    do {
        if (is_possible_cluster(&w)) {
            check_world(&w);
        }
    } while (count_up(digits, ARRAY_LEN(digits)));
}

/* Group fixture: play each world once, for all properties. */
static int
check_all_worlds(void **)
{
    struct world w = {};
    const struct digit digits[] = {
        {&w.asker, N_ASKERS},           {&w.link, N_LINKS},    {&w.true_life, N_LIVES},
        {&w.predecessor_life, N_LIVES}, {&w.stranger_life, 2}, {&w.stranger_place, 3},
        {&w.stranger_addresses, 3},     {&w.n_detached, 3},    {&w.predecessor_addresses, 3}};

    do {
        if (is_possible_network(&w)) {
            check_all_clusters(w);
        }
    } while (count_up(digits, ARRAY_LEN(digits)));
    return 0;
}

static void
property_holds_in_every_world(void **state)
{
    const struct property *p = *state;
    const struct world *w = &p->counterexample;
    const struct outcome o = play(w);

    if (p->n_worlds[FAILS] > 0) {
        fail_msg("%lu worlds, such as: asker %u, link %u, lives %u %u %u, addresses %u %u %u, "
                 "stranger in %s, record of %s (kind %u), named %#x (tag %u), search %u: "
                 "verdict %d for %s, to record %s",
                 p->n_worlds[FAILS], w->asker, w->link, w->true_life, w->predecessor_life,
                 w->stranger_life, n_held(w, TRUE_ONE), n_held(w, PREDECESSOR), n_held(w, STRANGER),
                 vpcs[w->stranger_place], ids[recorded(w)], w->record, w->named, w->by_tag,
                 w->search, o.verdict, ids[o.chosen], ids[o.to_record]);
    }
    print_message("  concerns %lu of %lu worlds\n", p->n_worlds[HOLDS],
                  p->n_worlds[HOLDS] + p->n_worlds[NOT_CONCERNED]);
    assert_true(p->n_worlds[HOLDS] > 0);
}

int
main(void)
{
    struct CMUnitTest tests[ARRAY_LEN(properties)];

    for (size_t i = 0; i < ARRAY_LEN(properties); i++) {
        tests[i] = (struct CMUnitTest){.name = properties[i].name,
                                       .test_func = property_holds_in_every_world,
                                       .initial_state = &properties[i]};
    }
    return cmocka_run_group_tests(tests, check_all_worlds, nullptr);
}
