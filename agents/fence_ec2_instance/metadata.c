/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Generate the agent's metadata and usage text from the option table. */
#include "options.h"

#define SHORTDESC "Fences cluster nodes by stopping their EC2 instances"
#define LONGDESC                                                                                   \
    "Stops the EC2 instance of a cluster node, and reports success only after EC2 has said that "  \
    "the instance is stopped or terminated. The options are those of fence_aws, so that a device " \
    "of fence_aws works after its type was changed. The recurring monitor keeps the credentials "  \
    "and the identity of the node in a cache; fencing then works also while the metadata service " \
    "or STS does not answer."

/* Append an option's command-line syntax: "-n, --plug=[value]". */
static void
add_forms(struct buf *out, const struct fence_option *o)
{
    if (o->letter != '\0') {
        buf_addf(out, "-%c, ", o->letter);
    }
    buf_addf(out, "--%s%s", o->long_name, o->is_flag ? "" : "=[value]");
}

/* The names of the types in metadata.rng. */
static const char *
type_name(enum param_type type)
{
    if (type == PARAM_BOOLEAN) {
        return "boolean";
    }
    return type == PARAM_DURATION ? "second" : "string";
}

/* Append an option under its name, or under its older name. */
static void
add_parameter(struct buf *out, const struct fence_option *o, bool is_older_name)
{
    const struct param *p = &o->param;

    buf_addf(out, "    <parameter name=\"%s\" unique=\"0\" required=\"0\"%s",
             is_older_name ? o->obsoletes : p->name,
             is_older_name || o->no_effect ? " deprecated=\"1\"" : "");
    if (!is_older_name && o->obsoletes != nullptr) {
        buf_addf(out, " obsoletes=\"%s\"", o->obsoletes);
    }
    buf_adds(out, ">\n      <getopt mixed=\"");
    add_forms(out, o);
    buf_addf(out, "\"/>\n      <content type=\"%s\"", type_name(p->type));
    if (p->default_text != nullptr) {
        buf_addf(out, " default=\"%s\"", p->default_text);
    }
    buf_adds(out, "/>\n      <shortdesc lang=\"en\">");
    buf_add_xml(out, p->longdesc.en);
    buf_adds(out, "</shortdesc>\n      <shortdesc lang=\"ja\">");
    buf_add_xml(out, p->longdesc.ja);
    buf_adds(out, "</shortdesc>\n    </parameter>\n");
}

void
fence_metadata_xml(struct buf *ret)
{
    buf_adds(ret, "<?xml version=\"1.0\"?>\n"
                  "<resource-agent name=\"" FENCE_NAME "\" shortdesc=\"" SHORTDESC "\">\n"
                  "  <longdesc>" LONGDESC "</longdesc>\n"
                  "  <vendor-url>https://aws.amazon.com/ec2/</vendor-url>\n  <parameters>\n");
    for (const struct fence_option *o = fence_option_table(); o->param.name != nullptr; o++) {
        add_parameter(ret, o, false);
        if (o->obsoletes != nullptr) {
            add_parameter(ret, o, true);
        }
    }
    buf_adds(ret, "  </parameters>\n  <actions>\n");
    for (size_t i = 0; fence_action_names[i] != nullptr; i++) {
        /* automatic="0": a node that joins the cluster need not be switched on first. */
        buf_addf(ret, "    <action name=\"%s\"%s/>\n", fence_action_names[i],
                 i == FENCE_ON ? " automatic=\"0\"" : "");
    }
    buf_adds(ret, "  </actions>\n</resource-agent>\n");
}

void
fence_metadata_usage(struct buf *ret)
{
    buf_adds(ret, "usage: " FENCE_NAME " [OPTION]...\n\n" SHORTDESC ".\nWithout arguments the "
                  "options are read from standard input, as lines NAME=VALUE.\n\n");
    for (const struct fence_option *o = fence_option_table(); o->param.name != nullptr; o++) {
        if (o->no_effect) {
            continue;
        }
        buf_adds(ret, "  ");
        add_forms(ret, o);
        buf_addf(ret, "\n      %s", o->param.longdesc.en);
        if (o->param.default_text != nullptr) {
            buf_addf(ret, " Default: %s.", o->param.default_text);
        }
        buf_adds(ret, "\n");
    }
}
