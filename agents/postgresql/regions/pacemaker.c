/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "regions/pacemaker.h"

#include "base/program.h"
#include "base/text.h"
#include "cluster/node_attribute.h"
#include "regions/files.h"
#include "rules/lineage_text.h"

#include <inttypes.h>

#define SHOWN_ATTRIBUTE(r) PATH("aws-copy-%s", (r)->watcher)

/* The names of the notes. */
#define TICKET_NOTE "read-ticket"
#define SHOWN_NOTE  "wrote-shown"
#define REWIND_NOTE "wrote-rewinding"

/* The id of an instance may end in its number, such as ":1". */
#define INSTANCES "resources//resource[substring-before(concat(@id, ':'), ':') = '%s']"

/* At rest, the ticket is read and the state is shown once in each period. Pacemaker logs updates.
 */
constexpr uint64_t PERIOD_S = 30;
constexpr int TOOL_MS = 60000;
constexpr int CONFIRM_MS = 10000;
constexpr int CONFIRM_PAUSE_MS = 50;
constexpr int LINE_LEN = 256;

static const char *const states[] = {[SHOWN_NOTHING] = "",
                                     [SHOWN_SENDING] = "sending",
                                     [SHOWN_UNPROTECTED] = "unprotected",
                                     [SHOWN_MEMBER] = "member",
                                     [SHOWN_FOLLOWING] = "following",
                                     [SHOWN_BEHIND] = "behind",
                                     [SHOWN_AHEAD] = "ahead",
                                     [SHOWN_KEPT] = "kept",
                                     [SHOWN_WAITING] = "waiting",
                                     [SHOWN_RELEASED] = "released",
                                     [SHOWN_SUPERSEDED] = "superseded",
                                     [SHOWN_CUT_OFF] = "cut-off",
                                     [SHOWN_UNUSABLE] = "unusable"};

static struct deadline
deadline_of(const struct site *s)
{
    return region_of(s)->server->deadline;
}

static const struct ocf_ctx *
ctx_of(const struct site *s)
{
    return region_of(s)->world->ctx;
}

int
pacemaker_run(struct site *s, const char *const argv[], struct buf *output)
{
    OCF_BUF struct buf ignored = BUF_INIT(ERR_TEXT_MAX);

    output = output == nullptr ? &ignored : output;
    const int rc = program_run(argv, nullptr, deadline_cap(deadline_of(s), TOOL_MS), output, s->e);

    return rc > 0 ? err_set(s->e, ERR_SYSTEM, "%s has failed: %.200s", argv[0], buf_str(output))
                  : rc;
}

int
pacemaker_read_cib(struct site *s)
{
    struct region *r = region_of(s);
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);

    TRY(pacemaker_run(s, (const char *const[]){"cibadmin", "--query", nullptr}, &output));
    const char *text = strstr(buf_str(&output), "<cib");
    const char *end = text == nullptr ? nullptr : strstr(text, "</cib>");

    cib_done(&r->cib);
    r->cib = (struct cib){};
    return end == nullptr ? err_set(s->e, ERR_MALFORMED, "cibadmin shows no CIB")
                          : cib_parse(text, (size_t)(end - text) + strlen("</cib>"), &r->cib, s->e);
}

/* --- the ticket --- */

int
pacemaker_read_ticket(struct site *s, struct ticket *ret)
{
    struct region *r = region_of(s);

    TRY(pacemaker_read_cib(s));
    const struct xml_node *t =
        xml_select(r->cib.status, "tickets/ticket_state[@id='%s']", r->world->ticket);
    const char *digest = cib_attribute(t, "lineage");

    *ret = (struct ticket){.exists = t != nullptr,
                           .digest = lineage_parse_digest(digest, strlen(digest)),
                           .epoch = cib_number(t, "epoch"),
                           .superseded = supersession_parse(cib_attribute(t, "superseded"))};
    ret->is_granted = cib_is(t, "granted", "true") && ret->digest != 0;
    /* A grant of version 0.3.0 has only its time. */
    ret->epoch = ret->epoch != 0 ? ret->epoch : cib_number(t, "last-granted");
    r->ticket = *ret;
    return 0;
}

/* The note begins with this, and goes on with the grant in the form of a supersession. */
static void
add_occasion(const struct site *s, struct buf *ret)
{
    buf_addf(ret, "%d %" PRIu64 " ", postmaster_find(region_of(s)->server).pid,
             s->now_s / PERIOD_S);
}

