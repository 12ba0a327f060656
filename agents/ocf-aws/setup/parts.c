/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Evaluate the variables and the conditions of the parts. */
#include "setup/parts.h"

#include "base/memory.h"
#include "base/program.h"
#include "base/text.h"
#include "setup/kinds.h"

#include <glob.h>
#include <unistd.h>

constexpr int PROGRAM_MS = 30000;
#define NAME_START "abcdefghijklmnopqrstuvwxyz"

extern const char parts_xml[]; /* written by the Makefile */

void
parts_open(struct parts *p, enum language language)
{
    *p = (struct parts){.language = language};
    /* The build has checked the text, so only a lack of memory can keep it from being parsed. */
    if (xml_parse(parts_xml, strlen(parts_xml), &p->document, nullptr) < 0) {
        no_memory();
    }
    p->root = xml_root(p->document, nullptr);
    p->definitions = SELECT(p->root, "part/set | part/add");
}

void
parts_done(struct parts *p)
{
    cib_done(&p->cib);
    xml_done(&p->document);
    pool_done();
}

const struct variable *
variables_with(const struct variable *list, const char *name, const char *value)
{
    struct variable *v = pool_keep(NEW(struct variable, 1));

    *v = (struct variable){name, value, list};
    return v;
}

const char *
variables_get(const struct variable *list, const char *name)
{
    while (list != nullptr && strcmp(list->name, name) != 0) {
        list = list->next;
    }
    return list != nullptr ? list->value : nullptr;
}

void
parts_give(struct parts *p, const char *name, const char *value)
{
    p->given = variables_with(p->given, name, value);
}

const char *
parts_given(const struct parts *p, const char *name)
{
    return variables_get(p->given, name);
}

const char *
parts_text(const struct xml_node *n, enum language language)
{
    return cib_attribute(n, language == LANGUAGE_JA ? "ja" : "en");
}

/* --- variables -------------------------------------------------------------------------------- */

/* Return VALUE of the word KEY=VALUE in a list, KEY if that is a word, or else "". */
static const char *
look_up(const char *list, const char *key)
{
    size_t len = strlen(key);

    for (const char **word = pool_split(list, " "); *word != nullptr; word++) {
        if (strncmp(*word, key, len) == 0 && ((*word)[len] == '=' || (*word)[len] == '\0')) {
            return (*word)[len] == '=' ? *word + len + 1 : *word;
        }
    }
    return "";
}

const char *
parts_find_program(const char *name)
{
    OCF_FREE char *own = realpath("/proc/self/exe", nullptr);
    const char *slash = own == nullptr ? nullptr : strrchr(own, '/');
    const char *top = slash == nullptr ? "/usr" : pool_format("%.*s/..", (int)(slash - own), own);
    const char *const places[] = {pool_format("%s/libexec/ocf-aws/%s", top, name),
                                  pool_format("%s/libexec/%s", top, name)};

    for (size_t i = 0; i < ARRAY_LEN(places); i++) {
        if (access(places[i], X_OK) == 0) {
            return places[i];
        }
    }
    return pool_format("/usr/libexec/ocf-aws/%s", name);
}

/* Run a program, and return the first word of each line that it prints. */
static const char *
run(struct parts *p, const char *command)
{
    const char **argv = pool_split(command, " ");
    OCF_BUF struct buf output = BUF_INIT(POOL_TEXT_MAX);
    const char *words = "";
    struct err e = {};
    int rc = 0;

    argv[0] = parts_find_program(argv[0]);
    rc = program_run(argv, nullptr, deadline_in(&clock_system, nullptr, PROGRAM_MS, -1), &output,
                     &e);
    if (rc != 0) {
        p->problem = pool_format("%s: %s", command, rc < 0 ? e.text : buf_str(&output));
        return "";
    }
    for (const char **line = pool_split(buf_str(&output), "\n"); *line != nullptr; line++) {
        words = pool_format("%s %.*s", words, (int)strcspn(*line, " "), *line);
    }
    return words;
}

/* Return the values, or else the ids, of the elements that an XPath finds in the cluster. */
static const char *
query(const struct parts *p, const char *path)
{
    const char *words = "";

    for (const struct xml_node **n = SELECT(p->cib.root, "%s", path); *n != nullptr; n++) {
        const char *word =
            cib_attribute(*n, xml_attribute(*n, "value") != nullptr ? "value" : "id");

        words = pool_format("%s%s%s", words, words[0] == '\0' ? "" : " ", word);
    }
    return words;
}

/* Return the directory of the last file that the first successful pattern finds. */
static const char *
find_directory(const char *patterns)
{
    const char *path = "";

    for (const char **one = pool_split(patterns, " "); *one != nullptr && path[0] == '\0'; one++) {
        glob_t found;

        if (glob(*one, 0, nullptr, &found) == 0) {
            path = found.gl_pathv[found.gl_pathc - 1];
            path = pool_copy(path, (size_t)(strrchr(path, '/') - path));
            globfree(&found);
        }
    }
    return path;
}

static const char *
with_dashes(const char *text)
{
    for (const char *at = nullptr; (at = strchr(text, '_')) != nullptr;) {
        text = pool_format("%.*s-%s", (int)(at - text), text, at + 1);
    }
    return text;
}

