/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_OWN_INSTANCE_H
#define OCF_AWS_OWN_INSTANCE_H

#include "aws/client.h"
#include "cluster/cluster_nodes.h"
#include "cluster/identity.h"

/* The instance of this node, as far as it is known. A zeroed struct knows nothing. */
struct own_instance {
    const struct cluster_node *node; /* nullptr if this host is no cluster node */
    char id[AWS_ID_MAX];
    char vpc_id[AWS_ID_MAX];
    char recorded_vpc[AWS_ID_MAX];
    struct aws_session *session; /* for this node's region and account */

    /* own_instance_take() sets the following members. */
    bool is_listed;
    enum ec2_instance_state state;
    enum identity_network network;
    struct addr address; /* the first Corosync address that the instance has */
    uint64_t read_ms;    /* time of EC2's answer, on the monotonic clock */
    int64_t read_s;      /* the same time by EC2's clock, in seconds since 1970 */
};

/*! \brief Get the instance id from the cache or from IMDS, and open the session. */
int own_instance_identify(struct aws_client *client, const struct cluster_nodes *nodes,
                          struct deadline d, struct own_instance *ret,
                          struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Get the instance id and the VPC without EC2, on a cluster node that may be outside EC2
 *
 * Waits only briefly for IMDS. The session stays nullptr.
 */
void own_instance_guess(struct aws_client *client, const struct cluster_nodes *nodes,
                        struct deadline d, struct own_instance *ret);

/*!
 * \brief Return the ids that own_instance_take() looks for
 *
 * \return the number of ids in \p ret
 */
size_t own_instance_ids(const struct own_instance *own, const char *ret[2]);

/*! \brief Learn what an answer of EC2, which has just arrived, says about this node. */
void own_instance_take(struct own_instance *own, const struct ec2_instance_list *answer,
                       struct deadline d);

/*! \brief Set up the query of own_instance_read(), to send it with another one. It uses \p ids. */
struct ec2_instance_read own_instance_ask(const struct own_instance *own, const char *ids[2]);

/*! \brief Take and free the result of own_instance_ask(). Returns as own_instance_read(). */
int own_instance_settle(struct own_instance *own, struct ec2_instance_read *r, struct deadline d,
                        struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Ask EC2 about this node, after own_instance_identify()
 *
 * \return 0; -ERR_SERVICE if EC2 does not list the instance; errors as ec2_describe_instances()
 */
int own_instance_read(struct own_instance *own, struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
