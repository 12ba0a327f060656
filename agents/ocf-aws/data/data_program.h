/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DATA_PROGRAM_H
#define OCF_AWS_DATA_PROGRAM_H

#include "operate/operation.h"

/*
 * The programs postgresql and mirror decide about the data, and change it. A program that needs
 * something from ocf-aws writes a word to descriptor 5, and ends with 0:
 *
 *   consent:QUESTION  the operator agrees to what the program has just printed, and to nothing else
 *   turn              no other command changes the cluster
 *   ban               the cluster stops the database of this node
 *   start             that ban and the turn end
 *
 * It is then run again with that word in OCF_AWS_GRANTED, and checks everything anew. So nothing is
 * locked while the operator thinks. The word "changed" precedes its first change.
 * agents/postgresql/commands/talk.c and agents/drbd/dialogue.sh are the other side.
 * OCF_AWS_LANGUAGE, "en" or "ja", chooses their texts.
 */

/*! \brief Run a program until it needs nothing more, and show its output. */
enum status data_program_run(struct operation *op, const char *service, const char *const argv[]);

#endif
