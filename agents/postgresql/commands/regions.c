/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/regions.h"
#include "commands/former_files.h"

#include "actions/site_give_up.h"
#include "actions/site_watch.h"
#include "commands/cluster.h"
#include "commands/copy.h"
#include "commands/directory.h"
#include "regions/databases.h"
#include "regions/heartbeat.h"
#include "regions/real.h"
#include "server/passive.h"

constexpr int GUARD_FORBIDS = 3;
constexpr int HOLD_MS = 60000;

struct site *
regions_site(struct host *h)
{
    static struct region r;

    return r.db == nullptr ? region_open(&r, &h->node, "db-copy") : &r.site;
}

void
regions_hold(struct host *h)
{
    const int rc = region_hold(region_of(regions_site(h)), HOLD_MS);

    if (rc == -ERR_CONFLICT) {
        REFUSE("The database of this node is being repaired. See: ocf-aws status",
               "このノードのデータベースは修復中です。ocf-aws status を確認してください");
    }
    must(h, rc);
}

void
regions_stop_copy(struct host *h)
{
    must(h, region_stop_copy(region_of(regions_site(h))));
}

void
command_may_serve(struct host *h, const char *const[])
{
    bool is_forbidden = false;
    const int rc = site_may_serve(regions_site(h), &is_forbidden);

    if (is_forbidden) {
        say(h->e.text);
        talk_end(GUARD_FORBIDS);
    }
    must(h, rc);
}

/* --- the set-up --- */

void
regions_found_lineage(struct host *h)
{
    struct site *s = regions_site(h);
    struct control c;

    must(h, heartbeat_create(s));
    must(h, control_read(h->server, &c, &h->e));
    must(h, DO(s, store_lineage, &(struct database){.system = c.system}));
}

void
regions_mark_copied(struct host *h, const char *address)
{
    struct site *s = regions_site(h);
    const size_t source = peer_at(s, address);

    must(h, DO(s, store_passive, true));
    must(h, DO(s, store_origin, source == NO_PEER ? PEER_REMOTE : source));
}

void
regions_require_first(struct host *h, enum answer leads_elsewhere, const char *advice)
{
    if (!may_found(databases_has_remote(regions_site(h)), leads_elsewhere)) {
        FAIL("The other region (%s) has a database or the clients already, so this one must copy "
             "it. %s",
             "相手のリージョン (%s) "
             "にはすでにデータベースかクライアントがあるため、こちらは複製する必要があります。%s",
             h->settings.remote, advice);
    }
}

/* --- release --- */

static void
begin_release(struct site *, const struct release *)
{
    begin_changes();
}

static bool
is_released(struct host *h)
{
    enum shown shown[PEER_REMOTE];

    must(h, DO(regions_site(h), read_shown, shown));
    for (size_t i = 0; i < PEER_REMOTE; i++) {
        if (shown[i] == SHOWN_SENDING || shown[i] == SHOWN_UNPROTECTED ||
            shown[i] == SHOWN_MEMBER) {
            return false;
        }
    }
    return !cluster_has_promoted(h);
}

static void
require_release(struct host *h, const struct release *r)
{
    const char *anyway =
        TEXT("To stop the database all the same, run: %s --force",
             "それでも停止する場合は、次を実行します: %s --force", verb("release"));

    switch (r->verdict) {
    case RELEASE_YES:
        return;
    case RELEASE_NO_COPY:
        REFUSE("The other region does not replicate, or has paused its replay; see ocf-aws status "
               "there. %s",
               "相手のリージョンは、レプリケーションしていないか、WAL "
               "の適用を一時停止しています。相手側で ocf-aws status を確認してください。%s",
               anyway);
    case RELEASE_NO_ANSWER:
        REFUSE("The database on %s does not answer or was promoted by hand, so take-over would "
               "refuse in both regions. %s",
               "%s のデータベースが応答しないか、手動で昇格されているため、どちらのリージョンでも "
               "take-over は拒否されます。%s",
               r->silent == PEER_OWN ? h->name : address_of(regions_site(h), r->silent), anyway);
    case RELEASE_NO_CLUSTER:
        REFUSE("The database or a node is in maintenance mode, so the database would only stop "
               "when that ends. End it first.",
               "データベースまたはノードがメンテナンスモードのため、解除するまでデータベースは停止"
               "しません。先に解除してください。");
    }
}

