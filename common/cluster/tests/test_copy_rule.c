/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Apply the rule to every world of three nodes, and check its properties. The test knows on which
 * instance each node is; the rule sees only what the members and EC2 would show. The first node
 * asks, and is not on its recorded instance, because such a node does not apply the rule.
 */
#include "tests/harness.h"

#include "cluster/copy_rule.h"

constexpr int N_NODES = 3;

enum state { GONE, STOPPED, CHANGING, RUNNING, N_STATES };
enum sight { LISTED, OTHER_ACCOUNT, NO_ANSWER, N_SIGHTS };
enum role { ABSENT, LEFT, JOINING, SILENT, TELLS, N_ROLES };

struct node {
    enum state state; /* of the recorded instance */
    enum sight sight;
    enum role role;
    bool is_on_record;
    bool is_in_tunnel;
};

constexpr unsigned N_KINDS = N_STATES * N_SIGHTS * N_ROLES * 2 * 2;

struct world {
    struct node nodes[N_NODES];
    bool has_own_record;
    bool is_successor;
    bool is_known_copy;
};

static unsigned
digit(unsigned *number, unsigned base)
{
    unsigned ret = *number % base;

    *number /= base;
    return ret;
}

static struct node
node_of(unsigned number)
{
    struct node n = {.state = (enum state)digit(&number, N_STATES)};

    n.sight = (enum sight)digit(&number, N_SIGHTS);
    n.role = (enum role)digit(&number, N_ROLES);
    n.is_on_record = digit(&number, 2) == 1;
    n.is_in_tunnel = digit(&number, 2) == 1;
    return n;
}

/*
 * A member runs, so it is on no instance that is off. The terminated instance of a former member
 * looks like a terminated original, so the model leaves it out.
 */
static bool
is_possible(const struct node *n)
{
    return !n->is_on_record || n->role == ABSENT || n->state == RUNNING ||
           (n->role == LEFT && n->state != GONE);
}

static struct copy_node
facts_of(const struct node *n)
{
    static const enum copy_life lives[] = {COPY_GONE, COPY_STOPPED, COPY_CHANGING, COPY_RUNNING};
    static const enum copy_presence roles[] = {COPY_ABSENT, COPY_LEFT, COPY_JOINING, COPY_ONLINE,
                                               COPY_ONLINE};
    struct copy_node f = {.presence = roles[n->role], .life = lives[n->state]};

    if (n->role == TELLS) {
        f.told = n->is_on_record ? COPY_ON_RECORD : COPY_OFF_RECORD;
    }
    if (n->sight != LISTED) {
        f.life = n->sight == NO_ANSWER ? COPY_UNANSWERED : COPY_HIDDEN;
    } else if (!n->is_in_tunnel && n->state != GONE) {
        f.address = n->is_on_record ? COPY_ADDRESS_LEADS_TO : COPY_ADDRESS_ELSEWHERE;
    }
    return f;
}

struct outcome {
    enum cluster_origin origin;
    bool may_adopt;
};

static struct outcome
outcome_of(const struct world *w)
{
    struct copy_node all[N_NODES];
    const size_t first = w->has_own_record ? 0 : 1;
    const struct copy_facts f = {&all[first], N_NODES - first, w->has_own_record, w->is_known_copy};
    struct copy_verdict v;

    for (size_t i = 0; i < N_NODES; i++) {
        all[i] = facts_of(&w->nodes[i]);
    }
    all[0].is_succeeded = w->is_successor;
    v = copy_decide(&f);
    assert_true((v.reason == nullptr) == (v.origin == CLUSTER_IS_ORIGINAL));
    return (struct outcome){v.origin, copy_find_rival(&f) == nullptr};
}

/* Whether a condition on `n` holds for any node that has a record. */
#define ANY(w, condition)                                                                          \
    __extension__({                                                                                \
        bool is_found = false;                                                                     \
        for (auto n = &(w)->nodes[(w)->has_own_record ? 0 : 1]; n < (w)->nodes + N_NODES; n++) {   \
            is_found = is_found || (condition);                                                    \
        }                                                                                          \
        is_found;                                                                                  \
    })

static bool
is_witness(const struct node *n)
{
    return n->role != ABSENT && n->is_on_record;
}

/* A property returns whether its premise holds, and sets `ret_is_kept`. */
typedef bool property(const struct world *w, struct outcome o, bool *ret_is_kept);

