/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Parse numbers, durations, Booleans and times, and reject all else. Callers check the range. */
#include "base/parse.h"

#include <errno.h>
#include <stdckdint.h>
#include <string.h>
#include <strings.h>
#include <time.h>

/*
 * Parse the decimal digits at the start of a text, and return the rest of the text. Returns nullptr
 * if there are no digits or if the number exceeds 64 bits.
 */
static const char *
parse_digits(const char *text, uint64_t *ret)
{
    char *rest = nullptr;

    errno = 0;
    *ret = strtoull(text, &rest, 10);
    return *text >= '0' && *text <= '9' && errno == 0 ? rest : nullptr;
}

bool
parse_number(const char *text, uint64_t *ret)
{
    uint64_t value = 0;
    const char *rest = parse_digits(text, &value);

    if (rest == nullptr || *rest != '\0') {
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
    uint64_t us = 0; /* the result must leave room for calculations with it */
    const char *unit = parse_digits(text, &value);

    if (unit != nullptr && unit[strspn(unit, " ")] != '\0') {
        unit += strspn(unit, " ");
    }
    for (size_t i = 0; unit != nullptr && i < ARRAY_LEN(units); i++) {
        if (strcasecmp(unit, units[i].name) == 0 && !ckd_mul(&us, value, units[i].ms * 1000)) {
            *ret_ms = us / 1000;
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

int64_t
parse_utc_time(const char *text)
{
    struct tm tm = {};
    const char *end = strptime(text, "%Y-%m-%dT%H:%M:%S", &tm);
    struct tm date = {.tm_year = tm.tm_year, .tm_mon = tm.tm_mon, .tm_mday = tm.tm_mday};

    /* Detect an invalid date such as February 30, which timegm() changes to March 2. */
    (void)timegm(&date);
    if (end == nullptr || date.tm_mday != tm.tm_mday) {
        return 0;
    }
    if (*end == '.') {
        end += 1 + strspn(end + 1, "0123456789");
    }
    return strcmp(end, "Z") == 0 || strcmp(end, "+00:00") == 0 ? (int64_t)timegm(&tm) : 0;
}
