/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Convert a database of three nodes. ../../postgresql/commands/convert.sh changes the files. */
#include "upgrade/paf.h"

#include "base/program.h"
#include "cluster/resources.h"
#include "data/data_program.h"
#include "setup/parts.h"
#include "upgrade/patch.h"

#define PARAMETERS "instance_attributes/nvpair"

enum status
paf_convert_files(struct operation *op, const struct outdated *x)
{
    const char *const argv[] = {parts_find_program("postgresql"), "convert", nullptr};

    return data_program_run(op, pool_format("%s", resource_id(x->resource)), argv);
}

/* The message has no values, because one may be a password. */
static enum status
require_equivalents(struct operation *op, const struct xml_node *db)
{
    const char *others = "";

    for (const struct xml_node **pair = SELECT(db, PARAMETERS); *pair != nullptr; pair++) {
        const char *name = cib_attribute(*pair, "name");

        if (!pool_has_word("bindir pgdata pghost pgport", name)) {
            others = pool_add_word(others, name);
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

/* Only the settings of a node have the programs of PostgreSQL and the addresses of the nodes. */
static enum status
convert_parameters(struct operation *op, const struct xml_node *db, struct xml_document *patch)
{
    const char *const argv[] = {parts_find_program("postgresql"), "print-parameters", nullptr};
    OCF_BUF struct buf output = BUF_INIT(POOL_TEXT_MAX);
    struct err e = {};
    int rc = program_run(argv, nullptr, operation_limit(op, CIB_LIMIT_MS), &output, &e);
    const char **lines = pool_split(buf_str(&output), "\n");

    STEP(operation_expect(op, rc, &e));
    if (rc != 0 || lines[0] == nullptr || lines[1] == nullptr || lines[2] != nullptr) {
        return GIVE_UP(op,
                       "this node does not tell the settings of db; run this on a node that has "
                       "the database: %s",
                       "このノードでは db の設定を読めません。データベースのあるノードで実行して"
                       "ください: %s",
                       buf_str(&output));
    }
    patch_setting(patch, db, "instance_attributes", "bindir", lines[0]);
    patch_setting(patch, db, "instance_attributes", "nodes", lines[1]);
    patch_setting(patch, db, "instance_attributes", "socketdir",
                  pool_format("%s", resource_parameter(op->o.cib, db, "pghost", "/tmp")));
    return STATUS_OK;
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

enum status
paf_use_own_agent(struct operation *op, const struct outdated *x, struct xml_document *patch)
{
    const struct xml_node *db = x->resource;

    STEP(require_equivalents(op, db));
    STEP(convert_parameters(op, db, patch));
    xml_set_attribute(patch_place(patch, db), "provider", "aws");
    xml_set_attribute(patch_place(patch, db), "type", "postgresql");
    /* The database of 0.2.0 has none. */
    if (xml_select(db, "meta_attributes/*[@name='migration-threshold']") == nullptr) {
        patch_setting(patch, db, "meta_attributes", "migration-threshold", "3");
    }
    convert_operations(db, patch);
    convert_orders(op->o.cib, patch);
    remove_all(patch, SELECT(db, PARAMETERS "[@name='pghost'] | "
                                            "../meta_attributes[@id='db-clone-convert']"));
    remove_all(patch, SELECT(op->o.cib->nodes, "node/" PARAMETERS
                                               "[@name='master-db' or @name='" PAF_CONVERTED "']"));
    return STATUS_OK;
}
