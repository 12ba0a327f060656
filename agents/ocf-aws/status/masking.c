/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Remove the secrets from a whole report: from text line by line, and from XML value by value. */
#include "status/masking.h"

#include "base/text.h"
#include "status/secrets.h"

#define SNAPSHOT_BEGIN "\n<snapshot "
#define SNAPSHOT_END   "</snapshot>"

static bool add_xml(const struct secrets *s, const char *text, size_t len, struct buf *ret);

/* Such a line must stay XML, because `ocf-aws status --from` reads it. */
static bool
is_own_xml(const char *line)
{
    return text_begins_with(line, "<finding ") || text_begins_with(line, "<sender ") ||
           text_begins_with(line, "<history>");
}

static void
add_lines(const struct secrets *s, const char *text, size_t len,
          struct buf *ret) /* NOLINT(misc-no-recursion) */
{
    OCF_BUF struct buf copy = BUF_INIT_SECRET(len + 1);

    buf_add(&copy, text, len);
    for (char *rest = copy.data; rest != nullptr;) {
        const char *line = strsep(&rest, "\n");

        if (!is_own_xml(line) || !add_xml(s, line, strlen(line), ret)) {
            secrets_mask(s, line, ret);
        }
        buf_adds(ret, rest == nullptr ? "" : "\n");
    }
}

/* Names and references hold the snapshot together, even if a password equals one of them. */
static bool
is_structure(const char *attribute)
{
    static const char *const names[] = {
        "id",    "id-ref",   "name",      "uname",         "node",    "on",    "on_node",
        "class", "provider", "type",      "resource",      "rsc",     "first", "then",
        "kind",  "with-rsc", "operation", "operation_key", "devices", "target"};

    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        if (strcmp(attribute, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* Whether the value of an element is masked as a whole. */
static bool
has_secret_value(const struct xml_node *n)
{
    const char *name = cib_attribute(n, "name");

    if (strcmp(xml_name(n), "nvpair") != 0) {
        return strcmp(xml_name(n), "recipient") == 0;
    }
    /* The attributes of ocf-aws name resources and findings, and decide the verdict. */
    if (text_begins_with(name, "aws-")) {
        return false;
    }
    if (xml_select(n, "ancestor::status") != nullptr) {
        return text_begins_with(name, "#digests") || secrets_is_name(name);
    }
    return secrets_may_be_in(name, cib_attribute(n, "value"));
}

static void
mask_element(const struct secrets *s, const struct xml_node *n) /* NOLINT(misc-no-recursion) */
{
    const char *name = nullptr;

    for (size_t i = 0; (name = xml_attribute_name(n, i)) != nullptr; i++) {
        OCF_BUF struct buf masked = BUF_INIT(CIB_OUTPUT_MAX);
        const char *value = cib_attribute(n, name);

        if (is_structure(name)) {
            continue;
        }
        /* A short password can be guessed from a digest of the parameters. */
        if (strstr(name, "digest") != nullptr ||
            (strcmp(name, "value") == 0 && has_secret_value(n))) {
            buf_adds(&masked, text_begins_with(name, "digest") ? "" : SECRET_MASK);
        } else {
            add_lines(s, value, strlen(value), &masked);
        }
        if (strcmp(value, buf_str(&masked)) != 0) {
            xml_set_attribute(n, name, buf_str(&masked));
        }
    }
    for (const struct xml_node *child = xml_first(n); child != nullptr; child = xml_next(child)) {
        mask_element(s, child);
    }
}

/* Returns false, and appends nothing, if the text is not XML. */
static bool
add_xml(const struct secrets *s, const char *text, size_t len,
        struct buf *ret) /* NOLINT(misc-no-recursion) */
{
    OCF_XML struct xml_document *x = nullptr;

    if (xml_parse(text, len, &x, nullptr) < 0) {
        return false;
    }
    mask_element(s, xml_root(x, nullptr));
    (void)xml_write(xml_root(x, nullptr), ret);
    return true;
}

void
masking_add(const struct cib *c, const char *report, bool spares_output, struct buf *ret)
{
    OCF_SECRETS struct secrets s = {.spares_output = spares_output};
    const char *begin = nullptr;

    if (c->root != nullptr) {
        secrets_collect(c, &s);
    }
    while ((begin = strstr(report, SNAPSHOT_BEGIN)) != nullptr) {
        const char *end = strstr(++begin, SNAPSHOT_END);

        add_lines(&s, report, (size_t)(begin - report), ret);
        report = end == nullptr ? begin + strlen(begin) : end + strlen(SNAPSHOT_END);
        if (!add_xml(&s, begin, (size_t)(report - begin), ret)) {
            buf_adds(ret, "The snapshot is left out, because it cannot be read to mask it.");
        }
    }
    add_lines(&s, report, strlen(report), ret);
}
