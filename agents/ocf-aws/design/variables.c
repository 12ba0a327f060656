/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "design/variables.h"

#include "cluster/known_services.h"

static const char *
yes_if(bool condition)
{
    return condition ? "yes" : "";
}

static struct map
map_from(const struct pair *items, size_t n)
{
    return (struct map){memcpy(pool_keep(NEW(struct pair, n)), items, n * sizeof(*items)), n};
}

struct map
variables_for_aws(const struct design *d)
{
    const struct values *v = &d->v;
    const struct pair all[] = {
        {"name", d->name},
        {"region", d->facts->region},
        {"cluster_name", d->facts->cluster_name},
        {"nodes", words(map_items(d->nodes))},
        {"all_instances", words(map_items(d->instances))},
        {"regions", words(map_items(v->regions))},
        {"vpc", d->facts->vpc},
        {"vpc_networks", words(d->facts->vpc_networks)},
        {"gateways", words(v->gateways)},
        {"calls_aws", yes_if(d->calls_aws)},
        {"stops_instances", yes_if(d->stops_instances)},
        {"node_role", v->role},
        {"permissions_boundary", v->permissions_boundary},
        {"ports", words(d->ports)},
        {"security_group", words(v->security_group)},
        {"service_rules", words(d->service_rules)},
        {"node_rules", words(d->node_rules)},
        {"gateway_rules", words(d->gateway_rules)},
        {"asked_port", d->asked_port},
        {"asked_addresses", words(d->asked_addresses)},
        {"opens_outbound", yes_if(!v->no_outbound_rules)},
        {"clients", words(v->clients)},
        {"routed", words(d->routed)},
        {"routes", words(d->routes)},
        {"route_tables", words(v->route_tables)},
        {"region_ips", words(map_items(v->region_ips))},
        {"remote_nodes", words(v->remote_nodes)},
        {"ticket", yes_if(v->ticket)},
        {"booth_ip", v->booth_ip},
        {"role_arn", v->role_arn},
        {"ip", words(v->ip)},
        {"transit_gateway", v->transit_gateway},
        {"transit_gateway_ip", words(v->transit_gateway_ip)},
        {"transit_gateways", words(map_items(v->transit_gateways))},
        {"transit_gateway_role_arn", v->transit_gateway_role_arn},
        {"elastic_ip", v->elastic_ip},
        {"secondary_ip", words(v->secondary_ip)},
        {"dns_name", v->dns_name},
        {"dns_zone", v->dns_zone},
        {"checks_targets", yes_if(d->checks_targets)},
        {"target_group", v->target_group},
        {"probe_port", v->probe_port},
        {"notify_topic", v->notify_topic},
    };

    return map_from(all, ARRAY_LEN(all));
}

struct map
variables_for_steps(const struct design *d)
{
    const struct known_service *known = known_service_named(d->service->name);
    const struct values *v = &d->v;
    struct list units = {};

    for (const char *const *unit = known->units; *unit != nullptr; unit++) {
        list_add(&units, *unit);
    }
    const struct pair all[] = {
        {"name", d->name},
        {"service", d->service->name},
        {"data", v->data},
        {"prefix", d->prefix},
        {"anchor", d->anchor},
        {"nodes", words(map_items(d->nodes))},
        {"first_node", d->first_node},
        {"service_unit", d->unit},
        {"service_units", words(units)},
        {"service_user", known->user.otherwise != nullptr ? known->user.otherwise : ""},
        {"cluster_packages", recommended_cluster_packages},
        {"packages", words(d->packages)},
        {"labels", words(d->labels)},
        {"has_ways", yes_if(d->ways.n > 0)},
        {"addresses", words(d->addresses)},
        {"forwards", yes_if(d->routes.n > 0)},
        {"gateways", words(v->gateways)},
        {"watchdog_settings", d->watchdog_settings},
        {"regions", words(map_items(v->regions))},
        {"remote_nodes", words(v->remote_nodes)},
        {"replica", yes_if(v->replica)},
        {"port", v->port},
        {"clients", words(v->clients)},
        {"admitted", words(d->admitted)},
        {"disk", words(map_items(v->disk))},
        {"directory", v->directory},
        {"minor", d->minor},
        {"volume", v->volume},
        {"data_place", d->data_place},
        {"import", v->import},
        {"import_links", d->import_links},
        {"start", v->start},
        {"stop", v->stop},
        {"user", v->user},
        {"check", v->check},
        {"check_port", v->check_port},
        {"check_url", v->check_url},
        {"nginx_config", v->nginx_config},
        {"programs", v->programs},
        {"sockets", d->sockets},
        {"run_directory", d->run_directory},
        {"samba_user", v->samba_user},
    };

    return map_from(all, ARRAY_LEN(all));
}
