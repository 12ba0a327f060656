/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Derive the clients' address, port and protocol from the configuration of a service. */
#include "check/entrance.h"

#include "base/address.h"
#include "base/parse.h"
#include "base/text.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "cluster/rules.h"

#include <stdio.h>

#define NGINX_CONF "/etc/nginx/nginx.conf"
constexpr int HTTP_PORT = 80;
constexpr int HTTPS_PORT = 443;

static const char *const protocols[] = {
    [PROTOCOL_UNKNOWN] = "",        [PROTOCOL_NONE] = "none",
    [PROTOCOL_TCP] = "tcp",         [PROTOCOL_HTTP] = "http",
    [PROTOCOL_HTTPS] = "https",     [PROTOCOL_POSTGRESQL] = "postgresql",
    [PROTOCOL_MARIADB] = "mariadb", [PROTOCOL_SMB] = "smb",
    [PROTOCOL_NFS] = "nfs"};

const char *
protocol_name(enum protocol protocol)
{
    return protocols[protocol];
}

static enum protocol
protocol_of(const char *name)
{
    for (size_t i = 0; name != nullptr && i < ARRAY_LEN(protocols); i++) {
        if (strcmp(name, protocols[i]) == 0) {
            return (enum protocol)i;
        }
    }
    return PROTOCOL_UNKNOWN;
}

/* Return 0 for nullptr, and for a text that is not one TCP port. */
static uint16_t
port_of(const char *text)
{
    uint64_t port = 0;

    return text != nullptr && parse_number(text, &port) && port <= UINT16_MAX ? (uint16_t)port : 0;
}

/* Return the port of "PORT" or "HOST:PORT". */
static uint16_t
port_of_place(const char *text)
{
    return port_of(strrchr(text, ':') == nullptr ? text : strrchr(text, ':') + 1);
}

static uint16_t
port_of_url(const char *url)
{
    const char *host = strstr(url, "://");
    OCF_FREE char *place =
        host == nullptr ? nullptr : must_have(strndup(host + 3, strcspn(host + 3, "/?#")));

    if (place == nullptr) {
        return 0;
    }
    if (strchr(place, ':') != nullptr && port_of_place(place) != 0) {
        return port_of_place(place);
    }
    return text_begins_with(url, "https:") ? HTTPS_PORT : HTTP_PORT;
}

/* `ocf-aws apply` records the port in a property. */
static const char *
declared_port(const struct cib *c, const struct xml_node *top)
{
    const char *given = resource_meta(c, top, ENTRANCE_PORT_ATTRIBUTE);
    OCF_BUF struct buf property = BUF_INIT(CIB_OUTPUT_MAX);

    BUF_CAT(&property, service_name_of(top), "-setup-port");
    return given != nullptr && given[0] != '\0' ? given : cib_property(c, buf_str(&property), "");
}

static const char *
declared_protocol(const struct cib *c, const struct xml_node *top)
{
    const char *given = resource_meta(c, top, ENTRANCE_PROTOCOL_ATTRIBUTE);

    return given == nullptr ? "" : given;
}

static void
take_known(const struct cib *c, const struct xml_node *member, struct entrance *p)
{
    const struct known_service *known = known_service_of(c, member);
    /* An nginx with a configuration of its own often leaves port 80 to that of the system. */
    bool has_usual_port =
        !resource_has_type(c, member, "nginx") ||
        strcmp(resource_parameter(c, member, "configfile", NGINX_CONF), NGINX_CONF) == 0;

    if (p->port == 0 && has_usual_port) {
        p->port = port_of_place(known_value(c, member, &known->port));
    }
    p->server = member;
    p->server_port = p->port;
    p->protocol = protocol_of(known->protocol);
    if (p->protocol == PROTOCOL_HTTP && p->port == HTTPS_PORT) {
        p->protocol = PROTOCOL_HTTPS;
    }
}

