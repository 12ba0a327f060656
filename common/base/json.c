/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read JSON answers with json-c, and wipe them afterwards, because they may hold credentials. */
#include "base/json.h"

#include <json-c/json.h>
#include <limits.h>

constexpr int DEPTH_MAX = 8;

/*
 * Check that a text is ASCII, as all JSON from AWS is. json-c cannot be relied on for this check,
 * because older versions such as 0.13 accept even invalid UTF-8.
 */
static bool
is_ascii(const char *text, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        if (text[i] <= '\0' || text[i] > '~') {
            return false;
        }
    }
    return true;
}

int
json_parse(const char *text, size_t len, enum json_shape shape, struct json_object **ret,
           struct err *e)
{
    enum json_type type = shape == JSON_ARRAY ? json_type_array : json_type_object;
    const char *what = json_type_to_name(type);
    struct json_tokener *tokener = nullptr;
    struct json_object *object = nullptr;
    bool complete = false;

    if (len == 0 || len > INT_MAX) {
        return err_set(e, ERR_MALFORMED, "empty answer where a JSON %s is expected", what);
    }
    tokener = must_have(json_tokener_new_ex(DEPTH_MAX));
    json_tokener_set_flags(tokener, JSON_TOKENER_STRICT);
    object = json_tokener_parse_ex(tokener, text, (int)len);
    complete = is_ascii(text, len) && json_tokener_get_error(tokener) == json_tokener_success;
    json_tokener_free(tokener);
    if (!complete || !json_object_is_type(object, type)) {
        json_done(&object);
        return err_set(e, ERR_MALFORMED, "answer is not a JSON %s", what);
    }
    *ret = object;
    return 0;
}

const struct json_object *
json_at(const struct json_object *array, size_t i)
{
    return json_object_array_get_idx(array, i);
}

const char *
json_string(const struct json_object *j, const char *key)
{
    struct json_object *value = json_object_object_get(j, key);

    return json_object_is_type(value, json_type_string) ? json_object_get_string(value) : nullptr;
}

void
json_done(struct json_object **j)
{
    if (json_object_is_type(*j, json_type_object)) {
        json_object_object_foreach(*j, key, value)
        {
            (void)key;
            if (json_object_is_type(value, json_type_string)) {
                explicit_bzero((void *)(uintptr_t)json_object_get_string(value),
                               (size_t)json_object_get_string_len(value));
            }
        }
    }
    (void)json_object_put(OCF_STEAL(*j));
}
