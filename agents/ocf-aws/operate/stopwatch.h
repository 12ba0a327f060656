/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_STOPWATCH_H
#define OCF_AWS_STOPWATCH_H

#include "check/ask.h"

#include <pthread.h>

/*
 * Measures how long clients wait during a move. A thread asks the service ten times a second, and
 * notes the longest time between two answers. A zeroed struct does not run.
 */
struct stopwatch {
    struct question question;
    bool follows_node; /* clients come through AWS or DNS, so the node's own address is asked */
    uint64_t patience_ms;
    bool is_running;
    pthread_t thread;
    int end_fd;
    pthread_mutex_t mutex; /* of the address, and of the following members */
    uint64_t asked_ms;     /* when the last answered question was sent */
    uint64_t connected_ms; /* the same for the last one that got a connection */
    uint64_t longest_ms;
};

/*! \brief Start, unless the service gives this node no answer that could be timed. */
void stopwatch_start(struct stopwatch *w, const struct cib *c, const struct service *s,
                     struct deadline d);

/*! \brief Tell the stopwatch that the service has started on a node. */
void stopwatch_follow(struct stopwatch *w, const char *node, struct deadline d);

/*! \brief Return ASK_ANSWERED, ASK_NO_REPLY or ASK_SILENT: how far a question got since a time. */
enum ask_result stopwatch_best(struct stopwatch *w, uint64_t since_ms);

/*! \brief Stop. Afterwards `longest_ms` may be read. */
void stopwatch_done(struct stopwatch *w);

#endif
