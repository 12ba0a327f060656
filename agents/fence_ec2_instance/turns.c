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

#define TURN_S 3
#define GAP_S  5 /* the time that a stop has to take effect; the manual's fencing delay */

/* Whether both sides of a split fence. If the cluster does not answer, assume that they do. */
static void
read_settings(struct fence *f)
{
    static const char *const argv[] = {"corosync-cmapctl", "quorum.two_node",
                                       "runtime.votequorum.two_node", NULL};
    OCF_BUF struct buf cmap = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_CLEANUP(cib_done) struct cib c = {0};
    struct turns *t = &f->turns;
    struct err e = {0};

    *t = (struct turns){.are_known = true, .are_needed = true};
    if (cib_read(fence_cluster_deadline(f), &c, &e) == 0) {
        t->delay_ms = fence_devices_delay_ms(&c);
        t->are_needed = strcmp(cib_property(&c, "no-quorum-policy", ""), "ignore") == 0 ||
                        cib_ask(argv, fence_cluster_deadline(f), &cmap, &e) < 0 ||
                        strstr(buf_str(&cmap), "= 1") != NULL;
    }
    if (t->are_needed) {
        fence_print(f, LOG_NOTICE,
                    "%s may be fencing this node too, so the two nodes now take turns",
                    f->target.node.name);
    }
}

bool
fence_has_turn(struct fence *f)
{
    const struct cluster_node *own = f->own.node;
    const struct cluster_node *other = &f->target.node;
    int64_t begin_s = 0;

    if (!fence_is_for_cluster(f) || f->options->skip_race_check || own == NULL ||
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
    begin_s = own->corosync_id < other->corosync_id ? 0 : TURN_S + GAP_S;
    return fence_took_ms(f) >= f->turns.delay_ms + (TURN_S + GAP_S) * MS_PER_S &&
           (f->own.read_s - begin_s) % (2 * (TURN_S + GAP_S)) < TURN_S;
}
