/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Compare what each node has of a service's files and ports with what the active node has. */
#include "base/text.h"
#include "check/service_checks.h"
#include "cluster/resources.h"
#include "verdict/rules.h"

#include <ctype.h>
#include <sys/param.h>

/* Return the state that a fact "files" has for a path, in lower case; 0 if it lacks the path. */
static int
state_in(const struct finding *fact, const char *path)
{
    OCF_FREE char *list = must_have(strdup(fact == nullptr ? "" : finding_get(fact, "value")));
    char *rest = list;

    for (const char *word = nullptr; (word = strsep(&rest, " ")) != nullptr;) {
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
    OCF_FINDINGS struct findings one = {};

    FINDING(&one, "file-missing", "resource", resource, "name", path, "node", node, "lacking",
            node);
    findings_merge(&o->findings, &one);
}

static void
add_file(struct overview *o, const char *node, const char *resource, int state, const char *path)
{
    struct finding *f = nullptr;

    if (state == FILE_MISSING) {
        add_missing(o, node, resource, path);
        return;
    }
    if (state == FILE_NO_MODE) {
        f = FINDING(&o->findings, "file-not-executable");
    } else if (state == FILE_NO_INTERPRETER) {
        f = FINDING(&o->findings, "interpreter-missing");
    } else if (state == FILE_BAD_SYNTAX) {
        f = FINDING(&o->findings, "script-has-error");
    } else {
        f = FINDING(&o->findings, "file-denied");
    }
    finding_set(f, "resource", resource);
    finding_set(f, "node", node);
    finding_set(f, "name", path);
}

/* A script may name a file that it does not need, so the active node shows what is normal. */
static bool
is_fault(int state, bool is_required, int usual)
{
    if (state == FILE_MISSING || state == FILE_NO_MODE || state == FILE_NO_INTERPRETER) {
        return usual == FILE_USABLE || (is_required && usual != FILE_MOVES && usual != 0);
    }
    return state == FILE_OTHER
               ? usual == FILE_WRITABLE
               : usual == FILE_USABLE && (state == FILE_DENIED || state == FILE_BAD_SYNTAX);
}

static void
compare_files(struct overview *o, const struct service *s, const char *node, const char *resource)
{
    const struct finding *own =
        report_fact(reported_part(o, node, PART_NEEDS, s->id), "files", resource);
    const struct finding *of_active =
        report_fact(reported_part(o, s->active, PART_NEEDS, s->id), "files", resource);
    OCF_FREE char *list = must_have(strdup(own == nullptr ? "" : finding_get(own, "value")));
    char *rest = list;

    for (const char *word = nullptr; (word = strsep(&rest, " ")) != nullptr && strlen(word) > 2;) {
        int state = tolower((unsigned char)word[0]);

        if (is_fault(state, state != word[0], state_in(of_active, word + 2))) {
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
    for (const char *word = nullptr; (word = strsep(&rest, " ")) != nullptr && word[0] != '\0';) {
        OCF_BUF struct buf wanted = BUF_INIT(CIB_OUTPUT_MAX);

        BUF_CAT(&wanted, " ", word, " ");
        if (word[0] == '*' || strchr(of_active, '*') != nullptr ||
            strstr(buf_str(&padded), buf_str(&wanted)) != nullptr) {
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

    for (size_t i = 0; own != nullptr && i < own->findings.n; i++) {
        const struct finding *f = &own->findings.items[i];
        const struct finding *usual = report_fact(of_active, "listeners", finding_get(f, "name"));

        if (finding_get(f, "needed")[0] != '\0' &&
            strcmp(finding_get(f, "active"), s->active) == 0 && usual != nullptr &&
            finding_get(usual, "value")[0] != '\0' &&
            collide(finding_get(f, "value"), finding_get(usual, "value"))) {
            FINDING(&o->findings, "port-taken", "resource", s->id, "node", node, "port",
                    finding_get(f, "name"));
        }
    }
}

static const struct finding *
same_fact(const struct report_part *p, const struct finding *wanted)
{
    static const char *const differing[] = {"value", "changed", nullptr};

    for (size_t i = 0; p != nullptr && i < p->findings.n; i++) {
        if (finding_equals(&p->findings.items[i], wanted, differing)) {
            return &p->findings.items[i];
        }
    }
    return nullptr;
}

/* `checked_s` is the earlier one of the times at which the two nodes have looked. */
static void
report_difference(struct overview *o, const struct service *s, const char *node,
                  const struct finding *pair[2], uint64_t checked_s)
{
    const char *resource = finding_get(pair[0], "resource");
    const char *name = finding_get(pair[0], "name");
    const char *own = finding_get(pair[0], "value");
    const char *usual = finding_get(pair[1], "value");
    OCF_BUF struct buf values = BUF_INIT(CIB_OUTPUT_MAX);

    BUF_CAT(&values, s->active, ": ", usual[0] == '\0' ? "-" : usual, ", ", node, ": ",
            own[0] == '\0' ? "-" : own);
    if (strcmp(finding_get(pair[0], "kind"), "user") == 0) {
        bool matters = own[0] == '\0' || service_member_of_type(o->cib, s, "Filesystem") != nullptr;

        FINDING(&o->findings, "user-differs", "resource", resource, "name", name, "node", node,
                "values", buf_str(&values), "harmless", matters ? "" : "1");
    } else if (own[0] == '\0' || usual[0] == '\0') {
        add_missing(o, own[0] == '\0' ? node : s->active, resource, name);
    } else if (checked_s >= MAX(finding_get_number(pair[0], "changed"),
                                finding_get_number(pair[1], "changed"))) {
        /* Agents and the system's programs differ while one node after the other is patched. */
        bool is_packaged =
            text_begins_with(name, "/usr/") && !text_begins_with(name, "/usr/local/");

        FINDING(&o->findings, "file-differs", "resource", resource, "name", name, "node", node,
                "values", buf_str(&values), "harmless", is_packaged ? "1" : "");
    }
}

/* The configuration of nginx tells where it would listen, and which files it uses. */
static void
compare_configurations(struct overview *o, const struct service *s, const char *node,
                       const char *resource)
{
    const struct report_part *own = reported_part(o, node, PART_SELF_TEST, resource);
    const struct report_part *of_active = reported_part(o, s->active, PART_SELF_TEST, resource);
    const struct finding *listens = report_fact(own, "listens", nullptr);

    for (size_t i = 0; listens != nullptr && of_active != nullptr && i < of_active->findings.n;
         i++) {
        const struct finding *usual = &of_active->findings.items[i];
        const char *kind = finding_get(usual, "kind");
        const char *name = finding_get(usual, "name");
        const struct finding *f = report_fact(own, kind, name);

        /* nginx lists only the files that it finds, but names a root that does not exist. */
        if (f == nullptr ? strcmp(kind, "uses") == 0
                         : strcmp(kind, "root") == 0 && finding_get(f, "value")[0] == '\0' &&
                               finding_get(usual, "value")[0] != '\0') {
            add_missing(o, node, resource, name);
        } else if (strcmp(kind, "uses") == 0) {
            /* compare_facts() has the main file. */
            if (strcmp(finding_get(f, "value"), finding_get(usual, "value")) != 0 &&
                report_fact(reported_part(o, node, PART_NODE, ""), "file", name) == nullptr) {
                report_difference(o, s, node, (const struct finding *[]){f, usual},
                                  MIN(own->at_s, of_active->at_s));
            }
        } else if (strcmp(kind, "listens") == 0 && finding_get(usual, "value")[0] != '\0' &&
                   finding_get(listens, "value")[0] == '\0') {
            FINDING(&o->findings, "standby-would-not-listen", "resource", resource, "node", node,
                    "port", name);
        }
    }
}

/* Compare the agents, files and users that node_facts.c has listed. */
static void
compare_facts(struct overview *o, const struct service *s, const char *node)
{
    const struct report_part *own = reported_part(o, node, PART_NODE, "");
    const struct report_part *of_active = reported_part(o, s->active, PART_NODE, "");

    for (size_t i = 0; own != nullptr && of_active != nullptr && i < own->findings.n; i++) {
        const struct finding *f = &own->findings.items[i];
        const struct finding *usual = finding_is(f, "fact") && service_is_subject(o->cib, s, f)
                                          ? same_fact(of_active, f)
                                          : nullptr;

        if (usual != nullptr && strcmp(finding_get(f, "value"), finding_get(usual, "value")) != 0) {
            report_difference(o, s, node, (const struct finding *[]){f, usual},
                              MIN(own->at_s, of_active->at_s));
        }
    }
}

void
standby_needs_check(struct overview *o, const struct service *s)
{
    OCF_FREE const struct xml_node **nodes =
        xml_select_all(o->plan.before, "nodes/node[@online='true']");
    bool runs_on_all = resource_is_cloned(entrance_of(o->cib, s, s->active).server);

    for (size_t i = 0; s->state == SERVICE_RUNNING && nodes[i] != nullptr; i++) {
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
