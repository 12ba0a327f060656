/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fit the properties, the defaults and the name to a cluster that has other services. */
#include "base/text.h"
#include "design/parts.h"

/*
 * Pacemaker 3.0.2 has renamed the properties stonith-* to fencing-*. It warns about an old name,
 * and ignores it beside the new one. So take the name that the cluster has, or else that of its
 * version.
 */
static void
rename_property(const struct cib *c, struct setting *s)
{
    static const char old_prefix[] = "stonith-";

    if (!text_begins_with(s->name, old_prefix) ||
        strverscmp(cib_property(c, "dc-version", ""), "3.0.2") < 0) {
        return;
    }
    const char *new_name = pool_format("fencing-%s", s->name + strlen(old_prefix));

    if (cib_property(c, new_name, nullptr) != nullptr ||
        cib_property(c, s->name, nullptr) == nullptr) {
        s->name = new_name;
    }
}

/* Turn a default into a meta attribute of each resource that would inherit it. */
static void
confine_default(struct design *d, const struct setting *s)
{
    EACH (each, d->b.resources) {
        struct resource *r = *each;
        const struct resource *group = blueprint_find(&d->b, r->group);

        if (r->agent != nullptr && settings_find(r->meta, s->name) == nullptr &&
            settings_find(r->clone_meta, s->name) == nullptr &&
            (group == nullptr || settings_find(group->meta, s->name) == nullptr)) {
            set_meta(r, s->name, s->value, s->why);
        }
    }
}

/* Returns whether the cluster has the setting. Its services may depend on that value. */
static bool
keep(const struct design *d, const char *sets, struct setting *s)
{
    const struct list values = FIND(d, "%s[not(rule)]/nvpair[@name='%s']", sets, s->name);

    s->is_kept = values.n > 0 && !s->is_required;
    s->value = s->is_kept ? values.items[0] : s->value;
    return values.n > 0;
}

static void
spare_other_services(struct design *d)
{
    EACH (s, d->b.properties) {
        s->is_left_out = !keep(d, "crm_config/cluster_property_set", s) && s->is_optional;
        NOTICE_IF(d, s->is_left_out && !d->is_installed,
                  "This recommended property also affects your other resources, so it is left to "
                  "you: crm_attribute --name %s --update %s",
                  "次の推奨プロパティは既存のリソースにも影響するため、自動では設定しません: "
                  "crm_attribute --name %s --update %s",
                  s->name, s->value);
    }
    EACH (s, d->b.defaults) {
        s->is_left_out = !keep(d, "rsc_defaults/meta_attributes", s);
        if (s->is_left_out) {
            confine_default(d, s);
        }
    }
}

/* `ocf-aws status` names a service by its group or clone, unless a meta attribute has another name.
 */
static void
show_name(struct design *d)
{
    const char *name =
        HAS(d, "resources/*[@id='%s']", d->name) || is_same(d->anchor, d->name) ? "" : d->name;

    /* Monitoring may refer to the name of an installed service. */
    if (d->is_installed) {
        name =
            words(FIND(d, "resources/*[@id='%s']/meta_attributes/nvpair[@name='aws-service-name']",
                       d->anchor));
    }
    EACH (r, d->b.resources) {
        if (is_same(resource_outer_id(*r), d->anchor)) {
            ((*r)->is_cloned ? set_clone_meta
                             : set_meta)(*r, "aws-service-name", name,
                                         WHY("The name of the service in `ocf-aws status`.",
                                             "`ocf-aws status` に表示されるサービス名。"));
        }
    }
}

static void
add(struct design *d)
{
    for (size_t i = 0; d->is_restarted && i < d->mains.n; i++) {
        set_meta(
            blueprint_find(&d->b, d->mains.items[i]), "failure-timeout",
            recommended_service_failure_timeout,
            WHY("Failures of the service are counted together if they are up to this far apart.",
                "この時間以内の間隔で続いたサービスの故障は、通算して数える。"));
    }
    show_name(d);
    EACH (s, d->b.properties) {
        rename_property(d->cib, s);
    }
    if (HAS(d, "resources//primitive[not(@class='stonith' or @type='instance-health')]")) {
        spare_other_services(d);
    }
}

const struct part part_settings = {.add = add};
