/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Report the states that the watcher of a copy in another region publishes on each node. */
#include "base/parse.h"
#include "cluster/node_attribute.h"
#include "cluster/resources.h"
#include "findings/finding_text.h"
#include "verdict/rules.h"

#include <stdio.h>
#include <time.h>

/* A state is renewed twice a minute, unless its program hangs or fails. */
constexpr int STATE_VALID_S = 120;
constexpr int LAG_MAX_S = 60;

#define PROGRAMS "/usr/libexec/ocf-aws/"

/* The attribute is "STATE COMPLETE PUBLISHED", with the times in seconds since 1970. */
struct copy {
    char state[16];
    uint64_t complete_s; /* the node has all commits from before this time; 0 if that is unknown */
    uint64_t published_s;
};

static struct copy
read_copy(const struct overview *o, const char *resource, const char *node)
{
    struct copy c = {};
    char name[NODE_ATTRIBUTE_MAX];
    char complete[16];
    char published[16];

    (void)snprintf(name, sizeof(name), REMOTE_COPY_PREFIX "%s", resource);
    if (sscanf(cib_attribute(cib_transient(o->cib, node, name), "value"), "%15s %15s %15s", c.state,
               complete, published) != 3 ||
        !parse_number(complete, &c.complete_s) || !parse_number(published, &c.published_s) ||
        c.published_s + STATE_VALID_S < o->snapshot->at_s) {
        return (struct copy){};
    }
    return c;
}

static bool
is(const struct copy *c, const char *state)
{
    return strcmp(c->state, state) == 0;
}

static struct finding *
add_finding(const struct copy *c, struct findings *list)
{
    if (is(c, "sending")) {
        return PASSED(list, "regions-replicate");
    }
    if (is(c, "unprotected")) {
        return FINDING(list, "region-not-replicating");
    }
    if (is(c, "following") && c->complete_s + LAG_MAX_S >= c->published_s) {
        return FINDING(list, "copy-follows");
    }
    if (is(c, "following") || is(c, "behind")) {
        return FINDING(list, "copy-behind");
    }
    if (is(c, "cut-off")) {
        return FINDING(list, "region-silent");
    }
    if (is(c, "superseded")) {
        return FINDING(list, "region-superseded");
    }
    if (is(c, "ahead")) {
        return FINDING(list, "active-region-outdated");
    }
    if (is(c, "waiting")) {
        return FINDING(list, "copy-awaits-promotion");
    }
    if (is(c, "disconnected")) {
        return FINDING(list, "mirror-disconnected");
    }
    if (is(c, "paused")) {
        return FINDING(list, "mirror-time-paused");
    }
    if (is(c, "interrupted")) {
        return FINDING(list, "mirror-interrupted");
    }
    if (is(c, "released")) {
        return FINDING(list, "no-region-active");
    }
    if (is(c, "kept")) {
        return FINDING(list, "unreplicated-data-kept");
    }
    return is(c, "unusable") ? FINDING(list, "copy-unusable") : FINDING(list, "copy-unknown");
}

static void
check_node(struct overview *o, const struct xml_node *resource, const char *node)
{
    const struct copy c = read_copy(o, resource_id(resource), node);
    const char *mirror = resource_parameter(o->cib, resource, "mirror", "");
    const time_t complete = (time_t)c.complete_s;
    struct finding *f = nullptr;
    OCF_BUF struct buf program = BUF_INIT(CIB_OUTPUT_MAX);
    struct tm local = {};
    char until[64] = "?";

    if (is(&c, "member")) {
        return; /* the active node reports on the replication */
    }
    f = add_finding(&c, &o->findings);
    if (complete != 0 && localtime_r(&complete, &local) != nullptr) {
        (void)strftime(until, sizeof(until), "%Y-%m-%d %H:%M:%S %z", &local);
    }
    BUF_CAT(&program, PROGRAMS, mirror[0] == '\0' ? "postgresql" : "mirror ", mirror);
    finding_set(f, "resource", mirror[0] == '\0' ? "db" : mirror);
    finding_set(f, "watcher", resource_id(resource));
    finding_set(f, "node", node);
    finding_set(f, "until", until);
    /* No text has this value, but the JSON does. */
    finding_set(f, "command", buf_str(&program));
}

void
remote_copy_check(struct overview *o)
{
    OCF_FREE const struct xml_node **all = xml_select_all(o->cib->resources, REMOTE_COPIES);
    OCF_FREE const struct xml_node **nodes =
        xml_select_all(o->plan.before, "nodes/node[@online='true'][@standby='false']");

    for (size_t i = 0; all[i] != nullptr; i++) {
        for (size_t k = 0; nodes[k] != nullptr; k++) {
            check_node(o, all[i], cib_attribute(nodes[k], "name"));
        }
    }
}
