/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_DATA_H
#define OCF_AWS_POSTGRESQL_DATA_H

#include "server/wal.h"

/* The data directory: its control file, and the files that the cluster keeps there. */

/* It has the record of a promotion. A rewind and a new copy bring that of the active database. */
#define RECORD_FILE "ocf-aws-promotion"

enum control_state {
    CONTROL_OTHER,
    CONTROL_SHUT_DOWN,
    CONTROL_SHUT_DOWN_IN_RECOVERY,
    CONTROL_SHUTTING_DOWN,
    CONTROL_CRASH_RECOVERY,
    CONTROL_ARCHIVE_RECOVERY,
    CONTROL_PRODUCTION,
};

struct control {
    enum control_state state;
    uint64_t system;
    uint64_t checkpoint_lsn;
    uint64_t redo_lsn;
    uint64_t segment_size;
    struct position needed; /* a standby is consistent once it has replayed up to here */
    uint64_t backup_lsn;    /* 0 unless a new copy or a rewind still lacks some of its WAL */
};

int control_read(const struct server *s, struct control *ret, struct err *e) OCF_MUST_CHECK;

int data_read(const struct server *s, const struct control *c, struct wal_memory **memory,
              struct data_view *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Store a record unless the file has it. A missing record removes the file. */
int data_store_record(const struct server *s, const struct promotion *p,
                      struct err *e) OCF_MUST_CHECK;

/*! \brief Whether the next start makes a standby. A promotion ends that. */
bool data_is_for_standby(const struct server *s);

int data_set_for_standby(const struct server *s, bool is_for_standby, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether the data comes from a copy or a rewind, and has not been started since. */
bool data_is_new_copy(const struct server *s);

#endif
