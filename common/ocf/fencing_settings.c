/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Check that fencing is enabled, has a device, and has enough time. fencing_trial.c finds out
 * whether EC2 would stop the instances.
 */
#include "base/parse.h"
#include "ocf/actions.h"
#include "ocf/cib.h"
#include "ocf/fencing_trial.h"

#include <crm/common/agents.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

/* EC2 needs seconds to stop most instances, and minutes to stop some. */
#define FENCING_S 180

/*
 * Whether a resource can fence nodes. fence_kdump cannot: it only reports that a node has crashed.
 */
static bool
is_fence_device(const struct xml_node *resource)
{
    return strcmp(cib_attribute(resource, "class"), PCMK_RESOURCE_CLASS_STONITH) == 0 &&
           strcmp(cib_attribute(resource, "type"), "fence_kdump") != 0;
}

/*
 * A property such as stonith-enabled. Pacemaker 3.0.2 renamed it to fencing-enabled. If both are
 * set, the new one counts.
 */
static const char *
fencing_property(const struct cib *c, const char *name, const char *otherwise)
{
    char renamed[64];

    (void)snprintf(renamed, sizeof(renamed), "fencing-%s", name + strlen("stonith-"));
    return cib_property(c, renamed, cib_property(c, name, otherwise));
}

static void
missing_property(struct cib *c, const char *problem, const char *name, const char *value)
{
    char renamed[64];
    char command[128];

    (void)snprintf(renamed, sizeof(renamed), "fencing-%s", name + strlen("stonith-"));
    (void)snprintf(command, sizeof(command), "pcs property set %s=%s",
                   cib_property(c, renamed, NULL) == NULL ? name : renamed, value);
    cib_missing(c, problem, command);
}

static void
check_fencing_time(struct cib *c, const struct xml_node *device)
{
    bool is_off = strcmp(fencing_property(c, "stonith-action", "reboot"), "off") == 0;
    const char *name = is_off ? "pcmk_off_timeout" : "pcmk_reboot_timeout";
    const char *value = cib_setting(device, "instance_attributes", name,
                                    fencing_property(c, "stonith-timeout", "60s"));
    char problem[256];
    char command[256];
    uint64_t ms = 0;

    if (!parse_duration(value, &ms) || ms >= FENCING_S * MS_PER_S) {
        return;
    }
    (void)snprintf(problem, sizeof(problem), "%s may take only %s, but EC2 can need longer",
                   cib_attribute(device, "id"), value);
    (void)snprintf(command, sizeof(command), "pcs stonith update %s %s=%ds",
                   cib_attribute(device, "id"), name, FENCING_S);
    cib_missing(c, problem, command);
}

/* Whether one of two nodes that lose each other is fenced later than the other one. */
static bool
has_delay(const struct cib *c)
{
    const char *first = NULL;
    bool differs = cib_property(c, "priority-fencing-delay", NULL) != NULL;

    for (const struct xml_node *r = xml_first(c->resources); r != NULL; r = xml_next(r)) {
        const char *base = NULL;

        if (!is_fence_device(r)) {
            continue;
        }
        base = cib_setting(r, "instance_attributes", "pcmk_delay_base", "0");
        first = first == NULL ? base : first;
        /* A value for each node has the form "n1:0;n2:5s". */
        differs = differs || strcmp(first, base) != 0 || strchr(base, ':') != NULL ||
                  cib_setting(r, "instance_attributes", "pcmk_delay_max", NULL) != NULL;
    }
    return differs;
}

/*
 * Report the nodes that cannot be fenced. This is an error, because this node could not take over
 * from such a node. It is only a warning if the node is this one, or if fence_ec2_instance finds
 * the right instance in spite of a wrong setting.
 */
static void
check_trial(struct ocf_ctx *ctx, struct cib *c)
{
    /* instance-health sets this variable, because it runs validate-all every few minutes. */
    bool is_fresh = getenv("OCF_AWS_UNATTENDED") == NULL;
    OCF_BUF struct buf lines = BUF_INIT(FENCING_TRIAL_MAX);
    char own[256] = "";

    fencing_trial(ctx, c, is_fresh, &lines);
    (void)gethostname(own, sizeof(own) - 1);
    for (char *line = lines.data, *next = NULL; line != NULL && *line != '\0'; line = next) {
        next = strchr(line, '\n');
        if (next != NULL) {
            *next++ = '\0';
        }
        c->missing++;
        if ((strncmp(line, own, strlen(own)) == 0 && line[strlen(own)] == ' ') ||
            strstr(line, " is i-") == strchr(line, ' ')) {
            ocf_print_line("WARNING: %s", line);
        } else {
            ocf_finding(ctx, -ERR_CONFLICT, "%s", line);
        }
    }
}

void
fencing_settings_check(struct ocf_ctx *ctx, struct cib *c)
{
    const char *enabled = fencing_property(c, "stonith-enabled", "true");
    const char *attempts = fencing_property(c, "stonith-max-attempts", "10");
    const struct xml_node *device = NULL;
    unsigned n_devices = 0;

    if (strcasecmp(enabled, "false") == 0 || strcmp(enabled, "0") == 0) {
        missing_property(c, "without fencing, two nodes may run the service", "stonith-enabled",
                         "true");
    }
    for (const struct xml_node *r = xml_first(c->resources); r != NULL; r = xml_next(r)) {
        if (is_fence_device(r)) {
            device = r;
            n_devices++;
        }
        if (cib_is_for_ec2(r)) {
            check_fencing_time(c, r);
        }
    }
    if (device == NULL) {
        cib_missing(c, "there is no fence device, so a lost node is never replaced",
                    "pcs stonith create fence fence_ec2_instance pcmk_reboot_timeout=180s");
        return;
    }
    check_trial(ctx, c);
    if (strcmp(attempts, "INFINITY") != 0) {
        missing_property(c, "after some failed attempts, Pacemaker stops fencing a node",
                         "stonith-max-attempts", "INFINITY");
    }
    if (strstr(c->quorum, "2Node") != NULL && !has_delay(c)) {
        const struct xml_node *first = xml_first(c->nodes);
        char delay[1024] = "5s";
        char command[1280];

        /* One device for both nodes needs a delay for only one of them. */
        if (n_devices == 1 && first != NULL && xml_next(first) != NULL) {
            (void)snprintf(delay, sizeof(delay), "\"%s:5s;%s:0s\"", cib_attribute(first, "uname"),
                           cib_attribute(xml_next(first), "uname"));
        }
        (void)snprintf(command, sizeof(command), "pcs stonith update %s pcmk_delay_base=%s",
                       cib_attribute(device, "id"), delay);
        cib_missing(c, "two nodes that lose each other may fence each other", command);
    }
}
