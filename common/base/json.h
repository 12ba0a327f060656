/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_JSON_H
#define OCF_AWS_JSON_H

#include "base/error.h"

/*
 * A parsed JSON object or array. IMDS and the container credentials endpoint send JSON. The type
 * belongs to json-c, but only json.c calls that library.
 */
struct json_object;

enum json_shape { JSON_OBJECT, JSON_ARRAY };

/*!
 * \brief Parse a JSON object or array, which may have at most 8 levels
 *
 * \param[out] ret  unchanged on failure; free with json_done()
 *
 * \return 0 or -ERR_MALFORMED
 */
int json_parse(const char *text, size_t len, enum json_shape shape, struct json_object **ret,
               struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Return element \p i of an array, or nullptr if the array is too short. The array owns the
 *        element.
 */
const struct json_object *json_at(const struct json_object *array, size_t i);

/*! \brief Return the string value of \p key, or nullptr if there is none. \p j owns the string. */
const char *json_string(const struct json_object *j, const char *key);

/*! \brief Free an object, if any. Its strings are wiped first, as they may hold secrets. */
void json_done(struct json_object **j);

#define OCF_JSON OCF_CLEANUP(json_done)

#endif
