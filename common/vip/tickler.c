/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Tickle the connections of the previous active node until their peers have given them up. */
#include "vip/tickler.h"

#include "base/array.h"
#include "base/log.h"
#include "base/program.h"
#include "base/text.h"
#include "vip/conntrack.h"
#include "vip/shared_connections.h"
#include "vip/tickle.h"

#include <stdio.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#define PROCESS_NAME "tickle-ack"
#define TRANSLATED   "translated"

/* The state entry with the time of the last tickler_start(). A process runs while it is its own. */
#define KEY "tickling"

/* Linux answers one tickle of a connection in 500 ms: net.ipv4.tcp_invalid_ratelimit. */
constexpr int ROUND_MS = 600;
constexpr int ROUNDS = 100;
/* The limit for an address that another resource is yet to add. */
constexpr uint64_t LIFE_MS = HOUR_MS / 2;
/* Clients wait from the moment that it is added, so the looks for it grow rarer only slowly. */
constexpr uint64_t WATCH_MS = 10;
constexpr int WATCH_DIVISOR = 200;

/* A pause after each batch leaves room for other packets. */
constexpr int BATCH = 100;
constexpr int PAUSE_MS = 1;

enum argument { ARG_RESOURCE = 1, ARG_STARTED, ARG_KIND, ARG_ADDRESSES };

/* One address of the resource. */
struct source {
    struct addr address;
    int fd; /* -1 until this host has the address */
    unsigned round;
    struct connections old;
    bool *is_settled; /* for each item of `old` */
    size_t n_settled;
    int send_error;
};

struct tickler {
    struct ocf_ctx ctx;
    const char *started;
    struct client_addresses of;
    struct source sources[PARAM_LIST_MAX];
};

/* --- the process ------------------------------------------------------------------------------ */

static bool
is_wanted(const struct tickler *t)
{
    OCF_BUF struct buf started = BUF_INIT(FINDING_NUMBER_MAX);

    return ocf_entry_get(&t->ctx, KEY, &started) && strcmp(buf_str(&started), t->started) == 0;
}

static bool
pause_for(const struct tickler *t, uint64_t ms)
{
    return deadline_sleep(t->ctx.deadline, ms) == 0 && is_wanted(t);
}

static void
source_init(struct source *s, const struct addr *address, bool is_translated,
            const struct connections *all)
{
    const struct connection_end own = connection_end(address, 0);

    *s = (struct source){.address = *address, .fd = -1};
    for (size_t i = 0; i < all->n; i++) {
        struct connection c = all->items[i];

        if (is_translated || memcmp(c.local.ip, own.ip, sizeof(own.ip)) == 0) {
            memcpy(c.local.ip, own.ip, sizeof(own.ip));
            ARRAY_PUSH(&s->old.items, &s->old.n, &c);
        }
    }
    connections_sort(&s->old);
    s->is_settled = NEW(bool, s->old.n);
}

static void
source_done(struct source *s)
{
    struct err e = {};

    if (s->round > 0 && conntrack_forget_tickles(&s->old, true, &e) < 0) {
        log_warning("clients may be refused on their old ports: %s", e.text);
    }
    if (s->old.n > 0) {
        log_notice("%s: %zu connections from before the start, %zu of them without an answer%s%s",
                   ADDR_TEXT(&s->address), s->old.n, s->old.n - s->n_settled,
                   s->send_error == 0 ? "" : "; cannot send: ",
                   s->send_error == 0 ? "" : strerror(s->send_error));
    }
    base_close_p(&s->fd);
    connections_done(&s->old);
    free(s->is_settled);
}

static bool
has_work(const struct source *s)
{
    return s->n_settled < s->old.n && s->round < ROUNDS;
}

static void
settle(struct source *s, const struct connection *c)
{
    const struct connection *found = connections_find(&s->old, c);

    if (found != nullptr && !s->is_settled[found - s->old.items]) {
        s->is_settled[found - s->old.items] = true;
        s->n_settled++;
    }
}

/*
 * Until an association carries packets, tickles leave with the node's former public address. Peers
 * answer these with resets, although they still have their connections.
 */
static void
read_resets(const struct tickler *t, struct source *s)
{
    struct connection c;

    for (size_t i = 0; i < CONNECTIONS_MAX && tickle_next_reset(s->fd, &s->address, &c); i++) {
        if (!t->of.is_translated || s->round >= ROUNDS / 2) {
            settle(s, &c);
        }
    }
}

/* Tickle each connection that is not settled, and that this host does not have itself. */
static int
run_round(const struct tickler *t, struct source *s, struct err *e)
{
    const struct client_addresses own = {.local = {.items = {s->address}, .n = 1}};
    OCF_CONNECTIONS struct connections here = {};
    int has_address = netif_has_addr(&s->address, 0, nullptr, e);
    size_t n_sent = 0;
    struct err dnat_error = {};

    if (has_address <= 0) {
        return has_address;
    }
    if (s->fd < 0) {
        TRY(tickle_open(&s->address, &s->fd, e));
    }
    TRY(connections_list(&own, &here, e));
    /* A needless tickle does no harm, and the monitor warns of this error. */
    if (connections_add_dnat(&own, &here, &dnat_error) < 0) {
        log_debug("%s", dnat_error.text);
    }
    /* source_done() warns of this error. */
    if (s->round > 0 && conntrack_forget_tickles(&s->old, false, &dnat_error) < 0) {
        log_debug("%s", dnat_error.text);
    }
    for (size_t i = 0; i < here.n; i++) {
        settle(s, &here.items[i]);
    }
    for (size_t i = 0; i < s->old.n; i++) {
        if (s->is_settled[i]) {
            continue;
        }
        if (n_sent++ % BATCH == 0) {
            read_resets(t, s);
            if (!pause_for(t, PAUSE_MS)) {
                break;
            }
        }
        s->send_error = tickle_send(s->fd, &s->old.items[i], s->round);
    }
    s->round++;
    return 0;
}

