/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Hand one message to SNS or to the user's program. */
#include "aws/client.h"
#include "aws/sns.h"
#include "base/program.h"
#include "base/text.h"
#include "notify/notify.h"

#include <errno.h>
#include <sys/stat.h>

constexpr int ATTEMPT_MS = 10000;
constexpr int TOPIC_MS = 20000;
constexpr int COMMAND_MS = 30000;
constexpr int OUTPUT_MAX = 65536;

static int
find_region(const char *topic, char ret[ENDPOINT_REGION_MAX], struct err *e)
{
    if (sns_topic_region(topic, ret)) {
        return 0;
    }
    (void)err_set(e, ERR_PARAM, "notify_topic is not the ARN of a topic");
    return err_advise(e, "set it to arn:aws:sns:REGION:ACCOUNT:NAME");
}

static int
advise_on_topic(struct err *e)
{
    if (text_begins_with(e->aws_code, "KMS")) {
        return err_advise(e, "allow the nodes to use the KMS key of the topic");
    }
    if (e->code != -ERR_SERVICE && err_class(e->code) == ERR_CLASS_TRANSIENT) {
        return err_advise(e, "check the way to SNS: a VPC endpoint, a NAT gateway or notify_proxy");
    }
    if (e->code == -ERR_THROTTLED || message_advice(e)[0] == '\0') {
        return err_advise(e, "check the topic in the console of SNS");
    }
    return e->code;
}

static int
publish(const char *topic, const struct round *r, const struct notification *n, struct err *e)
{
    const struct deadline d = deadline_cap(r->deadline, TOPIC_MS);
    const struct aws_options options = {.endpoint_url =
                                            notify_setting(r->cib, "notify_endpoint_url"),
                                        .proxy = notify_setting(r->cib, "notify_proxy"),
                                        .metadata_url = notify_setting(r->cib, "metadata_url"),
                                        .api_timeout_ms = ATTEMPT_MS};
    OCF_BUF struct buf id = BUF_INIT(FINDING_TEXT_MAX);
    struct cache cache;
    struct aws_client client = {.options = &options, .cache = &cache};
    struct aws_session *session = nullptr;
    char region[ENDPOINT_REGION_MAX];
    int rc = 0;

    TRY(find_region(topic, region, e));
    /* The alarms of all clusters have the same ids, and the clusters may share a topic. */
    BUF_CAT(&id, n->id, " ", n->subject);
    cache_open(&cache, getenv("HA_RSCTMP"));
    rc = aws_client_session_in(&client, region, d, &session, e);
    if (rc == 0) {
        const struct sns_message m = {buf_str(&id), n->kind, n->subject, n->text};

        rc = sns_publish(session, topic, &m, d, e);
    }
    aws_client_done(&client);
    cache_close(&cache);
    return rc < 0 ? advise_on_topic(e) : 0;
}

static int
check_program(const char *path, struct err *e)
{
    struct stat file;

    if (path[0] != '/') {
        (void)err_set(e, ERR_PARAM, "notify_command is not an absolute path");
    } else if (stat(path, &file) < 0 || access(path, X_OK) < 0) {
        (void)err_set(e, ERR_SYSTEM, "cannot run %s: %s", path, strerror(errno));
    } else if (!S_ISREG(file.st_mode) || file.st_uid != 0 ||
               (file.st_mode & (S_IWGRP | S_IWOTH)) != 0) {
        (void)err_set(e, ERR_PARAM_LOCAL, "it is not a file that only root can change");
    } else {
        return 0;
    }
    return err_advise(e, "install the program with owner root and mode 755, and give its path "
                         "without arguments");
}

static int
run_program(const char *path, const struct round *r, const struct notification *n, struct err *e)
{
    const char *const argv[] = {path, n->subject, nullptr};
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    int rc = 0;

    TRY(check_program(path, e));
    if (setenv("OCF_AWS_ID", n->id, 1) < 0 || setenv("OCF_AWS_KIND", n->kind, 1) < 0) {
        no_memory();
    }
    rc = program_feed(argv, n->text, deadline_cap(r->deadline, COMMAND_MS), &output, e);
    if (rc > 0) {
        const char *text = output.data == nullptr ? "" : text_trim(output.data);
        const char *last_line = strrchr(text, '\n');

        (void)err_set(e, ERR_SYSTEM, "the program ends with code %d and the output \"%.200s\"", rc,
                      last_line == nullptr ? text : last_line + 1);
    }
    return rc == 0
               ? 0
               : err_advise(e, "make the program exit with 0 within %d seconds", COMMAND_MS / 1000);
}

int
delivery_check(enum receiver receiver, const struct round *r, struct err *e)
{
    const char *to = notify_setting(r->cib, receiver_names[receiver].parameter);
    char region[ENDPOINT_REGION_MAX];

    return receiver == RECEIVER_TOPIC ? find_region(to, region, e) : check_program(to, e);
}

int
delivery_try(enum receiver receiver, const struct round *r, const struct notification *n,
             struct err *e)
{
    const char *to = notify_setting(r->cib, receiver_names[receiver].parameter);

    return receiver == RECEIVER_TOPIC ? publish(to, r, n, e) : run_program(to, r, n, e);
}
