/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "state/repair.h"

#include "actions/standby.h"
#include "base/log.h"
#include "base/parse.h"
#include "state/worker.h"

#include <sys/param.h>

#define JOB "repair"

/* The names of the notes about the last failure. */
#define FAILED "repair-failed"
#define ERROR  "repair-error"
#define PAUSE  "repair-pause"

/* Each attempt costs the active database a checkpoint, so the pause doubles after each failure. */
constexpr uint64_t RETRY_MS = 60 * MS_PER_S;
constexpr uint64_t RETRY_MAX_MS = 4 * HOUR_MS;

/* Returns 0 if the last attempt has not failed. */
static uint64_t
pause_ms(const struct world *w)
{
    OCF_BUF struct buf text = BUF_INIT(FINDING_NUMBER_MAX);
    uint64_t ms = 0;

    return ocf_entry_get(w->ctx, PAUSE, &text) && parse_number(buf_str(&text), &ms) ? ms : 0;
}

static void
note_failure(struct world *w, const struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(ERR_TEXT_MAX);

    buf_adds(&text, NUMBER(MIN(MAX(2 * pause_ms(w), RETRY_MS), RETRY_MAX_MS)));
    ocf_entry_put(w->ctx, PAUSE, &text);
    buf_done(&text);
    buf_adds(&text, e->text);
    ocf_entry_put(w->ctx, ERROR, &text);
    ocf_time_note(w->ctx, FAILED);
}

void
repair_look(struct node *n, struct notes *ret)
{
    struct world *w = world_of(n);
    uint64_t since_ms = 0;

    buf_done(&w->repair_error);
    if (worker_runs(n, JOB)) {
        ret->repair = REPAIR_RUNNING;
    } else if (ocf_time_since(w->ctx, FAILED, &since_ms) && since_ms < pause_ms(w) &&
               ocf_entry_get(w->ctx, ERROR, &w->repair_error)) {
        ret->repair = REPAIR_FAILED;
    }
    ret->repair_error = buf_str(&w->repair_error);
}

static void
work(struct node *n, size_t member)
{
    log_notice("rewinding the database, because it has records that %s lacks", n->names[member]);
    if (clone_repair(n, member) == 0) {
        log_notice("the database is rewound");
        ocf_entry_drop(world_of(n)->ctx, PAUSE);
    } else {
        log_warning("the database is not rewound: %s", n->e->text);
        note_failure(world_of(n), n->e);
    }
}

int
repair_begin(struct node *n, size_t member)
{
    return worker_begin(n, JOB, work, member);
}

int
repair_end(struct node *n)
{
    TRY(worker_end(n, JOB));
    ocf_entry_drop(world_of(n)->ctx, PAUSE);
    return 0;
}
