/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Say why an operation has failed. */
#include "cluster/failed_operation.h"

/* The operator would take a foreign agent's advice for ours, and it does not know our guards. */
static bool
advises_force(const char *reason)
{
    static const char *const phrases[] = {
        "to force",      "--force",           "have to remove",   "must remove",
        "please remove", "need to remove",    "have to delete",   "please delete",
        "rm -",          "--discard-my-data", "--overwrite-data", "stonith-enabled=false"};

    for (size_t i = 0; i < ARRAY_LEN(phrases); i++) {
        if (strcasestr(reason, phrases[i]) != nullptr) {
            return true;
        }
    }
    return false;
}

/* Source: Pacemaker Administration, "OCF Return Codes"; enum pcmk_exec_status. */
const char *
failed_operation_phrase(const struct xml_node *op)
{
    static const char *const results[] = {"result-ok",
                                          "result-error",
                                          "result-invalid",
                                          "result-unimplemented",
                                          "result-unprivileged",
                                          "result-not-installed",
                                          "result-not-configured",
                                          "result-not-running",
                                          "result-promoted",
                                          "result-failed-promoted"};
    const uint64_t timed_out = 2;
    const char *reason = cib_attribute(op, "exit-reason");
    uint64_t code = cib_number(op, "rc-code");

    /* The agent pgsql advises to remove this file, which would start a diverged database. */
    if (strstr(reason, "PGSQL.lock") != nullptr) {
        return "may-have-diverged";
    }
    if (!cib_is(xml_parent(op), "provider", "aws") &&
        !cib_is(xml_parent(op), "provider", "ocf-aws") && advises_force(reason)) {
        return "advises-force";
    }
    if (reason[0] != '\0') {
        return nullptr;
    }
    if (cib_number(op, "op-status") == timed_out) {
        return "timed-out";
    }
    return code < ARRAY_LEN(results) ? results[code] : "result-error";
}
