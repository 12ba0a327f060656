/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SNS_H
#define OCF_AWS_SNS_H

#include "aws/call.h"

/* Amazon SNS. Source: SNS API Reference, "Publish". */

/* All texts are valid UTF-8, and not empty. */
struct sns_message {
    const char *id;      /* a FIFO topic drops a message whose id it has seen within five minutes */
    const char *kind;    /* the message attribute "kind", for the filters of subscriptions */
    const char *subject; /* one line; a long one is cut */
    const char *text;
};

/*! \brief Find the region in the ARN of a topic. Returns false if \p arn is no such ARN. */
bool sns_topic_region(const char *arn, char ret[ENDPOINT_REGION_MAX]) OCF_MUST_CHECK;

/*!
 * \brief Publish a message
 *
 * \param[in] s  a session in the region of the topic
 *
 * \return 0; -ERR_UNCERTAIN if SNS may have the message; other errors as aws_call_one()
 */
int sns_publish(struct aws_session *s, const char *topic_arn, const struct sns_message *m,
                struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
