/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a change would do to the running resources, as the scheduler and the agents see it. */
#include "cluster/resources.h"
#include "cluster/simulation.h"
#include "findings/validation.h"
#include "setup/change.h"

#include <errno.h>

#define A(n, name) cib_attribute((n), (name))
constexpr int LOOK_MS = 120000;

static const char *
check_primitive(const struct change *c, const struct simulation *s, const char *id)
{
    bool ran = simulation_instance(s->before, id, false, nullptr) != nullptr;
    bool runs = simulation_instance(s->after, id, false, nullptr) != nullptr;
    bool stays = resource_find(&c->result, id) != nullptr;

    if (resource_find(&c->old, id) != nullptr &&
        xml_select(s->before, "resources//resource[@id='%s'][@managed='false']", id) != nullptr) {
        return pool_format("the cluster does not manage %s; end the maintenance, or clean up its "
                           "failed stop; see: crm_mon -1",
                           id);
    }
    if (runs && !stays) {
        return pool_format("the cluster would leave %s running; disable it first", id);
    }
    if (ran && stays && !runs) {
        return pool_format("the cluster would stop %s, and not start it again; see its constraints "
                           "and failures: crm_mon -1 --failcounts",
                           id);
    }
    return nullptr;
}

/* crm_simulate assumes that a file has masked values, and ignores a change of a private parameter
 * such as `user` if the digest of the others matches. */
static int
simulate(const struct cib *c, struct simulation *ret, struct err *e)
{
    OCF_CIB struct cib copy = {};

    cib_copy(c, &copy);
    for (const struct xml_node **n = SELECT(copy.root, "../status//*[@op-secure-digest]");
         *n != nullptr; n++) {
        xml_set_attribute(*n, "op-secure-digest", "none");
    }
    return simulation_run(&copy, deadline_in(&clock_system, nullptr, LOOK_MS, -1), ret, e);
}

const char *
change_predict(const struct change *c, const char **ret_running)
{
    OCF_SIMULATION struct simulation s = {};
    const struct xml_node *actions = nullptr;
    const char *running = "";
    struct err e = {};

    if (simulate(&c->result, &s, &e) < 0) {
        return pool_format("Pacemaker cannot try the change: %s; see: crm_verify --live-check -V",
                           e.text);
    }
    actions = xml_find(xml_root(s.document, nullptr), "actions");
    if (xml_select(actions, "fence_action") != nullptr ||
        xml_select(s.before, "nodes/node[@unclean='true' or @maintenance='true']") != nullptr) {
        return "a node is in maintenance, or must be fenced; wait until that is over; see: crm_mon "
               "-1";
    }
    for (const struct xml_node **n = SELECT(c->live->resources, ".//primitive"); *n != nullptr;
         n++) {
        PASS_PROBLEM(check_primitive(c, &s, A(*n, "id")));
    }
    for (const struct xml_node **n = SELECT(actions, "rsc_action"); *n != nullptr; n++) {
        const char *node = pool_format("%s%s", A(*n, "node"), A(*n, "source"));
        const char *target = A(*n, "dest");

        BUF_CAT(c->lines, "~ ", A(*n, "action"), " ", A(*n, "resource"),
                node[0] != '\0' ? " on " : "", node, target[0] != '\0' ? " to " : "", target, "\n");
    }
    for (const struct xml_node **n = SELECT(c->wanted.resources, ".//primitive"); *n != nullptr;
         n++) {
        if (simulation_instance(s.after, A(*n, "id"), false, nullptr) != nullptr) {
            running = pool_add_word(running, A(*n, "id"));
        }
    }
    *ret_running = running;
    return nullptr;
}

static const char *
validate(const struct change *c, const struct xml_node *resource, const char *node)
{
    OCF_FINDINGS struct findings found = {};
    OCF_BUF struct buf text = BUF_INIT(FINDING_TEXT_MAX);

    validation_run(&c->result, resource, node, deadline_in(&clock_system, nullptr, LOOK_MS, -1),
                   &found);
    for (size_t i = 0; i < found.n; i++) {
        const struct finding *f = &found.items[i];

        if (finding_is(f, "validation-not-run") ||
            (finding_exit_code(f) != 0 && f->kind->scope == SCOPE_RESOURCE)) {
            finding_line(f, &text);
            return pool_format(
                "%s may not start with its new values, so run aws.sh and node.sh first: %s",
                resource_id(resource), buf_str(&text));
        }
    }
    return nullptr;
}

const char *
change_validate(const struct change *c, const char *file, const char *node)
{
    if (setenv("CIB_file", file, 1) != 0) {
        return strerror(errno);
    }
    for (const char **id = pool_split(c->touched, " "); *id != nullptr; id++) {
        const struct xml_node *resource = resource_find(&c->result, *id);

        if (resource_is_own(&c->result, resource)) {
            PASS_PROBLEM(validate(c, resource, node));
        }
    }
    return nullptr;
}
