/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Convert a replicated database. ../../postgresql/commands/convert.c changes the files. */
#include "upgrade/replication.h"

#include "base/array.h"
#include "base/program.h"
#include "check/node_checks.h"
#include "cli/installed.h"
#include "cluster/resources.h"
#include "data/data_program.h"
#include "upgrade/patch.h"

#define PARAMETERS "instance_attributes/nvpair"

/* By such a set, step 1 keeps a clone in maintenance, as an interrupted `repair` of 0.4.0 did. */
#define IS_HOLD "@id = concat(../@id, '-convert') or @id='db-clone-migrate'"

#define CONNECTION                                                                                 \
    "passfile=/srv/postgresql-node/pgpass target_session_attrs=read-write tcp_user_timeout=2000 "  \
    "keepalives_idle=1 keepalives_interval=1"

/* The new agent gives these parameters the same meaning. */
#define KEPT "bindir pgdata pgport socketdir logfile"
/* It gets these in another form, or does not need them with any value. */
#define REPLACED "pghost pgctl psql node_list master_ip stop_escalate stop_escalate_in_slave"

/* It does by itself what these parameters ask for, but only with these values. */
static const struct {
    const char *name;
    const char *value;
} implied[] = {
    {"tmpdir", "/srv/postgresql-node"},
    {"rep_mode", "sync"},
    {"repuser", "replicator"},
    {"recovery_end_command",
     "rm -f /srv/postgresql-state/replicated; sync /srv/postgresql-state /srv/postgresql-node"},
    {"primary_conninfo_opt", CONNECTION},
    {"primary_conninfo_opt", CONNECTION " sslrootcert=/nonexistent sslcert=/nonexistent"},
};

enum status
replication_convert_files(struct operation *op, const struct outdated *x)
{
    const char *const argv[] = {installed_path("postgresql"), "convert", nullptr};

    return data_program_run(op, pool_format("%s", resource_id(x->resource)), argv);
}

static void
set_all(struct xml_document *patch, const struct xml_node **elements, const char *name,
        const char *value)
{
    for (; *elements != nullptr; elements++) {
        xml_set_attribute(patch_place(patch, *elements), name, value);
    }
}

static void
remove_all(struct xml_document *patch, const struct xml_node **elements)
{
    for (; *elements != nullptr; elements++) {
        patch_remove(patch, *elements);
    }
}

/* --- the parameters --- */

static bool
has_equivalent(const struct xml_node *pair)
{
    const char *name = cib_attribute(pair, "name");

    for (size_t i = 0; i < ARRAY_LEN(implied); i++) {
        if (strcmp(name, implied[i].name) == 0 && cib_is(pair, "value", implied[i].value)) {
            return true;
        }
    }
    return pool_has_word(KEPT " " REPLACED, name);
}

/* The message has no values, because one may be a password. */
static enum status
require_equivalents(struct operation *op, const struct xml_node *db)
{
    const char *others = "";

    if (xml_select(db, "instance_attributes[rule or @id-ref or nvpair/@id-ref] | ../" PARAMETERS) !=
        nullptr) {
        return GIVE_UP(op,
                       "db gets parameters by a rule, by a reference or from its clone. Set them "
                       "in db itself in maintenance mode, and run this command again",
                       "db に、ルール、参照、またはクローンから受け取るパラメーターがあります。"
                       "メンテナンスモードで db 自体に設定してから、もう一度実行してください");
    }
    for (const struct xml_node **pair = SELECT(db, PARAMETERS); *pair != nullptr; pair++) {
        if (!has_equivalent(*pair)) {
            others = pool_add_word(others, cib_attribute(*pair, "name"));
        }
    }
    if (others[0] != '\0') {
        return GIVE_UP(op,
                       "ocf:aws:postgresql has no equivalent of these parameters of db: %s. Remove "
                       "them in maintenance mode, and run this command again",
                       "db の次のパラメーターに相当するものが ocf:aws:postgresql にありません: %s。"
                       "メンテナンスモードで削除してから、もう一度実行してください",
                       others);
    }
    return STATUS_OK;
}

static bool
awaits_files(const struct operation *op)
{
    return xml_select(op->o.cib->nodes, "node[not(@type='remote')]"
                                        "[not(*/*[@name='" REPLICATION_CONVERTED "'])]") != nullptr;
}

