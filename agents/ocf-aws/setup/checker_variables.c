/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The variables of the parts. A variable is computed where it is used, so its definition may use
 * the item of a loop around that place. Such an item is "open" in the definition, and each element
 * that uses the variable must be inside a loop that gives it.
 */
#include "base/memory.h"
#include "base/text.h"
#include "setup/checker.h"
#include "setup/kinds.h"

#include <ctype.h>

#define A(n, name) cib_attribute((n), (name))
#define NAME       "[a-z][a-z0-9_]*"

struct definition {
    const char *name;
    const char *open; /* nullptr while it is being followed */
    struct definition *next;
};

/* The texts are lists of names. */
struct variables {
    struct checker *c;
    const char *defined;
    const char *items; /* of all loops */
    struct definition *followed;
};

/* --- what an element reads -------------------------------------------------------------------- */

/* Add the variable of NAME, NAME.KEY, was.NAME or literal.NAME, with which a text begins. */
static const char *
add_reference(const char *names, const char *text)
{
    text += text_begins_with(text, "was.") ? strlen("was.") : 0;
    text += text_begins_with(text, "literal.") ? strlen("literal.") : 0;
    return text[0] == '{' ? names : pool_add_word(names, pool_copy(text, strcspn(text, ".=@} ")));
}

static const char *
add_placeholders(const char *names, const char *text)
{
    while ((text = strchr(text, '{')) != nullptr) {
        text++;
        names = isalpha((unsigned char)text[0]) ? add_reference(names, text) : names;
    }
    return names;
}

static const char *
reads_of(const struct xml_node *n)
{
    const char *list = strrchr(A(n, "each"), ' ');
    const char *names = list != nullptr ? add_reference("", list + 1) : A(n, "option");
    const char *attribute = nullptr;

    for (size_t i = 0; (attribute = xml_attribute_name(n, i)) != nullptr; i++) {
        names = add_placeholders(names, A(n, attribute));
    }
    for (const char **term = pool_split(A(n, "if"), " "); *term != nullptr; term++) {
        const char *sign = *term + strcspn(*term, "=@");

        names = add_reference(names, *term + ((*term)[0] == '!'));
        names = sign[0] == '@' ? add_reference(names, sign + 1) : names;
    }
    return pool_format("%s %s %s", names, A(n, "uses"), A(n, "reads"));
}

/* Return the items of the loops of an element and of those around it. */
static const char *
items_at(const struct xml_node *n)
{
    const char *items = "";

    for (; n != nullptr; n = xml_parent(n)) {
        const char *head = pool_copy(A(n, "each"), strcspn(A(n, "each"), " "));

        for (const char **item = pool_split(head, ","); *item != nullptr; item++) {
            items = pool_add_word(items, *item);
        }
    }
    return items;
}

/* --- loops and cycles ------------------------------------------------------------------------- */

static const char *add_open(struct variables *v, const char *open, const struct xml_node *n,
                            const char *path);

/* Return the open items of a variable that `user` reads. `path` has the variables that lead here.
 */
static const char *
follow(struct variables *v, const struct xml_node *user, const char *name, const char *path)
{
    struct definition *d = v->followed;
    const char *open = "";

    while (d != nullptr && strcmp(d->name, name) != 0) {
        d = d->next;
    }
    if (d != nullptr && d->open == nullptr) {
        REPORT(v->c, user, "<", "\"%s\" depends on itself:%s %s", name,
               strstr(path, pool_format(" %s ", name)), name);
        return "";
    }
    if (d != nullptr) {
        return d->open;
    }
    d = pool_keep(NEW(struct definition, 1));
    *d = (struct definition){.name = name, .next = v->followed};
    v->followed = d;
    path = pool_format("%s %s ->", path, name);
    for (const struct xml_node **n = SELECT(v->c->root, "(part/set | part/add)[@name='%s']", name);
         *n != nullptr; n++) {
        open = add_open(v, add_open(v, open, xml_parent(*n), path), *n, path);
    }
    d->open = open;
    return open;
}

static const char *
add_open(struct variables *v, const char *open, const struct xml_node *n, const char *path)
{
    const char *items = items_at(n);

    for (const char **name = pool_split(reads_of(n), " "); *name != nullptr; name++) {
        bool is_item = pool_has_word(items, *name) || !pool_has_word(v->defined, *name);

        for (const char **item = pool_split(is_item ? *name : follow(v, n, *name, path), " ");
             *item != nullptr; item++) {
            open = pool_has_word(items, *item) ? open : pool_add_word(open, *item);
        }
    }
    return open;
}

/* --- the checks ------------------------------------------------------------------------------- */

