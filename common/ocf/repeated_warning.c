/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Print a fault that lasts only when it begins, changes and ends, instead of in each monitor. */
#include "base/fields.h"
#include "base/log.h"
#include "ocf/actions.h"

/*
 * Name of the entry in the state directory that describes the last monitor with a fault. The entry
 * has a line "TIME INTERVAL CODE", with TIME and INTERVAL in ms, and then the monitor's output.
 * Never change this name, see base/state.h.
 */
#define KEY "said"

#define TEXT_MAX 8192

/*
 * Append a text, with "#" in place of all parts that differ in each monitor: whole numbers, such as
 * a number of seconds, and the ids of requests.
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
 * Read the entry of the last monitor. Returns how many ms ago that monitor ended. Returns 0 if that
 * monitor had no fault, if it had a different interval, or if another action has run since.
 */
static uint64_t
read_last(const struct ocf_ctx *ctx, const char *interval, struct buf *ret)
{
    uint64_t now_ms = deadline_now_ms(ctx->deadline);
    const char *text = ocf_entry_get(ctx, KEY, ret) ? buf_str(ret) : "";
    char fields[FIELDS_MAX][FIELD_MAX];
    uint64_t at_ms = 0;

    if (fields_next_line(&text, fields) != 3 || !parse_number(fields[0], &at_ms) ||
        at_ms >= now_ms || strcmp(fields[1], interval) != 0) {
        return 0;
    }
    return now_ms - at_ms;
}

static const char *
interval_of_monitor(const struct ocf_ctx *ctx)
{
    return ctx->operation == OCF_OP_MONITOR ? getenv("OCF_RESKEY_CRM_meta_interval") : NULL;
}

void
ocf_hold_repeated_warning(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf last = BUF_INIT(TEXT_MAX);
    const char *interval = interval_of_monitor(ctx);
    uint64_t ago_ms = interval == NULL ? 0 : read_last(ctx, interval, &last);
    uint64_t interval_ms = 0;

    /*
     * Buffer the output only if this monitor runs about one interval after the last monitor. At any
     * other time, either Pacemaker has rescheduled the monitor and needs the exit reason, or
     * somebody is running the monitor by hand.
     */
    if (ago_ms > 0 && parse_number(interval, &interval_ms) && ago_ms >= interval_ms * 9 / 10 &&
        ago_ms < interval_ms * 2) {
        ocf_hold_output();
        log_hold();
    }
}

void
ocf_end_repeated_warning(const struct ocf_ctx *ctx, int exit_code)
{
    OCF_BUF struct buf last = BUF_INIT(TEXT_MAX);
    OCF_BUF struct buf said = BUF_INIT(TEXT_MAX);
    const char *interval = interval_of_monitor(ctx);
    bool had_warning = interval != NULL && read_last(ctx, interval, &last) > 0;
    bool is_same = false;

    if (interval == NULL) { /* after another action, the next monitor prints everything */
        if (ctx->operation != OCF_OP_VALIDATE && ocf_entry_get(ctx, KEY, &last)) {
            ocf_entry_drop(ctx, KEY);
        }
    } else if (ocf_output()[0] != '\0') {
        buf_addf(&said, "%llu %s %d\n", (unsigned long long)deadline_now_ms(ctx->deadline),
                 interval, exit_code);
        add_comparable(&said, ocf_output());
        ocf_entry_put(ctx, KEY, &said);
        /* Compare the two entries without their first field, the time. */
        is_same = had_warning && !said.overflowed &&
                  strcmp(strchrnul(said.data, ' '), strchrnul(last.data, ' ')) == 0;
    } else if (had_warning) {
        ocf_entry_drop(ctx, KEY);
        log_notice("monitor: active again without a fault");
    }
    log_release(!is_same);
    ocf_release_output(!is_same);
}
