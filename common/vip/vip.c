/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Add the addresses of a resource to this node's network interface, remove them, and check whether
 * they are present. Changes at AWS, such as routes and address assignments, are left to each agent.
 */
#include "vip/vip.h"

#include "base/log.h"
#include "base/state.h"
#include "ocf/active_marker.h"
#include "ocf/client.h"
#include "ocf/link.h"
#include "ocf/rivals.h"

#include <stdio.h>

/*
 * The key of a state file (base/state.h). The file records that this node has started the address.
 * The string is valid until the end of the enclosing block.
 */
#define STARTED_KEY(a) started_key((a), (char[KEY_MAX]){""})
#define KEY_MAX        (ADDR_TEXT_MAX + 16)

const struct param vip_rows[] = {
    {.name = "assign_address",
     .type = PARAM_BOOLEAN,
     .default_text = "true",
     .offset = offsetof(struct vip_params, assign_address),
     .shortdesc = {"Add the address to the interface", "アドレスを付与する"},
     .longdesc =
         {"Add the addresses to the interface as /32 or /128. Set it to false if IPaddr2 or the "
          "service does that.",
          "アドレスを /32 または /128 としてインターフェイスに付与します。IPaddr2 や"
          "サービスが付与する場合は false にします。"}},
    {.name = "label",
     .type = PARAM_STRING,
     .flags = PARAM_ASCII,
     .max = NETIF_LABEL_MAX - 2,
     .offset = offsetof(struct vip_params, label),
     .shortdesc = {"Label of the address", "アドレスのラベル"},
     .longdesc = {"IPv4 address label INTERFACE:LABEL, at most 15 characters in all.",
                  "IPv4 アドレスのラベル (INTERFACE:LABEL、全体で 15 文字以内)。"}},
    {},
};

/* Return true if the agent itself adds addresses to the interface. */
static bool
adds_addresses(const struct vip_params *v)
{
    return v->assign_address && v->addresses.n > 0;
}

static const char *
started_key(const struct addr *a, char ret[KEY_MAX])
{
    (void)snprintf(ret, KEY_MAX, "address-started %s", ADDR_TEXT(a));
    return ret;
}

static bool
has_start_record(const struct ocf_ctx *ctx, const struct addr *a)
{
    return state_has(&ctx->cache, STARTED_KEY(a), nullptr) == 1;
}

/*
 * Record that a start added the addresses. A failure is only logged, because a probe needs the
 * record only when AWS does not answer.
 */
static void
record_start(const struct ocf_ctx *ctx, const struct vip_params *v)
{
    for (size_t i = 0; i < v->addresses.n; i++) {
        struct err e = {};

        if (!has_start_record(ctx, &v->addresses.items[i]) &&
            state_touch(&ctx->cache, STARTED_KEY(&v->addresses.items[i]), &e) < 0) {
            log_info("cannot record the start: %s", e.text);
        }
    }
}

/*
 * Return true if a start may have added the addresses to this node. The addresses can also be
 * present without a start, because some guides tell users to configure them on all nodes.
 */
static bool
may_be_started(const struct ocf_ctx *ctx, const struct vip_params *v)
{
    for (size_t i = 0; i < v->addresses.n; i++) {
        if (!has_start_record(ctx, &v->addresses.items[i])) {
            return !state_has_start_records(&ctx->cache);
        }
    }
    return true;
}

enum ocf_state
vip_look(const struct ocf_ctx *ctx, const struct vip_params *v, struct err *why)
{
    bool is_start = ctx->operation == OCF_OP_START;

    if (!adds_addresses(v)) {
        return active_marker_state(ctx, why);
    }
    for (size_t i = 0; i < v->addresses.n; i++) {
        const struct addr *a = &v->addresses.items[i];
        struct netif_hit hit;
        int rc = netif_has_addr(a, 0, &hit, why);

        if (rc < 0) {
            return OCF_UNKNOWN;
        }
        if (rc == 0) {
            (void)err_set(why, ERR_NOT_FOUND, "%s is not on this node", ADDR_TEXT(a));
            return OCF_INACTIVE;
        }
        /*
         * An address with its network's prefix length (e.g. /24) was added by the OS, which may
         * remove it later. The start must therefore add the address again, as /32.
         */
        if (is_start && a->family == AF_INET && hit.prefix_len < a->prefix_len) {
            (void)err_set(why, ERR_NOT_FOUND, "%s/%d was not added by this resource", ADDR_TEXT(a),
                          hit.prefix_len);
            return OCF_INACTIVE;
        }
    }
    if (is_start && !v->assigned && !may_be_started(ctx, v)) {
        (void)err_set(why, ERR_NOT_FOUND, "not started on this node");
        return OCF_INACTIVE;
    }
    return OCF_ACTIVE;
}

/*
 * Return true if this host has the address with the prefix length of its network, such as /24. A
 * start always uses /32 or /128, so the address was added by another program, such as cloud-init.
 * It may even be the node's own address, if the parameter `ip` is mistyped.
 */
static bool
has_network_prefix(const struct addr *a, struct netif_hit *ret)
{
    return netif_has_addr(a, 0, ret, nullptr) == 1 && ret->prefix_len < a->prefix_len;
}

static bool
any_network_prefix(const struct vip_params *v)
{
    struct netif_hit hit;

    for (size_t i = 0; i < v->addresses.n; i++) {
        if (has_network_prefix(&v->addresses.items[i], &hit)) {
            return true;
        }
    }
    return false;
}

