/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HISTORY_H
#define OCF_AWS_HISTORY_H

#include "cluster/cib.h"
#include "findings/catalogue.h"

/*
 * The failovers, switchovers, restarts and fencings of the cluster. One node records them, in the
 * monitor of instance-health that follows their end, and all nodes keep a copy.
 */

constexpr int HISTORY_EVENTS_MAX = 200; /* older events are dropped */
constexpr int HISTORY_TEXT_MAX = 32768; /* enough for each form of one event */

/* The strings are never nullptr, and are valid until history_done(). */
struct history_event {
    const char *id;      /* 16 hexadecimal digits; the same on all nodes, and for ever */
    const char *kind;    /* failover, switchover, restart, stop, start or fencing */
    const char *service; /* "" for a fencing */
    uint64_t began_ms;   /* since 1970 */
    uint64_t ended_ms;
    const struct xml_node *element; /* see record.h */
};

/* A zeroed struct is an empty history. */
struct history {
    struct xml_document *document;
    /* The finished events by their ends, oldest first. A node that returns may add older ones. */
    struct history_event *events;
    size_t n;
};

/*!
 * \brief Read the history from the cluster, or from this node's disk if the cluster has none
 *
 * Runs attrd_updater once, and writes nothing.
 *
 * \param[out] ret  free with history_done(), even after a failure
 *
 * \return 0, also if nothing is recorded yet; a negative code if neither can be read
 */
int history_read(struct deadline d, struct history *ret, struct err *e) OCF_MUST_CHECK;

void history_done(struct history *h);

#define OCF_HISTORY OCF_CLEANUP(history_done)

/*! \brief Append a short line without time and newline: "shop failed over from n1 to n2". */
void history_headline(const struct history_event *event, enum language language, struct buf *ret);

/*! \brief Append the lines that `ocf-aws history` shows: time, headline, outage, cause, steps. */
void history_text(const struct history_event *event, enum language language, struct buf *ret);

/*! \brief Append an event as a JSON object, without a newline. */
void history_json(const struct history_event *event, enum language language, struct buf *ret);

/* The verb for the return of a service that has not answered after a move. */
#define HISTORY_NO_ANSWER "no-answer"

/*!
 * \brief Tell the history who causes the next events, so that it can say "by root on n1"
 *
 * Call it after all checks, right before the first change. It counts for one event of each service,
 * which must begin within two minutes. The user is $SUDO_USER, or else that of this process. It
 * starts no transition. After a failure the command can go on; its events then lack the user.
 *
 * \param[in] verb     switchover, stop, start, drain or undrain
 * \param[in] subject  the name of the service, or "" for all; for drain and undrain, the node
 */
int history_announce(const char *verb, const char *subject, struct deadline d,
                     struct err *e) OCF_MUST_CHECK;

#endif
