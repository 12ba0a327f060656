/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Collect findings, and pass them between programs and nodes as XML. */
#include "findings/finding.h"

#include "base/array.h"
#include "base/message.h"
#include "base/parse.h"
#include "base/text.h"

#include <stdio.h>

void
findings_done(struct findings *list)
{
    for (size_t i = 0; i < list->n; i++) {
        for (size_t k = 0; k < list->items[i].n_values; k++) {
            free(list->items[i].values[k].name);
            free(list->items[i].values[k].text);
        }
        free(list->items[i].values);
    }
    free(list->items);
    *list = (struct findings){};
}

static struct finding_value *
find_value(const struct finding *f, const char *name)
{
    for (size_t i = 0; i < f->n_values; i++) {
        if (strcmp(f->values[i].name, name) == 0) {
            return &f->values[i];
        }
    }
    return nullptr;
}

void
finding_set(struct finding *f, const char *name, const char *text)
{
    struct finding_value *value = find_value(f, name);
    char line[FINDING_VALUE_MAX];

    text_one_line(text == nullptr ? "" : text, line, sizeof(line));
    if (value == nullptr) {
        const struct finding_value new = {.name = must_have(strdup(name))};

        ARRAY_PUSH(&f->values, &f->n_values, &new);
        value = &f->values[f->n_values - 1];
    }
    free(value->text);
    value->text = must_have(strdup(line));
}

const char *
finding_get(const struct finding *f, const char *name)
{
    const struct finding_value *value = find_value(f, name);

    return value == nullptr ? "" : value->text;
}

uint64_t
finding_get_number(const struct finding *f, const char *name)
{
    uint64_t number = 0;

    return parse_number(finding_get(f, name), &number) ? number : 0;
}

static struct finding *
add_kind(struct findings *list, const char *id)
{
    const struct finding_kind *kind = catalogue_find(id);
    struct finding f = {.kind = kind != nullptr ? kind : catalogue_find("newer-finding")};

    if (kind == nullptr) {
        finding_set(&f, "finding", id);
    }
    ARRAY_PUSH(&list->items, &list->n, &f);
    return &list->items[list->n - 1];
}

struct finding *
findings_add(struct findings *list, const char *const *words)
{
    struct finding *f = add_kind(list, words[0]);

    for (words++; words[0] != nullptr; words += 2) {
        finding_set(f, words[0], words[1]);
    }
    return f;
}

struct finding *
findings_add_copy(struct findings *list, const struct finding *f)
{
    struct finding *copy = add_kind(list, f->kind->id);

    for (size_t i = 0; i < f->n_values; i++) {
        finding_set(copy, f->values[i].name, f->values[i].text);
    }
    return copy;
}

const char *
finding_number(uint64_t n, char ret[FINDING_NUMBER_MAX])
{
    (void)snprintf(ret, FINDING_NUMBER_MAX, "%llu", (unsigned long long)n);
    return ret;
}

/* --- errors --- */

void
finding_set_error(struct finding *f, const char *what, const struct err *e)
{
    char text[MESSAGE_MAX];

    message_cause(what, e, text, sizeof(text));
    finding_set(f, "error", text);
    finding_set(f, message_has_command(e) ? "command" : "advice", message_advice(e));
    message_line(what, e, text, EXIT_REASON_MAX + 1);
    finding_set(f, "short", text);
}

static struct finding *
add_by_class(struct findings *list, int code)
{
    enum err_class class = err_class(code);

    if (code == -ERR_PARAM_LOCAL) {
        return FINDING(list, "wrong-on-node");
    }
    if (class == ERR_CLASS_CONFIG) {
        return FINDING(list, "wrong-parameter");
    }
    if (class == ERR_CLASS_DENIED) {
        return FINDING(list, "iam-denied");
    }
    if (class == ERR_CLASS_AUTH) {
        return FINDING(list, "credentials");
    }
    if (class == ERR_CLASS_TRANSIENT || class == ERR_CLASS_THROTTLED ||
        class == ERR_CLASS_DEADLINE) {
        return FINDING(list, "no-answer");
    }
    return FINDING(list, "start-would-fail");
}