/* A check that has a port of its own tells nothing about the protocol of the clients. */
static void
take_checks(const struct cib *c, const struct xml_node *member, struct entrance *p)
{
    const char *url = resource_parameter(c, member, "check_url", "");
    uint16_t checked = port_of_place(resource_parameter(c, member, "check_port", ""));

    if (p->port == 0) {
        p->port = checked != 0 ? checked : port_of_url(url);
    }
    p->server = member;
    p->server_port = checked;
    if (p->port != 0 && p->port == port_of_url(url)) {
        p->url = url;
        p->protocol = text_begins_with(url, "https:") ? PROTOCOL_HTTPS : PROTOCOL_HTTP;
    } else if (p->port != 0 && p->port == checked) {
        p->protocol = PROTOCOL_TCP;
    }
}

/* Of several servers, the last one stands in front of the others, because it starts after them. */
static void
take_server(const struct cib *c, const struct service *s, struct entrance *p)
{
    for (size_t i = s->n_members; i-- > 0 && p->protocol == PROTOCOL_UNKNOWN;) {
        if (known_service_of(c, s->members[i])->protocol != nullptr) {
            take_known(c, s->members[i], p);
        } else if (resource_is_generic_service(c, s->members[i])) {
            take_checks(c, s->members[i], p);
        }
    }
}

/*
 * Take the first private address, or else a DNS name. An Elastic IP and its name are left out,
 * because a node may lose its own way to the internet when it gives that address up.
 */
static void
take_host(const struct cib *c, const struct service *s, const char *active, struct entrance *p)
{
    const struct xml_node *record = service_member_of_type(c, s, "route53-record");

    for (size_t i = 0; i < s->n_members; i++) {
        const char *list = rules_parameter(c, s->members[i], active, "ip");
        char first[ADDR_TEXT_MAX] = "";
        struct addr address;

        if (!resource_has_type(c, s->members[i], "route53-record") && list != nullptr &&
            sscanf(list, " %45[0-9a-fA-F.:]", first) == 1 && addr_parse(first, &address)) {
            (void)snprintf(p->host, sizeof(p->host), "%s", ADDR_TEXT(&address));
            return;
        }
    }
    if (record != nullptr && service_member_of_type(c, s, "elastic-ip") == nullptr) {
        (void)snprintf(p->host, sizeof(p->host), "%s", resource_parameter(c, record, "name", ""));
        p->ttl_s = cib_duration_ms(resource_parameter(c, record, "ttl", "10s")) / MS_PER_S;
    }
}

struct entrance
entrance_of(const struct cib *c, const struct service *s, const char *active)
{
    const struct xml_node *top = resource_top(s->main);
    enum protocol declared = protocol_of(declared_protocol(c, top));
    struct entrance p = {.port = port_of(declared_port(c, top)), .server = s->main};

    p.is_declared = p.port != 0;
    take_server(c, s, &p);
    take_host(c, s, active, &p);
    if (declared != PROTOCOL_UNKNOWN && declared != p.protocol) {
        p.protocol = declared;
        p.url = nullptr;
    }
    return p;
}

bool
entrance_may_be_asked(const struct entrance *p)
{
    return p->port != 0 && p->protocol > PROTOCOL_NONE;
}

void
entrance_settings(const struct cib *c, const struct xml_node *top, struct buf *ret)
{
    BUF_CAT(ret, declared_port(c, top), " ", declared_protocol(c, top));
}

void
entrance_check(const struct cib *c, const struct service *s, struct findings *ret)
{
    const char *protocol = declared_protocol(c, resource_top(s->main));
    const char *port = resource_meta(c, resource_top(s->main), ENTRANCE_PORT_ATTRIBUTE);

    if (protocol[0] != '\0' && protocol_of(protocol) == PROTOCOL_UNKNOWN) {
        FINDING(ret, "wrong-meta-attribute", "resource", s->id, "name", ENTRANCE_PROTOCOL_ATTRIBUTE,
                "value", protocol, "allowed",
                "tcp, http, https, postgresql, mariadb, smb, nfs, none");
    }
    if (port != nullptr && port[0] != '\0' && port_of(port) == 0) {
        FINDING(ret, "wrong-meta-attribute", "resource", s->id, "name", ENTRANCE_PORT_ATTRIBUTE,
                "value", port, "allowed", "1-65535");
    }
}