/* Only the settings of a node have the programs of PostgreSQL and the addresses of all nodes. */
static enum status
take_settings(struct operation *op, const struct xml_node *resource, struct xml_document *patch)
{
    const char *const argv[] = {installed_path("postgresql"), "print-parameters",
                                resource_id(resource), nullptr};
    OCF_BUF struct buf output = BUF_INIT(POOL_TEXT_MAX);
    struct err e = {};
    int rc = program_run(argv, nullptr, operation_limit(op, CIB_LIMIT_MS), &output, &e);
    const char **lines = pool_split(buf_str(&output), "\n");

    STEP(operation_expect(op, rc, &e));
    /* A node without the database must still be able to take its own step. */
    if (rc != 0 || (lines[0] == nullptr && !awaits_files(op))) {
        return GIVE_UP(op,
                       "this node does not tell the settings of db; run this on a node that has "
                       "the database: %s",
                       "このノードでは db の設定を読めません。データベースのあるノードで実行して"
                       "ください: %s",
                       buf_str(&output));
    }
    for (; *lines != nullptr; lines++) {
        const char *value = strchr(*lines, '=');

        if (value != nullptr) {
            patch_setting(patch, resource, "instance_attributes",
                          pool_copy(*lines, (size_t)(value - *lines)), value + 1);
        }
    }
    return STATUS_OK;
}

/* --- the resources --- */

/* Maintenance mode of the whole cluster takes the place of that of the clone, in the same write. */
static enum status
use_own_agent(struct operation *op, const struct xml_node *resource, struct xml_document *patch)
{
    const struct xml_node *db = resource_find(op->o.cib, "db");
    const char *sockets = resource_parameter(op->o.cib, db, "pghost", "/tmp");

    /* Otherwise the program is missing too, and database_find_obstacle() names the package. */
    STEP(database_has_own_agent() ? take_settings(op, resource, patch) : STATUS_OK);
    xml_set_attribute(patch_place(patch, resource), "provider", "aws");
    xml_set_attribute(patch_place(patch, resource), "type", "postgresql");
    patch_setting(patch, resource, "instance_attributes", "socketdir",
                  pool_format("%s", resource_parameter(op->o.cib, db, "socketdir", sockets)));
    remove_all(patch, SELECT(resource, "../meta_attributes[" IS_HOLD "] | (. | ..)/meta_attributes"
                                       "[not(" IS_HOLD ")]/nvpair[@name='maintenance']"));
    return STATUS_OK;
}

/* A timeout that the operator has changed stays. */
static void
convert_operations(const struct xml_node *db, struct xml_document *patch)
{
    set_all(patch,
            SELECT(db, "operations/op[@name='stop' and @timeout='60s' or "
                       "@name='promote' and @timeout='30s']"),
            "timeout", "120s");
    set_all(patch, SELECT(db, "operations/op[@name='monitor'][@timeout='10s']"), "timeout", "30s");
    remove_all(patch, SELECT(db, "operations/op[@name='reload' or @name='methods']"));
}

/* The standbys no longer replicate through the address, so it leaves before the demotion. */
static void
convert_orders(const struct cib *c, struct xml_document *patch)
{
    set_all(patch,
            SELECT(c->root, "constraints/rsc_order[@first='db-clone'][@symmetrical='false']"
                            "[@id = concat('promote-then-', @then)]"),
            "symmetrical", "true");
    remove_all(patch, SELECT(c->root, "constraints/rsc_order[@first='db-clone']"
                                      "[@id = concat('demote-then-no-', @then)]"));
}

/*
 * The rule would keep each database from being promoted. It is found by its attribute, because pcs
 * and crmsh may have given it another id.
 */
static void
remove_supports(const struct cib *c, struct xml_document *patch)
{
    remove_all(patch,
               SELECT(c->root,
                      "constraints/rsc_location[@rsc='db-clone'][.//@attribute='db-complete'] | "
                      "alerts/alert[@path='/usr/libexec/ocf-aws/postgresql-alert' or "
                      "@path='/srv/postgresql-two-nodes-alert.sh']"));
    remove_all(patch, SELECT(c->nodes, "node/" PARAMETERS "[@name='master-db' or "
                                       "@name='db-data-status' or "
                                       "@name='" REPLICATION_CONVERTED "']"));
}

enum status
replication_convert_database(struct operation *op, const struct outdated *x,
                             struct xml_document *patch)
{
    const struct xml_node *db = x->resource;

    STEP(require_equivalents(op, db));
    STEP(use_own_agent(op, db, patch));
    for (const struct xml_node **pair = SELECT(db, PARAMETERS); *pair != nullptr; pair++) {
        if (!pool_has_word(KEPT, cib_attribute(*pair, "name"))) {
            patch_remove(patch, *pair);
        }
    }
    if (xml_select(db, "meta_attributes/*[@name='migration-threshold']") == nullptr) {
        patch_setting(patch, db, "meta_attributes", "migration-threshold", "3");
    }
    convert_operations(db, patch);
    convert_orders(op->o.cib, patch);
    remove_supports(op->o.cib, patch);
    return STATUS_OK;
}

enum status
replication_convert_copy(struct operation *op, const struct outdated *x, struct xml_document *patch)
{
    return use_own_agent(op, x->resource, patch);
}
