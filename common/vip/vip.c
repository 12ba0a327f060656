/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Add the addresses of a resource to this node's network interface, remove them, and find out from
 * them whether the resource is active here. The agents change the routes or the owners at AWS.
 */
#include "vip/vip.h"

#include "aws/ec2.h"
#include "base/log.h"
#include "base/routing.h"
#include "base/state.h"
#include "ocf/active_marker.h"

#include <stdio.h>
#include <string.h>

/*
 * First word of a key in the state directory: "address-started 10.1.0.10". Never change it, see
 * base/state.h.
 */
#define STARTED_KEY     "address-started"
#define STARTED_KEY_MAX (sizeof(STARTED_KEY) + ADDR_TEXT_MAX)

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
    {0},
};

/* Whether the resource adds addresses to the interface. If not, a marker file shows its state. */
static bool
adds_addresses(const struct vip_params *v)
{
    return v->assign_address && v->addresses.n > 0;
}

static void
started_key(const struct addr *a, char ret[STARTED_KEY_MAX])
{
    char text[ADDR_TEXT_MAX];

    (void)snprintf(ret, STARTED_KEY_MAX, STARTED_KEY " %s", addr_text(a, text));
}

static bool
has_start_record(const struct ocf_ctx *ctx, const struct addr *a)
{
    char key[STARTED_KEY_MAX];
    struct err ignored = {0};

    started_key(a, key);
    return state_has(&ctx->cache, key, &ignored) == 1;
}

/*
 * Record that a start added the addresses. A failure is not an error, because the record only helps
 * a probe while AWS does not answer.
 */
static void
record_start(const struct ocf_ctx *ctx, const struct vip_params *v)
{
    for (size_t i = 0; i < v->addresses.n; i++) {
        char key[STARTED_KEY_MAX];
        struct err e = {0};

        started_key(&v->addresses.items[i], key);
        if (!has_start_record(ctx, &v->addresses.items[i]) &&
            state_touch(&ctx->cache, key, &e) < 0) {
            log_info("cannot record the start: %s", e.text);
        }
    }
}

/*
 * Whether a start may have added the addresses that this node has. The operating system may have
 * added the addresses instead: some guides advise to configure the addresses on all nodes.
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

/* Find out whether one address is on this node. */
static enum ocf_state
look_at_address(const struct ocf_ctx *ctx, const struct addr *a, struct err *why)
{
    char text[ADDR_TEXT_MAX];
    struct netif_hit hit;
    int rc = netif_has_addr(a, 0, &hit, why);

    if (rc < 0) {
        return OCF_UNKNOWN;
    }
    if (rc == 0) {
        (void)err_set(why, ERR_NOT_FOUND, "%s is not on this node", addr_text(a, text));
        return OCF_INACTIVE;
    }
    if (ctx->operation == OCF_OP_START && a->family == AF_INET && hit.prefix_len < a->prefix_len) {
        /*
         * An address with the prefix length of its network is from the operating system, which may
         * remove it later. For this reason, the start also adds the address as /32.
         */
        (void)err_set(why, ERR_NOT_FOUND, "%s/%d was not added by this resource",
                      addr_text(a, text), hit.prefix_len);
        return OCF_INACTIVE;
    }
    return OCF_ACTIVE;
}

enum ocf_state
vip_look(const struct ocf_ctx *ctx, const struct vip_params *v, struct err *why)
{
    enum ocf_state local = OCF_ACTIVE;

    if (!adds_addresses(v)) {
        return active_marker_state(ctx, why);
    }
    for (size_t i = 0; i < v->addresses.n && local == OCF_ACTIVE; i++) {
        local = look_at_address(ctx, &v->addresses.items[i], why);
    }
    if (ctx->operation == OCF_OP_START && local == OCF_ACTIVE && !v->assigned &&
        !may_be_started(ctx, v)) {
        (void)err_set(why, ERR_NOT_FOUND, "not started on this node");
        return OCF_INACTIVE;
    }
    return local;
}

/*
 * Whether the address is on an interface, but with the prefix length of its network. A start adds
 * addresses as /32 or /128. So cloud-init or amazon-ec2-net-utils has added the address, or the
 * address is the node's own and the parameter `ip` has a spelling error.
 */
