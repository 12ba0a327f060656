/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Compare what each node has of a service's files and ports with what the active node has. */
#include "check/overview_steps.h"
#include "check/service_checks.h"
#include "cluster/resources.h"

#include <ctype.h>

/* Return the state that a fact "files" has for a path, in lower case; 0 if it lacks the path. */
static int
state_in(const struct finding *fact, const char *path)
{
    OCF_FREE char *list = must_have(strdup(fact == NULL ? "" : finding_get(fact, "value")));
    char *rest = list;

    for (const char *word = NULL; (word = strsep(&rest, " ")) != NULL;) {
        if (strlen(word) > 2 && strcmp(word + 2, path) == 0) {
            return tolower((unsigned char)word[0]);
        }
    }
    return 0;
}

/* Both the part of a node and that of a service may have the path. */
static void
add_missing(struct overview *o, const char *node, const char *resource, const char *path)
{
    OCF_FINDINGS struct findings one = {0};

    FINDING(&one, "file-missing", "resource", resource, "name", path, "node", node, "lacking",
            node);
    findings_merge(&o->findings, &one);
}

static void
add_file(struct overview *o, const char *node, const char *resource, int state, const char *path)
{
    struct finding *f = NULL;

    if (state == FILE_MISSING) {
        add_missing(o, node, resource, path);
        return;
    }
    f = state == FILE_NO_MODE  ? FINDING(&o->findings, "file-not-executable")
        : state == FILE_DENIED ? FINDING(&o->findings, "file-denied")
                               : FINDING(&o->findings, "interpreter-missing");
    finding_set(f, "resource", resource);
    finding_set(f, "node", node);
    finding_set(f, "name", path);
}

/* A script may name a file that it does not need, so the active node shows what is normal. */
static void
compare_files(struct overview *o, const struct service *s, const char *node, const char *resource)
{
    const struct finding *own =
        report_fact(reported_part(o, node, PART_NEEDS, s->id), "files", resource);
    const struct finding *of_active =
        report_fact(reported_part(o, s->active, PART_NEEDS, s->id), "files", resource);
    OCF_FREE char *list = must_have(strdup(own == NULL ? "" : finding_get(own, "value")));
    char *rest = list;

    for (const char *word = NULL; (word = strsep(&rest, " ")) != NULL && strlen(word) > 2;) {
        int state = tolower((unsigned char)word[0]);
        int usual = state_in(of_active, word + 2);
        bool is_required =
            state != word[0] && state != FILE_DENIED && usual != FILE_MOVES && usual != 0;

        if ((state == FILE_MISSING || state == FILE_NO_MODE || state == FILE_DENIED ||
             state == FILE_NO_INTERPRETER) &&
            (is_required || usual == FILE_USABLE)) {
            add_file(o, node, resource, state, word + 2);
        }
    }
}

/* Whether one of two lists of addresses has a socket that would keep one of the other from binding.
 */
static bool
collide(const char *own, const char *of_active)
{
    OCF_FREE char *list = must_have(strdup(own));
    OCF_BUF struct buf padded = BUF_INIT(CIB_OUTPUT_MAX);
    char *rest = list;

    BUF_CAT(&padded, " ", of_active, " ");
    for (const char *word = NULL; (word = strsep(&rest, " ")) != NULL && word[0] != '\0';) {
        OCF_BUF struct buf wanted = BUF_INIT(CIB_OUTPUT_MAX);

        BUF_CAT(&wanted, " ", word, " ");
        if (word[0] == '*' || strchr(of_active, '*') != NULL ||
            strstr(buf_str(&padded), buf_str(&wanted)) != NULL) {
            return true;
        }
    }
    return false;
}

