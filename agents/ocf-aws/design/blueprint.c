/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "design/blueprint.h"

struct setting *
settings_find(struct settings all, const char *name)
{
    EACH (s, all) {
        if (is_same(s->name, name)) {
            return s;
        }
    }
    return nullptr;
}

void
settings_put(struct settings *all, struct setting setting)
{
    struct setting *old = settings_find(*all, setting.name);

    if (old != nullptr && is_set(setting.value)) {
        setting.why = setting.why.en != nullptr ? setting.why : old->why;
        *old = setting;
    } else if (old != nullptr) {
        all->n--;
        memmove(old, old + 1, (size_t)(all->items + all->n - old) * sizeof(*old));
    } else if (is_set(setting.value)) {
        APPEND(*all, setting);
    }
}

/* --- resources --- */

struct resource *
blueprint_add(struct blueprint *b, struct resource resource)
{
    struct resource *r = pool_append(nullptr, 0, &resource, sizeof(resource));

    r->group = r->group == nullptr ? "" : r->group;
    APPEND(b->resources, r);
    return r;
}

struct resource *
blueprint_find(const struct blueprint *b, const char *id)
{
    EACH (r, b->resources) {
        if (is_same((*r)->id, id)) {
            return *r;
        }
    }
    return nullptr;
}

void
set_parameter(struct resource *r, const char *name, const char *value, struct text why)
{
    if (r != nullptr) {
        settings_put(&r->parameters, (struct setting){name, value, .why = why});
    }
}

void
set_meta(struct resource *r, const char *name, const char *value, struct text why)
{
    if (r != nullptr) {
        settings_put(&r->meta, (struct setting){name, value, .why = why});
    }
}

void
set_clone_meta(struct resource *r, const char *name, const char *value, struct text why)
{
    if (r != nullptr) {
        settings_put(&r->clone_meta, (struct setting){name, value, .why = why});
    }
}

const char *
op_key(const char *name, const char *role)
{
    return role == nullptr || !is_set(role) ? name : pool_format("%s-%s", name, role);
}

void
set_op(struct resource *r, struct op op)
{
    if (r == nullptr) {
        return;
    }
    EACH (old, r->ops) {
        if (is_same(op_key(old->name, old->role), op_key(op.name, op.role))) {
            old->timeout = op.timeout != nullptr ? op.timeout : old->timeout;
            old->interval = op.interval != nullptr ? op.interval : old->interval;
            old->on_fail = op.on_fail != nullptr ? op.on_fail : old->on_fail;
            old->why = op.why.en != nullptr ? op.why : old->why;
            return;
        }
    }
    APPEND(r->ops, op);
}

void
set_timeouts(struct resource *r, const char *timeouts)
{
    const struct map all = map_of(list_of(timeouts));

    EACH (p, all) {
        set_op(r, (struct op){p->key, .timeout = p->value});
    }
}

static struct resources
members_of(const struct blueprint *b, const char *group)
{
    struct resources found = {};

    for (enum rank rank = RANK_FENCE; rank <= RANK_HEALTH; rank++) {
        EACH (r, b->resources) {
            if ((*r)->rank == rank && is_same((*r)->group, group) &&
                ((*r)->agent != nullptr || members_of(b, (*r)->id).n > 0)) {
                APPEND(found, *r);
            }
        }
    }
    return found;
}

struct resources
blueprint_tops(const struct blueprint *b)
{
    return members_of(b, "");
}

struct resources
blueprint_members(const struct blueprint *b, struct resource *top)
{
    struct resources itself = {};

    APPEND(itself, top);
    return top->agent == nullptr ? members_of(b, top->id) : itself;
}

const char *
resource_outer_id(const struct resource *r)
{
    return r->is_cloned ? pool_format("%s-clone", r->id) : r->id;
}

/* --- constraints --- */

struct constraint *
blueprint_constrain(struct blueprint *b, const char *tag, const char *id, struct text why,
                    const char *const *attributes, size_t n)
{
    struct constraint *c = pool_keep(NEW(struct constraint, 1));

    *c = (struct constraint){tag, id, .why = why};
    for (size_t i = 0; i + 1 < n; i += 2) {
        if (is_set(attributes[i + 1])) {
            map_set(&c->attributes, attributes[i], attributes[i + 1]);
        }
    }
    APPEND(b->constraints, c);
    return c;
}

struct constraint *
blueprint_locate(struct blueprint *b, const char *id, const char *resource, const char *score,
                 struct term term, struct text why)
{
    struct constraint *c = CONSTRAIN(b, "rsc_location", id, why, "rsc", resource);

    map_set(&c->rule, "score", score);
    APPEND(c->terms, term);
    return c;
}

struct constraint *
blueprint_colocate(struct blueprint *b, const char *id, const char *resource, const char *with,
                   bool is_promoted, struct text why)
{
    return CONSTRAIN(b, "rsc_colocation", id, why, "rsc", resource, "rsc-role",
                     is_promoted ? "Started" : "", "with-rsc", with, "with-rsc-role",
                     is_promoted ? "Promoted" : "", "score", "INFINITY");
}

struct constraint *
blueprint_order(struct blueprint *b, const char *id, const char *first, const char *action,
                const char *then, struct text why)
{
    return CONSTRAIN(b, "rsc_order", id, why, "first", first, "first-action", action, "then", then,
                     "then-action", "start");
}

/* --- files --- */

struct file *
blueprint_file(struct blueprint *b, const char *name)
{
    EACH (f, b->files) {
        if (is_same((*f)->name, name)) {
            return *f;
        }
    }
    struct file *added = pool_keep(NEW(struct file, 1));

    added->name = name;
    APPEND(b->files, added);
    return added;
}

const char *
file_content(const struct file *f)
{
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);

    EACH (line, f->lines) {
        const int indent = (int)strspn(line->text, " ");

        if (line->why.en != nullptr) {
            buf_addf(&text, "%*s# %s\n%*s# %s\n", indent, "", line->why.en, indent, "",
                     line->why.ja);
        }
        BUF_CAT(&text, line->text, "\n");
    }
    return pool_copy(buf_str(&text), text.len);
}