static void
check_choices(struct checker *c, const struct xml_node *n, const char *term)
{
    const char **words = pool_split(term, "!=|");

    if (words[0] == nullptr || xml_select(c->root, "part[@option='%s']", words[0]) == nullptr) {
        return;
    }
    for (const char **choice = words + 1; *choice != nullptr; choice++) {
        if ((*choice)[0] != '{' &&
            xml_select(c->root, "part[@option='%s'][@value='%s']", words[0], *choice) == nullptr) {
            REPORT(c, n, term, "--%s has no choice \"%s\"", words[0], *choice);
        }
    }
}

/* Return a text with a name in place of each {NAME}, or nullptr if one lacks its end. */
static const char *
without_placeholders(const char *text)
{
    char *plain = pool_keep(strdup(text));
    size_t depth = 0;

    for (char *at = plain; *at != '\0'; at++) {
        depth += at[0] == '{' && (depth > 0 || isalpha((unsigned char)at[1]));
        if (depth > 0) {
            depth -= *at == '}';
            *at = 'x';
        }
    }
    return depth == 0 ? plain : nullptr;
}

static void
check_syntax(struct checker *c, const struct xml_node *n)
{
    static const struct kind loop = {.pattern = NAME "(," NAME ")? in [^ ,{]+"};
    const char *name = nullptr;

    for (size_t i = 0; (name = xml_attribute_name(n, i)) != nullptr; i++) {
        const char *plain = without_placeholders(A(n, name));

        if (plain == nullptr) {
            REPORT(c, n, A(n, name), "a variable in \"%s\" lacks its }", name);
        } else if (strcmp(name, "cib") == 0 && !xml_is_xpath(plain)) {
            REPORT(c, n, "cib=", "\"cib\" is no XPath");
        } else if (strcmp(name, "each") == 0 && !kind_allows(&loop, A(n, name))) {
            REPORT(c, n, "each=", "\"each\" must be ITEM in LIST, or KEY,VALUE in LIST");
        }
    }
    for (const char **term = pool_split(A(n, "if"), " "); *term != nullptr; term++) {
        check_choices(c, n, *term);
    }
}

/* Check the names that an element reads, and note them in its part. */
static void
check_reads(struct variables *v, const struct xml_node *n)
{
    const struct xml_node *part = checker_part_of(n);
    const char *read = A(part, "read");

    for (const char **name = pool_split(reads_of(n), " "); *name != nullptr; name++) {
        if (!pool_has_word(v->defined, *name) && !pool_has_word(v->items, *name)) {
            REPORT(v->c, n, *name, "no part defines the variable \"%s\"", *name);
        }
        read = pool_add_word(read, *name);
    }
    xml_set_attribute(part, "read", pool_format("%s", read));
}

static void
check_definition(struct variables *v, const struct xml_node *n)
{
    const char *name = A(n, "name");
    bool is_read = false;
    bool is_read_by_frame = false;

    (void)follow(v, n, name, "");
    for (const struct xml_node *part = xml_first(v->c->root); part != nullptr;
         part = xml_next(part)) {
        if (pool_has_word(A(part, "read"), name)) {
            is_read = true;
            is_read_by_frame = is_read_by_frame || !cib_is(part, "option", "service");
        }
    }
    if (!is_read) {
        REPORT(v->c, n, "<", "nothing reads the variable \"%s\"", name);
    }
    if (is_read_by_frame && cib_is(xml_parent(n), "option", "service") &&
        xml_select(n, "../option[@name='%s']", name) == nullptr &&
        strstr(v->c->documentation, pool_format("\n| `%s` |", name)) == nullptr) {
        REPORT(v->c, n, "<", "other parts read \"%s\", but README.md does not let a service set it",
               name);
    }
}

void
checker_check_variables(struct checker *c)
{
    const struct xml_node **all = SELECT(c->root, ".//*");
    struct variables v = {.c = c, .defined = c->recommended, .items = ""};

    for (const struct xml_node **n = all; *n != nullptr; n++) {
        if (pool_has_word("set add option", xml_name(*n))) {
            v.defined = pool_add_word(v.defined, A(*n, "name"));
        } else if (xml_attribute(*n, "gives") != nullptr) {
            v.defined = pool_format("%s %s", v.defined, A(*n, "gives"));
        }
        if (xml_attribute(*n, "each") != nullptr) {
            v.items = pool_format("%s %s", v.items, items_at(*n));
        }
    }
    for (const struct xml_node **n = all; *n != nullptr; n++) {
        check_syntax(c, *n);
        check_reads(&v, *n);
    }
    if (c->has_failed) {
        return;
    }
    for (const struct xml_node **n = all; *n != nullptr; n++) {
        const char *open = "";

        if (pool_has_word("set add option", xml_name(*n))) {
            check_definition(&v, *n);
        } else {
            open = add_open(&v, "", *n, "");
        }
        if (open[0] != '\0') {
            REPORT(c, *n, "<", "no loop around <%s> gives: %s", xml_name(*n), open);
        }
    }
}
