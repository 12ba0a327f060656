/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keep the evidence with which a restart on the same node can do without AWS. */
#include "ocf/restart.h"

#include "base/log.h"
#include "base/sha256.h"
#include "cluster/quorum.h"
#include "ocf/actions.h"

#define KEY "links-here" /* never change this name, see base/state.h */
constexpr int DIGEST_LEN = SHA256_HEX_SIZE - 1;
#define ENTRY BUF_INIT(2 * DIGEST_LEN)

/* The last start, stop or probe of a resource on each other node. */
#define ON_OTHER_NODES "node_state[@uname!='%s']/lrm/*/*[@id='%s']/*[@id=concat(../@id, '_last_0')]"

static bool
add_digest(const struct buf *text, struct buf *ret)
{
    char digest[SHA256_HEX_SIZE];

    return !text->overflowed && sha256_hex(buf_str(text), text->len, digest) == 0 &&
           buf_adds(ret, digest) == 0;
}

static bool
add_parameters(const struct ocf_ctx *ctx, struct buf *ret)
{
    OCF_BUF struct buf set = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    ocf_get_params(ctx, &set);
    return add_digest(&set, ret);
}

static bool
shows_inactive(const struct xml_node *op)
{
    return cib_is(op, "op-status", "0") &&
           cib_is(op, "rc-code", cib_is(op, "operation", "stop") ? "0" : "7");
}

/* Returns false unless the cluster says that no other node or cluster can run the resource now. */
static bool
add_cluster(const struct ocf_ctx *ctx, struct buf *ret)
{
    OCF_BUF struct buf text = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_FREE const struct xml_node **ops = nullptr;
    OCF_CIB struct cib c = {};
    struct quorum quorum;
    struct err e = {};

    if (cib_read_all(ctx->deadline, &c, &e) < 0) {
        log_debug("a restart needs AWS: %s", e.text);
        return false;
    }
    if (c.status == nullptr || xml_select(c.root, "constraints/rsc_ticket") != nullptr) {
        return false;
    }
    ops = xml_select_all(c.status, ON_OTHER_NODES, ocf_node(), ctx->instance);
    for (size_t i = 0; ops[i] != nullptr; i++) {
        if (!shows_inactive(ops[i])) {
            return false;
        }
        BUF_CAT(&text, cib_attribute(ops[i], "transition-key"), "\n");
    }
    quorum = quorum_read(ctx->deadline);
    buf_adds(&text, quorum.ring_id);
    return quorum.ring_id[0] != '\0' && add_digest(&text, ret);
}

void
restart_note_here(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf stored = ENTRY;
    OCF_BUF struct buf entry = ENTRY;

    if (ctx->agent->acquire_local != nullptr && add_parameters(ctx, &entry) &&
        (!ocf_entry_get(ctx, KEY, &stored) || strcmp(buf_str(&stored), buf_str(&entry)) != 0)) {
        ocf_entry_put(ctx, KEY, &entry);
    }
}

void
restart_forget(const struct ocf_ctx *ctx)
{
    ocf_entry_drop(ctx, KEY);
}

void
restart_note_stop(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf entry = ENTRY;

    /* A repeated stop keeps the first digest, because another node may have run in between. */
    if (!ocf_entry_get(ctx, KEY, &entry) || (entry.len > DIGEST_LEN && !ctx->has_released)) {
        return;
    }
    restart_forget(ctx);
    if (!ctx->has_released && ocf_is_run_by_cluster() && add_cluster(ctx, &entry)) {
        ocf_entry_put(ctx, KEY, &entry);
    }
}

void
restart_take(const struct ocf_ctx *ctx, struct buf *ret)
{
    if (ocf_entry_get(ctx, KEY, ret)) {
        restart_forget(ctx);
    }
}

bool
restart_is_proven(const struct ocf_ctx *ctx, const struct buf *entry)
{
    OCF_BUF struct buf now = ENTRY;

    return entry->len > DIGEST_LEN && ocf_is_run_by_cluster() && add_parameters(ctx, &now) &&
           add_cluster(ctx, &now) && strcmp(buf_str(&now), buf_str(entry)) == 0;
}
