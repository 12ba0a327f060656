/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read JSON answers with json-c, and wipe them afterwards, because they may hold credentials. */
#include "base/json.h"

#include <json-c/json.h>
#include <limits.h>

#define DEPTH_MAX 8

/*
 * struct json is another name for struct json_object of json-c. This saves an allocation, and files
 * that include json.h do not need the header of json-c.
 */
static struct json_object *
object_of(const struct json *j)
{
    return (struct json_object *)(uintptr_t)j;
}

/*
 * Whether a text is ASCII. All JSON that AWS sends is ASCII. The check is not left to json-c,
 * because its versions differ: 0.18 refuses invalid UTF-8, and 0.13 accepts it.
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

static int
parse(const char *text, size_t len, enum json_type type, struct json **ret, struct err *e)
{
    const char *what = type == json_type_array ? "array" : "object";
    struct json_tokener *tokener = NULL;
    struct json_object *object = NULL;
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
        json_free((struct json *)object);
        return err_set(e, ERR_MALFORMED, "answer is not a JSON %s", what);
    }
    *ret = (struct json *)object;
    return 0;
}

int
json_parse(const char *text, size_t len, struct json **ret, struct err *e)
{
    return parse(text, len, json_type_object, ret, e);
}

int
json_parse_array(const char *text, size_t len, struct json **ret, struct err *e)
{
    return parse(text, len, json_type_array, ret, e);
}

const struct json *
json_at(const struct json *array, size_t i)
{
    return (const struct json *)json_object_array_get_idx(object_of(array), i);
}

const char *
json_string(const struct json *j, const char *key)
{
    struct json_object *value = json_object_object_get(object_of(j), key);

    return json_object_is_type(value, json_type_string) ? json_object_get_string(value) : NULL;
}

void
json_free(struct json *j)
{
    struct json_object *o = object_of(j);

    if (json_object_is_type(o, json_type_object)) {
        json_object_object_foreach(o, key, value)
        {
            (void)key;
            if (json_object_is_type(value, json_type_string)) {
                explicit_bzero((void *)(uintptr_t)json_object_get_string(value),
                               (size_t)json_object_get_string_len(value));
            }
        }
    }
    (void)json_object_put(o);
}
