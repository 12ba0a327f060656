/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * `ocf-aws setup-compare NAME=VALUE...` compares the files of `setup` with the cluster, and changes
 * nothing in it. cluster.sh runs it in its directory, with its own variables as arguments. It
 * prints the plan or refuses, in English like the scripts, and writes these files into the
 * directory `work`:
 *
 *   before.xml   the CIB
 *   after.xml    the CIB with the change; for a new service, only with the record of its options
 *   stopped.xml  the CIB in which the resources are disabled that after.xml lacks
 *   removed      the ids of those resources
 *   running      the ids of the resources that must run after the change
 */
#include "setup/change.h"
#include "setup/kinds.h"
#include "setup/plan.h"

#include <errno.h>
#include <stdio.h>

#define A(n, name) cib_attribute((n), (name))
#define RECORDS    "cluster_property_set[@id='ocf-aws']"
#define AGAIN      "run ocf-aws setup again on a node, without --nodes"

static const char *
argument(const struct setup *s, const char *name)
{
    const char *value = variables_get(s->facts, name);

    return value != nullptr ? value : "";
}

static bool
has_argument(const struct setup *s, const char *name)
{
    return argument(s, name)[0] != '\0';
}

static const char *
save(const struct setup *s, const char *name, const char *text)
{
    const char *path = pool_format("%s/%s", argument(s, "work"), name);
    FILE *file = fopen(path, "we");
    bool is_written = file != nullptr && fputs(text, file) >= 0;

    is_written = file != nullptr && fclose(file) == 0 && is_written;
    return is_written ? nullptr : pool_format("cannot write %s: %s", path, strerror(errno));
}

static const char *
save_cib(const struct setup *s, const char *name, const struct cib *c)
{
    OCF_BUF struct buf text = BUF_INIT(CIB_OUTPUT_MAX);

    return xml_write(xml_parent(c->root), &text) < 0 ? "the CIB is too large"
                                                     : save(s, name, buf_str(&text));
}

/* Make the configuration of the given options. It is made even if the result is a refusal. */
static const char *
make_cib(struct parts *p, struct cib *ret)
{
    OCF_XML struct xml_document *document = plan_make(p);
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);
    const struct xml_node *refusal = xml_select(xml_root(document, nullptr), "refuse");

    write_cib(&text, xml_root(document, nullptr));
    if (cib_parse(buf_str(&text), text.len, ret, nullptr) < 0) {
        no_memory();
    }
    return refusal != nullptr ? pool_format("%s", A(refusal, "en")) : p->problem;
}

/* --- the record ------------------------------------------------------------------------------- */

/* Set a property, or remove it for "". */
static void
record(const struct change *c, const char *name, const char *value)
{
    const struct xml_node *config = xml_find(c->result.root, "crm_config");
    const char *old = A(xml_select(config, RECORDS "/nvpair[@name='%s']", name), "value");
    const struct xml_node *empty = nullptr;

    if (strcmp(old, value) == 0) {
        return;
    }
    BUF_CAT(c->lines,
            old[0] == '\0'     ? "+"
            : value[0] == '\0' ? "-"
                               : "~",
            " property ", name, ", a record for later runs of setup\n");
    if (xml_select(config, RECORDS) == nullptr) {
        xml_set_attribute(xml_add_element(config, "cluster_property_set"), "id", "ocf-aws");
    }
    change_set_pair(config, RECORDS, name, value[0] != '\0' ? value : nullptr);
    empty = xml_select(config, RECORDS "[not(*)]");
    if (empty != nullptr) {
        xml_remove(empty);
    }
}