struct finding *
findings_add_error(struct findings *list, const char *what, const struct err *e)
{
    struct finding *f = add_by_class(list, e->code);
    /* `what` may be an IAM action, such as ec2:ReplaceRoute, with which the error begins too. */
    const char *action =
        what == nullptr || strchr(what, ':') == nullptr ? "" : strchr(what, ':') + 1;
    struct err shown = *e;

    if (action[0] != '\0' && text_begins_with(e->text, action) &&
        text_begins_with(e->text + strlen(action), ": ")) {
        (void)snprintf(shown.text, sizeof(shown.text), "%s",
                       e->text + strlen(action) + strlen(": "));
    }
    /* An error in the configuration names the wrong parameter, which says more than `what`. */
    finding_set_error(f, err_class(e->code) == ERR_CLASS_CONFIG ? nullptr : what, &shown);
    return f;
}

/* --- questions --- */

bool
finding_is(const struct finding *f, const char *id)
{
    return strcmp(f->kind->id, id) == 0;
}

static bool
has_values_of(const struct finding *f, const struct finding *other, const char *const *ignored)
{
    for (const struct finding_value *v = other->values; v < other->values + other->n_values; v++) {
        const char *const *name = ignored;

        while (name != nullptr && *name != nullptr && strcmp(*name, v->name) != 0) {
            name++;
        }
        if ((name == nullptr || *name == nullptr) &&
            strcmp(finding_get(f, v->name), v->text) != 0) {
            return false;
        }
    }
    return true;
}

bool
finding_equals(const struct finding *one, const struct finding *other, const char *const *ignored)
{
    return one->kind == other->kind && has_values_of(one, other, ignored) &&
           has_values_of(other, one, ignored);
}

void
findings_merge(struct findings *list, const struct findings *more)
{
    for (size_t i = 0; i < more->n; i++) {
        size_t k = 0;

        while (k < list->n && !finding_equals(&list->items[k], &more->items[i], nullptr)) {
            k++;
        }
        if (k == list->n) {
            (void)findings_add_copy(list, &more->items[i]);
        }
    }
}

int
finding_exit_code(const struct finding *f)
{
    return finding_get(f, "own")[0] != '\0' ? 0 : f->kind->exit_code;
}

const struct finding *
findings_worst_exit(const struct findings *list)
{
    const struct finding *worst = nullptr;

    for (size_t i = 0; i < list->n; i++) {
        if (finding_exit_code(&list->items[i]) >
            (worst == nullptr ? 0 : finding_exit_code(worst))) {
            worst = &list->items[i];
        }
    }
    return worst;
}

enum finding_severity
findings_severity(const struct findings *list)
{
    enum finding_severity worst = SEVERITY_OK;

    for (size_t i = 0; i < list->n; i++) {
        worst = list->items[i].kind->severity > worst ? list->items[i].kind->severity : worst;
    }
    return worst;
}

/* --- XML --- */

void
finding_write(const struct finding *f, struct buf *ret)
{
    BUF_CAT(ret, "<finding id=\"", f->kind->id, "\"");
    for (size_t i = 0; i < f->n_values; i++) {
        BUF_CAT(ret, " ", f->values[i].name, "=\"");
        buf_add_xml(ret, f->values[i].text);
        buf_adds(ret, "\"");
    }
    buf_adds(ret, "/>");
}

struct finding *
findings_read(struct findings *list, const struct xml_node *element)
{
    const char *id = xml_attribute(element, "id");
    struct finding *f = add_kind(list, id == nullptr ? "" : id);
    const char *name = nullptr;

    for (size_t i = 0; (name = xml_attribute_name(element, i)) != nullptr; i++) {
        if (strcmp(name, "id") != 0) {
            finding_set(f, name, xml_attribute(element, name));
        }
    }
    return f;
}

#define BEGIN "<ocf-aws-findings>"
#define END   "</ocf-aws-findings>"

void
findings_write(const struct findings *list, struct buf *ret)
{
    buf_adds(ret, BEGIN);
    for (size_t i = 0; i < list->n; i++) {
        finding_write(&list->items[i], ret);
    }
    buf_adds(ret, END);
}

bool
findings_parse(struct findings *list, const char *text)
{
    const char *begin = strstr(text, BEGIN);
    const char *end = begin == nullptr ? nullptr : strstr(begin, END);
    OCF_XML struct xml_document *x = nullptr;

    if (end == nullptr || xml_parse(begin, (size_t)(end - begin) + strlen(END), &x, nullptr) < 0) {
        return false;
    }
    for (const struct xml_node *n = xml_first(xml_root(x, nullptr)); n != nullptr;
         n = xml_next(n)) {
        (void)findings_read(list, n);
    }
    return true;
}
