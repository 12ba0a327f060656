/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Record which processes are the service. See life.h. */
#include "life.h"

#include "base/array.h"
#include "base/fields.h"
#include "base/log.h"
#include "ocf/active_marker.h"

/*
 * The entry has lines of four numbers: "PHASE FLAGS START-TICKS SOCKETS", and then
 * "ROLE PORT PID START-TICKS" for each known process. It survives an upgrade.
 */
#define KEY "life"
constexpr int N_NUMBERS = 4;

/* FLAGS also has the bits of enum life_trial. */
enum {
    HAD_OWN = 1,
    HAD_OUTSIDE = 2,
    IS_DELEGATED = 4,
    WAS_OPEN = 8,
    IS_DOUBTFUL = 64,
    IS_IN_ENGINE = 128,
    HAS_LEFT_CLIENT = 256,
};

/* --- the record ------------------------------------------------------------------------------- */

static bool
read_line(const char **rest, uint64_t ret[N_NUMBERS])
{
    char fields[FIELDS_MAX][FIELD_MAX];
    bool is_valid = fields_next_line(rest, fields) == N_NUMBERS;

    for (size_t i = 0; is_valid && i < N_NUMBERS; i++) {
        is_valid = parse_number(fields[i], &ret[i]);
    }
    return is_valid;
}

static void
write_line(struct buf *text, const uint64_t numbers[N_NUMBERS])
{
    for (size_t i = 0; i < N_NUMBERS; i++) {
        BUF_CAT(text, NUMBER(numbers[i]), i + 1 < N_NUMBERS ? " " : "\n");
    }
}

/* Return a time shortly before the creation of the marker, or 0. */
static uint64_t
ticks_of_marker(const struct ocf_ctx *ctx)
{
    int64_t age_s = deadline_wall_s(ctx->deadline) - active_marker_time_s(ctx) + 1;
    int64_t ticks = (int64_t)process_own_start() - age_s * sysconf(_SC_CLK_TCK);

    return age_s > 0 && ticks > 0 ? (uint64_t)ticks : 0;
}

void
life_load(const struct ocf_ctx *ctx, struct life *ret)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    const char *rest = ocf_entry_get(ctx, KEY, &text) ? buf_str(&text) : "";
    uint64_t n[N_NUMBERS] = {};

    *ret = (struct life){.was_open = true};
    if (read_line(&rest, n) && n[0] != LIFE_STOPPED) {
        *ret = (struct life){.phase = n[0] == LIFE_STARTING ? LIFE_STARTING : LIFE_RUNNING,
                             .had_own = (n[1] & HAD_OWN) != 0,
                             .had_outside = (n[1] & HAD_OUTSIDE) != 0,
                             .is_in_engine = (n[1] & IS_IN_ENGINE) != 0,
                             .has_left_client = (n[1] & HAS_LEFT_CLIENT) != 0,
                             .is_delegated = (n[1] & IS_DELEGATED) != 0,
                             .is_doubtful = (n[1] & IS_DOUBTFUL) != 0,
                             .trial = (enum life_trial)(n[1] & (TRIAL_FAILED | TRIAL_PASSED)),
                             .was_open = (n[1] & WAS_OPEN) != 0,
                             .start_ticks = n[2],
                             .sockets = n[3]};
    } else if (active_marker_state(ctx, &(struct err){}) == OCF_ACTIVE) {
        /* Version 0.3.0 has started the service, or the record could not be written. */
        *ret = (struct life){.phase = LIFE_RUNNING,
                             .is_delegated = true,
                             .was_open = true,
                             .start_ticks = ticks_of_marker(ctx)};
    }
    while (read_line(&rest, n) && n[0] <= ROLE_OTHER_PROGRAM) {
        struct known_process k = {{.pid = n[2], .start_ticks = n[3]}, (enum life_role)n[0], n[1]};

        if (ret->phase != LIFE_STOPPED ||
            (k.role == ROLE_OTHER_PROGRAM && !process_has_ended(&k.process))) {
            ARRAY_PUSH(&ret->known, &ret->n_known, &k);
        }
    }
}

void
life_save(const struct ocf_ctx *ctx, const struct life *l)
{
    OCF_BUF struct buf before = BUF_INIT(CACHE_ENTRY_MAX);
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    int flags = (l->had_own ? HAD_OWN : 0) | (l->had_outside ? HAD_OUTSIDE : 0) |
                (l->is_delegated ? IS_DELEGATED : 0) | (l->was_open ? WAS_OPEN : 0) |
                (l->is_doubtful ? IS_DOUBTFUL : 0) | (l->is_in_engine ? IS_IN_ENGINE : 0) |
                (l->has_left_client ? HAS_LEFT_CLIENT : 0) | (int)l->trial;

    write_line(&text, (const uint64_t[]){l->phase, (uint64_t)flags, l->start_ticks, l->sockets});
    for (size_t i = 0; i < l->n_known; i++) {
        const struct known_process *k = &l->known[i];

        write_line(&text,
                   (const uint64_t[]){k->role, k->port, k->process.pid, k->process.start_ticks});
    }
    if (!ocf_entry_get(ctx, KEY, &before) || strcmp(buf_str(&before), buf_str(&text)) != 0) {
        OCF_FREE char *key = ocf_key(ctx, KEY);
        struct err e = {};

        if (state_store(&ctx->cache, key, buf_str(&text), text.len, &e) < 0) {
            log_warning("the processes of the service are not recorded: %s", e.text);
            cache_drop(&ctx->cache, key); /* an outdated record could vouch for a stop */
        }
    }
}

void
life_end(const struct ocf_ctx *ctx, struct life *l)
{
    active_marker_remove(ctx);
    l->phase = LIFE_STOPPED;
    life_save(ctx, l);
}

void
life_done(struct life *l)
{
    free(l->known);
}

/* --- conclusions ------------------------------------------------------------------------------ */

const struct process *
life_find(const struct life *l, enum life_role role)
{
    for (size_t i = 0; i < l->n_known; i++) {
        if (l->known[i].role == role) {
            return &l->known[i].process;
        }
    }
    return nullptr;
}

const struct process *
life_holder(const struct life *l)
{
    const struct process *outside = life_find(l, ROLE_OUTSIDE_HOLDER);

    return outside != nullptr ? outside : life_find(l, ROLE_OWN_HOLDER);
}

bool
life_has_only_others(const struct life *l)
{
    return life_find(l, ROLE_OTHER_PROGRAM) != nullptr && life_holder(l) == nullptr;
}

bool
life_is_own(const struct life *l)
{
    return l->had_own && !l->had_outside && !l->is_in_engine;
}

const struct process *
life_client(const struct life *l)
{
    for (size_t i = 0; i < l->n_known; i++) {
        const struct process *p = &l->known[i].process;

        if (l->known[i].role == ROLE_OLDEST_OWN && process_is_container_client(p)) {
            return p;
        }
    }
    return nullptr;
}

bool
life_shows_engine(const struct life *l)
{
    bool has_client = life_client(l) != nullptr;

    return life_find(l, ROLE_OWN_HOLDER) == nullptr ? has_client || l->has_left_client
                                                    : has_client && l->has_left_client;
}

void
life_confirm(struct life *l)
{
    l->had_own = life_find(l, ROLE_OLDEST_OWN) != nullptr;
    l->had_outside = life_find(l, ROLE_OUTSIDE_HOLDER) != nullptr;
    l->is_in_engine = life_shows_engine(l);
    l->is_delegated = (l->is_delegated || l->phase == LIFE_STARTING) && !life_is_own(l);
    l->phase = LIFE_RUNNING;
}
