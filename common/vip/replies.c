/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find out whether replies from the addresses of a resource can leave this node. */
#include "vip/replies.h"

#include "base/routing.h"
#include "ocf/client.h"
#include "vip/not_checked.h"
#include "vip/source_dest.h"

#define SUBJECT "reply-path"

enum fate { DELIVERED, MAY_BE_DROPPED, DROPPED };

/* Find out whether AWS drops replies that leave through the interface `name` instead of `own`. */
static enum fate
fate_at(struct ocf_ctx *ctx, const char *name, const struct instance_nic *own, bool may_ask)
{
    struct instance_nic nic = {};
    enum source_dest check = SOURCE_DEST_UNKNOWN;
    struct err e = {};
    int rc = ocf_nic(ctx, name, &nic, &e);

    if (rc < 0 && rc != -ERR_PARAM_LOCAL) {
        not_checked(ctx, SUBJECT, &e);
    }
    /* AWS does not see the source address inside a tunnel. A bridge uses the ENI below it. */
    if (rc < 0 || strcmp(nic.eni_id, own->eni_id) == 0) {
        return DELIVERED;
    }
    check = source_dest_recall(ctx, nic.eni_id, may_ask && ctx->operation == OCF_OP_MONITOR);
    /* An outdated result must neither fail a start nor mislead the operator who validates. */
    if (ctx->operation == OCF_OP_VALIDATE ||
        (ctx->operation == OCF_OP_START && check != SOURCE_DEST_OFF)) {
        check = source_dest_ask(ctx, nic.eni_id, &e);
    }
    if (check == SOURCE_DEST_UNKNOWN) {
        return MAY_BE_DROPPED;
    }
    return check == SOURCE_DEST_ON ? DROPPED : DELIVERED;
}

/* Unless the result is DELIVERED, `why` has the cause and the remedy. */
static enum fate
find_fate(struct ocf_ctx *ctx, const struct addr *a, const struct instance_nic *nic, bool may_ask,
          struct err *why)
{
    const char *ip = a->family == AF_INET6 ? "ip -6" : "ip";
    struct routing_replies r;
    enum fate fate = DROPPED;

    if (routing_find_replies(a, nic->link.index, &r, why) < 0) {
        not_checked(ctx, SUBJECT, why);
        return DELIVERED;
    }
    if (r.share == ROUTING_ALL) {
        return DELIVERED;
    }
    if (r.other[0] == '\0') {
        (void)err_set(why, ERR_PARAM_LOCAL, "replies from %s have no route", ADDR_TEXT(a));
        (void)err_advise(why, "add a default route on %s", nic->link.name);
        return r.share == ROUTING_NONE ? DROPPED : MAY_BE_DROPPED;
    }
    fate = fate_at(ctx, r.other, nic, may_ask);
    (void)err_set(why, ERR_PARAM_LOCAL, "replies leave by %s, not %s", r.other, nic->link.name);
    if (r.table == 0) {
        (void)err_advise(why, "run %s rule add from %s lookup TABLE", ip, ADDR_TEXT(a));
    } else {
        (void)err_advise(why, "run %s route add default via GATEWAY dev %s table %u", ip,
                         nic->link.name, r.table);
    }
    return fate == DROPPED && r.share == ROUTING_SOME ? MAY_BE_DROPPED : fate;
}

/*
 * Combine the fates of all addresses. The result is DROPPED only if the replies from every address
 * are dropped. `why` describes the first address that has a problem.
 */
static enum fate
find_common_fate(struct ocf_ctx *ctx, const struct param_addresses *addresses,
                 const struct instance_nic *nic, bool may_ask, struct err *why)
{
    enum fate common = DELIVERED;

    for (size_t i = 0; nic->eni_id[0] != '\0' && i < addresses->n; i++) {
        struct err e = {};
        enum fate fate = find_fate(ctx, &addresses->items[i], nic, may_ask, &e);

        if (common == DELIVERED && fate != DELIVERED) {
            *why = e;
            why->clients = fate == DROPPED ? CLIENTS_SOME_LOST : CLIENTS_UNKNOWN;
        }
        common = i == 0 || fate == common ? fate : MAY_BE_DROPPED;
    }
    if (common == DROPPED) {
        why->clients = CLIENTS_LOST;
    }
    return common;
}

int
replies_check_start(struct ocf_ctx *ctx, const struct param_addresses *addresses,
                    const struct instance_nic *nic, struct err *e)
{
    struct err why = {};

    if (ctx->operation != OCF_OP_START ||
        find_common_fate(ctx, addresses, nic, true, &why) != DROPPED) {
        return 0;
    }
    *e = why;
    return e->code;
}

void
replies_check(struct ocf_ctx *ctx, const struct param_addresses *addresses,
              const struct instance_nic *nic, struct ocf_probe *p)
{
    struct err why = {};
    enum fate fate = DELIVERED;

    if (ctx->operation == OCF_OP_MONITOR) {
        fate = find_common_fate(ctx, addresses, nic, p->state != OCF_UNKNOWN, &why);
    }
    /* A suspicion must not hide a fault that the probe has found. */
    if (fate == DROPPED || (fate == MAY_BE_DROPPED && p->state == OCF_ACTIVE)) {
        p->why = why;
        p->state = p->state == OCF_UNKNOWN ? OCF_UNKNOWN : OCF_DEGRADED;
    }
}

void
replies_preflight(struct ocf_ctx *ctx, const struct param_addresses *addresses,
                  const struct instance_nic *nic)
{
    for (size_t i = 0; i < addresses->n; i++) {
        struct err why = {};

        if (find_fate(ctx, &addresses->items[i], nic, true, &why) != DELIVERED) {
            ocf_finding_error(ctx, &why);
        }
    }
}
