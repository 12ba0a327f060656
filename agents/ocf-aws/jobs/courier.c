/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "jobs/courier.h"

#include "base/parse.h"
#include "base/program.h"
#include "base/text.h"
#include "base/version.h"
#include "cluster/cib.h"
#include "cluster/node_attribute.h"
#include "cluster/node_job.h"

#include <sys/param.h>

/* The monitor may be busy with checks, and the worker of a command that was killed may still wait.
 */
constexpr uint64_t CALL_MS = 90000;
constexpr uint64_t SILENCE_MS = 12 * LETTER_BEAT_MS;
constexpr uint64_t RESTART_MS = 600000;
constexpr uint64_t RECALL_MS = 3000;
constexpr uint64_t POLL_MS = 40;
constexpr uint64_t LONG_POLL_MS = 500;

struct line_to_node {
    const char *node;
    const char *value; /* of its answer */
    bool has_news;
    bool is_present; /* the last poll has found an answer */
    bool is_called;
    bool was_busy;         /* with another command */
    const char *challenge; /* that its worker offers, or "" */
    const char *fault;     /* why it cannot work, or nullptr */
    /* The current job. */
    struct job *job;
    const char *sent; /* the challenge with which it was sent, or "" */
    bool is_running;
    size_t n_shown; /* bytes of its output */
    struct deadline patience;
    struct deadline next_call;
};

static struct deadline
in_ms(const struct courier *c, uint64_t ms)
{
    return deadline_in(&clock_system, nullptr, ms, c->cancel_fd);
}

static struct line_to_node *
find_line(const struct courier *c, const char *node)
{
    EACH (l, c->lines) {
        if (is_same(l->node, node)) {
            return l;
        }
    }
    return nullptr;
}

static void
take_answer(void *arg, const char *node, const char *value)
{
    struct line_to_node *l = find_line(arg, node);

    if (l == nullptr) {
        return;
    }
    l->is_present = true;
    if (!is_same(l->value, value)) {
        l->has_news = true;
        l->value = pool_format("%s", value);
    }
}

static void
call(const struct courier *c, struct line_to_node *l)
{
    const char *const launch[] = {"ocf-aws", NODE_JOB_COMMAND, c->session, nullptr};
    const char *const set[] = {"attrd_updater", "--node",   l->node,    "--name",
                               NODE_JOB_CALL,   "--update", c->session, nullptr};

    l->next_call = in_ms(c, RECALL_MS);
    if (is_same(l->node, c->own_node)) {
        (void)!program_detach_self(launch, nullptr, nullptr);
    } else {
        l->is_called = cib_ask(set, l->patience, nullptr, nullptr) == 0 || l->is_called;
    }
}

static bool
send_message(const struct courier *c, struct line_to_node *l, struct map message)
{
    map_set(&message, "challenge", l->challenge);
    return node_attribute_set_private(
               l->node, LETTER_JOB, letter_seal(&c->key, LETTER_JOB, l->node, message),
               deadline_in(&clock_system, nullptr, CIB_LIMIT_MS, -1), nullptr) == 0;
}

static void
send_job(const struct courier *c, struct line_to_node *l)
{
    struct map message = {};

    map_set(&message, "script", l->job->script);
    EACH (file, l->job->files) {
        map_set(&message, pool_format("file %s", file->key), file->value);
    }
    if (send_message(c, l, message)) {
        l->sent = l->challenge;
        l->challenge = "";
        l->next_call = in_ms(c, 2 * RECALL_MS);
    }
}

/* Print the lines of the output that are new. */
static void
show_output(const struct courier *c, struct line_to_node *l, struct map answer)
{
    const char *text = map_get(answer, "output");
    uint64_t length = 0;

    if (!l->job->shows_output || !parse_number(map_get(answer, "length"), &length) ||
        length <= l->n_shown) {
        return;
    }
    const char *end = text + strlen(text);

    for (text = end - MIN(strlen(text), length - l->n_shown); strpbrk(text, "\r\n") != nullptr;) {
        const size_t len = strcspn(text, "\r\n");
        char line[1024];

        text_shorten(pool_copy(text, len), line, sizeof(line));
        if (len > 0) {
            BUF_CAT(&c->t->text, "  ", l->node, ": ", line, "\n");
        }
        text += len + 1;
    }
    l->n_shown = length - (size_t)(end - text);
    terminal_show(c->t);
}

static void
follow_job(const struct courier *c, struct line_to_node *l, struct map answer)
{
    struct job *job = l->job;

    l->is_running = true;
    show_output(c, l, answer);
    if (map_find(answer, "succeeded") == nullptr) {
        return;
    }
    job->has_succeeded = is_same(map_get(answer, "succeeded"), "yes");
    job->output = map_get(answer, "output");
    EACH (p, answer) {
        if (text_begins_with(p->key, "result.")) {
            map_set(&job->results, p->key + strlen("result."), p->value);
        }
    }
    l->job = nullptr;
}

