/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Run the checks of a database in their order. They share one connection, and change nothing. */
#include "checks/checks.h"

#include "checks/subject.h"
#include "findings/validation.h"

static int
connect_to(struct subject *db, bool *ret_is_able, struct err *e)
{
    OCF_ROWS struct rows *rows = nullptr;

    TRY(subject_open(db, nullptr, &db->session, e));
    TRY(subject_ask(db,
                    "SELECT pg_is_in_recovery(), current_setting('is_superuser')::bool "
                    "AND current_setting('server_version_num')::int >= 110000",
                    &rows, e));
    db->is_standby = rows_is_true(rows, 0, 0);
    *ret_is_able = rows_is_true(rows, 0, 1);
    return 0;
}

static int
check_server(struct subject *db, bool is_due, struct findings *ret, struct err *e)
{
    bool is_able = false;
    const int rc = connect_to(db, &is_able, e);

    if (db->is_replicated && (rc < 0 || check_replication(db, ret, e) < 0)) {
        FINDING(ret, "database-not-asked", "resource", db->id, "error", e->text);
    }
    TRY(rc);
    if (!is_able) {
        return err_set(e, ERR_DENIED, "this needs a superuser and PostgreSQL 11 or later");
    }
    TRY(check_state(db, ret, e));
    TRY(db->is_own_clone ? check_source(db, ret, e) : 0);
    TRY(db->is_replicated ? 0 : list_needs(db, ret, e));
    if (check_configuration(db, ret, e) < 0) {
        FINDING(ret, "database-files-unread", "resource", db->id, "database", db->node, "error",
                e->text);
    }
    /* Only a planned move needs the list, and it asks for a new check. */
    if (is_due && db->is_replicated && !db->is_standby) {
        list_losses(db, ret);
    }
    return 0;
}

static int
check(struct subject *db, bool is_due, struct findings *ret, struct err *e)
{
    check_installation(db, ret);
    TRY(owner_find(&db->server, e));
    if (db->is_replicated) {
        check_data(db, ret);
    }
    /* A disk is on one node only. An instance of our clone may rest, and publishes the reason. */
    if ((db->is_own_clone || !db->is_replicated) &&
        !file_exists(&db->server, PATH("%s/postmaster.pid", db->server.data))) {
        return db->is_replicated ? 0 : check_needs(db, ret, e);
    }
    /* db-copy tells how a passive node replicates, also if that is closed to connections. */
    if (is_passive_node(db)) {
        return subject_open(db, nullptr, &db->session, e) < 0 ? 0 : check_source(db, ret, e);
    }
    /* The command that has asked for the list may still be waiting for the other nodes. */
    if (!is_due) {
        keep_losses(db, ret);
    }
    return check_server(db, is_due, ret, e);
}

int
checks_answer(struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT_SECRET(CIB_OUTPUT_MAX);
    OCF_FINDINGS struct findings before = {};
    OCF_FINDINGS struct findings found = {};
    OCF_CIB struct cib c = {};
    struct services services = {};
    struct err why = {};

    if (buf_read(&text, STDIN_FILENO) < 0) {
        return file_error("read", "the request", e);
    }
    TRY(cib_parse(buf_str(&text), text.len, &c, e));
    const struct xml_node *request = xml_root(c.document, nullptr);
    struct subject db = {.cib = &c,
                         .resource = resource_find(&c, cib_attribute(request, "resource")),
                         .node = cib_attribute(request, "node"),
                         .before = &before};

    if (db.resource == nullptr) {
        return err_set(e, ERR_NOT_FOUND, "the request names no resource");
    }
    services_collect(&c, &services);
    db.service = services_containing(&c, &services, resource_id(db.resource));
    (void)findings_parse(&before, buf_str(&text));
    subject_describe(&db, deadline_in(&clock_system, nullptr, cib_number(request, "ms"), -1));
    if (check(&db, cib_is(request, "due", "1"), &found, &why) < 0) {
        /* A full database refuses this check too, if it has no free connection for replication. */
        if (strstr(why.text, "too many clients") != nullptr) {
            FINDING(&found, "database-connections-full", "resource", db.id);
        }
        FINDING(&found, "database-not-checked", "resource", db.id, "database", db.node, "error",
                why.text);
    }
    sql_close(&db.session);
    services_done(&services);
    validation_print(&found);
    return 0;
}
