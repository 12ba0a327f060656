/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Let an operator confirm that a node is down when EC2 cannot: show the command for it, and look
 * for the confirmation in the history of Pacemaker.
 */
#include "confirmation.h"

#include "aftermath.h"
#include "base/program.h"
#include "base/xml.h"
#include "metadata.h"
#include "ocf/fencing_trial.h"
#include "ocf/node_attribute.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#define ASK_EVERY_MS 2000
/*
 * A confirmation counts if it came at most this many seconds before the action. The operator may
 * have confirmed during the fencing delay, and Pacemaker runs a failed agent a second time.
 */
#define BEFORE_S 60
/*
 * The node that has fenced, in Pacemaker's history, if an operator has confirmed that a node is
 * down.
 */
#define OPERATOR         "a human"
#define HISTORY_LIMIT_MS 5000
#define HISTORY_MAX      (1024 * 1024)
/*
 * The attribute is set only after these times. Each change of a node attribute starts the scheduler
 * again, which delays the recovery by a second. A stop may take more than a minute.
 */
#define PATIENCE_TROUBLE_MS  30000
#define PATIENCE_STOPPING_MS 120000

/*
 * Parse a time as Pacemaker prints it: "2026-12-31 23:59:59Z", also with a fraction of a second or
 * with " +09:00". Returns 0 for any other text.
 */
static int64_t
time_of(const char *text)
{
    struct tm tm = {0};
    const char *rest = text == NULL ? NULL : strptime(text, "%Y-%m-%d %H:%M:%S", &tm);
    long east_s = 0;

    if (rest != NULL && *rest == '.') {
        rest += 1 + strspn(rest + 1, "0123456789");
    }
    if (rest == NULL || strptime(rest, " %z", &tm) == NULL) {
        return 0;
    }
    east_s = tm.tm_gmtoff; /* timegm() clears it */
    return timegm(&tm) - east_s;
}

static int64_t
last_confirmed_s(const char *node)
{
    char program[] = "stonith_admin";
    char history[] = "--history";
    char target[NODE_ATTRIBUTE_MAX];
    char all[] = "--verbose"; /* without it, only the last action of each kind is shown */
    char format[] = "--output-as=xml";
    char *const argv[] = {program, history, target, all, format, NULL};
    struct deadline d = deadline_in(&clock_system, NULL, HISTORY_LIMIT_MS, -1);
    OCF_BUF struct buf output = {.max = HISTORY_MAX};
    OCF_XML struct xml_document *x = NULL;
    const struct xml_node *event = NULL;
    int64_t last_s = 0;
    struct err e = {0};

    (void)snprintf(target, sizeof(target), "%s", node);
    if (program_run(argv, NULL, d, &output, &e) != 0 ||
        xml_parse(output.data, output.len, &x, &e) < 0) {
        return 0;
    }
    event = xml_find(xml_root(x, NULL), "list");
    for (event = event == NULL ? NULL : xml_first(event); event != NULL; event = xml_next(event)) {
        const char *by = xml_attribute(event, "delegate");
        int64_t completed_s = time_of(xml_attribute(event, "completed"));

        if (by != NULL && strcmp(by, OPERATOR) == 0 && completed_s > last_s) {
            last_s = completed_s;
        }
    }
    return last_s;
}

static void
look_after(struct fence *f)
{
    OCF_BUF struct buf problems = BUF_INIT(FENCING_TRIAL_MAX);
    OCF_CLEANUP(cib_done) struct cib c;
    struct err e = {0};

    aftermath_tidy(f->deadline);
    f->ctx.deadline = f->deadline;
    if (cib_read(f->deadline, f->ctx.instance, &c, &e) < 0) {
        log_info("fencing is not tried: %s", e.text);
        return;
    }
    fencing_trial(&f->ctx, &c, false, &problems);
}

const struct fence_cluster confirmation_pacemaker = {
    .last_confirmed_s = last_confirmed_s,
    .set_attribute = node_attribute_set,
    .record_instance = cluster_nodes_record,
    .look_after = look_after,
};

