/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_SITE_FACTS_H
#define OCF_AWS_POSTGRESQL_SITE_FACTS_H

#include "actions/effects.h"
#include "actions/site.h"

/* The steps that the actions of two regions share. */

/* What one action has found out so far. */
struct survey {
    struct site_state state;
    struct ticket ticket;
    bool is_recalled; /* the ticket may have changed since an earlier watch */
    struct copy_view copy;
    struct data_view data;
    struct database peers[PEERS_MAX];
};

static inline bool
is_granted_to(const struct ticket *t, uint64_t digest)
{
    return t->is_granted && t->digest == digest;
}

/*! \brief Read the state and the ticket. */
int survey_begin(struct site *s, struct survey *v) OCF_MUST_CHECK;

bool may_be_member(const struct survey *v);

/*! \brief Return the epoch by which this data is known to be superseded, or 0. */
uint64_t superseding_epoch(const struct survey *v);

/*! \brief Return the highest epoch that this node and the peers from \p first on know. */
uint64_t highest_epoch(const struct site *s, const struct survey *v, size_t first);

/*! \brief Return the highest standing in the other region, and which peer has it. */
enum standing remote_standing(const struct site *s, const struct survey *v, size_t *ret_peer);

/*! \brief Whether a database of the other region has a role from \p least to \p most. */
bool has_remote(const struct site *s, const struct survey *v, enum database_role least,
                enum database_role most);

/*! \brief Return the facts for a verdict on the record of v->data. */
struct record_facts survey_record_facts(const struct site *s, const struct survey *v);

/*! \brief Read the data, review its record, and describe this node as a passive one with v->copy.
 */
int survey_own(struct site *s, struct survey *v) OCF_MUST_CHECK;

/*! \brief Describe the peers, and return that with the active database, or NO_PEER. */
size_t survey_source(struct site *s, struct survey *v);

/*! \brief Start the copy anew. It replicates from \p source, unless that is NO_PEER. */
int restart_copy(struct site *s, struct survey *v, size_t source) OCF_MUST_CHECK;

#endif
