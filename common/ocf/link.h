/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LINK_H
#define OCF_AWS_LINK_H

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

/* --- for read() ------------------------------------------------------------------------------- */

/*! \brief Add a copy of a link. The text describes the fault, and is ignored for LINK_RIGHT. */
void link_add(struct ocf_ctx *ctx, const struct link *l, const char *format, ...) OCF_PRINTF(3, 4);

/*! \brief Forget all links, and free their memory. */
void link_clear(struct ocf_ctx *ctx);

/* --- for the callbacks of struct ocf_agent ---------------------------------------------------- */

/*! \brief Read the links from AWS into ctx->links. After an error, the list is empty. */
int link_read(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief Call shown_by_imds() of struct link_ops, and wait for IMDS no longer than \p max_ms. */
int link_ask_imds(struct ocf_ctx *ctx, uint64_t max_ms);

/*!
 * \brief Derive the state of the resource from the links that were last read
 *
 * \param[out] why  describes the wrong link that harms clients most; not set for ACTIVE
 *
 * \return ACTIVE if all links are right, DEGRADED if only some lead to this node, ELSEWHERE if none
 *         leads here but one leads to another node, and INACTIVE otherwise
 */
enum ocf_state link_state(const struct ocf_ctx *ctx, struct err *why);

/*!
 * \brief Combine the local state with the answers of IMDS and the API. For use in probe()
 *
 * \param[in]     stop_releases  true if a stop releases all links and leaves no other trace. If the
 *                               local state is UNKNOWN, the links then decide
 * \param[in,out] p              the caller must set p->local, and also p->why if the local state is
 *                               not ACTIVE
 */
void link_probe(struct ocf_ctx *ctx, bool stop_releases, struct ocf_probe *p);

/*!
 * \brief Point the links to this node, with parallel calls. For use in acquire()
 *
 * A failed call does not prevent the other calls.
 *
 * \param[in]  rewrite  see acquire() of struct ocf_agent
 * \param[out] e        the most serious error. Its code is -ERR_REJECTED if AWS has refused some
 *                      calls of an API action but accepted others
 */
enum ocf_acquired link_take(struct ocf_ctx *ctx, bool rewrite, struct err *e);

/*! \brief As link_take() without a rewrite, for each link i for which \p is_chosen[i] is true. */
enum ocf_acquired link_take_chosen(struct ocf_ctx *ctx, const bool *is_chosen, struct err *e);

/*! \brief Whether a list such as ctx->left_links has a link, with its present target. */
bool link_is_listed(const struct buf *list, const struct link *l);

/*! \brief Release the links that led to this node in the last read. For use in release_remote(). */
int link_release(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Use dry runs to test whether this node may change the links. For use in preflight()
 *
 * Links that already lead to this node are tested too, because the next failover may need the
 * permission. Calls with the same result are reported in one finding.
 *
 * \return true if AWS would allow all calls
 */
bool link_try(struct ocf_ctx *ctx, enum link_change change);

#endif
