/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Apply the rule to every world of a small model, and check its properties.
 *
 * A world has the node's true instance, its predecessor, a stranger, and the asking node's own
 * instance. The test knows the truth; the rule sees only what EC2 and the cluster would show.
 */
#include "tests/harness.h"

#include "cluster/identity.h"

#include <stdio.h>

enum who { TRUE_ONE, PREDECESSOR, STRANGER, OWN, N_INSTANCES, NOBODY = N_INSTANCES };
enum life { RUNNING, STOPPED, TERMINATED, UNLISTED /* terminated long ago */, N_LIVES };
enum place { OWN_VPC, NODE_VPC, THIRD_VPC };
/* How Corosync reaches the node. */
enum link { ONE_LINK, TWO_LINKS, OVERLAY, NAT, REMOTE, N_LINKS };
/* Who asks. A copy runs in a VPC of its own, and the node belongs to the original cluster. */
enum asker { NEIGHBOUR, OTHER_VPC, OUTSIDE_EC2, COPY, COPY_WITHOUT_RECORDS, N_ASKERS };

static const char *const vpcs[] = {"vpc-own", "vpc-node", "vpc-third"};
static const char *const ids[] = {"true", "predecessor", "stranger", "own", "nobody"};

struct world {
    unsigned asker, link, true_life, predecessor_life, stranger_life;
    unsigned stranger_is_far;    /* in a third VPC instead of the node's */
    unsigned stranger_addresses; /* how many of the node's addresses it has */
    unsigned recorded;           /* TRUE_ONE, PREDECESSOR, or else there is no record */
    unsigned record_is_old;      /* written by version 0.2.0 */
    unsigned named;              /* a bit for each of enum who */
    unsigned by_tag;
    unsigned may_search;
};

static bool
is_named(const struct world *w, enum who who)
{
    return (w->named & (1U << who)) != 0;
}

static enum who
recorded(const struct world *w)
{
    return w->recorded <= PREDECESSOR ? (enum who)w->recorded : NOBODY;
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
    return w->asker == COPY || w->asker == COPY_WITHOUT_RECORDS;
}

static bool
has_ec2_address(const struct world *w)
{
    return w->link <= TWO_LINKS;
}

static unsigned
n_addresses(const struct world *w)
{
    return w->link == REMOTE ? 0 : w->link == TWO_LINKS ? 2 : 1;
}

static enum place
place(const struct world *w, enum who who)
{
    if (who == OWN) {
        return OWN_VPC;
    }
    if (who == STRANGER && w->stranger_is_far) {
        return THIRD_VPC;
    }
    return w->asker == NEIGHBOUR ? OWN_VPC : NODE_VPC;
}

static bool
is_possible(const struct world *w)
{
    bool shares_vpc = w->stranger_addresses > 0 && !w->stranger_is_far;

    return w->stranger_addresses <= n_addresses(w) &&
           /* An address is unique in its VPC, and a stopped instance keeps it. */
           !(shares_vpc && (lives(w, TRUE_ONE) || !has_ec2_address(w))) &&
           (w->by_tag || (w->named & (w->named - 1)) == 0) &&
           (recorded(w) != NOBODY || !w->record_is_old) &&
           !(w->link == NAT && w->asker == NEIGHBOUR) &&
           !(w->asker == OUTSIDE_EC2 && is_named(w, OWN)) &&
           !(w->asker == COPY_WITHOUT_RECORDS && recorded(w) != NOBODY);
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
    const unsigned held[] = {has_ec2_address(w) ? n_addresses(w) : 0, 0, w->stranger_addresses, 0};
    bool is_known = who == OWN || recorded(w) == who || (is_named(w, who) && !w->by_tag);
    bool is_found = (lives(w, who) && held[who] > 0) || is_named(w, who);

    if (life(w, who) == UNLISTED || (who == OWN && w->asker == OUTSIDE_EC2) ||
        !(is_known || (is_found && v->facts.search == IDENTITY_SEARCH_DONE))) {
        return;
    }
    v->instances[v->facts.n++] =
        (struct identity_instance){.id = ids[who],
                                   .vpc_id = lives(w, who) ? vpcs[place(w, who)] : "",
                                   .state = states[life(w, who)],
                                   .n_addresses = lives(w, who) ? held[who] : 0,
                                   .is_recorded = recorded(w) == who,
                                   .is_named = is_named(w, who),
                                   .is_own = who == OWN};
}

