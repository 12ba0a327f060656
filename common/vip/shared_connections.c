/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keep the list of a resource's connections in private attributes of the other nodes. */
#include "vip/shared_connections.h"

#include "base/array.h"
#include "cluster/cib.h"
#include "cluster/node_attribute.h"

#include <stdio.h>

/* One answer of pacemaker-attrd has this part of all nodes, and is limited to 128 KiB, compressed.
 */
constexpr int PART_MAX = 60000;
#define MORE "+"

#define NAME(shared, number) name_of((shared), (number), (char[NODE_ATTRIBUTE_MAX]){""})

static const char *
name_of(const struct shared_connections *shared, size_t number, char ret[NODE_ATTRIBUTE_MAX])
{
    (void)snprintf(ret, NODE_ATTRIBUTE_MAX, "#aws-connections-%s#%zu", shared->resource, number);
    return ret;
}

struct reading {
    struct shared_connections *shared;
    size_t number;
    bool has_more;
};

static void
take_part(void *arg, const char *node, const char *value)
{
    struct reading *r = arg;
    const struct shared_part part = {
        .number = r->number, .node = must_have(strdup(node)), .text = must_have(strdup(value))};

    ARRAY_PUSH(&r->shared->parts, &r->shared->n_parts, &part);
    r->has_more = r->has_more || strstr(value, MORE) != nullptr;
}

int
shared_connections_read(const char *resource, struct deadline d, struct shared_connections *ret,
                        struct err *e)
{
    *ret = (struct shared_connections){.resource = resource};
    for (struct reading r = {.shared = ret, .has_more = true}; r.has_more; r.number++) {
        r.has_more = false;
        TRY(node_attribute_each(NAME(ret, r.number), d, take_part, &r, e));
    }
    return 0;
}

void
shared_connections_get(const struct shared_connections *shared, struct connections *set)
{
    for (size_t i = 0; i < shared->n_parts; i++) {
        connections_parse(shared->parts[i].text, set);
    }
}

static const char *
text_of(const struct shared_connections *shared, const char *node, size_t number)
{
    for (size_t i = 0; i < shared->n_parts; i++) {
        if (shared->parts[i].number == number && strcmp(shared->parts[i].node, node) == 0) {
            return shared->parts[i].text;
        }
    }
    return "";
}

static int
write_to(const struct shared_connections *shared, const char *node, const struct connections *set,
         struct deadline d, struct err *e)
{
    size_t next = 0;

    for (size_t number = 0; next < set->n || text_of(shared, node, number)[0] != '\0'; number++) {
        OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);

        next = connections_write(set, next, PART_MAX, &text);
        buf_adds(&text, next < set->n ? MORE : "");
        if (strcmp(buf_str(&text), text_of(shared, node, number)) != 0) {
            TRY(node_attribute_set_private(node, NAME(shared, number),
                                           text.len == 0 ? nullptr : text.data, d, e));
        }
    }
    return 0;
}

int
shared_connections_write(const struct shared_connections *shared, const struct connections *set,
                         const char *own_node, bool keeps_own, struct deadline d, struct err *e)
{
    static const char *const argv[] = {"crm_node", "--partition", nullptr};
    static const struct connections none = {};
    OCF_BUF struct buf members = BUF_INIT(NODE_DATA_MAX);

    TRY(cib_ask(argv, d, &members, e));
    for (char *rest = members.data, *node = nullptr; (node = strsep(&rest, " \n")) != nullptr;) {
        if (node[0] != '\0' && strcasecmp(node, own_node) != 0) {
            TRY(write_to(shared, node, set, d, e));
        }
    }
    return keeps_own ? 0 : write_to(shared, own_node, &none, d, e);
}

void
shared_connections_done(struct shared_connections *shared)
{
    for (size_t i = 0; i < shared->n_parts; i++) {
        free(shared->parts[i].node);
        free(shared->parts[i].text);
    }
    free(shared->parts);
    *shared = (struct shared_connections){};
}
