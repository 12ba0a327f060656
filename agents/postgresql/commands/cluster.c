/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/cluster.h"

#include "base/parse.h"
#include "cluster/cluster_view.h"
#include "cluster/resources.h"
#include "commands/run.h"

#define STORED_CIB "/var/lib/pacemaker/cib/cib.xml"

/* The id of an instance may end in its number, such as ":1". */
#define NAMED(id) "substring-before(concat(@id, ':'), ':') = '" id "'"
#define INSTANCES "resources//resource[" NAMED("db") "]"

constexpr int POLL_MS = 250;
constexpr int ATTEMPTS = 6;

/* A busy cluster must not be taken for a stopped one. */
static bool
is_worth_repeating(const struct host *h, int rc, int attempt)
{
    if (rc == -ERR_CANCELLED || (rc == -ERR_TIMEOUT && attempt == ATTEMPTS)) {
        fail_with(&h->e);
    }
    return rc == -ERR_TIMEOUT;
}

static const struct cib *
read_cib(struct host *h)
{
    struct cib *c = pool_keep(NEW(struct cib, 1));
    int rc = 0;

    for (int i = 1; is_worth_repeating(h, rc = cib_read_all(h->ctx.deadline, c, &h->e), i); i++) {
        cib_done(c);
    }
    return rc == 0 ? c : nullptr;
}

/* A long wait asks often, so only the last view is kept. */
static const struct xml_node *
read_view(struct host *h)
{
    static struct xml_document *view;
    int attempt = 1;

    xml_done(&view);
    while (is_worth_repeating(h, cluster_view_read(h->ctx.deadline, &view, &h->e), attempt)) {
        attempt++;
    }
    return view == nullptr ? nullptr : xml_root(view, nullptr);
}

[[noreturn]] static void
fail_without_cluster(void)
{
    FAIL("The cluster does not run on this node. Start it.",
         "このノードではクラスターが動いていません。起動してください。");
}

bool
cluster_runs(struct host *h)
{
    return read_cib(h) != nullptr;
}

bool
corosync_runs(struct host *h)
{
    return TRY_RUN(h, "corosync-cfgtool", "-s") != nullptr;
}

const struct cib *
cluster_cib(struct host *h)
{
    const struct cib *c = read_cib(h);

    if (c == nullptr) {
        fail_without_cluster();
    }
    return c;
}

const struct cib *
cluster_stored_cib(struct host *h)
{
    const struct cib *live = read_cib(h);
    const char *text = live == nullptr ? pool_read(STORED_CIB) : nullptr;
    struct cib *c = pool_keep(NEW(struct cib, 1));

    if (text == nullptr) {
        return live;
    }
    /* A damaged file must not make this node look like a new one. */
    if (cib_parse(text, strlen(text), c, &h->e) < 0) {
        must(h, err_prefix(&h->e, STORED_CIB));
    }
    return c;
}

const struct xml_node *
cluster_overview(struct host *h)
{
    const struct xml_node *view = read_view(h);

    if (view == nullptr) {
        fail_without_cluster();
    }
    return view;
}

const char *
cluster_agent(struct host *h)
{
    const struct cib *c = cluster_stored_cib(h);
    const struct xml_node *db =
        c == nullptr ? nullptr : xml_select(c->resources, ".//primitive[@id='db']");

    return db == nullptr ? nullptr : resource_agent(c, db, "type");
}

bool
cluster_has_database(struct host *h)
{
    return cluster_agent(h) != nullptr;
}

bool
cluster_has_former_agent(struct host *h)
{
    const char *agent = cluster_agent(h);

    return agent != nullptr && pool_has_word("pgsql pgsqlms", agent);
}

void
cluster_require_converted(struct host *h)
{
    if (cluster_has_former_agent(h)) {
        REFUSE("The database has the agent of an earlier version. Run: ocf-aws upgrade",
               "データベースは以前のバージョンのエージェントを使っています。次を実行してください: "
               "ocf-aws upgrade");
    }
}

bool
cluster_has_quorum(struct host *h)
{
    return xml_select(read_view(h), "summary/current_dc[@with_quorum='true']") != nullptr;
}

const char *
cluster_active_node(struct host *h)
{
    const struct xml_node *node =
        xml_select(cluster_overview(h), INSTANCES "[" CIB_IS_PROMOTED "][@failed='false']/node");

    return node == nullptr ? nullptr : pool_format("%s", cib_attribute(node, "name"));
}

bool
cluster_has_promoted(struct host *h)
{
    return cluster_active_node(h) != nullptr;
}

bool
cluster_has_promoted_on(struct host *h, const char *node)
{
    const char *active = cluster_active_node(h);

    return active != nullptr && strcmp(active, node) == 0;
}

bool
cluster_has_instance(struct host *h)
{
    return xml_select(cluster_overview(h), INSTANCES "/node[@name='%s']", h->name) != nullptr;
}

void
cluster_require_managed(struct host *h)
{
    if (xml_select(cluster_overview(h),
                   "nodes/node[@maintenance='true'] | resources//resource[@managed='false']"
                   "[" NAMED("db") " or " NAMED("db-copy") "]") != nullptr) {
        REFUSE("The database or a node is in maintenance mode. End that first.",
               "データベースまたはノードがメンテナンスモードです。先に解除してください。");
    }
}

void
cluster_require_clean(struct host *h)
{
    const struct xml_node *node = xml_select(cluster_overview(h), "nodes/node[@unclean='true']");

    if (node != nullptr) {
        REFUSE("The cluster is waiting for the fencing of %s. See: ocf-aws status",
               "クラスターは %s のフェンシングを待っています。ocf-aws status を確認してください",
               cib_attribute(node, "name"));
    }
}

void
cluster_settle(struct host *h)
{
    const char *limit = h->settings.step_s;

    if (TRY_RUN(h, "crm_resource", "--wait", pool_format("--timeout=%ss", limit)) == nullptr) {
        host_pause(h, 1);
        FAIL("The cluster is still busy after %s s. See: ocf-aws status",
             "%s 秒経過しても、クラスターの処理が終わりません。ocf-aws status を確認してください",
             limit);
    }
}

void
await(struct host *h, bool (*is_done)(struct host *h), const char *complaint)
{
    uint64_t limit_s = 0;

    (void)!parse_number(h->settings.step_s, &limit_s);
    const struct deadline d = deadline_cap(h->ctx.deadline, limit_s * MS_PER_S);

    while (!is_done(h)) {
        if (deadline_left_ms(d) == 0) {
            FAIL("%s after %s s. See: ocf-aws status",
                 "%s (%s 秒経過)。ocf-aws status を確認してください", complaint,
                 h->settings.step_s);
        }
        host_pause(h, POLL_MS);
    }
}
