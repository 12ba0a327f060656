/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What `setup` need not ask for: the cluster and the instance metadata know it. */
#include "aws/client.h"
#include "cluster/cluster_nodes.h"
#include "cluster/known_services.h"
#include "cluster/quorum.h"
#include "cluster/resources.h"
#include "setup/kinds.h"
#include "setup/setup.h"

#include <fnmatch.h>

constexpr int FACTS_MS = 20000;

/* Give a fact unless an option has given its value. */
static void
give(struct parts *p, const char *name, const char *value)
{
    if (parts_given(p, name) == nullptr) {
        parts_give(p, name, value[0] == ' ' ? value + 1 : value);
    }
}

/* Give a fact that comes from another program. It passes the same check as its option. */
static const char *
give_checked(const struct terminal *t, struct parts *p, const char *name, const char *value)
{
    if (parts_given(p, name) != nullptr || value[0] == '\0') {
        return nullptr;
    }
    return setup_give_value(t, p, xml_select(p->root, "part/option[@name='%s']", name), value);
}

/* The name becomes part of names at AWS, which allow few characters. */
static const char *
cluster_name_of(const struct cib *c)
{
    char *name = pool_keep(strdup(cib_property(c, "cluster-name", "")));

    for (char *at = name; *at != '\0'; at++) {
        if (!kind_allows(kind_named("cluster"), pool_copy(at, 1))) {
            *at = '-';
        }
    }
    return name;
}

static const char *
read_nodes(const struct terminal *t, struct parts *p, struct deadline d)
{
    OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes all = {};
    const char *nodes = "";
    const char *numbers = "";
    const char *instances = "";
    struct err e = {};

    if (cib_read(d, &p->cib, &e) < 0 || cluster_nodes_read(d, &all, &e) < 0) {
        return PROBLEM(t,
                       "the cluster cannot be read: %s; start it and run setup as root on a node, "
                       "or give --nodes and --region",
                       "クラスターの情報を取得できません: %s。クラスターを起動してノード上で root "
                       "として実行するか、--nodes と --region を指定してください",
                       e.text);
    }
    for (const struct cluster_node *n = all.items; n < all.items + all.n; n++) {
        if (n->corosync_id == 0) {
            continue;
        }
        if (n->n_addresses == 0) {
            return PROBLEM(t, "Corosync has no address for %s; give --nodes and --region",
                           "Corosync に %s のアドレスがありません。--nodes と --region "
                           "を指定してください",
                           n->name);
        }
        nodes = pool_format("%s %s=%s", nodes, n->name, ADDR_TEXT(&n->addresses[0]));
        numbers = pool_format("%s %s=%llu", numbers, n->name, (unsigned long long)n->corosync_id);
        if (n->instance[0] != '\0') {
            instances = pool_format("%s %s=%s", instances, n->name, n->instance);
        }
    }
    give(p, "node_numbers", numbers);
    give(p, "cluster_name", cluster_name_of(&p->cib));
    give(p, "recorded_instances", instances);
    return give_checked(t, p, "nodes", nodes);
}

static const char *
read_corosync(const struct terminal *t, struct parts *p, struct deadline d)
{
    static const char *const argv[] = {"corosync-cmapctl", "-g", "totem.token", nullptr};
    OCF_BUF struct buf output = BUF_INIT(POOL_TEXT_MAX);
    const char *equals = nullptr;

    if (quorum_read(d).has_device) {
        give(p, "quorum_device", "yes");
    }
    /* The key does not exist while the token has its default. */
    if (cib_ask(argv, d, &output, nullptr) < 0 ||
        (equals = strstr(buf_str(&output), "= ")) == nullptr) {
        return nullptr;
    }
    return give_checked(t, p, "token", pool_copy(equals + 2, strcspn(equals + 2, "\n")));
}

