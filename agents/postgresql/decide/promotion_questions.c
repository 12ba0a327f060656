/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The command lines of position.h and promotion.h. */
#include "base/memory.h"
#include "decide/question.h"

/* Pacemaker supports no more nodes in a cluster. */
constexpr int RECORDS_MAX = 32;

struct records {
    struct promotion own;
    struct promotion others[RECORDS_MAX];
    struct record_facts facts;
};

static void
read_records(struct facts *f, struct records *r)
{
    static const char *const roles[] = {[CLUSTER_ROLE_UNKNOWN] = "unknown",
                                        [CLUSTER_ROLE_STANDBY] = "standby",
                                        [CLUSTER_ROLE_FOLLOWER] = "follower",
                                        [CLUSTER_ROLE_ACTIVE] = "active",
                                        nullptr};
    OCF_FREE char *lines = must_have(strdup(fact_text(f, "others")));
    size_t n = 0;

    /* A damaged file must not hold up a failover, so it counts as missing. */
    if (!promotion_parse(fact_text(f, "own"), &f->memory, &r->own)) {
        r->own = (struct promotion){};
    }
    for (char *rest = lines; rest != nullptr && n < RECORDS_MAX; n++) {
        char *line = strsep(&rest, "\n");

        (void)strsep(&line, " ");
        r->others[n] = to_promotion(f, "others", line == nullptr ? "" : line);
    }
    r->facts = (struct record_facts){.self = fact_text(f, "self"),
                                     .end = fact_position(f, "end"),
                                     .has_written = fact_flag(f, "written"),
                                     .role = (enum cluster_role)fact_word(f, "role", roles),
                                     .own = &r->own,
                                     .others = r->others,
                                     .n_others = n};
}

static void
ask_review_record(struct facts *f, struct buf *ret)
{
    struct records r = {};

    read_records(f, &r);
    const struct promotion p = review_record(&r.facts);

    promotion_format(ret, &p);
}

static void
ask_record_promotion(struct facts *f, struct buf *ret)
{
    struct records r = {};

    read_records(f, &r);
    const struct promotion p = record_promotion(&r.facts, fact_number(f, "now"));

    promotion_format(ret, &p);
}

static void
ask_is_later(struct facts *f, struct buf *ret)
{
    buf_adds(ret, is_later(fact_position(f, "position"), fact_position(f, "than")) ? "yes" : "no");
}

static void
ask_shared_end(struct facts *f, struct buf *ret)
{
    position_format(ret, shared_end(fact_position(f, "theirs"), fact_position(f, "ours")));
}

const struct question promotion_questions[] = {
    {"is-later", ask_is_later},
    {"shared-end", ask_shared_end},
    {"review-record", ask_review_record},
    {"record-promotion", ask_record_promotion},
    {},
};
