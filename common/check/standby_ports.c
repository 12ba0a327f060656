/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find out whether clients could connect to the other nodes. A node on which nothing listens resets
 * the connection, and a firewall or a security group does not.
 */
#include "check/ask.h"
#include "check/service_checks.h"
#include "cluster/node_attribute.h"
#include "cluster/resources.h"

/* The third packet of a connection attempt is sent after 3 s. */
constexpr int CONNECT_MS = 3500;

struct peers {
    const struct service_check *x;
    struct findings *findings;
    size_t n_tried;
};

/* Another program must not get the connection, and a socket unit would start the service. */
static bool
may_connect(const struct service_check *x, const char *node, const struct report *r)
{
    const struct finding *listeners = report_fact(report_find(r, PART_ANSWER, x->service->id),
                                                  "listeners", NUMBER(x->entrance.port));

    if (strcmp(node, x->active) == 0 || resource_is_promotable(x->entrance.server)) {
        return entrance_may_be_asked(&x->entrance) && x->entrance.protocol != PROTOCOL_MARIADB;
    }
    return listeners != nullptr && finding_get(listeners, "value")[0] == '\0' &&
           strcmp(finding_get(listeners, "active"), x->active) == 0;
}

/* The path to the active node is only remembered, for the time when that node is a standby. */
static void
try_node(const struct service_check *x, const char *node, const struct addr *address,
         struct findings *ret)
{
    const char *place = PLACE(ADDR_TEXT(address), x->entrance.port);
    enum ask_result result =
        ask_port(address, x->entrance.port, deadline_cap(x->deadline, CONNECT_MS));
    OCF_BUF struct buf name = BUF_INIT(CIB_OUTPUT_MAX);
    bool was_open = false;

    BUF_CAT(&name, MEMORY_PATH, "open ", place);
    was_open = node_memory_has_seen(x->memory, x->service, buf_str(&name), result >= ASK_REFUSED);
    if (result != ASK_SILENT || strcmp(node, x->active) == 0) {
        return;
    }
    if (was_open) {
        FINDING(ret, "standby-port-closed", "resource", x->service->id, "node", node, "place",
                place);
    } else {
        FINDING(ret, "standby-port-untested", "resource", x->service->id, "node", node, "place",
                place);
    }
}

static void
take_peer(void *arg, const char *node, const char *value)
{
    struct peers *p = arg;
    OCF_REPORT struct report r = {};
    struct addr address;

    if (strcmp(node, p->x->node) == 0 || !report_parse(value, &r)) {
        return;
    }
    if (strcmp(node, p->x->active) != 0 && !may_connect(p->x, node, &r)) {
        return;
    }
    p->n_tried++;
    if (may_connect(p->x, node, &r) && service_node_address(node, p->x->deadline, &address) &&
        deadline_left_ms(p->x->deadline) >= CONNECT_MS) {
        try_node(p->x, node, &address, p->findings);
    }
}

void
standby_ports_check(const struct service_check *x, struct findings *ret)
{
    OCF_FREE const struct xml_node **others =
        xml_select_all(x->cib->status,
                       "node_state[@uname != '%s']/transient_attributes/*/"
                       "nvpair[@name='#health-aws']",
                       x->node);
    struct peers p = {x, ret, 0};
    struct err ignored = {};
    size_t n_others = 0;

    if (x->entrance.port == 0 || x->entrance.protocol == PROTOCOL_NONE) {
        return;
    }
    while (others[n_others] != nullptr) {
        n_others++;
    }
    /* A node that has just joined, or has just given the service up, reports its ports soon. */
    if (node_attribute_each(REPORT_ATTRIBUTE, x->deadline, take_peer, &p, &ignored) < 0 ||
        p.n_tried < n_others) {
        FINDING(ret, "fact", "kind", "ports", "name", "", "value", "", "again", "30");
    }
}
