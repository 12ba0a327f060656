/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What two services cannot share. A probe would take the other service for its own, and the failed
 * stop would fence the node.
 */
#include "base/text.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "definition/command_line.h"
#include "definition/shell.h"
#include "design/parts.h"

#include <fnmatch.h>

/* Return an XPath of the primitives of other services. */
static const char *
others_of(const struct design *d)
{
    struct list own = {};

    for (size_t i = 0; d->old != nullptr && i < d->old->b.resources.n; i++) {
        list_add(&own, d->old->b.resources.items[i]->id);
    }
    return pool_format("resources//primitive[not(contains(' %s ', concat(' ', @id, ' ')))]",
                       words(own));
}

static void
check_values(struct design *d, const char *others)
{
    static const struct {
        enum key_id key;
        const char *parameter;
    } exclusive[] = {{KEY_START, "start"},
                     {KEY_CHECK, "check"},
                     {KEY_CHECK_URL, "check_url"},
                     {KEY_NGINX_CONFIG, "configfile"},
                     {KEY_DIRECTORY, "directory"},
                     {KEY_DNS_NAME, "name"},
                     {KEY_ELASTIC_IP, "public_ip"},
                     {KEY_SID, "SID"},
                     {KEY_ASCS, "InstanceName"},
                     {KEY_ERS, "InstanceName"},
                     {KEY_VPN_CONNECTION, "connection"}};
    const struct list used = list_of(words(FIND(d, "%s//nvpair[@name='ip']", others)));
    const struct list elastic =
        FIND(d, "%s[@type='elastic-ip'][not(*/nvpair[@name='private_ip' or @name='interface'])]",
             others);

    EACH (address, d->addresses) {
        REFUSE_IF(d, list_has(used, *address), KEY_IP,
                  "The address %s belongs to another resource of the cluster; choose another one. "
                  "To rename a service, first remove it, and have the aws.sh --remove of that step "
                  "run before the new plan.",
                  "アドレス %s "
                  "は、クラスターの別のリソースが使用しています。別のアドレスを指定してください。サ"
                  "ービス名を変えるには、先に remove し、新しい plan の前に、その aws.sh --remove "
                  "を実行してください。",
                  *address);
    }
    for (size_t i = 0; i < ARRAY_LEN(exclusive); i++) {
        const char *value = values_text(&d->v, exclusive[i].key);

        for (const struct xml_node **n =
                 SELECT(d->cib->root, "%s/*/nvpair[@name='%s']", others, exclusive[i].parameter);
             *n != nullptr; n++) {
            REFUSE_IF(d, is_set(value) && cib_is(*n, "value", value), exclusive[i].key,
                      "%s: the resource %s has the same value, and the two would stop each other. "
                      "To change that service, use its name.",
                      "%s: リソース %s "
                      "と同じ値のため、互いの動作を妨げます。既存のサービスを変更する場合は、そのサ"
                      "ービスの名前を使ってください。",
                      key_name(exclusive[i].key), resource_id(xml_parent(xml_parent(*n))));
        }
    }
    REFUSE_IF(d, is_set(d->v.elastic_ip) && elastic.n > 0, KEY_ELASTIC_IP,
              "elastic-ip: a node's address takes only one Elastic IP, and the resource %s uses "
              "it. Give that resource another interface or private_ip, or take a load balancer.",
              "elastic-ip: ノードのアドレスに関連付けられる Elastic IP は 1 つだけで、リソース %s "
              "が使用しています。そのリソースに別の interface または private_ip "
              "を設定するか、ロードバランサーを使用してください。",
              words(elastic));
}