static void
record_service(const struct setup *s, const struct change *c)
{
    bool stays = !has_argument(s, "removing");
    const char *place = parts_value(s->p, "was.data_place");

    if (place[0] != '\0' && (stays || s->p->installed != nullptr)) {
        record(c, parts_value(s->p, "left_property"), stays ? "" : place);
    }
    if (stays &&
        strcmp(argument(s, "wanted_options"), parts_value(s->p, "recorded_options")) == 0) {
        return;
    }
    record(c, parts_value(s->p, "options_property"),
           stays ? parts_value(s->p, "wanted_options") : "");
    record(c, parts_value(s->p, "nodes_property"),
           stays ? parts_value(s->p, "names_of_nodes") : "");
    record(c, parts_value(s->p, "epoch_property"),
           stays ? A(xml_parent(c->live->root), "epoch") : "");
    record(c, parts_value(s->p, "port_property"), stays ? parts_value(s->p, "port") : "");
}

/* --- a new service ---------------------------------------------------------------------------- */

static const char *
show_new_elements(const struct change *c, const struct cib *file)
{
    const char *present = "";

    for (const struct xml_node **n =
             SELECT(file->root, ALL_RESOURCES " | constraints/* | fencing-topology/* | alerts/*");
         *n != nullptr; n++) {
        if (change_find(c->live, *n) != nullptr) {
            present = pool_add_word(present, A(*n, "id"));
        }
        change_show(c, '+', *n);
    }
    if (present[0] == '\0') {
        return nullptr;
    }
    return pool_format(
        "the cluster has %s already. Nothing is replaced: " AGAIN
        " if another service has brought them, or else delete them or choose another --name",
        present);
}

static const char *
show_new_settings(const struct setup *s, const struct change *c, const struct cib *file)
{
    OCF_XML struct xml_document *plan = plan_make(s->p);

    for (const struct xml_node **n =
             SELECT(file->root, "(crm_config | rsc_defaults | nodes/node)/*/nvpair");
         *n != nullptr; n++) {
        const struct xml_node *owner = xml_parent(xml_parent(*n));
        const char *name = A(*n, "name");
        const char *kind = plan_is(owner, "crm_config") ? "property"
                           : plan_is(owner, "rsc_defaults")
                               ? "default"
                               : pool_format("node %s:", A(owner, "uname"));
        const char *old =
            A(xml_select(c->live->root, ".//%s[string(@uname)='%s']/*/nvpair[@name='%s']",
                         xml_name(owner), A(owner, "uname"), name),
              "value");

        if (cib_is(*n, "value", old)) {
            continue;
        }
        if (xml_select(xml_root(plan, nullptr), "*[@kept][@name='%s']", name) != nullptr) {
            return pool_format(
                "these files would set %s also for %s, which they do not know; " AGAIN, name,
                parts_value(s->p, "other_services"));
        }
        BUF_CAT(c->lines, old[0] != '\0' ? "~ " : "+ ", kind, " ", name, " ", old,
                old[0] != '\0' ? " -> " : "", A(*n, "value"), "\n");
    }
    return nullptr;
}

/* cluster.sh loads the files themselves, which somebody may have edited. */
static const char *
plan_addition(const struct setup *s, struct change *c)
{
    OCF_CIB struct cib file = {};
    const char *text = pool_read("cluster.xml");

    if (text == nullptr || cib_parse(text, strlen(text), &file, nullptr) < 0) {
        return "cluster.xml is missing or damaged; copy the whole directory again";
    }
    PASS_PROBLEM(show_new_elements(c, &file));
    PASS_PROBLEM(make_cib(s->p, &c->wanted));
    return show_new_settings(s, c, &file);
}

/* --- a service that the cluster has ----------------------------------------------------------- */

