/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The questions of the program postgresql about two regions. */
#include "decide/descriptions.h"

#include <inttypes.h>
#include <sys/param.h>

static enum standing
worst_standing(const struct database *own, const struct descriptions *others, size_t *ret_index)
{
    enum standing worst = STANDING_COVERED;

    *ret_index = 0;
    for (size_t i = 0; i < others->n; i++) {
        enum standing s = lineage_standing(own, &others->items[i]);

        if (s > worst) {
            worst = s;
            *ret_index = i;
        }
    }
    return worst;
}

/* The verdict, the standing of the sibling, that of the other region, and the address that has it.
 */
static void
ask_may_take_over(struct facts *f, struct buf *ret)
{
    static const char *const verdicts[] = {[TAKEOVER_YES] = "yes",
                                           [TAKEOVER_WITH_LOSS] = "loss",
                                           [TAKEOVER_NO_REMOTE] = "remote",
                                           [TAKEOVER_NO_SIBLING] = "sibling",
                                           [TAKEOVER_NO_CLUSTER] = "cluster"};
    static const char *const standings[] = {
        [STANDING_COVERED] = "covered", [STANDING_GIVEN_UP] = "given-up",
        [STANDING_SILENT] = "silent",   [STANDING_DIVERGED] = "diverged",
        [STANDING_NEWER] = "newer",     [STANDING_UNREADABLE] = "unreadable",
        [STANDING_ACTIVE] = "active"};
    OCF_DESCRIPTIONS struct descriptions own = fact_readable(f, "own");
    OCF_DESCRIPTIONS struct descriptions sibling = fact_descriptions(f, "sibling");
    OCF_DESCRIPTIONS struct descriptions remote = fact_descriptions(f, "remote");
    size_t index = 0;
    const struct takeover_facts facts = {.is_forced = fact_flag(f, "force"),
                                         .can_promote = fact_flag(f, "can-promote"),
                                         .remote = worst_standing(own.items, &remote, &index),
                                         .sibling = lineage_standing(own.items, sibling.items)};

    BUF_CAT(ret, verdicts[may_take_over(&facts)], " ", standings[facts.sibling], " ",
            standings[facts.remote], " ", remote.addresses[index]);
}

static void
ask_next_epoch(struct facts *f, struct buf *ret)
{
    OCF_DESCRIPTIONS struct descriptions all = fact_descriptions(f, "databases");
    uint64_t highest = fact_number(f, "known");

    for (size_t i = 0; i < all.n; i++) {
        highest = MAX(highest, lineage_highest_epoch(&all.items[i]));
    }
    buf_addf(ret, "%" PRIu64, next_epoch(highest, fact_number(f, "now")));
}

static void
ask_base_of_grant(struct facts *f, struct buf *ret)
{
    OCF_DESCRIPTIONS struct descriptions own = fact_readable(f, "own");

    position_format(ret, lineage_base(own.items));
}

/* The verdict, and an address that does not answer. */
static void
ask_may_release(struct facts *f, struct buf *ret)
{
    static const char *const verdicts[] = {[RELEASE_YES] = "yes",
                                           [RELEASE_NO_CLUSTER] = "cluster",
                                           [RELEASE_NO_COPY] = "copy",
                                           [RELEASE_NO_ANSWER] = "silent"};
    OCF_DESCRIPTIONS struct descriptions all = fact_descriptions(f, "databases");
    struct release_facts facts = {.is_forced = fact_flag(f, "force"),
                                  .is_managed = fact_flag(f, "managed"),
                                  .replicates = fact_flag(f, "replicates"),
                                  .all_answer = true};
    const char *silent = "-";

    for (size_t i = 0; i < all.n; i++) {
        if (all.items[i].role < DATABASE_PASSIVE || is_stray(&all.items[i].record)) {
            facts.all_answer = false;
            silent = all.addresses[i];
        }
    }
    BUF_CAT(ret, verdicts[may_release(&facts)], " ", silent);
}

static void
ask_may_serve(struct facts *f, struct buf *ret)
{
    static const char *const verdicts[] = {
        [ANSWER_UNKNOWN] = "unknown", [ANSWER_NO] = "no", [ANSWER_YES] = "yes"};
    OCF_DESCRIPTIONS struct descriptions own = fact_readable(f, "own");
    OCF_DESCRIPTIONS struct descriptions remote = fact_descriptions(f, "remote");
    const struct serving_facts facts = {
        .has_later_epoch = lineage_has_later_epoch(remote.items, remote.n, own.items),
        .replicates = fact_flag(f, "replicates"),
        .clients_left = fact_answer(f, "clients-left")};

    buf_adds(ret, verdicts[may_serve(&facts)]);
}

static void
ask_may_follow_source(struct facts *f, struct buf *ret)
{
    static const char *const verdicts[] = {[COPY_FOLLOW] = "follow",
                                           [COPY_REWIND] = "rewind",
                                           [COPY_KEEP] = "keep",
                                           [COPY_WAIT] = "wait"};
    OCF_DESCRIPTIONS struct descriptions own = fact_readable(f, "own");
    OCF_DESCRIPTIONS struct descriptions source = fact_readable(f, "source");
    const struct copy_facts facts = {.own = own.items,
                                     .source = source.items,
                                     .shared = fact_position(f, "shared"),
                                     .acknowledged = fact_position(f, "acknowledged")};

    buf_adds(ret, verdicts[lineage_may_follow(&facts)]);
}

static void
ask_may_discard(struct facts *f, struct buf *ret)
{
    static const char *const verdicts[] = {[DISCARD_YES] = "yes",
                                           [DISCARD_WITH_LOSS] = "loss",
                                           [DISCARD_NO_SOURCE] = "no-source",
                                           [DISCARD_NO_FOREIGN] = "foreign",
                                           [DISCARD_NO_LATEST] = "latest"};
    OCF_DESCRIPTIONS struct descriptions own = fact_descriptions(f, "own");
    OCF_DESCRIPTIONS struct descriptions source = fact_descriptions(f, "source");
    const struct copy_facts copy = {
        .own = own.items, .source = source.items, .shared = fact_position(f, "shared")};
    const struct discard_facts facts = lineage_discard_facts(&copy);

    buf_adds(ret, verdicts[may_discard(&facts)]);
}

static void
ask_may_found(struct facts *f, struct buf *ret)
{
    buf_adds(ret, may_found(fact_answer(f, "server"), fact_answer(f, "elsewhere")) ? "yes" : "no");
}

static void
ask_complete_until(struct facts *f, struct buf *ret)
{
    buf_addf(ret, "%" PRIu64,
             lineage_complete_until(fact_flag(f, "remote-copy"), fact_number(f, "written"),
                                    fact_number(f, "certain")));
}

const struct question region_questions[] = {
    {"may-take-over", ask_may_take_over},   {"next-epoch", ask_next_epoch},
    {"base-of-grant", ask_base_of_grant},   {"may-release", ask_may_release},
    {"may-serve", ask_may_serve},           {"may-follow-source", ask_may_follow_source},
    {"may-discard", ask_may_discard},       {"may-found", ask_may_found},
    {"complete-until", ask_complete_until}, {},
};
