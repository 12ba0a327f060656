/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find what earlier releases have stored in another form. */
#include "verdict/outdated.h"

#include "base/array.h"
#include "cluster/known_services.h"
#include "cluster/lease.h"
#include "cluster/resources.h"

#define IS_DISK "self::*[@type='drbd']"

/* The database of three nodes. That of 0.2.0 has the plain bindir, and always this order. */
#define IS_PAF                                                                                     \
    "self::*[@id='db'][@type='pgsqlms'][*/*[@value='/srv/postgresql-bin'] or "                     \
    "ancestor::configuration/constraints/*[@id = concat('demote-then-no-', @then)]]"

/* The database of two nodes. That of 0.2.0 has the plain agent, and a copy of this script. */
#define IS_PAIR                                                                                    \
    "self::*[@id='db'][@type='pgsql'][@provider='ocf-aws' or "                                     \
    "*/*[@name='psql'][@value='/srv/postgresql-two-nodes-psql.sh']]"

struct look {
    const char *path;        /* XPath from the primitive to the old form */
    const char *findings[2]; /* if there are any, a node must report one of them too */
    const char *optional;    /* XPath from the primitive, if its conversion can wait */
    const char *done;        /* a node with this permanent attribute has been converted */
    bool is_on_node;
    bool is_required; /* the old form no longer works, so aws-ignore-findings cannot keep it */
};

static const struct look looks[N_OUTDATED] = {
    [OUTDATED_DISK_AGENT] = {.path = IS_DISK "[@provider='linbit']"},
    [OUTDATED_DISK_SCORES] = {.path = IS_DISK "/instance_attributes/*[@name='adjust_master_score']"
                                              "[@value='5 0 1000 10000']"},
    /* The templates lack this too, and it matters only when a node is added. */
    [OUTDATED_DISK_NODES] =
        {
            .path = IS_DISK "/parent::clone[not(meta_attributes/*[@name='clone-max'])]",
            .optional = "ancestor::configuration[not(nodes/node[3])]",
        },
    [OUTDATED_VOLUME_CHECK] =
        {
            .path = "self::*[@provider='heartbeat']",
            .findings = {"check-fences-when-full"},
        },
    /* `setup` and the templates have called it "service" or NAME-service, the stack "server". */
    [OUTDATED_NGINX_MONITOR] =
        {
            .path = "self::*[@provider='heartbeat'][@type='nginx']"
                    "[@id='server' or contains(concat('-', @id, ' '), '-service ')]"
                    "[not(.//*[@name='OCF_CHECK_LEVEL' or @name='external_monitor30_cmd'])]"
                    "/operations/op[@name='monitor'][not(@role)]",
        },
    /* The templates have called it "postgres", and `setup` NAME-postgres. The wrapper is gone. */
    [OUTDATED_DATABASE_ON_DISK] =
        {
            .path = "self::*[@provider='heartbeat'][@type='pgsql'][not(ancestor::clone)]"
                    "[contains(concat('-', @id, ' '), '-postgres ') and "
                    "parent::group/*/*/*[@name='device'][starts-with(@value, '/dev/drbd')] "
                    "or " POSTGRESQL_FORMER_QUERY "]",
        },
    [OUTDATED_REPLICATION_FILES] =
        {
            .path = IS_PAIR " | " IS_PAF,
            .done = REPLICATION_CONVERTED,
            .is_on_node = true,
            .is_required = true,
        },
    [OUTDATED_REPLICATION] = {.path = IS_PAIR " | " IS_PAF, .is_required = true},
    [OUTDATED_REPLICATION_COPY] =
        {
            .path = "self::*[@id='db-copy'][@type='remote-copy'][not(*/*[@name='mirror'])]",
            .is_required = true,
        },
    [OUTDATED_DISK_HANDLER] =
        {
            .path = IS_DISK,
            .findings = {"drbd-handler-too-old", "drbd-handler-gives-up"},
            .is_on_node = true,
        },
    /* Until both nodes have it, they cannot connect anew. So the operator chooses the time. */
    [OUTDATED_DISK_SECRET] =
        {
            .path = IS_DISK,
            .findings = {"disk-without-secret"},
            .optional = ".",
            .is_on_node = true,
        },
};

/* The age of the report does not matter, because none is renewed in maintenance mode. */
static bool
is_reported(const struct overview *o, const struct outdated *x, const char *node)
{
    const struct report_part *p = report_find(snapshot_report(o->snapshot, node), PART_NODE, "");
    const struct look *look = &looks[x->kind];

    for (size_t i = 0; p != nullptr && i < p->findings.n; i++) {
        const struct finding *f = &p->findings.items[i];

        for (size_t k = 0; k < ARRAY_LEN(look->findings) && look->findings[k] != nullptr; k++) {
            if (finding_is(f, look->findings[k]) &&
                cib_is(x->resource, "id", finding_get(f, "resource"))) {
                return true;
            }
        }
    }
    return false;
}

static void
look_at(const struct overview *o, struct outdated x, struct outdated **list, size_t *n)
{
    const struct look *look = &looks[x.kind];
    OCF_FREE const struct xml_node **nodes = nullptr;

    x.element = xml_select(x.resource, "%s", look->path);
    if (x.element == nullptr ||
        (!look->is_required && overview_is_ignored(o, x.resource, "upgrade-needed"))) {
        return;
    }
    x.is_optional =
        look->optional != nullptr && xml_select(x.resource, "%s", look->optional) != nullptr;
    nodes = xml_select_all(o->plan.before, "nodes/node[@online='true']");
    for (size_t i = 0; nodes[i] != nullptr; i++) {
        const char *node = cib_attribute(nodes[i], "name");

        if (look->done != nullptr &&
            xml_select(o->cib->nodes, "node[@uname='%s']/*/nvpair[@name='%s']", node, look->done) !=
                nullptr) {
            continue;
        }
        if (look->findings[0] == nullptr || is_reported(o, &x, node)) {
            x.node = look->is_on_node ? node : "";
            ARRAY_PUSH(list, n, &x);
            if (!look->is_on_node) {
                break;
            }
        }
    }
}

struct outdated *
outdated_find(const struct overview *o)
{
    OCF_FREE const struct xml_node **all = resource_primitives(o->cib->resources);
    struct outdated *list = nullptr;
    size_t n = 0;

    for (size_t i = 0; all[i] != nullptr; i++) {
        for (enum outdated_kind kind = 0; kind < N_OUTDATED; kind++) {
            look_at(o, (struct outdated){.kind = kind, .resource = all[i]}, &list, &n);
        }
    }
    ARRAY_PUSH(&list, &n, &(struct outdated){});
    return list;
}

void
outdated_check(struct overview *o)
{
    OCF_FREE struct outdated *list = outdated_find(o);
    OCF_BUF struct buf names = BUF_INIT(FINDING_VALUE_MAX);
    const struct xml_node *last = nullptr;

    for (const struct outdated *x = list; x->resource != nullptr; x++) {
        if (!x->is_optional && x->resource != last) {
            BUF_CAT(&names, last == nullptr ? "" : ", ", resource_id(x->resource));
            last = x->resource;
        }
    }
    if (last != nullptr) {
        FINDING(&o->findings, "upgrade-needed", "resources", buf_str(&names));
    }
    if (cib_property(o->cib, UPGRADE_RECORD_RESOURCES, nullptr) != nullptr &&
        lease_holder(o->cib, o->snapshot->at_s) == nullptr) {
        FINDING(&o->findings, "upgrade-unfinished");
    }
}
