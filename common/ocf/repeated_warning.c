/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keep a fault that lasts for several monitors from being printed and logged by each of them. */
#include "base/fields.h"
#include "base/log.h"
#include "ocf/actions.h"

/*
 * Name of the entry in the state directory that describes the last monitor with a fault. The entry
 * has a line "TIME INTERVAL CODE", with TIME and INTERVAL in ms, and then the monitor's output.
 * Never rename the entry, because running resources keep it across upgrades.
 */
#define SAID_KEY "said"

constexpr int SAID_MAX = 8192;

/*
 * Append a text, but replace whole numbers and request ids with "#". These parts change from one
 * monitor to the next even if the fault stays the same.
 */
static void
add_comparable(struct buf *ret, const char *text)
{
    bool is_id = false;

    while (*text != '\0') {
        size_t len = strcspn(text, " ;\n");
        bool differs = is_id || (len > 0 && strspn(text, "0123456789") == len);

        buf_add(ret, differs ? "#" : text, differs ? 1 : len);
        is_id = len == strlen("request") && strncmp(text, "request", len) == 0;
        text += len;
        if (*text != '\0') {
            buf_add(ret, text++, 1);
        }
    }
}

/*
 * Read the state entry that the previous monitor has written, and return its age in milliseconds.
 * Returns 0 if the previous monitor reported no fault or had a different interval, or if another
 * action has run since.
 */
static uint64_t
read_last(const struct ocf_ctx *ctx, struct buf *ret)
{
    uint64_t now_ms = deadline_now_ms(ctx->deadline);
    const char *text = ocf_entry_get(ctx, SAID_KEY, ret) ? buf_str(ret) : "";
    char fields[FIELDS_MAX][FIELD_MAX];
    uint64_t at_ms = 0;

    if (fields_next_line(&text, fields) != 3 || !parse_number(fields[0], &at_ms) ||
        at_ms >= now_ms || strcmp(fields[1], ctx->interval) != 0) {
        return 0;
    }
    return now_ms - at_ms;
}

void
ocf_hold_repeated_warning(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf last = BUF_INIT(SAID_MAX);
    uint64_t ago_ms = ctx->interval == nullptr ? 0 : read_last(ctx, &last);
    uint64_t interval_ms = 0;

    /*
     * Buffer the output only if this monitor runs about one interval after the last monitor. At any
     * other time, either Pacemaker has rescheduled the monitor and needs the exit reason, or
     * somebody is running the monitor by hand.
     */
    if (ago_ms > 0 && parse_number(ctx->interval, &interval_ms) && ago_ms >= interval_ms * 9 / 10 &&
        ago_ms < interval_ms * 2) {
        ocf_hold_output();
    }
}

void
ocf_end_repeated_warning(const struct ocf_ctx *ctx, int exit_code)
{
    OCF_BUF struct buf last = BUF_INIT(SAID_MAX);
    OCF_BUF struct buf said = BUF_INIT(SAID_MAX);
    bool had_warning = ctx->interval != nullptr && read_last(ctx, &last) > 0;
    bool is_same = false;

    if (ctx->interval == nullptr) { /* after another action, the next monitor prints everything */
        if (ctx->operation != OCF_OP_VALIDATE && ocf_entry_get(ctx, SAID_KEY, &last)) {
            ocf_entry_drop(ctx, SAID_KEY);
        }
    } else if (ocf_output()[0] != '\0') {
        buf_addf(&said, "%llu %s %d\n", (unsigned long long)deadline_now_ms(ctx->deadline),
                 ctx->interval, exit_code);
        add_comparable(&said, ocf_output());
        ocf_entry_put(ctx, SAID_KEY, &said);
        /* Compare the two entries without their first field, the time. */
        is_same = had_warning && !said.overflowed &&
                  strcmp(strchrnul(said.data, ' '), strchrnul(last.data, ' ')) == 0;
    } else if (had_warning) {
        ocf_entry_drop(ctx, SAID_KEY);
        log_notice("monitor: active again without a fault");
    }
    ocf_release_output(!is_same);
}
