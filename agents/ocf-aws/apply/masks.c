/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "apply/masks.h"

#include "status/secrets.h"

static const enum key_id free_texts[] = {KEY_START, KEY_STOP, KEY_CHECK, KEY_READY, KEY_CHECK_URL};

static const char *
masked(const struct cib *c, const char *value)
{
    OCF_SECRETS struct secrets known = {.spares_output = true};
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);

    secrets_collect(c, &known);
    secrets_mask(&known, value, &text);
    return pool_format("%s", buf_str(&text));
}

bool
masks_are_due(const struct cib *c, const char *name, const char *value)
{
    return is_set(value) && (secrets_is_name(name) || !is_same(masked(c, value), value));
}

void
masks_apply(const struct cib *c, struct definition *d)
{
    for (const enum key_id *key = free_texts; key < free_texts + ARRAY_LEN(free_texts); key++) {
        d->given[*key] = d->given[*key] != nullptr ? masked(c, d->given[*key]) : nullptr;
    }
}

const char *
masks_lift(const struct terminal *t, const struct cib *c, const struct design *old,
           struct definition *d)
{
    for (const enum key_id *key = free_texts; key < free_texts + ARRAY_LEN(free_texts); key++) {
        const char *present = old != nullptr ? definition_get(old->definition, *key) : "";

        if (strstr(definition_get(d, *key), SECRET_MASK) == nullptr) {
            continue;
        }
        if (!is_same(masked(c, present), d->given[*key])) {
            return definition_blame(d, *key, masks_refuse(t, key_name(*key)));
        }
        d->given[*key] = present;
    }
    return nullptr;
}

const char *
masks_refuse(const struct terminal *t, const char *what)
{
    return PROBLEM(
        t,
        "%s has " SECRET_MASK ", which stands for what the cluster has, but the cluster has no "
        "such value; write the value out",
        "%s の " SECRET_MASK
        " はクラスター上の値を表しますが、該当する値がありません。実際の値を記述してください",
        what);
}