static void
compare_ports(struct overview *o, const struct service *s, const char *node)
{
    const struct report_part *own = reported_part(o, node, PART_ANSWER, s->id);
    const struct report_part *of_active = reported_part(o, s->active, PART_ANSWER, s->id);

    for (size_t i = 0; own != NULL && i < own->findings.n; i++) {
        const struct finding *f = &own->findings.items[i];
        const struct finding *usual = report_fact(of_active, "listeners", finding_get(f, "name"));

        if (finding_get(f, "needed")[0] != '\0' &&
            strcmp(finding_get(f, "active"), s->active) == 0 && usual != NULL &&
            finding_get(usual, "value")[0] != '\0' &&
            collide(finding_get(f, "value"), finding_get(usual, "value"))) {
            FINDING(&o->findings, "port-taken", "resource", s->id, "node", node, "port",
                    finding_get(f, "name"));
        }
    }
}

/* The configuration of nginx tells where it would listen. */
static void
compare_configurations(struct overview *o, const struct service *s, const char *node,
                       const char *resource)
{
    const struct finding *own =
        report_fact(reported_part(o, node, PART_SELF_TEST, resource), "listens", NULL);
    const struct finding *usual =
        report_fact(reported_part(o, s->active, PART_SELF_TEST, resource), "listens", NULL);

    if (own != NULL && usual != NULL && finding_get(own, "value")[0] == '\0' &&
        finding_get(usual, "value")[0] != '\0') {
        FINDING(&o->findings, "standby-would-not-listen", "resource", resource, "node", node,
                "port", finding_get(own, "name"));
    }
}

static const struct finding *
same_fact(const struct report_part *p, const struct finding *wanted)
{
    static const char *const differing[] = {"value", "changed", NULL};

    for (size_t i = 0; p != NULL && i < p->findings.n; i++) {
        if (finding_equals(&p->findings.items[i], wanted, differing)) {
            return &p->findings.items[i];
        }
    }
    return NULL;
}

/* Compare the agents, files and users that node_facts.c has listed. */
static void
compare_facts(struct overview *o, const struct service *s, const char *node)
{
    const struct report_part *own = reported_part(o, node, PART_NODE, "");
    const struct report_part *of_active = reported_part(o, s->active, PART_NODE, "");

    for (size_t i = 0; own != NULL && i < own->findings.n; i++) {
        const struct finding *f = &own->findings.items[i];
        const struct finding *usual = finding_is(f, "fact") && service_is_subject(o->cib, s, f)
                                          ? same_fact(of_active, f)
                                          : NULL;
        const char *value = finding_get(f, "value");
        const char *usual_value = usual == NULL ? value : finding_get(usual, "value");
        OCF_BUF struct buf values = BUF_INIT(CIB_OUTPUT_MAX);

        if (strcmp(value, usual_value) == 0) {
            continue;
        }
        if (strcmp(finding_get(f, "kind"), "user") == 0) {
            bool matters =
                value[0] == '\0' || service_member_of_type(o->cib, s, "Filesystem") != NULL;

            BUF_CAT(&values, s->active, ": ", usual_value[0] == '\0' ? "-" : usual_value, ", ",
                    node, ": ", value[0] == '\0' ? "-" : value);
            FINDING(&o->findings, "user-differs", "resource", finding_get(f, "resource"), "name",
                    finding_get(f, "name"), "node", node, "values", buf_str(&values), "harmless",
                    matters ? "" : "1");
        } else if (value[0] == '\0' || usual_value[0] == '\0') {
            add_missing(o, value[0] == '\0' ? node : s->active, finding_get(f, "resource"),
                        finding_get(f, "name"));
        }
    }
}

void
standby_needs_check(struct overview *o, const struct service *s)
{
    OCF_FREE const struct xml_node **nodes =
        xml_select_all(o->plan.before, "nodes/node[@online='true']");
    bool runs_on_all = resource_is_cloned(entrance_of(o->cib, s, s->active).server);

    for (size_t i = 0; s->state == SERVICE_RUNNING && nodes[i] != NULL; i++) {
        const char *node = cib_attribute(nodes[i], "name");

        for (size_t k = 0; k < s->n_members; k++) {
            compare_files(o, s, node, resource_id(s->members[k]));
            compare_configurations(o, s, node, resource_id(s->members[k]));
        }
        compare_facts(o, s, node);
        if (!runs_on_all && strcmp(node, s->active) != 0) {
            compare_ports(o, s, node);
        }
    }
}
