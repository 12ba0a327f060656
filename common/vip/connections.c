/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Sets of TCP connections, and their text form. */
#include "vip/connections.h"

#include "base/array.h"

#define DIGITS (2 * sizeof(struct connection))

static const char hex[] = "0123456789abcdef";
static const uint8_t mapped_prefix[12] = {[10] = 0xff, [11] = 0xff};

void
connections_done(struct connections *set)
{
    free(set->items);
    *set = (struct connections){};
}

struct connection_end
connection_end(const struct addr *a, uint16_t port)
{
    struct connection_end end = {};

    memcpy(end.ip, mapped_prefix, sizeof(mapped_prefix));
    memcpy(end.ip + sizeof(end.ip) - addr_len(a), a->ip.bytes, addr_len(a));
    memcpy(end.port, &port, sizeof(port));
    return end;
}

struct addr
connection_address(const struct connection_end *end)
{
    bool is_mapped = memcmp(end->ip, mapped_prefix, sizeof(mapped_prefix)) == 0;
    struct addr a = {.family = is_mapped ? AF_INET : AF_INET6, .prefix_len = is_mapped ? 32 : 128};

    memcpy(a.ip.bytes, end->ip + sizeof(end->ip) - addr_len(&a), addr_len(&a));
    return a;
}

static int
compare(const void *one, const void *other)
{
    return memcmp(one, other, sizeof(struct connection));
}

void
connections_sort(struct connections *set)
{
    size_t n = 1;

    if (set->n == 0) {
        return;
    }
    qsort(set->items, set->n, sizeof(*set->items), compare);
    for (size_t i = 1; i < set->n; i++) {
        if (compare(&set->items[n - 1], &set->items[i]) != 0) {
            set->items[n++] = set->items[i];
        }
    }
    set->n = n;
}

const struct connection *
connections_find(const struct connections *set, const struct connection *c)
{
    return set->n == 0 ? nullptr : bsearch(c, set->items, set->n, sizeof(*c), compare);
}

void
connections_merge(struct connections *set, const struct connections *more)
{
    size_t n_sorted = set->n;

    for (size_t i = 0; i < more->n && set->n < CONNECTIONS_MAX; i++) {
        const struct connections sorted = {.items = set->items, .n = n_sorted};

        if (connections_find(&sorted, &more->items[i]) == nullptr) {
            ARRAY_PUSH(&set->items, &set->n, &more->items[i]);
        }
    }
    if (set->n > n_sorted) {
        connections_sort(set);
    }
}

static unsigned
digit_of(const struct connection *c, size_t position)
{
    unsigned byte = ((const uint8_t *)c)[position / 2];

    return position % 2 == 0 ? byte >> 4U : byte & 0x0fU;
}

static void
set_digit(struct connection *c, size_t position, unsigned digit)
{
    uint8_t *byte = (uint8_t *)c + position / 2;

    *byte = (uint8_t)(position % 2 == 0 ? (*byte & 0x0fU) | digit << 4U : (*byte & 0xf0U) | digit);
}

size_t
connections_write(const struct connections *set, size_t first, size_t max, struct buf *ret)
{
    struct connection previous = {};
    size_t i = first;

    for (; i < set->n; previous = set->items[i++]) {
        char text[DIGITS + 1];
        size_t len = 0;

        for (size_t position = 0; position < DIGITS; position++) {
            unsigned digit = digit_of(&set->items[i], position);

            if (len > 0 || digit != digit_of(&previous, position)) {
                text[len++] = hex[digit];
            }
        }
        text[len++] = ',';
        if (len > max) {
            break;
        }
        max -= len;
        buf_add(ret, text, len);
    }
    return i;
}

void
connections_parse(const char *text, struct connections *set)
{
    OCF_CONNECTIONS struct connections parsed = {};
    struct connection c = {};

    for (size_t len = strspn(text, hex); len <= DIGITS && text[len] == ',';
         len = strspn(text, hex)) {
        for (size_t i = 0; i < len; i++) {
            set_digit(&c, DIGITS - len + i, (unsigned)(strchr(hex, text[i]) - hex));
        }
        ARRAY_PUSH(&parsed.items, &parsed.n, &c);
        text += len + 1;
    }
    connections_merge(set, &parsed);
}
