/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REGIONS_FILES_H
#define OCF_AWS_POSTGRESQL_REGIONS_FILES_H

#include "regions/region.h"

/* The effects on the files of a node. */

/* It is in the data directory, so a rewind and a new copy bring that of the source. */
#define LINEAGE_FILE "ocf-aws-takeovers"

bool files_is_passive(const struct world *w);

int files_read_state(struct site *s, struct site_state *ret);
int files_store_passive(struct site *s, bool is_passive);
int files_store_origin(struct site *s, size_t source);
int files_store_lineage(struct site *s, const struct database *of);
int files_store_superseded(struct site *s, struct supersession by);
int files_store_replicated(struct site *s, bool is_replicated);
int files_note_intent(struct site *s, const struct grant *next);
int files_drop_intent(struct site *s);

/*! \brief Parse "DIGEST:EPOCH", as a file and the ticket have it. Any other text gives zeros. */
struct supersession supersession_parse(const char *text);

void supersession_format(struct buf *b, struct supersession by);

#endif
