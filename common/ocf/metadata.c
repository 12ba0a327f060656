/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Write an agent's metadata and usage text from the tables of its parameters and actions. */
#include "ocf/metadata.h"

#include "base/version.h"

/*
 * Append an element with a text. If the text is NULL, the element is left out.
 *
 * A longdesc ends with the default value, because pcs shows the default value only there.
 */
static void
add_text(struct buf *out, const char *indent, const char *element, const char *lang,
         const char *text, const char *default_text)
{
    bool is_english = strcmp(lang, "en") == 0;

    if (text == nullptr) {
        return;
    }
    buf_addf(out, "%s<%s lang=\"%s\">", indent, element, lang);
    buf_add_xml(out, text);
    if (default_text != nullptr) {
        buf_adds(out, is_english ? " Default: " : "既定値: ");
        buf_add_xml(out, default_text);
        buf_adds(out, is_english ? "." : "。");
    }
    buf_addf(out, "</%s>\n", element);
}

static const char *
content_type(enum param_type type)
{
    if (type == PARAM_BOOLEAN) {
        return "boolean";
    }
    return type == PARAM_PORT ? "integer" : "string";
}

static void
add_param(struct buf *out, const struct param *p)
{
    buf_addf(out, "    <parameter name=\"%s\" required=\"%d\" unique=\"%d\"", p->name,
             (p->flags & PARAM_REQUIRED) != 0, p->unique_group != nullptr);
    if (p->unique_group != nullptr) {
        buf_addf(out, " unique-group=\"%s\"", p->unique_group);
    }
    buf_addf(out, " reloadable=\"%d\">\n", (p->flags & PARAM_RELOADABLE) != 0);
    add_text(out, "      ", "longdesc", "en", p->longdesc.en, p->default_text);
    add_text(out, "      ", "longdesc", "ja", p->longdesc.ja, p->default_text);
    add_text(out, "      ", "shortdesc", "en", p->shortdesc.en, nullptr);
    add_text(out, "      ", "shortdesc", "ja", p->shortdesc.ja, nullptr);
    buf_addf(out, "      <content type=\"%s\"", content_type(p->type));
    if (p->default_text != nullptr) {
        buf_adds(out, " default=\"");
        buf_add_xml(out, p->default_text);
        buf_adds(out, "\"");
    }
    buf_adds(out, "/>\n    </parameter>\n");
}

int
metadata_xml(const struct metadata_agent *a, struct buf *ret)
{
    buf_addf(ret,
             "<?xml version=\"1.0\"?>\n<!DOCTYPE resource-agent SYSTEM \"ra-api-1.dtd\">\n"
             "<resource-agent name=\"%s\" version=\"%s\">\n  <version>1.1</version>\n",
             a->name, version_text);
    add_text(ret, "  ", "longdesc", "en", a->longdesc, nullptr);
    add_text(ret, "  ", "shortdesc", "en", a->shortdesc, nullptr);
    buf_adds(ret, "  <parameters>\n");
    for (struct param_walk w = {.table = a->tables}; param_next(&w);) {
        add_param(ret, w.p);
    }
    buf_adds(ret, "  </parameters>\n  <actions>\n");
    for (const struct metadata_action *action = a->actions; action->name != nullptr; action++) {
        buf_addf(ret, "    <action name=\"%s\" timeout=\"%us\"", action->name, action->timeout_s);
        if (action->interval_s > 0) {
            buf_addf(ret, " interval=\"%us\" depth=\"%u\"", action->interval_s, action->depth);
        }
        if (action->role != nullptr) {
            buf_addf(ret, " role=\"%s\"", action->role);
        }
        buf_adds(ret, "/>\n");
    }
    return buf_adds(ret, "  </actions>\n</resource-agent>\n");
}

int
metadata_usage(const struct metadata_agent *a, struct buf *ret)
{
    buf_addf(ret, "usage: %s ACTION\n       %s --version\n\n%s\n\nActions:", a->name, a->name,
             a->shortdesc);
    for (const struct metadata_action *action = a->actions; action->name != nullptr; action++) {
        if (metadata_action(a, action->name) == action) {
            buf_addf(ret, " %s", action->name);
        }
    }
    buf_adds(ret, "\n\nParameters, from the environment as " PARAM_PREFIX "NAME:\n");
    for (struct param_walk w = {.table = a->tables}; param_next(&w);) {
        const struct param *p = w.p;

        buf_addf(ret, "  %-26s %s%s", p->name, p->shortdesc.en == nullptr ? "" : p->shortdesc.en,
                 (p->flags & PARAM_REQUIRED) != 0 ? " (required)" : "");
        if (p->default_text != nullptr) {
            buf_addf(ret, "; default %s", p->default_text);
        }
        buf_adds(ret, "\n");
    }
    return ret->overflowed ? -ERR_TOO_BIG : 0;
}

const struct metadata_action *
metadata_action(const struct metadata_agent *a, const char *name)
{
    for (const struct metadata_action *action = a->actions; action->name != nullptr; action++) {
        if (strcmp(action->name, name) == 0) {
            return action;
        }
    }
    return nullptr;
}
