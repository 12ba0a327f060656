/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read the catalogue of findings when it is first needed. A healthy monitor never needs it. */
#include "findings/catalogue.h"

#include "base/array.h"
#include "base/parse.h"

#include <stdio.h>

extern const char catalogue_xml[]; /* written by the Makefile */

static const char *const scopes[] = {[SCOPE_RESOURCE] = "resource",
                                     [SCOPE_NODE] = "node",
                                     [SCOPE_FENCING] = "fencing",
                                     [SCOPE_CLUSTER] = "cluster"};
static const char *const severities[] = {[SEVERITY_OK] = "ok",
                                         [SEVERITY_NOTE] = "note",
                                         [SEVERITY_UNKNOWN] = "unknown",
                                         [SEVERITY_WARNING] = "warning",
                                         [SEVERITY_ERROR] = "error"};
static const char *const effects[] = {
    [CLIENTS_UNKNOWN] = "unknown", [CLIENTS_SOME_LOST] = "some-lost", [CLIENTS_LOST] = "lost"};

static struct {
    struct xml_document *document;
    struct finding_kind *kinds;
    size_t n;
} catalogue;

/* Return the position of an attribute's value among `n` words, or 0. test_findings.py checks the
 * values.
 */
static int
position_of(const struct xml_node *entry, const char *name, const char *const *words, size_t n)
{
    const char *value = xml_attribute(entry, name);

    for (size_t i = 0; value != nullptr && i < n; i++) {
        if (words[i] != nullptr && strcmp(words[i], value) == 0) {
            return (int)i;
        }
    }
    return 0;
}

static void
load(void)
{
    OCF_FREE const struct xml_node **entries = nullptr;

    /* The text is valid XML, so only a lack of memory can keep it from being parsed. */
    if (xml_parse(catalogue_xml, strlen(catalogue_xml), &catalogue.document, nullptr) < 0) {
        no_memory();
    }
    entries = xml_select_all(xml_root(catalogue.document, nullptr), "findings/finding");
    for (size_t i = 0; entries[i] != nullptr; i++) {
        const char *exit_text = xml_attribute(entries[i], "exit");
        uint64_t exit_code = 0;
        const struct finding_kind kind = {
            .id = xml_attribute(entries[i], "id"),
            .scope = position_of(entries[i], "scope", scopes, ARRAY_LEN(scopes)),
            .severity = position_of(entries[i], "severity", severities, ARRAY_LEN(severities)),
            .clients = position_of(entries[i], "clients", effects, ARRAY_LEN(effects)),
            .exit_code =
                exit_text != nullptr && parse_number(exit_text, &exit_code) ? (int)exit_code : 0,
            .blocks = exit_text != nullptr || xml_attribute(entries[i], "failover") != nullptr,
            .is_planned = xml_select(entries[i], "self::*[@failover='suspended']") != nullptr,
            .is_presumed = xml_attribute(entries[i], "presumed") != nullptr,
            .entry = entries[i]};

        ARRAY_PUSH(&catalogue.kinds, &catalogue.n, &kind);
    }
}

const struct finding_kind *
catalogue_at(size_t i)
{
    if (catalogue.document == nullptr) {
        load();
    }
    return i < catalogue.n ? &catalogue.kinds[i] : nullptr;
}

const struct finding_kind *
catalogue_find(const char *id)
{
    const struct finding_kind *kind = nullptr;

    for (size_t i = 0; (kind = catalogue_at(i)) != nullptr && strcmp(kind->id, id) != 0; i++) {
    }
    return kind;
}

const char *
catalogue_text(const struct finding_kind *kind, const char *element, enum language language)
{
    const char *text = nullptr;
    char name[32];

    if (language == LANGUAGE_JA) {
        (void)snprintf(name, sizeof(name), "%s-ja", element);
        text = xml_text(kind->entry, name);
    }
    text = text != nullptr ? text : xml_text(kind->entry, element);
    return text != nullptr ? text : "";
}

const char *
catalogue_phrase(const char *id, enum language language)
{
    if (catalogue.document == nullptr) {
        load();
    }
    const struct xml_node *all = xml_select(xml_root(catalogue.document, nullptr), "phrases");

    for (const struct xml_node *n = xml_first(all); n != nullptr; n = xml_next(n)) {
        if (strcmp(xml_attribute(n, "id"), id) == 0) {
            return xml_attribute(n, language == LANGUAGE_JA ? "ja" : "en");
        }
    }
    return "";
}

const char *
catalogue_scope_name(enum finding_scope scope)
{
    return scopes[scope];
}

const char *
catalogue_severity_name(enum finding_severity severity)
{
    return severities[severity];
}