void
pacemaker_note_ticket(struct site *s, bool may_be_recalled)
{
    const struct region *r = region_of(s);
    OCF_BUF struct buf note = BUF_INIT(LINE_LEN);

    if (!may_be_recalled || !r->ticket.is_granted) {
        ocf_entry_drop(ctx_of(s), TICKET_NOTE);
    } else if (r->cib.root != nullptr) {
        add_occasion(s, &note);
        supersession_format(&note, (struct supersession){r->ticket.digest, r->ticket.epoch});
        ocf_entry_put(ctx_of(s), TICKET_NOTE, &note);
    }
}

bool
pacemaker_recall_ticket(struct site *s, struct ticket *ret)
{
    OCF_BUF struct buf note = BUF_INIT(LINE_LEN);
    OCF_BUF struct buf occasion = BUF_INIT(LINE_LEN);

    add_occasion(s, &occasion);
    if (!ocf_entry_get(ctx_of(s), TICKET_NOTE, &note) ||
        !text_begins_with(buf_str(&note), buf_str(&occasion))) {
        return false;
    }
    const struct supersession grant = supersession_parse(buf_str(&note) + occasion.len);

    *ret = (struct ticket){
        .is_granted = grant.digest != 0, .digest = grant.digest, .epoch = grant.epoch};
    region_of(s)->ticket = *ret;
    return true;
}

/* crm_ticket makes all changes of one call in one step. */
int
pacemaker_grant(struct site *s, uint64_t epoch, uint64_t digest)
{
    return pacemaker_run(
        s,
        (const char *const[]){"crm_ticket", "--ticket", region_of(s)->world->ticket, "--grant",
                              "--force", "--set-attr", "epoch", "--attr-value",
                              PATH("%" PRIu64, epoch), "--set-attr", "lineage", "--attr-value",
                              PATH("%016" PRIx64, digest), nullptr},
        nullptr);
}

int
pacemaker_revoke(struct site *s, const struct supersession *why)
{
    OCF_BUF struct buf value = BUF_INIT(LINE_LEN);

    if (why != nullptr) {
        supersession_format(&value, *why);
    }
    pacemaker_note_ticket(s, false);
    return pacemaker_run(
        s,
        (const char *const[]){"crm_ticket", "--ticket", region_of(s)->world->ticket, "--revoke",
                              "--force", "--delete-attr", "lineage", "--delete-attr", "epoch",
                              why == nullptr ? nullptr : "--set-attr", "superseded", "--attr-value",
                              buf_str(&value), nullptr},
        nullptr);
}

/* --- the resources --- */

static const char *
name_of(const struct site *s, const struct xml_node *node)
{
    return node == nullptr
               ? nullptr
               : wal_memory_keep(&region_of(s)->world->memory, strdup(cib_attribute(node, "name")));
}

int
pacemaker_read_cluster(struct site *s, struct cluster_state *ret)
{
    const struct region *r = region_of(s);
    const char *db = r->db->resource;
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_XML struct xml_document *view = nullptr;

    TRY(pacemaker_run(s, (const char *const[]){"crm_mon", "--output-as=xml", "--inactive", nullptr},
                      &output));
    TRY(cib_parse_output("crm_mon", &output, &view, s->e));
    const struct xml_node *root = xml_root(view, nullptr);

    *ret = (struct cluster_state){
        .is_managed = xml_select(root,
                                 "nodes/node[@maintenance='true'] | " INSTANCES
                                 "[@managed='false'] | " INSTANCES "[@managed='false']",
                                 db, r->watcher) == nullptr,
        .has_instance =
            xml_select(root, INSTANCES "/node[@name='%s']", db, s->names[PEER_OWN]) != nullptr,
        .unclean = name_of(s, xml_select(root, "nodes/node[@unclean='true']")),
        .active = name_of(
            s, xml_select(root, INSTANCES "[" CIB_IS_PROMOTED "][@failed='false']/node", db))};
    return 0;
}

/* --- the attributes --- */

int
pacemaker_set_member(struct site *s, size_t peer, bool is_member)
{
    const char *name = MEMBER_ATTRIBUTE(region_of(s));

    if (is_member) {
        return node_attribute_set(name, "true", deadline_of(s), s->e);
    }
    return pacemaker_run(s,
                         (const char *const[]){"attrd_updater", "--name", name, "--node",
                                               s->names[peer], "--delete", nullptr},
                         nullptr);
}

/* The values of an attribute on this node and its sibling. */
struct values {
    const struct site *site;
    char of[PEER_REMOTE][LINE_LEN];
};

