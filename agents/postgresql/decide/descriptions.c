/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "decide/descriptions.h"

#include "base/memory.h"
#include "base/parse.h"

/* Return the next field, or an empty text after the last one. */
static char *
field(char **rest, const char *separator)
{
    static char none[] = "";

    return *rest == nullptr ? none : strsep(rest, separator);
}

static bool
parse_lineage(struct facts *f, char *text, struct grant *storage, struct database *ret)
{
    ret->grants = storage;
    if (!parse_number(field(&text, ","), &ret->system)) {
        return false;
    }
    while (text != nullptr) {
        struct grant *g = &storage[ret->n_grants++];
        const char *base = field(&text, ":");

        g->node = field(&text, ":");
        if (!position_parse(base, &f->memory, &g->base) ||
            !parse_number(field(&text, ","), &g->epoch)) {
            return false;
        }
    }
    return true;
}

static enum database_role
parse_role(const char *word)
{
    static const char *const words[] = {[DATABASE_SILENT] = "silent",
                                        [DATABASE_UNREADABLE] = "unreadable",
                                        [DATABASE_PASSIVE] = "passive",
                                        [DATABASE_STANDBY] = "standby",
                                        [DATABASE_PRIMARY] = "primary"};

    for (enum database_role role = 0; role < ARRAY_LEN(words); role++) {
        if (strcmp(word, words[role]) == 0) {
            return role;
        }
    }
    return DATABASE_UNREADABLE;
}

static const char *
optional_field(char **rest)
{
    const char *text = field(rest, " ");

    return strcmp(text, "-") == 0 ? "" : text;
}

static struct database
parse_database(struct facts *f, char *line, struct grant *storage)
{
    struct database d = {.role = parse_role(field(&line, " "))};

    if (d.role < DATABASE_PASSIVE) {
        return d;
    }
    if (!position_parse(optional_field(&line), &f->memory, &d.end) ||
        !parse_lineage(f, field(&line, " "), storage, &d) ||
        !promotion_parse(optional_field(&line), &f->memory, &d.record) ||
        !parse_number(field(&line, " "), &d.heartbeat_epoch) ||
        !parse_number(field(&line, " "), &d.written_s) || line != nullptr) {
        return (struct database){.role = DATABASE_UNREADABLE};
    }
    return d;
}

struct descriptions
fact_descriptions(struct facts *f, const char *name)
{
    const char *value = fact_text(f, name);
    struct descriptions d = {.text = must_have(strdup(value))};
    size_t n_grants = 0;

    for (const char *c = value; *c != '\0'; c++) {
        n_grants += *c == ',';
    }
    d.grants = NEW(struct grant, n_grants);
    n_grants = 0;
    for (char *rest = d.text; rest != nullptr; d.n++) {
        char *line = strsep(&rest, "\n");

        if (d.n == DESCRIPTIONS_MAX) {
            fact_reject(f, name, value, "a list of up to 16 databases");
            break;
        }
        d.addresses[d.n] = field(&line, " ");
        d.items[d.n] = parse_database(f, line, d.grants + n_grants);
        n_grants += d.items[d.n].n_grants;
    }
    return d;
}

struct descriptions
fact_readable(struct facts *f, const char *name)
{
    struct descriptions d = fact_descriptions(f, name);

    if (d.n != 1 || d.items[0].role < DATABASE_PASSIVE) {
        fact_reject(f, name, fact_text(f, name), "one database with its position and lineage");
    }
    return d;
}

void
descriptions_done(struct descriptions *d)
{
    free(d->text);
    free(d->grants);
}
