/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Set and delete attributes of nodes with Pacemaker's programs. */
#include "cluster/node_attribute.h"

#include "base/log.h"
#include "base/program.h"
#include "base/text.h"
#include "cluster/cib.h"

#include <crm/common/results.h>
#include <stdio.h>
#include <string.h>

constexpr int QUERY_MS = 2000; /* time limit for reading the current value */

/* A change of an attribute, as arguments of attrd_updater and crm_attribute. */
struct change {
    char node[NODE_ATTRIBUTE_MAX + 8];
    char name[NODE_ATTRIBUTE_MAX + 8];
    char action[NODE_ATTRIBUTE_MAX + 16];
    char value[NODE_ATTRIBUTE_MAX];
    struct deadline deadline;
};

static struct change
change_of(const char *node, const char *name, const char *value, struct deadline d)
{
    struct change c = {.action = "--delete", .deadline = cib_deadline(d)};

    (void)snprintf(c.node, sizeof(c.node), "--node=%s", node);
    (void)snprintf(c.name, sizeof(c.name), "--name=%s", name);
    if (value != nullptr) {
        text_one_line(value, c.value, sizeof(c.value));
        (void)snprintf(c.action, sizeof(c.action), "--update=%s", c.value);
    }
    return c;
}

struct search {
    char node[NODE_ATTRIBUTE_MAX];
    const char *value;
    bool is_found;
};

static void
compare(void *arg, const char *node, const char *value)
{
    struct search *s = arg;

    s->is_found = s->is_found || (strcmp(node, s->node) == 0 && strcmp(value, s->value) == 0);
}

/* Whether pacemaker-attrd has this value for this node. If unknown, the next write asks again. */
static bool
is_held(const char *name, const struct change *c)
{
    const struct deadline d = deadline_cap(c->deadline, QUERY_MS);
    struct search s = {.value = c->value};
    struct err e = {};

    if (node_own_name(d, s.node, &e) < 0 || node_attribute_each(name, d, compare, &s, &e) < 0) {
        log_info("cannot tell whether the CIB has lost the node attribute %s: %s", name, e.text);
    }
    return s.is_found;
}

int
node_attribute_write(const char *name, const char *value, bool is_absent, struct deadline d,
                     struct err *e)
{
    const struct change c = change_of("", name, value, d);
    const char *const update[] = {"attrd_updater", c.name, c.action, nullptr};
    const char *const refresh[] = {"attrd_updater", c.name, "--refresh", nullptr};
    /*
     * When pacemaker-controld crashes, the attributes of the node are removed from the CIB, but
     * pacemaker-attrd still has them, and ignores an update that does not change the value. Only
     * then is it asked to refresh: that writes all attributes of all nodes, and can overwrite one
     * that another node changes in the same moment, such as a promotion score, with its old value.
     */
    bool is_lost = is_absent && value != nullptr && is_held(name, &c);
    int rc = program_run(update, nullptr, c.deadline, nullptr, e);

    if (rc == 0 && is_lost) {
        rc = program_run(refresh, nullptr, c.deadline, nullptr, e);
    }
    if (rc > 0) {
        return err_set(e, ERR_SYSTEM,
                       "attrd_updater cannot set the node attribute %s (exit code %d)", name, rc);
    }
    return rc;
}

bool
node_attribute_get(const char *name, struct deadline d, char ret[NODE_ATTRIBUTE_MAX])
{
    const struct change c = change_of("", name, nullptr, d);
    const char *const query[] = {"crm_attribute", "--query", "--lifetime=reboot",
                                 "--quiet",       c.name,    nullptr};
    OCF_BUF struct buf shown = BUF_INIT(2 * NODE_ATTRIBUTE_MAX);

    if (program_run(query, nullptr, deadline_cap(c.deadline, QUERY_MS), &shown, nullptr) != 0) {
        return false;
    }
    (void)snprintf(ret, NODE_ATTRIBUTE_MAX, "%.*s", (int)strcspn(buf_str(&shown), "\n"),
                   buf_str(&shown));
    return true;
}

int
node_attribute_set(const char *name, const char *value, struct deadline d, struct err *e)
{
    const struct change c = change_of("", name, value, d);
    char shown[NODE_ATTRIBUTE_MAX];
    bool is_absent = false;

    /*
     * Skip the update if the value is unchanged. Compare with the CIB rather than with
     * pacemaker-attrd, because the scheduler and crm_mon read only the CIB.
     */
    if (value != nullptr) {
        is_absent = !node_attribute_get(name, c.deadline, shown);
        if (!is_absent && strcmp(shown, c.value) == 0) {
            return 0;
        }
    }
    return node_attribute_write(name, value, is_absent, c.deadline, e);
}

void
node_attribute_try(const char *name, const char *value, struct deadline d)
{
    struct err e = {};

    if (node_attribute_set(name, value, d, &e) < 0) {
        log_warning("%s", e.text);
    }
}

void
node_attribute_delete(const char *node, const char *name, struct deadline d)
{
    const struct change c = change_of(node, name, nullptr, d);
    const char *const argv[] = {"attrd_updater", c.node, c.name, c.action, nullptr};
    struct err e = {};
    int rc = program_run(argv, nullptr, c.deadline, nullptr, &e);

    if (rc > 0) {
        log_info("attrd_updater cannot delete %s of %s (exit code %d)", name, node, rc);
    } else if (rc < 0) {
        log_info("%s", e.text);
    }
}

