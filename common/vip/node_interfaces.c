/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Recognize the network interfaces of the cluster's nodes. */
#include "vip/node_interfaces.h"

#include <sys/param.h>

int
node_interfaces_find(struct node_interfaces *m, struct aws_session *s, const char *vpc_id,
                     struct deadline d, struct err *e)
{
    struct addr addresses[ADDR_LIST_MAX];
    size_t n = MIN(m->nodes->n, ADDR_LIST_MAX);

    for (size_t i = 0; i < n; i++) {
        addresses[i] = m->nodes->items[i].addresses[0];
    }
    return ec2_find_address_owners(s, vpc_id, addresses, n, m->items, d, e);
}

bool
node_interfaces_has(const struct node_interfaces *m, const char *eni_id, const char *instance_id)
{
    bool is_attached = instance_id[0] != '\0';

    for (size_t i = 0; i < ARRAY_LEN(m->items); i++) {
        if (strcmp(m->items[i].eni_id, eni_id) == 0 ||
            (is_attached && strcmp(m->items[i].instance_id, instance_id) == 0)) {
            return true;
        }
    }
    return is_attached && cluster_nodes_find_instance(m->nodes, instance_id) != NULL;
}

bool
node_interfaces_are_complete(const struct node_interfaces *m)
{
    if (m->nodes->n == 0 || m->nodes->n > ADDR_LIST_MAX) {
        return false;
    }
    for (size_t i = 0; i < m->nodes->n; i++) {
        if (m->nodes->items[i].instance[0] == '\0' && m->items[i].eni_id[0] == '\0') {
            return false;
        }
    }
    return true;
}
