/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DESCRIPTIONS_H
#define OCF_AWS_DESCRIPTIONS_H

#include "decide/question.h"
#include "rules/lineage.h"

/*
 * Reads what facts/databases.sh prints about databases, a line for each:
 *
 *   ADDRESS silent
 *   ADDRESS unreadable
 *   ADDRESS passive|standby|primary END|- LINEAGE RECORD|- HEARTBEAT_EPOCH WRITTEN
 *
 * LINEAGE is SYSTEM[,POSITION:NODE:EPOCH]..., and RECORD is that of a promotion; see wal_text.h.
 *
 * Another node may have a damaged lineage, so a malformed line stands for an unreadable database.
 */

constexpr int DESCRIPTIONS_MAX = 16;

struct descriptions {
    struct database items[DESCRIPTIONS_MAX]; /* those after the last one are silent */
    const char *addresses[DESCRIPTIONS_MAX];
    size_t n;
    char *text;
    struct grant *grants;
};

void descriptions_done(struct descriptions *d);

#define OCF_DESCRIPTIONS OCF_CLEANUP(descriptions_done)

struct descriptions fact_descriptions(struct facts *f, const char *name);

/*! \brief The same for a fact that must describe one database in full. */
struct descriptions fact_readable(struct facts *f, const char *name);

#endif
