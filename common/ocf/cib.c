/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Run the cluster's command-line tools, read the configuration (CIB), and find settings in the CIB.
 */
#include "ocf/cib.h"

#include "base/program.h"
#include "ocf/actions.h"

#include <stdio.h>
#include <sys/param.h>

struct deadline
cib_deadline(struct deadline action)
{
    return deadline_in(&clock_system, NULL, MIN(deadline_left_ms(action), CIB_LIMIT_MS),
                       action.cancel_fd);
}

int
cib_ask(const char *const argv[], struct deadline d, struct buf *output, struct err *e)
{
    int rc = program_run(argv, NULL, cib_deadline(d), output, e);

    return rc > 0 ? err_set(e, ERR_SYSTEM, "%s finds no cluster (exit code %d)", argv[0], rc) : rc;
}

int
cib_ask_xml(const char *const argv[], struct deadline d, struct xml_document **ret, struct err *e)
{
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);

    TRY(cib_ask(argv, d, &output, e));
    return xml_parse(output.data, output.len, ret, e);
}

int
cib_read(struct deadline d, struct cib *ret, struct err *e)
{
    static const char *const argv[] = {"cibadmin", "--query", "--scope=configuration", NULL};

    *ret = (struct cib){0};
    TRY(cib_ask_xml(argv, d, &ret->document, e));
    ret->root = xml_root(ret->document, NULL);
    ret->resources = xml_find(ret->root, "resources");
    ret->nodes = xml_find(ret->root, "nodes");
    if (ret->resources == NULL || ret->nodes == NULL) {
        return err_set(e, ERR_MALFORMED, "cibadmin shows no resources or no nodes");
    }
    ret->devices = xml_select_all(ret->resources, ".//*[@class='stonith']");
    return 0;
}

void
cib_done(struct cib *c)
{
    free(c->devices);
    xml_done(&c->document);
}

const char *
cib_attribute(const struct xml_node *n, const char *name)
{
    const char *value = xml_attribute(n, name);

    return value == NULL ? "" : value;
}

bool
cib_is(const struct xml_node *n, const char *name, const char *value)
{
    return strcmp(cib_attribute(n, name), value) == 0;
}

const char *
cib_setting(const struct xml_node *n, const char *set_name, const char *name, const char *otherwise)
{
    const struct xml_node *pair = xml_select(n, "%s/*[@name='%s']", set_name, name);

    return pair == NULL ? otherwise : cib_attribute(pair, "value");
}

const char *
cib_parameter(const struct xml_node *n, const char *name)
{
    const char *value = cib_setting(n, "instance_attributes", name, "");

    return value[0] == '\0' ? NULL : value;
}

const struct xml_node *
cib_template(const struct cib *c, const struct xml_node *resource)
{
    return xml_select(c->resources, "template[@id='%s']", cib_attribute(resource, "template"));
}

const char *
cib_property(const struct cib *c, const char *name, const char *otherwise)
{
    return cib_setting(xml_find(c->root, "crm_config"), "cluster_property_set", name, otherwise);
}

const char *
cib_property_name(const struct cib *c, const char *new_name, const char *old_name)
{
    return cib_property(c, new_name, NULL) != NULL ? new_name : old_name;
}

bool
cib_fences_by_off(const struct cib *c)
{
    const char *name = cib_property_name(c, "fencing-action", "stonith-action");

    return strcmp(cib_property(c, name, ""), "off") == 0;
}

bool
cib_is_for_ec2(const struct xml_node *device)
{
    return cib_is(device, "type", "fence_ec2_instance") || cib_is(device, "type", "fence_aws");
}

void
cib_missing(struct cib *c, const char *format, ...)
{
    char text[4 * ERR_TEXT_MAX];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    ocf_print_line("WARNING: %s", text);
    c->missing++;
}
