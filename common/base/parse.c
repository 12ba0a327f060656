/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Parse numbers, durations and Booleans, and reject anything else. The callers check the range. */
#include "base/parse.h"

#include <errno.h>
#include <strings.h>

/*
 * Parse the decimal digits at the start of a text, and return the rest of the text. Returns NULL if
 * there are no digits or if the number exceeds 64 bits.
 */
static const char *
parse_digits(const char *text, uint64_t *ret)
{
    char *rest = NULL;

    errno = 0;
    *ret = strtoull(text, &rest, 10);
    return *text >= '0' && *text <= '9' && errno == 0 ? rest : NULL;
}

bool
parse_number(const char *text, uint64_t *ret)
{
    uint64_t value = 0;
    const char *rest = parse_digits(text, &value);

    if (rest == NULL || *rest != '\0') {
        return false;
    }
    *ret = value;
    return true;
}

bool
parse_duration(const char *text, uint64_t *ret_ms)
{
    static const struct {
        const char *name;
        uint64_t ms;
    } units[] = {{"", 1000},   {"s", 1000},    {"sec", 1000},  {"ms", 1},      {"msec", 1},
                 {"m", 60000}, {"min", 60000}, {"h", 3600000}, {"hr", 3600000}};
    uint64_t value = 0;
    const char *unit = parse_digits(text, &value);

    if (unit != NULL && unit[strspn(unit, " ")] != '\0') {
        unit += strspn(unit, " ");
    }
    for (size_t i = 0; unit != NULL && i < ARRAY_LEN(units); i++) {
        if (strcasecmp(unit, units[i].name) == 0 && value <= UINT64_MAX / units[i].ms / 1000) {
            *ret_ms = value * units[i].ms;
            return true;
        }
    }
    return false;
}

bool
parse_boolean(const char *text, bool *ret)
{
    static const char *const yes[] = {"true", "yes", "on", "y", "1"};
    static const char *const no[] = {"false", "no", "off", "n", "0"};

    for (size_t i = 0; i < ARRAY_LEN(yes); i++) {
        bool is_yes = strcasecmp(text, yes[i]) == 0;

        if (is_yes || strcasecmp(text, no[i]) == 0) {
            *ret = is_yes;
            return true;
        }
    }
    return false;
}