static void
check(property *p)
{
    size_t n_worlds = 0;

    for (unsigned number = 0; number < N_KINDS * N_KINDS * N_STATES * N_SIGHTS * 8; number++) {
        unsigned rest = number;
        struct world w = {.nodes[0] = node_of(digit(&rest, N_STATES * N_SIGHTS))};
        bool is_kept = false;

        w.nodes[0].role = TELLS;
        w.nodes[1] = node_of(digit(&rest, N_KINDS));
        w.nodes[2] = node_of(digit(&rest, N_KINDS));
        w.has_own_record = digit(&rest, 2) == 1;
        w.is_successor = digit(&rest, 2) == 1;
        w.is_known_copy = digit(&rest, 2) == 1;
        if (is_possible(&w.nodes[1]) && is_possible(&w.nodes[2]) &&
            p(&w, outcome_of(&w), &is_kept)) {
            n_worlds++;
            if (!is_kept) {
                fail_msg("world %u", number);
            }
        }
    }
    assert_true(n_worlds > 0);
}

#define PROPERTY(name, premise, claim)                                                             \
    static bool name##_holds(const struct world *w, struct outcome o, bool *ret_is_kept)           \
    {                                                                                              \
        *ret_is_kept = (claim);                                                                    \
        return (premise);                                                                          \
    }                                                                                              \
    static void name(void **)                                                                      \
    {                                                                                              \
        check(name##_holds);                                                                       \
    }

/* What the original needs. */

PROPERTY(present_or_former_member_on_its_record_keeps_failovers_going,
         !w->is_known_copy && ANY(w, is_witness(n) && n->role != JOINING),
         o.origin != CLUSTER_IS_COPY)

PROPERTY(word_of_a_member_on_its_record_settles_it, ANY(w, is_witness(n) && n->role == TELLS),
         o.origin == CLUSTER_IS_ORIGINAL)

PROPERTY(replaced_node_may_fence_peers_that_hang,
         !w->is_known_copy && w->nodes[1].is_on_record && w->nodes[2].is_on_record &&
             (w->is_successor || w->nodes[0].state != RUNNING),
         o.origin != CLUSTER_IS_COPY)

PROPERTY(all_goes_on_unless_ec2_shows_an_instance_running,
         !w->is_known_copy && !ANY(w, n->sight == LISTED && n->state == RUNNING),
         o.origin != CLUSTER_IS_COPY)

PROPERTY(nodes_are_recorded_once_their_predecessors_are_gone,
         !ANY(w, n->sight != LISTED || n->state != GONE), o.origin == CLUSTER_IS_ORIGINAL)

/* What the original of a copy needs. */

PROPERTY(copy_is_recognized_once_its_online_nodes_have_told,
         !w->is_successor && !ANY(w, is_witness(n) || n->role == SILENT || n->role == LEFT) &&
             ANY(w, n->sight == LISTED && n->state == RUNNING && !n->is_on_record &&
                        (n->role == TELLS || !n->is_in_tunnel)),
         o.origin == CLUSTER_IS_COPY)

PROPERTY(known_copy_stays_one_while_an_original_exists,
         w->is_known_copy && !ANY(w, is_witness(n)) && ANY(w, n->state != GONE),
         o.origin == CLUSTER_IS_COPY)

/* An instance of another account counts only while its member is silent: EC2 never lists it. */
PROPERTY(records_stay_while_an_original_is_on,
         w->has_own_record && !ANY(w, is_witness(n)) &&
             ANY(w, n->state >= CHANGING &&
                        (n->sight != OTHER_ACCOUNT || n->role == JOINING || n->role == SILENT)),
         o.origin != CLUSTER_IS_ORIGINAL)

PROPERTY(adoption_waits_for_every_original,
         ANY(w, n->state >= CHANGING && (n->role == LEFT || !is_witness(n))), !o.may_adopt)

PROPERTY(adoption_goes_on_when_the_original_is_off,
         !ANY(w, n->sight != LISTED || n->state >= CHANGING), o.may_adopt)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(present_or_former_member_on_its_record_keeps_failovers_going),
        cmocka_unit_test(word_of_a_member_on_its_record_settles_it),
        cmocka_unit_test(replaced_node_may_fence_peers_that_hang),
        cmocka_unit_test(all_goes_on_unless_ec2_shows_an_instance_running),
        cmocka_unit_test(nodes_are_recorded_once_their_predecessors_are_gone),
        cmocka_unit_test(copy_is_recognized_once_its_online_nodes_have_told),
        cmocka_unit_test(known_copy_stays_one_while_an_original_exists),
        cmocka_unit_test(records_stay_while_an_original_is_on),
        cmocka_unit_test(adoption_waits_for_every_original),
        cmocka_unit_test(adoption_goes_on_when_the_original_is_off),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
