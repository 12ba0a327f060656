/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keep the jobs of `ocf-aws` running that send notifications. No action waits for them. */
#include "notifying.h"

#include "base/log.h"
#include "base/state.h"
#include "launching.h"

#include <stdio.h>

constexpr int DELAY_MIN_MS = 10000;

/* The senders report a wrong receiver. As a wrong parameter it would stop the whole clone. */
const struct param notifying_rows[] = {
    {.name = "notify_topic",
     .type = PARAM_STRING,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .offset = offsetof(struct notifying_params, receivers[RECEIVER_TOPIC]),
     .shortdesc = {"SNS topic for notifications", "通知先の SNS トピック"},
     .longdesc = {"The ARN of an SNS topic that gets a message for each event of the history, and "
                  "for each lasting change of the status.",
                  "履歴の各イベントと、状態の継続的な変化を通知する SNS トピックの ARN。"}},
    {.name = "notify_command",
     .type = PARAM_STRING,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .offset = offsetof(struct notifying_params, receivers[RECEIVER_COMMAND]),
     .shortdesc = {"Program for notifications", "通知を受け取るプログラム"},
     .longdesc = {"The absolute path of a program that gets each message: the subject as its "
                  "argument, and the text as its input. It runs as root.",
                  "通知を受け取るプログラムの絶対パス。件名を引数で、本文を標準入力で渡し、root "
                  "で実行します。"}},
    {.name = "notify_language",
     .type = PARAM_CHOICE,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "en",
     .allowed = "en|ja",
     .offset = offsetof(struct notifying_params, language),
     .shortdesc = {"Language of notifications", "通知の言語"},
     .longdesc = {"The language of the messages.", "通知の言語。"}},
    {.name = "notify_delay",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = NOTIFY_DELAY,
     .min = DELAY_MIN_MS,
     .max = DAY_MS,
     .offset = offsetof(struct notifying_params, delay_ms),
     .shortdesc = {"Time before an alarm", "異常を通知するまでの時間"},
     .longdesc = {"How long the status must be bad before a message says so.",
                  "警告や異常がこの時間続くと通知します。"}},
    {.name = "notify_planned_delay",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = NOTIFY_PLANNED_DELAY,
     .min = DELAY_MIN_MS,
     .max = DAY_MS,
     .offset = offsetof(struct notifying_params, planned_delay_ms),
     .shortdesc = {"Time before a warning during planned work",
                   "計画作業中に警告を通知するまでの時間"},
     .longdesc =
         {"The same for a warning while a node is drained, a service is stopped on purpose, "
          "or anything is in maintenance.",
          "ノードの退避、サービスの計画停止、メンテナンスの間は、警告がこの時間続くと通知します"
          "。"}},
    {.name = "notify_endpoint_url",
     .type = PARAM_URL,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .offset = offsetof(struct notifying_params, endpoint_url),
     .shortdesc = {"URL of SNS", "SNS の URL"},
     .longdesc = {"The URL of a VPC endpoint for SNS that has no private DNS name.",
                  "プライベート DNS 名を使わない場合の、SNS の VPC エンドポイントの URL。"}},
    {.name = "notify_proxy",
     .type = PARAM_URL,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .offset = offsetof(struct notifying_params, proxy),
     .shortdesc = {"Proxy for SNS", "SNS 用のプロキシ"},
     .longdesc = {"The proxy through which the nodes reach SNS.", "SNS への接続に使うプロキシ。"}},
    {},
};

bool
notifying_has_command(void)
{
    return getenv(PARAM_PREFIX "notify_command") != nullptr;
}

static void
start_job(const char *job)
{
    const char *const argv[] = {"ocf-aws", NOTIFY_JOB_COMMAND, job, nullptr};
    char executor[sizeof(NOTIFY_EXECUTOR_VARIABLE) + FINDING_NUMBER_MAX];
    struct err e = {};
    int rc = notify_lock_job(job, &e);

    if (rc >= 0) {
        (void)close(rc);
        (void)snprintf(executor, sizeof(executor), NOTIFY_EXECUTOR_VARIABLE "=%d", getppid());
        rc = launching_run(argv, executor, &e);
    }
    if (rc < 0 && rc != -ERR_CONFLICT) {
        log_warning("this node sends no notifications: %s", e.text);
    }
}

void
notifying_start_jobs(const struct notifying_params *p)
{
    bool has_receiver = false;

    for (size_t r = 0; r < N_RECEIVERS; r++) {
        if (p->receivers[r] != nullptr) {
            start_job(receiver_names[r].job);
            has_receiver = true;
        }
    }
    if (has_receiver) {
        start_job(NOTIFY_STATUS_JOB);
    }
}

void
notifying_forget_removed(const struct notifying_params *p)
{
    struct cache directory;

    if (access(NOTIFY_LEDGER_PARENT "/ocf-aws", F_OK) < 0) {
        return; /* cache_open() would create it */
    }
    cache_open(&directory, NOTIFY_LEDGER_PARENT);
    for (size_t r = 0; r < N_RECEIVERS; r++) {
        if (p->receivers[r] == nullptr) {
            cache_drop(&directory, receiver_names[r].ledger);
        }
    }
    cache_close(&directory);
}
