/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_RESOURCE_ID_H
#define OCF_AWS_RESOURCE_ID_H

#include "base/macros.h"

constexpr int AWS_ID_MAX = 40; /* size of a resource id such as "tgw-attach-0123456789abcdef0" */

/*! \brief Check that \p id consists of \p prefix, '-', and 8 or 17 hex digits. */
static inline bool
resource_id_is(const char *id, const char *prefix)
{
    size_t len = strlen(prefix);
    size_t digits = 0;

    if (strncmp(id, prefix, len) != 0 || id[len] != '-') {
        return false;
    }
    digits = strspn(id + len + 1, "0123456789abcdef");
    return id[len + 1 + digits] == '\0' && (digits == 8 || digits == 17);
}

/*!
 * \brief Return the id at the end of an ARN of EC2, or \p text itself if it is no such ARN
 *
 * An example is "arn:aws:ec2:ap-northeast-1:123456789012:route-table/rtb-0123456789abcdef0".
 */
static inline const char *
resource_id_of(const char *text)
{
    const char *service = strncmp(text, "arn:", 4) == 0 ? strchr(text + 4, ':') : nullptr;
    const char *slash = strchr(text, '/');

    return service != nullptr && strncmp(service, ":ec2:", 5) == 0 && slash != nullptr ? slash + 1
                                                                                       : text;
}

constexpr int AWS_REGION_MAX = 32; /* size of a region's name such as "ap-northeast-1" */

/*! \brief Check that \p name looks like a region, such as "ap-northeast-1" or "us-gov-west-1". */
static inline bool
region_name_is_valid(const char *name)
{
    const char *rest = name;
    size_t words = 0;
    size_t digits = 0;

    for (size_t len = strspn(rest, "abcdefghijklmnopqrstuvwxyz"); len > 0 && rest[len] == '-';
         len = strspn(rest, "abcdefghijklmnopqrstuvwxyz")) {
        words++;
        rest += len + 1;
    }
    digits = strspn(rest, "0123456789");
    return words >= 2 && digits > 0 && rest[digits] == '\0' && strlen(name) < AWS_REGION_MAX;
}

#endif
