/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "cli/outcome.h"

#include "base/json_text.h"
#include "base/memory.h"
#include "base/text.h"

#include <inttypes.h>

constexpr int PART_MAX = 1024 * 1024;

struct outcome
outcome_new(void)
{
    return (struct outcome){.details = BUF_INIT(4 * PART_MAX),
                            .errors = BUF_INIT(PART_MAX),
                            .moves = BUF_INIT(PART_MAX)};
}

void
outcome_done(struct outcome *o)
{
    buf_done(&o->details);
    buf_done(&o->errors);
    buf_done(&o->moves);
}

void
outcome_add_move(struct outcome *o, const char *service, const char *from, const char *to,
                 const uint64_t *waited_ms)
{
    json_begin(&o->moves, nullptr, "{");
    json_add_text(&o->moves, "service", service);
    json_add_text(&o->moves, "from", from);
    json_add_text(&o->moves, "to", to);
    json_add_key(&o->moves, "waited_ms");
    if (waited_ms == nullptr) {
        buf_adds(&o->moves, "null}");
    } else {
        buf_addf(&o->moves, "%" PRIu64 "}", *waited_ms);
    }
}

void
outcome_json(const struct outcome *o, const char *command, unsigned status, bool is_dry_run,
             struct buf *ret)
{
    static const char *const results[] = {"done", "refused", "incomplete", "error"};
    OCF_FREE char *errors = must_have(strdup(status == 0 ? "" : buf_str(&o->errors)));

    buf_adds(ret, "{");
    json_add_text(ret, "command", command);
    json_add_text(ret, "result", o->result != nullptr ? o->result : results[status]);
    BUF_CAT(ret, ", \"changed\": ", o->has_changed ? "true" : "false",
            ", \"dry_run\": ", is_dry_run ? "true" : "false");
    json_add_text(ret, "error", text_trim(errors));
    BUF_CAT(ret, ", \"moves\": [", buf_str(&o->moves), "]", o->details.len > 0 ? ", " : "",
            buf_str(&o->details), "}\n");
}
