/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CREDENTIAL_PROVIDERS_H
#define OCF_AWS_CREDENTIAL_PROVIDERS_H

#include "aws/call.h"
#include "aws/imds.h"

/*
 * The resource parameters that select credentials. A parameter that is not set is nullptr. The
 * caller owns the strings.
 */
struct credentials_options {
    const char *profile;
    const char *credentials_file;
    const char *access_key; /* with secret_key; they replace the keys of step 2 */
    const char *secret_key;
    const char *role_arn;
    const char *external_id;
};

/* The settings and clients that the providers use. */
struct providers {
    const struct credentials_options *options;
    const struct aws_session *session; /* for calls to STS */
    struct imds *imds;
};

/*!
 * \brief Find the profile that the user has named, in the parameters or in AWS_PROFILE
 *
 * \return "default" when only a credentials file is named; nullptr when nothing is named
 */
const char *credentials_profile(const struct credentials_options *options);

/*!
 * \brief Search the credential providers in the order that credentials.h describes
 *
 * This function bypasses the cache and ignores the parameter role_arn.
 *
 * \param[out] ret  must be empty; the caller must free it, even on failure
 *
 * \return 0; -ERR_NO_CREDENTIALS when no provider has credentials; -ERR_PROFILE for invalid
 *         settings; or an error from the service that was called
 */
int providers_search(const struct providers *p, struct deadline d, struct aws_credentials *ret,
                     struct err *e) OCF_MUST_CHECK;

#endif
