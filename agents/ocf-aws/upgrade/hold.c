/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The package runs this after its installation. The former agent of a database then lacks its
 * programs, so its monitor and its stop would fail if maintenance mode ended before the conversion.
 */
#include "cli/commands.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"

/* Outside maintenance, the package is only installed if the agent goes on working. */
static bool
has_lost_its_agent(const struct cib *c, const struct xml_node *db)
{
    return (cib_boolean(cib_property(c, "maintenance-mode", nullptr), false) ||
            cib_boolean(resource_meta(c, db, "maintenance"), false)) &&
           (known_postgresql_is_former(c, db) ||
            (resource_has_type(c, db, "pgsqlms") &&
             xml_select(db, "*/*[@value='/srv/postgresql-bin']") != nullptr));
}

static int
hold(struct err *e)
{
    const struct deadline d = deadline_in(&clock_system, nullptr, 3 * CIB_LIMIT_MS, -1);
    OCF_CIB struct cib c = {};

    TRY(cib_read(d, &c, e));
    const struct xml_node *db = resource_find(&c, "db");

    if (db != nullptr && has_lost_its_agent(&c, db)) {
        TRY(known_postgresql_hold(&c, POSTGRESQL_CLONES, d, e));
    }
    return known_postgresql_hold(
        &c, ".//primitive[not(ancestor::clone)][" POSTGRESQL_FORMER_QUERY "]", d, e);
}

static enum status
run_hold(struct terminal *t, const struct call *)
{
    struct err e = {};
    const int rc = hold(&e);

    return rc == 0 ? STATUS_OK
                   : FAIL(t, STATUS_UNKNOWN, "the database is not held in maintenance: %s",
                          "データベースをメンテナンス状態に固定できません: %s", e.text);
}

const struct command command_hold = {.name = "hold-former-database", .run = run_hold};
