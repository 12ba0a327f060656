/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Launch jobs of `ocf-aws`. No action waits for them. */
#include "launching.h"

#include "base/array.h"
#include "base/log.h"
#include "base/program.h"
#include "base/text.h"
#include "cluster/node_job.h"

/* Return our environment with one more entry, and without the variables of this action. */
static const char **
environment_with(const char *entry)
{
    static const char *const end = nullptr;
    const char **all = nullptr;
    size_t n = 0;

    for (const char *const *own = (const char *const *)environ; *own != nullptr; own++) {
        if (!text_begins_with(*own, "OCF_")) {
            ARRAY_PUSH(&all, &n, own);
        }
    }
    ARRAY_PUSH(&all, &n, &entry);
    ARRAY_PUSH(&all, &n, &end);
    return all;
}

int
launching_run(const char *const argv[], const char *entry, struct err *e)
{
    OCF_FREE const char **environment = environment_with(entry);

    return program_detach(argv, environment, e);
}

void
launching_answer_call(const struct cib *c, const char *node)
{
    const char *session = cib_attribute(cib_transient(c, node, NODE_JOB_CALL), "value");
    const char *const argv[] = {"ocf-aws", NODE_JOB_COMMAND, "--", session, nullptr};
    struct err e = {};

    if (session[0] != '\0' && launching_run(argv, nullptr, &e) < 0) {
        log_warning("this node cannot work for ocf-aws apply: %s", e.text);
    }
}
