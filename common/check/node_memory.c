/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "check/node_memory.h"

#include "base/array.h"
#include "base/parse.h"
#include "base/state.h"
#include "base/text.h"

#include <time.h>

#define PARENT "/var/lib/pacemaker"
#define KEY    "memory"

struct memory_line {
    char *service;
    char *what;
    uint64_t at_s; /* 0 if it is forgotten */
};

static struct memory_line *
find(const struct node_memory *m, const struct service *s, const char *what)
{
    for (size_t i = 0; i < m->n; i++) {
        if (strcmp(m->lines[i].service, s->id) == 0 && strcmp(m->lines[i].what, what) == 0) {
            return &m->lines[i];
        }
    }
    return nullptr;
}

uint64_t
node_memory_get(const struct node_memory *m, const struct service *s, const char *what)
{
    const struct memory_line *line = find(m, s, what);

    return line == nullptr ? 0 : line->at_s;
}

void
node_memory_set(struct node_memory *m, const struct service *s, const char *what, uint64_t at_s)
{
    struct memory_line *line = find(m, s, what);

    if (line == nullptr) {
        const struct memory_line new = {must_have(strdup(s->id)), must_have(strdup(what)), at_s};

        ARRAY_PUSH(&m->lines, &m->n, &new);
    } else {
        line->at_s = at_s;
    }
    m->is_changed = true;
}

bool
node_memory_has_seen(struct node_memory *m, const struct service *s, const char *what, bool is_seen)
{
    if (is_seen && node_memory_get(m, s, what) == 0) {
        node_memory_set(m, s, what, (uint64_t)time(nullptr));
    }
    return node_memory_get(m, s, what) != 0;
}

void
node_memory_forget(struct node_memory *m, const struct service *s, const char *prefix)
{
    for (struct memory_line *line = m->lines; line < m->lines + m->n; line++) {
        if (strcmp(line->service, s->id) == 0 && text_begins_with(line->what, prefix)) {
            line->at_s = 0;
            m->is_changed = true;
        }
    }
}

struct node_memory
node_memory_load(const struct services *services)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    struct node_memory m = {};
    struct cache directory;
    size_t n_stored = 0;
    char *rest = nullptr;

    cache_open(&directory, PARENT);
    rest = cache_get(&directory, KEY, &text) ? text.data : nullptr;
    cache_close(&directory);
    for (char *line = nullptr; (line = strsep(&rest, "\n")) != nullptr && line[0] != '\0';
         n_stored++) {
        const char *service = strsep(&line, "\t");
        const char *what = strsep(&line, "\t");
        uint64_t at_s = 0;

        for (size_t i = 0; line != nullptr && i < services->n; i++) {
            if (strcmp(services->items[i].id, service) == 0 && parse_number(line, &at_s)) {
                node_memory_set(&m, &services->items[i], what, at_s);
            }
        }
    }
    m.is_changed = m.n != n_stored;
    return m;
}

void
node_memory_save(struct node_memory *m)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    struct cache directory;

    for (struct memory_line *line = m->lines; line < m->lines + m->n; line++) {
        if (line->at_s != 0) {
            BUF_CAT(&text, line->service, "\t", line->what, "\t", NUMBER(line->at_s), "\n");
        }
        free(line->service);
        free(line->what);
    }
    if (m->is_changed) {
        cache_open(&directory, PARENT);
        cache_put(&directory, KEY, buf_str(&text), text.len);
        cache_close(&directory);
    }
    free(m->lines);
    *m = (struct node_memory){};
}
