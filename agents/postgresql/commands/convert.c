/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/convert.h"

#include "actions/pair.h"
#include "cluster/known_services.h"
#include "cluster/node_attribute.h"
#include "commands/cluster.h"
#include "commands/former_files.h"
#include "commands/own_files.h"
#include "commands/run.h"
#include "commands/set_up.h"
#include "server/config.h"
#include "state/attributes.h"

#include <fcntl.h>
#include <sys/file.h>

/* REPLICATION_CONVERTED of ocf-aws. */
#define CONVERTED "db-converted"

#define FORMER_ATTRIBUTES                                                                          \
    "db-status db-xlog-loc db-master-baseline db-complete db-position db-promotion db-restored "   \
    "db-migrated db-waiting"

/* What the former agent has left running on this node. */
struct found {
    struct server_view view;
    bool is_active;
    bool commits_alone;
    bool is_offered; /* a standby of PAF that could be promoted */
};

/* --- the state of the former agent --- */

static const char *
permanent(struct host *h, const struct cib *c, const char *name)
{
    const struct xml_node *pair =
        xml_select(c->nodes, "node[@uname='%s']/*/nvpair[@name='%s']", h->name, name);

    return pair == nullptr ? "" : cib_attribute(pair, "value");
}

/*
 * Each agent has marked the node of its last promotion for good. The status of the resource would
 * not do, because a probe cannot run an agent that is gone.
 */
static bool
was_promoted(struct host *h, const struct cib *c)
{
    return host_is_pair(h) ? strcmp(permanent(h, c, "db-data-status"), "LATEST") == 0
                           : strcmp(permanent(h, c, "master-db"), "1001") == 0;
}

static void
require_unset(struct host *h, const char *file, const char *name)
{
    const char *path = IN_DATA(h, file);
    OCF_BUF struct buf lines = BUF_INIT(SMALL_FILE_MAX);

    must(h, config_find(h->server, path, name, &lines, &h->e));
    if (lines.len > 0) {
        REFUSE("The cluster sets %s. Remove it from %s.",
               "%s はクラスターが設定します。%s から削除してください。", name, path);
    }
}

static struct found
examine(struct host *h, const struct cib *c)
{
    struct found f = {.is_offered = cib_score(permanent(h, c, "master-db")) > 0};
    enum volume_state volumes = VOLUMES_OWN;

    if (!file_exists(h->server, NODE_FILE)) {
        REFUSE("There is no " NODE_FILE ". Mount its volume.",
               NODE_FILE " がありません。ボリュームをマウントしてください。");
    }
    require_unset(h, "postgresql.conf", "primary_conninfo");
    require_unset(h, "postgresql.auto.conf", "primary_conninfo");
    require_unset(h, "postgresql.auto.conf", "synchronous_standby_names");
    /* A copy of the other region has its source on its command line, and db-copy judges it. */
    if (host_is_passive(h)) {
        return (struct found){};
    }
    must(h, DO(&h->node, look, &f.view));
    f.is_active = f.view.role == SERVER_PRIMARY;
    if (!f.is_active) {
        return f;
    }
    must(h, DO(&h->node, review_volumes, &volumes));
    if (!was_promoted(h, c) || volumes == VOLUMES_RESTORED) {
        REFUSE(
            "The database on %s accepts writes, but the cluster has not promoted this data. "
            "Stop it, and run this command again: runuser -u postgres -- %s -D %s stop",
            "%s のデータベースは書き込みを受け付けていますが、クラスターが昇格させたデータでは"
            "ありません。停止してから、もう一度実行してください: runuser -u postgres -- %s -D %s "
            "stop",
            h->name, host_program(h, "pg_ctl"), h->data);
    }
    f.commits_alone =
        host_is_pair(h) && must_ask(h, nullptr, "SHOW synchronous_standby_names")[0] == '\0';
    return f;
}

/* --- the same state for the new agent --- */

static bool
have_actions_ended(struct host *h)
{
    return xml_select(cluster_cib(h)->status,
                      "node_state[@join='member']//lrm_resource[@id='db' or @id='db-copy']"
                      "/lrm_rsc_op[@op-status=-1][@interval=0]") == nullptr;
}

/* No agent may act on converted files, even if the operator ends maintenance mode too early. */
static void
hold_clones(struct host *h, const struct cib *c)
{
    must(h, known_postgresql_hold(c, POSTGRESQL_CLONES, h->ctx.deadline, &h->e));
    /* After a degraded monitor, this never sees a cluster in maintenance mode come to rest. */
    (void)TRY_RUN(h, "crm_resource", "--wait", "--timeout=10s");
    await(h, have_actions_ended,
          TEXT("The former agent is still busy", "以前のエージェントの処理が終わりません"));
}

