/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The commands for the replicated data of this node. They find its kind, and call its program. */
#include "check/database.h"
#include "check/node_checks.h"
#include "cli/commands.h"
#include "cli/installed.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "data/data_program.h"
#include "operate/move.h"
#include "verdict/stopped_node.h"

#define DATABASE_SETTINGS "/etc/ocf-aws/postgresql.conf"
#define SOCKETS           "/run/postgresql"

#define RUN(op, data, program, ...)                                                                \
    data_program_run((op), (data)->service,                                                        \
                     (const char *const[]){installed_path(program), __VA_ARGS__, nullptr})

struct data {
    const char *service;
    bool is_database; /* with PostgreSQL's replication */
    const char *disk; /* the resource of DRBD, or nullptr */
    const char *port; /* of a single PostgreSQL that has its socket in SOCKETS, or nullptr */
};

static bool
is_verb(const struct operation *op, const char *verb)
{
    return strcmp(op->verb, verb) == 0;
}

static const char *
parameter(const struct cib *c, const struct xml_node *r, const char *name, const char *otherwise)
{
    return pool_format("%s", resource_parameter(c, r, name, otherwise));
}

/* Of several disks, the operator names one by its resource. Returns false if that is missing. */
static bool
describe(const struct cib *c, const struct service *s, struct data *ret)
{
    size_t n_disks = 0;

    for (size_t i = 0; i < s->n_members; i++) {
        const struct xml_node *r = s->members[i];
        bool is_postgresql = known_postgresql_agent(c, r) != POSTGRESQL_NONE;

        if (resource_has_type(c, r, "drbd")) {
            ret->disk = parameter(c, r, "drbd_resource", "");
            n_disks++;
            if (cib_is(r, "id", ret->service)) {
                return true;
            }
        } else if (cib_is(r, "id", "db") && resource_is_promotable(r)) {
            ret->is_database = is_postgresql;
        } else if (is_postgresql && strcmp(database_host(c, r), SOCKETS) == 0) {
            ret->port = parameter(c, r, "pgport", "5432");
        }
    }
    return n_disks <= 1;
}

/* Findings call a disk as DRBD does. */
static const struct service *
find_service(const struct cib *c, const struct services *all, const char *name)
{
    const struct service *s = services_named(c, all, name);

    for (const struct xml_node **r = SELECT(c->resources, ".//primitive"); *r != nullptr; r++) {
        if (s == nullptr && resource_has_type(c, *r, "drbd") &&
            strcmp(parameter(c, *r, "drbd_resource", ""), name) == 0) {
            s = services_containing(c, all, resource_id(*r));
        }
    }
    return s;
}

/* A node whose cluster is stopped has the configuration on disk. */
static bool
read_configuration(const struct operation *op, struct cib *ret, struct err *e)
{
    if (cib_read(operation_limit(op, CIB_LIMIT_MS), ret, e) == 0) {
        return true;
    }
    cib_done(ret);
    return stopped_node_read_cib(ret, e);
}

static enum status
find_data(struct operation *op, struct data *ret)
{
    OCF_CIB struct cib c = {};
    OCF_CLEANUP(services_done) struct services all = {};
    const struct service *s = nullptr;
    struct err e = {};

    if (!read_configuration(op, &c, &e)) {
        /* A new instance copies the database before it joins the cluster. */
        ret->is_database = is_verb(op, "rejoin") && access(DATABASE_SETTINGS, F_OK) == 0;
        return ret->is_database
                   ? STATUS_OK
                   : FAIL(op->t, STATUS_UNKNOWN,
                          "this node has no configuration of a cluster (%s); start the cluster",
                          "クラスターの設定を読めません (%s)。クラスターを起動してください",
                          e.text);
    }
    services_collect(&c, &all);
    s = find_service(&c, &all, ret->service);
    if (s == nullptr) {
        return command_no_service(op->t, &all, ret->service);
    }
    if (!describe(&c, s, ret)) {
        return GIVE_UP(op, "%s has several disks; give the id of the resource of one",
                       "%s には複数のディスクがあります。対象のリソース ID を指定してください",
                       ret->service);
    }
    return STATUS_OK;
}

