/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The time limits of a service, and the key `resources`. They replace what the parts have chosen.
 */
#include "design/parts.h"

static const struct text why_given = {"The file gives this value.", "ファイルで指定された値。"};

static void
limit_times(const struct design *d, struct resource *r)
{
    if (is_same(r->agent, "ocf:aws:generic-service")) {
        const bool is_too_long = cib_duration_ms(d->v.monitor_timeout) > HOUR_MS;

        set_parameter(r, "check_timeout", is_too_long ? "1h" : d->v.monitor_timeout, why_given);
    }
    EACH (op, r->ops) {
        const bool is_monitor = is_same(op->name, "monitor");
        const char *timeout = is_monitor                   ? d->v.monitor_timeout
                              : is_same(op->name, "start") ? d->v.start_timeout
                              : is_same(op->name, "stop")  ? d->v.stop_timeout
                                                           : "";

        if (is_set(timeout)) {
            op->timeout = timeout;
            op->why = why_given;
        }
        if (is_monitor && is_set(d->v.monitor_interval)) {
            /* Pacemaker needs different intervals for the two roles. */
            op->interval =
                op->role != nullptr && is_same(op->role, "Unpromoted")
                    ? pool_format("%llus", cib_duration_ms(d->v.monitor_interval) / MS_PER_S + 1)
                    : d->v.monitor_interval;
            op->why = why_given;
        }
    }
}

static const char *
tune_operation(const struct design *d, struct resource *r, const struct tuning *x)
{
    struct list names = {};

    EACH (op, r->ops) {
        if (x->aspect == ASPECT_INTERVALS && op->interval == nullptr) {
            continue;
        }
        if (is_same(op_key(op->name, op->role), x->name)) {
            *(x->aspect == ASPECT_TIMEOUTS ? &op->timeout : &op->interval) = x->value;
            op->why = why_given;
            return nullptr;
        }
        list_add(&names, op_key(op->name, op->role));
    }
    return definition_refuse_value(d->t, aspect_names[x->aspect], x->name,
                                   or_else(list_join(names, ", "), "-"));
}

/* Returns a problem, or nullptr. */
static const char *
tune(struct design *d, const struct tuning *x)
{
    struct list ids = {};

    EACH (each, d->b.resources) {
        struct resource *r = *each;
        const bool is_clone = r->is_cloned && is_same(resource_outer_id(r), x->resource);

        if (resource_is_shared(r)) {
            continue;
        }
        list_add(&ids, r->id);
        list_add(&ids, resource_outer_id(r));
        if (!is_clone && !is_same(r->id, x->resource)) {
            continue;
        }
        if (x->aspect == ASPECT_META) {
            (is_clone ? set_clone_meta : set_meta)(r, x->name, x->value, why_given);
        } else if (is_clone || r->agent == nullptr) {
            return definition_refuse_value(d->t, x->resource, aspect_names[x->aspect],
                                           aspect_names[ASPECT_META]);
        } else if (x->aspect == ASPECT_PARAMETERS) {
            set_parameter(r, x->name, x->value, why_given);
        } else {
            return tune_operation(d, r, x);
        }
        return nullptr;
    }
    return definition_refuse_value(d->t, "resources", x->resource, list_join(ids, ", "));
}

static void
add(struct design *d)
{
    d->has_topic[TOPIC_TIMES] = true;
    EACH (r, d->b.resources) {
        if (list_has(d->mains, (*r)->id)) {
            limit_times(d, *r);
        }
    }
    EACH (x, d->definition->tunings) {
        const char *problem = tune(d, x);

        if (problem != nullptr && d->refusal == nullptr) {
            design_refuse(d, N_KEYS, problem);
            d->blamed_line = x->line;
        }
    }
}

const struct part part_tuning = {.add = add};
