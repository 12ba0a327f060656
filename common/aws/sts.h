/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_STS_H
#define OCF_AWS_STS_H

#include "aws/call.h"

/*
 * The API of the Security Token Service (STS), version 2011-06-15. The parameter `e` must not be
 * nullptr.
 */

/* A role to assume. The caller owns the strings; optional ones may be nullptr. */
struct sts_role {
    const char *role_arn;
    /*
     * The optional name of the role session, which the role's trust policy may check. The default
     * is AWS_ROLE_SESSION_NAME or, if that variable is unset, a name derived from the host name.
     */
    const char *session_name;
    const char *external_id; /* optional */
    /* Lifetime of the credentials in seconds, e.g. "3600". If nullptr, STS uses its default. */
    const char *duration_s;
    /* Token for AssumeRoleWithWebIdentity, an unsigned call. If nullptr, AssumeRole is used. */
    const char *web_identity_token;
};

/*!
 * \brief Get credentials of a role with AssumeRole or AssumeRoleWithWebIdentity
 *
 * \param[in]  s     session that provides the region and endpoints; its credentials are not used
 * \param[in]  base  credentials that sign the call; nullptr when \p role has a web identity token
 * \param[out] ret   receives the role's credentials, and may be the same as \p base; untouched on
 *                   failure
 *
 * Source: STS API Reference, AssumeRole and AssumeRoleWithWebIdentity.
 */
int sts_assume_role(const struct aws_session *s, const struct aws_credentials *base,
                    const struct sts_role *role, struct aws_credentials *ret, struct deadline d,
                    struct err *e) OCF_MUST_CHECK;

#endif
