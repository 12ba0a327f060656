/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TRANSLATION_H
#define OCF_AWS_TRANSLATION_H

#include "findings/finding_text.h"

/* A format in English and in Japanese. The build makes the table from ja.po. */
struct translation {
    const char *english;  /* has only %s; NULL ends the table */
    const char *japanese; /* has %s, or %1$s to %9$s */
};

extern const struct translation translations[];

/*!
 * \brief Append an English message of ocf-aws in a language
 *
 * Parts that ja.po does not know, such as the words of AWS or of a later version, stay as they are.
 */
void translation_add(enum language language, const char *message, struct buf *ret);

#endif
