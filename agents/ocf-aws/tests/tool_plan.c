/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The parts of `apply` and `remove` that need no node, for the tests in cts/tests/unit.
 *
 *   tool_plan files FILE...   without a cluster, write the files of the nodes' jobs to SERVICE/
 *   tool_plan merge FILE...   show the plan, and give the cluster its result
 *   tool_plan remove SERVICE  the same for a removal
 */
#include "apply/facts.h"
#include "apply/system.h"
#include "definition/shell.h"
#include "design/variables.h"

#include <stdio.h>

static const char *
write_files(struct system *s, struct definitions all)
{
    PASS_PROBLEM(facts_gather(s->t, nullptr, all, &s->facts));
    blueprint_empty_cib(s->facts.numbers, &s->live);
    PASS_PROBLEM(system_plan(s, all));
    EACH (p, s->services) {
        const struct design *d = p->design;

        PASS_PROBLEM(view_write_file(s->t, d->name, "variables",
                                     shell_assignments(variables_for_steps(d), "")));
        EACH (f, d->b.files) {
            PASS_PROBLEM(view_write_file(s->t, d->name, (*f)->name, file_content(*f)));
        }
    }
    return nullptr;
}

static const char *
change_cluster(struct system *s, struct definitions all, const char *removed)
{
    const char *why = nullptr;

    if (!facts_read_cluster(&s->live, &why)) {
        return why;
    }
    PASS_PROBLEM(facts_gather(s->t, &s->live, all, &s->facts));
    PASS_PROBLEM(removed != nullptr ? system_plan_removal(s, removed) : system_plan(s, all));
    PASS_PROBLEM(trial_schedule(s));
    view_plan(s, true);
    if (removed != nullptr) {
        system_forget(s, removed);
    }
    return trial_commit(s->t, &s->live, &s->result);
}

static const char *
run(struct terminal *t, const char *verb, const char *const *arguments)
{
    OCF_SYSTEM struct system s = {.t = t};
    struct definitions all = {};

    if (is_same(verb, "remove")) {
        return change_cluster(&s, all, arguments[0]);
    }
    PASS_PROBLEM(system_read_files(t, arguments, &all));
    return is_same(verb, "files") ? write_files(&s, all) : change_cluster(&s, all, nullptr);
}

int
main(int argc, char **argv)
{
    struct terminal t = terminal_open();
    const char *problem = argc < 3 ? "usage: tool_plan files|merge|remove ARGUMENT..."
                                   : run(&t, argv[1], (const char *const *)argv + 2);

    if (problem != nullptr) {
        (void)fprintf(stderr, "%s\n", problem);
    }
    outcome_done(&t.outcome);
    pool_done();
    return !terminal_flush(&t) || problem != nullptr;
}
