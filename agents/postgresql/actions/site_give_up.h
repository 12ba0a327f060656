/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_SITE_GIVE_UP_H
#define OCF_AWS_POSTGRESQL_SITE_GIVE_UP_H

#include "actions/site.h"

/* An operator gives up the grant of a region, or the data of a node. A refusal is no error. */

struct release {
    bool is_forced;
    void (*begins)(struct site *s, const struct release *r); /* the first change follows */
    void *arg;
    /* The results. */
    enum release_verdict verdict;
    size_t silent;       /* the peer of RELEASE_NO_ANSWER */
    const char *unclean; /* a node that is not fenced, for which this one has stopped its server */
};

int site_release(struct site *s, struct release *r) OCF_MUST_CHECK;

struct discard {
    bool has_cluster; /* it runs on this node */
    /*
     * Copies the source, if the operator agrees. It must stop the server, and call the effect
     * store_origin(), before the new data takes the place of the old.
     */
    int (*replace)(struct site *s, const struct discard *d);
    void *arg;
    /* The results. */
    bool is_member; /* the data belongs to the cluster, and there is no verdict */
    enum discard_verdict verdict;
    size_t source;
};

int site_discard(struct site *s, struct discard *d) OCF_MUST_CHECK;

#endif