static const char *
plan_change(const struct setup *s, struct change *c, const char **ret_running)
{
    struct parts *p = s->p;
    const struct variable *wanted = p->given;
    size_t shown = 0;

    if (!has_argument(s, "removing") && parts_value(p, "was.own_resources")[0] == '\0') {
        return parts_fill(p,
                          "the cluster has parts of {name}, but not {was.anchor}; restore that, or "
                          "run this with --remove first");
    }
    /* A service that would be refused today can still be corrected and removed. */
    p->given = p->installed;
    (void)make_cib(p, &c->old);
    p->given = wanted;
    if (!has_argument(s, "removing")) {
        PASS_PROBLEM(make_cib(p, &c->wanted));
        buf_adds(c->lines, setup_difference(p, s->earlier, s->options));
    }
    shown = c->lines->len;
    PASS_PROBLEM(change_remove(c));
    if (!has_argument(s, "removing")) {
        PASS_PROBLEM(change_merge(c));
    }
    return c->lines->len > shown ? change_predict(c, ret_running) : nullptr;
}

/* Choose the options to apply. Old files must not undo a later change. */
static const char *
choose_options(struct setup *s)
{
    struct parts *p = s->p;
    const char *now = setup_command_line(p, s->earlier, OPTIONS_OF_SERVICE);
    const char *wanted = argument(s, "wanted_options");

    if (p->installed == nullptr || strcmp(now, argument(s, "installed_options")) == 0 ||
        strcmp(now, wanted) == 0) {
        s->options = s->typed;
    } else if (has_argument(s, "removing") ||
               strcmp(wanted, parts_value(p, "recorded_options")) == 0) {
        s->options = s->earlier;
    } else if (!has_argument(s, "vpc")) {
        /* With --nodes, setup could not see the options that the service has. */
        s->typed = variables_with(s->typed, "without", variables_get(s->facts, "without"));
        return setup_keep_omitted(s);
    } else {
        return pool_format("the service has changed since these files were written; " AGAIN
                           ". It now has: %s",
                           now);
    }
    return nullptr;
}

/* The plans lack an instance-health that exists, so its parameters are compared by the options. */
static const char *
plan_health(const struct setup *s, const struct change *c)
{
    struct parts *p = s->p;
    const struct xml_node *health =
        xml_select(c->result.resources, ".//primitive[@type='instance-health']");
    bool is_removing = has_argument(s, "removing");

    for (const char **name = pool_split(parts_value(p, "health_options"), " "); *name != nullptr;
         name++) {
        const char *old =
            p->installed == nullptr ? "" : parts_value(p, pool_format("was.%s", *name));
        const char *wanted = is_removing ? "" : parts_value(p, *name);

        if (health == nullptr && p->installed != nullptr && wanted[0] != '\0') {
            return "notifications need the clone of instance-health, which the cluster lacks; "
                   "create it as in docs/reference/instance-health.md";
        }
        if (health != nullptr && strcmp(old, wanted) != 0) {
            change_parameter(c, health, *name, wanted);
        }
    }
    if (is_removing && p->installed != nullptr && parts_value(p, "was.notifies")[0] != '\0') {
        buf_adds(c->lines, "note: the notifications of the whole cluster end; to keep them, give "
                           "the options --notify-* to another service afterwards\n");
    }
    return nullptr;
}

/* --- the command ------------------------------------------------------------------------------ */

/* A copy of a cluster in another VPC may have the same names and addresses. */
static const char *
check_vpc(const struct setup *s)
{
    const char *address = parts_fill(s->p, "{nodes.{this_node}}");
    const char **network = pool_split(argument(s, "vpc_networks"), " ");

    while (*network != nullptr && !kind_contains(*network, address)) {
        network++;
    }
    /* This node may be in a second VPC of the cluster, which setup has not seen. */
    if (*network == nullptr) {
        return nullptr;
    }
    s->p->given = nullptr;
    PASS_PROBLEM(setup_read_metadata(s->t, s->p));
    if (strcmp(parts_value(s->p, "vpc"), argument(s, "vpc")) == 0) {
        return nullptr;
    }
    return pool_format("this node is in %s, but the files are for %s; run ocf-aws setup here",
                       parts_value(s->p, "vpc"), argument(s, "vpc"));
}

