/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Name what the move of a replicated PostgreSQL would lose, and ask. */
#include "check/database.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "operate/move.h"
#include "verdict/rules.h"

struct losses {
    const char *text; /* each line ends with a newline */
    bool needs_consent;
};

/* Return the findings of a node about a database, or NULL if they are from before the check. */
static const struct findings *
fresh_facts(const struct operation *op, const char *node, const char *id)
{
    const struct report_part *part = reported_part(&op->o, node, PART_DATABASE, id);
    const struct findings *all = &op->o.findings;

    for (const struct finding *f = all->items; f < all->items + all->n; f++) {
        if ((finding_is(f, "check-not-answered") || finding_is(f, "check-not-asked")) &&
            strcmp(finding_get(f, "node"), node) == 0) {
            return nullptr;
        }
    }
    return part == nullptr ? nullptr : &part->findings;
}

/* Return the line for a fact, or NULL if that is no loss. */
static const char *
describe(const struct operation *op, const struct move *m, const struct finding *f)
{
    const char *what = database_is_fact(f, "database-loss") ? finding_get(f, "name") : "";

    if (strcmp(what, "tables") == 0) {
        return TEXT(op, "the move of %s empties the unlogged tables of the database %s (%s): %s",
                    "%s を切り替えると、データベース %s の UNLOGGED テーブル (%s 個) "
                    "が空になります: %s",
                    m->name, finding_get(f, "in"), finding_get(f, "count"),
                    finding_get(f, "value"));
    }
    if (strcmp(what, "slot") == 0) {
        return TEXT(op, "the move of %s leaves the logical replication slot %s behind on %s",
                    "%s を切り替えても、論理レプリケーションスロット %s は引き継がれず、%s "
                    "に残ります",
                    m->name, finding_get(f, "value"), m->from);
    }
    return nullptr;
}

/* Return why the list may be incomplete, or "". */
static const char *
doubt(const struct operation *op, const struct move *m, const struct findings *facts)
{
    const struct finding *end =
        facts == nullptr ? nullptr : database_fact(facts, "database-loss", "end");

    return end != nullptr ? finding_get(end, "error")
                          : TEXT(op, "%s has not listed them; see: ocf-aws check",
                                 "%s から一覧の報告がありません。確認: ocf-aws check", m->from);
}

static void
add_database(const struct operation *op, const struct move *m, const char *id, struct losses *ret)
{
    const struct findings *facts = fresh_facts(op, m->from, id);
    const char *why = doubt(op, m, facts);

    for (size_t i = 0; facts != nullptr && i < facts->n; i++) {
        const char *line = describe(op, m, &facts->items[i]);

        if (line != nullptr) {
            ret->text = pool_format("%s%s\n", ret->text, line);
            ret->needs_consent = true;
        }
    }
    if (why[0] != '\0') {
        ret->text = TEXT(
            op,
            "%sit is unknown which unlogged tables and logical slots the move of %s loses: %s\n",
            "%s%s の切り替えで失われる UNLOGGED テーブルと論理スロットは不明です: %s\n", ret->text,
            m->name, why);
        ret->needs_consent = ret->needs_consent || op->call->option[OPTION_FORCE] == nullptr;
    }
}

enum status
move_ask_consent(struct operation *op, const struct move *moves, size_t n, struct consent *c)
{
    struct losses losses = {.text = ""};

    for (const struct move *m = moves; m < moves + n; m++) {
        const struct service *s = nullptr;

        STEP(operation_service(op, m->service, &s));
        for (size_t i = 0; i < s->n_members; i++) {
            if (resource_is_promotable(s->members[i]) &&
                known_postgresql_agent(op->o.cib, s->members[i]) != POSTGRESQL_NONE) {
                add_database(op, m, resource_id(s->members[i]), &losses);
            }
        }
    }
    c->needs_new_check = false;
    if (c->agreed != nullptr && strcmp(c->agreed, losses.text) == 0) {
        return STATUS_OK;
    }
    (void)buf_adds(&op->t->text, losses.text);
    terminal_show(op->t);
    if (!losses.needs_consent || op->is_dry_run) {
        return STATUS_OK;
    }
    c->agreed = losses.text;
    c->needs_new_check = op->call->option[OPTION_YES] == nullptr;
    return operation_ask_consent(op);
}
