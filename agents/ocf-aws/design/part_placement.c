/* SPDX-License-Identifier: GPL-2.0-or-later */
/* On which nodes a service may run, and when it leaves one. */
#include "design/parts.h"

static void
leave_failing_node(struct design *d, const struct resource *r)
{
    uint64_t interval_ms = 0;

    EACH (op, r->ops) {
        interval_ms = is_same(op->name, "monitor") ? cib_duration_ms(op->interval) : interval_ms;
    }
    const char *count =
        pool_format("fail-count-%s#monitor_%llu", r->id, (unsigned long long)interval_ms);
    struct constraint *c =
        blueprint_locate(&d->b, pool_format("%s-leaves-failing-node", r->id), r->id, "5000",
                         (struct term){count, .operation = "not_defined"},
                         WHY("The third failure on a node moves the service, if another node can "
                             "take it. The number in the name of the fail count must be the "
                             "interval of the monitor in milliseconds.",
                             "同じノードで 3 "
                             "回故障すると、引き継げるノードがあればサービスを移動させる。失敗回数"
                             "の属性名にある数値は、監視間隔 (ミリ秒) と一致させる。"));

    map_set(&c->rule, "boolean-op", "or");
    APPEND(c->terms, ((struct term){count, "lt", "3"}));
    EACH (id, d->ahead) {
        APPEND(c->terms, ((struct term){pool_format("unknown-%s", *id), .operation = "defined"}));
    }
}

static void
confine(struct design *d, const char *id, const char *suffix, struct text why)
{
    struct constraint *c = CONSTRAIN(&d->b, "rsc_location", pool_format("%s%s", id, suffix), why,
                                     "rsc", id, "resource-discovery", "never");

    c->rule = map_of(list_of("score=-INFINITY boolean-op=and"));
    EACH (node, d->nodes) {
        APPEND(c->terms, ((struct term){"#uname", "ne", node->key}));
    }
}

static void
add(struct design *d)
{
    const struct resources tops = blueprint_tops(&d->b);
    const bool has_data = is_set(d->data_resource);

    EACH (r, d->b.resources) {
        if (d->is_restarted && list_has(d->mains, (*r)->id)) {
            leave_failing_node(d, *r);
        }
    }
    if (has_data && definition_tuning(d->definition, pool_format("%s-clone", d->data_resource),
                                      ASPECT_META, "clone-max") == nullptr) {
        set_clone_meta(blueprint_find(&d->b, d->data_resource), "clone-max",
                       pool_format("%zu", d->nodes.n),
                       WHY("The number of copies, which a further node must not raise. The agent "
                           "of DRBD 8.4 would fail on all nodes.",
                           "データの複製の数。ノードを追加しても増えないように固定する。増えると、D"
                           "RBD 8.4 のエージェントは全ノードで失敗する。"));
    }
    for (size_t i = 0; d->nodes.n > 0 && i < tops.n; i++) {
        const struct resource *r = tops.items[i];

        if (has_data && (is_same(r->id, d->data_resource) || is_same(r->id, id_of(d, "volume")))) {
            confine(d, resource_outer_id(r), "-on-data-nodes",
                    WHY("A node that is added later has no copy of the data, so the resource is "
                        "neither started nor probed there.",
                        "後から追加したノードにはデータがないため、そのノードではリソースの起動もプ"
                        "ローブも行わない。"));
        } else if (!resource_is_shared(r)) {
            confine(d, resource_outer_id(r), PREPARED_SUFFIX,
                    WHY("A node that is added later neither starts nor probes the resource until "
                        "`ocf-aws apply` has prepared it.",
                        "後から追加したノードでは、`ocf-aws apply` "
                        "で準備するまで、リソースの起動もプローブも行わない。"));
        }
    }
}

const struct part part_placement = {.add = add};
