/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REGION_RULES_H
#define OCF_AWS_REGION_RULES_H

#include "rules/lineage.h"

/* The rules that the model of two regions runs. */
struct region_rules {
    enum standing (*standing)(const struct database *own, const struct database *other);
    enum takeover_verdict (*take_over)(const struct takeover_facts *f);
    enum release_verdict (*release)(const struct release_facts *f);
    enum answer (*has_later_epoch)(const struct database *others, size_t n,
                                   const struct database *own);
    enum copy_verdict (*follow)(const struct copy_facts *f);
    enum discard_verdict (*discard)(const struct discard_facts *f);
    bool (*found)(enum answer has_server, enum answer leads_elsewhere);
    uint64_t (*complete_until)(bool is_remote_copy, uint64_t written_s, uint64_t certain_s);

    /* The order of steps in the shell. */
    bool asks_before_promotion;
    bool grants_first;       /* otherwise take-over first writes the lineage of a copy */
    bool records_each_grant; /* otherwise only those to a copy */
};

extern const struct region_rules region_rules_now;
extern const struct region_rules region_rules_0_3_0;

#endif
