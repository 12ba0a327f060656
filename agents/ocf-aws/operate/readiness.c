/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Wait until a node can take over. */
#include "operate/move.h"

/* Within this time a node has checked itself again, so a finding that stays is no old one. */
constexpr int LASTING_MS = 60000;
constexpr int PAUSE_MS = 500;

bool
readiness_accepts(const struct operation *op, const struct standby *b)
{
    return b->takeover == TAKEOVER_YES ||
           (b->takeover == TAKEOVER_UNKNOWN && op->call->option[OPTION_FORCE] != nullptr);
}

const struct service *
readiness_lacking(const struct operation *op, const char *node, const char *service)
{
    for (const struct service *s = op->o.services.items;
         s < op->o.services.items + op->o.services.n; s++) {
        const struct standby *b = service_standby(s, node);

        if ((service == nullptr ? s->host == nullptr : strcmp(service, s->id) == 0) &&
            (s->state == SERVICE_MOVING || s->state == SERVICE_DOWN ||
             (b != nullptr && !readiness_accepts(op, b) && b->takeover != TAKEOVER_NEVER))) {
            return s;
        }
    }
    return nullptr;
}

/* A disk may need hours to catch up, so only --timeout ends that wait. */
static bool
is_under_way(const struct operation *op, const struct service *s, const struct standby *b)
{
    if (b == nullptr) {
        return s->destination[0] != '\0';
    }
    return b->why == catalogue_find("standby-joining") ||
           b->why == catalogue_find("standby-connecting") ||
           b->why == catalogue_find("standby-far-behind") ||
           b->why == catalogue_find("node-joining") ||
           b->why == catalogue_find("operation-running") ||
           (b->why == catalogue_find("standby-not-promotable") &&
            service_member_of_type(op->o.cib, s, "drbd") != nullptr);
}

static enum status
await_verdict(struct operation *op, const char *node, const char *service)
{
    struct deadline patience = operation_limit(op, LASTING_MS);

    for (const struct service *s = nullptr;
         (s = readiness_lacking(op, node, service)) != nullptr;) {
        if (is_under_way(op, s, service_standby(s, node))) {
            patience = operation_limit(op, LASTING_MS);
        }
        if (deadline_left_ms(patience) == 0) {
            operation_explain(op, s, nullptr);
            return GIVE_UP(op, "%s is not ready to take over %s",
                           "%s は %s を引き継げる状態ではありません", node, s->name);
        }
        STEP(operation_wait(
            op, TEXT(op, "%s to be ready to take over", "%s の引き継ぎ準備の完了", node)));
    }
    return STATUS_OK;
}

static bool
is_idle(const struct operation *op)
{
    const char *dc =
        cib_attribute(xml_select(op->o.cib->nodes, "node[@id = /*/@dc-uuid]"), "uname");
    OCF_XML struct xml_document *answer = nullptr;

    return cib_ask_xml(
               (const char *const[]){"crmadmin", "--status", dc, "--output-as=xml", nullptr},
               operation_limit(op, CIB_LIMIT_MS), &answer, &(struct err){}) == 0 &&
           xml_select(xml_root(answer, nullptr), "*[@state='S_IDLE']") != nullptr;
}

enum status
readiness_await(struct operation *op, const char *node, const char *service)
{
    STEP(await_verdict(op, node, service));
    /* The notification of a replica's start may still take the verdict back for some seconds. */
    for (const struct deadline d = operation_limit(op, LASTING_MS);
         !is_idle(op) && deadline_sleep(d, PAUSE_MS) == 0;) {
    }
    STEP(operation_look(op));
    return await_verdict(op, node, service);
}
