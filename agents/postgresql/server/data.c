/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/data.h"

#include "base/parse.h"
#include "base/text.h"

#include <sys/statvfs.h>

static const char *const states[] = {
    [CONTROL_OTHER] = "",
    [CONTROL_SHUT_DOWN] = "shut down",
    [CONTROL_SHUT_DOWN_IN_RECOVERY] = "shut down in recovery",
    [CONTROL_SHUTTING_DOWN] = "shutting down",
    [CONTROL_CRASH_RECOVERY] = "in crash recovery",
    [CONTROL_ARCHIVE_RECOVERY] = "in archive recovery",
    [CONTROL_PRODUCTION] = "in production",
};

static bool
take_line(const char *name, const char *value, struct control *c)
{
    if (strcmp(name, "Database cluster state") == 0) {
        for (enum control_state state = 0; state < ARRAY_LEN(states); state++) {
            c->state = strcmp(value, states[state]) == 0 ? state : c->state;
        }
    } else if (strcmp(name, "Database system identifier") == 0) {
        return parse_number(value, &c->system);
    } else if (strcmp(name, "Latest checkpoint location") == 0) {
        return lsn_parse(value, &c->checkpoint_lsn);
    } else if (strcmp(name, "Latest checkpoint's REDO location") == 0) {
        return lsn_parse(value, &c->redo_lsn);
    } else if (strcmp(name, "Bytes per WAL segment") == 0) {
        return parse_number(value, &c->segment_size);
    } else if (strcmp(name, "Minimum recovery ending location") == 0) {
        return lsn_parse(value, &c->needed.lsn);
    } else if (strcmp(name, "Min recovery ending loc's timeline") == 0) {
        uint64_t timeline = 0;

        c->needed.timeline = parse_number(value, &timeline) ? (uint32_t)timeline : UINT32_MAX;
    } else if (strcmp(name, "Backup start location") == 0) {
        return lsn_parse(value, &c->backup_lsn);
    }
    return true;
}

int
control_read(const struct server *s, struct control *ret, struct err *e)
{
    OCF_BUF struct buf output = BUF_INIT(SMALL_FILE_MAX);
    bool is_valid = true;

    *ret = (struct control){};
    TRY(OWNER_RUN(s, &output, e, PATH("%s/pg_controldata", s->programs), "-D", s->data));
    char *lines = output.data;

    for (char *line = nullptr; (line = strsep(&lines, "\n")) != nullptr;) {
        const char *name = strsep(&line, ":");

        is_valid = is_valid && (line == nullptr || take_line(name, text_trim(line), ret));
    }
    return is_valid && ret->state != CONTROL_OTHER && ret->redo_lsn != 0 && ret->segment_size != 0
               ? 0
               : err_set(e, ERR_MALFORMED, "%s/pg_controldata cannot read the control file in %s",
                         s->programs, s->data);
}

bool
data_is_for_standby(const struct server *s)
{
    return file_exists(s, PATH("%s/standby.signal", s->data));
}

int
data_set_for_standby(const struct server *s, bool is_for_standby, struct err *e)
{
    const char *path = PATH("%s/standby.signal", s->data);

    if (is_for_standby == data_is_for_standby(s)) {
        return 0;
    }
    return is_for_standby ? file_overwrite(s, path, "", e) : file_remove(s, path, e);
}

bool
data_is_new_copy(const struct server *s)
{
    return file_exists(s, PATH("%s/backup_label", s->data));
}

static enum data_state
state_of(enum control_state state)
{
    if (state == CONTROL_SHUT_DOWN) {
        return DATA_CLOSED;
    }
    return state == CONTROL_ARCHIVE_RECOVERY || state == CONTROL_SHUT_DOWN_IN_RECOVERY
               ? DATA_STANDBY
               : DATA_UNCLEAN;
}

/* A volume that cannot be measured is left to PostgreSQL. */
static bool
lacks_room(const struct server *s, const char *path, uint64_t bytes)
{
    AS_OWNER(s);
    struct statvfs volume;

    return statvfs(path, &volume) == 0 && ((uint64_t)volume.f_bavail * volume.f_frsize < bytes ||
                                           (volume.f_files > 0 && volume.f_favail == 0));
}

int
data_read(const struct server *s, const struct control *c, struct wal_memory **memory,
          struct data_view *ret, struct err *e)
{
    const char *path = PATH("%s/" RECORD_FILE, s->data);
    OCF_BUF struct buf record = BUF_INIT(SMALL_FILE_MAX);
    const bool is_copy = data_is_new_copy(s);

    /* A promotion removes standby.signal before it changes the control file. */
    *ret = (struct data_view){
        .state = is_copy ? DATA_STANDBY : state_of(c->state),
        .is_full = lacks_room(s, PATH("%s/pg_wal", s->data), 2 * c->segment_size) ||
                   lacks_room(s, s->data, SMALL_FILE_MAX),
        .has_written =
            !is_copy && (!data_is_for_standby(s) || c->state == CONTROL_PRODUCTION ||
                         c->state == CONTROL_SHUTTING_DOWN || c->state == CONTROL_SHUT_DOWN),
        .restart_lsn = c->redo_lsn};
    TRY(wal_find_end(s, c->segment_size, memory, &ret->end, e));
    /* A rewind may not have copied the last checkpoint of its source. */
    if (ret->end.lsn <= c->checkpoint_lsn && !is_copy) {
        return err_set(e, ERR_MALFORMED, "%s/pg_wal ends before the last checkpoint", s->data);
    }
    TRY(file_read_line(s, path, &record, e));
    return promotion_parse(buf_str(&record), memory, &ret->record)
               ? 0
               : err_set(e, ERR_MALFORMED, "%s is damaged", path);
}

int
data_store_record(const struct server *s, const struct promotion *p, struct err *e)
{
    const char *path = PATH("%s/" RECORD_FILE, s->data);
    OCF_BUF struct buf present = BUF_INIT(SMALL_FILE_MAX);
    OCF_BUF struct buf text = BUF_INIT(SMALL_FILE_MAX);

    if (p->state == RECORD_MISSING) {
        return file_remove(s, path, e);
    }
    promotion_format(&text, p);
    buf_adds(&text, "\n");
    TRY(file_read(s, path, &present, e));
    return strcmp(buf_str(&present), buf_str(&text)) == 0
               ? 0
               : file_replace(s, path, buf_str(&text), e);
}
