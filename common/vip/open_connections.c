/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The part of each action in ending the clients' connections when an address moves. */
#include "vip/open_connections.h"

#include "base/log.h"
#include "vip/not_checked.h"
#include "vip/shared_connections.h"

#include <sys/param.h>

/* Pacemaker's tools get this fraction of the time that the action has left. */
constexpr int TIME_DIVISOR = 4;

const struct param open_connections_rows[] = {
    {.name = "reset_connections",
     .type = PARAM_BOOLEAN,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "true",
     .shortdesc = {"Reset connections after a move", "移動後に接続をリセットする"},
     .longdesc = {"After the address has moved, reset the TCP connections that the previous node "
                  "had, so that their clients connect again instead of waiting.",
                  "アドレスの移動後に、移動元のノードにあった TCP 接続をリセットします。"
                  "クライアントは、応答を待ち続けずに再接続できます。"}},
    {},
};

/* Without its address, a connection may have been closed without the client's knowledge. */
static bool
has_addresses(const struct client_addresses *of)
{
    for (size_t i = 0; i < of->local.n; i++) {
        if (netif_has_addr(&of->local.items[i], 0, nullptr, nullptr) <= 0) {
            return false;
        }
    }
    return true;
}

static void
warn_not_shared(const struct err *e)
{
    log_warning("the other nodes may not know all open connections: %s", e->text);
}

static int
share(const struct ocf_ctx *ctx, const struct client_addresses *of, const char *node, struct err *e)
{
    struct deadline d = deadline_cap(ctx->deadline, deadline_left_ms(ctx->deadline) / TIME_DIVISOR);
    OCF_SHARED_CONNECTIONS struct shared_connections shared = {};
    OCF_CONNECTIONS struct connections open = {};
    OCF_FREE char *key = ocf_key(ctx, CONNECTIONS_SHARED_KEY);
    bool is_stop = ctx->operation == OCF_OP_STOP;
    bool keeps_old = false;
    struct err dnat_error = {};

    TRY(connections_list(of, &open, e));
    if (connections_add_dnat(of, &open, &dnat_error) < 0) {
        warn_not_shared(&dnat_error);
    }
    if (open.n == 0 && (is_stop || state_has(&ctx->cache, key, nullptr) <= 0)) {
        return 0;
    }
    (void)!state_touch(&ctx->cache, key, nullptr);
    open.n = MIN(open.n, CONNECTIONS_MAX);
    /* If this node fails before it has ended the old connections, the next one must do that. */
    keeps_old = is_stop || tickler_is_running(ctx) || !has_addresses(of);
    TRY(shared_connections_read(ctx->instance, d, &shared, e));
    if (keeps_old) {
        shared_connections_get(&shared, &open);
    }
    TRY(shared_connections_write(&shared, &open, node, keeps_old, d, e));
    if (open.n == 0) {
        cache_drop(&ctx->cache, key);
    }
    return 0;
}

static void
check_number(const struct ocf_ctx *ctx, const struct client_addresses *of)
{
    OCF_CONNECTIONS struct connections open = {};
    struct err e = {};

    if (connections_list(of, &open, &e) < 0 || connections_add_dnat(of, &open, &e) < 0) {
        not_checked(ctx, "connections", &e);
    } else if (open.n > CONNECTIONS_MAX) {
        OCF_FINDING(ctx, "too-many-connections", "count", NUMBER(open.n), "limit",
                    NUMBER(CONNECTIONS_MAX));
    }
}

void
open_connections_follow(const struct ocf_ctx *ctx, bool is_enabled,
                        const struct client_addresses *of)
{
    static const struct client_addresses none = {};
    const char *node = ocf_node();
    struct err e = {};

    of = is_enabled ? of : &none;
    if (ctx->operation == OCF_OP_STOP || (!is_enabled && ctx->operation == OCF_OP_MONITOR)) {
        tickler_stop(ctx);
    }
    if (ctx->operation == OCF_OP_VALIDATE) {
        check_number(ctx, of);
    } else if (node == nullptr) {
        log_debug("connections are not followed, because the cluster does not run this action");
    } else if (ctx->operation == OCF_OP_START) {
        if (of->local.n > 0) {
            tickler_start(ctx, of);
        }
    } else if (share(ctx, of, node, &e) < 0) {
        warn_not_shared(&e);
    }
}
