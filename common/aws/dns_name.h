/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DNS_NAME_H
#define OCF_AWS_DNS_NAME_H

#include "base/macros.h"

/*
 * DNS names in canonical form, as Route 53 returns them: lower case, with a trailing dot. Every
 * character except a-z, 0-9, '-' and '_' is written as a backslash and three octal digits. Two
 * names are equal when their canonical forms are equal strings.
 * Source: Route 53 Developer Guide, "DNS domain name format".
 */

/* Buffer size for a canonical name in which every byte is escaped. */
constexpr int DNS_NAME_MAX = 1025;

/*!
 * \brief Convert a name to canonical form: "*.Example.com" becomes "\052.example.com."
 *
 * \return false when \p text is not a valid name: it has an empty label, a label of more than 63
 *         bytes, more than 255 bytes in all, an escape that is not a backslash and three octal
 *         digits, a blank, or a character that is not ASCII
 */
bool dns_name_canonical(const char *text, char ret[DNS_NAME_MAX]) OCF_MUST_CHECK;

/*! \brief Return true if \p name is \p zone or a subdomain of it. Both must be canonical. */
bool dns_name_is_within(const char *name, const char *zone);

/*! \brief Convert a canonical name to the form libc's resolver expects (decimal escapes). */
void dns_name_for_resolver(const char *name, char ret[DNS_NAME_MAX]);

#endif
