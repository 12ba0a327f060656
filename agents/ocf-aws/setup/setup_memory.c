/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Omitted options keep their values. These come from the first of two sources that has them:
 *
 *   1. the parameters of the resources (<recall>), which an operator may have changed by hand;
 *   2. the command line that cluster.sh has recorded in the cluster.
 *
 * The command line in sheet.md counts only for a service that no cluster is known to have.
 */
#include "setup/plan.h"
#include "setup/setup.h"

#include <errno.h>

#define A(n, name) cib_attribute((n), (name))
#define SHEET_LINE "\n    ocf-aws setup "

/* Give the parts the facts and these options, and nothing else. */
static void
assume(const struct setup *s, const struct variable *options)
{
    s->p->given = s->facts;
    setup_give_options(s->p, options, OPTIONS_ALL);
    setup_give_service(s->p);
}

static const char *
read_line(const struct setup *s, const char *source, const char *line, const struct variable **ret)
{
    const char *problem = setup_read_options(s->t, s->p, shell_split(line), ret);

    return problem == nullptr
               ? nullptr
               : PROBLEM(s->t, "correct the earlier options in %s: %s",
                         "%s にある前回のオプションを修正してください: %s", source, problem);
}

static const char *
read_sheet(struct setup *s, const char *directory)
{
    const char *path = pool_format("%s/sheet.md", directory);
    const char *title = pool_format("# Parameter sheet: %s", parts_value(s->p, "name"));
    const char *text = pool_read(path);
    const char *line = nullptr;

    if (text == nullptr) {
        return errno == ENOENT || errno == ENOTDIR
                   ? nullptr
                   : PROBLEM(s->t, "cannot read the earlier options in %s: %s",
                             "%s から前回のオプションを読み取れません: %s", path, strerror(errno));
    }
    line = strstr(text, SHEET_LINE);
    if (line == nullptr || strcmp(pool_copy(text, strcspn(text, "\r\n")), title) != 0) {
        return nullptr;
    }
    line += strlen(SHEET_LINE);
    return read_line(s, path, pool_copy(line, strcspn(line, "\r\n")), &s->written);
}

const char *
setup_read_sheet(struct setup *s)
{
    PASS_PROBLEM(read_sheet(s, parts_value(s->p, "output")));
    if (s->written == nullptr && variables_get(s->typed, "service") == nullptr) {
        return read_sheet(s, parts_value(s->p, "name"));
    }
    return nullptr;
}

/* --- the service that the cluster has --------------------------------------------------------- */

static void
look_up(struct parts *p, const struct xml_node *recall, void *context)
{
    const char **found = context;
    const struct xml_node *from =
        xml_select(p->cib.root, ".//*[@id='%s']", parts_fill(p, A(recall, "from")));
    const char *value = "";
    const char *suffix = nullptr;

    *found = *found != nullptr ? *found : "";
    if (from == nullptr ||
        (xml_attribute(recall, "type") != nullptr && !cib_is(from, "type", A(recall, "type")))) {
        return;
    }
    if (xml_attribute(recall, "param") != nullptr) {
        const struct xml_node *pair = xml_select(
            from, "instance_attributes[not(rule)]/nvpair[@name='%s']", A(recall, "param"));

        if (pair == nullptr) {
            return;
        }
        value = A(pair, "value");
    }
    suffix =
        xml_attribute(recall, "suffix") != nullptr ? strstr(value, A(recall, "suffix")) : nullptr;
    *found = pool_format("%s%s", A(recall, "value"),
                         suffix != nullptr ? pool_copy(value, (size_t)(suffix - value)) : value);
}

/* Return the resources' value of an option, "" for none, or nullptr if they cannot tell.
 */
static const char *
value_in_cluster(struct parts *p, const char *name)
{
    const char *found = nullptr;

    for (const struct xml_node **n = SELECT(p->root, "part/recall[@name='%s']", name);
         *n != nullptr; n++) {
        if (parts_is_chosen(p, xml_parent(*n))) {
            parts_repeat(p, *n, look_up, &found);
        }
    }
    return found;
}

static const struct variable *
recall_option(const struct setup *s, const struct variable *options, const struct xml_node *option)
{
    const char *name = A(option, "name");
    const char *found = value_in_cluster(s->p, name);
    const struct variable *without = variables_with(options, name, nullptr);

    if (found == nullptr || (found[0] == '\0' && cib_is(option, "kind", "choice"))) {
        return options;
    }
    if (found[0] == '\0') {
        /* A default that was given may have no parameter. */
        found = parts_value(s->p, name);
        assume(s, without);
        return strcmp(found, parts_value(s->p, name)) == 0 ? options : without;
    }
    if (strcmp(found, parts_value(s->p, name)) != 0) {
        /* An agent allows more values than its option. Such a parameter stays until the option
         * changes. */
        (void)setup_add_option(s->t, s->p, option, found, &options);
    }
    return options;
}

/* A replaced node may come last in the cluster. The home region and DRBD's ids depend on the order.
 */
static void
restore_order_of_nodes(struct setup *s)
{
    const char *nodes = "";

    for (const char **name = pool_split(parts_fill(s->p, "{recorded_nodes} {names_of_nodes}"), " ");
         *name != nullptr; name++) {
        const char *address = parts_value(s->p, pool_format("nodes.%s", *name));

        if (address[0] != '\0') {
            nodes = pool_add_word(nodes, pool_format("%s=%s", *name, address));
        }
    }
    s->facts = variables_with(s->facts, "nodes", nodes);
    s->facts = variables_with(s->facts, "first_node", pool_copy(nodes, strcspn(nodes, "=")));
}

