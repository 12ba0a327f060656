/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Give the processes of this node their roles in the record. See life.h. */
#include "base/array.h"
#include "keeper.h"
#include "life.h"
#include "local_server.h"
#include "params.h"

/* Added to life.sockets, where 0 means no look. A new value makes each monitor look once more. */
constexpr int LOOK_VERSION = 2;

/* The listeners of check_port and check_url. */
struct ports {
    struct listeners of[2];
};

static void
ports_done(struct ports *ports)
{
    listeners_done(&ports->of[0]);
    listeners_done(&ports->of[1]);
}

/* A probe and a stop also run with wrong parameters, which name no port. */
static int
find_ports(const struct params *p, struct ports *ret, struct err *e)
{
    struct local_server s;

    if (p->check_port != nullptr && local_server_of_port(p->check_port, &s, nullptr) == 0) {
        TRY(local_server_listeners(&s, &ret->of[0], e));
    }
    if (p->check_url != nullptr && local_server_of_url(p->check_url, &s, nullptr) == 0) {
        TRY(local_server_listeners(&s, &ret->of[1], e));
    }
    return 0;
}

static bool
is_same(const struct process *a, const struct process *b)
{
    return a->pid == b->pid && a->start_ticks == b->start_ticks;
}

static void
remember(struct life *l, struct known_process new)
{
    for (size_t i = 0; i < l->n_known; i++) {
        if (l->known[i].port == new.port && is_same(&l->known[i].process, &new.process)) {
            return;
        }
    }
    ARRAY_PUSH(&l->known, &l->n_known, &new);
    l->had_outside = l->had_outside || new.role == ROLE_OUTSIDE_HOLDER;
}

/* Forget ended processes, and ports that are no longer checked. Returns whether there were any. */
static bool
forget_ended(struct life *l, const struct ports *ports)
{
    size_t n_before = l->n_known;

    l->n_known = 0;
    for (size_t i = 0; i < n_before; i++) {
        struct known_process k = l->known[i];

        if ((k.port == 0 || k.port == ports->of[0].port || k.port == ports->of[1].port) &&
            (k.role == ROLE_OTHER_PROGRAM || !process_has_ended(&k.process))) {
            l->known[l->n_known++] = k;
        }
    }
    return l->n_known < n_before;
}

static bool
is_own(const struct process *p)
{
    return p->is_member && strcmp(p->name, KEEPER_NAME) != 0;
}

static bool
has_own_parent(const struct process *p, const struct process_list *all)
{
    for (size_t i = 0; i < all->n; i++) {
        if (all->items[i].pid == p->parent) {
            return is_own(&all->items[i]);
        }
    }
    return false;
}

static void
remember_own(struct life *l, const struct process_list *all, uint64_t from_ticks)
{
    const struct process *oldest = nullptr;

    for (size_t i = 0; i < all->n; i++) {
        const struct process *p = &all->items[i];

        if (!is_own(p) || p->start_ticks < from_ticks) {
            continue;
        }
        if (process_is_container_client(p)) {
            remember(l, (struct known_process){*p, ROLE_OLDEST_OWN, 0});
            l->has_left_client =
                l->has_left_client || (l->phase == LIFE_STARTING && !has_own_parent(p, all));
        }
        if (oldest == nullptr || p->start_ticks < oldest->start_ticks) {
            oldest = p;
        }
    }
    if (oldest != nullptr) {
        remember(l, (struct known_process){*oldest, ROLE_OLDEST_OWN, 0});
        l->start_ticks = l->start_ticks == 0 ? oldest->start_ticks : l->start_ticks;
    }
}

static void
remember_listener(struct life *l, const struct process *p, uint16_t port, bool is_unwatched)
{
    struct known_process new = {*p, p->is_member ? ROLE_OWN_HOLDER : ROLE_OTHER_PROGRAM, port};

    for (size_t i = 0; i < l->n_known; i++) {
        struct known_process *k = &l->known[i];

        if (k->role == ROLE_OTHER_PROGRAM && k->port == port &&
            (!p->is_member || process_has_ended(&k->process))) {
            *k = new;
            return;
        }
    }
    if (!p->is_member && p->pid != 1 && p->start_ticks >= l->start_ticks) {
        if (is_unwatched && life_find(l, ROLE_OLDEST_OWN) != nullptr) {
            l->is_doubtful = true;
        } else {
            new.role = ROLE_OUTSIDE_HOLDER;
        }
    }
    remember(l, new);
}

