/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_BROKEN_EFFECTS_H
#define OCF_AWS_BROKEN_EFFECTS_H

#include "actions/effects.h"

/* Each takes a rule away from the actions, by an effect that lies to them or does nothing. */
enum breakage {
    BROKEN_NOTHING,
    BROKEN_SHUT_DOWN,
    BROKEN_DETACH,
    BROKEN_NEWEST,
    BROKEN_MAJORITY,
    BROKEN_UNFOLLOWED,
    BROKEN_ALL_OFF,
    BROKEN_VOLUME_IDS,
    BROKEN_OWN_VOLUMES,
    BROKEN_COVERAGE,
    BROKEN_FIRST_RECORD,
    BROKEN_CONFIRMED,
    BROKEN_SAVING,
    BROKEN_UNUSABLE,
    BROKEN_REWINDING,
    BROKEN_REOPENING,
    BROKEN_FORCE,
    BROKEN_END_OF_FORCE,
    BROKEN_RECORDS,
    BROKEN_KEEPING_STRAYS,
    BROKEN_SOURCE_CHECK,
    BROKEN_PROBE,
};

struct effects effects_with(enum breakage b);

#endif
