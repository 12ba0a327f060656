/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LETTER_H
#define OCF_AWS_LETTER_H

#include "base/deadline.h"
#include "definition/list.h"

/*
 * How a command has another node run steps, without a port or a daemon of its own.
 *
 * The command calls the node, whose monitor launches a worker. The two then exchange messages in
 * private node attributes, which are in no CIB. A message is a map, encrypted and authenticated
 * with a key that is derived from Corosync's.
 *
 * An idle worker offers a random challenge, and takes only a job that repeats it. It ends if none
 * comes soon. So no stored, repeated or delayed message makes a node act.
 */

#define LETTER_JOB    "aws-job"
#define LETTER_ANSWER "aws-job-answer"

/* A worker that has no key begins its answer with this, and adds the reason. */
#define LETTER_PLAIN "error:"

/* A busy worker renews its answer this often. */
constexpr uint64_t LETTER_BEAT_MS = 5000;

struct letter_key {
    uint8_t bytes[32];
};

int letter_key_read(struct deadline d, struct letter_key *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Return a message as the value of an attribute of a node. It opens only in that place. */
const char *letter_seal(const struct letter_key *key, const char *attribute, const char *node,
                        struct map message);

/*! \brief Return false if a value is forged or damaged, or has another key. */
bool letter_open(const struct letter_key *key, const char *attribute, const char *node,
                 const char *value, struct map *ret);

/*! \brief Return 32 random hex digits. */
const char *letter_random(void);

#endif
