/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PAST_H
#define OCF_AWS_PAST_H

#include "cli/terminal.h"
#include "history/history.h"

/* The history as the commands show it. */
struct past {
    struct history history;
    struct err unread;   /* its code is 0 if the history was read */
    const char *service; /* nullptr for all. Fencings concern all services. */
    uint64_t since_ms;   /* events that have ended earlier are left out */
};

/*! \brief Read the history from the text of a report, or for nullptr from the cluster. */
void past_read(const char *report, struct deadline d, struct past *ret);

void past_done(struct past *p);

#define OCF_PAST OCF_CLEANUP(past_done)

/*! \brief All events, the latest first. */
void past_view_all(struct terminal *t, const struct past *p);

/*! \brief A paragraph for `status`; nothing if there is no event. */
void past_view_last(struct terminal *t, const struct past *p);

/*! \brief The members "last_event" and "history_error" of a JSON object. */
void past_view_last_json(struct terminal *t, const struct past *p);

/*! \brief The form that past_read() finds in a report. */
void past_view_record(struct terminal *t, const struct past *p);

#endif
