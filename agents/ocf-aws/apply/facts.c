/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a file need not say, because the cluster and the instance metadata know it. */
#include "apply/facts.h"

#include "aws/client.h"
#include "cluster/cluster_nodes.h"
#include "cluster/quorum.h"

constexpr int FACTS_MS = 20000;

static struct deadline
limit(void)
{
    return deadline_in(&clock_system, nullptr, FACTS_MS, -1);
}

bool
facts_read_cluster(struct cib *ret, const char **ret_why)
{
    struct err e = {};

    if (cib_read_all(limit(), ret, &e) < 0) {
        *ret_why = pool_format("%s", e.text);
        cib_done(ret);
    }
    return e.code == 0;
}

/* The name becomes part of names at AWS, which allow few characters. */
static const char *
cluster_name_of(const struct cib *c)
{
    char *name = pool_keep(strdup(cib_property(c, "cluster-name", "")));

    for (char *at = name; *at != '\0'; at++) {
        if (kind_read(KIND_CLUSTER, pool_copy(at, 1)) == nullptr) {
            *at = '-';
        }
    }
    return name;
}

static const char *
read_nodes(const struct terminal *t, struct facts *f)
{
    OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes all = {};
    struct err e = {};

    if (cluster_nodes_read(limit(), &all, &e) < 0) {
        return PROBLEM(t, "the nodes of the cluster cannot be read: %s",
                       "クラスターのノードを取得できません: %s", e.text);
    }
    EACH (n, all) {
        const char *name = kind_read(KIND_NODE, pool_format("%s", n->name));

        if (n->corosync_id == 0) {
            continue;
        }
        if (name == nullptr) {
            return definition_refuse_value(t, "node", n->name,
                                           kind_allowed(KIND_CLUSTER, t->language));
        }
        if (n->n_addresses == 0) {
            return PROBLEM(
                t, "Corosync has no address for %s; give it one in corosync.conf",
                "Corosync に %s のアドレスがありません。corosync.conf に指定してください", name);
        }
        map_set(&f->nodes, name, pool_format("%s", ADDR_TEXT(&n->addresses[0])));
        if (is_set(n->instance)) {
            map_set(&f->instances, name, pool_format("%s", n->instance));
        }
    }
    return nullptr;
}

static void
read_corosync(struct facts *f)
{
    static const char *const argv[] = {"corosync-cmapctl", "-g", "totem.token", nullptr};
    OCF_BUF struct buf output = BUF_INIT(POOL_TEXT_MAX);
    /* The key does not exist while the token has its default. */
    const char *equals =
        cib_ask(argv, limit(), &output, nullptr) < 0 ? nullptr : strstr(buf_str(&output), "= ");

    f->token = equals == nullptr ? f->token : pool_copy(equals + 2, strcspn(equals + 2, "\n"));
    f->has_quorum_device = quorum_read(limit()).has_device;
}

static int
read_instance(struct facts *f, struct err *e)
{
    static const struct aws_options options;
    const struct deadline d = limit();
    struct cache no_cache = {.dir_fd = -1};
    OCF_CLEANUP(aws_client_done)
    struct aws_client client = {.options = &options, .cache = &no_cache};
    OCF_BUF struct buf region = BUF_INIT(POOL_TEXT_MAX);
    OCF_BUF struct buf blocks = BUF_INIT(POOL_TEXT_MAX);
    OCF_BUF struct buf mac = BUF_INIT(POOL_TEXT_MAX);
    struct ec2_instance *instance = nullptr;
    struct instance_nic nic;

    TRY(aws_client_instance(&client, &instance, e));
    TRY(instance_region(instance, d, &region, e));
    TRY(instance_nic(instance, nullptr, d, &nic, e));
    TRY(imds_get_one(&instance->imds, "meta-data/mac", d, &mac, e));
    TRY(imds_get_one(
        &instance->imds,
        pool_format("meta-data/network/interfaces/macs/%s/vpc-ipv4-cidr-blocks", buf_str(&mac)), d,
        &blocks, e));
    for (const char **block = pool_split(buf_str(&blocks), "\n"); *block != nullptr; block++) {
        const char *network = kind_read(KIND_NETWORK, *block);

        list_add(&f->vpc_networks, network != nullptr ? network : "");
    }
    f->region = pool_copy(buf_str(&region), region.len);
    f->vpc = pool_format("%s", nic.vpc_id);
    return 0;
}

/* The nodes of two clusters, such as for test and production, often have the same names. */
static const char *
compare(const struct terminal *t, const struct definition *d, const struct facts *f)
{
    const struct values v = definition_values(d);
    const struct list present = map_items(f->nodes);
    const struct list given = map_items(v.nodes);
    enum key_id wrong = is_same(or_else(v.cluster_name, f->cluster_name), f->cluster_name)
                            ? N_KEYS
                            : KEY_CLUSTER_NAME;

    wrong = given.n == 0 || given.n == present.n ? wrong : KEY_NODES;
    EACH (node, given) {
        wrong = list_has(present, *node) ? wrong : KEY_NODES;
    }
    /* The nodes of one cluster may be in several regions. */
    wrong =
        v.regions.n > 0 || is_same(or_else(v.region, f->region), f->region) ? wrong : KEY_REGION;
    if (wrong == N_KEYS) {
        return nullptr;
    }
    return definition_blame(
        d, wrong,
        PROBLEM(t,
                "%s is %s, but this cluster is %s in %s, with the nodes %s; correct that key or "
                "leave it out, or go to the other cluster",
                "%s は %s ですが、このクラスターは %s (%s、ノード %s) "
                "です。キーを修正または削除するか、対象のクラスターで実行してください",
                key_name(wrong), d->given[wrong], f->cluster_name, f->region, words(present)));
}

static const char *
take_from_files(const struct terminal *t, struct definitions all, struct facts *f)
{
    EACH (d, all) {
        const struct values v = definition_values(d);

        if (v.nodes.n == 0 || f->nodes.n > 0) {
            continue;
        }
        if (!is_set(v.region)) {
            return definition_blame(
                d, KEY_NODES,
                PROBLEM(t, "region REGION is missing. Without a cluster, nodes needs it.",
                        "region REGION の指定が必要です。クラスターがない場合は、nodes "
                        "とともに指定してください。"));
        }
        f->nodes = v.nodes;
        f->region = v.region;
        f->cluster_name = v.cluster_name;
        f->token = or_else(v.token, f->token);
        f->has_quorum_device = v.quorum_device;
    }
    for (size_t i = 0; i < f->nodes.n; i++) {
        map_set(&f->numbers, f->nodes.items[i].key, pool_format("%zu", i + 1));
    }
    return nullptr;
}

const char *
facts_gather(const struct terminal *t, const struct cib *live, struct definitions all,
             struct facts *ret)
{
    struct err e = {};

    *ret = (struct facts){
        .region = "", .cluster_name = "", .token = "3000", .vpc = "", .is_live = live != nullptr};
    if (live == nullptr) {
        return take_from_files(t, all, ret);
    }
    ret->cluster_name = cluster_name_of(live);
    PASS_PROBLEM(read_nodes(t, ret));
    read_corosync(ret);
    if (read_instance(ret, &e) < 0) {
        return PROBLEM(t, "the instance metadata cannot be read: %s; enable it",
                       "インスタンスメタデータを取得できません: %s。有効にしてください", e.text);
    }
    EACH (d, all) {
        PASS_PROBLEM(compare(t, d, ret));
    }
    return nullptr;
}
