/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CREDENTIAL_PROVIDERS_H
#define OCF_AWS_CREDENTIAL_PROVIDERS_H

#include "aws/credentials.h"

/*!
 * \brief Get credentials from the first provider that has any; credentials.h lists the order
 *
 * Neither the cache nor the parameter role_arn is used.
 *
 * \param[out] ret  must be empty; the caller frees it, also after a failure
 *
 * \return 0; -ERR_NO_CREDENTIALS when no provider has credentials; -ERR_PROFILE for wrong settings;
 *         the errors of the service that was called
 */
int providers_search(const struct credential_chain *c, struct deadline d,
                     struct aws_credentials *ret, struct err *e) OCF_MUST_CHECK;

#endif
