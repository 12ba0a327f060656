/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CREDENTIALS_H
#define OCF_AWS_CREDENTIALS_H

#include "aws/credential_providers.h"

/*
 * Credentials for AWS calls. They come from the first available provider in this list:
 *
 *   1. the profile and credentials file named in the resource's parameters
 *   2. AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
 *   3. the profile that AWS_PROFILE names
 *   4. the web identity token file named by AWS_WEB_IDENTITY_TOKEN_FILE
 *   5. the container endpoint of ECS or EKS
 *   6. the role of the EC2 instance
 *   7. the [default] profile in the shared files
 *
 * If the profile of step 1 or 3 has no credential settings, only steps 5 and 6 are tried next. If
 * the resource's parameters name a role, the credentials found in this way are used to assume that
 * role.
 *
 * Temporary credentials are cached on the node and renewed before they expire. If the renewal
 * fails, the old credentials are used until they expire. While the provider is unreachable, they
 * are used even after their expiry, because AWS may still accept them.
 * Source: AWS SDKs and Tools Reference Guide, "Standardized credential providers".
 */

/* The credential provider chain, with its cached credentials. */
struct credential_chain {
    struct credentials_options options;
    const struct aws_session *session;    /* region, endpoints and transport for calls to STS */
    struct imds *imds;                    /* IMDS client; imds->cache stores credentials */
    struct aws_credentials_source source; /* callbacks through which a session uses this chain */
    struct aws_credentials current;       /* empty until the first credentials_get() */
    int64_t renew_s;         /* when to renew `current`: seconds since 1970 by AWS's clock */
    uint64_t renew_again_ms; /* earliest monotonic time to replace rejected credentials again */
};

/*!
 * \brief Set up a chain. The memory that the arguments point to must stay valid until
 *        credentials_done().
 */
void credentials_init(struct credential_chain *c, struct credentials_options options,
                      const struct aws_session *session, struct imds *imds);

void credentials_done(struct credential_chain *c);

/*!
 * \brief Get credentials from the cache or from a provider
 *
 * \param[in] arg    a struct credential_chain
 * \param[in] renew  true to fetch new credentials, because AWS has rejected the previous ones. This
 *                   is allowed only once every 10 s, so that a polling caller cannot overload the
 *                   provider
 *
 * \return 0; -ERR_CREDENTIALS when the last renewal was less than 10 s ago; -ERR_NO_CREDENTIALS
 *         when no provider has credentials; -ERR_PROFILE for wrong settings; -ERR_DENIED when the
 *         role may not be assumed; TRANSIENT codes of IMDS or STS
 */
int credentials_get(void *arg, bool renew, struct deadline d, const struct aws_credentials **ret,
                    struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Remove the credentials from the node's cache
 *
 * aws_call_all() calls this function when IAM has denied a call. If an administrator then switches
 * to another instance role or profile, the next action uses the new credentials at once.
 *
 * \param[in] arg  a struct credential_chain
 */
void credentials_denied(void *arg);

#endif