static const char *
look(struct setup *s, const char *const *arguments)
{
    struct parts *p = s->p;
    struct err e = {};

    for (; *arguments != nullptr; arguments++) {
        const char *equals = strchr(*arguments, '=');

        if (equals != nullptr && equals[1] != '\0') {
            parts_give(p, pool_copy(*arguments, (size_t)(equals - *arguments)), equals + 1);
        }
    }
    s->facts = p->given;
    if (!has_argument(s, "work") || !has_argument(s, "nodes") ||
        !has_argument(s, "wanted_options")) {
        return "setup-compare is only for cluster.sh; see: ocf-aws setup --help";
    }
    PASS_PROBLEM(setup_read_facts(s->t, p));
    s->facts = p->given;
    PASS_PROBLEM(
        setup_read_options(s->t, p, shell_split(argument(s, "wanted_options")), &s->typed));
    PASS_PROBLEM(
        setup_read_options(s->t, p, shell_split(argument(s, "installed_options")), &s->written));
    if (has_argument(s, "vpc")) {
        PASS_PROBLEM(check_vpc(s));
    }
    if (cib_read_all(deadline_in(&clock_system, nullptr, CIB_LIMIT_MS, -1), &p->cib, &e) < 0) {
        return pool_format("the cluster cannot be read: %s", e.text);
    }
    return setup_recall(s, s->written);
}

static const char *
save_files(const struct setup *s, const struct change *c, const char *running)
{
    OCF_CIB struct cib stopped = {};

    cib_copy(c->live, &stopped);
    change_stop(c, &stopped);
    PASS_PROBLEM(save_cib(s, "before.xml", c->live));
    PASS_PROBLEM(save_cib(s, "stopped.xml", &stopped));
    PASS_PROBLEM(save_cib(s, "after.xml", &c->result));
    PASS_PROBLEM(save(s, "removed", c->removed));
    return save(s, "running", running);
}

static void
change_done(struct change *c)
{
    cib_done(&c->result);
    cib_done(&c->old);
    cib_done(&c->wanted);
}

static const char *
compare(const struct setup *s, struct buf *lines)
{
    struct parts *p = s->p;
    OCF_CLEANUP(change_done)
    struct change c = {.live = &p->cib,
                       .shared = parts_value(p, "shared_resources"),
                       .touched = "",
                       .removed = "",
                       .lines = lines};
    const char *running = "";
    const char *problem = nullptr;

    cib_copy(c.live, &c.result);
    if (p->installed != nullptr) {
        PASS_PROBLEM(plan_change(s, &c, &running));
    } else if (!has_argument(s, "removing")) {
        PASS_PROBLEM(plan_addition(s, &c));
    } else if (parts_value(p, "own_resources")[0] != '\0') {
        return parts_fill(p, "setup has not made {anchor} for {name}, so it stays");
    }
    PASS_PROBLEM(plan_health(s, &c));
    record_service(s, &c);
    PASS_PROBLEM(save_files(s, &c, running));
    problem = change_validate(&c, pool_format("%s/after.xml", argument(s, "work")),
                              argument(s, "this_node"));
    if (problem != nullptr && has_argument(s, "dry_run")) {
        BUF_CAT(lines, "note: ", problem, "\n");
        return nullptr;
    }
    return problem;
}

const char *
setup_compare(struct terminal *t, struct parts *p, const char *const *arguments)
{
    struct setup s = {.t = t, .p = p};

    PASS_PROBLEM(look(&s, arguments));
    PASS_PROBLEM(choose_options(&s));
    setup_give_difference(&s);
    if (!has_argument(&s, "removing") && setup_difference(p, s.typed, s.options)[0] != '\0') {
        BUF_CAT(&t->text,
                "note: the service keeps options that these files lack, so " AGAIN
                ", and then aws.sh: ",
                parts_value(p, "wanted_options"), "\n");
    }
    return compare(&s, &t->text);
}
