/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "rules/wal_text.h"

#include "base/memory.h"
#include "base/parse.h"

#include <inttypes.h>

constexpr int TIMELINE_DIGITS = 8;
constexpr int LSN_DIGITS = 16;

/* A record is an attribute, so it must not grow with each promotion. */
constexpr int TIMELINES_KEPT = 16;

static const char *const states[] = {[RECORD_VALID] = "valid",
                                     [RECORD_SUPERSEDED] = "superseded",
                                     [RECORD_OUTDATED] = "outdated",
                                     [RECORD_STRAY] = "stray"};

struct wal_memory {
    struct wal_memory *next;
    void *block;
};

void *
wal_memory_keep(struct wal_memory **memory, void *block)
{
    struct wal_memory *first = NEW(struct wal_memory, 1);

    *first = (struct wal_memory){.next = *memory, .block = must_have(block)};
    *memory = first;
    return first->block;
}

void
wal_memory_free(struct wal_memory *memory)
{
    while (memory != nullptr) {
        struct wal_memory *next = memory->next;

        free(memory->block);
        free(memory);
        memory = next;
    }
}

const struct position *
position_keep(struct wal_memory **memory, struct position p)
{
    struct position *copy = wal_memory_keep(memory, NEW(struct position, 1));

    *copy = p;
    return copy;
}

uint64_t
hex_value(const char *text, size_t n_digits)
{
    uint64_t value = 0;

    for (size_t i = 0; i < n_digits && text[i] != '\0'; i++) {
        value = value * 16 + (uint64_t)(text[i] <= '9' ? text[i] - '0' : text[i] - 'A' + 10);
    }
    return value;
}

static bool
parse_hex(const char *text, size_t n_digits, uint64_t *ret)
{
    if (text == nullptr || strlen(text) != n_digits ||
        strspn(text, "0123456789ABCDEF") != n_digits) {
        return false;
    }
    *ret = hex_value(text, n_digits);
    return true;
}

static bool
parse_half(const char *text, uint64_t *ret)
{
    size_t len = text == nullptr ? 0 : strlen(text);

    return len > 0 && len <= LSN_DIGITS / 2 && parse_hex(text, len, ret);
}

bool
lsn_parse(const char *text, uint64_t *ret)
{
    OCF_FREE char *copy = must_have(strdup(text));
    char *rest = copy;
    uint64_t high = 0;
    uint64_t low = 0;

    if (!parse_half(strsep(&rest, "/"), &high) || !parse_half(rest, &low)) {
        return false;
    }
    *ret = high << 32 | low;
    return true;
}

/* Each line is "TIMELINE LSN REASON", the oldest first. Others are empty or comments. */
bool
position_add_history(struct position *p, const char *history, struct wal_memory **memory)
{
    OCF_FREE char *copy = must_have(strdup(history));
    char *lines = copy;

    p->origin = nullptr;
    for (char *line = nullptr; (line = strsep(&lines, "\n")) != nullptr;) {
        struct position origin = {.origin = p->origin};
        uint64_t timeline = 0;

        if (!parse_number(strsep(&line, " \t"), &timeline)) {
            continue;
        }
        if (line == nullptr || timeline >= p->timeline ||
            !lsn_parse(strsep(&line, " \t"), &origin.lsn)) {
            return false;
        }
        origin.timeline = (uint32_t)timeline;
        p->origin = position_keep(memory, origin);
    }
    return p->timeline == 1 || p->origin != nullptr;
}

static bool
parse_place(char *text, struct position *ret)
{
    uint64_t timeline = 0;

    if (!parse_hex(strsep(&text, "-"), TIMELINE_DIGITS, &timeline) ||
        !parse_hex(strsep(&text, "@"), LSN_DIGITS, &ret->lsn)) {
        return false;
    }
    ret->timeline = (uint32_t)timeline;
    return text == nullptr || parse_number(text, &ret->epoch);
}

bool
position_parse(const char *text, struct wal_memory **memory, struct position *ret)
{
    OCF_FREE char *copy = must_have(strdup(text));
    struct position first = {};
    struct position *p = &first;

    for (char *rest = text[0] == '\0' ? nullptr : copy; rest != nullptr;) {
        if (!parse_place(strsep(&rest, "/"), p)) {
            return false;
        }
        if (rest != nullptr) {
            struct position *origin = wal_memory_keep(memory, NEW(struct position, 1));

            p->origin = origin;
            p = origin;
        }
    }
    *ret = first;
    return true;
}

bool
promotion_parse(const char *text, struct wal_memory **memory, struct promotion *ret)
{
    char *rest = wal_memory_keep(memory, strdup(text));
    const char *state = strsep(&rest, ":");
    const char *epoch = strsep(&rest, ":");
    struct promotion p = {.node = strsep(&rest, ":")};

    for (enum record_state s = RECORD_VALID; s <= RECORD_STRAY; s++) {
        p.state = strcmp(state, states[s]) == 0 ? s : p.state;
    }
    if (text[0] != '\0' &&
        (p.state == RECORD_MISSING || rest == nullptr || !parse_number(epoch, &p.epoch) ||
         !position_parse(rest, memory, &p.base))) {
        return false;
    }
    *ret = p;
    return true;
}

void
position_format(struct buf *b, struct position p)
{
    if (position_exists(p)) {
        buf_addf(b, "%08" PRIX32 "-%016" PRIX64, p.timeline, p.lsn);
    }
}

void
promotion_format(struct buf *b, const struct promotion *p)
{
    const struct position *place = &p->base;

    if (p->state == RECORD_MISSING) {
        return;
    }
    buf_addf(b, "%s:%" PRIu64 ":%s:", states[p->state], p->epoch, p->node);
    for (size_t i = 0; i < TIMELINES_KEPT && place != nullptr; i++, place = place->origin) {
        buf_adds(b, i == 0 ? "" : "/");
        position_format(b, *place);
        if (place->epoch != 0) {
            buf_addf(b, "@%" PRIu64, place->epoch);
        }
    }
}
