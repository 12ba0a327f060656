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
    bool was_alone; /* one of two, whose commits the other may lack */
    bool is_sure;   /* one of two, which has all commits whatever the other has */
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
    PROMOTE_NO_ALONE,    /* the other of two has commits of its own */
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

/*! \brief As may_promote(). It uses neither `had` nor what the membership remembers. */
enum promote_verdict pair_may_promote(const struct membership *m, size_t self,
                                      struct position forced);

/*! \brief Whether an operator may promote a member without --force, although the cluster may not.
 */
bool pair_may_resume(const struct membership *m, size_t self);

#endif
