/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read a list of IAM roles, and choose the role for a region. */
#include "aws/roles.h"

#include "base/memory.h"
#include "base/text.h"

#include <stdio.h>

/* Whether a text has the form "arn:PARTITION:iam::ACCOUNT:role/[PATH/]NAME". */
static bool
is_role_arn(const char *text)
{
    if (!text_begins_with(text, "arn:aws") || !text_is_word(text) ||
        text[strlen(text) - 1] == '/') {
        return false;
    }
    text += 4 + strspn(text + 4, "abcdefghijklmnopqrstuvwxyz-");
    return text_begins_with(text, ":iam::") && strspn(text + 6, "0123456789") == 12 &&
           text_begins_with(text + 18, ":role/");
}

const char *
aws_roles_add(struct aws_roles *roles, const char *item)
{
    const char *equals = is_role_arn(item) ? nullptr : strchr(item, '=');
    const char *arn = equals == nullptr ? item : equals + 1;
    OCF_FREE char *region = must_have(strndup(item, equals == nullptr ? 0 : equals - item));

    if (!is_role_arn(arn) || (equals != nullptr && !region_name_is_valid(region))) {
        return "ARN or REGION=ARN, like arn:aws:iam::123456789012:role/NAME";
    }
    if (strlen(arn) >= AWS_ARN_MAX) {
        return "ARNs of at most 639 characters";
    }
    for (size_t i = 0; i < roles->n; i++) {
        if (strcmp(roles->items[i].region, region) == 0) {
            return equals == nullptr ? "only one ARN without a region"
                                     : "only one role for each region";
        }
    }
    if (roles->n == AWS_ROLES_MAX) {
        return "a list of at most 40 roles";
    }
    (void)snprintf(roles->items[roles->n].region, AWS_REGION_MAX, "%s", region);
    (void)snprintf(roles->items[roles->n++].arn, AWS_ARN_MAX, "%s", arn);
    return nullptr;
}

const char *
aws_role_of(const struct aws_roles *roles, const char *region)
{
    const char *other = nullptr;

    for (size_t i = 0; i < roles->n; i++) {
        if (strcmp(roles->items[i].region, region) == 0) {
            return roles->items[i].arn;
        }
        if (roles->items[i].region[0] == '\0') {
            other = roles->items[i].arn;
        }
    }
    return other;
}
