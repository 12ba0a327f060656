/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_OUTCOME_H
#define OCF_AWS_OUTCOME_H

#include "base/buffer.h"

/* What a command that changes something has done, for --json. */
struct outcome {
    bool has_changed;
    const char *result; /* nullptr for the word that follows from the exit status */
    struct buf details; /* further members */
    struct buf errors;  /* what it has printed as errors */
    struct buf moves;   /* the elements of an array */
};

struct outcome outcome_new(void);
void outcome_done(struct outcome *o);

/*! \brief Note that a service now runs on another node. \p waited_ms is nullptr if not measured. */
void outcome_add_move(struct outcome *o, const char *service, const char *from, const char *to,
                      const uint64_t *waited_ms);

/*! \brief Append the object, and a newline. \p status is the exit status. */
void outcome_json(const struct outcome *o, const char *command, unsigned status, bool is_dry_run,
                  struct buf *ret);

#endif
