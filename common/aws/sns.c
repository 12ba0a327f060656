/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Publish a message to a topic. */
#include "aws/sns.h"

#include "base/sha256.h"
#include "base/text.h"

#include <regex.h>
#include <stdio.h>

/* "Less than 100 characters". So many bytes are within the limit, however SNS counts. */
constexpr int SUBJECT_MAX = 99;

#define TOPIC_ARN                                                                                  \
    "^arn:aws[a-z-]*:sns:([a-z]+(-[a-z]+)+-[0-9]+):[0-9]{12}:[A-Za-z0-9_-]{1,256}(\\.fifo)?$"

static const struct aws_service service = {
    .prefix = "sns", .env_name = "SNS", .version = "2010-03-31"};

bool
sns_topic_region(const char *arn, char ret[ENDPOINT_REGION_MAX])
{
    regex_t pattern;
    regmatch_t found[2];
    bool is_match = false;

    if (regcomp(&pattern, TOPIC_ARN, REG_EXTENDED) != 0) {
        no_memory();
    }
    is_match = regexec(&pattern, arn, ARRAY_LEN(found), found, 0) == 0;
    regfree(&pattern);
    return is_match && snprintf(ret, ENDPOINT_REGION_MAX, "%.*s", found[1].rm_eo - found[1].rm_so,
                                arn + found[1].rm_so) < ENDPOINT_REGION_MAX;
}

int
sns_publish(struct aws_session *s, const char *topic_arn, const struct sns_message *m,
            struct deadline d, struct err *e)
{
    OCF_AWS_CALL struct aws_call c;
    char subject[SUBJECT_MAX + 1];
    char digest[SHA256_HEX_SIZE];

    text_shorten(m->subject, subject, sizeof(subject));
    aws_call_init(&c, &service, "Publish");
    c.write = true;
    aws_call_param(&c, topic_arn, "TopicArn");
    aws_call_param(&c, subject, "Subject");
    aws_call_param(&c, m->text, "Message");
    aws_call_param(&c, "kind", "MessageAttributes.entry.1.Name");
    aws_call_param(&c, "String", "MessageAttributes.entry.1.Value.DataType");
    aws_call_param(&c, m->kind, "MessageAttributes.entry.1.Value.StringValue");
    if (strstr(topic_arn, ".fifo") != nullptr) {
        if (sha256_hex(m->id, strlen(m->id), digest) < 0) {
            return err_of(e, -ERR_SYSTEM);
        }
        aws_call_param(&c, "ocf-aws", "MessageGroupId");
        aws_call_param(&c, digest, "MessageDeduplicationId");
    }
    TRY(aws_call_one(s, &c, d, e));
    if (xml_text(xml_root(c.answer, "PublishResponse"), "PublishResult/MessageId") == nullptr) {
        return aws_invalid_reply(e, ERR_MALFORMED, "Publish: answer has no MessageId");
    }
    return 0;
}
