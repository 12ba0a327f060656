/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * List what should be alike on all nodes, as findings with the id "fact". differences.c and
 * standby_needs.c compare them. The value "kind" is "version", "file" or "user", and "value" is ""
 * if a file or user is missing.
 */
#include "base/sha256.h"
#include "base/text.h"
#include "base/version.h"
#include "check/check.h"
#include "check/node_checks.h"
#include "check/service_checks.h"
#include "check/watchdog.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>

constexpr int CONTENT_MAX = 1024 * 1024;
constexpr int DIGEST_SHOWN = 12;
constexpr int ZONE_LIMIT_MS = 2000;
#define COROSYNC_CONF "/etc/corosync/corosync.conf"

static struct finding *
add_fact(const char *kind, const char *name, const char *value, const char *resource,
         struct findings *ret)
{
    return FINDING(ret, "fact", "kind", kind, "name", name, "value", value, "resource", resource);
}

void
node_add_file(const char *kind, const char *path, const char *resource, struct findings *ret)
{
    OCF_BUF struct buf content = BUF_INIT_SECRET(CONTENT_MAX);
    char digest[SHA256_HEX_SIZE] = "exists";
    struct stat status = {};

    if (stat(path, &status) < 0) {
        (void)snprintf(digest, sizeof(digest), "%s",
                       errno == ENOENT || errno == ENOTDIR ? "" : "unreadable");
    } else if (S_ISREG(status.st_mode) && status.st_size <= CONTENT_MAX) {
        OCF_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

        if (fd < 0 || buf_read(&content, fd) < 0 ||
            sha256_hex(buf_str(&content), content.len, digest) < 0) {
            (void)snprintf(digest, sizeof(digest), "unreadable");
        }
    }
    digest[DIGEST_SHOWN] = '\0';
    finding_set(add_fact(kind, path, digest, resource, ret), "changed",
                S_ISREG(status.st_mode) ? NUMBER((uint64_t)MIN(status.st_ctime, time(nullptr)))
                                        : "");
}

/* Whether a path names a program or a configuration that each node has on its own disks. */
static bool
is_installed(const struct cib *c, const struct service *s, const char *name, const char *path)
{
    static const char *const places[] = {"/etc/", "/opt/", "/srv/", "/usr/"};
    static const char *const written[] = {"pid", "log", "lock", "state", "socket", "tmp"};
    bool is_in_place = false;

    for (size_t i = 0; i < ARRAY_LEN(places); i++) {
        is_in_place = is_in_place || text_begins_with(path, places[i]);
    }
    for (size_t i = 0; i < ARRAY_LEN(written); i++) {
        is_in_place = is_in_place && strcasestr(name, written[i]) == nullptr;
    }
    /* SAP keeps its files on NFS, which may hang. */
    return is_in_place && !text_begins_with(path, "/usr/sap/") && strpbrk(path, " '") == nullptr &&
           service_moving_directory(c, s, path) == nullptr;
}

static void
add_user(const char *name, const char *resource, struct findings *ret)
{
    const struct passwd *user = getpwnam(name);
    char ids[64] = "";

    if (user != nullptr) {
        (void)snprintf(ids, sizeof(ids), "uid=%u gid=%u", (unsigned)user->pw_uid,
                       (unsigned)user->pw_gid);
    }
    add_fact("user", name, ids, resource, ret);
}

/* The files of a service that moves with its volume must have the same owner on the next node. */
static void
add_owner(const struct cib *c, const struct xml_node *resource, struct findings *ret)
{
    const char *owner = known_value(c, resource, &known_service_of(c, resource)->user);
    const char *instance = resource_parameter(c, resource, "InstanceName", "");

    if (owner != nullptr) {
        add_user(owner, resource_id(resource), ret);
    }
    if (resource_has_type(c, resource, "SAPInstance") && strcspn(instance, "_") == strlen("SID")) {
        const char name[] = {(char)tolower(instance[0]),
                             (char)tolower(instance[1]),
                             (char)tolower(instance[2]),
                             'a',
                             'd',
                             'm',
                             '\0'};

        add_user(name, resource_id(resource), ret);
    }
}

/* Add the programs with which the command lines of generic-service begin. */
static void
add_scripts(const struct cib *c, const struct service *s, const struct xml_node *resource,
            struct findings *ret)
{
    static const char *const commands[] = {"start", "stop", "check"};

