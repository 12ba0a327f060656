/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "verdict/stopped_node.h"

#include "base/pool.h"
#include "base/program.h"

#include <sys/utsname.h>

#define SAVED_CIB "/var/lib/pacemaker/cib/cib.xml"
constexpr int INACTIVE = 3; /* an exit code of systemctl */

bool
stopped_node_read_cib(struct cib *ret, struct err *e)
{
    const char *text = pool_read(SAVED_CIB);

    return text != nullptr && cib_parse(text, strlen(text), ret, e) == 0;
}

const struct xml_node *
stopped_node_element(struct cib *ret)
{
    struct utsname host = {};

    if (uname(&host) < 0 || !stopped_node_read_cib(ret, &(struct err){})) {
        return nullptr;
    }
    return xml_select(ret->nodes,
                      "node[starts-with('%s.', concat(@uname, '.')) or starts-with(@uname, '%s.')]",
                      host.nodename, host.nodename);
}

bool
node_is_drained(const struct xml_node *node)
{
    return cib_parameter(node, DRAINED) != nullptr &&
           cib_boolean(cib_parameter(node, "standby"), false);
}

bool
unit_is_inactive(const char *unit, struct deadline d)
{
    const char *const argv[] = {"systemctl", "is-active", "--quiet", unit, nullptr};

    return program_run(argv, nullptr, d, nullptr, nullptr) == INACTIVE;
}

const char *
stopped_node_drained_name(struct deadline d)
{
    OCF_CIB struct cib saved = {};
    const struct xml_node *self = stopped_node_element(&saved);

    /* A Pacemaker that does not answer may still run resources. */
    return node_is_drained(self) && unit_is_inactive("pacemaker", d)
               ? pool_format("%s", cib_attribute(self, "uname"))
               : nullptr;
}
