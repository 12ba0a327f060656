/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The package runs this after its installation. The former agent of a replicated database is then
 * gone, so its monitor and its stop would fail if maintenance mode ended before the conversion.
 */
#include "cli/commands.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"

static enum status
run_hold(struct terminal *t, const struct call *)
{
    const struct deadline d = deadline_in(&clock_system, nullptr, 3 * CIB_LIMIT_MS, -1);
    OCF_CIB struct cib c = {};
    struct err e = {};
    int rc = cib_read(d, &c, &e);
    const struct xml_node *db = rc < 0 ? nullptr : resource_find(&c, "db");

    /* Without maintenance mode, the package is only installed if the agent goes on working. */
    if (db != nullptr && cib_boolean(cib_property(&c, "maintenance-mode", nullptr), false) &&
        (known_postgresql_is_former(&c, db) ||
         (resource_has_type(&c, db, "pgsqlms") &&
          xml_select(db, "*/*[@value='/srv/postgresql-bin']") != nullptr))) {
        rc = known_postgresql_hold(&c, d, &e);
    }
    return rc == 0 ? STATUS_OK
                   : FAIL(t, STATUS_UNKNOWN, "the database is not held in maintenance: %s",
                          "データベースをメンテナンス状態に固定できません: %s", e.text);
}

const struct command command_hold = {.name = "hold-former-database", .run = run_hold};
