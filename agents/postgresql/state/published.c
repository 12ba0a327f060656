/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "state/published.h"

#include "base/parse.h"
#include "base/text.h"

#include <inttypes.h>
#include <strings.h>

#define VERSION "v=1"
#define HAD     "had:"

size_t
member_named(const struct node *n, const char *name)
{
    for (size_t i = 0; i < n->n; i++) {
        if (strcasecmp(n->names[i], name) == 0) {
            return i;
        }
    }
    return NO_MEMBER;
}

static void
add_position(struct buf *b, const char *prefix, const char *name, struct position p)
{
    if (position_exists(p)) {
        BUF_CAT(b, " ", prefix, name, "=");
        position_format(b, p);
    }
}

static void
add_member(struct buf *b, const char *name, const struct node *n, size_t member)
{
    if (member != NO_MEMBER) {
        BUF_CAT(b, " ", name, "=", n->names[member]);
    }
}

static void
add_run(struct buf *b, const char *name, uint64_t run)
{
    if (run != RUN_UNKNOWN) {
        buf_addf(b, " %s=%" PRIu64, name, run);
    }
}

/* Cuts the next word from a text. Returns its name, or nullptr at the end. */
static const char *
next_word(char **rest, const char **ret_value)
{
    char *word = strsep(rest, " ");
    const char *name = strsep(&word, "=");

    *ret_value = word == nullptr ? "" : word;
    return name;
}

void
state_format(const struct report *r, struct buf *ret)
{
    BUF_CAT(ret, VERSION, r->is_active ? " active=1" : "", r->is_ready ? " ready=1" : "",
            r->member.is_restored ? " restored=1" : "", r->member.was_alone ? " alone=1" : "",
            r->member.is_sure ? " sure=1" : "");
    add_run(ret, "run", r->run);
    add_position(ret, "", "end", r->member.end);
    buf_adds(ret, " record=");
    promotion_format(ret, &r->member.record);
}

bool
state_parse(const char *text, struct wal_memory **memory, struct report *ret)
{
    OCF_FREE char *copy = must_have(strdup(text));
    char *rest = copy;
    bool is_valid = strcmp(strsep(&rest, " "), VERSION) == 0;
    struct report r = {};
    const char *value = nullptr;

    for (const char *name = nullptr; is_valid && (name = next_word(&rest, &value)) != nullptr;) {
        r.is_active = r.is_active || strcmp(name, "active") == 0;
        r.is_ready = r.is_ready || strcmp(name, "ready") == 0;
        r.member.is_restored = r.member.is_restored || strcmp(name, "restored") == 0;
        r.member.was_alone = r.member.was_alone || strcmp(name, "alone") == 0;
        r.member.is_sure = r.member.is_sure || strcmp(name, "sure") == 0;
        if (strcmp(name, "run") == 0) {
            is_valid = parse_number(value, &r.run);
        } else if (strcmp(name, "end") == 0) {
            is_valid = position_parse(value, memory, &r.member.end);
        } else if (strcmp(name, "record") == 0) {
            is_valid = promotion_parse(value, memory, &r.member.record);
        }
    }
    *ret = is_valid ? r : (struct report){};
    return is_valid;
}

void
memory_format(const struct node *n, const struct memory *m, struct buf *ret)
{
    buf_addf(ret, VERSION " serial=%" PRIu64, m->serial);
    add_position(ret, "", "latest", m->latest);
    add_member(ret, "unfollowed", n, m->unfollowed);
    add_member(ret, "forced", n, m->forced);
    add_position(ret, "", "forced-end", m->forced_end);
    add_run(ret, "vouched", m->vouched_run);
    for (size_t i = 0; i < n->n; i++) {
        add_position(ret, HAD, n->names[i], m->had[i]);
    }
}

bool
memory_parse(const struct node *n, const char *text, struct wal_memory **memory, struct memory *ret)
{
    OCF_FREE char *copy = must_have(strdup(text));
    char *rest = copy;
    bool is_valid = strcmp(strsep(&rest, " "), VERSION) == 0;
    const char *value = nullptr;

    *ret = (struct memory){.unfollowed = NO_MEMBER, .forced = NO_MEMBER};
    for (const char *name = nullptr; is_valid && (name = next_word(&rest, &value)) != nullptr;) {
        size_t member =
            text_begins_with(name, HAD) ? member_named(n, name + strlen(HAD)) : NO_MEMBER;

        if (member != NO_MEMBER) {
            is_valid = position_parse(value, memory, &ret->had[member]);
        } else if (strcmp(name, "serial") == 0) {
            is_valid = parse_number(value, &ret->serial);
        } else if (strcmp(name, "vouched") == 0) {
            is_valid = parse_number(value, &ret->vouched_run);
        } else if (strcmp(name, "latest") == 0) {
            is_valid = position_parse(value, memory, &ret->latest);
        } else if (strcmp(name, "unfollowed") == 0) {
            ret->unfollowed = member_named(n, value);
        } else if (strcmp(name, "forced") == 0) {
            ret->forced = member_named(n, value);
        } else if (strcmp(name, "forced-end") == 0) {
            is_valid = position_parse(value, memory, &ret->forced_end);
        }
    }
    return is_valid;
}
