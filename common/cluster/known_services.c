/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "cluster/known_services.h"

#include "base/text.h"
#include "cluster/resources.h"

static const struct known_service unknown;

/* The first row that matches a resource counts. */
static const struct known_service services[] = {
    {.name = "postgresql",
     /* known_postgresql_agent() has its agents. */
     /* PGDG's packages for RHEL have a unit for each version, and Debian one for each database. */
     .units = {"postgresql", "postgresql-[0-9]*", "postgresql@*"},
     .user = {"pgdba", "postgres"},
     .data = {{"data", "", {"pgdata", "/var/lib/pgsql/data"}}},
     .protocol = "postgresql",
     .port = {"pgport", "5432"}},
    {.name = "mariadb",
     .agents = {"mariadb", "mysql"},
     .units = {"mariadb", "mysql", "mysqld"},
     .user = {"user", "mysql"},
     .data = {{"data", "", {"datadir", "/var/lib/mysql"}}},
     .protocol = "mariadb",
     .port = {"", "3306"}},
    {.name = "sap-hana",
     .agents = {"SAPHana", "SAPHanaController"},
     .data = {{"data", "/hana/data/", {"SID", ""}}, {"log", "/hana/log/", {"SID", ""}}}},
    {.name = "nginx",
     .agents = {"nginx"},
     .units = {"nginx"},
     .protocol = "http",
     .port = {"", "80"}},
    {.name = "nfs",
     .agents = {"nfsserver"},
     .units = {"nfs-server"},
     .is_exclusive = true,
     .protocol = "nfs",
     .port = {"", "2049"}},
    {.name = "samba",
     .agents = {"generic-service"},
     .start = "smbd ",
     .units = {"smbd", "nmbd", "smb", "nmb"},
     .user = {"user", nullptr},
     .protocol = "smb",
     .port = {"check_port", "445"}},
    {.agents = {"drbd"}, .units = {"drbd"}, .is_exclusive = true},
    {.agents = {"generic-service", "anything"}, .user = {"user", nullptr}},
    {.agents = {"oracle"}, .user = {"user", nullptr}},
    {.agents = {"db2"}, .user = {"instance", nullptr}},
    {.agents = {"tomcat"}, .user = {"tomcat_user", nullptr}},
};

enum postgresql_agent
known_postgresql_agent(const struct cib *c, const struct xml_node *resource)
{
    if (resource_is_own(c, resource) && resource_has_type(c, resource, "postgresql")) {
        return cib_is(resource, "id", POSTGRESQL_COPY) ? POSTGRESQL_NONE : POSTGRESQL_NATIVE;
    }
    if (resource_has_type(c, resource, "pgsql")) {
        return POSTGRESQL_PGSQL;
    }
    return resource_has_type(c, resource, "pgsqlms") ? POSTGRESQL_PAF : POSTGRESQL_NONE;
}

bool
known_postgresql_is_former(const struct cib *c, const struct xml_node *resource)
{
    return resource_has_type(c, resource, "pgsql") &&
           strcmp(resource_agent(c, resource, "provider"), "ocf-aws") == 0;
}

int
known_postgresql_hold(const struct cib *c, const char *path, struct deadline d, struct err *e)
{
    OCF_FREE const struct xml_node **all = xml_select_all(c->resources, "%s", path);

    for (const struct xml_node **each = all; *each != nullptr; each++) {
        const char *id = cib_attribute(*each, "id");
        OCF_BUF struct buf text = BUF_INIT(CIB_OUTPUT_MAX);

        BUF_CAT(&text, "<", xml_name(*each), " id='", id, "'><meta_attributes id='", id,
                "-convert' score='INFINITY'><nvpair id='", id,
                "-convert-maintenance' name='maintenance' value='true'/></meta_attributes></",
                xml_name(*each), ">");
        TRY(cib_ask(
            (const char *const[]){"cibadmin", "--modify", "--xml-text", buf_str(&text), nullptr}, d,
            nullptr, e));
    }
    return 0;
}

bool
known_postgresql_is_pair(const struct cib *c, const struct xml_node *resource)
{
    size_t n = 0;

    for (const char *at = resource_parameter(c, resource, "nodes", ""); *at != '\0'; at++) {
        n += *at == '=';
    }
    return n == 2 && known_postgresql_agent(c, resource) == POSTGRESQL_NATIVE;
}

char *
known_postgresql_address(const struct cib *c, const struct xml_node *resource, const char *node)
{
    OCF_FREE char *copy = must_have(strdup(resource_parameter(c, resource, "nodes", "")));

    for (char *rest = copy, *word = nullptr; (word = strsep(&rest, " ,\t\n")) != nullptr;) {
        if (strcasecmp(strsep(&word, "="), node) == 0 && word != nullptr) {
            return must_have(strdup(word));
        }
    }
    return nullptr;
}

bool
known_postgresql_needs_standby(const struct cib *c, const struct xml_node *resource)
{
    enum postgresql_agent agent = known_postgresql_agent(c, resource);

    return agent == POSTGRESQL_PAF ||
           (agent == POSTGRESQL_NATIVE && resource_is_promotable(resource) &&
            !known_postgresql_is_pair(c, resource));
}

const struct known_service *
known_service_of(const struct cib *c, const struct xml_node *resource)
{
    const char *start = resource_parameter(c, resource, "start", "");

    if (known_postgresql_agent(c, resource) != POSTGRESQL_NONE) {
        return known_service_named("postgresql");
    }
    for (const struct known_service *s = services; s < services + ARRAY_LEN(services); s++) {
        for (const char *const *agent = s->agents; *agent != nullptr; agent++) {
            if (resource_has_type(c, resource, *agent) &&
                (s->start == nullptr || text_begins_with(start, s->start))) {
                return s;
            }
        }
    }
    return &unknown;
}

const struct known_service *
known_service_named(const char *name)
{
    for (const struct known_service *s = services; s < services + ARRAY_LEN(services); s++) {
        if (s->name != nullptr && strcmp(s->name, name) == 0) {
            return s;
        }
    }
    return &unknown;
}

const char *
known_value(const struct cib *c, const struct xml_node *resource,
            const struct known_parameter *parameter)
{
    if (parameter->name == nullptr) {
        return nullptr;
    }
    return resource_parameter(c, resource, parameter->name, parameter->otherwise);
}
