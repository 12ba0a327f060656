/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Make Pacemaker forget a degraded result without the probe that a cleanup causes. */
#include "cluster/degraded_result.h"

#include "base/log.h"
#include "base/program.h"

#include <crm/common/results.h>
#include <stdio.h>

#define LIMIT_MS 2000 /* time limit for cibadmin, so that a stop is not delayed */
#define NO_MATCH 105  /* CRM_EX_NOSUCH */

/*
 * Pacemaker drops the failure of an operation if the parameters of the operation have changed since
 * the failure. To make Pacemaker drop the degraded result, change these attributes of its entry in
 * the CIB:
 *
 *   op-digest       a wrong digest, which says that the parameters have changed
 *   call-id         1, so that the monitor seems to have run before the start. Otherwise Pacemaker
 *                   would schedule the monitor again
 *   last-rc-change  the current time. With a time older than failure-timeout, Pacemaker would not
 *                   drop the entry
 *
 * This change would also make Pacemaker forget real failures, which count towards
 * migration-threshold. So nothing is changed while the resource has a fail count on this node. In
 * that case the degraded result expires together with the real failures, after failure-timeout.
 */
bool
degraded_result_remove(const char *node, const char *resource, const char *interval,
                       struct deadline d)
{
    char xpath[1024];
    char text[512];
    const char *const argv[] = {"cibadmin", "--modify", "--xpath", xpath, "--xml-text", text, NULL};
    struct err e = {0};
    int rc = 0;

    (void)snprintf(xpath, sizeof(xpath),
                   "//node_state[@uname='%s'][not(transient_attributes//nvpair"
                   "[starts-with(@name,'fail-count-%s#')])]"
                   "//lrm_rsc_op[@id='%s_last_failure_0'][@rc-code='%d']%s%s%s",
                   node, resource, resource, PCMK_OCF_DEGRADED,
                   interval == NULL ? "" : "[@interval='", interval == NULL ? "" : interval,
                   interval == NULL ? "" : "']");
    (void)snprintf(text, sizeof(text),
                   "<lrm_rsc_op id=\"%s_last_failure_0\" op-digest=\"0\" call-id=\"1\" "
                   "last-rc-change=\"%lld\"/>",
                   resource, (long long)deadline_wall_s(d));
    rc = program_run(argv, NULL, cib_deadline(deadline_cap(d, LIMIT_MS)), NULL, &e);
    if (rc != 0 && rc != NO_MATCH) {
        log_debug("degraded result not removed: %s (%d)", e.text, rc);
    }
    return rc == NO_MATCH;
}
