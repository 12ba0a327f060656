/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FINDING_H
#define OCF_AWS_FINDING_H

#include "base/buffer.h"
#include "findings/catalogue.h"

/*
 * The result of a check: the id of an entry in the catalogue, and the values that its texts name.
 * Code decides by the kind and by values. finding_text.h makes the texts for people.
 */

constexpr int FINDING_VALUE_MAX = 4096; /* a pcmk_host_map for dozens of nodes */

struct finding_value {
    char *name;
    char *text; /* one line of printable ASCII */
};

struct finding {
    const struct finding_kind *kind;
    struct finding_value *values;
    size_t n_values;
};

/* A zeroed struct is an empty list. */
struct findings {
    struct finding *items;
    size_t n;
};

void findings_done(struct findings *list);

#define OCF_FINDINGS OCF_CLEANUP(findings_done)

/*!
 * \brief Add a finding. Use FINDING()
 *
 * \param[in] words  the id, then the name and the text of each value, then nullptr
 *
 * \return the finding; valid until the list changes
 */
struct finding *findings_add(struct findings *list, const char *const *words)
    __attribute__((returns_nonnull));

/* FINDING(list, "id", "name", text, ...). test_findings.py compares id and names with the
 * catalogue. */
#define FINDING(list, ...) findings_add((list), (const char *const[]){__VA_ARGS__, nullptr})

/* A number as the text of a value; valid until the end of the block. */
#define NUMBER(n) finding_number((n), (char[FINDING_NUMBER_MAX]){""})
constexpr int FINDING_NUMBER_MAX = 24;
const char *finding_number(uint64_t n, char ret[FINDING_NUMBER_MAX]);

/*!
 * \brief Add the finding for an error that has no entry of its own; the class of the error decides
 *
 * \param[in] what  what was checked, such as "ec2:DescribeRouteTables"; may be nullptr
 */
struct finding *findings_add_error(struct findings *list, const char *what, const struct err *e)
    __attribute__((returns_nonnull));

/*! \brief Add a copy of a finding of another list. */
struct finding *findings_add_copy(struct findings *list, const struct finding *f)
    __attribute__((returns_nonnull));

/*! \brief Whether two findings have the same kind and values, apart from the \p ignored names. */
bool finding_equals(const struct finding *one, const struct finding *other,
                    const char *const *ignored);

/*! \brief Add copies of the findings of \p more that \p list does not have yet. */
void findings_merge(struct findings *list, const struct findings *more);

/*! \brief Set or replace a value. nullptr stands for "". */
void finding_set(struct finding *f, const char *name, const char *text);

/*! \brief Set the values "error", "advice" and "command" from an error. \p what may be nullptr. */
void finding_set_error(struct finding *f, const char *what, const struct err *e);

/*! \brief Return a value as a number, or 0 if it is none. */
uint64_t finding_get_number(const struct finding *f, const char *name);

/*! \brief Return a value, or "" if the finding has none of this name. */
const char *finding_get(const struct finding *f, const char *name);

bool finding_is(const struct finding *f, const char *id);

/*!
 * \brief The exit code that the finding gives to validate-all
 *
 * A node that cannot be fenced keeps the other nodes from taking over, but not itself. The value
 * "own" marks such a finding of a node about itself.
 */
int finding_exit_code(const struct finding *f);

/*! \brief Return the first finding with the highest exit code; nullptr if all have 0. */
const struct finding *findings_worst_exit(const struct findings *list);

/*! \brief Return the worst severity; SEVERITY_OK for an empty list. */
enum finding_severity findings_severity(const struct findings *list);

/*! \brief Append a finding as the element <finding id="ID" NAME="TEXT" .../>. */
void finding_write(const struct finding *f, struct buf *ret);

/*! \brief Append a list as the element <ocf-aws-findings>. */
void findings_write(const struct findings *list, struct buf *ret);

/*! \brief Add the findings of that element, which may have text around it. False if there is none.
 */
bool findings_parse(struct findings *list, const char *text);

/*! \brief Add the finding of an element <finding>. An id of a later version becomes
 * "newer-finding". */
struct finding *findings_read(struct findings *list, const struct xml_node *element)
    __attribute__((returns_nonnull));

#endif