int
node_attribute_set_permanent(const char *node, const char *name, const char *value,
                             struct deadline d, struct err *e)
{
    const struct change c = change_of(node, name, value, d);
    const char *const argv[] = {"crm_attribute", c.node,   "--lifetime=forever",
                                c.name,          c.action, nullptr};
    int rc = program_run(argv, nullptr, c.deadline, nullptr, e);

    if (rc > 0) {
        return err_set(e, ERR_SYSTEM, "crm_attribute cannot set %s of %s (exit code %d)", name,
                       node, rc);
    }
    return rc;
}

int
node_own_name(struct deadline d, char ret[NODE_ATTRIBUTE_MAX], struct err *e)
{
    static const char *const argv[] = {"crm_node", "--name", nullptr};
    OCF_BUF struct buf name = BUF_INIT(NODE_ATTRIBUTE_MAX);

    TRY(cib_ask(argv, d, &name, e));
    (void)snprintf(ret, NODE_ATTRIBUTE_MAX, "%.*s", (int)strcspn(buf_str(&name), "\n"),
                   buf_str(&name));
    return 0;
}

int
node_attribute_set_data(const char *name, const char *value, bool is_private, struct deadline d,
                        struct err *e)
{
    const char *const argv[] = {"attrd_updater", "--name", name,
                                "--update",      value,    is_private ? "--private" : nullptr,
                                nullptr};

    return cib_ask(argv, d, nullptr, e);
}

int
node_attribute_set_private(const char *node, const char *name, const char *value, struct deadline d,
                           struct err *e)
{
    const char *action = value == nullptr ? "--delete" : "--update";
    const char *const argv[] = {"attrd_updater", "--private", "--node", node, "--name", name,
                                action,          value,       nullptr};

    return cib_ask(argv, d, nullptr, e);
}

/* --- the values of all nodes --- */

struct query {
    const char *name;
    struct deadline deadline;
    void (*take)(void *arg, const char *node, const char *value);
    void *arg;
};

/* `format` is an option, or nullptr. Returns the same as program_run(). */
static int
run_query(const struct query *q, const char *format, struct buf *output, struct err *e)
{
    const char *const argv[] = {"attrd_updater", "--query", "--all", "--name",
                                q->name,         format,    nullptr};
    /* With this variable, attrd_updater of Pacemaker 2.1.5 ignores --all. */
    OCF_FREE const char **environment = program_environment("OCF_RESKEY_CRM_meta_on_node");

    return program_run(argv, environment, q->deadline, output, e);
}

static int
take_xml(const struct query *q, const struct buf *output, struct err *e)
{
    OCF_XML struct xml_document *x = nullptr;
    OCF_FREE const struct xml_node **all = nullptr;

    TRY(cib_parse_output("attrd_updater", output, &x, e));
    all = xml_select_all(xml_root(x, nullptr), "attribute[@host][@value]");
    if (all[0] == nullptr) {
        return err_set(e, ERR_MALFORMED, "attrd_updater shows no value of %s", q->name);
    }
    for (size_t i = 0; all[i] != nullptr; i++) {
        if (!cib_is(all[i], "value", "")) {
            q->take(q->arg, cib_attribute(all[i], "host"), cib_attribute(all[i], "value"));
        }
    }
    return 0;
}

/* Each line of Pacemaker 2.1.2 is name="NAME" host="NODE" value="VALUE", with nothing escaped. */
static int
take_text(const struct query *q, struct buf *output, struct err *e)
{
    static const char host[] = "\" host=\"";
    static const char value[] = "\" value=\"";
    char *lines = output->overflowed ? nullptr : output->data;
    bool has_line = false;

    for (char *line = nullptr; (line = strsep(&lines, "\n")) != nullptr;) {
        char *node = strstr(line, host);
        char *text = node == nullptr ? nullptr : strstr(node, value);
        char *end = strrchr(line, '"');

        has_line = has_line || text != nullptr;
        if (text != nullptr && end > text + strlen(value)) {
            *text = *end = '\0';
            q->take(q->arg, node + strlen(host), text + strlen(value));
        }
    }
    return has_line ? 0 : err_set(e, ERR_MALFORMED, "attrd_updater shows no value of %s", q->name);
}

int
node_attribute_each(const char *name, struct deadline d,
                    void (*take)(void *arg, const char *node, const char *value), void *arg,
                    struct err *e)
{
    const struct query q = {.name = name, .deadline = cib_deadline(d), .take = take, .arg = arg};
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);
    int rc = run_query(&q, "--output-as=xml", &output, e);
    const bool has_xml = rc != CRM_EX_USAGE; /* the option is new in Pacemaker 2.1.3 */

    if (!has_xml) {
        buf_done(&output);
        rc = run_query(&q, nullptr, &output, e);
    }
    /* If no node has the attribute, Pacemaker 2.1.4 returns the first code and 2.1.5 the second. */
    if (rc == CRM_EX_NOSUCH || rc == CRM_EX_CONFIG) {
        return 0;
    }
    if (rc > 0) {
        return err_set(e, ERR_SYSTEM, "attrd_updater cannot read %s (exit code %d)", name, rc);
    }
    TRY(rc);
    return has_xml ? take_xml(&q, &output, e) : take_text(&q, &output, e);
}
