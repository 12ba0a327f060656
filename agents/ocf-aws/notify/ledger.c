/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A bounded list that survives the loss of any node, and the reboot of all. */
#include "notify/ledger.h"

#include "base/array.h"
#include "base/log.h"
#include "base/parse.h"
#include "base/state.h"
#include "base/text.h"
#include "check/senders.h"
#include "cluster/node_attribute.h"

constexpr int DIGITS = 8;

static void
free_texts(char ***texts, size_t *n)
{
    while (*n > 0) {
        free((*texts)[--*n]);
    }
    free(*texts);
    *texts = nullptr;
}

static int
compare_words(const void *one, const void *other)
{
    return strcmp(*(char *const *)one, *(char *const *)other);
}

/* Drop each word whose first `len` bytes equal those of the word `distance` places later. */
static void
drop_followed(struct ledger *l, size_t distance, size_t len)
{
    size_t n_kept = 0;

    for (size_t i = 0; i < l->n; i++) {
        if (i + distance < l->n && strncmp(l->words[i], l->words[i + distance], len) == 0) {
            free(l->words[i]);
        } else {
            l->words[n_kept++] = l->words[i];
        }
    }
    l->n = n_kept;
}

void
ledger_merge(struct ledger *l, const char *text)
{
    OCF_FREE char *copy = must_have(strdup(text));
    char *rest = copy;

    for (char *word = nullptr; (word = strsep(&rest, " ")) != nullptr;) {
        if (word[0] != '\0' && strspn(word + 1, "0123456789") == DIGITS &&
            word[1 + DIGITS] == ':' && text_is_word(word)) {
            word = must_have(strdup(word));
            ARRAY_PUSH(&l->words, &l->n, &word);
        }
    }
    if (l->n > 0) {
        qsort(l->words, l->n, sizeof(*l->words), compare_words);
        drop_followed(l, 1, NODE_DATA_MAX); /* duplicates */
        drop_followed(l, l->max, 1);        /* the oldest of each series */
    }
}

const char *
ledger_value(const struct ledger *l, size_t i)
{
    return l->words[i] + 1 + DIGITS + 1;
}

uint64_t
ledger_number(const struct ledger *l, size_t i)
{
    char digits[DIGITS + 1] = "";
    uint64_t number = 0;

    memcpy(digits, l->words[i] + 1, DIGITS);
    return parse_number(digits, &number) ? number : 0;
}

void
ledger_append(struct ledger *l, char series, const char *value)
{
    OCF_BUF struct buf word = BUF_INIT(NODE_DATA_MAX);
    unsigned long long last = 0;

    for (size_t i = 0; i < l->n; i++) {
        last = l->words[i][0] == series ? ledger_number(l, i) : last;
    }
    buf_addf(&word, "%c%0*llu:%s", series, DIGITS, last + 1, value);
    ledger_merge(l, buf_str(&word));
}

bool
ledger_has(const struct ledger *l, const char *value)
{
    for (size_t i = 0; i < l->n; i++) {
        if (strcmp(ledger_value(l, i), value) == 0) {
            return true;
        }
    }
    return false;
}

void
ledger_write(const struct ledger *l, struct buf *ret)
{
    for (size_t i = 0; i < l->n; i++) {
        BUF_CAT(ret, i == 0 ? "" : " ", l->words[i]);
    }
}

/* --- the copies --- */

struct reading {
    struct ledger *ledger;
    const char *node;
    struct buf *own; /* gets the attribute of that node; nullptr if `node` is "" */
};

static void
take_copy(void *arg, const char *node, const char *value)
{
    const struct reading *r = arg;
    char *holder = must_have(strdup(node));

    ARRAY_PUSH(&r->ledger->holders, &r->ledger->n_holders, &holder);
    ledger_merge(r->ledger, value);
    if (r->own != nullptr && strcmp(node, r->node) == 0) {
        buf_adds(r->own, value);
    }
}

static int
read_copies(struct reading r, struct deadline d, struct err *e)
{
    free_texts(&r.ledger->holders, &r.ledger->n_holders);
    return node_attribute_each(r.ledger->name, d, take_copy, &r, e);
}

int
ledger_sync(struct ledger *l, const char *node, struct deadline d, struct err *e)
{
    OCF_BUF struct buf own = BUF_INIT(NODE_DATA_MAX);
    OCF_BUF struct buf stored = BUF_INIT(NODE_DATA_MAX);
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);
    struct cache directory;
    struct err unsaved = {};
    int rc = read_copies((struct reading){l, node, &own}, d, e);

    cache_open(&directory, NOTIFY_LEDGER_PARENT);
    if (cache_get(&directory, l->name, &stored)) {
        ledger_merge(l, buf_str(&stored));
    }
    ledger_write(l, &text);
    /* A full disk must not hold back the message about it. */
    if (strcmp(buf_str(&text), buf_str(&stored)) != 0 &&
        state_store(&directory, l->name, buf_str(&text), text.len, &unsaved) < 0) {
        log_info("%s", unsaved.text);
    }
    cache_close(&directory);
    if (rc < 0 || l->n == 0 || strcmp(buf_str(&text), buf_str(&own)) == 0) {
        return rc;
    }
    return node_attribute_set_private(node, l->name, buf_str(&text), d, e);
}

int
ledger_spread(struct ledger *l, const char *node, struct deadline d, struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);

    TRY(ledger_sync(l, node, d, e));
    ledger_write(l, &text);
    for (size_t i = 0; i < l->n_holders; i++) {
        if (strcmp(l->holders[i], node) != 0) {
            TRY(node_attribute_set_private(l->holders[i], l->name, buf_str(&text), d, e));
        }
    }
    return 0;
}

int
ledger_erase(struct ledger *l, struct deadline d, struct err *e)
{
    struct cache directory;

    cache_open(&directory, NOTIFY_LEDGER_PARENT);
    cache_drop(&directory, l->name);
    cache_close(&directory);
    TRY(read_copies((struct reading){l, "", nullptr}, d, e));
    for (size_t i = 0; i < l->n_holders; i++) {
        TRY(node_attribute_set_private(l->holders[i], l->name, nullptr, d, e));
    }
    return 0;
}

void
ledger_done(struct ledger *l)
{
    free_texts(&l->words, &l->n);
    free_texts(&l->holders, &l->n_holders);
}
