/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Decide cheaply when the history needs work, and keep that work from harming the monitor. */
#include "recording.h"

#include "base/fields.h"
#include "base/log.h"
#include "base/parse.h"
#include "base/program.h"
#include "history/recorder.h"
#include "reporting.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

/* "SIGN RUNS": the sign of the last change, and how many monitors have yet to look. */
#define SEEN_KEY "history-seen"

/* The recorder's monitor may come later than ours, and may have to wait for a deep one. */
constexpr int RUNS = 3;

constexpr int WORK_MS = 6000;
constexpr int RESERVE_MS = 1000;

struct work {
    const struct ocf_ctx *ctx;
    struct deadline deadline;
};

static int
record_if_due(const struct ocf_ctx *ctx, int lock_fd, struct deadline d, struct err *e)
{
    OCF_BUF struct buf seen = BUF_INIT(CACHE_ENTRY_MAX);
    OCF_BUF struct buf sign = BUF_INIT(CACHE_ENTRY_MAX);
    bool is_first = !ocf_entry_get(ctx, SEEN_KEY, &seen);
    const char *text = buf_str(&seen);
    char f[FIELDS_MAX][FIELD_MAX];
    struct stat inputs;
    uint64_t runs = 0;
    int rc = 0;

    reporting_sign(ctx, &sign);
    BUF_CAT(&sign, NUMBER(stat(RECORDER_INPUTS, &inputs) == 0 ? record_ms(inputs.st_mtim) : 0));
    if (fields_next_line(&text, f) != 2 || strcmp(f[0], RECORD_ID(buf_str(&sign))) != 0 ||
        !parse_number(f[1], &runs)) {
        runs = RUNS;
    }
    if (runs == 0 && ctx->depth == 0) {
        return 0;
    }
    rc = recorder_run(reporting_own_name(), is_first, lock_fd, d, e);
    buf_done(&seen);
    BUF_CAT(&seen, RECORD_ID(buf_str(&sign)), " ", NUMBER(rc != 0 ? RUNS : runs - (runs > 0)),
            "\n");
    ocf_entry_put(ctx, SEEN_KEY, &seen);
    return rc;
}

/* Runs in a child, because the disk may hang. The lock keeps such children from piling up. */
static void
work(const void *arg, struct buf *ret)
{
    const struct work *w = arg;
    OCF_CLOSE int fd =
        openat(w->ctx->cache.dir_fd, "history.lock", O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    struct err e = {};

    if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) < 0) {
        BUF_CAT(ret, "history.lock: ", strerror(errno));
    } else if (record_if_due(w->ctx, fd, w->deadline, &e) < 0) {
        buf_adds(ret, e.text);
    }
}

void
recording_run(const struct ocf_ctx *ctx)
{
    const struct work w = {ctx, deadline_cap(ctx->deadline, WORK_MS)};
    OCF_BUF struct buf sign = BUF_INIT(CACHE_ENTRY_MAX);
    OCF_BUF struct buf problem = BUF_INIT(CACHE_ENTRY_MAX);
    struct err e = {};

    /* Without a sign the cluster has not answered, which is already logged. */
    reporting_sign(ctx, &sign);
    if (sign.len == 0 || reporting_own_name()[0] == '\0' ||
        deadline_left_ms(ctx->deadline) < 2 * RESERVE_MS) {
        return;
    }
    if (program_call(work, &w, deadline_cap(ctx->deadline, WORK_MS + RESERVE_MS), &problem, &e) <
            0 ||
        problem.len > 0) {
        log_warning("the history is not up to date: %s",
                    problem.len > 0 ? buf_str(&problem) : e.text);
    }
}