/*
 * A running standby keeps its source until the agent has compared it. That of two nodes connects
 * anew at once, because the active database would go on alone if a monitor saw that happen.
 */
static void
keep_source(struct host *h)
{
    OCF_BUF struct buf setting = BUF_INIT(SMALL_FILE_MAX);

    if (host_is_pair(h)) {
        must(h,
             replica_admit(h->replica, h->world.addresses[1 - h->node.self], "uncompared", &h->e));
        return;
    }
    must(h, config_find(h->server, NODE_FILE, "primary_conninfo", &setting, &h->e));
    must(h, setting.len == 0 ? 0 : replica_keep_source(h->replica, buf_str(&setting), &h->e));
}

static void
keep_behavior(struct host *h, const struct found *f)
{
    if (f->view.role == SERVER_STANDBY) {
        keep_source(h);
    } else if (f->is_active) {
        must(h, f->commits_alone ? DO(&h->node, store_claim, (struct claim){}) : 0);
        must(h, DO(&h->node, let_commit_alone, f->commits_alone));
    }
}

/* A probe takes a primary without a standby for a stray, unless its node has reported it. */
static void
announce(struct host *h, const struct found *f)
{
    struct node *n = &h->node;
    struct data_view data = {};

    must(h, DO(n, read_data, &data));
    must(h, DO(n, report,
               &(struct report){
                   .is_active = true, .run = pair_run(n, &f->view), .member.record = data.record}));
    /* As after its own promotion, it may then start again without the other node. */
    if (is_pair(n)) {
        must(h,
             DO(n, remember, &(struct memory){.unfollowed = n->self, .forced = NO_MEMBER}, true));
    }
}

/* The standby of two nodes gets its score when the active node has vouched for it. */
static void
convert_attributes(struct host *h, const struct found *f)
{
    struct node *n = &h->node;
    const bool is_offered = !is_pair(n) && f->is_offered && f->view.role == SERVER_STANDBY;

    for (const char **name = pool_split(FORMER_ATTRIBUTES, " "); *name != nullptr; name++) {
        node_attribute_delete(h->name, *name, h->ctx.deadline);
    }
    attributes_watch_daemon(n);
    DO(n, forget_written);
    if (f->is_active) {
        announce(h, f);
    }
    must(h, DO(n, set_score, n->self,
               f->is_active ? SCORE_ACTIVE
               : is_offered ? SCORE_STANDBY
                            : SCORE_NONE));
}

/* --- the commands --- */

/* The last monitor of the former db-copy may still be rewinding the data, in the background. */
static bool
has_watch_ended(struct host *)
{
    OCF_CLOSE int fd = open("/run/ocf-aws-postgresql-watch.lock", O_RDONLY | O_CLOEXEC);

    return fd < 0 || flock(fd, LOCK_EX | LOCK_NB) == 0;
}

void
command_convert(struct host *h, const char *const[])
{
    const struct cib *c = cluster_cib(h);
    char own[NODE_ATTRIBUTE_MAX] = "";

    run_alone(h);
    if (!cluster_has_former_agent(h)) {
        FAIL("There is nothing to convert: the resource db has no agent of an earlier version.",
             "リソース db は以前のバージョンのエージェントを使っていないため、変換は不要です。");
    }
    /* A node that was added later has no database. */
    if (former_read_settings(h)) {
        (void)examine(h, c);
        begin_changes();
        hold_clones(h, c);
        await(h, has_watch_ended,
              TEXT("The former db-copy is still busy", "以前の db-copy の処理が終わりません"));
        /* The agent of 0.2.0 is still installed, and may have acted until now. */
        const struct found f = examine(h, cluster_cib(h));

        /* No former agent keeps records, so one that a copy has brought is out of date. */
        must(h, DO(&h->node, store_record, &(struct promotion){}));
        keep_behavior(h, &f);
        former_files_convert(h);
        convert_attributes(h, &f);
    }
    must(h, node_own_name(h->ctx.deadline, own, &h->e));
    must(h, node_attribute_set_permanent(own, CONVERTED, "true", h->ctx.deadline, &h->e));
}

void
command_print_parameters(struct host *h, const char *const arguments[])
{
    const struct settings *s = &h->settings;

    if (!former_read_settings(h)) {
        return;
    }
    say(pool_format("bindir=%s\nnodes=%s", s->programs, s->nodes));
    if (host_has_regions(h)) {
        say(pool_format("remote_nodes=%s\nticket=%s", s->remote, s->ticket));
    }
    /* pcs and crmsh refuse a second resource with the same pgdata. */
    if (strcmp(arguments[0], "db-copy") == 0) {
        say(pool_format("pgdata=%s/\ncopy_of=db", s->data));
    }
}