static void
define(struct parts *p, const struct xml_node *n, void *context)
{
    const char **so_far = context;
    const char *command = xml_attribute(n, "run");
    const char *path = xml_attribute(n, "cib");
    const char *patterns = xml_attribute(n, "directory-of");
    const char *word = xml_attribute(n, "with-dashes");
    const char *separator = xml_attribute(n, "join");
    const char *value = command != nullptr    ? run(p, parts_fill(p, command))
                        : path != nullptr     ? query(p, parts_fill(p, path))
                        : patterns != nullptr ? find_directory(patterns)
                        : word != nullptr     ? with_dashes(parts_fill(p, word))
                                              : parts_fill(p, cib_attribute(n, "value"));

    if (strcmp(xml_name(n), "set") == 0 || (*so_far)[0] == '\0') {
        *so_far = value;
    } else if (value[0] != '\0' && strcmp(look_up(*so_far, value), value) != 0) {
        *so_far = pool_format("%s%s%s", *so_far, separator != nullptr ? separator : " ", value);
    }
}

/* XPath has no escapes, so an apostrophe must be a string of its own. */
static const char *
xpath_literal(const char *text)
{
    size_t len = strcspn(text, "'");
    const char *strings = "";

    for (; text[len] != '\0'; len = strcspn(text, "'")) {
        strings = pool_format("%s'%.*s', \"'\", ", strings, (int)len, text);
        text += len + 1;
    }
    return pool_format("concat(%s'%s', '')", strings, text);
}

const char *
parts_value(struct parts *p, const char *name)
{
    const char *dot = strchr(name, '.');
    const char *value = parts_given(p, name);

    if (text_begins_with(name, "was.")) {
        const struct variable *now = p->given;

        p->given = p->installed != nullptr ? p->installed : now;
        value = parts_value(p, name + strlen("was."));
        p->given = now;
        return value;
    }
    if (text_begins_with(name, "literal.")) {
        return xpath_literal(parts_value(p, name + strlen("literal.")));
    }
    if (dot != nullptr) {
        return look_up(parts_value(p, pool_copy(name, (size_t)(dot - name))), dot + 1);
    }
    if (value != nullptr) {
        return value;
    }
    value = "";
    for (const struct xml_node **n = p->definitions; *n != nullptr; n++) {
        if (cib_is(*n, "name", name) && parts_is_chosen(p, xml_parent(*n))) {
            parts_repeat(p, *n, define, &value);
        }
    }
    return value;
}

/* Return the length of the {NAME} with which a text begins, or 0. NAME may contain another one. */
static size_t
placeholder_len(const char *text)
{
    size_t depth = 0;

    if (text[0] != '{' || strspn(text + 1, NAME_START) == 0) {
        return 0;
    }
    for (size_t i = 0; text[i] != '\0'; i++) {
        depth += text[i] == '{';
        if (text[i] == '}' && --depth == 0) {
            return i + 1;
        }
    }
    return 0;
}

const char *
parts_fill(struct parts *p, const char *text)
{
    OCF_BUF struct buf filled = BUF_INIT(POOL_TEXT_MAX);

    if (strchr(text, '{') == nullptr) {
        return text;
    }
    while (text[0] != '\0') {
        size_t len = placeholder_len(text);

        if (len == 0) {
            buf_add(&filled, text++, 1);
        } else {
            buf_adds(&filled, parts_value(p, parts_fill(p, pool_copy(text + 1, len - 2))));
            text += len;
        }
    }
    return pool_copy(buf_str(&filled), filled.len);
}

/* --- conditions ------------------------------------------------------------------------------- */

static bool
is_inside(const char *item, const char *list)
{
    for (const char **word = pool_split(list, " "); *word != nullptr; word++) {
        if (kind_contains(*word, item)) {
            return true;
        }
    }
    return false;
}

/* Evaluate NAME, NAME=ONE|OTHER or ITEM@LIST. */
static bool
is_true(struct parts *p, const char *term)
{
    size_t len = strcspn(term, "=@");
    const char *value = parts_value(p, parts_fill(p, pool_copy(term, len)));

    if (term[len] == '@') {
        return is_inside(value, parts_value(p, term + len + 1));
    }
    if (term[len] == '=') {
        const char **choice = pool_split(term + len + 1, "|");

        while (*choice != nullptr && strcmp(parts_fill(p, *choice), value) != 0) {
            choice++;
        }
        return *choice != nullptr;
    }
    return value[0] != '\0';
}

static bool
holds(struct parts *p, const char *condition)
{
    if (condition[0] == '\0') {
        return true;
    }
    for (const char **term = pool_split(condition, " "); *term != nullptr; term++) {
        bool is_negated = (*term)[0] == '!';

        if (is_true(p, *term + is_negated) == is_negated) {
            return false;
        }
    }
    return true;
}

bool
parts_is_chosen(struct parts *p, const struct xml_node *part)
{
    const char *option = xml_attribute(part, "option");

    return (option == nullptr || cib_is(part, "value", parts_value(p, option))) &&
           holds(p, cib_attribute(part, "if"));
}

void
parts_repeat(struct parts *p, const struct xml_node *n, parts_visitor *visit, void *context)
{
    const char *each = xml_attribute(n, "each");
    const struct variable *outer = p->given;
    const char **loop = nullptr; /* ITEM "in" LIST, or KEY VALUE "in" LIST */
    bool has_values = false;

    if (each == nullptr) {
        if (holds(p, cib_attribute(n, "if"))) {
            visit(p, n, context);
        }
        return;
    }
    loop = pool_split(each, " ,");
    has_values = strchr(each, ',') != nullptr;
    for (const char **item = pool_split(parts_value(p, loop[2 + has_values]), " ");
         *item != nullptr; item++) {
        size_t len = strcspn(*item, "=");

        parts_give(p, loop[0], pool_copy(*item, len));
        if (has_values) {
            parts_give(p, loop[1], *item + len + ((*item)[len] == '='));
        }
        if (holds(p, cib_attribute(n, "if"))) {
            visit(p, n, context);
        }
        p->given = outer;
    }
}
