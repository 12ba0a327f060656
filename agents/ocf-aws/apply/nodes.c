/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "apply/nodes.h"

#include "base/text.h"
#include "cluster/resources.h"
#include "cluster/simulation.h"
#include "definition/shell.h"
#include "design/variables.h"

#include <errno.h>

constexpr int SURVEY_MS = 60000;

struct jobs {
    struct job *items;
    size_t n;
};

static const char *
why_absent(const struct system *s, const struct xml_node *state, const char *name)
{
    const struct xml_node *node = xml_select(state, "nodes/node[@name='%s']", name);

    if (!cib_is(node, "online", "true")) {
        return PROBLEM(s->t, "it is offline", "オフラインです");
    }
    if (cib_is(node, "standby", "true")) {
        return PROBLEM(s->t, "it is in standby; see: ocf-aws undrain --help",
                       "スタンバイ中です。ocf-aws undrain --help を参照してください");
    }
    if (cib_is(node, "maintenance", "true") ||
        cib_boolean(cib_property(&s->live, "maintenance-mode", nullptr), false)) {
        return PROBLEM(s->t, "it is in maintenance", "メンテナンス中です");
    }
    if (xml_select(state,
                   "resources//resource[contains(@resource_agent, "
                   "':instance-health')][@active='true'][node/@name='%s']",
                   name) == nullptr) {
        return PROBLEM(s->t, "it does not run instance-health", "instance-health が動いていません");
    }
    return nullptr;
}

const char *
nodes_survey(struct nodes *n, const struct system *s)
{
    OCF_SIMULATION struct simulation x = {};
    struct err e = {};

    if (simulation_run(&s->live,
                       deadline_in(&clock_system, nullptr, SURVEY_MS, n->courier.cancel_fd), &x,
                       &e) < 0) {
        return PROBLEM(s->t, "the state of the nodes cannot be read: %s",
                       "ノードの状態を取得できません: %s", e.text);
    }
    n->absent = (struct map){};
    EACH (node, s->facts.nodes) {
        const char *why =
            is_same(node->key, n->courier.own_node) ? nullptr : why_absent(s, x.before, node->key);

        if (why != nullptr) {
            map_set(&n->absent, node->key, why);
        }
    }
    return nullptr;
}

/* --- jobs --- */

static struct map
files_of(const struct design *d)
{
    struct map files = {};

    EACH (f, d->b.files) {
        map_set(&files, (*f)->name, file_content(*f));
    }
    return files;
}

static const char *
needs_of(const struct design *d)
{
    return pool_format("%s%s", shell_assignments(variables_for_steps(d), ""),
                       words(map_items(files_of(d))));
}

const char *
nodes_check_absent(const struct nodes *n, struct system *s)
{
    EACH (node, n->absent) {
        list_add(&s->effects.notes,
                 PROBLEM(s->t, "%s could not be asked: %s.", "%s には問い合わせできません: %s。",
                         node->key, node->value));
    }
    EACH (node, n->absent) {
        EACH (p, s->services) {
            const char *recorded = record_get(&s->live, p->design->name, RECORD_NODES);

            if (!s->is_removal &&
                (p->old == nullptr || (is_set(recorded) && !pool_has_word(recorded, node->key)) ||
                 !is_same(needs_of(p->old), needs_of(p->design)))) {
                return PROBLEM(s->t, "%s must be prepared for %s, but %s",
                               "%s を %s 用に準備する必要がありますが、%s", node->key,
                               p->design->name, node->value);
            }
        }
    }
    return nullptr;
}

static bool
has_other_services(const struct system *s)
{
    return xml_select(s->result.resources,
                      ".//primitive[not(@class='stonith' or @type='instance-health')]") != nullptr;
}

/* Make a job that only looks. */
static struct job
job_for(const struct system *s, const struct planned *p, const struct visit *visit, struct map more)
{
    const struct design *d = p->design;
    const struct design *old = p->old != nullptr ? p->old : d;
    struct map variables = variables_for_steps(d);
    struct job job = {visit->node, visit->script, .files = files_of(d)};
    struct list changed = {};

    EACH_KEY_ID (id) {
        list_add(&changed, design_changes(d, id) ? key_name(id) : "");
    }
    map_set(&variables, "node", visit->node);
    map_set(&variables, "configured", p->old != nullptr && !s->is_removal ? "yes" : "");
    map_set(&variables, "removing", s->is_removal ? "yes" : "");
    map_set(&variables, "other_services", has_other_services(s) ? "yes" : "");
    map_set(&variables, "changed", words(changed));
    map_set(&variables, "former_port", old->v.port);
    map_set(&variables, "formerly_admitted", words(old->admitted));
    map_set(&variables, "looking", "yes");
    map_set(&variables, "prepared", "yes");
    EACH (v, more) {
        map_set(&variables, v->key, v->value);
    }
    map_set(&job.files, "variables", shell_assignments(variables, ""));
    EACH (secret, p->secrets) {
        map_set(&job.files, secret->key, pool_format("%s\n", secret->value));
    }
    return job;
}

