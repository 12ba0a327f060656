/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_SITE_TAKEOVER_H
#define OCF_AWS_POSTGRESQL_SITE_TAKEOVER_H

#include "actions/site_facts.h"

/*
 * The grant of the ticket is the one step that counts. If a takeover ends before it, the next watch
 * starts the copy again. If it ends after it, that watch does the rest.
 */

enum takeover_end {
    END_GRANTED, /* by this takeover or an earlier one; the cluster does the rest */
    /* These change nothing. */
    END_ACTIVE,       /* this region is active already */
    END_OTHER_DATA,   /* it has the ticket, but not for the data of this node */
    END_RIVAL,        /* the sibling is taking over */
    END_TORN,         /* only a tablespace was restored */
    END_UNUSABLE,     /* the data cannot be used now */
    END_REFUSED,      /* see `verdict` */
    END_NO_CONSENT,   /* to a loss */
    END_FALLS_SILENT, /* the other region has stopped answering, and may be taking over */
    /* These revoke the grant, and come with an error. */
    END_CANCELLED_ACTIVE,     /* the other region is active */
    END_CANCELLED_UNREADABLE, /* it does not say whether it is */
    END_CANCELLED_NO_START,
};

struct takeover {
    bool is_forced;
    bool (*consents)(struct site *s, const struct takeover *t); /* to the loss in the verdict */
    void (*begins)(struct site *s, const struct takeover *t);   /* also renews s->now_s */
    void *arg;
    /* The results. */
    enum takeover_end end;
    enum takeover_verdict verdict;
    struct takeover_facts facts;
    size_t remote;       /* the peer with the standing facts.remote */
    uint64_t complete_s; /* up to which this node has all commits of the other region, or 0 */
    struct cluster_state cluster;
    struct survey survey;
};

/*! \brief Make this region the active one. A refusal is no error. */
int site_take_over(struct site *s, struct takeover *t) OCF_MUST_CHECK;

/*!
 * \brief Go on with a takeover whose command was killed, perhaps long ago
 *
 * v->state must have been read. Afterwards that and the ticket are up to date.
 */
int takeover_resume(struct site *s, struct survey *v, enum takeover_end *ret) OCF_MUST_CHECK;

#endif