static struct identity
decide(const struct world *w, enum identity_search search, struct view *v)
{
    bool has_new_record = recorded(w) != NOBODY && !w->record_is_old;
    bool is_own_recorded = w->asker != OUTSIDE_EC2 && w->asker != COPY_WITHOUT_RECORDS;

    v->facts = (struct identity_facts){
        .instances = v->instances,
        .search = search,
        .n_addresses = n_addresses(w),
        .has_record = recorded(w) != NOBODY,
        .recorded_vpc = has_new_record ? vpcs[place(w, TRUE_ONE)] : "",
        .is_address_recorded = has_new_record && has_ec2_address(w),
        .has_map = !w->by_tag && w->named != 0,
        .has_tag = w->by_tag,
        .own_vpc = w->asker == OUTSIDE_EC2 ? "" : vpcs[OWN_VPC],
        .own_recorded_vpc = !is_own_recorded ? "" : vpcs[w->asker == COPY ? NODE_VPC : OWN_VPC],
        .own_network = w->asker == OUTSIDE_EC2 ? IDENTITY_NETWORK_UNKNOWN
                       : w->link == OVERLAY    ? IDENTITY_NETWORK_OVERLAY
                                               : IDENTITY_NETWORK_EC2};
    for (enum who who = TRUE_ONE; who < N_INSTANCES; who++) {
        add_instance(w, who, v);
    }
    if (is_copy(w) && has_ec2_address(w) && search == IDENTITY_SEARCH_DONE) {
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

    while (who < NOBODY && (i == NULL || strcmp(i->id, ids[who]) != 0)) {
        who++;
    }
    return who;
}

/* What fencing does in a world. It searches only if the rule asks for that. */
struct outcome {
    enum identity_verdict verdict;
    enum who chosen;
    enum who holder;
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
        bool is_done = w->may_search || (w->link == REMOTE && !w->by_tag);

        result = decide(w, is_done ? IDENTITY_SEARCH_DONE : IDENTITY_SEARCH_DENIED, &v);
    }
    return (struct outcome){result.verdict, who_is(result.instance), who_is(result.holder),
                            searches};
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

/* The operator has named an instance of another VPC that happens to have the node's address. */
static bool
is_misled(const struct world *w)
{
    return is_named(w, STRANGER) && w->stranger_is_far && w->stranger_addresses > 0;
}

/* Whether a record of this version, or else this node's own place, tells the node's VPC. */
static bool
knows_vpc(const struct world *w)
{
    return w->asker == NEIGHBOUR || (recorded(w) != NOBODY && !w->record_is_old);
}

static enum truth
running_node_with_an_address_never_counts_as_fenced(const struct world *w, const struct outcome *o)
{
    return implies(!is_copy(w) && has_ec2_address(w) && life(w, TRUE_ONE) == RUNNING &&
                       ((knows_vpc(w) && w->may_search) || !is_misled(w)),
                   !is_another(o));
}

static enum truth
running_node_with_a_right_witness_never_counts_as_fenced(const struct world *w,
                                                         const struct outcome *o)
{
    /* If EC2 lacks the node's address, a tagged stranger with it looks exactly like the node. */
    bool is_named_right = is_named(w, TRUE_ONE) && (w->may_search || !w->by_tag) &&
                          (has_ec2_address(w) || !is_misled(w));

    return implies(!is_copy(w) && life(w, TRUE_ONE) == RUNNING &&
                       (recorded(w) == TRUE_ONE || is_named_right),
                   !is_another(o));
}

static enum truth
no_other_instance_is_stopped_if_the_record_is_right(const struct world *w, const struct outcome *o)
{
    bool is_named_holder = is_named(w, STRANGER) && w->stranger_addresses > 0;

    return implies(recorded(w) == TRUE_ONE && !is_named_holder, !is_another(o));
}

static enum truth
no_other_instance_is_stopped_if_the_map_is_right(const struct world *w, const struct outcome *o)
{
    return implies(!w->by_tag && is_named(w, TRUE_ONE) && recorded(w) == NOBODY, !is_another(o));
}

static enum truth
only_the_holder_of_a_recorded_address_is_stopped(const struct world *w, const struct outcome *o)
{
    return implies(has_ec2_address(w) && knows_vpc(w) && !w->stranger_is_far &&
                       o->verdict == IDENTITY_FOUND,
                   o->chosen == o->holder);
}

static enum truth
own_instance_is_never_taken_for_another_node(const struct world *w, const struct outcome *o)
{
    return implies(is_named(w, OWN), o->chosen != OWN && o->holder != OWN);
}

static enum truth
copy_leaves_the_original_alone(const struct world *w, const struct outcome *o)
{
    bool is_noticed = w->asker == COPY ||
                      (w->asker == COPY_WITHOUT_RECORDS && has_ec2_address(w) && w->may_search);

    return implies(is_noticed, (o->verdict != IDENTITY_FOUND || o->chosen != TRUE_ONE) &&
                                   o->holder != TRUE_ONE);
}

static enum truth
living_node_with_an_address_is_found_by_any_right_witness(const struct world *w,
                                                          const struct outcome *o)
{
    return implies(!is_copy(w) && has_ec2_address(w) && lives(w, TRUE_ONE) && w->may_search &&
                       !(w->stranger_addresses > 0 && is_named(w, STRANGER)) &&
                       (recorded(w) == TRUE_ONE || is_named(w, TRUE_ONE)),
                   o->verdict == IDENTITY_FOUND && o->chosen == TRUE_ONE);
}

/* These configurations fence rightly with version 0.2.0. */
static enum truth
node_is_found_if_no_witness_is_wrong(const struct world *w, const struct outcome *o)
{
    bool has_witness = w->named != 0 || recorded(w) == TRUE_ONE ||
                       (w->asker == NEIGHBOUR && has_ec2_address(w) && lives(w, TRUE_ONE));
    bool is_confusing = w->stranger_addresses > 0 && (!has_ec2_address(w) || !lives(w, TRUE_ONE));

    return implies(!is_copy(w) && has_witness && !has_wrong_name(w) && recorded(w) != PREDECESSOR &&
                       life(w, TRUE_ONE) != UNLISTED && w->may_search && !is_confusing,
                   o->chosen == TRUE_ONE);
}

static enum truth
map_works_without_a_search(const struct world *w, const struct outcome *o)
{
    return implies(!is_copy(w) && !w->may_search && !w->by_tag && is_named(w, TRUE_ONE) &&
                       recorded(w) != PREDECESSOR && lives(w, TRUE_ONE) && w->link != NAT &&
                       !(w->link == OVERLAY && w->asker == OUTSIDE_EC2),
                   o->chosen == TRUE_ONE);
}

static enum truth
healthy_cluster_needs_no_search(const struct world *w, const struct outcome *o)
{
    return implies(!is_copy(w) && has_ec2_address(w) && lives(w, TRUE_ONE) &&
                       recorded(w) == TRUE_ONE && knows_vpc(w) && !has_wrong_name(w) &&
                       (!w->by_tag || w->named != 0),
                   !o->has_searched);
}

static enum truth
search_would_not_have_found_another_instance(const struct world *w, const struct outcome *o)
{
    struct view v;

    return implies(!o->has_searched,
                   who_is(decide(w, IDENTITY_SEARCH_DONE, &v).instance) == o->chosen);
}

/* A member is running. Its holder is then recorded, whatever the record was. */
static enum truth
member_is_recorded_rightly(const struct world *w, const struct outcome *o)
{
    return implies(!is_copy(w) && life(w, TRUE_ONE) == RUNNING && has_ec2_address(w) &&
                       knows_vpc(w) && w->may_search,
                   o->holder == TRUE_ONE ||
                       (o->holder == NOBODY && is_named(w, STRANGER) && w->stranger_addresses > 0));
}

/* --- all worlds ----------------------------------------------------------------------------- */

/* Decode the number of a world. Returns false after the last one. */
static bool
make_world(unsigned long number, struct world *w)
{
    const struct {
        unsigned *value;
        unsigned n;
    } digits[] = {{&w->asker, N_ASKERS},           {&w->link, N_LINKS},    {&w->true_life, N_LIVES},
                  {&w->predecessor_life, N_LIVES}, {&w->stranger_life, 2}, {&w->stranger_is_far, 2},
                  {&w->stranger_addresses, 3},     {&w->recorded, 3},      {&w->record_is_old, 2},
                  {&w->named, 1U << N_INSTANCES},  {&w->by_tag, 2},        {&w->may_search, 2}};

    for (size_t i = 0; i < ARRAY_LEN(digits); i++) {
        *digits[i].value = (unsigned)(number % digits[i].n);
        number /= digits[i].n;
    }
    return number == 0;
}

typedef enum truth property(const struct world *w, const struct outcome *o);

static void
property_holds_in_every_world(void **state)
{
    property *const *check = *state;
    unsigned long n_concerned = 0;
    struct world w;

    for (unsigned long number = 0; make_world(number, &w); number++) {
        struct outcome o;
        enum truth truth = NOT_CONCERNED;

        if (!is_possible(&w)) {
            continue;
        }
        o = play(&w);
        truth = (*check)(&w, &o);
        n_concerned += truth == HOLDS ? 1 : 0;
        if (truth == FAILS) {
            fail_msg("asker %u, link %u, lives %u %u %u, stranger far %u with %u addresses, record "
                     "of %s (old %u), named %#x (tag %u), search %u: verdict %d for %s, holder %s",
                     w.asker, w.link, w.true_life, w.predecessor_life, w.stranger_life,
                     w.stranger_is_far, w.stranger_addresses, ids[recorded(&w)], w.record_is_old,
                     w.named, w.by_tag, w.may_search, o.verdict, ids[o.chosen], ids[o.holder]);
        }
    }
    print_message("  holds in %lu worlds\n", n_concerned);
    assert_true(n_concerned > 0);
}

#define PROPERTY(function)                                                                         \
    {                                                                                              \
        .name = #function, .test_func = property_holds_in_every_world,                             \
        .initial_state = &(property *)                                                             \
        {                                                                                          \
            function                                                                               \
        }                                                                                          \
    }

int
main(void)
{
    const struct CMUnitTest tests[] = {
        PROPERTY(running_node_with_an_address_never_counts_as_fenced),
        PROPERTY(running_node_with_a_right_witness_never_counts_as_fenced),
        PROPERTY(no_other_instance_is_stopped_if_the_record_is_right),
        PROPERTY(no_other_instance_is_stopped_if_the_map_is_right),
        PROPERTY(only_the_holder_of_a_recorded_address_is_stopped),
        PROPERTY(own_instance_is_never_taken_for_another_node),
        PROPERTY(copy_leaves_the_original_alone),
        PROPERTY(living_node_with_an_address_is_found_by_any_right_witness),
        PROPERTY(node_is_found_if_no_witness_is_wrong),
        PROPERTY(map_works_without_a_search),
        PROPERTY(healthy_cluster_needs_no_search),
        PROPERTY(search_would_not_have_found_another_instance),
        PROPERTY(member_is_recorded_rightly),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
