/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the replacement of values in recordings. The input is a document, a form and a path. */
#include "tests/fuzz.h"

#include "aws/anonymize.h"

constexpr int TEXT_MAX = 1024 * 1024;
#define SECRET "Zq7Zq7"

FUZZ_XML_MUTATOR

/* No text before or after a secret may let it pass in an element that is not a keyword. */
static void
hide_secret(const char *element, const char *text)
{
    OCF_BUF struct buf seen = BUF_INIT_SECRET(TEXT_MAX);
    OCF_BUF struct buf xml = BUF_INIT(TEXT_MAX);
    OCF_BUF struct buf out = BUF_INIT(TEXT_MAX);

    BUF_CAT(&xml, "<", element, ">");
    buf_add_xml(&xml, text);
    buf_adds(&xml, SECRET);
    buf_add_xml(&xml, text + strlen(text) / 2);
    BUF_CAT(&xml, "</", element, ">");
    anonymize_xml(&seen, xml.data, xml.len, &out);
    FUZZ_CHECK(strstr(buf_str(&out), SECRET) == nullptr);
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    OCF_BUF struct buf seen = BUF_INIT_SECRET(TEXT_MAX);
    OCF_BUF struct buf out = BUF_INIT(TEXT_MAX);
    OCF_XML struct xml_document *doc = nullptr;

    anonymize_xml(&seen, text, len, &out);
    if (out.len > 0 && out.data[0] == '<' && !out.overflowed) {
        FUZZ_CHECK(xml_parse(out.data, out.len, &doc, nullptr) == 0);
    }
    anonymize_form(&seen, text, &out);
    anonymize_path(&seen, text, &out);
    fuzz_say(trace, "%s\n", buf_str(&out));
    hide_secret("Message", text);
    hide_secret("SessionToken", text);
}
