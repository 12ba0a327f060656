/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Hand one message to SNS or to the user's program. */
#include "aws/client.h"
#include "aws/sns.h"
#include "base/log.h"
#include "base/message.h"
#include "base/program.h"
#include "base/text.h"
#include "findings/finding_text.h"
#include "notify/notify.h"

#include <errno.h>
#include <sys/stat.h>

constexpr int ATTEMPT_MS = 10000;
constexpr int TOPIC_MS = 20000;
constexpr int COMMAND_MS = 30000;
constexpr int OUTPUT_MAX = 65536;

static bool
find_region(const char *topic, char ret[ENDPOINT_REGION_MAX], struct findings *ret_problem)
{
    if (sns_topic_region(topic, ret)) {
        return true;
    }
    struct finding *f = FINDING(ret_problem, "message-not-delivered", "receiver", topic);

    finding_set_phrase(f, "error", "no-topic");
    finding_set_phrase(f, "advice", "set-topic");
    return false;
}

/* Return the phrase for an error of SNS, or nullptr if the error's own advice is better. */
static const char *
advice_on_topic(const struct err *e)
{
    if (text_begins_with(e->aws_code, "KMS")) {
        return "allow-topic-key";
    }
    if (e->code != -ERR_SERVICE && err_class(e->code) == ERR_CLASS_TRANSIENT) {
        return "check-way-to-sns";
    }
    return e->code == -ERR_THROTTLED || message_advice(e)[0] == '\0' ? "check-topic" : nullptr;
}

void
delivery_add_error(const char *to, const struct err *e, const char *advice,
                   struct findings *ret_problem)
{
    char cause[MESSAGE_MAX];

    message_cause(nullptr, e, cause, sizeof(cause));
    struct finding *f =
        FINDING(ret_problem, "message-not-delivered", "receiver", to, "error", cause, "advice",
                message_advice(e), "seconds", NUMBER(COMMAND_MS / 1000));

    if (advice != nullptr) {
        finding_set_phrase(f, "advice", advice);
    }
}

static bool
publish(const char *topic, const struct round *r, const struct notification *n,
        struct findings *ret_problem)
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
    struct err e = {};
    int rc = 0;

    if (!find_region(topic, region, ret_problem)) {
        return false;
    }
    /* The alarms of all clusters have the same ids, and the clusters may share a topic. */
    BUF_CAT(&id, n->id, " ", n->subject);
    cache_open(&cache, getenv("HA_RSCTMP"));
    rc = aws_client_session_in(&client, region, d, &session, &e);
    if (rc == 0) {
        const struct sns_message m = {buf_str(&id), n->kind, n->subject, n->text};

        rc = sns_publish(session, topic, &m, d, &e);
    }
    aws_client_done(&client);
    cache_close(&cache);
    if (rc < 0) {
        log_info("SNS has not taken the message: %s", e.text);
        delivery_add_error(topic, &e, advice_on_topic(&e), ret_problem);
    }
    return rc == 0;
}

static bool
check_program(const char *path, struct findings *ret_problem)
{
    struct stat file;
    const char *fault = nullptr;
    const char *reason = "";

    if (path[0] != '/') {
        fault = "program-relative";
    } else if (stat(path, &file) < 0 || access(path, X_OK) < 0) {
        fault = "program-not-run";
        reason = strerror(errno);
    } else if (!S_ISREG(file.st_mode) || file.st_uid != 0 ||
               (file.st_mode & (S_IWGRP | S_IWOTH)) != 0) {
        fault = "program-unsafe";
    } else {
        return true;
    }
    struct finding *f =
        FINDING(ret_problem, "message-not-delivered", "receiver", path, "errno", reason);

    finding_set_phrase(f, "error", fault);
    finding_set_phrase(f, "advice", "install-program");
    return false;
}

static bool
run_program(const char *path, const struct round *r, const struct notification *n,
            struct findings *ret_problem)
{
    const char *const argv[] = {path, n->subject, nullptr};
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    struct err e = {};
    int rc = 0;

    if (!check_program(path, ret_problem)) {
        return false;
    }
    if (setenv("OCF_AWS_ID", n->id, 1) < 0 || setenv("OCF_AWS_KIND", n->kind, 1) < 0) {
        no_memory();
    }
    rc = program_feed(argv, n->text, deadline_cap(r->deadline, COMMAND_MS), &output, &e);
    if (rc > 0) {
        const char *text = output.data == nullptr ? "" : text_trim(output.data);
        const char *last_line = strrchr(text, '\n');

        (void)err_set(&e, ERR_SYSTEM, "the program ends with code %d" MESSAGE_OUTPUT_MARK "%.200s",
                      rc, last_line == nullptr ? text : last_line + 1);
    }
    if (rc != 0) {
        delivery_add_error(path, &e, "mend-program", ret_problem);
    }
    return rc == 0;
}

bool
delivery_check(enum receiver receiver, const struct round *r, struct findings *ret_problem)
{
    const char *to = notify_setting(r->cib, receiver_names[receiver].parameter);
    char region[ENDPOINT_REGION_MAX];

    return receiver == RECEIVER_TOPIC ? find_region(to, region, ret_problem)
                                      : check_program(to, ret_problem);
}

bool
delivery_try(enum receiver receiver, const struct round *r, const struct notification *n,
             struct findings *ret_problem)
{
    const char *to = notify_setting(r->cib, receiver_names[receiver].parameter);

    return receiver == RECEIVER_TOPIC ? publish(to, r, n, ret_problem)
                                      : run_program(to, r, n, ret_problem);
}
