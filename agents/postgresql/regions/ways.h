/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REGIONS_WAYS_H
#define OCF_AWS_POSTGRESQL_REGIONS_WAYS_H

#include "regions/region.h"

/*
 * The ways are the resources that lead clients to this region. The agents' end of this is
 * common/ocf/region_guard.h.
 */

/*! \brief Return the ways in region.cib, up to nullptr. Free the result. */
const struct xml_node **ways_select(const struct site *s);

/*!
 * \brief Ask AWS, and append a line "RESOURCE/PLACE" for each region and hosted zone that answers
 *
 * \param[in] here  selects those that lead to this region, or else those that lead elsewhere
 */
int ways_locate(struct site *s, bool here, struct buf *ret) OCF_MUST_CHECK;

/*! \brief Record the places that lead the clients here, unless that was done a short time ago. */
int ways_note_reached(struct site *s, uint64_t epoch) OCF_MUST_CHECK;

void ways_unguard(void);

/* These are effects. */
int ways_guard(struct site *s);
int ways_forget_failures(struct site *s);
int ways_have_clients_left(struct site *s, uint64_t epoch, bool asks_aws, enum answer *ret);
int ways_would_promote(struct site *s, bool *ret);

#endif