    for (size_t i = 0; i < ARRAY_LEN(commands); i++) {
        const char *line = resource_parameter(c, resource, commands[i], "");
        OCF_FREE char *program = must_have(strndup(line, strcspn(line, " ;&|<>")));

        if (is_installed(c, s, commands[i], program)) {
            node_add_file("file", program, resource_id(resource), ret);
        }
    }
}

/*
 * The agents of ocf-aws check their own files, some of which have secrets. The agent postgresql is
 * in a package of its own, which a node may lack.
 */
static void
add_resource(const struct cib *c, const struct service *s, const struct xml_node *resource,
             struct findings *ret)
{
    OCF_FREE const struct xml_node **pairs = xml_select_all(resource, "instance_attributes/nvpair");
    const char *root = getenv("OCF_ROOT");
    bool is_database = known_postgresql_agent(c, resource) == POSTGRESQL_NATIVE;
    char agent[PATH_MAX];

    if (resource_is_generic_service(c, resource)) {
        add_scripts(c, s, resource, ret);
        add_owner(c, resource, ret);
    }
    if ((resource_is_own(c, resource) && !is_database) ||
        strcmp(resource_agent(c, resource, "class"), "ocf") != 0) {
        return;
    }
    (void)snprintf(agent, sizeof(agent), "%s/resource.d/%s/%s",
                   root == nullptr ? "/usr/lib/ocf" : root, resource_agent(c, resource, "provider"),
                   resource_agent(c, resource, "type"));
    node_add_file("file", agent, resource_id(resource), ret);
    if (is_database) {
        char server[PATH_MAX];

        (void)snprintf(server, sizeof(server), "%s/postgres",
                       resource_parameter(c, resource, "bindir", ""));
        node_add_file("file", server, resource_id(resource), ret);
    }
    for (size_t i = 0; pairs[i] != nullptr; i++) {
        if (is_installed(c, s, cib_attribute(pairs[i], "name"), cib_attribute(pairs[i], "value"))) {
            node_add_file("file", cib_attribute(pairs[i], "value"), resource_id(resource), ret);
        }
    }
    if (!resource_is_promotable(resource)) {
        add_owner(c, resource, ret);
    }
}

/* `ocf-aws upgrade` reads this fact before it gives a database that agent. */
static void
add_database_agent(const struct cib *c, const struct xml_node *resource, struct findings *ret)
{
    if (known_postgresql_agent(c, resource) != POSTGRESQL_NONE && database_has_own_agent()) {
        add_fact("database-agent", "postgresql", "", resource_id(resource), ret);
    }
}

static void
add_pacemaker(struct deadline d, struct findings *ret)
{
    static const char *const argv[] = {"crm_node", "--version", nullptr};
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);

    if (cib_ask(argv, d, &output, nullptr) == 0 && output.len > 0) {
        output.data[strcspn(output.data, "\n")] = '\0';
        add_fact("version", "Pacemaker", output.data + strcspn(output.data, "0123456789"), "", ret);
    }
}

/* data_nodes.c compares the zones. The checks of the addresses report a silent IMDS. */
static void
add_zone(struct aws_client *client, struct deadline d, struct findings *ret)
{
    OCF_BUF struct buf zone = BUF_INIT(FINDING_VALUE_MAX);
    struct ec2_instance *instance = nullptr;
    struct err e = {};

    if (aws_client_instance(client, &instance, &e) == 0 &&
        instance_zone(instance, deadline_cap(d, ZONE_LIMIT_MS), &zone, &e) == 0) {
        add_fact("zone", "", buf_str(&zone), "", ret);
    }
}

void
node_check(const struct cib *c, struct aws_client *client, struct deadline d, struct findings *ret)
{
    const struct watchdog_node node = watchdog_node_read("/etc");
    OCF_FREE const struct xml_node **all = resource_primitives(c->resources);
    struct services services = {};

    services_collect(c, &services);
    watchdog_check(c, &node, ret);
    volume_settings_check(c, ret);
    add_fact("version", "ocf-aws", version_text, "", ret);
    add_pacemaker(d, ret);
    add_zone(client, d, ret);
    if (access(COROSYNC_CONF, F_OK) == 0) { /* a Pacemaker Remote node has none */
        node_add_file("file", COROSYNC_CONF, "", ret);
    }
    for (size_t i = 0; all[i] != nullptr; i++) {
        add_resource(c, services_containing(c, &services, resource_id(all[i])), all[i], ret);
        system_services_check(c, all[i], "", ret);
        add_database_agent(c, all[i], ret);
        hana_hook_check(c, all[i], d, ret);
        drbd_handler_check(c, all[i], DRBD_HANDLER_TRIAL, d, ret);
    }
    services_done(&services);
}
