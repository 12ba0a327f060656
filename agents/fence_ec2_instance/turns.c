/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keep two nodes that have lost contact from stopping each other. Each node checks its own state
 * before a stop, so it is enough that they never send their requests at about the same time.
 *
 * The fencing delay separates the first attempts. It is spent only once, so when errors of EC2 end,
 * both nodes would send at once. Therefore a node sends a stop only in a turn:
 *
 *   - The first turn begins with the first attempt.
 *   - The node then waits until the other node's first turn is over, whatever its delay is.
 *   - From then on the nodes alternate, with a gap between their turns. EC2's clock decides whose
 *     turn it is, because the nodes cannot agree on anything else.
 */
#include "fence.h"

#include "cluster/fence_devices.h"

constexpr int TURN_S = 3;
constexpr int GAP_S = 5; /* the time that a stop has to take effect; the manual's fencing delay */
constexpr int ROUND_S = 2 * (TURN_S + GAP_S);

/* Whether both sides of a split fence. If the cluster does not answer, assume that they do. */
static void
read_settings(struct fence *f)
{
    static const char *const argv[] = {"corosync-cmapctl", "quorum.two_node",
                                       "runtime.votequorum.two_node", nullptr};
    OCF_BUF struct buf cmap = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_CLEANUP(cib_done) struct cib c = {};
    struct turns *t = &f->turns;
    struct err e = {};

    *t = (struct turns){.are_known = true, .are_needed = true};
    if (cib_read(fence_cluster_deadline(f), &c, &e) == 0) {
        t->delay_ms = fence_devices_delay_ms(&c);
        t->are_needed = strcmp(cib_property(&c, "no-quorum-policy", ""), "ignore") == 0 ||
                        cib_ask(argv, fence_cluster_deadline(f), &cmap, &e) < 0 ||
                        strstr(buf_str(&cmap), "= 1") != nullptr;
    }
    if (t->are_needed) {
        fence_print(f, LOG_NOTICE,
                    "%s may be fencing this node too, so the two nodes now take turns",
                    f->target.node.name);
    }
}

/* Return the seconds from the beginning of this node's last turn to a time of EC2's clock. */
static int64_t
since_turn_s(const struct fence *f, int64_t time_s)
{
    bool is_first = f->own.node->corosync_id < f->target.node.corosync_id;

    return (time_s - (is_first ? 0 : TURN_S + GAP_S)) % ROUND_S;
}

bool
fence_has_turn(struct fence *f)
{
    const struct cluster_node *own = f->own.node;
    const struct cluster_node *other = &f->target.node;

    if (!fence_is_for_cluster(f) || f->options->skip_race_check || own == nullptr ||
        other->corosync_id == 0 || other->corosync_id == own->corosync_id ||
        fence_took_ms(f) < TURN_S * MS_PER_S) {
        return true;
    }
    if (!f->turns.are_known) {
        read_settings(f);
        if (f->turns.are_needed) {
            return false; /* the state of this node may be too old by now */
        }
    }
    if (!f->turns.are_needed) {
        return true;
    }
    return fence_took_ms(f) >= f->turns.delay_ms + (TURN_S + GAP_S) * MS_PER_S &&
           since_turn_s(f, f->own.read_s) < TURN_S;
}

bool
fence_turn_is_near(const struct fence *f)
{
    int64_t passed_s = (int64_t)((deadline_now_ms(f->deadline) - f->own.read_ms) / MS_PER_S);

    return f->turns.are_needed && since_turn_s(f, f->own.read_s + passed_s) >= ROUND_S - GAP_S;
}