bool
confirmation_is_given(struct fence *f)
{
    uint64_t now_ms = deadline_now_ms(f->deadline);

    if (f->cluster == NULL || f->options->nodename == NULL || now_ms - f->asked_ms < ASK_EVERY_MS) {
        return false;
    }
    f->asked_ms = now_ms;
    return f->cluster->last_confirmed_s(f->options->nodename) + BEFORE_S >= f->begun_s;
}

/* Attempts to fence a node count as one fencing if the first began at most this long ago. */
#define ATTEMPTS_MS 600000
#define FIRST       "first attempt to fence"

/*
 * Return a context for the state files of the node to fence. They have the time of the first
 * attempt.
 */
static struct ocf_ctx
ctx_of_node(const struct fence *f)
{
    struct ocf_ctx ret = f->ctx;

    ret.instance = f->options->nodename;
    return ret;
}

void
confirmation_begin(struct fence *f)
{
    struct ocf_ctx ctx = {0};

    if (f->cluster == NULL || f->options->nodename == NULL) {
        return;
    }
    ctx = ctx_of_node(f);
    if (!ocf_time_since(&ctx, FIRST, &f->earlier_ms) || f->earlier_ms > ATTEMPTS_MS) {
        ocf_time_note(&ctx, FIRST);
        f->earlier_ms = 0;
    }
}

/*
 * The name of the node attribute. A state file of the same name exists while the attribute is set.
 */
struct attribute {
    char name[NODE_ATTRIBUTE_MAX];
};

static struct attribute
attribute_of(const struct fence *f)
{
    struct attribute ret;

    (void)snprintf(ret.name, sizeof(ret.name), "fencing-%s", f->options->nodename);
    return ret;
}

static void
set_attribute(const struct fence *f, const char *value)
{
    struct attribute a = attribute_of(f);
    struct err e = {0};

    if (f->cluster->set_attribute(a.name, value, &e) < 0) {
        fence_print(f, LOG_WARNING, "%s", e.text);
    }
}

static uint64_t
patience_ms(enum confirmation_reason reason)
{
    switch (reason) {
    case CONFIRMATION_FAILED:
        return 0;
    case CONFIRMATION_TROUBLE:
        return PATIENCE_TROUBLE_MS;
    case CONFIRMATION_STOPPING:
        break;
    }
    return PATIENCE_STOPPING_MS;
}

void
confirmation_ask(struct fence *f, enum confirmation_reason reason)
{
    const char *node = f->options->nodename == NULL ? "NODE" : f->options->nodename;
    uint64_t took_ms = f->earlier_ms + deadline_now_ms(f->deadline) - f->begun_ms;
    char value[NODE_ATTRIBUTE_MAX];

    fence_print(f, LOG_ERR,
                "if %s is certainly down, tell the cluster by: pcs stonith confirm %s (or: "
                "stonith_admin --confirm %s)",
                node, node, node);
    if (f->cluster == NULL || f->options->nodename == NULL || took_ms < patience_ms(reason)) {
        return;
    }
    (void)snprintf(value, sizeof(value), "if %s is certainly down: pcs stonith confirm %s (%.200s)",
                   node, node, f->problem);
    ocf_time_note(&f->ctx, attribute_of(f).name);
    set_attribute(f, value);
}

void
confirmation_forget(struct fence *f)
{
    struct attribute a = attribute_of(f);
    struct ocf_ctx ctx = {0};
    uint64_t ago_ms = 0;

    if (f->cluster == NULL || f->options->nodename == NULL) {
        return;
    }
    ctx = ctx_of_node(f);
    ocf_entry_drop(&ctx, FIRST);
    if (!ocf_time_since(&f->ctx, a.name, &ago_ms)) {
        return;
    }
    set_attribute(f, NULL);
    ocf_entry_drop(&f->ctx, a.name);
}
