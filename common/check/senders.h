/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SENDERS_H
#define OCF_AWS_SENDERS_H

#include "cluster/cib.h"
#include "findings/finding.h"

/*
 * Each node runs one sender for each receiver of notifications; see agents/ocf-aws/notify/notify.h.
 * A sender shows its state in a private attribute:
 *
 *   <sender claim="N" tested="N"> FINDINGS </sender>
 */

enum receiver { RECEIVER_TOPIC, RECEIVER_COMMAND, N_RECEIVERS };

struct receiver_names {
    const char *job;
    const char *parameter; /* of instance-health */
    const char *state;     /* the attribute above */
    const char *ledger;    /* the attribute and the file that list the delivered messages */
};

extern const struct receiver_names receiver_names[N_RECEIVERS];

/* `ocf-aws notify-job JOB` is a sender, or watches the status. */
#define NOTIFY_JOB_COMMAND "notify-job"
#define NOTIFY_STATUS_JOB  "status"

/* The variable with the process id of Pacemaker's executor, with which a job ends. */
#define NOTIFY_EXECUTOR_VARIABLE "NOTIFY_EXECUTOR_PID"

/* For cache_open(): the ledgers outlast a reboot. */
#define NOTIFY_LEDGER_PARENT "/var/lib/pacemaker"

#define NOTIFY_DELAY         "3min"
#define NOTIFY_PLANNED_DELAY "1h"

struct sender {
    char *node;
    uint64_t claim;           /* not 0 while it delivers, and different for each attempt */
    uint64_t tested;          /* the last request for a test that it has finished */
    struct findings problems; /* why it cannot deliver */
};

struct senders {
    struct sender *items;
    size_t n;
};

/*! \brief Return a parameter of instance-health, or nullptr if it is unset or empty. */
const char *notify_setting(const struct cib *c, const char *name);

/*! \brief Whether a cluster has any receiver. */
bool notify_is_configured(const struct cib *c);

/*!
 * \brief Take the lock that a job holds while it runs on this node
 *
 * \return its descriptor; -ERR_CONFLICT if the job runs; -ERR_SYSTEM
 */
int notify_lock_job(const char *job, struct err *e) OCF_MUST_CHECK;

/*! \brief Append the value of a sender's attribute. */
void sender_write(const struct sender *s, struct buf *ret);

/*! \brief Add the sender that such a value describes. Any other text is left out. */
void senders_add(struct senders *list, const char *node, const char *value);

/*! \brief Ask Pacemaker for the senders of a receiver. They replace those of \p ret. */
int senders_read(enum receiver r, struct deadline d, struct senders *ret,
                 struct err *e) OCF_MUST_CHECK;

/*! \brief Return the sender of a node, or nullptr. */
const struct sender *senders_find(const struct senders *list, const char *node);

/*! \brief Add the problems of the senders, or the finding that there is no sender. */
void senders_judge(const struct senders *list, const char *receiver, struct findings *ret);

/*! \brief The same for all receivers, by the CIB of a snapshot. */
void senders_check(const struct cib *c, struct findings *ret);

void senders_done(struct senders *list);

#define OCF_SENDERS OCF_CLEANUP(senders_done)

#endif