static const char *
failure_of(const struct planned *p, const struct job *job)
{
    const char *text = "";

    for (const char **line = pool_split(job->output, "\n"); *line != nullptr; line++) {
        text = text_begins_with(*line, "note: ")
                   ? text
                   : pool_format("%s%s%s", text, is_set(text) ? "\n" : "", *line);
    }
    return pool_format("%s: %s: %s", p->design->name, job->node, text);
}

/* --- secrets --- */

const char *
nodes_read_secret(const struct nodes *n, const struct design *d, const char **secret)
{
    const char *text = n->secret_file != nullptr ? pool_read(n->secret_file) : *secret;

    if (text == nullptr) {
        return PROBLEM(d->t, "cannot read %s: %s", "%s を読み取れません: %s", n->secret_file,
                       strerror(errno));
    }
    *secret = text_trim(pool_keep(strdup(text)));
    if (is_set(*secret) && text_is_printable(*secret)) {
        return nullptr;
    }
    return PROBLEM(d->t,
                   "%s needs the password of the other region; copy "
                   "/etc/ocf-aws/postgresql.password from one of its nodes, and give --secret=FILE",
                   "%s には、もう一方のリージョンのパスワードが必要です。そのノードから "
                   "/etc/ocf-aws/postgresql.password をコピーし、--secret=FILE で指定してください",
                   d->name);
}

static const char *
give_secret(const struct nodes *n, struct planned *p, const char *name)
{
    const char *secret = map_get(p->secrets, name);

    PASS_PROBLEM(p->design->v.replica ? nodes_read_secret(n, p->design, &secret) : nullptr);
    /* A new secret would not be the one that an installed service has. */
    if (is_set(secret) || p->old == nullptr) {
        map_set(&p->secrets, name, or_else(secret, letter_random()));
    }
    return nullptr;
}

/* A node may have a secret already, from an earlier or an interrupted run. */
static const char *
gather_secrets(struct nodes *n, const struct system *s, struct planned *p)
{
    struct jobs jobs = {};

    EACH (node, p->design->nodes) {
        if (p->design->secrets.n > 0 && map_find(n->absent, node->key) == nullptr) {
            APPEND(jobs,
                   job_for(s, p, &(struct visit){"secrets", .node = node->key}, (struct map){}));
        }
    }
    PASS_PROBLEM(courier_run(&n->courier, jobs.items, jobs.n));
    EACH (job, jobs) {
        PASS_PROBLEM(job->has_succeeded ? nullptr : failure_of(p, job));
        EACH (found, job->results) {
            map_set(&p->secrets, found->key,
                    or_else(map_get(p->secrets, found->key),
                            text_trim(pool_keep(strdup(found->value)))));
        }
    }
    EACH (name, p->design->secrets) {
        PASS_PROBLEM(give_secret(n, p, *name));
    }
    return nullptr;
}

/* --- looking --- */

static void
take_lines(struct system *s, const struct planned *p, struct visit *visit, const char *output)
{
    const char *name = p->design->name;

    for (const char **line = pool_split(output, "\n"); *line != nullptr; line++) {
        char text[1024];

        text_shorten(*line, text, sizeof(text));
        if (strchr("+~-", text[0]) != nullptr && text[1] == ' ') {
            list_add(&visit->lines, *line + 2);
            APPEND(s->effects.lines, ((struct plan_line){name, visit->node, text[0],
                                                         .text = pool_format("%s", text + 2)}));
            list_add(&s->interrupted, strstr(text, ": stops now") != nullptr ||
                                              is_same(text, "~ cluster: restarts on this node")
                                          ? name
                                          : "");
        } else {
            list_add(&s->effects.notes,
                     pool_format("%s: %s: %s", name, visit->node,
                                 text + (text_begins_with(text, "note: ") ? strlen("note: ") : 0)));
        }
    }
}

static bool
is_prepared(const struct planned *p)
{
    EACH (visit, p->visits) {
        if (visit->lines.n > 0) {
            return false;
        }
    }
    return true;
}

