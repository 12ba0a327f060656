/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The resource that looks after a node in one of two regions. Each monitor starts a watch in the
 * background, so neither a silent region nor a slow volume fails an action.
 */
#include "watcher.h"

#include "actions/site_watch.h"
#include "base/log.h"
#include "regions/files.h"
#include "regions/pacemaker.h"
#include "regions/real.h"
#include "regions/ways.h"
#include "server/passive.h"
#include "state/worker.h"

#include <crm/common/results.h>

#define JOB         "watch"
#define LOGGED_NOTE "watch-logged"

constexpr int STOP_WAIT_MS = 30000;

/* The name of this resource. The worker's world is that of the database. */
static const char *watcher;

static bool
is_started(void)
{
    return access(STARTED_FILE(watcher), F_OK) == 0;
}

/* A trouble that lasts is logged once. */
static void
log_news(const struct ocf_ctx *ctx, const struct err *e)
{
    OCF_BUF struct buf last = BUF_INIT(ERR_TEXT_MAX);
    OCF_BUF struct buf text = BUF_INIT(ERR_TEXT_MAX);

    buf_adds(&text, e->code == 0 ? "" : e->text);
    (void)ocf_entry_get(ctx, LOGGED_NOTE, &last);
    if (strcmp(buf_str(&last), buf_str(&text)) == 0) {
        return;
    }
    ocf_entry_put(ctx, LOGGED_NOTE, &text);
    if (e->code != 0) {
        log_warning("%s", e->text);
        openlog("ocf-aws", 0, LOG_DAEMON);
        syslog(LOG_WARNING, "%s: %s", watcher, e->text);
    }
}

static void
watch(struct node *db, size_t)
{
    OCF_REGION struct region r;
    struct site *s = region_open(&r, db, watcher);

    /* A stop may have come first. A command that has the lock does what is needed. */
    if (region_hold(&r, 0) < 0 || !is_started()) {
        return;
    }
    pacemaker_note_ticket(s, site_watch(s) == 0);
    (void)!passive_show_rules(&r.world->replica, s->e);
    log_news(r.world->ctx, s->e);
}

static int
begin_watch(struct node *db)
{
    return worker_runs(db, JOB) ? 0 : worker_begin(db, JOB, watch, 0);
}

static int
start(struct site *s)
{
    pacemaker_forget(s);
    TRY(root_file_replace(STARTED_FILE(watcher), "", s->e));
    return begin_watch(region_of(s)->db);
}

static int
stop(struct site *s)
{
    struct region *r = region_of(s);
    /* A watch that still runs could start the copy again, or make the node passive. */
    const int rc = region_hold(r, STOP_WAIT_MS);

    ways_unguard();
    (void)!pacemaker_show_nothing(s);
    return rc < 0 ? rc : region_stop_copy(r);
}

/* A probe also runs in maintenance mode, and must leave the data alone. */
static int
probe(struct site *s)
{
    pacemaker_forget(s);
    return site_probe(s);
}

static int
monitor(struct site *s)
{
    return begin_watch(region_of(s)->db);
}

int
watcher_act(const struct ocf_ctx *ctx, struct node *db)
{
    static int (*const actions[OCF_OP_NOTIFY + 1])(struct site *s) = {[OCF_OP_START] = start,
                                                                      [OCF_OP_STOP] = stop,
                                                                      [OCF_OP_MONITOR] = monitor,
                                                                      [OCF_OP_PROBE] = probe};
    const enum ocf_operation operation = ctx->operation;

    watcher = ctx->instance;
    if (actions[operation] == nullptr) {
        return operation == OCF_OP_NOTIFY ? PCMK_OCF_OK : PCMK_OCF_UNIMPLEMENT_FEATURE;
    }
    if (operation == OCF_OP_STOP) {
        (void)unlink(STARTED_FILE(watcher));
    } else if (operation != OCF_OP_START && !is_started()) {
        return PCMK_OCF_NOT_RUNNING;
    }
    if (db == nullptr) {
        return PCMK_OCF_OK;
    }
    OCF_REGION struct region r;

    /* No failure harms a client, and a copy that goes on running is no reason to fence the node. */
    if (actions[operation](region_open(&r, db, watcher)) < 0) {
        log_warning("%s", db->e->text);
    }
    return operation == OCF_OP_START && !is_started() ? PCMK_OCF_UNKNOWN_ERROR : PCMK_OCF_OK;
}
