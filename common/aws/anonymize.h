/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ANONYMIZE_H
#define OCF_AWS_ANONYMIZE_H

#include "base/buffer.h"

/*
 * Append parts of requests and answers to a buffer, with a placeholder for each value that is not
 * known to be harmless. Placeholders are numbered in the order in which their values first appear,
 * so nothing can be computed from them. Equal values get equal numbers.
 *
 * In all functions \p seen holds the values that have a number. Pass the same secret buffer for
 * texts that must fit each other. If it is full, \p out is marked as overflowed.
 */

/*! \brief Append one value, such as that of a header. */
void anonymize_value(struct buf *seen, const char *value, struct buf *out);

/*! \brief Append a form or a query string, "NAME=VALUE&...". The names are not replaced. */
void anonymize_form(struct buf *seen, const char *form, struct buf *out);

/*! \brief Append the path of a URL with its query string. */
void anonymize_path(struct buf *seen, const char *path, struct buf *out);

/*!
 * \brief Append the elements of an XML document, one on each line
 *
 * Attributes and comments are left out. Any other text becomes "(not XML)".
 */
void anonymize_xml(struct buf *seen, const char *text, size_t len, struct buf *out);

#endif
