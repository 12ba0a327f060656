/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DECIDE_MIRROR_H
#define OCF_AWS_DECIDE_MIRROR_H

#include "base/macros.h"

/*
 * The decisions of the program mirror. A command looks at the cluster, asks for its next step,
 * takes it, and looks again. The order of the steps is thus decided here, where the model sees it.
 */

/* The permanent node attribute NAME-mirror. */
enum mirror_mark {
    MARK_STANDBY,
    MARK_ACTIVE,   /* the cluster promotes no other node of an asynchronous mirror */
    MARK_RELEASED, /* it was the last active one */
    MARK_KEPT,     /* the cluster starts no DRBD there, which might overwrite its data */
};

enum mirror_presence {
    PRESENCE_ONLINE,
    PRESENCE_OFFLINE,
    PRESENCE_UNCLEAN, /* the cluster promotes nothing until it is fenced */
};

struct mirror_node {
    enum mirror_mark mark;
    bool is_restored; /* its volume has another id than it has recorded */
    bool is_running;  /* DRBD is up */
    bool is_allowed;  /* it is not in standby or banned, and the disk is not disabled */
    bool is_primary;
    bool is_usable; /* its disk is consistent; of the other node only known while DRBD is up */
};

struct mirror_facts {
    struct mirror_node self;
    struct mirror_node other;
    enum mirror_presence presence; /* of the other node */
    bool other_serves;             /* the cluster has last seen the service running there */
    bool is_asynchronous;
    bool is_in_sync;  /* DRBD is connected, and both disks are up to date */
    bool is_managed;  /* the cluster has quorum, and nothing of the service is in maintenance */
    bool was_refused; /* the last start of DRBD here has failed because of a restored volume */
    bool is_forced;
    bool has_acted; /* this run of the command has made its grant, or has erased the disk */
};

enum mirror_step {
    STEP_CONFIRM,         /* declare the other node off */
    STEP_GRANT,           /* in one change: a new epoch, this node active, the other one standby */
    STEP_GRANT_WITH_LOSS, /* the same, but the other node is kept */
    STEP_AWAIT_STOP,      /* of DRBD on the other node */
    STEP_ADOPT,           /* record the id of the volume */
    STEP_RELEASE,
    STEP_ERASE,

    /* These end a command. */
    STEP_REJOIN, /* let DRBD start: adopt a restored volume, or else mark this node as standby */
    STEP_FINISH,
    STEP_NO_SYNCHRONOUS,
    STEP_NO_CLUSTER,
    STEP_NO_DISK,
    STEP_NO_ACTIVE, /* the other node is active */
    STEP_NO_SILENT,
    STEP_NO_NEWER, /* the other node may have writes that this one lacks */
    STEP_NO_COPY,
    STEP_NO_NEED,
    STEP_NO_SOURCE,
    STEP_NO_ANSWER,
    STEP_NO_RUNNING,
};

enum mirror_step mirror_take_over(const struct mirror_facts *f);
enum mirror_step mirror_release(const struct mirror_facts *f);
enum mirror_step mirror_discard(const struct mirror_facts *f);

/* The states for `ocf-aws status`; see agents/ocf-aws/verdict/remote_copy.c. */
enum mirror_state {
    MIRROR_SENDING,
    MIRROR_UNPROTECTED,
    MIRROR_MEMBER, /* other findings say all about this node */
    MIRROR_UNUSABLE,
    MIRROR_KEPT,

    /* These promise that the node has all data up to the time that comes with them. */
    MIRROR_INTERRUPTED,
    MIRROR_FOLLOWING,
    MIRROR_PAUSED, /* it follows, but the active node does not write the time */
    MIRROR_DISCONNECTED,
    MIRROR_CUT_OFF,
    MIRROR_RELEASED,
};

enum mirror_state mirror_state(const struct mirror_facts *f);

/*! \brief Whether a usable disk has the writes of both nodes up to the time that is on it. */
bool mirror_has_true_time(const struct mirror_facts *f);

#endif
