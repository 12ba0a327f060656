/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Check the settings of a DRBD disk on this node: that it has a shared secret, and that its handler
 * fence-peer can read the node states of this node's Pacemaker, and never gives up.
 */
#include "base/program.h"
#include "check/node_checks.h"
#include "cluster/resources.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

/* Pacemaker 2.1.7 writes times into <node_state>. */
#define FEATURE_SET_WITH_TIMES "3.18.0"

constexpr int DUMP_MAX = 1024 * 1024;

/* Exit codes */
constexpr int DRBDADM_NO_SUCH_RESOURCE = 1;
constexpr int SHELL_NO_SUCH_PROGRAM = 127;
constexpr int TRIAL_HANDLER_WAITS = 10;

/*
 * Ask the installed Pacemaker, not the cluster. During an upgrade an older node leads the cluster,
 * but only until it fails.
 */
static int
pacemaker_writes_times(struct deadline d, bool *ret, struct err *e)
{
    static const char *const argv[] = {"cibadmin", "--empty", nullptr};
    OCF_CLEANUP(xml_done) struct xml_document *empty = nullptr;
    const char *feature_set = nullptr;

    TRY(cib_ask_xml(argv, d, &empty, e));
    feature_set = cib_attribute(xml_root(empty, nullptr), "crm_feature_set");
    if (feature_set[0] == '\0') {
        return err_set(e, ERR_MALFORMED, "cibadmin shows no crm_feature_set");
    }
    *ret = strverscmp(feature_set, FEATURE_SET_WITH_TIMES) >= 0;
    return 0;
}

struct settings {
    char handler[PATH_MAX]; /* its program, or "" */
    bool lacks_secret;
    bool awaits_fencing; /* writes are suspended while the handler runs */
};

/* The settings stay empty if this node lacks the disk. */
static int
read_settings(const struct cib *c, const struct xml_node *resource, struct deadline d,
              struct settings *ret, struct err *e)
{
    const char *name = resource_parameter(c, resource, "drbd_resource", "");
    /* --dry-run adds what the disk inherits from the section "common". Warnings would spoil the
     * XML. */
    const char *const argv[] = {
        "sh",
        "-c",
        "exec drbdadm --dry-run --config-file \"$0\" dump-xml \"$1\" 2>/dev/null",
        resource_parameter(c, resource, "drbdconf", "/etc/drbd.conf"),
        name,
        nullptr};
    OCF_BUF struct buf output = BUF_INIT_SECRET(DUMP_MAX);
    OCF_CLEANUP(xml_done) struct xml_document *dump = nullptr;
    const char *command = "";
    int rc = program_run(argv, nullptr, cib_deadline(d), &output, e);

    TRY(rc);
    if (rc == DRBDADM_NO_SUCH_RESOURCE || rc == SHELL_NO_SUCH_PROGRAM) {
        return 0;
    }
    if (rc != 0 || xml_parse(buf_str(&output), output.len, &dump, nullptr) < 0) {
        return err_set(e, ERR_MALFORMED, "drbdadm cannot show the disk \"%s\" (exit code %d)", name,
                       rc);
    }
    command = cib_attribute(
        xml_select(xml_root(dump, nullptr), "section[@name='handlers']/option[@name='fence-peer']"),
        "value");
    (void)snprintf(ret->handler, PATH_MAX, "%.*s", (int)strcspn(command, " \t"), command);
    ret->lacks_secret =
        xml_select(xml_root(dump, nullptr), ".//option[@name='cram-hmac-alg']") == nullptr;
    ret->awaits_fencing =
        xml_select(xml_root(dump, nullptr),
                   ".//option[@name='fencing'][@value='resource-and-stonith']") != nullptr;
    xml_wipe(dump); /* it may have the shared secret */
    return 0;
}

static int
check_settings(const struct cib *c, const struct xml_node *resource, const char *trial,
               struct deadline d, struct findings *ret, struct err *e)
{
    struct settings settings = {};
    const char *handler = settings.handler;
    bool has_times = false;
    int rc = 0;

    TRY(read_settings(c, resource, d, &settings, e));
    if (settings.lacks_secret) {
        FINDING(ret, "disk-without-secret", "resource", resource_id(resource));
    }
    /* drbd-fence-peer needs no trial, and a trial of an unknown handler might fence a node. */
    if (strcmp(basename(handler), "crm-fence-peer.sh") != 0 &&
        strcmp(basename(handler), "crm-fence-peer.9.sh") != 0) {
        return 0;
    }
    TRY(pacemaker_writes_times(d, &has_times, e));
    if (has_times) {
        rc = program_run((const char *const[]){trial, handler, nullptr}, nullptr, cib_deadline(d),
                         nullptr, e);
    }
    TRY(rc);
    if (rc == TRIAL_HANDLER_WAITS) {
        FINDING(ret, "drbd-handler-too-old", "resource", resource_id(resource), "handler", handler);
    } else if (rc != 0) {
        return err_set(e, ERR_SYSTEM, "%s is missing, or has failed in a trial", handler);
    } else if (settings.awaits_fencing) {
        FINDING(ret, "drbd-handler-gives-up", "resource", resource_id(resource), "handler",
                handler);
    }
    return 0;
}

void
drbd_handler_check(const struct cib *c, const struct xml_node *resource, const char *trial,
                   struct deadline d, struct findings *ret)
{
    struct err e = {};

    if (resource_has_type(c, resource, "drbd") &&
        check_settings(c, resource, trial, d, ret, &e) < 0) {
        finding_set_error(
            FINDING(ret, "drbd-handler-not-checked", "resource", resource_id(resource)), nullptr,
            &e);
    }
}
