/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FINDING_TEXT_H
#define OCF_AWS_FINDING_TEXT_H

#include "base/message.h"
#include "findings/finding.h"

/* The texts of a finding, for people. No code reads them. */

constexpr int FINDING_TEXT_MAX = 16384;

/*!
 * \brief Append the text of an element of the catalogue, such as "cause", with the finding's values
 *
 * A finding without values gives the general text, with NAME in place of each value.
 */
void finding_text(const struct finding *f, const char *element, enum language language,
                  struct buf *ret);

/*! \brief Append "CAUSE: COMMAND", or without a command "CAUSE; REMEDY", in English. */
void finding_line(const struct finding *f, struct buf *ret);

/*! \brief Write the longest form of that line that Pacemaker keeps as an exit reason. */
void finding_reason(const struct finding *f, char ret[EXIT_REASON_MAX + 1]);

/*!
 * \brief Set a value to the English text of a phrase of the catalogue, and NAME_phrase to its id
 *
 * The phrase may name the values that \p f has by now. finding_text() translates it by its id.
 *
 * \return \p f
 */
struct finding *finding_set_phrase(struct finding *f, const char *name, const char *phrase);

/* PASSED(list, "phrase", "name", text, ...) adds the finding of a check that has passed. */
#define PASSED(list, phrase, ...)                                                                  \
    finding_set_phrase(FINDING((list), "passed" __VA_OPT__(, ) __VA_ARGS__), "what", (phrase))

/*! \brief Return why an <lrm_rsc_op> has failed: the exit reason of its agent, or a phrase. */
const char *finding_failure_text(const struct xml_node *op, enum language language);

/*! \brief Set a value to that reason. */
void finding_set_failure(struct finding *f, const char *name, const struct xml_node *op);

/*! \brief Choose the day that counts as today, as for a saved cluster. The default is now. */
void finding_set_today(int64_t at_s);

/*! \brief Append a time as "16:37", or as "2027-01-21 16:37" unless it is today. */
void finding_time_text(int64_t at_s, struct buf *ret);

#endif
