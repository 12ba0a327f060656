/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "apply/health.h"

#include "cluster/resources.h"

#define HEALTH     ".//primitive[@type='instance-health']"
#define FENCING(c) cib_property_name((c), "fencing-enabled", "stonith-enabled")

/* Pacemaker starts nothing while fencing is enabled and has no device. */
static bool
is_paralysed(const struct cib *c)
{
    return cib_boolean(cib_property(c, FENCING(c), nullptr), true) &&
           xml_select(c->resources, ".//primitive[@class='stonith']") == nullptr &&
           !cib_boolean(cib_property(c, "have-watchdog", nullptr), false);
}

bool
health_is_due(const struct system *s)
{
    const struct xml_node *health = xml_select(s->live.resources, HEALTH);

    return health == nullptr ||
           (is_paralysed(&s->live) &&
            xml_select(s->live.resources, ".//primitive[@type!='instance-health']") == nullptr);
}

static const char *
set_fencing(struct work *w, const char *value)
{
    OCF_CIB struct cib changed = {};

    cib_copy(&w->s.live, &changed);
    change_set_pair(xml_find(changed.root, "crm_config"), "cluster_property_set", FENCING(&changed),
                    value);
    PASS_PROBLEM(trial_commit(w->op->t, &w->s.live, &changed));
    return work_read_cluster(w);
}

/* It sends no notifications before the plan is carried out. */
static const char *
add_resource(struct work *w)
{
    OCF_CIB struct cib changed = {};

    cib_copy(&w->s.live, &changed);
    const struct xml_node *clone = xml_insert_copy(
        changed.resources, nullptr, resource_top(xml_select(w->s.result.resources, HEALTH)));

    for (const struct xml_node **n = SELECT(clone, "primitive/instance_attributes"); *n != nullptr;
         n++) {
        xml_remove(*n);
    }
    PASS_PROBLEM(trial_commit(w->op->t, &w->s.live, &changed));
    return work_read_cluster(w);
}

enum status
health_start(struct work *w)
{
    WORK(w, work_read_cluster(w));
    const bool lacks_fencing = is_paralysed(&w->s.live);

    if (lacks_fencing &&
        xml_select(w->s.live.resources, ".//primitive[@type!='instance-health']") != nullptr) {
        return GIVE_UP(w->op,
                       "the cluster has resources but no fence device, so it starts nothing; "
                       "delete them, or add a device",
                       "クラスターにはリソースがありますが、フェンスデバイスがないため何も起動でき"
                       "ません。リソースを削除するか、デバイスを追加してください");
    }
    TELL(w->op, "starting instance-health on all nodes",
         "全ノードで instance-health を起動しています");
    if (xml_select(w->s.live.resources, HEALTH) == nullptr) {
        WORK(w, add_resource(w));
    }
    /* The cluster has nothing that fencing would protect, and the monitors go on afterwards. */
    WORK(w, lacks_fencing ? set_fencing(w, "false") : nullptr);
    const enum status status = work_settle(w);

    WORK(w, work_read_cluster(w));
    WORK(w, lacks_fencing ? set_fencing(w, "true") : nullptr);
    return status;
}
