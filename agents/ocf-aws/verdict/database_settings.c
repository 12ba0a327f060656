/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Compare the settings of a standby with those of the active database. */
#include "verdict/database_pair.h"

#include <sys/param.h>

/* Whether a list has a word, of which only the first `length` characters count. */
static bool
has_word(const char *list, const char *word, size_t length)
{
    while (list[0] != '\0') {
        size_t n = strcspn(list, " ,|");

        if (n == length && strncmp(list, word, n) == 0) {
            return true;
        }
        list += n + strspn(list + n, " ,|");
    }
    return false;
}

static bool
is_limit(const char *name)
{
    return has_word(DATABASE_LIMITS, name, strlen(name));
}

/* Return the "value" or the "next" of a setting, or "". */
static const char *
setting(const struct findings *facts, const char *name, const char *which)
{
    const struct finding *f = database_fact(facts, "database-setting", name);

    return f == nullptr ? "" : finding_get(f, which);
}

/* Whether a value of listen_addresses includes an address of the service. */
static bool
listens(const char *list, const char *addresses)
{
    const char *any =
        strchr(addresses, ':') != nullptr && strchr(addresses, '.') == nullptr ? "::" : "0.0.0.0";
    bool has = has_word(list, "*", 1) || has_word(list, any, strlen(any));

    while (!has && addresses[0] != '\0') {
        size_t n = strcspn(addresses, " ");

        has = n > 0 && has_word(list, addresses, n);
        addresses += n + strspn(addresses + n, " ");
    }
    return has;
}

const char *
database_closing_setting(const struct findings *facts, const char *addresses)
{
    if (listens(setting(facts, "listen_addresses", "value"), addresses) &&
        !listens(setting(facts, "listen_addresses", "next"), addresses)) {
        return "listen_addresses";
    }
    return strcmp(setting(facts, "port", "value"), setting(facts, "port", "next")) != 0 ? "port"
                                                                                        : nullptr;
}

bool
database_limits_compare(const struct database_pair *p, struct findings *ret)
{
    size_t n_before = ret->n;

    for (size_t i = 0; i < p->of_active->n; i++) {
        const struct finding *active = &p->of_active->items[i];
        const char *name = finding_get(active, "name");
        const struct finding *own = database_fact(p->of_standby, "database-setting", name);

        if (own != nullptr && is_limit(name) &&
            finding_get_number(own, "value") < finding_get_number(active, "value")) {
            FINDING(ret, "standby-limit-low", "resource", p->resource, "node", p->standby, "name",
                    name, "value", finding_get(own, "value"), "needed",
                    finding_get(active, "value"));
        }
    }
    return ret->n > n_before;
}

/* Returns whether the standby has too little, now or after the next restarts. */
static bool
compare_next_limit(const struct database_pair *p, const char *name, struct findings *ret)
{
    const struct finding *active = database_fact(p->of_active, "database-setting", name);
    const struct finding *own = database_fact(p->of_standby, "database-setting", name);
    uint64_t needed = 0;

    if (active == nullptr || own == nullptr) {
        return false;
    }
    if (finding_get_number(own, "value") < finding_get_number(active, "value")) {
        return true;
    }
    needed = MAX(finding_get_number(active, "value"), finding_get_number(active, "next"));
    if (finding_get_number(own, "next") >= needed) {
        return false;
    }
    FINDING(ret, "standby-limit-pending", "resource", p->resource, "node", p->standby, "name", name,
            "value", finding_get(own, "next"), "needed", NUMBER(needed));
    return true;
}

static bool
refuses_clients(const struct database_pair *p, const char *name, const char *active,
                const char *own)
{
    if (strcmp(name, "listen_addresses") == 0) {
        return listens(active, p->addresses) && !listens(own, p->addresses);
    }
    return strcmp(name, "port") == 0 || (strcmp(name, "ssl") == 0 && strcmp(active, "on") == 0) ||
           (strcmp(name, "default_transaction_read_only") == 0 && strcmp(own, "on") == 0);
}

static void
compare(const struct database_pair *p, const char *name, struct findings *ret)
{
    const char *active = setting(p->of_active, name, "value");
    const char *own = setting(p->of_standby, name, "value");
    const char *next = setting(p->of_standby, name, "next");
    /* Such a setting changes on one node after the other. */
    bool awaits_restart = next[0] != '\0' && strcmp(next, setting(p->of_active, name, "next")) == 0;
    struct finding *f = nullptr;

    if ((is_limit(name) && compare_next_limit(p, name, ret)) || strcmp(active, own) == 0) {
        return;
    }
    /* commits-unsafe names the node that is wrong, and its value must not be copied. */
    if (has_word(DATABASE_GUARDS, name, strlen(name))) {
        return;
    }
    if (refuses_clients(p, name, active, own)) {
        f = FINDING(ret, "standby-setting-refuses");
    } else if (!awaits_restart && strcmp(name, "listen_addresses") != 0) {
        f = FINDING(ret, "standby-setting-differs");
    } else {
        return;
    }
    finding_set(f, "resource", p->resource);
    finding_set(f, "node", p->standby);
    finding_set(f, "active", p->active);
    finding_set(f, "name", name);
    finding_set(f, "value", own[0] == '\0' ? "DEFAULT" : own);
    finding_set(f, "other", active[0] == '\0' ? "DEFAULT" : active);
}

void
database_settings_compare(const struct database_pair *p, struct findings *ret)
{
    for (size_t i = 0; i < p->of_active->n; i++) {
        if (database_is_fact(&p->of_active->items[i], "database-setting")) {
            compare(p, finding_get(&p->of_active->items[i], "name"), ret);
        }
    }
    for (size_t i = 0; i < p->of_standby->n; i++) {
        const char *name = finding_get(&p->of_standby->items[i], "name");

        if (database_is_fact(&p->of_standby->items[i], "database-setting") &&
            database_fact(p->of_active, "database-setting", name) == nullptr) {
            compare(p, name, ret);
        }
    }
}
