/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "regions/files.h"

#include "base/parse.h"
#include "rules/lineage_text.h"
#include "server/owner.h"
#include "server/passive.h"
#include "server/rewind.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sys/param.h>

/* This file exists while the node is passive. */
#define PASSIVE(w) STATE_FILE(w, "passive")
/* This one exists while the data has only records of other nodes. It may name the last of them. */
#define COPIED(w)     STATE_FILE(w, "copied")
#define SUPERSEDED(w) STATE_FILE(w, "superseded")
#define LINEAGE(w)    PATH("%s/" LINEAGE_FILE, (w)->server.data)
/* This file of root exists during a takeover, and gets the new lineage. */
#define INTENT "/run/ocf-aws-postgresql.taking-over"

struct supersession
supersession_parse(const char *text)
{
    const size_t len = strcspn(text, ":");
    struct supersession by = {.digest = lineage_parse_digest(text, len)};

    if (text[len] != ':' || !parse_number(text + len + 1, &by.epoch)) {
        return (struct supersession){};
    }
    /* Version 0.4.0 has written 0 if the other region did not tell its epoch. */
    by.epoch = MAX(by.epoch, 1);
    return by;
}

void
supersession_format(struct buf *b, struct supersession by)
{
    buf_addf(b, "%016" PRIx64 ":%" PRIu64, by.digest, by.epoch);
}

/* --- reading --- */

bool
files_is_passive(const struct world *w)
{
    return file_exists(&w->server, PASSIVE(w));
}

/* Returns whether the file exists. */
static int
read_intent(struct buf *ret, struct err *e)
{
    OCF_CLOSE int fd = open(INTENT, O_RDONLY | O_CLOEXEC);

    if (fd < 0 && errno == ENOENT) {
        return 0;
    }
    return fd < 0 || buf_read(ret, fd) < 0 ? file_error("read", INTENT, e) : 1;
}

static int
read_history(struct site *s, struct site_state *ret)
{
    struct world *w = region_of(s)->world;
    OCF_BUF struct buf lineage = BUF_INIT(SMALL_FILE_MAX);
    OCF_BUF struct buf record = BUF_INIT(SMALL_FILE_MAX);

    if (!file_exists(&w->server, LINEAGE(w))) {
        return 0;
    }
    TRY(file_read(&w->server, LINEAGE(w), &lineage, s->e));
    TRY(file_read_line(&w->server, PATH("%s/" RECORD_FILE, w->server.data), &record, s->e));
    ret->own.role = lineage_parse(buf_str(&lineage), &w->memory, &ret->own) &&
                            promotion_parse(buf_str(&record), &w->memory, &ret->own.record)
                        ? DATABASE_PASSIVE
                        : DATABASE_UNREADABLE;
    ret->digest = lineage_digest(buf_str(&lineage));
    return ret->digest != 0 ? 0 : err_set(s->e, ERR_SYSTEM, "cannot compute a digest");
}

static bool
is_receiving(const struct server *s)
{
    OCF_PROCESSES struct processes all = {};

    return processes_find(s, &all, &(struct err){}) == 0 &&
           processes_first(&all, PROCESS_RECEIVER) != nullptr;
}

static int
read_server(struct site *s, struct site_state *ret)
{
    const struct world *w = region_of(s)->world;
    struct last_start start;

    TRY(passive_read_start(&w->replica, &start, s->e));
    ret->ran_as_copy = start.was_passive;
    ret->source = peer_at(s, start.source);
    if (postmaster_find(&w->server).state == POSTMASTER_ABSENT) {
        ret->role = SERVER_DOWN;
    } else if (start.has_other_password && !is_receiving(&w->server)) {
        /* An earlier version has started it, so it is restarted for its next connection. */
        ret->role = SERVER_ORPHANED;
    } else {
        ret->role = data_is_for_standby(&w->server) ? SERVER_STANDBY : SERVER_PRIMARY;
    }
    return 0;
}

