/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Report the resources that are not tied to their service. */
#include "findings/services.h"

#include "cluster/resources.h"

void
services_find(const struct cib *c, struct services *ret, struct findings *findings)
{
    OCF_FREE const struct xml_node **all =
        xml_select_all(c->root, "constraints/rsc_colocation[@with-rsc]");

    services_collect(c, ret);
    for (size_t i = 0; i < ret->n_lone; i++) {
        const struct lone_address *a = &ret->lone[i];

        if (a->has_joined) {
            FINDING(findings, "address-not-with-promoted", "resource", a->id, "clone", a->service);
        } else {
            FINDING(findings, "address-alone", "resource", a->id, "other", a->service);
        }
    }
    for (size_t i = 0; all[i] != nullptr; i++) {
        if (colocation_lacks_role(c, all[i])) {
            FINDING(findings, "colocation-without-role", "resource", cib_attribute(all[i], "rsc"),
                    "clone", cib_attribute(all[i], "with-rsc"), "constraint", resource_id(all[i]));
        }
    }
}

bool
service_is_subject(const struct cib *c, const struct service *s, const struct finding *f)
{
    return service_has(c, s, finding_get(f, "resource"));
}