static void
adopt_if_port_is_given_up(struct life *l, const struct listeners *s)
{
    for (size_t i = 0; i < l->n_known; i++) {
        struct known_process *k = &l->known[i];

        if (k->role == ROLE_OTHER_PROGRAM && k->port == s->port && s->n == 0 &&
            k->process.pid != 1 && !process_has_ended(&k->process)) {
            k->role = ROLE_OUTSIDE_HOLDER;
        }
    }
}

static bool
names_port(const struct param *p)
{
    return strcmp(p->name, "check_port") == 0 || strcmp(p->name, "check_url") == 0;
}

/* Whether nobody has looked at this port since the start: after an upgrade, or for a new check. */
static bool
is_port_unwatched(const struct ocf_ctx *ctx, const struct life *l, uint16_t port)
{
    for (size_t i = 0; i < l->n_known; i++) {
        if (l->known[i].port == port) {
            return false;
        }
    }
    return l->phase == LIFE_RUNNING &&
           (l->sockets == 0 || (life_is_own(l) && ocf_changed_param(ctx, names_port) != nullptr));
}

int
life_look(const struct ocf_ctx *ctx, const char *cgroup, struct life *l, struct err *e)
{
    OCF_FREE char *mark =
        cgroup == nullptr ? processes_mark_of_all(ctx->instance, "start") : nullptr;
    OCF_CLEANUP(ports_done) struct ports ports = {};
    OCF_PROCESSES struct process_list all = {};
    uint64_t sockets = LOOK_VERSION;
    bool is_unwatched[ARRAY_LEN(ports.of)];
    bool has_failed_start = l->phase == LIFE_STARTING && ctx->operation == OCF_OP_STOP;

    TRY(find_ports(ctx->params, &ports, e));
    for (const struct listeners *s = ports.of; s < ports.of + ARRAY_LEN(ports.of); s++) {
        is_unwatched[s - ports.of] = is_port_unwatched(ctx, l, s->port);
        for (size_t i = 0; i < s->n; i++) {
            sockets += s->items[i].inode;
        }
    }
    /* A monitor reads all processes of the node only after a change. */
    if (!forget_ended(l, &ports) && sockets == l->sockets && ctx->operation == OCF_OP_MONITOR) {
        return 0;
    }
    TRY(processes_list(mark, cgroup, &all, e));
    /* A shared daemon of an earlier start says nothing about a failed one. */
    remember_own(l, &all, has_failed_start ? l->start_ticks : 0);
    for (const struct listeners *s = ports.of; s < ports.of + ARRAY_LEN(ports.of); s++) {
        if (ctx->operation == OCF_OP_STOP && l->was_open && !l->had_own) {
            adopt_if_port_is_given_up(l, s);
        }
        for (size_t i = 0; i < all.n; i++) {
            const struct process *p = &all.items[i];

            /* Workers come and go, so their parent stands for them. */
            if (listeners_are_held_by(s, p->pid) && !listeners_are_held_by(s, p->parent)) {
                remember_listener(l, p, s->port, is_unwatched[s - ports.of]);
            }
        }
    }
    l->sockets = sockets;
    return 0;
}

void
life_begin(const struct ocf_ctx *ctx, enum life_trial trial)
{
    OCF_LIFE struct life before = {};
    OCF_LIFE struct life l = {
        .phase = LIFE_STARTING, .start_ticks = process_own_start(), .trial = trial};

    life_load(ctx, &before);
    if (before.phase == LIFE_STOPPED) {
        /* Without a cgroup no process is an own one, so this records only the listeners. */
        l.was_open = life_look(ctx, "", &l, nullptr) < 0 || l.n_known > 0;
        l.sockets = 0;
        life_save(ctx, &l);
    }
}

int
life_add_descendants(struct life *l, bool spares_daemons, struct err *e)
{
    OCF_PROCESSES struct process_list all = {};
    size_t n_known = l->n_known;

    TRY(processes_list(nullptr, nullptr, &all, e));
    for (size_t i = 0; i < n_known; i++) {
        const struct known_process k = l->known[i];
        bool is_holder = k.role == ROLE_OWN_HOLDER || k.role == ROLE_OUTSIDE_HOLDER;

        for (size_t j = 0; j < all.n; j++) {
            all.items[j].is_member = is_holder && is_same(&all.items[j], &k.process);
        }
        for (size_t j = processes_gather(&all); j > 0; j--) {
            if (!spares_daemons ||
                getsid((pid_t)all.items[j - 1].pid) == getsid((pid_t)k.process.pid)) {
                remember(l, (struct known_process){all.items[j - 1], k.role, k.port});
            }
        }
    }
    return 0;
}