static void
take_value(void *arg, const char *node, const char *value)
{
    struct values *v = arg;

    for (size_t i = 0; i < PEER_REMOTE; i++) {
        if (strcasecmp(node, v->site->names[i]) == 0) {
            text_one_line(value, v->of[i], LINE_LEN);
        }
    }
}

static int
read_values(struct site *s, const char *name, struct values *ret)
{
    *ret = (struct values){.site = s};
    return node_attribute_each(name, deadline_of(s), take_value, ret, s->e);
}

static int
write_private(struct site *s, const char *name, const char *value)
{
    return node_attribute_set_private(s->names[PEER_OWN], name, value, deadline_of(s), s->e);
}

#define TURN_ATTRIBUTE(s, what)                                                                    \
    PATH("%s-%s", region_of(s)->db->resource, (what) == TURN_REWIND ? "rewinding" : "taking-over")

/* pacemaker-attrd shows a value once Corosync has given it its place in the order of all nodes. */
int
pacemaker_ask_turn(struct site *s, enum turn what, bool *ret_is_alone)
{
    const struct deadline d = deadline_cap(deadline_of(s), CONFIRM_MS);
    const char *name = TURN_ATTRIBUTE(s, what);
    struct values v;

    if (what == TURN_REWIND) {
        ocf_time_note(ctx_of(s), REWIND_NOTE);
    }
    TRY(write_private(s, name, "true"));
    TRY(read_values(s, name, &v));
    while (v.of[PEER_OWN][0] == '\0') {
        if (deadline_sleep(d, CONFIRM_PAUSE_MS) < 0) {
            return err_set(s->e, ERR_TIMEOUT, "the cluster has not accepted the attribute %s",
                           name);
        }
        TRY(read_values(s, name, &v));
    }
    *ret_is_alone = v.of[PEER_SIBLING][0] == '\0';
    return 0;
}

int
pacemaker_end_turn(struct site *s, enum turn what)
{
    if (what == TURN_REWIND && !ocf_time_since(ctx_of(s), REWIND_NOTE, &(uint64_t){})) {
        return 0;
    }
    TRY(write_private(s, TURN_ATTRIBUTE(s, what), nullptr));
    if (what == TURN_REWIND) {
        ocf_entry_drop(ctx_of(s), REWIND_NOTE);
    }
    return 0;
}

int
pacemaker_read_shown(struct site *s, enum shown ret[PEER_REMOTE])
{
    struct values v;

    TRY(read_values(s, SHOWN_ATTRIBUTE(region_of(s)), &v));
    for (size_t i = 0; i < PEER_REMOTE; i++) {
        ret[i] = SHOWN_UNUSABLE;
        while (ret[i] != SHOWN_NOTHING && !text_begins_with(v.of[i], states[ret[i]])) {
            ret[i]--;
        }
    }
    return 0;
}

/* The attribute is "STATE COMPLETE NOW". A state without news is repeated once in each period. */
int
pacemaker_show(struct site *s, enum shown state, uint64_t complete_s)
{
    const struct region *r = region_of(s);
    const uint64_t now_s = (uint64_t)deadline_wall_s(deadline_of(s));
    OCF_BUF struct buf news = BUF_INIT(LINE_LEN);
    OCF_BUF struct buf last = BUF_INIT(LINE_LEN);

    buf_addf(&news, "%s %" PRIu64 " %" PRIu64, states[state], now_s / PERIOD_S,
             state == SHOWN_FOLLOWING ? 0 : complete_s);
    if (access(STARTED_FILE(r->watcher), F_OK) < 0 ||
        (ocf_entry_get(ctx_of(s), SHOWN_NOTE, &last) &&
         strcmp(buf_str(&last), buf_str(&news)) == 0)) {
        return 0;
    }
    ocf_entry_drop(ctx_of(s), SHOWN_NOTE);
    TRY(write_private(s, SHOWN_ATTRIBUTE(r),
                      PATH("%s %" PRIu64 " %" PRIu64, states[state], complete_s, now_s)));
    ocf_entry_put(ctx_of(s), SHOWN_NOTE, &news);
    return 0;
}

void
pacemaker_forget(struct site *s)
{
    pacemaker_note_ticket(s, false);
    ocf_entry_drop(ctx_of(s), SHOWN_NOTE);
}

int
pacemaker_show_nothing(struct site *s)
{
    pacemaker_forget(s);
    return write_private(s, SHOWN_ATTRIBUTE(region_of(s)), nullptr);
}
