/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/explore.h"

#include "base/memory.h"

#include <stdio.h>

constexpr int FIRST_CAPACITY = 1024;

struct origin {
    const char *event;
    uint32_t parent;
    int32_t node;
};

struct search {
    const struct model *model;
    unsigned char *worlds;
    struct origin *origins;
    uint32_t *slots; /* a hash table of twice the capacity, with the index of a world plus 1 */
    size_t capacity;
    uint32_t current;
    struct explored result;
};

static unsigned char *
world_at(const struct search *s, size_t index)
{
    return s->worlds + index * s->model->world_size;
}

uint64_t
explore_hash(const void *data, size_t size)
{
    const unsigned char *bytes = data;
    uint64_t h = 0;

    for (size_t i = 0; i < size; i += sizeof(h)) {
        uint64_t word = 0;

        if (size - i >= sizeof(word)) {
            memcpy(&word, bytes + i, sizeof(word));
        } else {
            memcpy(&word, bytes + i, size - i);
        }
        h = (h ^ word) * 0x9E3779B97F4A7C15U;
        h ^= h >> 32;
    }
    return h;
}

static uint32_t *
slot_of(const struct search *s, const void *world)
{
    size_t size = s->model->world_size;

    for (uint64_t i = explore_hash(world, size);; i++) {
        uint32_t *slot = &s->slots[i & (2 * s->capacity - 1)];

        if (*slot == 0 || memcmp(world_at(s, *slot - 1), world, size) == 0) {
            return slot;
        }
    }
}

static void
grow(struct search *s)
{
    s->capacity = s->capacity == 0 ? FIRST_CAPACITY : 2 * s->capacity;
    s->worlds = must_have(realloc(s->worlds, s->capacity * s->model->world_size));
    s->origins = must_have(realloc(s->origins, s->capacity * sizeof(*s->origins)));
    free(s->slots);
    s->slots = NEW(uint32_t, 2 * s->capacity);
    for (uint32_t i = 0; i < s->result.n_worlds; i++) {
        *slot_of(s, world_at(s, i)) = i + 1;
    }
}

static void
print_story(const struct search *s, const struct origin *last)
{
    if (last->parent != 0) {
        print_story(s, &s->origins[last->parent]);
    }
    if (last->node < 0) {
        printf("       %s\n", last->event);
    } else {
        printf("    %d: %s\n", last->node, last->event);
    }
}

void
explore_event(struct search *s, const void *world, const char *event, int node, uint32_t violated)
{
    const struct origin origin = {.event = event, .parent = s->current, .node = node};
    uint32_t *slot = nullptr;

    if (violated != 0) {
        for (unsigned i = 0; i < PROPERTIES_MAX; i++) {
            if ((violated & ~s->result.violated & (1U << i)) != 0) {
                printf("%s: %s\n", s->model->name, s->model->properties[i]);
                print_story(s, &origin);
            }
        }
        s->result.violated |= violated;
        return;
    }
    if (s->result.n_worlds == s->capacity) {
        grow(s);
    }
    slot = slot_of(s, world);
    if (*slot == 0) {
        memcpy(world_at(s, s->result.n_worlds), world, s->model->world_size);
        s->origins[s->result.n_worlds] = origin;
        *slot = (uint32_t)++s->result.n_worlds;
    }
}

struct explored
explore(const struct model *m, const void *first)
{
    struct search s = {.model = m};
    OCF_FREE unsigned char *world = NEW(unsigned char, m->world_size);

    explore_event(&s, first, "", -1, 0);
    for (; s.current < s.result.n_worlds; s.current++) {
        memcpy(world, world_at(&s, s.current), m->world_size); /* grow() moves the worlds */
        m->expand(&s, world);
    }
    printf("%s: %zu states\n", m->name, s.result.n_worlds);
    free(s.worlds);
    free(s.origins);
    free(s.slots);
    return s.result;
}