static void
read_answer(const struct courier *c, struct line_to_node *l)
{
    const char *plain = pool_format(LETTER_PLAIN "%s ", c->session);
    struct map answer = {};

    l->challenge = "";
    if (text_begins_with(l->value, plain)) {
        l->fault = text_is_printable(l->value) ? l->value + strlen(plain) : "?";
    } else if (!letter_open(&c->key, LETTER_ANSWER, l->node, l->value, &answer)) {
        return;
    } else if (!is_same(map_get(answer, "session"), c->session)) {
        /* The worker of another command is at work, so the call is not in vain. */
        l->patience = l->is_running ? l->patience : in_ms(c, CALL_MS);
        if (map_find(answer, "challenge") == nullptr && !l->was_busy) {
            l->was_busy = true;
            SAY(c->t, "waiting for %s, which is busy with the steps of an earlier command\n",
                "以前のコマンドの処理が %s で終わるのを待っています\n", l->node);
            terminal_show(c->t);
        }
    } else if (!is_same(map_get(answer, "version"), version_text)) {
        l->challenge = map_get(answer, "challenge");
        l->fault =
            PROBLEM(c->t, "it has ocf-aws %s, and this node %s; install the same on all nodes",
                    "ocf-aws のバージョンが %s で、このノードの %s "
                    "と異なります。全ノードに同じバージョンをインストールしてください",
                    map_get(answer, "version"), version_text);
    } else {
        l->challenge = map_get(answer, "challenge");
        l->patience = in_ms(c, l->job->restarts_cluster ? RESTART_MS : SILENCE_MS);
        if (is_set(l->sent) && is_same(map_get(answer, "job"), l->sent)) {
            follow_job(c, l, answer);
        }
    }
}

static const char *
explain_silence(const struct courier *c, const struct line_to_node *l)
{
    struct map answer = {};

    if (l->is_running) {
        return PROBLEM(c->t, "it has stopped answering in the middle of its steps",
                       "処理の途中で応答しなくなりました");
    }
    if (l->is_present && !letter_open(&c->key, LETTER_ANSWER, l->node, l->value, &answer)) {
        return PROBLEM(
            c->t, "its answer has another key; /etc/corosync/authkey must be the same on all nodes",
            "応答の鍵が異なります。/etc/corosync/authkey を全ノードで同じにしてください");
    }
    return PROBLEM(
        c->t, "it does not answer; it must run instance-health, of the same version of ocf-aws",
        "応答がありません。同じバージョンの ocf-aws の instance-health が動いている必要があります");
}

static void
advance(const struct courier *c, struct line_to_node *l)
{
    if (l->has_news) {
        l->has_news = false;
        read_answer(c, l);
    }
    if (l->job == nullptr) {
        return;
    }
    if (l->fault == nullptr && deadline_left_ms(l->patience) == 0) {
        l->fault = explain_silence(c, l);
    }
    if (l->fault != nullptr) {
        l->job->is_lost = true;
        l->job->output = l->fault;
        l->job = nullptr;
    } else if (!l->is_running && l->is_present && is_set(l->challenge)) {
        send_job(c, l);
    } else if (!l->is_running && deadline_left_ms(l->next_call) == 0) {
        call(c, l);
    }
}

/* Give each idle node its next job. Returns whether any node has one. */
static bool
assign(const struct courier *c, struct job *jobs, size_t n)
{
    bool has_work = false;

    for (struct job *job = jobs; job < jobs + n; job++) {
        struct line_to_node *l = find_line(c, job->node);

        if (job->output == nullptr && l != nullptr && l->job == nullptr) {
            l->job = job;
            l->sent = "";
            l->is_running = false;
            l->n_shown = 0;
            l->patience = in_ms(c, CALL_MS);
            l->next_call = in_ms(c, 0);
        }
        has_work = has_work || job->output == nullptr;
    }
    return has_work;
}

const char *
courier_run(struct courier *c, struct job *jobs, size_t n)
{
    struct err e = {};
    uint64_t pause_ms = 0;

    if (c->session == nullptr && n > 0) {
        if (letter_key_read(in_ms(c, CIB_LIMIT_MS), &c->key, &e) < 0) {
            return PROBLEM(c->t, "the nodes need Corosync's key for their messages: %s",
                           "ノード間の連絡には Corosync の鍵が必要です: %s", e.text);
        }
        c->session = letter_random();
    }
    for (size_t i = 0; i < n; i++) {
        if (find_line(c, jobs[i].node) == nullptr) {
            APPEND(c->lines, ((struct line_to_node){jobs[i].node, "", .challenge = ""}));
        }
    }
    while (assign(c, jobs, n)) {
        if (deadline_sleep(in_ms(c, CALL_MS), MAX(1, MIN(pause_ms, LONG_POLL_MS))) < 0) {
            return PROBLEM(c->t, "interrupted; a node finishes the steps that it has begun",
                           "中断されました。ノードで開始済みの処理は、最後まで実行されます");
        }
        pause_ms = MAX(POLL_MS, pause_ms + POLL_MS / 4);
        EACH (l, c->lines) {
            l->is_present = false;
        }
        (void)!node_attribute_each(LETTER_ANSWER, in_ms(c, CIB_LIMIT_MS), take_answer, c, nullptr);
        EACH (l, c->lines) {
            if (l->job != nullptr) {
                advance(c, l);
                pause_ms = l->job == nullptr ? 0 : pause_ms;
            }
        }
    }
    return nullptr;
}

void
courier_done(struct courier *c)
{
    EACH (l, c->lines) {
        if (l->is_called) {
            node_attribute_delete(l->node, NODE_JOB_CALL,
                                  deadline_in(&clock_system, nullptr, CIB_LIMIT_MS, -1));
        }
        if (is_set(l->challenge)) {
            (void)send_message(c, l, (struct map){});
        }
    }
    c->lines.n = 0;
}