void
vip_conclude(const struct ocf_ctx *ctx, const struct vip_params *v, struct ocf_probe *p)
{
    if (!adds_addresses(v) || p->local != OCF_ACTIVE || p->state == OCF_ELSEWHERE ||
        p->state == OCF_INACTIVE) {
        return;
    }
    if (ocf_is_active_monitor(ctx)) {
        /*
         * The stop action removes every recorded address, so the node's own address must never be
         * recorded. If an address might be the node's own, record it only after AWS has confirmed
         * that it belongs to the resource.
         */
        if (p->state == OCF_ACTIVE || !any_network_prefix(v)) {
            record_start(ctx, v);
        }
        return;
    }
    if (ctx->operation != OCF_OP_PROBE || p->state == OCF_ACTIVE || p->why.code == -ERR_CANCELLED ||
        may_be_started(ctx, v)) {
        return;
    }
    (void)err_prefix(&p->why, "not started on this node, although its address is on an interface");
    p->local = p->state = OCF_INACTIVE;
}

/*
 * Return true if IMDS shows the address as the primary address of the interface. Return false if
 * IMDS does not answer.
 */
static bool
is_primary(struct ocf_ctx *ctx, const struct addr *a, int index)
{
    struct instance_nic nic = {};
    struct ec2_instance *node = nullptr;
    struct addr primary;
    struct err ignored = {};
    char name[IFNAMSIZ];

    return if_indextoname((unsigned)index, name) != nullptr &&
           netif_by_name(name, &nic.link, &ignored) == 0 &&
           ocf_ec2_instance(ctx, &node, &ignored) == 0 &&
           instance_primary_ip(node, &nic, ctx->deadline, &primary, &ignored) == 0 &&
           addr_equal(&primary, a);
}

/*
 * Fail if the parameter `ip` names this node's own address, because a stop would remove the address
 * and make the node unreachable.
 */
static int
refuse_own_address(struct ocf_ctx *ctx, const struct vip_params *v, struct err *e)
{
    for (size_t i = 0; i < v->addresses.n; i++) {
        const struct addr *a = &v->addresses.items[i];
        struct netif_hit hit;

        if (a->family == AF_INET && has_network_prefix(a, &hit) && is_primary(ctx, a, hit.index)) {
            return err_set(
                e, ERR_PARAM_LOCAL,
                "ip=\"%s\" is the primary address of this node: use one that belongs to no node",
                ADDR_TEXT(a));
        }
    }
    return 0;
}

int
vip_assign(struct ocf_ctx *ctx, struct vip_params *v, const struct netif_link *link, struct err *e)
{
    char label[IFNAMSIZ];

    if (!adds_addresses(v)) {
        return active_marker_set(ctx, e);
    }
    if (v->label != nullptr &&
        (size_t)snprintf(label, sizeof(label), "%s:%s", link->name, v->label) >= sizeof(label)) {
        return err_set(e, ERR_PARAM_LOCAL,
                       "label=\"%s\": \"%s:%s\" is too long: at most %d characters", v->label,
                       link->name, v->label, NETIF_LABEL_MAX);
    }
    TRY(refuse_own_address(ctx, v, e));
    record_start(ctx, v);
    v->assigned = true;
    for (size_t i = 0; i < v->addresses.n; i++) {
        TRY(netif_add_addr(&v->addresses.items[i], link->index,
                           v->label == nullptr ? nullptr : label, e));
    }
    return 0;
}

int
vip_acquire_local(struct ocf_ctx *ctx, struct vip_params *v, struct instance_nic *nic,
                  struct err *e)
{
    TRY(ocf_nic(ctx, v->interface, nic, e));
    return vip_assign(ctx, v, &nic->link, e);
}

bool
vip_restore(struct ocf_ctx *ctx, struct vip_params *v, const struct instance_nic *nic)
{
    bool is_started = adds_addresses(v);
    struct err e = {};

    for (size_t i = 0; i < v->addresses.n; i++) {
        is_started = is_started && has_start_record(ctx, &v->addresses.items[i]);
    }
    if (!is_started) {
        return false;
    }
    if (link_read(ctx, &e) < 0 || link_state(ctx, &e) != OCF_ACTIVE ||
        vip_assign(ctx, v, &nic->link, &e) < 0) {
        log_warning("monitor: the address is not added again: %s", e.text);
        return false;
    }
    return true;
}

int
vip_remove(struct ocf_ctx *ctx, struct vip_params *v, struct err *e)
{
    int first = 0;

    if (adds_addresses(v)) {
        active_marker_drop(ctx);
        rivals_spare_addresses(ctx, &v->addresses);
    } else {
        active_marker_remove(ctx);
    }
    for (size_t i = 0; v->assign_address && i < v->addresses.n; i++) {
        const struct addr *a = &v->addresses.items[i];
        struct netif_hit hit;
        int rc = 0;

        if (has_start_record(ctx, a) || !has_network_prefix(a, &hit)) {
            rc = netif_del_addr(a, first == 0 ? e : nullptr);
        }
        if (rc == 0) {
            cache_drop(&ctx->cache, STARTED_KEY(a));
        }
        first = first == 0 ? rc : first;
    }
    return first;
}

void
vip_warn_of_left(const struct ocf_ctx *ctx, const struct vip_params *v)
{
    for (size_t i = 0; v->assign_address && i < v->addresses.n; i++) {
        struct netif_hit hit;
        struct err why = {};

        if (has_network_prefix(&v->addresses.items[i], &hit)) {
            (void)err_set(
                &why, ERR_NOT_FOUND,
                "%s/%d was not added by this resource: check the ip parameter, or remove it by "
                "hand",
                ADDR_TEXT(&v->addresses.items[i]), hit.prefix_len);
            ocf_warn(ctx, "address kept on its interface", &why);
        }
    }
}

void
vip_follow_connections(const struct ocf_ctx *ctx, const struct vip_params *v)
{
    const struct client_addresses of = {.local = v->addresses};

    open_connections_follow(ctx, v->reset_connections, &of);
}