int
files_read_state(struct site *s, struct site_state *ret)
{
    const struct world *w = region_of(s)->world;
    OCF_BUF struct buf origin = BUF_INIT(SMALL_FILE_MAX);
    OCF_BUF struct buf superseded = BUF_INIT(SMALL_FILE_MAX);
    OCF_BUF struct buf intent = BUF_INIT(SMALL_FILE_MAX);
    const int has_intent = read_intent(&intent, s->e);

    TRY(has_intent);
    TRY(file_read_line(&w->server, COPIED(w), &origin, s->e));
    TRY(file_read_line(&w->server, SUPERSEDED(w), &superseded, s->e));
    *ret = (struct site_state){.is_passive = files_is_passive(w),
                               .is_rewinding = replica_is_unusable(&w->replica),
                               .is_new_copy = data_is_new_copy(&w->server),
                               .superseded = supersession_parse(buf_str(&superseded)),
                               .has_intent = has_intent > 0,
                               .intent_digest =
                                   intent.len == 0 ? 0 : lineage_digest(buf_str(&intent))};
    if (file_exists(&w->server, COPIED(w))) {
        ret->origin = peer_at(s, buf_str(&origin)) == PEER_SIBLING ? ORIGIN_SIBLING : ORIGIN_REMOTE;
    }
    TRY(read_history(s, ret));
    return read_server(s, ret);
}

/* --- writing --- */

/* Writes a file unless it has this text. nullptr removes it. */
static int
store(struct site *s, const char *path, const char *text)
{
    const struct server *server = region_of(s)->server;
    OCF_BUF struct buf present = BUF_INIT(SMALL_FILE_MAX);

    if (text == nullptr) {
        return file_remove(server, path, s->e);
    }
    TRY(file_read(server, path, &present, s->e));
    return file_exists(server, path) && strcmp(buf_str(&present), text) == 0
               ? 0
               : file_replace(server, path, text, s->e);
}

int
files_store_passive(struct site *s, bool is_passive)
{
    const struct world *w = region_of(s)->world;

    TRY(directory_make(&w->server, w->replica.state_directory, 0700, s->e));
    return store(s, PASSIVE(w), is_passive ? "" : nullptr);
}

int
files_store_origin(struct site *s, size_t source)
{
    return store(s, COPIED(region_of(s)->world),
                 source == NO_PEER ? nullptr : PATH("%s\n", address_of(s, source)));
}

int
files_store_lineage(struct site *s, const struct database *of)
{
    OCF_BUF struct buf text = BUF_INIT(SMALL_FILE_MAX);

    if (of == nullptr) {
        TRY(read_intent(&text, s->e));
    } else {
        lineage_format(&text, of);
    }
    return text.len == 0 || text.overflowed
               ? err_set(s->e, ERR_MALFORMED, "the new lineage is empty or too long")
               : store(s, LINEAGE(region_of(s)->world), buf_str(&text));
}

int
files_store_superseded(struct site *s, struct supersession by)
{
    OCF_BUF struct buf text = BUF_INIT(SMALL_FILE_MAX);

    supersession_format(&text, by);
    buf_adds(&text, "\n");
    return store(s, SUPERSEDED(region_of(s)->world), buf_str(&text));
}

int
files_store_replicated(struct site *s, bool is_replicated)
{
    const struct region *r = region_of(s);

    TRY(store(s, PATH("%s/confirmed", r->world->replica.directory), nullptr));
    return DO(r->db, store_claim, (struct claim){.is_replicated = is_replicated});
}

int
files_note_intent(struct site *s, const struct grant *next)
{
    const struct world *w = region_of(s)->world;
    OCF_BUF struct buf text = BUF_INIT(SMALL_FILE_MAX);

    if (next != nullptr) {
        TRY(file_read(&w->server, LINEAGE(w), &text, s->e));
        lineage_format_grant(&text, next);
    }
    return root_file_replace(INTENT, buf_str(&text), s->e);
}

int
files_drop_intent(struct site *s)
{
    return unlink(INTENT) < 0 && errno != ENOENT ? file_error("remove", INTENT, s->e) : 0;
}