void
command_release(struct host *h, const char *const arguments[])
{
    struct release r = {.is_forced = arguments[0] != nullptr, .begins = begin_release};

    if (!cluster_runs(h)) {
        REFUSE("The cluster does not run on this node. Start it.",
               "このノードではクラスターが動いていません。起動してください。");
    }
    must(h, site_release(regions_site(h), &r));
    require_release(h, &r);
    if (r.unclean != nullptr) {
        SAY("the database of %s is stopped, but %s is not fenced; when you know that it is off, "
            "run in the other region: %s --force",
            "%s のデータベースは停止しましたが、%s "
            "はフェンシングされていません。停止を確かめてから、相手のリージョンで実行してください: "
            "%s --force",
            h->name, r.unclean, verb("take-over"));
        return;
    }
    await(h, is_released, TEXT("The database has not stopped", "データベースが停止していません"));
    SAY("this region is not active; run on a node of the region that is to take over: %s",
        "このリージョンは待機中です。引き継ぐリージョンのノードで実行してください: %s",
        verb("take-over"));
}

/* --- discard --- */

static const char *new_source;

static bool
has_no_moved_copy(struct host *h)
{
    return passive_end_moved(h->server);
}

static void
retire(struct host *h, bool is_fetched)
{
    regions_stop_copy(h);
    if (is_fetched) {
        regions_mark_copied(h, new_source);
    }
}

static int
replace(struct site *s, const struct discard *d)
{
    struct host *h = d->arg;

    new_source = address_of(s, d->source);
    if (!directory_is_empty(h->data)) {
        if (d->verdict == DISCARD_WITH_LOSS && !has_got("consent:erase")) {
            SAY("this node may have commits that the database on %s lacks; they are erased",
                "このノードには %s にないコミットが残っている可能性があり、それらは消去されます",
                new_source);
        }
        need("consent:erase", copy_describe_loss(h, new_source));
    }
    await(h, has_no_moved_copy,
          TEXT("The moved database has not stopped", "退避したデータベースが停止していません"));
    copy_replace(h, new_source, retire);
    /* A restored volume may be of an earlier version. */
    if (former_files_exist(h)) {
        former_files_convert(h);
    }
    SAY("this node has a new copy of the database on %s",
        "%s のデータベースをこのノードにコピーしました", new_source);
    return 0;
}

void
regions_discard(struct host *h)
{
    struct site *s = regions_site(h);

    regions_hold(h);
    struct discard d = {.has_cluster = cluster_runs(h), .replace = replace, .arg = h};

    must(h, site_discard(s, &d));
    if (d.is_member) {
        REFUSE("The cluster runs the database of this node.",
               "このノードのデータベースはクラスターが実行しています。");
    }
    switch (d.verdict) {
    case DISCARD_YES:
    case DISCARD_WITH_LOSS:
        return;
    case DISCARD_NO_FOREIGN:
        copy_refuse_foreign(h, address_of(s, d.source));
    case DISCARD_NO_LATEST:
        REFUSE("This node has taken over from the database on %s, and has later commits. See: "
               "ocf-aws status",
               "このノードは %s から引き継いでおり、より新しいコミットを持っています。ocf-aws "
               "status を確認してください",
               address_of(s, d.source));
    case DISCARD_NO_SOURCE:
        REFUSE("No active database answers, so this may be the only data.",
               "稼働系のデータベースが応答しないため、これが唯一のデータかもしれません。");
    }
}
