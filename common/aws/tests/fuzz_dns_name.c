/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the parser of domain names, in the forms of users and of Route 53. */
#include "tests/fuzz.h"

#include "aws/dns_name.h"

void
fuzz_run(const char *text, size_t, struct buf *trace)
{
    char name[DNS_NAME_MAX] = "untouched";
    char again[DNS_NAME_MAX];
    char resolver[DNS_NAME_MAX];

    if (!dns_name_canonical(text, name)) {
        FUZZ_CHECK(strcmp(name, "untouched") == 0);
        return;
    }
    FUZZ_CHECK(strlen(name) < DNS_NAME_MAX && name[strlen(name) - 1] == '.');
    FUZZ_CHECK(dns_name_canonical(name, again) && strcmp(name, again) == 0);
    FUZZ_CHECK(dns_name_is_within(name, name));
    for (const char *dot = strchr(name, '.'); dot != nullptr && dot[1] != '\0';
         dot = strchr(dot + 1, '.')) {
        FUZZ_CHECK(dns_name_is_within(name, dot + 1) && !dns_name_is_within(dot + 1, name));
    }
    dns_name_for_resolver(name, resolver);
    FUZZ_CHECK(strlen(resolver) == strlen(name));
    fuzz_word(name);
    fuzz_word(resolver);
    fuzz_say(trace, "%s %s\n", name, resolver);
}