static enum status
require_aws(struct operation *op, const struct data *data)
{
    const struct service *s = nullptr;

    STEP(operation_look(op));
    s = find_service(op->o.cib, &op->o.services, data->service);
    return s == nullptr ? STATUS_OK : move_require_aws(op, s);
}

static enum status
work(struct operation *op)
{
    const char *force = op->call->option[OPTION_FORCE] == nullptr ? nullptr : "--force";
    struct data data = {.service = op->call->argument};

    STEP(find_data(op, &data));
    bool links_socket = is_verb(op, "repair") && data.port != nullptr;

    if ((data.is_database || links_socket) && access(installed_path("postgresql"), X_OK) < 0) {
        return GIVE_UP(op, "install the package ocf-aws-postgresql on this node",
                       "このノードにパッケージ ocf-aws-postgresql をインストールしてください");
    }
    STEP(is_verb(op, "release") && force == nullptr ? require_aws(op, &data) : STATUS_OK);
    if (data.is_database) {
        return RUN(op, &data, "postgresql", op->verb, force);
    }
    if (data.disk == nullptr && !links_socket) {
        return GIVE_UP(op, "%s has no database or disk that ocf-aws replicates",
                       "%s には、ocf-aws が複製するデータベースやディスクがありません",
                       data.service);
    }
    if (links_socket) {
        STEP(RUN(op, &data, "postgresql", "reserve-socket", data.port));
        TELL(op, "the socket of the database is protected", "データベースのソケットを保護しました");
    }
    if (is_verb(op, "repair")) {
        const char *advice = TEXT(op, "to convert the settings of a disk, run: ocf-aws upgrade",
                                  "ディスクの設定を変換するには: ocf-aws upgrade");

        if (!links_socket) {
            return operation_give_up(op, advice);
        }
        if (data.disk != nullptr) {
            operation_tell(op, advice);
        }
        return STATUS_OK;
    }
    return RUN(op, &data, "mirror", data.disk, op->verb, force);
}

#define DATA_COMMAND(id, verb, taken, english, japanese)                                           \
    static enum status run_##id(struct terminal *t, const struct call *call)                       \
    {                                                                                              \
        return operation_run(t, call, verb, work);                                                 \
    }                                                                                              \
    const struct command command_##id = {.name = (verb),                                           \
                                         .argument = {"SERVICE", "サービス"},                      \
                                         .summary = {english, japanese},                           \
                                         .options = (taken),                                       \
                                         .changes = true,                                          \
                                         .run = run_##id}

DATA_COMMAND(rejoin, "rejoin", TAKES(YES), "make the data of this node a standby again",
             "このノードのデータを待機系に戻す");
DATA_COMMAND(discard, "discard", TAKES(YES),
             "erase the data of this node, and copy that of the active one",
             "このノードのデータを消去し、稼働系からコピーし直す");
DATA_COMMAND(resume, "resume", TAKES(FORCE) | TAKES(YES),
             "serve the data of this node, if no node is active",
             "稼働系がないときに、このノードのデータでサービスを再開する");
DATA_COMMAND(release, "release", TAKES(FORCE),
             "stop the service, for the other region to take over",
             "もう一方のリージョンに引き継ぐため、サービスを停止する");
DATA_COMMAND(take_over, "take-over", TAKES(FORCE) | TAKES(YES), "make this region the active one",
             "このリージョンを稼働側にする");
DATA_COMMAND(repair, "repair", TAKES(YES),
             "update the settings of PostgreSQL, after an upgrade or a restore",
             "アップグレードやリストアの後に、PostgreSQL の設定を修復する");
