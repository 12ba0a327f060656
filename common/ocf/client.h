/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CLIENT_H
#define OCF_AWS_CLIENT_H

#include "aws/instance.h"
#include "aws/recording.h"

/*
 * The AWS client of one action. A zeroed struct is an empty client. It is set up on first use,
 * because many actions need neither the instance metadata service (IMDS) nor the API.
 */

struct ocf_ctx;
struct ocf_remote; /* a session for another region or with another role */

struct ocf_client {
    struct http_transport transport; /* sends the requests; unit tests set another transport */
    struct ec2_instance instance;    /* this node's instance metadata */
    struct credential_chain credentials;
    struct buf region;
    struct aws_session session;  /* session for this node's region */
    struct profile_files config; /* files with the endpoints of the profile, if a profile is set */
    struct recorder recorder;
    struct ocf_remote *remotes;
};

/*!
 * \brief Get the object that reads this node's instance metadata
 *
 * Sends no request yet.
 *
 * \return 0; errors as http_open()
 */
int ocf_ec2_instance(struct ocf_ctx *ctx, struct ec2_instance **ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Find a network interface and its ENI. Returns 0 or an error of instance_nic(). */
int ocf_nic(struct ocf_ctx *ctx, const char *interface, struct instance_nic *ret,
            struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Check that this host has the interface that a parameter names
 *
 * An agent's check() calls this function. The interface is checked only in start, in reload-agent,
 * and in validate-all with OCF_CHECK_LEVEL=10 or higher. A plain validate-all skips the check,
 * because pcs runs that action on the host where the user enters the command.
 * Source: OCF Resource Agent API 1.1, "validate-all".
 *
 * \param[in] interface  the interface name, or NULL for the primary one, which always exists
 *
 * \return 0; errors as instance_check_interface()
 */
int ocf_check_interface(const struct ocf_ctx *ctx, const char *interface,
                        struct err *e) OCF_MUST_CHECK;

/*!
 * \brief The session for API calls in this node's region
 *
 * The name of the region comes from the parameter `region`, from the cache, or from IMDS.
 *
 * \param[out] ret  valid until the action ends
 */
int ocf_aws(struct ocf_ctx *ctx, struct aws_session **ret, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief The session for API calls in any region, with the role that role_arn names for this region
 *
 * Sessions with the same role share their credentials. A role is always assumed at the STS endpoint
 * in this node's region, because the region \p region may be down.
 *
 * \param[in]  region  name of the region; the function makes a copy
 * \param[out] ret     valid until the action ends
 */
int ocf_aws_in(struct ocf_ctx *ctx, const char *region, struct aws_session **ret,
               struct err *e) OCF_MUST_CHECK;

/*!
 * \brief The session for API calls in a region with a given role
 *
 * \param[in]  role_arn  NULL for the node's own credentials, else valid until the action ends
 * \param[out] ret       valid until the action ends
 */
int ocf_aws_as(struct ocf_ctx *ctx, const char *region, const char *role_arn,
               struct aws_session **ret, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief The session for API calls about this node's own network interfaces
 *
 * In a shared VPC, role_arn is a role of the account that owns the route tables. This node's
 * interfaces belong to a different account, so that role cannot change them. The node's own
 * credentials are then used instead. In all other cases the result is the session of ocf_aws().
 *
 * Source: VPC User Guide, "Share your VPC subnets with other accounts".
 *
 * \return 0; errors as ocf_aws() and instance_account()
 */
int ocf_aws_for_eni(struct ocf_ctx *ctx, struct aws_session **ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Close all sessions and free the client's memory. */
void ocf_client_done(struct ocf_client *c);

#endif