static bool
has_network_prefix(const struct addr *a, struct netif_hit *ret)
{
    struct err ignored = {0};

    return netif_has_addr(a, 0, ret, &ignored) == 1 && ret->prefix_len < a->prefix_len;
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
    char cause[ERR_TEXT_MAX];

    if (!adds_addresses(v) || p->local != OCF_ACTIVE || p->state == OCF_ELSEWHERE ||
        p->state == OCF_INACTIVE) {
        return;
    }
    if (ocf_is_active_monitor(ctx)) {
        /*
         * A stop removes recorded addresses. If an address may be the node's own address, it is
         * recorded only if AWS confirms that it belongs to the resource.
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
    (void)snprintf(cause, sizeof(cause), "%s", p->why.text);
    (void)err_set(&p->why, ERR_NOT_FOUND,
                  "not started on this node, although its address is on an interface: %s", cause);
    p->local = p->state = OCF_INACTIVE;
}

void
vip_probe(struct ocf_ctx *ctx, const struct vip_params *v,
          enum ocf_state (*look_at_routes)(struct ocf_ctx *ctx, enum ocf_state local,
                                           struct err *why),
          struct ocf_probe *ret)
{
    struct err local_why = {0};

    ret->local = vip_look(ctx, v, &local_why);
    if (ret->local != OCF_INACTIVE || ocf_must_query_aws(ctx)) {
        ret->state = look_at_routes(ctx, ret->local, &ret->why);
        ret->state = ocf_resolve_by_aws(ret->local, &local_why, ret->state, &ret->why);
        if (ret->state != OCF_ACTIVE || ret->local == OCF_ACTIVE) {
            vip_conclude(ctx, v, ret);
            return;
        }
    }
    ret->why = local_why;
    ret->state = ret->local;
}

/*
 * Whether the address is the primary address of the interface, according to AWS. Returns false if
 * the primary address cannot be read.
 */
static bool
is_primary(struct ocf_ctx *ctx, const struct addr *a, int index)
{
    struct instance_nic nic = {0};
    struct ec2_instance *node = NULL;
    struct addr primary;
    struct err ignored = {0};
    char name[IFNAMSIZ];

    return if_indextoname((unsigned)index, name) != NULL &&
           netif_by_name(name, &nic.link, &ignored) == 0 &&
           ocf_ec2_instance(ctx, &node, &ignored) == 0 &&
           instance_primary_ip(node, &nic, ctx->deadline, &primary, &ignored) == 0 &&
           addr_equal(&primary, a);
}

/*
 * Refuse this node's own address. A stop would remove this address and make the node unreachable.
 */
static int
refuse_own_address(struct ocf_ctx *ctx, const struct vip_params *v, struct err *e)
{
    for (size_t i = 0; i < v->addresses.n; i++) {
        const struct addr *a = &v->addresses.items[i];
        struct netif_hit hit;
        char text[ADDR_TEXT_MAX];

        if (a->family == AF_INET && has_network_prefix(a, &hit) && is_primary(ctx, a, hit.index)) {
            return err_set(e, ERR_PARAM_LOCAL,
                           "ip=\"%s\" is this node's own address: use one that belongs to no node",
                           addr_text(a, text));
        }
    }
    return 0;
}

int
vip_assign(struct ocf_ctx *ctx, struct vip_params *v, const struct netif_link *link, struct err *e)
{
    char label[IFNAMSIZ];
    int rc = 0;

    if (!adds_addresses(v)) {
        return active_marker_set(ctx, e);
    }
    if (v->label != NULL &&
        (size_t)snprintf(label, sizeof(label), "%s:%s", link->name, v->label) >= sizeof(label)) {
        return err_set(e, ERR_PARAM_LOCAL,
                       "label=\"%s\": \"%s:%s\" is too long: at most %d characters", v->label,
                       link->name, v->label, NETIF_LABEL_MAX);
    }
    rc = refuse_own_address(ctx, v, e);
    if (rc < 0) {
        return rc;
    }
    record_start(ctx, v);
    v->assigned = true;
    for (size_t i = 0; rc == 0 && i < v->addresses.n; i++) {
        rc =
            netif_add_addr(&v->addresses.items[i], link->index, v->label == NULL ? NULL : label, e);
    }
    return rc;
}

int
vip_remove(struct ocf_ctx *ctx, const struct vip_params *v, struct err *e)
{
    int first = 0;

    if (adds_addresses(v)) {
        active_marker_drop(ctx);
    } else {
        active_marker_remove(ctx);
    }
    for (size_t i = 0; v->assign_address && i < v->addresses.n; i++) {
        const struct addr *a = &v->addresses.items[i];
        char key[STARTED_KEY_MAX];
        struct netif_hit hit;
        int rc = 0;

        if (has_start_record(ctx, a) || !has_network_prefix(a, &hit)) {
            rc = netif_del_addr(a, first == 0 ? e : NULL);
        }
        if (rc == 0) {
            started_key(a, key);
            cache_drop(&ctx->cache, key);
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
        struct err why = {0};
        char text[ADDR_TEXT_MAX];

        if (has_network_prefix(&v->addresses.items[i], &hit)) {
            (void)err_set(
                &why, ERR_NOT_FOUND,
                "%s/%d was not added by this resource: check the ip parameter, or remove it by "
                "hand",
                addr_text(&v->addresses.items[i], text), hit.prefix_len);
            ocf_warn(ctx, "address kept on its interface", &why);
        }
    }
}

/*
 * Find the network that contains the address, and write the network to `out`. `networks` has one
 * network on each line.
 */
static bool
covered_by(const char *networks, const struct addr *a, char out[ADDR_TEXT_MAX])
{
    while (*networks != '\0') {
        size_t len = strcspn(networks, "\r\n");
        struct addr net;

        (void)snprintf(out, ADDR_TEXT_MAX, "%.*s", (int)len, networks);
        if (addr_parse_cidr(out, &net) && addr_contains(&net, a)) {
            return true;
        }
        networks += len + strspn(networks + len, "\r\n");
    }
    return false;
}

/* Networks in which the addresses must lie, or must not lie. */
struct network {
    const char *leaves[2]; /* IMDS paths of the networks: for IPv4, for IPv6 */
    const char *id;        /* id of the subnet or VPC */
    const char *name;      /* name for messages */
    bool inside;           /* true: the addresses must lie inside; false: outside */
};

static void
preflight_one(struct ocf_ctx *ctx, const struct addr *a, const char *mac, const struct network *n)
{
    OCF_BUF struct buf networks = BUF_INIT(16384);
    char path[128];
    char text[ADDR_TEXT_MAX];
    char net[ADDR_TEXT_MAX] = "";
    struct err e = {0};
    bool covered = false;
    int rc = 0;

    (void)snprintf(path, sizeof(path), "meta-data/network/interfaces/macs/%s/%s", mac,
                   n->leaves[a->family == AF_INET ? 0 : 1]);
    rc = imds_get_one(&ctx->client.instance.imds, path, ctx->deadline, &networks, &e);
    if (rc < 0 && rc != -ERR_NOT_FOUND) { /* not found: there is no network of this family */
        ocf_finding_of(ctx, n->name, &e);
        return;
    }
    covered = covered_by(buf_str(&networks), a, net);
    (void)addr_text(a, text);
    if (covered == n->inside) {
        ocf_finding(ctx, 0, "%s lies %s %s", text, n->inside ? "inside" : "outside", n->id);
    } else if (covered) {
        ocf_finding(ctx, -ERR_PARAM,
                    "ip=\"%s\" lies inside %s of %s: allowed is an address outside %s", text, net,
                    n->id, n->name);
    } else {
        ocf_finding(ctx, -ERR_PARAM_LOCAL,
                    "ip=\"%s\" lies outside %s: allowed is an address inside %s", text, n->id,
                    n->name);
    }
}

void
vip_preflight_outside_vpc(struct ocf_ctx *ctx, const struct vip_params *v,
                          const struct instance_nic *nic)
{
    const struct network vpc = {.leaves = {"vpc-ipv4-cidr-blocks", "vpc-ipv6-cidr-blocks"},
                                .id = nic->vpc_id,
                                .name = "the VPC's networks",
                                .inside = false};

    for (size_t i = 0; i < v->addresses.n; i++) {
        preflight_one(ctx, &v->addresses.items[i], nic->link.mac, &vpc);
    }
}

void
vip_preflight_inside_subnet(struct ocf_ctx *ctx, const struct vip_params *v,
                            const struct instance_nic *nic)
{
    const struct network subnet = {.leaves = {"subnet-ipv4-cidr-block", "subnet-ipv6-cidr-blocks"},
                                   .id = nic->subnet_id,
                                   .name = "the subnet's networks",
                                   .inside = true};

    for (size_t i = 0; i < v->addresses.n; i++) {
        preflight_one(ctx, &v->addresses.items[i], nic->link.mac, &subnet);
    }
}

/*
 * Whether AWS drops packets that leave through this interface, but have the source address of
 * another interface. AWS does this by default, so the result is also true if EC2 does not answer.
 */
static bool
drops_foreign_sources(struct ocf_ctx *ctx, const char *interface)
{
    struct aws_session *aws = NULL;
    struct instance_nic nic = {0};
    struct ec2_eni eni = {0};
    struct err ignored = {0};

    return ocf_nic(ctx, interface, &nic, &ignored) < 0 ||
           ocf_aws_for_eni(ctx, &aws, &ignored) < 0 ||
           ec2_describe_eni(aws, nic.eni_id, &eni, ctx->deadline, &ignored) < 0 ||
           eni.source_dest_check;
}

void
vip_preflight_replies(struct ocf_ctx *ctx, const struct addr *addresses, size_t n,
                      const struct instance_nic *nic)
{
    for (size_t i = 0; i < n; i++) {
        char other[IFNAMSIZ];
        char text[ADDR_TEXT_MAX];
        struct err e = {0};
        int rc = routing_replies_leave_by(&addresses[i], nic->link.index, other, &e);

        (void)addr_text(&addresses[i], text);
        if (rc < 0) {
            ocf_finding_of(ctx, "routing", &e);
        } else if (rc == 0 && drops_foreign_sources(ctx, other)) {
            ocf_finding(
                ctx, -ERR_PARAM_LOCAL,
                "replies from %s leave by %s, where AWS drops them: run \"ip%s rule add from "
                "%s lookup TABLE\" with a table whose default route leaves by %s",
                text, other, addresses[i].family == AF_INET6 ? " -6" : "", text, nic->link.name);
        }
    }
}
