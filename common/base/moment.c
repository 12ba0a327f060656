/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "base/moment.h"

#include "base/parse.h"

#include <ctype.h>
#include <sys/param.h>
#include <time.h>

constexpr uint64_t HOURS_PER_DAY = 24;
constexpr size_t AGE_MAX = 16;

/* A number without a unit is more likely a date without its dashes. */
static bool
parse_age(const char *text, uint64_t *ret_s)
{
    const size_t len = strlen(text);
    char hours[AGE_MAX + 1] = "";
    uint64_t ms = 0;

    if (len == 0 || len > AGE_MAX || !isalpha((unsigned char)text[len - 1])) {
        return false;
    }
    const bool is_days = tolower((unsigned char)text[len - 1]) == 'd';

    memcpy(hours, text, len - 1);
    hours[len - 1] = 'h';
    if (!parse_duration(is_days ? hours : text, &ms)) {
        return false;
    }
    *ret_s = ms / 1000 * (is_days ? HOURS_PER_DAY : 1);
    return true;
}

static bool
apply_zone(const struct tm *given, const char *zone, time_t *ret)
{
    struct tm local = *given;
    struct tm universal = *given;
    struct tm offset = {};
    const char *end = strptime(zone, "%z", &offset);

    *ret = timegm(&universal);
    /* timegm() has changed an invalid date, such as February 30. */
    if (universal.tm_mday != given->tm_mday) {
        return false;
    }
    if (strcmp(zone, "UTC") == 0 || (end != nullptr && *end == '\0')) {
        *ret -= offset.tm_gmtoff;
        return true;
    }
    local.tm_isdst = -1;
    *ret = mktime(&local);
    return zone[0] == '\0' || strcmp(zone, local.tm_zone) == 0;
}

bool
moment_parse(const char *text, uint64_t now_s, uint64_t *ret_s)
{
    static const char *const formats[] = {"%FT%T", "%F %T", "%FT%R", "%F %R", "%F"};
    uint64_t age_s = 0;

    if (parse_age(text, &age_s)) {
        *ret_s = now_s - MIN(age_s, now_s);
        return true;
    }
    for (size_t i = 0; i < ARRAY_LEN(formats); i++) {
        struct tm given = {};
        const char *zone = strptime(text, formats[i], &given);
        time_t moment = 0;

        if (zone != nullptr && apply_zone(&given, zone + strspn(zone, " "), &moment) &&
            moment >= 0) {
            *ret_s = (uint64_t)moment;
            return true;
        }
    }
    return false;
}
