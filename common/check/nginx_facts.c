/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read in the configuration of nginx what must be alike on all nodes. */
#include "base/program.h"
#include "base/text.h"
#include "check/ask.h"
#include "check/node_checks.h"
#include "check/service_checks.h"

#define FILE_MARK "# configuration file "
constexpr int LOOK_MS = 2000;

/* A longer list would not fit into the report, and a part of it could not be compared. */
constexpr int PATHS_MAX = 100;

struct reading {
    const struct service_check *x;
    const char *resource;
    const char *configuration;
};

static bool
is_for_clients(const struct entrance *p, const char *place)
{
    const char *const wanted[] = {NUMBER(p->port), PLACE("*", p->port), PLACE("0.0.0.0", p->port),
                                  PLACE("::", p->port), PLACE(p->host, p->port)};

    for (size_t i = 0; i < ARRAY_LEN(wanted); i++) {
        if (strcmp(place, wanted[i]) == 0) {
            return true;
        }
    }
    return false;
}

static void
add_path(const struct reading *r, const char *kind, const char *path, struct findings *ret)
{
    const struct cib *c = r->x->cib;
    OCF_FREE char *real = path[0] == '/' ? realpath(path, nullptr) : nullptr;
    OCF_FINDINGS struct findings one = {};

    if (path[0] == '/' && service_moving_directory(c, r->x->service, path) == nullptr &&
        (real == nullptr || service_moving_directory(c, r->x->service, real) == nullptr)) {
        node_add_file(kind, path, r->resource, &one);
        findings_merge(ret, &one);
    }
}

/* Returns whether the line lets nginx listen for the clients. */
static bool
read_line(const struct reading *r, char *line, struct findings *ret)
{
    const char *directive = "";
    bool listens = false;

    if (text_begins_with(line, FILE_MARK) && strrchr(line, ':') != nullptr) {
        *strrchr(line, ':') = '\0';
        add_path(r, "uses", line + strlen(FILE_MARK), ret);
    }
    line[strcspn(line, "#")] = '\0';
    for (const char *word = nullptr; (word = strsep(&line, " \t;{}\"")) != nullptr;) {
        listens =
            listens || (strcmp(directive, "listen") == 0 && is_for_clients(&r->x->entrance, word));
        if (strcmp(directive, "root") == 0) {
            add_path(r, "root", word, ret);
        }
        directive = word[0] == '\0' ? directive : word;
    }
    return listens;
}

/* This runs in a child process, because a document root may be on a mount that hangs. */
static void
read_configuration(const void *arg, struct buf *ret)
{
    const struct reading *r = arg;
    OCF_FREE char *copy = must_have(strdup(r->configuration));
    OCF_FINDINGS struct findings facts = {};
    bool listens = false;

    for (char *rest = copy, *line = nullptr; (line = strsep(&rest, "\n")) != nullptr;) {
        listens = read_line(r, line, &facts) || listens;
    }
    if (facts.n > PATHS_MAX) {
        findings_done(&facts);
    } else {
        FINDING(&facts, "fact", "kind", "listens", "name", NUMBER(r->x->entrance.port), "value",
                listens ? "1" : "");
    }
    findings_write(&facts, ret);
}

void
nginx_list_facts(const struct service_check *x, const char *resource, const char *configuration,
                 struct findings *ret)
{
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {};

    if (program_call(read_configuration, &(struct reading){x, resource, configuration},
                     deadline_cap(x->deadline, LOOK_MS), &output, &e) < 0 ||
        !findings_parse(ret, buf_str(&output))) {
        FINDING(ret, "files-not-checked", "resource", resource);
    }
}
