/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Make and read the findings of monitors. */
#include "findings/faults.h"

static struct finding *
add_by_effect(struct findings *list, enum clients clients)
{
    switch (clients) {
    case CLIENTS_LOST:
        return FINDING(list, "clients-lost");
    case CLIENTS_SOME_LOST:
        return FINDING(list, "some-clients-lost");
    case CLIENTS_DEFAULT:
    case CLIENTS_UNKNOWN:
    case CLIENTS_MAYBE_LOST:
        return FINDING(list, "monitor-cannot-tell");
    case CLIENTS_NOT_AFFECTED:
    case CLIENTS_SERVED:
    case CLIENTS_NOT_HERE:
        break;
    }
    return FINDING(list, "degraded");
}

void
faults_add(struct findings *list, enum clients clients, const struct err *e)
{
    finding_set_error(add_by_effect(list, clients), nullptr, e);
}

struct finding *
faults_parse(struct findings *list, const char *value)
{
    OCF_XML struct xml_document *x = nullptr;

    if (xml_parse(value, strlen(value), &x, nullptr) < 0 || xml_root(x, "finding") == nullptr) {
        return nullptr;
    }
    return findings_read(list, xml_root(x, nullptr));
}
