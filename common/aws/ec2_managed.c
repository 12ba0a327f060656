/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Ask EC2 for lists that include the resources that services of AWS manage. */
#include "aws/ec2_managed.h"

#define WITH_MANAGED "&IncludeManagedResources=true"

int
ec2_list_with_managed(struct aws_session *s, struct aws_call *calls, size_t n, struct deadline d)
{
    int rc = 0;

    for (size_t i = 0; i < n; i++) {
        buf_adds(&calls[i].body, WITH_MANAGED);
    }
    rc = aws_call_all(s, calls, n, d);
    if (rc != -ERR_REJECTED) {
        return rc;
    }
    for (size_t i = 0; i < n; i++) {
        OCF_BUF struct buf with = calls[i].body;

        calls[i].body = BUF_INIT(with.max);
        buf_add(&calls[i].body, with.data, with.len - strlen(WITH_MANAGED));
        xml_done(&calls[i].answer);
    }
    return aws_call_all(s, calls, n, d);
}
