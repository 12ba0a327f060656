/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Look for the hook by which SAP HANA tells the cluster that its secondary is out of sync. Child
 * processes read SAP's files, because these are often on NFS, which may hang.
 */
#include "base/config_file.h"
#include "base/program.h"
#include "check/node_checks.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"

#include <limits.h>
#include <stdio.h>

#define SECTION "[ha_dr_provider_"
constexpr int LIMIT_MS = 5000;

struct hook {
    const char *provider;
    const char *path;
};

static bool
reports_replication(const char *provider)
{
    static const char *const names[] = {"SAPHanaSR", "SAPHanaSrMultiTarget", "susHanaSR", "HanaSR"};

    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        if (strcmp(provider, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* The result points into the lines, which are changed. */
static bool
find_hook(char *lines, struct hook *ret)
{
    const char *name = nullptr;
    const char *value = nullptr;
    bool is_in_section = false;

    while ((name = config_next_setting(&lines, "=", &value)) != nullptr) {
        if (name[0] == '[') {
            if (reports_replication(ret->provider)) {
                break;
            }
            is_in_section = strncasecmp(name, SECTION, strlen(SECTION)) == 0;
            *ret = (struct hook){"", ""};
        } else if (is_in_section && strcmp(name, "provider") == 0) {
            ret->provider = value;
        } else if (is_in_section && strcmp(name, "path") == 0) {
            ret->path = value;
        }
    }
    return reports_replication(ret->provider);
}

static int
check_hook(const char *id, const char *settings, struct deadline d, struct findings *ret,
           struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT_SECRET(CONFIG_FILES_MAX);
    struct hook hook = {"", ""};
    char script[PATH_MAX];
    int rc = program_run((const char *const[]){"cat", settings, nullptr}, nullptr, d, &text, e);

    TRY(rc);
    if (rc != 0) {
        return err_set(e, ERR_SYSTEM, "cannot read %s", settings);
    }
    if (!find_hook(text.data, &hook)) {
        FINDING(ret, "hana-hook-missing", "resource", id, "file", settings);
        return 0;
    }
    /* Without a path, HANA searches its own directories. */
    if (hook.path[0] == '\0') {
        return 0;
    }
    (void)snprintf(script, sizeof(script), "%s/%s.py", hook.path, hook.provider);
    rc = program_run((const char *const[]){"test", "-f", script, nullptr}, nullptr, d, nullptr, e);
    TRY(rc);
    if (rc != 0) {
        FINDING(ret, "hana-hook-missing", "resource", id, "file", script);
    }
    return 0;
}

void
hana_hook_check(const struct cib *c, const struct xml_node *resource, struct deadline d,
                struct findings *ret)
{
    char settings[PATH_MAX];
    struct err e = {};

    if (known_service_of(c, resource) != known_service_named("sap-hana")) {
        return;
    }
    (void)snprintf(settings, sizeof(settings),
                   "/usr/sap/%s/SYS/global/hdb/custom/config/global.ini",
                   resource_parameter(c, resource, "SID", ""));
    if (check_hook(resource_id(resource), settings, cib_deadline(deadline_cap(d, LIMIT_MS)), ret,
                   &e) < 0) {
        FINDING(ret, "hana-hook-not-checked", "resource", resource_id(resource), "error", e.text);
    }
}
