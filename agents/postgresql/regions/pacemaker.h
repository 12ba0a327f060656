/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REGIONS_PACEMAKER_H
#define OCF_AWS_POSTGRESQL_REGIONS_PACEMAKER_H

#include "regions/region.h"

/* The effects on the cluster of this region: its ticket and its attributes. */

/* The database runs only on nodes with this attribute. */
#define MEMBER_ATTRIBUTE(r) PATH("%s-member", (r)->db->resource)

/*! \brief Run one of Pacemaker's tools, which has a minute. \p output may be nullptr. */
int pacemaker_run(struct site *s, const char *const argv[], struct buf *output) OCF_MUST_CHECK;

/*! \brief Read region.cib anew. */
int pacemaker_read_cib(struct site *s) OCF_MUST_CHECK;

int pacemaker_read_ticket(struct site *s, struct ticket *ret);
bool pacemaker_recall_ticket(struct site *s, struct ticket *ret);
int pacemaker_grant(struct site *s, uint64_t epoch, uint64_t digest);
int pacemaker_revoke(struct site *s, const struct supersession *why);
int pacemaker_read_cluster(struct site *s, struct cluster_state *ret);
int pacemaker_set_member(struct site *s, size_t peer, bool is_member);
int pacemaker_ask_turn(struct site *s, enum turn what, bool *ret_is_alone);
int pacemaker_end_turn(struct site *s, enum turn what);
int pacemaker_read_shown(struct site *s, enum shown ret[PEER_REMOTE]);
int pacemaker_show(struct site *s, enum shown state, uint64_t complete_s);

/*! \brief Let the next watches recall the ticket that this one has read, or forbid that. */
void pacemaker_note_ticket(struct site *s, bool may_be_recalled);

/*! \brief Forget what was shown and read last, as the cluster may have done. */
void pacemaker_forget(struct site *s);

/*! \brief Remove the attribute of pacemaker_show(). */
int pacemaker_show_nothing(struct site *s) OCF_MUST_CHECK;

#endif
