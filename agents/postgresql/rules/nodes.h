/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DECIDE_NODES_H
#define OCF_AWS_DECIDE_NODES_H

/* The decisions inside one cluster. docs/develop/replication.md says why they lose no commit. */

#include "replication/answer.h"
#include "rules/promotion.h"

/* --- two or three nodes --- */

/*!
 * \brief Whether a volume was replaced. An added volume is no restore
 *
 * Both arguments are ids, separated by commas. If either is empty, the answer is unknown.
 */
enum answer is_restored(const char *recorded, const char *present);

struct rewind_facts {
    struct position end;
    struct position shared; /* how far the active database has our timeline; none if not at all */
    struct position confirmed; /* two databases had this */
    bool was_alone;            /* commits did not wait for a standby */
    bool is_restored;
    enum record_state record;
};

enum rewind_verdict { REWIND_NEEDLESS, REWIND_YES, REWIND_AFTER_SAVING, REWIND_NO };

/*! \brief Whether the records that the active database lacks may be removed. */
enum rewind_verdict may_rewind(const struct rewind_facts *f);

/* --- three nodes --- */

#define NO_MEMBER SIZE_MAX

struct member {
    struct position end; /* none if its database does not run */
    struct promotion record;
    struct position had; /* when the active database saw it last */
    bool is_restored;
};

struct membership {
    struct member *members;
    size_t n;
    struct position latest; /* the latest that a standby had; none after all nodes were off */
    size_t unfollowed;      /* the promoted member until a standby has its timeline, or NO_MEMBER */
};

enum promote_verdict {
    PROMOTE_YES,
    PROMOTE_NO_NEWER,    /* newest_member() has more */
    PROMOTE_NO_MISSING,  /* commits may be only on the members without a member_end() */
    PROMOTE_NO_LOST,     /* all members lack acknowledged commits */
    PROMOTE_NO_RESTORED, /* this member was restored */
    PROMOTE_NO_STRAY,    /* this member is a stray */
};

/*! \brief Return the end with which a member takes part in a comparison. A stray has none. */
struct position member_end(const struct member *member);

/*! \brief Return the index of the first member with the latest end. */
size_t newest_member(const struct membership *m);

/*! \brief Whether a member has all commits, or still has the end \p forced by the operator. */
enum promote_verdict may_promote(const struct membership *m, size_t self, struct position forced);

/*! \brief Change what the cluster remembers, before a member is promoted. */
void remember_promotion(struct membership *m, size_t self);

/*!
 * \brief Change what the cluster remembers, at a monitor of the active member
 *
 * The ends are what the standbys have replayed of its timeline. Returns false if none has any.
 */
bool remember_standbys(struct membership *m, size_t self);

/* --- two nodes --- */

/* What the active database knows about its standby. */
struct standby_facts {
    bool is_gone;              /* it was stopped or fenced */
    bool is_awaited;           /* it is in synchronous_standby_names */
    bool is_streaming;         /* as the synchronous standby */
    bool is_trusted;           /* the file `replicated` exists */
    bool has_started;          /* the cluster reports its start */
    bool is_overdue;           /* it has been away for long, or was suspect */
    enum answer has_caught_up; /* it has the commits that did not wait */
    struct position flushed;
    struct position confirmed;
};

/* Commits wait after all verdicts but the first two. */
enum standby_verdict {
    STANDBY_GONE,
    STANDBY_NONE,
    STANDBY_UNEXAMINED, /* find out has_caught_up, which takes two checkpoints, and ask again */
    STANDBY_CATCHING_UP,
    STANDBY_SYNCHRONOUS, /* it may be promoted */
    STANDBY_AWAY,        /* it may be promoted, since the fault may be on the active node */
    STANDBY_SUSPECT,
};

/*! \brief Whether the active database may commit alone, and whether the standby may take over. */
enum standby_verdict may_commit_alone(const struct standby_facts *f);

/* What a node says about its database. */
struct claim {
    struct position end; /* none if it says nothing */
    struct promotion record;
    bool was_alone; /* the other database may lack its commits */
    enum answer is_restored;
};

/*!
 * \brief Whether a database has all commits, so that it may be promoted without an operator
 *
 * \param[in] is_still_alone  its cluster has run ever since it committed alone
 */
enum answer is_complete(const struct claim *ours, const struct claim *theirs, bool is_still_alone);

enum resume_verdict {
    RESUME_YES,
    RESUME_NO_SILENT,   /* the other node says nothing, or is a stray */
    RESUME_NO_ALONE,    /* it has committed alone */
    RESUME_NO_NEWER,    /* it has more */
    RESUME_NO_RESTORED, /* this node was restored */
    RESUME_NO_STRAY,    /* this node is a stray */
};

/*! \brief Whether an operator may promote a database without --force. */
enum resume_verdict may_resume(const struct claim *ours, const struct claim *theirs,
                               bool was_found_complete);

#endif