const char *
nodes_look_with(struct nodes *n, struct system *s, const char *script)
{
    struct jobs jobs = {};
    struct list refusals = {};
    size_t next = 0;

    EACH (p, s->services) {
        EACH (visit, p->visits) {
            if (is_same(visit->script, script)) {
                APPEND(jobs,
                       job_for(s, p, visit, map_of(list_of(is_prepared(p) ? "" : "prepared="))));
            }
        }
    }
    PASS_PROBLEM(courier_run(&n->courier, jobs.items, jobs.n));
    EACH (p, s->services) {
        EACH (visit, p->visits) {
            if (!is_same(visit->script, script) || next == jobs.n) {
                continue;
            }
            const struct job *job = &jobs.items[next++];

            if (job->has_succeeded) {
                take_lines(s, p, visit, job->output);
            } else {
                list_add(&refusals, failure_of(p, job));
            }
        }
    }
    return refusals.n > 0 ? list_join(refusals, "\n") : nullptr;
}

static void
plan_visits(const struct nodes *n, const struct system *s, struct planned *p)
{
    const struct design *d = p->design;
    const bool is_new = p->old == nullptr;
    const char *active =
        is_new ? ""
               : resource_active_node(s->live.status, or_else(d->data_resource, d->mains.items[0]),
                                      is_set(d->data_resource));
    struct list names = p->is_superseded ? (struct list){} : map_keys(d->nodes);

    p->visits.n = 0;
    EACH (name, names) {
        APPEND(p->visits, ((struct visit){"node", .node = *name}));
    }
    if (!s->is_removal &&
        (is_set(d->data_resource) || is_set(d->v.start) || is_set(d->watchdog_settings))) {
        APPEND(p->visits,
               ((struct visit){"data", .node = or_else(pool_format("%s", active), d->first_node)}));
    }
    if (!s->is_removal && (is_set(d->v.import) || (d->v.remote_nodes.n > 0 && !d->v.replica))) {
        APPEND(p->visits, ((struct visit){"started", .node = d->first_node}));
    }
    for (size_t i = 0; is_new && !s->is_removal && is_set(d->v.check) && i < names.n; i++) {
        APPEND(p->visits, ((struct visit){"tried", .node = names.items[i]}));
    }
    const typeof(p->visits) all = p->visits;

    p->visits.n = 0;
    EACH (visit, all) {
        if (map_find(n->absent, visit->node) == nullptr) {
            APPEND(p->visits, *visit);
        }
    }
}

/* A node that has taken the name of a lost one has another instance, which AWS must get to know. */
static bool
has_replaced_node(const struct planned *p)
{
    size_t n_prepared = 0;
    size_t n_bare = 0;

    EACH (visit, p->visits) {
        if (is_same(visit->script, "node")) {
            n_prepared += visit->lines.n == 0;
            n_bare += visit->lines.n > 1;
        }
    }
    return n_prepared > 0 && n_bare > 0;
}

const char *
nodes_look(struct nodes *n, struct system *s)
{
    EACH (p, s->services) {
        PASS_PROBLEM(s->is_removal ? nullptr : gather_secrets(n, s, p));
        plan_visits(n, s, p);
    }
    PASS_PROBLEM(nodes_look_with(n, s, "node"));
    EACH (p, s->services) {
        p->changes_aws = p->changes_aws || has_replaced_node(p);
    }
    PASS_PROBLEM(nodes_look_with(n, s, "data"));
    return nodes_look_with(n, s, "started");
}

/* --- acting --- */

/* The first node comes first, because the others copy its data. Only one restarts its cluster at a
 * time. */
const char *
nodes_act(struct nodes *n, const struct system *s, const char *script)
{
    EACH (p, s->services) {
        EACH (visit, p->visits) {
            /* New data is handed to the cluster, even if it needs no change. */
            if (!is_same(visit->script, script) ||
                (visit->lines.n == 0 && (p->old != nullptr || is_same(script, "node")))) {
                continue;
            }
            struct job job = job_for(s, p, visit, map_of(list_of("looking=")));

            job.shows_output = true;
            job.restarts_cluster = is_set(p->design->watchdog_settings);
            map_set(&job.files, "confirmed", pool_format("%s\n", list_join(visit->lines, "\n")));
            PASS_PROBLEM(courier_run(&n->courier, &job, 1));
            if (!job.has_succeeded) {
                return PROBLEM(s->t, "the steps for %s have not ended well on %s%s%s",
                               "%s の処理が %s で正常に終了しませんでした%s%s", p->design->name,
                               job.node, job.is_lost ? ": " : "", job.is_lost ? job.output : "");
            }
        }
    }
    return nullptr;
}
