/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HISTORY_RECORD_H
#define OCF_AWS_HISTORY_RECORD_H

#include "cluster/cib.h"
#include "findings/finding.h"
#include "history/history.h"

#include <time.h>

/*
 * The form in which the history is stored and shared. Nodes of different versions read each other's
 * records: add attributes and values, but change none. Times are milliseconds since 1970.
 *
 *   <history>
 *     <event id kind service part from to tried by began ended outage="about|at-least|at-most">
 *       <cause id node subject action detail phrase .../>   missing if it is unknown
 *       <setback><cause/></setback>                         what went wrong on the way
 *       <step name resource node ms/>...
 *     </event>...
 *     <state version>...</state>                what the next recorder needs; see observe.h
 *   </history>
 *
 * It is the private attribute RECORD_ATTRIBUTE, so it stays out of the CIB and starts no
 * transition.
 */

#define RECORD_ATTRIBUTE "aws-history"

/* Each fencer notes its own time for a fencing, and lists it once for each client that asked. */
constexpr int RECORD_SAME_FENCING_MS = 5000;

/* A fencer relays a request to fence its own node, and is then recorded in place of the client. */
#define RECORD_RELAY "pacemaker-fenced"

/* XPath condition: an event has a cause that says more than that a node was fenced. */
#define RECORD_HAS_REASON "cause[@id!='node-fenced'][not(@origin and @subject='" RECORD_RELAY "')]"

/* XPath of the members on which instance-health runs. */
#define RECORD_KEEPERS                                                                             \
    "node_state[@join='member'][lrm/*/*[@type='instance-health']"                                  \
    "[not(*[@id=concat(../@id,'_last_0')][@operation='stop'])]/*[@interval > 0]]"

constexpr int RECORD_ID_SIZE = 17;

/*! \brief Return <history>, which is created if \p h is empty. */
const struct xml_node *record_root(struct history *h);

/*! \brief Add the events of a text that \p h lacks, and keep the later state. */
int record_merge(struct history *h, const char *text, struct err *e) OCF_MUST_CHECK;

/*! \brief Sort the events, drop duplicates and the oldest beyond the limits, and list the rest. */
void record_tidy(struct history *h);

/*! \brief Set attributes from names and values. An empty value sets no new attribute. */
const struct xml_node *record_set(const struct xml_node *n, const char *const *pairs);

#define RECORD_SET(n, ...)            record_set((n), (const char *const[]){__VA_ARGS__, nullptr})
#define RECORD_ADD(parent, name, ...) RECORD_SET(xml_add_element((parent), (name)), __VA_ARGS__)

/*! \brief Remove the elements at an XPath. */
void record_remove(const struct xml_node *n, const char *path);

static inline uint64_t
record_ms(struct timespec t)
{
    return (uint64_t)t.tv_sec * MS_PER_S + (uint64_t)t.tv_nsec / 1000000;
}

/*! \brief Compute an id from texts. */
const char *record_id(const char *const *texts, char ret[RECORD_ID_SIZE]);

#define RECORD_ID(...)                                                                             \
    record_id((const char *const[]){__VA_ARGS__, nullptr}, (char[RECORD_ID_SIZE]){""})

#endif
