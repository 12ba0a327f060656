/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_VIP_H
#define OCF_AWS_VIP_H

#include "vip/open_connections.h"
#include "vip/replies.h"

/*
 * The addresses of a resource on this node's network interface. If the parameter assign_address is
 * false, another program adds the addresses. If the agent adds no addresses, a marker file
 * (active_marker.h) shows whether the resource is active.
 *
 * An address on an interface does not prove that the resource is active, because the operating
 * system may add the address on every node. For this reason, each start and each recurring monitor
 * records the address in the node's state directory. If a probe finds the address on this node, the
 * result depends on this record:
 *
 *   recorded                       active, unless AWS shows it on another node
 *   not recorded, AWS answers      active if AWS shows everything here: somebody set it up
 *                                  by hand before the cluster had the resource
 *   not recorded, no AWS answer    not running
 *
 * The first release wrote no such records. On a node that was upgraded since its boot, every
 * address counts as recorded.
 */

/*
 * The parameters that describe the addresses. Each agent embeds this struct in its own parameter
 * struct.
 */
struct vip_params {
    struct param_addresses addresses; /* parameter `ip`, which each agent defines itself */
    const char *interface;            /* parameter `interface`, see aws_params_interface_rows */
    bool assign_address;
    bool reset_connections; /* see open_connections_rows */
    const char *label;      /* IPv4 label without the interface name, or nullptr if none */
    bool assigned;          /* set by vip_assign(); this is not a parameter */
};

/*!
 * \brief The table with the parameters assign_address and label
 *
 * To use this table in a struct param_table, set `base` to the offset of struct vip_params in the
 * agent's struct.
 */
extern const struct param vip_rows[];

/*!
 * \brief Find out whether the addresses are on this node
 *
 * \param[out] why  the reason; set for every result except ACTIVE
 *
 * \return ACTIVE: all addresses are here; INACTIVE: at least one address is missing; UNKNOWN: the
 *         addresses of this node cannot be read
 */
enum ocf_state vip_look(const struct ocf_ctx *ctx, const struct vip_params *v, struct err *why);

/*!
 * \brief Correct the result of a probe with the start records, and update these records
 *
 * If a probe finds an address on an interface but no record of its start, the result is "not
 * running", unless AWS sends the traffic to this node. A recurring monitor records the addresses.
 *
 * \param[in,out] p  the combined state from AWS and from this node
 */
void vip_conclude(const struct ocf_ctx *ctx, const struct vip_params *v, struct ocf_probe *p);

/*!
 * \brief Add the addresses to the interface
 *
 * \return 0; -ERR_PARAM_LOCAL: the label is too long, or an address is the primary address of this
 *         node's interface; -ERR_SYSTEM
 */
int vip_assign(struct ocf_ctx *ctx, struct vip_params *v, const struct netif_link *link,
               struct err *e) OCF_MUST_CHECK;

/*! \brief For acquire_local(): find the interface, and call vip_assign(). */
int vip_acquire_local(struct ocf_ctx *ctx, struct vip_params *v, struct instance_nic *nic,
                      struct err *e) OCF_MUST_CHECK;

/*!
 * \brief For restore_local(): add the addresses again that another program has removed
 *
 * This happens only if no stop has followed their start, and if AWS now shows every link here.
 *
 * \param[in] nic  the interface, which the agent's read() of the links finds
 */
bool vip_restore(struct ocf_ctx *ctx, struct vip_params *v, const struct instance_nic *nic);

/*!
 * \brief Remove the addresses. If an address cannot be removed, the other addresses are still
 *        removed
 *
 * An address with the prefix length of its network, such as /24, may be the node's own primary
 * address. Such an address is removed only if a start or a monitor has recorded it.
 *
 * An address that a rival uses too (ocf/rivals.h) stays, and is taken out of \p v.
 *
 * \return 0 or -ERR_SYSTEM
 */
int vip_remove(struct ocf_ctx *ctx, struct vip_params *v, struct err *e) OCF_MUST_CHECK;

/*! \brief Print a warning for each address that vip_remove() has kept. */
void vip_warn_of_left(const struct ocf_ctx *ctx, const struct vip_params *v);

/*! \brief For follow_connections(). */
void vip_follow_connections(const struct ocf_ctx *ctx, const struct vip_params *v);

/* Where the addresses of an agent must lie. */
enum vip_place { VIP_OUTSIDE_VPC, VIP_INSIDE_SUBNET };

/*!
 * \brief Report whether each address is in the network that \p place requires. For use in
 *        preflight(). Also checks the replies, and the services that remove addresses
 */
void vip_preflight(struct ocf_ctx *ctx, const struct vip_params *v, const struct instance_nic *nic,
                   enum vip_place place);

/*! \brief For preflight(): whether vip_look() finds the resource here. A failure is reported. */
bool vip_preflight_is_here(const struct ocf_ctx *ctx, const struct vip_params *v);

#endif
