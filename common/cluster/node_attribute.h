/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NODE_ATTRIBUTE_H
#define OCF_AWS_NODE_ATTRIBUTE_H

#include "base/buffer.h"
#include "base/deadline.h"
#include "base/error.h"

/*
 * Attributes of the cluster's nodes. `crm_mon -A` shows them, and location rules can use them.
 * Each function returns by cib_deadline() of `d`, which is the deadline of the action.
 */

constexpr int NODE_ATTRIBUTE_MAX = 512; /* buffer size for a name or a value */

/* The attribute of ipsec-tunnel has this name, followed by that of the connection. */
#define TUNNEL_PREFIX "vpn-"

/*! \brief Ask Pacemaker for the name of this node. */
int node_own_name(struct deadline d, char ret[NODE_ATTRIBUTE_MAX], struct err *e) OCF_MUST_CHECK;

/* The longest value of node_attribute_set_data(). Linux limits an argument to 128 KiB. */
constexpr int NODE_DATA_MAX = 100000;

/*!
 * \brief Set a transient attribute of this node to a value for programs, which may be long
 *
 * \param[in] value       one line of printable ASCII
 * \param[in] is_private  the value reaches all nodes, but not the CIB
 */
int node_attribute_set_data(const char *name, const char *value, bool is_private, struct deadline d,
                            struct err *e) OCF_MUST_CHECK;

/*! \brief As node_attribute_set_data(), for a private attribute of any node. nullptr deletes it. */
int node_attribute_set_private(const char *node, const char *name, const char *value,
                               struct deadline d, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Call \p take for each node that has an attribute, even a private one
 *
 * \return 0, also if no node has it; a negative code if the values cannot be read
 */
int node_attribute_each(const char *name, struct deadline d,
                        void (*take)(void *arg, const char *node, const char *value), void *arg,
                        struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Read a transient attribute of this node from the CIB
 *
 * \return false if the node has no such attribute, or if Pacemaker does not answer
 */
bool node_attribute_get(const char *name, struct deadline d,
                        char ret[NODE_ATTRIBUTE_MAX]) OCF_MUST_CHECK;

/*!
 * \brief Set an attribute of this node, unless the attribute already has this value in the CIB
 *
 * The attribute lasts until the node leaves the cluster.
 *
 * \param[in] value  the new value, which is converted to one line of printable ASCII; nullptr
 * deletes the attribute
 *
 * \return 0, or a negative code if Pacemaker's attrd_updater fails
 */
int node_attribute_set(const char *name, const char *value, struct deadline d,
                       struct err *e) OCF_MUST_CHECK;

/*!
 * \brief As node_attribute_set(), for a caller that has already compared the value with the CIB
 *
 * \param[in] is_absent  true if the attribute is missing from the CIB
 */
int node_attribute_write(const char *name, const char *value, bool is_absent, struct deadline d,
                         struct err *e) OCF_MUST_CHECK;

/*! \brief As node_attribute_set(), but log a failure as a warning. */
void node_attribute_try(const char *name, const char *value, struct deadline d);

/*! \brief Delete a transient attribute of the given node. A failure is only logged. */
void node_attribute_delete(const char *node, const char *name, struct deadline d);

/*!
 * \brief Set a permanent attribute of any node. The attribute survives restarts of the node and of
 *        Pacemaker
 *
 * \param[in] value  the new value; nullptr deletes the attribute
 */
int node_attribute_set_permanent(const char *node, const char *name, const char *value,
                                 struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
