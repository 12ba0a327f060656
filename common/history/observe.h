/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HISTORY_OBSERVE_H
#define OCF_AWS_HISTORY_OBSERVE_H

#include "cluster/services.h"
#include "history/record.h"

/*
 * Derive events from a series of CIBs. These functions read no clock and run no program. All that
 * they remember is in the record, so another node can go on in the middle of an event:
 *
 *   <state version by cursor input dc admin_epoch epoch num_updates>
 *     <trouble node at silence timed planned fenced>                  a node that may be fenced
 *       <cause/> <step/>                                              the wait before the fencing
 *     </trouble>...
 *     <service id name node members parameters seen verb>             as it last ran; or no node
 *       <open since decided>                                          the event that may follow
 *         <cause/> <trouble/>
 *         <op key name resource node second after ms call inconclusive><cause/></op>...
 *       </open>
 *     </service>...
 *   </state>
 *
 * An <open> without `since` only holds the reason that the service would have to leave.
 */

/* One CIB of the series. */
struct sight {
    const struct cib *cib;
    uint64_t at_ms;
    bool is_input;   /* of the scheduler, so a transition began at that time */
    bool is_gapless; /* the series has all inputs of the scheduler before this CIB */
    /* The time from a node's last heartbeat until Corosync has given it up; 0 if unknown. */
    uint64_t silence_ms;
    const struct xml_node *verbs; /* see store_fetch_verbs() */
    uint64_t ring_ms; /* when the membership has last changed, maybe after this CIB; 0 if unknown */
};

struct fencing {
    const char *target;
    const char *executor;  /* "" if unknown */
    const char *requester; /* a program; "" for the cluster itself */
    const char *origin;    /* the node of that program */
    uint64_t at_ms;
};

/* XPath condition: a failure in <lrm_rsc_op> that no start or stop has followed. */
#define IS_OPEN_FAILURE                                                                            \
    "[@id=concat(../@id,'_last_failure_0')][@rc-code!=190 and @rc-code!=191]"                      \
    "[not(../*[@id=concat(../@id,'_last_0')]/@call-id > @call-id)]"

/* --- observe.c --- */

/*! \brief Bring <state> up to a CIB, and add the events that have ended to its parent. */
void observe_cib(const struct xml_node *state, const struct sight *now);

/* --- troubles.c --- */

/*! \brief Note the nodes that are lost or must be fenced. */
void troubles_observe(const struct xml_node *state, const struct sight *now);

/*! \brief Add the event of a fencing, unless it is known. Call it before the CIBs that follow. */
void troubles_note_fencing(const struct xml_node *state, const struct fencing *f);

/*!
 * \brief Add a better account of a fencing in \p shared, if only \p state has its reason
 *
 * A DC may be fenced for a failure that no other node has recorded, and tells it when it is back.
 * Its fencer does not know the fencing yet at that time.
 */
void troubles_explain_fencing(const struct xml_node *state, const struct xml_node *shared);

/*! \brief Pass the cause and beginning of such an account on to the events of the services. */
void troubles_explain_services(const struct xml_node *root);

/*! \brief Copy the trouble of a node that has a part of the service into its <open>. */
void troubles_attach(const struct xml_node *state, const struct xml_node *service);

/*! \brief Add the steps of detection and fencing to an event. */
void troubles_add_steps(const struct xml_node *trouble, const struct xml_node *event);

/* --- causes.c --- */

/*! \brief Compute a digest of the parameters of a service. */
void causes_digest(const struct service *s, char ret[RECORD_ID_SIZE]);

/*! \brief Return "disabled" or "ticket" if a primitive may run nowhere, else nullptr. */
const char *causes_of_stop(const struct cib *c, const struct xml_node *resource);

/*! \brief Add the <cause> for a failed <lrm_rsc_op>. */
void causes_add_failure(const struct xml_node *parent, const char *node, const struct xml_node *op);

/*! \brief Add a <cause> to <open> if the CIB has a reason to stop the healthy service. */
void causes_add_intent(const struct cib *c, const struct service *s,
                       const struct xml_node *service);

/*! \brief Add and return a <cause> if a resource that the service needs has started meanwhile. */
const struct xml_node *causes_add_dependency(const struct cib *c, const struct service *s,
                                             const struct xml_node *service, uint64_t began_ms,
                                             uint64_t ended_ms);

/* --- account.c --- */

/*!
 * \brief Add the event that the <open> of a service describes
 *
 * \param[in] to  the node that runs the service now; "" if it is stopped on purpose
 *
 * \return false if nothing was added, because the stop may yet turn out to be part of a restart
 */
bool account_add(const struct service *s, const struct xml_node *service, const char *to,
                 const struct sight *now);

#endif
