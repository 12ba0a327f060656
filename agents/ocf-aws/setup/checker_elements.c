/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The elements of the parts, and their attributes. */
#include "setup/checker.h"
#include "setup/kinds.h"

#define A(n, name) cib_attribute((n), (name))
#define PLANNED    "if each en ja own "
#define SOURCES    "value cib run directory-of with-dashes"

static const struct element {
    const char *name;
    const char *parents;
    const char *required;
    const char *optional;
} elements[] = {
    {"part", "parts", "path", "option value argument if en ja"},
    {"engine", "part", "", "gives reads"},
    {"option", "part", "name kind en", "argument keys once fact ja"},
    {"recall", "part", "name from", "type param value suffix if"},
    {"require", "part", "name", "if each en ja"},
    {"offer", "part", "name en", "if ja"},
    {"set", "part", "name", "if each " SOURCES},
    {"add", "part", "name", "if each join " SOURCES},
    {"refuse", "part", "en", "if each ja"},
    {"notice", "part", "en", "if each ja"},
    {"template", "part", "name", ""},
    {"property", "part", "name", PLANNED "value required optional"},
    {"default", "part", "name", PLANNED "value required"},
    {"node", "part", "name", PLANNED "number"},
    {"attribute", "node", "name value", PLANNED},
    {"group", "part", "id", PLANNED "rank"},
    {"resource", "part", "id", PLANNED "agent suse-agent group clone rank like"},
    {"param", "resource template variant", "name", PLANNED "value"},
    {"meta", "resource template group", "name", PLANNED "value after-crmsh"},
    {"clone-meta", "resource template", "name", PLANNED "value after-crmsh"},
    {"op", "resource template", "name", PLANNED "interval timeout role level on-fail enabled"},
    {"variant", "resource", "id", PLANNED "join"},
    {"when", "location variant", "attribute is", "if each value"},
    {"location", "part", "id", PLANNED "resource score role join discovery"},
    {"colocation", "part", "id", PLANNED "resource with with-role score"},
    {"order", "part", "id", PLANNED "first first-action then then-action kind symmetrical"},
    {"ticket", "part", "id", PLANNED "resource ticket loss-policy"},
    {"level", "part", "id index device", PLANNED},
    {"alert", "part", "id path", PLANNED},
    {"file", "part", "name", "if each"},
    {"line", "file", "text", PLANNED},
    {"password", "part", "name", "if"},
    {"step", "part", "of file", "if en ja rank uses"},
    {"header", "part", "of en", "if each ja"},
    {"aws", "part", "name value", PLANNED "id"},
};

/* The values of attributes that have no variable. */
static const struct {
    const char *path;
    const char *attribute;
    struct kind kind;
} forms[] = {
    {"part/step", "of", {.pattern = "aws|node|cluster"}},
    {"part/header", "of", {.pattern = "aws|node|cluster|sheet|pcs|crm|xml"}},
    {"part/*", "rank", {.pattern = "[0-9]+"}},
    {"part/resource", "agent", {.pattern = "[a-z]+(:[^:]+){1,2}"}},
};

static void
check_attributes(struct checker *c, const struct xml_node *n, const struct element *element)
{
    const char *allowed = pool_format("%s %s", element->required, element->optional);
    const char *name = nullptr;
    size_t n_sources = 0;

    for (size_t i = 0; (name = xml_attribute_name(n, i)) != nullptr; i++) {
        n_sources += pool_has_word(SOURCES, name);
        if (!pool_has_word(allowed, name)) {
            REPORT(c, n, pool_format("%s=", name), "<%s> has no attribute \"%s\"; allowed are: %s",
                   element->name, name, allowed);
        }
    }
    for (const char **word = pool_split(element->required, " "); *word != nullptr; word++) {
        if (xml_attribute(n, *word) == nullptr) {
            REPORT(c, n, "<", "<%s> lacks the attribute \"%s\"", element->name, *word);
        }
    }
    if (pool_has_word("set add", element->name) && n_sources != 1) {
        REPORT(c, n, "<", "<%s> needs exactly one of: " SOURCES, element->name);
    }
}

static void
check_element(struct checker *c, const struct xml_node *n)
{
    const char *parent = xml_name(xml_parent(n));

    for (size_t i = 0; i < ARRAY_LEN(elements); i++) {
        if (strcmp(elements[i].name, xml_name(n)) == 0 &&
            pool_has_word(elements[i].parents, parent)) {
            check_attributes(c, n, &elements[i]);
            return;
        }
    }
    REPORT(c, n, "<", "<%s> has no element <%s>", parent, xml_name(n));
}

/* Report the elements that an XPath finds. */
static void
forbid(struct checker *c, const char *path, const char *message)
{
    for (const struct xml_node **n = SELECT(c->root, "%s", path); *n != nullptr; n++) {
        REPORT(c, *n, "<", "<%s> %s", xml_name(*n), message);
    }
}

static void
check_forms(struct checker *c)
{
    for (size_t i = 0; i < ARRAY_LEN(forms); i++) {
        const char *name = forms[i].attribute;

        for (const struct xml_node **n =
                 SELECT(c->root, "%s[@%s[not(contains(., '{'))]]", forms[i].path, name);
             *n != nullptr; n++) {
            if (!kind_allows(&forms[i].kind, A(*n, name))) {
                REPORT(c, *n, "<", "%s=\"%s\" is not valid; allowed is %s", name, A(*n, name),
                       forms[i].kind.pattern);
            }
        }
    }
}

static void
check_kinds(struct checker *c, const char *attribute, const char *condition)
{
    for (const struct xml_node **n = SELECT(c->root, "part/option[%s]", condition); *n != nullptr;
         n++) {
        if (kind_named(A(*n, attribute)) == nullptr) {
            REPORT(c, *n, "<", "kinds.c has no kind \"%s\"", A(*n, attribute));
        }
    }
}

void
checker_check_elements(struct checker *c)
{
    for (const struct xml_node **n = SELECT(c->root, ".//*"); *n != nullptr; n++) {
        check_element(c, *n);
    }
    check_forms(c);
    check_kinds(c, "kind", "@kind != 'choice'");
    check_kinds(c, "keys", "@keys");
    forbid(c, ".//*[text()[normalize-space()]]",
           "has text; commands belong into the file of a step");
    forbid(c, ".//*[count(@en | @ja) = 1][not(self::header)]", "needs both \"en\" and \"ja\"");
    forbid(c, "part/resource[@like][not(@like = /*/part/template/@name)]", "names no <template>");
    forbid(c, "part/option[@name = preceding::option/@name]", "has the name of an earlier option");
    forbid(c, "(part/require | part/offer | part/recall)[not(@name = /*/part/option/@name)]",
           "names no option");
    forbid(c, "part[@option][not(@value and @option = ../part/option[@kind='choice']/@name)]",
           "needs an option of the kind \"choice\", and a value");
    for (const struct xml_node **n = SELECT(c->root, "part/step"); *n != nullptr; n++) {
        const char *path = pool_format("%s/%s/%s", c->directory, A(*n, "of"), A(*n, "file"));

        if (pool_read(path) == nullptr) {
            REPORT(c, *n, "file=", "there is no file %s", path);
        }
    }
}
