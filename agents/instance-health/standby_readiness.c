/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keep the node attributes ready-RESOURCE in step with the report of this node. */
#include "standby_readiness.h"

#include "base/log.h"
#include "cluster/node_attribute.h"
#include "cluster/rules.h"
#include "findings/finding_text.h"

#include <stdio.h>

#define READY     "ready-"
#define CAN_START "#aws-can-start-"

/* XPath of the attributes ready-RESOURCE that this file has set on a node. */
#define ATTRIBUTES                                                                                 \
    "node_state[@uname='%s']/transient_attributes/*/nvpair[starts-with(@name,'" READY "') and "    \
    "(@value='1' or starts-with(@value,'0: '))]"

/* Return the value of an attribute in the CIB, or nullptr. */
static const char *
shown(const struct cib *c, const char *node, const char *prefix, const char *resource)
{
    char name[NODE_ATTRIBUTE_MAX];

    (void)snprintf(name, sizeof(name), "%s%s", prefix, resource);
    return xml_attribute(cib_transient(c, node, name), "value");
}

/* Set an attribute, or delete it for nullptr, unless the CIB has that already. */
static void
show(const struct cib *c, const char *node, const char *prefix, const char *resource,
     const char *value, struct deadline d)
{
    const char *before = shown(c, node, prefix, resource);
    char name[NODE_ATTRIBUTE_MAX];
    struct err e = {};

    if (before == nullptr || value == nullptr ? before == value : strcmp(before, value) == 0) {
        return;
    }
    (void)snprintf(name, sizeof(name), "%s%s", prefix, resource);
    if (node_attribute_write(name, value, before == nullptr, d, &e) < 0) {
        log_warning("%s", e.text);
    }
}

bool
readiness_is_refused(const struct cib *c, const char *node, const char *resource)
{
    const char *ready = shown(c, node, READY, resource);

    return ready != nullptr && ready[0] == '0' && shown(c, node, CAN_START, resource) == nullptr;
}

/* Delete the attributes of the resources that the report does not have. */
static void
forget_others(const struct cib *c, const char *node, const struct report *r, struct deadline d)
{
    OCF_FREE const struct xml_node **pairs = xml_select_all(c->status, ATTRIBUTES, node);

    for (size_t i = 0; pairs[i] != nullptr && deadline_left_ms(d) > 0; i++) {
        const char *resource = cib_attribute(pairs[i], "name") + strlen(READY);

        if (report_find(r, PART_RESOURCE, resource) == nullptr) {
            show(c, node, READY, resource, nullptr, d);
            show(c, node, CAN_START, resource, nullptr, d);
        }
    }
}

static void
explain(const char *resource, const struct finding *f, struct err *why)
{
    OCF_BUF struct buf cause = BUF_INIT(FINDING_TEXT_MAX);

    finding_text(f, "cause", LANGUAGE_EN, &cause);
    (void)err_set(why, ERR_CONFLICT, "%s: %s", resource, buf_str(&cause));
    (void)err_advise(why, "see ocf-aws check");
}

bool
readiness_show(const struct cib *c, const char *node, const struct report *r, struct deadline d,
               struct err *why)
{
    const struct report_part *fencing = report_find(r, PART_FENCING, "");
    const struct finding *of_fencing =
        fencing == nullptr ? nullptr : findings_worst_exit(&fencing->findings);
    bool is_ready = true;

    forget_others(c, node, r, d);
    for (const struct report_part *p = r->parts; p < r->parts + r->n; p++) {
        const struct finding *own = findings_worst_exit(&p->findings);
        const struct finding *f = own != nullptr ? own : of_fencing;
        char reason[EXIT_REASON_MAX + 1];
        char value[EXIT_REASON_MAX + 8] = "1";

        /* A good result that waits for its renewal must not make the node ready. */
        if (p->kind != PART_RESOURCE || p->at_s == 0 || (p->is_due && f == nullptr) ||
            (p->findings.n == 1 && finding_is(&p->findings.items[0], "validation-not-run"))) {
            continue;
        }
        if (f != nullptr) {
            finding_reason(f, reason);
            (void)snprintf(value, sizeof(value), "0: %s", reason);
        }
        if (own != nullptr && !readiness_is_refused(c, node, p->resource)) {
            log_warning("this node could not take over %s: %s", p->resource, reason);
        }
        if (f != nullptr && is_ready && !rules_exclude(c, p->resource, node)) {
            explain(p->resource, f, why);
            is_ready = false;
        }
        show(c, node, CAN_START, p->resource, f != nullptr && own == nullptr ? "1" : nullptr, d);
        show(c, node, READY, p->resource, value, d);
    }
    return is_ready;
}

void
readiness_forget(const char *node, struct deadline d)
{
    OCF_CIB struct cib c = {};
    struct err e = {};

    if (cib_read_all(d, &c, &e) < 0) {
        log_info("the attributes " READY "* are not deleted: %s", e.text);
        return;
    }
    forget_others(&c, node, nullptr, d);
}
