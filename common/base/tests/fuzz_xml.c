/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the XML parser: visit each element with every function, and wipe all texts. */
#include "tests/fuzz.h"

#include "base/xml.h"

FUZZ_XML_MUTATOR

constexpr int ELEMENTS_MAX = 4096;
constexpr int SHARED_MAX = 3;

static size_t
walk(const struct xml_node *n, size_t seen, struct buf *trace)
{
    for (; n != nullptr && seen < ELEMENTS_MAX; n = xml_next(n)) {
        const char *text = xml_text(n, "");

        FUZZ_CHECK(text != nullptr && xml_is(n, "", text) && xml_find(n, "") == n);
        if (xml_first(n) != nullptr && strchr(xml_name(xml_first(n)), '/') == nullptr) {
            FUZZ_CHECK(xml_find(n, xml_name(xml_first(n))) == xml_first(n));
        }
        fuzz_say(trace, "%s=%s\n", xml_name(n), text);
        seen = walk(xml_first(n), seen + 1, trace);
    }
    return seen;
}

static void
check_wiped(const struct xml_node *n, size_t depth)
{
    for (; n != nullptr && depth > 0; n = xml_next(n)) {
        const char *text = xml_text(n, "");

        /* The library shares white space and texts as short as these; they are no secrets. */
        FUZZ_CHECK(strlen(text) <= SHARED_MAX || text[strspn(text, " \t\r\n")] == '\0');
        check_wiped(xml_first(n), depth - 1);
    }
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    OCF_XML struct xml_document *x = nullptr;
    struct err e = {};
    int rc = xml_parse(text, len, &x, &e);

    if (rc < 0) {
        FUZZ_CHECK(x == nullptr);
        fuzz_error(trace, rc, &e);
        return;
    }
    FUZZ_CHECK(xml_root(x, nullptr) != nullptr);
    FUZZ_CHECK(xml_root(x, xml_name(xml_root(x, nullptr))) == xml_root(x, nullptr));
    (void)walk(xml_root(x, nullptr), 0, trace);
    xml_wipe(x);
    check_wiped(xml_root(x, nullptr), 64);
}