static const char *
short_unit_name(const char *unit)
{
    const char *dot = strrchr(unit, '.');

    return dot != nullptr && is_same(dot, ".service") ? pool_copy(unit, (size_t)(dot - unit))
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

static void
check_units(struct design *d, const char *others)
{
    const char *own = short_unit_name(d->unit);

    for (const struct xml_node **n = SELECT(d->cib->root, "%s", others); *n != nullptr; n++) {
        const char *unit = short_unit_name(resource_parameter(
            d->cib, *n, "unit", cib_is(*n, "class", "ocf") ? "" : cib_attribute(*n, "type")));

        REFUSE_IF(d,
                  (is_set(own) && is_same(own, unit)) ||
                      has_unit(known_service_named(d->service->name), unit) ||
                      has_unit(known_service_of(d->cib, *n), own),
                  KEY_SERVICE,
                  "service: the resource %s runs this unit or its server already. To change that "
                  "service, use its name.",
                  "service: このユニットまたはサーバーは、リソース %s "
                  "がすでに管理しています。既存のサービスを変更する場合は、そのサービスの名前を使っ"
                  "てください。",
                  resource_id(*n));
    }
}

static struct list
taken_ports(const struct design *d, const char *others)
{
    struct list taken = FIND(d,
                             "%s/*/nvpair[@name='check_port' or @name='pgport' or (@name='port' "
                             "and ../../@type='nlb-health-probe')] | "
                             "crm_config/*/nvpair[@name=concat(substring-before(@name, "
                             "'-setup-port'), '-setup-port')][@name!='%s']",
                             others, record_name(d->name, RECORD_PORT));

    /* The port of a MariaDB without a record is unknown. */
    if (!d->is_installed && d->definition->given[KEY_PORT] == nullptr &&
        HAS(d, "%s[@type='mysql']", others)) {
        list_add(&taken, "3306");
    }
    return taken;
}

/* These ports are bound or checked on all addresses of a node. Each nginx may listen on an address
 * of its own. */
static void
check_ports(struct design *d, const char *others, struct list taken)
{
    const char *of_url = is_set(d->v.check_url) ? kind_port_of_url(d->v.check_url) : "";
    const bool is_only_nginx = d->service == &service_nginx && !HAS(d, "%s[@type='nginx']", others);
    const struct {
        enum key_id key;
        const char *port;
    } bound[] = {{KEY_CHECK_PORT, d->v.check_port},
                 {KEY_PROBE_PORT, d->v.probe_port},
                 {KEY_CHECK_URL, pool_has_word("80 443", of_url) ? "" : of_url},
                 {KEY_PORT, d->has_one_port || is_only_nginx ? d->v.port : ""}};

    for (size_t i = 0; i < ARRAY_LEN(bound); i++) {
        REFUSE_IF(
            d,
            is_set(bound[i].port) &&
                (kind_is_inside(bound[i].port, taken) ||
                 HAS(d, "%s/*/nvpair[@name='check_url'][contains(concat(@value, '/'), ':%s/')]",
                     others, bound[i].port)),
            bound[i].key,
            "Port %s belongs to another service of the cluster; choose another one. To change that "
            "service, use its name.",
            "ポート %s "
            "は、クラスターの別のサービスが使用しています。別のポートを指定してください。既存のサー"
            "ビスを変更する場合は、そのサービスの名前を使います。",
            bound[i].port);
    }
}

/* The ports that a gateway forwards are open on its nodes too, whatever the clients of another
 * service are. */
static void
check_gateways(struct design *d, struct list taken)
{
    const bool forwards_all =
        d->routes.n > 0 && d->definition->given[KEY_FORWARDED_PORTS] == nullptr;
    const struct list open =
        FIND(d,
             "crm_config/*/nvpair[contains(@name, "
             "'-setup-options')][@name!='%s'][not(contains(@value, ' "
             "--forwarded-ports '))][contains(concat(' ', @value, ' '), ' --service nat ') or "
             "contains(@value, ' --vpn-connection ')]",
             record_name(d->name, RECORD_OPTIONS));

    REFUSE_IF(d, forwards_all && taken.n > 0, KEY_FORWARDED_PORTS,
              "The gateway would also open port %s of another service to its own clients. Name the "
              "ports that may pass by forwarded-ports.",
              "ゲートウェイは、他のサービスのポート %s "
              "も自身のクライアントに開放してしまいます。通過させるポートを forwarded-ports "
              "で指定してください。",
              taken.items[0]);
    REFUSE_IF(
        d,
        forwards_all && is_set(d->v.vpn_connection) && d->ports.n > 0 &&
            d->service != &service_vpn && d->v.gateways.n == 0,
        KEY_VPN_CONNECTION,
        "The gateways would also open the ports of %s to vpn-local-networks, whatever clients "
        "says. Name the ports that may pass by forwarded-ports, or set nodes apart by gateways.",
        "ゲートウェイは、clients にかかわらず、%s のポートも vpn-local-networks "
        "に開放してしまいます。通過させるポートを forwarded-ports で指定するか、gateways "
        "で専用のノードを指定してください。",
        d->name);
    REFUSE_IF(d, d->ports.n > 0 && open.n > 0, KEY_PORT,
              "A gateway of the cluster opens nearly all ports of the nodes to its own clients, "
              "including those of %s. First give it forwarded-ports. It has: %s",
              "クラスターのゲートウェイは、%s "
              "のポートを含むノードのほぼすべてのポートを、自身のクライアントに開放しています。先に"
              "ゲートウェイに forwarded-ports を指定してください。ゲートウェイのオプション: %s",
              d->name, words(open));
}

static bool
is_below(const char *inner, const char *outer)
{
    return is_set(outer) && text_begins_with(inner, pool_format("%s/", outer));
}

/* The nodes know only the disks that the cluster has, and not those of an earlier service of the
 * file. */
static void
check_disks(struct design *d)
{
    for (const struct xml_node **n =
             SELECT(d->cib->root, "crm_config/*/nvpair[contains(@name, '%s')]",
                    record_name("", RECORD_OPTIONS));
         *n != nullptr && !d->is_installed && d->v.disk.n > 0; n++) {
        struct map options = map_of(list_of("--name --example"));
        struct definition other = {.name = ""};

        if (command_line_read(d->t, shell_split(cib_attribute(*n, "value")), &options, &other) !=
            nullptr) {
            continue;
        }
        const char *name = map_get(options, "--name");
        const char *directory =
            design_parameter(d, pool_format("%s-filesystem", name), "directory");
        const struct list volumes =
            list_of(with_replaced(definition_get(&other, KEY_DISK), ",", ' '));
        const struct list own = map_items(d->v.disk);

        EACH (volume, own) {
            /* The name of a device may stand for another volume after a boot. */
            REFUSE_IF(d,
                      is_set(directory) && list_has(volumes, *volume) &&
                          strstr(*volume, "=vol-") != nullptr,
                      KEY_DISK, "disk: the volume %s belongs to %s; attach another one.",
                      "disk: ボリューム %s は %s "
                      "が使用しています。別のボリュームをアタッチしてください。",
                      *volume, name);
        }
        REFUSE_IF(d, is_below(d->v.directory, directory) || is_below(directory, d->v.directory),
                  KEY_DIRECTORY,
                  "directory: %s and %s of %s would hide each other; choose one that is neither "
                  "above nor below that.",
                  "directory: %1$s と %3$s の %2$s "
                  "は互いを隠してしまいます。上位でも下位でもないディレクトリを指定してください。",
                  d->v.directory, directory, name);
    }
}

static void
add(struct design *d)
{
    /* A service that stays as it is passes. */
    if (d->is_installed && (d->old == nullptr || is_same(command_line_of(d->definition),
                                                         command_line_of(d->old->definition)))) {
        return;
    }
    const char *others = others_of(d);
    const struct list taken = taken_ports(d, others);

    REFUSE_IF(d, !d->is_installed && HAS(d, "resources//*[@id='%s']", d->anchor), N_KEYS,
              "The cluster has %s already, which was not made for %s. Choose another name; a "
              "cluster can have only one PostgreSQL with its own replication.",
              "クラスターには %s がすでにあり、%s "
              "用に作成したものではありません。別の名前を指定してください。なお、レプリケーション構"
              "成の PostgreSQL はクラスターに 1 つだけです。",
              d->anchor, d->name);
    check_values(d, others);
    check_units(d, others);
    check_ports(d, others, taken);
    check_disks(d);
    if (!d->is_installed || design_changes(d, KEY_FORWARDED_PORTS) ||
        design_changes(d, KEY_VPN_CONNECTION) || design_changes(d, KEY_GATEWAYS) ||
        d->ports.n > d->old->ports.n) {
        check_gateways(d, taken);
    }
}

const struct part part_conflicts = {.add = add};
