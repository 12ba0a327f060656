/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ROLES_H
#define OCF_AWS_ROLES_H

#include "aws/resource_id.h"

/* The IAM roles that a client assumes. Each region may have its own. */

constexpr int AWS_ARN_MAX = 640;  /* enough for the path (512) and the name (64) of a role */
constexpr int AWS_ROLES_MAX = 40; /* maximum number of roles in a list: one for each region */

struct aws_roles {
    struct {
        char region[AWS_REGION_MAX]; /* "" for the role of all other regions */
        char arn[AWS_ARN_MAX];
    } items[AWS_ROLES_MAX];
    size_t n;
};

/*! \brief Add "ARN" or "REGION=ARN". Returns nullptr, or for a wrong item what is allowed. */
const char *aws_roles_add(struct aws_roles *roles, const char *item);

/*! \brief Return a region's role ARN, or nullptr. The result points into \p roles. */
const char *aws_role_of(const struct aws_roles *roles, const char *region);

#endif