static int
read_instance(struct parts *p, struct aws_client *client, struct deadline d, struct err *e)
{
    OCF_BUF struct buf region = BUF_INIT(POOL_TEXT_MAX);
    OCF_BUF struct buf blocks = BUF_INIT(POOL_TEXT_MAX);
    OCF_BUF struct buf mac = BUF_INIT(POOL_TEXT_MAX);
    struct ec2_instance *instance = nullptr;
    struct instance_nic nic;
    const char *networks = "";
    struct addr network;

    TRY(aws_client_instance(client, &instance, e));
    TRY(instance_region(instance, d, &region, e));
    TRY(instance_nic(instance, nullptr, d, &nic, e));
    TRY(imds_get_one(&instance->imds, "meta-data/mac", d, &mac, e));
    TRY(imds_get_one(
        &instance->imds,
        pool_format("meta-data/network/interfaces/macs/%s/vpc-ipv4-cidr-blocks", buf_str(&mac)), d,
        &blocks, e));
    for (const char **block = pool_split(buf_str(&blocks), "\n"); *block != nullptr; block++) {
        if (addr_parse_cidr(*block, &network)) {
            networks = pool_format("%s %s", networks, CIDR_TEXT(&network));
        }
    }
    give(p, "region", pool_copy(buf_str(&region), region.len));
    give(p, "vpc", pool_format("%s", nic.vpc_id));
    give(p, "vpc_networks", networks);
    return 0;
}

bool
setup_cluster_answers(void)
{
    OCF_CIB struct cib c = {};

    return cib_read(deadline_in(&clock_system, nullptr, FACTS_MS, -1), &c, nullptr) == 0;
}

const char *
setup_read_metadata(const struct terminal *t, struct parts *p)
{
    static const struct aws_options options;
    struct cache no_cache = {.dir_fd = -1};
    OCF_CLEANUP(aws_client_done)
    struct aws_client client = {.options = &options, .cache = &no_cache};
    struct err e = {};

    if (read_instance(p, &client, deadline_in(&clock_system, nullptr, FACTS_MS, -1), &e) < 0) {
        return PROBLEM(t,
                       "the instance metadata cannot be read: %s; enable it, or give --nodes and "
                       "--region",
                       "インスタンスメタデータを取得できません: %s。有効にするか、--nodes と "
                       "--region を指定してください",
                       e.text);
    }
    return nullptr;
}

static void
count_nodes(struct parts *p)
{
    const char **nodes = pool_split(parts_value(p, "nodes"), " ");
    const char *numbers = "";
    size_t n = 0;

    for (; nodes[n] != nullptr; n++) {
        const char *name = pool_copy(nodes[n], strcspn(nodes[n], "="));

        numbers = pool_format("%s %s=%zu", numbers, name, n + 1);
        give(p, "first_node", name);
    }
    give(p, "node_numbers", numbers);
    give(p, "node_count", pool_format("%zu", n));
}

const char *
setup_read_facts(const struct terminal *t, struct parts *p)
{
    const struct deadline d = deadline_in(&clock_system, nullptr, FACTS_MS, -1);
    const char *problem = nullptr;

    if (parts_given(p, "nodes") == nullptr) {
        problem = read_nodes(t, p, d);
        problem = problem != nullptr ? problem : read_corosync(t, p, d);
        problem = problem != nullptr ? problem : setup_read_metadata(t, p);
    }
    count_nodes(p);
    return problem;
}

static const char *
short_unit_name(const char *unit)
{
    const char *dot = strrchr(unit, '.');

    return dot != nullptr && strcmp(dot, ".service") == 0 ? pool_copy(unit, (size_t)(dot - unit))
                                                          : unit;
}

static bool
has_unit(const struct known_service *service, const char *unit)
{
    for (const char *const *pattern = service->units; *pattern != nullptr; pattern++) {
        if (fnmatch(*pattern, unit, 0) == 0) {
            return true;
        }
    }
    return false;
}

/* Return the resources that run a unit of the service, or the same server as its unit. */
static const char *
find_unit_owners(struct parts *p, const struct known_service *service)
{
    const char *own = short_unit_name(parts_value(p, "service_argument"));
    const char *ids = "";

    for (const struct xml_node **n = SELECT(p->cib.root, "resources//primitive"); *n != nullptr;
         n++) {
        const char *unit = short_unit_name(resource_parameter(
            &p->cib, *n, "unit", cib_is(*n, "class", "ocf") ? "" : cib_attribute(*n, "type")));

        if ((own[0] != '\0' && strcmp(own, unit) == 0) || has_unit(service, unit) ||
            has_unit(known_service_of(&p->cib, *n), own)) {
            ids = pool_add_word(ids, resource_id(*n));
        }
    }
    return ids;
}

void
setup_give_service(struct parts *p)
{
    const struct known_service *service = known_service_named(parts_value(p, "service"));
    const char *units = "";

    for (const char *const *unit = service->units; *unit != nullptr; unit++) {
        units = pool_format("%s %s", units, *unit);
    }
    give(p, "service_units", units);
    give(p, "unit_owners", find_unit_owners(p, service));
    give(p, "service_user", service->user.otherwise != nullptr ? service->user.otherwise : "");
}
