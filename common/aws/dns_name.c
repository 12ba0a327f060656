/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Convert DNS names to the canonical form that Route 53 uses, so that names can be compared as
 * strings. Also convert canonical names to the form that libc's resolver expects.
 */
#include "aws/dns_name.h"

#include <ctype.h>
#include <stdio.h>

constexpr int LABEL_MAX = 63; /* maximum number of bytes in a label */
constexpr int WIRE_MAX = 255; /* maximum length of a name in a DNS message (RFC 1035) */
#define ESCAPE_LEN 4          /* length of an escape such as "\052" */

/* Read one character or octal escape, and advance *text. Returns the byte, or -1 if invalid. */
static int
take_byte(const char **text)
{
    const char *t = *text;

    if (*t != '\\') {
        *text += 1;
        return *t > ' ' && *t < 0x7f ? *t : -1;
    }
    if (strspn(t + 1, "01234567") < 3 || t[1] > '3') {
        return -1;
    }
    *text += ESCAPE_LEN;
    return (t[1] - '0') * 64 + (t[2] - '0') * 8 + (t[3] - '0');
}

bool
dns_name_canonical(const char *text, char ret[DNS_NAME_MAX])
{
    char found[DNS_NAME_MAX];
    char *out = found;
    size_t wire = 1;

    do {
        size_t label = 0;

        for (; *text != '\0' && *text != '.'; label++) {
            int byte = take_byte(&text);

            if (byte < 0 || label == LABEL_MAX || wire + label + 1 >= WIRE_MAX) {
                return false;
            }
            if (isalnum(byte) || byte == '-' || byte == '_') {
                *out++ = (char)tolower(byte);
            } else {
                out += snprintf(out, ESCAPE_LEN + 1, "\\%03o", (unsigned char)byte);
            }
        }
        if (label == 0) {
            return false;
        }
        wire += label + 1;
        *out++ = '.';
        text += *text == '.' ? 1 : 0;
    } while (*text != '\0');
    *out = '\0';
    memcpy(ret, found, (size_t)(out - found) + 1);
    return true;
}

bool
dns_name_is_within(const char *name, const char *zone)
{
    size_t len = strlen(name);
    size_t zone_len = strlen(zone);

    return len >= zone_len && strcmp(name + len - zone_len, zone) == 0 &&
           (len == zone_len || name[len - zone_len - 1] == '.');
}

void
dns_name_for_resolver(const char *name, char ret[DNS_NAME_MAX])
{
    while (*name != '\0') {
        if (*name == '\\') {
            ret += snprintf(ret, ESCAPE_LEN + 1, "\\%03u", (unsigned char)take_byte(&name));
        } else {
            *ret++ = *name++;
        }
    }
    *ret = '\0';
}