const char *
setup_recall(struct setup *s, const struct variable *unrecorded)
{
    struct parts *p = s->p;
    const struct variable *options = unrecorded != nullptr ? unrecorded : s->typed;
    const char *record = nullptr;
    const char *service = nullptr;

    assume(s, s->typed);
    record = parts_value(p, "recorded_options");
    PASS_PROBLEM(read_line(
        s, parts_fill(p, "CIB ({options_property})"),
        record[0] != '\0' ? record : setup_command_line(p, options, OPTIONS_OF_SERVICE), &options));
    assume(s, options);
    service = value_in_cluster(p, "service");
    if ((service == nullptr || service[0] == '\0') &&
        (record[0] == '\0' || parts_value(p, "own_resources")[0] == '\0')) {
        return nullptr;
    }
    restore_order_of_nodes(s);
    s->facts = variables_with(s->facts, "installed", "yes");
    if (record[0] == '\0' && unrecorded == nullptr) {
        s->facts = variables_with(s->facts, "has_no_memory", "yes");
    }
    for (const struct xml_node **n = SELECT(p->root, "part/option[@name = /*/part/recall/@name]");
         *n != nullptr; n++) {
        options = recall_option(s, options, *n);
        assume(s, options);
    }
    s->earlier = options;
    p->installed = p->given;
    return nullptr;
}

/* --- old and new options ---------------------------------------------------------------------- */

static const char *
clear_options(struct setup *s)
{
    const char *names = variables_get(s->typed, "without");

    for (const char **name = pool_split(names != nullptr ? names : "", ", "); *name != nullptr;
         name++) {
        const struct xml_node *option = setup_find_option(s->p, pool_format("--%s", *name));

        if (option == nullptr || variables_get(s->typed, A(option, "name")) != nullptr) {
            return PROBLEM(s->t,
                           "--without \"%s\" is not valid; allowed is an option that is not also "
                           "given, such as more-ports",
                           "--without \"%s\" は無効な値です。同時に指定していないオプションの名前 "
                           "(more-ports など) を指定してください",
                           *name);
        }
        s->options = variables_with(s->options, A(option, "name"), nullptr);
    }
    return nullptr;
}

/* Return a kept option without effect, such as --dns-zone without --dns-name, or nullptr. */
static const char *
find_needless(const struct setup *s)
{
    for (const struct xml_node **n = SELECT(s->p->root, "part/option"); *n != nullptr; n++) {
        const char *name = A(*n, "name");

        if (variables_get(s->options, name) != nullptr &&
            variables_get(s->typed, name) == nullptr && !parts_is_chosen(s->p, xml_parent(*n))) {
            return name;
        }
    }
    return nullptr;
}

const char *
setup_keep_omitted(struct setup *s)
{
    s->options = s->earlier;
    for (const struct variable *v = s->typed; v != nullptr; v = v->next) {
        s->options = variables_with(s->options, v->name, v->value);
    }
    PASS_PROBLEM(clear_options(s));
    assume(s, s->options);
    for (const char *name = nullptr; (name = find_needless(s)) != nullptr;) {
        s->options = variables_with(s->options, name, nullptr);
        assume(s, s->options);
    }
    return nullptr;
}

const char *
setup_pin_defaults(struct setup *s)
{
    for (const char **name = pool_split(parts_value(s->p, "pinned"), " "); *name != nullptr;
         name++) {
        const struct xml_node *option = xml_select(s->p->root, "part/option[@name='%s']", *name);

        PASS_PROBLEM(setup_add_option(s->t, s->p, option, parts_value(s->p, *name), &s->options));
    }
    return nullptr;
}

void
setup_give_difference(const struct setup *s)
{
    struct parts *p = s->p;
    const char *changed = "";
    const char *typed = "";

    assume(s, s->options);
    for (const struct xml_node **n = SELECT(p->root, "part/option[" OPTIONS_OF_SERVICE "]");
         *n != nullptr; n++) {
        const char *name = A(*n, "name");

        if (p->installed != nullptr &&
            strcmp(parts_value(p, name), parts_value(p, pool_format("was.%s", name))) != 0) {
            changed = pool_add_word(changed, name);
        }
        typed = variables_get(s->typed, name) != nullptr ? pool_add_word(typed, name) : typed;
    }
    parts_give(p, "changed", changed);
    parts_give(p, "typed", typed);
    parts_give(p, "arguments", setup_command_line(p, s->options, OPTIONS_OF_SHEET));
    parts_give(p, "wanted_options", setup_command_line(p, s->options, OPTIONS_OF_SERVICE));
    parts_give(
        p, "installed_options",
        setup_command_line(p, p->installed != nullptr ? s->earlier : nullptr, OPTIONS_OF_SERVICE));
}

const char *
setup_difference(const struct parts *p, const struct variable *from, const struct variable *to)
{
    const char *lines = "";

    for (const struct xml_node **n = SELECT(p->root, "part/option[" OPTIONS_OF_SERVICE "]");
         *n != nullptr; n++) {
        const char *only = pool_format("@name='%s'", A(*n, "name"));
        const char *old = setup_command_line(p, from, only);
        const char *wanted = setup_command_line(p, to, only);

        if (strcmp(old, wanted) == 0) {
            continue;
        }
        if (old[0] != '\0' && wanted[0] != '\0') {
            lines =
                pool_format("%s~ %s -> %s\n", lines, old, wanted + strlen(setup_spelling(*n)) + 1);
        } else {
            lines = pool_format("%s%s %s%s\n", lines, old[0] != '\0' ? "-" : "+", old, wanted);
        }
    }
    return lines;
}
