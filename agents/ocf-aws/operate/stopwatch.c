/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Ask a service again and again, as a client would. */
#include "operate/stopwatch.h"

#include "base/pool.h"
#include "check/service_checks.h"

#include <sys/eventfd.h>
#include <sys/param.h>

constexpr int PAUSE_MS = 100;
constexpr int FIRST_MS = 8000;

/* A packet that follows the old route is lost, and TCP would repeat it only after a second. */
constexpr int CONNECT_MS = 300;

static void *
keep_asking(void *stopwatch)
{
    struct stopwatch *w = stopwatch;
    enum ask_result result = ASK_ANSWERED;

    do {
        /* A server that has just started may be slower than it was. */
        const struct deadline d = deadline_in(
            &clock_system, nullptr, result == ASK_NO_REPLY ? FIRST_MS : w->patience_ms, w->end_fd);
        uint64_t asked_ms = deadline_now_ms(d);
        struct question q = {};

        (void)pthread_mutex_lock(&w->mutex);
        q = w->question;
        (void)pthread_mutex_unlock(&w->mutex);
        result = ask_service(&q, d).result;
        (void)pthread_mutex_lock(&w->mutex);
        w->connected_ms = result >= ASK_NO_REPLY ? asked_ms : w->connected_ms;
        if (result == ASK_ANSWERED) {
            w->longest_ms = MAX(w->longest_ms, asked_ms - w->asked_ms);
            w->asked_ms = asked_ms;
        }
        (void)pthread_mutex_unlock(&w->mutex);
    } while (deadline_sleep(deadline_in(&clock_system, nullptr, FIRST_MS, w->end_fd), PAUSE_MS) !=
             -ERR_CANCELLED);
    return nullptr;
}

void
stopwatch_start(struct stopwatch *w, const struct cib *c, const struct service *s,
                struct deadline d)
{
    const struct entrance p = entrance_of(c, s, s->active);
    struct answer first = {};

    *w = (struct stopwatch){
        .question = {.protocol = p.protocol,
                     .port = p.port,
                     .url = p.url == nullptr ? nullptr : pool_format("%s", p.url)},
        .mutex = PTHREAD_MUTEX_INITIALIZER};
    w->follows_node = !addr_parse(p.host, &w->question.address);
    if (!entrance_may_be_asked(&p) ||
        (w->follows_node && !service_node_address(s->active, d, &w->question.address))) {
        return;
    }
    w->asked_ms = deadline_now_ms(d);
    first = ask_service(&w->question, deadline_cap(d, FIRST_MS));
    w->question.avoids_login = first.rejects_login;
    w->patience_ms = CONNECT_MS + 2 * (deadline_now_ms(d) - w->asked_ms);
    w->end_fd = first.result == ASK_ANSWERED ? eventfd(0, EFD_CLOEXEC) : -1;
    w->is_running = w->end_fd >= 0 && pthread_create(&w->thread, nullptr, keep_asking, w) == 0;
    if (!w->is_running) {
        base_close_p(&w->end_fd);
    }
}

void
stopwatch_follow(struct stopwatch *w, const char *node, struct deadline d)
{
    struct addr address = {};

    if (w->is_running && w->follows_node && service_node_address(node, d, &address)) {
        (void)pthread_mutex_lock(&w->mutex);
        w->question.address = address;
        (void)pthread_mutex_unlock(&w->mutex);
    }
}

enum ask_result
stopwatch_best(struct stopwatch *w, uint64_t since_ms)
{
    enum ask_result best = ASK_SILENT;

    (void)pthread_mutex_lock(&w->mutex);
    best = w->connected_ms >= since_ms ? ASK_NO_REPLY : best;
    best = w->asked_ms >= since_ms ? ASK_ANSWERED : best;
    (void)pthread_mutex_unlock(&w->mutex);
    return best;
}

void
stopwatch_done(struct stopwatch *w)
{
    if (w->is_running) {
        (void)eventfd_write(w->end_fd, 1);
        (void)pthread_join(w->thread, nullptr);
        base_close_p(&w->end_fd);
        w->is_running = false;
    }
}
