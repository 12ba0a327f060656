/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LINK_OPS_H
#define OCF_AWS_LINK_OPS_H

#include "aws/call.h"
#include "aws/resource_id.h"
#include "base/address.h"
#include "ocf/result.h"

/*
 * A link is one thing at AWS that leads clients to a node: a route, a record, the association of an
 * address. An agent lists the links of its resource, and sets up the API call that changes each
 * link. From this list, link.c derives the state and the exit reason, and makes the calls for a
 * start, a repair, a stop and dry runs.
 */

struct ocf_ctx;
struct rival;

enum link_fit {
    LINK_RIGHT,     /* leads to this node */
    LINK_DRIFTED,   /* leads to this node, but something else about the link is wrong */
    LINK_ELSEWHERE, /* leads to another node */
    LINK_MISSING,   /* leads nowhere, or does not exist */
};

struct link {
    enum link_fit fit;
    char *text;         /* what AWS shows; NULL if the link is right. link_add() sets it */
    const char *advice; /* static string that says how to correct the link, or NULL */
    char *remedy;       /* allocated advice, used if `advice` is NULL; link_clear() frees it */
    bool manual;        /* only the operator changes the link; the agent makes no call */
    bool evict_first;   /* the link must be removed from the other node before it is taken */
    bool indirect;      /* leads to a VPC, so it does not show which node is active */
    bool deferrable;    /* in another region, so a failed call does not fail a start */
    bool is_left;       /* this start cannot take the link, and goes on without it; see rule 13 */

    /* How a wrong link affects clients. If it is not set, some clients count as lost. */
    enum clients clients;

    /* The following members are used in messages and by the agent's call(). Each may be empty. */
    const char *region;          /* only if the links are in several regions */
    char container[AWS_ID_MAX];  /* the route table or hosted zone that has the link */
    struct addr address;         /* the destination of a route */
    char target[AWS_ID_MAX];     /* the target that leads toward this node */
    char shown[AWS_ID_MAX];      /* the instance to which the link leads now, or else its target */
    char stored[AWS_ID_MAX];     /* its target now, which outlasts the instance behind it */
    struct addr shown_address;   /* the address to which a record leads now */
    struct aws_session *session; /* set if the link is in another region or account */
    size_t index;                /* the agent's own number for the link */
};

/* The links, as last read from AWS. */
struct links {
    struct link *items;
    size_t n;
};

enum link_change {
    LINK_TAKE,    /* point the link to this node */
    LINK_RELEASE, /* remove the link from this node */
    LINK_EVICT,   /* remove the link from another node, see `evict_first` */
};

struct link_ops {
    /*! Ask AWS, and add each link with link_add(). Returns 0 or an error. */
    int (*read)(struct ocf_ctx *ctx, struct err *e);

    /*!
     * Set up the call that changes a link.
     *
     * \param[in] dry_run  set up a call that needs the same permission, and changes nothing
     */
    void (*call)(struct ocf_ctx *ctx, const struct link *l, enum link_change change, bool dry_run,
                 struct aws_call *ret);

    /*!
     * Look at the answer to a call, and adjust c->error: set the code to 0 if there was nothing to
     * do, and to -ERR_UNCERTAIN if only a new read can show whether the call worked. `c->write` is
     * false in a dry run. May be NULL.
     */
    void (*settle)(struct ocf_ctx *ctx, const struct link *l, enum link_change change,
                   struct aws_call *c);

    /*!
     * Returns 1 if instance metadata (IMDS) shows all links on this node, 0 if not, or an error.
     * The callback is NULL if IMDS has no information about the agent's links.
     */
    int (*shown_by_imds)(struct ocf_ctx *ctx);

    /*!
     * Run the agent's additional checks after a probe has found that all links lead to this node.
     * May be NULL.
     */
    enum ocf_state (*verify)(struct ocf_ctx *ctx, enum ocf_state local, struct err *why);

    /*! Returns whether a link is that of another resource (see rivals.h), and leads to it. */
    bool (*is_held)(struct ocf_ctx *ctx, const struct link *l, struct rival *r);

    /*! Returns an error if a monitor must leave all links as they are. May be NULL. */
    int (*check_repair)(const struct ocf_ctx *ctx, struct err *e);

    const char *plural;             /* what the links are called in messages, such as "routes" */
    const char *instead_of_dry_run; /* describes the call that replaces a dry run, or NULL */
};

#endif