static int
run_rounds(struct tickler *t, struct err *e)
{
    const uint64_t began_ms = deadline_now_ms(t->ctx.deadline);
    bool is_pending = false;
    uint64_t pause_ms = 0;

    do {
        const struct deadline round = deadline_cap(t->ctx.deadline, ROUND_MS);
        bool has_sent = false;

        is_pending = false;
        for (struct source *s = t->sources; s < t->sources + t->of.local.n; s++) {
            if (has_work(s)) {
                TRY(run_round(t, s, e));
            }
            is_pending = is_pending || has_work(s);
            has_sent = has_sent || (has_work(s) && s->round > 0);
        }
        pause_ms = deadline_left_ms(round) + PAUSE_MS;
        if (!has_sent) {
            pause_ms =
                MIN(pause_ms, WATCH_MS + (deadline_now_ms(round) - began_ms) / WATCH_DIVISOR);
        }
    } while (is_pending && pause_for(t, pause_ms));
    return 0;
}

static int
end_connections(struct tickler *t, struct err *e)
{
    OCF_SHARED_CONNECTIONS struct shared_connections shared = {};
    OCF_CONNECTIONS struct connections all = {};
    int rc = 0;

    TRY(shared_connections_read(t->ctx.instance, t->ctx.deadline, &shared, e));
    shared_connections_get(&shared, &all);
    if (all.n == 0) {
        return 0;
    }
    ocf_entry_put(&t->ctx, CONNECTIONS_SHARED_KEY, &BUF_INIT(0));
    for (size_t i = 0; i < t->of.local.n; i++) {
        source_init(&t->sources[i], &t->of.local.items[i], t->of.is_translated, &all);
    }
    rc = run_rounds(t, e);
    for (size_t i = 0; i < t->of.local.n; i++) {
        source_done(&t->sources[i]);
    }
    return rc;
}

static int
tickler_main(const struct ocf_agent *agent, int argc, char **argv)
{
    struct tickler t = {.ctx = {.agent = agent,
                                .instance = argv[ARG_RESOURCE],
                                .deadline = deadline_in(&clock_system, nullptr, LIFE_MS, -1)},
                        .started = argv[ARG_STARTED],
                        .of.is_translated = strcmp(argv[ARG_KIND], TRANSLATED) == 0};
    struct err e = {};
    char entity[256];

    for (int i = ARG_ADDRESSES; i < argc && t.of.local.n < PARAM_LIST_MAX; i++) {
        if (!addr_parse(argv[i], &t.of.local.items[t.of.local.n++])) {
            return EXIT_FAILURE;
        }
    }
    (void)setsid();
    (void)prctl(PR_SET_NAME, PROCESS_NAME);
    /* libcurl's sockets are inherited. */
    (void)syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, 0);
    (void)snprintf(entity, sizeof(entity), "%s(%s)", agent->metadata.name, t.ctx.instance);
    log_open(entity);
    cache_open(&t.ctx.cache, getenv("HA_RSCTMP"));
    if (end_connections(&t, &e) < 0) {
        log_warning("clients may keep waiting on their old connections: %s", e.text);
    }
    if (is_wanted(&t)) {
        tickler_stop(&t.ctx);
    }
    cache_close(&t.ctx.cache);
    return EXIT_SUCCESS;
}

int
tickler_or_ocf_main(const struct ocf_agent *agent, int argc, char **argv)
{
    bool is_tickler = argc > ARG_ADDRESSES && strcmp(argv[0], PROCESS_NAME) == 0;

    return is_tickler ? tickler_main(agent, argc, argv) : ocf_main(agent, argc, argv);
}

/* --- the agent's side ------------------------------------------------------------------------- */

/* Return the variables that the process needs. Others may have credentials. Free the array. */
static const char **
environment_without_secrets(void)
{
    const char **chosen = nullptr;
    size_t n = 0;

    for (char **v = environ;; v++) {
        const char *variable = *v;

        if (variable == nullptr || text_begins_with(variable, "PATH=") ||
            text_begins_with(variable, "PCMK_") || text_begins_with(variable, "HA_")) {
            ARRAY_PUSH(&chosen, &n, &variable);
        }
        if (variable == nullptr) {
            return chosen;
        }
    }
}

void
tickler_start(const struct ocf_ctx *ctx, const struct client_addresses *of)
{
    OCF_FREE const char **environment = environment_without_secrets();
    OCF_FREE char *key = ocf_key(ctx, KEY);
    const char *started = NUMBER(deadline_now_ms(ctx->deadline));
    const char *argv[ARG_ADDRESSES + PARAM_LIST_MAX + 1] = {
        PROCESS_NAME, ctx->instance, started, of->is_translated ? TRANSLATED : "direct"};
    char texts[PARAM_LIST_MAX][ADDR_TEXT_MAX];
    struct err e = {};

    for (size_t i = 0; i < of->local.n; i++) {
        argv[ARG_ADDRESSES + i] = addr_text(&of->local.items[i], texts[i]);
    }
    if (state_store(&ctx->cache, key, started, strlen(started), &e) < 0 ||
        program_detach_self(argv, environment, &e) < 0) {
        log_warning("clients may keep waiting on their old connections: %s", e.text);
        tickler_stop(ctx);
    }
}

void
tickler_stop(const struct ocf_ctx *ctx)
{
    ocf_entry_drop(ctx, KEY);
}

bool
tickler_is_running(const struct ocf_ctx *ctx)
{
    uint64_t age_ms = 0;

    return ocf_time_since(ctx, KEY, &age_ms) && age_ms < LIFE_MS;
}
