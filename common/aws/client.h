/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_AWS_CLIENT_H
#define OCF_AWS_AWS_CLIENT_H

#include "aws/instance.h"
#include "aws/recording.h"
#include "aws/roles.h"

/* What the user has set for the requests of a client. A string is nullptr if it is not set. */
struct aws_options {
    const char *region;
    const char *profile;
    const char *credentials_file;
    const char *access_key; /* with secret_key; they replace the keys of the environment */
    const char *secret_key;
    struct aws_roles role_arn;
    const char *external_id;
    const char *endpoint_url;
    const char *metadata_url;
    const char *proxy;
    const char *ca_file;
    const char *record_dir;
    uint64_t api_timeout_ms;
};

struct aws_remote; /* a session for another region or with another role */

/*
 * The access of one action to AWS. The caller sets `options` and `cache`, and zeroes the rest. That
 * is set up on first use, because many actions need neither the instance metadata service (IMDS)
 * nor the API. The sessions are valid until aws_client_done().
 */
struct aws_client {
    const struct aws_options *options;
    struct cache *cache;

    struct http_transport transport; /* sends the requests; unit tests set another transport */
    struct ec2_instance instance;    /* this node's instance metadata */
    struct credential_chain credentials;
    struct buf region;
    struct aws_session session;  /* session for this node's region */
    struct profile_files config; /* files with the endpoints of the profile, if a profile is set */
    struct recorder recorder;
    struct aws_remote *remotes;
};

/*!
 * \brief Get the object that reads this node's instance metadata. Sends no request yet
 *
 * \return 0; errors as http_open()
 */
int aws_client_instance(struct aws_client *c, struct ec2_instance **ret,
                        struct err *e) OCF_MUST_CHECK;

/*! \brief Find a network interface and its ENI. Returns 0 or an error of instance_nic(). */
int aws_client_nic(struct aws_client *c, const char *interface, struct deadline d,
                   struct instance_nic *ret, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief The session for API calls in this node's region
 *
 * The name of the region comes from the options, from the cache, or from IMDS.
 */
int aws_client_session(struct aws_client *c, struct deadline d, struct aws_session **ret,
                       struct err *e) OCF_MUST_CHECK;

/*!
 * \brief The session for API calls in any region, with the role that role_arn names for this region
 *
 * Sessions with the same role share their credentials. A role is always assumed at the STS endpoint
 * in this node's region, because the region \p region may be down.
 *
 * \param[in] region  name of the region; the function makes a copy
 */
int aws_client_session_in(struct aws_client *c, const char *region, struct deadline d,
                          struct aws_session **ret, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief The session for API calls in a region with a given role
 *
 * \param[in] role_arn  nullptr for the node's own credentials, else valid until aws_client_done()
 */
int aws_client_session_as(struct aws_client *c, const char *region, const char *role_arn,
                          struct deadline d, struct aws_session **ret,
                          struct err *e) OCF_MUST_CHECK;

/*!
 * \brief The session for API calls about this node's own network interfaces
 *
 * In a shared VPC, role_arn is a role of the account that owns the route tables. This node's
 * interfaces belong to a different account, so that role cannot change them. The node's own
 * credentials are then used instead. In all other cases the result is that of aws_client_session().
 *
 * Source: VPC User Guide, "Share your VPC subnets with other accounts".
 *
 * \return 0; errors as aws_client_session() and instance_account()
 */
int aws_client_session_for_eni(struct aws_client *c, struct deadline d, struct aws_session **ret,
                               struct err *e) OCF_MUST_CHECK;

/*! \brief Close all sessions and free their memory. The client can then be used again. */
void aws_client_done(struct aws_client *c);

#endif
