/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_JSON_H
#define OCF_AWS_JSON_H

#include "base/error.h"

/*
 * A parsed JSON object or array, read-only. IMDS and the container credentials endpoint send JSON.
 */
struct json;

/*!
 * \brief Parse a JSON object, which may have at most 8 levels
 *
 * \param[out] ret  unchanged on failure; free with json_free()
 *
 * \return 0 or -ERR_MALFORMED
 */
int json_parse(const char *text, size_t len, struct json **ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Parse a JSON array. Parameters and errors as json_parse(). */
int json_parse_array(const char *text, size_t len, struct json **ret, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief The element at a position of an array, valid until json_free() of the array; NULL: the
 * array is shorter
 */
const struct json *json_at(const struct json *array, size_t i);

/*! \brief The string value of \p key, valid until json_free(); NULL: \p key has no string value. */
const char *json_string(const struct json *j, const char *key);

/*! \brief Wipe the object's strings, which may be secret, and free it. \p j may be NULL. */
void json_free(struct json *j);

static inline void
json_free_p(struct json **j)
{
    json_free(*j);
}

#define OCF_JSON OCF_CLEANUP(json_free_p)

#endif
